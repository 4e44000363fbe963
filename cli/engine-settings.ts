import { setFlagsFromString } from 'node:v8';

/** V8 11.3's flags, as `node --v8-options` lists them, and their values while a spec is compiled. */
const flags: readonly (readonly [usual: string, compiling: string])[] = [
  // The optimiser spends more time on the compiler than it saves, mostly by inlining its recursive walks, and by
  // starting on loops and functions whose phase is about to end.
  ['--turbo-inlining', '--no-turbo-inlining'],
  ['--use-osr', '--no-use-osr'],
  ['--interrupt-budget=67584', '--interrupt-budget=270336'],
  // Most new objects are trees that survive, so each early collection only copies them.
  ['--semi-space-growth-factor=2', '--semi-space-growth-factor=16'],
];

/**
 * Tunes Node 20 for the compiler, whose code runs for a second at most. Later versions have a cheaper optimiser.
 *
 * The settings hold for the whole process. V8 accepts a code cache only under the flags with which it was saved, so
 * switch them off before the process exits or starts a thread.
 */
export function tuneForCompiling(isOn: boolean): void {
  if (!process.versions.v8.startsWith('11.3.') || 'bun' in process.versions) return;
  setFlagsFromString(flags.map(([usual, compiling]) => (isOn ? compiling : usual)).join(' '));
}
