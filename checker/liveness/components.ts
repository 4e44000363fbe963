import type { Condition } from './conditions.ts';
import { IntList } from './int-list.ts';
import type { Product } from './product.ts';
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

/**
 * Finds the subgraphs of a product that have a cycle satisfying all conditions (Streett emptiness). An iterative Tarjan
 * search finds the strongly connected components. A component that fails a condition without a trigger is discarded. If
 * it fails a triggered condition, the triggering edges are removed and the rest is decomposed again.
 */
export class FairComponents {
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

  /** `dead` holds 1 for each edge that the cycle must avoid. `find` modifies it. */
  constructor(product: Product, conditions: readonly Condition[], dead: Uint8Array) {
    this.product = product;
    this.conditions = conditions;
    this.dead = dead;
    this.labels = new Int32Array(product.nodeCount);
    this.open = new Int32Array(product.nodeCount);
    this.path = new Int32Array(3 * product.nodeCount);
    this.rootsEnd = product.nodeCount;
  }

  /** All fair components; they are disjoint. */
  *find(): Work<FairComponent[]> {
    while (this.advance()) yield;
    return this.fair;
  }

  isInside(edge: number, label: number): boolean {
    return this.dead[edge] === 0 && this.labels[this.product.edgeTargets[edge] ?? 0] === label;
  }

  /** Finds and judges some components. Returns false if there are no more. */
  private advance(): boolean {
    for (let round = 0; round < YIELD_INTERVAL; round += 1) {
      if (this.pathLength === 0 && !this.enterRoot()) return false;
      this.close(this.completeComponent());
    }
    return true;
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

  /** Searches on until a component is complete. Returns the place in `open` at which its nodes start. */
  private completeComponent(): number {
    const { labels, path, dead, region } = this;
    const { edgeStart, edgeTargets } = this.product;
    for (;;) {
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
        continue;
      }
      this.pathLength = top;
      if (low === ~(labels[node] as number)) return low;
      if (low < (path[top - 1] as number)) path[top - 1] = low;
    }
  }

  /** Labels and judges the component whose nodes are those of `open` from `first` on. */
  private close(first: number): void {
    const { open, openLength, roots } = this;
    const label = this.labelCount++;
    for (let at = first; at < openLength; at += 1) this.labels[open[at] as number] = label;
    const verdict = this.judge(label, first);
    if (verdict === 'fair') {
      const nodes = open.slice(first, openLength);
      this.fair.push({ label, nodes, firstNode: nodes.reduce((a, b) => Math.min(a, b)) });
    } else if (verdict === 'again') {
      this.regions.push(label, roots.length, roots.length + openLength - first);
      for (let at = first; at < openLength; at += 1) roots.push(open[at] as number);
    }
    this.openLength = first;
  }

  private judge(label: number, first: number): 'fair' | 'unfair' | 'again' {
    const { conditions } = this;
    if (!this.some(label, first, undefined)) return 'unfair';
    for (let index = 0; index < conditions.length; index += 1) {
      const { triggers, fulfils } = conditions[index] as Condition;
      if (triggers === undefined && !this.some(label, first, fulfils)) return 'unfair';
    }
    let verdict: 'fair' | 'again' = 'fair';
    for (let index = 0; index < conditions.length; index += 1) {
      const { triggers, fulfils } = conditions[index] as Condition;
      if (triggers === undefined || this.some(label, first, fulfils)) continue;
      if (this.some(label, first, triggers, true)) verdict = 'again';
    }
    return verdict;
  }

  /** True if the component has an edge that passes the test, if there is one. With `kills`, all such edges become dead. */
  private some(label: number, first: number, test: Condition['triggers'], kills = false): boolean {
    const { edgeStart } = this.product;
    let isFound = false;
    for (let at = first; at < this.openLength; at += 1) {
      const node = this.open[at] as number;
      const end = edgeStart[node + 1] as number;
      for (let edge = edgeStart[node] as number; edge < end; edge += 1) {
        if (!this.isInside(edge, label) || test?.(edge) === false) continue;
        if (!kills) return true;
        this.dead[edge] = 1;
        isFound = true;
      }
    }
    return isFound;
  }
}
