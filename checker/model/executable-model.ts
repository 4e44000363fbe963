import type { ModelExpression, ModelImpurities, ModelLayout, Span } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { EvaluationContext } from '../../runtime/tla/hooks.ts';
import { TlaEvaluationError, asBoolean, sameValue, makeTupleFrom } from '../../runtime/tla/index.ts';
import type { CompiledSpec } from './compiled-spec.ts';
import type { Engine } from './engine.ts';
import { crashStepsOf, engineOf, recorderOf } from './engine.ts';
import type { Formula } from './formula.ts';
import type { LateReadPlaces } from './late-read-places.ts';
import { Alternatives, stepsWithFairBranches } from './machine/alternatives.ts';
import type { Recorder } from './machine/choice-recorder.ts';
import { lastGuard, recordChoices } from './machine/choice-recorder.ts';
import { historyIn, unsentNames } from './machine/crash-history.ts';
import type { CrashSteps } from './machine/crash-steps.ts';
import type { ProcessPlace } from './machine/machine.ts';
import { sizeOf } from './machine/section-runner.ts';
import { ownersAmong } from './machine/machine.ts';
import { TERMINATED, sameStates } from './machine/step-oracle.ts';
import type { SymmetricImage } from './machine/symmetry.ts';
import { symmetricImages } from './machine/symmetry.ts';
import { hasMark, onlyRemovesMarks, withConditionsOfProcesses } from './machine/timer-marks.ts';
import { visitInitialStates } from './machine/transition-runner.ts';
import { asymmetryOf } from './merging/symmetry.ts';
import { conjunctsOfPlan } from './merging/temporal-parts.ts';
import { analyseView } from './merging/view.ts';
import type { LoweredModel, ModelParts } from './model-parts.ts';
import type {
  ActionPredicate,
  Asymmetry,
  ChoiceTaken,
  Fingerprint,
  LiveStates,
  Model,
  ModelProcess,
  ModelStep,
  Possibility,
  Postcondition,
  Slot,
  SlotValues,
  State,
  StateCollector,
  StatePredicate,
  StateReceiver,
  StateSender,
  StepAlternatives,
  StepFairness,
  SuccessorSink,
  TemporalProperty,
  ViewAnalysis,
  ViolatedAssumption,
} from './model.ts';
import { StepFailure, awaitsCrash } from './model.ts';
import { once } from './once.ts';
import type { Test } from './predicates.ts';
import { Predicates } from './predicates.ts';
import { Random } from './random.ts';
import type { RowFormula } from './rows/index.ts';
import {
  RowProjection,
  RowReceiver,
  RowSender,
  RowSymmetry,
  asRow,
  fingerprintOfWord,
  rowCollector,
} from './rows/index.ts';
import { siteOf } from './sites.ts';
import { ValueModel } from './value-model.ts';
import { withChanges } from './with-changes.ts';
import { pack, unpack } from './words/packing.ts';

/** A disjunct of a next-state relation that goes beyond the algorithm's. */
interface OwnAction {
  readonly own: number;
  readonly hasSteps: boolean;
  /** By step, if the action is just a set of the algorithm's steps. */
  readonly allowed: readonly boolean[] | undefined;
}

/** Presents an `Engine` as a `Model`, and applies the configuration's filters, VIEW and SYMMETRY. */
export class ExecutableModel implements Model {
  readonly name: string;
  readonly variables: readonly string[];
  readonly slots: readonly Slot[];
  readonly processes: readonly ModelProcess[];
  readonly steps: readonly ModelStep[];
  readonly invariants: readonly StatePredicate[];
  readonly constraints: readonly StatePredicate[];
  readonly actionConstraints: readonly ActionPredicate[];
  readonly properties: readonly TemporalProperty[];
  readonly fairness: readonly StepFairness[];
  readonly assumedFormulas: readonly Formula[];
  readonly postconditions: readonly Postcondition[];
  readonly possible: readonly Possibility[];
  readonly hasSymmetry: boolean;
  readonly hasView: boolean;
  readonly checksDeadlock: boolean;
  readonly mostRestarts: number | undefined;
  readonly impurities: ModelImpurities;
  readonly lowered: LoweredModel;
  readonly spec: CompiledSpec;
  readonly context: EvaluationContext;
  readonly lateReads: LateReadPlaces;
  readonly engine: Engine;
  readonly crashes: CrashSteps | undefined;
  readonly placement: ModelParts['placement'];
  readonly unsentIn: Model['unsentIn'];
  readonly onlyRemovesMarks: Model['onlyRemovesMarks'];
  readonly parts: ModelParts;
  readonly symmetry: RowSymmetry | undefined;
  private readonly images: readonly SymmetricImage[];
  private readonly predicates: Predicates;
  private readonly initialFilters: readonly Test[];
  private readonly stepFilters: readonly Test[];
  /** By step: true if the specification allows it. Undefined if it allows all. */
  readonly allowed: readonly boolean[] | undefined;
  /** False if the specification leaves out the stuttering step of a terminated algorithm. */
  private readonly mayIdle: boolean;
  private readonly actions: readonly OwnAction[];
  private readonly projection: RowProjection | undefined;
  private readonly view: RowFormula | undefined;
  private recorder: Recorder | undefined;
  private alternatives: Alternatives | undefined;

  /** May throw TlaEvaluationError, SymmetryProblem and RestartProblem. */
  constructor(parts: ModelParts) {
    const { layout, population, plan } = parts;
    const { specification } = plan;
    const engine = engineOf(parts);
    this.parts = parts;
    this.engine = engine;
    this.lowered = parts.lowered;
    this.placement = parts.placement;
    this.spec = parts.spec;
    this.context = parts.spec.context;
    this.lateReads = parts.spec.lateReads;
    this.name = parts.lowered.bound.spec.moduleName;
    this.impurities = parts.impurities;
    this.checksDeadlock = parts.lowered.checksDeadlock;
    this.mostRestarts = parts.restarts?.request.most;
    this.variables = layout.variables.map(({ name }) => name);
    this.slots = slotsOf(layout, population.places);
    this.processes = population.places.map(({ declaration, self }) => ({
      name: layout.declarations[declaration]?.name ?? '',
      self,
    }));
    const steps = [...engine.stepping.steps, ...(engine.ownSteps?.steps ?? [])];
    this.crashes = crashStepsOf(parts, steps.length);
    this.steps = [...steps, ...(this.crashes?.steps ?? [])];
    const { historySlot = 0, outputs = [] } = this.crashes ?? {};
    this.unsentIn =
      outputs.length === 0
        ? undefined
        : (state) => unsentNames(engine.rows.valueIn(asRow(state), historySlot));

    const predicates = new Predicates(parts, engine, this.slots);
    const { binder } = predicates;
    this.predicates = predicates;
    this.onlyRemovesMarks = this.mayHoldOffTimer
      ? (before, after) => this.isUnmarking(before, after)
      : undefined;
    this.invariants = plan.invariants.map((predicate) => predicates.ofStates(predicate));
    this.constraints = plan.constraints.map((predicate) => predicates.ofStates(predicate));
    this.possible = plan.possible.map((predicate) =>
      predicate.isAction === true
        ? { ...predicates.ofSteps(predicate), isAction: true }
        : predicates.ofStates(predicate),
    );
    this.actionConstraints = plan.actionConstraints.map((predicate) => predicates.ofSteps(predicate));
    this.properties = plan.properties.map(({ name, span, formula }) => ({
      name,
      span,
      formula: predicates.property(formula),
    }));
    this.postconditions = plan.postconditions.map(({ name, span, index }) => ({
      name,
      span,
      holds: () => asBoolean(this.constant(index), { ...siteOf(span), text: name }),
    }));

    const assumed = specification.assumptions.map((assumption) => binder.assumption(assumption));
    this.fairness = assumed
      .flatMap((assumption) => assumption.fairness)
      .flatMap((one) => (this.mayHoldOffTimer ? withConditionsOfProcesses(one, this.steps) : [one]));
    this.assumedFormulas = [
      ...assumed.flatMap((assumption) => assumption.formulas),
      ...this.awaitedCrashesCome(),
    ];
    this.initialFilters =
      specification.initial === undefined
        ? specification.initialFilters.map((index) => predicates.test(index))
        : [];
    this.stepFilters = specification.stepFilters.map((index) => predicates.test(index));
    const stepSets = specification.steps.map((steps) => binder.stepSet(steps) as readonly number[]);
    this.allowed = allowedSteps(this.steps.length, stepSets);
    this.mayIdle = layout.stuttersWhenDone && stepSets.every((steps) => steps.includes(TERMINATED));
    this.actions = specification.actions.map(({ hasSteps, translated }, number) => ({
      own: engine.stepping.steps.length + number,
      hasSteps,
      allowed: translated === undefined ? undefined : engine.stepsNamed(translated, undefined).allowed,
    }));

    this.projection = plan.view && this.projectionOf(plan.view.index);
    this.view = plan.view && this.projection === undefined ? engine.formula(plan.view.index, []) : undefined;
    this.hasView = plan.view !== undefined;
    this.hasSymmetry = plan.symmetry.length > 0;
    this.images = this.symmetricImages();
    this.symmetry = this.hasSymmetry ? new RowSymmetry(engine.rows, this.images) : undefined;
  }

  private awaitedCrashesCome(): readonly Formula[] {
    if (this.unsentIn === undefined) return [];
    const isSent: Formula = {
      kind: 'state',
      text: 'no write is unsent',
      holds: (state) => !awaitsCrash(this, state),
    };
    return [{ kind: 'always', operand: { kind: 'eventually', operand: isSent } }];
  }

  private constant(index: number): Value {
    return this.engine.evaluator.evaluate(index, [], []);
  }

  /** Undefined unless the VIEW only lists variables. The history of crashes counts in any view. */
  private projectionOf(view: number): RowProjection | undefined {
    const { analysis, expressions, population } = this.parts;
    const parts = analysis.determination.unchangedParts((expressions[view] as ModelExpression).core);
    if (!parts.every((part) => 'place' in part)) return undefined;
    const slots = parts.flatMap((variable) =>
      variable.place.kind === 'shared'
        ? [variable.place.slot]
        : ownersAmong(variable, population.places).map(({ slot }) => slot),
    );
    if (this.crashes !== undefined) slots.push(this.crashes.historySlot);
    return new RowProjection(this.engine.rows, new Set(slots));
  }

  private symmetricImages(): readonly SymmetricImage[] {
    const { layout, population, plan } = this.parts;
    const sets = plan.symmetry.map(({ index, span }) => ({ span, value: this.constant(index) }));
    const images = symmetricImages(sets, layout, population.places, this.slots.length);
    this.crashes?.requireSymmetry(images);
    return images;
  }

  isAboutState(): boolean {
    return (
      this.predicates.state !== undefined ||
      this.engine.machine.primes + (this.recorder?.machine.primes ?? 0) > 0
    );
  }

  stateInQuestion(): State | undefined {
    return this.predicates.state;
  }

  violatedAssumption(): ViolatedAssumption | undefined {
    for (const { index, span } of this.parts.plan.assumptions) {
      try {
        if (this.constant(index) !== true) return { span };
      } catch (error) {
        if (!(error instanceof TlaEvaluationError)) throw error;
        return { span, failure: error.message };
      }
    }
    return undefined;
  }

  initialStates(visit: (state: State) => void, draw?: () => number): void {
    this.drawing(draw, () => this.visitInitialStates(visit));
  }

  /** The initial states if the declared values are replaced, before the locals read them. An INIT of the spec's own is kept. */
  initialStatesWith(replace: (value: Value, slot: number) => Value, visit: (state: State) => void): void {
    this.drawing(undefined, () => this.visitInitialStates(visit, replace));
  }

  /** Without `draw`, a fixed seed lets a counterexample find its random initial values again. */
  private drawing<T>(draw: (() => number) | undefined, run: () => T): T {
    const random = new Random(0);
    return this.context.with({ random: draw ?? (() => random.fraction()) }, run);
  }

  private visitInitialStates(
    visit: (state: State) => void,
    replace?: (value: Value, slot: number) => Value,
  ): void {
    const { initial } = this.parts.plan.specification;
    const { runner, stepping, machine } = this.engine;
    const { crashes } = this;
    let declared: SlotValues | undefined;
    const onDeclared = (values: Value[]): void => {
      if (replace !== undefined)
        for (const [slot, value] of values.entries()) values[slot] = replace(value, slot);
      if (crashes !== undefined) declared = values.slice();
    };
    const generate = (onValues: (values: SlotValues) => void): void => {
      if (initial === undefined) stepping.initialStates(onValues, onDeclared);
      else visitInitialStates(initial, this.parts.program, machine, this.slots.length, onValues);
    };
    const isInitial = (state: State): boolean => this.initialFilters.every((holds) => holds(state, state));
    if (crashes === undefined)
      return runner.initialStates(generate, (state) => {
        if (isInitial(state)) visit(state);
      });
    generate((values) => {
      const state = values.with(crashes.historySlot, false);
      if (isInitial(this.stateOf(state))) visit(this.stateOf(crashes.started(state, declared)));
    });
  }

  successors(state: State, sink: SuccessorSink): void {
    const { runner } = this.engine;
    const filtered = this.stepFilters.length === 0 ? sink : this.filtered(state, sink);
    if (this.actions.length === 0) runner.successors(asRow(state), filtered, this.allowed);
    else
      for (const { own, allowed } of this.actions)
        if (allowed === undefined) runner.successorsOf(asRow(state), own, filtered);
        else runner.successors(asRow(state), filtered, allowed);
    // The stuttering step is no successor, but a filter may fail on it.
    if (this.stepFilters.length > 0) this.stutters(state);
    if (this.crashes !== undefined)
      this.crash(this.crashes, state, this.crashes.first, this.steps.length, sink);
  }

  successorsOf(state: State, step: number, sink: SuccessorSink): void {
    const { runner, stepping } = this.engine;
    if (this.crashes !== undefined && step >= this.crashes.first)
      return this.crash(this.crashes, state, step, step + 1, sink);
    const filtered = this.stepFilters.length === 0 ? sink : this.filtered(state, sink);
    if (this.actions.length === 0 && this.allowed?.[step] !== false)
      runner.successorsOf(asRow(state), step, filtered);
    for (const { own, allowed, hasSteps } of this.actions) {
      if (allowed?.[step] === true) runner.successorsOf(asRow(state), step, filtered);
      else if (allowed === undefined && (step === own || (hasSteps && step < stepping.steps.length)))
        runner.successorsOf(asRow(state), own, (next, taken, branches) => {
          if (taken === step) filtered(next, step, branches);
        });
    }
  }

  /** Takes the faults from step `from` up to step `to`, exclusive. The specification's Next does not restrict them. */
  protected crash(crashes: CrashSteps, state: State, from: number, to: number, sink: SuccessorSink): void {
    const { rows, runner } = this.engine;
    const row = asRow(state);
    const history = historyIn(rows.valueIn(row, crashes.historySlot));
    if (history === undefined) return;
    const values = rows.valuesOf(row);
    for (let step = from; step < to; step += 1)
      for (const next of this.drawing(undefined, () => crashes.successorsOf(values, history, step)))
        runner.give(row, values, next, step, sink);
  }

  /** Drops the steps that the specification excludes. */
  private filtered(before: State, sink: SuccessorSink): SuccessorSink {
    return (next, step, branches) => {
      if (this.stepFilters.every((holds) => holds(before, next))) sink(next, step, branches);
    };
  }

  isTerminated(state: State): boolean {
    try {
      return this.stutters(state);
    } catch (error) {
      // `successors` reports it.
      if (error instanceof StepFailure || error instanceof TlaEvaluationError) return false;
      throw error;
    }
  }

  /** True if the algorithm has terminated, and the specification allows its stuttering step. */
  private stutters(state: State): boolean {
    const { ownSteps, runner } = this.engine;
    return (
      this.mayIdle &&
      runner.isTerminated(asRow(state)) &&
      (ownSteps?.mayStutter(this.valuesOf(state)) ?? true) &&
      this.stepFilters.every((holds) => holds(state, state))
    );
  }

  fingerprint(state: State, into: Fingerprint): void {
    if (this.view !== undefined) this.fingerprintOfView(this.view, state, into);
    else
      (this.symmetry ?? this.engine.rows).fingerprint(
        this.projection?.of(asRow(state)) ?? asRow(state),
        into,
      );
  }

  private fingerprintOfView(view: RowFormula, state: State, into: Fingerprint): void {
    const { rows } = this.engine;
    let word = this.predicates.about(state, () => view.word(asRow(state)));
    if (this.crashes !== undefined) {
      // No VIEW can mention the history of restarts, but it decides which crashes are still to come.
      const history = rows.valueIn(asRow(state), this.crashes.historySlot);
      word = pack(rows.heap, makeTupleFrom([unpack(rows.heap, word), history]));
    }
    if (this.symmetry === undefined) fingerprintOfWord(rows.heap, word, into);
    else this.symmetry.fingerprintOfView(word, into);
  }

  choicesOf(before: State, step: number, after: State): readonly ChoiceTaken[] {
    if (step >= this.engine.stepping.steps.length) return [];
    return recordChoices(this.recording(), this.valuesOf(before), step, this.valuesOf(after));
  }

  get watchesTime(): boolean {
    return this.parts.waiting.watchesTime;
  }

  get watchesCalls(): boolean {
    return this.parts.waiting.watchesCalls === true;
  }

  get hasFairChoices(): boolean {
    return this.parts.layout.fairMark !== undefined || this.mayHoldOffTimer;
  }

  private get mayHoldOffTimer(): boolean {
    return this.parts.waiting.timers?.mayBeHeldOff === true;
  }

  private isUnmarking(before: State, after: State): boolean {
    const { rows } = this.engine;
    const { timerSlots } = this.predicates;
    // Few steps pass this test, which reads only the timers.
    const losesMark = (slot: number): boolean => {
      const timer = rows.valueIn(asRow(before), slot);
      return hasMark(timer) && !sameValue(timer, rows.valueIn(asRow(after), slot));
    };
    if (!timerSlots.some(losesMark)) return false;
    return onlyRemovesMarks(this.valuesOf(before).slice(), this.valuesOf(after), timerSlots);
  }

  alternativesOf(before: State, step: number): ((after: State) => StepAlternatives) | undefined {
    const { instances, stepping, ownSteps } = this.engine;
    if (instances !== undefined || step >= stepping.steps.length) return undefined;
    const { layout } = this.parts;
    // A specification that restricts the algorithm's steps may exclude an alternative.
    const allowed: SlotValues[] | undefined =
      ownSteps === undefined && this.stepFilters.length === 0 ? undefined : [];
    if (allowed !== undefined) this.successorsOf(before, step, (next) => allowed.push(this.valuesOf(next)));
    const timerSlots = this.mayHoldOffTimer ? this.predicates.timerSlots : [];
    const start = this.valuesOf(before);
    // A caller may only want to know whether the step has alternatives at all.
    const among = once(() =>
      (this.alternatives ??= new Alternatives(
        this.recording(),
        timerSlots,
        stepsWithFairBranches(this.parts.sections, stepping.steps),
      )).of(
        start,
        step,
        (next) => allowed?.some((one) => sameStates(one, next, layout)) ?? true,
        this.fairness.some(({ steps }) => steps.has(step)),
      ),
    );
    return (after) => {
      const values = this.valuesOf(after);
      return among()((next) => sameStates(next, values, layout));
    };
  }

  isPermuted(value: Value): boolean {
    return this.images.some(({ permutation }) => !sameValue(permutation.of(value), value));
  }

  get symmetrySize(): number {
    return this.images.length + 1;
  }

  withoutSymmetry(): Model | undefined {
    const changes = { hasSymmetry: false, symmetry: undefined, images: [] };
    return this.hasSymmetry ? withChanges(this, changes) : undefined;
  }

  assumesOnlyFairSteps(): boolean {
    const { assumptions } = this.parts.plan.specification;
    return (
      this.engine.instances !== undefined &&
      assumptions.flatMap(conjunctsOfPlan).every(({ kind }) => kind === 'fairness') &&
      this.isFairnessAboutSteps()
    );
  }

  /** True if each WF and SF of the specification is about steps of the model. */
  isFairnessAboutSteps(): boolean {
    const { assumptions } = this.parts.plan.specification;
    return assumptions.every((each) => this.predicates.binder.isFairnessOfSteps(each));
  }

  asymmetry(claims: 'safety' | 'liveness'): Asymmetry | undefined {
    return asymmetryOf(this.parts, claims, (value) => this.isPermuted(value));
  }

  withoutView(): Model | undefined {
    const changes = { hasView: false, projection: undefined, view: undefined };
    return this.hasView ? withChanges(this, changes) : undefined;
  }

  analyseView(): ViewAnalysis | undefined {
    const { plan, expressions } = this.parts;
    if (!this.hasView || plan.view === undefined) return undefined;
    const { core } = expressions[plan.view.index] as ModelExpression;
    return analyseView(this.parts, core, this.steps, (each) =>
      this.predicates.binder.isFairnessOfSteps(each),
    );
  }

  falseGuard(state: State, steps: readonly number[]): Span | undefined {
    return this.engine.instances && lastGuard(this.recording(), this.valuesOf(state), steps);
  }

  get initialSpan(): Span | undefined {
    return this.parts.plan.specification.initial?.span;
  }

  private recording(): Recorder {
    return (this.recorder ??= recorderOf(this.parts, this.engine));
  }

  newValueModel(): ValueModel {
    return new ValueModel(this, this.parts, this.engine, this.allowed);
  }

  valuesOf(state: State): SlotValues {
    return this.engine.rows.valuesOf(asRow(state));
  }

  stateOf(values: SlotValues): State {
    return this.engine.rows.rowOf(values);
  }

  newSender(): StateSender {
    return new RowSender(this.engine.rows);
  }

  newReceiver(): StateReceiver {
    return new RowReceiver(this.engine.rows);
  }

  newCollector(liveStates: LiveStates): StateCollector {
    return rowCollector(this.engine.rows, liveStates);
  }

  variableValue(state: State, variable: string): Value {
    const { layout } = this.parts;
    const found = layout.variables.find(({ name }) => name === variable);
    if (found === undefined)
      throw new TlaEvaluationError('unknown-variable', `There is no variable ${variable}`, []);
    return this.engine.machine.variableIn(this.valuesOf(state), found);
  }

  traceExpression(text: string): (before: State, after: State) => Value {
    const evaluate = this.spec.expression(text, this.parts);
    return (before, after) => evaluate(this.valuesOf(before), this.valuesOf(after));
  }
}

function allowedSteps(count: number, sets: readonly (readonly number[])[]): readonly boolean[] | undefined {
  if (sets.length === 0) return undefined;
  return Array.from({ length: count }, (_, step) => sets.every((steps) => steps.includes(step)));
}

function slotsOf(layout: ModelLayout, places: readonly ProcessPlace[]): readonly Slot[] {
  // The slot with the history of restarts has no variable. Neither has that of a `ref` parameter in an instance that passes
  // a global variable, if another instance passes an expression.
  const slots = new Array<Slot>(sizeOf(layout, places)).fill({ variable: '', process: undefined });
  for (const variable of layout.variables) {
    const { name, place } = variable;
    if (place.kind === 'shared') slots[place.slot] = { variable: name, process: undefined };
    else
      for (const { process, slot } of ownersAmong(variable, places))
        slots[slot] = { variable: name, process };
  }
  return slots;
}
