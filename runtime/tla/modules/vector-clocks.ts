/** The community module VectorClocks. `IsCausalOrder` is written in TLA+. */
import { asInteger, asTuple } from '../coerce.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import type { Operator1 } from './folds.ts';
import { sumFunctionOnSet } from './functions.ts';

/** `CausalOrder(log, Clock, Node, Domain)`. It sorts by the sum of the clock, which grows from a cause to its effect. */
export function causalOrder(
  log: Value,
  clockOf: Operator1,
  _nodeOf: Operator1,
  domainOf: Operator1,
  at?: Site,
): Value {
  const timed = asTuple(log, at)
    .toArray()
    .map((event) => {
      const clock = clockOf(event);
      return { event, ticks: asInteger(sumFunctionOnSet(clock, domainOf(clock), at), at) };
    });
  return TlaTuple.of(timed.sort((a, b) => a.ticks - b.ticks).map(({ event }) => event));
}
