/** The language of raftkvs-client: one command per line. */
import { commandNamed, commands } from './commands.ts';
import type { StoreCommand } from './commands.ts';
import { lastingCommands } from './lasting-commands.ts';
import { shorten, splitWords } from './words.ts';

export type ClientCommand =
  | StoreCommand
  | { readonly kind: 'help' }
  | { readonly kind: 'quit' }
  | { readonly kind: 'nothing' }
  /** An invalid line. `message` explains the mistake to the user. */
  | { readonly kind: 'unreadable'; readonly message: string };

const helpColumn = 30;

function helpLine(usage: string, help: string): string {
  return usage.length < helpColumn
    ? `${usage.padEnd(helpColumn)}${help}`
    : `${usage}\n${' '.repeat(helpColumn)}${help}`;
}

export const storeCommandHelp = Object.entries(commands)
  .map(([name, { words, help }]) => helpLine([name, ...words].join(' '), help))
  .join('\n');

export const lastingCommandHelp = [...lastingCommands]
  .flatMap(([name, { words, help, flags }]) => {
    const shown = Object.entries(flags).map(([flag, value]) => `[--${`${flag} ${value}`.trim()}]`);
    return [helpLine([name, ...words].join(' '), help), `  ${shown.join(' ')}`];
  })
  .join('\n');

export const commandHelp = [
  storeCommandHelp,
  helpLine('help', 'prints this'),
  helpLine('quit', 'leaves (as does Ctrl-D)'),
  'Keys and values with spaces, quotes or line breaks are written in double quotes,',
  'with \\" \\\\ \\n \\t \\u{1F600} inside.',
  'Lines that begin with # are ignored.',
].join('\n');

/** Reads one line. Never throws. */
export function parseClientLine(line: string): ClientCommand {
  const words = splitWords(line);
  if (typeof words === 'string') return { kind: 'unreadable', message: words };
  const [verb] = words;
  if (verb === undefined || verb.startsWith('#')) return { kind: 'nothing' };
  const word = verb.toLowerCase();
  if (word === 'help') return { kind: 'help' };
  if (word === 'quit' || word === 'exit') return { kind: 'quit' };
  const command = readCommand(words);
  return typeof command === 'string' ? { kind: 'unreadable', message: command } : command;
}

/** Reads a verb and its arguments. Returns an error message if they are no command. */
export function readCommand([verb = '', ...given]: readonly string[]): StoreCommand | string {
  const kind = verb.toLowerCase();
  const command = commandNamed(kind);
  if (lastingCommands.has(kind))
    return `${kind} runs until it is stopped, so give it on the command line: raftkvs-client ${kind} ...`;
  if (command === undefined) return `no such command: ${shorten(verb)}; type help for a list`;
  const { words, read } = command;
  const expected = `expected ${[kind, ...words].join(' ')}`;
  if (given.length < words.filter((word) => !word.startsWith('[')).length)
    return `too few words: ${expected}`;
  if (given.length > words.length)
    return `too many words (put a key or value with spaces in double quotes): ${expected}`;
  const args = read(given);
  return typeof args === 'string' ? args : ({ kind, ...args } as StoreCommand);
}
