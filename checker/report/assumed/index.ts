/**
 * A model has some things for free that no runtime gives: strong fairness, one order among all outputs, a start of all
 * processes at the same moment. A search cannot notice that it relies on them. So each rule here finds one such construct
 * in the spec, and names it in a note that doubts the verdict.
 *
 * A rule should stay silent for a spec that cannot depend on its construct, because a doubt fails the user's CI. The rules
 * share checked-program.ts, control-flow.ts and data-flow.ts. docs/checking/doubts.md lists them.
 */
import { ExecutableModel } from '../../model/executable-model.ts';
import type { BuiltModel } from '../../model/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import type { Note } from '../notes.ts';
import { absentProcessNotes } from './absent-processes.ts';
import { answerIdNotes } from './answer-ids.ts';
import { backlogNotes } from './backlogs.ts';
import { byteLimitNotes } from './byte-limits.ts';
import { callIdNotes, comparesIdsWithOthers } from './call-ids.ts';
import { CheckedProgram, placeTextOf } from './checked-program.ts';
import { catchUpNotes } from './catching-up.ts';
import { claimedChoiceNotes } from './claimed-choices.ts';
import { claimedCrdtNotes } from './claimed-crdts.ts';
import { claimedMailboxNotes } from './claimed-mailboxes.ts';
import { claimedReadNotes } from './claimed-reads.ts';
import { clockEndNotes } from './clock-ends.ts';
import { clockSkewNotes, largeTimeNotes, lateDecisionNotes } from './clocks.ts';
import { deciderNotes } from './deciders.ts';
import { dyingNodeNotes } from './dying-nodes.ts';
import { fileContentNotes } from './file-contents.ts';
import { existingFileNotes, filePathNotes } from './file-paths.ts';
import { forcedTimerNotes } from './forced-timers.ts';
import { givenPathNotes } from './given-paths.ts';
import { heldCallNotes } from './held-calls.ts';
import { infiniteSetNotes } from './infinite-sets.ts';
import { lateReadNotes } from './late-reads.ts';
import { initialClockReadsOf, lateStartNotes, sharedTaskNotes } from './late-starts.ts';
import type { InitialClockRead } from './late-starts.ts';
import { lastMessageNotes } from './last-messages.ts';
import type { SearchExtent } from './load-sources.ts';
import { lockedChoicesOf } from './locked-choices.ts';
import type { LockedChoice } from './locked-choices.ts';
import { lockedResourceNotes } from './locked-resources.ts';
import { loneProcessNotes } from './lone-processes.ts';
import { majorityNotes } from './majorities.ts';
import { mixedIdNotes } from './mixed-ids.ts';
import { movedInstanceNotes } from './moved-instances.ts';
import { obstacleNotes } from './obstacles.ts';
import { opaqueResultNotes } from './opaque-results.ts';
import { openRequestNotes } from './open-requests.ts';
import { openTransactionNotes } from './open-transactions.ts';
import { doubledOutputNotes, outputOrderNotes } from './output-order.ts';
import { passedVariableNotes } from './passed-variables.ts';
import { powerNotes } from './powers.ts';
import { raceNotes } from './races.ts';
import { readerNotes } from './readers.ts';
import { realLoadNotes } from './real-load.ts';
import { realMagnitudeNotes } from './real-magnitudes.ts';
import { realValueNotes } from './real-values.ts';
import { recursionNotes } from './recursions.ts';
import { relaxedCapacityNotes } from './relaxed-capacities.ts';
import { setTextNotes } from './set-texts.ts';
import { sharedBufferNotes } from './shared-buffers.ts';
import { sharedDirectoryNotes } from './shared-directories.ts';
import { sharedInputNotes } from './shared-input.ts';
import { sharedMailboxNotes } from './shared-mailboxes.ts';
import { slowAccessesOf } from './slow-accesses.ts';
import type { SlowAccess } from './slow-accesses.ts';
import { steadyLoadNotes } from './steady-load.ts';
import { strongFairnessNotes } from './strong-fairness.ts';
import { surroundingsOf } from './surroundings.ts';
import {
  addedFailureNotes,
  collectedErrorNotes,
  cutsErrors,
  errorTextNotes,
  tasksWithErrors,
  unlistedErrorsInCode,
} from './task-errors.ts';
import { dividesTime, spansAllTimes, variablesApartFromClocks, variablesWithoutTimes } from './times.ts';
import { unreadCallNotes } from './unread-calls.ts';
import { unreadVariablesOf } from './unread-variables.ts';
import { untypedInputNotes } from './untyped-inputs.ts';
import { wideInputNotes } from './wide-inputs.ts';
import { wrappingTimeNotes } from './wrapping-times.ts';

export { realTime } from './times.ts';

type Rule = (program: CheckedProgram, search: SearchExtent) => readonly Note[];

const rules: readonly Rule[] = [
  deciderNotes,
  lateStartNotes,
  sharedTaskNotes,
  passedVariableNotes,
  outputOrderNotes,
  doubledOutputNotes,
  movedInstanceNotes,
  errorTextNotes,
  collectedErrorNotes,
  untypedInputNotes,
  wideInputNotes,
  strongFairnessNotes,
  forcedTimerNotes,
  steadyLoadNotes,
  heldCallNotes,
  unreadCallNotes,
  openRequestNotes,
  openTransactionNotes,
  lockedResourceNotes,
  sharedInputNotes,
  majorityNotes,
  raceNotes,
  clockSkewNotes,
  lateDecisionNotes,
  largeTimeNotes,
  wrappingTimeNotes,
  catchUpNotes,
  powerNotes,
  recursionNotes,
  infiniteSetNotes,
  lateReadNotes,
  setTextNotes,
  callIdNotes,
  answerIdNotes,
  mixedIdNotes,
  filePathNotes,
  givenPathNotes,
  realValueNotes,
  realMagnitudeNotes,
  opaqueResultNotes,
  existingFileNotes,
  fileContentNotes,
  sharedDirectoryNotes,
  backlogNotes,
  sharedBufferNotes,
  relaxedCapacityNotes,
  realLoadNotes,
  byteLimitNotes,
  readerNotes,
  absentProcessNotes,
  loneProcessNotes,
  lastMessageNotes,
  dyingNodeNotes,
  sharedMailboxNotes,
  claimedReadNotes,
  claimedMailboxNotes,
  claimedChoiceNotes,
  claimedCrdtNotes,
  obstacleNotes,
];

/** The notes for a check that has found no violation. */
export function assumedNotes(model: BuiltModel, search: SearchExtent): readonly Note[] {
  const program = programOf(model);
  return program === undefined ? [] : rules.flatMap((rule) => rule(program, search));
}

/** The assumptions that a passing check makes about a real run. Undefined if the spec has no instances. */
export function assumptionsAboutRuns(model: BuiltModel): readonly string[] | undefined {
  const program = programOf(model);
  return program && surroundingsOf(program);
}

/** A note for a test of the time that the model never sees change. It is the last resort, since it names no failure. */
export function unchangedTestNotes(model: BuiltModel): readonly Note[] {
  const program = programOf(model);
  return program === undefined ? [] : clockEndNotes(program);
}

/** The facts about a program that the searches past its model's bounds need. */
export interface ProgramFacts {
  readonly hasSettings: boolean;
  /** The slots of the variables that the program replaces with this resource. */
  slotsWith(resource: NonNullable<ProgramParameter['model']>): readonly number[];
  /** The same for mailboxes of either kind. */
  mailboxSlots(): readonly number[];
  /** The same for the tasks that list errors. The macro itself adds one to any other. */
  slotsOfTasksWithErrors(): readonly number[];
  /** See task-errors.ts. */
  unlistedErrorsInCode(): readonly string[];
  cutsErrors(): boolean;
  /** See call-ids.ts. */
  comparesIdsWithOthers(): boolean;
  /** The places of the archetypes' updates, such as `table[key] := 1` and `[table EXCEPT ![key] = 1]`. */
  placesOfUpdates(): readonly string[];
  /** True if an archetype or one of its procedures has an `assert`. */
  hasAssertions(): boolean;
  /** See unread-variables.ts. */
  unreadVariables(): readonly string[];
  /** See late-starts.ts. */
  initialClockReads(): readonly InitialClockRead[];
  /** See slow-accesses.ts. */
  slowAccesses(): readonly SlowAccess[];
  /** See locked-choices.ts. */
  lockedChoices(): readonly LockedChoice[];
  /** See times.ts. */
  dividesTime(): boolean;
  spansAllTimes(): boolean;
  variablesWithoutTimes(): readonly string[];
  variablesApartFromClocks(): readonly string[];
}

export function programFactsOf(model: BuiltModel): ProgramFacts | undefined {
  const program = programOf(model);
  if (program === undefined) return undefined;
  const slotsOf = (parameters: readonly ProgramParameter[]): readonly number[] => [
    ...new Set(parameters.flatMap((one) => program.slotsOf(one))),
  ];
  const slotsWith: ProgramFacts['slotsWith'] = (resource) => slotsOf(program.parametersWith(resource));
  return {
    hasSettings: program.hasSettings,
    slotsWith,
    mailboxSlots: () => [...slotsWith('TcpMailbox'), ...slotsWith('RelaxedMailbox')],
    slotsOfTasksWithErrors: () => slotsOf(tasksWithErrors(program)),
    unlistedErrorsInCode: () => unlistedErrorsInCode(program),
    cutsErrors: () => cutsErrors(program),
    comparesIdsWithOthers: () => comparesIdsWithOthers(program),
    placesOfUpdates: () =>
      [...program.steps, ...program.expressions].flatMap((node) =>
        node.kind === 'write' || node.kind === 'except' ? [placeTextOf(node.span)] : [],
      ),
    hasAssertions: () => program.steps.some(({ kind }) => kind === 'assert'),
    unreadVariables: () => unreadVariablesOf(program),
    initialClockReads: () => initialClockReadsOf(program),
    slowAccesses: () => slowAccessesOf(program),
    lockedChoices: () => lockedChoicesOf(program),
    dividesTime: () => dividesTime(program),
    spansAllTimes: () => spansAllTimes(program),
    variablesWithoutTimes: () => variablesWithoutTimes(program),
    variablesApartFromClocks: () => variablesApartFromClocks(program),
  };
}

/** The notes for a counterexample, which may use a behaviour that the spec does not list. */
export function weakenedNotes(model: BuiltModel): readonly Note[] {
  const program = programOf(model);
  return program === undefined ? [] : addedFailureNotes(program);
}

/** The rules and each trial ask for the same facts, and finding those of a large spec takes time. */
const knownPrograms = new WeakMap<ExecutableModel, CheckedProgram>();

/** Undefined for a spec without archetypes, which becomes no program. */
function programOf(model: BuiltModel): CheckedProgram | undefined {
  const hasInstances = model.spec.layout.declarations.some(({ instance }) => instance !== undefined);
  if (!hasInstances || !(model instanceof ExecutableModel)) return undefined;
  const program = knownPrograms.get(model) ?? new CheckedProgram(model);
  knownPrograms.set(model, program);
  return program;
}
