/** Says what a complete search did not reach. gaps.ts finds that code, and the lookouts of scout.ts the rest. */
import { unpackedCopyOf } from '../../model/assemble.ts';
import { ExecutableModel } from '../../model/executable-model.ts';
import type { BuiltModel } from '../../model/index.ts';
import { callsInInitialValues } from '../../model/plan/time-uses.ts';
import type { SearchStatistics } from '../../search/index.ts';
import type { SourcePosition } from '../../trace/index.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import { unchangedTestNotes } from '../assumed/index.ts';
import { note, notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { effectOf, outsideSearch } from '../outside-search.ts';
import type { Bound, ModelBound } from './bounds.ts';
import { boundsOf, boundsText, withRestart } from './bounds.ts';
import { Causes } from './causes.ts';
import { ClosingWaits } from './closing-waits.ts';
import { RelianceOnPeers } from './reliance-on-peers.ts';
import type { Gap } from './gaps.ts';
import { gapsOf } from './gaps.ts';
import { LateFailures } from './late-failures.ts';
import type { Effort, Lookout } from './scout.ts';
import { Scout, effortAfter } from './scout.ts';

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
  readonly notes: readonly Note[];
}

const MOST_NOTES = 4;
const MOST_IN_NOTE = 3;

export function reachedBy(
  model: BuiltModel,
  statistics: SearchStatistics,
  endsWithin: Effort['endsWithin'],
): Reached | undefined {
  if (model.isContinuation === true || !(model instanceof ExecutableModel)) return undefined;
  const { branches, coverage } = statistics;
  // Without a record, a step that was taken stands for all its branches.
  const gaps = gapsOf(model, branches?.map(BigInt) ?? coverage.map(({ taken }) => (taken > 0 ? -1n : 0n)));
  const scouts = new Scouts(model, effortAfter(statistics, endsWithin));
  const causes = scouts.causesOf(gaps);
  const unreached = gaps.flatMap((gap): UnreachedCode[] => {
    const { kind, label, text, span, needsBound } = gap;
    const bounds = (causes.get(gap) ?? []).map((bound) => ({ kind: bound.kind, name: bound.name }));
    return needsBound && bounds.length === 0 ? [] : [{ kind, label, text, place: placeOf(span), bounds }];
  });
  const notes = [...notesOfKind('never-ran', neverRanTexts(unreached))];
  if (branches === undefined) {
    const text = 'Some branches may never have run: the version that saved this search did not record them';
    notes.push(note('never-ran', text));
  }

  const isClock = ({ kind }: ModelBound): boolean => kind === 'clock';
  const hasClock = boundsOf(model).some(isClock);
  const isCutOff = unreached.some(({ bounds }) => bounds.some(isClock));
  if (hasClock && !isCutOff) notes.push(...scouts.notesOf((copy) => new LateFailures(copy, isClock), 1 / 3));
  if (hasClock && model.parts.waiting.checksProgress)
    notes.push(...scouts.notesOf((copy) => new ClosingWaits(copy)));
  if (hasClock && !isCutOff && !notes.some(({ kind }) => kind === 'short-clock'))
    notes.push(...unchangedTestNotes(model));
  const isSmall = ({ isOfMailboxes }: Bound): boolean => isOfMailboxes === true;
  const hasSmallMailboxes =
    boundsOf(model).some(isSmall) && callsInInitialValues(model.spec, 'NewBoundedMailboxes').length > 0;
  if (hasSmallMailboxes) notes.push(...scouts.notesOf((copy) => new LateFailures(copy, isSmall), 1 / 3));
  const mayAssume = !new RelianceOnPeers(model).isSatisfied;
  if (mayAssume) notes.push(...scouts.notesOf((copy) => new RelianceOnPeers(copy)));

  const effect = hasClock || hasSmallMailboxes || mayAssume ? effectOf(model) : undefined;
  if (effect !== undefined) {
    const text = `Skipped: the search for what the models of resources hide, because it would run ${effect} again`;
    notes.push(note('skipped', text));
  }
  if (scouts.wereCutShort) {
    const text =
      'Cut short: the search for what the bounds hide, because some steps past them are too costly';
    notes.push(note('cut-short', text));
  }
  return { unreached, notes };
}

/** The searches past the bounds of one model. */
class Scouts {
  /** True if one of them has left out steps. */
  wereCutShort = false;
  private readonly model: ExecutableModel;
  private readonly effort: Effort;

  constructor(model: ExecutableModel, effort: Effort) {
    this.model = model;
    this.effort = effort;
  }

  /** @param share The part of the usual effort that it gets. */
  notesOf(
    lookoutOn: (copy: ExecutableModel) => LateFailures | ClosingWaits | RelianceOnPeers,
    share = 1,
  ): readonly Note[] {
    const search = (): readonly Note[] => this.scouted(this.model, lookoutOn, share).notes;
    return outsideSearch(this.model, search) ?? [];
  }

  causesOf(gaps: readonly Gap[]): ReadonlyMap<Gap, readonly ModelBound[]> {
    const { model } = this;
    const causes = new Map<Gap, readonly ModelBound[]>();
    const search = (searched: ExecutableModel, open: readonly Gap[], raised?: ModelBound['kind']): void => {
      const { found } = this.scouted(searched, (copy) => new Causes(copy, open, raised));
      for (const [gap, bounds] of found) causes.set(gap, bounds);
    };
    if (gaps.length === 0) return causes;
    outsideSearch(model, () => {
      if (boundsOf(model).length > 0) search(model, gaps);
      const others = gaps.filter((gap) => !gap.needsBound && !causes.has(gap));
      const crashing = others.length === 0 ? undefined : withRestart(model);
      if (crashing !== undefined) search(crashing, others, 'restarts');
    });
    return causes;
  }

  private scouted<Kind extends Lookout>(
    model: ExecutableModel,
    lookoutOn: (copy: ExecutableModel) => Kind,
    share = 1,
  ): Kind {
    const copy = unpackedCopyOf(model);
    const lookout = lookoutOn(copy);
    const isWhole = new Scout(copy, lookout, { ...this.effort, states: this.effort.states * share }).search();
    this.wereCutShort ||= !isWhole;
    return lookout;
  }
}

function neverRanTexts(unreached: readonly UnreachedCode[]): readonly string[] {
  const causeOf = ({ bounds }: UnreachedCode): string => boundsText(bounds);
  const causes = [...new Set(unreached.map(causeOf))]
    .filter((cause) => cause !== '')
    .slice(0, MOST_NOTES - 1);
  const groups = Map.groupBy(unreached, (code) =>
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
