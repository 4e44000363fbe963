import type { Finding } from '../runtime/kernel/assumptions/findings.ts';
import { Deque } from '../runtime/deque.ts';
import { Scheduler } from '../runtime/kernel/index.ts';
import type { Environment, MPCalContext, Timer } from '../runtime/kernel/index.ts';
import type { Transport } from '../runtime/net/index.ts';
import { epochMilliseconds, ProcessClock } from './clocks.ts';
import type { DiskUser, SimulatedDisk } from './disk.ts';
import { SimulationError } from './errors.ts';
import type { Problem } from './errors.ts';
import type { Faults } from './faults.ts';
import type { LongWaits } from './long-waits.ts';
import type { Host, SimulatedNetwork } from './network.ts';
import type { Recordings } from './recordings.ts';
import { TaskFaults } from './task-faults.ts';
import { currentTenant, runAs } from './tenant.ts';
import type { Tenant } from './tenant.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The chance that a section waits a moment. This varies the order of sections, and lets time pass in a busy loop. */
const hesitationChance = 0.25;

/** The part of a `Machine` that its processes use. It outlives their crashes. */
export interface ProcessMachine {
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly random: () => number;
  readonly chance: () => number;
  traps(context: MPCalContext): boolean;
  failed(error: unknown): void;
}

/** The part of a `Run` that all its processes share, and through which they report to it. `Run` documents the members. */
export interface SharedRun {
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  readonly faults: Faults;
  readonly longWaits: LongWaits;
  readonly recordings: Recordings;
  readonly scenario: ProcessMachine;
  readonly outside: SimulatedProcess;
  readonly databases: Map<string, ProcessMachine>;
  readonly doubts: Finding[];
  isSetBack: boolean;
  beginJob(): () => void;
  fail(problem: Problem): void;
  note(text: string): void;
}

/** One life of a machine's program, from its start to its crash. All its events pass through `dispatch`. */
export class SimulatedProcess implements Host, Tenant, DiskUser {
  readonly name: string;
  readonly environment: Environment;
  readonly transport: Transport;
  readonly clock: ProcessClock;
  readonly chance: () => number;
  readonly contexts = new Set<MPCalContext>();
  readonly tasks: TaskFaults;
  isAlive = true;
  /** A write has failed. The program is expected to fail, and is restarted once the disk has room. */
  hasDiskFailed = false;
  /** Set when the host function has resolved. */
  started: { readonly result: unknown } | undefined = undefined;
  private readonly machine: ProcessMachine;
  private readonly run: SharedRun;
  /** The events that came during a pause. */
  private readonly held = new Deque<() => void>();
  private readonly jumpListeners: (() => void)[] = [];
  private readonly callers = new Set<(error: Error) => void>();

  constructor(machine: ProcessMachine, run: SharedRun) {
    const { name } = machine;
    const { time, recordings } = run;
    let scheduler: Scheduler | undefined;
    this.name = name;
    this.machine = machine;
    this.run = run;
    this.transport = run.network.transportOf(this);
    this.clock = new ProcessClock(time, () => run.faults.apply('clockJump', name));
    this.chance = machine.chance;
    this.tasks = new TaskFaults(this, run);
    const simulation = {
      tasks: this.tasks,
      originMilliseconds: epochMilliseconds,
      nowMicroseconds: recordings.nowMicroseconds,
      newLifeId: recordings.newLifeId,
      newSink: recordings.newSink.bind(recordings, this),
      openStorage: machine.disk.openStorage.bind(machine.disk, this),
      claimDatabase: (key: string) => this.claimDatabase(key),
      delayBefore: (context: MPCalContext) => this.delayBefore(context),
      expectWait: (milliseconds: number) => run.longWaits.begin(milliseconds),
      onClockJump: (listener: () => void) => void this.jumpListeners.push(listener),
      doubt: (finding: Finding) => void run.doubts.push(finding),
      died: (error: unknown) => this.died(error),
      get scheduler(): Scheduler {
        return (scheduler ??= new Scheduler(environment));
      },
    };
    const environment: Environment = {
      clock: {
        nowMilliseconds: () => time.nowMilliseconds(),
        unixMilliseconds: () => this.clock.unixMilliseconds(),
        setTimer: (delayMilliseconds, action) => this.timekeeper().after(delayMilliseconds, action),
      },
      random: machine.random,
      defer: (action) => void this.after(0, action),
      print: (line) => run.note(`${name} prints ${line}`),
      warn: (warning) => {
        run.isSetBack ||= 'code' in warning && warning.code === 'CLOCK_SET_BACK';
        run.note(`${name} warns: ${warning.message}`);
      },
      simulation,
    };
    this.environment = environment;
  }

  get isHost(): boolean {
    return this.machine !== this.run.scenario;
  }

  get isStopped(): boolean {
    return !this.isAlive || this.run.faults.has('pause', this.name);
  }

  /** True if a real process would have exited, because its work is done. */
  get hasExited(): boolean {
    if (this.started === undefined || this.hasDiskFailed || this.run.network.isUsedBy(this)) return false;
    return [...this.contexts].every(({ currentLabel }) => currentLabel === undefined);
  }

  after(delayMilliseconds: number, action: () => void): Timer {
    let isCancelled = false;
    const timer = this.run.time.setTimer(delayMilliseconds, () =>
      this.dispatch(() => isCancelled || action()),
    );
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  dispatch(action: () => void): void {
    if (!this.isAlive) return;
    if (this.held.length > 0 || this.isStopped) this.held.push(action);
    else this.execute(action);
  }

  clockJumped(): void {
    for (const listener of this.jumpListeners) this.after(0, listener);
  }

  /** Catches up after a pause. Each event gets its own step, so that its promises settle before the next. */
  resume(): void {
    this.run.time.setTimer(0, () => {
      if (this.held.length === 0 || this.isStopped) return;
      this.execute(this.held.shift() as () => void);
      this.resume();
    });
  }

  /** Runs code of the scenario in this process. Rejects with NODE_CRASHED if the process dies first. */
  perform<Result>(action: () => Result | PromiseLike<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.callers.add(reject);
      this.after(0, () => {
        void new Promise<Result>((settle) => settle(action()))
          .then(resolve, (error: unknown) => reject(this.hasDiskFailed ? this.crashError(error) : error))
          .then(() => this.callers.delete(reject));
      });
    });
  }

  /** A job takes up to a millisecond, so the seed decides the order of concurrent ones. */
  beginJob(): (callback: () => void) => void {
    let onEnd: () => void;
    const end = this.run.beginJob();
    this.after(this.machine.random(), () => onEnd());
    return (callback) => {
      onEnd = callback;
      end();
    };
  }

  kill(): void {
    this.isAlive = false;
    this.run.network.disconnect(this);
    for (const reject of this.callers) reject(this.crashError());
  }

  died(error: unknown): void {
    if (this.isAlive && !this.hasDiskFailed) this.machine.failed(error);
  }

  escaped(what: string, evidence: Error): void {
    const frames = evidence.stack?.split('\n').slice(3) ?? [];
    const place = frames.find((frame) => /:\d+\)?$/u.test(frame) && !/[( ]node:/u.test(frame))?.trim();
    const advice =
      'Use node.sleep, world.sleep and the resources of the node, or pass the host a stand-in. A FileSystem needs one too: newFileSystem(directory, access).';
    const message = `${this.name} ${what}, which a simulation cannot control.\n  ${place ?? ''}\n${advice}`;
    this.run.fail({ code: 'REAL_WORLD', message, cause: evidence });
  }

  afterAccess(action: () => void): void {
    this.after(0.1 + this.machine.random() * (2 + this.run.faults.apply('slowDisk', this.name)), action);
  }

  refusesWrite(): boolean {
    const { faults } = this.run;
    for (const kind of ['fullDisk', 'forgetfulDisk'] as const) faults.apply(kind, this.name);
    return (this.hasDiskFailed ||= faults.has('fullDisk', this.name));
  }

  /** A late call may sleep on the node of a process that has died. */
  private timekeeper(): SimulatedProcess {
    return !this.isAlive && currentTenant() === this.run.outside ? this.run.outside : this;
  }

  private execute(action: () => void): void {
    try {
      runAs(this, action);
    } catch (error) {
      this.died(error);
    }
  }

  private claimDatabase(key: string): void {
    const user = this.run.databases.get(key) ?? this.machine;
    this.run.databases.set(key, user);
    if (user === this.machine) return;
    throw new SimulationError(
      'SIMULATION_UNSUPPORTED',
      `${user.name} and ${this.name} open the same PostgreSQL storage, but simulated nodes cannot share one. Simulate one of them: to the spec, a hand-over is a restart.`,
    );
  }

  private delayBefore(context: MPCalContext): number {
    const { random } = this.machine;
    this.contexts.add(context);
    if (!this.isAlive || this.machine.traps(context)) return Infinity;
    return random() < hesitationChance ? random() : 0;
  }

  private crashError(cause?: unknown): SimulationError {
    const message = `${this.name} crashed during a call, which may have taken effect. Use retry to repeat such calls.`;
    return new SimulationError('NODE_CRASHED', message, cause === undefined ? undefined : { cause });
  }
}
