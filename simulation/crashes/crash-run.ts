import type { ProbeOutcome, ProbeVariant } from '../../checker/probe/index.ts';
import { durableResources, shortName } from '../../runtime/kernel/setup/binding.ts';
import { ensureArchetypeRefParam, newMPCalContext, withDurability } from '../../runtime/kernel/index.ts';
import type {
  DurableStore,
  MPCalArchetype,
  MPCalContext,
  MPCalContextConfig,
  Resource,
} from '../../runtime/kernel/index.ts';
import { openNode } from '../../runtime/node/index.ts';
import type { SystemNode } from '../../runtime/node/index.ts';
import * as resources from '../../runtime/resources/index.ts';
import { emptyTuple, toValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SimulatedNode, World } from '../api.ts';
import type { Problem } from '../errors.ts';
import { settingsOf } from '../options.ts';
import { Run } from '../run.ts';
import type { CrashSubject } from './api.ts';
import { BoundaryDisk } from './boundary-disk.ts';

export interface Program extends Pick<ProbeVariant, 'stores'> {
  readonly archetypes: readonly MPCalArchetype[];
  /** Puts the resource where the archetypes expect it. */
  readonly place: (resource: Resource) => Resource;
}

export interface Schedule {
  /** True if each step has the time to reach the disk and the peers. Otherwise the steps share their batches. */
  readonly isPaced: boolean;
  /** The number of the boundary at which node 1 crashes. */
  readonly crash?: number;
  /** The number of an earlier boundary. The node restarts from the disk that it had there. */
  readonly backup?: number;
}

const paceMilliseconds = 40;
/** By then an effect has reached its receiver. */
const deliveryMilliseconds = 15;
const downMilliseconds = 100;
/** A run ends when no node has taken a step for this long. */
const restMilliseconds = 4000;

/** One run of the program on simulated nodes. Up to the crash, all runs with the same pace are equal. */
export class CrashRun {
  /** The moments that node 1 has passed in its first life. Each completes "It crashes ...". */
  readonly boundaries: string[] = [];
  private readonly program: Program;
  private readonly subject: CrashSubject;
  private readonly schedule: Schedule;
  private readonly disk = new BoundaryDisk((name) => this.passes(name));
  /** The latest life of each node. */
  private readonly lives: { readonly context: MPCalContext; readonly history: { readonly value: Value } }[] =
    [];
  private victim: SimulatedNode | undefined = undefined;
  private restores: readonly (() => void)[] = [];
  private hasCrashed = false;
  private progress = 0;

  constructor(program: Program, subject: CrashSubject, schedule: Schedule) {
    this.program = program;
    this.subject = subject;
    this.schedule = schedule;
  }

  /** Must be called inside `inSandbox`. */
  async execute(): Promise<ProbeOutcome | Problem> {
    let outcome: ProbeOutcome | undefined;
    const scenario = async (world: World): Promise<void> => {
      const nodes = this.program.archetypes.map((archetype, index) =>
        world.start(`node${index + 1}`, () => this.host(archetype, index + 1)),
      );
      this.victim = nodes[0];
      await Promise.all(nodes.map((node) => node.result()));
      await this.rest(world);
      this.passes('when all nodes are at rest');
      if (this.schedule.crash === this.boundaries.length - 1) await this.rest(world);
      await this.victim?.result();
      outcome = this.outcome();
    };
    const { problem } = await new Run(scenario, settingsOf({ spec: false }), 1, []).execute();
    return problem ?? (outcome as ProbeOutcome);
  }

  private async rest(world: World): Promise<void> {
    for (let seen = -1; seen !== this.progress; await world.sleep(restMilliseconds)) seen = this.progress;
  }

  private outcome(): ProbeOutcome {
    return {
      nodes: this.lives.map(({ context, history }) => ({
        label: shortName(context.currentLabel ?? 'Done'),
        history: history.value,
      })),
      outside: toValue(this.subject.outside?.() ?? true, 'the result of outside()'),
    };
  }

  private async host(archetype: MPCalArchetype, self: number): Promise<void> {
    const isFirstLife = self === 1 && !this.hasCrashed;
    const stores = self === 1 ? this.program.stores : 'nothing';
    const node = await openNode({
      self,
      listen: `node${self}:7000`,
      peers: (id) => `node${String(id)}:7000`,
      ...(self === 1 ? { storage: this.disk.open() } : { directory: 'data' }),
    });
    const stored = await node.persistent('probe history', emptyTuple);
    const store = stored.dependsOnStores?.[0] as DurableStore;
    const resource = await this.subject.open(node, store);
    const durability = [...durableResources(resource)].length > 0 ? [withDurability(store)] : [];
    const params = {
      resource: this.program.place(resource),
      history: stores === 'nothing' ? resources.newLocalSharedVariable(emptyTuple) : stored,
      pace: resources.newElectionTimer(this.schedule.isPaced ? paceMilliseconds : 0, 0, node.environment),
    };
    await new Promise<void>((started, failed) => {
      const factory = (_bindings: { self: number }, ...configs: MPCalContextConfig[]): MPCalContext => {
        const bound = Object.entries(params).map(([name, each]) => ensureArchetypeRefParam(name, each));
        const context = newMPCalContext(self, archetype, ...bound, ...durability, ...configs);
        this.lives[self - 1] = { context, history: params.history };
        this.watch(context, node, isFirstLife);
        started();
        return context;
      };
      // Like any rejection, a later one fails the run.
      void node.run(factory, { durable: stores === 'archetype' }).catch((error: unknown) => {
        failed(error);
        throw error;
      });
    });
  }

  /** Counts the steps of a context. In the first life of node 1, it also makes them and their effects boundaries. */
  private watch(context: MPCalContext, { environment }: SystemNode<number>, isFirstLife: boolean): void {
    const runSection = context.runSection.bind(context);
    const release = context.release.bind(context);
    let last: string | undefined;
    context.runSection = () => {
      const label = context.currentLabel;
      if (label !== last) this.progress += 1;
      const isNew = isFirstLife && label !== last;
      last = label;
      if (!isNew || this.passes(`before ${shortName(label ?? 'Done')}`)) runSection();
    };
    // The host outlives its archetype. So must the resource, which may still have to send or to serve.
    context.close = () => Promise.resolve();
    if (!isFirstLife) return;
    context.release = (effect, lost) => {
      const name = `an effect of ${shortName(context.currentLabel ?? 'Done')}`;
      release(() => {
        if (!this.passes(`before the release of ${name}`)) return;
        effect();
        environment.clock.setTimer(0, () => this.passes(`right after ${name}`));
        environment.clock.setTimer(deliveryMilliseconds, () => this.passes(`some time after ${name}`));
      }, lost);
    };
  }

  /** Node 1 has come to a boundary in its first life. Returns false if it has crashed, here or before. */
  private passes(name: string): boolean {
    if (this.hasCrashed) return false;
    const number = this.boundaries.push(name) - 1;
    if (number === this.schedule.backup)
      this.restores = [this.disk.backUp(), this.subject.backUp?.() ?? []].flat();
    if (number !== this.schedule.crash) return true;
    this.hasCrashed = true;
    this.progress += 1;
    void this.victim?.crash({ milliseconds: downMilliseconds });
    for (const restore of this.restores) restore();
    return false;
  }
}
