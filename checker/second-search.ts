/**
 * A property may hold only because of a bound that the program lacks, such as the end of a clock. So after a check has
 * passed, it is repeated on a variant of the model without that bound. The variant may be
 * infinite. Its search therefore has limits, which are counts, so that each machine gives the same notes.
 */
import { checkOnGraph, supervisionOf } from './explore.ts';
import type { ExploreOptions } from './explore.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import type { Model } from './model/index.ts';
import { inSilence } from './report/outside-search.ts';
import { findingOf } from './report/report.ts';
import type { Finding } from './report/report.ts';
import { Search, unguarded } from './search/index.ts';
import type { Guard, SearchOutcome } from './search/index.ts';

/** The second search may go this much deeper than the first, but at least to `LEAST_DEPTH`. A sequence that grows makes deep states costly. */
const DEPTH_PER_DEPTH = 4;
const LEAST_DEPTH = 50;
/** The search lets a signal stop it after so many states. */
const STATES_PER_SLICE = 200;

export interface SecondSearch {
  readonly model: ExecutableModel;
  /** The outcome of the search of `model`, which has found no violation. */
  readonly first: SearchOutcome;
  /** The states that the second search may generate. */
  readonly mostStates: number;
  /** Wraps each slice of the work. */
  readonly around?: Guard;
  readonly options: ExploreOptions;
}

export interface CheckedVariant {
  /** It is `ok` only if the search got to its end. */
  readonly finding: Finding;
  readonly outcome: SearchOutcome;
  /** True if the shortest way to some state is far longer than any in the first search. */
  readonly isTooDeep: boolean;
}

export async function checkVariant(
  variant: Model,
  { model, first, mostStates, around = unguarded, options }: SecondSearch,
): Promise<CheckedVariant> {
  const { spill, guard = unguarded } = options;
  const { properties } = variant;
  const maximumDepth = Math.max(LEAST_DEPTH, DEPTH_PER_DEPTH * first.statistics.depth);
  const recordGraph = properties.length > 0;
  const search = new Search(variant, { recordGraph, maximumDepth, ...(spill && { spill }) });
  const supervision = supervisionOf(variant, options);
  const quietly: Guard = (work) => around(() => inSilence(model, work));
  while (!quietly(() => search.advance(STATES_PER_SLICE))) {
    await supervision.pause();
    if (search.progress.generated >= mostStates || supervision.stopIsRequested?.() === true) search.stop();
  }
  const outcome = quietly(() => search.outcome());
  const quietOptions: ExploreOptions = { ...options, guard: (work) => quietly(() => guard(work)) };
  const finding = recordGraph
    ? await checkOnGraph(variant, properties, outcome, quietOptions)
    : findingOf(variant, outcome.verdict);
  const isTooDeep = outcome.statistics.depth >= maximumDepth;
  return { finding, outcome, isTooDeep };
}
