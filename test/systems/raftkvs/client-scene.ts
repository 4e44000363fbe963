/** A server and its clients in simulated time, so that no result depends on the machine's speed. */
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import type { LockOptions, RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import type { Operation } from '../../../systems/raftkvs/protocol/operations.ts';
import { play } from '../../simulation/play.ts';
import { Site } from './simulated-site.ts';

export type Client = SimulatedNode<Connection>;

export const guest = { clientIds: [], tls: { cert: 'missing.pem', key: 'missing.key' } };

class Scene {
  readonly world: World;
  readonly site: Site;
  readonly observer: Client;

  constructor(world: World) {
    this.world = world;
    this.site = new Site(world, [1]);
    this.observer = this.client('observer');
  }

  client(name: string): Client {
    return this.world.start(name, () => openConnection(this.site.config, guest));
  }

  look<Answer>(action: (store: RaftkvsStore) => Promise<Answer>): Promise<Answer> {
    return this.observer.call(({ store }) => action(store));
  }

  async keys(): Promise<string[]> {
    return (await this.look((store) => store.list())).map(([key]) => key);
  }

  /** Starts to wait for the lock `job`, and returns once the contender's key exists. */
  async contend(client: Client, options: LockOptions = {}) {
    const count = (await this.keys()).length;
    const state = {
      isHeld: false,
      lock: client.call(({ store }) => store.lock('job', { ttlSeconds: 2, ...options })),
    };
    state.lock.then(
      () => (state.isHeld = true),
      () => undefined,
    );
    await this.world.until(async () => (await this.keys()).length > count);
    return state;
  }

  cutOff(client: Client, oneWay = false): void {
    this.world.partition([this.site.server(1)], [client], { milliseconds: Infinity, oneWay });
  }

  async requireNothingLeft(): Promise<void> {
    const leases = await this.observer.call(({ operations }) => operations.execute({ op: 'leases' }));
    expect([await this.keys(), leases]).toMatchObject([[], { ids: [] }]);
  }
}

export function scenario(title: string, script: (scene: Scene, world: World) => Promise<void>): void {
  it(title, () => play((world) => script(new Scene(world), world)));
}

export const coded = (code: string) => ({ code: `RAFTKVS_${code}` });

/** Lets a test decide what becomes of each of a client's operations. */
export async function intercept(
  client: Client,
  handle: (operation: Operation, send: () => Promise<unknown>) => Promise<unknown>,
) {
  const { operations } = await client.result();
  const execute = operations.execute.bind(operations);
  Object.assign(operations, {
    execute: (operation: Operation) => handle(operation, () => execute(operation)),
  });
}
