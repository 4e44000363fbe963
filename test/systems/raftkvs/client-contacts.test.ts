/** The conclusions that a client draws from the replies of servers. */
import { expect, it } from 'vitest';
import { chooseCluster } from '../../../systems/raftkvs/client/cluster-choice.ts';
import type { Contact } from '../../../systems/raftkvs/client/cluster-choice.ts';
import { clusterStatus } from '../../../systems/raftkvs/client/cluster-status.ts';
import { Standing } from '../../../systems/raftkvs/client/standing.ts';

const contact = (description: object, rest: Partial<Contact> = {}): Contact =>
  ({ isListed: true, isCurrent: true, description: { hasLeader: true, ...description }, ...rest }) as Contact;

const a = contact({ cluster: 'a' });
const b = contact({ cluster: 'b' });
const leaderless = contact({ cluster: 'a', hasLeader: false });
const silent = { ...b, isCurrent: false };
const unlisted = { ...b, isListed: false };

it.each([
  ['has the most addresses', [b, a, a], true, 'chosen'],
  ['has fewer members, but more of the given addresses', [unlisted, unlisted, a], true, 'chosen'],
  ['has no leader', [leaderless, leaderless, b], false, 'undecided'],
  ['silent addresses may still outvote', [a, silent, silent], true, 'undecided'],
  ['has waited for the silent addresses', [a, silent, silent], false, 'chosen'],
  ['ties with another while an address is silent', [a, b, silent], false, 'undecided'],
])('the choice of a cluster that %s', (_, contacts, awaitsSilent, outcome) => {
  expect(chooseCluster(contacts, awaitsSilent)).toEqual({ name: 'a', outcome });
});

it('the status names the leader of the latest term', () => {
  const leaders = [3, 5, 4].map((term, id) =>
    contact({ id, progress: { role: 'leader', term, followers: [] } }, { id }),
  );
  expect(clusterStatus(leaders, leaders).leader).toBe(1);
});

it('a minority that refuses the credentials counts only after a second in which nobody accepts them', () => {
  const standing = new Standing();
  const refusing = { ...silent, refusal: 'revoked' };
  const isRefused = (milliseconds: number, other: Contact): boolean => {
    standing.update([refusing, silent, other], milliseconds);
    return standing.errorFor('get') !== undefined;
  };
  expect([isRefused(0, silent), isRefused(1_000, silent)]).toEqual([false, true]);
  expect([isRefused(2_000, a), isRefused(2_001, refusing)]).toEqual([false, true]);
});
