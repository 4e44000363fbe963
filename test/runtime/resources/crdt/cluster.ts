/** Replicas in a simulation, each of which serves the writes and reads of a scenario. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as rt from 'mpcal-ts/runtime';
import type { Plain } from 'mpcal-ts/runtime';
import type { SimulatedNode, World } from 'mpcal-ts/testing';
// `simulate` loads the checker on demand. From the sources, that would use up much of a test's time limit.
import '../../../../simulation/judge.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import type { Factory } from '../../node/fixtures.ts';

export const sharedSpec = fileURLToPath(new URL('shared.tla', import.meta.url));
const { newAServe } = (await loadCompiled('shared', readFileSync(sharedSpec, 'utf8'))) as {
  newAServe: Factory;
};

export const add = (elem: Plain): rt.SetCommand => ({ cmd: 1, elem });
export const remove = (elem: Plain): rt.SetCommand => ({ cmd: 2, elem });

interface Host {
  readonly node: rt.SystemNode<number>;
  readonly crdt: Pick<rt.Crdt<unknown>, 'data' | 'caughtUp'>;
  call(request: Plain): Promise<Plain>;
}

export class Member {
  readonly machine: SimulatedNode<Host>;

  constructor(machine: SimulatedNode<Host>) {
    this.machine = machine;
  }

  /** Rejects if the node crashes meanwhile. */
  async write(...commands: readonly (number | rt.SetCommand)[]): Promise<void> {
    for (const write of commands) await this.machine.call(({ call }) => call({ write } as Plain));
  }

  async read(): Promise<string> {
    return rt.toTlaString(rt.toValue(await this.machine.retry(({ call }) => call({ read: true }))));
  }
}

export interface ClusterOptions {
  readonly durable?: boolean;
  readonly size?: number;
  /** Nobody has an address for these. They listen only with `clientsListen`. */
  readonly clients?: readonly number[];
  readonly clientsListen?: boolean;
}

export function startMember<State, View, Command>(
  world: World,
  self: number,
  type: rt.CrdtType<State, View, Command>,
  { durable = false, size = 3, clients = [], clientsListen = false }: ClusterOptions = {},
): Member {
  const peers = Array.from({ length: size }, (_, index) => index + 1);
  const host = async (): Promise<Host> => {
    const node = await rt.openNode({
      self,
      ...((clientsListen || !clients.includes(self)) && { listen: `n${self}:1` }),
      peers: (id) => (clients.includes(Number(id)) ? undefined : `n${Number(id)}:1`),
      directory: 'data',
    });
    const api = node.endpoint();
    const crdt = await node.crdt('state', type, { peers, durable });
    void node.run(newAServe, { params: { api, crdt } });
    return { node, crdt, call: (request) => api.call(request) };
  };
  return new Member(world.start(`n${self}`, host));
}

export function startCluster<State, View, Command>(
  world: World,
  type: rt.CrdtType<State, View, Command>,
  options?: ClusterOptions,
): [Member, Member, Member] {
  return [1, 2, 3].map((self) => startMember(world, self, type, options)) as [Member, Member, Member];
}

/** Waits until all read the same, and returns that. */
export async function agreed(world: World, members: readonly Member[], expected?: string): Promise<string> {
  let values = new Set<string>();
  await world.until(async () => {
    values = new Set(await Promise.all(members.map((member) => member.read())));
    return values.size === 1 && values.has(expected ?? [...values].join());
  });
  return [...values].join();
}

/** A user's type on plain data: a counter that can also fall. A write returns only the entry that it changes. */
export const upAndDown: rt.CrdtType<Record<string, number>, number, number> = {
  initial: {},
  read: (state) =>
    Object.entries(state).reduce((sum, [key, share]) => sum + (key.startsWith('+') ? share : -share), 0),
  write(state, id, amount) {
    const key = (amount < 0 ? '-' : '+') + id;
    return { [key]: (state[key] ?? 0) + Math.abs(amount) };
  },
  merge: (a, b) => ({
    ...a,
    ...Object.fromEntries(Object.entries(b).map(([key, share]) => [key, Math.max(share, a[key] ?? 0)])),
  }),
};
