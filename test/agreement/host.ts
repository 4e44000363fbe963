/** The host program of one node. `node.start` binds all that it can. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import * as rt from '../../runtime/index.ts';
import { epochMilliseconds } from '../../simulation/clocks.ts';
import type { SimulatedProcess } from '../../simulation/process.ts';
import { currentTenant } from '../../simulation/tenant.ts';
import { kinds, nestedMacro } from './kinds.ts';
import { programOf } from './program.ts';
import type { Program } from './program.ts';
import { parametersOf } from './spec-text.ts';
import type { Parameter } from './spec-text.ts';
import { idsOf, usersOf } from './system.ts';
import type { Process, System, Variable } from './system.ts';

export const unitMilliseconds = 100;
export const times = {
  Origin: epochMilliseconds,
  Unit: unitMilliseconds,
  Latest: epochMilliseconds + 2 * unitMilliseconds,
  Pause: 30,
};
export const monitorAddress = 'monitor:7000';

const nested = programOf('nested', readFileSync(new URL('nested.tla', import.meta.url), 'utf8'));

export interface Standing {
  readonly label: string;
  readonly variables: Readonly<Record<string, unknown>>;
}

/** It outlives the crashes of its node, and so do the files and the outputs. */
export class Host {
  /** By the id of the process and the name of the parameter, as in `1 r0`. */
  readonly outputs = new Map<string, rt.Plain[]>();
  readonly resources = new Map<string, rt.Resource>();
  readonly instances = new Map<number, rt.Instances>();
  /** The latest of each process. */
  readonly contexts = new Map<number, rt.MPCalContext>();
  node!: rt.SystemNode<number>;
  private readonly system: System;
  private readonly program: Program;
  private readonly id: number;
  private readonly random: () => number;
  private readonly files = new Map<string, string>();
  /** The resources that the host creates itself, by variable. */
  private readonly own = new Map<string, rt.Resource>();
  /** A process that resumes at its end runs no section, so its latest context may have died in the last commit. */
  private readonly finished = new Set<number>();
  private readonly isSlow: boolean;
  /** Its first sections are far apart, so that faults and messages come between them. */
  private readonly dawdles: boolean;
  private readonly prefersNoAddress: boolean;
  private leadMilliseconds = 0;

  constructor(system: System, program: Program, id: number, random: () => number) {
    [this.system, this.program, this.id, this.random] = [system, program, id, random];
    this.isSlow = random() < 0.5;
    this.dawdles = random() < 0.5;
    this.prefersNoAddress = random() < 0.5;
  }

  /** Of the resources on the network, only a CRDT promises to reach a node without one. */
  get address(): string | undefined {
    const { system, id } = this;
    const needsOne = (variable: Variable): boolean =>
      variable.kind === 'Crdt'
        ? usersOf(system, variable)[0]?.node === id
        : kinds[variable.kind].reach === 'all' && variable.kind !== 'Endpoint';
    return this.prefersNoAddress && !system.variables.some(needsOne) ? undefined : `n${id}:7000`;
  }

  async boot(hosts: ReadonlyMap<number, Host>): Promise<void> {
    const { system, id, address } = this;
    const peers = (peer: rt.Plain): string | undefined =>
      hosts.get(system.processes.find((one) => one.id === peer)?.node ?? Number(peer))?.address;
    this.own.clear();
    this.finished.clear();
    this.slowDown();
    this.node = await rt.openNode({
      self: id,
      directory: 'data',
      strict: true,
      peers,
      ...(address && { listen: address }),
    });
    for (const variable of system.variables)
      if (variable.kind === 'Replicated' && !usersOf(system, variable).some(({ node }) => node === id))
        await this.node.replicated(variable.name, variable.variant % 2, { replicas: system.nodes });
    for (const process of system.processes) if (process.node === id) await this.start(process);
  }

  async standingOf(self: number): Promise<Standing> {
    const stored = await this.instances.get(self)?.get(self);
    const inspected = this.contexts.get(self)?.inspect();
    const { label, variables } = (stored ?? {
      ...inspected,
      ...inspected?.callers.at(-1),
      label: inspected?.label,
    }) as Standing;
    return { label: this.finished.has(self) ? 'Done' : (label.split('.').at(-1) as string), variables };
  }

  /** Computing takes no time in the simulation. Here time may pass between any two readings, and a busy loop gets slower. */
  private slowDown(): void {
    const { clock, simulation } = (currentTenant() as SimulatedProcess)
      .environment as Required<rt.Environment>;
    const [{ unixMilliseconds }, { delayBefore }] = [clock as Required<typeof clock>, simulation];
    const turns = new Map<rt.MPCalContext, number>();
    if (this.isSlow)
      clock.unixMilliseconds = () => {
        if (this.leadMilliseconds < 3 * unitMilliseconds)
          this.leadMilliseconds += Math.floor(60 * this.random());
        return unixMilliseconds() + this.leadMilliseconds;
      };
    simulation.delayBefore = (context) => {
      if (context.archetype.module.name === 'nested') return delayBefore(context);
      const commits = turns.get(context) ?? 0;
      this.contexts.set(context.self as number, context);
      context.afterSection(() => turns.set(context, commits + 1));
      const waits = commits > 12 || (this.dawdles && clock.nowMilliseconds() < 5 * unitMilliseconds);
      return delayBefore(context) + (waits ? 2 * unitMilliseconds * this.random() : 0);
    };
  }

  private async start(process: Process): Promise<void> {
    const { node, system } = this;
    const { id, life, hasParameter } = process;
    const factory = this.program(`A${id}`);
    const constants = {
      ...times,
      Twins: new Set(system.processes.filter(({ hasTwin }) => hasTwin).flatMap(idsOf)),
    };
    const input = hasParameter ? { [`b${id}`]: 0 } : {};
    const params = (self: number): object =>
      Object.fromEntries(parametersOf(system, process).map((one) => [one.name, this.settingOf(one, self)]));
    if (life === 'instance') {
      const onFailure = (_id: unknown, error: Error): void => currentTenant()?.died(error);
      const instances = (await node.instances(`p${id}`, factory, {
        constants,
        params,
        onFailure,
      } as never)) as unknown as rt.Instances;
      for (const self of idsOf(process)) {
        this.instances.set(self, instances);
        await instances.start(self, input);
      }
      return;
    }
    for (const self of idsOf(process)) {
      const durable = life === 'durable' && { name: `p${self}` };
      const { resources, running } = await node.start(factory, {
        self,
        constants,
        durable,
        params: { ...params(self), ...input },
      });
      void running.then(() => this.finished.add(self));
      for (const [name, resource] of Object.entries(resources))
        this.resources.set(`${self} ${name}`, resource as rt.Resource);
    }
  }

  private settingOf({ name, macro, variable }: Parameter, self: number): unknown {
    const { node, system, random, outputs, own } = this;
    const once = (create: () => rt.Resource): unknown => own.get(name) ?? own.set(name, create()).get(name);
    const milliseconds = 20 + 15 * variable.variant;
    if (variable.kind === 'Nested') return once(() => this.newNested(nestedMacro(variable.variant)));
    switch (macro) {
      case 'Timer':
      case 'ElectionTimer':
        return milliseconds;
      case 'IntervalChannel':
        return { milliseconds, onOneNode: true };
      case 'Task':
        return async () => {
          await node.sleep(milliseconds * random());
          if (random() < 0.4) throw new Error('refused');
          return 1;
        };
      case 'OutputChannel':
      case 'SingleOutputChannel':
        return (value: rt.Plain) => {
          outputs.set(`${self} ${name}`, [...(outputs.get(`${self} ${name}`) ?? []), value]);
          // Later outputs queue up behind a slow first one, where a crash loses them.
          const isSlow = variable.variant % 2 === 1 && outputs.get(`${self} ${name}`)?.length === 1;
          return isSlow ? node.sleep(5 * milliseconds) : undefined;
        };
      case 'FailureDetector':
        return { monitors: () => monitorAddress };
      case 'FileSystem':
        return once(() => this.newFiles(name));
      case 'Replicated':
        return { replicas: system.nodes };
      case 'Crdt':
        return { peers: usersOf(system, variable).map((user) => user.node) };
      case 'Channel':
      case 'SharedVariable':
      case 'Immutable':
      case 'Persistent':
      case 'PersistentLog':
        return { onOneNode: true };
      default:
        return undefined;
    }
  }

  private newNested(model: string): rt.Resource {
    const params = { kept: rt.newLocalSharedVariable(0), jobs: rt.newChannel(8) };
    return this.node.nested(
      (requests, answers) => [
        nested('AFront')({
          self: 100 * this.id + this.own.size,
          params: { requests, answers, model, ...params },
        }),
        nested('ABack')({ self: 100 * this.id + this.own.size, params }),
      ],
      { satisfiedModels: [model] },
    );
  }

  private newFiles(name: string): rt.Resource {
    const { node, files } = this;
    const keyOf = (path: string): string => `${name} ${basename(path)}`;
    const watchers = new Map<() => void, string>();
    const publish = (path: string, content: string): void => {
      files.set(keyOf(path), content);
      for (const [changed, watched] of watchers) if (watched === path) void node.sleep(1).then(changed);
    };
    return rt.newFileSystem(name, {
      // A write can overtake a read.
      async read(path) {
        const content = files.get(keyOf(path)) ?? '0';
        await node.sleep(10);
        return content;
      },
      stage: (path, content) =>
        node
          .sleep(1)
          .then(() => ({ publish: () => publish(path, content), discard: () => Promise.resolve() })),
      watch(path, changed) {
        watchers.set(changed, path);
        return () => void watchers.delete(changed);
      },
    });
  }
}
