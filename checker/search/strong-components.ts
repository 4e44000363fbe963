/** A node on the path of the search. */
interface Visit {
  /** Its place among the open nodes. */
  readonly place: number;
  /** The lowest place that it is known to reach. */
  lowest: number;
  readonly successors: Iterator<number>;
}

const UNVISITED = -1;
/** Higher than any place, so a complete component lowers nothing. */
const CLOSED = 0x7fffffff;

/**
 * Yields the strongly connected components of the nodes from 0 to `nodeCount - 1`, by Tarjan's algorithm without recursion. A
 * node on no cycle is a component by itself.
 */
export function* strongComponents(
  nodeCount: number,
  successorsOf: (node: number) => Iterable<number>,
): Generator<readonly number[]> {
  /** The visited nodes whose component is not yet complete. */
  const open: number[] = [];
  const places = new Int32Array(nodeCount).fill(UNVISITED);
  const path: Visit[] = [];
  const enter = (node: number): void => {
    const place = open.push(node) - 1;
    places[node] = place;
    path.push({ place, lowest: place, successors: successorsOf(node)[Symbol.iterator]() });
  };

  for (let root = 0; root < nodeCount; root += 1) {
    if (places[root] === UNVISITED) enter(root);
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const next = visit.successors.next();
      if (next.done !== true) {
        const place = places[next.value] as number;
        if (place === UNVISITED) enter(next.value);
        else visit.lowest = Math.min(visit.lowest, place);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) parent.lowest = Math.min(parent.lowest, visit.lowest);
      if (visit.lowest < visit.place) continue;
      const component = open.splice(visit.place);
      for (const node of component) places[node] = CLOSED;
      yield component;
    }
  }
}
