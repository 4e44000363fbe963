/**
 * A caller may send what the model never did, such as `{"call": {"parts": 0}}` to a spec that divides by `parts`. One
 * such line must not end the run for all other callers.
 *
 * This is the node's end of the standard input: it hands each line to an endpoint or an input channel. The line must
 * pass two tests. On arrival, it must fit the `@reads` type of its parameter. And before the step that reads it
 * commits, the kernel runs the next steps on a copy (kernel/dry-runs/look-ahead.ts). If one of those fails, the line
 * is skipped.
 *
 * The look-ahead stops at a send, a task and the like, so a later failure still ends the run. See stuck-archetypes.ts.
 */
import { Deque } from '../../deque.ts';
import { reasonOf } from '../../kernel/errors.ts';
import type { ArchetypeError, Resource } from '../../kernel/index.ts';
import type { InputScreen, ResourceView } from '../../kernel/dry-runs/look-ahead.ts';
import { RecordedContext } from '../../kernel/recording/recorded-context.ts';
import type { InputChannel } from '../../resources/index.ts';
import { Endpoint, ResourceError } from '../../resources/index.ts';
import { anyValue } from '../../schema/index.ts';
import { isRecord, TlaEvaluationError } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Deployment } from '../planning/deployment.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import { examplesFor, misspellingIn } from './model-inputs.ts';
import type { Delivery } from './rpc.ts';
import type { RunningProcess } from './running-process.ts';

/** A resource that takes lines. */
type LineTarget = Endpoint | InputChannel;

/** An archetype would have failed on a line, so the line is skipped. */
export class RefusedLine extends Error {
  declare readonly cause: ArchetypeError;

  constructor(cause: ArchetypeError) {
    const remedy =
      'If the line is right, the cause lies in another line of that step, or in the state. Let the spec handle that.';
    super(`the line is skipped, since with it ${cause.message}\n  ${remedy}`, { cause });
  }
}

interface Listener {
  /** Called for a skipped input. For a skipped call, `deliver` rejects with the refusal instead. */
  onRefusedInput(place: string, refusal: RefusedLine): void;
  warn(place: string, text: string): void;
}

/** The look-ahead's assumption about each built-in resource. Any other is `opaque`, and ends the look-ahead. */
const kindsOfModels: Readonly<Record<string, ResourceView['kind'] | undefined>> = {
  SharedVariable: 'variable',
  Immutable: 'variable',
  Persistent: 'variable',
  PersistentLog: 'state',
  Clock: 'state',
  Dummy: 'state',
  Endpoint: 'sink',
  OutputChannel: 'sink',
};

/**
 * Their resources fail a step whose written value does not fit its type. So does a task, but a busy one blocks the
 * write, and the step may then take another branch.
 */
const modelsWithTypedWrites: readonly string[] = ['Endpoint', 'OutputChannel', 'SingleOutputChannel'];

export class LineReceiver {
  private readonly deployment: Deployment;
  private readonly listener: Listener;
  /**
   * The model's inputs for each parameter that takes lines. The list is empty if they are unknown, or if it has a type.
   */
  private readonly examples = new Map<Reference, readonly Value[]>();
  private readonly places = new Map<InputChannel, LinePlaces>();

  constructor(deployment: Deployment, listener: Listener) {
    this.deployment = deployment;
    this.listener = listener;
  }

  /** Turns on the look-ahead for a process that takes lines. Call it before the process takes its first step. */
  add(process: RunningProcess): void {
    const references = process.references.filter(({ stream }) => stream === 'call' || stream === 'input');
    if (references.length === 0) return;
    for (const reference of references) this.examples.set(reference, examplesFor(process, reference));
    const targets = references.map(({ name }) => process.resources[name] as LineTarget);
    process.context.screen = this.screenOf(process, targets);
  }

  /**
   * Resolves to the reply of a call, or to undefined once an input is in its channel. Rejects if it does not fit its
   * type.
   */
  async deliver(
    { iface, resources }: RunningProcess,
    reference: Reference,
    { place, data }: Delivery,
  ): Promise<unknown> {
    const examples = this.examples.get(reference) ?? [];
    const { name, mapping, stream } = reference;
    const { reader, settings } = this.deployment;
    const warn = (text: string): void => this.listener.warn(place, text);
    // For callers that were written against release 0.3.0, an ambiguous text stays a marker, with a warning. That
    // release has no claims, so a claimed parameter can be strict.
    const isStrict = mapping.claim !== undefined || settings.get('refuseAmbiguousTexts')?.value === true;
    const hints = { examples, warn: isStrict ? undefined : warn };
    const value = reader.line(data, `the ${stream}`, mapping.reads?.(iface), hints);
    const misspelling = misspellingIn(value, examples);
    if (misspelling !== undefined) warn(misspelling);
    const target = resources[name] as LineTarget;
    if (target instanceof Endpoint) return target.call(value);
    this.placesOf(target).add(place);
    return target.send(value);
  }

  private screenOf(process: RunningProcess, targets: readonly LineTarget[]): InputScreen {
    const { references, context } = process;
    const views = new Map<Resource | undefined, ResourceView>();
    for (const reference of references) {
      const { name, mapping, plan } = reference;
      views.set(context.refParams.get(name), {
        // The dot keeps a parameter without a variable apart from a variable of the same name.
        name: mapping.variable ?? `.${name}`,
        kind: (plan && kindsOfModels[plan.model]) ?? 'opaque',
        checkWrite: writeCheckOf(process, reference),
      });
    }
    return {
      hasTakenInput: () => targets.some(({ hasTaken }) => hasTaken),
      viewOf: (resource) => views.get(resource) ?? { name: '', kind: 'opaque' },
      refuse: (failure) => {
        if (!isCausedByValue(failure.cause, process)) return false;
        if (context instanceof RecordedContext) context.noteSkipped(failure.message);
        for (const target of targets) this.discardTaken(target, new RefusedLine(failure));
        return true;
      },
    };
  }

  /** Drops the lines that the current attempt has read from one resource. */
  private discardTaken(target: LineTarget, refusal: RefusedLine): void {
    if (target instanceof Endpoint) return target.rejectTaken(refusal);
    const first = target.removed;
    target.dropTaken();
    for (let number = first; number < target.removed; number += 1)
      this.listener.onRefusedInput(this.placesOf(target).at(number), refusal);
  }

  private placesOf(channel: InputChannel): LinePlaces {
    const places = this.places.get(channel) ?? new LinePlaces(channel);
    this.places.set(channel, places);
    return places;
  }
}

/**
 * Tests a written value against the `@writes` type, as the resource would. Undefined unless the resource hands the
 * value to the host, as a reply or an output.
 */
function writeCheckOf(
  { iface }: BoundProcess,
  { name, mapping, plan }: Reference,
): ResourceView['checkWrite'] {
  if (plan === undefined || !modelsWithTypedWrites.includes(plan.model)) return undefined;
  const schema = mapping.writes?.(iface) ?? anyValue;
  const isEndpoint = plan.model === 'Endpoint';
  return (value) => {
    const data = isEndpoint && isRecord(value) ? value.get('reply') : value;
    try {
      if (data !== undefined) schema.fromValue(data, isEndpoint ? 'the reply' : `the value for ${name}`);
    } catch (cause) {
      throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
    }
  };
}

/**
 * An input channel holds only values. This queue runs beside it, so that a skipped input can be reported as `stdin:3`.
 */
class LinePlaces {
  private readonly channel: InputChannel;
  private readonly places = new Deque<string>();
  /** The number of places dropped from the front. It catches up with `channel.removed` at each `add`. */
  private forgotten = 0;

  constructor(channel: InputChannel) {
    this.channel = channel;
  }

  add(place: string): void {
    for (; this.forgotten < this.channel.removed; this.forgotten += 1) this.places.shift();
    this.places.push(place);
  }

  /** @param number Counts all lines of the channel, from 0. */
  at(number: number): string {
    return this.places.at(number - this.forgotten) as string;
  }
}

/** True if a value may be to blame for a failure. A closed resource, for example, would have failed on any value. */
export function isCausedByValue(cause: unknown, { references }: BoundProcess): boolean {
  if (cause instanceof ResourceError)
    return cause.code === 'RESOURCE_BAD_VALUE' || cause.code === 'RESOURCE_INDEX_OUTSIDE_DOMAIN';
  // Any other error comes from an operator or from a resource. We blame the value only if no resource is the user's
  // own.
  return cause instanceof TlaEvaluationError || references.every(({ plan }) => plan !== undefined);
}
