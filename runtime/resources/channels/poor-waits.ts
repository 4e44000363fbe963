import type { Environment } from '../../kernel/environment.ts';
import type { Waiter } from '../../kernel/contract/bookkeeping.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { ResourceError } from '../errors.ts';

/** The places that were reported. Each instance may have a clock and an environment of its own, so this is by `warn`. */
const reported = new WeakMap<object, Set<string>>();

/** Warns, once for each label, of a section that polls a clock or waits for one exact millisecond. */
export function warnOfPoorWait(waiter: Waiter & Partial<Attempt>, environment: Environment): void {
  const cause =
    waiter.forecast?.isFleeting === true
      ? 'for one exact millisecond, and may miss it'
      : 'because its deadline is unknown';
  const problem = `polls the clock ${cause}. An instance that waits there stays in memory. Compare one clock directly, as in "await clock >= deadline", and compile the spec again.`;
  warnOnce(waiter, problem, environment);
}

export function warnOfLostTime(attempt: Attempt, environment: Environment): void {
  const problem =
    'reads the time, and then waits for a nested archetype or a file. It starts again whenever another section uses the clock. If its request depends on the time, it may never finish. Assign the time to a variable in an earlier step.';
  warnOnce(attempt, problem, environment);
}

function warnOnce(
  { currentLabel, currentPlace }: Partial<Attempt>,
  problem: string,
  environment: Environment,
): void {
  const { warn } = environment as { readonly warn?: object };
  if (currentLabel === undefined || warn === undefined) return;
  const where = currentPlace === undefined ? currentLabel : `${currentLabel} (${currentPlace})`;
  const known = reported.get(warn) ?? new Set<string>();
  if (known.has(where)) return;
  reported.set(warn, known.add(where));
  environment.warn?.(new ResourceError('WAIT_POLLS', `${where} ${problem}`));
}
