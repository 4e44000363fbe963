/** The processes of a model as a program sees them: the state that each stores, and the spec that it must fit. */
import { callSitesOf, errorAt, slotOf } from '../../compiler/internals.ts';
import type {
  Diagnostic,
  LoweredArchetype,
  ModelDeclaration,
  ModelVariable,
  Span,
  Step,
} from '../../compiler/internals.ts';
import type { Resumer } from '../../runtime/kernel/durable-state/migration.ts';
import { ReturnPoints } from '../../runtime/kernel/durable-state/return-points.ts';
import type { MappedParameter } from '../../runtime/kernel/durable-state/unread-tasks.ts';
import {
  applyFunction,
  domain,
  elements,
  exceptPath,
  fieldOf,
  makeRecordFromObject,
  sameValue,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { TlaRecord, Value } from '../../runtime/tla/index.ts';
import type { ExecutableModel } from '../model/executable-model.ts';
import { unlessStepFails } from '../model/index.ts';
import type { ModelStep } from '../model/index.ts';
import type { ProcessPlace, SlotValues } from '../model/internals.ts';
import { framesIn, setFrames, variablesOf, writtenLabel } from '../model/machine/frames.ts';
import type { Frames } from '../model/machine/frames.ts';
import type { Node } from '../model/machine/nodes.ts';
import { programParameters } from '../model/plan/program-plan.ts';
import { stepName } from '../trace/index.ts';

/** The two specs cannot be checked together. */
export class DeploymentProblem extends Error {
  readonly diagnostic: Diagnostic;

  constructor(span: Span, message: string, hint: string) {
    super(message);
    this.diagnostic = errorAt('MP110', span, message, { hint });
  }
}

/** The variable behind a `ref` parameter. */
export interface Binding {
  readonly name: string;
  readonly variable: ModelVariable;
  readonly slot: number;
  readonly arity: number;
  readonly macro: string | undefined;
}

/** The sites of each call on a stack. A model's state lacks them, so they follow from the steps that lead to it. */
export type Sites = readonly (readonly string[])[];

export interface Task {
  /** The reference parameter through which the process uses it. */
  readonly parameter: string;
  readonly slot: number;
  readonly indices: readonly Value[];
  readonly value: Value;
}

export class Process {
  readonly number: number;
  readonly self: Value;
  /** `TheOrder("a")` */
  readonly name: string;
  readonly declaration: ModelDeclaration;
  /** Undefined for a process of the environment. */
  readonly node: Node | undefined;
  readonly isDurable: boolean;
  readonly bindings: readonly Binding[];
  private readonly model: ExecutableModel;
  private readonly place: ProcessPlace;
  private readonly returnPoints: ReturnPoints;

  constructor(model: ExecutableModel, number: number) {
    const { layout, population } = model.parts;
    this.model = model;
    this.number = number;
    this.place = population.places[number] as ProcessPlace;
    this.self = this.place.self as Value;
    this.declaration = layout.declarations[this.place.declaration] as ModelDeclaration;
    const { name, body, instance } = this.declaration;
    this.name = stepName({ process: name, self: this.self });
    this.node = model.crashes?.allNodes.find(({ processes }) => processes.includes(number));
    this.isDurable = this.node?.resuming.includes(number) === true;
    this.bindings = body.params.flatMap((parameter, position) => {
      const argument = instance?.args[position];
      const variable = layout.bySymbol.get(argument?.kind === 'variable' ? argument.variable : parameter);
      if (!parameter.ref || variable === undefined) return [];
      const slot = slotOf(variable, this.place.base);
      const macro = instance?.mappings[position];
      return { name: parameter.name, arity: parameter.arity, variable, slot, macro };
    });
    this.returnPoints = new ReturnPoints(
      [...callSitesOf([body], layout.procedures)].map(([name, callers]) => ({ name, callers })),
    );
  }

  get hasTasks(): boolean {
    return this.bindings.some(({ macro }) => macro === 'Task');
  }

  get valueParameters(): readonly { readonly name: string; readonly slot: number }[] {
    const { bySymbol } = this.model.parts.layout;
    return this.declaration.body.params
      .filter(({ ref }) => !ref)
      .map((symbol) => ({
        name: symbol.name,
        slot: slotOf(bySymbol.get(symbol) as ModelVariable, this.place.base),
      }));
  }

  labelIn(state: SlotValues): string {
    return state[this.model.engine.stepping.pcSlots[this.number] as number] as string;
  }

  /** The statements of its next step. None if it has finished. */
  nextStatementsIn(state: SlotValues): readonly Step[] {
    const label = this.labelIn(state);
    return [this.declaration.body, ...this.model.parts.layout.procedures]
      .flatMap(({ sections }) => sections)
      .flatMap((section) => (section.label === label ? section.body : []));
  }

  /** The archetype's parameter for which a `ref` parameter of its next step stands. Undefined if that is unknown. */
  parameterBehind(name: string, state: SlotValues): string | undefined {
    const calls = framesIn(state, this.model.parts.layout, this.place)?.calls;
    return calls?.length === 0 ? name : calls?.at(-1)?.references[name];
  }

  framesIn(state: SlotValues): Frames {
    const frames = framesIn(state, this.model.parts.layout, this.place);
    if (frames !== undefined) return frames;
    throw new DeploymentProblem(
      this.declaration.span,
      `${this.name} passes a variable of a procedure by reference in a tail call, and a model cannot store that.`,
      'Put a label before the return.',
    );
  }

  /** See `setFrames`. Locals that the process lacks are left out, and its others keep their values. */
  setFrames(state: Value[], frames: Frames): string | undefined {
    const { layout } = this.model.parts;
    const own = variablesOf(layout, this.declaration.body);
    const variables = Object.fromEntries(Object.entries(frames.variables).filter(([name]) => own.has(name)));
    return setFrames(state, layout, this.place, { ...frames, variables });
  }

  /** The sites after a step of this process has led to `state`. */
  sitesAfter(sites: Sites, step: ModelStep, state: SlotValues): Sites {
    const { layout } = this.model.parts;
    const { label, calls } = this.framesIn(state);
    const top = calls.at(-1);
    if (top === undefined || calls.length < sites.length) return sites.slice(0, calls.length);
    const section = `${step.owner}.${writtenLabel(layout, step.owner, step.label)}`;
    if (calls.length > sites.length)
      return [...sites, this.returnPoints.sitesOf(section, top.procedure, calls.at(-2)?.label ?? label)];
    const entry = layout.procedures.find(({ name }) => name === top.procedure)?.sections[0]?.label;
    return this.labelIn(state) === entry
      ? sites.with(-1, this.returnPoints.sitesOf(section, top.procedure, undefined, sites.at(-1)))
      : sites;
  }

  /** The states after its next step. A step that fails has none. */
  successorsIn(values: SlotValues): readonly SlotValues[] {
    const { model } = this;
    const state = model.stateOf(values);
    const found: SlotValues[] = [];
    for (const [number, step] of model.steps.entries())
      if (step.process === this.number && step.fault === undefined)
        unlessStepFails(undefined, () =>
          model.successorsOf(state, number, (next) => found.push(model.valuesOf(next))),
        );
    return found;
  }

  tasksUnderWay(state: SlotValues): readonly string[] {
    return [...this.tasksIn(state)].flatMap(([name, { value }]) => (isIdle(value) ? [] : name));
  }

  /** The number of its successors that the status of a task rules out, whether that is idle or under way. */
  stepsBlockedBy(task: string, values: SlotValues): number {
    const underWay = this.tasksUnderWay(values);
    const changed: Value[] = values.slice();
    this.setTasks(
      changed,
      underWay.includes(task) ? underWay.filter((name) => name !== task) : [...underWay, task],
    );
    return Math.max(0, this.successorsIn(changed).length - this.successorsIn(values).length);
  }

  /** Afterwards, just these of its tasks are under way. A crash has already interrupted those that were. */
  setTasks(state: Value[], names: readonly string[]): void {
    for (const [name, { slot, indices, value }] of this.tasksIn(state)) {
      if (isIdle(value) !== names.includes(name)) continue;
      const { input: _, ...fields } = fieldsOf(value as TlaRecord);
      const task = makeRecordFromObject({ ...fields, status: isIdle(value) ? 'interrupted' : 'idle' });
      state[slot] = indices.length === 0 ? task : exceptPath(state[slot] as Value, indices, () => task);
    }
  }

  /** The runtime's view of this process. It has the tasks of the state `initial`. */
  resumer(initial: SlotValues, { version, isInstance }: Pick<Resumer, 'version' | 'isInstance'>): Resumer {
    const { layout, program } = this.model.parts;
    const { body } = this.declaration;
    const routineOf = (routine: LoweredArchetype): Resumer['routines']['main'] => ({
      name: routine.name,
      valueParameters: routine.params.flatMap(({ ref, name }) => (ref ? [] : name)),
      references: routine.params.flatMap(({ ref, name }) => (ref ? name : [])),
      variables: [...variablesOf(layout, routine).keys()],
    });
    const tasks = this.tasksIn(initial);
    return {
      version,
      isInstance,
      self: this.self,
      returnPoints: this.returnPoints,
      routines: { main: routineOf(body), procedures: layout.procedures.map(routineOf) },
      sections: [body, ...layout.procedures].flatMap(({ name, sections }) =>
        sections.map(({ label, written = label }) => ({ name: `${name}.${written}` })),
      ),
      resources: new Map(this.bindings.map((binding) => [binding.name, binding])),
      schemas: program.typeSets ? this.model.engine.machine.typeChecks(program.typeSets).schemas : {},
      // A model tests each assignment, so its values fit the types that have not changed.
      types: undefined,
      tasks: { named: (name) => tasks.get(name) },
      mappings: () => this.mappings(),
    };
  }

  /** The mappings of its archetype, as the compiler would write them into a module. */
  mappings(): readonly MappedParameter[] {
    const { spec, lowered } = this.model;
    return programParameters(spec.bound.spec, spec.layout, lowered.settings)
      .filter(({ instance }) => instance.archetype === this.declaration.body.name)
      .map(({ parameter, mapping }) => ({ parameter: parameter.name, mapping }));
  }

  /** The tasks that it may use, by the names under which a program stores them. */
  tasksIn(state: SlotValues): ReadonlyMap<string, Task> {
    const tasks = new Map<string, Task>();
    for (const { name, slot, arity } of this.bindings.filter(({ macro }) => macro === 'Task')) {
      const crash = this.node?.modelled.find((each) => each.slot === slot);
      const visit = (value: Value, indices: readonly Value[]): void => {
        if (indices.length < arity)
          return elements(domain(value)).forEach((key) =>
            visit(applyFunction(value, key), [...indices, key]),
          );
        const users = crash === undefined || arity === 0 ? [] : elements(crash.crashAt(indices).users);
        if (users.length === 0 || users.some((id) => sameValue(id, this.self)))
          tasks.set(taskName(name, indices), { parameter: name, slot, indices, value });
      };
      visit(state[slot] as Value, []);
    }
    return tasks;
  }
}

/** The name under which a program stores a task, such as `pay["a1"]`. */
export function taskName(parameter: string, indices: readonly Value[]): string {
  return parameter + indices.map((index) => `[${toTlaString(index)}]`).join('');
}

function isIdle(task: Value): boolean {
  return fieldOf(task, 'status') === 'idle';
}

/** Undefined if the task is not under way. */
export function inputOf(task: Value | undefined): Value | undefined {
  return (task as TlaRecord | undefined)?.get('input');
}

export function fieldsOf(record: TlaRecord): Record<string, Value> {
  return Object.fromEntries(
    Array.from({ length: record.size }, (_, at) => [record.keyAt(at) as string, record.valueAt(at)]),
  );
}
