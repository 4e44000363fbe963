/** Connects the layers of a model: the generated code on its machine, rows, and packed code. */
import { isSlotBeside } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { firstInitialState } from './first-initial-state.ts';
import type { Recorder } from './machine/choice-recorder.ts';
import { CrashSteps } from './machine/crash-steps.ts';
import { Evaluator } from './machine/evaluator.ts';
import type { Machine, MachineSpec } from './machine/machine.ts';
import { OwnSteps } from './machine/own-steps.ts';
import type { Stepping } from './machine/section-runner.ts';
import { sizeOf } from './machine/section-runner.ts';
import type { StepOracle } from './machine/step-oracle.ts';
import type { TransitionInstance } from './machine/transition-instances.ts';
import { instancesOf } from './machine/transition-instances.ts';
import { TransitionRunner } from './machine/transition-runner.ts';
import type { ModelParts } from './model-parts.ts';
import type { SlotValues } from './model.ts';
import { once } from './once.ts';
import { PackedCompiler } from './packed/index.ts';
import type { StepSet } from './rows/index.ts';
import {
  NamedSteps,
  ObservedMachine,
  ObservedSections,
  ObservedTransitions,
  ProfiledFormula,
  ProfiledRunner,
  RememberedFormulas,
  RowFormula,
  RowLayout,
  RowRunner,
  splitKeys,
} from './rows/index.ts';
import type { StepObservation } from './rows/remembered-steps.ts';
import { Heap } from './words/heap.ts';

/** The generated code, which works on values. */
interface ValueEngine {
  readonly machine: Machine;
  /** Evaluates the names that pcal.trans defines. */
  readonly oracle: () => StepOracle;
  readonly evaluator: Evaluator;
  readonly stepping: Stepping;
  /** The steps of a specification without an algorithm. */
  readonly instances: readonly TransitionInstance[] | undefined;
  /** The actions of a specification that goes beyond the steps of its algorithm. */
  readonly ownSteps: OwnSteps | undefined;
}

interface RowEngine {
  readonly rows: RowLayout;
  readonly runner: RowRunner;
  namedSteps(): NamedSteps;
  stepsNamed(name: string, self: Value | undefined): StepSet;
  formula(index: number, bound: readonly Value[]): RowFormula;
  /** For trying steps while others are under way. It is made on first use, and prints nothing. */
  readonly trialObserver: StepObservation['observer'];
}

export type Engine = ValueEngine & RowEngine;

/** May throw TlaEvaluationError. */
export function engineOf(parts: ModelParts): Engine {
  const { spec, program, layout } = parts;
  const { transitions, actions } = parts.plan.specification;
  const oracle = spec.newOracle(parts);
  const machine = spec.newMachine(parts, oracle);
  const evaluator = new Evaluator(machine, program);
  const instances = layout.pc === undefined ? instancesOf(transitions, evaluator) : undefined;
  const stepping = newStepping(parts, machine, instances);
  const ownSteps =
    actions.length > 0
      ? new OwnSteps(actions, program.transitions, machine, stepping.steps.length)
      : undefined;
  const onValues = { machine, oracle, evaluator, stepping, instances, ownSteps };
  return { ...onValues, ...rowEngineOf(parts, onValues) };
}

function rowEngineOf(
  parts: ModelParts,
  { machine, oracle, evaluator, stepping, instances, ownSteps }: ValueEngine,
): RowEngine {
  const { layout, sections, purity, profiler } = parts;
  const { places, procSet } = parts.population;
  const { constants, runtime } = parts.spec;
  const { packs = true, remembers = true, splits = true, heap } = parts.tuning;
  const first = (): SlotValues | undefined => firstInitialState(parts, machine, stepping);
  const keys = splits ? splitKeys(layout, sections, parts.transitions, places, first) : new Map();
  const rows = new RowLayout(sizeOf(layout, places), keys, new Heap(heap));
  const whole = ownSteps?.beside(stepping, rows.slotCount) ?? stepping;
  const stepsNamed = (name: string, self: Value | undefined): StepSet => {
    const named = new Set(oracle().stepsNamed(name, self));
    return { allowed: whole.steps.map((_, step) => named.has(step)), mayIdle: oracle().mayIdle(name) };
  };
  const namedSteps = once((): NamedSteps => {
    const runner = runnerOf(parts.spec.newRunner(parts, parts.spec.newMachine(parts)));
    const slots = [...new Array<unknown>(rows.slotCount).keys()].filter(
      (slot) => !isSlotBeside(layout, slot),
    );
    return new NamedSteps(rows, runner, parts.spec.context, slots);
  });
  const packed = packs
    ? new PackedCompiler(parts, machine, rows, stepping.steps, instances, { steps: namedSteps, stepsNamed })
    : undefined;
  const observedMachine = (spec: MachineSpec = parts.spec): ObservedMachine => {
    const observed = new ObservedMachine(spec, oracle, rows);
    observed.populate(places, procSet);
    observed.memo = machine.memo;
    observed.onTouch = machine.onTouch;
    observed.onMapped = machine.onMapped;
    return observed;
  };
  const labels = sections.map(({ section }) => section.label);
  const isPure = (step: number): boolean =>
    remembers && step < stepping.steps.length && purity.ofStep(instances?.[step]?.index);
  const observerOf = (spec?: MachineSpec): StepObservation['observer'] =>
    once(() => {
      const observed = observedMachine(spec);
      const runner =
        instances === undefined
          ? new ObservedSections(observed, parts.observedProgram(), layout, sections, places, parts.waiting)
          : new ObservedTransitions(observed, parts.observedProgram(), instances);
      return { machine: observed, runner };
    });
  const runnerOf = (onValues: Stepping, profiler?: ModelParts['profiler']): RowRunner => {
    const observer = observerOf();
    const ofRunner = [rows, onValues, packed, { profiler, isPure, observer }, labels] as const;
    return profiler ? new ProfiledRunner(profiler, ...ofRunner) : new RowRunner(...ofRunner);
  };
  const formulas = new RememberedFormulas(rows, evaluator, {
    profiler,
    isPure: (index) => remembers && purity.ofExpression(index),
    observer: once(() => {
      const observed = observedMachine();
      return { machine: observed, evaluator: new Evaluator(observed, parts.observedProgram()) };
    }),
  });
  return {
    rows,
    runner: runnerOf(whole, profiler),
    namedSteps,
    stepsNamed,
    formula: (index, bound) => {
      const ofFormula = [rows.heap, packed, formulas, formulas.add(index, bound)] as const;
      return profiler ? new ProfiledFormula(profiler, index, ...ofFormula) : new RowFormula(...ofFormula);
    },
    trialObserver: observerOf({ layout, constants, runtime: { ...runtime, printValue: () => undefined } }),
  };
}

/** The crashes of a model that has `first` other steps. Throws RestartProblem. */
export function crashStepsOf(parts: ModelParts, first: number): CrashSteps | undefined {
  const { spec, layout, program, population, restarts, placement } = parts;
  if (restarts === undefined || placement === undefined) return undefined;
  const machine = spec.newMachine(parts);
  const runner = spec.newRunner(parts, machine);
  const tools = { layout, places: population.places, program, placement, machine, runner };
  return new CrashSteps(restarts, tools, first);
}

/** Takes the steps with code that notes its choices, as a counterexample and the fairness of choices need. */
export function recorderOf(parts: ModelParts, { instances }: Engine): Recorder {
  const { program, choices, guards } = parts.recordingProgram();
  const machine = parts.spec.newMachine({ ...parts, program });
  const runner = newStepping({ ...parts, program }, machine, instances);
  return { machine, program, runner, choices, guards, layout: parts.layout };
}

/** The two front ends meet here: the sections of an algorithm, or the actions of a plain specification. */
function newStepping(parts: ModelParts, machine: Machine, instances: ValueEngine['instances']): Stepping {
  if (instances === undefined) return parts.spec.newRunner(parts, machine);
  const { program, plan, layout } = parts;
  return new TransitionRunner(machine, program, instances, plan.specification.initial, layout.sharedSize);
}
