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
import { digestOf } from '../../../runtime/tracing/index.ts';
import type { ElementUse, ModelledCrash } from '../../model/internals.ts';
import { unreadMessagesIn } from '../../model/internals.ts';
import { Digest } from '../logs/log.ts';
import type { LoggedValue } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';

/** The events that use equal messages of one mailbox, or messages with one digest. The logs cannot tell such messages apart. */
interface EqualMessages {
  /** The number of committed sends. */
  writes: number;
  /** A committed step has read one. */
  isTaken: boolean;
  /** For each process, the position of its last read. */
  readonly lastReads: Map<number, number>;
}

/** The logged messages of one mailbox. */
interface Messages {
  /** True if the logs have only the digest of some message. */
  readonly hasDigests: boolean;
  /** By their digests if `hasDigests` is true, and otherwise as `ToString` writes them. */
  readonly uses: Map<string, EqualMessages>;
}

export class MessageUses {
  private readonly bound: BoundLogs;
  private readonly uses = new Map<number, Map<string, ElementUse>>();
  private readonly bySlot = new Map<number, ReadonlyMap<number, Messages>>();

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
        const logged = byPart.get(this.bound.parts.find(slot, indices) ?? -1);
        const messages = logged === undefined ? [] : usesByText(logged, value);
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

  /** The messages of each mailbox of a variable, by its part. */
  private messagesIn(slot: number): ReadonlyMap<number, Messages> {
    const { timeline, parts } = this.bound;
    const isOfSlot = ({ part }: SharedAccess): boolean => parts.slotOf(part) === slot;
    const accesses = timeline.flatMap(({ shared }) => shared.filter(isOfSlot));
    const partsWith = (test: (access: SharedAccess) => boolean): ReadonlySet<number> =>
      new Set(accesses.filter(test).map(({ part }) => part));
    // A read of a mailbox's length may count messages that nobody reads, so such a mailbox is left out.
    const counted = partsWith(({ kind, isMessage }) => kind === 'read' && isMessage === false);
    const digested = partsWith(({ value }) => value instanceof Digest);
    const byPart = new Map<number, Messages>();
    for (const { shared, logged, process, position } of timeline)
      for (const { part, kind, value } of shared.filter(isOfSlot)) {
        if (counted.has(part)) continue;
        const messages: Messages = byPart.get(part) ?? { hasDigests: digested.has(part), uses: new Map() };
        const key = keyOf(value, messages);
        const uses = messages.uses.get(key) ?? { writes: 0, isTaken: false, lastReads: new Map() };
        byPart.set(part, messages);
        messages.uses.set(key, uses);
        if (kind === 'read') uses.lastReads.set(process, position);
        if (logged.isAborted) continue;
        if (kind === 'read') uses.isTaken = true;
        else uses.writes += 1;
      }
    return byPart;
  }
}

function keyOf(message: LoggedValue, { hasDigests }: Messages): string {
  if (message instanceof Digest) return message.text;
  return hasDigests ? digestOf(message) : printed(message);
}

/** Pairs messages, as `ToString` writes them, with their uses. A digest does not give that text, but the mailbox does. */
function usesByText(messages: Messages, mailbox: Value): readonly (readonly [string, EqualMessages])[] {
  if (!messages.hasDigests) return [...messages.uses];
  return unreadMessagesIn(mailbox).flatMap((message) => {
    const uses = messages.uses.get(keyOf(message, messages));
    return uses === undefined ? [] : [[printed(message), uses] as const];
  });
}
