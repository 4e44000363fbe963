import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import type { Logger } from '../../shared/log.ts';
import { lastIndexOf } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';

const { MayLackWrites } = model().operators;

/** Call when the server has won an election, or founded a cluster. Warns if acknowledged writes may be lost. */
export function reportRecovery(
  { state, members, votesGranted, learnerVotes, log }: ServerVariables,
  logger: Logger,
): void {
  if (state.value !== 'leader' || lastIndexOf(log.value) === 0) return;
  const entries = asTuple(fieldOf(log.value, 'entries')).toArray();
  const term = fieldOf(entries.at(-1) ?? log.value, 'term');
  const skips = entries.some(
    (entry) => fieldOf(entry, 'term') === term && fieldOf(fieldOf(entry, 'cmd'), 'type') === 'skip',
  );
  if (!skips && MayLackWrites(members.value, votesGranted.value, learnerVotes.value) !== true) return;
  const effect = skips
    ? 'Revisions jump ahead, and earlier watches and leases end'
    : 'Revisions do not jump, because the data have none or a member is outdated: restart the clients, and reset whatever keeps fencing tokens';
  logger.warn(
    { event: 'recovery', skips },
    `a majority of the data directories is new, copied or missing, so acknowledged writes may be lost. ${effect}`,
  );
}
