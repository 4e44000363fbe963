/** Scripted faults in virtual time. crdt.long.ts has the random ones. */
import * as rt from 'mpcal-ts/runtime';
import type { World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { play } from '../../../simulation/play.ts';
import { add, agreed, remove, startCluster, startMember, upAndDown } from './cluster.ts';
import type { Member } from './cluster.ts';

const scripted = (scenario: (world: World) => Promise<unknown>) => () => play(scenario);
const forGood = { milliseconds: Infinity };

/** Cuts each member off from all others while `during` runs. */
async function apart(
  world: World,
  members: readonly Member[],
  during: () => Promise<unknown>,
): Promise<void> {
  const machines = members.map(({ machine }) => machine);
  for (const [index, machine] of machines.slice(0, -1).entries())
    world.partition([machine], machines.slice(index + 1), forGood);
  await during();
  world.heal();
}

async function bytesOut(members: readonly Member[]): Promise<number> {
  const metrics = await Promise.all(
    members.map(({ machine }) => machine.call(({ node }) => node['parts'].hub.counters.bytesOut)),
  );
  return metrics.reduce((sum, bytes) => sum + bytes);
}

describe('a replica', () => {
  it(
    'tells a peer that starts late, although another has long acknowledged',
    scripted(async (world) => {
      const [a, b] = [1, 2].map((self) => startMember(world, self, rt.growOnlyCounter())) as [Member, Member];
      await a.write(5);
      await agreed(world, [a, b], '5');
      await world.sleep(20_000);
      await agreed(world, [startMember(world, 3, rt.growOnlyCounter())], '5');
    }),
  );

  it(
    'dials again after its connections break',
    scripted(async (world) => {
      const members = startCluster(world, rt.growOnlyCounter());
      await members[0].write(1);
      await agreed(world, members, '1');
      members[0].machine.fault('loss', { size: 1, milliseconds: 3_000 });
      await members[0].write(1);
      await agreed(world, members, '2');
    }),
  );

  it(
    'passes on the writes of a peer that has died',
    scripted(async (world) => {
      const [a, b, c] = startCluster(world, rt.growOnlyCounter());
      world.partition([a.machine], [c.machine], forGood);
      await a.write(5);
      await agreed(world, [a, b], '5');
      await a.machine.crash(forGood);
      await agreed(world, [b, c], '5');
    }),
  );

  it.each([false, true])('counts new increments after a restart (durable: %s)', (durable) =>
    scripted(async (world) => {
      const members = startCluster(world, rt.growOnlyCounter(), { durable });
      const [a] = members;
      await a.write(5);
      await agreed(world, members, '5');
      await apart(world, members, async () => {
        await a.machine.crash({ milliseconds: 10 });
        expect(await a.read()).toBe(durable ? '5' : '0');
        await a.write(1);
      });
      await agreed(world, members, '6');
    })(),
  );

  it(
    'gets everything back after its disk is erased',
    scripted(async (world) => {
      const members = startCluster(world, rt.addWinsSet(), { durable: true });
      await members[0].write(add('a'), add('b'), remove('a'));
      await agreed(world, members, '{"b"}');
      await members[0].machine.crash({ erase: true, milliseconds: 10 });
      await agreed(world, members, '{"b"}');
    }),
  );

  it(
    'delivers its state on closing to peers that start later',
    scripted(async (world) => {
      const a = startMember(world, 1, rt.growOnlyCounter());
      await a.write(5);
      const closed = a.machine.call(({ node }) => node.close());
      await world.sleep(2_000);
      const others = [2, 3].map((self) => startMember(world, self, rt.growOnlyCounter()));
      await closed;
      expect(world.nowMilliseconds).toBeLessThan(2_500);
      await agreed(world, others, '5');
    }),
  );

  it(
    'does not wait on closing for a peer that has closed',
    scripted(async (world) => {
      const members = startCluster(world, rt.growOnlyCounter(), { durable: true });
      for (const member of members) {
        await member.write(1);
        await member.machine.call(({ node }) => node.close());
      }
      expect(world.nowMilliseconds).toBeLessThan(1_000);
      expect((await members[2].machine.result()).crdt.data).toBe(3);
    }),
  );

  it.each([false, true])(
    'with the only copy of a write waits for a closed peer (it returns: %s)',
    (returns) =>
      scripted(async (world) => {
        const [a, b] = [1, 2].map((self) => startMember(world, self, rt.growOnlyCounter(), { size: 2 })) as [
          Member,
          Member,
        ];
        await a.write(1);
        await agreed(world, [a, b], '1');
        await b.machine.call(({ node }) => node.close());
        await a.write(10);
        const closed = a.machine.call(({ node }) => node.close().then(() => 'delivered', String));
        if (returns) await b.machine.crash({ milliseconds: 500 });
        expect(await closed).toContain(returns ? 'delivered' : 'Its last writes are lost');
        if (returns) await agreed(world, [b], '11');
      })(),
  );

  describe('without a disk, whose durable peer has closed,', () => {
    /** Both have a write that the durable one lacks. */
    async function afterWrite(world: World): Promise<[Member, Member, Member]> {
      const members = [1, 2, 3].map((self) =>
        startMember(world, self, rt.growOnlyCounter(), { durable: self === 3 }),
      );
      const [a, b, c] = members as [Member, Member, Member];
      await a.write(1);
      await agreed(world, members, '1');
      await c.machine.call(({ node }) => node.close());
      await a.write(10);
      await agreed(world, [a, b], '11');
      return [a, b, c];
    }
    const close = ({ machine }: Member): Promise<string> =>
      machine.call(({ node }) => node.close().then(() => 'closed', String));

    it(
      "rejects on closing with the last copy of another replica's write",
      scripted(async (world) => {
        const [a, b] = await afterWrite(world);
        expect([await close(a), await close(b)]).toEqual([
          'closed',
          expect.stringContaining('writes are lost'),
        ]);
      }),
    );

    it(
      'does not rely on another such replica that closes at the same time',
      scripted(async (world) => {
        const [a, b, c] = await afterWrite(world);
        const closed = Promise.all([a, b].map(close));
        await c.machine.crash({ milliseconds: 500 });
        expect([await closed, await c.read()]).toEqual([['closed', 'closed'], '11']);
      }),
    );
  });

  it(
    'closes without a loss after peers that have no disk either, if one of them had its writes',
    scripted(async (world) => {
      const [a, b, c] = startCluster(world, rt.growOnlyCounter());
      await a.write(1);
      await a.machine.call(({ node }) => node.close());
      await b.write(1);
      for (const { machine } of [b, c]) await machine.call(({ node }) => node.close());
      expect(world.nowMilliseconds).toBeLessThan(1_000);
    }),
  );

  it(
    'delivers on closing what an earlier run has left',
    scripted(async (world) => {
      const [a, b] = [1, 2].map((self) =>
        startMember(world, self, rt.growOnlyCounter(), { size: 2, durable: true }),
      ) as [Member, Member];
      world.partition([a.machine], [b.machine], { milliseconds: 1_000 });
      await a.write(5);
      await a.machine.crash({ milliseconds: 10 });
      await a.read();
      await a.machine.call(({ node }) => node.close());
      expect(await b.read()).toBe('5');
    }),
  );

  it(
    'stops waiting for a dead peer, although a live one keeps writing',
    scripted(async (world) => {
      const [a, b, c] = startCluster(world, rt.growOnlyCounter());
      await c.machine.crash(forGood);
      await a.write(1);
      const closing = { isDone: false };
      void a.machine.call(({ node }) => node.close()).then(() => (closing.isDone = true));
      while (!closing.isDone) await Promise.all([b.write(1), world.sleep(500)]);
      expect(world.nowMilliseconds).toBeLessThan(5_000);
    }),
  );

  it(
    'sends the whole state to a peer that lags behind its log',
    scripted(async (world) => {
      const members = startCluster(world, rt.lastWriterWinsSet());
      const long = 'x'.repeat(30_000);
      await apart(world, members, () =>
        members[0].write(add('a'), ...Array(12).fill(add(long)), remove(long)),
      );
      await agreed(world, members, '{"a"}');
    }),
  );
});

describe.each([false, true])('an idle client without an address (it listens: %s)', (clientsListen) => {
  it.each(['closes', 'crashes', 'loses the connection'])('gets the next write after its server %s', (event) =>
    play(async (world) => {
      const options = { size: 2, clients: [2], clientsListen, durable: true };
      const [server, client] = [1, 2].map((self) =>
        startMember(world, self, rt.growOnlyCounter(), options),
      ) as [Member, Member];
      await server.write(1);
      await world.sleep(10_000);
      if (event === 'closes') await server.machine.call(({ node }) => node.close());
      if (event === 'loses the connection') server.machine.fault('loss', { size: 1, milliseconds: 3_000 });
      else await server.machine.crash({ milliseconds: 20_000 });
      await server.write(1);
      await world.sleep(10_000);
      expect(await client.read()).toBe('2');
    }),
  );
});

describe('the traffic', () => {
  const fill = async (world: World, members: readonly Member[]): Promise<void> => {
    await members[0]?.write(...Array.from({ length: 20 }, (_, index) => add(`${index}`.padEnd(5_000))));
    await world.sleep(3_000);
  };

  it(
    'stops once the replicas agree, and a change costs only itself',
    scripted(async (world) => {
      const members = startCluster(world, rt.addWinsSet());
      await fill(world, members);
      await world.sleep(20_000);
      const before = await bytesOut(members);
      await world.sleep(20_000);
      expect(await bytesOut(members)).toBe(before);
      await members[1].write(add('a'));
      await world.sleep(500);
      expect((await bytesOut(members)) - before).toBeLessThan(3_000);
    }),
  );

  it(
    'after the restart of a durable replica has only what either side missed',
    scripted(async (world) => {
      const members = startCluster(world, rt.addWinsSet(), { durable: true });
      const [a, b, c] = members;
      await fill(world, members);
      const before = await bytesOut([b, c]);
      await apart(world, members, async () => {
        await Promise.all([a.write(add('a')), b.write(add('b'))]);
        await a.machine.crash(forGood);
      });
      await agreed(world, members);
      await world.sleep(3_000);
      expect(await c.read()).toMatch(/"a", "b"/u);
      expect((await bytesOut(members)) - before).toBeLessThan(15_000);
    }),
  );
});

describe('a set', () => {
  it.each([rt.addWinsSet, rt.lastWriterWinsSet])(
    'passes on a remove, even from a clock that is far behind',
    (type) =>
      scripted(async (world) => {
        const members = startCluster(world, type());
        members[1].machine.fault('clockJump', { size: -3_600_000, ...forGood });
        await members[0].write(add('a'), add('b'));
        await agreed(world, members, '{"a", "b"}');
        await members[1].write(remove('a'));
        await agreed(world, members, '{"b"}');
      })(),
  );

  it.each([rt.addWinsSet, rt.lastWriterWinsSet])('lets an add win over a concurrent remove', (type) =>
    scripted(async (world) => {
      const members = startCluster(world, type());
      await members[0].write(add('a'));
      await agreed(world, members, '{"a"}');
      await apart(world, members, () =>
        Promise.all([members[0].write(add('a')), members[1].write(remove('a'), add('b'))]),
      );
      await agreed(world, members, '{"a", "b"}');
    })(),
  );

  it(
    'remembers a remove that met a concurrent add, so the old add does not return',
    scripted(async (world) => {
      const members = startCluster(world, rt.addWinsSet());
      const [a, b, c] = members;
      await c.write(add('x'));
      await agreed(world, members, '{"x"}');
      world.partition([c.machine], [a.machine, b.machine], forGood);
      world.partition([a.machine], [b.machine], { milliseconds: 1_000 });
      await Promise.all([a.write(remove('x')), b.write(add('x'), add('y'))]);
      await agreed(world, [a, b], '{"x", "y"}');
      await a.write(remove('x'));
      await c.write(add('z'));
      world.heal();
      await agreed(world, members, '{"y", "z"}');
    }),
  );
});

it(
  "a user's type converges after a partition and a restart",
  scripted(async (world) => {
    const members = startCluster(world, upAndDown, { durable: true });
    await apart(world, members, async () => {
      await Promise.all(members.map((member, index) => member.write(10, -index)));
      await members[1].machine.crash(forGood);
    });
    await agreed(world, members, '27');
  }),
);
