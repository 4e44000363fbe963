/** Finds a loop in which some quantity can grow without end, such as the number of messages that are sent and not read. */
import { blocksOf, endsSection } from '../../../compiler/internals.ts';
import type { LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import { ControlFlow } from './control-flow.ts';

/** A step from one label to the next. `weight` is the largest sum of the weights of its statements. */
interface Edge {
  readonly from: Section;
  readonly to: Section;
  readonly weight: number;
}

/**
 * A section that adds to the quantity, in a loop that adds more than it takes away. Undefined if there is no such loop.
 * @param weightOf What one statement adds, without the statements inside it.
 */
export function sectionInGrowingLoop(
  bodies: readonly LoweredArchetype[],
  weightOf: (step: Step) => number,
): Section | undefined {
  return sectionInGrowingCycle(edgesOf(bodies, weightOf));
}

function edgesOf(bodies: readonly LoweredArchetype[], weightOf: (step: Step) => number): readonly Edge[] {
  const flow = new ControlFlow(bodies);
  const edges: Edge[] = [];

  /** Adds an edge for each way out of the statements. Returns the weight at their end, or -Infinity if no way gets there. */
  const follow = (from: Section, steps: readonly Step[], before: number): number => {
    let weight = before;
    for (const step of steps) {
      weight += weightOf(step);
      if (endsSection(step)) {
        edges.push(...flow.after([step]).map((to) => ({ from, to, weight })));
        return -Infinity;
      }
      const afterBlocks = blocksOf(step).map((block) => follow(from, block, weight));
      if (afterBlocks.length > 0) weight = Math.max(...afterBlocks);
    }
    return weight;
  };

  for (const section of bodies.flatMap(({ sections }) => sections)) follow(section, section.body, 0);
  return edges;
}

/**
 * The algorithm of Bellman and Ford. Without a cycle of positive weight, the largest weight on the way to each section stops
 * growing after one round for each section.
 */
function sectionInGrowingCycle(edges: readonly Edge[]): Section | undefined {
  const sections = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const largest = new Map<Section, number>();
  const arrivals = new Map<Section, Edge>();
  let grown: Edge | undefined;
  for (let round = 0; round <= sections.size; round += 1) {
    grown = undefined;
    for (const edge of edges) {
      const weight = (largest.get(edge.from) ?? 0) + edge.weight;
      if (weight <= (largest.get(edge.to) ?? 0)) continue;
      largest.set(edge.to, weight);
      arrivals.set(edge.to, edge);
      grown = edge;
    }
    if (grown === undefined) return undefined;
  }

  // The last edge may lie behind the cycle. Going back from it leads there.
  const wayBack: Edge[] = [];
  let edge = grown as Edge;
  while (!wayBack.includes(edge)) {
    wayBack.push(edge);
    edge = arrivals.get(edge.from) as Edge;
  }
  return wayBack.slice(wayBack.indexOf(edge)).find(({ weight }) => weight > 0)?.from;
}
