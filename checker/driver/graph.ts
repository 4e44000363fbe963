import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError, TlaTuple, ValueMap, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { counted } from '../conformance/index.ts';
import { CheckerError } from '../errors.ts';
import type { BuiltModel, ModelStep } from '../model/index.ts';
import { StepFailure } from '../model/index.ts';
import type { SlotValues, ValueModel } from '../model/internals.ts';
import { placeOf, placeText } from '../trace/index.ts';
import type { Actions, Call } from './actions.ts';

/** A state that a transition may lead to. */
export interface TargetState {
  readonly values: SlotValues;
  /** False if a constraint cuts the state or the step off. Paths end there. */
  readonly isInside: boolean;
}

/** Compared by identity. */
export interface SpecState extends TargetState {
  readonly id: number;
}

/** An action with its arguments, in one state. At least one outcome is inside the constraints. */
export interface Transition {
  /** Identifies the transition among those of its state. */
  readonly key: string;
  readonly call: Call;
  /** An index into `Model.steps`. */
  readonly step: number;
  readonly outcomes: readonly TargetState[];
  /** The number of outcomes that the spec allows, even if they were split. */
  readonly alternatives: number;
}

/** The states that fit everything the program has shown so far. Usually there is one. Compared by identity. */
export type Position = readonly SpecState[];

export interface GraphSettings {
  /** The name of the initial predicate. */
  readonly initialName: string;
  readonly maxTransitions: number;
  /** Makes each outcome a transition of its own. */
  readonly splitsOutcomes: boolean;
  /** The remedies for a model that is too large, in terms of the caller's options. */
  readonly sizeHint: string;
}

/**
 * The transitions of a model, computed on demand. A search's `StateGraph` has no arguments, merges symmetric states,
 * and must be finite. The methods throw CheckerError if the spec cannot be evaluated.
 */
export class TransitionGraph {
  readonly model: BuiltModel;
  readonly values: ValueModel;
  readonly actions: Actions;
  readonly initial: readonly SpecState[];
  readonly initialName: string;
  /** True once a constraint has hidden a transition. */
  wasConstrained = false;
  private readonly settings: GraphSettings;
  private readonly states = new ValueMap<SpecState>();
  private readonly positions = new Map<string, Position>();
  private readonly cache = new Map<SpecState, ReadonlyMap<string, Transition>>();
  private stateCount = 0;
  private cachedCount = 0;

  constructor(model: BuiltModel, values: ValueModel, actions: Actions, settings: GraphSettings) {
    this.model = model;
    this.values = values;
    this.actions = actions;
    this.settings = settings;
    this.initialName = settings.initialName;
    const assumption = model.violatedAssumption();
    if (assumption !== undefined)
      throw unusable(
        `${placeText(placeOf(assumption.span))}: the assumption does not hold. Check the constants.`,
      );
    const initial = this.evaluating(() => values.initialStates().filter((state) => this.isInside(state)));
    this.initial = [...new Set(initial.map((state) => this.stateOf({ values: state, isInside: true })))];
    if (this.initial.every((state) => this.transitionsOf(state).size === 0))
      throw unusable(
        `${model.name} has no ${initial.length === 0 ? 'initial state' : 'step to take'}, so nothing can be tested. Check its constants and constraints.`,
      );
  }

  stateOf({ values, isInside }: TargetState): SpecState {
    const key = TlaTuple.of([isInside, ...values]);
    let state = this.states.get(key);
    if (state === undefined) this.states.set(key, (state = { values, isInside, id: this.stateCount++ }));
    return state;
  }

  positionOf(outcomes: readonly TargetState[]): Position {
    const states = [...new Set(outcomes.map((one) => this.stateOf(one)))].sort((a, b) => a.id - b.id);
    const key = states.map(({ id }) => id).join();
    if (!this.positions.has(key)) this.positions.set(key, states);
    return this.positions.get(key) as Position;
  }

  transitionsOf(state: SpecState): ReadonlyMap<string, Transition> {
    let transitions = this.cache.get(state);
    if (transitions === undefined) {
      // Only walks get this far, and they rarely come back.
      if (this.cachedCount > this.settings.maxTransitions) {
        this.cache.clear();
        this.cachedCount = 0;
      }
      const found = state.isInside ? this.evaluating(() => this.expand(state.values)) : [];
      this.cache.set(state, (transitions = new Map(found.map((one) => [one.key, one]))));
      this.cachedCount += found.length;
    }
    return transitions;
  }

  /** The transitions that are possible in every state of a position. The program could rightly refuse any other. */
  movesAt([first, ...others]: Position): readonly Transition[] {
    return [...this.transitionsOf(first as SpecState).values()].filter(({ key }) =>
      others.every((state) => this.transitionsOf(state).has(key)),
    );
  }

  /** All reachable states, nearest first. Throws CheckerError if there are too many transitions. */
  allStates(): readonly SpecState[] {
    const states = new Set(this.initial);
    let count = 0;
    for (const state of states)
      for (const { outcomes } of this.transitionsOf(state).values()) {
        this.requireRoom((count += 1));
        for (const outcome of outcomes) states.add(this.stateOf(outcome));
      }
    return [...states];
  }

  /** Throws CheckerError if a test would need too many transitions. */
  requireRoom(count: number, cause = ''): void {
    const { maxTransitions, sizeHint } = this.settings;
    if (count > maxTransitions)
      throw unusable(
        `${this.model.name} has more than ${counted(maxTransitions, 'transition')}${cause}.\n${sizeHint}`,
      );
  }

  variablesIn({ values }: TargetState): ReadonlyMap<string, Value> {
    return new Map(this.model.variables.map((name) => [name, this.values.reader(name)(values)]));
  }

  private expand(before: SlotValues): readonly Transition[] {
    const found = new Map<string, { call: Call; step: number; nexts: ValueMap<SlotValues> }>();
    for (const step of this.model.steps.keys()) {
      try {
        this.values.branchesOf(before, step, (branch) => {
          const call = this.actions.callOf(step, branch);
          if (!found.has(call.text)) found.set(call.text, { call, step, nexts: new ValueMap() });
          found.get(call.text)?.nexts.set(TlaTuple.of([...branch.state]), branch.state);
        });
      } catch (error) {
        throw error instanceof StepFailure ? this.failure(error, before) : error;
      }
    }
    return [...found].flatMap(([key, { call, step, nexts }]): readonly Transition[] => {
      const outcomes = [...nexts.values()].map((values) => ({
        values,
        isInside: this.isInside(values, before),
      }));
      const inside = outcomes.filter(({ isInside }) => isInside);
      const whole = { key, call, step, outcomes, alternatives: outcomes.length };
      this.wasConstrained ||= inside.length < outcomes.length;
      if (!this.settings.splitsOutcomes) return inside.length > 0 ? [whole] : [];
      return inside.map((outcome, index) => ({ ...whole, key: `${key} ${index}`, outcomes: [outcome] }));
    });
  }

  private isInside(values: SlotValues, before?: SlotValues): boolean {
    const { model } = this;
    const ofSteps = (from: SlotValues): boolean =>
      model.actionConstraints.every((one) => one.holds(model.stateOf(from), model.stateOf(values)));
    return (
      model.constraints.every((one) => one.holds(model.stateOf(values))) &&
      (before === undefined || ofSteps(before))
    );
  }

  private failure({ step, message }: StepFailure, values: SlotValues): CheckerError {
    const { label, span } = this.model.steps[step] as ModelStep;
    return unusable(
      [
        `${placeText(placeOf(span))}: the spec itself fails in ${label}: ${message}`,
        ...[...this.variablesIn({ values, isInside: true })].map(
          ([name, value]) => `  ${name} = ${toTlaString(value)}`,
        ),
        'Run `mpcal-ts check` to see how it gets to this state.',
      ].join('\n'),
    );
  }

  private evaluating<T>(evaluate: () => T): T {
    try {
      return evaluate();
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      throw unusable(`${this.model.name} cannot be evaluated: ${error.message}`);
    }
  }
}

/** The variables whose value a position leaves open. */
export function openVariables(graph: TransitionGraph, position: Position): readonly string[] {
  return graph.model.variables.filter((name) => {
    const [first, ...others] = position.map(({ values }) => graph.values.reader(name)(values));
    return others.some((value) => !sameValue(value, first as Value));
  });
}

function unusable(message: string): CheckerError {
  return new CheckerError('MODEL_UNUSABLE', message);
}
