import { inspect } from 'node:util';
import type { InspectedFrame } from '../runtime/kernel/dry-runs/inspection.ts';
import { toTlaString } from '../runtime/tla/index.ts';
import type { MPCalContext } from '../runtime/kernel/index.ts';
import { closed, numberFault } from '../runtime/option-faults.ts';
import type { Rules } from '../runtime/option-faults.ts';
import { seededRandom } from '../runtime/testing/seeded-random.ts';
import type { CrashOptions, FaultOptions, NodeFaultOptions, SimulatedNode } from './api.ts';
import { SimulatedDisk } from './disk.ts';
import { checkOptions, refuse, refuseUnknown, SimulationError } from './errors.ts';
import { drawBetween, timeText } from './faults.ts';
import type { FaultKind } from './faults.ts';
import { randomOf } from './plan.ts';
import { SimulatedProcess } from './process.ts';
import type { ProcessMachine, SharedRun } from './process.ts';
import { isLabel } from './summary.ts';
import { runAs } from './tenant.ts';

type NodeFaultKind = Parameters<SimulatedNode['fault']>[0];
type Random = () => number;

/** The size that each kind of fault has by default, and its line in the schedule. */
const nodeFaults: Record<
  NodeFaultKind,
  { draw?(random: Random): number; text(name: string, size: number): string }
> = {
  delay: {
    draw: (random) => drawBetween(random, 5, 1000),
    text: (name, size) => `the packets of ${name} take up to ${timeText(size)}`,
  },
  loss: {
    draw: (random) => drawBetween(random, 5, 80) / 100,
    text: (name, size) => `the connections of ${name} break at ${Math.round(100 * size)}% of the packets`,
  },
  pause: { text: (name) => `${name} pauses` },
  clockJump: {
    draw: (random) => (random() < 0.5 ? -1 : 1) * drawBetween(random, 10, 3_600_000),
    text: (name, size) =>
      `the clock of ${name} is ${timeText(Math.abs(size))} ${size < 0 ? 'behind' : 'ahead'}`,
  },
  slowDisk: {
    draw: (random) => drawBetween(random, 10, 2000),
    text: (name, size) => `the disk of ${name} takes up to ${timeText(size)}`,
  },
  fullDisk: { text: (name) => `the disk of ${name} is full` },
  forgetfulDisk: { text: (name) => `${name} will crash and lose what it writes` },
  taskFails: { text: (name) => `the tasks of ${name} fail` },
  taskHangs: { text: (name) => `the tasks of ${name} hang` },
  taskLate: {
    draw: (random) => drawBetween(random, 10, 5000),
    text: (name, size) => `the tasks of ${name} land up to ${timeText(size)} late`,
  },
};

/** Beyond what its processes use, a machine needs these parts of its `Run` to draw the details of a fault. */
interface MachineRun extends SharedRun {
  readonly seed: number;
  readonly scripted: () => number;
  durationOf(options: FaultOptions, random: () => number): number;
}

/** A crash that waits for a label. */
interface Trap {
  readonly label: string;
  readonly spring: () => void;
  /** The context that has reached the label, and waits there for the crash. */
  caught?: MPCalContext;
}

/** A machine with a disk. It runs one process at a time, and restarts it as a supervisor would. */
export class Machine<Result = unknown> implements SimulatedNode<Result>, ProcessMachine {
  readonly name: string;
  readonly disk: SimulatedDisk;
  /** Each machine has its own, so that a fault elsewhere changes its timing as little as possible. */
  readonly random: Random;
  /** For `Math.random` and its like. It continues across crashes, so each life draws other numbers. */
  readonly chance: Random;
  /** The random faults that may hit it. */
  readonly exposure: readonly FaultKind[];
  private readonly run: MachineRun;
  private readonly host: () => Result | PromiseLike<Result>;
  private process: SimulatedProcess | undefined = undefined;
  /** The process before the last crash. */
  private former: SimulatedProcess | undefined = undefined;
  private readonly waiters: (() => void)[] = [];
  private readonly armed = new Set<Trap>();

  constructor(
    run: MachineRun,
    name: string,
    host: () => Result | PromiseLike<Result>,
    exposure: readonly FaultKind[],
  ) {
    this.name = name;
    this.random = randomOf(run.seed, `machine ${name}`);
    this.chance = randomOf(run.seed, `chance ${name}`);
    this.disk = new SimulatedDisk(this.random);
    this.exposure = exposure;
    this.run = run;
    this.host = host;
    this.boot();
  }

  get isRunning(): boolean {
    return this.process?.hasExited === false;
  }

  result(): Promise<Result> {
    return this.retry((result) => result);
  }

  async call<Answer>(action: (result: Result) => Answer | PromiseLike<Answer>): Promise<Answer> {
    while (this.process?.started === undefined || this.process.hasDiskFailed)
      await new Promise<void>((resolve) => this.waiters.push(resolve));
    const { result } = this.process.started;
    return this.process.perform(() => action(result as Result));
  }

  async retry<Answer>(action: (result: Result) => Answer | PromiseLike<Answer>): Promise<Answer> {
    for (;;) {
      try {
        return await this.call(action);
      } catch (error) {
        if (!(error instanceof SimulationError && error.code === 'NODE_CRASHED')) throw error;
      }
    }
  }

  /** @param random The source of everything that the options leave open. */
  crash(options: CrashOptions = {}, random = this.run.scripted): Promise<void> {
    checkOptions('crash', options, { at: true, milliseconds: true, erase: true }, closed);
    const { name, run } = this;
    const { at, erase = false } = options;
    const milliseconds = run.durationOf(options, random);
    // After a loss of power, the peers hear nothing until the machine is back.
    const isSilent = random() < 0.3 && milliseconds < Infinity;
    const crash = (): void => {
      const details = `${at === undefined ? '' : ` at ${at}`}${erase ? ', loses its disk' : ''}`;
      run.faults.begin({
        kind: 'crash',
        text: `${name} ${isSilent ? 'loses power' : 'crashes'}${details} and is down`,
        machine: name,
        milliseconds,
        cuts: (from, to) => isSilent && (from === name || to === name),
        onEnd: () => this.boot(),
      });
      this.kill();
      if (erase) this.disk.erase();
    };
    if (at === undefined) return Promise.resolve(crash());
    return new Promise((resolve) => {
      const trap: Trap = {
        label: at,
        // The previous section may or may not have had the time to reach the disk and the peers.
        spring: () =>
          void run.time.setTimer(random() < 0.3 ? 0 : 10 * random(), () => {
            this.armed.delete(trap);
            resolve(crash());
          }),
      };
      this.armed.add(trap);
      for (const context of this.process?.contexts ?? []) this.traps(context);
    });
  }

  restart(): void {
    const { name } = this;
    this.run.faults.endAll(`${name} restarts`, ({ kind, machine }) => kind === 'crash' && machine === name);
  }

  fault(kind: NodeFaultKind, options: NodeFaultOptions = {}, random = this.run.scripted): void {
    refuseUnknown('a fault of one node', [kind], Object.keys(nodeFaults));
    const { name, run } = this;
    const { draw, text } = nodeFaults[kind];
    const rules: Rules<NodeFaultOptions> = { milliseconds: true, size: true };
    checkOptions<object>(kind, options, draw ? rules : { milliseconds: true }, closed);
    const { size = draw?.(random) ?? 0 } = options;
    refuse(numberFault('size', size, kind === 'clockJump' ? -Infinity : 0, false));
    const milliseconds = run.durationOf(options, random);
    if (kind === 'forgetfulDisk') this.disk.setForgetful(true);
    run.faults.begin({
      kind,
      text: text(name, size),
      machine: name,
      milliseconds,
      size,
      ...(kind.startsWith('task') && { random: seededRandom(random() * 2 ** 32) }),
      onEnd: () => this.recover(kind),
    });
    if (kind === 'clockJump') this.process?.clockJumped();
  }

  /** True if the context has reached the label of a crash, and must go no further. */
  traps(context: MPCalContext): boolean {
    for (const trap of this.armed) {
      if (trap.caught === context) return true;
      if (trap.caught !== undefined || !isLabel(context.currentLabel, trap.label)) continue;
      trap.caught = context;
      trap.spring();
      return true;
    }
    return false;
  }

  failed(error: unknown): void {
    const text = error instanceof Error ? error.message : inspect(error);
    if (this === this.run.scenario) this.run.fail({ code: 'SCENARIO_FAILED', message: text, cause: error });
    else this.run.fail({ code: 'NODE_FAILED', message: `${this.name} failed: ${text}`, cause: error });
  }

  /** Says where its archetypes stand, for a run that makes no progress. */
  describe(): string[] {
    const { name, process } = this;
    const lines = [...this.armed].map(
      ({ label }) => `${name} has not reached the label ${label}, where it is to crash`,
    );
    if (process === undefined) return [...lines, `${name} is down`];
    if (process.started === undefined && this !== this.run.scenario && this.waiters.length > 0)
      lines.push(`the scenario waits for the host function of ${name} to resolve`);
    if (process.tasks.hasEndlessCall)
      lines.push(`a call of a task of ${name} hangs. Give the task the option timeoutMilliseconds.`);
    const at = ({ label, place }: InspectedFrame): string =>
      place === undefined ? label : `${label} (${place})`;
    for (const context of process.contexts) {
      const { status, waitsFor, polls, callers, ...top } = context.inspect();
      const who = `${context.archetype.name}(${toTlaString(context.self)})`;
      const stack = callers.map((caller) => `, returning to ${at(caller)}`).join('');
      const what = waitsFor.length === 0 ? '' : ` for ${waitsFor.join(', ')}`;
      const how = polls === true ? ', and polls the clock' : '';
      if (status !== 'ended')
        lines.push(`${name} is ${status}${what} at ${at(top)}${how}, as ${who}${stack}`);
    }
    return lines;
  }

  /** Silences the program at the end of a run. */
  halt(): void {
    if (this.process !== undefined) this.process.isAlive = false;
  }

  private recover(kind: NodeFaultKind): void {
    const { process } = this;
    if (kind === 'clockJump') process?.clockJumped();
    if (this.run.faults.has(kind, this.name)) return;
    if (kind === 'pause') process?.resume();
    if (kind === 'taskLate') process?.tasks.release();
    const mustRestart =
      kind === 'forgetfulDisk' ? this.isRunning : kind === 'fullDisk' && process?.hasDiskFailed === true;
    if (mustRestart) this.kill();
    if (kind === 'forgetfulDisk') this.disk.setForgetful(false);
    if (mustRestart) this.boot();
  }

  private kill(): void {
    this.process?.kill();
    this.former = this.process ?? this.former;
    this.process = undefined;
    this.disk.crash();
  }

  private boot(): void {
    if (this.process !== undefined || this.run.faults.has('crash', this.name)) return;
    const process = new SimulatedProcess(this, this.run);
    this.process = process;
    this.former?.tasks.abandon();
    const onStart = (result: Result): void => {
      process.started = { result };
      for (const wake of this.waiters.splice(0)) wake();
    };
    // The caller may be another host, which can die before this one is up.
    runAs(
      undefined,
      () => void process.perform(this.host).then(onStart, (error: unknown) => process.died(error)),
    );
  }
}
