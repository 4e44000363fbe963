import { setFlagsFromString } from 'node:v8';

/**
 * Node 20's optimiser spends more time on the compiler than it saves, mostly by inlining its recursive walks. Later
 * versions have a cheaper tier. The flag holds for the whole process. V8 accepts a code cache only under the flags with
 * which it was saved, so switch inlining on again before the process exits or starts a thread.
 */
export function setInlining(isOn: boolean): void {
  if (process.versions.v8.startsWith('11.3.') && !('bun' in process.versions))
    setFlagsFromString(`--${isOn ? '' : 'no-'}turbo-inlining`);
}
