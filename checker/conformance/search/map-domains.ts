/**
 * A model has a few fixed indices in each map, but a real run uses its own. The spec may have tasks for the orders 1
 * and 2, while the program starts one for order 7. That access would fail, since the element does not exist.
 *
 * So the maps of an initial state are widened to the indices that the run uses. A new element starts like those of the
 * model, if they all start alike. This applies to the maps of instances, and to tasks and timers. Any other unknown
 * index is still a mismatch.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  emptySet,
  except,
  isFunctionLike,
  isRecord,
  makeRecordFromObject,
  mergeFunctions,
  sameValue,
  singletonFunction,
} from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** A host creates these on demand, one for each piece of work. The values serve if the model has no element. */
const onDemand = new Map<string | undefined, Value>([
  ['Task', makeRecordFromObject({ results: emptySet, status: 'idle' })],
  ['Timer', makeRecordFromObject({ expired: false })],
]);

/**
 * An initial state whose maps also have the elements that the run uses.
 * @param widened Receives the names of the parameters that needed one.
 */
export function withLoggedIndices(
  initial: SlotValues,
  { timeline, lives }: BoundLogs,
  { variables }: EventReplayer,
  widened: Set<string>,
): SlotValues {
  const state = initial.slice();
  for (const { process, shared } of timeline)
    for (const { variable: name, indices, isInput } of shared) {
      const variable = variables[process]?.get(name);
      if (variable?.kind !== 'shared' || isInput) continue;
      const { slot, macro } = variable;
      const isInstance = lives.get(process)?.[0]?.start?.stay !== undefined;
      if (!isInstance && !onDemand.has(macro?.name)) continue;
      const map = withElement(
        state[slot] as Value,
        initial[slot] as Value,
        indices.slice(0, variable.arity),
        macro?.name,
      );
      if (map !== state[slot]) widened.add(name);
      state[slot] = map;
    }
  return state;
}

/** Returns `map` itself if it has the element, or if `modelled`, its value in the spec, does not say what that would be. */
function withElement(
  map: Value,
  modelled: Value,
  [index, ...deeper]: readonly Value[],
  macro: string | undefined,
): Value {
  if (index === undefined || !isFunctionLike(map)) return map;
  const present = unlessIncomparable(() => map.get(index));
  if (present !== undefined && deeper.length === 0) return map;
  const isEmpty = isFunctionLike(modelled) && modelled.size === 0;
  const fresh = deeper.length > 0 && onDemand.has(macro) ? modelled : onDemand.get(macro);
  const pattern = isEmpty ? fresh : patternIn(modelled, index, macro === 'Task');
  if (pattern === undefined) return map;
  const element = withElement(present ?? pattern, pattern, deeper, macro);
  if (element === present) return map;
  const added = singletonFunction(index, element);
  // The model's indices may be stand-ins of another type.
  return unlessIncomparable(() => mergeFunctions(added, map)) ?? (map === modelled ? added : map);
}

/** The element at an index, or else the one that stands for all. The results of a task come from the log anyway. */
function patternIn(map: Value, index: Value, hasTasks: boolean): Value | undefined {
  if (!isFunctionLike(map) || map.size === 0) return undefined;
  const own = unlessIncomparable(() => map.get(index));
  if (own !== undefined) return own;
  const essence = (value: Value): Value =>
    hasTasks && isRecord(value) && value.get('results') !== undefined
      ? except(value, 'results', false)
      : value;
  const first = map.valueAt(0);
  for (let at = 1; at < map.size; at += 1)
    if (!sameValue(essence(map.valueAt(at)), essence(first))) return undefined;
  return first;
}

/** TLA+ cannot compare values of different kinds, such as a logged string and the model's integer. */
function unlessIncomparable(compute: () => Value | undefined): Value | undefined {
  try {
    return compute();
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
