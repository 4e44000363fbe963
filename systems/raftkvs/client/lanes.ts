import { asFunction, fieldOf, newRelaxedMailboxes, openNode, withScheduler } from 'mpcal-ts/runtime';
import type {
  ChannelOptions,
  Environment,
  Hub,
  Mailboxes,
  Schema,
  SystemNode,
  Transport,
  Value,
} from 'mpcal-ts/runtime';
import type { MessageToClient } from '../../../generated/raftkvs/raftkvs.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { lowestGuest } from '../config/node-ids.ts';
import { RaftkvsError } from '../errors.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import type { ClientConstants } from '../protocol/constants.ts';
import { hubEnvironment } from '../protocol/hub-environment.ts';
import type { Interpose } from '../protocol/interpose.ts';
import { linkOptions, mailboxesOptions } from '../protocol/links.ts';
import { clientMessageSchema, senderOf } from '../protocol/messages.ts';
import { frameLimitBytes } from '../protocol/requests.ts';
import { scheduling } from '../protocol/scheduling.ts';
import { nil } from '../protocol/server-variables.ts';
import { guestStart } from '../protocol/sessions.ts';
import { startFailure } from '../start-failure.ts';
import { KnownServers } from './known-servers.ts';
import { ClientLane } from './lane.ts';
import type { ClientIdentity } from './lane.ts';
import { LeaderDetectors } from './leader-detectors.ts';

/** The address and identities of the configured clients that this process acts as. */
export interface OwnClients {
  readonly address: string;
  readonly owner: string;
  readonly identities: readonly ClientIdentity[];
}

export interface ClientLanesOptions {
  readonly spec: CompiledSpec;
  readonly constants: ClientConstants;
  readonly environment: Environment;
  readonly transport: Transport | undefined;
  readonly interpose?: Interpose | undefined;
  /** Called when a client hits a fatal error. */
  readonly onFailure: (error: RaftkvsError) => void;
}

/** The clients of one process and their shared node. */
export class ClientLanes {
  readonly servers: KnownServers;
  private readonly config: RaftkvsConfig;
  private readonly options: ClientLanesOptions;
  private readonly node: SystemNode<number>;
  private readonly failureDetector: LeaderDetectors;
  private readonly backlog = { bytes: 0 };
  private readonly schema: Schema<MessageToClient>;
  private readonly lanes: ClientLane[] = [];
  private readonly nets = new Set<Mailboxes<MessageToClient>>();
  /** The leader that the last response named. */
  private leader: Value | undefined = undefined;

  private constructor(config: RaftkvsConfig, node: SystemNode<number>, options: ClientLanesOptions) {
    const { onFailure } = options;
    this.config = config;
    this.options = options;
    this.node = node;
    this.schema = clientMessageSchema(options.spec);
    const onMoved = (server: number): void => {
      for (const net of this.nets) net.readdress(server);
      this.failureDetector.readdress(server);
    };
    const onStanding = (): void => this.lanes.forEach((lane) => lane.review());
    this.servers = new KnownServers(config, node.hub, node.self, {
      onMoved,
      onStanding,
      onFailure,
      onNews: (descriptions) => this.failureDetector.observe(descriptions),
    });
    this.failureDetector = new LeaderDetectors(config, this.servers, node.hub);
    // The node owns these only once it has run a client.
    node.hub.onClose(() => void Promise.all([this.servers.close(), this.failureDetector.close()]));
  }

  /** Opens a port only if `listen` is set. Rejects with RAFTKVS_CANNOT_START if that address is unusable. */
  static async open(
    config: RaftkvsConfig,
    listen: OwnClients | undefined,
    options: ClientLanesOptions,
  ): Promise<ClientLanes> {
    const { environment, transport } = options;
    const node = await openNode({
      self: listen?.identities[0]?.node ?? newGuest(environment),
      listen: listen?.address,
      environment,
      transport,
      scheduler: scheduling,
      strict: true,
      // A server may lead soon after its restart. A request that is dropped during a backoff would cost a timeout.
      hub: { environment: hubEnvironment(environment), frameLimitBytes, backoffMilliseconds: 0 },
    }).catch((error: unknown) => {
      throw startFailure(error, `the address ${listen?.address} of ${listen?.owner}`);
    });
    return new ClientLanes(config, node, options);
  }

  get length(): number {
    return this.lanes.length;
  }

  /** The means to send messages that are not the spec's. */
  get connection(): { readonly hub: Hub; readonly link: ChannelOptions } {
    return { hub: this.node.hub, link: linkOptions(this.config) };
  }

  /** Starts configured clients. */
  start(identities: readonly ClientIdentity[]): readonly ClientLane[] {
    const { spec, constants } = this.options;
    const net = this.newMailboxes(identities.map(({ node }) => node));
    return identities.map((identity) => {
      const lane = this.newLane(identity, net);
      this.watch(this.node.run(spec.newAClient, { self: identity.node, constants, params: lane.params }));
      this.lanes.push(lane);
      return lane;
    });
  }

  /** Starts a guest, which is a client without an entry in the configuration. */
  startGuest(): ClientLane {
    const node = newGuest(this.options.environment);
    return this.start([{ node, start: guestStart }])[0] as ClientLane;
  }

  /** Starts a guest, and stops it after `work`. Returns its node id. */
  async withNewGuest(work: (lane: ClientLane) => Promise<void>): Promise<number> {
    const node = newGuest(this.options.environment);
    const net = this.newMailboxes([node]);
    const lane = this.newLane({ node, start: guestStart }, net);
    // The node would keep this client's resources until it closes.
    const bindings = { self: node, constants: this.options.constants, params: lane.params };
    const context = this.options.spec.newAClient(bindings, withScheduler(this.node.scheduler));
    this.watch(context.run());
    try {
      await work(lane);
      return node;
    } finally {
      await context.stop();
      await Promise.all([lane.params.timeout.close(), net.close()]);
      this.nets.delete(net);
    }
  }

  close(): Promise<void> {
    return this.node.close();
  }

  private watch(running: Promise<void>): void {
    running.catch((cause: unknown) =>
      this.options.onFailure(new RaftkvsError('RAFTKVS_FAILED', 'a client failed', { cause })),
    );
  }

  private newLane(identity: ClientIdentity, net: Mailboxes<MessageToClient>): ClientLane {
    const { config, failureDetector: fd, servers, backlog } = this;
    return new ClientLane(identity, { ...this.options, config, net, fd, servers, backlog });
  }

  private newMailboxes(local: readonly number[]): Mailboxes<MessageToClient> {
    const net = newRelaxedMailboxes({
      ...mailboxesOptions(this.config),
      addressOf: (node) => this.servers.server(node as number)?.mailboxAddr,
      hub: this.node.hub,
      local,
      schema: this.schema,
      senderOf,
      onReceived: (message) => this.noteHints(message),
    });
    this.nets.add(net);
    return net;
  }

  /** Records the leader and any server addresses in a message that fits the schema. */
  private noteHints(message: Value): void {
    const leader = fieldOf(message, 'mleaderHint');
    // The detector of a new leader may not have polled since that server restarted.
    if (leader !== this.leader && leader !== nil && fieldOf(message, 'msuccess') === false)
      this.failureDetector.readdress(leader as number);
    if (leader !== nil) this.leader = leader;
    const servers = asFunction(message).get('mservers');
    if (servers !== undefined) this.servers.noteHint(fieldOf(message, 'msource') as number, servers);
  }
}

const guestCount = Number.MAX_SAFE_INTEGER - lowestGuest;

function newGuest(environment: Environment): number {
  return lowestGuest + Math.floor(environment.random() * guestCount);
}
