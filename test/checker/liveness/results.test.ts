import { describe, expect, it } from 'vitest';
import { describeFormula } from '../../../checker/liveness/index.ts';
import type { LivenessOptions, LivenessResult } from '../../../checker/liveness/index.ts';
import type { Formula } from '../../../checker/model/index.ts';
import { TlaEvaluationError } from '../../../runtime/index.ts';
import { sized } from '../../bulk.ts';
import {
  always,
  and,
  box,
  eventually,
  implies,
  inStates,
  leadsTo,
  not,
  or,
  toyGraph,
  toyModel,
  weak,
} from './toy.ts';
import type { Toy, ToyEdge } from './toy.ts';
import { checkProperties } from './finished.ts';

function check(toy: Toy, formulas: readonly Formula[], options: LivenessOptions = {}): LivenessResult {
  return checkProperties(toyModel(toy, formulas), toyGraph(toy), options);
}

const a = 0;
const b = 1;
/** 0 -a-> 1 -b-> 2 */
const line: Toy = {
  stateCount: 3,
  initialStates: [0],
  edges: [
    [0, a, 1],
    [1, b, 2],
  ],
  fairness: [weak(a, b)],
};
/** As `line`, but 2 is outside the constraint. */
const cut: Toy = {
  ...line,
  stateCount: 2,
  edges: [
    [0, a, 1],
    [1, b, undefined],
  ],
};
const arrives = eventually(inStates(2));
const failing = (state: number): Formula => ({
  kind: 'state',
  text: 'Head(q) = 1',
  holds: ([here]) => {
    if (here === state) throw new TlaEvaluationError('empty-sequence', 'Head of an empty sequence', []);
    return false;
  },
});

describe('verdicts', () => {
  it('checking stops at the first violated property', () => {
    const { verdicts } = check(line, [arrives, always(inStates(0)), arrives]);
    expect(verdicts.map(({ kind, property }) => [property.name, kind])).toEqual([
      ['Property0', 'holds'],
      ['Property1', 'violated'],
    ]);
  });

  it('checkAll continues to the last property', () => {
    const { verdicts } = check(line, [always(inStates(0)), arrives], { checkAll: true });
    expect(verdicts.map(({ kind }) => kind)).toEqual(['violated', 'holds']);
  });

  it('a model without properties has no verdicts or warnings', () => {
    expect(check(cut, [])).toEqual({ verdicts: [], warnings: [] });
  });

  it('an error in a state predicate is reported with its state', () => {
    const [verdict] = check(line, [eventually(failing(1))]).verdicts;
    expect(verdict).toMatchObject({
      kind: 'error',
      predicate: 'Head(q) = 1',
      error: { code: 'empty-sequence' },
      behaviour: {
        kind: 'finite',
        states: [
          { state: 0, step: undefined },
          { state: 1, step: a },
        ],
      },
    });
  });

  it('an error in an action is reported with its step', () => {
    const action: Formula = {
      kind: 'action',
      text: '[Next]_s',
      holds: ([before], [after]) => {
        if (before === 1 && after === 2) throw new TlaEvaluationError('code', 'message', []);
        return true;
      },
    };
    const [verdict] = check(line, [always(action)]).verdicts;
    expect(verdict).toMatchObject({
      kind: 'error',
      behaviour: { states: [{ state: 0 }, { state: 1, step: a }, { state: 2, step: b }] },
    });
  });

  it('an internal error in a predicate propagates', () => {
    const broken: Formula = {
      kind: 'state',
      text: 'P',
      holds: () => {
        throw new RangeError('a mistake');
      },
    };
    expect(() => check(line, [eventually(broken)])).toThrow(RangeError);
  });

  it('junctions short-circuit from left to right', () => {
    const guarded = always(or(inStates(1), not(failing(1))));
    expect(check(line, [guarded]).verdicts[0]?.kind).toBe('holds');
  });

  it('a predicate is evaluated once per state', () => {
    let count = 0;
    const counted: Formula = {
      kind: 'state',
      text: 'P',
      holds: ([state]) => {
        count += 1;
        return state === 2;
      },
    };
    check(line, [eventually(counted), leadsTo(counted, always(counted)), always(eventually(counted))]);
    expect(count).toBe(3);
  });
});

describe('constraints', () => {
  it('a step that leaves the constraints still counts as enabled', () => {
    // Stuttering in 1 is unfair, although no step from there stays inside the constraint.
    expect(check(cut, [arrives]).verdicts[0]?.kind).toBe('holds');
    expect(check({ ...cut, fairness: [weak(a)] }, [arrives]).verdicts[0]?.kind).toBe('violated');
  });

  it('a constraint that cuts off behaviours gets a warning', () => {
    expect(check({ ...cut, fairness: [] }, [always(inStates(0, 1))]).warnings).toEqual(['constraint']);
  });

  it('a constraint that leaves no fair behaviour gets a warning', () => {
    expect(check(cut, [arrives]).warnings).toEqual(['constraint', 'no-behaviour']);
  });
});

describe('warnings', () => {
  it('an unrestricted check has no warnings', () => {
    expect(check(line, [arrives]).warnings).toEqual([]);
  });

  it('symmetry, views and incomplete searches get warnings', () => {
    const folded = { ...line, hasSymmetry: true, hasView: true };
    expect(check(folded, [arrives], { isIncomplete: true }).warnings).toEqual([
      'symmetry',
      'view',
      'incomplete',
    ]);
  });

  it('unsatisfiable assumptions get a warning', () => {
    const impossible = { ...line, assumedFormulas: [always(eventually(inStates(0)))] };
    expect(check(impossible, [arrives]).warnings).toEqual(['no-behaviour']);
    expect(check({ ...line, assumedFormulas: [arrives] }, [arrives]).warnings).toEqual([]);
  });
});

describe('an incomplete search', () => {
  it('does not claim that no behaviour is fair', () => {
    const unmet = { ...line, assumedFormulas: [always(eventually(inStates(0)))] };
    expect(check(unmet, [arrives], { isIncomplete: true }).warnings).toEqual(['incomplete']);
  });

  it('does not claim that a premise is never true', () => {
    const property = { kind: 'leadsTo', left: inStates(77), right: inStates(0) } as const;
    expect(check(line, [property]).verdicts).toMatchObject([{ notes: [{ operator: '~>' }] }]);
    expect(check(line, [property], { isIncomplete: true }).verdicts).toMatchObject([{ notes: [] }]);
  });

  it('an unexpanded state is not treated as a dead end', () => {
    // State 1 was found, but not expanded: stuttering there is unfair.
    const model = toyModel(line, [arrives]);
    const found = toyGraph({ ...line, stateCount: 2, edges: line.edges.slice(0, 1) });
    expect(checkProperties(model, found, { isIncomplete: true }).verdicts[0]?.kind).toBe('holds');
    expect(checkProperties(model, found).verdicts[0]?.kind).toBe('violated');
  });

  it('counterexamples among the expanded states are found', () => {
    const model = toyModel({ ...line, fairness: [weak(b)] }, [arrives]);
    const found = toyGraph({ ...line, stateCount: 2, edges: line.edges.slice(0, 1) });
    const [verdict] = checkProperties(model, found, { isIncomplete: true }).verdicts;
    expect(verdict).toMatchObject({ kind: 'violated', counterexample: { kind: 'stuttering' } });
  });
});

describe('vacuity notes', () => {
  function notes(formula: Formula): string[] {
    const [verdict] = check(line, [formula]).verdicts;
    if (verdict?.kind !== 'holds') throw new Error('expected a property that holds');
    return verdict.notes.map(({ operator, never }) => `${never} ${operator}`);
  }
  const nowhere = inStates(7);

  it('a ~> whose left side is never true gets a note', () => {
    expect(notes(leadsTo(nowhere, inStates(2)))).toEqual(['s \\in {7} ~>']);
    expect(notes(leadsTo(inStates(1), inStates(2)))).toEqual([]);
  });

  it('an implication that is never triggered gets a note', () => {
    expect(notes(always(implies(nowhere, inStates(2))))).toEqual(['s \\in {7} =>']);
    expect(notes(and(arrives, always(implies(inStates(0), arrives))))).toEqual([]);
  });

  it('an implication outside [] is tested only in initial states', () => {
    expect(notes(implies(inStates(1), always(inStates(7))))).toEqual(['s \\in {1} =>']);
  });

  it('an antecedent that no fair behaviour satisfies gets a note', () => {
    const often = (state: number): Formula => always(eventually(inStates(state)));
    expect(notes(implies(often(0), often(1)))).toEqual(['[](<>(s \\in {0})) =>']);
    expect(notes(implies(often(2), arrives))).toEqual([]);
  });

  it('there is no note under a negation or with skipVacuity', () => {
    expect(notes(not(eventually(not(implies(nowhere, arrives)))))).toEqual([]);
    const [verdict] = check(line, [leadsTo(nowhere, arrives)], { skipVacuity: true }).verdicts;
    expect(verdict).toMatchObject({ kind: 'holds', notes: [] });
  });

  it('there is no note if the left side fails to evaluate', () => {
    expect(notes(or(arrives, leadsTo(failing(2), arrives)))).toEqual([]);
  });
});

describe('formulas as text', () => {
  it('every operator is printed in TLA+ notation', () => {
    const p: Formula = { kind: 'state', text: 'P', holds: () => true };
    const q: Formula = { kind: 'state', text: 'x = 1', holds: () => true };
    expect(describeFormula(always(implies(p, eventually(q))))).toBe('[](P => (<>(x = 1)))');
    expect(describeFormula(and(leadsTo(p, q), not(p), always(box())))).toBe(
      '(P ~> (x = 1)) /\\ (~P) /\\ ([]([A]_s))',
    );
    expect(describeFormula({ kind: 'equivalent', left: p, right: or() })).toBe('P <=> FALSE');
  });
});

describe('large graphs', () => {
  const size = sized(30_000, 200_000);

  it('a large graph does not overflow the stack', () => {
    const edges = Array.from({ length: size }, (_, state): ToyEdge => [state, a, (state + 1) % size]);
    const ring: Toy = { stateCount: size, initialStates: [0], edges: [], fairness: [weak(a)] };
    // The same graph as toyGraph builds, but in linear time.
    const graph = {
      ...toyGraph({ ...ring, stateCount: 0 }),
      stateCount: size,
      parents: new Uint32Array(size),
      firstEdge: Uint32Array.from(edges.keys()),
      edgeCount: new Uint32Array(size).fill(1),
      edgeTargets: Uint32Array.from(edges, ([, , to]) => to ?? 0),
      edgeSteps: new Uint16Array(size),
    };
    const model = toyModel({ ...ring, edges: edges.slice(0, 1) }, [
      always(eventually(inStates(0))),
      leadsTo(inStates(1), inStates(5)),
      eventually(always(inStates(0))),
    ]);
    const { verdicts } = checkProperties(model, graph);
    expect(verdicts.map(({ kind }) => kind)).toEqual(['holds', 'holds', 'violated']);
    const [, , last] = verdicts;
    expect(last?.kind === 'violated' ? last.counterexample.states.length : 0).toBe(size);
  });
});
