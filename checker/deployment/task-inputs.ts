/**
 * Follows the inputs of tasks through `migrate`.
 *
 * If a release counts cents instead of euros, `[amount |-> 5]` becomes `[amount |-> 500]`. The effects that the model
 * has recorded must change with it, or a repeated call would look like another request under the same key. And a call of
 * `Retry` holds a copy of the input, which `migrate` must convert along with the variables that it was made from.
 *
 * Both need the new form of an input. We get it by migrating the state before the step that made the input, and running
 * the new spec from there. A wrong `migrate` could vouch for its own result in this way, so the verdict names a form
 * that the new spec never gives by itself.
 */
import type { FittingState } from '../../runtime/kernel/durable-state/migration.ts';
import {
  defaultInitValue,
  exceptPath,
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
import { causeOfForm, changeOfCopy, changesBetween, contradicts } from './input-fields.ts';
import type { NewForms } from './input-fields.ts';
import { OwnInputs } from './own-inputs.ts';
import { DeploymentProblem, fieldsOf } from './processes.ts';
import type { Process, Task } from './processes.ts';
import type { Departure, DeploymentStep, Resumed } from './step.ts';
import { isSame, placeOf, retryIn, textsOf, usesBetween } from './task-uses.ts';
import type { Use } from './task-uses.ts';

/** New steps before a call may loop. If the call is not found within this many states, the verdict says so. */
const mostStatesAhead = 200;

export class TaskInputs {
  private readonly step: DeploymentStep;
  private readonly own: OwnInputs;
  /** By `keyOf` an earlier input of a task. */
  private readonly conversions = new Map<string, Value>();
  /** By `keyOf` an earlier input of `Retry`. */
  private readonly expectations = new Map<string, readonly NewForms[]>();
  private readonly studied = new Set<string>();
  /** By claim, its first example. */
  private readonly assumed = new Map<string, string>();

  constructor(step: DeploymentStep) {
    this.step = step;
    this.own = new OwnInputs(step.later);
  }

  get hasTasks(): boolean {
    return this.step.pairs.some(([from]) => from.isDurable && from.hasTasks);
  }

  /** The sentences for the verdict, on the inputs that may or may not be right. */
  get caveats(): readonly string[] {
    return [...this.assumed].map(([claim, example]) => `It assumes that ${claim}: ${example}`);
  }

  /** Learns from the step with this number, which leads the earlier model from `before` to `after`. */
  *study(before: Departure, number: number, after: () => Departure): Work<void> {
    const { earlier, later, pairs, environment } = this.step;
    const taken = earlier.model.steps[number] as ModelStep;
    const [from, to] = pairs.find(([each]) => each.number === taken.process) ?? [];
    if (from === undefined || to === undefined || !from.isDurable || !from.hasTasks) return;
    if (taken.fault !== undefined) return;
    const next = after();
    for (const use of usesBetween(from, before.values, next.values)) {
      const slot = environment.slotAfter(use.task.slot);
      if (slot === undefined) continue;
      const place = placeOf({ ...use.task, slot });
      const tasks = [...to.tasksIn(later.initial[0] as SlotValues)];
      const [name, task] = tasks.find(([, each]) => placeOf(each) === place) ?? [];
      if (name === undefined || task === undefined) continue;
      const key = keyOf(task, use.input);
      const situation = `${use.kind} ${key} ${textOf(from.framesIn(before.values))}`;
      if (this.studied.has(situation)) continue;
      const forms = this.newForms(before, next, from, to, { ...use, task });
      if (forms === undefined) continue;
      this.studied.add(situation);
      if (use.kind === 'call') this.expect(key, forms);
      else yield* this.adopt(name, task, use, forms);
    }
  }

  /** Gives the recorded inputs in a state of the new model their new form. */
  convert(state: Value[]): void {
    if (this.conversions.size === 0) return;
    this.changeTasks(state, (task, fields) => {
      const converted = (record: Record<string, Value>): Record<string, Value> => {
        const { input } = record;
        const form = input === undefined ? undefined : this.conversions.get(keyOf(task, input));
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
    if (this.step.isRollback) return;
    for (const [from, to] of this.step.pairs) {
      const fitting = resumed.get(to);
      if (fitting !== undefined) this.judgeRetry(to, from.framesIn(values), fitting);
    }
  }

  private judgeRetry(process: Process, frames: Frames, { state, isMigrated }: FittingState): void {
    const call = retryIn(state);
    if (call === undefined) return;
    const name = call.references['work'] ?? '';
    const input = call.variables['input'] as Value;
    const stored = retryIn(frames)?.variables['input'];
    const isKept = stored !== undefined && isSame(input, stored);
    const task = process.tasksIn(this.step.later.initial[0] as SlotValues).get(name);
    const all = task && stored !== undefined ? this.expectations.get(keyOf(task, stored)) : undefined;
    const hasInput = `has the input ${toTlaString(input)}`;
    if (all === undefined || stored === undefined) {
      this.assume(
        name,
        isKept,
        `a call of Retry ${hasInput}, and no call of the new spec was found to compare it with`,
      );
      return;
    }
    const expected = all.flatMap(({ inputs }) => inputs);
    if (expected.some((each) => isSame(each, input))) {
      // The model may have taken the value from a request, or by way of a variable that migrate has forgotten too.
      const change = isKept ? changeOfCopy(input, changesBetween(frames, state)) : undefined;
      if (change !== undefined)
        this.assume(
          name,
          isKept,
          `a call of Retry ${hasInput}, although migrate changes ${change.path} from ${change.from} to ${change.to}`,
        );
      return;
    }
    const difference = `${hasInput}, where the new spec would pass ${toTlaString(expected[0] as Value)}`;
    if (isMigrated && contradicts(input, stored, all))
      throw new WrongMigration(
        process,
        `After migrate, its call of Retry for ${name} ${difference}.\nConvert that input in stored.calls and the variables alike.`,
      );
    this.assume(name, isKept, `a call of Retry ${difference}`);
  }

  private assume(name: string, isKept: boolean, example: string): void {
    const claim = isKept
      ? `the task ${name} takes old inputs`
      : `migrate converts the inputs of the task ${name} correctly`;
    if (!this.assumed.has(claim)) this.assumed.set(claim, example);
  }

  private expect(key: string, forms: NewForms): void {
    const textOfForms = ({ inputs, withoutMigrate, changes }: NewForms): string =>
      JSON.stringify([textsOf(inputs), textsOf(withoutMigrate), changes]);
    const known = this.expectations.get(key) ?? [];
    if (!known.map(textOfForms).includes(textOfForms(forms))) this.expectations.set(key, [...known, forms]);
  }

  /** `task` is the one of the new model, and `use` is of the earlier one. */
  private *adopt(name: string, task: Task, use: Use, forms: NewForms): Work<void> {
    const { inputs } = forms;
    for (const form of inputs) {
      if (yield* this.own.has(task.slot, form)) continue;
      const isKept = isSame(form, use.input);
      const fate = isKept ? 'stays' : `becomes ${toTlaString(form)}`;
      this.assume(
        name,
        isKept,
        `the input ${toTlaString(use.input)} ${fate}, which the new spec never gives by itself`,
      );
    }
    const [form] = inputs as [Value];
    const key = keyOf(task, use.input);
    if (inputs.length > 1 || isSame(form, use.input) || this.conversions.has(key)) return;
    const cause = causeOfForm(form, use.input, forms);
    if (cause === 'spec') return;
    const change = `the input ${toTlaString(use.input)} becomes ${toTlaString(form)}`;
    if (keyIn(use.input, use.task) !== keyIn(form, task)) {
      this.assume(name, false, `${change}, and under its new key it can take effect a second time`);
      return;
    }
    this.conversions.set(key, form);
    if (cause === 'both') this.assume(name, false, `${change}, partly by migrate and partly by the new spec`);
  }

  /** Undefined if the new spec makes no such use. `use` has the task of the new model. */
  private newForms(
    before: Departure,
    after: Departure,
    from: Process,
    to: Process,
    use: Use,
  ): NewForms | undefined {
    const { step } = this;
    const ends = otherLabelsOf(from, from.labelIn(before.values));
    try {
      const resumed = step.resumed(before);
      const inputs = this.nextInputs(step.converted(before, resumed), to, use, ends);
      if (inputs.length === 0) return undefined;
      const storedAfter = from.framesIn(after.values);
      const migratedAfter = step.resumed(after).get(to)?.state ?? storedAfter;
      const changes = changesBetween(storedAfter, migratedAfter);
      const fitting = resumed.get(to);
      if (fitting?.isMigrated !== true) return { inputs, withoutMigrate: inputs, changes };
      const stored = from.framesIn(before.values);
      const variables = { ...stored.variables };
      // A migrate may give a new price only to those who have not yet been charged. That says nothing about the others.
      for (const [name, value] of Object.entries(stored.variables))
        if (hasValue(storedAfter, name, value) && hasValue(migratedAfter, name, value))
          variables[name] = fitting.state.variables[name] ?? value;
      const asStored = new Map(resumed).set(to, withValuesOf({ ...stored, variables }, fitting));
      return {
        inputs,
        withoutMigrate: this.nextInputs(step.converted(before, asStored), to, use, ends),
        changes,
      };
    } catch (thrown) {
      // The deployment from this state reports it.
      if (!(thrown instanceof DeploymentProblem)) failureOf(thrown);
      return undefined;
    }
  }

  /**
   * The distinct inputs of the process's next use like this one. A release may have put new steps before it. The search
   * ends at the labels in `ends`, since a use beyond them is another one.
   */
  private nextInputs(
    start: Value[],
    process: Process,
    { kind, task }: Use,
    ends: ReadonlySet<string>,
  ): readonly Value[] {
    const { later } = this.step;
    // The recorded effects would refuse the very input that we look for.
    this.changeTasks(start, (_, fields) =>
      fields['effects'] === undefined ? fields : { ...fields, effects: makeTupleFrom([]) },
    );
    const inputs = new Map<string, Value>();
    const reached = new Map<string, SlotValues>([['start', start]]);
    for (const values of reached.values())
      for (const next of process.successorsIn(values)) {
        const use = usesBetween(process, values, next).find(
          (each) => each.kind === kind && placeOf(each.task) === placeOf(task),
        );
        if (use !== undefined) inputs.set(toTlaString(use.input), use.input);
        else if (!ends.has(process.labelIn(next)) && reached.size < mostStatesAhead)
          reached.set(later.keyOf(later.model.stateOf(next)), next);
      }
    return [...inputs.values()];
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

/** The labels of the process's archetype, except this one. */
function otherLabelsOf({ declaration }: Process, own: string): ReadonlySet<string> {
  return new Set(declaration.body.sections.map(({ label }) => label).filter((label) => label !== own));
}

function hasValue({ variables }: Frames, name: string, value: Value): boolean {
  const own = variables[name];
  return own !== undefined && isSame(own, value);
}

/** The migrated state at its new labels, but with the values that were stored. */
function withValuesOf(stored: Frames, fitting: FittingState): FittingState {
  const restored = (own: Frames['variables'], earlier: Frames['variables'] = {}): Frames['variables'] => {
    // If a variable has gone, a new one may hold its converted value.
    const mayBeRenamed = Object.keys(earlier).some((name) => !(name in own));
    return Object.fromEntries(
      Object.entries(own).map(([name, value]) => [
        name,
        earlier[name] ?? (mayBeRenamed ? defaultInitValue : value),
      ]),
    );
  };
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

function keyOf(task: Task, input: Value): string {
  return `${placeOf(task)} ${toTlaString(input)}`;
}

function textOf({ label, variables, calls }: Frames): string {
  return [{ label, variables }, ...calls]
    .map((frame) => `${frame.label} ${textsOf(Object.values(frame.variables))}`)
    .join();
}
