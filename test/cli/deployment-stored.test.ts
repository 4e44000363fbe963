/** After a deployment, the model has the persistent variables that a node finds on its disk. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CheckReport } from '../../checker/index.ts';
import { checkIn, folderWith } from './deployment-fixture.ts';

type Edit = readonly [string, string];

function checked(spec: string, edits: readonly Edit[], invariant: string, yaml = '{}'): Promise<CheckReport> {
  const folder = folderWith(spec, ...edits);
  const settings = join(folder, 's.yaml');
  writeFileSync(settings, yaml);
  return checkIn(folder, { durable: [], settings, invariants: [invariant] }, { fromVersion: 1, version: 2 });
}

const map = (body: string, ids: string, keys = '{1}'): string => `archetype A(ref m[_]) { a: ${body} }
  variables v = [k \\in ${keys} |-> 0];
  process (P \\in ${ids}) == instance A(ref v[_]) mapping v[_] via Persistent;`;
const grown: Edit = ['{1}', '{1, 2}'];

it('a stored variable gets no new key, unless it was never changed', async () => {
  expect((await checked(map('m[1] := 1', '{7}'), [grown], '2 \\in DOMAIN v')).result).toBe('invariant');
  expect((await checked(map('m[1] := 0', '{7}'), [grown], '2 \\in DOMAIN v')).result).toBe('ok');
});

it('a new node starts with its own element, and an old one keeps its keys', async () => {
  expect((await checked(map('m[self] := 1', '{1}'), [grown], 'v[2] \\in {0, 1}')).result).toBe('ok');
  const split = map('m[self + 1] := 1', '{0}');
  expect((await checked(split, [grown, ['{0}', '{0, 1}']], 'v[1] + v[2] >= 0')).result).toBe('ok');
  const nested = map('m[self][5] := 1', '{1}')
    .replace('|-> 0', '|-> [j \\in {5} |-> 0]')
    .replaceAll('[_]', '[_][_]');
  expect((await checked(nested, [['{5}', '{5, 6}']], '6 \\in DOMAIN v[1]')).result).toBe('invariant');
});

const pair = (body: string): string => `archetype A(ref x, ref y) { ${body} }
  variables first = 2, second = 2;
  process (P = 1) == instance A(ref first, ref second) mapping first via Persistent mapping second via Persistent;`;
const raised: Edit = ['= 2, second = 2', '= 5, second = 5'];

it('only a variable that no step has changed takes the new initial value', async () => {
  const resultOf = async (body: string, invariant: string): Promise<string> =>
    (await checked(pair(body), [raised], invariant)).result;
  expect(await resultOf('a: x := 1; b: await y > 0;', 'second = 5')).toBe('ok');
  expect(await resultOf('a: if (x = y) { x := x - 1 };', 'second - first <= 1')).toBe('invariant');
  // Both are stored together, even if they have their initial values again.
  expect(await resultOf('a: x := 0; y := 0; b: x := 2; y := 2;', 'first = second')).toBe('ok');
});

it('a renamed variable starts anew, unless the settings give its name', async () => {
  const spec = pair('a: x := 3; y := 3;');
  const checkedWith = (yaml?: string): Promise<CheckReport> =>
    checked(spec, [['first', 'other']], 'other = second', yaml);
  const anew = await checkedWith();
  expect(anew.result).toBe('invariant');
  expect(anew.deployment?.assumptions.join()).toContain('not found: other (from first)');
  for (const owner of ['archetypes: { A:', 'nodes: { 1:']) {
    const kept = await checkedWith(`${owner} { params: { x: { name: first } } } }`);
    expect(kept.result).toBe('ok');
    expect(JSON.stringify(kept)).not.toContain('under the name');
  }
  const doubtful = await checkedWith('archetypes: { A: { params: { x: { name: third } } } }');
  expect(JSON.stringify(doubtful)).toContain('has stored other under the name');
});

it('the verdict assumes that replicas have stored a variable whose initial value has changed', async () => {
  const spec = `archetype A(ref x) { a: await x > 0 } variables v = 2;
    process (P = 1) == instance A(ref v) mapping v via Replicated;`;
  const report = await checkIn(
    folderWith(spec, ['v = 2', 'v = 5']),
    { invariants: ['v = 2'] },
    { fromVersion: 1, version: 2, migrate: (stored) => stored },
  );
  expect(report.result).toBe('ok');
  expect(JSON.stringify(report)).toContain('assumes that the replicas have stored v');
});
