/**
 * `openNode` is where a host program begins. It turns a few options into the parts that all archetypes of a process
 * share: a scheduler, a durable store and a hub. It hands them to a `SystemNode` (node.ts), which runs the archetypes.
 *
 *     const node = await openNode({ self: 1, listen: '127.0.0.1:8001', directory: 'data/1' });
 *     await node.run(newAServer, { params: { timeout: 500 } });
 *     await node.close();
 *
 * The options are checked before anything opens. The storage opens before the socket, so peers never reach a node whose
 * directory turns out to be locked or to belong to another node. `openNode` does not contact any peer.
 */
import { strictSchedulers } from '../kernel/assumptions/audit.ts';
import { ContextConfigError, DurableStore, nameNode, nodeEnvironment, Scheduler } from '../kernel/index.ts';
import type { Environment, SchedulerOptions, Storage } from '../kernel/index.ts';
import { schedulerRules } from '../kernel/scheduling/scheduler.ts';
import { newTlsTransport, startHub } from '../net/index.ts';
import type { HubOptions, TlsOptions, Transport } from '../net/index.ts';
import { closedFault, isFields, rule } from '../option-faults.ts';
import type { Rules } from '../option-faults.ts';
import { directoryOf } from '../resources/durable/directory-size.ts';
import { incarnationOf } from '../resources/durable/identified-storage.ts';
import { openLevelStorage } from '../resources/durable/level-storage.ts';
import { mixedFilesWarning } from '../resources/durable/mixed-files.ts';
import { nestedStoreWarning } from '../resources/durable/nested-stores.ts';
import { requireNumber } from '../resources/errors.ts';
import { RedoLog } from '../resources/files/redo-log.ts';
import { toTlaString, toValue } from '../tla/index.ts';
import type { Plain } from '../tla/index.ts';
import { CloseLimit } from './close-limit.ts';
import { ownedStorage } from './inventory.ts';
import type { OwnerIds } from './inventory.ts';
import { SystemNode } from './node.ts';
import { addressBookOf } from './peers.ts';
import type { Peers } from './peers.ts';

/** The options of `openNode`. A node without `listen` and `directory` opens no port and stores nothing. */
export interface NodeOptions<Self> {
  /** The id of this process in the spec. Default: the address at which peers reach it. */
  readonly self?: Self;
  /** The `host:port` to listen on. Port 0 picks a free one. Default: peers can only answer, on relaxed mailboxes. */
  readonly listen?: string | undefined;
  /** The `host:port` at which peers reach the node, if that is not `listen`. Port 0 stands for the port of `listen`. */
  readonly advertise?: string | undefined;
  /** Encrypts and authenticates every connection. A simulation ignores it. Default: plain TCP. */
  readonly tls?: TlsOptions | undefined;
  /**
   * The address of each other node, by its id. Default: none. But if `self` is left out, every id is the address of its
   * node.
   */
  readonly peers?: Peers | undefined;
  /** The folder for durable state. It is created if it is missing. Default: the node stores nothing. */
  readonly directory?: string | undefined;
  /** Opens `directory` with the option `pin` of `openLevelStorage`. Default: false. */
  readonly pinDirectory?: boolean | undefined;
  /** Refuses to start an archetype whose constants or resources are not what the check assumed. Default: a warning. */
  readonly strict?: boolean | undefined;
  /** The id that the node had when it last used `directory`. Default: the directory of another id is refused. */
  readonly formerSelf?: Plain | undefined;
  /** The time that `close` waits for each commit, sync or resource that is stuck. Default: 10,000. */
  readonly closeTimeoutMilliseconds?: number | undefined;
  /** Takes the place of `directory`, for example in a test. The node closes it. */
  readonly storage?: Storage | undefined;
  /** Supplies time and random numbers, and receives warnings. Default: Node's. */
  readonly environment?: Environment | undefined;
  /** Carries the bytes between nodes, for example in a test. Default: TCP. */
  readonly transport?: Transport | undefined;
  /** The limits and features of the network, such as `frameLimitBytes`. Its `environment` is the node's by default. */
  readonly hub?: Partial<Pick<HubOptions, keyof typeof hubRules>> | undefined;
  /** Limits the time that archetypes run before they yield to other archetypes and to I/O. */
  readonly scheduler?: SchedulerOptions | undefined;
}

// prettier-ignore
const hubRules = {
  name: true, frameLimitBytes: true, frameLimitOf: true, connectionLimit: true, handshakeTimeoutMilliseconds: true,
  lingerMilliseconds: true, backoffMilliseconds: true, features: true, environment: true,
} as const;

// prettier-ignore
const optionRules: Rules<NodeOptions<Plain>> = {
  self: true, listen: true, advertise: true, tls: true, peers: true, formerSelf: true,
  closeTimeoutMilliseconds: true, environment: true, transport: true, strict: true, hub: true, scheduler: true,
  directory: rule.text('the path of a folder'),
  pinDirectory: rule.flag,
  storage: rule.object('an open storage (await it, or give a path as directory)'),
};

/** Matches `0.0.0.0:8001`, `[::]:8001` and `:8001`. */
const allInterfaces = /^(0\.0\.0\.0|\[::\]|):\d+$/;

/**
 * Opens a node: one process of your system, with its network, storage and clock. It opens the storage first, and then
 * listens. If either fails, it rejects, and nothing stays open. Close the node when your program ends, so that
 * everything reaches the disk and the peers.
 * @example
 * ```ts
 * import { openNode } from 'mpcal-ts/runtime';
 *
 * const node = await openNode({ self: 1, listen: '127.0.0.1:0', directory: 'data/node-1' });
 * console.log(node.address?.startsWith('127.0.0.1:')); // => true
 * await node.close();
 * ```
 */
export async function openNode<Self extends Plain = string>(
  options: NodeOptions<Self>,
): Promise<SystemNode<Self>> {
  const fault = faultOf(options);
  if (fault !== undefined) throw new ContextConfigError(`openNode: ${fault}`);
  const { self, listen, advertise, environment = nodeEnvironment() } = options;
  const { formerSelf, closeTimeoutMilliseconds = 10_000 } = options;
  requireNumber('closeTimeoutMilliseconds', closeTimeoutMilliseconds, 1, false);
  const limit = new CloseLimit(environment.clock, closeTimeoutMilliseconds);
  const ids = {
    self: self === undefined ? undefined : toValue(self, 'self'),
    formerSelf: formerSelf === undefined ? undefined : toValue(formerSelf, 'formerSelf'),
  };
  const addressOf = addressBookOf(options.peers ?? (self === undefined ? String : {}));
  const transport = options.transport ?? secureTransport(options, environment);
  const scheduler = new Scheduler(environment, options.scheduler);
  if (options.strict === true) strictSchedulers.add(scheduler);
  if (self !== undefined) nameNode(scheduler, toTlaString(toValue(self)));
  const storage = await openStorage(options, ids, environment);
  const store = storage && new DurableStore(storage, scheduler);
  try {
    // A simulated process has written no real files.
    if (store !== undefined && environment.simulation === undefined)
      await RedoLog.of(store).redoAtStart(directoryOf(store.storage), (problem) =>
        environment.warn?.(problem),
      );
    const hub = await startHub({
      ...options.hub,
      environment: options.hub?.environment ?? environment,
      ...(listen !== undefined && { listenAddress: listen }),
      advertisedAddress: advertise,
      transport,
    });
    // Peers recognise the next life of this node by the id of its data, even if it has no fixed address.
    const incarnation = storage && incarnationOf(storage);
    if (incarnation !== undefined) hub.nameAfter(incarnation);
    return new SystemNode((self ?? hub.advertisedAddress) as Self, {
      scheduler,
      hub,
      store,
      addressOf,
      hasPeers: options.peers !== undefined,
      limit,
    });
  } catch (error) {
    await store?.close();
    throw error;
  }
}

/** The node's storage, if it has one. After a rejection, that is closed. */
async function openStorage(
  { directory, pinDirectory, storage: given }: NodeOptions<Plain>,
  ids: OwnerIds,
  environment: Environment,
): Promise<Storage | undefined> {
  if (directory === undefined) {
    if (given !== undefined) await warnOfMixedFiles(given, environment);
    return given;
  }
  const nestedWarning = environment.simulation === undefined ? nestedStoreWarning(directory) : undefined;
  if (nestedWarning !== undefined) environment.warn?.(nestedWarning);
  const disk = await (environment.simulation?.openStorage(directory) ??
    openLevelStorage(directory, { pin: pinDirectory }));
  await warnOfMixedFiles(disk, environment);
  return ownedStorage(disk, directory, ids);
}

/** A host may refuse such a directory by throwing from `warn`. It must then be able to restore and open it. */
async function warnOfMixedFiles(storage: Storage, environment: Environment): Promise<void> {
  const warning = mixedFilesWarning(storage);
  try {
    if (warning !== undefined) environment.warn?.(warning);
  } catch (error) {
    await storage.close();
    throw error;
  }
}

/** Peers would drop every message for a node whose certificate does not fit its id, so we refuse to start. */
function secureTransport(options: NodeOptions<Plain>, environment: Environment): Transport | undefined {
  const { tls, self, advertise, listen } = options;
  const transport = tls === undefined ? undefined : newTlsTransport(tls, environment);
  const identity = transport?.identity;
  const id = toValue(self ?? advertise ?? listen ?? '');
  if (identity?.mayActAs(id) !== false) return transport;
  throw new ContextConfigError(
    `openNode: the certificate ${tls?.cert} is for "${identity.name}", which may not act as ${toTlaString(id)}. ` +
      'Use a certificate whose common name is the id, or give tls.mayActAs.',
  );
}

/** The first mistake in the options, in words for the user. Undefined if there is none. */
function faultOf(options: NodeOptions<Plain>): string | undefined {
  if (!isFields(options as unknown)) return 'expected options such as { self, listen, directory }';
  const { self, listen, advertise, directory, storage, tls, transport } = options;
  const unknown =
    closedFault(options, optionRules) ??
    closedFault(options.hub, hubRules, 'hub.') ??
    closedFault(options.scheduler, schedulerRules, 'scheduler.');
  if (unknown !== undefined) return unknown;
  if (typeof (options.strict ?? false) !== 'boolean') return 'strict must be true or false';
  if (directory !== undefined && storage !== undefined) return 'give either directory or storage, not both';
  if (options.pinDirectory === true && storage !== undefined)
    return 'pinDirectory needs directory. To pin a storage, give openLevelStorage the option pin.';
  if (tls !== undefined && transport !== undefined) return 'give either tls or transport, not both';
  if (self !== undefined) return undefined;
  if (listen === undefined) return 'the node needs an id. Give self, or listen to use the address as the id.';
  if (advertise !== undefined || !allInterfaces.test(listen)) return undefined;
  return `peers cannot dial ${listen}, so it cannot be the id. Give self or advertise, or listen on one interface.`;
}
