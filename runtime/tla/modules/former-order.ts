import { warn } from '../hooks.ts';
import type { Site } from '../site.ts';

/**
 * Warns that a call was read in the order of parameters that mpcal-ts once had. Only a call with a site is read that
 * way. The checker's packed code passes none, so it fails, and the generated code takes over and names the place.
 */
export function warnOfFormerOrder(remedy: string, at: Site): void {
  warn(() => `TLC expects these parameters in the opposite order, and fails here. ${remedy}`, at);
}
