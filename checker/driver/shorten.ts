import type { Run } from './driver.ts';
import type { Position, SpecState, TransitionGraph } from './graph.ts';
import type { Plan } from './plans.ts';
import { replay } from './plans.ts';

export interface Shortened {
  readonly run: Run;
  /** Every path with fewer steps than this was run, and passed. */
  readonly provenBelow: number;
  /** False if the same steps gave different results. Nothing is proven then. */
  readonly isRepeatable: boolean;
}

/**
 * Looks for a shortest failing path. A program may have state that the spec lacks, so only running all shorter paths
 * proves that there is none. Two cheaper searches come first, because the time may not suffice for that.
 */
export async function shorten(
  graph: TransitionGraph,
  follow: (plan: Plan) => Promise<Run>,
  failed: Run,
  hasTime: () => boolean,
): Promise<Shortened> {
  let best = failed;
  let isRepeatable = true;
  let provenBelow = 0;

  const attempt = async (start: SpecState, keys: readonly string[]): Promise<Run> => {
    const run = await follow(replay(graph, start, keys));
    if (run.failure !== undefined && run.steps.length < best.steps.length) best = run;
    return run;
  };

  /** Leaves out ever smaller stretches of the path. */
  const cut = async (): Promise<void> => {
    for (let size = best.steps.length; size > 1;) {
      size = Math.ceil(size / 2);
      for (let at = 0; at + size <= best.steps.length && hasTime();) {
        const before = best;
        await attempt(best.start, keysOf(best).toSpliced(at, size));
        if (best === before) at += 1;
      }
    }
  };

  /** Runs paths in order of length. With `seen`, it continues only the first path to each position. */
  const search = async (seen?: Set<Position>): Promise<void> => {
    let level: Iterable<{ start: SpecState; keys: readonly string[]; from?: Position }> = graph.initial.map(
      (start) => ({ start, keys: [] }),
    );
    for (let length = 0; length < best.steps.length; length += 1) {
      const passed: Run[] = [];
      for (const { start, keys, from } of level) {
        if (!hasTime()) return;
        const run = await attempt(start, keys);
        isRepeatable &&= run.steps.length === length && run.steps.at(-1)?.from === from;
        if (run.failure !== undefined) return;
        if (seen?.has(run.position) !== true) passed.push(run);
        seen?.add(run.position);
      }
      if (seen === undefined) provenBelow = length + 1;
      level = (function* () {
        for (const run of passed)
          for (const { key } of graph.movesAt(run.position))
            yield { start: run.start, keys: [...keysOf(run), key], from: run.position };
      })();
    }
  };

  const repeat = async (): Promise<void> => {
    const { steps, start } = best;
    const again = await attempt(start, keysOf(best));
    isRepeatable &&= again.failure !== undefined && again.steps.length === steps.length;
  };

  for (const phase of [repeat, cut, () => search(new Set()), cut, search]) if (hasTime()) await phase();
  if (best !== failed && hasTime()) await repeat();
  return { run: best, provenBelow, isRepeatable };
}

function keysOf({ steps }: Run): readonly string[] {
  return steps.map(({ move }) => move.key);
}
