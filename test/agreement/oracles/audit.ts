/** Applies the oracles that need no model to a run that has ended. */
import type { KindName } from '../grammar/kinds.ts';
import type { RunLogs } from '../logs.ts';
import type { Trial } from '../running/trial.ts';
import type { Complaint } from './complaint.ts';
import {
  escapedEffectIn,
  escapedMessageIn,
  missingEffectIn,
  repeatedEffectIn,
  staleResultIn,
} from './effects.ts';
import { earlyExpiryIn } from './expiries.ts';
import { Ledger } from './ledger.ts';
import { disorderIn, missingMessageIn } from './messages.ts';

type Oracle = (ledger: Ledger) => Complaint | undefined;

const ofMailboxes: readonly Oracle[] = [disorderIn, missingMessageIn, escapedMessageIn];
const ofEffects: readonly Oracle[] = [repeatedEffectIn, missingEffectIn, escapedEffectIn];

const oracles: Readonly<Partial<Record<KindName, readonly Oracle[]>>> = {
  TcpMailbox: ofMailboxes,
  RelaxedMailbox: ofMailboxes,
  MailboxLength: ofMailboxes,
  OutputChannel: ofEffects,
  Task: [...ofEffects, staleResultIn],
  Timer: [earlyExpiryIn],
  ElectionTimer: [earlyExpiryIn],
};

export function complaintAbout(trial: Trial, logs: RunLogs): Complaint | undefined {
  const ofLogs = trial.system.variables.flatMap((variable) => {
    const ledger = new Ledger(trial, variable, logs);
    return (oracles[variable.kind] ?? []).flatMap((oracle) => oracle(ledger) ?? []);
  });
  return trial.complaints[0] ?? ofLogs[0];
}
