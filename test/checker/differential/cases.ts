/** Small algorithms for the rules of pcal.trans that random ones seldom meet, with TLC's answers. */
import type { ModelFiles } from '../random-models.ts';

export interface AlgorithmCase {
  readonly name: string;
  readonly files: ModelFiles;
  readonly answer: string;
}

const tla = String.raw;

/** `claim` is an invariant, or a property if it starts with `<>`. */
function example(
  name: string,
  algorithm: string,
  claim: string,
  answer: string,
  options = '',
): AlgorithmCase {
  const root = `${options === '' ? '' : `PlusCal options (${options})`}
---- MODULE Root ----
EXTENDS Integers, Sequences
(* --algorithm Root { ${algorithm} } *)
Claim == ${claim}
====`;
  const config = `SPECIFICATION Spec CONSTANT defaultInitValue = defaultInitValue ${claim.startsWith('<>') ? 'PROPERTY' : 'INVARIANT'} Claim`;
  return { name, files: { 'Root.tla': root, 'Root.cfg': config }, answer };
}

export const algorithmCases: readonly AlgorithmCase[] = [
  example(
    'the label of a goto may be in quotes',
    'variable n = 0; { a: n := n + 1; b: if (n < 3) goto "a" else goto "Done" }',
    'n < 4',
    'ok 7',
  ),
  example(
    'the algorithm starts at its first statement, not at a label in a macro',
    'variable n = 10; macro Take() { n := n - 7 } { n := n - 7; Take() }',
    'n >= 0',
    'invariant',
  ),
  example(
    'a procedure starts at its first statement, not at a label in a macro',
    'variable n = 10; macro Take() { n := n - 7 } procedure P() { n := n - 7; Take(); return } { call P() }',
    'n >= 0',
    'invariant',
  ),
  example(
    'added labels are numbered in processes first',
    'procedure P() { return } process (A = 1) { call P() }',
    'pc[1] = "Lbl_2" <=> stack[1] # <<>>',
    'ok 3',
    '-label',
  ),
  example(
    'a loop that begins a macro takes the label of the call',
    'variable n = 0; macro Count() { while (n < 2) n := n + 1 } { a: Count() }',
    tla`pc \in {"a", "Done"}`,
    'ok 4',
    '-label',
  ),
  example(
    'a return after a call in a macro is no tail call',
    'macro M() { call Q() } procedure Q() { return } procedure P() { M(); return } { call P() }',
    'Len(stack) < 2',
    'invariant',
  ),
  example(
    'a with gets a label if its branch began after an assignment',
    'variable n = 0; { a: n := 1; if (n = 1) { b: skip; with (m = 2) n := m } }',
    'pc # "Lbl_1"',
    'invariant',
    '-label',
  ),
  example(
    'a tail call of another procedure keeps the parameters of the caller',
    'procedure Q() { q: return } procedure P(n = 0) { p: call Q(); return } { a: call P(5) }',
    'pc = "Done" => n = 5',
    'ok 4',
  ),
  example(
    'the locals of a procedure start from the values of the calling step',
    'variable n = 1; procedure P() variable k = n; { p: return } { a: n := 2; call P() }',
    'k = IF pc = "p" THEN 2 ELSE 1',
    'ok 3',
  ),
  example(
    'a second @ sees the first update of the same element',
    'variables f = <<0>>, i = 1; { a: f[1] := @ + 1 || f[i] := @ + f[1] + 1 }',
    'pc = "Done" => f = <<2>>',
    'ok 2',
  ),
  example(
    'a fair process is not fair in a procedure that only a macro calls',
    'macro M() { call P() } procedure P() { p: return } fair process (A = 1) { a: M() }',
    '<>(pc[1] = "Done")',
    'liveness',
  ),
  example(
    'termination is a deadlock beside an empty set of endless processes',
    tla`process (A = 1) { a: skip } process (B \in {}) { b: while (TRUE) skip }`,
    tla`pc[1] \in STRING`,
    'deadlock',
  ),
  example(
    'termination is a deadlock if an endless loop ends only after a call',
    'procedure P() { p: return } { a: while (TRUE) { call P(); goto Done } }',
    tla`pc \in STRING`,
    'deadlock',
  ),
];
