/**
 * `check --settings` must know whether `run` would start. The planner finds most mistakes, but only a node finds the rest,
 * such as two durations for one timer. A second copy of those rules would drift, so a *rehearsal* takes real nodes through
 * the phases `listen` and `bind` (see supervisor.ts), and stops before `run`.
 *
 * Its nodes have an empty storage in memory, and a network that reaches nobody. No archetype takes a step. So a rehearsal
 * opens no port and no file, and is safe beside a running program.
 */
import { EventEmitter } from 'node:events';
import { reasonOf } from '../../kernel/errors.ts';
import { nodeEnvironment } from '../../kernel/index.ts';
import type { Clock, Timer } from '../../kernel/index.ts';
import { parseAddress } from '../../net/index.ts';
import type { Address, Connection, Listener, Transport } from '../../net/index.ts';
import { openNode } from '../../node/index.ts';
import { newMemoryStorage } from '../../resources/durable/memory-storage.ts';
import type { Deployment } from '../planning/deployment.ts';
import { mostNodes, requireAddresses } from '../planning/selection.ts';
import { Refusal } from '../refusal.ts';
import { departuresOf } from './departures.ts';
import { LaunchedNode } from './launched-node.ts';
import type { NodeOpener } from './launched-node.ts';
import type { Addresses } from './rpc.ts';

/**
 * Rejects with a Refusal if `run` would refuse the deployment on any machine, even with a new data folder. Otherwise
 * resolves with its departures from the model (departures.ts).
 * @param requireTime Is called before the work for each node, and throws to end the rehearsal.
 */
export async function rehearse(deployment: Deployment, requireTime?: () => void): Promise<readonly string[]> {
  requireAddressesOfStart(deployment);

  const clock = new HurriedClock();
  const open = openerWith(clock, new SilentTransport());
  const nodes = deployment.nodes.map(({ name }) => ({
    name,
    node: new LaunchedNode(async () => deployment, new EventEmitter(), open),
  }));
  const addresses = new Map<string, Addresses>();
  try {
    for (const { name, node } of nodes) {
      requireTime?.();
      addresses.set(name, await node.listen(name, true, undefined).catch(refuseOn(name)));
    }
    for (const { name, node } of nodes) {
      requireTime?.();
      await node.bind(addresses, []).catch(refuseOn(name));
    }
  } finally {
    // The nodes hold nothing of the operating system's, so they need not close.
    clock.stop();
  }
  return departuresOf(deployment);
}

/** Nodes that one command cannot start need `--node`, and that needs all their addresses. */
function requireAddressesOfStart(deployment: Deployment): void {
  const { nodes } = deployment;
  const hosts = new Set(nodes.flatMap(({ address }) => (address ? parseAddress(address).host : [])));
  if (hosts.size <= 1 && nodes.length <= mostNodes) return requireAddresses(deployment, true);
  try {
    requireAddresses(deployment, false);
  } catch (error) {
    const cause =
      hosts.size > 1
        ? 'The nodes are on several hosts'
        : `The run has ${nodes.length} nodes, and one command starts at most ${mostNodes}`;
    throw new Refusal(`${cause}, so each starts by itself. ${reasonOf(error)}`);
  }
}

function refuseOn(node: string): (error: unknown) => never {
  return (error) => {
    throw new Refusal(`On the node ${node}: ${reasonOf(error)}`);
  };
}

function openerWith(clock: Clock, transport: Transport): NodeOpener {
  const ignore = (): void => undefined;
  const environment = { ...nodeEnvironment(), clock, print: ignore, warn: ignore };
  return ({ directory, ...options }) =>
    openNode({
      ...options,
      // The machine that checks a spec rarely has the keys of the nodes.
      tls: undefined,
      storage: directory === undefined ? undefined : newMemoryStorage(),
      transport,
      environment,
    });
}

/** Its timers expire at once. A refused start closes its replicas, and those would else wait for their peers. */
class HurriedClock implements Clock {
  private now = 0;
  private isStopped = false;

  nowMilliseconds(): number {
    return this.now;
  }

  setTimer(delayMilliseconds: number, action: () => void): Timer {
    const due = this.now + delayMilliseconds;
    const pending = setImmediate(() => {
      if (this.isStopped) return;
      this.now = Math.max(this.now, due);
      action();
    });
    return { cancel: () => clearImmediate(pending) };
  }

  /** No timer expires from now on. */
  stop(): void {
    this.isStopped = true;
  }
}

/** Listens at any address, and no connection ever opens. */
class SilentTransport implements Transport {
  private lastPort = 0;

  async listen({ host, port }: Address): Promise<Listener> {
    this.lastPort += 1;
    return { address: { host, port: port === 0 ? this.lastPort : port }, close: async () => undefined };
  }

  connect(): Connection {
    const ignore = (): void => undefined;
    return { start: ignore, write: () => true, end: ignore, destroy: ignore };
  }
}
