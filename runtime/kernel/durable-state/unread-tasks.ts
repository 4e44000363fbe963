/**
 * A task takes no new call until the result of its last one has been read. So if `migrate` moves a process past that read,
 * and keeps the task in its list, the next start of the task would block for ever:
 *
 *     start: pay := order;      \* `migrate` moves the process back here
 *     wait:  result := pay;     \* it was stored here, with `pay` under way
 *
 * A result that no step can read has no other effect, so the task is dropped. The compiler lists the archetype's labels
 * from which a read is possible. Wherever that list does not decide, the task stays.
 */
import type { Mapping } from '../../../catalogue/resource-models.ts';
import type { Value } from '../../tla/index.ts';
import type { StoredState } from './stored-state.ts';
import { parameterOfTask } from './tasks.ts';

/** A `ref` parameter with its mapping. An archetype with several process declarations has one for each. */
export interface MappedParameter {
  readonly parameter: string;
  readonly mapping: Pick<Mapping, 'awaitedAt' | 'isOwnMacro' | 'isShared' | 'uses' | 'variable'>;
}

type Position = Pick<StoredState<Value>, 'label' | 'calls'>;

/** The migrated state without the tasks whose results it has left behind. */
export function withoutUnreadTasks(
  before: StoredState<Value>,
  after: StoredState<Value>,
  mappings: () => readonly MappedParameter[],
): StoredState<Value> {
  // A process that stays in its place may rely on a blocked start, so as to make only one call.
  if (after.tasks.length === 0 || !hasMoved(before, after)) return after;
  const all = mappings();
  return { ...after, tasks: after.tasks.filter((name) => mayRead(after, parameterOfTask(name), all)) };
}

export function hasMoved(before: Position, after: Position): boolean {
  return positionOf(before) !== positionOf(after);
}

function positionOf({ label, calls }: Position): string {
  return [label, ...calls.map((call) => `${call.procedure}.${call.label}`)].join();
}

/** False only if no step can read a result of this parameter that is there when the process resumes. */
export function mayRead(state: Position, parameter: string, all: readonly MappedParameter[]): boolean {
  // The list has no labels of procedures.
  if (state.calls.some(({ references }) => Object.values(references).includes(parameter))) return true;
  const own = all.filter((one) => one.parameter === parameter);
  if (own.length === 0) return true;
  return own.some(({ mapping: { awaitedAt, isOwnMacro, isShared, variable } }) => {
    const hasAlias =
      variable !== undefined &&
      all.some((other) => other.parameter !== parameter && other.mapping.variable === variable);
    if (isOwnMacro === true || isShared === true || hasAlias) return true;
    return awaitedAt?.includes(state.label) ?? true;
  });
}
