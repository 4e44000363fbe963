/**
 * The clock of a model ends, and from then on no new deadline passes. So this loop ends in the model, while a program that
 * is always too slow never leaves it:
 *
 *     try: while (isLate) { start := clock; look: isLate := clock - start >= 1 }
 *
 * The temporal properties of a spec with a clock are therefore checked once more, on a model whose time goes on. That model
 * may be infinite, for example if each attempt sends its number. A search that does not get to its end leaves a doubt.
 * Heartbeats are the usual reason, because a mailbox of the model has no bound. A real one has, so the search is then
 * repeated with small mailboxes.
 */
import { grouped } from '../compiler/internals.ts';
import { mergeFunctions } from '../runtime/tla/functions/function-merge.ts';
import { makeRecordFromObject } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExploreOptions } from './explore.ts';
import { withoutTimeIsUp } from './liveness/index.ts';
import { EndlessClock } from './model/endless-clock.ts';
import type { Postponable } from './model/endless-clock.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { firstInitialState } from './model/first-initial-state.ts';
import { leavesOf } from './model/formula.ts';
import type { Model, ModelStep, TemporalProperty } from './model/index.ts';
import { withMailboxes } from './model/machine/mailboxes.ts';
import type { SlotValues } from './model/model.ts';
import { programFactsOf } from './report/assumed/index.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import { firstDoubt, note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import type { Finding } from './report/report.ts';
import { conjunctsOf, safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkVariant } from './second-search.ts';
import type { SecondSearch } from './second-search.ts';
import type { Path } from './trace/index.ts';

/** The second search may generate this many states for each of the first, but at least `FEWEST_STATES`. */
const STATES_PER_STATE = 10;
const FEWEST_STATES = 10_000;
/** The messages of one sender that a small mailbox holds. */
const SMALL_CAPACITY = 2;

const interruptedText =
  'Assumed: no loop misses its deadline each time. The search for one was stopped, so give it more time';
const dividedTimeText =
  'Assumed: no loop misses its deadline each time. The search for one cannot follow a time that a step divides';
const untriedBranchesText =
  'Assumed: no step keeps moving the deadline of a fair branch. The search for one cannot follow a time that a step divides';
const movedDeadlineText =
  'Assumed: no step keeps moving a deadline. One seems to, but the search cannot tell that from a wait for a remainder of the time';
const smallMailboxesText = `Liveness with a clock that never ends was checked only for mailboxes that hold ${SMALL_CAPACITY} messages of each sender`;

/** @param first The outcome of the search that has found no violation. */
export async function endlessTimeNotes(
  model: Model,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { temporal } = safetyChecksOf(model);
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (temporal.length === 0 || !(model instanceof ExecutableModel) || effectOf(model) !== undefined)
    return [];
  const facts = programFactsOf(model);
  if (facts === undefined || facts.slotsWith('Clock').length === 0) return [];

  const mostStates = Math.max(FEWEST_STATES, STATES_PER_STATE * first.statistics.generated);
  const search = { model, first, mostStates, options };
  if (!facts.dividesTime()) return notesWith('steps and branches', facts, search);
  const notes = await notesWith('steps', facts, search);
  if (model.lowered.settings !== undefined || firstDoubt(notes, []) === undefined) return notes;

  // The step that seems to be postponed may only wait for a certain hour, and released checks of such specs must still pass.
  const certain = await notesWith('nothing', facts, search);
  return firstDoubt(certain, []) === undefined ? [note('scope', movedDeadlineText), ...certain] : certain;
}

async function notesWith(
  postponable: Postponable,
  facts: ProgramFacts,
  search: SecondSearch,
): Promise<readonly Note[]> {
  const { model, options } = search;
  const { properties, areExcused } = claimsWithoutExcuses(safetyChecksOf(model).temporal);
  const forgetful = resetOfUnread(model, facts, properties);
  const clockSlots = facts.slotsWith('Clock');
  const clock = new EndlessClock(model, clockSlots, forgetful);
  const endless = clock.modelWith(properties, postponable);
  const { finding, outcome } = await checkVariant(endless, search);
  const hasUntriedBranches =
    postponable !== 'steps and branches' && model.parts.layout.fairMark !== undefined;
  const untried = hasUntriedBranches ? [note('scope', untriedBranchesText)] : [];
  if (finding.result === 'ok') return untried;
  if (finding.isLiveness && finding.path !== undefined) {
    const loop = timedLoopOf(endless, clock, finding.path);
    // A stored quotient does not shift with the times, so `await clock \div Window > last` blocks only in that model.
    const mayBeFalse = loop.length === 0 && areExcused && facts.dividesTime();
    return [mayBeFalse ? note('scope', dividedTimeText) : violationNote(finding, loop, areExcused)];
  }

  const smaller = smallMailboxesOf(facts);
  if (smaller !== undefined) {
    const finite = new EndlessClock(model, clockSlots, (values) => smaller(forgetful(values))).modelWith(
      properties,
      postponable,
    );
    // A violation may come from the small capacity alone, so it is no better than the doubt below.
    if ((await checkVariant(finite, search)).finding.result === 'ok')
      return [note('scope', smallMailboxesText), ...untried];
  }

  return [options.signal?.aborted ? note('race', interruptedText) : unfinishedNote(outcome, areExcused)];
}

/**
 * If the time never ends, nothing is left for TimeIsUp to excuse. So this gives the conjuncts of the properties without it.
 * `areExcused` says that each of them had it.
 */
function claimsWithoutExcuses(temporal: readonly TemporalProperty[]): {
  readonly properties: readonly TemporalProperty[];
  readonly areExcused: boolean;
} {
  const properties: TemporalProperty[] = [];
  let areExcused = true;
  for (const property of temporal)
    for (const conjunct of conjunctsOf(property.formula)) {
      const stronger = withoutTimeIsUp(conjunct);
      if (stronger === undefined) areExcused = false;
      properties.push({ ...property, formula: stronger ?? conjunct });
    }
  return { properties, areExcused };
}

/** A property with TimeIsUp says itself that it may need more time than the model has, so it gets no doubt. */
function unfinishedNote({ statistics }: SearchOutcome, areExcused: boolean): Note {
  const count = grouped(statistics.distinct);
  const text = `Assumed: no loop misses its deadline each time. The model cannot show one, because its clock ends, and a search without that end stopped after ${count} states`;
  return areExcused ? note('scope', text) : note('race', `${text}. Look for such a loop yourself`);
}

/** Returns a function that gives their initial values back to the variables that neither steps nor formulas depend on. */
function resetOfUnread(
  model: ExecutableModel,
  facts: ProgramFacts,
  properties: readonly TemporalProperty[],
): (values: SlotValues) => SlotValues {
  const formulas = [...properties.map(({ formula }) => formula), ...model.assumedFormulas];
  const isInFormula = (name: string): boolean =>
    leavesOf(formulas, 'action').length > 0 ||
    leavesOf(formulas, 'state').some(({ reads }) => reads?.has(name) ?? true);
  const names = facts.unreadVariables().filter((name) => !isInFormula(name));
  const slots = model.slots.flatMap(({ variable }, slot) => (names.includes(variable) ? slot : []));
  if (slots.length === 0) return (values) => values;
  const initial = inSilence(model, () =>
    firstInitialState(model.parts, model.engine.machine, model.engine.stepping),
  );
  return (values) => values.map((value, slot) => (slots.includes(slot) ? (initial?.[slot] ?? value) : value));
}

/** Returns a function that gives a capacity to each mailbox of a state that has none. Undefined if there are no mailboxes. */
function smallMailboxesOf(facts: ProgramFacts): ((values: SlotValues) => SlotValues) | undefined {
  const slots = facts.mailboxSlots();
  if (slots.length === 0) return undefined;
  const capacity = makeRecordFromObject({ capacity: SMALL_CAPACITY });
  const small = (value: Value): Value => withMailboxes(value, (mailbox) => mergeFunctions(mailbox, capacity));
  return (values) => values.map((value, slot) => (slots.includes(slot) ? small(value) : value));
}

/** @param labels Those of the counterexample's loop, if time keeps passing in it. */
function violationNote({ violated }: Finding, labels: readonly string[], isExcused: boolean): Note {
  const claim = `Assumed: the clock ends. ${violated} holds only for that reason.`;
  const remedy = isExcused ? 'check without TimeIsUp to see where it waits' : 'the check shows how it fails';
  if (labels.length === 0) return note('short-clock', `${claim} Give NewClock a later end, and ${remedy}`);
  return note(
    'race',
    `${claim} With more time, these steps can repeat for ever: ${labels.join(', ')}. If they retry after a deadline, limit the attempts or use the late result. If they keep moving a deadline, add one that stays`,
  );
}

/** The labels that a counterexample repeats for ever. Empty unless time keeps passing in that loop. */
function timedLoopOf(model: Model, clock: EndlessClock, { states, steps, end }: Path): readonly string[] {
  if (end?.kind !== 'lasso' || !states.slice(end.backTo).some((state) => clock.isAtEnd(state))) return [];
  const repeated = [...steps.slice(end.backTo), end.step].map((step) => model.steps[step] as ModelStep);
  return [...new Set(repeated.map(({ owner, label }) => `${owner}.${label}`))].sort();
}
