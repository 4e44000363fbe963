import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { Logger } from '../../shared/log.ts';
import { lastIndexOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

const { IsLongRevision, IsRenumbering, MayLackWrites, RevisionAt } = model().operators;

/** Call when the server has won an election, or founded a cluster. Warns if acknowledged writes may be lost. */
export function reportRecovery(
  { state, members, votesGranted, learnerVotes, log }: ServerVariables,
  logger: Logger,
): void {
  if (state.value !== 'leader' || lastIndexOf(log.value) === 0) return;
  const entries = asTuple(fieldOf(log.value, 'entries')).toArray();
  const term = fieldOf(entries.at(-1) ?? log.value, 'term');
  const skip = entries
    .filter((entry) => fieldOf(entry, 'term') === term)
    .map((entry) => fieldOf(entry, 'cmd'))
    .find((command) => fieldOf(command, 'type') === 'skip');
  const skips = skip !== undefined;
  if (!skips && MayLackWrites(members.value, votesGranted.value, learnerVotes.value) !== true) return;
  const effect = skips
    ? effectOf(skip)
    : 'Revisions do not jump, because the data have none or a member is outdated: restart the clients, and reset whatever keeps fencing tokens';
  logger.warn(
    { event: 'recovery', skips },
    `a majority of the data directories is new, copied or missing, so acknowledged writes may be lost. ${effect}`,
  );
}

function effectOf(skip: Value): string {
  const sentences = ['Revisions jump ahead, and earlier watches and leases end'];
  if (IsRenumbering(skip) === true)
    sentences.push(`The writes after revision ${fieldOf(skip, 'sure') as number} get new revisions`);
  if (IsLongRevision(RevisionAt(fieldOf(skip, 'at'))) === true)
    sentences.push(
      'Revisions have 15 digits, because version 0.3.0 may have given out such revisions. Take a new backup, ' +
        'because one with shorter revisions could make them go back',
    );
  return sentences.join('. ');
}
