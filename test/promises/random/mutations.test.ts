import { transformSync } from 'esbuild';
import { afterEach, expect, it } from 'vitest';
import { describeMutation, mutationsOf, withSwitches } from './mutations.ts';

const text = `
function count(limit: number, isStrict: true | false): number {
  let total = 0;
  for (const each of [1, 2, 3]) if (each < limit && !isStrict) total += each; else total += 10;
  invariant(total >= 0);
  return total;
}`;
const mutations = mutationsOf('count.ts', text);

const outer: unknown = Reflect.get(globalThis, 'isMutant');
afterEach(() => void Object.assign(globalThis, { isMutant: outer }));

function resultWith(active: number | undefined): unknown {
  const { code } = transformSync(withSwitches(text, new Map(mutations.entries())), { loader: 'ts' });
  Object.assign(globalThis, { isMutant: (number: number) => number === active });
  return new Function('invariant', `${code}; return count(2, false);`)(() => undefined);
}

it('a text with switches behaves like the original while none is on', () => {
  expect(resultWith(undefined)).toBe(21);
});

it('each switch gives its own defect, also where mutations enclose each other', () => {
  expect(mutations.map((mutation, number) => [describeMutation(mutation, text), resultWith(number)])).toEqual(
    [
      ['count.ts:4: each < limit && !isStrict => false', 30],
      ['count.ts:4: each < limit && !isStrict => each < limit', 21],
      ['count.ts:4: each < limit && !isStrict => !isStrict', 6],
      ['count.ts:4: each < limit => each <= limit', 13],
      ['count.ts:4: !isStrict => !!isStrict', 30],
      ['count.ts:4: total += each; => (left out)', 20],
      ['count.ts:4: total += 10; => (left out)', 1],
    ],
  );
});
