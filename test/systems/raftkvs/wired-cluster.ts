import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import type { LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import type { ServerStatus } from '../../../systems/raftkvs/server/status.ts';
import { Cable } from './cables.ts';

export const patience = 60_000;

/** A cluster whose servers reach each other only through cables. So may clients, which get further ids. */
export class WiredCluster {
  readonly cluster: LocalCluster;
  private readonly ids: readonly number[];
  private readonly cables: { readonly from: number; readonly to: number; readonly cable: Cable }[] = [];

  constructor(cluster: LocalCluster) {
    this.cluster = cluster;
    this.ids = [...cluster.config.servers.keys()];
  }

  /** Restarts each server with a configuration of its own, which has the addresses of its cables. */
  async wire(clients: readonly number[] = []): Promise<void> {
    // While the servers run, no cable can take one of their ports.
    await this.whole('the first start');
    for (const from of [...this.ids, ...clients]) {
      const servers: Record<number, ServerAddresses> = {};
      for (const [to, addresses] of this.cluster.config.servers) {
        const cable = await Cable.to(addresses.mailboxAddr);
        this.cables.push({ from, to, cable });
        servers[to] = from === to ? addresses : { ...addresses, mailboxAddr: cable.address };
      }
      const common = parse(readFileSync(this.cluster.configPath, 'utf8')) as object;
      writeFileSync(this.configOf(from), stringify({ ...common, servers }));
    }
    await this.kill(this.ids);
    this.heal();
  }

  unplug(isCut: (from: number, to: number) => boolean): void {
    for (const { from, to, cable } of this.cables) cable.plug(!isCut(from, to));
  }

  async kill(victims: readonly number[]): Promise<void> {
    await Promise.all(victims.map((id) => this.cluster.stopServer(id, 'SIGKILL')));
  }

  heal(): void {
    this.unplug(() => false);
    for (const id of this.ids) {
      if (this.cluster.running.includes(id)) process.kill(this.cluster.pid(id), 'SIGCONT');
      else this.cluster.startServer(id, this.configOf(id));
    }
  }

  /** Waits until all servers vote and pass the test. */
  whole(what: string, test: (status: ServerStatus) => boolean = () => true): Promise<true> {
    return this.cluster.waitFor(what, patience, async () => {
      const statuses = await this.cluster.statuses();
      const voting = statuses.filter(
        ({ isLearner, voters }) => !isLearner && voters.length === this.ids.length,
      );
      return voting.filter(test).length === this.ids.length ? true : undefined;
    });
  }

  async stop(): Promise<void> {
    await this.kill(this.cluster.running);
    await this.cluster.stop();
    for (const { cable } of this.cables) cable.close();
  }

  configOf(id: number): string {
    return join(this.cluster.directory, `config-${id}.yaml`);
  }
}
