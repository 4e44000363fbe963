import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { Value } from '../../../runtime/index.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import { sized } from '../../bulk.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { archetypeOf, load, run, spec } from '../../compiler/emit/harness.ts';
import { makeWorld } from '../kernel/world.ts';
import type { ManualEnvironment } from '../kernel/world.ts';
import { HubWorld } from '../net/hub-world.ts';
import { anyValue, nonPlain } from '../tla/values.ts';

const keeper = load(
  spec(`archetype AKeeper(ref input, ref value, ref structure, ref log) {
  keep: with (x = input) { value := <<x>>; structure := <<x>>; log := [cmd |-> "log_concat", entries |-> <<x>>]; };
}`),
);

const newStore = (storage = rt.newMemoryStorage()): rt.DurableStore =>
  new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));

async function openAll(
  store: rt.DurableStore,
): Promise<Record<string, rt.LocalSharedVariable | rt.PersistentLog>> {
  return {
    value: await rt.newPersistentValue('a', store, 0),
    structure: await rt.newPersistentStructure('a', store, 0),
    log: await rt.newPersistentLog('a', store),
  };
}

function standsFor(value: Value | undefined, given: unknown): boolean {
  if (typeof value !== 'object') return value !== undefined && value === given;
  if (given instanceof rt.TlaObject) return rt.sameValue(value, given);
  if (given instanceof Set || given instanceof Map) return rt.sameValue(value, rt.toValue(given as rt.Plain));
  const parts = Array.isArray(given)
    ? Array.from(given, (part: unknown, i) => [i + 1, part] as const)
    : Object.entries(given as object);
  const f = rt.asFunction(value);
  return f.size === parts.length && parts.every(([key, part]) => standsFor(f.get(key), part));
}

/** Hands `given` to a running archetype that stores it, and reads it back after a crash. */
async function outcomeOf(given: unknown): Promise<'refused' | 'kept'> {
  const storage = rt.newMemoryStorage();
  const input = rt.newInputChannel();
  const params = Object.entries({ input, ...(await openAll(newStore(storage))) });
  const running = rt
    .newMPCalContext(
      1,
      archetypeOf(keeper, 'AKeeper'),
      ...params.map(([name, resource]) => rt.ensureArchetypeRefParam(name, resource)),
    )
    .run();
  let isRefused = false;
  try {
    await input.send(given as rt.Plain);
  } catch (error) {
    expect(error).toBeInstanceOf(rt.TlaValueError);
    isRefused = true;
    input.push('still running');
  }
  await running;
  for (const { value } of Object.values(await openAll(newStore(storage.crash()))))
    expect(standsFor(value, [isRefused ? 'still running' : given])).toBe(true);
  return isRefused ? 'refused' : 'kept';
}

it('every JavaScript value is either refused or read back equal', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', '\0', '\ud800', '\udc00', '\ufeff', 'é', '__proto__'),
    maxLength: 3,
  });
  const anything = fc.oneof(
    fc.anything({
      withBigInt: true,
      withBoxedValues: true,
      withDate: true,
      withMap: true,
      withNullPrototype: true,
      withSet: true,
      withSparseArray: true,
      withTypedArray: true,
    }),
    fc.anything({ key: text, values: [text, fc.maxSafeInteger(), fc.constant(-0)] }),
    fc.double(),
    fc.constantFrom(...nonPlain),
    fc
      .integer({ min: 235, max: 260 })
      .map((depth): unknown => JSON.parse('['.repeat(depth) + ']'.repeat(depth))),
    anyValue,
  );
  const counts = { refused: 0, kept: 0 };
  await fc.assert(
    fc.property(anything, async (given) => void (counts[await outcomeOf(given)] += 1)),
    { seed: 1, numRuns: sized(300, 1_000) },
  );
  expect(Math.min(counts.refused, counts.kept)).toBeGreaterThan(sized(90, 300));
});

/** Undefined means that an optional argument or a reading is absent. */
const wrong = nonPlain.filter((given) => given !== undefined);

it.each<readonly [string, (x: Value) => unknown]>([
  ['push', (x) => rt.newInputChannel().push(x)],
  ['newLocalSharedVariable', rt.newLocalSharedVariable],
  ['newImmutableResource', rt.newImmutableResource],
  ['newDummy', rt.newDummy],
  ['newHashMap', (x) => rt.newHashMap([[x, rt.newDummy()]])],
  ['newCustomInChan', (x) => rt.newCustomInChan(rt.newChannel(1), 1, { defaultValue: x })],
  ['newPersistentValue', (x) => rt.newPersistentValue('a', newStore(), x)],
  ['newPersistentStructure', (x) => rt.newPersistentStructure('a', newStore(), x)],
  ['newPersistentLog', (x) => rt.newPersistentLog('a', newStore(), { concat: x, pop: 'pop' })],
  [
    'newTcpMailboxes',
    (x) => rt.newTcpMailboxes({ hub: new HubWorld().newHub(), local: [x], addressOf: () => undefined }),
  ],
  ['a monitor', (x) => new rt.Monitor({ environment: rt.nodeEnvironment() }).register(x)],
])('%s refuses non-values', async (_, handIn) => {
  for (const given of wrong)
    await expect(
      Promise.resolve().then(() => handIn(given)),
      inspect(given),
    ).rejects.toThrow(rt.TlaValueError);
});

describe('the bindings of a context', () => {
  const shop = load(
    spec('archetype AShop(ref out, count) { sell: out := <<Limit, Price(count)>>; }', {
      before: 'CONSTANTS Limit, Price(_)',
    }),
  );
  const right = {
    refs: { out: 0 },
    values: { count: 1 },
    constants: { Limit: 1 },
    constantOperators: { Price: (): Value => 1 },
  };

  it.each([
    ['self', { self: 1.5 }],
    ['the constant Limit', { constants: { Limit: 1.5 } }],
    ['the parameter count', { values: { count: 1.5 } }],
  ])('a fraction as %s is refused before anything runs', async (place, change) => {
    await expect(run(shop, 'AShop', { ...right, ...change })).rejects.toThrow(
      `AShop: ${place}: the value is 1.5`,
    );
  });

  it('self, constants, parameters and the results of operators may be plain data', async () => {
    const out = rt.newOutputChannel();
    const context = rt.newMPCalContext(
      ['shop', 1],
      archetypeOf(shop, 'AShop'),
      rt.ensureArchetypeRefParam('out', out),
      rt.ensureArchetypeValueParam('count', { teas: 2 }),
      rt.defineConstantValue('Limit', new Set([2, 1])),
      rt.defineConstantOperator('Price', (count) => ({ of: count, cents: [300] })),
      rt.withTracing({ directory: temporaryFolder() }),
    );
    await context.run();
    expect(String(context.self)).toBe('<<"shop", 1>>');
    expect(String(await out.receive())).toBe('<<{1, 2}, [cents |-> <<300>>, of |-> [teas |-> 2]]>>');
  });

  it('a wrong result of a constant operator fails a section that nothing could wake', async () => {
    for (const given of nonPlain) {
      for (const price of [(): Value => given, (): Value => rt.makeTuple(given)]) {
        const { error, refs } = await run(shop, 'AShop', { ...right, constantOperators: { Price: price } });
        expect(error).toMatchObject({ label: 'AShop.sell', cause: { code: 'not-a-value' } });
        expect(String(error)).toContain('the constant operator Price');
        expect(refs).toEqual({ out: 0 });
      }
    }
  });
});

it('a context outlives a wrong result of a constant operator', async () => {
  const module = load(
    spec('archetype AHalf(ref n, ref out) { halve: out := Half(n); }', { before: 'CONSTANT Half(_)' }),
  );
  const { environment, scheduler } = makeWorld();
  const warnings: string[] = [];
  Object.assign(environment, { warn: ({ message }: Error) => warnings.push(message) });
  const n = new Gauge();
  const out = rt.newLocalSharedVariable(0);
  const running = rt
    .newMPCalContext(
      1,
      archetypeOf(module, 'AHalf'),
      rt.defineConstantOperator('Half', (whole) => rt.makeRecordFromObject({ half: Number(whole) / 2 })),
      rt.ensureArchetypeRefParam('n', n),
      rt.ensureArchetypeRefParam('out', out),
      rt.withScheduler(scheduler),
    )
    .run();
  for (const reading of [3, 4]) {
    n.show(reading);
    await environment.runUntilIdle();
  }
  await running;
  expect(String(out.value)).toBe('[half |-> 2]');
  expect(warnings).toEqual([
    expect.stringContaining('the constant operator Half: the value at .half is 1.5'),
  ]);
});

describe('a custom resource with a wrong value', () => {
  class Sensor extends Gauge {
    override index(): Sensor {
      return this;
    }
  }

  interface Reader {
    readonly environment: ManualEnvironment;
    readonly warnings: readonly string[];
    readonly result: Promise<Value>;
  }

  function startReader(
    sensor: rt.Resource,
    indices: string,
    expression: string,
    ...configs: readonly rt.MPCalContextConfig[]
  ): Reader {
    const reader = archetypeOf(
      load(spec(`archetype AReader(ref sensor${indices}, ref out) { copy: out := ${expression}; }`)),
      'AReader',
    );
    const { environment, scheduler } = makeWorld();
    const warnings: string[] = [];
    Object.assign(environment, { warn: ({ message }: Error) => warnings.push(message) });
    const out = rt.newLocalSharedVariable(0);
    const context = rt.newMPCalContext(
      1,
      reader,
      rt.ensureArchetypeRefParam('sensor', sensor),
      rt.ensureArchetypeRefParam('out', out),
      rt.withScheduler(scheduler),
      ...configs,
    );
    return { environment, warnings, result: context.run().then(() => out.value) };
  }

  describe.each([false, true])('recorded: %s', (isRecorded) => {
    it.each([
      ['sensor', '', 'the value'],
      ['sensor[1]', '[_]', 'the value at [1]'],
      ['sensor[1]["a"]', '[_][_]', 'the value at [1].a'],
      ['CHOOSE i \\in {7} : sensor[i] = 7', '[_]', 'the value at [7]'],
    ])('blocks %s with one warning, until the value is right', async (expression, indices, subject) => {
      const sensor = new Sensor();
      const configs = isRecorded ? [rt.withTracing({ directory: temporaryFolder() })] : [];
      const { environment, warnings, result } = startReader(sensor, indices, expression, ...configs);
      for (const reading of [NaN, NaN, 7]) {
        sensor.show(reading);
        await environment.runUntilIdle();
      }
      expect(await result).toBe(7);
      expect(warnings).toEqual([
        expect.stringContaining(
          `AReader.copy of process 1 waits for a valid value: reading sensor: ${subject} is NaN`,
        ),
      ]);
    });
  });

  it('is the error of the run if nothing is left that could correct it', async () => {
    class Price extends Gauge {
      protected override readValue(): Value {
        return rt.makeRecordFromObject({ price: 19.99 });
      }
    }
    const { environment, result } = startReader(new Price(), '', 'sensor');
    await environment.runUntilIdle();
    environment.standStill();
    await expect(result).rejects.toMatchObject({ code: 'ARCHETYPE_FAILED', cause: { path: '.price' } });
  });
});
