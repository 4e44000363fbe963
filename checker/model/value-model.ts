import type { NotedChoice, Span } from '../../compiler/internals.ts';
import type { TlaTuple, Value } from '../../runtime/tla/index.ts';
import { asBoolean } from '../../runtime/tla/index.ts';
import { DID_NOT_RUN } from './branches.ts';
import type { CompiledSafety } from './compiled-spec.ts';
import type { Engine } from './engine.ts';
import { recorderOf } from './engine.ts';
import type { Recorder } from './machine/choice-recorder.ts';
import { lastGuard } from './machine/choice-recorder.ts';
import { OwnSteps } from './machine/own-steps.ts';
import type { Stepping } from './machine/section-runner.ts';
import type { ModelParts } from './model-parts.ts';
import type { ChoiceTaken, Model, SlotValues } from './model.ts';
import { NOBODY, unlessStepFails } from './model.ts';
import { callChoice, notesCall } from './plan/noted-calls.ts';

/** One way to take a step. */
export interface Branch {
  readonly state: SlotValues;
  readonly choices: readonly ChoiceTaken[];
  /** The noted actions that it passes through. See `SpecSettings.notedActions`. Inner calls come first. */
  readonly calls: readonly { readonly name: string; readonly args: readonly Value[] }[];
}

/**
 * Takes the steps of a model on plain values, and reports how. It suits one long behaviour better than rows do:
 * successive states share the parts of large values, and nothing is kept.
 */
export class ValueModel {
  private readonly model: Model;
  private readonly parts: ModelParts;
  private readonly engine: Engine;
  private readonly allowed: readonly boolean[] | undefined;
  private readonly recorder: Recorder;
  private readonly runner: Pick<Stepping, 'successorsOf'>;

  constructor(model: Model, parts: ModelParts, engine: Engine, allowed: readonly boolean[] | undefined) {
    this.model = model;
    this.parts = parts;
    this.engine = engine;
    this.allowed = allowed;
    this.recorder = recorderOf(parts, engine);
    const { program, machine, runner } = this.recorder;
    const { actions } = parts.plan.specification;
    this.runner =
      engine.ownSteps === undefined
        ? runner
        : new OwnSteps(actions, program.transitions, machine, runner.steps.length);
  }

  initialStates(): readonly SlotValues[] {
    const states: SlotValues[] = [];
    this.model.initialStates((state) => states.push(this.model.valuesOf(state).slice()));
    return states;
  }

  /** Throws StepFailure. */
  branchesOf(state: SlotValues, step: number, visit: (branch: Branch) => void): void {
    if (this.allowed?.[step] === false) return;
    const { stepFilters } = this.parts.plan.specification;
    this.runner.successorsOf(state, step, (next, _, branches) => {
      // A program shows only the steps that ran, and those are possible without the waits between them.
      if (branches === DID_NOT_RUN) return;
      if (!stepFilters.every((index) => asBoolean(this.engine.evaluator.evaluate(index, state, next))))
        return;
      const choices: ChoiceTaken[] = [];
      const calls: Branch['calls'][number][] = [];
      for (const { number, value } of this.recorder.machine.noted) {
        const { kind, name, span } = this.recorder.choices[number] as NotedChoice;
        if (name !== callChoice) choices.push({ kind, name, span, value });
        else {
          const [action, ...args] = (value as TlaTuple).toArray();
          calls.push({ name: action as string, args });
        }
      }
      visit({ state: next.slice(), choices, calls });
    });
  }

  /**
   * The arguments of a label: `self`, the variable of each `with`, and the branch of each `either`, from 1. A name that
   * occurs again becomes `x_2`.
   */
  labelArguments(step: number, choices: readonly ChoiceTaken[]): ReadonlyMap<string, Value> {
    const self = this.model.processes[this.model.steps[step]?.process ?? NOBODY]?.self;
    const args = new Map<string, Value>(self === undefined ? [] : [['self', self]]);
    for (const { kind, name = kind, value } of choices) {
      let free = name;
      for (let count = 2; args.has(free); count += 1) free = `${name}_${count}`;
      args.set(free, kind === 'either' && typeof value === 'number' ? value + 1 : value);
    }
    return args;
  }

  /** The names that `labelArguments` may give, without suffixes. */
  labelParameters(): readonly string[] {
    const names = this.recorder.choices.map(({ kind, name = kind }) => name);
    return this.engine.instances === undefined
      ? ['self', ...names.filter((name) => name !== callChoice)]
      : [];
  }

  /** The steps with a branch that passes through a noted action. */
  stepsThrough(action: string): readonly number[] {
    const { transitions, plan } = this.parts;
    const { instances, stepping } = this.engine;
    const has = transitions.map(({ core }) => notesCall(core, action));
    if (instances !== undefined) return instances.flatMap(({ index }, step) => (has[index] ? [step] : []));
    // The successors of an action that contains the algorithm's Next count as steps of the algorithm.
    const ofAlgorithm = [...stepping.steps.keys()];
    const steps = plan.specification.actions.flatMap(({ index, isOfAlgorithm }, number) =>
      has[index] ? [...(isOfAlgorithm ? ofAlgorithm : []), ofAlgorithm.length + number] : [],
    );
    return [...new Set(steps)];
  }

  /** The elements of constant ranges that a step of an action stands for: `ann` for `Approve(ann)`. */
  elementsOf(step: number): readonly Value[] {
    return this.engine.instances?.[step]?.ranges.flat() ?? [];
  }

  /** The false guard of the branch of an action that gets furthest. */
  falseGuard(state: SlotValues, step: number, isWanted?: (guard: Span) => boolean): Span | undefined {
    if (this.engine.instances === undefined) return undefined;
    return unlessStepFails(undefined, () => lastGuard(this.recorder, state, [step], isWanted));
  }

  /** Returns a function that reads one of `Model.variables`. */
  reader(name: string): (state: SlotValues) => Value {
    const variable = this.parts.layout.variables.find((each) => each.name === name);
    if (variable === undefined) throw new Error(`model: there is no variable ${name}`);
    return (state) => this.engine.machine.variableIn(state, variable);
  }

  /** Compiles a state function. Throws ExpressionProblem. */
  expression(text: string): (state: SlotValues) => Value {
    const evaluate = this.parts.spec.expression(text, this.parts);
    return (state) => evaluate(state, state);
  }

  /** See `CompiledSpec.safety`. */
  safety(text: string): CompiledSafety {
    return this.parts.spec.safety(text, this.parts);
  }
}
