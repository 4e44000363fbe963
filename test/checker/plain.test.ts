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
