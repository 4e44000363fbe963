import type { PhaseResult } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { sameValue } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { brokenInvariant } from './broken-invariant.ts';
import { Invariants } from './invariants.ts';
import type { LoggedSpec, SpecCompiler, SpecToCompile } from './logged-spec.ts';
import type { Log, LoggedContext } from './logs/log.ts';
import { LogProblem, placeText } from './logs/log.ts';
import type { ValidationOptions } from './options.ts';
import { differencesAt } from './report/diagnosis.ts';
import { isPartlyJudged, unseenSenders } from './report/gaps.ts';
import {
  assumedStepsNote,
  constantNotes,
  fileNotes,
  limitNote,
  parameterNotes,
  partialNote,
  resumptionNotes,
  scopeNotes,
  staleCodeNote,
  truncationNote,
  unreadNotes,
} from './report/notes.ts';
import type { ConformanceReport } from './report/report.ts';
import { reportOf } from './report/report.ts';
import { Tally } from './report/tally.ts';
import { failureInSpec, missingDurability, volatileWrite } from './report/violations.ts';
import { Warnings } from './report/warnings.ts';
import type { IdSource } from './run-time-ids.ts';
import { withLoggedIds } from './run-time-ids.ts';
import { explanationOf, isAttempt } from './search/explanation.ts';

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
  const ids =
    fits && wanted.length === 0
      ? undefined
      : withLoggedIds(given, idsOfContexts([...contexts]), wanted, compiler);
  const { value: spec, diagnostics } = ids === undefined ? configured : compiler.compile(ids.spec);
  if (spec === undefined) return { value: undefined, diagnostics };
  const stale = staleCodeNote(logs, spec);
  try {
    const report = validateLogs(spec, logs, options, ids !== undefined);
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

/** A spec may model a resource by a mapping macro, and then has no process for the archetypes inside it. */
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

function idsOfContexts(contexts: readonly LoggedContext[]): IdSource {
  const has = (ids: readonly Value[], id: Value): boolean => ids.some((other) => sameValue(other, id));
  return {
    idsOf(name, declarations) {
      // The logs do not say which of two declarations of an archetype a process belongs to.
      const archetypes = declarations
        .filter((own) => own.name === name)
        .map(({ owners }) => owners.at(-1))
        .filter((archetype) => declarations.filter(({ owners }) => owners.at(-1) === archetype).length === 1);
      const own = contexts.filter(({ archetype }) => archetypes.includes(archetype));
      return [...new Map(own.map((context) => [context.name, context.self])).values()];
    },
    areStandIns: (configured, logged) => !logged.some((id) => has(configured, id)),
  };
}

/**
 * Decides whether one behaviour of the spec explains all recorded logs, ours or PGo's. `hasLoggedIds` is true if the
 * processes were taken from the logs. Throws LogProblem.
 */
export function validateLogs(
  spec: LoggedSpec,
  logs: readonly Log[],
  options: ValidationOptions = {},
  hasLoggedIds = false,
): ConformanceReport {
  const begin = performance.now();
  const warnings = new Warnings(options.strict);
  const invariants = new Invariants(spec.config, spec.compiled, spec, warnings);
  const explanation = explanationOf(spec, logs, options);
  const { runner, bound, restarts, initial, judged, limit } = explanation;
  const { result, moves, start, prefixes, blamed, gaveUpAssuming = false } = explanation;
  const unsafe =
    missingDurability(bound.histories, options.restarts) ??
    // A host may store and restore such a variable by its own means.
    warnings.fatal(volatileWrite(bound, (process, variable) => restarts.isListed(process, variable)));
  const tally = new Tally();
  for (const { event, change } of moves)
    if (isAttempt(event))
      tally.add({
        place: event.logged.place,
        step: event.logged.isAborted ? undefined : event.step,
        known: change.known ?? [],
      });
  const isTruncated = logs.some(
    ({ unread, stops }) => unread !== undefined || stops.some(({ reason }) => reason === 'limit'),
  );
  const differences = differencesAt(spec, bound.events, prefixes);
  // Taking a message makes room in a queue without appearing in the sender's clock.
  const mayNeedUnjudged = bound.unjudgedReads.some(
    ({ reader, part }) => blamed.has(part) && reader !== differences[0]?.process,
  );
  const senders = unseenSenders(logs, bound, runner, { differences, blamed }, hasLoggedIds);
  const doubts = {
    conforms: options.partial !== true && isPartlyJudged(logs, bound, judged) ? [partialNote] : [],
    undecided: [limitNote(limit)],
    differs: [
      ...resumptionNotes(bound),
      ...(mayNeedUnjudged || (isTruncated && blamed.size > 0) ? [truncationNote] : []),
      ...(senders.length > 0
        ? [`The stuck event may have read a message from ${senders.join(' or ')}. Add the missing logs.`]
        : []),
    ],
  }[result];
  const broken = invariants.isEmpty ? undefined : brokenInvariant(invariants, spec, explanation, options);
  const violation = unsafe ?? failureInSpec(bound.histories, tally.events) ?? warnings.fatal(broken);
  const assumed = moves.filter(({ event }) => event.isAssumed);
  const report = reportOf({
    spec: spec.name,
    // The lack of durability explains whatever the search stumbled over.
    result: doubts.length > 0 || unsafe !== undefined ? 'undecided' : result,
    judged,
    unjudged: bound.unjudged.reduce((sum, { count }) => sum + count, 0),
    isTruncated,
    tally,
    steps: runner.sections.steps,
    listed: options.knownDifferences ?? [],
    differences,
    violation,
    warnings: warnings.texts,
    notes: [
      ...constantNotes(logs, spec, result === 'differs' ? initial[0] : undefined),
      ...parameterNotes(bound, runner, spec, start ?? (initial[0] as SlotValues)),
      ...fileNotes(logs),
      ...scopeNotes(bound, options.restarts),
      ...(result === 'conforms' && assumed.length + bound.unjudged.length === 0
        ? unreadNotes(bound, runner)
        : []),
      ...assumed.map(
        ({ event: { logged } }) =>
          `Assumed: ${logged.context.name} took one more step after its log ends at ${placeText(logged.place)}.`,
      ),
      ...invariants.notes(result === 'conforms' && judged > 0 && broken === undefined),
      ...(gaveUpAssuming ? [assumedStepsNote] : []),
      ...doubts,
    ],
  });
  return { ...report, seconds: (performance.now() - begin) / 1000 };
}
