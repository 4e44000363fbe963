/** Compares the stamps in the logs of a stressed run with those that the host and the readers have seen. */
import { Digest, loggedText } from '../../../checker/conformance/logs/log.ts';
import type { LoggedValue } from '../../../checker/conformance/logs/log.ts';
import { fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isStamp, writerOf } from '../grammar/stress.ts';
import { processOf } from '../grammar/system.ts';
import type { Sighting } from '../running/outside.ts';
import type { Complaint } from './complaint.ts';
import type { Entry, Ledger } from './ledger.ts';
import { messageOf } from './messages.ts';

/** The times in a log are rounded. */
const slackMilliseconds = 0.002;

/** The host sees each due stamp. */
export function missingEffectIn(ledger: Ledger): Complaint | undefined {
  const seen = new Set(sightingsOf(ledger).map(({ value }) => value));
  const lost = ledger.dueWrites.find(({ value }) => isStamp(value) && !seen.has(value));
  return (
    lost && { kind: 'undelivered', text: `The host has not seen the write of ${loggedText(lost.value)}.` }
  );
}

/** The stamps of a process rise. Those of a durable one do so across crashes too. */
export function repeatedEffectIn(ledger: Ledger): Complaint | undefined {
  const latest = new Map<number, number>();
  for (const { value: stamp } of sightingsOf(ledger)) {
    const self = writerOf(stamp);
    const before = latest.get(self) ?? 0;
    // The lowest bit is no part of the serial number.
    if (stamp <= before + 1 && (isDurable(self, ledger) || ledger.hostOf(self).lives === 1))
      return { kind: 'disordered', text: `The host has seen the stamp ${stamp} after ${before}.` };
    latest.set(self, stamp);
  }
  return undefined;
}

/** The host sees a stamp of a durable process only after that is on disk. */
export function escapedEffectIn(ledger: Ledger): Complaint | undefined {
  const complaints = sightingsOf(ledger).map(({ value, milliseconds }) =>
    escapeOf(ledger.writes.find((write) => write.value === value) as Entry, milliseconds, ledger),
  );
  return complaints.find((complaint) => complaint !== undefined);
}

/** The same holds for the reader of a message. A relay may pass on a message without changing its own state. */
export function escapedMessageIn(ledger: Ledger): Complaint | undefined {
  if (ledger.trial.system.isStressed !== true) return undefined;
  const firstWrites = new Map(ledger.writes.toReversed().map((write) => [messageOf(write), write]));
  const complaints = ledger.reads.map((read) => {
    const write = firstWrites.get(messageOf(read));
    const isOwn = write !== undefined && senderOf(write.value) === write.self;
    return isOwn && write.self !== read.self ? escapeOf(write, read.milliseconds, ledger) : undefined;
  });
  return complaints.find((complaint) => complaint !== undefined);
}

/** The host's function gives its stamp back, so a result must have that of the latest write. */
export function staleResultIn({ entries, variable }: Ledger): Complaint | undefined {
  const inputs = new Map<number, LoggedValue>();
  for (const { kind, self, value } of entries) {
    const task = variable.form === 'global' ? 0 : self;
    if (kind === 'write') inputs.set(task, value);
    else if (fieldOf(value as Value, 'ok') === true) {
      const result = fieldOf(value as Value, 'value');
      if (isStamp(result) && result !== inputs.get(task))
        return {
          kind: 'mistaken',
          text: `Process ${self} has read the result ${result} of an earlier task.`,
        };
    }
  }
  return undefined;
}

/** A step is on disk once a write has ended that began after it. */
function escapeOf(write: Entry, seenMilliseconds: number, ledger: Ledger): Complaint | undefined {
  const { self, value, milliseconds } = write;
  if (!ledger.hasExactTimes || !isDurable(self, ledger)) return undefined;
  const isSynced = ledger
    .hostOf(self)
    .syncs.some(
      ({ beginMilliseconds, endMilliseconds }) =>
        beginMilliseconds >= milliseconds - slackMilliseconds &&
        endMilliseconds <= seenMilliseconds + slackMilliseconds,
    );
  if (isSynced) return undefined;
  return {
    kind: 'escaped',
    text: `${loggedText(value)} has left process ${self} before its step was on disk.`,
  };
}

function sightingsOf({ trial, variable, writes }: Ledger): readonly Sighting[] {
  const written = new Set(writes.map(({ value }) => value));
  return trial.outside.sightings.filter(({ name, value }) => name === variable.name && written.has(value));
}

/** Undefined for a long message, of which the log has only a checksum. */
function senderOf(message: LoggedValue): Value | undefined {
  return message instanceof Digest ? undefined : fieldOf(message, 'from');
}

function isDurable(self: number, { trial }: Ledger): boolean {
  return processOf(trial.system, self).life !== 'volatile';
}
