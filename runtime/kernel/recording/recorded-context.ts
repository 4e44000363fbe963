/**
 * Logs what a context does, so that validation can compare the run with the spec.
 *
 * Validation needs each step with its reads, writes and choices, and the order between the steps of different contexts.
 * A test for recording at every access would slow down all programs. So recording is a subclass, which overrides each
 * access and each stage of a commit, tells its `Recorder`, and then calls the ordinary code.
 *
 * A message or shared resource carries only the id of its last event. Readers of the logs rebuild the vector clocks.
 * runtime/tracing has the format and the files.
 */
import type { TlaValueError, Value } from '../../tla/index.ts';
import { toTlaString } from '../../tla/index.ts';
import { Disruption, Recorder, tracingFault, VariableText } from '../../tracing/index.ts';
import type { Clock, Listener, TracingOptions, Witness } from '../../tracing/index.ts';
import { referencesIn, valuesIn } from '../evaluation/activations.ts';
import { BLOCKED, DONE } from '../archetype.ts';
import type { Frame, MPCalArchetype, MPCalCriticalSection } from '../archetype.ts';
import { boundValue, durableResources, shortName } from '../setup/binding.ts';
import type { ContextSettings } from '../config.ts';
import { MPCalContext } from '../context.ts';
import { FairChooser } from '../evaluation/chooser.ts';
import type { Reservation } from '../scheduling/reservations.ts';
import type { Decider } from '../contract/decider.ts';
import type { StateHome } from '../durable-state/keeper.ts';
import { stampOf } from '../durable-state/stored-state.ts';
import { hasElements } from '../durable-state/tasks.ts';
import { ContextConfigError } from '../errors.ts';
import { loggedFailureOf } from './logged-failure.ts';
import { NamedResource } from './named-resource.ts';
import { partsOf } from '../ending/owned-resources.ts';
import { mayReadStale } from '../resource.ts';
import type { Outlet } from '../contract/outlet.ts';
import type { Resource } from '../resource.ts';
import type { QueueLog } from '../../tracing/recorder.ts';

/** A map with a fixed set of elements has this method. */
interface MapOfResources {
  existing?(index: Value): Resource | undefined;
}

/** The resources that any recording context has been given. An instance that gets one again shares it. */
const everBound = new WeakSet<Resource>();
/** The resources whose stored values are in a log. */
const loggedStored = new WeakSet<Resource>();

/** A context that records its attempts. Its frames hold a `NamedResource` in place of each resource. */
export class RecordedContext extends MPCalContext implements Listener, Witness {
  private readonly recorder: Recorder;
  private readonly home: StateHome | undefined;
  /** The wrappers of local variables that were passed by reference. Each variable has one. */
  private readonly names = new WeakMap<Resource, NamedResource>();
  /** Set if the recording should provoke unusual orders, with seeded choices and delays. */
  private readonly disruption: Disruption | undefined;
  /** The clock of the committing section, for its messages. */
  clock: Clock | undefined = undefined;
  /** The label of the attempt whose body is running. */
  private runningLabel: string | undefined = undefined;
  /** True if a resource or a wrong value has blocked the current attempt, and not a condition of the spec. */
  private wasBlockedByResource = false;
  /** True while the next section has had its injected delay, so that it gets no second. */
  private wasDelayed = false;
  /** Set while `run` restores a stored state, until the log has begun. */
  private isResuming = false;
  /** The operator has dropped the stored state, so the archetype computes its initial values again. */
  private startsAnew = false;
  /** True once the context follows an outlet. */
  private hasConsumer = false;
  /**
   * True once effects may have to wait for a disk, or for a slow commit such as that of a nested archetype. From then
   * on, the log notes their release.
   */
  private holdsEffects = false;
  /** A resource that the current access has touched, and whose stored value is in no log yet. */
  private unloggedStored: readonly [resource: Resource, value: Value] | undefined = undefined;

  constructor(self: Value, archetype: MPCalArchetype, settings: ContextSettings, options: TracingOptions) {
    const fault = tracingFault(options);
    if (fault !== undefined) throw new ContextConfigError(fault);
    const { disruptionSeed } = options;
    const disruption =
      disruptionSeed === undefined
        ? undefined
        : new Disruption(disruptionSeed, `${archetype.name}(${toTlaString(self)})`);
    const chooser = settings.chooser ?? (disruption && new FairChooser(() => disruption.random()));
    super(self, archetype, { ...settings, chooser });
    this.disruption = disruption;
    const home = settings.durableState;
    this.home = home;
    const parametersWith = (test: (resource: Resource) => boolean): string[] =>
      [...settings.refParams].flatMap(([name, resource]) =>
        test(resource) ? `${archetype.name}.${name}` : [],
      );
    const recovered = parametersWith((resource) =>
      partsOf(resource).some(({ wasOnDisk }) => wasOnDisk === true),
    );
    const { audit } = this;
    audit.onResource = (name, resource) => this.recorder.note({ resources: { [name]: [resource] } });
    this.recorder = new Recorder(
      {
        archetype: archetype.name,
        self,
        constants: new Map(
          Array.from(settings.constants, ([name, given]) => [
            name,
            boundValue(archetype, `the constant ${name}`, given),
          ]),
        ),
        params: this.valuesOf(archetype.requiredValParams.map(shortName)),
        spec: archetype.module,
        isDurable: home !== undefined,
        isFresh: home?.variable.value === false,
        isNested: settings.observer !== undefined,
        isResumed: recovered.length > 0 || (home !== undefined && home.variable.value !== false),
        recovered,
        stored: parametersWith((resource) => durableResources(resource).next().done !== true),
        volatile: parametersWith((resource) => resource.isVolatile),
        audit: {
          resources: Object.fromEntries(audit.resources),
          ...(audit.waived.length > 0 && { waived: audit.waived }),
          ...(audit.assumptions.length > 0 && {
            assumptions: audit.assumptions.map(({ key, status, reason }) => [key, status, reason]),
          }),
        },
        stay: home?.instance && {
          name: home.instance.name,
          owner: home.instance.owner,
          after: stampOf(home.variable.value),
          shared: parametersWith((resource) => partsOf(resource).some((part) => everBound.has(part))),
        },
      },
      options,
      this.scheduler,
    );
    const fields = referencesIn(this.frame);
    for (const [name, resource] of settings.refParams) {
      fields[archetype.fieldNames?.[name] ?? name] = new NamedResource(resource, `${archetype.name}.${name}`);
      for (const part of partsOf(resource)) everBound.add(part);
    }
  }

  /** Logs that the node has lost a message which the model would have delivered. */
  noteLoss(cause: string): void {
    this.recorder.note({ lost: cause });
  }

  /** Logs that the node has kept an input from the archetype, which would have failed on it. */
  noteSkipped(failure: string): void {
    this.recorder.note({ skipped: failure });
  }

  override abandonPosition(label: string | undefined): boolean {
    const hasMoved = super.abandonPosition(label);
    this.startsAnew = hasMoved && label === undefined;
    return hasMoved;
  }

  override run(): Promise<void> {
    const { home, keeper, recorder } = this;
    this.isResuming = home !== undefined && home.variable.value !== false;
    if (keeper?.instance !== undefined) keeper.stamp = recorder.stamp;
    const ended = super.run();
    if (this.isStarting && !this.isEnded()) this.afterSection(() => this.noteStarted());
    else this.noteStarted();
    return ended;
  }

  protected override computeInitialValues(): void {
    this.recorder.beginAttempt('');
    super.computeInitialValues();
  }

  private noteStarted(): void {
    if (this.currentLabel !== undefined) this.beginLog();
    this.isResuming = false;
  }

  private beginLog(): void {
    const { home, keeper, recorder } = this;
    recorder.start(this.valuesOf(home === undefined ? [] : this.archetype.locals));
    if (home?.instance === undefined) this.logStoredValues();
    // A migrated state has replaced the stored one by now.
    if (this.isResuming && home !== undefined)
      recorder.resumes(home.variable.value, keeper?.isMigrated === true, this.startsAnew);
  }

  /**
   * Logs the stored value of each variable, or of the process's own element of it. An invariant may read such a
   * variable although no step of this run touches it. Other elements, and the many variables of instances, are logged
   * at their first access.
   */
  private logStoredValues(): void {
    for (const [parameter, whole] of this.refParams) {
      const own = (whole as MapOfResources).existing?.(this.self);
      const resource = own ?? whole;
      const value =
        resource.wasOnDisk === true && !loggedStored.has(resource) ? resource.storedValue?.() : undefined;
      if (value === undefined) continue;
      loggedStored.add(resource);
      const name = new VariableText(`${this.archetype.name}.${parameter}`);
      this.recorder.found(name, own === undefined ? [] : [this.self], value);
    }
  }

  /** The values of parameters or variables of the archetype, by their names in the log. */
  private valuesOf(names: readonly string[]): ReadonlyMap<string, Value> {
    const { name: owner, fieldNames } = this.archetype;
    let { frame } = this;
    while (frame.caller !== undefined) frame = frame.caller;
    const fields = valuesIn(frame);
    return new Map(names.map((name) => [`${owner}.${name}`, fields[fieldNames?.[name] ?? name] as Value]));
  }

  /** A simulation or a disruption may delay the section, to provoke another order of steps. */
  override runSection(): void {
    const { clock, simulation } = this.scheduler.environment;
    const delay = this.wasDelayed
      ? 0
      : (simulation?.delayBefore(this) ?? this.disruption?.nextDelayMilliseconds() ?? 0);
    this.wasDelayed = delay > 0;
    if (delay > 0) clock.setTimer(delay, () => this.scheduler.makeReady(this));
    else super.runSection();
  }

  // --- attempts ---

  protected override attempt(section: MPCalCriticalSection): number | undefined {
    this.runningLabel = section.name;
    this.wasBlockedByResource = false;
    this.recorder.beginAttempt(section.name);
    const next = super.attempt(section);
    this.runningLabel = undefined;
    if (next === BLOCKED) this.recorder.abort(!this.wasBlockedByResource);
    return next;
  }

  protected override refuse(section: MPCalCriticalSection, error: TlaValueError): typeof BLOCKED {
    this.wasBlockedByResource = true;
    return super.refuse(section, error);
  }

  protected override retry(): void {
    if (!this.isStarting) this.recorder.abort();
    super.retry();
  }

  protected override giveWayTo(reservation: Reservation): void {
    this.recorder.abort();
    super.giveWayTo(reservation);
  }

  protected override decide(decider: Decider): Promise<boolean> {
    this.recorder.propose();
    return super.decide(decider);
  }

  protected override commitTouched(next: number): void {
    // The log begins with the reads of the initial values, which are no event.
    if (this.isStarting) return super.commitTouched(next);
    this.holdsEffects ||= this.dependsOnStores !== undefined || this.touched.some(({ mayVeto }) => mayVeto);
    this.clock = this.recorder.commit(
      next === DONE ? `${this.archetype.name}.Done` : (this.sections[next] as MPCalCriticalSection).name,
      this.holdsEffects,
    );
    super.commitTouched(next);
  }

  protected override saveState(next: number): void {
    const { home, keeper, recorder } = this;
    if (keeper?.instance === undefined) return super.saveState(next);
    const before = home?.variable.value;
    keeper.stamp = recorder.stamp;
    super.saveState(next);
    if (home?.variable.value === before) recorder.unchanged();
  }

  protected override end(error: unknown): void {
    // An archetype that had finished takes no step, but its log shows the restart.
    if (this.isResuming && error === undefined && this.home?.instance === undefined) this.beginLog();
    // Without a log, validation would miss a failure in the initial values. An instance has only refused its start.
    if (this.isStarting && !this.isEnded() && error !== undefined && this.home?.instance === undefined) {
      // The reads of that attempt were undone.
      this.recorder.beginAttempt('');
      this.recorder.start();
    }
    // The reads of a failed attempt often show why it failed.
    if (this.runningLabel !== undefined) this.recorder.abort();
    const fail = (cause: unknown): void => this.recorder.fail(String(cause), loggedFailureOf(cause));
    // An orderly end in the log claims that nothing was lost, so it must wait for the disk.
    if (error === undefined) this.pending.release(() => this.recorder.end(), fail);
    else fail(error);
    // The node sets a failed instance aside and continues, so only other failures count as the death of a process.
    if (error !== undefined && this.home?.instance === undefined)
      this.scheduler.environment.simulation?.died(error);
    super.end(error);
  }

  // --- called by resources ---

  learn(clock: Clock | undefined): void {
    this.recorder.learn(clock);
  }

  sees(events: readonly Clock[]): void {
    this.recorder.sees(events);
  }

  override release(effect: () => void, lost?: (cause: Error) => void): void {
    // A print happens inside the body, before the recorder has counted its section.
    const count = this.recorder.count + (this.runningLabel === undefined ? 0 : 1);
    super.release(() => {
      if (this.holdsEffects) this.recorder.released(count, this.hasConsumer);
      effect();
    }, lost);
  }

  queueLogOf(resource: Resource): QueueLog {
    return this.recorder.queueLogOf(resource);
  }

  override follow(outlet: Outlet): void {
    this.hasConsumer = true;
    super.follow(outlet);
  }

  override touch(resource: Resource): void {
    this.recorder.touch(resource);
    if (mayReadStale(resource)) this.recorder.isDoubtful = true;
    if (resource.wasOnDisk === true && !loggedStored.has(resource)) {
      const value = resource.storedValue?.();
      this.unloggedStored = value === undefined ? undefined : [resource, value];
    }
    super.touch(resource);
  }

  // --- called by sections ---

  override read(resource: Resource): Value | undefined {
    const named = resource as NamedResource;
    return this.logRead(named, [], super.read(named.resource));
  }

  override readAt(resource: Resource, index: Value): Value | undefined {
    const named = resource as NamedResource;
    return this.logRead(named, [index], super.readAt(named.resource, index));
  }

  override readPath(resource: Resource, indices: readonly Value[]): Value | undefined {
    const named = resource as NamedResource;
    return this.logRead(named, indices, super.readPath(named.resource, indices));
  }

  override readNested(resource: Resource, indices: readonly Value[]): Value {
    const named = resource as NamedResource;
    // A blocked nested read throws.
    this.wasBlockedByResource = true;
    const value = super.readNested(named.resource, indices);
    this.wasBlockedByResource = false;
    this.logRead(named, indices, value);
    return value;
  }

  override write(resource: Resource, value: Value): boolean {
    const named = resource as NamedResource;
    return this.logWrite(named, [], value, named.resource.write(this, value));
  }

  override writeAt(resource: Resource, index: Value, value: Value): boolean {
    const named = resource as NamedResource;
    this.keeper?.tasks.noteWrite(named.resource, [index]);
    return this.logWrite(named, [index], value, named.resource.writeAt(this, index, value));
  }

  override writePath(resource: Resource, indices: readonly Value[], value: Value): boolean {
    const named = resource as NamedResource;
    this.keeper?.tasks.noteWrite(named.resource, indices);
    return this.logWrite(named, indices, value, named.resource.writePath(this, indices, value));
  }

  override choose(site: number, ceiling: number, isFair?: boolean): number {
    const chosen = super.choose(site, ceiling, isFair);
    this.recorder.choice(chosen);
    return chosen;
  }

  override localRef(frame: Frame, name: string, owner?: string): Resource {
    const variable = super.localRef(frame, name);
    let named = this.names.get(variable);
    if (named === undefined) {
      const routine = owner ?? this.runningLabel?.split('.')[0] ?? this.archetype.name;
      named = new NamedResource(variable, `${routine}.${name}`);
      this.names.set(variable, named);
    }
    return named;
  }

  /** Logs the stored value of the resource that an access has reached, under the indices that lead to it. */
  private logStored({ resource: whole, name }: NamedResource, indices: readonly Value[]): void {
    const [resource, value] = this.unloggedStored as readonly [Resource, Value];
    this.unloggedStored = undefined;
    let part = whole as Resource | undefined;
    let depth = 0;
    for (; part !== undefined && part !== resource && depth < indices.length; depth += 1)
      part = hasElements(part) ? part.index(indices[depth] as Value, this) : undefined;
    loggedStored.add(resource);
    if (part === resource) this.recorder.found(name, indices.slice(0, depth), value);
  }

  private logRead(
    named: NamedResource,
    indices: readonly Value[],
    value: Value | undefined,
  ): Value | undefined {
    if (this.unloggedStored !== undefined) this.logStored(named, indices);
    if (value === undefined) this.wasBlockedByResource = true;
    else this.recorder.read(named.name, indices, value);
    return value;
  }

  private logWrite(
    named: NamedResource,
    indices: readonly Value[],
    value: Value,
    isWritten: boolean,
  ): boolean {
    if (this.unloggedStored !== undefined) this.logStored(named, indices);
    if (isWritten) this.recorder.write(named.name, indices, value);
    else this.wasBlockedByResource = true;
    return isWritten;
  }
}
