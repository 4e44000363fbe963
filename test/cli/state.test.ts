import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { unpack } from '../archive.ts';
import { releasedDirectories, testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { load, spec } from '../compiler/emit/harness.ts';
import { eventually } from '../waiting.ts';
import { runIn, temporaryFolder } from './harness.ts';
import { due, shop } from './state-fixture.ts';

interface Listing {
  readonly instances: readonly { readonly name: string; readonly id: string }[];
  readonly more: boolean;
}

/** The node keeps running. */
async function inShop() {
  const folder = temporaryFolder();
  const state = (...args: string[]) => runIn(folder, 'state', 'data', ...args);
  const json = async (...args: string[]) => JSON.parse((await state('--json', ...args)).out) as Listing;
  const ids = async (...args: string[]) => (await json(...args)).instances.map(({ id }) => id);
  return { folder, state, json, ids, ...(await shop({ directory: join(folder, 'data') })) };
}

function filesIn(folder: string): unknown[] {
  return ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })].map((name) => {
    const { mtimeMs, ctimeMs, size, ino } = statSync(join(folder, name));
    return { name, mtimeMs, ctimeMs, size, ino };
  });
}

describe('mpcal-ts state', () => {
  it('lists, shows and counts the instances of a running node', async () => {
    const { state, json } = await inShop();
    expect((await state()).out).toMatchInlineSnapshot(`
      "NAME   ID  STATUS    LABEL  LINE        DEADLINE                  ERROR OR VARIABLES
      order  a   waiting   wait   shop.tla:6  2131-01-01T00:00:00.000Z  due = 5080665600000, plan = "wait"
      order  b   failed    first  shop.tla:5  -                         AOrder.first of process "b" failed: assertion failed: plan # "fail" [values: "fail"]
      order  c   finished  Done   -           -                         due = 5080665600000, plan = "finish"
      order  d   running   busy   shop.tla:7  -                         due = 5080665600000, plan = "work"
      order  e   stopped   wait   shop.tla:6  -                         due = 5080665600000, plan = "wait"
      "
    `);
    expect((await state('a')).out.replace(/(?<=ed +)\d{4}-.*Z/gu, 'TIME')).toMatchInlineSnapshot(`
      "name       order
      id         a
      archetype  AOrder, version 1
      status     waiting
      label      wait
      line       shop.tla:6
      started    TIME
      changed    TIME
      deadline   2131-01-01T00:00:00.000Z
      variables  due = 5080665600000
                 plan = "wait"
      "
    `);
    expect((await state('--count')).out).toMatchInlineSnapshot(`
      "NAME   RUNNING  WAITING  FAILED  STOPPED  FINISHED
      order  1        1        1       1        1
      "
    `);
    expect(await json('a')).toEqual({
      schema: 1,
      more: false,
      instances: [
        {
          kind: 'instance',
          name: 'order',
          id: 'a',
          archetype: 'AOrder',
          version: 1,
          status: 'waiting',
          label: 'wait',
          place: 'shop.tla:6',
          deadline: due,
          error: null,
          tasks: [],
          calls: [],
          startedAt: expect.any(Number) as number,
          changedAt: expect.any(Number) as number,
          variables: { due, plan: 'wait' },
        },
      ],
    });
    expect(await json('d')).toMatchObject({ instances: [{ tasks: ['work'], deadline: null }] });
    expect(await json('--count', '--label', 'wait')).toEqual({
      schema: 1,
      counts: [{ name: 'order', running: 0, waiting: 1, failed: 0, stopped: 1, finished: 0 }],
    });
  });

  it('filters by name, status and label, and pages', async () => {
    const { open, state, json, ids } = await inShop();
    await open('refund', { a: 'wait', '-1': 'fail', '007': 'wait' });
    expect(await ids('--status', 'failed')).toEqual(['b', '-1']);
    expect(await ids('--label', 'wait', '--name', 'order')).toEqual(['a', 'e']);
    expect(await ids('--label', 'wait', '--status', 'stopped')).toEqual(['e']);
    expect(await json('--label', 'none')).toEqual({ schema: 1, instances: [], more: false });
    expect([await ids('a'), await ids('-1'), await ids('007')]).toEqual([['a', 'a'], ['-1'], ['007']]);
    expect(await ids('--name', 'order', '--after', 'b', '--limit', '2')).toEqual(['c', 'd']);
    for (const limit of [5, 7, 8]) {
      const { instances, more } = await json('--limit', String(limit));
      expect([instances.length, more]).toEqual([limit, limit < 8]);
    }
    expect((await state('--limit', '5')).error).toContain('The last one shown is order e;');
    expect(await state('--name', 'orders')).toEqual({
      code: 1,
      out: '',
      error: 'mpcal-ts: nothing is stored under the name orders; there is order, refund\n',
    });
    expect(await state('z')).toMatchObject({
      code: 1,
      error: expect.stringContaining('with the id z') as string,
    });
  });

  it('streams a long list, and stops when the reader has gone', async () => {
    const { folder, open, ids } = await inShop();
    const many = Array.from({ length: 1100 }, (_none, index) => `k${1000 + index}`);
    await open('many', Object.fromEntries(many.map((id) => [id, 'finish'])));
    expect(await ids('--name', 'many')).toEqual(many);
    const pages: string[] = [];
    const stream = (page: string): Promise<boolean> => Promise.resolve(pages.push(page) < 0);
    const terminal = { out: expect.fail, error: expect.fail, stream, color: false, workingDirectory: folder };
    expect(await runProgram(['state', 'data'], terminal)).toBe(0);
    expect(pages.map((page) => page.trimEnd().split('\n').length)).toEqual([1001]);
  });

  it('escapes the control characters of names, ids and values', async () => {
    const { open, state, json } = await inShop();
    const odd = 'x\u001b[2J\r\n\u007f\u009b\u202e';
    await open(odd, { [odd]: odd });
    for (const args of [
      [],
      [odd],
      ['--json'],
      ['--count'],
      ['--count', '--json'],
      ['--name', 'y'],
      [`${odd}y`],
    ]) {
      const { out, error } = await state(...args);
      expect(out + error).toContain('x\\u001b[2J');
      expect(out + error).toMatch(/^[ -~\n]*$/u);
    }
    expect(await json(odd)).toMatchObject({ instances: [{ name: odd, id: odd, variables: { plan: odd } }] });
  });

  it('changes nothing in a directory or in its copy', async () => {
    const { folder, node, state } = await inShop();
    await node.close();
    cpSync(join(folder, 'data'), join(folder, 'copy'), { recursive: true });
    const before = filesIn(folder);
    expect(await runIn(folder, 'state', 'copy')).toEqual(await state());
    expect(filesIn(folder)).toEqual(before);
  });

  it('shows persistent variables', async () => {
    const { node, state, json } = await inShop();
    const { newAFill } = load(spec('archetype AFill(ref stock) { fill: stock := [n \\in 1..50 |-> n]; }'));
    await node.run(newAFill as Factory, {
      durable: true,
      params: { stock: await node.persistent('stock', 0) },
    });
    expect((await state()).out).toMatch(/\n\nVARIABLE {2}VALUE\nstock +<<1, 2, .*\.\.\.\n$/u);
    expect((await state('stock')).out).toMatch(/^VARIABLE.*\n.* 50>>\n$/u);
    expect(await json('--name', 'stock')).toMatchObject({
      instances: [],
      variables: [{ name: 'stock', value: Array.from({ length: 50 }, (_, at) => at + 1) }],
    });
    for (const args of [['a'], ['--status', 'failed'], ['--limit', '9']])
      expect(await json(...args)).not.toHaveProperty('variables');
  });

  it('reports damage', async () => {
    const { folder, node, state } = await inShop();
    await node.close();
    const log = join(
      folder,
      'data',
      readdirSync(join(folder, 'data')).find((name) => name.endsWith('.log')) as string,
    );
    writeFileSync(log, readFileSync(log).subarray(0, -20));
    expect(await state()).toMatchObject({
      code: 1,
      out: '',
      error: expect.stringMatching(/corrupt: \d+.log is cut off/u) as string,
    });
    rmSync(join(folder, 'data', 'CURRENT'));
    expect((await state('--count')).error).toContain('CURRENT is missing');
  });

  it('shows the durable archetype of a released version, inside its procedure', async () => {
    const folder = releasedDirectories();
    expect((await runIn(folder, 'state', 'ledger')).out).toMatch(
      /^main +ledger +running +Confirm.confirm +- +- +amounts = \{/mu,
    );
    expect((await runIn(folder, 'state', 'ledger', 'ledger')).out).toMatch(
      /^calls +Confirm at confirm\n +entry = \[/mu,
    );
    expect((await runIn(folder, 'state', 'ledger', '--count', '--status', 'running')).out).toBe(
      'NAME  RUNNING\nmain  1\n',
    );
  });

  it('shows the innermost label of an archetype, and only the variables that have a value', async () => {
    const compiled = load(
      spec(`
        procedure Inner() variables unset, known = 1; { stay: await FALSE; return; }
        procedure Outer() { enter: call Inner(); leave: return; }
        archetype ADeep() { first: call Outer(); last: skip; }`),
    );
    const folder = temporaryFolder();
    const node = await testNode({ directory: join(folder, 'data') });
    void node.run(compiled['newADeep'] as Factory, { durable: true, params: {} });
    await eventually(() => node.inspect()[0]?.status === 'waiting');
    await node.close();
    const { out } = await runIn(folder, 'state', 'data', '1');
    expect.soft(out).toMatch(/^label +Inner.stay$/mu);
    expect(out).toMatch(/Inner at stay\n +known = 1\n$/u);
  });

  it.each([
    ['--label Confirm.confirm --status running --name main --after a', true],
    ['--label other', false],
    ['--status finished', false],
    ['--name main --after ledger', false],
    ['ledger --label other', false],
    ['ledger --status failed', false],
    ['other', false],
  ])('filters a durable archetype by %s', async (args, isShown) => {
    const { out } = await runIn(releasedDirectories(), 'state', 'ledger', ...args.split(' '));
    expect(out.includes('Confirm.confirm')).toBe(isShown);
  });

  it('finds the variables in a directory of raftkvs, and points to it from its parent', async () => {
    const folder = temporaryFolder();
    unpack(fileURLToPath(new URL('../systems/raftkvs/format-1.tar.gz', import.meta.url)), folder);
    expect((await runIn(folder, 'state', 'data')).error).toContain(
      'data is not a data directory. Try data/server-1 or',
    );
    expect(await runIn(folder, 'state', 'data/server-1')).toEqual({
      code: 0,
      out: expect.stringMatching(/^VARIABLE +VALUE\ncurrentTerm +\d/u) as string,
      error: '',
    });
  });

  it.each([
    [['missing'], 1, 'missing is neither a folder nor a URL'],
    [['empty'], 1, 'empty is not a data directory'],
    [['file'], 1, 'it is a file'],
    [[], 2, 'state needs a data directory'],
    [['empty', '--status', 'asleep'], 2, '--status takes running or waiting'],
    [['empty', '--limit', '0'], 2, '--limit takes a whole number'],
    [['empty', '--after', 'a'], 2, '--after needs --name'],
    [['empty', 'a', '--count'], 2, 'An id cannot be combined with --count'],
    [['empty', '--limit', '1', '--count'], 2, '--count cannot be combined with --limit'],
    [['mysql://me:se@c/ret@host/db'], 1, 'mysql://me:***@host/db is neither'],
    [['me:secret@host/db'], 1, 'me:***@host/db is neither'],
    [['host=db password = secret'], 1, 'host=db password =*** is neither'],
    [['empty', 'a', 'postgres://me:secret@host/db'], 2, 'postgres://me:***@host/db is one argument too many'],
  ])('refuses %j, and creates nothing', async (args, code, message) => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'empty'));
    writeFileSync(join(folder, 'file'), '');
    const before = filesIn(folder);
    expect(await runIn(folder, 'state', ...args)).toEqual({
      code,
      out: '',
      error: expect.stringContaining(message) as string,
    });
    expect(filesIn(folder)).toEqual(before);
  });
});
