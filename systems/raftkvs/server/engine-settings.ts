import { setFlagsFromString } from 'node:v8';

/**
 * Makes V8 optimise a server's code sooner, and spend less time on it. A request passes through hundreds of small functions, which otherwise take
 * tens of thousands of requests to become fast. Later versions of V8 have a compiler tier for that, and not these flags.
 */
export function tuneEngine(): void {
  if (!process.versions.v8.startsWith('11.3.')) return;
  setFlagsFromString('--interrupt-budget=15000');
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
  // Few young objects survive, so waking other threads to collect them costs more than it saves.
  setFlagsFromString('--no-parallel-scavenge');
  setFlagsFromString('--semi-space-growth-factor=16');
}
