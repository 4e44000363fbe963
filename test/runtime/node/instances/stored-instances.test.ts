/**
 * format-1.tar.gz has the directories in which 0.2.0 ran order.tla and parcel.tla. The node of the parcels was killed,
 * and expected.json is its last list. Never replace that file. Stored errors and places name the lines of the specs.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { unpack } from '../../../archive.ts';
import { runIn, temporaryFolder } from '../../../cli/harness.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';

const load = (name: string): Promise<unknown> =>
  loadCompiled(name, readFileSync(new URL(`${name}.tla`, import.meta.url), 'utf8'));
const { newAOrder, Item } = (await load('order')) as { newAOrder: Factory; Item: rt.Schema<string> };
const { newAParcel } = (await load('parcel')) as { newAParcel: Factory };

const day = 86_400_000;
const year = 365 * day;
const writtenAt = Date.UTC(2027, 0, 1);
const lastDeadline = Date.UTC(2100, 0, 1);

interface Listed {
  readonly id: string | number;
  readonly status: string;
  readonly label: string;
  readonly variables: object;
  readonly deadline?: number | undefined;
  readonly error?: string | undefined;
}

/** The fields that must last, as JSON. The labels of Retry may get other names. */
function lastingPart(instance: Listed | undefined): unknown {
  if (instance === undefined) return undefined;
  const { id, status, label, variables, deadline, error } = instance;
  const part = { id, status, label: label.replace(/^Retry.*/u, 'Retry'), variables, deadline, error };
  return JSON.parse(JSON.stringify(part, (_, value: unknown) => (value instanceof Set ? [...value] : value)));
}

function unpacked() {
  const folder = temporaryFolder();
  unpack(fileURLToPath(new URL('format-1.tar.gz', import.meta.url)), folder);
  const text = readFileSync(join(folder, 'expected.json'), 'utf8');
  return { folder, listed: JSON.parse(text) as Record<'parcels' | 'returns', Listed[]> };
}

/** A node whose time of day is `time.start` plus the manual time that has passed. */
async function openAt(start: number, self: string, directory: string) {
  const time = { start };
  const manual = new ManualClock();
  const clock = Object.assign(manual, { unixMilliseconds: () => time.start + manual.nowMilliseconds() });
  const node = await testNode({ self, directory, environment: { ...rt.nodeEnvironment(), clock } });
  const pass = (): Promise<void> => {
    clock.advance(2000);
    return settle();
  };
  const eventually = (read: () => unknown) => expect.poll(() => pass().then(read), { interval: 1 });
  return { node, time, pass, eventually };
}

it('the orders of 0.2.0 keep their status and items, and take calls', async () => {
  const { node, eventually } = await openAt(writtenAt, 'shop', join(unpacked().folder, 'orders'));
  const params = () => ({ api: node.endpoint(Item), clock: node.clock });
  const orders = await node.instances('order', newAOrder, { params, onFailure() {} });
  await eventually(() => orders.list()).toMatchObject([
    { id: '7', status: 'waiting', variables: { items: [] } },
    { id: 'Küche/1', status: 'waiting', variables: { items: ['tea', 'Öl'] } },
    { id: 'failed', status: 'failed', variables: { items: ['broken', 'b', 'c'] } },
    { id: 'finished', status: 'finished', variables: { items: ['a', 'b', 'c'] } },
    { id: 'stopped', status: 'stopped', variables: { items: ['a'] } },
  ]);
  expect(await orders.start('finished', { days: 1 })).toBe(false);
  expect(await orders.call('Küche/1', 'api', 'salt')).toBe(3);
  expect(await orders.retry('stopped')).toBe(true);
  expect(await orders.call('stopped', 'api', 'b')).toBe(2);
  expect(await orders.wait('Küche/1')).toMatchObject({ status: 'finished' });
  await eventually(() => orders.counts()).toEqual({
    running: 0,
    waiting: 2,
    failed: 1,
    stopped: 0,
    finished: 2,
  });
});

it('a node warns once if it resumes the orders of 0.2.0 with another spec', async () => {
  const text = readFileSync(new URL('order.tla', import.meta.url), 'utf8');
  const changed = await loadCompiled('order', edited(text, 'Len(items) < 3', 'Len(items) < 4'));
  const { node } = await openAt(writtenAt, 'shop', join(unpacked().folder, 'orders'));
  const params = () => ({ api: node.endpoint(Item), clock: node.clock });
  const orders = await node.instances('order', (changed as { newAOrder: Factory }).newAOrder, { params });
  for (const id of ['7', 'Küche/1']) await orders.call(id, 'api', 'salt');
  expect(node.warnings).toMatchObject([{ message: expect.stringContaining('another spec') }]);
});

it('mpcal-ts state lists the parcels of 0.2.0', async () => {
  const { folder, listed } = unpacked();
  const { instances } = JSON.parse((await runIn(folder, 'state', 'parcels', '--json')).out) as {
    instances: Listed[];
  };
  const lines = (list: Listed[]): string[] => list.map(({ id, status }) => `${id} ${status}`).sort();
  expect(lines(instances)).toEqual(lines([...listed.parcels, ...listed.returns]));
});

async function openDepot(folder: string, start: number) {
  const opened = await openAt(start, 'depot', join(folder, 'parcels'));
  const { node } = opened;
  const paid: string[] = [];
  const sent: rt.Plain[] = [];
  const pay = ({ key, cents }: { key: string; cents: number }): string => {
    paid.push(`${key} ${cents}`);
    if (key === 'pausing') throw new Error('refused');
    return 'paid';
  };
  const params = () => ({
    api: node.endpoint(),
    pay: node.task(pay),
    send: rt.newIncrementalMap(() => node.task((id) => sent.push(id))),
    clock: node.clock,
  });
  const options = { constants: { Pause: year }, params, onFailure() {} };
  const parcels = await node.instances('parcel', newAParcel, options);
  const returns = await node.instances('returns: é', newAParcel, {
    ...options,
    version: 2,
    retentionMilliseconds: year,
  });
  return { ...opened, parcels, returns, paid, sent };
}

type Depot = Awaited<ReturnType<typeof openDepot>>;
const input = { order: { cents: 1, tags: new Set<string>() }, due: 1 };

async function expectOnlyRunningOnesResume(
  depot: Depot,
  listed: ReturnType<typeof unpacked>['listed'],
): Promise<void> {
  const { parcels, eventually } = depot;
  const interrupted = { ok: false, error: 'interrupted' };
  await eventually(() => parcels.get('sending')).toMatchObject({ status: 'finished', label: 'Done' });
  await eventually(() => parcels.get('paying').then(lastingPart)).toMatchObject({
    status: 'waiting',
    label: 'Retry',
  });
  await depot.pass();
  expect(await parcels.get('sending')).toHaveProperty('variables.sent', interrupted);
  expect(await parcels.get('paying')).toHaveProperty('variables.result', interrupted);
  for (const name of ['parcels', 'returns'] as const)
    for (const one of listed[name].filter(({ status }) => status !== 'running'))
      await eventually(() => depot[name].get(one.id).then(lastingPart)).toEqual(lastingPart(one));
  const counts = { running: 0, waiting: 6, failed: 1, stopped: 2, finished: 2 };
  await eventually(() => parcels.counts()).toEqual(counts);
  for (const status of Object.keys(counts) as (keyof typeof counts)[])
    await eventually(() => parcels.list({ status })).toHaveLength(counts[status]);
  expect(await parcels.get('deleted')).toBeUndefined();
  expect(await parcels.start('finished', input)).toBe(false);
  expect(await parcels.call('far', 'api', 'more')).toBe(2);
  expect([depot.paid, depot.sent]).toEqual([[], []]);
}

/** Retry keeps its pause, its input and its count. The retention counts from the stored end. */
async function expectPausesEnd({ parcels, returns, time, eventually, paid, sent }: Depot): Promise<void> {
  time.start = writtenAt + 1.5 * year;
  await eventually(() => parcels.get('paying')).toMatchObject({ status: 'waiting', label: 'wait' });
  await eventually(async () => (await parcels.get('pausing'))?.deadline).toBeGreaterThan(
    writtenAt + 2 * year,
  );
  await eventually(() => returns.get('finished')).toBeUndefined();
  time.start = writtenAt + 3 * year;
  await eventually(() => parcels.get('pausing')).toMatchObject({ status: 'waiting', label: 'wait' });
  expect([paid.sort(), sent]).toEqual([['pausing 450', 'pausing 450', 'paying 450'], []]);
}

/** Stored deadlines wake their instances. The parked ones wait for `retry`. */
async function expectAllFinish({ parcels, returns, eventually, paid, sent }: Depot): Promise<void> {
  await eventually(() => parcels.counts()).toMatchObject({ finished: 7 });
  await eventually(() => returns.counts()).toMatchObject({ finished: 1 });
  const parked = ['failed', 'stopped', 'stopped pausing'];
  for (const id of parked) expect(await parcels.retry(id), id).toBe(true);
  await parcels.call('no deadline', 'api', 'go');
  expect(await parcels.start('deleted', input)).toBe(true);
  await eventually(() => parcels.counts()).toMatchObject({ finished: 12 });
  const due = [7, 'far', 'far', 'pausing', 'paying', 'ключ/~:📦'];
  expect(sent.sort()).toEqual([...due, ...parked, 'no deadline', 'deleted'].sort());
  expect(paid.sort()).toEqual(['deleted 1', 'stopped pausing 450']);
}

it('the parcels of 0.2.0 resume without a migration from every status, and run to their ends', async () => {
  const { folder, listed } = unpacked();
  const depot = await openDepot(folder, writtenAt + day);
  await expectOnlyRunningOnesResume(depot, listed);
  await expectPausesEnd(depot);
  expect(depot.node.warnings.filter(({ message }) => message.includes('another spec'))).toEqual([]);
  await depot.node.close();
  await expectAllFinish(await openDepot(folder, lastDeadline));
});
