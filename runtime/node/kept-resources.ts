/**
 * A node keeps the host's resources open between runs, and closes them when it closes. But a host may create resources
 * for each of a million runs, and a list of them all would grow without bound.
 *
 * So the node holds a resource strongly only while closing it would make a difference. It refers to the others weakly,
 * and they leave memory once the host has dropped them.
 *
 * | resource | held strongly |
 * | --- | --- |
 * | one whose `close` may free a file, a socket or a stored name | until somebody closes it |
 * | an endpoint or a channel to or from the host | while the host waits on it |
 * | a timer, a task, a variable in memory and the like | never |
 *
 * The node cannot see what the `close` of an unknown class does, so it puts those in the first row.
 */
import { Resource } from '../kernel/index.ts';
import type { Carrier } from '../kernel/index.ts';
import {
  addUser,
  OwnedResources,
  partsOf,
  removeUser,
  userCountOf,
} from '../kernel/ending/owned-resources.ts';
import { FileResource } from '../resources/files/file-resource.ts';
import * as resources from '../resources/index.ts';

/** The resources on which a host can wait. The waiting code may have the only reference, and `close` must reject it. */
const awaitableKinds = [
  resources.Endpoint,
  resources.InputChannel,
  resources.OutputChannel,
  resources.SingleOutputChannel,
];
type Awaitable = InstanceType<(typeof awaitableKinds)[number]>;

/**
 * The `close` methods whose effect only a holder of the resource could notice, so an unreachable resource needs no
 * call. A timer that is set counts as a holder. Methods are compared instead of classes, since a subclass may override
 * `close`.
 */
const harmlessCloses = new Set<unknown>(
  [
    ...awaitableKinds,
    Resource,
    FileResource,
    resources.Channel,
    resources.ClockResource,
    resources.CustomInChan,
    resources.FailureDetector,
    resources.FileSystem,
    resources.HashMap,
    resources.Task,
    resources.TimerResource,
  ].map(({ prototype }) => prototype.close),
);

/**
 * A collection drops its dead entries when it exceeds twice its last size plus this, which takes constant amortised
 * time.
 */
const slack = 8;

export class KeptResources {
  /** The resources that were added. The node counts as one user of each, so no context closes them. */
  private readonly known = new WeakSet<Resource>();
  /** The stores and hubs that these resources use. They close after the resources. */
  private readonly carriers = new Set<Carrier>();
  /** All known resources, in the order of their arrival. */
  private references: WeakRef<Resource>[] = [];
  private referencesLimit = slack;
  /** Strong references to the resources that may hold a file, a socket or a stored name. Closing one removes it. */
  private readonly unclosed = new Set<Resource>();
  /** Strong references to the resources on which the host waits, or did so lately. */
  private readonly awaited = new Set<Awaitable>();
  private awaitedLimit = slack;

  /** @param carriers The node's own store and hub. */
  constructor(carriers: readonly Carrier[]) {
    for (const carrier of carriers) this.addCarrier(carrier);
  }

  /** Keeps a resource and its parts open until `close`. A repeated call finds the parts that are new. */
  add(resource: Resource): void {
    for (const part of partsOf(resource)) if (!this.known.has(part)) this.addPart(part);
  }

  /** The resources that are still in memory, and their parts. */
  all(): Resource[] {
    const reachable = this.references.flatMap((reference) => reference.deref() ?? []);
    return [...new Set(reachable.flatMap(partsOf))];
  }

  /** True unless a live context or another node uses the resource. */
  isUnused(resource: Resource): boolean {
    return userCountOf(resource) === Number(this.known.has(resource));
  }

  /** Gives up the node's use of everything, and closes what nobody else uses. See `OwnedResources.close`. */
  close(closeOne: (thing: Carrier) => Promise<void>): Promise<void> {
    const all = this.all();
    for (const resource of all) {
      if (this.known.delete(resource)) removeUser(resource);
      if (isAwaitable(resource) && resource.onAwaited === this.holdAwaited) resource.onAwaited = undefined;
    }
    for (const carrier of this.carriers) removeUser(carrier);
    return new OwnedResources(all, [...this.carriers]).close(closeOne);
  }

  private addPart(part: Resource): void {
    this.known.add(part);
    addUser(part);
    this.refer(part);
    for (const carrier of part.sharedCarriers()) this.addCarrier(carrier);
    part.followElements?.('node', (element) => this.add(element));
    if (harmlessCloses.has(part.close) && this.followWaits(part)) return;
    this.unclosed.add(part);
    afterClose(part, () => this.unclosed.delete(part));
  }

  private addCarrier(carrier: Carrier): void {
    if (!this.carriers.has(carrier)) addUser(carrier);
    this.carriers.add(carrier);
  }

  private refer(part: Resource): void {
    this.references.push(new WeakRef(part));
    if (this.references.length <= this.referencesLimit) return;
    this.references = this.references.filter((reference) => reference.deref() !== undefined);
    this.referencesLimit = 2 * this.references.length + slack;
  }

  /**
   * Arranges to hold the resource while the host waits on it. Returns false if that is impossible, because another node
   * has taken its only listener.
   */
  private followWaits(part: Resource): boolean {
    if (!isAwaitable(part)) return true;
    if (part.onAwaited !== undefined) return false;
    part.onAwaited = this.holdAwaited;
    if (part.isAwaited) this.holdAwaited(part);
    return true;
  }

  private readonly holdAwaited = (resource: Resource): void => {
    if (this.awaited.size > this.awaitedLimit) {
      for (const earlier of this.awaited) if (!earlier.isAwaited) this.awaited.delete(earlier);
      this.awaitedLimit = 2 * this.awaited.size + slack;
    }
    this.awaited.add(resource as Awaitable);
  };
}

function isAwaitable(resource: Resource): resource is Awaitable {
  return awaitableKinds.some((kind) => resource instanceof kind);
}

/** Calls `listener` whenever `close` has succeeded. It wraps the method, because the host's own classes announce nothing. */
export function afterClose(resource: Resource, listener: () => void): void {
  const close: (...args: unknown[]) => Promise<void> = resource.close.bind(resource);
  resource.close = async (...args: unknown[]) => {
    await close(...args);
    listener();
  };
}
