import {
  asFunction,
  asTuple,
  emptyTuple,
  fieldOf,
  len,
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeTuple,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';

/** Constants that split transfers into tiny portions, so that each needs many messages. */

/** `Fitting`: two entries. */
export const twoEntries = (entries: Value): Value => Math.min(2, len(entries));

/** `SnapshotPart`: one key or one session. `after` is the number already sent. */
export function oneElement(stateMachine: Value, after: Value): Value {
  const sent = asTuple(after).length === 0 ? 0 : (asTuple(after).at(0) as number);
  const [data, sessions] = [
    asFunction(fieldOf(stateMachine, 'data')),
    asFunction(fieldOf(stateMachine, 'sessions')),
  ];
  const isData = sent < data.size;
  const [whole, position] = isData ? [data, sent] : [sessions, sent - data.size];
  const taken =
    position < whole.size
      ? makeFunctionFromEntries([[whole.keyAt(position), whole.valueAt(position)]])
      : emptyTuple;
  return makeRecordFromObject({
    data: isData ? taken : emptyTuple,
    sessions: isData ? emptyTuple : taken,
    last: makeTuple(sent + 1),
    isLast: sent + 1 >= data.size + sessions.size,
  });
}
