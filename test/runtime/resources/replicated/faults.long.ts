import { ensureArchetypeRefParam, newMPCalContext, openNode } from 'mpcal-ts/runtime';
import type { ReplicationOptions, Resource } from 'mpcal-ts/runtime';
import { History, simulate } from 'mpcal-ts/testing';
import type { SimulatedNode, SimulationOptions, World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import { check } from '../../../../checker/index.ts';
import { campaign, failureOf } from '../../../simulation/hosts.ts';
import { archetypeOf, BLOCKED, DONE, Shared } from '../../kernel/archetypes.ts';
import { add, factoryOf, pathOf, updating } from './fixtures.ts';
import type { Update } from './fixtures.ts';

const { seeds, limit } = campaign(10);
const forEver = { milliseconds: Infinity };
const newANode = await factoryOf('shcounter', 'ANode');
const newAServer = await factoryOf('register', 'AServer');

interface Setup extends Partial<ReplicationOptions> {
  readonly count?: number;
  readonly hasDisk?: boolean;
}

async function openReplica(self: number, { count = 3, hasDisk = true, ...options }: Setup) {
  const directory = hasDisk ? 'data' : undefined;
  const node = await openNode({
    self,
    listen: '0.0.0.0:7000',
    peers: (id) => `n${String(id)}:7000`,
    directory,
  });
  const replicas = Array.from({ length: count }, (_, index) => index + 1);
  const x = await node.replicated('x', 0, { replicas, ...options });
  return { node, x, update: (update: Update) => node.run(updating(update), { params: { x } }) };
}

type Replica = SimulatedNode<Awaited<ReturnType<typeof openReplica>>>;

const update = (replica: Replica, change: Update) => replica.call((host) => host.update(change));
const valueAt = (replica: Replica) => replica.call(({ x }) => x.value);

async function read(replica: Replica): Promise<number> {
  let seen = NaN;
  await update(replica, (value) => (seen = value));
  return seen;
}

/** Runs a scenario with three seeds and no random faults, once the replicas know each other. Returns their warnings. */
async function scripted(
  setup: Setup,
  scenario: (world: World, a: Replica, b: Replica, c: Replica) => Promise<void>,
): Promise<string> {
  let output = '';
  const options = { spec: false, seeds: 3, faults: [] } as const;
  await simulate({ ...options, onRun: (run) => (output = run.output.join('\n')) }, async (world) => {
    const start = (self: number) => world.start(`n${self}`, () => openReplica(self, setup));
    const a = start(1);
    const b = start(2);
    const c = start(3);
    await world.sleep(1000);
    await scenario(world, a, b, c);
  });
  return output;
}

async function isPending(world: World, promise: Promise<unknown>, milliseconds: number): Promise<boolean> {
  return Promise.race([promise.then(() => false), world.sleep(milliseconds).then(() => true)]);
}

describe('a proposer', () => {
  it('that dies after collecting promises blocks nobody', () =>
    scripted({}, async (world, a, b, c) => {
      await read(b);
      world.partition([b, c], [a], { oneWay: true, ...forEver });
      update(a, add).catch(() => undefined);
      await world.sleep(500);
      await a.crash(forEver);
      await Promise.all([update(b, add), update(c, add)]);
      expect(await read(b)).toBe(2);
    }));

  it('that dies after the votes leaves its write to the others, who wake a waiting section', () =>
    scripted({}, async (world, a, b, c) => {
      await read(a);
      const waiting = update(b, (value) => (value === 1 ? value : undefined));
      world.partition([b, c], [a], { oneWay: true, ...forEver });
      update(a, add).catch(() => undefined);
      await world.sleep(30);
      await a.crash(forEver);
      await waiting;
      expect(await read(c)).toBe(1);
    }));

  it.each([
    ['won', true],
    ['lost', false],
  ])('learns that it has %s, although the others have moved on', async (_, oneWay) => {
    await scripted({}, async (world, a, b, c) => {
      await read(a);
      world.partition([b, c], [a], { oneWay, milliseconds: 3000 });
      let attempts = 0;
      const adding = update(a, (value) => ((attempts += 1), value + 1));
      await world.sleep(30);
      for (const other of [b, c, b]) await update(other, (value) => value + 10);
      await adding;
      expect([await read(c), attempts]).toEqual([31, oneWay ? 1 : 2]);
    });
  });

  it('whose section blocks after a veto passes its turn on at once', () =>
    scripted({ timeoutMilliseconds: 10_000 }, async (world, a, b, c) => {
      const lock: Update = (owner) => (owner === 0 ? 1 : undefined);
      const start = world.nowMilliseconds;
      await Promise.all(
        [a, b, c].map((replica) => update(replica, lock).then(() => update(replica, () => 0))),
      );
      expect(world.nowMilliseconds - start).toBeLessThan(1000);
    }));

  it('whose section meets a lock after a veto passes its turn on at once', () =>
    scripted({ timeoutMilliseconds: 10_000 }, async (world, a, b, c) => {
      const stop = new Shared(false);
      stop.owner = { self: 0, touch: () => undefined };
      const lock = archetypeOf(
        'ALock',
        {
          acquire: (iface, frame) => {
            const x = frame['x'] as Resource;
            if (iface.read(x) === 0) return iface.write(x, 1) ? DONE : BLOCKED;
            return iface.read(frame['stop'] as Resource) === true ? DONE : BLOCKED;
          },
        },
        { refs: ['x', 'stop'] },
      );
      const acquire = (replica: Replica) =>
        replica.call(({ x }) =>
          newMPCalContext(
            0,
            lock,
            ensureArchetypeRefParam('x', x),
            ensureArchetypeRefParam('stop', stop),
          ).run(),
        );
      const start = world.nowMilliseconds;
      await Promise.all([a, b, c].map((replica) => acquire(replica).then(() => update(replica, () => 0))));
      expect(world.nowMilliseconds - start).toBeLessThan(1000);
    }));

  it('retries at least every 1.6 s, however long it was cut off and whatever the time of day', async () => {
    const warnings = await scripted({}, async (world, a, b, c) => {
      await Promise.all([b.crash(forEver), c.crash(forEver)]);
      const adding = update(a, add);
      expect(await isPending(world, adding, 50_000)).toBe(true);
      expect(await a.call(({ node }) => node.inspect())).toMatchObject([
        { status: 'waiting', waitsFor: ['x'] },
      ]);
      a.fault('clockJump', { size: -86_400_000 });
      b.restart();
      expect(await isPending(world, adding, 3500)).toBe(false);
    });
    expect(warnings).toContain('a section has waited 5 s to commit to x. It needs a majority');
  });
});

describe('a replica that is cut off', () => {
  it('commits no stale read', () =>
    scripted({}, async (world, a, b, c) => {
      await read(a);
      world.partition([a], [b, c], { milliseconds: 3000 });
      await update(b, add);
      expect(await read(a)).toBe(1);
    }));

  it('does not fail on a stale read, but does on a current one', () =>
    scripted({}, async (world, a, b, c) => {
      world.partition([a], [b, c], { milliseconds: 3000 });
      await update(b, add);
      await update(a, (value) => (expect(value).toBe(1), 2));
      expect(await read(c)).toBe(2);
    }).then(async () => {
      const failing = scripted({}, (_, a) => update(a, (value) => (expect(value).toBe(1), 2)));
      await expect(failing).rejects.toThrow('AUpdate.update');
    }));

  it('catches up while it only waits, even if the writer has died', () =>
    scripted({}, async (world, a, b, c) => {
      await c.crash(forEver);
      await update(a, add);
      await world.sleep(10);
      await a.crash(forEver);
      world.partition([c], [b], { milliseconds: 20_000 });
      c.restart();
      await update(c, (value) => (value === 1 ? value : undefined));
    }));
});

describe('after a restart', () => {
  it('of all replicas, their disks have the value', () =>
    scripted({}, async (_, a, b, c) => {
      await update(a, add);
      await Promise.all([a.crash(forEver), b.crash(), c.crash()]);
      expect(await read(c)).toBe(1);
    }));

  it('of one replica after another, those without disks keep the value', () =>
    scripted({ hasDisk: false }, async (world, a, b, c) => {
      for (const replica of [a, b, c]) {
        await update(replica, add);
        await replica.crash({ milliseconds: 10 });
        await world.sleep(2000);
      }
      await a.crash(forEver);
      expect(await read(b)).toBe(3);
    }));

  it('a replica that has lost its votes does not count towards a majority', () =>
    scripted({}, async (world, a, b, c) => {
      await c.crash(forEver);
      await update(a, add);
      await a.crash(forEver);
      await b.crash({ erase: true, milliseconds: 10 });
      c.restart();
      const reading = read(c);
      expect(await isPending(world, reading, 10_000)).toBe(true);
      a.restart();
      expect(await reading).toBe(1);
    }));

  it('of a majority without disks, the two histories are reported and kept apart', async () => {
    const warnings = await scripted({ hasDisk: false }, async (world, a, b, c) => {
      await update(a, () => 7);
      a.fault('pause', { milliseconds: 5000 });
      await Promise.all([b.crash({ milliseconds: 100 }), c.crash({ milliseconds: 100 })]);
      await update(b, add);
      await world.sleep(10_000);
      expect([await valueAt(a), await read(c)]).toEqual([7, 1]);
    });
    expect(warnings).toMatch(/replica \d has another history of x/u);
  });
});

describe('closing', () => {
  const close = (replica: Replica) => replica.call(({ node }) => node.close());

  it('takes no time while a majority stays', () =>
    scripted({}, async (world, a, b) => {
      expect(await isPending(world, close(a), 50)).toBe(false);
      await update(b, add);
    }));

  it('waits for a slower node, also through a partition', async () => {
    const warnings = await scripted({}, async (world, a, b, c) => {
      world.partition([c], [a, b], { milliseconds: 1000 });
      const closed = Promise.all([a, b].map((fast) => update(fast, add).then(() => close(fast))));
      await world.sleep(2000);
      await update(c, add);
      expect(await valueAt(c)).toBe(3);
      await Promise.all([closed, close(c)]);
    });
    expect(warnings).toBe('');
  });

  it('gives up on silent replicas after lingerMilliseconds, and says so', async () => {
    const warnings = await scripted({ lingerMilliseconds: 700 }, async (world, a, b) => {
      await update(a, add);
      await b.crash(forEver);
      const closed = close(a);
      expect([await isPending(world, closed, 650), await isPending(world, closed, 2000)]).toEqual([
        true,
        false,
      ]);
    });
    expect(warnings).toContain('x has closed after 700 ms');
  });

  it('without a majority ends a section that was not proposed, and reports one that was', async () => {
    const closeWhileAdding = (author: 0 | 1) =>
      scripted({ lingerMilliseconds: 0 }, async (world, ...replicas) => {
        const [a, b, c] = replicas;
        await read(replicas[author]);
        await world.sleep(50);
        world.partition([a], [b, c], forEver);
        const adding = update(a, add);
        await world.sleep(50);
        await Promise.all([adding, close(a)]);
      });
    await closeWhileAdding(1);
    await expect(closeWhileAdding(0)).rejects.toThrow('its write to x may still take effect');
  });
});

/** Callers on every node add and read. */
function callers(
  setup: Setup,
  beforeCall?: (world: World, servers: readonly SimulatedNode[]) => Promise<void>,
) {
  const { count = 3, hasDisk = true } = setup;
  return async (world: World): Promise<void> => {
    const serve = async (self: number) => {
      const { node, x } = await openReplica(self, setup);
      const api = node.endpoint<string, number>();
      void node.run(newAServer, { durable: hasDisk && self % 2 === 1, params: { api, number: x } });
      return api;
    };
    const faults = hasDisk ? {} : ({ faults: ['delay', 'loss', 'partition', 'pause'] } as const);
    const servers = Array.from({ length: count }, (_, index) =>
      world.start(`n${index + 1}`, () => serve(index + 1), faults),
    );
    const history = new History<string, number>();
    for (let round = 0; round < 2; round += 1) {
      await beforeCall?.(world, servers);
      await Promise.all(
        servers.map(async (server) => {
          for (let call = 0; call < 3; call += 1) {
            const request = world.random() < 0.6 ? 'add' : 'read';
            await history
              .record(request, () => server.call((api) => api.call(request)))
              .catch(() => undefined);
            await world.sleep(30 * world.random() ** 3);
          }
        }),
      );
    }
    for (const server of servers) await history.record('read', () => server.retry((api) => api.call('read')));
    history.assertLinearizable({
      initial: 0,
      step: (sum, request) => (request === 'add' ? [sum + 1, sum + 1] : [sum, sum]),
    });
  };
}

const register: SimulationOptions = { spec: pathOf('register'), seeds };

describe('sections are linearizable under random faults', limit, () => {
  it.each([3, 5])('on %i nodes with disks', (count) => simulate(register, callers({ count })));

  it('on nodes without disks, one of which restarts', () =>
    simulate(
      register,
      callers({ hasDisk: false }, async (world, [first]) => {
        // Once every node has answered a call, all know each other's lives.
        if (world.nowMilliseconds > 0) await first?.crash();
      }),
    ));

  it("in a counter in PGo's style, whose nodes close when they have finished", () =>
    simulate(
      { spec: pathOf('shcounter'), seeds, faults: ['delay', 'loss', 'partition', 'pause'] },
      async (world) => {
        const count = async (self: number) => {
          const { node, x } = await openReplica(self, {
            count: 4,
            hasDisk: false,
            lingerMilliseconds: 45_000,
          });
          await node.run(newANode, { constants: { NUM_NODES: 4 }, params: { cntr: x } });
          await node.close();
          return x.value;
        };
        const nodes = [1, 2, 3, 4].map((self) => world.start(`n${self}`, () => count(self)));
        expect(await Promise.all(nodes.map((node) => node.result()))).toEqual([4, 4, 4, 4]);
      },
    ));
});

describe('the limits show:', () => {
  it('the simulation finds a disk that forgets its votes', async () => {
    const options = { ...register, seeds: 1, faults: ['delay'] } as const;
    const failure = await failureOf(options, async (world) => {
      const serve = async (self: number) => {
        const { node, x } = await openReplica(self, {});
        const api = node.endpoint();
        void node.run(newAServer, { params: { api, number: x } });
        return api;
      };
      const servers = [1, 2, 3].map((self) => world.start(`n${self}`, () => serve(self), { faults: [] }));
      await world.sleep(1000);
      for (const server of servers) server.fault('forgetfulDisk', { milliseconds: 500 });
      await servers[0]?.call((api) => api.call('add'));
      await world.sleep(1000);
      await servers[0]?.retry((api) => api.call('read'));
    });
    expect(failure.message).toContain('AServer.number is 1 in the');
  });

  it('the checker finds that a crash can repeat the section of a durable archetype', async () => {
    const report = await check({
      spec: pathOf('register'),
      constants: ['Nodes = {1}'],
      invariants: ['shared <= calls[1]'],
      deadlock: false,
      restarts: 1,
      durable: ['AServer'],
    });
    expect(report.result).toBe('invariant');
  });
});
