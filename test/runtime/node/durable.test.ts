import { describe, expect, it } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import * as rt from '../../../runtime/index.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';
import { outputTo, settle, spec, specText, testNode } from './fixtures.ts';
import type { Factories, Factory } from './fixtures.ts';

/** A gate that lets `count` sections pass. */
function gateFor(count: number): rt.Resource {
  const gate = rt.newInputChannel();
  for (let passed = 0; passed < count; passed += 1) gate.push(true);
  return gate;
}

/** Runs a life of a node until nothing more happens, and returns the disk as a crash leaves it. */
async function life(
  storage: rt.MemoryStorage,
  host: (node: rt.SystemNode) => Promise<unknown>,
): Promise<rt.MemoryStorage> {
  const node = await testNode({ storage });
  const running = host(node);
  await Promise.race([running.then(settle), settle()]);
  return storage.crash();
}

describe('a durable archetype', () => {
  const pay = async (node: rt.SystemNode, passes: number, durable: boolean): Promise<rt.Value[]> => {
    const a = await node.persistent('a', 10);
    const b = await node.persistent('b', 0);
    await node.run(spec.newAPay, { durable, params: { a, b, gate: gateFor(passes) } });
    return [a.value, b.value];
  };

  it.each([0, 1, 2])('pays once if it crashes after %i sections', async (passes) => {
    const storage = await life(rt.newMemoryStorage(), (node) => pay(node, passes, true));
    expect(await pay(await testNode({ storage }), 2, true)).toEqual([9, 1]);
  });

  it('names the label and the variable whose value cannot be stored', async () => {
    const text = edited(specText, 'count := count + step;', 'count := [n \\in Nat |-> n + 1];');
    const { newACounter } = (await loadCompiled('fixtures', text)) as Factories;
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const api = Object.assign(rt.newInputChannel(), { writeValue: () => true });
    api.push({ id: 1, request: 'add' });
    await expect(node.run(newACounter, { durable: true, params: { api, step: 1, left: 1 } })).rejects.toThrow(
      'ACounter.serve of process 1 failed: the variable count cannot be stored',
    );
  });

  it('differs from a volatile one, which debits twice', async () => {
    const storage = await life(rt.newMemoryStorage(), (node) => pay(node, 1, false));
    expect(await pay(await testNode({ storage }), 2, false)).toEqual([8, 1]);
  });

  it('loses its label together with the changes of the same batch', async () => {
    const disk = rt.newMemoryStorage();
    disk.holdSyncs();
    const node = await rt.openNode({ self: 1, storage: disk });
    void pay(node, 1, true);
    await settle();
    expect(disk.heldBatches).toBe(1);
    expect(await pay(await testNode({ storage: disk.crash() }), 2, true)).toEqual([9, 1]);
  });

  it('resumes inside procedures, with references to locals and after a tail call', async () => {
    const printed: rt.Plain[] = [];
    const labels: unknown[] = [];
    let storage = rt.newMemoryStorage();
    for (let lives = 0; lives < 5; lives += 1) {
      storage = await life(storage, (node) => {
        void settle().then(() => labels.push(node.inspect()[0]?.label));
        return node.run(spec.newANested, {
          durable: true,
          params: { gate: gateFor(1), out: outputTo(printed) },
        });
      });
    }
    await settle();
    expect(printed).toEqual([101, 11]);
    expect(labels).toEqual(['Report.bump', 'Report.report', 'ANested.finish', undefined, undefined]);
  });

  it('takes a new binding of a value parameter, unless it has changed that parameter', async () => {
    const count = async (storage: rt.MemoryStorage, step: number): Promise<rt.Plain> => {
      const node = await testNode({ storage });
      const api = node.endpoint();
      void node.run(spec.newACounter, { durable: true, params: { api, step, left: 100 * step } });
      return api.call('add');
    };
    const storage = rt.newMemoryStorage();
    expect(await count(storage, 1)).toEqual({ count: 1, left: 99 });
    expect(await count(storage.crash(), 5)).toEqual({ count: 6, left: 98 });
  });

  it('does not store a value parameter that it has assigned an equal value', async () => {
    const text = `---- MODULE fees ----
      (* --mpcal fees { archetype AFee(options) { fill: options := [fee |-> options.fee]; keep: await FALSE; } } *)
      ====`;
    const { newAFee } = (await loadCompiled('fees', text)) as Record<'newAFee', Factory>;
    const feeIn = async (storage: rt.MemoryStorage, fee: number): Promise<unknown> => {
      const node = await testNode({ storage });
      void node.run(newAFee, { durable: true, params: { options: { fee } } });
      await settle().then(settle);
      return node.inspect()[0]?.variables['options'];
    };
    const storage = rt.newMemoryStorage();
    expect([await feeIn(storage, 3), await feeIn(storage.crash(), 4)]).toEqual([{ fee: 3 }, { fee: 4 }]);
  });

  it('answers after the sync, and writes nothing for a section that changes nothing', async () => {
    const storage = rt.newMemoryStorage();
    // On a slow machine, a slice of the usual length may end between the calls, and so may its batch.
    const node = await testNode({ storage, scheduler: { sliceMilliseconds: 10_000 } });
    const api = node.endpoint();
    void node.run(spec.newACounter, { durable: true, params: { api, step: 1, left: 9 } });
    storage.holdSyncs();
    const calls = Promise.all([api.call('add'), api.call('add'), api.call('look')]);
    await settle();
    expect(api.pending).toBe(3);
    storage.releaseSyncs();
    await calls;
    await api.call('look');
    expect(storage.syncedBatches).toBe(1);
  });

  it('never answers a new caller with the id of an old one', async () => {
    // The archetype answers a call only after it has read the next one.
    const lagging = edited(
      edited(
        specText,
        'held := api;\n    answer: await gate;',
        'held := api;\n    answer: await gate; next := api;',
      ),
      'variables held;',
      'variables held, next;',
    );
    const { newASlow } = (await loadCompiled('fixtures', lagging)) as Factories;
    const serve = async (node: rt.SystemNode, request: string, passes: number): Promise<rt.Plain> => {
      const api = node.endpoint();
      void node.run(newASlow, { durable: true, params: { api, gate: gateFor(passes) } });
      return Promise.race([api.call(request).catch(() => 'closed'), settle().then(() => 'unanswered')]);
    };
    const storage = await life(rt.newMemoryStorage(), (node) => serve(node, 'old', 0));
    expect(await serve(await testNode({ storage }), 'new', 1)).toBe('unanswered');
  });

  it('learns that a crash interrupted its task, which does not start again', async () => {
    const results: rt.Plain[] = [];
    let starts = 0;
    const host = (node: rt.SystemNode): Promise<void> => {
      const work = node.task(() => new Promise<never>(() => (starts += 1)));
      return node.run(spec.newACaller, { durable: true, params: { work, out: outputTo(results) } });
    };
    await host(await testNode({ storage: await life(rt.newMemoryStorage(), host) }));
    expect([starts, results]).toEqual([1, [{ ok: false, error: 'interrupted' }]]);
  });

  it('needs storage, and a name of its own', async () => {
    const bindings = { durable: true, params: { api: rt.newEndpoint(), step: 1, left: 1 } };
    await expect(
      (await testNode()).run(spec.newACounter, { ...bindings, params: { api: rt.newEndpoint() } }),
    ).rejects.toThrow('give openNode the option directory');
    const node = await testNode({ storage: rt.newMemoryStorage() });
    const runs = [node.run(spec.newACounter, bindings), node.run(spec.newACounter, bindings)];
    await expect(runs[1]).rejects.toThrow('give each its own name');
    expect(await bindings.params.api.call('add')).toEqual({ count: 1, left: 0 });
  });

  it('works without a node, and its configuration serves one context', async () => {
    const scheduler = new rt.Scheduler(rt.nodeEnvironment());
    const store = new rt.DurableStore(rt.newMemoryStorage(), scheduler);
    const printed: rt.Plain[] = [];
    const bindings = (): Parameters<Factory>[0] => ({
      self: 1,
      params: { gate: gateFor(4), out: outputTo(printed) },
    });
    const state = await rt.withDurableState(store, 'nested');
    const context = spec.newANested(bindings(), state);
    expect(() => spec.newANested(bindings(), state)).toThrow('serves one context');
    await context.run();
    await context.close();
    expect(printed).toEqual([101, 11]);
    await expect(store.storage.entries('')).rejects.toThrow('closed');
  });
});

describe('the state that another spec stored', async () => {
  const changes = [
    ['sum = 10', 'total = 10, extra = 0'],
    ['call Twice(ref sum', 'call Twice(ref total'],
    ['out := sum', 'out := total + extra'],
    ['pass: await', 'wait: await'],
  ] as const;
  const text = changes.reduce((before, [find, replace]) => edited(before, find, replace), specText);
  const changed = (await loadCompiled('fixtures', text)) as Factories;
  const printed: rt.Plain[] = [];
  const nested = (
    node: rt.SystemNode,
    factory: Factory,
    passes: number,
    durable: true | rt.DurableOptions,
  ): Promise<void> =>
    node.run(factory, { durable, params: { gate: gateFor(passes), out: outputTo(printed) } });
  const stored = (): Promise<rt.MemoryStorage> =>
    life(rt.newMemoryStorage(), (node) => nested(node, spec.newANested, 0, true));

  async function refusal(
    factory: Factory,
    durable: true | rt.DurableOptions,
    self = 1,
  ): Promise<rt.StoredStateError> {
    const storage = await stored();
    const before = await storage.entries('');
    const error: unknown = await nested(await testNode({ storage, self }), factory, 4, durable).catch(
      (thrown: unknown) => thrown,
    );
    expect(await storage.crash().entries('')).toEqual(before);
    expect(error).toBeInstanceOf(rt.StoredStateError);
    return error as rt.StoredStateError;
  }

  it('is refused with every difference, and stays as it was', async () => {
    expect((await refusal(changed.newANested, true)).message).toBe(
      [
        'ANested cannot resume from its stored state:',
        '  - it has the variable sum, which ANested lacks',
        '  - it has no value for the variable total of ANested',
        '  - it has no value for the variable extra of ANested',
        '  - it is at the label pass, which Add lacks',
        'Nothing was changed. Convert it with the option migrate, or run the program that stored it.',
      ].join('\n'),
    );
  });

  it('is refused by another process, and by another version', async () => {
    expect((await refusal(spec.newANested, { version: 2 }, 7)).differences).toEqual([
      'it was stored by process 1, but self is 7',
      'it has version 1, but the program has version 2',
    ]);
  });

  const renamed = (state: rt.StoredState): rt.StoredState => ({
    ...state,
    variables: { total: state.variables['sum'] ?? 0, extra: 1000 },
    calls: state.calls.map((call) => ({ ...call, label: call.label === 'pass' ? 'wait' : call.label })),
  });

  it.each<[string, NonNullable<rt.DurableOptions['migrate']>, string]>([
    ['leaves a difference', renamed, 'the parameter total of Twice points to 0.sum, which is gone'],
    ['returns no value', (state) => ({ ...state, variables: { total: 0.5 } }), '.variables.total is 0.5'],
    ['returns no state', () => ({}) as rt.StoredState, 'its result lacks archetype, self, label'],
    ['returns nothing', () => undefined as never, 'its result is undefined'],
    ['is async, and rejects', () => Promise.reject(new Error('late')) as never, 'it must not be async'],
  ])('is refused if migrate %s', async (_, migrate, message) => {
    expect((await refusal(changed.newANested, { migrate })).message).toContain(message);
  });

  describe('with types', async () => {
    const types = [
      'ANested.sum: [n: Nat]',
      'ANested.seen: [STRING -> Nat]',
      'ANested.unset: Nat',
      'Add.amount: 2..Most',
      'Twice.own: Nat',
    ];
    const header = `CONSTANT Most\n${types.map((type) => `\\* @values ${type}\n`).join('')}(*\n--mpcal`;
    const typedText = edited(
      edited(specText, '(*\n--mpcal', header),
      'sum = 10',
      'sum = [n |-> 0], seen = <<>>, unset',
    );
    const { newANested } = (await loadCompiled('fixtures', typedText)) as Factories;
    const typed: Factory = (bindings, ...configs) =>
      newANested(bindings, rt.defineConstantValue('Most', 5), ...configs);
    const converted =
      (sum: rt.Plain) =>
      (state: rt.StoredState): rt.StoredState => ({
        ...state,
        variables: { sum, seen: {}, unset: rt.defaultInitValue },
        calls: state.calls.map((call) =>
          call.procedure === 'Add' ? { ...call, variables: { ...call.variables, amount: 2 } } : call,
        ),
      });

    it('is refused if a value does not fit, also on the stack', async () => {
      expect((await refusal(typed, true)).differences.slice(2)).toEqual([
        'the variable sum of ANested is 10, but must be a record with the field n',
        'the variable amount of Add is 1, but must be an element of 2..Most, which is 2..5',
      ]);
    });

    it('is refused if migrate returns a value that does not fit', async () => {
      expect((await refusal(typed, { migrate: converted({ n: '0' }) })).differences).toEqual([
        'the variable sum.n of ANested is "0", but must be an integer of at least 0',
      ]);
    });

    it('is migrated, and migrate gets each variable in the form of its type', async () => {
      const migrated = await life(await stored(), (node) =>
        nested(node, typed, 1, {
          migrate: (state) => ({ ...converted({ n: 7 })(state), label: 'finish', calls: [] }),
        }),
      );
      let given: rt.StoredState | undefined;
      const migrate = (state: rt.StoredState): rt.StoredState => (given = state);
      await life(migrated, (node) => nested(node, typed, 0, { version: 2, migrate }));
      expect(given?.variables).toEqual({ sum: { n: 7 }, seen: {}, unset: rt.defaultInitValue });
      expect(printed.splice(0)).toEqual([{ n: 7 }]);
    });
  });

  it('is migrated', async () => {
    const migrate = (state: rt.StoredState): rt.StoredState => ({
      ...renamed(state),
      calls: renamed(state).calls.map((call) => ({
        ...call,
        references: { ...call.references, total: '0.total' },
      })),
    });
    await nested(await testNode({ storage: await stored() }), changed.newANested, 4, { version: 2, migrate });
    expect(printed).toEqual([101, 1011]);
  });
});

describe('a persistent variable with a schema', () => {
  const pay = async (node: rt.SystemNode, a: rt.Resource): Promise<void> =>
    node.run(spec.newAPay, { params: { a, b: await node.persistent('b', 0), gate: gateFor(2) } });

  it('fails a section that breaks its type, and stores nothing of it', async () => {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    await expect(node.persistent('a', -1, { schema: schema.natural })).rejects.toThrow(
      'the initial value of a',
    );
    await expect(pay(node, await node.persistent('a', 0, { schema: schema.natural }))).rejects.toThrow(
      'a write to a: the value is -1',
    );
    expect(storage.syncedBatches).toBe(0);
  });

  it('refuses a stored value of another type, unless it is migrated', async () => {
    const storage = await life(rt.newMemoryStorage(), async (node) =>
      pay(node, await node.persistent('a', 0)),
    );
    const node = await testNode({ storage });
    const open = (options: rt.PersistentVariableOptions<number>): Promise<rt.PersistentVariable<number>> =>
      node.persistent('a', 0, { schema: schema.natural, ...options });
    await expect(open({})).rejects.toMatchObject({
      differences: [expect.stringContaining('the value is -1')],
    });
    await expect(open({ migrate: Number })).rejects.toThrow('migrate failed');
    const migrated = await open({ migrate: (stored) => 5 * -Number(stored) });
    await pay(node, migrated);
    expect(migrated.data).toBe(4);
    expect((await (await testNode({ storage: storage.crash() })).persistent('a', 0)).data).toBe(4);
  });
});
