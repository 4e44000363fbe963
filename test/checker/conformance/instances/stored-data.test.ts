/** Validation takes stored data on trust only where the logs cannot show how they came about. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';

const spec = specOf(
  'bank',
  `---- MODULE bank ----
EXTENDS Naturals, Sequences, Resources
(* --mpcal bank {
  archetype ABank(ref sum, ref out) variables n = 0; { add: while (TRUE) { n := n + 1; sum := sum + 1; out := n } }
  variables stored = 0, shown = <<>>;
  process (Bank = 1) == instance ABank(ref stored, ref shown)
    mapping stored via SharedVariable mapping shown via OutputChannel;
} *)
AllShown == Len(shown) = n
AlwaysShown == []AllShown
SmallSum == stored < 10
FewSteps == n = 0 /\\ [][n' < 10]_n
====`,
  'INVARIANTS AllShown SmallSum PROPERTIES AlwaysShown FewSteps',
);

const add = (n: number, sum: number): string =>
  `add -> add: read sum = ${sum}; write sum = ${sum + 1}; write out = ${n + 1}`;
const found = (sum: number | string): object => ({ found: ['ABank.sum', [], `${sum}`] });
const resumes = (n: number, label = 'add', calls = ''): object => ({
  resumes: `[version |-> 1, archetype |-> "ABank", self |-> 1, label |-> "${label}", variables |-> [n |-> ${n}], calls |-> <<${calls}>>, tasks |-> <<>>]`,
});
const life = (name: string, lines: Recorded['lines'], header: object = {}): Recorded => ({
  of: `ABank(1)@${name}`,
  header: {
    node: 'bank',
    durable: true,
    resumed: true,
    stored: ['ABank.sum'],
    recovered: ['ABank.sum'],
    ...header,
  },
  lines: [...lines, end],
});
const judged = (...lives: readonly Recorded[]): ConformanceReport =>
  validateRun(spec, recordings(lives), { strict: true });
const from = (n: number, sum: number, name = 'a'): Recorded =>
  life(name, [resumes(n), found(sum), add(n, sum)]);

describe('a run from stored data', () => {
  it('is excused only from the formulas that read its past', () => {
    const { result, notes } = judged(from(3, 3));
    expect([result, notes.join(' ')]).toEqual([
      'conforms',
      expect.stringContaining('satisfies SmallSum, FewSteps. Not judged: AllShown, AlwaysShown.'),
    ]);
    expect(judged(from(3, 9)).message).toContain('violates the invariant SmallSum');
    expect(judged(from(9, 3)).message).toContain('violates the property FewSteps');
  });

  it('is rejected if a value appears on a disk that was empty', () => {
    const empty = life('a', [], { resumed: false, fresh: true, recovered: [] });
    expect([0, 5].map((sum) => judged(empty, from(0, sum, 'b')).result)).toEqual(['conforms', 'differs']);
  });

  it('is rejected if a later life finds another value than the earlier one has left', () => {
    expect([4, 3].map((sum) => judged(from(3, 3), from(4, sum, 'b')).result)).toEqual([
      'conforms',
      'differs',
    ]);
  });

  it('does not begin with a value that is found only after an earlier life has used the variable', () => {
    const resultWith = (sum: number): string =>
      judged(life('a', [resumes(3), add(3, sum)]), from(4, sum + 1, 'b')).result;
    // The first life does not say what it found, so its read of 5 may be right.
    expect([0, 5].map(resultWith)).toEqual(['conforms', 'undecided']);
  });

  it('begins with the value on the disk of a replica', () => {
    const header = { stored: [], resources: { sum: [{ kind: 'Replica', replicas: ['sum', '{1}'] }] } };
    const resultWith = (sum: number): string =>
      judged(life('a', [resumes(3), found(3), add(3, sum)], header)).result;
    expect([3, 0].map(resultWith)).toEqual(['conforms', 'differs']);
  });

  const tailCall = '[procedure |-> "P", label |-> "p", variables |-> ("&x" :> 1), references |-> <<>>]';

  it.each([
    ['a state that is too large', [{ resumes: null }, found(3)]],
    ['a value that is too large', [resumes(3), found('#1a2b3c4d')]],
    ['a variable that a tail call has left', [resumes(3, 'add', tailCall), found(3)]],
  ])('gets no verdict if it fails after %s', (_, lines) => {
    expect(judged(life('a', [...lines, add(3, 3)])).result).toBe('undecided');
  });

  it('is refused if the spec lacks its label', () => {
    expect(() => judged(life('a', [resumes(3, 'gone'), add(3, 0)]))).toThrow('begins with the label gone');
  });
});

describe('a variable whose elements are split among nodes', () => {
  const shops = specOf(
    'shops',
    `---- MODULE shops ----
EXTENDS Naturals, Resources
(* --mpcal shops {
  archetype AShop(ref left[_]) { sell: while (TRUE) { left[self + 2] := left[self + 2] - 1 } }
  variables bins = [bin \\in 3..4 |-> 10];
  process (Shop \\in 1..2) == instance AShop(ref bins[_]) mapping bins[_] via Persistent;
} *)
NoneFull == \\A bin \\in 3..4 : bins[bin] < 10
====`,
    'INVARIANT NoneFull',
  );
  const shop = (id: number, copy: string | undefined, read?: number): Recorded => ({
    of: `AShop(${id})@life${id}`,
    header: {
      node: `${id}`,
      stored: ['AShop.left'],
      ...(copy !== undefined && { resumed: true, recovered: ['AShop.left'] }),
    },
    lines: [
      ...(copy === undefined ? [] : [{ found: ['AShop.left', [], copy] }]),
      ...(read === undefined
        ? []
        : [`sell -> sell: read left[${id + 2}] = ${read}; write left[${id + 2}] = ${read - 1}`]),
      end,
    ],
  });

  it.each([
    ['takes each element from its user', '(3 :> 8 @@ 4 :> 9)', 7, 'conforms'],
    [
      'takes an unused element from the node that has changed it',
      '(3 :> 10 @@ 4 :> 9)',
      undefined,
      'conforms',
    ],
    ["rejects a read of the other node's stale element", '(3 :> 8 @@ 4 :> 9)', 8, 'differs'],
  ])('%s', (_, secondCopy, firstRead, result) => {
    const lives = [shop(1, '(3 :> 7 @@ 4 :> 10)', firstRead), shop(2, secondCopy, 9)];
    const report = validateRun(shops, recordings(lives), { strict: true });
    expect(report.result, report.message).toBe(result);
  });

  it.each([
    ['a new node has its initial value', undefined, 10, 'conforms'],
    ['a new node has no other value', undefined, 9, 'differs'],
    ['a node with data has its stored value', '(3 :> 10 @@ 4 :> 9)', 9, 'conforms'],
    ['a node that has stored no such key is missing', '(3 :> 10)', 10, 'differs'],
  ])('a new key of %s', (_, secondCopy, secondRead, result) => {
    const lives = [shop(1, '(3 :> 7)', 7), shop(2, secondCopy, secondRead)];
    const report = validateRun(shops, recordings(lives));
    expect(report.result, report.message).toBe(result);
  });

  it('gives an old node no new key', () => {
    const lives = [shop(1, undefined, 10), shop(2, '(3 :> 10)', 10)];
    expect(validateRun(shops, recordings(lives)).result).toBe('differs');
  });

  it('takes an unused element from the later log too', () => {
    const lives = [shop(1, '(3 :> 7 @@ 4 :> 10)', 7), shop(2, '(3 :> 10 @@ 4 :> 9)')];
    expect(validateRun(shops, recordings(lives), { strict: true }).result).toBe('conforms');
  });
});
