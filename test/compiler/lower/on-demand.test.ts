import { describe, expect, it } from 'vitest';
import { outcome, show, spec, typescriptOf } from '../emit/harness.ts';

const tla = String.raw;

const before = tla`Broken(n) == {1 \div (n - n)}
Above(n) == {i \in Nat : i > n}
Either(n) == {n} \cup Broken(n)
Listed(n) == {n, n + 1}
Shares(n) == [i \in 0..n |-> n \div i]
Table(n) == [i \in 0..n, j \in Nat |-> j \div i]
Pairs(n) == [<<i, j>> \in Nat \X Nat |-> n * i + j]`;

const storing = (expression: string): string =>
  `archetype A(ref out) variables n = 2; { l: out := ${expression} }`;

describe('only the needed part of a set or a function is evaluated', () => {
  it.each([
    [tla`n \in {n} \cup Broken(n)`, 'TRUE'],
    [tla`n \in {1} \cap Broken(n)`, 'FALSE'],
    [tla`n \notin {1} \ Broken(n)`, 'TRUE'],
    [tla`n \in Either(n)`, 'TRUE'],
    [tla`<<3 \in Above(n), 2 \in Above(n)>>`, '<<TRUE, FALSE>>'],
    [tla`{3, 4} \subseteq Above(n)`, 'TRUE'],
    [tla`{3} \in SUBSET Above(n)`, 'TRUE'],
    [tla`<<3, 2>> \in Seq(Above(n))`, 'FALSE'],
    [tla`<<3, 2>> \in Above(n) \X Above(1)`, 'TRUE'],
    [tla`[a |-> 3] \in [a: Above(n)]`, 'TRUE'],
    [tla`<<3>> \in [{1} -> Above(n)]`, 'TRUE'],
    [tla`3 \in UNION {Above(i) : i \in {n, 7}}`, 'TRUE'],
    [tla`3 \in IF n = 2 THEN Above(n) ELSE {}`, 'TRUE'],
    [tla`3 \in IF n = 1 THEN {} ELSE Above(n)`, 'TRUE'],
    [tla`3 \in LET m == n IN Above(m)`, 'TRUE'],
    [tla`[i \in 0..n |-> n \div i][1]`, '2'],
    ['Shares(n)[2]', '1'],
    ['<<Table(n)[2, 6], Table(n)[<<1, 6>>]>>', '<<3, 6>>'],
    ['<<Pairs(n)[3, 1], Pairs(n)[<<1, 3>>]>>', '<<7, 5>>'],
  ])('%s is %s', async (expression, expected) => {
    expect(show(await outcome(storing(expression), { before }))).toBe(expected);
  });

  it.each([
    [tla`1 \in Either(n)`, 'division-by-zero'],
    ['Shares(n)[0]', 'division-by-zero'],
    ['Table(n)[3, 1]', 'not-in-domain'],
    ['Table(n)[<<3, 1>>]', 'not-in-domain'],
    ['Pairs(n)[1, -1]', 'not-in-domain'],
  ])('%s still fails with %s', async (expression, code) => {
    await expect(outcome(storing(expression), { before })).rejects.toMatchObject({ cause: { code } });
  });

  it.each([
    [tla`n \in Listed(n)`, 0],
    [tla`{n} \subseteq Either(n)`, 0],
    [tla`n \in Either(n) /\ 1 \in Either(1 + n)`, 1],
  ])('%s needs %i more copies of its definition', (expression, count) => {
    const code = typescriptOf(spec(storing(expression), { before }));
    expect(code.split('Builds only the parts that are needed.').length - 1).toBe(count);
  });
});
