/** The deployment as one step: all nodes of the earlier spec crash, and those of the new spec start from their disks. */
import { fittingState, isTooNew } from '../../runtime/kernel/durable-state/migration.ts';
import type { FittingState, Resumer } from '../../runtime/kernel/durable-state/migration.ts';
import { reasonOf } from '../../runtime/kernel/errors.ts';
import { StoredStateError } from '../../runtime/kernel/index.ts';
import type { StoredState } from '../../runtime/kernel/index.ts';
import { makeRecordFromObject, makeTupleFrom, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/index.ts';
import { optionSpan } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { CrashSteps } from '../model/machine/crash-steps.ts';
import { Environment } from './environment.ts';
import { Refusal } from './failures.ts';
import { confirmRenaming } from './lost-effects.ts';
import { DeploymentProblem } from './processes.ts';
import type { Process } from './processes.ts';
import { migrationAsInRun, typesAsInRun, typesDigestOf } from './program-ids.ts';
import { launchedIn } from './release.ts';
import type { Release, StoredSites } from './release.ts';
import { writtenIn } from './stored-copies.ts';
import type { Written } from './stored-copies.ts';
import { storedAfterDeployment } from './stored-parameters.ts';
import type { StoredParameters } from './stored-parameters.ts';
import { misfitOf } from './stored-types.ts';
import { TaskInputs } from './task-inputs.ts';

/** A state of a model, with the parts of its past that decide what is stored. */
export interface Departure {
  readonly values: SlotValues;
  /** The initial state of its spec from which it derives. */
  readonly first: SlotValues;
  readonly sites: StoredSites;
  readonly written: Written;
  readonly parameters: StoredParameters;
}

/** The state from which each process of the new model resumes. */
export type Resumed = ReadonlyMap<Process, FittingState>;

export interface StepOptions {
  /** Replaces the version of the earlier release. */
  readonly fromVersion?: number | undefined;
  /** The step leads back to an older program. That has no `migrate` for newer states, and its model may lack some ids. */
  readonly isRollback?: boolean;
}

export class DeploymentStep {
  readonly earlier: Release;
  readonly later: Release;
  readonly fromVersion: number;
  readonly isRollback: boolean;
  /** The processes that have the same id in both models. */
  readonly pairs: readonly (readonly [from: Process, to: Process])[];
  readonly environment: Environment;
  readonly inputs: TaskInputs;
  /** By the text of each stored state so far, the state from which its process resumes. */
  readonly fitted = new Map<string, FittingState>();
  /** By the name of a variable, the first stored value that its new type does not allow. */
  readonly misfits = new Map<string, string>();
  private readonly resumers = new Map<Process, Resumer>();
  /** The digest of the earlier release's types. */
  private readonly storedTypes: string | undefined;

  /** Throws DeploymentProblem. */
  constructor(earlier: Release, later: Release, { fromVersion, isRollback = false }: StepOptions = {}) {
    this.earlier = earlier;
    this.later = later;
    this.fromVersion = fromVersion ?? earlier.version;
    this.isRollback = isRollback;
    this.pairs = earlier.processes.flatMap((from) => {
      const to = later.processes.find(({ self }) => sameValue(self, from.self));
      if (!isRollback) requireSuccessor(from, to);
      return to === undefined ? [] : [[from, to] as const];
    });
    this.environment = new Environment(earlier, later, this.pairs);
    this.inputs = new TaskInputs(this);
    const version = isRollback ? this.fromVersion : later.version;
    const typesOfRun = typesAsInRun(earlier, later);
    this.storedTypes = typesOfRun && typesDigestOf(earlier);
    for (const [from, to] of this.pairs.filter(([each]) => each.isDurable))
      this.resumers.set(to, {
        ...to.resumer(later.initial[0] as SlotValues, { version, isInstance: later.isInstance(to) }),
        ...typesOfRun,
        isLaunched: launchedIn(later.model).includes(to.declaration.body.name),
        migratedState: later.migrate && migrationAsInRun(earlier, later, [from, to]),
      });
  }

  /** Throws DeploymentProblem unless something is stored, and `single` names durable archetypes. */
  requireStorage(single: readonly string[] = []): void {
    const { processes, copies } = this.earlier;
    const durable = this.pairs.flat().flatMap((each) => (each.isDurable ? each.declaration.body.name : []));
    const stray = single.find((name) => !durable.includes(name));
    if (stray !== undefined)
      throw new DeploymentProblem(
        optionSpan('--single', stray),
        `${stray} is not a durable archetype.`,
        suggestion(stray, new Set(durable)),
      );
    const hasDisk =
      copies.some(({ model }) => model === 'Replicated') ||
      processes.some(({ node }) => node && node.stored.length + node.partlyDurable.length > 0);
    if (durable.length > 0 || (hasDisk && this.later.migrate === undefined)) return;
    const { span, body } = (processes.find(({ node }) => node) as Process).declaration;
    throw new DeploymentProblem(
      span,
      'No archetype is durable, so the new spec would resume nothing.',
      `Name those that are stored in the file of --settings, or as in --durable ${body.name}.`,
    );
  }

  /** Throws Refusal. */
  resumed(departure: Departure): Resumed {
    return new Map(
      this.pairs.flatMap(([from, to]) =>
        departure.sites[from.number] === undefined
          ? []
          : [[to, this.fitting(this.storedBy(from, departure), to)]],
      ),
    );
  }

  /** The states of the new model after the deployment. Throws TlaEvaluationError, StepFailure and DeploymentProblem. */
  successorsOf(departure: Departure, resumed: Resumed): readonly Departure[] {
    const { environment, earlier, later } = this;
    const { states, left } = (earlier.model.crashes as CrashSteps).stopped(departure.values);
    const resuming = [...resumed.keys()].map(({ number }) => number);
    const sites = later.firstSites.map((fresh, number) => {
      const calls = resumed.get(later.processes[number] as Process)?.state.calls;
      return calls?.map((call) => call.sites ?? []) ?? fresh;
    });
    return environment.startsAfter(departure.first).flatMap((first) =>
      states.flatMap((stopped) => {
        const crashed = { ...departure, values: stopped };
        const next = this.converted(crashed, resumed, first);
        const found = environment.load(next, crashed, first);
        environment.forget(next, first);
        this.noteMisfits(found, next, first);
        const started = (later.model.crashes as CrashSteps).deployed(next, left, resuming);
        return started.map((values) => ({
          values,
          first,
          sites,
          parameters: storedAfterDeployment(later, resumed),
          written: writtenIn(later.copies, found, first, () => values),
        }));
      }),
    );
  }

  /** The state in the terms of the new model, without a crash. */
  converted(
    { values, first }: Departure,
    resumed: Resumed,
    fresh = this.environment.startsAfter(first)[0] as SlotValues,
  ): Value[] {
    const next = this.environment.carried(values, first, fresh);
    for (const [from, to] of this.pairs) {
      const state = resumed.get(to)?.state;
      const lacking = to.setFrames(next, state ?? from.framesIn(values));
      if (state !== undefined) to.setTasks(next, state.tasks);
      if (state !== undefined && resumed.get(to)?.isMigrated === true)
        confirmRenaming(this, [from, to], from.tasksUnderWay(values), state.tasks);
      // Any other process is about to start again.
      if (lacking !== undefined && (state !== undefined || to.node === undefined))
        throw new DeploymentProblem(
          to.declaration.span,
          `${to.name} goes on through the deployment, but the new spec lacks ${lacking}.`,
          'Give the processes of the environment the same labels and procedures in both specs.',
        );
    }
    this.inputs.convert(next);
    return next;
  }

  private noteMisfits(found: Written, values: SlotValues, first: SlotValues): void {
    for (const [number, copy] of this.later.copies.entries()) {
      const { name } = copy.binding.variable;
      if (found[number] !== true || this.misfits.has(name)) continue;
      const misfit = misfitOf(copy, this.later, values, first);
      if (misfit !== undefined) this.misfits.set(name, misfit);
    }
  }

  private storedBy(process: Process, { values, sites, parameters }: Departure): StoredState<Value> {
    const { label, variables, calls } = process.framesIn(values);
    const fromHost = this.earlier.hostParameters
      .filter((each) => each.process === process && !parameters.includes(each.slot))
      .map(({ name }) => name);
    return {
      version: this.fromVersion,
      archetype: process.declaration.body.name,
      self: process.self,
      label,
      variables: Object.fromEntries(Object.entries(variables).filter(([name]) => !fromHost.includes(name))),
      calls: calls.map((call, level) => ({ ...call, sites: sites[process.number]?.[level] ?? [] })),
      tasks: process.tasksUnderWay(values),
    };
  }

  private fitting(state: StoredState<Value>, process: Process): FittingState {
    const value = valueOf(state, this.storedTypes);
    const key = toTlaString(value);
    const known = this.fitted.get(key);
    if (known !== undefined) return known;
    const resumer = this.resumers.get(process) as Resumer;
    // A node never resumes a finished instance. Only the properties read its variables.
    const isFinished = resumer.isInstance && state.label === 'Done' && state.calls.length === 0;
    const migrate = this.isRollback ? undefined : this.later.migrate;
    let fitting: FittingState;
    try {
      fitting = fittingState(value, resumer, migrate);
      if (isFinished) fitting = { ...fitting, state: { ...fitting.state, label: 'Done', calls: [] } };
    } catch (error) {
      if (!(error instanceof StoredStateError)) throw error;
      if (!isFinished) throw refusalOf(process, error, isTooNew(state, resumer), this);
      fitting = { state, isMigrated: false, doubts: [] };
    }
    this.fitted.set(key, fitting);
    return fitting;
  }
}

/** The runtime's error speaks of a disk that it has left alone, and a check has none. */
function refusalOf(
  process: Process,
  error: StoredStateError,
  isNewer: boolean,
  { isRollback, fromVersion, later: { migrate } }: DeploymentStep,
): Refusal {
  const refusal = (source: string, ...remedy: readonly string[]): Refusal => {
    const heading = `${process.declaration.body.name} cannot resume from ${source}:`;
    return new Refusal(process, heading, error.differences, remedy);
  };
  if (isRollback) return refusal('its stored state');
  if (isNewer)
    return refusal(
      'its stored state',
      `Run the newer program, or give this one a version above ${fromVersion} and migrate.`,
    );
  if (migrate === undefined) return refusal('its stored state', 'Convert it with the option migrate.');
  if ('cause' in error) return refusal('its stored state', `migrate failed: ${reasonOf(error.cause)}`);
  return refusal('the state that migrate returned');
}

function requireSuccessor({ name, isDurable, declaration }: Process, to: Process | undefined): void {
  if (isDurable === (to?.isDurable ?? false)) return;
  if (to === undefined)
    throw new DeploymentProblem(
      declaration.span,
      `${name} stores its state, but the new spec has no process with that id.`,
      'Give both specs the same ids. --from-config names the configuration of the earlier one.',
    );
  throw new DeploymentProblem(
    to.declaration.span,
    `${to.name} runs ${to.declaration.body.name} instead of ${declaration.body.name}, and only one of them is durable.`,
    'Name both with --durable, or give the new process another id.',
  );
}

/** The inverse of `storedStateOf`. */
function valueOf(
  { variables, calls, tasks, ...state }: StoredState<Value>,
  types: string | undefined,
): Value {
  const frames = calls.map(({ sites = [], ...call }) =>
    makeRecordFromObject({
      ...call,
      variables: makeRecordFromObject(call.variables),
      references: makeRecordFromObject(call.references),
      sites: makeTupleFrom([...sites]),
    }),
  );
  const lists = { calls: makeTupleFrom(frames), tasks: makeTupleFrom([...tasks]) };
  return makeRecordFromObject({
    ...state,
    variables: makeRecordFromObject(variables),
    ...lists,
    ...(types !== undefined && { types }),
  });
}
