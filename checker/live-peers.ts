/**
 * In a model, a fair process comes to suspect each unfair peer in the end, because that peer may have died. A real peer may
 * stay alive. This loop ends in the model, but never in the program:
 *
 *     send: net[peer] := "ping";
 *     wait: either { await fd[peer] } or { with (answer = net[self]) { goto send } }      with a fair choice
 *
 * So the temporal properties are checked again, with peers that keep running and detectors that are right about them.
 * A step that blocks without a suspicion is found in models of any size, by report/unreached/reliance-on-peers.ts.
 */
import type { ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { BuiltModel, StepFairness } from './model/index.ts';
import { UnfairPeers } from './model/unfair-peers.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, initialValuesOf, livenessCopyOf } from './small-variants.ts';

/**
 * @param first The outcome of the search that has found no violation.
 * @param earlier One of these notes may already doubt a suspicion.
 */
export async function livePeerNotes(
  model: BuiltModel,
  first: SearchOutcome,
  earlier: readonly Note[],
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  if (!(model instanceof ExecutableModel) || model.parts.waiting.checksLiveness !== true) return [];
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (effectOf(model) !== undefined || earlier.some(({ kind }) => kind === 'suspicion')) return [];
  const peers = new UnfairPeers(model);
  if (peers.detectors.length === 0) return [];

  const copy = livenessCopyOf(model);
  const starts = inSilence(model, () => initialValuesOf(copy));
  const watched = [...new Set(starts.flatMap((values) => peers.watchedIn(values)))];
  if (watched.length === 0) return [];
  // A peer may hand its work to another process of the program, which must keep running too.
  const { layout, population } = copy.parts;
  const running = population.places.flatMap(({ declaration }, process) => {
    const { instance, fairness } = layout.declarations[declaration] ?? {};
    return watched.includes(process) || (instance !== undefined && fairness === 'unfair') ? [process] : [];
  });
  const variant = withChanges(copy, {
    initialStates: (visit) => {
      for (const values of starts) visit(copy.stateOf(peers.withRightDetectors(values)));
    },
    fairness: [...copy.fairness, ...running.map((process) => weakFairnessOf(copy, process))],
    checksDeadlock: false,
  });
  const checked = isContinuation ? undefined : await checkSmallVariant(variant, first, options);
  const { result, violated } = checked?.finding ?? {};
  if (result === 'ok') return [];

  // No release had settings, and a released check must keep its verdict.
  const hasSettings = model.lowered.settings !== undefined;
  const assumption = 'Assumed: a failure detector comes to suspect an unfair peer';
  const remedy = 'Make all processes of the program fair to check that';
  if (result !== 'property')
    return [note('scope', `${assumption}. Liveness was not checked with peers that stay alive. ${remedy}`)];
  const text = `${assumption}. If the peers stay alive, the property ${violated} is violated. ${remedy}`;
  return [note(hasSettings ? 'suspicion' : 'host', text)];
}

function weakFairnessOf({ steps }: ExecutableModel, process: number): StepFairness {
  const own = steps.flatMap((step, number) =>
    step.process === process && step.fault === undefined ? [number] : [],
  );
  return { strong: false, steps: new Set(own) };
}
