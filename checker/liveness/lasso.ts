import type { FairComponent, FairComponents } from './components.ts';
import type { Condition, EdgeTest } from './conditions.ts';
import type { Product } from './product.ts';
import { ROOT, sourceOf } from './product.ts';

/** A path of product edges from a start node, followed by a cycle that satisfies all conditions. */
export interface ProductLasso {
  /** The node the prefix starts from. */
  readonly start: number;
  readonly prefix: readonly number[];
  readonly cycle: readonly number[];
}

/** Limits on the candidates for the start of the cycle: the nearest fair components, and the nodes in each. */
const MAX_COMPONENTS = 8;
const MAX_STARTS = 16;
/** No further candidate is tried after scanning this many edges. */
const MAX_EDGES_SCANNED = 20_000_000;

/**
 * Finds a short lasso with bounded effort. It satisfies all conditions, but may not be the shortest. `depthOf` returns
 * the distance of a start state from the initial states.
 */
export function shortLasso(
  product: Product,
  conditions: readonly Condition[],
  components: FairComponents,
  fair: readonly FairComponent[],
  depthOf: (state: number) => number,
): ProductLasso {
  const search = new CycleSearch(product, conditions, components);
  const candidates = [...fair]
    .sort((left, right) => left.firstNode - right.firstNode)
    .slice(0, MAX_COMPONENTS);
  let best: ProductLasso | undefined;
  let bestLength = Infinity;
  for (const component of candidates) {
    for (const node of startsOf(components, component)) {
      const prefix = prefixTo(product, node);
      const start = prefix[0] === undefined ? node : sourceOf(product, prefix[0]);
      const lengthBefore = depthOf(product.states[start] ?? 0) + prefix.length;
      if (lengthBefore + 1 >= bestLength) continue;
      if (best !== undefined && search.edgesScanned > MAX_EDGES_SCANNED) return best;
      const cycle = search.cycleFrom(node, component.label);
      if (lengthBefore + cycle.length >= bestLength) continue;
      best = { start, prefix, cycle };
      bestLength = lengthBefore + cycle.length;
    }
  }
  if (best === undefined) throw new Error('a lasso was asked for without a fair component');
  return best;
}

/**
 * Candidates for the start of the cycle: the first node with a fair self-loop, the nearest nodes, and a sample of the
 * rest.
 */
function startsOf(components: FairComponents, component: FairComponent): number[] {
  const nodes = component.nodes.slice().sort();
  const starts = [...nodes.subarray(0, MAX_STARTS / 2)];
  const stride = Math.max(1, Math.floor((nodes.length - starts.length) / (MAX_STARTS / 2)));
  for (let at = starts.length; at < nodes.length && starts.length < MAX_STARTS; at += stride) {
    starts.push(nodes[at] ?? 0);
  }
  const stuttering = nodes.find((node) => components.mayStutter(node));
  return stuttering === undefined ? starts : [stuttering, ...starts];
}

/** A shortest path from a start node, found by following parent edges. */
function prefixTo(product: Product, node: number): number[] {
  const edges: number[] = [];
  for (let at = node; ;) {
    const edge = product.parentEdges[at] ?? ROOT;
    if (edge === ROOT) return edges.reverse();
    edges.push(edge);
    at = sourceOf(product, edge);
  }
}

/** Walks from one condition to the next by shortest paths inside a component. */
class CycleSearch {
  private readonly product: Product;
  private readonly conditions: readonly Condition[];
  private readonly components: FairComponents;
  /** For each node, the last search that reached it. `cameBy` holds the edge that the search used. */
  private readonly reachedBy: Int32Array;
  private readonly cameBy: Int32Array;
  private searchCount = 0;
  edgesScanned = 0;

  constructor(product: Product, conditions: readonly Condition[], components: FairComponents) {
    this.product = product;
    this.conditions = conditions;
    this.components = components;
    this.reachedBy = new Int32Array(product.nodeCount);
    this.cameBy = new Int32Array(product.nodeCount);
  }

  /** A closed path from `start` inside the fair component `label` that satisfies all conditions. */
  cycleFrom(start: number, label: number): number[] {
    const { states, edgeTargets, edgeSteps, edgeTransitions } = this.product;
    const passes = (test: EdgeTest | undefined, node: number, edge: number): boolean =>
      test?.(states[node] as number, edgeSteps[edge] as number, edgeTransitions[edge] as number) === true;
    const cycle: number[] = [];
    const unfulfilled = new Set(this.conditions);
    const unmet = new Set(this.conditions.filter(({ triggers }) => triggers === undefined));
    const meetsOne = (node: number, edge: number): boolean => {
      for (const { fulfils } of unmet) if (passes(fulfils, node, edge)) return true;
      return false;
    };
    const returns = (_: number, edge: number): boolean => edgeTargets[edge] === start;
    for (let at = start; unmet.size > 0 || at !== start || cycle.length === 0;)
      for (const edge of this.pathTo(at, label, unmet.size > 0 ? meetsOne : returns)) {
        for (const condition of unfulfilled) {
          if (passes(condition.fulfils, at, edge)) {
            unfulfilled.delete(condition);
            unmet.delete(condition);
          } else if (passes(condition.triggers, at, edge)) unmet.add(condition);
        }
        cycle.push(edge);
        at = edgeTargets[edge] as number;
      }
    return cycle;
  }

  /** The edges of a shortest path from `from` whose last edge is a goal. */
  private pathTo(from: number, label: number, isGoal: (node: number, edge: number) => boolean): number[] {
    const { edgeStart, edgeTargets } = this.product;
    this.searchCount += 1;
    this.reachedBy[from] = this.searchCount;
    const queue = [from];
    for (const node of queue) {
      const end = edgeStart[node + 1] ?? 0;
      this.edgesScanned += end - (edgeStart[node] ?? 0);
      for (let edge = edgeStart[node] ?? 0; edge < end; edge += 1) {
        if (!this.components.isInside(edge, label)) continue;
        if (isGoal(node, edge)) {
          const path = [edge];
          for (let at = node; at !== from;) {
            const back = this.cameBy[at] ?? 0;
            path.push(back);
            at = sourceOf(this.product, back);
          }
          return path.reverse();
        }
        const target = edgeTargets[edge] ?? 0;
        if (this.reachedBy[target] === this.searchCount) continue;
        this.reachedBy[target] = this.searchCount;
        this.cameBy[target] = edge;
        queue.push(target);
      }
    }
    throw new Error('a fair component is strongly connected and fulfils its conditions');
  }
}
