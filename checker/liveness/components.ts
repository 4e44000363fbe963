import type { StateGraph } from '../search/state-graph.ts';
import { allowsLoop } from './conditions.ts';
import type { Condition, EdgeTest } from './conditions.ts';
import { IntList } from './int-list.ts';
import type { Product } from './product.ts';
import { STUTTER } from './propositions.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/** A strongly connected subgraph of a product. A cycle through all its edges satisfies every condition. */
export interface FairComponent {
  /** The value of `FairComponents.labels` for its nodes. */
  readonly label: number;
  readonly nodes: Int32Array;
  /** Its lowest node, which is the first one reached. */
  readonly firstNode: number;
}

/** With `again`, some edges have died, and the rest may hold fair components. */
type Verdict = 'fair' | 'unfair' | 'again';

const PAUSED = -1;
const DONE = -2;

/**
 * Finds the subgraphs of a product that have a cycle satisfying all conditions (Streett emptiness). An iterative Tarjan
 * search finds the strongly connected components. A component that fails a condition without a trigger is discarded. If
 * it fails a triggered condition, the triggering edges are removed and the rest is decomposed again.
 */
export class FairComponents {
  private readonly graph: StateGraph;
  private readonly product: Product;
  private readonly conditions: readonly Condition[];
  /** Marks the edges known to lie on no fair cycle. */
  readonly dead: Uint8Array;
  /**
   * The component or region of each node. A region is a set of nodes that has yet to be decomposed. While the search
   * has a node open, its label is instead the complement of its place in `open`.
   */
  readonly labels: Int32Array;
  private labelCount = 1;
  private readonly fair: FairComponent[] = [];
  /** The nodes of the regions that wait. Each region is three numbers: its label, and its start and end in `roots`. */
  private readonly roots = new IntList();
  private readonly regions: number[] = [];
  /** The region being decomposed, and the range of its remaining roots. */
  private region = 0;
  private nextRoot = 0;
  private rootsEnd = 0;
  /** The visited nodes whose component is not yet complete. */
  private readonly open: Int32Array;
  private openLength = 0;
  /** Three numbers for each node on the search path: the node, its next edge, and the lowest place that it reaches. */
  private readonly path: Int32Array;
  private pathLength = 0;
  /**
   * By a state's first step: the condition that last forbade stuttering in such a state. A step that can be taken usually
   * breaks the same fairness condition everywhere, so trying that one first saves evaluating the others.
   */
  private readonly suspects = new Map<number, Condition>();

  /** `dead` holds 1 for each edge that the cycle must avoid. `find` modifies it. */
  constructor(graph: StateGraph, product: Product, conditions: readonly Condition[], dead: Uint8Array) {
    this.graph = graph;
    this.product = product;
    this.conditions = conditions;
    this.dead = dead;
    this.labels = new Int32Array(product.nodeCount);
    this.open = new Int32Array(product.nodeCount);
    this.path = new Int32Array(3 * product.nodeCount);
    this.rootsEnd = product.nodeCount;
  }

  /** The fair components, or only the first `most`. They are disjoint. */
  *find(most = Infinity): Work<FairComponent[]> {
    while (this.fair.length < most) {
      const first = this.advance();
      if (first === DONE) break;
      if (first !== PAUSED) this.close(first, yield* this.judge(first));
      yield;
    }
    return this.fair;
  }

  isInside(edge: number, label: number): boolean {
    return this.dead[edge] === 0 && this.labels[this.product.edgeTargets[edge] ?? 0] === label;
  }

  /**
   * Searches for a while, and closes the small components that it finds. Returns the place in `open` at which a large
   * one starts, or else PAUSED or DONE.
   */
  private advance(): number {
    for (let round = 0; round < 4 * YIELD_INTERVAL; round += 1) {
      if (this.pathLength === 0 && !this.enterRoot()) return DONE;
      const first = this.step();
      if (first === PAUSED) continue;
      const label = this.labelCount++;
      for (let at = first; at < this.openLength; at += 1) this.labels[this.open[at] as number] = label;
      if (this.openLength - first > YIELD_INTERVAL) return first;
      const node = this.open[first] as number;
      if (first === this.openLength - 1 && !this.hasChangingLoop(node)) {
        this.close(first, this.mayStutter(node) ? 'fair' : 'unfair');
        continue;
      }
      round += this.openLength - first;
      const verdict = this.judgeAtOnce(first);
      this.close(first, verdict);
      // The caller may need no further one.
      if (verdict === 'fair') break;
    }
    return PAUSED;
  }

  /** True if a live edge that changes the state leads from the node to itself. Only merged states have such edges. */
  private hasChangingLoop(node: number): boolean {
    if (this.graph.successorAt === undefined) return false;
    const { edgeStart, edgeTargets, edgeSteps } = this.product;
    for (let edge = edgeStart[node] as number; edge < (edgeStart[node + 1] as number); edge += 1)
      if (edgeTargets[edge] === node && edgeSteps[edge] !== STUTTER && this.dead[edge] === 0) return true;
    return false;
  }

  private enterRoot(): boolean {
    const { regions, roots } = this;
    for (;;) {
      while (this.nextRoot < this.rootsEnd) {
        // The first region has all nodes.
        const root = this.region === 0 ? this.nextRoot++ : roots.at(this.nextRoot++);
        if (this.labels[root] !== this.region) continue;
        this.enter(root);
        return true;
      }
      if (regions.length === 0) return false;
      roots.length = this.rootsEnd = regions.pop() as number;
      this.nextRoot = regions.pop() as number;
      this.region = regions.pop() as number;
    }
  }

  private enter(node: number): void {
    const { path, pathLength, openLength } = this;
    this.labels[node] = ~openLength;
    this.open[openLength] = node;
    path[pathLength] = node;
    path[pathLength + 1] = this.product.edgeStart[node] as number;
    path[pathLength + 2] = openLength;
    this.openLength = openLength + 1;
    this.pathLength = pathLength + 3;
  }

  /** Enters or leaves one node. If that completes a component, returns the place in `open` at which it starts. */
  private step(): number {
    const { labels, path, dead, region } = this;
    const { edgeStart, edgeTargets } = this.product;
    const top = this.pathLength - 3;
    const node = path[top] as number;
    const end = edgeStart[node + 1] as number;
    let edge = path[top + 1] as number;
    let low = path[top + 2] as number;
    for (; edge < end; edge += 1) {
      if (dead[edge] !== 0) continue;
      const label = labels[edgeTargets[edge] as number] as number;
      if (label === region) break;
      if (label < 0 && ~label < low) low = ~label;
    }
    if (edge < end) {
      path[top + 1] = edge + 1;
      path[top + 2] = low;
      this.enter(edgeTargets[edge] as number);
      return PAUSED;
    }
    this.pathLength = top;
    if (low === ~(labels[node] as number)) return low;
    if (low < (path[top - 1] as number)) path[top - 1] = low;
    return PAUSED;
  }

  /** Removes the component whose nodes are those of `open` from `first` on. */
  private close(first: number, verdict: Verdict): void {
    const { open, openLength, roots } = this;
    const label = this.labelCount - 1;
    if (verdict === 'fair') {
      const nodes = open.slice(first, openLength);
      this.fair.push({ label, nodes, firstNode: nodes.reduce((a, b) => Math.min(a, b)) });
    } else if (verdict === 'again') {
      this.regions.push(label, roots.length, roots.length + openLength - first);
      for (let at = first; at < openLength; at += 1) roots.push(open[at] as number);
    }
    this.openLength = first;
  }

  /** True if the node has a stuttering edge to itself that satisfies all conditions. Stuttering edges come first. */
  mayStutter(node: number): boolean {
    const { conditions, graph, suspects } = this;
    const { states, edgeStart, edgeTargets, edgeSteps, edgeTransitions, transitions } = this.product;
    const end = edgeStart[node + 1] as number;
    let edge = edgeStart[node] as number;
    while (edge < end && edgeSteps[edge] === STUTTER && edgeTargets[edge] !== node) edge += 1;
    if (edge === end || edgeSteps[edge] !== STUTTER || this.dead[edge] !== 0) return false;
    const state = states[node] as number;
    const transition = edgeTransitions[edge] as number;
    if (transitions[transition]?.postponed.size !== 0) return false;
    const step =
      graph.edgeCount[state] === 0 ? STUTTER : (graph.edgeSteps[graph.firstEdge[state] as number] as number);
    const suspect = suspects.get(step);
    if (suspect !== undefined && !allowsLoop(suspect, state, STUTTER, transition)) return false;
    for (let index = 0; index < conditions.length; index += 1) {
      const condition = conditions[index] as Condition;
      if (allowsLoop(condition, state, STUTTER, transition)) continue;
      suspects.set(step, condition);
      return false;
    }
    return true;
  }

  /** Does the work of `judge` without generators, which would cost more than a small component's edges. */
  private judgeAtOnce(first: number): Verdict {
    const end = this.openLength;
    for (const { triggers, fulfils } of this.conditions)
      if (triggers === undefined && !this.someAmong(first, end, fulfils, false)) return 'unfair';
    let verdict: Verdict = 'fair';
    for (const { triggers, fulfils } of this.conditions) {
      if (triggers === undefined || this.someAmong(first, end, fulfils, false)) continue;
      if (this.someAmong(first, end, triggers, true)) verdict = 'again';
    }
    return verdict;
  }

  private *judge(first: number): Work<Verdict> {
    for (const { triggers, fulfils } of this.conditions)
      if (triggers === undefined && !(yield* this.some(first, fulfils, false))) return 'unfair';
    let verdict: Verdict = 'fair';
    for (const { triggers, fulfils } of this.conditions) {
      if (triggers === undefined || (yield* this.some(first, fulfils, false))) continue;
      if (yield* this.some(first, triggers, true)) verdict = 'again';
    }
    return verdict;
  }

  /** True if the latest component has an edge that passes the test. With `kills`, all such edges become dead. */
  private *some(first: number, test: EdgeTest, kills: boolean): Work<boolean> {
    let isFound = false;
    for (let from = first; from < this.openLength && (kills || !isFound); from += YIELD_INTERVAL) {
      if (from > first) yield;
      isFound =
        this.someAmong(from, Math.min(from + YIELD_INTERVAL, this.openLength), test, kills) || isFound;
    }
    return isFound;
  }

  private someAmong(from: number, to: number, test: EdgeTest, kills: boolean): boolean {
    const { states, edgeStart, edgeSteps, edgeTransitions } = this.product;
    const label = this.labelCount - 1;
    let isFound = false;
    for (let at = from; at < to; at += 1) {
      const node = this.open[at] as number;
      const state = states[node] as number;
      const end = edgeStart[node + 1] as number;
      for (let edge = edgeStart[node] as number; edge < end; edge += 1) {
        if (
          !this.isInside(edge, label) ||
          !test(state, edgeSteps[edge] as number, edgeTransitions[edge] as number)
        )
          continue;
        if (!kills) return true;
        this.dead[edge] = 1;
        isFound = true;
      }
    }
    return isFound;
  }
}
