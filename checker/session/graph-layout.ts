import { Graph as Layout, layout } from '@dagrejs/dagre';
import type { Graph, GraphEdge, GraphNode } from './protocol.ts';

export const longestLine = 32;
/** In pixels, for the view's monospace font. */
const letterWidth = 6.7;
const lineHeight = 14;
const padding = 12;
const margin = 48;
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
  const lines = edges.map((edge): GraphEdge => {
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
  const boxes = nodes.map(({ id }) => nodeOf(id));
  const placed = withFreeLabels(lines, boxes);
  const { width, height } = graph.graph() as Graph;
  const labels = placed.map(labelOf);
  return {
    width: Math.max(width, ...labels.map((label) => label.x + label.width / 2)),
    height: Math.max(height, ...labels.map((label) => label.y + label.height)),
    nodes: boxes,
    edges: placed,
  };
}

type Area = Pick<GraphNode, 'x' | 'y' | 'width' | 'height'>;

function labelOf({ x, y, label }: GraphEdge): Area {
  return { x, y, ...sizeOf([label], 0) };
}

/** Offsets from the middle of an edge, nearest first. */
const offsets = Array.from(
  { length: 21 * 13 },
  (_, at) => [((at % 21) - 10) * 16, (Math.floor(at / 21) - 6) * 8] as const,
).sort((a, b) => Math.hypot(...a) - Math.hypot(...b));

/** Moves each label that the layout left no room for off the states, and off the labels that are shown with it. */
function withFreeLabels(edges: readonly GraphEdge[], nodes: readonly Area[]): readonly GraphEdge[] {
  const fixed = [...nodes, ...edges.filter(({ isNamed }) => isNamed).map(labelOf)];
  const siblings = new Map<string, Area[]>();
  return edges.map((edge) => {
    if (edge.isNamed) return edge;
    const { width, height } = labelOf(edge);
    const taken = siblings.get(edge.from) ?? [];
    const near = [...fixed, ...taken].filter(({ y }) => Math.abs(y - edge.y) < 4 * margin);
    const isFree = (x: number, y: number): boolean =>
      x >= width / 2 &&
      y >= height / 2 &&
      near.every(
        (area) =>
          2 * Math.abs(area.x - x) > area.width + width || 2 * Math.abs(area.y - y) > area.height + height,
      );
    const [across = 0, down = 0] = offsets.find(([x, y]) => isFree(edge.x + x, edge.y + y)) ?? [];
    const moved = { ...edge, x: edge.x + across, y: edge.y + down };
    siblings.set(edge.from, [...taken, labelOf(moved)]);
    return moved;
  });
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
  const across = to.x - from.x;
  const down = to.y - from.y;
  const bend = margin / Math.hypot(across, down);
  const middle = { x: from.x + across / 2 - down * bend, y: from.y + down / 2 + across * bend };
  return [border(from, middle), middle, border(to, middle)];
}

function border({ x, y, width, height }: GraphNode, towards: Point): Point {
  const across = towards.x - x;
  const down = towards.y - y;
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
