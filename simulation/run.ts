import type { Finding } from '../runtime/kernel/assumptions/findings.ts';
import { closed, numberFault } from '../runtime/option-faults.ts';
import type {
  FaultOptions,
  PartitionOptions,
  SimulatedNode,
  StartOptions,
  World,
  SimulatedRun,
} from './api.ts';
import { checkOptions, refuse, refuseUnknown } from './errors.ts';
import type { Problem } from './errors.ts';
import { allFaults, drawBetween, Faults, timedLine, timeText } from './faults.ts';
import { LongWaits } from './long-waits.ts';
import { Machine } from './machine.ts';
import { SimulatedNetwork } from './network.ts';
import type { Settings } from './options.ts';
import { randomOf } from './plan.ts';
import type { ProcessMachine, SharedRun } from './process.ts';
import { isExposed, strike } from './strike.ts';
import type { PlannedFault } from './plan.ts';
import { SimulatedProcess } from './process.ts';
import { nextTurn } from './promises.ts';
import { Recordings } from './recordings.ts';
import { asyncActivity } from './sandbox.ts';
import type { Sightings } from './summary.ts';
import { currentTenant } from './tenant.ts';
import { VirtualTime } from './virtual-time.ts';

/** The record of a run, with the further facts that judging and shortening it need. */
export interface RunResult extends SimulatedRun {
  readonly problem: Problem | undefined;
  /** The planned faults that struck before the run ended. */
  readonly plan: readonly PlannedFault[];
  readonly steps: number;
  readonly sightings: Sightings;
  /** A clock has followed a fault that set the time far back. */
  readonly isSetBack: boolean;
  /** The assumptions of the check that the nodes could not confirm. */
  readonly doubts: readonly Finding[];
}

export type Scenario = (world: World) => unknown;

/** The real event loop gets a turn at least this often, so that the timeout of a test runner works. */
const stepsPerTurn = 4096;

/** One run of a scenario. It takes one event at a time, and lets all promises settle before the next. */
export class Run implements SharedRun {
  readonly time = new VirtualTime();
  readonly seed: number;
  /** Fills in the faults of the scenario. */
  readonly scripted: () => number;
  readonly network: SimulatedNetwork;
  readonly faults = new Faults(this.time, () => this.network.resume());
  readonly longWaits = new LongWaits(this.time);
  readonly recordings = new Recordings(this.time, () =>
    this.strikeIfDue('sections', this.recordings.sections),
  );
  /** The scenario is a process too, which no fault hits. */
  readonly scenario: Machine;
  /** Runs the late calls of tasks, out of the reach of any fault. */
  readonly outside: SimulatedProcess;
  /** The machine whose disk stands for each database. */
  readonly databases = new Map<string, ProcessMachine>();
  /** See `RunResult`. */
  isSetBack = false;
  readonly doubts: Finding[] = [];
  private readonly settings: Settings;
  /** The faults that wait for their count of sections or steps, in order. */
  private readonly waiting: Record<'sections' | 'steps', PlannedFault[]> = { sections: [], steps: [] };
  private readonly machines: Machine[] = [];
  private readonly output: string[] = [];
  private readonly struck: PlannedFault[] = [];
  private readonly sometimes = new Map<string, boolean>();
  /** The nodes that have died in `world.sleep`. */
  private readonly deadSleepers = new Set<string>();
  /** The jobs in Node's thread pool. Each resolves when it has ended. */
  private readonly jobs: Promise<void>[] = [];
  private isHealed = false;
  private isDone = false;
  private problem: Problem | undefined = undefined;

  constructor(scenario: Scenario, settings: Settings, seed: number, plan: readonly PlannedFault[]) {
    this.seed = seed;
    this.settings = settings;
    const random = randomOf(seed, 'network');
    this.scripted = randomOf(seed, 'scripted');
    this.network = new SimulatedNetwork(this.time, random, (from, to) =>
      this.faults.routeOf(from, to, random),
    );
    for (const fault of plan) {
      if (fault.struck === undefined && fault.measure !== 'milliseconds')
        this.waiting[fault.measure].push(fault);
      else this.time.at(fault.struck?.milliseconds ?? fault.after, () => this.strike(fault));
    }
    for (const faults of Object.values(this.waiting)) faults.sort((a, b) => a.after - b.after);
    const main = async (): Promise<void> => {
      await scenario(this.newWorld());
      this.isDone = true;
    };
    this.scenario = new Machine<unknown>(this, 'the scenario', main, []);
    this.outside = new SimulatedProcess(this.scenario, this);
  }

  /** Runs until the scenario ends or fails. Must be called inside `inSandbox`. */
  async execute(): Promise<RunResult> {
    const { time, faults, recordings, seed } = this;
    const { progressMilliseconds, maxSteps, allowsLongWaits } = this.settings;
    let steps = 0;
    await nextTurn();
    while (!this.isDone && this.problem === undefined) {
      const activity = asyncActivity.count;
      const quiet = Math.max(faults.quietMilliseconds, allowsLongWaits ? this.longWaits.endMilliseconds : 0);
      this.strikeIfDue('steps', steps);
      if ((steps += 1) > maxSteps)
        this.stall(
          `The scenario has not ended after ${maxSteps} steps. Look for a busy loop, or raise maxSteps.`,
        );
      else if (!time.step(quiet + progressMilliseconds))
        this.stall(
          `The scenario has not ended ${timeText(progressMilliseconds)} after the last fault${quiet > faults.quietMilliseconds ? ' and the last long wait' : ''}.`,
        );
      if (asyncActivity.count !== activity || steps % stepsPerTurn === 0) await nextTurn();
      while (this.jobs.length > 0) await Promise.all(this.jobs.splice(0)).then(nextTurn);
    }
    for (const machine of [this.scenario, ...this.machines]) machine.halt();
    return {
      seed,
      schedule: faults.schedule,
      output: this.output,
      logs: recordings.texts(),
      sections: recordings.sections,
      milliseconds: time.nowMilliseconds(),
      problem: this.problem,
      plan: this.struck,
      doubts: this.doubts,
      steps,
      isSetBack: this.isSetBack,
      sightings: {
        faults: [...faults.felt].map(({ kind }) => kind),
        labels: recordings.labels,
        sometimes: this.sometimes,
      },
    };
  }

  /** The run takes no further event until the result is called. */
  beginJob(): () => void {
    let end!: () => void;
    this.jobs.push(new Promise((resolve) => (end = resolve)));
    return end;
  }

  fail(problem: Problem): void {
    this.problem ??= problem;
  }

  note(text: string): void {
    this.output.push(timedLine(this.time.nowMilliseconds(), text));
  }

  durationOf(options: FaultOptions, random: () => number): number {
    const longest = this.settings.faultMilliseconds;
    const { milliseconds = drawBetween(random, Math.min(10, longest), longest) } = options;
    refuse(numberFault('milliseconds', milliseconds, 0, false));
    return milliseconds;
  }

  partition(
    from: readonly SimulatedNode[],
    to: readonly SimulatedNode[],
    options: PartitionOptions = {},
    random = this.scripted,
  ): void {
    checkOptions('partition', options, { milliseconds: true, oneWay: true }, closed);
    const isGroup = (nodes: unknown): boolean =>
      Array.isArray(nodes) &&
      nodes.length > 0 &&
      nodes.every((node) => this.machines.includes(node as Machine));
    refuse(
      !(isGroup(from) && isGroup(to)) && 'partition takes two arrays of the nodes that world.start returned',
    );
    const near = from.map(({ name }) => name);
    const far = to.map(({ name }) => name);
    const { oneWay = false } = options;
    const cuts = (a: string, b: string): boolean => near.includes(a) && far.includes(b);
    this.faults.begin({
      kind: 'partition',
      text: `nothing passes ${oneWay ? 'from' : 'between'} ${near.join('+')} ${oneWay ? 'to' : 'and'} ${far.join('+')}`,
      milliseconds: this.durationOf(options, random),
      cuts: (a, b) => cuts(a, b) || (!oneWay && cuts(b, a)),
    });
  }

  private start<Result>(
    name: string,
    host: () => Result | PromiseLike<Result>,
    options: StartOptions = {},
  ): Machine<Result> {
    const { faults = allFaults } = options;
    refuse(
      (typeof name !== 'string' || typeof host !== 'function') &&
        "world.start takes a name and a function: world.start('a', () => main())",
    );
    refuse(this.machines.some((other) => other.name === name) && `two nodes have the name ${name}`);
    checkOptions('world.start', options, { faults: true }, closed);
    refuseUnknown('a fault', faults, allFaults);
    const machine = new Machine(this, name, host, faults);
    this.machines.push(machine as Machine);
    return machine;
  }

  private newWorld(): World {
    const { time } = this;
    const pause = (schedule: (wake: () => void) => void): Promise<void> => {
      const sleeper = currentTenant();
      return new Promise((resolve) =>
        schedule(() => {
          if (sleeper?.isAlive === false) this.deadSleepers.add(sleeper.name);
          resolve();
        }),
      );
    };
    const sleep = (milliseconds: number): Promise<void> => {
      refuse(numberFault('the time to sleep', milliseconds, 0, false));
      this.longWaits.begin(milliseconds);
      return pause((wake) => time.setTimer(milliseconds, wake));
    };
    return {
      seed: this.seed,
      get nowMilliseconds() {
        return time.nowMilliseconds();
      },
      random: randomOf(this.seed, 'scenario'),
      start: (name, host, options) => this.start(name, host, options),
      partition: (from, to, options) => this.partition(from, to, options),
      heal: () => {
        this.isHealed = true;
        this.faults.endAll('all faults end', () => true);
      },
      sometimes: (name, ...rest) => {
        // A condition that is undefined by mistake must not count as true.
        const condition = rest.length === 0 || rest[0];
        refuse(
          (typeof name !== 'string' || typeof condition !== 'boolean') &&
            "world.sometimes takes a name and a boolean: world.sometimes('a retry', attempts > 1)",
        );
        if (this.sometimes.get(name) !== true) this.sometimes.set(name, condition === true);
      },
      sleep,
      until: async (condition) => {
        const start = time.nowMilliseconds();
        while (!(await condition())) await pause((wake) => this.longWaits.pause(start, wake));
      },
    };
  }

  private strikeIfDue(measure: 'sections' | 'steps', count: number): void {
    const waiting = this.waiting[measure];
    while ((waiting[0]?.after ?? Infinity) <= count) {
      const fault = waiting.shift() as PlannedFault;
      // A few milliseconds later, the section may be on the disk, on the network, or at its receiver.
      const delay = measure === 'sections' ? 5 * randomOf(fault.seed, 'delay')() ** 2 : 0;
      this.time.setTimer(delay, () => this.strike(fault));
    }
  }

  private strike(fault: PlannedFault): void {
    if (this.isHealed) return;
    const running = this.machines.filter(
      (machine) => fault.struck?.candidates.includes(machine.name) ?? isExposed(machine, fault.kind),
    );
    const candidates = running.map(({ name }) => name);
    this.struck.push({ ...fault, struck: { milliseconds: this.time.nowMilliseconds(), candidates } });
    strike(this, fault, running);
  }

  private stall(message: string): void {
    const lines = [
      ...[...this.faults.active].map(({ text }) => `this fault has not ended: ${text}`),
      ...[this.scenario, ...this.machines].flatMap((machine) => machine.describe()),
      ...[...this.deadSleepers].map(
        (name) =>
          `${name} has crashed in world.sleep. If a stand-in must finish such a call, give it a node of its own.`,
      ),
    ];
    this.fail({ code: 'NO_PROGRESS', message: [message, ...lines].join('\n  ') });
  }
}
