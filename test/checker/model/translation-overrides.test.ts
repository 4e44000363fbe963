import { describe, expect, it } from 'vitest';
import { checkModel } from '../../../checker/index.ts';
import { prepared } from '../reduction/compare.ts';
import { problemsOf } from './specs.ts';

const tla = String.raw;

const specOf = (description: string): string => tla`---- MODULE Spec ----
EXTENDS Integers
Ids == {1}
${description}
Two == {1, 2}
Late == x = 5 /\ pc = [p \in Ids \cup {0} |-> IF p = 0 THEN "q" ELSE "b"]
Jump(p) == pc[p] = "a" /\ x' \in {x, x + 3} /\ pc' = [pc EXCEPT ![p] = "Done"]
Quit == pc[0] = "q" /\ x' = 9 /\ pc' = [pc EXCEPT ![0] = "Done"]
Again == pc[0] = "Done" /\ x > 0 /\ x' = x - 1 /\ UNCHANGED pc
OnlyQ == Q \/ Terminating
Narrow == Next /\ x' < 2
Ends == <>(pc[1] = "Done")
QEnds == <>(pc[0] = "Done")
====`;

const algorithm = specOf(tla`(* --algorithm A { variables x = 0;
  fair process (P \in Ids) { a: x := x + 1; b:+ x := 2 * x; }
  fair process (Q = 0) { q:- x := 0; } } *)`);

/** The same system as ordinary definitions. */
const written = specOf(tla`VARIABLES x, pc
vars == <<x, pc>>
Init == x = 0 /\ pc = [p \in Ids \cup {0} |-> IF p = 0 THEN "q" ELSE "a"]
Go(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
a(p) == Go(p, "a", "b") /\ x' = x + 1
b(p) == Go(p, "b", "Done") /\ x' = 2 * x
P(p) == a(p) \/ b(p)
q == Go(0, "q", "Done") /\ x' = 0
Q == q
Terminating == (\A p \in DOMAIN pc : pc[p] = "Done") /\ UNCHANGED vars
Next == Q \/ Terminating \/ \E p \in Ids : P(p)
Spec == Init /\ [][Next]_vars /\ WF_vars(pc[0] # "q" /\ Q) /\ \A p \in Ids : WF_vars(P(p)) /\ SF_vars(b(p))`);

async function outcomeOf(spec: string, config: string): Promise<readonly unknown[]> {
  const { report } = await checkModel(prepared({ spec, config: `CONSTANT ${config}` }));
  return [report.result, report.result === 'ok' && report.distinct];
}

describe('an override of a formula that pcal.trans defines', () => {
  it.each([
    ['Init <- Late PROPERTY Ends', 'ok'],
    ['Init <- Late PROPERTY QEnds', 'property'],
    ['Next <- OnlyQ SPECIFICATION Spec', 'deadlock'],
    ['Terminating <- FALSE', 'deadlock'],
    ['Terminating <- Again CHECK_DEADLOCK FALSE', 'ok'],
    ['a <- Jump Ids <- Two PROPERTY Ends', 'ok'],
    ['b <- FALSE CHECK_DEADLOCK FALSE PROPERTY Ends', 'property'],
    ['P <- Jump q <- Quit INIT Init NEXT Next', 'ok'],
    ['a <- Jump INIT Init NEXT Narrow', 'ok'],
  ])('works as for a definition: %s', async (config, result) => {
    const outcome = await outcomeOf(algorithm, config);
    expect(outcome).toEqual(await outcomeOf(written, config));
    expect(outcome[0]).toBe(result);
  });

  it.each([
    '--fair algorithm A { procedure F() { f: return; } { a: call F(); } }',
    '--mpcal A { procedure F() { f: return; } archetype B() { a: call F(); } fair process (P = 1) == instance B(); }',
  ])('reaches the labels of %s', async (text) => {
    const spec = `---- MODULE Spec ----\nEXTENDS Sequences\n(* ${text} *)\n====`;
    expect(await outcomeOf(spec, 'a <- FALSE CHECK_DEADLOCK FALSE')).toEqual(['ok', 1]);
    expect(await outcomeOf(spec, 'f <- FALSE CHECK_DEADLOCK FALSE')).toEqual(['ok', 2]);
    expect(await outcomeOf(spec, 'Terminating = FALSE CHECK_DEADLOCK FALSE PROPERTY Termination')).toEqual([
      'ok',
      3,
    ]);
  });

  it('must not use that formula', () => {
    expect(problemsOf({ spec: algorithm, config: 'CONSTANT Next <- Narrow' })).toEqual([
      'MP110: Narrow uses Next, so it would be defined by itself.',
    ]);
  });
});
