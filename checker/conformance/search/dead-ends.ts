/**
 * Remembers dead ends, so that the search does not walk into the same one by another path.
 *
 * A set of visited states would seldom help, since unrelated processes make each state different. So a dead end is
 * stored by its cause alone: the contents of the blamed parts, and the remaining events that touch them. If both recur,
 * the search would fail again. Constraint solvers call this a *nogood*.
 *
 * A crash that loses steps brings back earlier contents. Until its restart is explained, those belong to the cause too.
 *
 * Values are compared by two hashes, and not in full.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { hashOf, secondHashOf } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { EventOrder } from './event-order.ts';
import type { Parts } from '../binding/parts.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** Dead ends that blame the same parts. */
interface Group {
  readonly parts: ReadonlySet<number>;
  /** The keys of the dead ends; see `keyOf`. */
  readonly known: Set<string>;
  /** The largest number of events that had been explained at one of them. */
  latest: number;
}

/** A dead end is unlikely to recur this many events later, so it is no longer looked up. */
const maxAge = 200;

export class DeadEnds {
  private readonly order: EventOrder;
  private readonly parts: Parts;
  private readonly replayer: EventReplayer;
  private readonly undetermined: ReadonlySet<number>;
  private readonly groups = new Map<string, Group>();

  /** `undetermined` holds the processes whose local variables the logs do not determine. */
  constructor(order: EventOrder, parts: Parts, replayer: EventReplayer, undetermined: ReadonlySet<number>) {
    this.order = order;
    this.parts = parts;
    this.replayer = replayer;
    this.undetermined = undetermined;
  }

  /** Records the current state as a dead end that blames `parts`. `count` is the number of explained events. */
  add(parts: ReadonlySet<number>, count: number): void {
    const sorted = [...parts].sort((a, b) => a - b);
    const name = sorted.join(' ');
    let group = this.groups.get(name);
    if (group === undefined)
      this.groups.set(name, (group = { parts: new Set(sorted), known: new Set(), latest: 0 }));
    group.known.add(this.keyOf(sorted));
    group.latest = Math.max(group.latest, count);
  }

  /** Returns the blamed parts if the event has led to a known dead end. */
  find(event: BoundEvent, count: number): ReadonlySet<number> | undefined {
    for (const { parts, known, latest } of this.groups.values())
      if (count <= latest + maxAge && leadsTo(event, parts) && known.has(this.keyOf([...parts])))
        return parts;
    return undefined;
  }

  private keyOf(parts: readonly number[]): string {
    const { explained } = this.order;
    const { state, restarts } = this.replayer;
    const states = [state, ...(restarts?.restorableStates(explained) ?? [])];
    const contents = states.flatMap((each) => this.contentsIn(each, parts));
    const positions = [...this.undetermined].map((process) => explained[process]);
    return [...contents, ...positions, ...this.order.nextTouches(parts)].join(' ');
  }

  private contentsIn(state: SlotValues, parts: readonly number[]): readonly string[] {
    const contents = parts.map((part) => {
      const value = this.parts.valueOf(part, state);
      return value === undefined ? '' : keyOfValue(value);
    });
    for (const process of this.undetermined)
      for (const slot of this.replayer.slotsOf(process)) contents.push(keyOfValue(state[slot] as Value));
    return contents;
  }
}

/** True if a dead end that blames these parts is worth remembering after the event. A restart also sets local variables. */
export function leadsTo({ touched, restarted }: BoundEvent, parts: ReadonlySet<number>): boolean {
  return restarted !== undefined || touched.some(({ part }) => parts.has(part));
}

function keyOfValue(value: Value): string {
  return `${hashOf(value)}.${secondHashOf(value)}`;
}
