import { NO_PARENT } from '../../../checker/search/state-graph.ts';
import type { StateGraph } from '../../../checker/search/state-graph.ts';

/** The ids on the path of parents from an initial state to `id`, inclusive. */
export function pathOfIds(graph: StateGraph, id: number): number[] {
  const path: number[] = [];
  for (let at = id; at !== NO_PARENT; at = graph.parents[at] ?? NO_PARENT) path.push(at);
  return path.reverse();
}
