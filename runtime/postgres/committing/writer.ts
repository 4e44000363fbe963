import type { InstanceRow } from '../../node/instances/table.ts';
import { packed } from '../tables/bytes.ts';
import { CommitQueue, mostBytes } from './commit-queue.ts';
import type { Change } from './commit-queue.ts';
import type { Warn } from '../connection/database.ts';
import { Fence } from './fence.ts';
import type { AdvisoryLock } from './gate.ts';
import type { LockHolder } from '../connection/lock-holder.ts';
import type { Changes } from '../connection/session.ts';
import type { SharedSessions } from '../connection/shared-sessions.ts';
import { shardCount } from '../shards.ts';
import type { Tenure } from '../shards.ts';
import type { HostWork } from './statements.ts';
import { instanceTableOf } from '../tables/tables.ts';

/** The change of a row. A batch carries it as an attached change. */
export interface RowChange {
  readonly before: InstanceRow | undefined;
  readonly after: InstanceRow | undefined;
}

/** One batch of one stay. It is stored whole or not at all. */
export interface Write extends RowChange {
  readonly id: string;
  readonly tenure: Tenure;
  readonly works: readonly HostWork[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface WriterServices {
  readonly sessions: SharedSessions;
  readonly holder: LockHolder;
  readonly laneTag: AdvisoryLock;
  readonly name: string;
  /** The number of the name. */
  readonly number: number;
  readonly warn: Warn;
}

type Pending = Write & Change;

/** This keeps a statement short, since the lease waits for it. */
const mostWrites = 1000;

/**
 * Commits the writes of all stays. Those without statements of the host share one round trip on the session that holds
 * the locks. The others run on a lane, where they can neither hold up that session nor end it.
 */
export class Writer {
  private readonly sessions: SharedSessions;
  private readonly name: string;
  /** Each part of a statement costs time to set up, even if it has no rows. */
  private readonly texts: Readonly<Record<'upsert' | 'counting' | 'deleting', string>>;
  private readonly number: number;
  private readonly commits: CommitQueue<Pending>;
  private readonly queue: Pending[] = [];
  /** For each id with a write under way, the writes that wait for it. */
  private readonly followers = new Map<string, Write[]>();
  /** Any shard of this process can take its counts. Keeping to one keeps the table small. */
  private counting: Tenure | undefined = undefined;
  private isDue = false;

  constructor({ sessions, holder, laneTag, name, number, warn }: WriterServices) {
    const { schema } = holder.database;
    const table = instanceTableOf(schema, number);
    this.sessions = sessions;
    this.name = name;
    this.number = number;
    const fence = new Fence(holder, number);
    this.commits = new CommitQueue<Pending>({
      holder,
      lanes: sessions.lanes,
      laneTag,
      warn,
      endingOf: async (writes) => ({
        changes: this.statementOf(writes, 'lane'),
        fence: await fence.around(writes.map(({ tenure }) => tenure)),
      }),
    });
    const upsert = `stored as (
      insert into ${table} (name, id, status, label, place, time, error, program, shard, state)
      select $1, id, status, label, place, time, error, program, shard, substr($10::bytea, start, length)
      from unnest(
        $2::text[], $3::text[], $4::text[], $5::text[], $6::float8[], $7::text[], $8::text[], $9::smallint[],
        $11::integer[], $12::integer[]
      ) as given (id, status, label, place, time, error, program, shard, start, length)
      on conflict (id) do update set (status, label, place, time, error, program, state) = (
        excluded.status, excluded.label, excluded.place, excluded.time, excluded.error, excluded.program, excluded.state))`;
    // Counts are kept as sums. Each shard has one row for each session that writes it, so that none waits for another.
    const counted = `counted as (
      insert into ${schema}.counts select ${number}, $13, * from unnest($14::text[], $15::integer[])
      on conflict (number, shard, status) do update set count = counts.count + excluded.count)`;
    const deleted = `deleted as (delete from ${table} where id = any($16))`;
    this.texts = {
      upsert,
      counting: `${counted}, ${upsert}`,
      deleting: `${counted}, ${deleted}, ${upsert}`,
    };
  }

  add(write: Write): void {
    const followers = this.followers.get(write.id);
    if (followers !== undefined) return void followers.push(write);
    this.followers.set(write.id, []);
    this.begin(write);
  }

  private begin(write: Write): void {
    const { id, tenure, before, after, works } = write;
    const next = (): void => {
      const follower = this.followers.get(id)?.shift();
      if (follower === undefined) this.followers.delete(id);
      else queueMicrotask(() => this.begin(follower));
    };
    const resolve = (): void => {
      write.resolve();
      next();
    };
    const reject = (error: unknown): void => {
      write.reject(error);
      next();
    };
    const key = `${this.number} ${id}`;
    const bytes = after?.state.length ?? 0;
    const pending = { id, tenure, before, after, works, key, bytes, resolve, reject };
    if (works.length > 0) return this.commits.add(pending);
    this.queue.push(pending);
    void this.writeSoon();
  }

  /** The next flight takes all the writes that have come by then. */
  private async writeSoon(): Promise<void> {
    if (this.isDue || this.queue.length === 0) return;
    this.isDue = true;
    let writes: Pending[] = [];
    const result = await this.sessions.writes.fly(() => {
      writes = this.nextGroup();
      this.isDue = false;
      void this.writeSoon();
      return writes.length === 0 ? [] : this.commits.directFlight(this.statementOf(writes, 'locking'));
    });
    if (writes.length > 0) await this.commits.settleDirect(writes, result);
  }

  private nextGroup(): Pending[] {
    let size = 0;
    let bytes = 0;
    for (const write of this.queue) {
      if (size === mostWrites || bytes >= mostBytes) break;
      size += 1;
      bytes += write.bytes;
    }
    const group = this.queue.splice(0, size);
    for (const { tenure, reject } of group) if (tenure.end !== undefined) reject(tenure.end);
    return group.filter(({ tenure }) => tenure.end === undefined);
  }

  private statementOf(writes: readonly Write[], session: 'locking' | 'lane'): Changes {
    const kept = writes.filter(({ after }) => after !== undefined);
    const rows = kept.map(({ after }) => after as InstanceRow);
    const counts = new Map<string, number>();
    for (const { before, after } of writes) {
      if (before?.status === after?.status) continue;
      if (before !== undefined) counts.set(before.status, (counts.get(before.status) ?? 0) - 1);
      if (after !== undefined) counts.set(after.status, (counts.get(after.status) ?? 0) + 1);
    }
    const fields = ['id', 'status', 'label', 'place', 'time', 'error', 'program'] as const;
    const values = [
      this.name,
      ...fields.map((field) => rows.map((row) => row[field])),
      kept.map(({ tenure }) => tenure.shard),
      ...packed(rows.map(({ state }) => state)),
    ];
    if (counts.size === 0) return [this.texts.upsert, values];
    if (this.counting === undefined || this.counting.end !== undefined)
      this.counting = (writes[0] as Write).tenure;
    const counter = this.counting.shard + (session === 'lane' ? shardCount : 0);
    const changes = [counter, [...counts.keys()], [...counts.values()]];
    if (kept.length === writes.length) return [this.texts.counting, [...values, ...changes]];
    const deleted = writes.flatMap(({ id, before, after }) =>
      before !== undefined && after === undefined ? [id] : [],
    );
    return [this.texts.deleting, [...values, ...changes, deleted]];
  }
}
