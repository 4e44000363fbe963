/** Says what a complete search did not reach. gaps.ts finds that code, and scout.ts the bounds that cut it off. */
import { withoutWarnings } from '../../../runtime/tla/hooks.ts';
import { newModel } from '../../model/assemble.ts';
import { ExecutableModel } from '../../model/executable-model.ts';
import type { BuiltModel } from '../../model/index.ts';
import type { SearchStatistics } from '../../search/index.ts';
import type { SourcePosition } from '../../trace/index.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import type { ModelBound } from './bounds.ts';
import { boundsOf, withRestart } from './bounds.ts';
import { closingWaitNotes } from './closing-waits.ts';
import type { Gap } from './gaps.ts';
import { gapsOf, groupedBy } from './gaps.ts';
import { LateFailures } from './late-failures.ts';
import type { Effort } from './scout.ts';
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
  /** Empty if everything ran. */
  readonly notes: readonly string[];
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
  const causes = beyond(model, () => causesOf(model, gaps, effort));
  const unreached = gaps.flatMap((gap): UnreachedCode[] => {
    const { kind, label, text, span, needsBound } = gap;
    const bounds = (causes?.get(gap) ?? []).map((bound) => ({ kind: bound.kind, name: bound.name }));
    return needsBound && bounds.length === 0 ? [] : [{ kind, label, text, place: placeOf(span), bounds }];
  });
  const doubt = 'Some branches may never have run: the version that saved this search did not record them';
  const hasClock = (bounds: readonly ModelBound[]): boolean => bounds.some(({ kind }) => kind === 'clock');
  const isClockUnnamed = hasClock(boundsOf(model)) && !unreached.some(({ bounds }) => hasClock(bounds));
  const late = isClockUnnamed ? beyond(model, () => lateFailureIn(model, effort)) : undefined;
  const closing = beyond(model, () => closingWaitNotes(model, effort)) ?? [];
  return {
    unreached,
    notes: notesOf(unreached).concat(late ?? [], closing, branches === undefined ? doubt : []),
  };
}

function causesOf(
  searched: ExecutableModel,
  gaps: readonly Gap[],
  effort: Effort,
): ReadonlyMap<Gap, readonly ModelBound[]> {
  if (gaps.length === 0) return new Map();
  const copy = boundsOf(searched).length === 0 ? undefined : copyOf(searched);
  const causes = new Map(copy && new Scout(copy, gaps, effort).search());
  const others = gaps.filter((gap) => !gap.needsBound && !causes.has(gap));
  const crashing = others.length === 0 ? undefined : withRestart(searched);
  return crashing === undefined
    ? causes
    : new Map([...causes, ...new Scout(crashing, others, effort, 'restarts').search()]);
}

function lateFailureIn(searched: ExecutableModel, effort: Effort): string | undefined {
  const scout = new LateFailures(copyOf(searched), [], { ...effort, states: effort.states / 3 });
  scout.search();
  return scout.finding;
}

function copyOf({ parts }: ExecutableModel): ExecutableModel {
  return newModel({ ...parts, profiler: undefined });
}

/** Steps outside the model must not print, or write files or registers. Undefined if they might. */
function beyond<Result>({ impurities, context }: ExecutableModel, search: () => Result): Result | undefined {
  const uses = [...impurities.initialValues, ...impurities.steps, ...impurities.formulas];
  if (uses.some(({ operator }) => !harmless.has(operator))) return undefined;
  return withoutWarnings(() => context.with({ output: () => undefined }, context.bind(search)));
}

const boundNames: Readonly<Record<ModelBound['kind'], string>> = {
  macro: 'the bound of',
  clock: 'the end of the clock',
  calls: 'the number of calls of',
  inputs: 'the number of inputs of',
  capacity: 'the capacity of',
  constraint: 'the constraint',
  restarts: 'the number of restarts',
};

function notesOf(unreached: readonly UnreachedCode[]): readonly string[] {
  const causeOf = ({ bounds }: UnreachedCode): string =>
    bounds
      .map(({ kind, name }) => (name === null ? boundNames[kind] : `${boundNames[kind]} ${name}`))
      .sort()
      .join(' and ');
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
