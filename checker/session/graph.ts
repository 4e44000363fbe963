import { Graph as Layout, layout } from '@dagrejs/dagre';
import { areAllFaults } from '../trace/moves.ts';
import { variableText, variablesIn } from '../trace/index.ts';
import type { Graph, GraphEdge, GraphNode } from './protocol.ts';
import { routeTo } from './walker.ts';
import type { Position, Walker } from './walker.ts';

/** Larger graphs are unreadable, and slow to lay out. */
const whole = { states: 120, steps: 360 };
const part = { states: 24, steps: 72 };
/** The text of a node, and the size of its monospace letters in pixels. */
const [mostLines, longestLine, letterWidth, lineHeight, padding] = [5, 36, 6.7, 14, 12];

interface Found {
  readonly position: Position;
  readonly targets: Map<string, Set<number>>;
  problem: string | undefined;
  isCut: boolean;
}

/** The state graph of a small model. For a larger one, the states just after `position`. */
export function graphOf(
  walker: Walker,
  position: Position | undefined,
  nameOf: (step: number) => string,
): Graph {
  const initial = walker
    .movesAfter(undefined)
    .positions.filter((start) => walker.excludedBy(start) === undefined);
  const all = reachable(walker, initial, whole);
  const isWhole = initial.length <= whole.states && ![...all.values()].some(({ isCut }) => isCut);
  const found = isWhole ? all : reachable(walker, position === undefined ? initial : [position], part);
  const texts = linesOf(walker, [...found.values()]);
  const graph = new Layout().setGraph({ nodesep: 24, edgesep: 12, ranksep: 36, marginx: 16, marginy: 24 });
  [...found].forEach(([id, { position, problem, isCut }], at) => {
    const lines = texts[at] ?? [];
    graph.setNode(id, { id, path: routeTo(position), lines, problem, isCut, ...sizeOf(lines, padding) });
  });
  for (const [from, { targets }] of found)
    for (const [to, steps] of targets) {
      const [first = '', ...others] = new Set([...steps].map(nameOf));
      const label = shortened(first) + (others.length > 0 ? ` +${others.length}` : '');
      graph.setEdge(from, to, { from, to, label, labelpos: 'c', ...sizeOf([label], 0) });
    }
  layout(graph);
  const { width = 0, height = 0 } = found.size === 0 ? {} : graph.graph();
  const nodes = [...found.keys()].map((id) => graph.node(id) as GraphNode);
  return {
    isWhole,
    width,
    height,
    nodes,
    edges: graph.edges().map((edge: object) => graph.edge(edge) as GraphEdge),
  };
}

/** Searches breadth-first inside the constraints. Unlike a check, it goes on after a violation. */
function reachable(
  walker: Walker,
  starts: readonly Position[],
  most: typeof whole,
): ReadonlyMap<string, Found> {
  const { model } = walker;
  const found = new Map<string, Found>();
  const admit = (position: Position, id: string): boolean => {
    if (!found.has(id) && found.size < most.states)
      found.set(id, {
        position,
        targets: new Map(),
        problem: walker.violationAt(position)?.message,
        isCut: false,
      });
    return found.has(id);
  };
  for (const start of starts.slice(0, most.states)) admit(start, walker.idOf(start));
  let steps = 0;
  for (const node of found.values()) {
    const { positions, failures } = walker.movesAfter(node.position);
    const isStuck = areAllFaults(model, positions) && !model.isTerminated(node.position.state);
    node.problem ??= [...failures.values()][0] ?? (isStuck && model.checksDeadlock ? 'Deadlock' : undefined);
    for (const move of positions.filter((one) => walker.excludedBy(one) === undefined)) {
      const id = walker.idOf(move);
      if (!node.targets.has(id) && steps < most.steps && admit(move, id)) {
        node.targets.set(id, new Set());
        steps += 1;
      }
      node.targets.get(id)?.add(move.step);
      node.isCut ||= !node.targets.has(id);
    }
  }
  return found;
}

function linesOf({ model }: Walker, nodes: readonly Found[]): readonly (readonly string[])[] {
  const states = nodes.map(({ position }) =>
    [...variablesIn(model, position.state)].map(([name, value]) => `${name} = ${variableText(name, value)}`),
  );
  const varies = (states[0] ?? []).map(
    (line, at) => states.length === 1 || states.some((state) => state[at] !== line),
  );
  return states.map((state) => {
    const lines = state.filter((_, at) => varies[at]).map(shortened);
    return lines.length <= mostLines ? lines : [...lines.slice(0, mostLines - 1), '…'];
  });
}

function shortened(text: string): string {
  return text.length <= longestLine ? text : `${text.slice(0, longestLine - 1)}…`;
}

function sizeOf(
  lines: readonly string[],
  margin: number,
): { readonly width: number; readonly height: number } {
  const longest = Math.max(1, ...lines.map(({ length }) => length));
  return { width: longest * letterWidth + margin, height: lines.length * lineHeight + margin };
}
