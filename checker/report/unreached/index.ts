/** Says what a complete search did not reach. gaps.ts finds that code, and the lookouts of scout.ts the rest. */
import { withoutWarnings } from '../../../runtime/tla/hooks.ts';
import { newModel } from '../../model/assemble.ts';
import { ExecutableModel } from '../../model/executable-model.ts';
import type { BuiltModel } from '../../model/index.ts';
import type { SearchStatistics } from '../../search/index.ts';
import type { SourcePosition } from '../../trace/index.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import type { ModelBound } from './bounds.ts';
import { boundsOf, boundsText, withRestart } from './bounds.ts';
import { Causes } from './causes.ts';
import { ClosingWaits } from './closing-waits.ts';
import { Favours } from './favours.ts';
import type { Gap } from './gaps.ts';
import { gapsOf, groupedBy } from './gaps.ts';
import { LateFailures } from './late-failures.ts';
import type { Effort, Lookout } from './scout.ts';
import { Scout } from './scout.ts';

/** A label, a branch or an action that never ran to its end. */
export interface UnreachedCode {
  readonly kind: 'label' | 'branch' | 'action';
  /** The label that it is or belongs to, or the name of the action. */
  readonly label: string;
  /** Such as `the else branch in AServer.serve`. */
  readonly text: string;
  readonly place: SourcePosition;
  /** It runs in a model in which these are wider. Empty if none was found. */
  readonly bounds: readonly ModelBound[];
}

export interface Reached {
  readonly unreached: readonly UnreachedCode[];
  readonly notes: readonly string[];
  /** The problem and its remedy, if the coverage is not full. */
  readonly shortfall: string | undefined;
}

/** The scout may generate this many states, and one more for each thousand of the search. */
const FEWEST_STATES = 1200;
const harmless = new Set(['Print', 'PrintT', 'AssertEq', 'TLCGet']);
const MOST_NOTES = 4;
const MOST_IN_NOTE = 3;

export function reachedBy(
  model: BuiltModel,
  statistics: SearchStatistics,
  time: Pick<Effort, 'now' | 'endsWithin'>,
): Reached | undefined {
  if (model.isContinuation === true || !(model instanceof ExecutableModel)) return undefined;
  const { branches, coverage, generated, depth } = statistics;
  // Without a record, a step that was taken stands for all its branches.
  const gaps = gapsOf(model, branches?.map(BigInt) ?? coverage.map(({ taken }) => (taken > 0 ? -1n : 0n)));
  const effort = { ...time, states: FEWEST_STATES + generated / 1000, depth };
  const causes = causesOf(model, gaps, effort);
  const unreached = gaps.flatMap((gap): UnreachedCode[] => {
    const { kind, label, text, span, needsBound } = gap;
    const bounds = (causes.get(gap) ?? []).map((bound) => ({ kind: bound.kind, name: bound.name }));
    return needsBound && bounds.length === 0 ? [] : [{ kind, label, text, place: placeOf(span), bounds }];
  });
  const doubt = 'Some branches may never have run: the version that saved this search did not record them';
  const notesBy = (
    Kind: typeof LateFailures | typeof ClosingWaits | typeof Favours,
    share = 1,
  ): readonly string[] =>
    beyond(model, () => {
      const copy = copyOf(model);
      return scouted(copy, new Kind(copy), { ...effort, states: effort.states * share }).notes;
    }) ?? [];
  const isClock = ({ kind }: ModelBound): boolean => kind === 'clock';
  const hasClock = boundsOf(model).some(isClock);
  const late = [
    ...(hasClock && !unreached.some(({ bounds }) => bounds.some(isClock))
      ? notesBy(LateFailures, 1 / 3)
      : []),
    ...(hasClock && model.parts.waiting.checksProgress ? notesBy(ClosingWaits) : []),
  ];
  const mayAssume = !new Favours(model).isSatisfied;
  const assumed = mayAssume ? notesBy(Favours) : [];
  const effect = hasClock || mayAssume ? effectOf(model) : undefined;
  const skipped = `Skipped: the search for what the models of resources hide, because it would run ${effect} again`;
  const missed = [...notesOf(unreached), ...(branches === undefined ? [doubt] : [])];
  const problem = missed.length > 0 ? 'some code never ran' : 'a clock ends too early';
  const remedy = unreached.some(({ bounds }) => bounds.length === 0)
    ? 'Widen the model or shorten its waits. Begin code that must not run with assert FALSE.'
    : 'Widen the model or shorten its waits.';
  const shortfall = missed.length + late.length === 0 ? undefined : `${problem}\n  ${remedy}`;
  const notes = [...missed, ...late, ...assumed, ...(effect === undefined ? [] : [skipped])];
  return { unreached, notes, shortfall };
}

function copyOf({ parts }: ExecutableModel): ExecutableModel {
  return newModel({ ...parts, profiler: undefined });
}

function scouted<Kind extends Lookout>(model: ExecutableModel, lookout: Kind, effort: Effort): Kind {
  new Scout(model, lookout, effort).search();
  return lookout;
}

function causesOf(
  searched: ExecutableModel,
  gaps: readonly Gap[],
  effort: Effort,
): ReadonlyMap<Gap, readonly ModelBound[]> {
  if (gaps.length === 0) return new Map();
  const search = (): ReadonlyMap<Gap, readonly ModelBound[]> => {
    const copy = boundsOf(searched).length === 0 ? undefined : copyOf(searched);
    const causes = new Map(copy && scouted(copy, new Causes(copy, gaps), effort).found);
    const others = gaps.filter((gap) => !gap.needsBound && !causes.has(gap));
    const crashing = others.length === 0 ? undefined : withRestart(searched);
    return crashing === undefined
      ? causes
      : new Map([...causes, ...scouted(crashing, new Causes(crashing, others, 'restarts'), effort).found]);
  };
  return beyond(searched, search) ?? new Map();
}

/** An operator of the spec that uses files or sets registers. */
function effectOf({ impurities }: ExecutableModel): string | undefined {
  const uses = [...impurities.initialValues, ...impurities.steps, ...impurities.formulas];
  return uses.find(({ operator }) => !harmless.has(operator))?.operator;
}

/** Takes steps outside the model, in silence. Undefined if they could have an effect. */
function beyond<Result>(model: ExecutableModel, search: () => Result): Result | undefined {
  if (effectOf(model) !== undefined) return undefined;
  const { context } = model;
  return withoutWarnings(() => context.with({ output: () => undefined }, context.bind(search)));
}

function notesOf(unreached: readonly UnreachedCode[]): readonly string[] {
  const causeOf = ({ bounds }: UnreachedCode): string => boundsText(bounds);
  const causes = [...new Set(unreached.map(causeOf))]
    .filter((cause) => cause !== '')
    .slice(0, MOST_NOTES - 1);
  const groups = groupedBy(unreached, (code) =>
    causes.includes(causeOf(code)) ? `, cut off by ${causeOf(code)}` : '',
  );
  return [...groups].map(([cause, codes]) => {
    const shown = codes.slice(0, MOST_IN_NOTE).map(unreachedText);
    const more =
      codes.length > shown.length ? `, and ${codes.length - shown.length} more that --coverage lists` : '';
    return `Never ran${cause}: ${shown.join(', ')}${more}`;
  });
}

export function unreachedText({ text, place }: UnreachedCode): string {
  return `${text} (${placeText(place)})`;
}
