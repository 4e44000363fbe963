import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { dirname } from 'node:path';
import { setTimeout as realSleep } from 'node:timers/promises';
import { nodeEnvironment } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedRun, SimulationOptions, World } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { interval } from '../../runtime/tla/index.ts';
import { randomElement } from '../../runtime/tla/modules/tlc.ts';
import { afterOneStep, failureOf, isDone, jobQueue, openBroker, quiet, runWorker, twoJobs } from './hosts.ts';

async function runsOf(
  options: SimulationOptions,
  scenario: (world: World) => unknown = twoJobs,
): Promise<SimulatedRun[]> {
  const runs: SimulatedRun[] = [];
  await simulate({ ...options, onRun: (run) => runs.push(run) }, scenario);
  return runs;
}

describe('a simulation', () => {
  it('runs the job queue under faults, and the spec explains each run', async () => {
    const runs = await runsOf({ ...jobQueue, seeds: 6, faultMilliseconds: 300 });
    expect(runs.flatMap((run) => run.schedule).join()).toMatch(/broker (crashes|loses power)/u);
  });

  it('injects every usual kind of fault', async () => {
    const schedules = (await runsOf({ spec: false, seeds: 30, faultMilliseconds: 100 })).flatMap(
      (run) => run.schedule,
    );
    for (const words of [
      'packets of',
      'break at',
      'passes between',
      'passes from',
      'crashes',
      'loses power',
      'pauses',
      'disk of broker takes',
      'is full',
    ])
      expect(schedules.join('\n')).toContain(words);
  });

  it('gives the same logs for the same seed, also beside another simulation', async () => {
    const options = { spec: false, faultMilliseconds: 500 } as const;
    const [[first, second], [again]] = await Promise.all([
      runsOf({ ...options, seeds: [3, 4] }),
      runsOf({ ...options, seeds: [4] }),
    ]);
    expect(again).toEqual(second);
    expect(first?.logs).not.toEqual(second?.logs);
  });

  it("seeds the spec's RandomElement", async () => {
    const draw = (): string => String(randomElement(interval(1, 1_000_000)));
    const [run] = await runsOf(quiet, (world) => twoJobs(world, () => runWorker('w1', draw)));
    expect(Object.values(run?.logs ?? {}).join()).toMatch(/value \|-> \\"\d+/u);
  });

  it('repeats seed 0 and every 25th seed', async () => {
    const seeds: number[] = [];
    await simulate({ ...quiet, seeds: 26 }, (world) => {
      seeds.push(world.seed);
      return world.seed === 0 && afterOneStep(Boolean)(world);
    });
    expect(seeds.filter((seed, at) => seeds[at - 1] === seed)).toEqual([0, 25]);
  });

  it('runs only the seed in MPCAL_SEED', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('MPCAL_SEED', '77');
    expect(await runsOf({ ...quiet, seeds: 5 })).toMatchObject([{ seed: 77 }]);
  });

  it('leaves the process as it found it', async () => {
    const owners = [
      Promise.prototype,
      Date,
      Date.prototype,
      Math,
      performance,
      process.hrtime,
      Socket.prototype,
    ];
    const state = (): unknown[] => [
      ...process.listeners('unhandledRejection'),
      Date,
      randomUUID,
      queueMicrotask,
      process.nextTick,
      ...owners.flatMap((owner) =>
        Object.values(Object.getOwnPropertyDescriptors(owner)).flatMap(Object.values),
      ),
    ];
    const before = state();
    await simulate(quiet, twoJobs);
    expect(state()).toEqual(before);
    expect(nodeEnvironment().simulation).toBeUndefined();
  });

  it.each<[object, string]>([
    [{ sedes: 3 }, 'sedes is not an option of simulate'],
    [{ spec: undefined }, 'needs the option spec'],
    [{ seeds: 0 }, 'seeds must be a count from 1'],
    [{ faults: ['crashes'] }, 'crashes is not a fault'],
    [{ faults: { crash: 0.1 } }, "faults must be 'all', or a list"],
    [{ sometimes: 'crash' }, 'sometimes must be a list'],
    [{ maxSteps: '9' }, 'maxSteps is "9"'],
    [{}, 'before any archetype took a step'],
  ])('refuses the options %j with an empty scenario', async (options, words) => {
    await expect(simulate({ ...quiet, ...options }, () => undefined)).rejects.toMatchObject({
      code: 'SIMULATION_BAD_OPTION',
      message: expect.stringContaining(words),
    });
  });
});

describe('a failure', () => {
  let outputs = 0;

  it('has the seed, the one fault that matters, and a page beside the logs', async () => {
    const forgetful = (world: World): Promise<void> => twoJobs(world, undefined, false);
    const options = { spec: false, progressMilliseconds: 2_000, faultMilliseconds: 200 } as const;
    const { code, seed, schedule, page = '', message } = await failureOf(options, forgetful);
    expect(code).toBe('NO_PROGRESS');
    expect(schedule).toEqual([expect.stringMatching(/broker (crashes|loses power)/u)]);
    expect(message).toContain('Faults, shortened from');
    expect(message).toMatch(/broker is waiting for .*api.* at ABroker.serve \(jobqueue.tla:\d+\)/u);
    expect(message).toContain(`MPCAL_SEED=${seed}`);
    expect(readFileSync(page, 'utf8')).toContain(schedule[0]?.trim());
    expect(readdirSync(dirname(page))).toContainEqual(expect.stringMatching(/^trace-ABroker.*\.log$/u));
    expect(await failureOf({ ...options, seeds: [seed] }, forgetful)).toMatchObject({ schedule });
  });

  it('comes from the spec if a disk forgets what the broker has confirmed', async () => {
    const failure = await failureOf({ ...quiet, ...jobQueue }, async (world) => {
      const broker = world.start('broker', openBroker);
      await broker.result();
      broker.fault('forgetfulDisk', { milliseconds: 100 });
      await broker.call(({ submit }) => submit('a'));
      await world.sleep(200);
      await broker.call(({ status }) => status('a'));
    });
    expect(failure.code).toBe('SPEC_VIOLATED');
  });

  it.each<[string, () => unknown, string, string]>([
    ['throws', () => Promise.reject(new Error('no licence')), 'NODE_FAILED', 'w1 failed: no licence'],
    [
      'leaves a rejection unhandled',
      () => void Promise.reject(new Error('lost')),
      'NODE_FAILED',
      'w1 failed: lost',
    ],
    ['sets a real timer', () => realSleep(1), 'REAL_WORLD', 'simulate.test.ts'],
    ['reads a real file', () => stat('.'), 'REAL_WORLD', 'w1 used real files'],
    ['may need a stand-in for its files', () => stat('.'), 'REAL_WORLD', 'newFileSystem(directory, access)'],
    ['throws in a tick', () => process.nextTick(() => expect.fail('late')), 'NODE_FAILED', 'w1 failed: late'],
    [
      'throws in a microtask',
      () => queueMicrotask(() => expect.fail('late')),
      'NODE_FAILED',
      'w1 failed: late',
    ],
    [
      'counts across runs',
      () => runWorker('w1', () => `${(outputs += 1)}`),
      'NOT_DETERMINISTIC',
      'value |-> ',
    ],
  ])('names a host that %s', async (_, host, code, words) => {
    const failure = await failureOf(quiet, (world) => twoJobs(world, async () => void (await host())));
    expect(failure).toMatchObject({ code, seed: 0, message: expect.stringContaining(words) });
  });

  it.each([
    ['the spec rejects the run', 'SPEC_VIOLATED', twoJobs],
    ['the scenario throws', 'SCENARIO_FAILED', afterOneStep(() => expect.fail())],
  ])('names a constant that differs from the configuration when %s', async (_, code, scenario) => {
    const failure = await failureOf({ ...quiet, ...jobQueue, constants: ['LeaseTime = 0'] }, scenario);
    expect(failure).toMatchObject({ code, message: expect.stringMatching(/ran with \S*leaseTime = 300/iu) });
  });

  it("keeps the scenario's own error as its cause", async () => {
    const failure = await failureOf(quiet, (world) => twoJobs(world).then(() => expect(1).toBe(2)));
    expect(failure).toMatchObject({ code: 'SCENARIO_FAILED', cause: { name: 'AssertionError' } });
  });

  it('names a label that is never reached, and ends a loop that takes no time', async () => {
    const failure = await failureOf({ ...quiet, maxSteps: 200 }, async (world) => {
      void world.start('broker', openBroker).crash({ at: 'sevre' });
      for (;;) await world.sleep(0);
    });
    expect(failure.message).toMatch(/after 200 steps.*\n.*has not reached the label sevre/u);
  });
});

describe('a scripted fault', () => {
  const forever = { milliseconds: Infinity };

  it('crashes a node at a label, before that section runs', async () => {
    const runs = await runsOf({ ...quiet, ...jobQueue, seeds: 3 }, async (world) => {
      const broker = world.start('broker', openBroker);
      const worker = world.start('w1', () => runWorker('w1'));
      await broker.call(({ submit }) => submit('a'));
      await worker.crash({ at: 'report', milliseconds: 50 });
      await world.until(isDone(broker, 'a'));
    });
    for (const { logs } of runs) {
      const lives = Object.entries(logs).filter(([name]) => name.includes('AWorker'));
      expect(lives.map(([, text]) => text.includes('"label":"AWorker.report"'))).toEqual([false, true]);
    }
  });

  it('rejects a call that a crash interrupts, and keeps the disk unless it is erased', () =>
    simulate(quiet, async (world) => {
      const broker = world.start('broker', openBroker);
      await broker.call(({ submit }) => submit('a'));
      const interrupted = broker.call(({ node }) => node.sleep(10));
      await broker.crash(forever);
      await expect(interrupted).rejects.toMatchObject({ code: 'NODE_CRASHED' });
      broker.restart();
      expect(await broker.call(({ status }) => status('a'))).toEqual({ state: 'waiting' });
      await broker.crash({ erase: true });
      expect(await broker.call(({ status }) => status('a'))).toEqual({ state: 'unknown' });
    }));

  it('cuts both directions of an open connection', () =>
    simulate(quiet, async (world) => {
      const broker = world.start('broker', openBroker);
      const worker = world.start('w1', () => runWorker('w1'));
      await world.sleep(300);
      world.partition([broker], [worker], forever);
      await broker.call(({ submit }) => submit('a'));
      await world.sleep(250);
      expect(await broker.call(({ status }) => status('a'))).toEqual({ state: 'waiting' });
    }));

  it('cuts one direction only, until the world heals', () =>
    simulate(quiet, async (world) => {
      let calls = 0;
      const broker = world.start('broker', openBroker);
      const worker = world.start('w1', () => runWorker('w1', () => `${(calls += 1)}`));
      await world.sleep(300);
      world.partition([broker], [worker], { ...forever, oneWay: true });
      await broker.call(({ submit }) => submit('a'));
      // The claim arrives, but the job does not.
      await world.until(async () => (await broker.call(({ status }) => status('a'))).state === 'running');
      await world.sleep(1_000);
      expect(calls).toBe(0);
      world.heal();
      await world.until(isDone(broker, 'a'));
    }));

  it.each([
    ['pause', { milliseconds: 700 }],
    ['fullDisk', { milliseconds: 700 }],
    ['slowDisk', { ...forever, size: 10_000 }],
  ] as const)('holds up a durable answer with %s', (kind, options) =>
    simulate({ ...quiet, ...jobQueue }, async (world) => {
      const broker = world.start('broker', openBroker);
      await broker.result();
      broker.fault(kind, options);
      for (const id of ['a', 'b', 'c']) await broker.retry(({ submit }) => submit(id));
      expect(world.nowMilliseconds).toBeGreaterThan(700);
    }),
  );

  it.each([
    ['delay', 3_000],
    ['loss', 1],
  ] as const)('holds up a job with %s', (kind, size) =>
    simulate(quiet, async (world) => {
      const broker = world.start('broker', openBroker);
      world.start('w1', () => runWorker('w1')).fault(kind, { size, milliseconds: 1_000 });
      await broker.call(({ submit }) => submit('a'));
      await world.until(isDone(broker, 'a'));
      expect(world.nowMilliseconds).toBeGreaterThan(1_000);
    }),
  );

  it('moves the time of day of one node, but not its timers', () =>
    simulate(quiet, async (world) => {
      const broker = world.start('broker', openBroker);
      const timeOfDay = () => broker.call(({ node }) => node.environment.clock.unixMilliseconds?.() ?? NaN);
      await broker.call(({ submit }) => submit('a'));
      const before = await timeOfDay();
      const start = world.nowMilliseconds;
      broker.fault('clockJump', { ...forever, size: -60_000 });
      await broker.call(({ node }) => node.sleep(100));
      expect(await timeOfDay()).toBe(before - 59_900);
      expect(world.nowMilliseconds - start).toBeCloseTo(100);
    }));
});
