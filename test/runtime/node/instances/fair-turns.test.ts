/** An instance that leaves memory in each round takes its fair branches in the same order as one that stays. */
import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { turnsIn } from '../../../../runtime/kernel/durable-state/stored-turns.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import { lasting } from './shop.ts';

const periodMilliseconds = 5000;

/** The fair step is the last one before the instance leaves memory, so its own commit must store the turns. */
async function compiled(branches: readonly string[]) {
  const text = String.raw`---- MODULE rounds ----
    EXTENDS Naturals
    (* --mpcal rounds {
      archetype ARounds(ref clock, ref isCancelled, ref out) variables due = 0; {
        wait: await clock >= due;
        \* @fair
        act: either ${branches.map((branch) => `{ ${branch} }`).join(' or ')};
      }
      procedure Answer(ref api) {
        answer: while (TRUE) with (asked = api) {
          \* @fair
          either { api := [id |-> asked.id, reply |-> "east"] } or { api := [id |-> asked.id, reply |-> "west"] }
        };
        return;
      }
      archetype ADesk(ref api) { open: call Answer(ref api) }
      archetype ARouter(ref api) {
        route: while (TRUE) with (request = api) {
          \* @fair
          either { api := [id |-> request.id, reply |-> "east"] } or { api := [id |-> request.id, reply |-> "west"] }
        }
      }
    } *)
    ====`;
  return (await loadCompiled('rounds', text)) as {
    readonly ARounds: rt.MPCalArchetype;
  } & Record<
    'newADesk' | 'newARounds' | 'newARouter',
    (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext
  >;
}

const output = (name: string): string => `out := "${name}"; due := due + ${periodMilliseconds}; goto wait`;
const three = await compiled(['a', 'b', 'c'].map(output));

/** Each call of `open` starts a node on the same data. */
function setUp() {
  const storage = lasting();
  const clock = new ManualClock();
  const isCancelled = rt.newLocalSharedVariable(false);
  const outputs: unknown[] = [];
  const counts = { stays: 0 };
  const open = async ({ newARounds }: typeof three, options: object = {}) => {
    const node = await testNode({ storage, environment: { ...rt.nodeEnvironment(), clock } });
    const params = () => {
      counts.stays += 1;
      const out = rt.newOutputChannel({ consumer: (value) => void outputs.push(value) });
      return { clock: node.clock, isCancelled, out };
    };
    return { node, rounds: await node.instances('rounds', newARounds, { params, ...options }) };
  };
  const pass = async (roundCount: number): Promise<void> => {
    await settle();
    for (let passed = 0; passed < roundCount * periodMilliseconds; passed += 500) {
      clock.advance(500);
      await settle();
    }
  };
  return { clock, storage, counts, outputs, open, pass };
}

describe('an instance that leaves memory in each round', () => {
  it('takes its branches in strict turns', async () => {
    const { counts, outputs, open, pass } = setUp();
    await (await open(three)).rounds.start('x', {});
    await pass(8);
    expect(outputs.join('')).toBe('abcabcabc');
    expect(counts.stays).toBe(9);
  });

  it('goes on with them after a restart', async () => {
    const { outputs, open, pass } = setUp();
    const { node, rounds } = await open(three);
    await rounds.start('x', {});
    await pass(1);
    await node.close();
    await open(three);
    await pass(2);
    expect(outputs.join('')).toBe('abca');
  });

  it('takes a branch that has waited all along as soon as it can', async () => {
    const spec = await compiled([
      'await isCancelled',
      output('bill'),
      'isCancelled := TRUE; ' + output('cancel'),
    ]);
    const { outputs, open, pass } = setUp();
    const { rounds } = await open(spec);
    await rounds.start('x', {});
    await pass(5);
    expect(outputs).toEqual(['bill', 'cancel']);
    expect(await rounds.get('x')).toMatchObject({ status: 'finished' });
  });

  it('begins with the first branch if a new spec has another number of them', async () => {
    const { outputs, open, pass } = setUp();
    const { node, rounds } = await open(three);
    await rounds.start('x', {});
    await pass(1);
    await node.close();
    await open(await compiled(['y', 'z'].map(output)), { version: 2, migrate: (state: unknown) => state });
    await pass(3);
    expect(outputs.join('')).toBe('abyzy');
  });
});

describe('an instance whose fair step only answers a call', () => {
  async function openRouters({ clock, storage }: ReturnType<typeof setUp>, factory = three.newARouter) {
    const node = await testNode({ storage, environment: { ...rt.nodeEnvironment(), clock } });
    const routers = await node.instances('routers', factory, { params: () => ({ api: rt.newEndpoint() }) });
    await routers.start('x', {});
    return { node, routers, ask: () => routers.call('x', 'api', 0) };
  }

  it.each([
    ['an archetype', three.newARouter],
    ['a procedure', three.newADesk],
  ])('keeps the turns of %s while it is out of memory', async (_, factory) => {
    const world = setUp();
    const { node, ask } = await openRouters(world, factory);
    const answers: unknown[] = [];
    for (let round = 0; round < 4; round += 1) {
      answers.push(await ask());
      await world.pass(1);
      expect(node.inspect()).toEqual([]);
    }
    expect(answers).toEqual(['east', 'west', 'east', 'west']);
  });

  it('keeps them if its node closes', async () => {
    const world = setUp();
    const { node, ask } = await openRouters(world);
    expect(await ask()).toBe('east');
    await node.close();
    expect(await (await openRouters(world)).ask()).toBe('west');
  });

  it('writes them only when it leaves, and that is no change of its state', async () => {
    const world = setUp();
    const { routers, ask } = await openRouters(world);
    await world.pass(1);
    const before = await routers.get('x');
    const write = vi.spyOn(world.storage, 'write');
    for (let call = 0; call < 5; call += 1) await ask();
    expect(write).not.toHaveBeenCalled();
    await world.pass(1);
    expect(write).toHaveBeenCalledOnce();
    expect(await routers.get('x')).toEqual(before);
    // Two more calls restore the order that is stored.
    await ask();
    await ask();
    await world.pass(1);
    expect(write).toHaveBeenCalledOnce();
  });
});

it.each([
  ['are of a label that the spec lacks', [['ARounds.gone', 0, [1, 0]]]],
  ['name a branch twice', [['ARounds.act', 0, [1, 1]]]],
  ['name a branch that does not exist', [['ARounds.act', 0, [2, 0]]]],
  ['have another form', ['ARounds.act']],
])('stored turns are left out if they %s', (_, turns) => {
  const stored = rt.toValue([...turns, ['ARounds.act', 1, [1, 0]]]);
  expect(turnsIn(stored, three.ARounds.jumpTable)).toEqual([{ label: 1, site: 1, branches: [1, 0] }]);
});
