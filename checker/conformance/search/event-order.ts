/**
 * Tracks which events may come next, and which of them have to be tried in several orders.
 *
 * Two events of different processes *conflict* if they touch the same part of the state, one of them changes it, and
 * the clocks do not order them. All other events commute, so one order of them is as good as any.
 *
 *   A writes net[1], B writes net[2]                   no conflict: different parts
 *   A reads x, B reads x                               no conflict: neither changes it
 *   A writes net[1], B's clock has that event          no conflict: A is first
 *   A writes net[1], B writes net[1], no clock entry   a conflict
 *
 * The logs say in advance which parts each event touches, so conflicts are looked up in an index, and nothing has to
 * run.
 */
import { firstWhere } from '../../../compiler/internals.ts';
import type { BoundEvent } from '../binding/bound-event.ts';

/** The positions of a process's events that touch a part, ascending. */
interface Touches {
  readonly all: number[];
  readonly writes: number[];
}

export class EventOrder {
  /** The number of explained events of each process. The caller updates it as it takes and undoes events. */
  readonly explained: Int32Array;
  private readonly events: readonly (readonly BoundEvent[])[];
  /** Indexed by part, then by process. */
  private readonly touches: Map<number, Touches>[] = [];
  /**
   * For each process, the last conflicting event that was found, and the position of its own event in that conflict.
   */
  private readonly lastConflicts: (
    { readonly position: number; readonly conflict: BoundEvent } | undefined
  )[] = [];

  constructor(events: readonly (readonly BoundEvent[])[]) {
    this.events = events;
    this.explained = new Int32Array(events.length);
    for (const own of events)
      for (const { process, position, touched } of own)
        for (const { part, isWritten } of touched) {
          const ofPart = (this.touches[part] ??= new Map());
          let ofProcess = ofPart.get(process);
          if (ofProcess === undefined) ofPart.set(process, (ofProcess = { all: [], writes: [] }));
          ofProcess.all.push(position);
          if (isWritten) ofProcess.writes.push(position);
        }
  }

  /** The first event of a process that is not explained yet. */
  nextEventOf(process: number): BoundEvent | undefined {
    return this.events[process]?.[this.explained[process] as number];
  }

  /** A process with an unexplained cause of the event. Undefined if the clocks allow the event next. */
  awaitedProcess({ causes }: BoundEvent): number | undefined {
    for (const { process, position } of causes)
      if (position >= (this.explained[process] as number)) return process;
    return undefined;
  }

  /**
   * True if no conflicting event can come first. A conflict lasts until the other event is explained, so the last one
   * is cached.
   */
  isConflictFree(event: BoundEvent): boolean {
    const { process, position } = event;
    const known = this.lastConflicts[process];
    if (
      known?.position === position &&
      known.conflict.position >= (this.explained[known.conflict.process] as number)
    )
      return false;
    const [conflict] = this.firstConflicts(event, undefined, true);
    this.lastConflicts[process] = conflict && { position, conflict };
    return conflict === undefined;
  }

  /** The processes with a conflicting event that can come first. `parts` restricts the conflicts. */
  conflictingProcesses(event: BoundEvent, parts?: ReadonlySet<number>): readonly number[] {
    return this.firstConflicts(event, parts, false).map(({ process }) => process);
  }

  /**
   * The first conflicting event of each other process. With `isOneEnough`, it stops at the first process that has one.
   */
  private firstConflicts(
    event: BoundEvent,
    parts: ReadonlySet<number> | undefined,
    isOneEnough: boolean,
  ): readonly BoundEvent[] {
    const found: BoundEvent[] = [];
    for (const { part, isWritten } of event.touched) {
      if (parts?.has(part) === false) continue;
      for (const [process, { all, writes }] of this.touches[part] as Map<number, Touches>) {
        if (process === event.process || found.some((conflict) => conflict.process === process)) continue;
        const next = this.nextOf(process, isWritten ? all : writes);
        // If the clocks put that event after this one, they do the same for the rest of its process.
        if (next === undefined || (next.vectorClock[event.process] as number) > event.position) continue;
        found.push(next);
        if (isOneEnough) return found;
      }
    }
    return found;
  }

  private nextOf(process: number, positions: readonly number[]): BoundEvent | undefined {
    const position = positions[firstFrom(positions, this.explained[process] as number)];
    return position === undefined ? undefined : this.events[process]?.[position];
  }

  /**
   * Flattened pairs of a process and the position of its next event that touches one of the parts, or -1 if none is
   * left.
   */
  nextTouches(parts: readonly number[]): readonly number[] {
    const next = new Map<number, number>();
    for (const part of parts)
      for (const [process, { all }] of this.touches[part] ?? []) {
        const position = all[firstFrom(all, this.explained[process] as number)] ?? -1;
        const known = next.get(process);
        if (known === undefined || known < 0 || (position >= 0 && position < known))
          next.set(process, position);
      }
    return [...next].flat();
  }

  /**
   * The number of accesses that another process makes to the written parts before its clock includes the event. For a
   * queue, this estimates the position of the message. Infinity if no process learns of the event there.
   */
  accessesUntilSeen(event: BoundEvent): number {
    let soonest = Infinity;
    for (const { part, isWritten } of event.touched) {
      if (!isWritten) continue;
      for (const [process, { all }] of this.touches[part] as Map<number, Touches>) {
        if (process === event.process) continue;
        const from = firstFrom(all, this.explained[process] as number);
        const knows = (index: number): boolean => {
          const other = this.events[process]?.[all[index] as number] as BoundEvent;
          return (other.vectorClock[event.process] as number) > event.position;
        };
        const first = firstWhere(from, all.length, knows);
        if (first < all.length) soonest = Math.min(soonest, first - from);
      }
    }
    return soonest;
  }
}

/** The index of the first position that is at least `least`. */
function firstFrom(positions: readonly number[], least: number): number {
  return firstWhere(0, positions.length, (index) => (positions[index] as number) >= least);
}
