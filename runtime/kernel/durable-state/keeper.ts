/**
 * Lets an archetype continue after a restart where it left off.
 *
 * That needs its label, its variables and its call stack on disk, and they must agree with its durable resources. So
 * after the resources of each section have committed, the keeper writes that state as one TLA+ record into a durable
 * variable:
 *
 *     [version |-> 1, archetype |-> "AOrder", self |-> 7, label |-> "paid", variables |-> [...], calls |-> <<>>, ...]
 *
 * The variable joins the same batch as the section's other changes, so the keeper needs no storage code of its own.
 *
 * The record uses the spec's names and no indices of generated code, so it can outlive a change of the spec.
 * migration.ts decides whether it still fits. Names cannot show that the meaning of a label has changed: see
 * other-spec.ts.
 */
import { emptyTuple, except, recordMaker, sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { referencesIn, Routines, valuesIn } from '../evaluation/activations.ts';
import type { Activation, Routine } from '../evaluation/activations.ts';
import type { CarriedWaits } from '../evaluation/starvation-guard.ts';
import type { Inspection } from '../dry-runs/inspection.ts';
import { DONE } from '../archetype.ts';
import type { ArchetypeInterface, Frame, MPCalArchetype, MPCalJumpTable } from '../archetype.ts';
import { shortName } from '../setup/binding.ts';
import { ContextConfigError, reasonOf, StoredStateError } from '../errors.ts';
import { resourceBehind } from '../recording/named-resource.ts';
import type { Attempt, CommitScope, Resource } from '../resource.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import { unreported } from '../scheduling/unreported.ts';
import { FrameVariable } from '../contract/variable-resource.ts';
import { digestOfTypes, fittingState } from './migration.ts';
import type { DurableStateOptions, Resumer } from './migration.ts';
import { lackingLocalsOf, lackingTableWarning } from './missing-keys.ts';
import type { LackingTable } from './missing-keys.ts';
import { isOfOtherSpec, otherSpecWarning } from './other-spec.ts';
import { ownerOf, ReturnPoints } from './return-points.ts';
import { requireEncoding } from './storable.ts';
import { StoredStack } from './stored-stack.ts';
import { specOf } from './stored-state.ts';
import type { StoredCall, StoredState } from './stored-state.ts';
import { taskIndexDoubts } from './task-indices.ts';
import { Tasks } from './tasks.ts';
import type { MappedParameter } from './unread-tasks.ts';

/** The place of one archetype's state in a store. */
export interface StateHome extends DurableStateOptions {
  /** A durable variable. It holds FALSE until a state is stored. */
  readonly variable: Resource & { readonly value: Value };
  /** See `Resumer`. */
  readonly isLaunched?: boolean;
  /**
   * True if `variable` may be written although its context has ended: the store is open, and nobody has opened the same
   * place since. Default: never.
   */
  readonly isStillHome?: () => boolean;
  /**
   * Set for one of a node's instances. Its value parameters and initial values are stored at its start. A value without
   * a stored form fails its section, and not the store that it shares with the others.
   */
  readonly instance?: {
    /** The name that the host gave to `node.instances`. */
    readonly name: string;
    /** The id of the node whose own storage has the instances. Undefined if several nodes share the storage. */
    readonly owner?: string | undefined;
    /** Undefined in its first stay in memory. */
    readonly waits?: CarriedWaits | undefined;
    /** The turns of its fair branches, in the form of stored-turns.ts. */
    readonly storedTurns: Value | undefined;
    /** Called at each commit, before the state is saved. */
    noteTurns(turns: Value | undefined): void;
    /** Called when the instance's section has parked on these resources. */
    onParked(resources: readonly Resource[]): void;
    /** See `Attempt.noteSetting`. */
    onSetting(): void;
    /** Wraps the constant operators, so that the node notices when a section calls one. */
    watching(operators: ArchetypeInterface['constantOperators']): ArchetypeInterface['constantOperators'];
  };
}

interface Bindings {
  readonly refParams: ReadonlyMap<string, Resource>;
  /** The archetype's frame, with the host's value parameters. */
  readonly frame: Frame;
  /** The context, unless the state is only examined. */
  readonly scope?: CommitScope & Attempt;
}

/** A variable whose value has no stored form. `label` is the step or the routine to blame. */
interface EncodingProblem {
  readonly label: string;
  readonly problem: Error;
}

/** Creates the reference to a variable of a frame. `owner` names its archetype or procedure. */
type ReferenceMaker = (frame: Frame, field: string, owner: string) => Resource;

const stateFields = ['version', 'archetype', 'self', 'label', 'variables', 'calls', 'tasks', 'spec'];
/** The makers of a state's record, prepared for each set of fields: without and with `types`, then likewise `stamp`. */
const stateRecords = [stateFields, [...stateFields, 'types']].map(
  (fields) => [recordMaker(fields), recordMaker([...fields, 'stamp'])] as const,
);

/** The keeper writes and commits its variable itself, so the write must not touch it for the context's attempt. */
const noAttempt: Attempt = { self: false, touch: () => undefined };

/** Describes a process of a compiled module for `fittingState`. */
export function resumerOf(
  archetype: MPCalArchetype,
  iface: ArchetypeInterface,
  resources: ReadonlyMap<string, Resource>,
  { version, isInstance }: Pick<Resumer, 'version' | 'isInstance'>,
): Resumer & { readonly routines: Routines; readonly tasks: Tasks } {
  return {
    routines: Routines.of(archetype),
    sections: archetype.jumpTable,
    returnPoints: ReturnPoints.of(archetype),
    resources,
    self: iface.self,
    version,
    schemas: archetype.schemas?.(iface) ?? {},
    types: digestOfTypes(archetype.module, iface.constants),
    tasks: new Tasks(resources, iface.self),
    mappings: () => mappingsOf(archetype),
    isInstance,
  };
}

function mappingsOf({ name, module }: MPCalArchetype): readonly MappedParameter[] {
  return (module.system?.().processes ?? [])
    .filter(({ archetype }) => archetype === name)
    .flatMap(({ mappings }) => Object.entries(mappings))
    .map(([parameter, mapping]) => ({ parameter, mapping }));
}

/** Adds an archetype's label, variables and call stack to each section's durable changes, and restores them. */
export class StateKeeper {
  readonly variable: StateHome['variable'];
  readonly instance: StateHome['instance'];
  private readonly isStillHome: StateHome['isStillHome'];
  private readonly routines: Routines;
  private readonly sections: MPCalJumpTable;
  private readonly self: Value;
  private readonly version: number;
  /** See `digestOfTypes`. */
  private readonly types: string | undefined;
  /** The digest of the spec. Empty for a module without one. */
  private readonly spec: string;
  readonly tasks: Tasks;
  /** True if `migrate` or `abandonPosition` has made the state from which the archetype resumes. */
  isMigrated: boolean;
  /** True if another spec has stored that state under the same version. */
  readonly isOfOtherSpec: boolean;
  /** True if that state must be replaced at once, since the archetype may wait until a later deployment. */
  savesAtOnce: boolean;
  /** See `FittingState`. */
  readonly doubts: readonly string[];
  readonly downgrade: string | undefined;
  /** The stored variables that lack keys of their initial values. */
  private readonly lackingTables: readonly LackingTable[];
  private readonly returnPoints: ReturnPoints;
  /** Set by a context that records an instance. See `stampOf`. */
  stamp: string | undefined = undefined;
  /** The state to resume from. Undefined if there is none, and once `resume` has used it. */
  private stored: StoredState<Value> | undefined;
  /** The value parameters that still have the host's value. They are not stored, so the host may change them. */
  private readonly unchanged: Map<string, Value>;
  /** The variables of the archetype that are stored: all but those in `unchanged`. */
  private variableNames: readonly string[] = [];
  /** The values that were last saved, in the order of `variableNames`. */
  private lastValues: readonly Value[] = [];
  /** In the same order, the label that last changed each variable. It serves only for error messages. */
  private readonly changedAt: (string | undefined)[] = [];
  /** By the name of a variable, the last value that was found to have a stored form. */
  private readonly storable = new Map<string, Value>();
  /** Makes a record with the fields `variableNames`. */
  private variablesRecord!: Routines['variablesRecord'];
  /** The calls as last saved. Undefined if there were none. */
  private stack: StoredStack | undefined = undefined;
  /** The label, the tasks and the archetype's variables as last saved. Undefined if a procedure was running. */
  private saved:
    { readonly label: number; readonly tasks: Value; readonly values: readonly Value[] } | undefined;

  /** Reads the stored state, and migrates it if necessary. Throws a StoredStateError if it does not fit. */
  constructor(home: StateHome, archetype: MPCalArchetype, iface: ArchetypeInterface, bindings: Bindings) {
    const { variable, version = 1, migrate, instance, isLaunched } = home;
    const { value } = variable;
    const isInstance = instance !== undefined;
    this.instance = instance;
    this.isStillHome = home.isStillHome;
    const resumer = resumerOf(archetype, iface, bindings.refParams, { version, isInstance });
    const { routines } = resumer;
    this.variable = variable;
    this.routines = routines;
    this.sections = archetype.jumpTable;
    this.self = iface.self;
    this.version = version;
    this.tasks = resumer.tasks;
    const { scope } = bindings;
    this.tasks.owner = scope && { scope, onTakenByOther: (names) => this.saveTasks(names, scope) };
    this.types = resumer.types;
    this.spec = archetype.module.digest ?? '';
    this.returnPoints = resumer.returnPoints;
    const fitting = value === false ? undefined : fittingState(value, { ...resumer, isLaunched }, migrate);
    this.stored = fitting?.state;
    this.isMigrated = fitting?.isMigrated === true;
    this.isOfOtherSpec = isOfOtherSpec(value, version, archetype.module);
    // The next program may have no `migrate`, so a migrated state is stored at once. So is one without the spec's
    // digest, which the next program must find. An instance has a digest in its row.
    this.savesAtOnce = this.isMigrated || (!isInstance && this.spec !== '' && specOf(value) === undefined);
    this.doubts =
      fitting?.isMigrated === true
        ? [...fitting.doubts, ...taskIndexDoubts(archetype, iface, fitting.state.tasks)]
        : (fitting?.doubts ?? []);
    this.downgrade = fitting?.downgrade;
    this.unchanged = new Map(
      (isInstance ? [] : routines.main.valueParameters).map((name) => [
        name,
        valuesIn(bindings.frame)[routines.main.fieldOf(name)] as Value,
      ]),
    );
    for (const name of Object.keys(this.stored?.variables ?? {})) this.unchanged.delete(name);
    if (isInstance && this.stored !== undefined) this.restored(routines.main, bindings.frame, this.stored);
    this.lackingTables =
      this.stored === undefined
        ? []
        : lackingLocalsOf(archetype, iface, this.stored.variables, this.unchanged);
    this.listVariables();
  }

  /**
   * Drops the stored label, calls and tasks, so that an operator can get past a step that fails at each start.
   * Returns false if no state is stored.
   * @param label The archetype continues there with its stored variables. Without one, it begins with its initial
   * values.
   */
  abandonPosition(label: string | undefined): boolean {
    const { stored } = this;
    if (stored === undefined) return false;
    this.stored = label === undefined ? undefined : { ...stored, label, calls: [], tasks: [] };
    this.isMigrated = true;
    this.savesAtOnce = true;
    return true;
  }

  /**
   * Fills the archetype's frame and rebuilds the calls above it. Returns the top, or undefined if nothing is stored.
   */
  resume(bottom: Frame, referenceTo: ReferenceMaker): Activation | undefined {
    const { stored, routines } = this;
    if (stored === undefined) return undefined;
    this.stored = undefined;
    for (const name of stored.tasks) this.tasks.interrupt(name);
    const stack = [this.restored(routines.main, bottom, stored)];
    // See `StoredCall.references` for the form of a target.
    const resourceAt = (target: string): Resource => {
      const [level, variable] = target.split('.');
      if (variable === undefined) return referencesIn(bottom)[routines.main.fieldOf(target)] as Resource;
      const { routine, frame } = stack[Number(level)] as Activation;
      return referenceTo(frame, routine.fieldOf(variable), routine.name);
    };
    for (const call of stored.calls) {
      const routine = routines.procedures.find(({ name }) => name === call.procedure) as Routine;
      const caller = stack.at(-1) as Activation;
      const frame = Object.assign(routine.newFrame(), { caller: caller.frame, returnLabel: caller.label });
      const from = this.sections.findIndex(
        ({ name }) => name === `${caller.routine.name}.${call.from ?? ''}`,
      );
      if (from >= 0 && caller.label === DONE) frame.calledFrom = from;
      frame.$sites = call.sites;
      stack.push(this.restored(routine, frame, call));
      for (const name of routine.references)
        referencesIn(frame)[routine.fieldOf(name)] = resourceAt(call.references[name] as string);
    }
    const top = stack.at(-1) as Activation;
    if (!this.savesAtOnce && stack.length === 1) {
      this.lastValues = this.variablesIn(bottom);
      this.saved = { label: top.label, tasks: this.tasks.underWay(), values: this.lastValues };
    }
    return top;
  }

  /** Warns if the state may not mean what it did: another spec or a newer program stored it, a table lacks keys, or a call has changed. */
  warnOfDoubts(scheduler: Scheduler): void {
    if (this.isOfOtherSpec) {
      const subject = this.instance ? `instances of ${this.instance.name}` : this.routines.main.name;
      if (unreported(scheduler, [subject]).length > 0)
        scheduler.environment.warn?.(otherSpecWarning(subject, this.version, 'another spec'));
    }
    if (this.downgrade !== undefined) {
      const heading = `${this.routines.main.name} resumes process ${toTlaString(this.self)} from the state of a newer program:`;
      const remedy =
        'Unless migrate has converted it back, the next migrate must tell its form by its values. To refuse such a state, let migrate throw.';
      scheduler.environment.warn?.(
        new StoredStateError(heading, [this.downgrade], remedy, { asksForMigrate: true }),
      );
    }
    for (const table of this.lackingTables) {
      if (unreported(scheduler, [`${table.place} ${table.name}`]).length === 0) continue;
      const remedy = `Raise the version of ${this.routines.main.name}, and add the keys in migrate`;
      scheduler.environment.warn?.(lackingTableWarning(table, remedy, { asksForMigrate: true }));
    }
    const fresh = unreported(scheduler, this.doubts);
    if (fresh.length === 0) return;
    const heading = `${this.routines.main.name} resumes process ${toTlaString(this.self)}, and any like it, at a point that is not verified:`;
    const remedy = 'If it must continue elsewhere, raise version and set the label in migrate.';
    scheduler.environment.warn?.(new StoredStateError(heading, fresh, remedy, { asksForMigrate: true }));
  }

  /**
   * Called when a section has parked. Warns if it cannot start a task, because that still has the result of another spec's
   * call. It is no failure, since another branch or process may yet read the result.
   */
  warnOfUnreadTask(
    parkedOn: readonly Resource[],
    scheduler: Scheduler,
    context: { inspect(): Inspection },
  ): void {
    const { interrupted } = this.tasks;
    if (interrupted.size === 0 || !(this.isMigrated || this.isOfOtherSpec)) return;
    const task = parkedOn.find((resource) => interrupted.has(resource));
    if (task === undefined) return;
    const { label, place, blockedWrites } = context.inspect();
    if (blockedWrites === undefined || unreported(scheduler, [`${label} blocks`]).length === 0) return;
    const heading = `${this.routines.main.name} has resumed process ${toTlaString(this.self)}, and any like it, in a state that may hang:`;
    const cause = `${label}${place === undefined ? '' : ` (${place})`} cannot write ${blockedWrites.join(', ')}, and the result of the interrupted task ${interrupted.get(task)} is unread`;
    const remedy =
      'Unless another step reads that result, raise version and drop the task from tasks in migrate.';
    scheduler.environment.warn?.(new StoredStateError(heading, [cause], remedy, { asksForMigrate: true }));
  }

  /** `ReturnPoints.sitesOf` for indices of the jump table. */
  sitesOf(
    label: number,
    entry: number,
    returnLabel?: number,
    earlier?: readonly string[],
  ): readonly string[] {
    const { sections, returnPoints } = this;
    const returnsTo = returnLabel === undefined ? undefined : this.labelName(returnLabel);
    return returnPoints.sitesOf(
      sections[label]?.name ?? '',
      ownerOf(sections[entry]?.name ?? ''),
      returnsTo,
      earlier,
    );
  }

  /** Called after the resources of a section have committed. A section that changed nothing costs no write. */
  save(top: Frame, label: number, scope: CommitScope & Attempt): void {
    if (top.caller === undefined) this.stack = undefined;
    else this.stack ??= new StoredStack(this.routines, (at) => this.labelName(at));
    const { stack } = this;
    stack?.update(top, label);
    const values = this.variablesIn(stack?.bottom ?? top);
    const tasks = this.tasks.underWay();
    const { saved } = this;
    const isSame = saved?.label === label && saved.tasks === tasks && saved.values.length === values.length;
    if (isSame && stack === undefined && values.every((value, position) => value === saved.values[position]))
      return;
    this.saved = stack === undefined ? { label, tasks, values } : undefined;
    for (let position = 0; position < values.length; position += 1)
      if (values[position] !== this.lastValues[position]) this.changedAt[position] = scope.currentLabel;
    this.lastValues = values;
    const fields = [
      this.version,
      this.routines.main.name,
      this.self,
      this.labelName(stack?.labelAt(0, label) ?? label),
      this.variablesRecord([...values]),
      stack?.calls ?? emptyTuple,
      tasks,
      this.spec,
    ];
    const { types, stamp } = this;
    const makers = stateRecords[types === undefined ? 0 : 1] as (typeof stateRecords)[0];
    const [stateRecord, stampedRecord] = makers;
    if (types !== undefined) fields.push(types);
    this.variable.write(
      noAttempt,
      stamp === undefined ? stateRecord(fields) : stampedRecord([...fields, stamp]),
    );
    void this.variable.commit(scope);
  }

  /**
   * Replaces the stored list of tasks, in the batch of another context's step. A restart would otherwise interrupt a call
   * that has long ended. That holds for an archetype that has finished too, since each restart resumes it.
   */
  private saveTasks(tasks: Value, own: CommitScope & Attempt): void {
    if (own.currentLabel === undefined && this.isStillHome?.() !== true) return;
    this.variable.write(noAttempt, except(this.variable.value, 'tasks', tasks));
    void this.variable.commit(own);
    this.saved &&= { ...this.saved, tasks };
  }

  /**
   * Finds a variable whose value has no stored form, such as an infinite set. The search costs time, so only instances
   * make it at each section. Other archetypes make it after their store has failed.
   */
  variableWithoutEncoding(top: Frame): EncodingProblem | undefined {
    return this.encodingProblemIn(
      this.routines.stackOf(top, DONE).map(({ frame }) => frame),
      [],
    );
  }

  /** @param known These values are skipped. */
  private encodingProblemIn(frames: readonly Frame[], known: readonly Value[]): EncodingProblem | undefined {
    for (const frame of frames) {
      const routine = this.routines.routineOf(frame);
      const isMain = routine === this.routines.main;
      for (const name of isMain ? this.variableNames : routine.variables) {
        const value = valuesIn(frame)[routine.fieldOf(name)] as Value;
        const problem = known.includes(value) ? undefined : this.problemOfStoring(name, value);
        if (problem === undefined) continue;
        const label = (isMain ? this.changedAt[this.variableNames.indexOf(name)] : undefined) ?? routine.name;
        return { label, problem };
      }
    }
    return undefined;
  }

  /**
   * Throws if an instance could not store the frames that end in `top`, once the `touched` resources have committed.
   */
  requireStorable(top: Frame, touched: readonly Resource[] = []): void {
    if (this.instance === undefined) return;
    // The step has run in one of these. It reaches a lower frame only through a reference.
    const frames = top.caller === undefined ? [top] : [top.caller, top];
    let problem = this.encodingProblemIn(frames, this.lastValues)?.problem;
    // After a tail call, only a reference leads to a variable of the caller.
    const fields: unknown[] = top.caller === undefined ? [] : Object.values(top);
    for (const field of [...touched, ...fields]) {
      const variable = resourceBehind(field as Resource);
      if (variable instanceof FrameVariable && !this.lastValues.includes(variable.current))
        problem ??= this.problemOfStoring(variable.field, variable.current);
    }
    if (problem !== undefined) throw problem;
  }

  private problemOfStoring(name: string, value: Value): Error | undefined {
    if (typeof value !== 'object') return undefined;
    try {
      requireEncoding(value, this.storable.get(name));
      this.storable.set(name, value);
      return undefined;
    } catch (cause) {
      const message = `the variable ${name} cannot be stored: ${reasonOf(cause)}. Give it a finite value, or make it a definition.`;
      return new ContextConfigError(message, { cause });
    }
  }

  /** Fills a frame with stored variables, and looks up its stored label. */
  private restored(
    routine: Routine,
    frame: Frame,
    stored: Pick<StoredCall<Value>, 'label' | 'variables'>,
  ): Activation {
    for (const [name, value] of Object.entries(stored.variables))
      valuesIn(frame)[routine.fieldOf(name)] = value;
    const name = `${routine.name}.${stored.label}`;
    const label =
      stored.label === 'Done' ? DONE : this.sections.findIndex((section) => section.name === name);
    return { routine, frame, label };
  }

  /** The values to store. A value parameter joins `variableNames` here, once the archetype has changed it. */
  private variablesIn(frame: Frame): Value[] {
    const { main } = this.routines;
    const fields = valuesIn(frame);
    for (const [name, given] of this.unchanged) {
      const value = fields[main.fieldOf(name)] as Value;
      if (value === given) continue;
      // The next section then finds the very same value.
      if (sameValue(value, given)) this.unchanged.set(name, value);
      else {
        this.unchanged.delete(name);
        this.listVariables();
      }
    }
    return this.variableNames.map((name) => fields[main.fieldOf(name)] as Value);
  }

  private listVariables(): void {
    const { routines, unchanged } = this;
    this.variableNames = routines.main.variables.filter((name) => !unchanged.has(name));
    this.variablesRecord = unchanged.size === 0 ? routines.variablesRecord : recordMaker(this.variableNames);
  }

  private labelName(label: number): string {
    return shortName(this.sections[label]?.name ?? 'Done');
  }
}
