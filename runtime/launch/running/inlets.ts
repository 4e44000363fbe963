/**
 * Hands the lines of the standard input to the endpoints and input channels of a node. A bad line must end no run, so it
 * meets two tests: on arrival it must fit its type, and when an archetype reads it, the kernel looks ahead for a failure.
 */
import { Deque } from '../../deque.ts';
import type { ArchetypeError, Resource } from '../../kernel/index.ts';
import type { InputScreen, ResourceView } from '../../kernel/dry-runs/look-ahead.ts';
import { RecordedContext } from '../../kernel/recording/recorded-context.ts';
import type { InputChannel } from '../../resources/index.ts';
import { Endpoint, ResourceError } from '../../resources/index.ts';
import { TlaEvaluationError } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Deployment } from '../planning/deployment.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import type { Running } from './idleness.ts';
import type { Delivery } from './link.ts';
import { examplesFor, misspellingIn } from './model-inputs.ts';

/** An archetype would have failed on a line, which is therefore left out. */
export class RefusedLine extends Error {
  declare readonly cause: ArchetypeError;

  constructor(cause: ArchetypeError) {
    const remedy =
      'If the line is right, the cause lies in another line of that step, or in the state. Let the spec handle that.';
    super(`the line is skipped, since with it ${cause.message}\n  ${remedy}`, { cause });
  }
}

/** Tells the node about its lines. */
interface Listener {
  /** A refused call rejects instead. */
  onRefusedInput(place: string, refusal: RefusedLine): void;
  warn(place: string, text: string): void;
}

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

export class Inlets {
  private readonly deployment: Deployment;
  private readonly listener: Listener;
  /** The model's inputs for each parameter without a type. */
  private readonly examples = new Map<Reference, readonly Value[]>();
  private readonly places = new Map<InputChannel, Places>();

  constructor(deployment: Deployment, listener: Listener) {
    this.deployment = deployment;
    this.listener = listener;
  }

  /** Call it before the process takes its first step. */
  add(process: Running): void {
    const references = process.references.filter(({ stream }) => stream === 'call' || stream === 'input');
    if (references.length === 0) return;
    for (const reference of references) this.examples.set(reference, examplesFor(process, reference));
    const inlets = references.map(({ name }) => process.resources[name] as Endpoint | InputChannel);
    process.context.screen = this.screenOf(process, inlets);
  }

  /** Resolves to the reply of a call, or to undefined once an input is in its channel. */
  async deliver(
    { iface, resources }: Running,
    reference: Reference,
    { place, data }: Delivery,
  ): Promise<unknown> {
    const examples = this.examples.get(reference) ?? [];
    const { name, mapping, stream } = reference;
    const { reader, settings } = this.deployment;
    const warn = (text: string): void => this.listener.warn(place, text);
    // Release 0.3.0 has no claims, so no program relies on its reading there.
    const refusesDoubt = mapping.claim !== undefined || settings.get('refuseAmbiguousTexts')?.value === true;
    const evidence = { examples, warn: refusesDoubt ? undefined : warn };
    const value = reader.line(data, `the ${stream}`, mapping.reads?.(iface), evidence);
    const misspelling = misspellingIn(value, examples);
    if (misspelling !== undefined) warn(misspelling);
    const inlet = resources[name] as Endpoint | InputChannel;
    if (inlet instanceof Endpoint) return inlet.call(value);
    this.placesOf(inlet).add(place);
    return inlet.send(value);
  }

  private screenOf(process: Running, inlets: readonly (Endpoint | InputChannel)[]): InputScreen {
    const { references, context } = process;
    const views = new Map<Resource | undefined, ResourceView>();
    for (const { name, mapping, plan } of references)
      views.set(context.refParams.get(name), {
        name: mapping.variable ?? `.${name}`,
        kind: (plan && kindsOfModels[plan.model]) ?? 'opaque',
      });
    return {
      hasTakenInput: () => inlets.some(({ hasTaken }) => hasTaken),
      viewOf: (resource) => views.get(resource) ?? { name: '', kind: 'opaque' },
      refuse: (failure) => {
        if (!isCausedByValue(failure.cause, process)) return false;
        if (context instanceof RecordedContext) context.noteSkipped(failure.message);
        for (const inlet of inlets) this.discardTaken(inlet, new RefusedLine(failure));
        return true;
      },
    };
  }

  private discardTaken(inlet: Endpoint | InputChannel, refusal: RefusedLine): void {
    if (inlet instanceof Endpoint) return inlet.rejectTaken(refusal);
    const first = inlet.removed;
    inlet.dropTaken();
    for (let number = first; number < inlet.removed; number += 1)
      this.listener.onRefusedInput(this.placesOf(inlet).at(number), refusal);
  }

  private placesOf(channel: InputChannel): Places {
    const places = this.places.get(channel) ?? new Places(channel);
    this.places.set(channel, places);
    return places;
  }
}

/** The places of the lines in an input channel. */
class Places {
  private readonly channel: InputChannel;
  private readonly places = new Deque<string>();
  /** The number of earlier lines, which have left the channel. */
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

/** False if the failure would have come with any other value too, as that of a closed resource. */
export function isCausedByValue(cause: unknown, { references }: BoundProcess): boolean {
  if (cause instanceof ResourceError)
    return cause.code === 'RESOURCE_BAD_VALUE' || cause.code === 'RESOURCE_INDEX_OUTSIDE_DOMAIN';
  // We cannot tell the errors of a user's own resource from those of the spec's operators.
  return cause instanceof TlaEvaluationError || references.every(({ plan }) => plan !== undefined);
}
