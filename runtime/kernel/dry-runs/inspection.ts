/**
 * Describes a context for an operator who asks why nothing happens.
 *
 * The useful answer names accesses as the spec does: "waits for `net[2]` and `clock`". But a parked context knows only
 * the innermost resources, such as one mailbox, and noting their names at every access would slow down all sections. So
 * inspection runs the blocked section again as a dry run, notes the names then, and aborts each attempt.
 *
 * It tries a limited number of choices. For the others of a large `with`, it names only the parameters, without indices.
 */
import { fromValue, toTlaString } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { isStackOverflow } from '../../tla/value.ts';
import { copyOf, referencesIn, Routines, valuesIn } from '../evaluation/activations.ts';
import type { Activation } from '../evaluation/activations.ts';
import { DONE } from '../archetype.ts';
import type {
  ArchetypeInterface,
  Frame,
  MPCalArchetype,
  MPCalCriticalSection,
  MPCalJumpTable,
} from '../archetype.ts';
import { Decider } from '../contract/decider.ts';
import { partsOf } from '../ending/owned-resources.ts';
import { resourceBehind } from '../recording/named-resource.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import type { Attempt, Resource } from '../resource.ts';
import { DryRun } from './dry-run.ts';

/** The label and the variables of an archetype or a procedure. */
export interface InspectedFrame {
  /** `AServer.serverLoop`, or `AServer.Done`. */
  readonly label: string;
  /** `locksvc.tla:41` */
  readonly place: string | undefined;
  /** The locals and the value parameters. */
  readonly variables: Readonly<Record<string, Plain>>;
}

/** A snapshot of a context between two steps. The inherited fields describe the code that runs next. */
export interface Inspection extends InspectedFrame {
  readonly self: Plain;
  readonly status: 'new' | 'running' | 'waiting' | 'ended';
  /** The accesses whose change could let a waiting step go on, such as `net[2]` and `clock`. */
  readonly waitsFor: readonly string[];
  /** Those of `waitsFor` that are writes, such as to a full mailbox. Present only if there are any. */
  readonly blockedWrites?: readonly string[];
  /** The Unix time until which a waiting step sleeps, if it waits for a clock. */
  readonly deadline?: number;
  /** Set if a waiting step runs again at each tick of a clock, because its deadline is unknown. */
  readonly polls?: true;
  /** The time since the step first blocked, or 0 if it has not. */
  readonly waitingMilliseconds: number;
  /** The procedures and the archetype to which it will return, the innermost first. */
  readonly callers: readonly InspectedFrame[];
}

/**
 * The state of a context.
 * - `new`: `run` has not been called, or is computing the initial values.
 * - `ready`: it is in the scheduler's queue.
 * - `running`: it is evaluating a section, or committing it synchronously.
 * - `parked`: all choices have blocked, and it waits for a resource's `wake()`.
 * - `committing`: it holds locks, and waits for an asynchronous vote or commit.
 * - `backoff`: it pauses after repeated vetoes or for another's precedence, or waits for a slow access or a lock.
 * - `ended`: it has finished, stopped or failed. Its output may still be pending.
 */
export type Phase = 'new' | 'ready' | 'running' | 'parked' | 'committing' | 'backoff' | 'ended';

/** The private fields of a context that inspection needs. */
interface ContextState {
  readonly phase: Phase;
  readonly frame: Frame;
  readonly label: number;
  readonly refParams: ReadonlyMap<string, Resource>;
  readonly parkedOn: readonly Resource[];
  /** The time since the section first blocked, or NaN. */
  readonly blockedMilliseconds: number;
}

export function inspectionOf(
  context: ArchetypeInterface & Attempt & Waiter & { readonly archetype: MPCalArchetype },
  { phase, frame, label, refParams, parkedOn, blockedMilliseconds }: ContextState,
): Inspection {
  const { archetype, self } = context;
  const sections = archetype.jumpTable;
  const stack = Routines.of(archetype).stackOf(frame, label).toReversed();
  const [top, ...callers] = stack as [Activation, ...Activation[]];
  // A section that was woken, for example by the clock, waits until it has committed.
  const isBlocked = phase === 'parked' || (phase === 'ready' && !Number.isNaN(blockedMilliseconds));
  const deciders = [...refParams].filter(([, bound]) => isDeciding(bound, context));
  const otherwise = phase === 'new' || phase === 'ended' ? phase : 'running';
  return {
    self: fromValue(self),
    status: isBlocked || deciders.length > 0 ? 'waiting' : otherwise,
    ...inspectFrame(top, sections),
    ...(isBlocked
      ? awaitedBy(context, sections[label] as MPCalCriticalSection, top, { phase, parkedOn })
      : { waitsFor: deciders.map(([name]) => name) }),
    waitingMilliseconds: Math.round(blockedMilliseconds) || 0,
    callers: callers.map((caller, at) => inspectFrame(caller, sections, stack[at]?.frame)),
  };
}

/** True if the attempt has locked a decider in `resource`, and so waits for replicas or a database. */
function isDeciding(resource: Resource, attempt: Attempt): boolean {
  if (resource instanceof Decider) return resource.owner === attempt;
  return [...resource.innerResources()].some((inner) => isDeciding(inner, attempt));
}

function inspectFrame(
  { routine, frame, label }: Activation,
  sections: MPCalJumpTable,
  callee?: Frame,
): InspectedFrame {
  const values = routine.variables.map((name) => [name, valuesIn(frame)[routine.fieldOf(name)]] as const);
  return {
    label: sections[label]?.name ?? `${routine.name}.Done`,
    place: sections[callee?.calledFrom ?? label]?.place,
    variables: Object.fromEntries(values.map(([name, value]) => [name, shownValue(value as Value)])),
  };
}

/** A value that is too deep to convert must not keep a host from seeing where the archetype is. */
function shownValue(value: Value): Plain {
  try {
    return fromValue(value);
  } catch (error) {
    if (isStackOverflow(error)) return 'a value that is nested too deeply to show';
    throw error;
  }
}

const mostAttempts = 1000;

/** Runs a blocked section again, and lists its accesses and its deadline. */
function awaitedBy(
  context: ArchetypeInterface & Waiter,
  section: MPCalCriticalSection,
  top: Activation,
  { phase, parkedOn }: Pick<ContextState, 'phase' | 'parkedOn'>,
): Pick<Inspection, 'waitsFor' | 'blockedWrites' | 'deadline' | 'polls'> {
  const probe = new Probe(context, top);
  probe.chooser.beginEvaluation(0);
  for (let attempts = 1; ; attempts += 1) {
    probe.attempt(section);
    if (!probe.chooser.advance()) break;
    if (attempts === mostAttempts) {
      probe.noteUntried(parkedOn);
      break;
    }
  }
  const accesses = {
    waitsFor: [...probe.accesses],
    ...(probe.blockedWrites.size > 0 && { blockedWrites: [...probe.blockedWrites] }),
  };
  // A clock knows the deadlines only of the sections that are parked on it.
  if (phase !== 'parked' && section.timed !== undefined) return accesses;
  const deadline = Math.min(...Array.from(probe.clocks, (clock) => clock.deadlineOf?.(context) ?? NaN));
  if (Number.isNaN(deadline)) return { ...accesses, polls: true };
  return deadline < Infinity ? { ...accesses, deadline } : accesses;
}

/** A dry run that notes the spec's name for each access. */
class Probe extends DryRun {
  /** All reads, and the writes that blocked. */
  readonly accesses = new Set<string>();
  readonly blockedWrites = new Set<string>();
  readonly clocks = new Set<Resource>();
  private readonly context: ArchetypeInterface;
  private readonly top: Activation;

  constructor(context: ArchetypeInterface, top: Activation) {
    super(context);
    this.context = context;
    this.top = top;
  }

  attempt(section: MPCalCriticalSection): void {
    this.chooser.beginAttempt();
    try {
      section.body(this, copyOf(this.top.frame) as never);
    } catch {
      // A nested read has blocked, or the section fails. The context reports a failure when it meets it.
    }
    for (const resource of this.touched) {
      if (resource.owner === undefined) resource.abort();
      if (resource.deadlineOf !== undefined) this.clocks.add(resource);
    }
    this.touched.clear();
  }

  /** Adds what the choices that were not tried wait for. The context has tried them all, and parked on these resources. */
  noteUntried(parkedOn: readonly Resource[]): void {
    const { routine, frame } = this.top;
    const awaited = new Set(parkedOn);
    const named = new Set([...this.accesses].map((access) => access.split('[')[0]));
    for (const name of routine.references.filter((each) => !named.has(each))) {
      const resource = resourceBehind(referencesIn(frame)[routine.fieldOf(name)] as Resource);
      if (partsOf(resource).some((part) => awaited.has(part))) this.accesses.add(name);
    }
    for (const resource of parkedOn) if (resource.deadlineOf !== undefined) this.clocks.add(resource);
  }

  readPath(reference: Resource, indices: readonly Value[]): Value | undefined {
    this.note(reference, indices, this.accesses);
    return this.readFrom(resourceBehind(reference), indices);
  }

  writePath(reference: Resource, indices: readonly Value[], value: Value): boolean {
    const resource = resourceBehind(reference);
    const [first] = indices;
    let isWritten: boolean;
    if (first === undefined) isWritten = resource.write(this, value);
    else if (indices.length === 1) isWritten = resource.writeAt(this, first, value);
    else isWritten = resource.writePath(this, indices, value);
    if (!isWritten) this.note(reference, indices, this.accesses, this.blockedWrites);
    return isWritten;
  }

  localRef(frame: Frame, name: string): Resource {
    return this.context.localRef(frame, name);
  }

  call(): number {
    return DONE;
  }

  tailCall(): number {
    return DONE;
  }

  return(): number {
    return DONE;
  }

  private note(resource: Resource, indices: readonly Value[], ...lists: readonly Set<string>[]): void {
    const { routine, frame } = this.top;
    const name = routine.references.find((each) => referencesIn(frame)[routine.fieldOf(each)] === resource);
    if (name === undefined) return;
    for (const list of lists) list.add(name + indices.map((index) => `[${toTlaString(index)}]`).join(''));
  }
}
