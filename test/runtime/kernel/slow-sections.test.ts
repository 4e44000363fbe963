import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as rt from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../waiting.ts';
import { settle, testNode } from '../node/fixtures.ts';
import { registers } from '../resources/nested/hosts.ts';
import { Answering, BLOCKED, DONE, Shared } from './archetypes.ts';
import { path, setUp, spec } from './slow-world.ts';

describe('a section', () => {
  it('reads one time in all its attempts', async () => {
    const { time, environment, startBody } = setUp();
    const clock = rt.newClock({ environment });
    const readings = [] as unknown[];
    startBody((iface) => {
      iface.choose(0, 3);
      readings.push(iface.read(clock));
      time.advance(1);
      return BLOCKED;
    });
    await settle();
    expect(readings).toEqual([0, 0, 0]);
  });

  it.each([
    ['shrinks', (attempt: number) => Math.max(1, 50 - 10 * attempt)],
    ['grows', (attempt: number) => 2 + attempt],
  ])('chooses within a set that %s at each attempt, and comes to rest', async (_, sizeAt) => {
    let attempts = 0;
    const run = setUp().startBody((iface) => {
      const size = sizeAt(attempts++);
      return iface.choose(0, size) < size && attempts < 100 ? BLOCKED : DONE;
    });
    await settle();
    expect(run.outcome).toBe('open');
  });

  it.each(['the time', 'a busy variable'])('reads back %s from a slow nested archetype', async (source) => {
    const { environment, start, pass, slowRegister } = setUp();
    const n = new Shared(0);
    start(spec.newACount, { n, pace: rt.newElectionTimer(10, 0, environment) });
    const run = start(spec.newAEcho, {
      from: source === 'the time' ? rt.newClock({ environment }) : n,
      x: slowRegister(50),
    });
    await pass(3_000);
    expect([run.outcome, n.owner]).toEqual(['done', undefined]);
  });

  it('takes a fair branch that waits briefly, is vetoed, and then waits long', async () => {
    const { startBody, sleep, pass } = setUp();
    let isVetoed = false;
    let access: { isDone: boolean } | undefined;
    const preCommit = (): boolean => {
      access = undefined;
      isVetoed = !isVetoed;
      return !isVetoed;
    };
    const slow = Object.assign(new Shared(0), { preCommit });
    const other = Object.assign(new Shared(0), { preCommit: () => sleep(5).then(() => true) });
    const run = startBody((iface) => {
      if (iface.choose(0, 2, true) === 0) {
        isVetoed = false;
        access = undefined;
        return iface.write(other, 1) ? 0 : BLOCKED;
      }
      if (access === undefined) {
        const started: { isDone: boolean } = (access = { isDone: false });
        void sleep(isVetoed ? 300 : 20).then(() => {
          started.isDone = true;
          slow.wake();
        });
      }
      if (access.isDone) return iface.write(slow, 1) ? DONE : BLOCKED;
      (iface as rt.MPCalContext).delay = { resource: slow, work: access };
      return BLOCKED;
    });
    await pass(2_000);
    expect(run.outcome).toBe('done');
  });

  it('reads back the time although a second one tries the same', async () => {
    const { environment, start, pass, slowRegister } = setUp();
    const params = { from: rt.newClock({ environment }), x: slowRegister(20) };
    const runs = [start(spec.newAEcho, params), start(spec.newAEcho, params)];
    await pass(3_000);
    expect(runs).toEqual([{ outcome: 'done' }, { outcome: 'done' }]);
  });

  it('warns if the commits of others keep it from reading back the time', async () => {
    const { environment, start, pass, slowRegister } = setUp();
    const warnings: string[] = [];
    const from = rt.newClock({
      environment: { ...environment, warn: ({ message }) => void warnings.push(message) },
    });
    const run = start(spec.newAEcho, { from, x: slowRegister(20) });
    for (let count = 0; count < 60; count += 1) {
      start(spec.newACopy, { from, to: new Shared(0) });
      await pass(10);
    }
    expect([run.outcome, ...warnings]).toEqual([
      'open',
      expect.stringMatching(/^AEcho.echo .*may never finish/),
    ]);
  });

  it.each(['its section has ended', 'another section has written the file'])(
    'gets nothing from a load during which %s',
    async (event) => {
      const { startBody, pass, sleep } = setUp();
      let text: string = 'old';
      let seen: rt.Value | undefined = undefined;
      const files = rt.newFileSystem(tmpdir(), {
        read: (_, found = text) => sleep(50).then(() => found),
        stage: (_, content) =>
          Promise.resolve({ publish: () => void (text = content), discard: () => Promise.resolve() }),
        watch: () => () => undefined,
      });
      const isWritten = event.includes('written');
      startBody((iface) => (iface.readAt(files, 'f') !== 'never' && isWritten ? BLOCKED : DONE));
      await pass(10);
      if (isWritten) startBody((iface) => (iface.writeAt(files, 'f', 'new') ? DONE : BLOCKED));
      else text = 'new';
      await pass(10);
      startBody((iface) => ((seen = iface.readAt(files, 'f')) === undefined ? BLOCKED : DONE));
      await pass(100);
      expect(seen).toBe('new');
    },
  );

  it('passes validation although a nested archetype refuses its write', async () => {
    await simulate({ spec: path, seeds: [1], faults: [] }, async (world) => {
      const machine = world.start('a', async () => {
        const node = await rt.openNode({ self: 3 });
        const door = node.nested((requests, out) =>
          registers.newAShut({ self: 0, params: { in: requests, out, refused: 'write_req' } }),
        );
        void node.run(spec.newAKnock, { params: { door } });
        await node.sleep(1_000);
        const labels = node.inspect().map(({ label }) => label);
        await node.close();
        return labels;
      });
      expect(await machine.result()).toContain('AKnock.knock');
    });
  });

  it.each(['throws', 'rejects'])('runs again if a preCommit %s because of a stale read', async (way) => {
    const { start, pass } = setUp();
    const from = Object.assign(new Answering(), { doubtsReads: () => true });
    from.verdicts.push(true, false);
    let votes = 0;
    const preCommit = (): rt.Verdict => {
      if (votes++ > 0) return true;
      if (way === 'throws') throw new Error('stale');
      return Promise.reject(new Error('stale'));
    };
    const run = start(spec.newACopy, { from, to: Object.assign(new Shared(0), { preCommit }) });
    await pass(0);
    expect(run.outcome).toBe('done');
  });
});

describe('a slow commit', () => {
  it.each([
    ['a clock', 'newACopy', 50],
    ['a timer that it has read', 'newACopy', true],
    ['a timer that it restarts', 'newAWrite', true],
  ] as const)('keeps no other section from %s', async (name, factory, value) => {
    const { environment, start, pass, slowVariable } = setUp();
    const from = name === 'a clock' ? rt.newClock({ environment }) : rt.newTimerResource(30, 0, environment);
    const to = new Shared(0);
    const read = async (): Promise<rt.Value> => {
      start(spec.newACopy, { from, to });
      await settle();
      return to.value;
    };
    start(spec[factory], { from, to: slowVariable(100) });
    await pass(50);
    expect(await read()).toBe(value);
    await pass(50);
    expect((await read()) === false).toBe(factory === 'newAWrite');
  });

  it('passes validation although a later time has overtaken it', async () => {
    await simulate({ spec: path, seeds: [1], faults: [] }, async (world) => {
      const machine = world.start('a', async () => {
        const node = await rt.openNode({ self: 1 });
        const to = Object.assign(rt.newLocalSharedVariable(0), {
          preCommit: () => node.sleep(5_000).then(() => true),
        });
        const renewing = node.run(spec.newARenew, { params: { from: node.clock, to } });
        await node.run(spec.newAWatch, { self: 2, params: { clock: node.clock } });
        const lease = to.value;
        await renewing;
        return lease;
      });
      expect(await machine.result()).toBe(0);
    });
  });

  it('is not committed by a section that reads a default in place of its locked channel', async () => {
    const { environment, start, pass, slowVariable } = setUp();
    const channel = new Shared(0);
    start(spec.newAWrite, { from: channel, to: slowVariable(100, false) });
    const run = start(spec.newACopy, {
      from: rt.newCustomInChan(channel, 20, { environment }),
      to: new Shared(0),
    });
    await pass(50);
    expect([run.outcome, channel.value]).toEqual(['done', 0]);
  });

  it.each(['commit', 'decide'])('answers its call although the context fails during %s', async (stage) => {
    const { start, follow, pass, sleep } = setUp();
    class Ledger extends rt.Decider {
      protected load = (): number => 0;
      protected store(): void {}
      decide = (): Promise<boolean> => sleep(50).then(() => true);
    }
    const ledger =
      stage === 'decide' ? new Ledger() : Object.assign(new Answering(), { commitAnswer: sleep(50) });
    const log = rt.newOutputChannel({
      consumer: () => sleep(20).then(() => Promise.reject(new Error('away'))),
    });
    const api = rt.newEndpoint();
    const run = start(spec.newATill, { api, ledger, log });
    const call = follow(api.call(1));
    await pass(50);
    expect([run.outcome, call.outcome, api.owner]).toEqual([
      expect.stringContaining('away'),
      'done',
      undefined,
    ]);
  });

  it('undoes and unlocks all resources although one throws in abort', async () => {
    const { start, pass, slowVariable } = setUp();
    const abort = (): never => {
      throw new Error('stuck');
    };
    const to = new Shared(0);
    const run = start(spec.newAWrite, { from: Object.assign(slowVariable(10, false), { abort }), to });
    await pass(10);
    expect([run.outcome, to.aborts, to.owner]).toEqual([expect.stringContaining('stuck'), 1, undefined]);
  });
});

describe('a fair branch', () => {
  it.each(['a slow read', 'a slow write', 'a variable that is always locked'])(
    'gets its turn although it needs %s',
    async (need) => {
      const { environment, start, pass, slowRegister, slowVariable } = setUp();
      const x = need.includes('slow') ? slowRegister(250) : new Shared(0);
      if (x instanceof Shared) start(spec.newACount, { n: x, pace: slowVariable(250) });
      const timer = rt.newElectionTimer(10, 0, environment);
      // The other branch commits slowly, so the section is never parked when its answer comes.
      const ticks = Object.assign(slowVariable(30), { value: 0 });
      await pass(10);
      const run = start(spec.newATurns, { x, timer, ticks, writes: need === 'a slow write' });
      await pass(8_000);
      expect(run.outcome).toBe('done');
    },
  );

  it('sees a change of a file, although its section never parks', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'fair-file-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'flag'), 'down');
    const node = await testNode();
    const seen = new Shared('');
    const running = node.run(spec.newALook, { params: { files: rt.newFileSystem(directory), seen } });
    await until(() => seen.aborts > 0);
    writeFileSync(join(directory, 'flag'), 'up');
    await running;
    expect(seen.value).toBe('up');
  });

  it('delays the others only once if its answer never comes', async () => {
    const { environment, start, pass, slowRegister } = setUp();
    const ticks = new Shared(0);
    const timer = rt.newElectionTimer(10, 0, environment);
    start(spec.newATurns, { x: slowRegister(1e9), timer, ticks, writes: false });
    await pass(1_000);
    expect(ticks.value).toBe(91);
  });

  /** Starts a fair choice between a slow answer that is always no, and a tick. */
  function refusedOrTicking(answerMilliseconds: () => number) {
    const { startBody, pass, sleep, slowVariable } = setUp();
    /** Each answer serves one read. */
    class SlowRefusal extends rt.Resource {
      private work: Promise<void> | undefined = undefined;
      private hasAnswer = false;

      protected override readValue(attempt: rt.Attempt): rt.Value | undefined {
        if (this.hasAnswer) {
          this.hasAnswer = false;
          return false;
        }
        this.work ??= sleep(answerMilliseconds()).then(() => {
          this.work = undefined;
          this.hasAnswer = true;
          this.wake();
        });
        attempt.delay = { resource: this, work: this.work };
        return undefined;
      }

      commit(): void {}
      abort(): void {}
    }
    const answer = new SlowRefusal();
    // On its own, the second branch would commit 100 times in a second.
    const ticks = Object.assign(slowVariable(10), { value: 0 });
    startBody((iface) => {
      if (iface.choose(0, 2, true) === 0) return iface.read(answer) === true ? DONE : BLOCKED;
      return iface.write(ticks, ticks.value + 1) ? 0 : BLOCKED;
    });
    return { ticks, pass };
  }

  it('delays the others for only 100 ms again once its slow answers have become quick', async () => {
    let milliseconds = 300;
    const { ticks, pass } = refusedOrTicking(() => milliseconds);
    await pass(1_500);
    milliseconds = 20;
    await pass(1_000);
    milliseconds = 1e9;
    const before = ticks.value;
    await pass(500);
    expect(ticks.value - before).toBeGreaterThanOrEqual(35);
  });

  it('leaves the others half the time if its slow answer is always no', async () => {
    const { ticks, pass } = refusedOrTicking(() => 50);
    await pass(1_000);
    expect(ticks.value).toBeGreaterThanOrEqual(45);
    expect(ticks.value).toBeLessThan(90);
  });
});

it.each(['through a ref', 'on return', 'after a tail call'])(
  'a value that cannot be stored fails only its instance, also %s',
  async (way) => {
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const failures: unknown[] = [];
    const all = await node.instances('spoiler', spec.newASpoiler, {
      params: () => ({}),
      onFailure: (failure) => void failures.push(failure),
    });
    await all.start('bad', { way }).catch(() => undefined);
    await settle();
    await expect(all.start('good', { way: 'not' }).then(() => all.wait('good'))).resolves.toMatchObject({
      status: 'finished',
    });
    expect(failures).toHaveLength(1);
  },
);
