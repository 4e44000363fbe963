/** CRDTs in the checker, and under random faults with validation. COUNT and SEED choose the seeds. */
import * as rt from 'mpcal-ts/runtime';
import type { Plain } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { checked } from '../../../checker/checked.ts';
import { spec } from '../../../compiler/emit/harness.ts';
import { campaign, failureOf } from '../../../simulation/hosts.ts';
import { add, agreed, remove, sharedSpec, startCluster, upAndDown } from './cluster.ts';
import type { Member } from './cluster.ts';

const validated = (initial: string) => ({
  spec: sharedSpec,
  constants: ['Nodes = {1, 2, 3}', `Initial <- ${initial}`],
});

/** Each member makes four writes, and some reads. Resolves to the number of writes that were answered. */
async function work(
  world: World,
  members: readonly Member[],
  command: () => number | rt.SetCommand,
): Promise<number> {
  let answered = 0;
  const client = async (member: Member): Promise<void> => {
    for (let round = 0; round < 4; round += 1) {
      await world.sleep(200 * world.random() ** 3);
      await member.write(command()).then(
        () => (answered += 1),
        () => undefined,
      );
      if (world.random() < 0.5) await member.read();
    }
  };
  await Promise.all(members.map(client));
  world.heal();
  // Longer than any timeout of a connection.
  await world.sleep(15_000);
  return answered;
}

const anySetCommand = (world: World) => () =>
  (world.random() < 0.6 ? add : remove)(Math.floor(world.random() * 3));

/** Odd seeds have durable replicas. */
const optionsOf = ({ seed }: World) => ({ durable: seed % 2 === 1 });

describe('under crashes and partitions', () => {
  const { seeds, sometimes } = campaign(8);
  /** For a test that sends megabytes. */
  const fewSeeds = seeds.filter((_, index) => index < 4 || index % 10 === 0);

  it.each([
    ['a grow-only counter', rt.growOnlyCounter(), validated('Counter')],
    ["a user's counter", upAndDown, { spec: false }],
  ] as const)('%s converges, and a durable one keeps each answered write', (_, type, options) =>
    simulate({ ...options, seeds, sometimes }, async (world) => {
      const members = startCluster(world, type as rt.CrdtType<Plain, number, number>, optionsOf(world));
      const answered = await work(world, members, () => 1);
      const values = await Promise.all(members.map((member) => member.read()));
      expect(new Set(values).size).toBe(1);
      expect(Number(values[0])).toBeLessThanOrEqual(12);
      expect(Number(values[0])).toBeGreaterThanOrEqual(optionsOf(world).durable ? answered : 0);
    }),
  );

  it.each([
    ['AddWins', rt.addWinsSet()],
    ['LastWriterWins', rt.lastWriterWinsSet()],
  ])('the set %s converges, and each read fits its model', (initial, type) =>
    simulate({ ...validated(initial), seeds, sometimes }, async (world) => {
      const members = startCluster(world, type, optionsOf(world));
      await work(world, members, anySetCommand(world));
      expect(new Set(await Promise.all(members.map((member) => member.read()))).size).toBe(1);
    }),
  );

  it('a replica that has caught up has every answered write, although they travel in pieces', () =>
    simulate({ spec: false, seeds: fewSeeds }, async (world) => {
      const members = startCluster(world, rt.addWinsSet(), { durable: true });
      const answered: number[] = [];
      for (const [index, member] of members.entries())
        await member.write(add(`${index}`.padEnd(1_500_000))).then(
          () => answered.push(index),
          () => undefined,
        );
      for (const { machine } of members) {
        const held = await machine.retry(async ({ crdt }) => {
          await crdt.caughtUp();
          return [...(crdt.data as Set<string>)].map((element) => Number(element[0]));
        });
        expect(held).toEqual(expect.arrayContaining(answered));
      }
    }));
});

describe('validation', () => {
  /** The two sets differ only on this: the second remove has a later stamp than the add that it has not seen. */
  const race = (type: rt.CrdtType<Plain, Set<Plain>, rt.SetCommand>) => async (world: World) => {
    const [a, b, c] = startCluster(world, type);
    world.partition([a.machine], [b.machine, c.machine], { milliseconds: 500 });
    await Promise.all([a.write(add('x')), b.write(remove('x'), remove('x'), add('y'))]);
    await world.sleep(3_000);
    await agreed(world, [a, b, c]);
  };

  it.each([
    ['AddWins', rt.lastWriterWinsSet()],
    ['LastWriterWins', rt.addWinsSet()],
  ])('rejects the other set in the place of %s', async (initial, type) => {
    expect((await failureOf({ ...validated(initial), seeds: [0] }, race(type))).code).toBe('SPEC_VIOLATED');
  });

  it('rejects a counter whose merge loses shares', async () => {
    const faulty: typeof upAndDown = { ...upAndDown, merge: (_, b) => b };
    const failure = await failureOf({ ...validated('Counter'), seeds: [0] }, async (world) => {
      const members = startCluster(world, faulty);
      await members[0].write(1);
      await agreed(world, members, '1');
      await members[1].write(2);
      await members[1].read();
    });
    expect(failure.message).toMatch(/AServe.crdt is 3 in the\s+spec; the log has 2/u);
  });
});

describe('the macro Crdt', () => {
  const tla = String.raw;
  const finding = async (
    initial: string,
    bodies: readonly string[],
    checks: string,
    restarts = 0,
  ): Promise<string> => {
    const archetypes = bodies.map((body, at) => `archetype A${at}(ref r) { ${body} }`);
    const instances = bodies.map(
      (_, at) => `fair process (P${at} = ${at}) == instance A${at}(ref v) mapping v via Crdt;`,
    );
    const text = spec([...archetypes, `variables v = ${initial};`, ...instances].join('\n'), {
      extends: 'Resources',
    });
    const durable = restarts === 0 ? [] : ['A0'];
    const { result, message } = await checked(text, `SPECIFICATION Spec ${checks}`, { restarts, durable });
    return result === 'ok' ? result : message;
  };
  const counter = 'NewGrowOnlyCounter';
  const set = 'NewAddWinsSet';
  const fails = /assert/iu;
  const polling = 'p: while (r = 0) { q: skip }';

  it.each<[string, string, readonly string[], RegExp]>([
    ['lets a replica lag', counter, ['a: r := 1; b: await r = 1', 'c: r := 1; d: assert r = 2'], fails],
    ['shows the writes of one step together', counter, ['a: r := 1; r := 1', 'b: assert r # 1'], /^ok/u],
    ['shows the writes of two steps apart', counter, ['a: r := 1; b: r := 1', 'c: assert r # 1'], fails],
    ['merges nothing within a step', counter, ['a: r := 1', 'b: assert r = r'], /^ok/u],
    [
      'shows a write only with what its writer had seen',
      set,
      ['a: r := AddElement(1)', tla`b: await 1 \in r; r := AddElement(2)`, 'c: assert r # {2}'],
      /^ok/u,
    ],
    ['refuses a negative amount', counter, ['a: r := -1'], /cannot add a negative amount/u],
    ['refuses an unknown command', set, ['a: r := [cmd |-> 3, elem |-> 1]'], /cmd must be 1 to add/u],
  ])('%s', async (_, initial, bodies, expected) => {
    expect(await finding(initial, bodies, 'CHECK_DEADLOCK FALSE')).toMatch(expected);
  });

  it.each([
    [polling, /Termination/u],
    [`\\* @fair\n${polling}`, /^ok/u],
  ])('gives a change to the loop %j only with @fair', async (loop, expected) => {
    expect(await finding(counter, ['a: r := 1', `\n${loop}`], 'PROPERTY Termination')).toMatch(expected);
  });

  it.each([
    [counter, /deadlock/iu],
    [`DurableCrdt(${counter})`, /^ok/u],
  ])('may lose a write of %s in a crash unless it is durable', async (initial, expected) => {
    expect(await finding(initial, ['a: r := 1', 'b: await r = 1'], '', 1)).toMatch(expected);
  });
});
