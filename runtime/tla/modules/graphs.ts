/**
 * The searches of the community modules Graphs and UndirectedGraphs, and the module GraphViz. A graph is a record
 * `[node, edge]`. As in TLC, a search ignores an edge that does not join two nodes.
 */
import { asSet, tupleOf } from '../coerce.ts';
import { makeSet } from '../sets/enumerated-set.ts';
import { applyFunction, fieldOf } from '../functions/operators.ts';
import { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import { ValueMap } from '../value-map.ts';
import type { Value } from '../value.ts';
import { textAsChecked } from '../printed.ts';
import { elementsAsChecked } from '../checked-order.ts';
import type { Operator1 } from './folds.ts';

interface Vertex {
  readonly node: Value;
  readonly successors: Vertex[];
  readonly predecessors: Vertex[];
}

/** The ways in which an edge can be followed, as pairs of nodes. */
type Arcs = (edge: Value) => readonly (readonly Value[])[];

const directed: Arcs = (edge) => {
  const pair = tupleOf(edge);
  return pair?.length === 2 ? [pair.toArray()] : [];
};

const undirected: Arcs = (edge) => {
  if (!(edge instanceof TlaSet) || edge.size !== 2) return [];
  return [edge.toArray(), edge.toArray().toReversed()];
};

function membersOf(graph: Value, field: 'node' | 'edge', at?: Site): readonly Value[] {
  return elementsAsChecked(asSet(fieldOf(graph, field, at), at), at);
}

function verticesOf(graph: Value, arcs: Arcs, at?: Site): ValueMap<Vertex> {
  const vertices = new ValueMap<Vertex>();
  for (const node of membersOf(graph, 'node', at))
    vertices.set(node, { node, successors: [], predecessors: [] });
  for (const arc of membersOf(graph, 'edge', at).flatMap(arcs)) {
    const [from, to] = arc.map((node) => vertices.get(node));
    if (from === undefined || to === undefined) continue;
    from.successors.push(to);
    to.predecessors.push(from);
  }
  return vertices;
}

function reachable(start: Vertex, direction: 'successors' | 'predecessors'): ReadonlySet<Vertex> {
  const reached = new Set([start]);
  // Iterating over a Set includes the elements added meanwhile.
  for (const vertex of reached) for (const next of vertex[direction]) reached.add(next);
  return reached;
}

function pathsIn(vertices: ValueMap<Vertex>, at?: Site): TlaSet {
  const paths: Value[] = [];
  const follow = (before: readonly Vertex[], vertex: Vertex): void => {
    const path = [...before, vertex];
    paths.push(TlaTuple.of(path.map(({ node }) => node)));
    for (const next of vertex.successors) if (!path.includes(next)) follow(path, next);
  };
  for (const vertex of vertices.values()) follow([], vertex);
  return makeSet(paths, at);
}

function leadsTo(from: Value, to: Value, vertices: ValueMap<Vertex>): boolean {
  const start = vertices.get(from);
  const end = vertices.get(to);
  return start !== undefined && end !== undefined && reachable(start, 'successors').has(end);
}

/** `SimplePath(G)` of Graphs: the paths that visit no node twice. */
export function simplePaths(graph: Value, at?: Site): TlaSet {
  return pathsIn(verticesOf(graph, directed, at), at);
}

/** `SimplePath(G)` of UndirectedGraphs. */
export function undirectedSimplePaths(graph: Value, at?: Site): TlaSet {
  return pathsIn(verticesOf(graph, undirected, at), at);
}

/** `AreConnectedIn(m, n, G)` of Graphs: a path leads from m to n. */
export function hasPath(from: Value, to: Value, graph: Value, at?: Site): boolean {
  return leadsTo(from, to, verticesOf(graph, directed, at));
}

/** `AreConnectedIn(m, n, G)` of UndirectedGraphs. */
export function hasUndirectedPath(from: Value, to: Value, graph: Value, at?: Site): boolean {
  return leadsTo(from, to, verticesOf(graph, undirected, at));
}

/** `IsStronglyConnected(G)` of Graphs. */
export function isStronglyConnected(graph: Value, at?: Site): boolean {
  const vertices = [...verticesOf(graph, directed, at).values()];
  const [first] = vertices;
  if (first === undefined) return true;
  return (['successors', 'predecessors'] as const).every(
    (direction) => reachable(first, direction).size === vertices.length,
  );
}

/** `ConnectedComponents(G)` of UndirectedGraphs: a set of nodes for each. */
export function connectedComponents(graph: Value, at?: Site): TlaSet {
  const rest = new Set(verticesOf(graph, undirected, at).values());
  const components: Value[] = [];
  for (const start of rest) {
    const members = [...reachable(start, 'successors')];
    for (const member of members) rest.delete(member);
    components.push(makeSet(members.map(({ node }) => node)));
  }
  return makeSet(components, at);
}

/** `DotDiGraph(G, NodeLabel, EdgeLabel)`: the graph in GraphViz's language. Nodes are numbered from 1. */
export function dotDiGraph(graph: Value, nodeLabel: Operator1, edgeLabel: Operator1, at?: Site): string {
  const numbers = new ValueMap<number>();
  let count = 0;
  const numberOf = (node: Value): number => {
    if (numbers.get(node) === undefined) numbers.set(node, ++count);
    return numbers.get(node) as number;
  };
  const nodes = membersOf(graph, 'node', at).map(
    (node) => `${numberOf(node)}[label=${textAsChecked(nodeLabel(node))}];`,
  );
  const edges = membersOf(graph, 'edge', at).map((edge) => {
    const ends = [1, 2].map((end) => numberOf(applyFunction(edge, end, at)));
    return `${ends.join('->')}[label=${textAsChecked(edgeLabel(edge))}];`;
  });
  return `digraph MyGraph {${nodes.join('')}${edges.join('')}}`;
}
