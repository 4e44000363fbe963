/** A program warns of the losses that would otherwise be silent. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { integer } from '../../../runtime/schema/builders.ts';
import { CheckedType } from '../../../runtime/schema/checked-type.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { eventually } from '../../waiting.ts';
import { Shared } from '../kernel/archetypes.ts';
import { testNode } from './fixtures.ts';

const text = String.raw`---- MODULE bank ----
EXTENDS Integers, Resources
(* --mpcal bank {
  procedure Open(ref accounts[_]) { open: accounts["eve"] := 0; return }
  archetype ABook() variables balance = [ada |-> 0], _start = [balance EXCEPT !.cy = 1], left = 3; {
    book: while (left > 0) { balance["bob"] := left; left := left - 1 };
    more: call Open(ref balance[_]);
  }
  archetype APay(ref from, ref to, ref fee, ref log[_]) {
    debit: from := from - fee;
    credit: to := to + 1; log[self] := TRUE;
  }
  variables savings = 10, rent = 0, cost = 1, paid = [id \in {2} |-> FALSE];
  process (Book = 1) == instance ABook();
  process (Pay = 2) == instance APay(ref savings, ref rent, ref cost, ref paid[_]) mapping rent via Persistent;
} *)
====`;
type Factory = (bindings: object, ...configs: rt.MPCalContextConfig[]) => rt.MPCalContext;
const { newABook, newAPay } = (await loadCompiled('bank', text)) as Record<'newABook' | 'newAPay', Factory>;

function messagesOf(warnings: readonly Error[], code: string): string[] {
  return warnings.filter((one) => 'code' in one && one.code === code).map(({ message }) => message);
}

describe('a write to a missing key', () => {
  const expected = [
    expect.stringMatching(/^bank\.tla:5:\d+: the update has no effect at "cy"/u),
    expect.stringMatching(/^bank\.tla:6:\d+: the update has no effect at "bob"/u),
    expect.stringMatching(/^bank\.tla:4 \(Open\.open\): the update has no effect at "eve"/u),
  ];

  it('a write to a missing key warns once for each place', async () => {
    const [node, idle] = await Promise.all([testNode(), testNode()]);
    await node.run(newABook, {} as never);
    await node.run(newABook, {} as never);
    expect(messagesOf(node.warnings, 'EVALUATION_WARNING')).toEqual(expected);
    expect(idle.warnings).toEqual([]);
  });

  it('a context without a node warns its environment', async () => {
    const warnings: Error[] = [];
    const scheduler = new rt.Scheduler({ ...rt.nodeEnvironment(), warn: (one) => warnings.push(one) });
    await newABook({ self: 1 }, rt.withScheduler(scheduler)).run();
    expect(messagesOf(warnings, 'EVALUATION_WARNING')).toEqual(expected);
  });

  it("the host's hook replaces the environment", async () => {
    const heard: string[] = [];
    rt.setWarningHook((message) => heard.push(message));
    onTestFinished(() => rt.setWarningHook(undefined));
    const node = await testNode();
    await node.run(newABook, {} as never);
    expect(heard).toHaveLength(5);
    expect(node.warnings).toEqual([]);
  });
});

describe('a variable that a durable archetype changes in memory', () => {
  const nodeWithDisk = (): ReturnType<typeof testNode> =>
    testNode({ self: 2, storage: rt.newMemoryStorage(), strict: true });
  const namesIn = ({ warnings }: { readonly warnings: Error[] }): unknown[] =>
    messagesOf(warnings, 'VARIABLE_NOT_DURABLE').map((message) => /changes (\w+),/u.exec(message)?.[1]);

  it('a strict node warns once of each variable, and runs', async () => {
    const node = await nodeWithDisk();
    await node.run(newAPay, { durable: true } as never);
    await node.run(newAPay, { durable: { name: 'second' } } as never);
    expect(namesIn(node)).toEqual(['savings', 'paid']);
    expect(node.warnings[0]?.message).toMatch(/^bank\.tla:15: APay .* macros: \{ savings: Persistent \}/u);
  });

  it('a variable of the host counts too, unless it is stored or waived', async () => {
    const node = await nodeWithDisk();
    const log = rt.newLocalSharedVariable(new Map([[2, false]]));
    await node.run(newAPay, { durable: true, params: { log }, waive: ['from'] } as never);
    expect(namesIn(node)).toEqual(['paid']);
    const other = await nodeWithDisk();
    const from = await other.persistent('savings', 10);
    await other.run(newAPay, { durable: true, params: { from }, waive: ['log'] } as never);
    expect(other.warnings).toEqual([]);
  });

  it("a resource of the host's own gets no warning, since it may have a disk of its own", async () => {
    const node = await nodeWithDisk();
    await node.run(newAPay, { durable: true, params: { from: new Shared(10) } } as never);
    expect(namesIn(node)).toEqual(['paid']);
  });

  it('an archetype that is not durable gets no warning', async () => {
    const node = await nodeWithDisk();
    await node.run(newAPay, {} as never);
    expect(node.warnings).toEqual([]);
  });

  it('instances warn once together', async () => {
    const node = await nodeWithDisk();
    const shared = {
      from: rt.newLocalSharedVariable(10),
      to: await node.persistent('rent', 0),
      fee: rt.newLocalSharedVariable(1),
      log: await node.persistent('paid', { a: false, b: false }),
    };
    const payments = (await node.instances('pay', newAPay, {
      params: () => shared,
    } as never)) as rt.Instances;
    await Promise.all(['a', 'b'].map((id) => payments.start(id)));
    await eventually(() => shared.to.value === 2);
    expect(namesIn(node)).toEqual(['savings']);
  });
});

it.each([
  ['[_]', 'sold["tea"] := sold["tea"] + 1'],
  ['', 'sold := [sold EXCEPT !["tea"] = @ + 1]'],
])(
  'a node warns once if a stored variable lacks a key of its initial value: sold%s, %s',
  async (index, sale) => {
    const { newAShop } = (await loadCompiled(
      'shop',
      String.raw`---- MODULE shop ----
EXTENDS Integers, Resources
CONSTANT Items
(* --mpcal shop {
  archetype AShop(ref sold${index}, ref due) { sell: ${sale}; due := [cake |-> 1] }
  variables counts = [i \in Items |-> 0], orders = [tea |-> 1];
  process (Shop = 1) == instance AShop(ref counts${index}, ref orders)
    mapping counts${index} via Persistent mapping orders via Persistent;
} *)
====`,
    )) as Record<'newAShop', Factory>;
    let storage = rt.newMemoryStorage();
    const warningsWith = async (...items: string[]): Promise<string[]> => {
      const node = await testNode({ storage: (storage = storage.crash()) });
      for (let run = 0; run < 2; run += 1)
        await node.run(newAShop, { constants: { Items: new Set(items) } } as never);
      await node.close();
      return messagesOf(node.warnings, 'STORED_STATE_DIFFERS');
    };
    expect(await warningsWith('tea', 'cake')).toEqual([]);
    expect(await warningsWith('tea')).toEqual([]);
    expect(await warningsWith('tea', 'milk')).toEqual([expect.stringContaining('counts["milk"] is missing')]);
  },
);

describe('a stored table that lacks a key of its initial value', () => {
  /** Runs the shop once for each list of items, on one storage. Returns the warnings of the last run. */
  async function warningsOf(
    algorithm: string,
    lives: readonly (readonly string[])[],
    start: (node: rt.SystemNode, newAShop: Factory, items: ReadonlySet<string>) => Promise<unknown>,
  ): Promise<string[]> {
    const { newAShop } = (await loadCompiled(
      'shop',
      String.raw`---- MODULE shop ----
EXTENDS Integers, TLC, Resources
CONSTANTS Items, Stocked(_)
Nothing == [i \in Items |-> 0]
Alias == Nothing
Zero[i \in Items] == 0
(* --mpcal shop {
  ${algorithm}
} *)
====`,
    )) as Record<'newAShop', Factory>;
    let storage = rt.newMemoryStorage();
    let warnings: string[] = [];
    for (const items of lives) {
      const node = await testNode({ self: 1, listen: '127.0.0.1:0', storage: (storage = storage.crash()) });
      await start(node, newAShop, new Set(items));
      await node.close();
      warnings = messagesOf(node.warnings, 'STORED_STATE_DIFFERS');
    }
    return warnings;
  }
  const gainingMilk = [['tea'], ['tea', 'milk']];
  const ofMilk = [expect.stringContaining('counts["milk"] is missing')];

  const localShop = (initial: string, step = 'skip'): string =>
    `archetype AShop(items) variables counts = ${initial}; { sell: counts["tea"] := 1; other: ${step} }
     process (Shop = 1) == instance AShop(Items);`;
  const runDurably: Parameters<typeof warningsOf>[2] = (node, newAShop, Items) =>
    node.run(newAShop, { durable: true, constants: { Items }, params: { items: Items } } as never);

  it.each([
    String.raw`[i \in Items |-> 0]`,
    'Alias',
    'Zero',
    String.raw`[i \in items |-> RandomElement({0})]`,
  ])('gets a warning if it is a variable of a durable archetype that begins as %s', async (initial) => {
    expect(await warningsOf(localShop(initial), gainingMilk, runDurably)).toEqual(ofMilk);
    expect(await warningsOf(localShop(initial), gainingMilk.toReversed(), runDurably)).toEqual([]);
  });

  it.each([
    ['only read', 'assert counts["tea"] = 0'],
    ['passed to a procedure with [_]', 'call Sell(ref counts[_])'],
  ])('gets a warning if it is %s', async (_name, step) => {
    const shop = `procedure Sell(ref sold[_]) { sell: sold["tea"] := 1; return }
      archetype AShop(items) variables counts = Nothing; { open: ${step} }
      process (Shop = 1) == instance AShop(Items);`;
    expect(await warningsOf(shop, gainingMilk, runDurably)).toEqual(ofMilk);
  });

  it.each([
    ['a step has removed the key', 'Nothing', String.raw`counts := [i \in {"tea"} |-> 0]`],
    ['a step has changed the parameter', String.raw`[i \in items |-> 0]`, 'items := {"cake"}'],
  ])('gets no warning if %s', async (_name, initial, step) => {
    const unchanged = [
      ['tea', 'milk'],
      ['tea', 'milk'],
    ];
    expect(await warningsOf(localShop(initial, step), unchanged, runDurably)).toEqual([]);
  });

  it("does not call the host's operator for the keys when it resumes", async () => {
    let calls = 0;
    const Stocked = (): readonly string[] => {
      calls += 1;
      return ['tea'];
    };
    const shop = localShop(String.raw`[i \in {Stocked(1)[1]} |-> 0]`);
    await warningsOf(shop, gainingMilk, (node, newAShop, items) =>
      node.run(newAShop, { durable: true, constants: { Stocked }, params: { items } } as never),
    );
    expect(calls).toBe(1);
  });

  it.each([
    ['[_]', 'sold["tea"] := 1'],
    ['', 'sold := [sold EXCEPT !["tea"] = 1]'],
  ])('gets a warning if it is a replica: sold%s', async (index, sale) => {
    const shop = `archetype AShop(ref sold${index}) { sell: ${sale} }
      variables counts = Nothing;
      process (Shop = 1) == instance AShop(ref counts${index}) mapping counts${index} via Replicated;`;
    const run: Parameters<typeof warningsOf>[2] = (node, newAShop, Items) =>
      node.run(newAShop, { constants: { Items } } as never);
    expect(await warningsOf(shop, gainingMilk, run)).toEqual(ofMilk);
    expect(await warningsOf(shop, gainingMilk.toReversed(), run)).toEqual([]);
  });
});

const table = String.raw`[k \in {"a", "b"} |-> -1]`;

it.each([
  ['', 'Persistent', '0', 'used := 3', 'used'],
  ['[_]', 'Persistent', table, 'used["a"] := 3', 'used["a"]'],
  ['[_]', 'Replicated', table, 'used["a"] := 3', 'used["a"]'],
])(
  'a node warns if a stored value breaks the type of used%s via %s',
  async (index, macro, initial, step, place) => {
    const { newARoom } = (await loadCompiled(
      'room',
      String.raw`---- MODULE room ----
EXTENDS Integers, Resources
CONSTANT Most
(* --mpcal room {
  \* @reads ARoom.used: 0..1
  \* @writes ARoom.used: 0..Most
  archetype ARoom(ref used${index}) { enter: ${step} }
  variables used = ${initial};
  process (Room = 1) == instance ARoom(ref used${index}) mapping used${index} via ${macro};
} *)
====`,
    )) as Record<'newARoom', Factory>;
    let storage = rt.newMemoryStorage();
    const warningsWith = async (constants: object): Promise<string[]> => {
      const node = await testNode({ self: 1, listen: '127.0.0.1:0', storage: (storage = storage.crash()) });
      await node.run(newARoom, { constants } as never);
      await node.close();
      return messagesOf(node.warnings, 'STORED_STATE_DIFFERS');
    };
    expect(await warningsWith({ Most: 3 })).toEqual([]);
    expect(await warningsWith({ Most: 3 })).toEqual([]);
    expect(await warningsWith({ Most: 2 })).toEqual([expect.stringContaining(`  - ${place}: `)]);
    // Released hosts need not give a constant that only this type has.
    expect(await warningsWith({})).toEqual([]);
  },
);

describe('a stored table that several processes share', () => {
  const rooms = String.raw`---- MODULE rooms ----
EXTENDS Integers, Resources
CONSTANTS Rooms, Most
(* --mpcal rooms {
  \* @values AGuest.used: 0..Most
  archetype AGuest(ref used[_]) { enter: with (room \in Rooms) used[room] := Most }
  variables used = [room \in Rooms |-> 0];
  process (Guest \in 1..9) == instance AGuest(ref used[_]) mapping used[_] via Persistent;
} *)
====`;

  /** Stores 3 for the room "a". Then restarts the node, and runs a guest with each of the constants. */
  async function warningsAfterRestart(...starts: readonly object[]): Promise<string[]> {
    const { newAGuest } = (await loadCompiled('rooms', rooms)) as Record<'newAGuest', Factory>;
    const params = { used: { onOneNode: true } };
    const storage = rt.newMemoryStorage();
    const earlier = await testNode({ storage });
    await earlier.run(newAGuest, { self: 1, params, constants: { Rooms: new Set(['a']), Most: 3 } } as never);
    await earlier.close();
    const node = await testNode({ storage: storage.crash() });
    for (const [place, constants] of starts.entries())
      await node.run(newAGuest, { self: place + 1, params, constants } as never);
    await node.close();
    return messagesOf(node.warnings, 'STORED_STATE_DIFFERS');
  }

  it('gets both warnings if it lacks a key and breaks its type', async () => {
    const warnings = await warningsAfterRestart({ Rooms: new Set(['a', 'b']), Most: 2 });
    expect(warnings).toEqual([
      expect.stringContaining('used["b"] is missing'),
      expect.stringContaining('does not have the type of AGuest.used'),
    ]);
  });

  it('is tested again for a process with other constants', async () => {
    const Rooms = new Set(['a']);
    expect(await warningsAfterRestart({ Rooms, Most: 3 }, { Rooms, Most: 2 })).toHaveLength(1);
  });

  it('is tested against its type only once, since that takes time for each element', async () => {
    const accepts = vi.spyOn(CheckedType.prototype, 'accepts');
    onTestFinished(() => accepts.mockRestore());
    const constants = { Rooms: new Set(['a']), Most: 3 };
    expect(await warningsAfterRestart(constants, constants, constants)).toEqual([]);
    expect(accepts.mock.calls.filter(([value]) => value === 3)).toHaveLength(1);
  });
});

it('a stored variable refuses the schema of another library', async () => {
  const node = await testNode({ self: 1, listen: '127.0.0.1:0', storage: rt.newMemoryStorage() });
  const schema = { parse: Number } as never;
  const refusal = /schema: expected a schema that a compiled spec exports/u;
  await expect(node.persistent('a', 0, { schema })).rejects.toThrow(refusal);
  await expect(node.replicated('b', 0, { replicas: [1], schema })).rejects.toThrow(refusal);
});

it("a node warns that a variable's migrate needs a schema", async () => {
  const node = await testNode({ storage: rt.newMemoryStorage() });
  await node.persistent('typed', 0, { migrate: Number, schema: integer });
  await node.persistent('untyped', 0, { migrate: Number });
  expect(messagesOf(node.warnings, 'RESOURCE_BAD_OPTION')).toEqual([
    expect.stringContaining('untyped never runs'),
  ]);
});

it('a stored table resumes although its initial value can no longer be listed', async () => {
  const { newACount } = (await loadCompiled(
    'count',
    String.raw`---- MODULE count ----
EXTENDS Integers, Resources
CONSTANT IsOpen
(* --mpcal count {
  archetype ACount(ref seen) { add: seen := [seen EXCEPT ![1] = @ + 1] }
  variables counts = [i \in IF IsOpen THEN Nat ELSE {1, 5} |-> 0];
  process (Count = 1) == instance ACount(ref counts) mapping counts via Persistent;
} *)
====`,
  )) as Record<'newACount', Factory>;
  let storage = rt.newMemoryStorage();
  for (const IsOpen of [false, true]) {
    const node = await testNode({ storage: (storage = storage.crash()) });
    await node.run(newACount, { constants: { IsOpen } } as never);
    await node.close();
    expect(node.warnings).toEqual([]);
  }
});

it.each(['tcpMailboxes', 'relaxedMailboxes'] as const)(
  '%s takes options in the place of a schema, and says so',
  async (method) => {
    const node = await testNode({ self: 1, listen: '127.0.0.1:0' });
    const mailboxes = node[method]({ local: [7] } as never);
    expect(mailboxes.localMailbox(7)).toBeDefined();
    expect(messagesOf(node.warnings, 'RESOURCE_BAD_OPTION')).toEqual([
      expect.stringContaining(`Write node.${method}(undefined, options).`),
    ]);
  },
);
