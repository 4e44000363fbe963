/** One simulated run of a system: faults and callers first, then quiet, and then a look at where it stands. */
import * as rt from '../../runtime/index.ts';
import { hasCode } from '../../runtime/resources/errors.ts';
import type { SimulatedNode, World } from '../../simulation/index.ts';
import { settingsOf } from '../../simulation/options.ts';
import { planOf } from '../../simulation/plan.ts';
import type { PlannedFault } from '../../simulation/plan.ts';
import { Run } from '../../simulation/run.ts';
import type { Outcome } from '../../simulation/run.ts';
import { Host, monitorAddress, unitMilliseconds } from './host.ts';
import { kinds, mostRequests } from './kinds.ts';
import type { Facts } from './model.ts';
import type { Program } from './program.ts';
import { localText } from './spec-text.ts';
import { idsOf, usersOf } from './system.ts';
import type { Process, System, Variable } from './system.ts';

const tla = String.raw;
const activeMilliseconds = 4 * unitMilliseconds;
const settings = settingsOf({
  spec: false,
  faults: ['crash', 'pause', 'partition', 'delay', 'loss', 'slowDisk'],
  maxFaults: 4,
  faultMilliseconds: activeMilliseconds,
  progressMilliseconds: 600_000,
});

interface Call {
  readonly variable: Variable;
  readonly self: number;
  readonly request: number;
  readonly givesUp: boolean;
  reply?: number;
  isSettled?: true;
}

const textOf = (data: unknown): string => rt.toTlaString(rt.toValue(data as rt.Plain));

export class Trial {
  outcome!: Outcome;
  /** What holds from the end of the run on. */
  readonly facts: Facts[number][] = [];
  /** Formulas that the host knows to hold in every state of the run. */
  readonly limits: string[] = [];
  /** The promises that the program has broken, whatever the model says. */
  readonly complaints: (readonly [kind: string, text: string])[] = [];
  readonly calls: Call[] = [];
  end: 'done' | 'stuck' | 'busy' = 'done';
  readonly seed: number;
  private readonly system: System;
  private readonly program: Program;
  private readonly quietMilliseconds: number;
  private readonly hosts = new Map<number, Host>();
  private readonly machines = new Map<number, SimulatedNode>();
  private run!: Run;
  private world!: World;

  constructor(system: System, program: Program, seed: number, quietMilliseconds: number) {
    [this.system, this.program, this.seed, this.quietMilliseconds] = [
      system,
      program,
      seed,
      quietMilliseconds,
    ];
  }

  /** Must be called inside `inSandbox`. */
  async execute(): Promise<this> {
    this.run = new Run((world) => this.scenario(world), settings, this.seed, this.plan());
    this.outcome = await this.run.execute();
    return this;
  }

  private plan(): readonly PlannedFault[] {
    const { processes, restarts } = this.system;
    const sections = processes.flatMap((process) => process.sections).length;
    const length = { sections, steps: 20 * sections, milliseconds: activeMilliseconds };
    const faults = planOf(this.seed, length, settings);
    return [
      ...faults.slice(0, restarts).map((fault) => ({
        ...fault,
        kind: 'crash' as const,
        ...(fault.seed % 2 === 0 && {
          measure: 'milliseconds' as const,
          after: fault.seed % activeMilliseconds,
        }),
      })),
      ...faults.slice(restarts).filter(({ kind }) => kind !== 'crash'),
    ];
  }

  private async scenario(world: World): Promise<void> {
    const { system, hosts, machines } = this;
    this.world = world;
    if (world.random() < 0.3) await this.someTime();
    if (system.variables.some(({ kind }) => kind === 'FailureDetector')) this.startMonitor();
    for (const id of system.nodes) hosts.set(id, new Host(system, this.program, id, world.random));
    for (const [id, host] of hosts)
      machines.set(
        id,
        world.start(`n${id}`, () => host.boot(hosts)),
      );
    for (const variable of system.variables) this.startCallers(variable);
    if (machines.size > 1 && world.random() < 0.25) await this.isolate();
    else await world.sleep(2 * activeMilliseconds);
    world.heal();
    await world.sleep(this.quietMilliseconds);
    if (await this.movesWithin(this.quietMilliseconds)) this.end = 'busy';
    for (const process of system.processes) await this.observeProcess(process);
    for (const variable of system.variables) this.observeVariable(variable);
    if (this.end === 'stuck') await this.wakeAll();
    await this.close();
  }

  private someTime(): Promise<void> {
    return this.world.sleep(activeMilliseconds * this.world.random() ** 2);
  }

  private on<T>(node: number, action: (host: Host) => T | Promise<T>): Promise<T> {
    return (this.machines.get(node) as SimulatedNode).call(() => action(this.hosts.get(node) as Host));
  }

  /** The watched process dies, because the model assumes that an awaited suspicion comes. */
  private startMonitor(): void {
    const host = async (): Promise<void> => {
      const monitor = await rt.newMonitor(monitorAddress, await rt.openNode({ self: 0 }));
      monitor.register(0);
      await this.someTime();
      await monitor.close();
    };
    this.world.start('monitor', host, { faults: [] });
  }

  /** Each process gets all the requests that its model expects. A caller that gives up comes on top. */
  private startCallers(variable: Variable): void {
    const { random } = this.world;
    if (variable.kind !== 'Endpoint' && variable.kind !== 'InputChannel') return;
    const count = mostRequests + Number(variable.kind === 'Endpoint' && random() < 0.4);
    for (const process of usersOf(this.system, variable))
      for (const self of idsOf(process))
        for (let number = 0; number < count; number += 1)
          void this.call(process.node, {
            variable,
            self,
            request: Math.round(random()),
            givesUp: number >= mostRequests,
          });
  }

  private async call(node: number, call: Call): Promise<void> {
    const { variable, self, request, givesUp } = call;
    this.calls.push(call);
    if (!givesUp || this.world.random() < 0.5) await this.someTime();
    try {
      await this.on(node, async ({ resources, instances }) => {
        const resource = resources.get(`${self} ${variable.name}`);
        if (variable.kind === 'InputChannel') return (resource as rt.InputChannel).send(request);
        const caller = new AbortController();
        const options = { signal: caller.signal };
        if (givesUp) void this.someTime().then(() => caller.abort('given up'));
        const answer = instances.get(self)?.call(self, variable.name as never, request as never, options);
        call.reply = Number(await (answer ?? (resource as rt.Endpoint).call(request, options)));
      });
    } catch (error) {
      const expected = ['NODE_CRASHED', 'RESOURCE_CLOSED', 'INSTANCE_ENDED', 'INSTANCE_IN_DOUBT'];
      if (error !== 'given up' && !expected.includes((error as { code: string }).code)) throw error;
    }
    call.isSettled = true;
  }

  private commitsOf(processes: readonly Process[]): number {
    const isOwn = (label: string): boolean => processes.some(({ id }) => label.includes(`.s${id}_`));
    return [...this.run.recordings.labels].reduce(
      (sum, [label, count]) => sum + (isOwn(label) ? count : 0),
      0,
    );
  }

  private async movesWithin(milliseconds: number, processes = this.system.processes): Promise<boolean> {
    const before = this.commitsOf(processes);
    await this.world.sleep(milliseconds);
    return this.commitsOf(processes) > before;
  }

  /** A long partition must not hold up a process that shares nothing, or only the time. */
  private async isolate(): Promise<void> {
    const { system, world, quietMilliseconds } = this;
    const ties = system.variables.filter(
      (variable) =>
        variable.kind !== 'Clock' &&
        (kinds[variable.kind].reach === 'all' || usersOf(system, variable).length > 1),
    );
    const loners = system.processes.filter((one) => !ties.some((tie) => usersOf(system, tie).includes(one)));
    const machines = [...this.machines.values()];
    world.heal();
    world.partition(machines.slice(0, 1), machines.slice(1), { milliseconds: Infinity });
    await world.sleep(2 * activeMilliseconds + quietMilliseconds);
    if (await this.movesWithin(quietMilliseconds, loners)) return;
    world.heal();
    if (await this.movesWithin(2 * quietMilliseconds, loners))
      this.complaints.push([
        'held up',
        'A process that needs no other node has waited for the end of a partition.',
      ]);
  }

  private async wakeAll(): Promise<void> {
    const moves = this.movesWithin(activeMilliseconds);
    for (const node of this.system.nodes)
      await this.on(node, ({ contexts }) => contexts.forEach((context) => context.wake()));
    if (await moves)
      this.complaints.push(['not woken', 'A waiting section could commit, but nothing woke it.']);
  }

  private async close(): Promise<void> {
    const closings = await Promise.allSettled(
      this.system.nodes.map((id) => this.on(id, ({ node }) => node.close())),
    );
    await this.world.sleep(1);
    if (
      closings.some((closing) => closing.status === 'rejected' && hasCode(closing.reason, 'CLOSE_TIMED_OUT'))
    )
      this.complaints.push(['unsettled', 'Closing a node has timed out.']);
    if (this.calls.some(({ isSettled }) => !isSettled))
      this.complaints.push(['unsettled', 'A call has outlived its node.']);
  }

  private async observeProcess(process: Process): Promise<void> {
    for (const self of idsOf(process)) {
      const { label, variables } = await this.on(process.node, (host) => host.standingOf(self));
      this.facts.push([`pc[${self}]`, `"${label}"`]);
      if (this.end === 'busy') continue;
      if (label !== 'Done') this.end = 'stuck';
      for (const local of 'ab')
        this.facts.push([localText(process, local, self), textOf(variables[`${local}${process.id}`])]);
    }
  }

  private observeVariable(variable: Variable): void {
    const { facts, limits } = this;
    const { name, kind, form } = variable;
    if (form === 'expression' || this.end === 'busy') return;
    for (const process of usersOf(this.system, variable))
      for (const self of idsOf(process)) {
        const { outputs, resources } = this.hosts.get(process.node) as Host;
        const [at, key] = [form === 'element' ? `${name}[${self}]` : name, `${self} ${name}`];
        if (kind === 'OutputChannel') {
          facts.push([at, textOf(outputs.get(key) ?? [])]);
          limits.push(`Len(${at}) <= ${outputs.get(key)?.length ?? 0}`);
        } else if (kind === 'Endpoint') {
          const calls = this.calls.filter(
            (call) => call.variable === variable && (form === 'global' || call.self === self),
          );
          const answered = calls.filter(({ reply }) => reply !== undefined);
          for (const request of [0, 1]) {
            const lost = calls.filter(
              (call) => call.request === request && call.reply === undefined && call.isSettled,
            );
            const isLost = tla`${at}.calls[c.id].status = "lost" /\ c.request = ${request}`;
            limits.push(tla`Cardinality({c \in CallsSoFar(${at}) : ${isLost}}) <= ${lost.length}`);
          }
          // The model may count an answer to a caller that has left.
          if (calls.some(({ givesUp, reply }) => givesUp && reply === undefined)) continue;
          const pairs = new Set(answered.map(({ request, reply }) => 2 * request + Number(reply)));
          facts.push([`Cardinality(AnsweredCalls(${at}))`, `${answered.length}`]);
          facts.push([tla`{2 * c.request + c.reply : c \in AnsweredCalls(${at})}`, textOf(pairs)]);
        } else if (['SharedVariable', 'Persistent', 'Replicated', 'Crdt'].includes(kind))
          facts.push([
            kind === 'Crdt' ? `CrdtValue(${at})` : at,
            rt.toTlaString((resources.get(key) as rt.Crdt).value),
          ]);
      }
  }
}
