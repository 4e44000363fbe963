import { describe, expect, it } from 'vitest';
import { checked } from '../../checked.ts';
import { withSettings } from './specs.ts';

const tla = String.raw;

const sum = 'RECURSIVE Sum(_) Sum(s) == IF s = <<>> THEN 0 ELSE Head(s) + Sum(Tail(s))';

async function notesOn(
  definitions: string,
  expression: string,
  hasSettings = true,
): Promise<readonly string[]> {
  const spec = tla`---- MODULE Spec ----
EXTENDS Naturals, Sequences, SequencesExt, Resources
${definitions}
(* --mpcal Spec {
  archetype A(ref in, ref out) variables log = <<>>; { a: while (TRUE) { log := Append(log, in); out := ${expression} } }
  process (P = 1) == instance A(NewInputChannel({1}, 2), <<>>) mapping @1 via InputChannel mapping @2 via OutputChannel;
} *)
====`;
  const report = await checked(spec, 'CHECK_DEADLOCK FALSE', hasSettings ? await withSettings('{}') : {});
  expect(report.result).toBe('ok');
  return report.notes.filter((text) => text.includes('recursion'));
}

describe('a note names a recursion that uses the stack', () => {
  it.each([
    ['a call inside a sum', sum, 'Sum(log)', 'Sum (Spec.tla:3:18)'],
    [
      'a call behind another operator',
      `${sum} Twice(s) == 2 * Sum(s)`,
      'Twice(log)',
      'Sum (Spec.tla:3:18) stays',
    ],
    [
      'two operators that call each other',
      'RECURSIVE Even(_), Odd(_) Even(n) == IF n = 0 THEN TRUE ELSE Odd(n - 1) Odd(n) == IF n = 0 THEN FALSE ELSE Even(n - 1)',
      'Even(Len(log))',
      'Even (Spec.tla:3:27), Odd',
    ],
    [
      'an operator in a LET',
      '',
      'LET RECURSIVE Down(_) Down(n) == IF n = 0 THEN 0 ELSE 1 + Down(n - 1) IN Down(Len(log))',
      'Down',
    ],
    [
      'a recursive function',
      '',
      tla`LET f[n \in Nat] == IF n = 0 THEN 0 ELSE log[n] + f[n - 1] IN f[Len(log)]`,
      'f',
    ],
  ])('%s', async (_name, definitions, expression, name) => {
    expect(await notesOn(definitions, expression)).toEqual([
      expect.stringContaining(`the recursion of ${name}`),
    ]);
  });

  it('in an archetype without a resource', async () => {
    const spec = tla`---- MODULE Spec ----
EXTENDS Naturals, Sequences
${sum}
(* --mpcal Spec {
  archetype A(items) { a: print Sum(items) }
  process (P = 1) == instance A(<<1, 2>>);
} *)
====`;
    const { notes } = await checked(spec, '', await withSettings('{}'));
    expect(notes).toContainEqual(expect.stringContaining('the recursion of Sum'));
  });
});

describe('there is no note', () => {
  it.each([
    [
      'for a tail call in a LET',
      '',
      'LET RECURSIVE Down(_) Down(n) == IF n = 0 THEN 0 ELSE Down(n - 1) IN Down(Len(log))',
    ],
    [
      'for a tail call that runs as a loop',
      'RECURSIVE Add(_, _) Add(s, n) == IF s = <<>> THEN n ELSE Add(Tail(s), n + Head(s))',
      'Add(log, 0)',
    ],
    ['for a fold', '', 'FoldLeft(+, 0, log)'],
    ['for a recursion that no archetype uses', sum, 'Len(log)'],
  ])('%s', async (_name, definitions, expression) => {
    expect(await notesOn(definitions, expression)).toEqual([]);
  });

  it('without settings', async () => {
    expect(await notesOn(sum, 'Sum(log)', false)).toEqual([]);
  });
});
