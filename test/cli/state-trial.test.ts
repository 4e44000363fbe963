import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openLevelStorage } from '../../runtime/resources/durable/level-storage.ts';
import { spec, specText, testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { eventually } from '../waiting.ts';
import { runIn, temporaryFolder } from './harness.ts';
import { shop, text } from './state-fixture.ts';

async function site(fill = async (directory: string) => (await shop({ directory })).node) {
  const folder = temporaryFolder();
  const directory = join(folder, 'data');
  await (await fill(directory)).close();
  const trial = (source: string, ...args: string[]) => {
    const file = `${/MODULE (\w+)/u.exec(source)?.[1]}.tla`;
    writeFileSync(join(folder, file), source);
    return runIn(folder, 'state', 'data', '--spec', file, ...args);
  };
  return { folder, directory, trial };
}

const typed = text
  .replace('(* --mpcal', 'CONSTANT Plans\n$&')
  .replace('archetype', '\\* @values AOrder.plan: Plans\n  $&');

describe('mpcal-ts state --spec', () => {
  it('counts the instances that fit, and names the reason of the others', async () => {
    const { trial } = await site();
    expect(await trial(text)).toEqual({
      code: 0,
      out: 'NAME   FIT  MIGRATE  FAIL  FINISHED\norder  4    0        0     1\n',
      error: '',
    });
    const { code, out } = await trial(text.replace('wait:', 'rest:'));
    expect([code, out]).toEqual([
      12,
      expect.stringMatching(/order +fail +2 +a +it is at the label wait, which/u),
    ]);
  });

  it('warns of states that another spec has stored under the same version', async () => {
    const { trial } = await site();
    expect(await trial(text.replace('first:', 'first: skip;'))).toMatchObject({
      code: 0,
      out: expect.stringMatching(/warn +4 +a +another spec has stored it under the same version 1/u),
    });
  });

  it('names the stored resources, since it does not try them', async () => {
    const { trial } = await site(async (directory) => {
      const { node } = await shop({ directory, self: 1, listen: '127.0.0.1:0' });
      const { newAFill } = (await loadCompiled(
        'fill',
        `---- MODULE fill ----
        (* --mpcal fill { archetype AFill(ref stock, ref price) { fill: stock := 1; price := 2; } } *)
        ====`,
      )) as Record<'newAFill', Factory>;
      const params = {
        stock: await node.persistent('stock', 0),
        price: await node.replicated('price', 0, { replicas: [1] }),
      };
      await node.run(newAFill, { params });
      return node;
    });
    const { code, error } = await trial(text);
    expect([code, error]).toEqual([
      0,
      expect.stringMatching(/were not tried: stock, replica .+ of price\. /u),
    ]);
    expect(JSON.parse((await trial(text, '--json', '--name', 'stock')).out)).toMatchObject({
      untried: { names: ['stock'], hasMore: false },
    });
    expect((await trial(text, '--name', 'order')).error).toBe('');
  });

  it('calls migrate, tests its result, and stores nothing', async () => {
    const { folder, trial } = await site();
    const before = await runIn(folder, 'state', 'data', '--json');
    writeFileSync(
      join(folder, 'upgrade.mjs'),
      `export const version = 2, constants = { Plans: new Set(['wait', 'work', 'fail']) };
      export function migrate(stored) {
        if (stored.self === 'b') throw new Error('no price');
        return stored.self === 'd' ? { ...stored, label: 'gone' } : stored;
      }`,
    );
    expect(JSON.parse((await trial(typed, '--module', 'upgrade.mjs', '--json')).out)).toMatchObject({
      ok: false,
      counts: [{ name: 'order', fit: 0, migrate: 2, fail: 2, finished: 1 }],
      reasons: [
        { outcome: 'fail', ids: ['b'], reason: 'migrate failed: no price' },
        { outcome: 'fail', ids: ['d'], reason: 'after migrate, it is at the label gone, which AOrder lacks' },
        { outcome: 'migrate', ids: ['a', 'e'], reason: 'it has version 1, but the program has version 2' },
      ],
    });
    expect(await runIn(folder, 'state', 'data', '--json')).toEqual(before);
  });

  it('warns of a migrate that never runs or drops an awaited task, and of a misspelt label', async () => {
    const { folder, trial } = await site();
    const tried = (version: number): ReturnType<typeof trial> => {
      const module = `export const version = ${version}, migrate = (stored) => ({ ...stored, tasks: [] });`;
      writeFileSync(join(folder, `v${version}.mjs`), module);
      return trial(text, '--module', `v${version}.mjs`);
    };
    expect((await tried(1)).error).toContain('migrate never ran');
    expect(await tried(2)).toMatchObject({
      out: expect.stringMatching(/warn +1 +d +migrate has dropped a running task/u),
      error: '',
    });
    expect(await trial(text, '--label', 'waits')).toMatchObject({ code: 1, out: '' });
  });

  it.each([
    ['[_]', '[Kind]', '{Kind}', 'Idle', 'book["car"]'],
    ['[_][_]', '[Kind][1]', String.raw`{Kind} \X Nat`, '<<Idle>>', 'book["car"][1]'],
  ])(
    'warns of a running task of book%s whose index migrate has forgotten',
    async (arity, index, type, element, task) => {
      const booking = (kind: string): string => String.raw`---- MODULE trip ----
      EXTENDS Naturals, Resources
      Kind == "${kind}"
      Idle == NewTask({Ok(1)})
      (* --mpcal trip {
        \* @indices ATrip.book: ${type}
        archetype ATrip(ref book${arity}) { ask: book${index} := 1; hear: await book${index}.ok; }
        process (Trip = "a") == instance ATrip([k \in {Kind} |-> ${element}]) mapping @1${arity} via Task;
      } *)
      ====`;
      const { folder, trial } = await site(async (directory) => {
        const node = await testNode({ directory });
        const { newATrip } = (await loadCompiled('trip', booking('car'))) as Record<'newATrip', Factory>;
        let isCalled = false;
        const book = (): Promise<never> => new Promise(() => (isCalled = true));
        await (await node.instances('trip', newATrip, { params: () => ({ book }) })).start('a');
        await eventually(() => isCalled);
        return node;
      });
      const migratedTo = async (name: string): Promise<string> => {
        const file = `${name.includes('car') ? 'forgetful' : 'right'}.mjs`;
        const module = `export const version = 2, migrate = (stored) => ({ ...stored, tasks: ['${name}'] });`;
        writeFileSync(join(folder, file), module);
        return (await trial(booking('rental'), '--module', file)).out;
      };
      expect(await migratedTo(task)).toContain(
        `the running task ${task}, which is outside the @indices of book`,
      );
      expect(await migratedTo(task.replace('car', 'rental'))).not.toContain('warn');
    },
  );

  it("takes the program's constants and not the model's, and groups reasons that differ only in data", async () => {
    const { folder, trial } = await site();
    writeFileSync(join(folder, 'shop.cfg'), 'CONSTANT Plans = {"wait", "work", "fail"}');
    expect(await trial(typed)).toMatchObject({ code: 1, error: expect.stringContaining('constant Plans') });
    expect((await trial(typed, '--const', 'Plans = {"wait"}')).out).toMatch(/fail +2 +b +the variable plan/u);
  });

  it("fails a call of Retry whose input the task's new type refuses, unless migrate converts it", async () => {
    const source = `---- MODULE pay ----
EXTENDS Naturals, Resources
(* --mpcal pay {
  \\* @writes APay.charge: [euros: Nat]
  archetype APay(ref charge, ref clock) variables result; {
    pay: call Retry(ref charge, ref clock, [euros |-> 5], 2, 1, ref result);
    paid: skip;
  }
  process (Pay = "a") == instance APay(NewTask({Ok(1)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;
} *)
====`;
    const { newAPay } = (await loadCompiled('pay', source)) as { newAPay: Factory };
    const { folder, trial } = await site(async (directory) => {
      const node = await testNode({ directory });
      let isCharging = false;
      const work = (): Promise<never> => new Promise(() => (isCharging = true));
      const payments = await node.instances('pay', newAPay, { params: () => ({ charge: { work } }) });
      await payments.start('a');
      await eventually(() => isCharging);
      return node;
    });
    const inCents = source.replaceAll('euros', 'cents');
    const migrating = (name: string, input: string): ReturnType<typeof trial> => {
      const call = `({ ...call, variables: { ...call.variables, input: ${input} } })`;
      const module = `export const version = 2, migrate = (s) => ({ ...s, calls: s.calls.map((call) => ${call}) });`;
      writeFileSync(join(folder, name), module);
      return trial(inCents, '--module', name);
    };
    expect((await trial(source)).code).toBe(0);
    const withConstant = source.replace('(* --mpcal', 'CONSTANT Prices\n$&').replace(': Nat]', ': Prices]');
    expect(await trial(withConstant)).toMatchObject({
      code: 0,
      out: expect.stringContaining('was not tested'),
    });
    expect((await trial(withConstant, '--const', 'Prices = {6}')).code).toBe(12);
    expect(await trial(inCents)).toMatchObject({
      code: 12,
      out: expect.stringMatching(/fail +1 +a +the input.* of its call of Retry for charge/u),
    });
    expect((await migrating('forgetful.mjs', 'call.variables.input')).out).toContain(
      'after migrate, the input',
    );
    expect((await migrating('whole.mjs', '{ cents: 500 }')).code).toBe(0);
  });

  it('accepts a value outside its type if the same types stored it, as a node does', async () => {
    const source = typed.replace('first:', 'first: plan := "other";');
    const { newAOrder } = (await loadCompiled('shop', source)) as { newAOrder: Factory };
    const { trial } = await site(async (directory) => {
      const node = await testNode({ directory });
      const params = { clock: node.clock, work: node.task(() => 1), plan: 'wait', due: 0 };
      await node.run(newAOrder, { durable: true, constants: { Plans: new Set(['wait']) }, params } as never);
      return node;
    });
    expect((await trial(source, '--const', 'Plans = {"wait"}')).code).toBe(0);
    expect((await trial(source, '--const', 'Plans = {"wait", "work"}')).code).toBe(12);
  });

  it('finds a running task whose parameter is gone, has become a map, or is no task', async () => {
    const { trial } = await site();
    const mapped = (mapping: string): string =>
      text
        .replace('TLC', 'TLC, Resources')
        .replace(
          '} *)',
          `variables c, w; process (O = "a") == instance AOrder(ref c, ref w, "", 0) mapping ${mapping}; $&`,
        );
    expect((await trial(mapped('w via Task'))).code).toBe(0);
    const asMap = mapped('w[_] via Task')
      .replace(/ref w(ork)?/gu, '$&[_]')
      .replace(/work(?= :=|\.ok)/gu, 'work[1]');
    for (const source of [text.replaceAll('work', 'job'), asMap, mapped('w via Endpoint')])
      expect((await trial(source)).out).toMatch(/fail +1 +d +its task work was under way/u);
  });

  it('tries a durable archetype on the archetype that stored it', async () => {
    const { trial } = await site(async (directory) => {
      const { node } = await shop({ directory });
      const api = node.endpoint();
      void node.run(spec.newACounter, { durable: true, params: { api, left: 9, step: 1 } });
      await api.call('add');
      return node;
    });
    expect((await trial(specText)).out).toMatch(/main +1 +0 +0[^]*archetype AOrder, which the spec lacks/u);
    expect((await trial(specText, '--name', 'main', '--archetype', 'APay')).code).toBe(12);
    expect((await trial(specText, '--archetype', 'APat')).error).toContain('Did you mean APay?');
  });

  it('counts a damaged row as a failure', async () => {
    const { directory, trial } = await site();
    const storage = await openLevelStorage(directory);
    await storage.write([{ kind: 'put', key: 'instances:order:row:a', value: Uint8Array.of(1) }]);
    await storage.close();
    expect((await trial(text)).out).toMatch(/order +3 +0 +1 +1[^]*"a" is damaged/u);
  });
});

it.each([
  ['state data --module m.ts', '--module needs --spec'],
  ['postgres', 'needs create, sql or copy'],
  ['postgres copy postgres://me:secret@127.0.0.1/shop data', 'takes DIRECTORY URL'],
  ['postgres create', 'takes URL'],
  ['postgres sql --name shop', '--name is not an option of postgres sql'],
])('%s is wrong usage', async (line, message) => {
  expect(await runIn('.', ...line.split(' '))).toMatchObject({
    code: 2,
    error: expect.stringContaining(message),
  });
});
