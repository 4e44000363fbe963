import { TlaAssertionError, toTlaString } from '../../runtime/tla/index.ts';
import type { CheckedFormulas } from './checked.ts';
import type { ExplainedPart, ExplainedProcess, Explanation } from './explanation.ts';
import type { Counterexample, LivenessResult, LivenessWarning } from '../liveness/index.ts';
import type { Model, ModelStep } from '../model/index.ts';
import { growthAdvice } from '../search/index.ts';
import type {
  IncompleteReason,
  SearchStatistics,
  StateGraph,
  StatePath,
  StepCoverage,
  Verdict,
} from '../search/index.ts';
import { note, notesOfKind } from './notes.ts';
import type { Note, Noted } from './notes.ts';
import type { Profile } from './profile.ts';
import { placeOf, placeText, traceOf, traceToJson } from '../trace/index.ts';
import type {
  JsonTrace,
  Path,
  PathEnd,
  SourcePosition,
  Trace,
  TraceExpression,
  ViolationKind,
} from '../trace/index.ts';
import type { UnreachedCode } from './unreached/index.ts';

/** The verdict of a check. docs/reference/check-report.md explains each one, and gives its exit code. */
export type CheckResult = 'ok' | 'assumption' | ViolationKind | 'incomplete';

/** A verdict and its counterexample, before they are formatted as a report. */
export interface Finding {
  readonly result: CheckResult;
  /** The name of the violated invariant or property. */
  readonly violated: string | undefined;
  /** True if only an infinite behaviour can violate the property. */
  readonly isLiveness: boolean;
  /** A one-sentence summary, including the evaluation error if there is one. */
  readonly message: string;
  /** The source position of the violated assumption. */
  readonly place: SourcePosition | undefined;
  /** The counterexample as model states and step indices, for further processing. */
  readonly path: Path | undefined;
  /** True if the search is incomplete because memory or disk ran out. */
  readonly ranOutOfRoom?: boolean;
  /** True if the search was complete, but a VIEW or a SYMMETRY has left the temporal properties undecided. */
  readonly isUndecided?: boolean;
}

/** Coverage of one label of one process. */
export interface LabelCoverage {
  readonly process: string;
  readonly self: string | undefined;
  readonly label: string;
  readonly place: SourcePosition;
  /** The number of times the step was taken. `newStates` counts the states that it discovered. */
  readonly taken: number;
  readonly newStates: number;
}

export interface DeploymentReport {
  /** The file of the spec that is replaced, and the number of states of all earlier specs. */
  readonly from: string;
  readonly states: number;
  /** The distinct stored states of processes that were resumed, and those of them that `migrate` has converted. */
  readonly stored: number;
  readonly migrated: number;
  /** One sentence or two each. */
  readonly assumptions: readonly string[];
}

export interface RestartReport {
  /** The most restarts in one behaviour. */
  readonly most: number;
  /** The number of crashes that were taken, from all states together. */
  readonly explored: number;
  /** The nodes that may crash, and what a crash does to each variable. One sentence or a few each. */
  readonly assumptions: readonly string[];
}

/** The result of a check or a simulation. */
export interface CheckReport extends Finding, Noted {
  readonly spec: string;
  /** Undefined if there is no violation, or if evaluation failed before the first state. */
  readonly trace: Trace | undefined;
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  readonly initial: number;
  readonly statistics: SearchStatistics | undefined;
  /** Simulations only: the number of walks, and the zero-based index of the walk that found the violation. */
  readonly walks: { readonly count: number; readonly violating: number | undefined } | undefined;
  readonly coverage: readonly LabelCoverage[];
  /** The code that never ran. Present if a complete search found no violation. */
  readonly unreached?: readonly UnreachedCode[] | undefined;
  readonly seconds: number;
  readonly workers: number;
  /** Present if a reduction was asked for. True if the counts are those of a reduced search. */
  readonly isReduced?: boolean | undefined;
  /** Simulations only. */
  readonly seed: number | undefined;
  /** Details of the violation in the last state of the trace, if there are any. */
  readonly explanation?: Explanation | undefined;
  /** Present if restarts were allowed. */
  readonly restarts?: RestartReport | undefined;
  /** Present with the option `deployment`. The counts and `path` then begin after it, but `trace` is whole. */
  readonly deployment?: DeploymentReport | undefined;
  /** The formulas that were tested. Present if the result is `ok` or `incomplete`. */
  readonly checked?: CheckedFormulas | undefined;
  /** The assumptions about a real run. Present if the spec has instances and the search has ended without a violation. */
  readonly assumptions?: readonly string[] | undefined;
  /** Present with the option `profile`. */
  readonly profile?: Profile | undefined;
}

/** The shape of `--json`. Fields may be added; those here keep their meaning. */
export interface JsonReport {
  readonly spec: string;
  readonly result: CheckResult;
  readonly violated: string | null;
  readonly message: string;
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  readonly initial: number;
  /** The number of states in the trace, or null if there is no trace. */
  readonly traceLength: number | null;
  readonly seconds: number;
  readonly workers: number;
  /** Present with `--reduce`. True if the counts are those of a reduced search. */
  readonly reduced?: boolean;
  readonly seed: number | null;
  /** Simulations only. */
  readonly walks: number | null;
  readonly notes: readonly string[];
  /** The same notes as data. */
  readonly noteDetails: readonly Note[];
  readonly collisionProbability: number | null;
  readonly coverage: readonly LabelCoverage[];
  /** Present if a complete search found no violation. */
  readonly unreached?: readonly UnreachedCode[];
  /** Every unfinished process of a deadlock, or the archetypes that a liveness violation blocks for ever. */
  readonly waiting?: readonly ExplainedProcess[];
  /** The subformula that makes a violated invariant or property FALSE. */
  readonly falsePart?: ExplainedPart;
  /** The further invariants that the last state violates, if there are any. */
  readonly alsoViolated?: readonly string[];
  /** Present if restarts were allowed. */
  readonly restarts?: RestartReport;
  /** Present with `--from`. */
  readonly deployment?: DeploymentReport;
  /** Present if the result is `ok` or `incomplete`. */
  readonly checked?: CheckedFormulas;
  /** The assumptions about a real run. Present if the spec has instances and the search has ended without a violation. */
  readonly assumptions?: readonly string[];
  /** Present with the option `profile`. */
  readonly profile?: Profile;
  readonly trace: JsonTrace | null;
}

/** Converts a report to the object that `check --json` prints. */
export function reportToJson(report: CheckReport): JsonReport {
  const { trace, path, explanation } = report;
  const falsePart = explanation?.falsePart;
  return {
    spec: report.spec,
    result: report.result,
    violated: report.violated ?? null,
    message: report.message,
    ...(report.checked === undefined ? {} : { checked: report.checked }),
    ...(report.assumptions === undefined ? {} : { assumptions: report.assumptions }),
    distinct: report.distinct,
    generated: report.generated,
    depth: report.depth,
    initial: report.initial,
    traceLength: (trace ?? path)?.states.length ?? null,
    seconds: Number(report.seconds.toFixed(3)),
    workers: report.workers,
    ...(report.isReduced === undefined ? {} : { reduced: report.isReduced }),
    seed: report.seed ?? null,
    walks: report.walks?.count ?? null,
    notes: report.notes,
    noteDetails: report.noteDetails,
    collisionProbability: report.statistics?.collisionProbability.calculated ?? null,
    coverage: report.coverage,
    ...(report.unreached && { unreached: report.unreached }),
    ...(explanation !== undefined && (report.result === 'deadlock' || explanation.waiting.length > 0)
      ? { waiting: explanation.waiting }
      : {}),
    ...(falsePart === undefined ? {} : { falsePart }),
    ...(explanation?.alsoViolated && { alsoViolated: explanation.alsoViolated }),
    ...(report.restarts === undefined ? {} : { restarts: report.restarts }),
    ...(report.deployment && { deployment: report.deployment }),
    ...(report.profile && { profile: report.profile }),
    trace: trace === undefined ? null : traceToJson(trace),
  };
}

const incompleteness: Readonly<Record<IncompleteReason, string>> = {
  'no-initial-state': 'Nothing was checked: the spec has no initial state',
  'constrained-away': 'Nothing was checked: the constraints exclude every initial state',
  'depth-bound': 'Nothing wrong was found up to the bound of the depth; there are states beyond it',
  stopped: 'The search was stopped before its end; nothing wrong was found so far',
};

/** True if the run found no violation. */
export function hasPassed({ result }: Pick<Finding, 'result'>): boolean {
  return result === 'ok' || result === 'incomplete';
}

/** Converts the verdict of a search to a finding. */
export function findingOf(model: Model, verdict: Verdict): Finding {
  const base = { violated: undefined, isLiveness: false, place: undefined, path: undefined };
  switch (verdict.kind) {
    case 'ok':
      return { ...base, result: 'ok', message: 'Nothing wrong was found' };
    case 'incomplete':
      if (verdict.reason === 'no-initial-state') return { ...base, ...withoutInitialState(model) };
      return {
        ...base,
        result: 'incomplete',
        message: [
          incompleteness[verdict.reason],
          ...(verdict.shortage?.split('\n') ?? []),
          ...growthAdvice(verdict.growing ?? []),
        ].join('\n  '),
        ...(verdict.shortage === undefined ? {} : { ranOutOfRoom: true }),
      };
    case 'assumption': {
      const place = placeOf(verdict.span);
      const { failure } = verdict;
      if (failure !== undefined) {
        const message = `The evaluation failed in an assumption (${placeText(place)}): ${failure}`;
        return { ...base, result: 'error', place, message };
      }
      return {
        ...base,
        result: 'assumption',
        place,
        message: `An assumption is not TRUE (${placeText(place)})`,
      };
    }
    case 'invariant':
    case 'property':
      return {
        ...base,
        result: verdict.kind,
        violated: verdict.name,
        message: `${verdict.kind === 'invariant' ? 'Invariant' : 'Property'} ${verdict.name} is violated`,
        path: pathOf(verdict.path),
      };
    case 'deadlock':
      return {
        ...base,
        result: 'deadlock',
        message:
          model.processes.length === 0
            ? 'Deadlock: no action is enabled'
            : `Deadlock: nothing can happen any more, ${isAtEnd(model, verdict.path) ? 'and the next-state relation allows no Terminating step, as with -noDoneDisjunct' : 'and not every process is done'}`,
        path: pathOf(verdict.path),
      };
    case 'assert':
    case 'error': {
      const { step, cause, evaluating } = verdict;
      const what = step === undefined ? (evaluating ?? 'the initial states') : stepText(model, step);
      const verb = verdict.kind === 'assert' ? 'An assertion failed' : 'The evaluation failed';
      return {
        ...base,
        result: verdict.kind,
        message: `${verb} in ${what}: ${cause.message}`,
        path: pathOf(verdict.path, { kind: 'failure', step, message: cause.message }),
      };
    }
  }
}

function withoutInitialState({
  variables,
  initialSpan,
}: Model): Pick<Finding, 'result' | 'message' | 'place'> {
  if (variables.length === 0)
    return { result: 'ok', message: 'All assumptions hold; the module has no variables', place: undefined };
  const message = incompleteness['no-initial-state'];
  if (initialSpan === undefined) return { result: 'incomplete', message, place: undefined };
  const place = placeOf(initialSpan);
  const cause = `No state satisfies the initial predicate (${placeText(place)}).`;
  const remedy = 'Look for an empty set or contradictory conjuncts, and check the constants.';
  return { result: 'incomplete', message: `${message}\n  ${cause}\n  ${remedy}`, place };
}

function pathOf({ states, steps }: StatePath, end?: PathEnd): Path {
  return { states, steps, end };
}

/** True if every process is done in the last state of the path. */
function isAtEnd(model: Model, { states }: StatePath): boolean {
  const last = states.at(-1);
  const values = last === undefined ? [] : model.valuesOf(last);
  return model.slots.every(({ variable }, slot) => variable !== 'pc' || values[slot] === 'Done');
}

function stepText(model: Model, id: number): string {
  const { process, label, span } = model.steps[id] as ModelStep;
  const actor = model.processes[process];
  const place = placeText(placeOf(span));
  if (actor === undefined) return `${label} (${place})`;
  const { name, self } = actor;
  return `${label} of ${name}${self === undefined ? '' : `(${toTlaString(self)})`} (${place})`;
}

/** The first temporal property that is violated or fails to evaluate. Undefined if all hold. */
export function livenessFinding(graph: StateGraph, { verdicts }: LivenessResult): Finding | undefined {
  for (const verdict of verdicts) {
    const { name } = verdict.property;
    if (verdict.kind === 'violated') {
      const { counterexample } = verdict;
      return {
        result: 'property',
        violated: name,
        isLiveness: counterexample.kind !== 'finite',
        message: `Property ${name} is violated`,
        place: undefined,
        path: behaviourPath(graph, counterexample),
      };
    }
    if (verdict.kind === 'error') {
      const { message } = verdict.error;
      return {
        result: verdict.error instanceof TlaAssertionError ? 'assert' : 'error',
        violated: name,
        isLiveness: true,
        message: `The evaluation failed in ${verdict.predicate} of property ${name}: ${message}`,
        place: undefined,
        path: {
          ...behaviourPath(graph, verdict.behaviour),
          end: { kind: 'failure', step: undefined, message },
        },
      };
    }
  }
  return undefined;
}

function behaviourPath(graph: StateGraph, { kind, states, loop }: Counterexample): Path {
  // Stuttering is shown only as the end of a behaviour, never as a step.
  const shown = states.filter(({ step }, i) => i === 0 || step !== undefined);
  const endsInStuttering = kind === 'stuttering' || shown.length < states.length;
  const lasso: PathEnd | undefined =
    loop?.step === undefined ? undefined : { kind: 'lasso', backTo: loop.to, step: loop.step };
  return {
    states: shown.map(({ state }) => graph.stateAt(state)),
    steps: shown.flatMap(({ step }) => (step === undefined ? [] : [step])),
    end: endsInStuttering ? { kind: 'stuttering' } : lasso,
  };
}

const warnings: Readonly<Record<LivenessWarning, Note>> = {
  constraint: note(
    'scope',
    'The constraints truncate behaviours, so liveness violations that need excluded states are missed',
  ),
  symmetry: note(
    'merging',
    'With SYMMETRY, the verdict on liveness assumes that the steps and the properties treat the symmetric values alike. A CHOOSE among them may not',
  ),
  view: note(
    'merging',
    'With VIEW, the verdict on liveness assumes that the hidden parts of a state affect neither its steps nor the properties',
  ),
  incomplete: note('scope', 'Not all states were explored, so liveness violations may have been missed'),
  'no-behaviour': note(
    'vacuous',
    'Nothing was checked: no behaviour satisfies the fairness conditions of the specification',
  ),
};

/** Caveats on the verdicts for temporal properties. */
export function livenessNotes({ verdicts, warnings: given }: LivenessResult): readonly Note[] {
  // Only the remainder of a property is checked in the middle of a behaviour. Its premise may have held before.
  const vacuous = verdicts.flatMap((verdict) =>
    verdict.kind === 'holds' && verdict.property.whole === undefined
      ? verdict.notes.map(
          ({ operator, never }) =>
            `Property ${verdict.property.name} holds vacuously: the left side of ${operator} is never true: ${never}`,
        )
      : [],
  );
  const excuses = {
    only: 'holds only through TimeIsUp: no step reaches its goal before the clock ends',
    futile:
      'may hide a hang behind TimeIsUp: after the clock ends, a short search finds periodic steps but not the goal. Check it without TimeIsUp to see where it waits',
    borrowed:
      'assumes, through TimeIsUp, that a process which waits for a later time will then unblock another',
  };
  const excused = verdicts.flatMap((verdict) =>
    verdict.kind === 'holds' && verdict.excuse !== undefined
      ? `Property ${verdict.property.name} ${excuses[verdict.excuse]}`
      : [],
  );
  return [
    ...given.map((warning) => warnings[warning]),
    ...notesOfKind('vacuous', vacuous),
    ...notesOfKind('excused', excused),
  ];
}

/** `coverage` is indexed like `Model.steps`. The steps of one action, such as Send(1) and Send(2), are added up. */
export function coverageOfSteps(model: Model, coverage: readonly StepCoverage[]): readonly LabelCoverage[] {
  const rows = new Map<string, LabelCoverage>();
  model.steps.forEach(({ process, label, owner, span, isForFailures }, i) => {
    const { name, self } = model.processes[process] ?? { name: owner, self: undefined };
    const { taken, newStates } = coverage[i] ?? { taken: 0, newStates: 0 };
    if (isForFailures === true && taken === 0) return;
    const place = placeOf(span);
    const key = [process, owner, label, placeText(place)].join(' ');
    const before = rows.get(key);
    rows.set(key, {
      process: name,
      self: self === undefined ? undefined : toTlaString(self),
      label,
      place,
      taken: taken + (before?.taken ?? 0),
      newStates: newStates + (before?.newStates ?? 0),
    });
  });
  return [...rows.values()];
}

/** The trace of a finding, if it has one. */
export function traceOfFinding(
  model: Model,
  { result, violated, path }: Finding,
  expressions: readonly TraceExpression[],
): Trace | undefined {
  if (path === undefined || path.states.length === 0) return undefined;
  return traceOf(model, path, { result: result as ViolationKind, violated }, expressions);
}
