import { describe, expect, it } from 'vitest';
import {
  check,
  listenToWarnings,
  prepareModel,
  renderTrace,
  simulateModel,
  SpecProblem,
} from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { checked } from './checked.ts';

// The documented example of a spec as a unit test.
describe('the lock service', () => {
  it('the lock service satisfies its properties', async () => {
    const report = await check({ spec: 'specs/locksvc/locksvc.tla', config: 'specs/locksvc/models/MC.cfg' });
    expect(report.trace && renderTrace(report.trace)).toBeUndefined();
    expect(report.result).toBe('ok');
  });
});

describe('check', () => {
  it('options add constants and properties to the configuration', async () => {
    const report = await check({
      spec: 'specs/locksvc/locksvc.tla',
      config: 'specs/locksvc/models/MC.cfg',
      constants: ['NumClients = 2'],
      invariants: ['Len(waiting) < 2'],
    });
    expect(report).toMatchObject({ result: 'invariant', violated: 'Len(waiting) < 2' });
    expect(report.trace?.states).toHaveLength(report.depth);
  });

  it('trace expressions can read the level of each state', async () => {
    const { trace } = await check({
      spec: 'test/checker/corpus/AwaitMid.tla',
      config: 'test/checker/corpus/AwaitMid.cfg',
      traceExpressions: ['TLCGet("level")'],
    });
    expect(trace?.states.map(({ expressions }) => expressions)).toEqual(
      [1, 2, 3, 4].map((value) => [{ name: 'TLCGet("level")', value }]),
    );
  });

  it('an invalid spec throws an error with source positions', async () => {
    const problem = check({ spec: 'specs/locksvc/locksvc.tla', config: false });
    await expect(problem).rejects.toThrow(SpecProblem);
    await expect(problem).rejects.toThrow('NumClients');
  });
});

describe('an assignment outside the domain of a function', () => {
  const text = `---- MODULE Spec ----
EXTENDS Naturals
Bump(r) == [r EXCEPT !.hits = @ + 1]
(* --mpcal Bank {
  archetype A(ref all[_])
  variables own = [balance |-> 10];
  {
    first: own.ballance := 5;
    second: all[7] := 1;
    third: own := Bump(own);
    fourth: own.balance := 1;
  }
  variables accounts = [i \\in 1..2 |-> 0];
  process (P \\in {1, 2}) == instance A(ref accounts[_]);
} *)
====`;
  const wanted = [
    'Spec.tla:3:12 the update has no effect at "hits", which is not in the domain of [balance |-> 10]. Correct the key, or add it with f @@ (key :> value)',
    'Spec.tla:8:12 the update has no effect at "ballance", which is not in the domain of [balance |-> 10]. Correct the key, or add it with f @@ (key :> value)',
    'Spec.tla:9:13 the update has no effect at 7, which is not in the domain of <<0, 0>>. Indices start at 1, and Append(s, x) adds an element',
  ];

  const warningsOf = async (run: () => Promise<unknown>): Promise<readonly string[]> => {
    const warnings: string[] = [];
    const end = listenToWarnings((message, at) => {
      warnings.push(`${at?.file}:${at?.line}:${at?.column} ${message}`);
    });
    try {
      await run();
    } finally {
      end();
    }
    return warnings.sort();
  };

  it('a check warns once, with the position, for any number of processes and states', async () => {
    expect(await warningsOf(() => checked(text, ''))).toEqual(wanted);
  });

  it('a parallel simulation gives the warning too', async () => {
    const { value } = prepareModel({
      source: new Source('Spec.tla', text),
      findModule: () => undefined,
      config: undefined,
    });
    if (value === undefined) throw new Error('the spec has no errors');
    const walks = { walks: 4, depth: 20, seed: 1, workers: 2 };
    expect(await warningsOf(() => simulateModel(value, walks))).toEqual(wanted);
  });
});

describe('a search for cycles', () => {
  const text = String.raw`---- MODULE Spec ----
    EXTENDS Naturals, TLC
    VARIABLE x
    Next == x < 5 /\ x' = x + 1
    Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
    Arrives == <>(x = 5)
    Sets == TLCSet(1, x)
    Gets == TLCGet("distinct") < 9 + x
    ====`;
  const config = 'SPECIFICATION Spec PROPERTY Arrives CHECK_DEADLOCK FALSE';

  it.each([1, 2])(
    'does not take the limit on depth for the end of a behaviour, with %i workers',
    async (workers) => {
      const report = await checked(text, config, { maximumDepth: 3, workers });
      expect(report.notes.join()).not.toContain('no behaviour');
      expect(report).toMatchObject({
        result: 'incomplete',
        distinct: 3,
      });
    },
  );

  it.each(['Sets', 'Gets'])('cannot be saved if the invariant %s uses a register', async (name) => {
    const checkpoint = { save: () => Promise.resolve(), resumed: undefined };
    await expect(checked(text, `${config} INVARIANT ${name}`, { checkpoint })).rejects.toMatchObject({
      code: 'CHECKPOINT_UNSUPPORTED',
    });
  });
});
