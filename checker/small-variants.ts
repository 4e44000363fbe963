/**
 * Checks a small model again from other initial states, such as those with a real time. Nobody has asked for that search, and
 * the spec was not written for it: a step may now walk through `0..clock`, or have a successor for each subset of a large
 * mailbox. So it gives up as soon as a count shows that it is costly.
 */
import { withEnumerationMeter } from '../runtime/tla/enumeration-meter.ts';
import type { ExploreOptions } from './explore.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { SlotValues, State, TemporalProperty } from './model/index.ts';
import { conjunctsOf, safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkVariant } from './second-search.ts';
import type { CheckedVariant } from './second-search.ts';

const MOST_STATES = 5000;
/** The average work, in visited elements of sets. A successor counts as `WORK_OF_STATE` of them. */
const MOST_WORK_PER_STATE = 400;
const WORK_OF_STATE = 50;
const TOO_COSTLY = new Error('checker: a costly variant');

/**
 * A copy of the model with other initial states. It has no invariants, since one may just describe the model's bounds.
 * @param initialStates Gets the copy, whose states it must visit.
 */
export function variantOf(
  model: ExecutableModel,
  initialStates: (copy: ExecutableModel, visit: (state: State) => void) => void,
): ExecutableModel {
  const copy = unpackedCopyOf(model);
  return withChanges(copy, {
    invariants: [],
    possible: [],
    properties: safetyChecksOf(copy).temporal,
    initialStates: (visit) => initialStates(copy, visit),
  });
}

/** Such a copy with the model's own initial states. It has no SYMMETRY, since a search with one may leave liveness undecided. */
export function livenessCopyOf(model: ExecutableModel): ExecutableModel {
  const merging = variantOf(model, (unchanged, visit) => unchanged.initialStates(visit));
  return (merging.withoutSymmetry() ?? merging) as ExecutableModel;
}

export function initialValuesOf(model: ExecutableModel): readonly SlotValues[] {
  const starts: SlotValues[] = [];
  model.initialStates((state) => starts.push(model.valuesOf(state).slice()));
  return starts;
}

/** Each conjunct of the model's properties as a property of its own, under the same name. */
export function splitPropertiesOf({ properties }: ExecutableModel): readonly TemporalProperty[] {
  return properties.flatMap((property) =>
    conjunctsOf(property.formula).map((formula) => ({ ...property, formula })),
  );
}

/** True if the search has left room for a second one. */
export function isSmall({ statistics }: SearchOutcome): boolean {
  return statistics.generated <= MOST_STATES;
}

/**
 * Undefined if the variant is too costly. It may then be left in the middle of a step, so nothing else may use it.
 * @param mostStates The limit on the work grows with it.
 */
export async function checkSmallVariant(
  model: ExecutableModel,
  first: SearchOutcome,
  options: ExploreOptions,
  mostStates = MOST_STATES,
): Promise<CheckedVariant | undefined> {
  let workLeft = MOST_WORK_PER_STATE * mostStates;
  const count = (work: number): void => {
    workLeft -= work;
    if (workLeft < 0) throw TOO_COSTLY;
  };
  const counting = withChanges(model, {
    successors: (state, sink) =>
      model.successors(state, (next, step, branches) => {
        count(WORK_OF_STATE);
        sink(next, step, branches);
      }),
  });
  try {
    return await checkVariant(counting, {
      model,
      first,
      mostStates,
      around: (work) => withEnumerationMeter(count, work),
      options,
    });
  } catch (error) {
    // A RangeError is a value that grew too large.
    if (error !== TOO_COSTLY && !(error instanceof RangeError)) throw error;
    return undefined;
  }
}
