import { emptySet, interval, makeFunction, makeRecordFromObject } from '../../../runtime/tla/index.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import { serversOf, votersOf } from '../../../systems/raftkvs/protocol/members.ts';
import { seededRandom } from '../../seeded-random.ts';
import { below } from './random.ts';
import type { Random } from '../../seeded-random.ts';
import { VirtualTime } from '../../../simulation/virtual-time.ts';
import { ValueDisk, PacketPool } from './stepped-resources.ts';
import { isUnaccepted, Server } from './cluster.ts';
import type { Client, ClusterOptions, Directory, RaftkvsModule, Surroundings } from './cluster.ts';
import { checkHistory } from './history.ts';
import { emptyDurableLog, LogView } from './log-view.ts';
import { SafetyMonitor, SafetyViolation } from './safety.ts';
import type { Disks } from './safety.ts';
import { Users } from './users.ts';

/** The probability of each external event per step. */
export interface Events {
  /** An idle user makes a request. */
  readonly request: number;
  readonly loss: number;
  /** A message is delayed for a long time. Delayed messages arrive at the same rate. */
  readonly straggling: number;
  /** A random set of nodes is cut off from the others, or the last partition heals. */
  readonly partition: number;
  readonly crash: number;
  readonly restart: number;
  /** A failure detector flips at random. */
  readonly whim: number;
  /** Time passes though there is work to do. */
  readonly delay: number;
  /** A client is killed and restarted. */
  readonly clientRestart: number;
  /** A server takes a snapshot. */
  readonly snapshot: number;
  /** A server's data directory is emptied, or replaced by a backup. */
  readonly dataLoss: number;
  /** The operator adds or removes a server. */
  readonly serverChange: number;
  /** The store becomes full or has room again. Users abandon requests at the same rate. */
  readonly failure: number;
  /** Operators ask leaders to hand over, or stop asking. */
  readonly handOver: number;
}

export interface SimulationOptions extends ClusterOptions {
  readonly seed: number;
  /** The number of steps with faults. A fault-free period follows, in which the cluster must answer every request. */
  readonly steps: number;
  readonly events: Events;
  /**
   * Until this step, the servers treat each other as running the first version. If it is omitted, they start a new
   * cluster.
   */
  readonly upgradeStep?: number;
  /** The last leader receives no messages during the fault-free period. */
  readonly leavesLeaderDeaf?: boolean;
}

export interface SimulationSummary {
  readonly committed: number;
  readonly answered: number;
  readonly leaders: number;
  readonly crashes: number;
  readonly dataLosses: number;
  /** The number of distinct voter sets that the operator saw. */
  readonly voterSets: number;
}

const stepsOfPeace = 60_000;
const stepsBetweenTurns = 2_000;

/**
 * A cluster of compiled servers and clients on the real kernel, in which every interleaving of sections, deliveries, disk writes, crashes
 * and time-outs is drawn from one seed. The properties are checked after every step.
 */
export class Simulation {
  private readonly options: SimulationOptions;
  private readonly random: Random;
  private readonly clock = new VirtualTime();
  private readonly network: PacketPool;
  private readonly around: Surroundings;
  private readonly monitor: SafetyMonitor;
  private readonly directories: Directory[];
  private readonly backups: (ValueDisk | undefined)[] = [];
  /** The servers that are or were members, or that the operator is adding. */
  private readonly enlisted = new Set<number>();
  private readonly voterSets = new Set<string>();
  private readonly servers: (Server | undefined)[];
  private readonly users: Users;
  private dataLosses = 0;
  private step = 0;
  private crashes = 0;
  private failure: unknown = undefined;

  constructor(module: RaftkvsModule, options: SimulationOptions) {
    this.options = options;
    this.random = seededRandom(options.seed);
    this.network = new PacketPool(this.random);
    this.around = {
      module,
      options,
      random: this.random,
      clock: this.clock,
      network: this.network,
      versions: new Gauge(),
      servers: new Gauge(),
      isFull: new Gauge(),
      isHandingOver: new Gauge(),
      onFailure: (error) => void (this.failure ??= error),
    };
    this.around.isFull.show(false);
    this.around.isHandingOver.show(false);
    const { numServers, numSpares = 0, upgradeStep } = options;
    this.monitor = new SafetyMonitor(numServers, options.events.serverChange > 0);
    this.directories = Array.from({ length: numServers + numSpares }, (_, position) => ({
      disk: new ValueDisk(),
      incarnation: `first${position + 1}`,
      isInherited: upgradeStep !== undefined && position < numServers,
    }));
    for (let id = 1; id <= numServers; id += 1) this.enlisted.add(id);
    this.servers = this.directories.map(
      (directory, position) => new Server(position + 1, directory, this.around),
    );
    this.users = new Users(this.around, upgradeStep === undefined, () => this.step);
    this.announceVersions(upgradeStep === undefined);
  }

  /** Runs to the end. Rejects with a SafetyViolation or the error of a failed archetype. */
  async run(): Promise<SimulationSummary> {
    for (; this.step < this.options.steps; this.step += 1) {
      if (this.step === this.options.upgradeStep) this.announceVersions(true);
      this.disturbedStep();
      if (this.step % stepsBetweenTurns === 0) await this.turn();
    }
    this.makePeace();
    const end = this.step + stepsOfPeace;
    this.users.ask();
    while (this.users.areWaiting || this.hasLaggard()) {
      if (this.step >= end)
        throw new SafetyViolation(
          'Progress',
          'a request or a server is left behind though nothing is wrong any more',
        );
      this.step += 1;
      this.peacefulStep();
      if (this.step % stepsBetweenTurns === 0) await this.turn();
    }
    await this.turn();
    const [problem] = checkHistory(this.users.operations, this.monitor.committed);
    if (problem !== undefined) throw new SafetyViolation('Linearizability', problem);
    return {
      committed: this.monitor.committed.length,
      answered: this.users.operations.filter((operation) => operation.answered !== undefined).length,
      leaders: this.monitor.elections,
      crashes: this.crashes,
      dataLosses: this.dataLosses,
      voterSets: this.voterSets.size,
    };
  }

  // --- steps ---

  private disturbedStep(): void {
    const { events } = this.options;
    const dice = this.random();
    let limit = 0;
    const isNext = (probability: number): boolean => dice < (limit += probability);
    if (isNext(events.loss)) this.network.loseAny();
    else if (isNext(events.straggling)) this.network.delayAny();
    else if (isNext(events.straggling)) this.network.deliverStraggler();
    else if (isNext(events.partition)) this.partition();
    else if (isNext(events.crash)) this.crash(below(this.random, this.servers.length));
    else if (isNext(events.restart)) this.restartAny();
    else if (isNext(events.whim)) this.changeAMind();
    else if (isNext(events.delay)) this.advance(this.random() * 40);
    else if (isNext(events.clientRestart)) this.users.restart();
    else if (isNext(events.request)) this.users.ask();
    else if (isNext(events.snapshot)) this.compactAny();
    else if (isNext(events.dataLoss)) this.loseData();
    else if (isNext(events.serverChange)) this.changeServer();
    else if (isNext(events.failure)) this.around.isFull.show(this.random() < 0.5);
    else if (isNext(events.failure)) this.users.abandon();
    else if (isNext(events.handOver)) this.around.isHandingOver.show(this.random() < 0.4);
    else this.work();
  }

  private peacefulStep(): void {
    this.advance(0.02);
    if (!this.work() && !this.network.deliverStraggler()) this.advance(1000);
  }

  /** Moves the clock, but no further than the next timer, which then fires. */
  private advance(milliseconds: number): void {
    this.clock.step(this.clock.nowMilliseconds() + milliseconds);
  }

  /** Does one random piece of pending work. Returns false if it found none, which may be by chance. */
  private work(): boolean {
    const processes = [...this.alive(), ...this.users.clients];
    const first = below(this.random, processes.length + 2);
    for (let offset = 0; offset < processes.length + 2; offset += 1) {
      const position = (first + offset) % (processes.length + 2);
      const process = processes[position];
      if (process === undefined) {
        if (this.network.deliverAny()) return true;
      } else if (process instanceof Server && this.serve(process)) {
        return true;
      } else if (process.scheduler.runOne()) {
        return true;
      }
    }
    return false;
  }

  private serve(server: Server): boolean {
    const dice = this.random();
    if (server.disk.isWriting && (dice < 0.2 || server.scheduler.isIdle)) {
      server.disk.completeWrite();
    } else if (dice > 0.8) {
      const wasIdle = server.scheduler.isIdle;
      server.scheduler.endSlice();
      return !wasIdle;
    } else if (!server.scheduler.runOne()) {
      const wasIdle = server.scheduler.isIdle;
      server.scheduler.endSlice();
      return !wasIdle;
    }
    this.check(server);
    return true;
  }

  private check(server: Server): void {
    const disks = (): Disks =>
      this.directories.map((directory, position) =>
        this.monitor.forgetful.has(position + 1) && isUnaccepted(directory)
          ? undefined
          : LogView.ofDisk(directory.disk.value('plog', emptyDurableLog)),
      );
    this.monitor.check(server, this.alive(), disks);
    if (this.step % 16 === 0) this.monitor.checkQuorum(disks());
  }

  /** Yields, so that the rejected promises of failed contexts are noticed. */
  private async turn(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    if (this.failure !== undefined) throw this.failure;
  }

  /** A running member lacks committed entries, or does not count. */
  private hasLaggard(): boolean {
    const { members, committed } = this.monitor;
    return this.alive()
      .filter(({ id }) => serversOf(members).has(id) && id !== this.network.deaf)
      .some(
        ({ id, log }) =>
          log.length < committed.length || this.isUnaccepted(id) || !votersOf(members).includes(id),
      );
  }

  // --- operations ---

  private announceVersions(areNew: boolean): void {
    const founders = interval(1, this.options.numServers);
    const current = areNew ? interval(1, this.servers.length) : emptySet;
    const versions = areNew ? { old: emptySet, new: founders } : { old: founders, new: emptySet };
    this.around.versions.show(makeRecordFromObject({ ...versions, current }));
    const server = makeRecordFromObject({ isMember: true, isOld: !areNew, cluster: '' });
    this.around.servers.show(makeFunction(interval(1, this.servers.length), () => server));
    this.users.areUpgraded = areNew;
  }

  private compactAny(): void {
    const server = this.servers[below(this.random, this.servers.length)];
    server?.compact(server.log.length - below(this.random, 3));
  }

  /** Keeps at least two voters, so that one of them may lose its data. */
  private changeServer(): void {
    const id = 1 + below(this.random, this.servers.length);
    const { members } = this.monitor;
    const isAdded = !serversOf(members).has(id);
    this.voterSets.add(votersOf(members).join());
    if ((isAdded || votersOf(members).length > 2) && this.users.changeServer(id, isAdded))
      this.enlisted.add(id);
  }

  private isUnaccepted(id: number): boolean {
    return isUnaccepted(this.directories[id - 1] as Directory);
  }

  /** Makes a backup of a server's directory, or loses the directory. Only one server at a time is without its data. */
  private loseData(): void {
    const position = below(this.random, this.servers.length);
    const dice = this.random();
    if (dice < 0.3) {
      this.backups[position] = this.directories[position]?.disk.copy();
      return;
    }
    if (!serversOf(this.monitor.members).has(position + 1) || votersOf(this.monitor.members).length < 2)
      return;
    if ([...this.enlisted].some((id) => id !== position + 1 && this.isUnaccepted(id))) return;
    this.crash(position);
    this.dataLosses += 1;
    this.monitor.forgetful.add(position + 1);
    const backup = dice < 0.7 ? this.backups[position]?.copy() : undefined;
    this.directories[position] = {
      disk: backup ?? new ValueDisk(),
      incarnation: `later${this.dataLosses}`,
      isInherited: false,
    };
    this.restart(position);
  }

  // --- faults ---

  private alive(): Server[] {
    return this.servers.filter((server) => server !== undefined);
  }

  private partition(): void {
    const isMended = this.random() < 0.4;
    const nodes = [...this.servers.keys()]
      .map((position) => position + 1)
      .concat(this.users.clients.map(({ id }) => id));
    this.network.partition(new Set(isMended ? [] : nodes.filter(() => this.random() < 0.5)));
  }

  private crash(position: number): void {
    const server = this.servers[position];
    if (server === undefined) return;
    this.crashes += 1;
    server.disk.crash(this.random() < 0.5);
    server.crash();
    this.servers[position] = undefined;
  }

  private restartAny(): void {
    const position = below(this.random, this.servers.length);
    if (this.servers[position] === undefined) this.restart(position);
  }

  private restart(position: number): void {
    const server = new Server(position + 1, this.directories[position] as Directory, this.around);
    this.servers[position] = server;
    this.check(server);
  }

  private changeAMind(): void {
    const observers = [...this.alive(), ...this.users.clients];
    const { detector } = observers[below(this.random, observers.length)] as Server | Client;
    const node = 1 + below(this.random, this.servers.length);
    detector.set(node, !detector.has(node));
  }

  /** From now on a majority runs, nothing is lost, and detectors are right. */
  private makePeace(): void {
    this.network.partition(new Set());
    this.around.isFull.show(false);
    this.around.isHandingOver.show(false);
    const hasLearner = this.directories.some(isUnaccepted);
    const { leavesLeaderDeaf = false, events } = this.options;
    if (leavesLeaderDeaf && !hasLearner)
      this.network.deaf = this.alive().find(({ state }) => state === 'leader')?.id;
    const needsAll = hasLearner || leavesLeaderDeaf || events.serverChange > 0;
    const mayBeDown = needsAll ? 0 : Math.ceil(this.servers.length / 2) - 1;
    let down = this.servers.length - this.alive().length;
    for (const [position, server] of this.servers.entries()) {
      if (server !== undefined || (down <= mayBeDown && this.random() < 0.5)) continue;
      this.restart(position);
      down -= 1;
    }
    for (const { detector } of [...this.alive(), ...this.users.clients]) {
      for (const [position, server] of this.servers.entries())
        detector.set(position + 1, server === undefined);
    }
  }
}
