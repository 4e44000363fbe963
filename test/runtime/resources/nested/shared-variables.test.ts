/** A step and its nested archetypes use the same variable, which the step locks while it waits for them. */
import * as rt from 'mpcal-ts/runtime';
import { describe, expect, it } from 'vitest';
import { copies, raises, reads, setUpSharing } from './sharing.ts';
import type { Access } from './sharing.ts';

type World = ReturnType<typeof setUpSharing>;

/** Notes each value that a committed step has read from the variable. */
function notes(variable: rt.Resource, seen: rt.Value[]): Access {
  return copies(variable, rt.newOutputChannel({ consumer: (value) => void seen.push(value) }));
}

/** A resource whose approval is final, and comes after this time. */
function slowDecider({ sleep }: World, milliseconds: number): rt.Resource {
  class Ledger extends rt.Decider {
    protected load = (): number => 0;
    protected store(): void {}
    decide = (): Promise<boolean> => sleep(milliseconds).then(() => true);
  }
  return new Ledger();
}

describe('a step commits although its nested archetype reads a variable', () => {
  it.each([10, 300])('that keeps changing and is sent, with answers of %i ms', async (milliseconds) => {
    const { newCounter, newNested, startStep, pass, warnings } = setUpSharing();
    const counter = newCounter(10);
    const x = newNested({ milliseconds, uses: counter, tags: ['read_req', 'write_req'] });
    const run = startStep([copies(counter, x), reads(x)]);
    await pass(100 * milliseconds);
    expect([run.outcome, warnings]).toEqual(['done', []]);
  });

  it.each(['write_req', 'precommit_req', 'commit_req'])('of the step for %s', async (tag) => {
    const { newCounter, newNested, startStep, pass } = setUpSharing();
    const counter = newCounter(10);
    const x = newNested({ milliseconds: 10, uses: counter, tags: [tag] });
    const run = startStep([raises(counter), copies(counter, x)]);
    await pass(200);
    expect(run.outcome).toBe('done');
  });

  it('through a second nested archetype', async () => {
    const { newCounter, newNested, startStep, pass } = setUpSharing();
    const counter = newCounter(70);
    const deeper = newNested({ milliseconds: 10, uses: counter });
    const x = newNested({ milliseconds: 10, uses: deeper, tags: ['write_req', 'precommit_req'] });
    const run = startStep([copies(counter, x)]);
    await pass(3_000);
    expect(run.outcome).toBe('done');
  });

  it('of a second step, whose nested archetype reads a variable of the first', async () => {
    const { newNested, startStep, pass } = setUpSharing();
    const a = rt.newLocalSharedVariable(0);
    const b = rt.newLocalSharedVariable(0);
    const runs = [
      startStep([copies(a, newNested({ milliseconds: 10, uses: b }))]),
      startStep([copies(b, newNested({ milliseconds: 10, uses: a }))]),
    ];
    await pass(200);
    expect(runs).toEqual([{ outcome: 'done' }, { outcome: 'done' }]);
  });

  it('and an ordinary archetype that works for it does too', async () => {
    const { newCounter, newNested, startStep, pass } = setUpSharing();
    const limit = rt.newLocalSharedVariable(0);
    const questions = rt.newChannel(1);
    const replies = rt.newInputChannel();
    startStep(
      [
        reads(questions),
        copies(limit, rt.newOutputChannel({ consumer: (reply) => void replies.push(reply) })),
      ],
      Infinity,
    );
    let isAsking = false;
    const needsWorker: Access = (iface) => {
      if (!reads(limit)(iface)) return false;
      if (!isAsking) startStep([(worker) => worker.write(questions, 0)], 1);
      isAsking = !reads(replies)(iface);
      return !isAsking;
    };
    const x = newNested({ milliseconds: 30, uses: limit, access: needsWorker, tags: ['read_req'] });
    const run = startStep([reads(limit), copies(newCounter(10), x), reads(x)]);
    await pass(3_000);
    expect(run.outcome).toBe('done');
  });
});

describe('a nested archetype that reads a locked variable', () => {
  it("sees the step's write only from the commit on", async () => {
    const { newNested, startStep, pass } = setUpSharing();
    const count = rt.newLocalSharedVariable(0);
    const seen: rt.Value[] = [];
    const x = newNested({ milliseconds: 10, uses: count, access: notes(count, seen) });
    startStep([raises(count), copies(count, x)], 1);
    await pass(100);
    expect(seen).toEqual([0, 0, 1]);
  });

  it.each(['its own', 'another'])('sees no half of a commit on %s resource', async (whose) => {
    const { newNested, startStep, pass } = setUpSharing();
    const count = rt.newLocalSharedVariable(0);
    const seen: rt.Value[] = [];
    const awaitsCount: Access = (iface) =>
      seen.length === 0 && iface.read(count) === 1 && notes(count, seen)(iface);
    const watched = newNested({ milliseconds: 50, uses: count, background: awaitsCount });
    const x = whose === 'another' ? newNested({ milliseconds: 50, uses: count }) : watched;
    startStep([raises(count), copies(count, x)], 1);
    await pass(120);
    expect([count.value, seen]).toEqual([1, []]);
    await pass(50);
    expect(seen).toEqual([1]);
  });

  it('does not confirm a value that the commit of another resource will replace', async () => {
    const { newNested, slowVariable, startStep, pass } = setUpSharing();
    const count = rt.newLocalSharedVariable(0);
    const seen: rt.Value[] = [];
    const x = newNested({ milliseconds: 10, uses: count, tags: [] });
    startStep([raises(count), copies(count, x), copies(count, slowVariable(200))], 1);
    startStep(
      [reads(newNested({ milliseconds: 10, uses: count, access: notes(count, seen), tags: ['read_req'] }))],
      1,
    );
    await pass(500);
    expect(seen).toEqual([1]);
  });

  it('wakes when the variable changes after that lock', async () => {
    const { newNested, startStep, pass } = setUpSharing();
    const flag = rt.newLocalSharedVariable(0);
    const seen: rt.Value[] = [];
    startStep([copies(flag, newNested({ milliseconds: 20, uses: flag }))], 1);
    await pass(10);
    const awaitsFlag: Access = (iface) =>
      seen.length === 0 && iface.read(flag) === 1 && notes(flag, seen)(iface);
    newNested({ milliseconds: 10, uses: flag, background: awaitsFlag });
    startStep([raises(flag)], 1);
    await pass(200);
    expect(seen).toEqual([1]);
  });

  it('lets a writer in, although such loops inherit the lock from each other', async () => {
    const { newNested, startStep, pass } = setUpSharing();
    const limit = rt.newLocalSharedVariable(0);
    for (const milliseconds of [20, 40, 60]) {
      const deeper = newNested({ milliseconds, uses: limit, tags: [] });
      newNested({ milliseconds: 10, uses: limit, background: copies(limit, deeper) });
      await pass(10);
    }
    await pass(500);
    const run = startStep([raises(limit)]);
    await pass(30_000);
    expect(run.outcome).toBe('done');
  });

  it('leaves no lock behind if its slow vote fails', async () => {
    const { newNested, startStep, pass } = setUpSharing();
    const limit = rt.newLocalSharedVariable(0);
    const start = rt.newInputChannel();
    const fails: Access = () => {
      throw new Error('broken');
    };
    const deeper = newNested({ milliseconds: 10, uses: limit, access: fails });
    newNested({
      milliseconds: 10,
      uses: limit,
      background: (iface) => reads(start)(iface) && copies(limit, deeper)(iface),
    });
    startStep([copies(limit, newNested({ milliseconds: 30, uses: limit }))], 1);
    await pass(10);
    start.push('now');
    await pass(500);
    expect(limit.owner).toBeUndefined();
  });

  it('does not see the old value between the vote of its resource and the commit', async () => {
    const { newNested, slowVariable, startStep, pass } = setUpSharing();
    const count = rt.newLocalSharedVariable(0);
    const start = rt.newInputChannel();
    const seen: rt.Value[] = [];
    const background: Access = (iface) => reads(start)(iface) && notes(count, seen)(iface);
    const x = newNested({ milliseconds: 10, uses: count, background });
    startStep([raises(count), copies(count, x), copies(count, slowVariable(100))], 1);
    await pass(50);
    start.push('now');
    await pass(200);
    expect(seen).toEqual([1]);
  });

  it.each(['vote', 'decider'])(
    'commits with the current value if a hold ends during its slow %s',
    async (kind) => {
      const world = setUpSharing();
      const counter = world.newCounter(10);
      const values: (readonly [read: rt.Value, current: rt.Value])[] = [];
      const slow = kind === 'vote' ? world.slowVariable(100) : slowDecider(world, 100);
      const store = (read: rt.Value): void => void values.push([read, counter.value]);
      const timer = rt.newElectionTimer(30, 0, world.environment);
      const copy = copies(counter, Object.assign(slow, { store }));
      world.newNested({
        milliseconds: 10,
        uses: counter,
        background: (iface) => iface.read(timer) === true && copy(iface),
      });
      world.startStep([world.loads(counter, 60)], Infinity);
      await world.pass(10_000);
      expect(values.length).toBeGreaterThan(10);
      expect(values.filter(([read, current]) => read !== current)).toEqual([]);
    },
  );

  it('keeps other writers out until its own slow commit has ended', async () => {
    const world = setUpSharing();
    const count = rt.newLocalSharedVariable(0);
    const start = rt.newInputChannel();
    const ledger = slowDecider(world, 200);
    const background: Access = (iface) => reads(start)(iface) && copies(count, ledger)(iface);
    world.startStep([copies(count, world.newNested({ milliseconds: 20, uses: count, background }))], 1);
    await world.pass(10);
    start.push('now');
    world.startStep([raises(count)], 1);
    await world.pass(150);
    expect(count.value).toBe(0);
    await world.pass(100);
    expect([count.value, count.owner]).toEqual([1, undefined]);
  });
});

it('a hold leaves a variable unlocked once it has kept the nested archetype from writing it', async () => {
  const { newCounter, newNested, startStep, pass } = setUpSharing();
  const uses = newCounter(10);
  const x = newNested({ milliseconds: 30, uses, access: copies(uses, uses), tags: ['read_req'] });
  const sends = Array.from({ length: 3 }, () => [copies(newCounter(10), x), reads(x)]);
  const run = startStep([reads(uses), ...sends.flat(), ...sends.flat()]);
  await pass(10_000);
  expect(run.outcome).toBe('done');
});

describe('a step commits although the variable behind an answer keeps changing', () => {
  it('during the slower commit of a second nested archetype', async () => {
    const { newCounter, newNested, startStep, pass } = setUpSharing();
    const x = newNested({ milliseconds: 10, uses: newCounter(30), tags: ['read_req'] });
    const zero = rt.newLocalSharedVariable(0);
    const y = newNested({ milliseconds: 40, uses: zero, tags: [] });
    const run = startStep([reads(x), copies(zero, y)]);
    await pass(10_000);
    expect(run.outcome).toBe('done');
  });

  it.each([10, 40, 150])(
    'during the load of a changing path, with commits of %i ms',
    async (milliseconds) => {
      const { newCounter, newNested, loads, slowVariable, startStep, pass } = setUpSharing();
      const uses = newCounter(70);
      const x = newNested({
        milliseconds: 40,
        uses,
        access: copies(uses, slowVariable(milliseconds)),
        tags: ['read_req'],
        background: copies(uses, slowVariable(10)),
      });
      const path = newCounter(70);
      newNested({ milliseconds: 10, uses: path, background: copies(path, slowVariable(10)) });
      const run = startStep([reads(x), loads(path, 150), reads(x)]);
      await pass(30_000);
      expect(run.outcome).toBe('done');
    },
  );

  it('during each load of a path that changes as often', async () => {
    const { newCounter, newNested, loads, startStep, pass } = setUpSharing();
    const path = newCounter(10);
    const x = newNested({ milliseconds: 10, uses: newCounter(10), tags: ['read_req'] });
    const run = startStep([reads(x), loads(path, 400)], 10);
    await pass(30_000);
    expect(run.outcome).toBe('done');
  });

  it('while a loop of that nested archetype keeps a variable of the step locked', async () => {
    const { newCounter, newNested, slowVariable, startStep, pass } = setUpSharing();
    const busy = rt.newLocalSharedVariable(0);
    const background = copies(busy, slowVariable(150));
    const run = startStep([
      reads(busy),
      reads(newNested({ milliseconds: 10, uses: newCounter(10), background })),
    ]);
    await pass(10_000);
    expect(run.outcome).toBe('done');
  });
});

it('a step commits although its variable changes before the last of several answers', async () => {
  const { newCounter, newNested, startStep, pass } = setUpSharing();
  const x = newNested({ milliseconds: 10, uses: rt.newLocalSharedVariable(0) });
  const run = startStep([copies(newCounter(70), x), ...Array.from({ length: 8 }, () => reads(x))]);
  await pass(5_000);
  expect(run.outcome).toBe('done');
});

describe('a step warns', () => {
  it('if it only sends a variable, which a loop of its nested archetype changes during each write', async () => {
    const { environment, newNested, startStep, pass, warnings } = setUpSharing();
    const counter = rt.newLocalSharedVariable(0);
    const timer = rt.newElectionTimer(100, 0, environment);
    const background: Access = (iface) => iface.read(timer) === true && raises(counter)(iface);
    startStep([copies(counter, newNested({ milliseconds: 150, uses: counter, tags: [], background }))]);
    await pass(30_000);
    expect(warnings).toMatchObject([{ code: 'NESTED_OVERTAKEN' }]);
  });

  it('if its nested archetype changes the variable that it sends', async () => {
    const { newNested, startStep, pass, warnings } = setUpSharing();
    const counter = rt.newLocalSharedVariable(0);
    const x = newNested({ milliseconds: 10, uses: counter, access: raises(counter), tags: ['write_req'] });
    startStep([copies(counter, x), reads(x)]);
    await pass(3_000);
    expect(warnings).toMatchObject([{ code: 'NESTED_OVERTAKEN' }]);
  });

  it.each(['precommit_req', 'commit_req'])(
    'if the answer to %s writes a variable of the step',
    async (tag) => {
      const { newNested, startStep, pass, warnings } = setUpSharing();
      const uses = rt.newLocalSharedVariable(0);
      startStep([
        raises(uses),
        copies(uses, newNested({ milliseconds: 10, uses, access: raises(uses), tags: [tag] })),
      ]);
      await pass(20_000);
      expect(warnings).toMatchObject([
        { code: 'NESTED_UNANSWERED', message: expect.stringMatching(/^A.body /) },
      ]);
    },
  );
});

it('a step without other resources does not warn of a slow answer', async () => {
  const { newNested, startStep, pass, warnings } = setUpSharing();
  const x = newNested({ milliseconds: 6_000, uses: rt.newLocalSharedVariable(0) });
  const run = startStep([reads(x)], 1);
  await pass(20_000);
  expect([run.outcome, warnings]).toEqual(['done', []]);
});
