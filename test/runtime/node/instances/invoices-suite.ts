/**
 * The invoices that 0.3.0 stored, in a directory and in PostgreSQL. A host ran invoice.tla as version 3, then 1, then 2,
 * and was killed. Version 1 counts euros, and the others cents. Stored errors and places name the lines of the spec.
 *
 * | id | version | state |
 * | --- | --- | --- |
 * | `migrated`, `7`, `oddId`, `noted` | 2 | waiting for a call, or for the year 2100 |
 * | `overdue` | 2 | waiting for a deadline within the first day |
 * | `pausing`, `sending` | 2 | inside Retry: in its pause, and with its task under way |
 * | `unfit` | 1 | failed, because `migrate` refused it |
 * | `failed 1`, `stopped 1`, `finished 1`, and the same with 2 | 1, 2 | as the id says |
 * | `deleted` | | gone |
 * | `newer` | 3 | waiting |
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { unpack } from '../../../archive.ts';
import { runIn, temporaryFolder } from '../../../cli/harness.ts';
import { edited, loadCompiled, loadReleased } from '../../../specs/compiled-spec.ts';
import { hangMilliseconds } from '../../../waiting.ts';
import { testNode } from '../fixtures.ts';

type Factory = (bindings: { self: rt.Plain; constants: object; params: object }) => rt.MPCalContext;

const text = readFileSync(new URL('invoice.tla', import.meta.url), 'utf8');
const day = 86_400_000;
export const secondDay = Date.UTC(2027, 0, 2);
const lastDeadline = Date.UTC(2100, 0, 1);
const oddId = 'счёт/~:🧾';

export const compilers = ['0.3.0', 'this release'] as const;

/** format-2.tar.gz has the directory `data`, its expected.json, and the module of 0.3.0. Never replace that file. */
export function unpackedInvoices(): string {
  const folder = temporaryFolder();
  unpack(fileURLToPath(new URL('format-2.tar.gz', import.meta.url)), folder);
  return folder;
}

export async function factoryFrom(compiler: (typeof compilers)[number]): Promise<Factory> {
  const loading =
    compiler === '0.3.0' ? loadReleased('invoice', unpackedInvoices()) : loadCompiled('invoice', text);
  return ((await loading) as { newAInvoice: Factory }).newAInvoice;
}

/** An instance as `mpcal-ts state --json` shows it. expected.json has only the first eight characters of each note. */
interface Shown {
  readonly id: string;
  readonly version: number;
  readonly label: string;
  readonly deadline: number | null;
  readonly startedAt: number;
  readonly changedAt: number;
  readonly variables: { readonly notes: readonly string[] };
}

export interface Sample {
  /** It has expected.json. */
  readonly folder: string;
  /** The argument of `mpcal-ts state`. */
  readonly source: string;
  /** The length of each note of `noted`. */
  readonly noteLength: number;
  /** The storage of one node, and the resource that books its invoices. */
  open(): Promise<{ options: Pick<rt.NodeOptions<rt.Plain>, 'storage' | 'directory'>; rows: rt.Resource }>;
}

function expectedIn({ folder }: Sample): Shown[] {
  return JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Shown[];
}

export const eventually: typeof expect.poll = (read) => expect.poll(read, { timeout: hangMilliseconds });

export async function expectSameListing(sample: Sample): Promise<void> {
  const { code, out, error } = await runIn(sample.folder, 'state', sample.source, '--json');
  expect(code, error).toBe(0);
  const lasting = (JSON.parse(out) as { instances: Shown[] }).instances.map((one) => ({
    ...one,
    // The labels of Retry may get other names.
    label: one.label.replace(/^Retry.*/u, 'Retry'),
    variables: { ...one.variables, notes: one.variables.notes.map((note) => note.slice(0, 8)) },
  }));
  expect(lasting).toEqual(expectedIn(sample).map((one): unknown => expect.objectContaining(one)));
}

/** The stored calls name the label that follows them. */
export async function expectDryRunRefusesAddedStep({ folder, source }: Sample): Promise<void> {
  writeFileSync(join(folder, 'invoice.tla'), edited(text, '    test:', '    added: skip;\n    test:'));
  writeFileSync(join(folder, 'program.mjs'), 'export const version = 2, constants = { Pause: 1, Limit: 1 };');
  const flags = ['--name', 'invoice', '--spec', 'invoice.tla', '--module', 'program.mjs', '--json'];
  const { out } = await runIn(folder, 'state', source, ...flags);
  const { reasons } = JSON.parse(out) as { reasons: { outcome: string; reason: string; ids: string[] }[] };
  const refused = reasons.filter(
    ({ outcome, reason }) => outcome === 'fail' && reason.includes('returns to test'),
  );
  expect(refused.flatMap(({ ids }) => ids).sort()).toEqual(['pausing', 'sending']);
}

/** The host program. It notes the invoices that it migrates and sends. */
export class Office {
  readonly migrated = new Set<rt.Plain>();
  readonly sent: rt.Plain[] = [];
  readonly sample: Sample;
  private readonly factory: Factory;

  constructor(sample: Sample, factory: Factory) {
    this.sample = sample;
    this.factory = factory;
  }

  /** Opens a node whose time of day begins at `time`. */
  async open(time: number, version: number, name = 'invoice') {
    const { options, rows } = await this.sample.open();
    const environment = rt.nodeEnvironment();
    const lead = time - Date.now();
    const clock = { ...environment.clock, unixMilliseconds: () => Date.now() + lead };
    const node = await testNode({ self: 'office', ...options, environment: { ...environment, clock } });
    const send = (id: rt.Plain): void => void this.sent.push(id);
    const invoices = await node.instances(name, this.factory, {
      version,
      constants: { Pause: 30 * day, Limit: version === 2 ? 100_000 : 1_000_000 },
      params: () => ({ api: node.endpoint(), send: node.task(send), rows, clock: node.clock }),
      migrate: (stored) => {
        this.migrated.add(stored.self);
        const amount = Number(stored.variables['amount']) * (stored.version === 1 ? 100 : 1);
        return { ...stored, variables: { ...stored.variables, amount } };
      },
      onFailure() {},
    });
    return { node, invoices };
  }
}

type Invoices = Awaited<ReturnType<Office['open']>>['invoices'];

/** Only three go on without a request. The interrupted task of `sending` waits for its pause. */
async function expectOnlyDueOnesResume(office: Office, invoices: Invoices): Promise<void> {
  for (const [id, status] of Object.entries({ overdue: 'finished', unfit: 'waiting', sending: 'waiting' }))
    await eventually(() => invoices.get(id)).toMatchObject({ status });
  await eventually(() => invoices.counts()).toEqual({
    running: 0,
    waiting: 8,
    failed: 2,
    stopped: 2,
    finished: 3,
  });
  expect([[...office.migrated], office.sent]).toEqual([['unfit'], []]);
  const untouched = ['migrated', 'pausing', 'newer', 'stopped 1'];
  for (const { id, version, startedAt, changedAt, deadline } of expectedIn(office.sample)) {
    if (!untouched.includes(id)) continue;
    const found = await invoices.get(id);
    expect(found, id).toMatchObject({ version, startedAt, changedAt });
    expect(found?.deadline ?? null, id).toBe(deadline);
  }
}

/** With several nodes, the requests come from two of them. */
async function expectAnswers({ sample }: Office, first: Invoices, last: Invoices): Promise<void> {
  await expect(first.call('newer', 'api', 'pay')).rejects.toMatchObject({ code: 'INSTANCE_VERSION' });
  expect(await first.wait('finished 1')).toHaveProperty('variables.amount', 500);
  expect(await last.wait('finished 2')).toHaveProperty('variables.amount', 200);
  const notes = [...'abcdef'].map((letter) => letter.repeat(sample.noteLength));
  expect(await last.get('noted')).toHaveProperty('variables.notes', notes);
  for (const id of ['failed 1', 'stopped 1', 'stopped 2']) expect(await last.retry(id), id).toBe(true);
  for (const id of ['migrated', 'unfit', 'stopped 1', 'failed 1', 7, oddId])
    expect(await first.call(id, 'api', 'pay'), String(id)).toEqual([bookings[id], 1]);
  expect(await first.call('noted', 'api', 'pay')).toEqual([200, 7]);
  const input = { amount: 1, due: lastDeadline };
  expect([await first.start('finished 2', input), await last.start('deleted', input)]).toEqual([false, true]);
  await eventually(() => first.get('deleted')).toMatchObject({ status: 'waiting' });
}

/** The cents that `expectAllFinish` books, by id. */
export const bookings: Readonly<Record<string, number>> = {
  7: 200,
  [oddId]: 200,
  deleted: 1,
  'failed 1': 6000,
  'failed 2': 200_000,
  migrated: 500,
  newer: 300,
  noted: 200,
  overdue: 200,
  pausing: 500,
  sending: 200,
  'stopped 1': 500,
  'stopped 2': 200,
  unfit: 500,
};

/** Runs version 2 on `nodeCount` nodes, and then version 3, whose limit is higher, at the last deadline. */
export async function expectAllFinish(office: Office, nodeCount: 1 | 2): Promise<void> {
  const first = await office.open(secondDay, 2);
  const last = nodeCount === 1 ? first : await office.open(secondDay, 2);
  await expectOnlyDueOnesResume(office, last.invoices);
  await expectAnswers(office, first.invoices, last.invoices);
  await Promise.all([first.node.close(), last.node.close()]);
  // The spec and the constants are those of the stored program, whichever release has compiled it.
  const warnings = [...first.node.warnings, ...last.node.warnings];
  expect(warnings).not.toContainEqual(expect.objectContaining({ code: 'STORED_STATE_DIFFERS' }));

  const { node, invoices } = await office.open(lastDeadline, 3);
  expect(await invoices.retry('failed 2')).toBe(true);
  await eventually(() => invoices.counts()).toMatchObject({ finished: 16 });
  await node.close();
  expect(office.sent.sort()).toEqual(['deleted', 'pausing', 'sending']);
}
