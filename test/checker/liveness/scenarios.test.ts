import { describe, expect, it } from 'vitest';
import type { PropertyVerdict } from '../../../checker/liveness/index.ts';
import type { Formula } from '../../../checker/model/index.ts';
import {
  always,
  and,
  box,
  diamond,
  eventually,
  implies,
  inStates,
  leadsTo,
  not,
  or,
  strong,
  toyGraph,
  toyModel,
  weak,
} from './toy.ts';
import type { Toy, ToyEdge } from './toy.ts';
import { checkProperties } from './finished.ts';

function verdictOn(toy: Toy, formula: Formula): PropertyVerdict {
  const { verdicts } = checkProperties(toyModel(toy, [formula]), toyGraph(toy));
  const [verdict] = verdicts;
  if (verdict === undefined) throw new Error('no verdict');
  return verdict;
}

/**
 * Returns `holds` or the counterexample. `0 -a-> 1 -b-> (0)` loops back to 0, and `0 ...` stutters. Steps are named a,
 * b, c, ...
 */
function shown(toy: Toy, formula: Formula): string {
  const verdict = verdictOn(toy, formula);
  if (verdict.kind === 'holds') return 'holds';
  const { states, loop, kind } = verdict.kind === 'violated' ? verdict.counterexample : verdict.behaviour;
  const name = (step: number | undefined): string => (step === undefined ? '-' : 'abcdefgh'.charAt(step));
  let text = states
    .map(({ state, step }, at) => (at === 0 ? `${state}` : ` -${name(step)}-> ${state}`))
    .join('');
  if (kind === 'stuttering') text += ' ...';
  if (kind === 'lasso') text += ` -${name(loop?.step)}-> (${states[loop?.to ?? -1]?.state})`;
  return text;
}

const a = 0;
const b = 1;
const c = 2;
const d = 3;
const toy = (edges: readonly ToyEdge[], fairness: Toy['fairness'] = []): Toy => ({
  stateCount: Math.max(...edges.flatMap(([from, , to]) => [from, to ?? 0])) + 1,
  initialStates: [0],
  edges,
  fairness,
});

/** 0 -> 1 -> 2, and nothing more. */
const line = (...fairness: Toy['fairness']): Toy =>
  toy(
    [
      [0, a, 1],
      [1, b, 2],
    ],
    fairness,
  );
/** 0 <-> 1, and from 0 to 2. */
const exit = (...fairness: Toy['fairness']): Toy =>
  toy(
    [
      [0, a, 1],
      [1, b, 0],
      [0, c, 2],
    ],
    fairness,
  );

describe('<>P', () => {
  const arrives = eventually(inStates(2));

  it('<>P is violated by initial stuttering without fairness', () => {
    expect(shown(line(), arrives)).toBe('0 ...');
  });
  it('<>P is violated by stuttering before an unfair step', () => {
    expect(shown(line(weak(a)), arrives)).toBe('0 -a-> 1 ...');
  });
  it('<>P holds if every step on the way is weakly fair', () => {
    expect(shown(line(weak(a), weak(b)), arrives)).toBe('holds');
  });
  it('<>P holds if some fair step is always taken until the goal', () => {
    expect(shown(line(weak(a, b)), arrives)).toBe('holds');
  });
  it('<>P is violated if an intermittently enabled step is only weakly fair', () => {
    expect(shown(exit(weak(a, b), weak(c)), arrives)).toBe('0 -a-> 1 -b-> (0)');
  });
  it('<>P holds if an intermittently enabled step is strongly fair', () => {
    expect(shown(exit(weak(a, b), strong(c)), arrives)).toBe('holds');
  });
  it('<>P is violated by stuttering while the strongly fair step is disabled', () => {
    expect(shown(exit(strong(c)), arrives)).toBe('0 -a-> 1 ...');
  });
  it('<>P is violated if the fair step changes nothing', () => {
    const waiting = toy(
      [
        [0, a, 0],
        [0, b, 1],
      ],
      [weak(a)],
    );
    expect(shown(waiting, eventually(inStates(1)))).toBe('0 ...');
  });
  it('<>P holds if P is true initially', () => {
    expect(shown(line(), eventually(inStates(0)))).toBe('holds');
  });
  it('<>P is checked from every initial state', () => {
    const two: Toy = { ...line(weak(a)), initialStates: [0, 1] };
    expect(shown({ ...two, fairness: [weak(a, b)], initialStates: [0, 2] }, eventually(inStates(1)))).toBe(
      '2 ...',
    );
  });
});

describe('<><<A>>_v', () => {
  it('<><<A>>_v requires the step, not just its target state', () => {
    const two = toy(
      [
        [0, a, 1],
        [1, b, 2],
        [0, c, 2],
      ],
      [weak(a, b, c)],
    );
    expect(shown(two, eventually(diamond([1, 2])))).toBe('0 -c-> 2 ...');
    expect(shown(two, eventually(diamond([1, 2], [0, 2])))).toBe('holds');
  });
});

describe('[]P', () => {
  it('[]P gets a shortest counterexample', () => {
    expect(shown(line(), always(inStates(0, 1)))).toBe('0 -a-> 1 -b-> 2');
  });
  it('[]P holds if P holds in every state', () => {
    expect(shown(line(), always(inStates(0, 1, 2)))).toBe('holds');
  });
  it('[]P is violated only by a behaviour that also satisfies the assumptions', () => {
    const fork = toy([
      [0, a, 1],
      [0, b, 2],
    ]);
    const assumed = { ...fork, assumedFormulas: [eventually(inStates(2))] };
    expect(shown(assumed, always(inStates(0, 2)))).toBe('holds');
    expect(shown(fork, always(inStates(0, 2)))).toBe('0 -a-> 1');
  });
});

describe('[][A]_v', () => {
  it('[][A]_v is violated by a step that is not an A step', () => {
    expect(shown(line(), always(box([0, 1])))).toBe('0 -a-> 1 -b-> 2');
  });
  it('[][A]_v allows stuttering', () => {
    expect(shown(line(), always(box([0, 1], [1, 2])))).toBe('holds');
  });
});

describe('P as a property', () => {
  it('a state predicate is checked only in initial states', () => {
    expect(shown(line(), inStates(0))).toBe('holds');
    expect(shown({ ...line(), initialStates: [0, 2] }, inStates(0))).toBe('2');
  });
  it('the property FALSE is violated in the initial state', () => {
    expect(shown(line(weak(a, b)), { kind: 'constant', value: false })).toBe('0');
  });
});

describe('[]<>P', () => {
  const again = always(eventually(inStates(0)));

  it('[]<>P holds on a fair ring', () => {
    const ring = toy(
      [
        [0, a, 1],
        [1, b, 0],
      ],
      [weak(a, b)],
    );
    expect(shown(ring, again)).toBe('holds');
    expect(shown(ring, always(eventually(diamond([1, 0]))))).toBe('holds');
  });
  it('[]<>P is violated by a cycle after the last P', () => {
    const trap = toy(
      [
        [0, a, 1],
        [1, b, 2],
        [2, c, 1],
      ],
      [weak(a, b, c)],
    );
    expect(shown(trap, again)).toBe('0 -a-> 1 -b-> 2 -c-> (1)');
  });
  it('[]<>P is violated by termination outside P', () => {
    expect(shown(line(weak(a, b)), again)).toBe('0 -a-> 1 -b-> 2 ...');
  });
});

describe('<>[]P', () => {
  it('<>[]P holds if all behaviours end in P', () => {
    expect(shown(line(weak(a, b)), eventually(always(inStates(2))))).toBe('holds');
  });
  it('<>[]P is violated by a cycle that keeps leaving P', () => {
    expect(shown(exit(weak(a, b)), eventually(always(inStates(0, 2))))).toBe('0 -a-> 1 -b-> (0)');
  });
});

describe('P ~> Q', () => {
  it('P ~> Q holds if every P is followed by Q', () => {
    expect(shown(line(weak(a, b)), leadsTo(inStates(0), inStates(2)))).toBe('holds');
  });
  it('P ~> Q holds if P and Q are true together', () => {
    expect(shown(line(), leadsTo(inStates(1), inStates(1, 2)))).toBe('holds');
  });
  it('P ~> Q is violated by a P after the last Q', () => {
    expect(shown(line(weak(a, b)), leadsTo(inStates(2), inStates(1)))).toBe('0 -a-> 1 -b-> 2 ...');
  });
  it('P ~> Q is violated at a join that another path reaches after Q', () => {
    // Catches a search that visits state 3 only from 1, where Q held, and not again from 2, where P is pending.
    const diamondGraph = toy(
      [
        [0, a, 1],
        [1, c, 3],
        [0, b, 2],
        [2, d, 3],
      ],
      [weak(a, b, c, d)],
    );
    expect(shown(diamondGraph, leadsTo(inStates(2), inStates(1)))).toBe('0 -b-> 2 -d-> 3 ...');
    expect(shown(diamondGraph, leadsTo(inStates(1), inStates(2)))).toBe('0 -a-> 1 -c-> 3 ...');
  });
  it('P ~> Q is violated on a cycle that shares states with a cycle through Q', () => {
    const eight = toy(
      [
        [0, a, 1],
        [1, b, 0],
        [0, c, 2],
        [2, d, 0],
      ],
      [weak(a, b, c, d)],
    );
    expect(shown(eight, leadsTo(inStates(1), inStates(2)))).toBe('0 -a-> 1 -b-> (0)');
    expect(
      shown({ ...eight, fairness: [weak(a, b, c, d), strong(c)] }, leadsTo(inStates(1), inStates(2))),
    ).toBe('holds');
  });
  it('the operands of ~> may be temporal formulas', () => {
    const fromZero = leadsTo(inStates(0), always(inStates(1, 2)));
    expect(shown(line(weak(a)), fromZero)).toBe('holds');
    expect(shown(exit(weak(a, b)), fromZero)).toBe('0 -a-> 1 -b-> (0)');
  });
});

describe('combinations', () => {
  it('[]<>A => []<>B depends only on the cycle', () => {
    const eight = toy(
      [
        [0, a, 1],
        [1, b, 0],
        [0, c, 2],
        [2, d, 0],
      ],
      [weak(a, b, c, d)],
    );
    const often = (state: number): Formula => always(eventually(inStates(state)));
    expect(shown(eight, implies(often(1), often(2)))).toBe('0 -a-> 1 -b-> (0)');
    expect(shown(eight, implies(and(often(1), often(2)), often(0)))).toBe('holds');
    expect(shown(eight, or(often(1), often(2)))).toBe('holds');
    expect(shown(eight, not(often(1)))).toBe('0 -a-> 1 -b-> (0)');
  });
  it('a conjunction is violated if one of its parts is', () => {
    const both = and(always(inStates(0, 1, 2)), eventually(inStates(2)));
    expect(shown(line(weak(a)), both)).toBe('0 -a-> 1 ...');
  });
  it('<>(P /\\ <>Q) requires P before Q', () => {
    const zero = inStates(0);
    const two = inStates(2);
    expect(shown(line(weak(a, b)), eventually(and(zero, eventually(two))))).toBe('holds');
    expect(shown(line(weak(a, b)), eventually(and(two, eventually(zero))))).toBe('0 -a-> 1 -b-> 2 ...');
  });
  it('a counterexample may need a cycle through several conditions', () => {
    const star = toy(
      [1, 2, 3].flatMap((leaf): ToyEdge[] => [
        [0, leaf - 1, leaf],
        [leaf, d, 0],
      ]),
      [weak(a, b, c, d)],
    );
    const often = (state: number): Formula => always(eventually(inStates(state)));
    const verdict = shown(star, not(and(often(1), often(2), often(3))));
    expect(verdict).toBe('0 -a-> 1 -d-> 0 -b-> 2 -d-> 0 -c-> 3 -d-> (0)');
  });
});

describe('fairness', () => {
  it('fairness is satisfied by another step that makes the same change', () => {
    // The same change of state by an unfair step and by a fair one.
    const parallel = toy(
      [
        [0, a, 1],
        [0, b, 1],
        [1, c, 0],
      ],
      [weak(a, b, c), strong(b)],
    );
    expect(shown(parallel, not(always(eventually(inStates(1)))))).toMatch(/^0 -.-> 1 -c-> \(0\)$/);
  });
  it('a fair cycle is found inside an unfair component', () => {
    // Strong fairness of c forces cycles through 1 out of the component, but 0 <-> 2 remains.
    const inner = toy(
      [
        [0, a, 1],
        [1, a, 0],
        [0, b, 2],
        [2, b, 0],
        [1, c, 3],
      ],
      [weak(a, b, c), strong(c)],
    );
    expect(shown(inner, eventually(inStates(3)))).toBe('0 -b-> 2 -b-> (0)');
  });
  it('forty fairness conditions are tracked separately', () => {
    const processes = Array.from({ length: 40 }, (_, process) => process);
    const hub = {
      stateCount: 41,
      initialStates: [0],
      edges: processes.flatMap((process): ToyEdge[] => [
        [0, process, process + 1],
        [process + 1, process, 0],
      ]),
      fairness: processes.map((process) => strong(process)),
    };
    for (const process of [0, 31, 32, 39]) {
      const visited = always(eventually(inStates(process + 1)));
      expect(verdictOn(hub, visited).kind).toBe('holds');
      const fairness = hub.fairness.filter((_, at) => at !== process);
      expect(verdictOn({ ...hub, fairness }, visited).kind).toBe('violated');
    }
  });
  it('fairness as an assumed formula is equivalent to step fairness', () => {
    const strongC = or(always(eventually(diamond([0, 2]))), not(always(eventually(inStates(0)))));
    const model = { ...exit(weak(a, b)), assumedFormulas: [strongC] };
    expect(shown(model, eventually(inStates(2)))).toBe('holds');
    expect(shown(exit(weak(a, b)), eventually(inStates(2)))).toBe('0 -a-> 1 -b-> (0)');
  });
});

describe('many conjuncts', () => {
  it('many assumed conjuncts do not blow up the automaton', () => {
    // A ring in which state n must lead to n + 1. Going round satisfies every assumption.
    const size = 24;
    const states = Array.from({ length: size }, (_, state) => state);
    const ring: Toy = {
      stateCount: size,
      initialStates: [0],
      edges: states.map((state): ToyEdge => [state, a, (state + 1) % size]),
      fairness: [],
      assumedFormulas: states.map((state) => leadsTo(inStates(state), inStates((state + 1) % size))),
    };
    expect(shown(ring, always(eventually(inStates(0))))).toBe('holds');
    expect(
      shown(
        { ...ring, assumedFormulas: ring.assumedFormulas?.slice(1) ?? [] },
        always(eventually(inStates(1))),
      ),
    ).toBe('0 ...');
  });
});
