import { setFlagsFromString } from 'node:v8';

/** The bytes of bytecode that a function runs before V8 11.3 considers optimising it, from `node --v8-options`. */
const DEFAULT_BUDGET = 67_584;

/**
 * Node 20's optimiser spends more time on the compiler than it saves, mostly by inlining its recursive walks, and
 * by starting on functions whose phase is about to end. Later versions have a cheaper tier.
 *
 * The flags hold for the whole process. V8 accepts a code cache only under the flags with
 * which it was saved, so switch inlining on again before the process exits or starts a thread.
 */
export function setInlining(isOn: boolean): void {
  if (process.versions.v8.startsWith('11.3.') && !('bun' in process.versions))
    setFlagsFromString(
      `--${isOn ? '' : 'no-'}turbo-inlining --interrupt-budget=${isOn ? DEFAULT_BUDGET : 4 * DEFAULT_BUDGET}`,
    );
}
