/** The deployment as one step: all nodes of the earlier spec crash, and those of the new spec start from their disks. */
import { fittingState } from '../../runtime/kernel/durable-state/migration.ts';
import type { FittingState, Resumer } from '../../runtime/kernel/durable-state/migration.ts';
import { StoredStateError } from '../../runtime/kernel/index.ts';
import type { DurableStateOptions, StoredState } from '../../runtime/kernel/index.ts';
import { makeRecordFromObject, makeTupleFrom, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/index.ts';
import type { ExecutableModel } from '../model/executable-model.ts';
import { optionSpan } from '../model/index.ts';
import type { BuiltModel, ModelStep } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { CrashSteps } from '../model/machine/crash-steps.ts';
import { Environment } from './environment.ts';
import type { Side } from './environment.ts';
import { DeploymentProblem, Process } from './processes.ts';
import type { Sites } from './processes.ts';

/** `version` and `migrate` are those that the host passes to the new program. */
export interface DeploymentOptions extends DurableStateOptions {
  /** The `version` of the earlier program. Default: one less than `version`, but at least 1. */
  readonly fromVersion?: number | undefined;
  /** The durable archetypes that do not run as instances. Their value parameters come from the new program. */
  readonly single?: readonly string[] | undefined;
}

export interface Deployment extends DeploymentOptions {
  readonly earlier: BuiltModel;
  /** The configuration file that gives both specs their constants, if one does. */
  readonly sharedConfig?: string | undefined;
  /** The modules that have one name and text in both specs. The earlier one may have found a new file. */
  readonly sharedModules?: readonly string[];
}

/** A state of the earlier model, with the parts of its past that decide what is stored. */
export interface Departure {
  readonly values: SlotValues;
  /** The initial state of its behaviour. */
  readonly first: SlotValues;
  /** By process. Undefined if it has stored nothing. */
  readonly sites: readonly (Sites | undefined)[];
}

/** The new program would not resume a process. */
export class Refusal extends Error {
  readonly process: Process;

  constructor(process: Process, cause: StoredStateError) {
    super(cause.message.replace(/Nothing was changed\.\s*/, '').trimEnd(), { cause });
    this.process = process;
  }
}

export class DeploymentStep {
  readonly earlier: Side;
  readonly later: Side;
  /** The processes that have the same id in both models. */
  readonly pairs: readonly (readonly [from: Process, to: Process])[];
  readonly environment: Environment;
  readonly versions: readonly [from: number, to: number];
  /** By the text of each stored state so far, the state from which its process resumes. */
  readonly fitted = new Map<string, FittingState>();
  readonly options: Deployment;
  private readonly resumers = new Map<Process, Resumer>();

  /** Both models must have an initial state. Throws DeploymentProblem. */
  constructor(model: BuiltModel, options: Deployment) {
    const { version = 1, fromVersion = Math.max(1, version - 1) } = options;
    this.options = options;
    this.versions = [fromVersion, version];
    this.earlier = sideOf(options.earlier as ExecutableModel);
    this.later = sideOf(model as ExecutableModel);
    this.pairs = this.earlier.processes.flatMap((from) => {
      const to = this.later.processes.find(({ self }) => sameValue(self, from.self));
      requireSuccessor(from, to);
      return to === undefined ? [] : [[from, to] as const];
    });
    this.requireStorage();
    this.environment = new Environment(this.earlier, this.later, this.pairs);
    for (const [, to] of this.pairs.filter(([from]) => from.isDurable))
      this.resumers.set(
        to,
        to.resumer(this.later.initial[0] as SlotValues, { version, isInstance: this.isInstance(to) }),
      );
  }

  private requireStorage(): void {
    const { processes } = this.earlier;
    const durable = this.pairs.flat().flatMap((each) => (each.isDurable ? each.declaration.body.name : []));
    const stray = this.options.single?.find((name) => !durable.includes(name));
    if (stray !== undefined)
      throw new DeploymentProblem(
        optionSpan('--single', stray),
        `${stray} is not a durable archetype.`,
        suggestion(stray, new Set(durable)),
      );
    const hasDisk = processes.some(({ node }) => node && node.stored.length + node.partlyDurable.length > 0);
    if (durable.length > 0 || (hasDisk && this.options.migrate === undefined)) return;
    const { span, body } = (processes.find(({ node }) => node) as Process).declaration;
    throw new DeploymentProblem(
      span,
      'No archetype is durable, so the new spec would resume nothing.',
      `Name those that are stored, as in --durable ${body.name}.`,
    );
  }

  isInstance(process: Process): boolean {
    const pair = this.pairs.find((each) => each.includes(process)) ?? [];
    return pair.every(({ declaration }) => this.options.single?.includes(declaration.body.name) !== true);
  }

  /** An instance is stored at its start, and any other archetype at its first commit. */
  get firstSites(): Departure['sites'] {
    return this.earlier.processes.map((each) => (each.isDurable && this.isInstance(each) ? [] : undefined));
  }

  sitesAfter(sites: Departure['sites'], step: ModelStep, values: () => SlotValues): Departure['sites'] {
    const process = this.earlier.processes[step.process];
    if (process?.isDurable !== true || step.fault !== undefined) return sites;
    return sites.with(step.process, process.sitesAfter(sites[step.process] ?? [], step, values()));
  }

  /** The state from which each process of the new model resumes. Throws Refusal. */
  resumed(departure: Departure): ReadonlyMap<Process, FittingState> {
    return new Map(
      this.pairs.flatMap(([from, to]) =>
        departure.sites[from.number] === undefined
          ? []
          : [[to, this.fitting(this.storedBy(from, departure), to)]],
      ),
    );
  }

  /** The states of the new model after the deployment. Throws TlaEvaluationError, StepFailure and DeploymentProblem. */
  successorsOf(departure: Departure, resumed: ReadonlyMap<Process, FittingState>): readonly SlotValues[] {
    const { environment } = this;
    const { states, left } = (this.earlier.model.crashes as CrashSteps).stopped(departure.values);
    const resuming = [...resumed.keys()].map(({ number }) => number);
    return environment.startsAfter(departure.first).flatMap((fresh) =>
      states.flatMap((values) => {
        const next = this.converted({ ...departure, values }, resumed, fresh);
        environment.forget(next, fresh);
        return (this.later.model.crashes as CrashSteps).deployed(next, left, resuming);
      }),
    );
  }

  /** The state in the terms of the new model, without a crash. */
  converted(
    { values, first }: Departure,
    resumed: ReadonlyMap<Process, FittingState>,
    fresh = this.environment.startsAfter(first)[0] as SlotValues,
  ): Value[] {
    const next = this.environment.carried(values, first, fresh);
    for (const [from, to] of this.pairs) {
      const state = resumed.get(to)?.state;
      const lacking = to.setFrames(next, state ?? from.framesIn(values));
      if (state !== undefined) to.setTasks(next, state.tasks);
      if (state !== undefined && resumed.get(to)?.isMigrated === true)
        this.environment.confirmRenaming(from, to, from.tasksUnderWay(values), state.tasks);
      // Any other process is about to start again.
      if (lacking !== undefined && (state !== undefined || to.node === undefined))
        throw new DeploymentProblem(
          to.declaration.span,
          `${to.name} goes on through the deployment, but the new spec lacks ${lacking}.`,
          'Give the processes of the environment the same labels and procedures in both specs.',
        );
    }
    return next;
  }

  private storedBy(process: Process, { values, first, sites }: Departure): StoredState<Value> {
    const { label, variables, calls } = process.framesIn(values);
    const { name: archetype, params } = process.declaration.body;
    const isFromHost = (name: string, value: Value): boolean =>
      params.some((each) => each.name === name) &&
      !this.isInstance(process) &&
      sameValue(value, process.framesIn(first).variables[name] as Value);
    return {
      ...{ version: this.versions[0], archetype, self: process.self, label },
      variables: Object.fromEntries(Object.entries(variables).filter((entry) => !isFromHost(...entry))),
      calls: calls.map((call, level) => ({ ...call, sites: sites[process.number]?.[level] ?? [] })),
      tasks: process.tasksUnderWay(values),
    };
  }

  private fitting(state: StoredState<Value>, process: Process): FittingState {
    const value = valueOf(state);
    const [key, resumer] = [toTlaString(value), this.resumers.get(process) as Resumer];
    let fitting = this.fitted.get(key);
    // A node never resumes a finished instance. Only the properties read its variables.
    const isFinished = resumer.isInstance && state.label === 'Done' && state.calls.length === 0;
    try {
      fitting ??= fittingState(value, resumer, this.options.migrate);
      if (isFinished) fitting = { ...fitting, state: { ...fitting.state, label: 'Done', calls: [] } };
    } catch (error) {
      if (!(error instanceof StoredStateError)) throw error;
      if (!isFinished) throw new Refusal(process, error);
      fitting = { state, isMigrated: false, doubts: [] };
    }
    this.fitted.set(key, fitting);
    return fitting;
  }
}

function sideOf(model: ExecutableModel): Side {
  const initial: SlotValues[] = [];
  model.initialStates((state) => initial.push(model.valuesOf(state)));
  return { model, initial, processes: model.processes.map((_, number) => new Process(model, number)) };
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
function valueOf({ variables, calls, tasks, ...state }: StoredState<Value>): Value {
  const frames = calls.map(({ sites = [], ...call }) =>
    makeRecordFromObject({
      ...call,
      variables: makeRecordFromObject(call.variables),
      references: makeRecordFromObject(call.references),
      sites: makeTupleFrom([...sites]),
    }),
  );
  const lists = { calls: makeTupleFrom(frames), tasks: makeTupleFrom([...tasks]) };
  return makeRecordFromObject({ ...state, variables: makeRecordFromObject(variables), ...lists });
}
