/**
 * Validates recorded logs: those of our own runtime, and PGo's.
 *
 * The core of the work is one search, in judgement.ts. But a real run seldom fits a spec as it stands. It has ids that
 * the configuration lacks, stored data, and perhaps thousands of instances. This file prepares the run, and joins the
 * verdicts:
 *
 * 1. Take the ids of processes from the logs, if the configuration lacks them (run-time-ids.ts).
 * 2. Decide how each context gets its first state, and split the run into independent groups (instances/).
 * 3. Judge one group after another, until one fails.
 * 4. Add the audit of constants and resources (audit.ts), and write the report.
 *
 * Step logs take another way, which begins in steps/validate-steps.ts.
 */
import type { PhaseResult } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { makeSet, sameValue } from '../../runtime/tla/index.ts';
import { RunAudit } from './audit.ts';
import { groupsOf } from './instances/groups.ts';
import { separateIdCollisions } from './instances/id-collisions.ts';
import { Sharing } from './instances/sharing.ts';
import { instanceNotes, withEntries } from './instances/with-entries.ts';
import { Invariants } from './invariants.ts';
import { judgementOf } from './judgement.ts';
import type { Judgement } from './judgement.ts';
import type { LoggedSpec, SpecCompiler, SpecToCompile } from './logged-spec.ts';
import type { Log, LoggedContext } from './logs/log.ts';
import { LogProblem } from './logs/log.ts';
import type { ValidationOptions } from './options.ts';
import {
  constantNotes,
  fileNotes,
  outputNotes,
  partialNote,
  scopeNotes,
  staleCodeNote,
} from './report/notes.ts';
import type { ConformanceReport } from './report/report.ts';
import { counted, reportOf } from './report/report.ts';
import { assumptionNotes, ignoredVariables } from './report/stored-data.ts';
import { Tally } from './report/tally.ts';
import { Warnings } from './report/warnings.ts';
import type { IdSource } from './run-time-ids.ts';
import { nameIn, withLoggedIds } from './run-time-ids.ts';
import type { Explanation } from './search/explanation.ts';
import { isAttempt } from './search/explanation.ts';

/** A run with more instances is split into groups, because each event costs time for every process beside it. */
const mostInstancesTogether = 8;

/** Compiles a spec for recorded logs, with their ids if it needs them, and validates them. Throws LogProblem. */
export function validateRecordings(
  given: SpecToCompile,
  all: readonly Log[],
  options: ValidationOptions,
  compiler: SpecCompiler,
): PhaseResult<ConformanceReport | undefined> {
  const configured = compiler.compile(given);
  const [logs, nestedNote] = withoutForeignNested(all, configured.value);
  const contexts = new Set<LoggedContext>();
  for (const { starts, events } of logs) {
    for (const { context } of starts) contexts.add(context);
    for (const { context, clock } of events) {
      contexts.add(context);
      for (const entry of clock) contexts.add(entry.context);
    }
  }
  const { ids: wanted = [] } = options;
  const fits = [...contexts].every((context) => (configured.value?.processOf(context) ?? -1) >= 0);
  const instances = instancesIn(logs);
  const unlisted = instances.filter(
    (context) => instances.length > mostInstancesTogether || (configured.value?.processOf(context) ?? -1) < 0,
  );
  const source = idsOfContexts([...contexts], new Set(unlisted.map(({ archetype }) => archetype)));
  const ids =
    fits && wanted.length + unlisted.length === 0
      ? undefined
      : withLoggedIds(given, source, wanted, compiler);
  const { value: spec, diagnostics } = ids === undefined ? configured : compiler.compile(ids.spec, ids.taken);
  if (spec === undefined) return { value: undefined, diagnostics };
  const stale = staleCodeNote(logs, spec);
  try {
    const report = validateLogs(spec, logs, options, ids !== undefined && [...ids.taken.keys()]);
    const notes = [ids?.note, nestedNote, ...report.notes, stale].filter((note) => note !== undefined);
    // The run fits the spec, but the next run of that code may not.
    if (options.strict === true && stale !== undefined && report.result === 'conforms') {
      const message = `No verdict: ${report.spec} explains this run, but the code is stale`;
      return { value: { ...report, notes, result: 'undecided', message }, diagnostics };
    }
    return { value: { ...report, notes }, diagnostics };
  } catch (error) {
    if (error instanceof LogProblem && stale !== undefined) error.message += ` ${stale}`;
    throw error;
  }
}

/**
 * Leaves out the logs of nested archetypes that the spec has no process for. A spec may model such a resource by a
 * mapping macro instead.
 */
function withoutForeignNested(
  logs: readonly Log[],
  spec: LoggedSpec | undefined,
): readonly [judged: readonly Log[], note: string | undefined] {
  const isRun = (archetype: string): boolean =>
    spec?.layout.declarations.some(({ body }) => body.name === archetype) !== false;
  const foreign = new Set(
    logs.flatMap(({ starts }) =>
      starts.flatMap(({ isNested, context }) =>
        isNested === true && !isRun(context.archetype) ? context : [],
      ),
    ),
  );
  if (foreign.size === 0) return [logs, undefined];
  const isJudged = ({ context }: { readonly context: LoggedContext }): boolean => !foreign.has(context);
  const judged = logs.map((log) => ({
    ...log,
    starts: log.starts.filter(isJudged),
    stops: log.stops.filter(isJudged),
    events: log.events.filter(isJudged).map((event) => ({ ...event, clock: event.clock.filter(isJudged) })),
  }));
  const names = new Set([...foreign].map(({ archetype }) => archetype));
  return [judged, `Not judged: the spec has no instance of the nested archetype ${[...names].join(' or ')}.`];
}

/**
 * The ids of the logged contexts.
 * @param unlisted The archetypes with instances that the configured spec lacks, or with too many to judge together.
 */
function idsOfContexts(contexts: readonly LoggedContext[], unlisted: ReadonlySet<string>): IdSource {
  const has = (ids: readonly Value[], id: Value): boolean => ids.some((other) => sameValue(other, id));
  return {
    idsOf(name, declarations) {
      const uses = declarations.filter((own) => own.name === name);
      const whole = uses.filter(({ isShared }) => !isShared);
      const archetypes = (whole.length > 0 ? whole : uses).map(({ owners }) => owners.at(-1));
      const own = contexts.filter(({ archetype }) => archetypes.includes(archetype));
      return [...new Map(own.map((context) => [context.name, context.self])).values()];
    },
    areStandIns: (configured, logged) => !logged.some((id) => has(configured, id)),
    areInstances: ({ owners }) => unlisted.has(owners.at(-1) ?? ''),
  };
}

/** One context for each instance. */
function instancesIn(logs: readonly Log[]): readonly LoggedContext[] {
  const stays = logs.flatMap(({ starts }) => starts.filter(({ stay }) => stay !== undefined));
  return [...new Map(stays.map(({ context }) => [context.name, context])).values()];
}

/**
 * Decides whether one behaviour of the spec explains all recorded logs. Throws LogProblem.
 * @param loggedIds The constants that were taken from the logs, or false if the configuration has named all processes.
 */
export function validateLogs(
  spec: LoggedSpec,
  given: readonly Log[],
  options: ValidationOptions = {},
  loggedIds: readonly string[] | boolean = false,
): ConformanceReport {
  const begin = performance.now();
  const warnings = new Warnings(options.strict);
  const invariants = new Invariants(spec.config, spec.compiled, spec, warnings);
  const separated = separateIdCollisions(spec, given);
  const runs = separated.runs.map((own) => {
    const sharing = new Sharing(spec, own);
    return { sharing, ...withEntries(own, sharing, options.restarts?.rollback === true) };
  });
  const logs = runs.flatMap((run) => run.logs);
  const idNames = typeof loggedIds === 'boolean' ? [] : loggedIds;
  const audit = new RunAudit(spec.compiled, given, options.waive, idNames).withBindings(
    spec,
    options.claimed,
  );
  const groups = runs.flatMap((run) => groupsToJudge(spec, run.logs, idNames, run.sharing));
  const judgements: Judgement[] = [];
  // The events of the groups after the first that fails. They count as judged, but not as explained.
  let skipped = 0;
  for (const group of groups) {
    const last = judgements.at(-1);
    if (last !== undefined && isFailed(last)) {
      skipped += group.logs.reduce((sum, { events }) => sum + events.length, 0);
      continue;
    }
    const own = group.spec();
    if (groups.length > 1) invariants.use(own.compiled, own);
    const setting = { options, invariants, warnings, hasLoggedIds: loggedIds !== false };
    judgements.push(judgementOf(own, group.logs, setting));
  }
  const explanations = judgements.map(({ explanation }) => explanation);
  const worst = judgements.find(isFailed) ?? judgements.find(({ result }) => result === 'undecided');
  const { result = 'conforms', differences = [] } = worst ?? {};
  const [loss] = runs.flatMap((run) => run.violation ?? []);
  const violation = loss ?? worst?.violation;
  const noVerdictNote = result === 'differs' ? separated.noVerdictNote : undefined;
  const isPartial = runs.some(({ hasGaps }) => hasGaps) && options.partial !== true;
  const tally = tallyOf(explanations);
  const judged = explanations.reduce((sum, one) => sum + one.judged, skipped);
  const unexplained = explanations.find((one) => one.result === 'differs');
  const isKept =
    explanations.every((one) => one.result === 'conforms') && judgements.every((one) => !one.isBroken);
  const report = reportOf({
    spec: spec.name,
    // If the storage has lost a step, a failed search is only a consequence. `reportOf` then reports the violation.
    result:
      (loss ?? noVerdictNote) !== undefined || (isPartial && result === 'conforms') ? 'undecided' : result,
    judged,
    unjudged: explanations.flatMap(({ bound }) => bound.unjudged).reduce((sum, { count }) => sum + count, 0),
    isTruncated: judgements.some(({ isTruncated }) => isTruncated),
    tally,
    steps: explanations.flatMap(({ replayer }) => replayer.sections.steps),
    declaredDifferences: options.knownDifferences ?? [],
    differences,
    violation,
    warnings: warnings.texts,
    notes: [
      ...new Set([
        ...constantNotes(logs, judgements.at(-1)?.spec ?? spec, unexplained?.initial[0]),
        ...judgements.flatMap(({ parameterNotes }) => parameterNotes),
        ...fileNotes(given),
        ...instanceNotes(runs),
        ...separated.notes,
        ...(groups.length > runs.length ? [groupsNote(groups.length, invariants)] : []),
        ...assumptionNotes(explanations),
        ...scopeNotes(
          explanations.map(({ bound }) => bound),
          options.restarts,
        ),
        ...outputNotes(explanations),
        ...judgements.flatMap(({ notes }) => notes),
        ...invariants.notes(isKept && judged > 0 && ignoredVariables(explanations).length === 0),
        ...judgements.flatMap(({ noVerdictNotes }) => noVerdictNotes),
        ...(noVerdictNote === undefined ? [] : [noVerdictNote]),
        ...(isPartial ? [partialNote] : []),
      ]),
    ],
  });
  return { ...audit.appliedTo(report), seconds: (performance.now() - begin) / 1000 };
}

/** Counts the explained events. The steps of each group are numbered after those of the groups before it. */
function tallyOf(explanations: readonly Explanation[]): Tally {
  const tally = new Tally();
  let offset = 0;
  for (const { moves, replayer } of explanations) {
    for (const { event, change } of moves.filter((move) => isAttempt(move.event)))
      tally.add({
        place: event.logged.place,
        step: event.logged.isAborted || event.step === undefined ? undefined : offset + event.step,
        known: change.known ?? [],
      });
    offset += replayer.sections.steps.length;
  }
  return tally;
}

function isFailed({ result, violation }: Judgement): boolean {
  return result === 'differs' || violation !== undefined;
}

/** The groups of a run with many instances, each with a spec that has only its own ids. Any other run is one group. */
function groupsToJudge(
  spec: LoggedSpec,
  logs: readonly Log[],
  loggedIds: readonly string[],
  sharing: Sharing,
): readonly { readonly logs: readonly Log[]; spec(): LoggedSpec }[] {
  const instances = instancesIn(logs);
  const archetypes = new Set(instances.map(({ archetype }) => archetype));
  const declarations = spec.layout.declarations.filter(({ body }) => archetypes.has(body.name));
  const names = declarations.map(({ id, relation }) => (relation === '=' ? '' : (nameIn(id) ?? '')));
  // The set of ids may shrink only if the program was not given it as a constant, since its code may depend on all ids.
  const isFree = (name: string): boolean =>
    loggedIds.includes(name) &&
    !logs.some(({ starts }) => starts.some(({ constants }) => constants.has(name)));
  const groups =
    instances.length > mostInstancesTogether && names.every(isFree) ? groupsOf(logs, sharing) : [];
  if (groups.length < 2) return [{ logs, spec: () => spec }];
  const whole = new Map(loggedIds.map((name) => [name, spec.constantsByName.get(name) as Value]));
  return groups.map(({ logs, contexts }) => ({
    logs,
    spec() {
      const ids = names.map((name) => {
        const users = spec.layout.declarations.filter(({ id }) => nameIn(id) === name);
        const own = contexts.filter(({ archetype }) => users.some(({ body }) => body.name === archetype));
        return [name, makeSet(own.map(({ self }) => self))] as const;
      });
      const { value, diagnostics } = spec.withIds(new Map([...whole, ...ids]));
      if (value === undefined)
        throw new LogProblem(spec.name, diagnostics.map(({ message }) => message).join(' '));
      return value;
    },
  }));
}

function groupsNote(groups: number, { isEmpty }: Invariants): string {
  const formulas = isEmpty ? '' : ' A formula that relates two groups was not tested across them.';
  return `The processes form ${counted(groups, 'group')} that share no state, and each was judged alone.${formulas}`;
}
