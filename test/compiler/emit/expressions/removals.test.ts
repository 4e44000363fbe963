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
  'Window(m, first, last) == [n \\in first..last |-> m[n]]',
  'Joined(m, later) == m @@ later',
].join('\n');
const exports = load(spec('archetype A() { l: skip; }', { before, extends: 'Integers, Functions, TLC' }));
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

const between = (first: number, last: number): number[] => upTo(last + 1).slice(first);

it('a window that slides over a large function shares all leaves but those at its ends', () => {
  const whole = mapOf(upTo(3000));
  const old = new Set(leavesOf(whole));
  const slid = call('window', call('joined', whole, mapOf(between(3000, 3019))), 500, 3019);
  expect(show(slid)).toBe(show(mapOf(between(500, 3019))));
  expect(leavesOf(slid).filter((leaf) => !old.has(leaf)).length).toBeLessThan(5);
});

it.each([0, 1, 2, 66, 67, 68])('windows and joins from %i on give the canonical value', (first) => {
  for (const last of [98, 99]) {
    const window = call('window', mapOf(upTo(100)), first, last);
    expect(fromValue(window)).toEqual(fromValue(mapOf(between(first, last))));
    for (const later of [between(99, 120), between(100, 120), [100, 102]])
      expect(fromValue(call('joined', window, mapOf(later)))).toEqual(
        fromValue(mapOf([...between(first, last), ...later])),
      );
  }
});

it('fails as the plain operators do', () => {
  expect(() => call('window', mapOf(upTo(100).toSpliced(50, 1)), 10, 99)).toThrow(/not in the domain/u);
  const texts = toValue(new Map(upTo(40).map((key) => [`k${key}`, key])));
  expect(() => call('joined', mapOf(upTo(100)), texts)).toThrow(
    expect.objectContaining({ code: 'incomparable' }),
  );
  expect(() => call('swapped', mapOf(upTo(100)), 500)).toThrow(/not in the domain/u);
  expect(() => call('without2', mapOf(upTo(100)), 'text')).toThrow(/j # x/u);
});
