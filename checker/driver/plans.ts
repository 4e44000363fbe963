import { Random, seedOfWalk } from '../model/index.ts';
import type { Position, SpecState, Transition, TransitionGraph } from './graph.ts';

export interface PathOptions {
  /** Takes this many random walks, instead of covering every transition. */
  readonly walks?: number | undefined;
  /** The same seed gives the same walks. Default: 1. */
  readonly seed?: number | undefined;
  /** The length of a path. One that needs more steps to reach a new transition may be twice as long as that. Default: 50. */
  readonly maxSteps?: number | undefined;
}

/** Chooses one path. It sees each position first, because the program decides among the outcomes of a step. */
export interface Plan {
  readonly start: SpecState;
  /** Returns undefined to end the path. */
  next(position: Position): Transition | undefined;
}

/** Follow each plan to its end before you ask for the next. */
export function plansFor(graph: TransitionGraph, options: PathOptions): Iterable<Plan> {
  const { walks, seed = 1, maxSteps = 50 } = options;
  return walks === undefined ? new Cover(graph, maxSteps).plans() : randomWalks(graph, walks, seed, maxSteps);
}

/** Takes the given transitions, and skips those that are not possible. */
export function replay(graph: TransitionGraph, start: SpecState, keys: readonly string[]): Plan {
  let at = 0;
  return {
    start,
    next(position) {
      const moves = at < keys.length ? graph.movesAt(position) : [];
      while (at < keys.length) {
        const wanted = keys[at++];
        const move = moves.find(({ key }) => key === wanted);
        if (move !== undefined) return move;
      }
      return undefined;
    },
  };
}

function* randomWalks(
  graph: TransitionGraph,
  walks: number,
  seed: number,
  maxSteps: number,
): Generator<Plan> {
  for (let walk = 0; walk < walks; walk += 1) {
    const random = new Random(seedOfWalk(seed, walk));
    const oneOf = <T>(items: readonly T[]): T | undefined => items[random.below(items.length)];
    let steps = 0;
    yield {
      start: oneOf(graph.initial) as SpecState,
      next(position) {
        // Drawing the action first keeps one with many arguments from crowding out the others.
        const moves = steps++ < maxSteps ? graph.movesAt(position) : [];
        const action = oneOf([...new Set(moves.map(({ call }) => call.action))]);
        return oneOf(moves.filter(({ call }) => call.action === action));
      },
    };
  }
}

/** A position, and what paths have learnt about it. */
interface Node {
  readonly position: Position;
  readonly moves: readonly Transition[];
  /** The nodes that each move has led to. Moves are tried in order. */
  readonly targets: Set<Node>[];
}

/** A way to a node, as a list from its end. */
interface Route {
  readonly node: Node;
  readonly length: number;
  readonly last?: Hop & { readonly route: Route };
}

interface Hop {
  readonly from: Node;
  readonly move: number;
}

/** A program that chooses at random may leave a route. The cover gives up on it after this many paths in vain. */
const mostMisses = 100;
/** A path looks at this many nodes for a new transition. If it finds none, a fresh path is cheaper. */
const mostNearby = 200;

/**
 * Tries every move of every position that the program reaches. Each path takes a shortest route to the nearest position
 * with an untried move, and then goes on while it finds others nearby.
 */
class Cover {
  private readonly graph: TransitionGraph;
  private readonly maxSteps: number;
  private readonly nodes = new Map<Position, Node>();
  private moveCount = 0;
  private triedCount = 0;

  constructor(graph: TransitionGraph, maxSteps: number) {
    this.graph = graph;
    this.maxSteps = maxSteps;
  }

  *plans(): Generator<Plan> {
    const routes = new Map<Node, Route>();
    for (const state of this.graph.initial) {
      const node = this.nodeAt(this.graph.positionOf([state]));
      const route = { node, length: 0 };
      routes.set(node, route);
      yield this.planFor(route);
    }
    const finished = new Set<Node>();
    // A later path may find a new outcome of a finished node, which takes another round.
    while (finished.size < this.nodes.size)
      for (const route of routes.values()) {
        for (let misses = 0; !finished.has(route.node) && hasUntried(route.node) && misses < mostMisses;) {
          const before = this.triedCount;
          yield this.planFor(route);
          misses = this.triedCount > before ? 0 : misses + 1;
        }
        finished.add(route.node);
        extend(routes, route);
      }
  }

  private planFor(route: Route): Plan {
    const limit = route.length < this.maxSteps ? this.maxSteps : 2 * route.length;
    let ahead = hopsOf(route);
    let last: Hop | undefined;
    let steps = 0;
    return {
      start: (ahead.at(-1)?.from ?? route.node).position[0] as SpecState,
      next: (position) => {
        const node = this.nodeAt(position);
        if (last !== undefined) this.learn(last, node);
        if (ahead.at(-1)?.from !== node) ahead = hopsToUntried(node, limit - steps);
        steps += 1;
        last = ahead.pop();
        return last && node.moves[last.move];
      },
    };
  }

  private learn({ from: { targets }, move }: Hop, target: Node): void {
    if (move === targets.length) this.triedCount += 1;
    (targets[move] ??= new Set()).add(target);
  }

  private nodeAt(position: Position): Node {
    let node = this.nodes.get(position);
    if (node === undefined) {
      this.nodes.set(position, (node = { position, moves: this.graph.movesAt(position), targets: [] }));
      this.moveCount += node.moves.length;
      this.graph.requireRoom(this.moveCount, ', counting the states that `observe` cannot tell apart');
    }
    return node;
  }
}

function hasUntried({ moves, targets }: Node): boolean {
  return targets.length < moves.length;
}

/** One step of a breadth-first search. Iterating a Map also visits the entries that this adds. */
function extend(routes: Map<Node, Route>, route: Route): void {
  for (const [move, targets] of route.node.targets.entries())
    for (const node of targets)
      if (!routes.has(node))
        routes.set(node, { node, length: route.length + 1, last: { from: route.node, move, route } });
}

/** The last hop comes first. */
function hopsOf(route: Route): Hop[] {
  const hops: Hop[] = [];
  for (let { last } = route; last !== undefined; { last } = last.route) hops.push(last);
  return hops;
}

/** At most `room` hops that end with an untried move, the last one first. */
function hopsToUntried(start: Node, room: number): Hop[] {
  const routes = new Map<Node, Route>([[start, { node: start, length: 0 }]]);
  for (const [node, route] of routes) {
    if (route.length >= room) break;
    if (hasUntried(node)) return [{ from: node, move: node.targets.length }, ...hopsOf(route)];
    if (routes.size < mostNearby) extend(routes, route);
  }
  return [];
}
