/**
 * Tells the restart operators of mailboxes what the logs say about each message.
 *
 * A crash may lose messages in transit. Left alone, `M_Restart` would list every combination of losses, and their
 * number is exponential in the number of senders and receivers. But the logs show the future. A message that is sent
 * once and received was not lost, and one that is never read again may as well be.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { makeSet } from '../../../runtime/tla/index.ts';
import { printed } from '../../../runtime/tla/printed.ts';
import type { ElementUse, ModelledCrash } from '../../model/internals.ts';
import { Digest } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';

/** The events that use equal messages of one mailbox. The logs cannot tell such messages apart. */
interface EqualMessages {
  /** The number of committed sends. */
  writes: number;
  /** A committed step has read one. */
  isTaken: boolean;
  /** For each process, the position of its last read. */
  readonly lastReads: Map<number, number>;
}

/** The messages of each part, as `ToString` writes them. */
type Messages = ReadonlyMap<number, ReadonlyMap<string, EqualMessages>>;

export class MessageUses {
  private readonly bound: BoundLogs;
  private readonly uses = new Map<number, Map<string, ElementUse>>();
  private readonly bySlot = new Map<number, Messages>();

  constructor(bound: BoundLogs) {
    this.bound = bound;
    for (const { shared, process } of bound.timeline)
      for (const { part, kind } of shared) {
        const uses = this.uses.get(part) ?? new Map<string, ElementUse>();
        this.uses.set(part, uses.set(`${process} ${kind}`, { process, isWrite: kind === 'write' }));
      }
  }

  /**
   * Adds two sets to the record that a restart operator receives. `needed` has the messages that are sent once and are
   * received, and `unneeded` those that are not read after the restart.
   */
  withLoggedUses(modelled: ModelledCrash, { vectorClock }: BoundEvent): ModelledCrash {
    const { slot } = modelled;
    const byPart = this.bySlot.get(slot) ?? this.messagesIn(slot);
    this.bySlot.set(slot, byPart);
    const isPast = ([process, position]: readonly [number, number]): boolean =>
      position < (vectorClock[process] as number);
    return {
      ...modelled,
      after: (machine, value, indices, crash) => {
        const messages = [...(byPart.get(this.bound.parts.find(slot, indices) ?? -1) ?? [])];
        const those = (test: (uses: EqualMessages) => boolean): Value =>
          makeSet(messages.filter(([, uses]) => test(uses)).map(([text]) => text));
        const sets = {
          needed: those(({ writes, isTaken }) => writes === 1 && isTaken),
          unneeded: those(({ lastReads }) => [...lastReads].every(isPast)),
        };
        return modelled.after(machine, value, indices, { ...crash, ...sets });
      },
    };
  }

  /** The processes that read or write an element in the logs. They show which node the element belongs to. */
  usesOf(slot: number, indices: readonly Value[]): readonly ElementUse[] {
    return [...(this.uses.get(this.bound.parts.find(slot, indices) ?? -1)?.values() ?? [])];
  }

  /** The messages of each mailbox of a variable. A mailbox with an opaque access is left out. */
  private messagesIn(slot: number): Messages {
    const { timeline, parts } = this.bound;
    const byPart = new Map<number, Map<string, EqualMessages>>();
    const opaque = new Set<number>();
    for (const { shared, logged, process, position } of timeline)
      for (const access of shared) {
        const { part, kind, value } = access;
        if (parts.slotOf(part) !== slot) continue;
        if (isOpaque(access)) opaque.add(part);
        if (opaque.has(part)) continue;
        const messages = byPart.get(part) ?? new Map<string, EqualMessages>();
        const text = printed(value as Value);
        const uses = messages.get(text) ?? {
          writes: 0,
          isTaken: false,
          lastReads: new Map<number, number>(),
        };
        byPart.set(part, messages.set(text, uses));
        if (kind === 'read') uses.lastReads.set(process, position);
        if (logged.isAborted) continue;
        if (kind === 'read') uses.isTaken = true;
        else uses.writes += 1;
      }
    for (const part of opaque) byPart.delete(part);
    return byPart;
  }
}

/** A digest hides its message, and a read of a mailbox's length may count messages that nobody reads. */
function isOpaque({ kind, isMessage, value }: SharedAccess): boolean {
  return value instanceof Digest || (kind === 'read' && isMessage === false);
}
