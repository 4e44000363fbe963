import {
  DurableStore,
  defineConstantOperator,
  defineConstantValue,
  ensureArchetypeRefParam,
  ensureMPCalContextConfigs,
  newMPCalContext,
  withChooser,
  withDurability,
  withScheduler,
} from '../../../runtime/kernel/index.ts';
import type { Environment, MPCalArchetype, MPCalContextConfig } from '../../../runtime/kernel/index.ts';
import { newInputChannel } from '../../../runtime/resources/channels/input-channel.ts';
import type { InputChannel } from '../../../runtime/resources/channels/input-channel.ts';
import { newTimerResource } from '../../../runtime/resources/channels/timer-resource.ts';
import {
  asFunction,
  fieldOf,
  interval,
  makeRecordFromObject,
  withoutKey,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { boundParameters } from '../../../systems/raftkvs/protocol/bind-server.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import { emptySnapshot } from '../../../systems/raftkvs/protocol/members.ts';
import { NodeIds } from '../../../systems/raftkvs/protocol/node-ids.ts';
import { listing } from '../../../systems/raftkvs/protocol/portions.ts';
import { serverParameters } from '../../../systems/raftkvs/server/parameters.ts';
import { newServerVariables } from '../../../systems/raftkvs/protocol/server-variables.ts';
import type { ServerVariables } from '../../../systems/raftkvs/protocol/server-variables.ts';
import type { Random } from '../../seeded-random.ts';
import { RandomChooser, RandomScheduler } from './stepped-kernel.ts';
import type { VirtualTime } from '../../../simulation/virtual-time.ts';
import { Detector, DurableLog, DurableValue, logCommands, Mailboxes, Output } from './stepped-resources.ts';
import type { PacketPool, ValueDisk } from './stepped-resources.ts';
import { emptyDurableLog, LogView } from './log-view.ts';
import { oneElement, twoEntries } from './small-portions.ts';

/** The archetypes as a compiled module exports them. */
export interface RaftkvsModule {
  readonly AServer: MPCalArchetype;
  readonly AServerRequestVote: MPCalArchetype;
  readonly AServerAppendEntries: MPCalArchetype;
  readonly AServerAdvanceCommitIndex: MPCalArchetype;
  readonly AServerBecomeLeader: MPCalArchetype;
  readonly AServerReconfigure: MPCalArchetype;
  readonly AServerTakeSnapshot: MPCalArchetype;
  readonly AServerJoin: MPCalArchetype;
  readonly AClient: MPCalArchetype;
}

export interface ClusterOptions {
  readonly numServers: number;
  /** Servers that run from the start and may join the cluster later. */
  readonly numSpares?: number;
  readonly numClients: number;
  readonly maxAppendEntries: number;
  readonly maxApply: number;
}

/** The environment that all simulated processes share. */
export interface Surroundings {
  readonly module: RaftkvsModule;
  readonly options: ClusterOptions;
  readonly random: Random;
  readonly clock: VirtualTime;
  readonly network: PacketPool;
  readonly versions: Gauge;
  /** The servers that clients may ask. */
  readonly servers: Gauge;
  readonly isFull: Gauge;
  readonly isHandingOver: Gauge;
  readonly onFailure: (error: unknown) => void;
}

/** A data directory, which outlives the server's process. */
export interface Directory {
  readonly disk: ValueDisk;
  readonly incarnation: string;
  /** The directory is accepted from the start, like one that the first version wrote. */
  readonly isInherited: boolean;
}

/** True if the disk has no record that the cluster accepted the directory. */
export function isUnaccepted({ disk, incarnation, isInherited }: Directory): boolean {
  return disk.value(incarnation, !isInherited) === true;
}

const timing = { appendEntriesSendInterval: 50, leaderElection: { timeout: 150, timeoutOffset: 150 } };
const clientMilliseconds = 1500;

function constants({
  numServers,
  numSpares = 0,
  numClients,
  maxAppendEntries,
  maxApply,
}: ClusterOptions): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    defineConstantValue('NumServers', numServers),
    defineConstantValue('NumClients', numClients),
    defineConstantValue('MaxAppendEntries', maxAppendEntries),
    defineConstantValue('MaxApply', maxApply),
    defineConstantValue('Debug', false),
    defineConstantValue('ExploreFail', false),
    defineConstantValue('SendPulses', true),
    defineConstantValue('Thrifty', true),
    defineConstantValue('AddedServers', interval(numServers + 1, numServers + numSpares)),
    defineConstantValue('LeaderTimeoutReset', true),
    defineConstantValue('LogConcat', logCommands.concat),
    defineConstantValue('LogPop', logCommands.pop),
    defineConstantValue('LogDrop', logCommands.drop),
    defineConstantValue('LogReset', logCommands.reset),
    defineConstantValue('MaxSessions', 2),
    defineConstantOperator('Fitting', twoEntries),
    defineConstantOperator('SnapshotPart', oneElement),
    defineConstantOperator('Listing', listing),
    defineConstantOperator('WithoutKey', (data: Value, key: Value) => withoutKey(asFunction(data), key)),
  );
}

/** A group of contexts with their own scheduler, so that they can crash together. */
class Process {
  readonly id: number;
  readonly scheduler: RandomScheduler;
  readonly detector = new Detector();
  protected readonly around: Surroundings;
  protected readonly environment: Environment;

  constructor(id: number, around: Surroundings) {
    this.id = id;
    this.around = around;
    this.environment = {
      clock: around.clock,
      random: around.random,
      defer: () => undefined,
      print: () => undefined,
    };
    this.scheduler = new RandomScheduler(this.environment, around.random);
  }

  crash(): void {
    this.scheduler.halt();
    this.around.network.detach(this.id);
  }

  protected start(self: number, archetype: MPCalArchetype, config: MPCalContextConfig): void {
    const { random, options, onFailure } = this.around;
    const context = newMPCalContext(
      self,
      archetype,
      constants(options),
      withScheduler(this.scheduler),
      withChooser(new RandomChooser(random)),
      config,
    );
    context.run().catch(onFailure);
  }
}

/** The archetypes of a server, each with the `self` that the specification gives it. */
function serverArchetypes(ids: NodeIds, id: number): readonly (readonly [keyof RaftkvsModule, number])[] {
  return [
    ['AServer', id],
    ['AServerRequestVote', ids.requestVote(id)],
    ['AServerAppendEntries', ids.appendEntries(id)],
    ['AServerAdvanceCommitIndex', ids.advanceCommitIndex(id)],
    ['AServerBecomeLeader', ids.becomeLeader(id)],
    ['AServerReconfigure', ids.reconfigure(id)],
    ['AServerTakeSnapshot', ids.takeSnapshot(id)],
    ['AServerJoin', ids.join(id)],
  ];
}

/** One life of a server, from its start to its crash. Its disk outlives it. */
export class Server extends Process {
  readonly disk: ValueDisk;
  readonly store: DurableStore;
  readonly plog: DurableLog;
  readonly isLearner: DurableValue;
  private readonly compaction = new Gauge();
  private readonly term: DurableValue;
  private readonly variables: ServerVariables;
  private readonly net: Mailboxes;
  private view: { readonly of: Value; readonly log: LogView } | undefined = undefined;

  constructor(id: number, { disk, incarnation, isInherited }: Directory, around: Surroundings) {
    super(id, around);
    this.disk = disk;
    this.store = new DurableStore(disk, this.scheduler);
    this.plog = new DurableLog(disk, 'plog', emptyDurableLog);
    this.term = new DurableValue(disk, 'currentTerm', 0);
    this.isLearner = new DurableValue(disk, incarnation, !isInherited);
    const storage = {
      currentTerm: this.term,
      votedFor: new DurableValue(disk, 'votedFor', 0),
      log: this.plog,
      snapshot: new DurableValue(disk, 'snapshot', emptySnapshot(around.options.numServers)),
      cluster: new DurableValue(disk, 'cluster', ''),
      isLearner: this.isLearner,
      incarnation,
    };
    const log = makeRecordFromObject({
      index: fieldOf(this.plog.value, 'dropped'),
      term: fieldOf(fieldOf(storage.snapshot.value, 'start'), 'term'),
      entries: fieldOf(this.plog.value, 'entries'),
    });
    this.variables = newServerVariables(log, storage.snapshot.value);
    this.net = new Mailboxes(around.network, id);
    const { net, compaction, detector } = this;
    const resources = {
      net,
      netLen: net.length,
      fd: detector,
      versions: around.versions,
      compaction,
      storage,
      isFull: around.isFull,
      isHandingOver: around.isHandingOver,
      // The whole disk may be lost, so nothing reminds a server of an earlier directory.
      circumstances: {
        isAlone: around.options.numServers + (around.options.numSpares ?? 0) === 1,
        hadDirectory: false,
        hasLostMembers: false,
        isVouchedFor: false,
      },
    };
    const parameters = serverParameters(timing, id, this.variables, resources, this.environment);
    for (const [name, self] of serverArchetypes(new NodeIds(around.options.numServers), id)) {
      const archetype = around.module[name];
      this.start(
        self,
        archetype,
        ensureMPCalContextConfigs(withDurability(this.store), boundParameters(archetype, id, parameters)),
      );
    }
  }

  /** Requests a snapshot that replaces the log up to `index`, as soon as that is possible. */
  compact(index: number): void {
    this.compaction.show(index);
  }

  /** The last message that the server handled. */
  get lastRead(): Value | undefined {
    return this.net.lastRead;
  }

  get state(): string {
    return this.variable('state') as string;
  }

  get currentTerm(): number {
    return this.term.value as number;
  }

  get commitIndex(): number {
    return this.variable('commitIndex') as number;
  }

  get log(): LogView {
    const of = this.variable('log');
    if (this.view?.of !== of) this.view = { of, log: LogView.of(of) };
    return this.view.log;
  }

  variable(name: keyof ServerVariables): Value {
    return this.variables[name].value;
  }
}

/** One life of a client. */
export class Client extends Process {
  readonly isAbandoned = new Gauge();
  private readonly session: number;
  private readonly requests: InputChannel = newInputChannel();

  /** @param session Increases with every restart; 0 for a guest. */
  constructor(id: number, session: number, around: Surroundings, onAnswer: (answer: Value) => void) {
    super(id, around);
    this.session = session;
    const net = new Mailboxes(around.network, id);
    this.start(
      id,
      around.module.AClient,
      ensureMPCalContextConfigs(
        ensureArchetypeRefParam('net', net),
        ensureArchetypeRefParam('netLen', net.length),
        ensureArchetypeRefParam('fd', this.detector),
        ensureArchetypeRefParam('servers', around.servers),
        ensureArchetypeRefParam('isAbandoned', this.isAbandoned),
        ensureArchetypeRefParam('reqCh', this.requests),
        ensureArchetypeRefParam('respCh', new Output(onAnswer)),
        ensureArchetypeRefParam('timeout', newTimerResource(clientMilliseconds, 0, this.environment)),
      ),
    );
  }

  ask(request: Readonly<Record<string, Value>>): void {
    this.isAbandoned.show(false);
    this.requests.push(makeRecordFromObject({ session: this.session, nonce: this.session + 1, ...request }));
  }
}
