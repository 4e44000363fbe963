/** A spec can read files and the environment. A saved search is valid only while they stay the same. */
import type { Surroundings } from '../../runtime/tla/index.ts';
import { CheckpointMismatch } from './checkpoint.ts';
import type { CheckpointInputs, InputDigests } from './checkpoint.ts';

const FILE = 'the file ';
const VARIABLE = 'the environment variable ';
/** Recorded if the spec takes `IOEnv` as a whole. The digest covers the variables that the spec does not name. */
const ENVIRONMENT = 'the environment';
const ABSENT = 'absent';
/** The digest of an input that changed during the search. It matches no content. */
const MIXED = 'mixed';

export type InputListener = (input: string, digest: string) => void;

/** Wraps surroundings, and reports each read with a digest of its result. The runtime caches files for each wrapper. */
export function watched(
  host: Surroundings,
  digestOf: (text: string) => string,
  onRead: InputListener,
  onWrite: (input: string) => void = () => undefined,
): Surroundings {
  const latest = new Map<string, string | undefined>();
  const report = (input: string, text: string | undefined): void => {
    if (latest.has(input) && latest.get(input) === text) return;
    // A long text is not worth keeping: parsed files are read once anyway.
    if ((text?.length ?? 0) < 1 << 16) latest.set(input, text);
    onRead(input, text === undefined ? ABSENT : digestOf(text));
  };
  return {
    readText: (path) => {
      let text: string | undefined;
      try {
        return (text = host.readText(path));
      } finally {
        report(FILE + path, text);
      }
    },
    writeText: (path, text, mode) => {
      onWrite(FILE + path);
      host.writeText(path, text, mode);
    },
    createFoldersFor: (path) => host.createFoldersFor?.(path),
    environment: (name) => {
      const variables = host.environment(name);
      if (name === undefined) report(ENVIRONMENT, undefined);
      else report(VARIABLE + name, variables[name]);
      return variables;
    },
    milliseconds: () => host.milliseconds(),
  };
}

/** The inputs that one model has read, in all its threads and in the searches that it resumes. */
export class Inputs implements CheckpointInputs {
  /** Caveats on a resumed search. */
  notes: readonly string[] = [];
  private readonly digests = new Map<string, string>();
  private readonly written = new Set<string>();
  private readonly host: Surroundings;
  private readonly digestOf: (text: string) => string;
  private readonly specText: () => string;

  /** `specText` gives the text of all modules and of the configuration. */
  constructor(host: Surroundings, digestOf: (text: string) => string, specText: () => string) {
    this.host = host;
    this.digestOf = digestOf;
    this.specText = specText;
  }

  /** Surroundings for one run, whose reads are recorded here. */
  surroundings(): Surroundings {
    return watched(this.host, this.digestOf, this.add, (input) => this.written.add(input));
  }

  readonly add: InputListener = (input, digest) => {
    this.digests.set(input, (this.digests.get(input) ?? digest) === digest ? digest : MIXED);
  };

  saved(): InputDigests {
    const digests = Object.fromEntries(this.digests);
    // A file that the spec writes itself must stay as the spec left it.
    const current = [...this.written].filter((input) => input in digests);
    if (ENVIRONMENT in digests) current.push(ENVIRONMENT, ...this.variables().named);
    return { ...digests, ...Object.fromEntries(current.map((input) => [input, this.current(input)])) };
  }

  resume(saved: InputDigests | undefined): void {
    if (saved === undefined) {
      this.notes = /\b(?:Json|CSV|IOUtils)\b/.test(this.specText())
        ? ['The checkpoint does not record the files and the environment. They were assumed to be unchanged']
        : [];
      return;
    }
    const { [ENVIRONMENT]: others, ...digests } = saved;
    for (const input of [...Object.keys(digests), ...(others === undefined ? [] : this.variables().named)])
      if (this.current(input) !== (digests[input] ?? ABSENT))
        throw new CheckpointMismatch(`${input} has changed since the search read it`);
    for (const [input, digest] of Object.entries(digests)) this.digests.set(input, digest);
    if (others === undefined) return;
    this.add(ENVIRONMENT, ABSENT);
    if (others !== this.current(ENVIRONMENT))
      this.notes = [
        'The environment has changed since the checkpoint, in variables that the spec does not name. They were assumed to have no effect',
      ];
  }

  private current(input: string): string {
    if (input === ENVIRONMENT) return this.digestOf(JSON.stringify(this.variables().others));
    let text: string | undefined;
    try {
      text = input.startsWith(FILE)
        ? this.host.readText(input.slice(FILE.length))
        : this.host.environment()[input.slice(VARIABLE.length)];
    } catch {
      // An unreadable file was recorded like a missing one.
    }
    return text === undefined ? ABSENT : this.digestOf(text);
  }

  /**
   * Every new shell changes some variable, so the whole environment cannot be required to stay. A spec names a variable
   * by a word, or by a string that it extends, as in `"NODE" \o ToString(i)`.
   */
  private variables(): { readonly named: readonly string[]; readonly others: readonly unknown[] } {
    const text = this.specText();
    const words = new Set(text.match(/\w*[a-z]\w*/gi));
    const prefixes = Array.from(text.matchAll(/"(\w+)"\s*\\(?:o|circ)\b/g), ([, prefix = '']) => prefix);
    const isNamed = (name: string): boolean =>
      words.has(name) || text.includes(`"${name}"`) || prefixes.some((prefix) => name.startsWith(prefix));
    const all = this.host.environment();
    const names = Object.keys(all).sort();
    return {
      named: names.filter(isNamed).map((name) => VARIABLE + name),
      others: names.filter((name) => !isNamed(name)).map((name) => [name, all[name]]),
    };
  }
}
