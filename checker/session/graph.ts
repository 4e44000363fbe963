import { boxChanges } from '../diagram/index.ts';
import { needsStep } from '../model/index.ts';
import { differences, variableText, variablesIn } from '../trace/index.ts';
import { areAllFaults } from '../trace/moves.ts';
import { laidOut, longestLine } from './graph-layout.ts';
import type { Graph } from './protocol.ts';
import { routeTo } from './walker.ts';
import type { Position, Walker } from './walker.ts';

/** Larger graphs are unreadable, and slow to lay out. */
const whole = { states: 200, steps: 800 };
const part = { states: 20, steps: 80 };
const mostLines = 5;

interface Found {
  readonly position: Position;
  /** The steps to each successor, by its id. */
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
  const all = reachable(walker, initial, whole, true);
  const isWhole = initial.length <= whole.states && ![...all.values()].some(({ isCut }) => isCut);
  const found = [
    ...(isWhole ? all : reachable(walker, position === undefined ? initial : [position], part, false)),
  ];
  const positions = found.map(([, node]) => node.position);
  const states = stateLines(walker, positions);
  const nodes = found.map(([id, { position: own, problem, isCut }], at) => {
    const lines = states?.[at] ?? changeLines(walker, own);
    return { id, path: routeTo(own), lines, problem, isCut };
  });
  const edges = found.flatMap(([from, { targets }]) =>
    [...targets].map(([to, steps]) => ({ from, to, label: [...new Set([...steps].map(nameOf))].join(', ') })),
  );
  return { isWhole, showsChanges: states === undefined, ...laidOut(nodes, edges) };
}

/** Searches breadth-first inside the constraints. Unlike a check, it goes on after a violation. */
function reachable(
  walker: Walker,
  starts: readonly Position[],
  most: typeof whole,
  endsAtCut: boolean,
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
    const isStuck = areAllFaults(model, positions) && needsStep(model, node.position.state);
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
    if (node.isCut && endsAtCut) break;
  }
  return found;
}

/** For each state, the variables that differ between the states. Undefined if they do not fit into a node. */
function stateLines(
  { model }: Walker,
  positions: readonly Position[],
): readonly (readonly string[])[] | undefined {
  const states = positions.map(({ state }) =>
    [...variablesIn(model, state)].map(([name, value]) => `${name} = ${variableText(name, value)}`),
  );
  const varies = (states[0] ?? []).map(
    (line, at) => states.length === 1 || states.some((state) => state[at] !== line),
  );
  const texts = states.map((state) => state.filter((_, at) => varies[at]));
  const fits = texts.every(
    (lines) => lines.length <= mostLines && lines.every(({ length }) => length <= longestLine),
  );
  return fits ? texts : undefined;
}

/** The shortest changes of the step that first reached a state. */
function changeLines({ model }: Walker, { before, state, index }: Position): readonly string[] {
  if (before === undefined) return [`initial state ${index + 1}`];
  const lines = differences(variablesIn(model, before.state), variablesIn(model, state))
    .flatMap(boxChanges)
    .map(([path, sign, value]) => `${path} ${sign} ${value}`)
    .sort((a, b) => a.length - b.length);
  return lines.length <= 3 ? lines : [...lines.slice(0, 2), `and ${lines.length - 2} more`];
}
