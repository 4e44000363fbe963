/** The rules for moments that real processes reach only by a race. succession.postgres.ts has the others. */
import { expect, it } from 'vitest';
import { unfit } from '../../../../runtime/node/instances/record.ts';
import type { InstanceHost } from '../../../../runtime/node/instances/table.ts';
import type { Session } from '../../../../runtime/postgres/connection/session.ts';
import { VersionHistory } from '../../../../runtime/postgres/sharing/version-history.ts';
import { standingBy } from '../../../../runtime/postgres/sharing/roster.ts';
import type { Peer } from '../../../../runtime/postgres/sharing/roster.ts';
import { admissionOf } from '../../../../runtime/postgres/sharing/succession.ts';
import { holdTrial } from '../../../../runtime/postgres/sharing/trial.ts';
import type { RowReader } from '../../../../runtime/postgres/tables/rows.ts';

const terms = { isBrief: false, excusesUnfit: true, mustRescue: false };

function admissionsOf(...members: Partial<Peer>[]): unknown[] {
  const usual = {
    ...standingBy,
    pid: 1,
    version: 1,
    spec: 1,
    takesShare: true,
    isListening: true,
    shards: [],
  };
  const peers = members.map((member, number): Peer => ({ ...usual, number, ...member }));
  return peers.map((peer) => admissionOf(peer, peers, new VersionHistory({} as Session, 1, 1)));
}

it('programs that start together are tried from the highest version down, and that one is the last resort', () => {
  const failed = { isTroubled: true };
  expect(admissionsOf({}, {})).toEqual(['granted', 'granted']);
  expect(admissionsOf({}, { version: 2 })).toEqual(['refused', terms]);
  expect(admissionsOf({}, { version: 2, ...failed })).toEqual([terms, 'refused']);
  expect(admissionsOf(failed, { version: 2, ...failed })).toEqual(['refused', 'granted']);
});

it('a process that joins its own program is tried in full while an older one is there', () => {
  const owner = { version: 2, isActive: true };
  expect(admissionsOf({ version: 2 }, owner)[0]).toMatchObject({ isBrief: true });
  expect(admissionsOf({ version: 2 }, owner, { version: 1 })[0]).toMatchObject({ isBrief: false });
});

it('a failed trial stands until the owners have set its obstacle aside', async () => {
  const passesIf = async (row: object | undefined): Promise<boolean> => {
    const rows = { get: () => Promise.resolve(row), toResume: () => Promise.resolve([]) };
    const last = { hasPassed: false, id: 'odd' };
    return (await holdTrial(rows as unknown as RowReader, {} as InstanceHost, terms, last)).hasPassed;
  };
  expect([await passesIf(undefined), await passesIf({ status: 'finished' })]).toEqual([false, false]);
  expect(await passesIf({ program: unfit })).toBe(true);
});
