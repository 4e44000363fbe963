import { afterAll, describe, expect, it } from 'vitest';
import { startPostgres } from '../../../postgres-server.ts';
import { eventually } from '../accounts.ts';
import { loadElder, open, present } from './releases.ts';
import { forAll, refused, siteOn } from './site.ts';

// The runner of mutants provides no server.
const server = await startPostgres();
afterAll(() => server.close());

const site = () => siteOn(server.url);

it('the newest of three versions runs all instances, and refuses the input of the others', async () => {
  const { place, shares } = site();
  const first = await open(present, place, 1);
  await forAll(first.start);
  const second = await open(present, place, 2);
  expect([await forAll(second.start, 'new'), await forAll(second.add)]).toEqual([[true], [6]]);
  const third = await open(present, place, 3);
  await open(present, place, 3);
  await shares(0, 0, 32, 32);
  for (const old of [first, second])
    expect([await forAll(old.start, 'late'), await forAll(old.add)]).toEqual([refused, refused]);
  expect([await forAll(third.add), await forAll(third.add, 'new')]).toEqual([[7], [6]]);
  // An instance answers before it is stored as waiting again.
  await eventually(() => first.bills.counts()).toMatchObject({ waiting: 40, failed: 0 });
});

it('after a rollback, the old version serves its own instances, and the newer ones wait', async () => {
  const { place, shares } = site();
  const old = await open(present, place, 1);
  const newer = await open(present, place, 2);
  await forAll(newer.start);
  await newer.node.close();
  await shares(64);
  expect([await forAll(old.add), await forAll(old.start, 'old')]).toEqual([refused, [true]]);
  expect([old.failures, old.warnings]).toMatchObject([[], [{ code: 'INSTANCE_VERSION' }]]);
  const { add } = await open(present, place, 2);
  expect([await forAll(add), await forAll(add, 'old')]).toEqual([[6], [6]]);
});

it('versions as large as a timestamp keep their order', async () => {
  const { place, shares } = site();
  const old = await open(present, place, 1, { version: 2 ** 50 - 1 });
  await open(present, place, 1, { version: 2 ** 50 });
  await shares(0, 64);
  await eventually(() => forAll(old.add)).toEqual(refused);
});

it('a script takes no share whatever its version, and says so if nobody can serve it', async () => {
  const { place, impatient, shares } = site();
  const newer = await open(present, impatient, 2, { share: false });
  expect(await forAll(newer.start)).toEqual(['STORAGE_UNUSABLE']);
  await open(present, place, 1);
  const script = await open(present, place, 1, { share: false });
  expect([await forAll(script.start), await forAll(script.add)]).toEqual([[true], [6]]);
  expect(await forAll(newer.add)).toEqual(refused);
  await shares(0, 0, 64);
  expect(script.node.inspect()).toEqual([]);
});

describe('beside release 0.2.0', () => {
  it.each([1, 3])(
    'a process of the same version %i shares the instances, also after restarts',
    async (version) => {
      const { place, shares } = site();
      const elder = await loadElder();
      const old = await open(elder, place, version);
      const upgraded = await open(present, place, version);
      expect(await forAll(old.start)).toEqual([true]);
      await shares(32, 32);
      expect([await forAll(upgraded.add), await forAll(old.add)]).toEqual([[6], [7]]);
      await old.node.close();
      const again = await open(elder, place, version);
      await shares(32, 32);
      expect([await forAll(upgraded.add), await forAll(again.add)]).toEqual([[8], [9]]);
    },
  );

  it('a script leaves it all shards, and can wait for long', async () => {
    const { place, shares } = site();
    const elder = await loadElder();
    await open(elder, place, 1);
    const script = await open(present, place, 1, { share: false });
    await forAll(script.start);
    const ends = forAll(async (id) => (await script.bills.wait(id)).status);
    await open(elder, place, 1);
    await shares(0, 32, 32);
    expect([await forAll((id) => script.add(id, 'end')), await ends]).toEqual([[6], ['finished']]);
  });

  it('a newer version waits until it has gone, and lets it have nothing when it returns', async () => {
    const { place, impatient, shares } = site();
    const elder = await loadElder();
    const old = await open(elder, place, 1);
    await forAll(old.start);
    const newer = await open(present, impatient, 2);
    expect([await forAll(newer.add), await forAll(old.add)]).toEqual([refused, [6]]);
    await old.node.close();
    await shares(64);
    expect(await forAll(newer.add)).toEqual([7]);
    const again = await open(elder, place, 1);
    const next = await open(present, place, 2);
    expect([await forAll(again.add), await forAll(again.start, 'late')]).toEqual([refused, refused]);
    await newer.node.close();
    expect([await forAll(next.add), again.failures]).toEqual([[8], []]);
  });

  it('its input is never converted, since it may have the newer version', async () => {
    const { place } = site();
    const elder = await loadElder();
    await (await open(present, place, 1)).node.close();
    const input = ({ amount }: { amount: number }) => ({ amount: 100 * amount });
    await open(present, place, 2, { convert: { 1: { input } } });
    expect(await forAll((await open(elder, place, 2)).start)).toEqual(refused);
  });

  it('a newer version takes its instances back', async () => {
    const { place } = site();
    const elder = await loadElder();
    const newer = await open(present, place, 2);
    await forAll(newer.start);
    await newer.node.close();
    await open(elder, place, 1);
    expect(await forAll((await open(present, place, 2)).add)).toEqual([6]);
  });
});
