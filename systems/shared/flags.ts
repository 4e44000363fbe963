import { parseArgs } from 'node:util';
import { addressExpectation, parseAddress } from './address.ts';
import { durationExpectation, parseDuration } from './duration.ts';
import { messageOf, nearestWord } from './text.ts';

export interface Flag {
  /** Name in kebab case, without dashes: `srv-id`. */
  readonly name: string;
  /** Other spellings, without dashes: `srvId`, `c`. */
  readonly aliases: readonly string[];
  readonly kind: 'text' | 'switch';
}

/** An invalid command line. `runProgram` prints the message with the help text. */
export class FlagError extends Error {
  readonly code = 'INVALID_FLAGS';

  constructor(message: string) {
    super(message);
    this.name = 'FlagError';
  }
}

/** The parsed flags, by name. */
export interface FlagValues {
  readonly text: (name: string) => string | undefined;
  readonly isSet: (name: string) => boolean;
  /** The positional arguments before `--`, and those after it. */
  readonly words: readonly string[];
  readonly literalWords: readonly string[];
  /** True if there is a `--`, even as the last argument. */
  readonly hasSeparator: boolean;
}

/**
 * Parses a command line. Long flags take two dashes, or one as in Go (`-srvId 1`, `-srvId=1`). Throws FlagError for
 * unknown flags, missing values, and positional arguments unless `takesWords`.
 */
export function parseFlags(argv: readonly string[], flags: readonly Flag[], takesWords = false): FlagValues {
  const names = new Map(
    flags.flatMap((flag) => [flag.name, ...flag.aliases].map((name) => [name, flag] as const)),
  );
  const end = takesWords && argv.includes('--') ? argv.indexOf('--') : argv.length;
  const args = argv.slice(0, end).map((argument) => normalise(argument, names));
  const options = Object.fromEntries(
    flags.map((flag) => [
      flag.name,
      { type: flag.kind === 'text' ? ('string' as const) : ('boolean' as const) },
    ]),
  );
  let values: Readonly<Record<string, string | boolean | undefined>>;
  let positionals: readonly string[];
  try {
    // A negative number is a word. No argument contains NUL, so that can hide its dash from the parser.
    const masked = takesWords ? args.map((argument) => argument.replace(/^(?=-\d)/u, '\0')) : args;
    ({ values, positionals } = parseArgs({
      args: masked,
      options,
      strict: true,
      allowPositionals: takesWords,
    }));
  } catch (error) {
    throw new FlagError(messageOf(error).split('. ')[0] ?? '');
  }
  return {
    text: (name) => {
      const value = values[name];
      return typeof value === 'string' ? value.replace('\0', '') : undefined;
    },
    isSet: (name) => values[name] === true,
    words: positionals.map((word) => word.replace('\0', '')),
    literalWords: argv.slice(end + 1),
    hasSeparator: end < argv.length,
  };
}

/** Rewrites aliases to their canonical form: `-srvId=1` becomes `--srv-id=1`. Other arguments are unchanged. */
function normalise(argument: string, names: ReadonlyMap<string, Flag>): string {
  const match = /^--?([A-Za-z][A-Za-z-]*)(=.*)?$/su.exec(argument);
  const name = match?.[1];
  if (name === undefined) return argument;
  const flag = names.get(name);
  if (flag !== undefined) return `--${flag.name}${match?.[2] ?? ''}`;
  const suggestion = name.length === 1 ? undefined : nearestWord(name, names.keys());
  throw new FlagError(
    `unknown flag ${argument}${suggestion === undefined ? '' : `; did you mean ${dashed(suggestion)}?`}`,
  );
}

function dashed(name: string): string {
  return name.length === 1 ? `-${name}` : `--${name}`;
}

/** Returns a required id. Throws FlagError unless it is a positive integer. */
export function idFlag(values: FlagValues, name: string, spelling: string): number {
  const text = values.text(name);
  if (text === undefined) throw new FlagError(`missing ${spelling}`);
  if (!/^[1-9]\d{0,6}$/u.test(text)) {
    throw new FlagError(`${spelling} expects a positive integer, but got ${JSON.stringify(text)}`);
  }
  return Number(text);
}

/** Throws FlagError if the flag is missing or empty. */
export function requiredFlag(values: FlagValues, name: string, spelling: string): string {
  const text = values.text(name);
  if (text === undefined || text === '') throw new FlagError(`missing ${spelling}`);
  return text;
}

/** Returns an optional address. `text` may be one part of the flag's value. Throws FlagError if it is malformed. */
export function addressFlag(values: FlagValues, name: string, text = values.text(name)): string | undefined {
  if (text === undefined || parseAddress(text) !== undefined) return text;
  throw new FlagError(`--${name} expects ${addressExpectation}, but got ${JSON.stringify(text)}`);
}

/** Returns an optional duration in milliseconds. Throws FlagError if it is malformed. */
export function durationFlag(values: FlagValues, name: string): number | undefined {
  const text = values.text(name);
  if (text === undefined) return undefined;
  const milliseconds = parseDuration(text);
  if (milliseconds !== undefined) return milliseconds;
  throw new FlagError(`--${name} expects ${durationExpectation}, but got ${JSON.stringify(text)}`);
}
