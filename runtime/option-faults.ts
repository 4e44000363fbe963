/** The way to the catalogue's check of options, for the runtime and everything above it. */
export { nearestWord } from '../catalogue/near-misses.ts';
export * as rule from '../catalogue/option-rules.ts';
export { isNames } from '../catalogue/option-rules.ts';
export * from '../catalogue/options.ts';

/**
 * Validates a numeric option, such as a capacity or timeout. Returns an error message, or undefined if the value is
 * valid. `Infinity` is valid and means no limit.
 *
 *     numberFault('sendChanSize', '10', 1, true)   // 'sendChanSize is "10", but must be a whole number of at least 1'
 */
export function numberFault(name: string, value: unknown, least: number, whole: boolean): string | undefined {
  const isRight =
    typeof value === 'number' &&
    value >= least &&
    (!whole || Number.isSafeInteger(value) || value === Infinity);
  if (isRight) return undefined;
  const shown = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return `${name} is ${shown}, but must be ${whole ? 'a whole number' : 'a number'} of at least ${least}`;
}
