/** A vetoed step may need a long time to run again, while other nodes keep writing. */
import { tmpdir } from 'node:os';
import * as rt from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { archetypeOf, BLOCKED, DONE } from '../../kernel/archetypes.ts';
import type { Body } from '../../kernel/archetypes.ts';
import { add, updating } from './fixtures.ts';

const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => rt.nodeEnvironment().clock.setTimer(milliseconds, resolve));

function slowFiles(duration: () => number): rt.Resource {
  return rt.newFileSystem(tmpdir(), {
    read: () => sleep(duration()).then(() => 'text'),
    stage: () => sleep(duration()).then(() => ({ publish: () => {}, discard: () => Promise.resolve() })),
    watch: () => () => {},
  });
}

const refParams = (resources: Record<string, rt.Resource>) =>
  Object.entries(resources).map(([name, resource]) => rt.ensureArchetypeRefParam(name, resource));

/** Returns a local variable that rises every 50 ms. */
function startTicker(): rt.Resource {
  const params = { ticks: rt.newLocalSharedVariable(0), pace: rt.newElectionTimer(50, 0) };
  const tick: Body = (iface, { ticks, pace }) => {
    const count = iface.read(pace as rt.Resource) === true ? iface.read(ticks as rt.Resource) : undefined;
    return count !== undefined && iface.write(ticks as rt.Resource, (count as number) + 1) ? 0 : BLOCKED;
  };
  const ticker = archetypeOf('Ticker', { tick }, { refs: Object.keys(params) });
  void rt.newMPCalContext(3, ticker, ...refParams(params)).run();
  return params.ticks;
}

const reads: Body = (iface, { x, files }) => {
  const count = iface.read(x as rt.Resource);
  if (count === undefined) return BLOCKED;
  return iface.readAt(files as rt.Resource, String(count)) === undefined ? BLOCKED : DONE;
};

const writes: Body = (iface, { x, files }) => {
  const count = iface.read(x as rt.Resource);
  return count !== undefined && iface.writeAt(files as rt.Resource, 'copy', String(count)) ? DONE : BLOCKED;
};

interface Race {
  /** The slow step has committed. */
  isOver: boolean;
  vetoes: number;
  /** The longest time for which the other nodes have committed nothing. */
  longestPause: number;
  warnings: Error[];
}

/**
 * Runs a step on one node, for at most `milliseconds`, while two other nodes count.
 * @param duration Gives the time that the next access to a file takes.
 */
async function race(
  stepOf: (race: Race) => Body,
  duration: (race: Race) => number,
  milliseconds = 20_000,
  moreParams = (): Record<string, rt.Resource> => ({}),
): Promise<Race> {
  const result: Race = { isOver: false, vetoes: 0, longestPause: 0, warnings: [] };
  await simulate({ spec: false, faults: [], seeds: 1 }, async (world) => {
    Object.assign(result, { isOver: false, vetoes: 0, longestPause: 0, warnings: [] });
    const start = (self: number, run: (x: rt.ReplicatedVariable) => Promise<void>): unknown =>
      world.start(`n${self}`, async () => {
        const node = await rt.openNode({
          self,
          listen: '0.0.0.0:7000',
          peers: (id) => `n${String(id)}:7000`,
          environment: { ...rt.nodeEnvironment(), warn: (warning) => void result.warnings.push(warning) },
        });
        void run(await node.replicated('x', 0, { replicas: [1, 2, 3] }));
      });
    const end = world.nowMilliseconds + milliseconds;
    let lastCommit = Infinity;
    for (const self of [1, 2])
      start(self, async (x) => {
        for (;;) {
          await updating(add)({ self, params: { x } }).run();
          lastCommit = world.nowMilliseconds;
          await sleep(20);
        }
      });
    start(3, async (x) => {
      // A step that parks on the variable must not give the turn away.
      void updating(() => undefined)({ self: 3, params: { x } }).run();
      while ((x.value as number) < 10) await sleep(10);
      const decide = x.decide.bind(x);
      x.decide = async () => {
        const isApproved = await decide();
        if (!isApproved) result.vetoes += 1;
        return isApproved;
      };
      const params = { x, files: slowFiles(() => duration(result)), ...moreParams() };
      const archetype = archetypeOf('A', { step: stepOf(result) }, { refs: Object.keys(params) });
      await rt.newMPCalContext(3, archetype, ...refParams(params)).run();
      result.isOver = world.nowMilliseconds < end;
    });
    while (!result.isOver && world.nowMilliseconds < end) {
      await world.sleep(10);
      result.longestPause = Math.max(result.longestPause, world.nowMilliseconds - lastCommit);
    }
  });
  return result;
}

it('a replica keeps its turn while the vetoed step waits for a slow read', async () => {
  const result = await race(
    () => reads,
    () => 50,
  );
  expect(result).toMatchObject({ isOver: true, vetoes: 1, warnings: [] });
});

it('a step that reads a file for four timeouts gets a longer turn', async () => {
  expect(
    await race(
      () => reads,
      () => 400,
    ),
  ).toMatchObject({ isOver: true, vetoes: 3, warnings: [] });
});

it('a step that writes a file for four timeouts gets a longer turn', async () => {
  expect(
    await race(
      () => writes,
      () => 400,
    ),
  ).toMatchObject({ isOver: true, vetoes: 3, warnings: [] });
});

it('one slow run does not lengthen the turn', async () => {
  const result = await race(
    () => writes,
    ({ vetoes }) => [50, 1_000][vetoes] ?? 4_000,
    5_000,
  );
  expect(result.vetoes).toBe(2);
  expect(result.longestPause).toBeLessThan(400);
});

it('a step that hangs in a long turn holds the others up for twice its usual time', async () => {
  const result = await race(
    () => writes,
    ({ vetoes }) => (vetoes < 3 ? 500 : 6_000),
    6_000,
  );
  expect(result.longestPause).toBeGreaterThan(1_000);
  expect(result.longestPause).toBeLessThan(1_400);
});

it('a long turn ends when the step awaits something else', async () => {
  const stepOf =
    (state: Race): Body =>
    (iface, frame) =>
      state.vetoes < 3 ? writes(iface, frame) : BLOCKED;
  const result = await race(stepOf, () => 500, 5_000);
  expect(result.vetoes).toBe(3);
  expect(result.longestPause).toBeLessThan(400);
});

it('a long turn ends at a false guard, although another branch waits for a file', async () => {
  const stepOf =
    (state: Race): Body =>
    (iface, frame) => {
      if (iface.choose(0, 2) === 0) return state.vetoes < 3 ? writes(iface, frame) : BLOCKED;
      if (state.vetoes === 3) iface.readAt(frame.files as rt.Resource, 'other');
      return BLOCKED;
    };
  const result = await race(stepOf, () => 500, 4_000);
  expect(result.vetoes).toBe(3);
  expect(result.longestPause).toBeLessThan(400);
});

it('a step with a changing path does not rest while the others wait for it', async () => {
  const step: Body = (iface, frame) => {
    if (iface.read(frame.x as rt.Resource) === undefined) return BLOCKED;
    const path = String(iface.read(frame.ticks as rt.Resource));
    return iface.readAt(frame.files as rt.Resource, path) === undefined ? BLOCKED : writes(iface, frame);
  };
  const result = await race(
    () => step,
    () => 400,
    20_000,
    () => ({ ticks: startTicker() }),
  );
  expect(result).toMatchObject({ isOver: true, vetoes: 3, warnings: [] });
  expect(result.longestPause).toBeLessThan(900);
});

it('a replica warns if the step keeps outlasting its turn', async () => {
  const result = await race(
    () => writes,
    ({ vetoes }) => [50, 300, 300, 1_000, 1_000, 2_500][vetoes] ?? 0,
  );
  expect(result.warnings).toMatchObject([{ code: 'REPLICA_OVERTAKEN' }]);
});
