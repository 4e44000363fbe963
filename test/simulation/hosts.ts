import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { openNode } from 'mpcal-ts/runtime';
import { simulate, SimulationFailure } from 'mpcal-ts/testing';
import type { SimulatedNode, SimulationOptions, World } from 'mpcal-ts/testing';
import { expect, onTestFinished } from 'vitest';
import {
  Job,
  newABroker,
  newAWorker,
  Output,
  Request,
  Status,
  ToBroker,
} from '../../generated/jobqueue/jobqueue.ts';
// `simulate` loads the checker on demand. From the sources, that would use up much of a test's time limit.
import '../../simulation/judge.ts';

export const jobQueue = {
  spec: fileURLToPath(new URL('../../specs/jobqueue/jobqueue.tla', import.meta.url)),
  constants: ['LeaseTime = 300'],
} satisfies SimulationOptions;

/** A simulation runs hosts that use TLS, and reads none of their files. */
const tls = { ca: 'missing/ca.pem', cert: 'missing/own.pem', key: 'missing/own.key' };

export async function openBroker(durable = true) {
  const node = await openNode({ self: 'broker', listen: '0.0.0.0:7500', directory: 'data', tls });
  const api = node.endpoint(Request, Status);
  const params = { api, net: node.relaxedMailboxes(ToBroker), clock: node.clock, leaseTime: 300 };
  void node.run(newABroker, { durable, params });
  return {
    node,
    submit: (id: string) => api.call({ op: 'submit', id, payload: id }),
    status: (id: string) => api.call({ op: 'status', id }),
  };
}

export type Broker = SimulatedNode<Awaited<ReturnType<typeof openBroker>>>;

export async function runWorker(
  self: string,
  outputOf = (payload: string) => payload.toUpperCase(),
): Promise<void> {
  const node = await openNode({ self, peers: { broker: 'broker:7500' }, tls });
  const shout = ({ payload }: Job): Promise<string> => node.sleep(30).then(() => outputOf(payload));
  const work = node.task(shout, { input: Job, output: Output });
  await node.run(newAWorker, { params: { net: node.relaxedMailboxes(Job), work, timeout: node.timer(200) } });
}

export function isDone(broker: Broker, id: string): () => Promise<boolean> {
  return async () => (await broker.retry(({ status }) => status(id))).state === 'done';
}

/** A broker and a worker finish two jobs. */
export async function twoJobs(world: World, worker = () => runWorker('w1'), durable = true): Promise<void> {
  const broker = world.start('broker', () => openBroker(durable));
  world.start('w1', worker);
  for (const id of ['a', 'b']) await broker.retry(({ submit }) => submit(id));
  for (const id of ['a', 'b']) await world.until(isDone(broker, id));
}

/** Runs `scenario` after the one step that a simulation needs. No random fault hits the node that takes it. */
export const afterOneStep =
  (scenario: (world: World) => unknown) =>
  async (world: World): Promise<void> => {
    await world.start('broker', openBroker, { faults: [] }).call(({ status }) => status('a'));
    await scenario(world);
  };

export const quiet = { spec: false, seeds: 1, faults: [] } as const;

/** The seeds that COUNT and SEED ask for, a test's time limit for them, and the faults that a full campaign must meet. */
export function campaign(defaultCount: number): {
  seeds: number[];
  limit: { timeout: number };
  sometimes: readonly string[];
} {
  const first = Number(process.env['SEED'] ?? 1);
  const length = Number(process.env['COUNT'] ?? defaultCount);
  return {
    seeds: Array.from({ length }, (_, index) => first + index),
    limit: { timeout: 60_000 + 5000 * length },
    sometimes: length < defaultCount ? [] : ['crash', 'partition'],
  };
}

/** The lines that the demo of a system prints. It must not warn. */
export async function runDemo(system: string): Promise<string[]> {
  const cwd = fileURLToPath(new URL('../..', import.meta.url));
  const args = ['--import', 'tsx', `systems/${system}/demo.ts`];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd });
  expect(stderr).toBe('');
  return stdout.trimEnd().split('\n');
}

/** Runs a simulation that must fail. Its files are removed after the test. */
export async function failureOf(
  options: SimulationOptions,
  scenario: (world: World) => unknown,
): Promise<SimulationFailure> {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-simulation-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const failure = await simulate({ directory, ...options }, scenario).catch((error: unknown) => error);
  if (failure !== undefined && !(failure instanceof SimulationFailure)) throw failure;
  expect(failure).toBeDefined();
  return failure as SimulationFailure;
}
