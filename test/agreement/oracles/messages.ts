/** Compares the writes to mailboxes with the reads. Validation accepts a message that never arrives. */
import { loggedText } from '../../../checker/conformance/logs/log.ts';
import type { System } from '../grammar/system.ts';
import type { Host } from '../running/host.ts';
import { mostLeadMilliseconds } from '../running/pace.ts';
import type { Trial } from '../running/trial.ts';
import type { Complaint } from './complaint.ts';
import type { Entry, Ledger } from './ledger.ts';

/** After the last fault, a link may still pause for a second, and a handshake may take two. */
const recoveryMilliseconds = 3000;
/** On a quick link, a sender can prove that a restart came before its write if so much time lies between them. */
const restartMilliseconds = 20;
/** Without faults, a client has connected and announced its mailboxes within this time. */
const connectMilliseconds = 10;
/** The default buffers hold far more messages. */
const fewMessages = 200;

/** Equal for the write and the read of a message. */
export function messageOf({ index, value }: Entry): string {
  return `${loggedText(value)} for ${index as number}`;
}

/**
 * A reader gets the messages of each sender in order, and at most once. Over TCP, only a crash leaves gaps. Validation
 * knows this too, but gives up on some runs with many crashes.
 */
export function disorderIn(ledger: Ledger): Complaint | undefined {
  const { reads, writes, variable } = ledger;
  const senders = new Map(writes.map((write) => [messageOf(write), write.self]));
  if (writes.some((write) => senders.get(messageOf(write)) !== write.self)) return undefined;
  /** By sender and reader, the messages that may still come. */
  const queues = new Map<string, string[]>();
  for (const write of writes) {
    const way = `${write.self} ${write.index as number}`;
    if (!queues.has(way)) queues.set(way, []);
    queues.get(way)?.push(messageOf(write));
  }
  for (const read of reads) {
    const sender = senders.get(messageOf(read)) ?? read.self;
    const queue = queues.get(`${sender} ${read.self}`) ?? [];
    const skipped = queue.indexOf(messageOf(read));
    const hasCrash = [sender, read.self].some((self) => ledger.hostOf(self).lives > 1);
    if (skipped < 0 || (skipped > 0 && variable.kind !== 'RelaxedMailbox' && !hasCrash))
      return { kind: 'disordered', text: `${variable.name} has given ${messageOf(read)} out of turn.` };
    queue.splice(0, skipped + 1);
  }
  return undefined;
}

/** Each due message has been read, or is in its mailbox, or waits for room in it. */
export function missingMessageIn(ledger: Ledger): Complaint | undefined {
  const { examination, ending, system } = ledger.trial;
  for (const reader of ending.unfinished.keys()) {
    const mailbox = `${ledger.variable.name}[${reader}]`;
    const length = examination.lengths.get(mailbox);
    if (length === undefined || length > (hasDefaultBuffers(system) ? fewMessages : 0)) continue;
    const unread = unreadBy(reader, ledger);
    if (unread.length > length) {
      const { self, milliseconds } = unread[0] as Entry;
      const text = `${mailbox} holds ${length} messages, but ${unread.length} are due. Process ${self} sent the first at ${Math.round(milliseconds)} ms.`;
      return { kind: 'undelivered', text };
    }
    const blocked = [...ending.unfinished].find(([, { blockedWrites }]) => blockedWrites?.includes(mailbox));
    if (blocked !== undefined && length === 0 && ending.kind !== 'busy')
      return { kind: 'undelivered', text: `Process ${blocked[0]} waits for room in the empty ${mailbox}.` };
  }
  return undefined;
}

function unreadBy(reader: number, ledger: Ledger): readonly Entry[] {
  const host = ledger.hostOf(reader);
  const since = reliableSince(host, ledger);
  const connected = connectedSince(host, since);
  const hasRoute = ({ self, milliseconds }: Entry): boolean =>
    host.ids.includes(self) || milliseconds >= connected;
  const counts = ({ index, milliseconds }: Entry): boolean => index === reader && milliseconds >= since;
  const reads = ledger.reads.filter(counts).map(messageOf);
  return ledger.dueWrites
    .filter(counts)
    .filter(hasRoute)
    .filter((write) => {
      const place = reads.indexOf(messageOf(write));
      if (place >= 0) reads.splice(place, 1);
      return place < 0;
    });
}

/** The time from which a node has no excuse for missing a message. */
function reliableSince(host: Host, { trial, variable }: Ledger): number {
  const { system, examination, options } = trial;
  if (variable.kind !== 'RelaxedMailbox') return host.lives === 1 ? 0 : recognisedSince(host, trial);
  const mayOverflow = !hasDefaultBuffers(system) || options.rounds > fewMessages;
  return mayOverflow ? Infinity : examination.healMilliseconds + recoveryMilliseconds;
}

/**
 * The time from which other nodes can reach a node, if its links are sound from `since` on. One that does not listen dials
 * again only while a step reads or waits at a relaxed mailbox. An earlier read proves nothing, because a fault may have ended its
 * connection, or the pause after a fault may have kept it from dialling.
 */
function connectedSince({ client }: Host, since: number): number {
  return client === undefined ? since : client.firstVisitFrom(since) + connectMilliseconds;
}

/**
 * A restarted node reports its age, from which its senders know which messages to repeat. A late report makes it seem
 * younger. A partition that hides the restart itself does not, because no connection can open during it.
 */
function recognisedSince({ openMilliseconds }: Host, { lags, system }: Trial): number {
  const lead = system.variables.some(({ kind }) => kind === 'Clock') ? 2 * mostLeadMilliseconds : 0;
  const ends = lags
    .filter(({ kind, beginMilliseconds }) => kind !== 'partition' || beginMilliseconds >= openMilliseconds)
    .map(({ endMilliseconds }) => endMilliseconds);
  return Math.max(openMilliseconds + restartMilliseconds + lead, ...ends);
}

function hasDefaultBuffers({ isStressed, stress, hasTinyBuffers }: System): boolean {
  return isStressed === true ? stress?.limit === 'none' : hasTinyBuffers !== true;
}
