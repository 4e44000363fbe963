/** A process never takes an instance that it cannot run from a process that can, whatever their versions say. */
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Endpoint, nodeEnvironment } from '../../../../runtime/index.ts';
import type { StoredState, SystemNode } from '../../../../runtime/index.ts';
import { Share } from '../../../../runtime/node/instances/share.ts';
import { Candidacy } from '../../../../runtime/postgres/sharing/candidacy.ts';
import type { Situation } from '../../../../runtime/postgres/sharing/candidacy.ts';
import { ManualClock } from '../../../../runtime/testing/manual-clock.ts';
import { startPostgres } from '../../../postgres-server.ts';
import { eventually } from '../accounts.ts';
import { startRelay } from '../relay.ts';
import { loadElder, open, present, reviewing } from './releases.ts';
import { forAll, ids, refused, siteOn } from './site.ts';

// The runner of mutants provides no server.
const server = await startPostgres();
afterAll(() => server.close());

const site = () => siteOn(server.url);

type Process = Awaited<ReturnType<typeof open>>;

/** A rolling deployment has no use for a `migrate` that the spec does not need. */
const unmigrated = { migrate: undefined };
const warningOf = (text: string): object => ({
  code: 'INSTANCE_VERSION',
  message: expect.stringContaining(text),
});

/** Starts the bills, and brings them to the step that only the longer spec has. */
async function leaveInReview({ start, add }: Process, prefix = ''): Promise<void> {
  await forAll(start, prefix);
  expect(await forAll((id) => add(id, 'end'), prefix)).toEqual([6]);
}

/** Resolves once the process has looked at all bills, and has left each waiting with an error. */
async function expectSetAside({ bills, failures }: Process): Promise<void> {
  const error = expect.stringContaining('wait for their program');
  await eventually(() => bills.list()).toMatchObject(ids.map(() => ({ status: 'waiting', error })));
  expect(failures).toEqual([]);
}

describe('two specs under one version', () => {
  it('never share: the one that came first serves both, until its last process has gone', async () => {
    const { place, shares } = site();
    const old = await open(present, place, 1);
    const other = await open(present, place, 1);
    const next = await open(reviewing, place, 1);
    await forAll(old.start);
    expect(await forAll(next.add)).toEqual([6]);
    await shares(0, 32, 32);
    await old.node.close();
    await shares(0, 64);
    expect(next.warnings).toMatchObject([warningOf('another spec, under the same version 1')]);
    await other.node.close();
    expect(await forAll(next.add)).toEqual([7]);
    expect(next.warnings.slice(1)).toMatchObject([{ code: 'STORED_STATE_DIFFERS' }]);
  });

  it('make a process without a share warn too', async () => {
    const { place } = site();
    await open(present, place, 1);
    const script = await open(reviewing, place, 1, { share: false });
    await eventually(() => script.warnings).toMatchObject([warningOf('another spec')]);
  });

  it('an old process gets no instance while a new one runs, and keeps them waiting while none does', async () => {
    const { place, shares } = site();
    const first = await open(reviewing, place, 1);
    const second = await open(reviewing, place, 1);
    await leaveInReview(first);
    const old = await open(present, place, 1, unmigrated);
    await first.node.close();
    await shares(0, 64);
    await second.node.close();
    await expectSetAside(old);
    expect(await forAll(old.add)).toEqual(refused);
    const again = await open(reviewing, place, 1);
    expect([await forAll(again.add), await forAll(old.start, 'late')]).toEqual([[6], [true]]);
    expect(await forAll(async (id) => (await old.bills.wait(id)).status)).toEqual(['finished']);
    expect(again.failures).toEqual([]);
  });

  it('an old process that restarts alone parks nothing, and may share with its like', async () => {
    const { place, shares } = site();
    await (await open(present, place, 1)).node.close();
    const newer = await open(reviewing, place, 1);
    await leaveInReview(newer);
    await newer.node.close();
    await expectSetAside(await open(present, place, 1, unmigrated));
    await open(present, place, 1, unmigrated);
    await shares(32, 32);
    expect(await forAll((await open(reviewing, place, 1)).add)).toEqual([6]);
    await shares(0, 0, 64);
  });

  it('a spec that has replaced the other parks what does not fit', async () => {
    const { place } = site();
    const old = await open(reviewing, place, 1);
    await leaveInReview(old);
    await old.node.close();
    const { bills, failures } = await open(present, place, 1, unmigrated);
    await eventually(() => failures).toHaveLength(ids.length);
    expect(await bills.counts()).toMatchObject({ failed: ids.length });
  });
});

describe('a higher version', () => {
  const failingFor = (id: string) => (stored: StoredState) => {
    if (stored.self === id) throw new Error('not this one');
    return {
      ...stored,
      variables: { ...stored.variables, amount: 100 * Number(stored.variables['amount']) },
    };
  };
  const last = ids.toSorted().at(-1) as string;

  it.each([
    ['its migrate is missing', unmigrated, 'Convert it with the option migrate'],
    ['its migrate throws for one', { migrate: failingFor(last) }, 'not this one'],
    [
      'its migrate drops a variable',
      { migrate: (stored: object) => ({ ...stored, variables: {} }) },
      'no value',
    ],
    ['it lacks a binding', { params: () => ({}) }, 'api'],
    [
      'it has a binding too many',
      (node: SystemNode) => ({ params: () => ({ api: node.endpoint(), mail: node.clock }) }),
      'mail',
    ],
  ])('leaves all instances to the older process if %s', async (_, options, cause) => {
    const { place, shares } = site();
    const old = await open(present, place, 1);
    await forAll(old.start);
    const broken = await open(present, place, 2, options);
    await eventually(() => broken.warnings).toMatchObject([warningOf(cause)]);
    expect(await forAll(old.add)).toEqual([6]);
    await shares(0, 64);
    const mended = await open(present, place, 2);
    expect([await forAll(mended.add), broken.failures, mended.failures]).toEqual([[7], [], []]);
  });

  it('that has failed does not try its luck once the obstacle has gone, but can after a restart', async () => {
    const { place } = site();
    const old = await open(present, place, 1);
    await Promise.all([forAll(old.start), old.start('odd')]);
    const options = { migrate: failingFor('odd') };
    const newer = await open(present, { ...place, timeoutMilliseconds: 2500 }, 2, options);
    await eventually(() => newer.warnings).toHaveLength(1);
    await old.add('odd', 'end');
    expect([await forAll(newer.add), await forAll(old.add)]).toEqual([refused, [6]]);
    expect(await forAll((await open(present, place, 2, options)).add)).toEqual([7]);
  });

  it('that has failed tells its callers why, and takes over once the obstacle is stopped', async () => {
    const { impatient, shares } = site();
    const old = await open(present, impatient, 1);
    await Promise.all([forAll(old.start), old.start('odd')]);
    const newer = await open(present, impatient, 2, { migrate: failingFor('odd') });
    await expect(newer.start('late')).rejects.toThrow(/Keep that process running.*not this one/s);
    await old.bills.stop('odd');
    await eventually(() => forAll(newer.add)).toEqual([6]);
    await shares(0, 64);
  });

  it('takes over although a resource fails to close, and its clock stands still', async () => {
    const { place } = site();
    await forAll((await open(present, place, 1)).start);
    const closes = vi.spyOn(Endpoint.prototype, 'close').mockRejectedValueOnce(new Error('not connected'));
    onTestFinished(() => closes.mockRestore());
    const environment = { ...nodeEnvironment(), clock: new ManualClock() };
    const newer = await open({ ...present, nodeEnvironment: () => environment }, place, 2);
    expect([await forAll(newer.add), newer.warnings]).toEqual([[6], []]);
    expect(closes).toHaveBeenCalled();
  });

  it('that has failed waits for the older process when both have lost their connections', async () => {
    const { database, place, shares } = site();
    const relay = await startRelay(database.url);
    onTestFinished(() => relay.close());
    const old = await open(present, { ...place, url: relay.url }, 1);
    await forAll(old.start);
    const patient = { ...place, timeoutMilliseconds: 60_000 };
    const broken = await open(present, patient, 2, { migrate: failingFor(last) });
    await eventually(() => broken.warnings).toHaveLength(1);
    const reviews = vi.spyOn(Candidacy.prototype, 'review');
    onTestFinished(() => reviews.mockRestore());
    relay.hold();
    await database.terminate();
    const isAlone = ([{ self, peers }]: [Situation]): boolean => peers.length === 1 && !self.isTroubled;
    await eventually(() => reviews.mock.calls.filter(isAlone).length).toBeGreaterThan(2);
    await shares(0);
    relay.mend();
    await shares(0, 64);
    expect([await forAll(old.add), broken.failures]).toEqual([[6], []]);
  });

  it('that fails only as an owner gives the instances back once, and for good', async () => {
    const { place } = site();
    const old = await open(present, place, 1);
    await old.start('a');
    const trials = vi.spyOn(Share.prototype, 'obstacleTo').mockResolvedValue(undefined);
    onTestFinished(() => trials.mockRestore());
    const broken = await open(present, place, 2, unmigrated);
    await eventually(() => broken.warnings).toMatchObject([warningOf('leaves the instances')]);
    await eventually(() => old.bills.counts()).toMatchObject({ waiting: 1 });
    expect([await old.add('a'), broken.failures]).toEqual([6, ['a']]);
  });

  it('ends its trial of the instances that it has come to own', async () => {
    const { place } = site();
    const trials = vi.spyOn(Share.prototype, 'obstacleTo');
    onTestFinished(() => trials.mockRestore());
    const old = await open(present, place, 1);
    await old.start('a');
    const params = vi.fn(() => ({ api: newer.node.endpoint() }));
    const newer: Process = await open(present, place, 2, { params });
    await newer.add('a');
    params.mockClear();
    const [row] = trials.mock.lastCall as Parameters<Share['obstacleTo']>;
    await (trials.mock.contexts.at(-1) as Share).obstacleTo(row);
    expect(params).not.toHaveBeenCalled();
  });

  it('calls params only once node.instances has resolved', async () => {
    const { place } = site();
    await forAll((await open(present, place, 1)).start);
    const newer: Process = await open(present, place, 2, () => ({
      params: () => ({ api: newer.node.endpoint() }),
    }));
    expect([await forAll(newer.add), newer.warnings]).toEqual([[6], []]);
  });

  it('is not held up by an instance that the older process cannot run either', async () => {
    const { place } = site();
    const newest = await open(present, place, 3);
    await newest.start('ahead');
    await newest.node.close();
    const old = await open(present, place, 1);
    await forAll(old.start);
    await eventually(() => old.bills.get('ahead')).toHaveProperty('error', expect.any(String));
    const newer = await open(present, place, 2);
    expect(await forAll(newer.add)).toEqual([6]);
  });

  it('parks the instances when it is alone, and gives them back to an older process that can run them', async () => {
    const { place, shares } = site();
    const old = await open(present, place, 1);
    await forAll(old.start);
    const broken = await open(present, place, 2, unmigrated);
    await old.node.close();
    await eventually(() => broken.failures).toHaveLength(ids.length);
    const again = await open(present, place, 1);
    await eventually(() => again.bills.counts()).toMatchObject({ waiting: ids.length });
    expect(await forAll(again.add)).toEqual([6]);
    await shares(0, 64);
  });

  it('that is a rollback waits if it lacks the step at which instances stand', async () => {
    const { place } = site();
    const newer = await open(reviewing, place, 2);
    await leaveInReview(newer);
    const rollback = await open(present, place, 3);
    await eventually(() => rollback.warnings).toMatchObject([warningOf('it is at the label review')]);
    expect([await forAll(newer.add), rollback.failures]).toEqual([[6], []]);
  });

  it('that is broken does not get the instances of a version that leaves, while another can run them', async () => {
    const { place } = site();
    const owner = await open(present, place, 1);
    await forAll(owner.start);
    const spare = await open(reviewing, place, 1);
    const broken = await open(present, place, 2, unmigrated);
    await eventually(() => broken.warnings).toHaveLength(1);
    await owner.node.close();
    expect([await forAll(spare.add), broken.failures]).toEqual([[6], []]);
  });
});

it('a process of the same program gets no share if its params is wrong', async () => {
  const { place, shares } = site();
  const healthy = await open(present, place, 1);
  await forAll(healthy.start);
  const broken = await open(present, place, 1, { params: () => ({}) });
  await eventually(() => broken.warnings).toMatchObject([warningOf('api')]);
  await shares(0, 64);
  expect([await forAll(healthy.add), broken.failures]).toEqual([[6], []]);
});

it('a process of the same program gets its share although params fails for one instance', async () => {
  const { place, shares } = site();
  await forAll((await open(present, place, 1)).start);
  await open(present, place, 1, (node) => ({
    params: (id: string) => {
      if (id === ids.toSorted()[0]) throw new Error('no such customer');
      return { api: node.endpoint() };
    },
  }));
  await shares(32, 32);
});

it('a process without a share migrates a result, although it binds nothing', async () => {
  const { place } = site();
  const old = await open(present, place, 1);
  await old.start('a');
  await old.add('a', 'end');
  const { bills } = await open(present, place, 2, { share: false, params: undefined });
  expect(await bills.wait('a')).toMatchObject({ version: 2, variables: { amount: 600 }, error: undefined });
});

describe('beside release 0.3.0', () => {
  it('a process of the same version shares the instances, in either order and without a warning', async () => {
    const { place, shares } = site();
    const earlier = await loadElder('0.3.0');
    const old = await open(earlier, place, 1);
    await forAll(old.start);
    const upgraded = await open(present, place, 1);
    await shares(32, 32);
    expect([await forAll(upgraded.add), await forAll(old.add)]).toEqual([[6], [7]]);
    await old.node.close();
    const again = await open(earlier, place, 1);
    await shares(32, 32);
    expect([await forAll(again.add), upgraded.warnings, again.warnings]).toEqual([[8], [], []]);
  });

  it('a process that joins leaves none of its first requests in doubt', async () => {
    const { place, shares } = site();
    await forAll((await open(await loadElder('0.3.0'), place, 1)).start);
    const upgraded = await open(present, place, 1);
    const hasShare = { yet: false };
    const sharing = shares(32, 32).then(() => (hasShare.yet = true));
    const call = async (id: string): Promise<string> => {
      while (!hasShare.yet) await upgraded.add(id);
      return 'answered';
    };
    expect(await forAll(call)).toEqual(['answered']);
    await sharing;
  });

  it('a higher version takes over only if it can run the instances', async () => {
    const { place, shares } = site();
    const old = await open(await loadElder('0.3.0'), place, 1);
    await forAll(old.start);
    const broken = await open(present, place, 2, unmigrated);
    await eventually(() => broken.warnings).toMatchObject([warningOf('migrate')]);
    expect(await forAll(old.add)).toEqual([6]);
    const mended = await open(present, place, 2);
    expect([await forAll(mended.add), await forAll(old.add)]).toEqual([[7], refused]);
    await Promise.all([mended.node.close(), broken.node.close()]);
    await shares(64);
    expect([await forAll(old.start, 'late'), old.failures, broken.failures]).toEqual([[true], [], []]);
  });

  it('a second spec leaves no shard without an owner, and gets its share once the first has gone', async () => {
    const { place, shares } = site();
    await open(await loadElder('0.3.0'), place, 1);
    const first = await open(present, place, 1);
    await shares(32, 32);
    const other = await open(reviewing, place, 1);
    await shares(0, 32, 32);
    expect(await forAll(other.start)).toEqual([true]);
    await first.node.close();
    await shares(32, 32);
    expect(await forAll(other.add)).toEqual([6]);
  });

  it('every shard has an owner after a rollback, although a process now stands by', async () => {
    const { place, shares } = site();
    const upgraded = await open(present, place, 1);
    const old = await open(await loadElder('0.3.0'), place, 1);
    await shares(32, 32);
    const newer = await open(present, place, 2);
    await forAll(newer.start);
    await newer.node.close();
    expect([await forAll(old.start, 'late'), await forAll(upgraded.add, 'late')]).toEqual([[true], [6]]);
  });
});
