import { nodeEnvironment } from 'mpcal-ts/runtime';
import type { Environment } from 'mpcal-ts/runtime';
import { showValue } from '../../shared/text.ts';
import { configOfAddresses } from '../config/cluster-addresses.ts';
import type { ClusterAddresses } from '../config/cluster-addresses.ts';
import { clientsInWords, loadConfig } from '../config/config.ts';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import type { Interpose } from '../protocol/bind-server.ts';
import { list } from '../protocol/listing.ts';
import type { ListOptions } from '../protocol/listing.ts';
import { NodeIds } from '../protocol/node-ids.ts';
import { checkRequest } from '../protocol/requests.ts';
import type { Answer, KeyValue, Request } from '../protocol/requests.ts';
import { configuredStart } from '../protocol/sessions.ts';
import type { ClientIdentity } from './bind-client.ts';
import { ClientLanes } from './lanes.ts';
import { RequestPool } from './request-pool.ts';
import { changeServer } from './server-changes.ts';

/** One connection can announce 4,096 mailboxes. */
const mostGuests = 4_000;

export interface ConnectOptions {
  /**
   * Which clients of the configuration this process is: it can have as many requests under way. They share one address. Unless given, all
   * that share the address of client 1. One process at a time may use an id. With an empty list, or if the configuration lists no clients, the
   * process needs neither id nor address, and any number of processes can connect; all servers must be of this version then.
   */
  readonly clientIds?: readonly number[];
  /** Without client ids: requests that are under way at the same time, at most. Others queue. 256 unless given. */
  readonly concurrentRequests?: number;
  /** A request without an answer for so long is rejected with RAFTKVS_NO_ANSWER; without it, requests wait until they are answered. */
  readonly requestTimeoutMilliseconds?: number | undefined;
  /** Clock, chance and event loop; Node's unless given. */
  readonly environment?: Environment;
  /** Unless given, archetypes use their resources directly. */
  readonly interpose?: Interpose;
}

/**
 * A connection to a cluster, for any number of concurrent requests. All are linearizable. If one that changes something rejects with
 * RAFTKVS_NO_ANSWER, it may still take effect, once.
 */
export interface RaftkvsClient {
  /** The value of a key; undefined when it has none. */
  get(key: string): Promise<string | undefined>;
  /** Resolves once the value is on the disks of a majority. */
  put(key: string, value: string): Promise<void>;
  /** Removes a key with its value; answers whether it had one. */
  delete(key: string): Promise<boolean>;
  /** Puts a value if the key has the value `expected`, or has none if that is undefined; answers whether it did. */
  compareAndSet(key: string, expected: string | undefined, value: string): Promise<boolean>;
  /**
   * Keys with their values, in the order of the keys by code points. Up to 10,000 pairs or 1 MB are read at one moment; for more there are several requests,
   * between which others may change something.
   */
  list(options?: ListOptions): Promise<KeyValue[]>;
  /** Adds a server to the cluster. Resolves once the cluster has committed that; the server becomes a voter when it has caught up. */
  addServer(id: number, addresses: ServerAddresses): Promise<void>;
  /** Removes a server from the cluster. Resolves once the cluster has committed that. */
  removeServer(id: number): Promise<void>;
  /** Rejects what is under way and gives up the address. May be called more than once. */
  close(): Promise<void>;
}

/**
 * Connects to a cluster, given its configuration, the path of the file, or the addresses of its servers. The servers need not run yet: requests wait
 * for them. Rejects with RAFTKVS_CANNOT_START when the address of the clients is in use, and throws ConfigError for a bad configuration.
 */
export async function connect(
  cluster: RaftkvsConfig | ClusterAddresses | string,
  options: ConnectOptions = {},
): Promise<RaftkvsClient> {
  const config = configOf(cluster);
  const { requestTimeoutMilliseconds, environment = nodeEnvironment(), interpose } = options;
  const { concurrentRequests = 256 } = options;
  if (!Number.isInteger(concurrentRequests) || concurrentRequests < 1 || concurrentRequests > mostGuests) {
    const message = `concurrentRequests expects a whole number from 1 to ${mostGuests}, but got ${showValue(concurrentRequests)}`;
    throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
  }
  const own = clientsOf(config, options.clientIds, environment);
  const onFailure = (error: RaftkvsError): void => pool.close(error);
  const lanes = await ClientLanes.open(config, own, { environment, interpose, onFailure });
  const newLane = () => (lanes.length < concurrentRequests ? lanes.startGuest() : undefined);
  const pool = new RequestPool<Request, Answer>(
    own === undefined ? [] : lanes.start(own.identities),
    { environment, requestTimeoutMilliseconds },
    own === undefined ? newLane : undefined,
  );
  let closing: Promise<void> | undefined;
  return {
    ...operations(config, (request) => {
      const needsUpgrade = own === undefined || (request.type !== 'get' && request.type !== 'put');
      if (!needsUpgrade || !lanes.versions.mayHaveOld) return pool.submit(request);
      return lanes.versions
        .findOld()
        .then(requireUpgrade)
        .then(() => pool.submit(request));
    }),
    close: () => {
      pool.close();
      return (closing ??= lanes.close());
    },
  };
}

/** Throws RAFTKVS_BAD_REQUEST if there is a server of the first version. */
function requireUpgrade(old: number | undefined): void {
  if (old === undefined) return;
  const message = `server ${old} runs the first version, which knows only get and put from clients with an id: upgrade it`;
  throw new RaftkvsError('RAFTKVS_BAD_REQUEST', message);
}

/** The requests of a client in terms of one function that sends them. */
function operations(
  config: RaftkvsConfig,
  submit: (request: Request) => Promise<Answer>,
): Omit<RaftkvsClient, 'close'> {
  const ask = async (request: Request): Promise<Answer> => {
    checkRequest(request);
    const answer = await submit(request);
    if (!answer.isEnded) return answer;
    const message =
      'the cluster ended the session of this client meanwhile: the change may have taken effect';
    throw new RaftkvsError('RAFTKVS_NO_ANSWER', message);
  };
  return {
    get: async (key) => {
      const { ok, value } = await ask({ type: 'get', key });
      return ok ? value : undefined;
    },
    put: async (key, value) => void (await ask({ type: 'put', key, value })),
    delete: async (key) => (await ask({ type: 'delete', key })).ok,
    compareAndSet: async (key, expected, value) => (await ask({ type: 'cas', key, expected, value })).ok,
    list: (options = {}) => list(options, ask),
    addServer: (id, addresses) => changeServer(config, id, { ...addresses }, ask),
    removeServer: (id) => changeServer(config, id, undefined, ask),
  };
}

function configOf(cluster: RaftkvsConfig | ClusterAddresses | string): RaftkvsConfig {
  if (typeof cluster === 'string') return loadConfig(cluster);
  return 'numServers' in cluster ? cluster : configOfAddresses(cluster);
}

/** The clients of the configuration that a process is: where they listen, and who they are. */
interface OwnClients {
  readonly address: string;
  readonly owner: string;
  readonly identities: readonly ClientIdentity[];
}

/** Undefined for a process that needs no client id. Throws RAFTKVS_CANNOT_START for ids that do not exist or share no address. */
function clientsOf(
  config: RaftkvsConfig,
  wanted: readonly number[] | undefined,
  environment: Environment,
): OwnClients | undefined {
  if (wanted?.length === 0 || (wanted === undefined && config.clients.size === 0)) return undefined;
  const address = config.clients.get(wanted?.[0] ?? 1) ?? '';
  const clientIds = wanted ?? [...config.clients].flatMap(([id, place]) => (place === address ? [id] : []));
  for (const id of clientIds) {
    if (config.clients.get(id) !== address) {
      const known = config.clients.has(id)
        ? `client ${id} has another address than client ${clientIds[0]}: connect for each address`
        : `there is no client ${id}: the configuration has ${clientsInWords(config)}`;
      throw new RaftkvsError('RAFTKVS_CANNOT_START', known);
    }
  }
  if (new Set(clientIds).size < clientIds.length) {
    throw new RaftkvsError('RAFTKVS_CANNOT_START', 'clientIds must name no client twice');
  }
  const ids = new NodeIds(config.numServers);
  const start = configuredStart(environment.random());
  const identities = clientIds.map((id) => ({ node: ids.client(id), start }));
  return { address, owner: `client ${clientIds[0]}`, identities };
}
