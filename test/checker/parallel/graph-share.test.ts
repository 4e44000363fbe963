import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { checkModel } from '../../../checker/index.ts';
import type { Model } from '../../../checker/model/index.ts';
import { parallelSearch } from '../../../checker/parallel/index.ts';
import type { SearchOutcome, StateGraph } from '../../../checker/search/index.ts';
import { OUTSIDE, search } from '../../../checker/search/index.ts';
import { sized } from '../../bulk.ts';
import type { OracleEntry } from '../oracle-entries.ts';
import { expectedReport, modelOfEntry, oracleEntries, preparedEntry, reported } from '../oracle-entries.ts';
import { pathOfIds } from '../search/path-of-ids.ts';

/** One line for each state, with its depth and its edges, in an order that does not depend on ids. */
function linesOf(model: Model, outcome: SearchOutcome): string {
  const graph = outcome.graph as StateGraph;
  const names = Array.from({ length: graph.stateCount }, (_, id) => model.valuesOf(graph.stateAt(id)).join());
  const rank = new Map(names.toSorted().map((name, index) => [name, index]));
  const nameOf = (id: number): number | undefined => (id === OUTSIDE ? -1 : rank.get(names[id] as string));
  const lines = names.map((name, id) => {
    const first = graph.firstEdge[id] as number;
    const targets = graph.edgeTargets.subarray(first, first + (graph.edgeCount[id] as number));
    const edges = Array.from(
      targets,
      (target, index) => `${graph.edgeSteps[first + index]}>${nameOf(target)}`,
    );
    return [name, graph.initialStates.includes(id), pathOfIds(graph, id).length, ...edges].join(' ');
  });
  return lines.sort().join('\n');
}

it('two workers record the same graph as one', async () => {
  const { model, recipe } = modelOfEntry(
    oracleEntries.find(({ cfg }) => cfg === 'pluscal/RingTerminationP.cfg') as OracleEntry,
  );
  const options = { recordGraph: true, maximumDepth: sized(11, 14) };
  const supervision = { now: () => performance.now(), pause: () => sleep(1) };
  const shared = await parallelSearch(
    model,
    recipe,
    { ...options, workers: 2, waitsForAll: true },
    supervision,
  );
  expect(shared.graph?.stateCount).toBeGreaterThan(sized(1000, 5000));
  expect(linesOf(model, shared)).toBe(linesOf(model, search(model, options)));
});

it('a liveness check uses two workers and finds the lasso', async () => {
  const entry = oracleEntries.find(({ counterexample }) => counterexample === 'lasso') as OracleEntry;
  const { report } = await checkModel(preparedEntry(entry), { workers: 2 });
  expect(report.workers).toBe(2);
  expect(reported(entry, report, true)).toEqual(expectedReport(entry, true));
});
