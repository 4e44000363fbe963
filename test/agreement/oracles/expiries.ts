/** A model lets a timer expire at any moment, so only the times in the logs show one that is early. */
import { durationOf } from '../grammar/settings.ts';
import type { Complaint } from './complaint.ts';
import type { Entry, Ledger } from './ledger.ts';

/** The steps of one instant have slightly different times. */
const slackMilliseconds = 1;

export function earlyExpiryIn({ entries, variable, hasExactTimes }: Ledger): Complaint | undefined {
  if (!hasExactTimes) return undefined;
  const restarts = new Map<number, Entry>();
  for (const entry of entries) {
    const { kind, self, life, value, milliseconds } = entry;
    const restart = restarts.get(self);
    const hasExpired = kind === 'read' && value === true;
    const elapsed = restart?.life === life ? milliseconds - restart.milliseconds : Infinity;
    // Two reads of one step agree.
    if (hasExpired && elapsed > 0 && elapsed < durationOf(variable) - slackMilliseconds)
      return { kind: 'early', text: `${variable.name} has expired after ${Math.round(elapsed)} ms.` };
    if (kind === 'write' || (hasExpired && variable.kind === 'ElectionTimer')) restarts.set(self, entry);
  }
  return undefined;
}
