/** A vetoed step may need a slow read for the new value, while other nodes keep writing. */
import * as rt from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { archetypeOf, BLOCKED, DONE, Shared } from '../../kernel/archetypes.ts';
import { add, updating } from './fixtures.ts';

/** A map that needs some time for each new index, as a nested archetype does for each new request. */
function slowMap(milliseconds: number): rt.Resource {
  const map = new Shared(0);
  const loaded = new Set<rt.Value>();
  let work: unknown;
  let isAnswerUnused = false;
  map.readAt = (attempt, index) => {
    attempt.touch(map);
    if (loaded.has(index)) {
      isAnswerUnused = false;
      return 0;
    }
    work ??= rt.nodeEnvironment().clock.setTimer(milliseconds, () => {
      work = undefined;
      loaded.add(index);
      isAnswerUnused = true;
      map.wake();
    });
    attempt.delay = { resource: map, work, keeps: isAnswerUnused ? () => true : undefined };
    return undefined;
  };
  return map;
}

/** Once the writers are busy, it reads the map at their counter. */
const lookUp = archetypeOf(
  'A',
  {
    look: (iface, { x, map }) => {
      const index = (iface.read(x as rt.Resource) ?? 0) as number;
      return index > 10 && iface.readAt(map as rt.Resource, index) !== undefined ? DONE : BLOCKED;
    },
  },
  { refs: ['x', 'map'] },
);

function expectRace(readMilliseconds: number, expected: object): Promise<unknown> {
  return simulate({ spec: false, faults: [], seeds: 1 }, async (world) => {
    const race = { hasCommitted: false, warnings: [] as Error[] };
    const start = (self: number, run: (x: rt.Resource) => Promise<void>): unknown =>
      world.start(`n${self}`, async () => {
        const node = await rt.openNode({
          self,
          listen: '0.0.0.0:7000',
          peers: (id) => `n${String(id)}:7000`,
          environment: { ...rt.nodeEnvironment(), warn: (warning) => void race.warnings.push(warning) },
        });
        void run(await node.replicated('x', 0, { replicas: [1, 2, 3] }));
      });
    const end = world.nowMilliseconds + 10_000;
    const isOver = (): boolean =>
      race.hasCommitted || race.warnings.length > 0 || world.nowMilliseconds > end;
    for (const self of [1, 2])
      start(self, async (x) => {
        while (!isOver()) {
          await updating(add)({ self, params: { x } }).run();
          await new Promise<void>((resolve) => rt.nodeEnvironment().clock.setTimer(20, resolve));
        }
      });
    start(3, async (x) => {
      // A step that parks on the variable must not give the turn away.
      void updating(() => undefined)({ self: 3, params: { x } }).run();
      const map = rt.ensureArchetypeRefParam('map', slowMap(readMilliseconds));
      await rt.newMPCalContext(3, lookUp, rt.ensureArchetypeRefParam('x', x), map).run();
      race.hasCommitted = !isOver();
    });
    while (!isOver()) await world.sleep(100);
    expect(race).toMatchObject(expected);
  });
}

it('a replica keeps its turn while the vetoed step waits for a slow read', async () => {
  await expectRace(50, { hasCommitted: true, warnings: [] });
});

it('a replica warns if the step keeps outlasting its turn', async () => {
  await expectRace(400, { hasCommitted: false, warnings: [{ code: 'REPLICA_OVERTAKEN' }] });
});
