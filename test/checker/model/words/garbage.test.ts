import { describe, expect, it } from 'vitest';
import type { ExecutableModel } from '../../../../checker/model/executable-model.ts';
import type { Model, State, Tuning } from '../../../../checker/model/index.ts';
import type { SearchOptions } from '../../../../checker/search/index.ts';
import { Search, search } from '../../../../checker/search/index.ts';
import { simulate } from '../../../../checker/simulate/index.ts';
import { modelOf } from '../specs.ts';

/** Nearly every state has values of its own. */
const spec = String.raw`---- MODULE Spec ----
EXTENDS Integers, Sequences, TLC
CONSTANTS P, Last
VARIABLES n, seen, log
Sym == Permutations(P)
Init == n = 0 /\ seen = [p \in P |-> {}] /\ log = <<>>
Next == \E p \in P, S \in SUBSET {n} :
  /\ n < Last /\ n' = n + 1
  /\ seen' = [[q \in P |-> {m \in seen[q] : m.at >= n - 1}] EXCEPT ![p] = @ \cup {[at |-> n, of |-> S]}]
  /\ log' = <<ToString(n), p, {<<m.at, p>> : m \in seen[p]}>>
Inv == \A p \in P : \A m \in seen[p] : m \in [at : (n - 2)..n, of : SUBSET Nat]
====`;

const always = { largestCollection: 256, cellsBetweenCollections: (): number => 0 };

function modelWith(tuning: Tuning, last = 12, more = ''): Model {
  return modelOf({
    spec,
    tuning,
    config: `INIT Init NEXT Next CONSTANTS P = {a, b} Last = ${last} INVARIANT Inv CHECK_DEADLOCK FALSE ${more}`,
  });
}

function stepwise(model: Model, options: SearchOptions = {}): ReturnType<Search['outcome']> {
  const running = new Search(model, options);
  while (!running.advance(1));
  return running.outcome();
}

const cellsOf = (model: Model): number => (model as ExecutableModel).engine.rows.heap.cells.length;
const textOf = (model: Model, state: State): string => model.valuesOf(state).join();

describe('garbage collection of values', () => {
  const blocks: Uint8Array[] = [];
  const store = {
    write: (bytes: Uint8Array) => blocks.push(bytes) - 1,
    take: (handle: number) => blocks[handle] as Uint8Array,
  };

  it.each<[string, Tuning, SearchOptions, string?]>([
    ['packed code', { heap: always }, {}],
    ['remembered steps', { heap: always, packs: false }, {}],
    ['generated code', { heap: always, packs: false, remembers: false }, {}],
    ['boxed values', { heap: { ...always, largestCollection: 1 } }, {}],
    ['a symmetry', { heap: always }, {}, 'SYMMETRY Sym'],
    ['depth-first order', { heap: always }, { order: 'depth-first' }],
    ['spilled states', { heap: always }, { spill: { store, memoryIsShort: () => true, blockLength: 2 } }],
  ])('collecting after every state changes no result with %s', (_, tuning, options, more) => {
    const expected = search(modelWith(tuning, 12, more), options);
    expect(expected.verdict.kind).toBe('ok');
    expect(stepwise(modelWith(tuning, 12, more), options)).toEqual(expected);
  });

  it('the states of a recorded graph survive', () => {
    const [first, second] = [search, stepwise].map((run) => {
      const model = modelWith({ heap: always });
      const { graph } = run(model, { recordGraph: true });
      return Array.from({ length: graph?.stateCount ?? 0 }, (_, id) =>
        textOf(model, graph?.stateAt(id) as State),
      );
    });
    expect(first?.length).toBeGreaterThan(100);
    expect(second).toEqual(first);
  });

  it('states that a caller made before or during a search survive', () => {
    const model = modelWith({ heap: always });
    const before = model.stateOf([0, 'made', 'before']);
    const running = new Search(model);
    running.advance(5);
    const during = model.stateOf([0, 'in the', 'meantime']);
    while (!running.advance(1));
    expect([textOf(model, before), textOf(model, during)]).toEqual(['0,made,before', '0,in the,meantime']);
  });

  it('two searches of one model can take turns', () => {
    const model = modelWith({ heap: always });
    const searches = [new Search(model), new Search(model)];
    while (searches.filter((each, index) => !each.advance(1 + 3 * index)).length > 0);
    for (const each of searches) expect(each.outcome()).toEqual(search(modelWith({})));
  });

  it('the heap grows with the frontier, not with the number of states', () => {
    const [short, long] = [12, 120].map((last) => {
      const model = modelWith({ heap: always }, last);
      stepwise(model);
      return cellsOf(model);
    });
    expect(long).toBe(short);
  });

  it('a simulation takes the same walks when it collects after each', () => {
    const [usual, collected] = [{}, { heap: always }].map((tuning) =>
      simulate(modelWith(tuning), { walks: 30, depth: 20, seed: 1 }),
    );
    expect(collected).toEqual(usual);
  });
});
