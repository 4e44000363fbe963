/** One simulated run of a system: faults and callers first, then quiet, and then a look at how it ends. */
import type { MPCalContext, Resource } from '../../../runtime/index.ts';
import { Wiring } from '../../../runtime/launch/running/wiring.ts';
import { hasCode } from '../../../runtime/resources/errors.ts';
import type { SimulatedNode, World } from '../../../simulation/index.ts';
import { settingsOf } from '../../../simulation/options.ts';
import { Run } from '../../../simulation/run.ts';
import type { RunResult } from '../../../simulation/run.ts';
import { inSandbox } from '../../../simulation/sandbox.ts';
import type { Complaint } from '../oracles/complaint.ts';
import { Examination } from '../oracles/examination.ts';
import { watchForLostWakes } from '../oracles/lost-wakes.ts';
import { kinds } from '../grammar/kinds.ts';
import { idsOf, processOf, usersOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import { startCallers } from './callers.ts';
import type { Call } from './callers.ts';
import { clientAmong } from './client.ts';
import type { Client } from './client.ts';
import { deploymentOf } from './deployment.ts';
import { Ending } from './ending.ts';
import { Host, standingOf } from './host.ts';
import type { Cluster } from './host.ts';
import { faultMilliseconds, Incidents } from './incidents.ts';
import type { Lag, Target } from './incidents.ts';
import { Outside, placeOf } from './outside.ts';
import { calmMilliseconds, Pace } from './pace.ts';
import type { Program } from './program.ts';

const settings = settingsOf({ spec: false, faultMilliseconds, progressMilliseconds: 3_600_000 });

export interface TrialOptions {
  readonly seed: number;
  /** The constant `Rounds` of the program. */
  readonly rounds: number;
  /** The run gets this long to settle, and is then watched for as long. */
  readonly quietMilliseconds: number;
}

export class Trial {
  readonly options: TrialOptions;
  readonly ending: Ending;
  readonly complaints: Complaint[] = [];
  readonly system: System;
  readonly examination: Examination;
  outcome!: RunResult;
  outside!: Outside;
  /** The node that does not listen, if there is one. */
  client: Client | undefined;
  calls: readonly Call[] = [];
  lags: readonly Lag[] = [];
  private readonly program: Program;
  private readonly machines = new Map<Host, SimulatedNode>();
  private readonly observers = new Set<(context: MPCalContext) => void>();
  private world!: World;

  constructor(system: System, program: Program, options: TrialOptions) {
    this.system = system;
    this.program = program;
    this.options = options;
    this.ending = new Ending(system);
    this.examination = new Examination(system, this.complaints);
  }

  /** The ids of the processes on each node. */
  get nodes(): readonly (readonly number[])[] {
    return [...this.machines.keys()].map(({ ids }) => ids);
  }

  get hasDeath(): boolean {
    return this.living.length < this.machines.size;
  }

  hostOf(self: number): Host {
    return [...this.machines.keys()].find(({ ids }) => ids.includes(self)) as Host;
  }

  wasInterrupted(self: number): boolean {
    return [...this.machines.keys()].some(({ interrupted }) => interrupted.has(self));
  }

  async execute(): Promise<this> {
    const run = (): Run => new Run((world) => this.scenario(world), settings, this.options.seed, []);
    this.outcome = await inSandbox(() => run().execute());
    return this;
  }

  private get living(): readonly Host[] {
    return [...this.machines.keys()].filter(({ isDead }) => !isDead);
  }

  private async scenario(world: World): Promise<void> {
    const { system } = this;
    const isStressed = system.isStressed === true;
    this.world = world;
    this.outside = new Outside(world);
    if (world.random() < 0.3) await world.sleep(400 * world.random() ** 2);
    const incidents = new Incidents(world, this.startNodes(), isStressed);
    this.lags = incidents.lags;
    this.observers.add(() => incidents.onAttempt());
    this.calls = startCallers(system, world, (self, action) => this.on(this.hostOf(self), action));
    // A run without a model may have any number of crashes.
    await incidents.strike(isStressed ? Math.floor((system.restarts + 1) * world.random()) : system.restarts);
    await world.sleep(faultMilliseconds);
    if (!isStressed && this.machines.size > 1 && world.random() < 0.15) await this.isolate();
    world.heal();
    this.examination.healMilliseconds = world.nowMilliseconds;
    if (isStressed) await world.sleep(Math.max(0, calmMilliseconds - world.nowMilliseconds));
    await this.settle();
    await this.watch();
    if (this.ending.kind === 'stuck') await this.wakeAll();
    await this.close();
  }

  private startNodes(): readonly Target[] {
    const { system, program, world, outside, options } = this;
    const deployment = deploymentOf(system, program, options.rounds, outside);
    const wiring = new Wiring(deployment);
    const client = clientAmong(deployment.nodes, system, world);
    this.client = client;
    wiring.addresses = new Map(
      deployment.nodes.map(({ name }) => [
        name,
        { address: name === client?.name ? undefined : `n${name}:7000`, monitor: `n${name}:7001` },
      ]),
    );
    const isStaggered = world.random() < 0.35;
    const cluster: Cluster = {
      world,
      system,
      program,
      deployment,
      wiring,
      outside,
      pace: new Pace(world, system, options.rounds),
      client,
      beforeStart: () => (isStaggered ? world.sleep(200 * world.random() ** 2) : undefined),
      onAttempt: (context) => this.observers.forEach((observe) => observe(context)),
      onOpen: (host) => {
        if (system.isStressed === true) watchForLostWakes(host, this.complaints);
      },
    };
    return deployment.nodes.map((planned) => this.start(new Host(cluster, planned)));
  }

  /** A node may die for good if nothing is assumed of its processes. */
  private start(host: Host): Target {
    const machine = this.world.start(`n${host.planned.name}`, () => host.boot());
    const processes = host.ids.map((self) => processOf(this.system, self));
    const kill = (): void => {
      host.isDead = true;
      void machine.crash({ milliseconds: Infinity });
    };
    const close = (): Promise<void> => {
      const { lives } = host;
      return this.on(host, () => host.lives === lives && host.close()).catch(() => undefined);
    };
    this.machines.set(host, machine);
    return {
      machine,
      mayCrash: processes.some(({ isSpared }) => isSpared !== true),
      kill: processes.every(({ fairness }) => fairness === 'unfair') ? kill : undefined,
      close,
    };
  }

  private async on(host: Host, action: (host: Host) => unknown): Promise<void> {
    await (this.machines.get(host) as SimulatedNode).call(() => (host.isDead ? undefined : action(host)));
  }

  /** The processes that complete a step in this time. */
  private async moversWithin(milliseconds: number): Promise<ReadonlySet<number>> {
    const movers = new Set<number>();
    const observe = (context: MPCalContext): void =>
      context.afterSection(() => void movers.add(context.self as number));
    this.observers.add(observe);
    await this.world.sleep(milliseconds);
    this.observers.delete(observe);
    return new Set(movers);
  }

  /** A run under load needs more time. */
  private async settle(): Promise<void> {
    const { rounds, quietMilliseconds } = this.options;
    for (let turns = this.system.isStressed === true ? 2 : Math.ceil(rounds / 200); turns > 0; turns -= 1)
      if ((await this.moversWithin(quietMilliseconds)).size === 0) return;
  }

  /** Collects every place that a process still visits. */
  private async watch(): Promise<void> {
    const { system, ending, examination, observers } = this;
    const observe = (context: MPCalContext): void =>
      ending.addStanding(context.self as number, standingOf(context));
    const hosts = [...this.machines.keys()];
    await this.observeProcesses();
    examination.begin(hosts, this.world.nowMilliseconds);
    for (const host of this.living) await this.on(host, () => examination.prepare(host));
    if (system.isStressed !== true) observers.add(observe);
    for (const self of await this.moversWithin(this.options.quietMilliseconds)) ending.busy.add(self);
    observers.delete(observe);
    await this.observeProcesses();
    for (const host of this.living) await this.on(host, () => examination.examine(host, ending));
    if (ending.kind !== 'busy') for (const variable of system.variables) this.observeVariable(variable);
  }

  private async observeProcesses(): Promise<void> {
    for (const host of this.living)
      for (const self of host.ids.filter((id) => host.hasStanding(id)))
        await this.on(host, async () => this.ending.addStanding(self, await host.standingOf(self)));
  }

  /** The dead show nothing, so a variable that they have used may have any value. */
  private observeVariable(variable: Variable): void {
    const { ending } = this;
    const { name, kind, form } = variable;
    const users = usersOf(this.system, variable).flatMap(idsOf);
    if (form === 'expression' || users.some((self) => this.hostOf(self).isDead)) return;
    for (const self of users) {
      const place = placeOf(variable, self);
      const isHere = (call: Call): boolean =>
        call.variable === variable && placeOf(variable, call.self) === place;
      if (kind === 'OutputChannel') ending.addOutputs(place, this.outside.outputs.get(place) ?? []);
      else if (kind === 'Endpoint') ending.addCalls(variable, place, this.calls.filter(isHere));
      else ending.addValue(variable, place, this.hostOf(self).resources.get(`${self} ${name}`) as Resource);
    }
  }

  /** A long partition must not hold up a process that shares nothing, or only the time. */
  private async isolate(): Promise<void> {
    const { system, world } = this;
    const { quietMilliseconds } = this.options;
    const tied = system.variables.flatMap((variable) => {
      const users = usersOf(system, variable).flatMap(idsOf);
      return kinds[variable.kind].needsNetwork || (variable.kind !== 'Clock' && users.length > 1)
        ? users
        : [];
    });
    const hasLoner = (ids: ReadonlySet<number>): boolean => [...ids].some((self) => !tied.includes(self));
    const machines = [...this.machines.values()];
    world.heal();
    world.partition(machines.slice(0, 1), machines.slice(1), { milliseconds: Infinity });
    await world.sleep(quietMilliseconds);
    if (hasLoner(await this.moversWithin(quietMilliseconds))) return;
    world.heal();
    if (hasLoner(await this.moversWithin(quietMilliseconds)))
      this.complaints.push({
        kind: 'held up',
        text: 'A process that needs no other node has waited for the end of a partition.',
      });
  }

  private async wakeAll(): Promise<void> {
    const movers = this.moversWithin(500);
    for (const host of this.living)
      await this.on(host, ({ contexts }) => contexts.forEach((one) => one.wake()));
    if ((await movers).size > 0)
      this.complaints.push({
        kind: 'not woken',
        text: 'A waiting section could commit, but nothing woke it.',
      });
  }

  private async close(): Promise<void> {
    const closings = await Promise.allSettled(this.living.map((host) => this.on(host, () => host.close())));
    await this.world.sleep(1);
    if (
      closings.some((closing) => closing.status === 'rejected' && hasCode(closing.reason, 'CLOSE_TIMED_OUT'))
    )
      this.complaints.push({ kind: 'unsettled', text: 'Closing a node has timed out.' });
    if (this.calls.some(({ isSettled }) => !isSettled))
      this.complaints.push({ kind: 'unsettled', text: 'A call has outlived its node.' });
  }
}
