/**
 * Follows the inputs of tasks through `migrate`.
 *
 * If a release counts cents instead of euros, `[amount |-> 5]` becomes `[amount |-> 500]`. The effects that the model
 * has recorded must change with it, or a repeated call would look like another request under the same key. And a call of
 * `Retry` holds a copy of the input, which `migrate` must convert along with the variables that it was made from.
 *
 * Both need the new form of an input. We get it by migrating the state before the step that made the input, and taking
 * that step in the new spec. The form counts only if the new spec also gives it by itself, so that a wrong `migrate`
 * cannot vouch for its own result.
 */
import type { FittingState } from '../../runtime/kernel/durable-state/migration.ts';
import type { StoredCall } from '../../runtime/kernel/index.ts';
import {
  defaultInitValue,
  domain,
  elements,
  exceptPath,
  fieldOf,
  isRecord,
  makeRecordFromObject,
  makeTupleFrom,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { TlaRecord, TlaTuple, Value } from '../../runtime/tla/index.ts';
import type { Work } from '../liveness/index.ts';
import type { ModelStep } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Frames } from '../model/machine/frames.ts';
import { WrongMigration, failureOf } from './failures.ts';
import { OwnInputs } from './own-inputs.ts';
import { DeploymentProblem, fieldsOf, inputOf } from './processes.ts';
import type { Process, Task } from './processes.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';

/** An input that a step gives to a task, or to a call of `Retry` for that task. */
interface Use {
  readonly kind: 'task' | 'call';
  readonly task: Task;
  readonly input: Value;
}

/** The inputs that the new spec gives in the place of an earlier one. */
interface NewForms {
  readonly inputs: readonly Value[];
  /** True if it would give others from the state before `migrate`. */
  readonly isByMigrate: boolean;
}

export class TaskInputs {
  /** One sentence for each task whose converted input the new spec does not confirm. */
  readonly unconfirmed = new Map<string, string>();
  /** One sentence for each task whose `Retry` keeps an input that the new spec would not pass. */
  readonly kept = new Map<string, string>();
  private readonly step: DeploymentStep;
  private readonly own: OwnInputs;
  /** By `keyOf` an earlier input of a task. */
  private readonly conversions = new Map<string, Value>();
  /** By `keyOf` an earlier input of `Retry`. */
  private readonly expectations = new Map<string, NewForms>();
  private readonly studied = new Set<string>();

  constructor(step: DeploymentStep) {
    this.step = step;
    this.own = new OwnInputs(step.later);
  }

  get hasTasks(): boolean {
    return this.step.pairs.some(([from]) => from.isDurable && from.hasTasks);
  }

  /** Learns from the step with this number, which leads the earlier model from `before` to `after`. */
  *study(before: Departure, number: number, after: () => SlotValues): Work<void> {
    const { earlier, pairs, environment } = this.step;
    const taken = earlier.model.steps[number] as ModelStep;
    const [from, to] = pairs.find(([each]) => each.number === taken.process) ?? [];
    if (from === undefined || to === undefined || !from.isDurable || !from.hasTasks) return;
    if (taken.fault !== undefined) return;
    for (const use of usesBetween(from, before.values, after())) {
      const slot = environment.slotAfter(use.task.slot);
      if (slot === undefined) continue;
      const key = keyOf(slot, use.task.indices, use.input);
      const situation = `${use.kind} ${key} ${textOf(from.framesIn(before.values))}`;
      if (this.studied.has(situation)) continue;
      const forms = this.newForms(before, from, to, { ...use, task: { ...use.task, slot } });
      if (forms === undefined) continue;
      this.studied.add(situation);
      if (use.kind === 'call') yield* this.expect(key, slot, use, forms);
      else if (forms.isByMigrate) yield* this.adopt(key, to, slot, use, forms);
    }
  }

  /** Gives the recorded inputs in a state of the new model their new form. */
  convert(state: Value[]): void {
    if (this.conversions.size === 0) return;
    this.changeTasks(state, ({ slot, indices }, fields) => {
      const converted = (record: Record<string, Value>): Record<string, Value> => {
        const { input } = record;
        const form = input === undefined ? undefined : this.conversions.get(keyOf(slot, indices, input));
        return form === undefined ? record : { ...record, input: form };
      };
      if (fields['effects'] === undefined) return converted(fields);
      const effects = [...(fields['effects'] as TlaTuple)].map((effect) =>
        makeRecordFromObject(converted(fieldsOf(effect as TlaRecord))),
      );
      return { ...converted(fields), effects: makeTupleFrom(effects) };
    });
  }

  /** Throws WrongMigration if a call of `Retry` resumes with an input that contradicts the state around it. */
  requireConverted({ values }: Departure, resumed: Resumed): void {
    if (this.expectations.size === 0) return;
    for (const [from, to] of this.step.pairs) {
      const fitting = resumed.get(to);
      const before = retryIn(from.framesIn(values))?.variables['input'];
      const call = fitting && retryIn(fitting.state);
      const name = call?.references['work'] ?? '';
      const task = to.bindings.find((binding) => binding.name === name);
      if (fitting === undefined || before === undefined || call === undefined || task === undefined) continue;
      const forms = this.expectations.get(keyOf(task.slot, [], before));
      const input = call.variables['input'] as Value;
      if (forms === undefined || forms.inputs.some((each) => isSame(each, input))) continue;
      const [expected] = forms.inputs as [Value];
      const difference = `has the input ${toTlaString(input)}, where the new spec would pass ${toTlaString(expected)}`;
      // After a new price, for example, a repeated call must keep the old one.
      const mayBeMeant =
        isSame(input, before) &&
        !forms.isByMigrate &&
        (!fitting.isMigrated || hasSameFields(input, expected));
      if (!mayBeMeant)
        throw new WrongMigration(
          to,
          `After migrate, its call of Retry for ${name} ${difference}.\nConvert that input in stored.calls along with the variables.`,
        );
      if (!this.kept.has(name))
        this.kept.set(
          name,
          `It assumes that the task ${name} takes old inputs: a call of Retry ${difference}`,
        );
    }
  }

  private *expect(key: string, slot: number, { input }: Use, forms: NewForms): Work<void> {
    for (const form of forms.inputs) if (!isSame(form, input) && !(yield* this.own.has(slot, form))) return;
    const known = this.expectations.get(key);
    this.expectations.set(key, {
      inputs: [...(known?.inputs ?? []), ...forms.inputs],
      isByMigrate: forms.isByMigrate || known?.isByMigrate === true,
    });
  }

  private *adopt(key: string, to: Process, slot: number, use: Use, { inputs }: NewForms): Work<void> {
    const [form] = inputs as [Value];
    if (inputs.length > 1 || isSame(form, use.input) || this.conversions.has(key)) return;
    const [name, task] =
      [...to.tasksIn(this.step.later.initial[0] as SlotValues)].find(([, each]) => each.slot === slot) ?? [];
    // Under another key, the provider sees another request.
    if (name === undefined || task === undefined || keyIn(use.input, use.task) !== keyIn(form, task)) return;
    if (yield* this.own.has(slot, form)) this.conversions.set(key, form);
    else if (!this.unconfirmed.has(name))
      this.unconfirmed.set(
        name,
        `migrate turns the input ${toTlaString(use.input)} of the task ${name} into ${toTlaString(form)}, which the new spec never gives by itself. If that is right, let its model start with such values too`,
      );
  }

  /** Undefined if the new spec makes no such use in its next step. `use` has the task's slot in the new model. */
  private newForms(departure: Departure, from: Process, to: Process, use: Use): NewForms | undefined {
    const { step } = this;
    try {
      const resumed = step.resumed(departure);
      const inputs = this.inputsAfter(step.converted(departure, resumed), to, use);
      const fitting = resumed.get(to);
      if (inputs.length === 0) return undefined;
      if (fitting?.isMigrated !== true) return { inputs, isByMigrate: false };
      const asStored = new Map(resumed).set(to, withValuesOf(from.framesIn(departure.values), fitting));
      const others = this.inputsAfter(step.converted(departure, asStored), to, use);
      return { inputs, isByMigrate: textsOf(inputs) !== textsOf(others) };
    } catch (thrown) {
      // The deployment from this state reports it.
      if (!(thrown instanceof DeploymentProblem)) failureOf(thrown);
      return undefined;
    }
  }

  /** The distinct inputs of the uses like this one that the process can make in one step. */
  private inputsAfter(values: Value[], process: Process, { kind, task }: Use): readonly Value[] {
    // The recorded effects would refuse the very input that we look for.
    this.changeTasks(values, (_, fields) =>
      fields['effects'] === undefined ? fields : { ...fields, effects: makeTupleFrom([]) },
    );
    const inputs = process
      .successorsIn(values)
      .flatMap((next) => usesBetween(process, values, next))
      .filter((use) => use.kind === kind && use.task.slot === task.slot)
      .filter((use) => textsOf(use.task.indices) === textsOf(task.indices))
      .map(({ input }) => [toTlaString(input), input] as const);
    return [...new Map(inputs).values()];
  }

  /** Changes each task of the new model once, even if processes share it. */
  private changeTasks(
    state: Value[],
    change: (task: Task, fields: Record<string, Value>) => Record<string, Value>,
  ): void {
    const tasks = this.step.later.processes.flatMap((process) => [...process.tasksIn(state).values()]);
    for (const task of tasks) {
      const { slot, indices, value } = task;
      const changed = makeRecordFromObject(change(task, fieldsOf(value as TlaRecord)));
      state[slot] = indices.length === 0 ? changed : exceptPath(state[slot] as Value, indices, () => changed);
    }
  }
}

/** The uses that one step of the process has made. */
function usesBetween(process: Process, before: SlotValues, after: SlotValues): readonly Use[] {
  const earlier = process.tasksIn(before);
  const tasks = process.tasksIn(after);
  const uses: Use[] = [];
  for (const [name, task] of tasks) {
    const input = inputOf(task.value);
    const previous = inputOf(earlier.get(name)?.value);
    if (input !== undefined && (previous === undefined || !isSame(previous, input)))
      uses.push({ kind: 'task', task, input });
  }
  const call = retryIn(process.framesIn(after));
  const task = tasks.get(call?.references['work'] ?? '');
  if (call?.label === 'retryStart' && task !== undefined)
    uses.push({ kind: 'call', task, input: call.variables['input'] as Value });
  return uses;
}

/** `Retry` calls nothing, so it can only be the innermost call. */
function retryIn({ calls }: Frames): StoredCall<Value> | undefined {
  const call = calls.at(-1);
  return call?.procedure === 'Retry' && 'input' in call.variables ? call : undefined;
}

/** The migrated state at its new labels, but with the values that were stored. A new variable has none. */
function withValuesOf(stored: Frames, fitting: FittingState): FittingState {
  const restored = (own: Frames['variables'], earlier: Frames['variables'] = {}): Frames['variables'] =>
    Object.fromEntries(Object.keys(own).map((name) => [name, earlier[name] ?? defaultInitValue]));
  const { state } = fitting;
  const calls = state.calls.map((call, level) => ({
    ...call,
    variables: restored(call.variables, stored.calls[level]?.variables),
  }));
  return { ...fitting, state: { ...state, variables: restored(state.variables, stored.variables), calls } };
}

/** The text of the input's field that `NewTaskWithKey` names, if any. */
function keyIn(input: Value, { value }: Task): string | undefined {
  const field = (value as TlaRecord).get('key');
  const key = field !== undefined && isRecord(input) ? input.get(field) : undefined;
  return key === undefined ? undefined : toTlaString(key);
}

function hasSameFields(one: Value, other: Value): boolean {
  if (!isRecord(one) || !isRecord(other)) return typeof one === typeof other;
  const fields = elements(domain(one));
  return (
    isSame(domain(one), domain(other)) &&
    fields.every((field) => hasSameFields(fieldOf(one, field as string), fieldOf(other, field as string)))
  );
}

/** Unlike `sameValue`, it takes values that TLA+ cannot compare. */
function isSame(one: Value, other: Value): boolean {
  return toTlaString(one) === toTlaString(other);
}

function keyOf(slot: number, indices: readonly Value[], input: Value): string {
  return `${slot} ${textsOf(indices)} ${toTlaString(input)}`;
}

function textsOf(values: readonly Value[]): string {
  return values.map((value) => toTlaString(value)).join();
}

function textOf({ label, variables, calls }: Frames): string {
  return [{ label, variables }, ...calls]
    .map((frame) => `${frame.label} ${textsOf(Object.values(frame.variables))}`)
    .join();
}
