/** Removes from an answer what may differ between etcd and raftkvs. docs/raftkvs/etcd.md lists each of these. */
import { listOf, messageOf, numberOf, rewritten } from './steps.ts';
import type { Message, Step } from './steps.ts';

/** No sequence takes this long. */
const maxAgeSeconds = 300;

export function comparable([call, request]: Step, answer: Message): Message {
  const granted = numberOf(answer['grantedTTL']);
  return rewritten(answer, (name, value) => {
    if (name === 'header') return comparableHeader(value as Message);
    // etcd lists the keys of a lease in a random order.
    if (name === 'keys') return [...(value as readonly string[])].sort();
    if (name === 'TTL' && Number(value) < granted && Number(value) > Math.max(0, granted - maxAgeSeconds))
      return 'less';
    if (name === 'ID' && call === 'LeaseGrant' && !('ID' in request) && Number(value) > 0) return 'chosen';
    return value;
  });
}

/** Each store has its own ids and terms, so only their presence counts. */
function comparableHeader({ cluster_id, member_id, raft_term, ...rest }: Message): Message {
  const ids = [cluster_id, member_id, raft_term].filter((id) => id !== undefined).length;
  return ids === 0 ? rest : { ...rest, ids };
}

/** The events of a watch, and its cancellation. Timing decides how many revisions share a response. */
export function comparableEvents(
  request: Message,
  compacted: number,
  responses: readonly Message[],
): Message[] {
  // A compaction makes etcd lose the deletes and the previous pairs of that very revision.
  const isDamaged = (event: Message): boolean =>
    numberOf(request['start_revision']) === compacted &&
    numberOf(messageOf(event['kv'])['mod_revision']) === compacted;
  return responses.flatMap((response) =>
    'events' in response ? listOf(response['events']).filter((event) => !isDamaged(event)) : [response],
  );
}
