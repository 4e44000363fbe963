/**
 * A clock that ends also limits how often a timeout can occur. With `NewClock(2)`, this process sends at most three times, so
 * a claim on the number of copies can hold in the model and fail in the program:
 *
 *     send: net[server] := request;  deadline := clock + 1;
 *     wait: either { reply := net[self] } or { await clock >= deadline; goto send }
 *
 * So a small model is searched again, breadth-first, with clocks that last longer. A claim that reads times is left out,
 * because `deadline \in 0..3` only describes the model's bound. report/unreached/late-failures.ts tries those.
 */
import { except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExploreOptions } from './explore.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { BuiltModel } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { claimsAboutEnd } from './model/plan/time-uses.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, initialValuesOf, isSmall, splitPropertiesOf } from './small-variants.ts';
import { allowsTrials } from './start-trials.ts';

/** A longer clock would leave too few of the search's states for runs with several timeouts. */
const FACTOR = 3;

/** @param reads The variables that the claim may read, if they are known. */
type ClaimTest = (name: string, reads: ReadonlySet<string> | undefined) => boolean;

/**
 * @param first The outcome of the search that has found no violation.
 * @param known The notes so far. A clock that one of them doubts needs no search.
 */
export async function longerClockNotes(
  model: BuiltModel,
  first: SearchOutcome,
  known: readonly Note[],
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  if (!(model instanceof ExecutableModel) || isContinuation || !isSmall(first)) return [];
  const facts = programFactsOf(model);
  const slots = facts?.slotsWith('Clock') ?? [];
  if (facts === undefined || slots.length === 0 || !allowsTrials(model)) return [];
  if (known.some(({ kind }) => kind === 'short-clock')) return [];

  const timeless = new Set(['pc', ...facts.variablesApartFromClocks()]);
  const aboutEnd = claimsAboutEnd(model.spec, model.lowered.roles);
  const isTried: ClaimTest = (name, reads) =>
    !aboutEnd.has(name) && reads !== undefined && [...reads].every((variable) => timeless.has(variable));
  if (!safetyChecksOf(model).always.some(({ name, reads }) => isTried(name, reads))) return [];

  const { finding } =
    (await checkSmallVariant(withLongerClocks(model, slots, isTried), first, options)) ?? {};
  if (finding?.result !== 'invariant' && finding?.result !== 'property') return [];
  const text = `Assumed: the clock ends. The ${finding.result} ${finding.violated} fails if it lasts ${FACTOR} times as long. Give NewClock a later end to see the trace`;
  return [note('short-clock', text)];
}

/** Its only claims are the invariants and the properties `[]P` that pass the test. */
function withLongerClocks(
  model: ExecutableModel,
  slots: readonly number[],
  isTried: ClaimTest,
): ExecutableModel {
  const copy = unpackedCopyOf(model);
  return withChanges(copy, {
    initialStates: (visit) => {
      for (const values of initialValuesOf(copy))
        visit(copy.stateOf(values.map((value, slot) => (slots.includes(slot) ? lengthened(value) : value))));
    },
    invariants: copy.invariants.filter(({ name, reads }) => isTried(name, reads)),
    properties: splitPropertiesOf(copy).filter(
      ({ name, formula }) =>
        formula.kind === 'always' && formula.operand.kind === 'state' && isTried(name, formula.operand.reads),
    ),
    possible: [],
    checksDeadlock: false,
  });
}

function lengthened(clocks: Value): Value {
  return withClocks(clocks, (clock, { end }) => except(clock, 'end', FACTOR * end));
}
