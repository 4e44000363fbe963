import { afterEach, describe, expect, it, vi } from 'vitest';
import { TermTable } from '../../../checker/liveness/terms.ts';
import { checked } from '../checked.ts';

const tla = String.raw;

const specWith = (property: string): string => tla`---- MODULE Spec ----
EXTENDS Naturals
CONSTANT N
VARIABLE n
Up(i) == n = i /\ n < 3 /\ n' = n + 1
Steps == n = 0 /\ [][Up(n)]_n
One == Steps /\ WF_n(Up(n))
Weak == Steps /\ \A i \in 0..N : WF_n(Up(i))
Strong == Steps /\ \A i \in 0..N : SF_n(Up(i))
Claim == ${property}
====`;

afterEach(() => {
  vi.restoreAllMocks();
});

describe('many instances of a temporal formula', () => {
  it.each([
    ['One', tla`\A i \in 1..N : [](n = i => [](n >= i))`, 'ok'],
    ['One', tla`\A i \in 1..N : n = i ~> n = 3`, 'ok'],
    ['One', tla`\A i \in 1..N : n = N - i ~> n = 2`, 'property'],
    ['One', tla`[]<>(\A i \in 1..N : n = i => <>(n = 3))`, 'ok'],
    ['One', tla`[]<>(\A i \in 1..N : n = i => <>(n = 2))`, 'property'],
    ['One', tla`\E i \in 1..N : <>(n = i) /\ <>(n = 3)`, 'ok'],
    ['One', tla`\E i \in 1..N : <>(n = i + 3) /\ <>(n = 3)`, 'property'],
    ['One', tla`(\A i \in 1..N : <>(n = i) => <>(n = 3)) => <>(n = 2)`, 'ok'],
    ['One', tla`n = 0 => \A i \in 1..N : []<>(n = i) => <>(n = 3)`, 'ok'],
    ['Weak', tla`\A i \in 1..N : n = i ~> n = 3`, 'ok'],
    ['Weak', 'Strong', 'ok'],
    ['Strong', 'Weak', 'ok'],
    ['Steps', 'Weak', 'property'],
  ])('the work on terms grows linearly: %s with %s', async (specification, property, result) => {
    // Every rewriting and every expansion in the automaton negates its terms.
    const negations = vi.spyOn(TermTable.prototype, 'not');
    const workFor = async (count: number): Promise<number> => {
      negations.mockClear();
      const config = `SPECIFICATION ${specification} CONSTANT N = ${count} PROPERTY Claim CHECK_DEADLOCK FALSE`;
      expect((await checked(specWith(property), config)).result).toBe(result);
      return negations.mock.calls.length;
    };
    expect(await workFor(150)).toBeLessThan(4 * (await workFor(50)));
  });
});
