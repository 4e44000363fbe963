/** Turns the samples of a check into a report in the spec's terms. */
import type { Span } from '../../compiler/internals.ts';
import { coreNodes, levelOf } from '../../compiler/internals.ts';
import type { Activity, Model, ProfileMemory, SlowCause, SlowReason } from '../model/index.ts';
import { Phase, ProfiledModel, formulaActivity, ownStepCount, stepActivity } from '../model/index.ts';
import type { FormulaPlan } from '../model/plan/formula-plan.ts';
import { placeOf } from '../trace/index.ts';
import type { SourcePosition } from '../trace/index.ts';

/** The time of a check, by activity. The shares of `spec` and `checker` add up to 1. */
export interface Profile {
  /** The time of all threads together, with the compilation of the spec. */
  readonly seconds: number;
  /** The steps and formulas that ran, the most costly first. */
  readonly spec: readonly SpecCost[];
  /** The checker's own work, the most costly first. */
  readonly checker: readonly Cost[];
  /** The pauses of JavaScript's garbage collector in the main thread. They are part of the other times. */
  readonly pauseSeconds: number | null;
}

interface Cost {
  readonly name: string;
  readonly seconds: number;
  readonly share: number;
}

/** One label in all its processes, one action with all its arguments, or one formula. */
export interface SpecCost extends Cost {
  readonly kind:
    'initial' | 'label' | 'action' | 'invariant' | 'property' | 'constraint' | 'view' | 'formula';
  readonly place: SourcePosition | null;
  readonly calls: number;
  /** The calls that neither packed code nor a remembered result could answer. */
  readonly slowCalls: number;
  /** The most frequent cause of those calls. */
  readonly slowPath: {
    readonly reason: SlowReason;
    readonly message: string;
    readonly hint: string | null;
    readonly place: SourcePosition | null;
    /** The beginning of the construct at `place`. */
    readonly text: string | null;
  } | null;
}

const phaseNames: ReadonlyMap<Activity, string> = new Map([
  [Phase.startUp, 'start-up'],
  [Phase.search, 'fingerprints and queue'],
  [Phase.symmetry, 'symmetry'],
  [Phase.reduction, 'reduction'],
  [Phase.crashes, 'crashes'],
  [Phase.collection, 'garbage collection'],
  [Phase.waiting, 'waiting for other threads'],
  [Phase.liveness, 'liveness'],
  [Phase.saving, 'checkpoints'],
  [Phase.betweenSlices, 'progress and time limit'],
  [Phase.report, 'trace and report'],
]);

const explanations: Readonly<Record<SlowReason, readonly [message: string, hint?: string]>> = {
  archetype: [
    'Archetypes run the code that programs run, which is fast only where a label reads the same values again.',
    'Let the label read fewer variables, and reset those that are no longer needed, as --reduce does.',
  ],
  annotation: ['Packed code does not check @type annotations, or follow ref parameters.'],
  'code-size': [
    'Its code is too large, with all its operators and branches written out.',
    'Split it into several actions, labels or invariants.',
  ],
  'side-effect': [
    'This prints, draws at random, or uses registers or files.',
    'Remove it, or put it behind a constant that is FALSE.',
  ],
  'large-value': [
    'This needs a set or a function that is infinite or too large to list, or a very long sequence.',
    'Build only the elements that you need, or test membership instead of searching.',
  ],
  garbage: [
    'This builds more than 32 MB of values in one call.',
    'Quantify over smaller sets, or test cheap conditions first.',
  ],
  'looping-action': [
    'This recursive action primes a parameter, or goes on after its recursive call, before all variables have their next values.',
    "Compute the new value in an expression, and then write x' = value.",
  ],
  recursion: [
    'This recursion is too deep.',
    'Use a fold of the community modules, such as FoldSet or FoldLeft.',
  ],
  construct: ['Packed code lacks this construct.'],
  value: [
    'This met a value that packed code did not expect: a function whose domain has changed, a very large integer, or one of another type.',
  ],
  error: ['This failed in packed code, so the generated code evaluated it again.'],
  unoptimized: ['Optimisations are switched off.', 'Leave out --no-optimize.'],
};

const ofRecursiveAction = [
  'This recursive action is too deep.',
  "Write it with \\A or \\E, or compute the new value in an operator without primes, and then write x' = value.",
] as const;

type Subject = Pick<SpecCost, 'kind' | 'name'> & { readonly span: Span | undefined };

/**
 * The profile of the model's current check, or undefined if it has none. It evaluates nothing, so it also serves a
 * search that was abandoned.
 */
export function profileOf(
  { model, seconds: compileSeconds }: { readonly model: Model; readonly seconds?: number },
  pauseSeconds: number | null = null,
): Profile | undefined {
  if (!(model instanceof ProfiledModel) || model.profiler.memory === undefined) return undefined;
  const { profiler } = model;
  const { memory } = model.profiler;
  const times = timesOf(memory, profiler.seconds, compileSeconds ?? 0);
  const total = sum(times);
  const cost = (name: string, activities: readonly Activity[]): Cost => {
    const seconds = sum(activities.map((activity) => times[activity] ?? 0));
    return { name, seconds: rounded(seconds), share: rounded(seconds / total) };
  };
  const spec = subjectsOf(model).map(({ kind, name, span, activities }): SpecCost => {
    const count = (threads: readonly Float64Array[]): number =>
      sum(threads.flatMap((counts) => activities.map((activity) => counts[activity] ?? 0)));
    const slowCalls = count(memory.slowCalls);
    const cause: SlowCause | undefined =
      model.lowered.tuning.packs === false
        ? { reason: 'unoptimized', span: undefined }
        : profiler.causeOf(activities);
    return {
      kind,
      ...cost(name, activities),
      place: span === undefined ? null : placeOf(span),
      calls: count(memory.calls),
      slowCalls,
      slowPath: cause === undefined || slowCalls === 0 ? null : slowPathOf(cause, model),
    };
  });
  const checker = [...phaseNames].map(([phase, name]) => cost(name, [phase]));
  const byTime = (a: Cost, b: Cost): number => b.seconds - a.seconds;
  return {
    seconds: rounded(total),
    spec: spec.filter(({ calls }) => calls > 0).sort(byTime),
    checker: checker.filter(({ seconds }) => seconds > 0).sort(byTime),
    pauseSeconds: pauseSeconds === null ? null : rounded(pauseSeconds),
  };
}

/** The seconds of each activity. A search may end before its first sample. */
function timesOf(
  { samples, ticks }: ProfileMemory,
  seconds: number,
  compileSeconds: number,
): readonly number[] {
  const [count = 0] = ticks;
  const times = Array.from(samples, (sampled) => (sampled * seconds) / Math.max(count, 1));
  if (count === 0) times[Phase.search] = seconds;
  times[Phase.idle] = 0;
  (times[Phase.startUp] as number) += compileSeconds;
  return times;
}

/** Groups the activities that are the same text in the spec. */
function subjectsOf(model: ProfiledModel): readonly (Subject & { readonly activities: Activity[] })[] {
  const groups = new Map<string, Subject & { readonly activities: Activity[] }>();
  const add = (activity: Activity, subject: Subject): void => {
    const { kind, name, span } = subject;
    const key = JSON.stringify([kind, name, span?.source.name, span?.start]);
    const group = groups.get(key) ?? { ...subject, activities: [] };
    groups.set(key, group);
    group.activities.push(activity);
  };
  add(Phase.initialStates, { kind: 'initial', name: 'initial states', span: model.initialSpan });
  model.steps.slice(0, ownStepCount(model)).forEach(({ process, owner, label, span }, step) => {
    const isLabel = model.processes[process] !== undefined;
    add(stepActivity(step), {
      kind: isLabel ? 'label' : 'action',
      name: isLabel ? `${owner}.${label}` : label,
      span,
    });
  });
  const named = namedFormulas(model);
  model.formulas.expressions.forEach(({ core: { span } }, index) =>
    add(formulaActivity(index), named.get(index) ?? { kind: 'formula', name: excerpt(span), span }),
  );
  return [...groups.values()];
}

/** By the index of the expression. A predicate in a temporal formula has its own place. */
function namedFormulas({ formulas: { plan, expressions } }: ProfiledModel): ReadonlyMap<number, Subject> {
  const named = new Map<number, Subject>();
  const lists = [
    ['invariant', plan.invariants],
    ['constraint', [...plan.constraints, ...plan.actionConstraints]],
    ['view', plan.view === undefined ? [] : [plan.view]],
    ['formula', [...plan.possible, ...plan.postconditions]],
  ] as const;
  for (const [kind, predicates] of lists)
    for (const { index, name, span } of predicates) named.set(index, { kind, name, span });
  for (const { name, formula } of plan.properties)
    for (const index of leavesOf(formula))
      named.set(index, { kind: 'property', name, span: expressions[index]?.core.span });
  return named;
}

function leavesOf(formula: FormulaPlan): readonly number[] {
  if ('index' in formula) return [formula.index];
  if ('operands' in formula) return formula.operands.flatMap(leavesOf);
  if ('left' in formula) return [formula.left, formula.right].flatMap(leavesOf);
  if ('operand' in formula) return leavesOf(formula.operand);
  if ('body' in formula) return leavesOf(formula.body);
  return 'formula' in formula ? leavesOf(formula.formula) : [];
}

function slowPathOf({ reason, span }: SlowCause, model: ProfiledModel): SpecCost['slowPath'] {
  const [message, hint = null] =
    reason === 'recursion' && hasRecursiveAction(model) ? ofRecursiveAction : explanations[reason];
  const where =
    span === undefined ? { place: null, text: null } : { place: placeOf(span), text: excerpt(span) };
  return { reason, message, hint, ...where };
}

/** A full stack has no place, so any recursive action of the spec counts. */
function hasRecursiveAction({ spec }: ProfiledModel): boolean {
  const outer = spec.bound.spec.operators.map(({ definition }) => definition);
  const inner = coreNodes(outer.map(({ body }) => body)).flatMap((node) =>
    node.kind === 'let' ? node.definitions : [],
  );
  return [...outer, ...inner].some(
    ({ symbol, body }) =>
      symbol.kind === 'operator' && symbol.recursive && spec.levels.of(body) === levelOf.action,
  );
}

const LONGEST_EXCERPT = 40;

function excerpt({ source, start, end }: Span): string {
  const text = source.text.slice(start, end).replace(/\s+/g, ' ');
  return text.length > LONGEST_EXCERPT ? `${text.slice(0, LONGEST_EXCERPT - 3)}...` : text;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
const rounded = (number: number): number => Number(number.toFixed(6));
