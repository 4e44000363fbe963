import { loggedText, splitName } from '../conformance/index.ts';
import type { LoggedAccess, TimelineEvent } from '../conformance/index.ts';
import { Digest } from '../conformance/logs/log.ts';
import type { Arrow } from './diagram.ts';
import { messageName } from './message-name.ts';
import type { SpecIndex } from './spec-index.ts';

/** A write that no other process has read yet. */
interface Sent {
  readonly event: TimelineEvent;
  readonly access: LoggedAccess;
}

/** Pairs each received value with the write that sent it. The other dependencies come from the clocks. */
export function loggedArrows(
  timeline: readonly TimelineEvent[],
  spec: SpecIndex,
): { readonly arrows: readonly Arrow[]; readonly delivered: ReadonlySet<LoggedAccess> } {
  const delivered = new Set<LoggedAccess>();
  const numbers = new Map(timeline.map((event, number) => [event, number]));
  const unread = new Map<string, Sent[]>();
  const hasMailboxes = timeline.some(({ logged }) =>
    logged.accesses.some(({ isMessage }) => isMessage === true),
  );
  const keyOf = ({ indices, value }: LoggedAccess): string => [...indices, value].map(loggedText).join(' ');
  const arrows = timeline.flatMap((event, to) => {
    const senders = new Map<TimelineEvent, LoggedAccess>();
    for (const access of event.logged.isAborted ? [] : event.logged.accesses) {
      // PGo logs an old value for variables, but not for mailboxes or channels.
      if (access.old !== undefined || (access.kind === 'read' && hasMailboxes && access.isMessage !== true))
        continue;
      const key = keyOf(access);
      const writes = unread.get(key) ?? [];
      unread.set(key, writes);
      if (access.kind === 'write') {
        writes.push({ event, access });
        continue;
      }
      const index = senderOf(event, access, writes);
      for (const sent of index < 0 ? [] : writes.splice(index, 1)) {
        if (!senders.has(sent.event)) senders.set(sent.event, access);
        delivered.add(sent.access);
      }
    }
    const direct = event.causes.filter((cause) => !event.causes.some((other) => follows(other, cause)));
    return [...new Set([...senders.keys(), ...direct])].map((cause) => ({
      from: numbers.get(cause) as number,
      to,
      isMessage: senders.has(cause),
      ...(senders.has(cause) && loggedMessage(senders.get(cause) as LoggedAccess, spec)),
    }));
  });
  return { arrows, delivered };
}

/** Names the message that an access carries. */
export function loggedMessage(
  { variable, value }: LoggedAccess,
  spec: SpecIndex,
): ReturnType<typeof messageName> {
  const [, name] = splitName(variable);
  return value instanceof Digest ? { name, args: loggedText(value) } : messageName(value, name, spec);
}

function follows({ vectorClock }: TimelineEvent, { process, position }: TimelineEvent): boolean {
  return (vectorClock[process] as number) > position;
}

/** The write that the reader's clock names, or else the oldest plausible one; -1 if there is none. */
function senderOf(
  reader: TimelineEvent,
  { variable, isMessage }: LoggedAccess,
  writes: readonly Sent[],
): number {
  const named = writes.findIndex(({ event }) => reader.causes.includes(event));
  if (named >= 0) return named;
  const [, own] = splitName(variable);
  return writes.findIndex(
    ({ event, access }) =>
      splitName(access.variable)[1] === own &&
      (isMessage === true || (event.process !== reader.process && follows(reader, event))),
  );
}
