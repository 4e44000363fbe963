/**
 * The clock of a model ends, and from then on no new deadline passes. So this loop ends in the model, while a program that
 * is always too slow never leaves it:
 *
 *     try: while (isLate) { start := clock; look: isLate := clock - start >= 1 }
 *
 * The temporal properties of a spec with a clock are therefore checked once more, on a model whose time goes on.
 */
import { grouped } from '../compiler/internals.ts';
import { supervisionOf } from './explore.ts';
import type { ExploreOptions } from './explore.ts';
import { EndlessClock } from './model/endless-clock.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { leavesOf } from './model/index.ts';
import type { BuiltModel, Model, ModelStep, TemporalProperty } from './model/index.ts';
import { clockSlotsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import { Search, conjunctsOf, safetyChecksOf } from './search/index.ts';
import { TemporalCheck } from './temporal-check.ts';
import type { Path } from './trace/index.ts';

/** The search may have no end, for example if each attempt leaves a message behind. It stops after generating so many states. */
const MOST_GENERATED = 30_000;

const remedy = 'Limit the attempts, or use the late result in an either that is marked @fair';

export async function endlessTimeNotes(model: BuiltModel, options: ExploreOptions): Promise<readonly Note[]> {
  const properties = safetyChecksOf(model).temporal.flatMap(withoutExcusedParts);
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (properties.length === 0 || !(model instanceof ExecutableModel) || effectOf(model) !== undefined)
    return [];
  const clockSlots = clockSlotsOf(model);
  if (clockSlots.length === 0) return [];

  const clock = new EndlessClock(model, clockSlots);
  const endless = clock.modelWith(properties);
  const search = new Search(endless, { recordGraph: true });
  if (!inSilence(model, () => search.advance(Infinity, MOST_GENERATED))) search.stop();
  const outcome = search.outcome();
  const check = new TemporalCheck(endless, properties, supervisionOf(endless, options), options);
  const { finding } = await check.conclude(outcome);
  if (finding.result === 'ok') return [];

  if (finding.isLiveness && finding.path !== undefined) {
    const labels = timedLoopOf(endless, clock, finding.path);
    const claim = `Assumed: the clock ends, and only therefore ${finding.violated} holds.`;
    return labels.length === 0
      ? [note('short-clock', `${claim} Raise that end to see the trace`)]
      : [
          note(
            'race',
            `${claim} With more time, these steps can be late for ever: ${labels.join(', ')}. ${remedy}`,
          ),
        ];
  }

  // No state repeats while a number counts the attempts, so the search could not have found their loop.
  const counter = search.growing().find(({ by }) => by === 'integer');
  if (counter !== undefined) {
    const text = `Assumed: deadlines do not pass for ever. That was not tested, because ${counter.name} then keeps growing. ${remedy}`;
    return [note('race', text)];
  }
  const text = `Assumed: deadlines do not pass for ever. Only ${grouped(outcome.statistics.distinct)} states were searched for such a loop`;
  return [note('scope', text)];
}

/** A conjunct with `TimeIsUp` says itself that it may need more time than the model has. liveness/excuses.ts judges it. */
function withoutExcusedParts(property: TemporalProperty): readonly TemporalProperty[] {
  const operands = conjunctsOf(property.formula).filter((conjunct) =>
    leavesOf([conjunct], 'state').every(({ unexcused }) => unexcused === undefined),
  );
  return operands.length === 0 ? [] : [{ ...property, formula: { kind: 'and', operands } }];
}

/** The labels that a counterexample repeats for ever. Empty unless time keeps passing in that loop. */
function timedLoopOf(model: Model, clock: EndlessClock, { states, steps, end }: Path): readonly string[] {
  if (end?.kind !== 'lasso' || !states.slice(end.backTo).some((state) => clock.isAtEnd(state))) return [];
  const repeated = [...steps.slice(end.backTo), end.step].map((step) => model.steps[step] as ModelStep);
  return [...new Set(repeated.map(({ owner, label }) => `${owner}.${label}`))].sort();
}
