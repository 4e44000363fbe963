import yargs from 'yargs';
import type { Argv } from 'yargs';
import { closest } from '../compiler/diagnostics/suggest.ts';
import type { CommandShape } from './command.ts';

/** The option metadata that yargs exposes at run time but omits from its types. */
interface KnownOptions {
  readonly key: Readonly<Record<string, unknown>>;
  readonly alias: Readonly<Record<string, readonly string[]>>;
  readonly boolean: readonly string[];
  readonly array: readonly string[];
  readonly choices: Readonly<Record<string, readonly unknown[]>>;
}

export function optionsKnownTo(parser: unknown): KnownOptions {
  return (parser as { getOptions(): KnownOptions }).getOptions();
}

/** Leaves the types of options out of the help: `[string]` says nothing that the description does not. */
export function withoutTypes<T>(parser: Argv<T>): Argv<T> {
  const configurable = parser as Argv<T> & { usageConfiguration(settings: object): Argv<T> };
  return configurable.usageConfiguration({ 'hide-types': true });
}

/** yargs lays out the help whenever it runs a command, in case the command asks for it. None does, and it takes 40 ms. */
export function withoutHelpCache<T>(parser: Argv<T>): Argv<T> {
  const internal = parser as Argv<T> & {
    getInternalMethods(): { getUsageInstance(): { cacheHelpMessage(): void } };
  };
  internal.getInternalMethods().getUsageInstance().cacheHelpMessage = () => undefined;
  return parser;
}

/** Returns the verb on a command line, if any. */
export function verbOf(args: readonly string[]): string | undefined {
  return args.find((word) => !word.startsWith('-'));
}

/**
 * Explains a command line that yargs rejected, naming the first invalid option or argument. yargs' own message can
 * mislead: an unknown option swallows the file name, so it reports a missing file. Returns undefined if no such mistake
 * is found.
 */
export function usageProblem(args: readonly string[], commands: readonly CommandShape[]): string | undefined {
  const verb = verbOf(args);
  if (verb === undefined) {
    const [option] = args;
    const example = 'Name a command first, as in: mpcal-ts check queue.tla';
    if (option === undefined) return example;
    const near = closest(option, ['--version', '--help']);
    return near === undefined
      ? `${option} needs a command. ${example}`
      : `${option} is not an option. Did you mean ${near}?`;
  }
  const command = commands.find(({ usage }) => wordsOf(usage)[0] === verb);
  if (command === undefined) {
    if (verb.endsWith('.tla')) return `${verb} is a file, not a command. To check it: mpcal-ts check ${verb}`;
    const near = closest(
      verb,
      commands.map(({ usage }) => wordsOf(usage)[0] ?? ''),
    );
    return `${verb} is not a command.${near === undefined ? '' : ` Did you mean ${near}?`}`;
  }
  return new CommandLine(command).problem(args.slice(args.indexOf(verb) + 1));
}

/** yargs reads any value of a switch but `true` as false, so `--strict=yes` would turn it off. */
export function switchProblem(
  args: readonly string[],
  commands: readonly CommandShape[],
): string | undefined {
  const suspects = args.flatMap((word) => {
    const [, flag, value] = /^(--?[A-Za-z][\w-]*)=([^]*)$/.exec(word) ?? [];
    return flag === undefined ? [] : [{ flag, value }];
  });
  const command = commands.find(({ usage }) => wordsOf(usage)[0] === verbOf(args));
  if (command === undefined || suspects.length === 0) return undefined;
  const { boolean, alias } = optionsKnownTo(command.options(yargs([])));
  const switches = boolean.flatMap((name) => [name, ...(alias[name] ?? [])]);
  for (const { flag, value } of suspects) {
    // yargs also accepts --jsonMeta, and gives the value of -ab=x to b.
    const name = flag.startsWith('--')
      ? flag.slice(2).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
      : flag.slice(-1);
    if (!switches.includes(name)) continue;
    // It would ignore --no-deadlock=true.
    if (name.startsWith('no-') && value !== 'false')
      return `${flag} takes no value. Write ${flag} alone, or leave it out.`;
    if (value !== 'true' && value !== 'false')
      return `${flag} takes true or false, not "${value}". Write ${flag} alone to turn it on.`;
  }
  return undefined;
}

function wordsOf(usage: string): readonly string[] {
  return usage.split(' ');
}

/** Turns `<spec>` into `spec` and `[files..]` into `files`. */
function nameOf(positional: string): string {
  return positional.slice(1, -1).replace(/\.\.$/, '');
}

const examples: Readonly<Record<string, readonly [what: string, example: string]>> = {
  '<spec>': ['a spec', 'queue.tla'],
  '<source>': ['a data directory or the URL of a database', 'data'],
};

class CommandLine {
  private readonly verb: string;
  /** In usage notation: `<spec>`, `[code]`. */
  private readonly positionals: readonly string[];
  private readonly known: KnownOptions;
  private readonly names: readonly string[];

  constructor({ usage, options }: CommandShape) {
    const [verb = '', ...positionals] = wordsOf(usage);
    this.verb = verb;
    this.positionals = positionals;
    this.known = optionsKnownTo(options(yargs([])));
    this.names = Object.keys(this.known.key).filter(
      (name) => !positionals.some((positional) => nameOf(positional) === name),
    );
  }

  problem(words: readonly string[]): string | undefined {
    const given: string[] = [];
    for (let i = 0; i < words.length; i += 1) {
      const word = words[i] as string;
      if (word === '--') {
        given.push(...words.slice(i + 1));
        break;
      }
      if (!/^--?[A-Za-z]/.test(word)) {
        given.push(word);
        continue;
      }
      const name = this.nameIn(word);
      if (name === undefined) return this.unknown(word);
      if (this.known.boolean.includes(name)) continue;
      const inside = /=([^]*)/.exec(word)?.[1] ?? (/^-[A-Za-z]./.test(word) ? word.slice(2) : undefined);
      if (inside === undefined) i += 1;
      const value = inside ?? words[i];
      if (value === undefined || (inside === undefined && this.nameIn(value) !== undefined))
        return `${word} needs a value after it.`;
      const choices = this.known.choices[name]?.map(String);
      if (choices !== undefined && !choices.includes(value))
        return `${word} takes ${choices.join(' or ')}, not ${value}.`;
    }
    return this.argumentProblem(given);
  }

  private argumentProblem(given: readonly string[]): string | undefined {
    const missing = this.positionals[given.length];
    if (missing?.startsWith('<') === true) {
      const [what, example] = examples[missing] ?? [`an ${missing.slice(1, -1)}`, "'1 + 1'"];
      return `${this.verb} needs ${what}, as in: mpcal-ts ${this.verb} ${example}`;
    }
    const surplus = given[this.positionals.length];
    if (surplus === undefined || this.positionals.at(-1)?.endsWith('..]') === true) return undefined;
    const most = this.positionals.map((one) => `one ${nameOf(one)}`).join(' and ') || 'no argument';
    const remedy = surplus.endsWith('.cfg')
      ? ` Name a configuration with -c ${surplus}.`
      : surplus.endsWith('.tla') || this.positionals.length !== 1
        ? ''
        : ' Put a formula in single quotes, and repeat an option for each value.';
    return `${surplus} is one argument too many: ${this.verb} takes ${most}.${remedy}`;
  }

  /** Returns the option's full name, or undefined if the word is not a known option. */
  private nameIn(word: string): string | undefined {
    const long = /^--([^=]+)/.exec(word)?.[1];
    const short = /^-([A-Za-z])/.exec(word)?.[1];
    if (long === undefined && (short === undefined || this.longNamed(word.slice(1)) !== undefined))
      return undefined;
    const name = long ?? short ?? '';
    const full = Object.entries(this.known.alias).find(([, others]) => others.includes(name))?.[0] ?? name;
    if (this.names.includes(full)) return full;
    const negated = name.replace(/^no-/, '');
    return name !== negated && this.known.boolean.includes(negated) ? negated : undefined;
  }

  private longNamed(name: string): string | undefined {
    const plain = name.replace(/=[^]*/, '');
    return plain.length > 1 && this.names.includes(plain) ? plain : undefined;
  }

  private unknown(word: string): string {
    const name = word.replace(/^--?/, '').replace(/=[^]*/, '');
    const long = this.names.filter((candidate) => candidate.length > 1);
    const near =
      this.longNamed(name) ??
      closest(name, long) ??
      long.find((candidate) => candidate.startsWith(name) || name.startsWith(candidate));
    const shown = word.replace(/=[^]*/, '');
    return `${shown} is not an option of ${this.verb}.${near === undefined ? '' : ` Did you mean --${near}?`}`;
  }
}
