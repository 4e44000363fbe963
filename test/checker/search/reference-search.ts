import type { RandomGraph } from '../toy-models.ts';

/** The expected outcome of a breadth-first search of a random graph, computed naively, level by level. */
export interface ReferenceOutcome {
  /** Every violation that may be reported first. The order within a level is unspecified. */
  readonly violations: readonly { readonly kind: string; readonly length: number }[];
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  readonly initial: number;
  /** The reachable nodes inside the constraints. */
  readonly reached: ReadonlySet<number>;
}

/** `maximumDepth`: nodes at this level are not expanded. Violations do not end the search. */
export function referenceSearch(graph: RandomGraph, maximumDepth = Infinity): ReferenceOutcome {
  const violations: { kind: string; length: number }[] = [];
  const reached = new Set<number>();
  let generated = 0;
  let level: number[] = [];
  for (const node of graph.initial) {
    generated++;
    if (graph.bad.has(node)) violations.push({ kind: 'invariant', length: 1 });
    if (graph.outside.has(node) || reached.has(node)) continue;
    reached.add(node);
    level.push(node);
  }
  const initial = level.length;
  let depth = 0;
  while (level.length > 0) {
    depth++;
    const nextLevel: number[] = [];
    if (depth < maximumDepth)
      for (const node of level) {
        const targets = (graph.edges[node] ?? []).flat();
        generated += targets.length;
        if (targets.length === 0) {
          if (graph.terminated.has(node)) generated++;
          else violations.push({ kind: 'deadlock', length: depth });
        }
        for (const target of targets) {
          if (graph.badEdges.has(`${node}-${target}`))
            violations.push({ kind: 'property', length: depth + 1 });
          const inside = !graph.outside.has(target) && !graph.cutEdges.has(`${node}-${target}`);
          // A bad node that was already visited has already been reported.
          if (graph.bad.has(target) && !(inside && reached.has(target)))
            violations.push({ kind: 'invariant', length: depth + 1 });
          if (!inside || reached.has(target)) continue;
          reached.add(target);
          nextLevel.push(target);
        }
      }
    level = nextLevel;
  }
  // TLC counts the level of the initial states even if all are outside the constraints.
  if (graph.initial.length > 0) depth = Math.max(depth, 1);
  return { violations, distinct: reached.size, generated, depth, initial, reached };
}
