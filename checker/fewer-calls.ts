/**
 * The host of a model makes all its calls, and a real one may stop at any time. This server answers every call of
 * `NewEndpoint(requests, 2)`, but a caller who comes alone waits for ever:
 *
 *     one:   first := api;
 *     two:   second := api;  api := [id |-> first.id, reply |-> 1];
 *     last:  api := [id |-> second.id, reply |-> 2];  goto one
 *
 * So the temporal properties are checked again with no call, with one, with two and so on. The inputs of a channel count as
 * calls. A conjunct that fails without any call, such as "three orders get shipped", plainly asks the host to take part. It
 * is not tried further.
 */
import type { ExploreOptions } from './explore.ts';
import { CallLimits } from './model/call-limits.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { BuiltModel } from './model/index.ts';
import { hasExcuse } from './model/plan/time-uses.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, initialValuesOf, livenessCopyOf, splitPropertiesOf } from './small-variants.ts';

/** All searches together generate about this many states. Even a search of few states takes milliseconds. */
const MOST_STATES = 5000;
const MOST_SEARCHES = 32;

const assumption = 'Assumed: the host makes all calls and gives all inputs of the model';

/** `calls` is the first number of calls with which the properties have not passed. */
type Result =
  | { readonly kind: 'passed' }
  | { readonly kind: 'unfinished'; readonly calls: number }
  | { readonly kind: 'violated'; readonly calls: number; readonly property: string };

const untried: Result = { kind: 'unfinished', calls: 0 };

/** @param first The outcome of the search that has found no violation. */
export async function fewerCallNotes(
  model: BuiltModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  if (!(model instanceof ExecutableModel) || model.parts.waiting.checksLiveness !== true) return [];
  const facts = programFactsOf(model);
  // For a spec with effects, the note `skipped` says that no such search runs.
  if (facts === undefined || effectOf(model) !== undefined) return [];
  const slots = [...facts.slotsWith('Endpoint'), ...facts.slotsWith('InputChannel')];
  if (slots.length === 0) return [];

  const result = isContinuation ? untried : await withFewerCalls(model, slots, first, options);
  if (result.kind === 'passed') return [];
  if (result.kind === 'unfinished') {
    const tried = result.calls < 2 ? '' : `, apart from up to ${result.calls - 1}`;
    return [note('scope', `${assumption}. Liveness was not checked with fewer${tried}`)];
  }
  const sentences = [
    assumption,
    `If it stops after ${result.calls} of them, the property ${result.property} is violated`,
    'To see the trace, lower the numbers in NewEndpoint or NewInputChannel',
  ];
  if (facts.slotsWith('Clock').length > 0 && !hasExcuse(model.spec, model.lowered.roles))
    sentences.push("If it only waits for a deadline after the clock's end, excuse that with TimeIsUp");
  // A gate that opens for three callers is right for a host that has three. Released checks of such specs must still pass.
  return [note(model.lowered.settings === undefined ? 'host' : 'fewer-calls', sentences.join('. '))];
}

/** @param slots Those of the endpoints and input channels. */
async function withFewerCalls(
  model: ExecutableModel,
  slots: readonly number[],
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<Result> {
  const copy = livenessCopyOf(model);
  const limits = inSilence(model, () => CallLimits.of(initialValuesOf(copy), slots));
  if (limits === undefined) return untried;
  let conjuncts = splitPropertiesOf(copy);
  let statesLeft = MOST_STATES;
  let calls = 0;
  for (let searches = 0; conjuncts.length > 0 && calls < limits.total; searches += 1) {
    const starts = searches < MOST_SEARCHES ? limits.startsWith(calls, statesLeft) : undefined;
    if (starts === undefined) return { kind: 'unfinished', calls };
    const variant = withChanges(copy, {
      initialStates: (visit) => {
        for (const values of starts) visit(copy.stateOf(values));
      },
      // A finding has only the name of its property, so each conjunct is named by its position.
      properties: conjuncts.map((conjunct, position) => ({ ...conjunct, name: String(position) })),
      checksDeadlock: false,
    });
    const checked = await checkSmallVariant(variant, first, options, statesLeft);
    const { result, violated } = checked?.finding ?? {};
    statesLeft -= checked?.outcome.statistics.generated ?? 0;
    if (result === 'ok') {
      calls += 1;
      continue;
    }
    const failed = result === 'property' ? conjuncts[Number(violated)] : undefined;
    if (failed === undefined) return { kind: 'unfinished', calls };
    if (calls > 0) return { kind: 'violated', calls, property: failed.name };
    conjuncts = conjuncts.filter((conjunct) => conjunct !== failed);
  }
  return { kind: 'passed' };
}
