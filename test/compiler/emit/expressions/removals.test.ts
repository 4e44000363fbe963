import { expect, it } from 'vitest';
import { changesBetween } from '../../../../runtime/tla/functions/function-changes.ts';
import { fromValue, toValue } from '../../../../runtime/tla/index.ts';
import type { TlaFunction, Value } from '../../../../runtime/tla/index.ts';
import { someLeaf } from '../../../../runtime/tla/sorted-tree.ts';
import type { TreeNode } from '../../../../runtime/tla/sorted-tree.ts';
import { interfaceWith, load, operatorOf, show, spec } from '../harness.ts';

const forms = [
  '[k \\in DOMAIN m \\ {x} |-> m[k]]',
  'LET rest == DOMAIN m \\ {x} IN [k \\in rest |-> m[k]]',
  '[k \\in {j \\in DOMAIN m : j # x} |-> m[k]]',
  '[k \\in {j \\in DOMAIN m : x /= j} |-> m[k]]',
  '[k \\in {j \\in DOMAIN m : j \\notin {x}} |-> m[k]]',
  '[k \\in {j \\in DOMAIN m : ~(j = x)} |-> m[k]]',
  'Restrict(m, DOMAIN m \\ {x})',
  'RestrictDomain(m, LAMBDA k : k # x)',
];
const before = [
  ...forms.map((form, at) => `Without${at}(m, x) == ${form}`),
  'Swapped(m, x) == [k \\in (DOMAIN m \\ {0}) \\cup {x} |-> m[k]]',
].join('\n');
const exports = load(spec('archetype A() { l: skip; }', { before, extends: 'Integers, Functions' }));
const call = (name: string, ...args: Value[]): Value => operatorOf(exports, name)(interfaceWith(), ...args);
const mapOf = (keys: readonly number[]): Value => toValue(new Map(keys.map((key) => [key, `v${key}`])));
const upTo = (count: number): number[] => Array.from({ length: count }, (_, key) => key);

function leavesOf(f: Value): TreeNode[] {
  const leaves: TreeNode[] = [];
  someLeaf((f as TlaFunction).tree, (leaf) => leaves.push(leaf) < 0);
  return leaves;
}

it.each(forms.map((form, at) => [form, `without${at}`]))('%s shares all but a leaf or two', (_, name) => {
  const whole = mapOf(upTo(3000));
  const old = new Set(leavesOf(whole));
  const rest = call(name, whole, 1234);
  expect(leavesOf(rest).filter((leaf) => !old.has(leaf)).length).toBeLessThan(3);
  const next = changesBetween(whole as TlaFunction, rest as TlaFunction);
  expect([next(), next()]).toEqual([{ key: 1234, before: 'v1234', after: undefined }, undefined]);
});

it.each(forms.map((form, at) => [form, `without${at}`]))(
  '%s gives the canonical value at each size',
  (_, name) => {
    let keys = upTo(100);
    let map = mapOf(keys);
    // Without 0 it is a sequence, and 100 is no key.
    for (const key of upTo(101).map((step) => (step * 37) % 101)) {
      keys = keys.filter((other) => other !== key);
      map = call(name, map, key);
      expect([show(map), fromValue(map)]).toEqual([show(mapOf(keys)), fromValue(mapOf(keys))]);
    }
  },
);

it('fails as the plain operators do', () => {
  expect(() => call('swapped', mapOf(upTo(100)), 500)).toThrow(/not in the domain/u);
  expect(() => call('without2', mapOf(upTo(100)), 'text')).toThrow(/j # x/u);
});
