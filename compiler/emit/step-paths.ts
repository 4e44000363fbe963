/** The ways through the statements of one section. */
import type { Step } from '../lower/index.ts';
import { blocksOf, stepsWithin } from './definitions.ts';

export function endsSection({ kind }: Step): boolean {
  return kind === 'jump' || kind === 'call' || kind === 'return';
}

/** True if the statements have an `either`, or a `with` on a set. */
export function makesChoice(steps: readonly Step[]): boolean {
  return stepsWithin(steps).some(({ kind }) => kind === 'choose' || kind === 'either');
}

/** True if each way through the statements has one of the `targets`. */
export function alwaysReaches(steps: readonly Step[], targets: readonly Step[]): boolean {
  for (const step of steps) {
    const blocks = blocksOf(step);
    if (targets.includes(step)) return true;
    if (blocks.length > 0 && blocks.every((block) => alwaysReaches(block, targets))) return true;
    if (stepsWithin([step]).some(endsSection)) return false;
  }
  return false;
}
