/**
 * The host of a model makes all its calls, and a real one may stop at any time. This server answers every call of
 * `NewEndpoint(requests, 2)`, but a caller who comes alone waits for ever:
 *
 *     one:   first := api;
 *     two:   second := api;  api := [id |-> first.id, reply |-> 1];
 *     last:  api := [id |-> second.id, reply |-> 2];  goto one
 *
 * So the temporal properties are checked again with no call, with one, with two and so on. The inputs of a channel count as
 * calls. A property that fails without any call, such as "three orders get shipped", plainly asks the host to take part. It
 * is not tried further.
 */
import { except, TlaRecord } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { BuiltModel, SlotValues, TemporalProperty } from './model/index.ts';
import { withResults } from './model/machine/parts-of-values.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, variantOf } from './small-variants.ts';

/** All searches together generate about this many states. */
const MOST_STATES = 5000;

const assumption = 'Assumed: the host makes all calls and gives all inputs of the model';

/** The model without invariants, and the slots of its endpoints and input channels. */
interface Subject {
  readonly copy: ExecutableModel;
  readonly slots: readonly number[];
  readonly starts: readonly SlotValues[];
}

/** The first number of calls with which the properties have not passed. */
interface Shortfall {
  readonly calls: number;
  /** The name of a property. Undefined if the search did not get to its end. */
  readonly violated?: string;
}

/** @param first The outcome of the search that has found no violation. */
export async function fewerCallNotes(
  model: BuiltModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  if (!(model instanceof ExecutableModel) || model.parts.waiting.checksLiveness !== true) return [];
  const facts = programFactsOf(model);
  const slots =
    facts === undefined ? [] : [...facts.slotsWith('Endpoint'), ...facts.slotsWith('InputChannel')];
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (slots.length === 0 || effectOf(model) !== undefined) return [];

  const shortfall = isContinuation
    ? { calls: 0 }
    : await firstShortfall(subjectOf(model, slots), first, options);
  if (shortfall === undefined) return [];
  const { calls, violated } = shortfall;
  if (violated === undefined) {
    const tried = calls < 2 ? '' : `, apart from up to ${calls - 1}`;
    return [note('scope', `${assumption}. Liveness was not checked with fewer${tried}`)];
  }
  // A gate that opens for three callers is right for a host that has three. Released checks of such specs must still pass.
  const kind = model.lowered.settings === undefined ? 'host' : 'fewer-calls';
  const text = `${assumption}. If it stops after ${calls} of them, the property ${violated} is violated. To see the trace, lower the numbers in NewEndpoint or NewInputChannel`;
  return [note(kind, text)];
}

function subjectOf(model: ExecutableModel, slots: readonly number[]): Subject {
  const starts: SlotValues[] = [];
  const copy = variantOf(model, (unchanged, visit) => unchanged.initialStates(visit));
  inSilence(model, () => copy.initialStates((state) => starts.push(copy.valuesOf(state).slice())));
  return { copy, slots, starts };
}

async function firstShortfall(
  subject: Subject,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<Shortfall | undefined> {
  const { copy } = subject;
  let properties: readonly TemporalProperty[] = copy.properties;
  let statesLeft = MOST_STATES;
  let calls = 0;
  while (properties.length > 0) {
    const starts = startsWith(calls, subject, statesLeft);
    if (starts === undefined) return { calls };
    if (starts.length === 0) return undefined;
    const variant = withChanges(copy, {
      initialStates: (visit) => {
        for (const values of starts) visit(copy.stateOf(values));
      },
      properties,
      checksDeadlock: false,
    });
    const checked = await checkSmallVariant(variant, first, options, statesLeft);
    if (checked === undefined) return { calls };
    statesLeft -= checked.outcome.statistics.generated;
    const { result, violated } = checked.finding;
    if (result === 'ok') calls += 1;
    else if (result !== 'property' || violated === undefined) return { calls };
    else if (calls > 0) return { calls, violated };
    else properties = properties.filter(({ name }) => name !== violated);
  }
  return undefined;
}

/**
 * The initial states whose endpoints and input channels have this many calls together, if that is fewer than the model has.
 * Undefined if there are more than `most`.
 */
function startsWith(calls: number, { slots, starts }: Subject, most: number): SlotValues[] | undefined {
  const found: SlotValues[] = [];
  for (const values of starts) {
    const limits = limitsIn(values, slots);
    if (calls >= sumOf(limits)) continue;
    for (const shares of sharesOf(calls, limits)) {
      if (found.length >= most) return undefined;
      found.push(withLimits(values, slots, (_, position) => shares[position] as number));
    }
  }
  return found;
}

/** Each way to split `total` into numbers that do not exceed the limits. */
function* sharesOf(total: number, [limit, ...others]: readonly number[]): Generator<readonly number[]> {
  if (limit === undefined) return yield [];
  for (let share = Math.max(0, total - sumOf(others)); share <= Math.min(total, limit); share += 1)
    for (const rest of sharesOf(total - share, others)) yield [share, ...rest];
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0);
}

/** The number of calls that each endpoint and input channel has left. */
function limitsIn(values: SlotValues, slots: readonly number[]): readonly number[] {
  const limits: number[] = [];
  withLimits(values, slots, (limit) => {
    limits.push(limit);
    return limit;
  });
  return limits;
}

/** Replaces those numbers. A slot may hold a map of endpoints, so `position` counts them across all slots. */
function withLimits(
  values: SlotValues,
  slots: readonly number[],
  image: (limit: number, position: number) => number,
): SlotValues {
  let position = 0;
  const replace = (value: Value): Value => {
    const limit = value instanceof TlaRecord ? value.get('left') : undefined;
    return typeof limit === 'number'
      ? except(value, 'left', image(limit, position++))
      : withResults(value, replace);
  };
  return values.map((value, slot) => (slots.includes(slot) ? replace(value) : value));
}
