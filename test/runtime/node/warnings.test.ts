/** A program warns of the losses that would otherwise be silent. */
import { describe, expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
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
