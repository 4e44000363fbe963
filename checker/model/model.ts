import type { ModelImpurities, Span } from '../../compiler/internals.ts';
import type { EvaluationContext } from '../../runtime/tla/hooks.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { CheckerError } from '../errors.ts';
import type { Branches } from './branches.ts';
import { RAN } from './branches.ts';
import type { Formula } from './formula.ts';
import type { LateReadPlaces } from './late-read-places.ts';
import type { Profiler } from './profiler.ts';

/**
 * A state in its model's own representation. Only that model, in its thread, can interpret the parts. Equal states have
 * equal parts. `Model.valuesOf` returns a portable form.
 */
export type State = readonly Value[];

/**
 * The values of a state, one for each slot (`Model.slots`). A variable that all processes share has one slot; a process's own variables,
 * its `pc` and its `stack` have one slot per process. Values are immutable and shared between states.
 */
export type SlotValues = readonly Value[];

export interface Slot {
  /** The TLA+ variable the slot belongs to, as pcal.trans names it: `queue`, `pc`, `stack`. */
  readonly variable: string;
  /** The index of the slot's process in `Model.processes`. Undefined for a shared variable. */
  readonly process: number | undefined;
}

export interface ModelProcess {
  /** The process's name in the spec; the algorithm's for one without processes. */
  readonly name: string;
  /** The value of `self`. Undefined for an algorithm without processes. */
  readonly self: Value | undefined;
}

/** The process of a step that is a TLA+ action. */
export const NOBODY = -1;

/** An atomic step: one label of one process, or a TLA+ action. */
export interface ModelStep {
  /** An index into `Model.processes`, or NOBODY. */
  readonly process: number;
  /** The label, or the action's name. */
  readonly label: string;
  /** The archetype or procedure the label belongs to; the process's own name, or the action's, otherwise. */
  readonly owner: string;
  readonly span: Span;
  /** True if the process is an instance of an archetype. */
  readonly isOfArchetype?: boolean;
  /**
   * Successors are attributed to the algorithm's steps that this action contains. The action itself gets only failures,
   * and changes to other variables after the algorithm has terminated.
   */
  readonly isForFailures?: boolean;
  /** Set if the spec does not take this step. No fairness forces it, and it does not end a deadlock. */
  readonly fault?: Fault;
}

/** A node crashes and restarts, takes a backup, or crashes and restarts from a backup. */
export interface Fault {
  readonly kind: 'crash' | 'backup' | 'restore';
  /** The processes of the node. The step belongs to the first. */
  readonly processes: readonly {
    readonly process: number;
    readonly pcSlot: number;
    readonly isDurable: boolean;
  }[];
}

/** The number of steps that the spec itself takes. Faults come after them. */
export function ownStepCount({ steps }: Pick<Model, 'steps'>): number {
  return steps.findLastIndex(({ fault }) => fault === undefined) + 1;
}

/**
 * One of `steps` must be taken infinitely often if they are enabled for ever (weak) or infinitely often (strong). A
 * step that changes nothing does not count.
 */
export interface StepFairness {
  readonly strong: boolean;
  readonly steps: ReadonlySet<number>;
  /** Taking one of these will also do, unless it only waits for a timer. See `withConditionsOfProcesses`. */
  readonly substitutes?: ReadonlySet<number>;
}

/** A step, with the states before and after it. */
export interface StateChange {
  readonly before: State;
  readonly step: number;
  readonly after: State;
}

/** A named predicate of states. May throw TlaEvaluationError. */
export interface StatePredicate {
  readonly name: string;
  readonly span: Span;
  holds(state: State): boolean;
  /** The variables that it may read. Undefined if they are not known. */
  readonly reads?: ReadonlySet<string> | undefined;
  /** During a call of a sink: true if the step is known to change nothing that the predicate reads. */
  readonly isUntouched?: (() => boolean) | undefined;
}
/** A named predicate of steps. May throw TlaEvaluationError. */
export interface ActionPredicate {
  readonly name: string;
  readonly span: Span;
  holds(before: State, after: State): boolean;
  /** The variables that it may read outside its subscript. Undefined if they are not known. */
  readonly reads?: ReadonlySet<string> | undefined;
  /** During a call of a sink: true if the predicate is known to hold because its subscript is unchanged. */
  readonly isUntouched?: (() => boolean) | undefined;
}
/** `_POSSIBLE`: must hold in some reachable state or, if it `isAction`, on some step. A state is passed twice. */
export interface Possibility extends ActionPredicate {
  readonly isAction?: boolean | undefined;
}
export interface TemporalProperty {
  readonly name: string;
  readonly span: Span;
  readonly formula: Formula;
  /** The property as it was given, if `formula` is only what remains to hold after some steps. */
  readonly whole?: Formula;
}

/** Must hold once the search has ended. It may read statistics with TLCGet, and throw TlaEvaluationError. */
export interface Postcondition {
  readonly name: string;
  readonly span: Span;
  holds(): boolean;
}

/**
 * Receives a successor. `next` is the model's own scratch array: valid during the call only, to be copied if kept.
 * The default of `branches` is RAN.
 */
export type SuccessorSink = (next: State, step: number, branches?: Branches) => void;

/** Receives a step that a reduced model has merged into the one before it. */
export type MergeListener = (step: number, branches: Branches, from: State) => void;

/** The accesses that a reduced model records during a search. */
export interface SearchLedger {
  /** Shared with the models of other threads. */
  readonly memory: SharedArrayBuffer;
  /** True if a reduction was unsound, so that the search must start again. */
  readonly isContradicted: boolean;
  saved(): readonly number[];
  resume(saved: readonly number[]): void;
}

/** States in transit to an equal model in another thread. It survives structured cloning. */
export interface StateMessage {
  readonly words: Int32Array<ArrayBuffer>;
  readonly numbers: Int32Array<ArrayBuffer>;
  readonly values: Uint8Array;
}

/** Collects states into messages. Each message is self-contained. */
export interface StateSender {
  add(state: State): void;
  /** All states that were added since the last message; at least one. */
  message(): StateMessage;
}

/** Reads the messages of any sender of an equal model. */
export interface StateReceiver {
  /** Visits the states of a message in order. The array is scratch. */
  receive(message: StateMessage, visit: (state: State) => void): void;
}

/** Visits every state that a search still holds. */
export type LiveStates = (visit: (state: State) => void) => void;

/** Runs a slice of a search. Before that, it may invalidate the states that earlier slices made and did not keep. */
export type StateCollector = <T>(slice: () => T) => T;

/** 64 bits in two halves, of which only the lowest 32 bits count. Signed numbers are cheaper: V8 makes objects for large unsigned ones. */
export interface Fingerprint {
  low: number;
  high: number;
}

/** A choice taken in a step, for counterexamples: the branch of an `either` (from 0) or the element of a `with`. */
export interface ChoiceTaken {
  readonly span: Span;
  readonly kind: 'either' | 'with';
  readonly name: string | undefined;
  readonly value: Value;
  /** The first statement of each branch of an `either`. */
  readonly openings?: readonly (Span | undefined)[];
}

/** A branch of an `either` in one step, or an event that the operator `M_Fair` of a mapping macro names. Compared by identity. */
export interface Alternative {
  /** Completes "The step could ...". */
  readonly text: string;
  /** True if a behaviour that is offered it infinitely often must take it infinitely often. */
  readonly isFair: boolean;
  /** The step of a branch. Undefined for an event. */
  readonly step: number | undefined;
}

/** An alternative that a step could take, followed by the events that it would need. Taking any of them settles the offer. */
export type Offer = readonly [Alternative, ...Alternative[]];

export interface StepAlternatives {
  /** The offers at each choice of the step, given the choices before it. */
  readonly offered: readonly Offer[];
  readonly taken: readonly Alternative[];
}

/** A constant or an operator that may tell the values of a SYMMETRY apart, for example by their order. */
export interface Asymmetry {
  readonly kind: 'constant' | 'order in formula' | 'order in step';
  readonly name: string;
}

/** The uses of the variables that a VIEW hides, according to the text of the spec. */
export interface ViewAnalysis {
  /** A hidden variable that a guard or a temporal property reads, or from which a step computes a variable of the view. */
  readonly influential: string | undefined;
  /** True if the VIEW only lists variables, and steps and temporal formulas use the others only to update each other. */
  readonly isConfined: boolean;
  readonly isConstrainedByHidden: boolean;
  /** The steps for which the hidden values decide whether they change, as with `h' = 0`. */
  readonly unsteadySteps: ReadonlySet<number>;
}

/**
 * A spec together with a configuration, ready to be explored. Not shared between threads: every worker builds its own from the same text, and
 * equal texts give equal slots, steps and fingerprints.
 */
export interface Model {
  readonly name: string;
  /** The TLA+ variables, in the order pcal.trans declares them. */
  readonly variables: readonly string[];
  readonly slots: readonly Slot[];
  readonly processes: readonly ModelProcess[];
  readonly steps: readonly ModelStep[];

  readonly invariants: readonly StatePredicate[];
  readonly constraints: readonly StatePredicate[];
  readonly actionConstraints: readonly ActionPredicate[];
  readonly properties: readonly TemporalProperty[];
  /** The fairness of the specification that is checked. */
  readonly fairness: readonly StepFairness[];
  /** True if `fairness` does not force a step in this state, although it could change something. See idle-steps.ts. */
  readonly isUnforced?: ((state: State, step: number) => boolean) | undefined;
  /** True if `fairness` treats a change as if one of `steps` had made it. See postponed-deadlines.ts. */
  readonly countsAsTurn?: ((steps: ReadonlySet<number>, change: StateChange) => boolean) | undefined;
  /** Fairness and other temporal conjuncts of the specification that are not about steps alone; assumed, like `fairness`. */
  readonly assumedFormulas: readonly Formula[];
  /** True if `assumedFormulas` are only WF and SF of the model's own steps, so that every state has a fair future. */
  assumesOnlyFairSteps?(): boolean;
  readonly postconditions?: readonly Postcondition[];
  readonly possible?: readonly Possibility[];
  readonly hasSymmetry: boolean;
  /** True if the SYMMETRY maps a value to another one. */
  isPermuted?(value: Value): boolean;
  /** The number of permutations in the SYMMETRY, and so the most states that it merges into one. */
  readonly symmetrySize?: number;
  /** The same model without its SYMMETRY, or undefined if it has none. The two accept each other's states. */
  withoutSymmetry?(): Model | undefined;
  /** Undefined if the text of the spec shows that its steps, and its claims of that kind, respect the SYMMETRY. */
  asymmetry?(claims: 'safety' | 'liveness'): Asymmetry | undefined;
  readonly hasView: boolean;
  /** Like `withoutSymmetry`, for the VIEW. */
  withoutView?(): Model | undefined;
  /** Undefined without a VIEW. */
  analyseView?(): ViewAnalysis | undefined;
  readonly checksDeadlock: boolean;
  /** The most crashes in one behaviour, if restarts are explored. */
  readonly mostRestarts?: number | undefined;

  /** Only a reduced model has one. */
  readonly ledger?: SearchLedger | undefined;

  /** The uses of randomness, registers, printing and search statistics. */
  readonly impurities?: ModelImpurities | undefined;
  /** The registers, files and output of those uses. */
  readonly context?: EvaluationContext | undefined;
  readonly profiler?: Profiler | undefined;
  /** Grows while steps are taken. */
  readonly lateReads?: LateReadPlaces | undefined;

  /** True while a state predicate is evaluated, rather than a step or an action. */
  isAboutState?(): boolean;
  /** The state of the predicate that is being evaluated. Known only if the model asks for figures. */
  stateInQuestion?(): State | undefined;

  /** Returns the first ASSUME that is not TRUE. */
  violatedAssumption(): ViolatedAssumption | undefined;
  /**
   * Visits every initial state, possibly more than once. The array is scratch. Random initial values use `draw`, which
   * returns numbers in [0, 1). Without it, each call visits the same states.
   */
  initialStates(visit: (state: State) => void, draw?: () => number, onMerged?: MergeListener): void;
  /**
   * Passes every successor to `sink`, possibly more than once. The stuttering of a terminated algorithm is left out.
   * Throws StepFailure if an evaluation or assertion fails.
   */
  successors(state: State, sink: SuccessorSink, onMerged?: MergeListener): void;
  /** The successors by one step only. */
  successorsOf(state: State, step: number, sink: SuccessorSink): void;
  /** Every process is at Done, and the specification lets them stutter there. That is no deadlock. */
  isTerminated(state: State): boolean;
  /**
   * The mapped variables and elements whose latest writes a coming crash loses, such as `out[1]`. Undefined if the model
   * has no such states. See `awaitsCrash`.
   */
  readonly unsentIn?: ((state: State) => readonly string[]) | undefined;
  /** Respects VIEW and SYMMETRY. Equal states have equal fingerprints in every worker and every run. */
  fingerprint(state: State, into: Fingerprint): void;
  /** The choices that lead from `before` to `after` by `step`. */
  choicesOf(before: State, step: number, after: State): readonly ChoiceTaken[];
  /**
   * True if a step between these different states is stuttering to the spec. See machine/timer-marks.ts. With the states
   * exchanged, it is true if the step only waits for a timer.
   */
  readonly onlyRemovesMarks?: ((before: State, after: State) => boolean) | undefined;
  /** True if some alternative is fair: the spec marks a statement `@fair`, or restarts may hold off a timer. */
  readonly hasFairChoices?: boolean | undefined;
  /** Runs a step of an algorithm. The result gives the alternatives on the way to each successor. */
  alternativesOf?(before: State, step: number): ((after: State) => StepAlternatives) | undefined;
  /** The guard that disables these steps of an action in a state, if one can be named. */
  falseGuard?(state: State, steps: readonly number[]): Span | undefined;
  /** The initial predicate, unless it is that of an algorithm. */
  readonly initialSpan?: Span | undefined;
  /** The portable form of a state, which `stateOf` of an equal model accepts. */
  valuesOf(state: State): SlotValues;
  /** The state with these values. */
  stateOf(values: SlotValues): State;
  newSender(): StateSender;
  newReceiver(): StateReceiver;
  /** Lets a search free the values of states that it no longer holds. Without a collector, all states stay valid. */
  newCollector?(liveStates: LiveStates): StateCollector;
  /** The value of a TLA+ variable (`Model.variables`) as the spec's formulas see it: a function of processes if it is local to them. */
  variableValue(state: State, variable: string): Value;
  /** Compiles an expression over the variables, for `--trace-expr` and ALIAS; `after` is the same state if there is no next one. */
  traceExpression(text: string): (before: State, after: State) => Value;
}

/** True if an invariant need not hold in a state, because it may assume that an output arrives with its step. */
export function readsUnsent(model: Model, { reads }: Pick<StatePredicate, 'reads'>, state: State): boolean {
  return model.unsentIn?.(state).some((name) => reads?.has(name.replace(/\[.*/s, '')) ?? true) === true;
}

/** True if a node has unsent writes. It must crash, so the state is no deadlock. */
export function awaitsCrash(model: Model, state: State): boolean {
  return model.unsentIn !== undefined && model.unsentIn(state).length > 0;
}

/** True if a state in which the spec has no step is a deadlock. */
export function needsStep(model: Model, state: State): boolean {
  return !model.isTerminated(state) && !awaitsCrash(model, state);
}

export function collectorOf(model: Model, liveStates: LiveStates): StateCollector {
  return model.newCollector?.(liveStates) ?? ((slice) => slice());
}

export interface ViolatedAssumption {
  readonly span: Span;
  /** The error, if the assumption could not be evaluated. */
  readonly failure?: string;
}

/** A step could not be evaluated, or its `assert` failed. `cause` is the TlaEvaluationError or TlaAssertionError. */
export class StepFailure extends CheckerError {
  readonly step: number;
  /** Those on the way to the failure. */
  readonly branches: Branches;

  constructor(step: number, cause: Error, branches: Branches = RAN) {
    super('STEP_FAILED', cause.message, { cause });
    this.step = step;
    this.branches = branches;
  }
}

/** The result of `attempt`, or `otherwise` if it throws a StepFailure. */
export function unlessStepFails<T>(otherwise: NoInfer<T>, attempt: () => T): T {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof StepFailure) return otherwise;
    throw error;
  }
}
