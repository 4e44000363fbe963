import type { Alternative, Offer, State, StepAlternatives } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { stateAfter } from '../search/state-graph.ts';
import type { CheckedModel } from './checked-model.ts';
import type { FairComponent, FairComponents } from './components.ts';
import type { Condition } from './conditions.ts';
import type { Product } from './product.ts';
import type { Evaluations } from './propositions.ts';
import { STUTTER } from './propositions.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/** The keys of the fair offers of an edge, and the fair alternatives that it takes. */
interface Kind {
  readonly offered: ReadonlySet<string>;
  readonly taken: ReadonlySet<Alternative>;
}

/**
 * The conditions of `\* @fair`: an alternative that is offered infinitely often is taken infinitely often. The graph
 * does not record choices, so steps run again. Only the edges of components that are otherwise fair need that, and each
 * only once while the graph grows.
 */
export class FairChoices {
  private readonly model: CheckedModel;
  private readonly evaluations: Evaluations;
  /** The fair alternatives of each edge of the graph, as an index into `kinds`. 0 means not yet known. */
  private kindOfEdge = new Int32Array(0);
  private readonly kinds: Kind[] = [{ offered: new Set(), taken: new Set() }];
  private readonly kindByKey = new Map<string, number>();
  private readonly numbers = new Map<Alternative, number>();
  private readonly offers = new Map<string, Offer>();

  constructor(model: CheckedModel, evaluations: Evaluations) {
    this.model = model;
    this.evaluations = evaluations;
  }

  /** The conditions are valid on the edges inside `found` only. */
  *conditionsOn(
    graph: StateGraph,
    product: Product,
    components: FairComponents,
    found: readonly FairComponent[],
  ): Work<Condition[]> {
    const { edgeStart, edgeSteps, states } = product;
    const known = this.kindOfEdge;
    if (known.length < graph.edgeTargets.length)
      (this.kindOfEdge = new Int32Array(graph.edgeTargets.length)).set(known);
    const met = new Set<number>();
    for (const { label, nodes } of found)
      for (const node of nodes) {
        const edges: number[] = [];
        for (let edge = edgeStart[node] ?? 0; edge < (edgeStart[node + 1] ?? 0); edge += 1)
          if (components.isInside(edge, label) && edgeSteps[edge] !== STUTTER)
            edges.push(edgeSteps[edge] ?? 0);
        this.learn(graph, states[node] ?? 0, edges);
        for (const edge of edges) met.add(this.kindOfEdge[edge] as number);
        if (node % YIELD_INTERVAL === 0) yield;
      }
    const kindOf = (step: number): Kind =>
      this.kinds[step === STUTTER ? 0 : (this.kindOfEdge[step] as number)] as Kind;
    // The order of the conditions shapes the lasso, so it must not depend on earlier checks.
    const keys = new Set([...met].flatMap((kind) => [...(this.kinds[kind] as Kind).offered]));
    return [...keys].map((key) => {
      const offer = this.offers.get(key) as Offer;
      return {
        triggers: (_, step) => kindOf(step).offered.has(key),
        fulfils: (_, step) => offer.some((one) => kindOf(step).taken.has(one)),
      };
    });
  }

  private learn(graph: StateGraph, state: number, edges: readonly number[]): void {
    const { model, kindOfEdge } = this;
    const byStep = new Map<number, ((after: State) => StepAlternatives) | undefined>();
    for (const edge of edges) {
      if (kindOfEdge[edge] !== 0) continue;
      this.evaluations.count += 1;
      const step = graph.edgeSteps[edge] ?? 0;
      if (!byStep.has(step)) byStep.set(step, model.alternativesOf?.(graph.stateAt(state), step));
      const alternatives = byStep.get(step)?.(stateAfter(graph, state, edge));
      if (alternatives !== undefined) kindOfEdge[edge] = this.kind(alternatives);
    }
  }

  private kind(all: StepAlternatives): number {
    const { kinds, kindByKey, offers } = this;
    const offered = new Set<string>();
    for (const offer of all.offered.filter(([{ isFair }]) => isFair)) {
      offers.set(this.keyOf(offer), offer);
      offered.add(this.keyOf(offer));
    }
    const taken = new Set(all.taken.filter(({ isFair }) => isFair));
    const key = [...offered, this.keyOf([...taken])].join(' ');
    const kind = kindByKey.get(key) ?? kinds.push({ offered, taken }) - 1;
    kindByKey.set(key, kind);
    return kind;
  }

  private keyOf(alternatives: readonly Alternative[]): string {
    const { numbers } = this;
    for (const one of alternatives) if (!numbers.has(one)) numbers.set(one, numbers.size);
    return alternatives.map((one) => numbers.get(one)).join();
  }
}
