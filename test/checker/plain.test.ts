import { describe, expect, it } from 'vitest';
import { renderTrace } from '../../checker/index.ts';
import { checked } from './checked.ts';

const lamps = `---- MODULE Lamps ----
EXTENDS Integers
VARIABLES lit, count
Init == lit = {} /\\ count = 0
Light(l) == l \\notin lit /\\ lit' = lit \\cup {l} /\\ count' = count + 1
Break == \\E l \\in lit : lit' = lit \\ {l} /\\ UNCHANGED count
Next == (\\E l \\in 1..3 : Light(l)) \\/ Break
Spec == Init /\\ [][Next]_<<lit, count>>
Few == count < 3
Small == count < 5
====`;

describe('a specification without an algorithm', () => {
  it('a plain spec is explored through INIT and NEXT', async () => {
    const { result, distinct, initial } = await checked(lamps, 'INIT Init NEXT Next CONSTRAINT Small');
    expect([result, initial, distinct]).toEqual(['ok', 1, 28]);
  });

  it('counterexamples name the actions of a plain spec', async () => {
    const { result, trace } = await checked(lamps, 'SPECIFICATION Spec INVARIANT Few');
    expect(result).toBe('invariant');
    expect(trace && renderTrace(trace)).toContain('Light');
  });
});

it('an inner module may extend a module that its outer module extends too', async () => {
  const Shelf = `---- MODULE Shelf ----\nEXTENDS Naturals\nVARIABLE a\nN == INSTANCE Naturals\nRise == a' = (a + 1) % 3\n====`;
  const spec = `---- MODULE Spec ----
EXTENDS Shelf
---- MODULE Walk ----
EXTENDS Shelf
Step == Rise
====
---- MODULE Again ----
INSTANCE Shelf
====
A == INSTANCE Again
VARIABLE b
W(a2) == INSTANCE Walk WITH a <- a2
Init == a = 0 /\\ b = 0
Next == (W(b)!Step /\\ UNCHANGED a) \\/ (Rise /\\ UNCHANGED b)
====`;
  const report = await checked(spec, 'INIT Init NEXT Next', { modules: { Shelf } });
  expect([report.result, report.distinct]).toEqual(['ok', 9]);
});
