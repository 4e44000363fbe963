import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import { pay } from '../checker/restarts/specs.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';
import { violations } from './json-schema.ts';
import type { Schema } from './json-schema.ts';

const files = { 'Spec.tla': pay, 'pay.json': '{ "restarts": { "durable": ["x", "y"] } }' };
const failing = ['Spec.tla', '--inv', 'Conserved', '--restarts', '1', '--assumptions', 'pay.json'];

it.each([['check'], ['simulate', '--seed', '1']])(
  '%s prints a crash as the schema describes it',
  async (verb, ...args) => {
    const schema = readFileSync(new URL('../../docs/check-report.schema.json', import.meta.url), 'utf8');
    const { code, report, out } = await jsonOf(folderWith(files), verb, ...failing, ...args);
    expect([code, out.includes('"fault"')]).toEqual([12, true]);
    expect(report).toHaveProperty('restarts.most', 1);
    expect(violations(JSON.parse(schema) as Schema, report)).toEqual([]);
  },
);

it('the library reads a file of assumptions, and adds the durable names', async () => {
  const folder = folderWith(files);
  const options = {
    spec: join(folder, 'Spec.tla'),
    assumptions: join(folder, 'pay.json'),
    restarts: 1,
    invariants: ['Conserved'],
  };
  expect((await check(options)).result).toBe('invariant');
  expect((await check({ ...options, durable: ['APay'] })).result).toBe('ok');
});

it.each([
  [['--durable', 'x'], 2, '--durable needs --restarts N'],
  [['--assumptions', 'pay.json'], 2, '--assumptions needs --restarts N'],
  [['--restarts', 'many'], 2, '--restarts'],
  [['--restarts', '1', '--engine', 'tlc'], 2, 'TLC cannot explore --restarts'],
  [['--restarts', '1', '--assumptions', 'none.json'], 1, 'cannot read'],
  [
    ['--restarts', '1', '--assumptions', 'bad.json'],
    1,
    'bad.json: "restarts.nodes" must be a string with a TLA+ expression.',
  ],
])('check refuses %j', async (args, expected, message) => {
  const folder = folderWith({ ...files, 'bad.json': '{ "restarts": { "nodes": [[1]] } }' });
  const { code, error } = await runIn(folder, 'check', 'Spec.tla', ...args);
  expect([code, error]).toEqual([expected, expect.stringContaining(message)]);
});

it('an assignment to pc points to --restarts', async () => {
  const spec = pay.replace('fair process', 'process (Crash = 2) { crash: pc[1] := "debit"; }\nfair process');
  const { error } = await runIn(folderWith({ 'Spec.tla': spec }), 'check', 'Spec.tla');
  expect(error).toMatch(/MP501[^]*check with --restarts 1/);
});
