/** Validates simulated runs of the real replicas against specs/gossip. */
import { fileURLToPath } from 'node:url';
import { conformanceText, LogReader, validateRun } from 'mpcal-ts/checker';
import * as rt from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { loadValidation } from '../../../../checker/internals.ts';
import { sized } from '../../../bulk.ts';
import { campaign } from '../../../simulation/hosts.ts';
import { add, startMember } from './cluster.ts';
import type { Member } from './cluster.ts';
import { StepLog, watchReplicas } from './step-log.ts';

const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../../specs/gossip/${name}`, import.meta.url));
// SEED and COUNT choose other runs.
const { seeds, limit } = campaign(sized(1, 12));
const clients = [3];

/** Small runs would never split a backlog, or lag behind a log. */
function tighten(crdt: rt.Crdt, seed: number): void {
  const log = crdt['replica']['log'];
  if (seed % 2 === 1) Object.assign(crdt['gossip'], { pushBytes: 70 });
  else while (log.length > 1) log.shift();
}

async function scenario(world: World): Promise<void> {
  const members = [1, 2, 3].map((self) =>
    startMember(world, self, rt.lastWriterWinsSet(), { durable: self === 1, clients }),
  );
  const [server] = members as [Member];
  let elements = 0;
  const write = ({ machine }: Member): Promise<unknown> =>
    machine.retry(({ crdt, call }) => {
      tighten(crdt as rt.Crdt, world.seed);
      return call({ write: { ...add((elements += 1)) } });
    });
  server.machine.fault('slowDisk', { size: 150, milliseconds: 1_000 });
  await Promise.all(
    members.map(async (member) => {
      for (let turn = 0; turn < 3; turn += 1) {
        await write(member);
        await world.sleep(400 * world.random());
      }
    }),
  );
  await world.sleep(1_000);
  await server.machine.crash({ milliseconds: 100 });
  world.heal();
  await world.sleep(15_000);
  const values = await Promise.all(members.map((member) => member.read()));
  expect(new Set(values).size).toBe(1);
}

it('each run of the replicas is a behaviour of the spec, and comes to rest', limit, async () => {
  const { texts, options } = loadValidation({
    spec: pathOf('gossip.tla'),
    config: pathOf('recorded.cfg'),
    strict: true,
    maxUnlogged: 0,
  });
  const logs = new Map<number, StepLog>();
  let log: StepLog;
  watchReplicas(() => log);
  // A replica remembers only its last eight lives.
  const failure = await simulate({ spec: false, seeds, maxFaults: 6, faultMilliseconds: 1_000 }, (world) => {
    logs.set(world.seed, (log = new StepLog(3, clients)));
    return scenario(world);
  }).then(() => undefined, String);
  for (const [seed, { lines }] of logs) {
    const text = [...lines, { action: 'Rest' }].map((line) => `${JSON.stringify(line)}\n`).join('');
    const report = validateRun(texts, [new LogReader().read(`seed-${seed}.jsonl`, text)], options);
    expect(report.result, conformanceText(report)).toBe('conforms');
  }
  expect(failure).toBeUndefined();
});
