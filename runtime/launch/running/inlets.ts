/**
 * Hands the lines of the standard input to the endpoints and input channels of a node. A bad line must end no run, so it
 * meets two tests: on arrival it must fit its type, and when an archetype reads it, the kernel looks ahead for a failure.
 */
import { Deque } from '../../deque.ts';
import type { ArchetypeError, Resource } from '../../kernel/index.ts';
import type { InputScreen, ResourceView } from '../../kernel/look-ahead.ts';
import type { InputChannel } from '../../resources/index.ts';
import { Endpoint, ResourceError } from '../../resources/index.ts';
import { TlaEvaluationError } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { JsonReader } from '../json.ts';
import type { Reference } from '../planning/parameters.ts';
import type { Running } from './idleness.ts';
import type { Delivery } from './link.ts';
import { examplesFor, requireSpelling } from './model-inputs.ts';

/** An archetype would have failed on a line, which is therefore left out. `cause` is the failure. */
export class RefusedLine extends Error {
  declare readonly cause: ArchetypeError;

  /** @param place Such as `stdin:3`. */
  constructor(place: string, cause: ArchetypeError) {
    super(`${place}: the line is skipped, since with it ${cause.message}`, { cause });
  }
}

const kindsOfModels: Readonly<Record<string, ResourceView['kind'] | undefined>> = {
  SharedVariable: 'variable',
  Immutable: 'variable',
  Persistent: 'variable',
  PersistentLog: 'state',
  Clock: 'state',
  Dummy: 'state',
};

export class Inlets {
  private readonly reader: JsonReader;
  /** Hears of a refused input. A refused call rejects instead. */
  private readonly onRefused: (line: RefusedLine) => void;
  private readonly processes = new Map<string, Running>();
  /** The model's inputs for each parameter without a type. */
  private readonly examples = new Map<Reference, readonly Value[]>();
  private readonly places = new Map<InputChannel, Places>();

  constructor(reader: JsonReader, onRefused: (line: RefusedLine) => void) {
    this.reader = reader;
    this.onRefused = onRefused;
  }

  /** Call it before the process takes its first step. */
  add(process: Running): void {
    const references = process.references.filter(({ stream }) => stream === 'call' || stream === 'input');
    if (references.length === 0) return;
    this.processes.set(process.title, process);
    for (const reference of references) this.examples.set(reference, examplesFor(process, reference));
    const inlets = references.map(({ name }) => process.resources[name] as Endpoint | InputChannel);
    process.context.screen = this.screenOf(process, inlets);
  }

  /** Resolves to the reply of a call, or to undefined once an input is in its channel. */
  async deliver({ title, param, place, data }: Delivery): Promise<unknown> {
    const { iface, references, resources } = this.processes.get(title) as Running;
    const reference = references.find(({ name }) => name === param) as Reference;
    const examples = this.examples.get(reference) ?? [];
    const value = this.reader.value(
      data,
      `the ${reference.stream}`,
      reference.mapping.reads?.(iface),
      examples,
    );
    requireSpelling(value, examples);
    const inlet = resources[param] as Endpoint | InputChannel;
    if (inlet instanceof Endpoint)
      return inlet.call(value).catch((error: unknown) => {
        throw error instanceof RefusedCall ? new RefusedLine(place, error.cause) : error;
      });
    this.placesOf(inlet).add(place);
    return inlet.send(value);
  }

  private screenOf(
    { references, context }: Running,
    inlets: readonly (Endpoint | InputChannel)[],
  ): InputScreen {
    const views = new Map<Resource | undefined, ResourceView>();
    for (const { name, mapping, plan } of references)
      views.set(context.refParams.get(name), {
        name: mapping.variable ?? `.${name}`,
        kind: (plan && kindsOfModels[plan.model]) ?? 'opaque',
      });
    const hasOwnResource = references.some(({ plan }) => plan === undefined);
    return {
      hasTakenInput: () => inlets.some(({ hasTaken }) => hasTaken),
      viewOf: (resource) => views.get(resource) ?? { name: '', kind: 'opaque' },
      refuse: (failure) => {
        if (!isCausedByValue(failure.cause, hasOwnResource)) return false;
        for (const inlet of inlets) this.discardTaken(inlet, failure);
        return true;
      },
    };
  }

  private discardTaken(inlet: Endpoint | InputChannel, failure: ArchetypeError): void {
    if (inlet instanceof Endpoint) return inlet.rejectTaken(new RefusedCall(failure));
    const places = this.placesOf(inlet);
    places.takeRemoved();
    inlet.dropTaken();
    for (const place of places.takeRemoved()) this.onRefused(new RefusedLine(place, failure));
  }

  private placesOf(channel: InputChannel): Places {
    const places = this.places.get(channel) ?? new Places(channel);
    this.places.set(channel, places);
    return places;
  }
}

/** Tells a refused call from one that the endpoint has rejected, for example because its archetype has failed. */
class RefusedCall extends Error {
  declare readonly cause: ArchetypeError;

  constructor(cause: ArchetypeError) {
    super(cause.message, { cause });
  }
}

/** The places of the lines in an input channel, in the same order. */
class Places {
  private readonly channel: InputChannel;
  private readonly waiting = new Deque<string>();
  private removed = 0;

  constructor(channel: InputChannel) {
    this.channel = channel;
  }

  add(place: string): void {
    this.takeRemoved();
    this.waiting.push(place);
  }

  /** The places of the lines that have left the channel since the last call. */
  takeRemoved(): string[] {
    const places: string[] = [];
    for (; this.removed < this.channel.removed; this.removed += 1)
      places.push(this.waiting.shift() as string);
    return places;
  }
}

/**
 * False if the failure would have come with any other line too, as that of a closed resource.
 * @param hasOwnResource The process has a resource of the user's, whose errors we cannot tell from those of the spec's operators.
 */
function isCausedByValue(cause: unknown, hasOwnResource: boolean): boolean {
  if (cause instanceof ResourceError)
    return cause.code === 'RESOURCE_BAD_VALUE' || cause.code === 'RESOURCE_INDEX_OUTSIDE_DOMAIN';
  return cause instanceof TlaEvaluationError || !hasOwnResource;
}
