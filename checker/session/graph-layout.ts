import { Graph as Layout, layout } from '@dagrejs/dagre';
import type { Graph, GraphEdge, GraphNode } from './protocol.ts';

export const longestLine = 32;
/** In pixels, for the view's monospace font. */
const [letterWidth, lineHeight, padding, margin] = [6.7, 14, 12, 48];
/** A larger graph has no room for the names of all its edges. */
const mostNamedEdges = 30;

type Node = Omit<GraphNode, 'x' | 'y' | 'width' | 'height'>;
type Edge = Pick<GraphEdge, 'from' | 'to' | 'label'>;
type Point = GraphEdge['points'][number];

/**
 * Puts states of equal depth in one row. Only the edges to the next row take part in the layout: the cycles of a state
 * graph would stretch it to one row for each state.
 */
export function laidOut(
  nodes: readonly Node[],
  edges: readonly Edge[],
): Pick<Graph, 'width' | 'height' | 'nodes' | 'edges'> {
  if (nodes.length === 0) return { width: 1, height: 1, nodes: [], edges: [] };
  const graph = new Layout().setGraph({
    ranker: 'tight-tree',
    nodesep: 20,
    edgesep: 6,
    ranksep: 48,
    marginx: margin,
    marginy: margin / 2,
  });
  for (const node of nodes) {
    const lines = node.lines.map(shortened);
    graph.setNode(node.id, { ...node, lines, ...sizeOf(lines, padding) });
  }
  const nodeOf = (id: string): GraphNode => graph.node(id) as GraphNode;
  const isForward = ({ from, to }: Edge): boolean => nodeOf(to).path.length > nodeOf(from).path.length;
  const isNamed = edges.length <= mostNamedEdges;
  for (const { from, to, label } of edges.filter(isForward))
    graph.setEdge(from, to, { labelpos: 'c', ...(isNamed && sizeOf([shortened(label)], 0)) });
  layout(graph);
  const placed = edges.map((edge): GraphEdge => {
    const { from, to, label } = edge;
    const points = isForward(edge)
      ? (graph.edge(from, to) as GraphEdge).points
      : arc(nodeOf(from), nodeOf(to));
    const { x, y } = points[points.length >> 1] as Point;
    return {
      from,
      to,
      label: shortened(label),
      isMinor: !isForward(edge),
      isNamed: isNamed && isForward(edge),
      x,
      y,
      points,
    };
  });
  const { width, height } = graph.graph() as Graph;
  return { width, height, nodes: nodes.map(({ id }) => nodeOf(id)), edges: placed };
}

/** Bends to one side, so that it misses an edge in the other direction. */
function arc(from: GraphNode, to: GraphNode): readonly Point[] {
  const right = from.x + from.width / 2;
  if (from === to)
    return [
      [0, -6],
      [24, -14],
      [36, 0],
      [24, 14],
      [0, 6],
    ].map(([x = 0, y = 0]) => ({ x: right + x, y: from.y + y }));
  const [across, down] = [to.x - from.x, to.y - from.y];
  const bend = margin / Math.hypot(across, down);
  const middle = { x: from.x + across / 2 - down * bend, y: from.y + down / 2 + across * bend };
  return [border(from, middle), middle, border(to, middle)];
}

function border({ x, y, width, height }: GraphNode, towards: Point): Point {
  const [across, down] = [towards.x - x, towards.y - y];
  const share = Math.min(1, width / 2 / Math.abs(across), height / 2 / Math.abs(down));
  return { x: x + across * share, y: y + down * share };
}

function shortened(text: string): string {
  return text.length <= longestLine ? text : `${text.slice(0, longestLine - 1)}…`;
}

function sizeOf(lines: readonly string[], space: number): Pick<GraphNode, 'width' | 'height'> {
  const longest = Math.max(1, ...lines.map(({ length }) => length));
  return { width: longest * letterWidth + space, height: lines.length * lineHeight + space };
}
