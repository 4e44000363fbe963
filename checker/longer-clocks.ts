/**
 * A clock that ends also limits how often a timeout can occur. With `NewClock(2)`, this process sends at most three times, so
 * a claim on the number of copies can hold in the model and fail in the program:
 *
 *     send: net[server] := request;  deadline := clock + 1;
 *     wait: either { reply := net[self] } or { await clock >= deadline; goto send }
 *
 * So a small model is searched again, breadth-first, with clocks that end later. A conjunct that reads times is excused,
 * because `deadline \in 0..3` only describes the model's bound. report/unreached/late-failures.ts tries those.
 */
import type { Core } from '../compiler/internals.ts';
import { except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { claimNamed, conjunctsByClaim, truthOf } from './claim-conjuncts.ts';
import { excusingVariantOf } from './excusing-variants.ts';
import type { Excuse } from './excusing-variants.ts';
import type { ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { bodyOf } from './model/plan/plan.ts';
import { Reads } from './model/plan/reads.ts';
import { mentionsEndIn } from './model/plan/time-uses.ts';
import { programFactsOf } from './report/assumed/index.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import type { Finding } from './report/report.ts';
import { stepText } from './report/unreached/scout.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, isSmall } from './small-variants.ts';
import { allowsTrials } from './start-trials.ts';

/** The states grow quickly with the end, so a search with the second may not get as deep as one with the first. */
const laterEnds = [
  { text: 'one tick longer', of: (end: number): number => end + 1 },
  { text: 'three times as long', of: (end: number): number => 3 * end },
] as const;

const untriedText =
  'The end of the clock limits the number of timeouts. With a later end, the model could not be searched in full';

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
  // The notes of real-starts.ts say that such a model gets no search from other initial states.
  if (!(model instanceof ExecutableModel) || isContinuation || !allowsTrials(model)) return [];
  // A search of a few thousand states could not get further than that of a large model.
  if (!isSmall(first)) return [];
  const facts = programFactsOf(model);
  const slots = facts?.slotsWith('Clock') ?? [];
  if (facts === undefined || slots.length === 0 || known.some(({ kind }) => kind === 'short-clock'))
    return [];
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0 && !facts.hasAssertions()) return [];

  const isExcused = excuseForTimes(model, facts);
  for (const laterEnd of laterEnds) {
    const lengthened = (value: Value, slot: number): Value =>
      slots.includes(slot)
        ? withClocks(value, (clock, { end }) => except(clock, 'end', laterEnd.of(end)))
        : value;
    const variant = excusingVariantOf(model, lengthened, isExcused);
    const finding = (await checkSmallVariant(variant, first, options))?.finding;
    const fault = finding && faultOf(finding, model);
    if (fault !== undefined) {
      const text = `Assumed: the clock ends. If it lasts ${laterEnd.text}, ${fault}. Give NewClock a later end to see the trace`;
      return [note('short-clock', text)];
    }
    if (finding?.result !== 'ok' && laterEnd === laterEnds[0]) return [note('scope', untriedText)];
  }
  return [];
}

/** A process that is no archetype needs to work only inside the model, so only its assertions count, and not its other errors. */
function faultOf({ result, violated, path }: Finding, model: ExecutableModel): string | undefined {
  if (result === 'assert') return 'an assertion fails';
  const step = path?.end?.kind === 'failure' ? path.end.step : undefined;
  if (step !== undefined && model.steps[step]?.isOfArchetype === true)
    return `${stepText(model, step)} fails`;
  return result === 'invariant' || result === 'property' ? `${violated} does not hold` : undefined;
}

/** Excuses a claim unless a part of it is false that has nothing to do with times. */
function excuseForTimes(model: ExecutableModel, facts: ProgramFacts): Excuse {
  const { spec } = model;
  const timeless = new Set(['pc', ...facts.variablesApartFromClocks()]);
  const reads = new Reads(spec.layout, [...spec.bound.spec.operators, ...spec.bound.added]);
  const mentionsEnd = mentionsEndIn(spec);
  const known = new Map<Core, boolean>();
  const isTimeless = (core: Core): boolean => {
    if (!known.has(core)) {
      const read = reads.ofBody(core);
      known.set(
        core,
        read !== undefined && [...read].every((name) => timeless.has(name)) && !mentionsEnd(core),
      );
    }
    return known.get(core) === true;
  };
  const conjunctsOf = conjunctsByClaim(model);
  return (name, whole, states) => {
    const conjuncts = conjunctsOf(name, states.length);
    const parts =
      conjuncts.length > 0 ? conjuncts : [{ core: bodyOf(claimNamed(model, name)), holds: whole }];
    // A conjunct of an invariant may have no value because an excused one is its guard. One on steps may read a table that
    // is made for the model's size, and released checks of such specs must still pass.
    const needsValue = states.length > 1 && model.lowered.settings !== undefined;
    const excused = needsValue ? [true] : [true, undefined];
    return parts.every(({ core, holds }) => !isTimeless(core) || excused.includes(truthOf(holds, states)));
  };
}
