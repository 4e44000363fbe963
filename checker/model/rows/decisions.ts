/** Real answers are never negative. */
export const UNKNOWN = -1;

/** Edges are not added beyond this many, some 50 MB. */
const MOST_EDGES = 1 << 21;

/**
 * Caches the results of computations on rows, as decision diagrams. A node reads one part, and its edges are the words
 * found there. This works because a pure computation that has found the same words always reads the same part next. The
 * parts of a second row are numbered from `size` on.
 */
export class Decisions {
  /** The number of parts in a row. */
  private readonly size: number;
  /** By root: a node, or an answer `a` as `-2 - a`; UNKNOWN before anything is known. */
  private readonly roots: number[] = [];
  /** The part that each node reads. */
  private parts = new Int32Array(1);
  private nodeCount = 0;
  /** Three numbers for each edge: its node + 1 (0 if the entry is free), its word, and its target as in `roots`. */
  private edges = new Int32Array(3 * 2);
  private edgeCount = 0;
  private mask = 1;

  constructor(size: number) {
    this.size = size;
  }

  /** Returns the root of a new diagram. */
  add(): number {
    return this.roots.push(UNKNOWN) - 1;
  }

  /** Drops a diagram. Its memory is not reused. */
  forget(root: number): void {
    this.roots[root] = UNKNOWN;
  }

  get hasRoom(): boolean {
    return this.edgeCount < MOST_EDGES;
  }

  /** The answer for a row, or for a pair of rows. */
  find(root: number, row: readonly number[], second: readonly number[]): number {
    const { parts, size } = this;
    let target = this.roots[root] as number;
    while (target >= 0) {
      const part = parts[target] as number;
      target = this.edge(target, (part < size ? row[part] : second[part - size]) as number);
    }
    return target === UNKNOWN ? UNKNOWN : -2 - target;
  }

  /**
   * Adds the path of a computation. Returns false if it contradicts an earlier path, so that the computation is not
   * pure.
   */
  learn(root: number, parts: readonly number[], found: readonly number[], answer: number): boolean {
    const end = -2 - answer;
    if (parts.length === 0) {
      const before = this.roots[root];
      this.roots[root] = end;
      return before === UNKNOWN || before === end;
    }
    let node = this.roots[root] as number;
    if (node === UNKNOWN) {
      node = this.node(parts[0] as number);
      this.roots[root] = node;
    }
    const last = parts.length - 1;
    for (let index = 0; index < last; index += 1) {
      if (node < 0 || this.parts[node] !== parts[index]) return false;
      const id = found[index] as number;
      let next = this.edge(node, id);
      if (next === UNKNOWN) {
        next = this.node(parts[index + 1] as number);
        this.addEdge(node, id, next);
      }
      node = next;
    }
    if (node < 0 || this.parts[node] !== parts[last]) return false;
    const id = found[last] as number;
    const known = this.edge(node, id);
    if (known === UNKNOWN) this.addEdge(node, id, end);
    return known === UNKNOWN || known === end;
  }

  private node(part: number): number {
    if (this.nodeCount === this.parts.length) {
      const larger = new Int32Array(this.parts.length * 2);
      larger.set(this.parts);
      this.parts = larger;
    }
    this.parts[this.nodeCount] = part;
    return this.nodeCount++;
  }

  private edge(node: number, id: number): number {
    const { edges, mask } = this;
    let slot = slotOf(node, id) & mask;
    for (;;) {
      const at = slot * 3;
      const owner = edges[at] as number;
      if (owner === 0) return UNKNOWN;
      if (owner === node + 1 && edges[at + 1] === id) return edges[at + 2] as number;
      slot = (slot + 1) & mask;
    }
  }

  private addEdge(node: number, id: number, target: number): void {
    if ((this.edgeCount + 1) * 6 > this.edges.length) {
      const before = this.edges;
      this.edges = new Int32Array(before.length * 2);
      this.mask = this.mask * 2 + 1;
      for (let at = 0; at < before.length; at += 3)
        if (before[at] !== 0)
          this.insert((before[at] as number) - 1, before[at + 1] as number, before[at + 2] as number);
    }
    this.insert(node, id, target);
    this.edgeCount += 1;
  }

  private insert(node: number, id: number, target: number): void {
    const { edges, mask } = this;
    let slot = slotOf(node, id) & mask;
    while (edges[slot * 3] !== 0) slot = (slot + 1) & mask;
    edges[slot * 3] = node + 1;
    edges[slot * 3 + 1] = id;
    edges[slot * 3 + 2] = target;
  }
}

function slotOf(node: number, id: number): number {
  const mixed = Math.imul(node, 0x9e3779b1) ^ Math.imul(id, 0x85ebca6b);
  return mixed ^ (mixed >>> 15);
}
