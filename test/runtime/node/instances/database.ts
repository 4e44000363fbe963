/** A table in memory that stands for a database which several processes share. The test moves the instances. */
import * as rt from '../../../../runtime/index.ts';
import { EntryTable } from '../../../../runtime/node/instances/entry-table.ts';
import { inDoubt } from '../../../../runtime/node/instances/requests.ts';
import type { InstanceHost, InstanceTable } from '../../../../runtime/node/instances/table.ts';
import { lasting } from './shop.ts';

/** The first process owns every id that has not moved to the second. */
export class Database {
  /** The next write fails with this. */
  refusal: Error | undefined = undefined;
  /** The next forwarded request gets no reply. */
  losesReply = false;
  private readonly disk = lasting();
  private readonly hosts: InstanceHost[] = [];
  private readonly moved = new Set<string>();
  private moving: Promise<void> | undefined = undefined;
  private rows: EntryTable | undefined = undefined;

  storage(): rt.Storage {
    return Object.assign(lasting(), { openInstances: this.open.bind(this) });
  }

  async move(id: string, isLost = false): Promise<void> {
    this.moved.add(id);
    await (this.moving = this.hosts[0]?.release(isLost));
    this.hosts[1]?.gained();
  }

  moveBack(id: string): void {
    this.moved.delete(id);
    this.hosts[0]?.gained();
  }

  private async open(name: string, host: InstanceHost): Promise<InstanceTable> {
    const rows = (this.rows ??= await EntryTable.open(new rt.DurableStore(this.disk, host.scheduler), name));
    const ownerOf = (id: string) => this.hosts[this.moved.has(id) ? 1 : 0];
    const write: rt.Storage['write'] = (batch) => {
      const { refusal } = this;
      this.refusal = undefined;
      return refusal === undefined ? this.disk.write(batch) : Promise.reject(refusal);
    };
    this.hosts.push(host);
    return {
      get: rows.get.bind(rows),
      list: rows.list.bind(rows),
      counts: rows.counts.bind(rows),
      timed: rows.timed.bind(rows),
      outdated: rows.outdated.bind(rows),
      collect: rows.collect.bind(rows),
      close: rows.close.bind(rows),
      owns: (id) => ownerOf(id) === host,
      storeFor: () => new rt.DurableStore(Object.assign(lasting(), { write }), host.scheduler),
      forward: async (id, request, signal = new AbortController().signal) => {
        await this.moving;
        const reply = ownerOf(id)?.serve(id, request, signal, host.version);
        if (!this.losesReply) return reply;
        this.losesReply = false;
        throw inDoubt(name, id, 'its owner has gone');
      },
    };
  }
}
