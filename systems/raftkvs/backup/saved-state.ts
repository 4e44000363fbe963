/** Converts between the tables of RaftRevisions.tla and the rows of a backup. */
import {
  asFunction,
  emptyTuple,
  fieldOf,
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeTuple,
  recordMaker,
} from 'mpcal-ts/runtime';
import type { TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import { noLease } from '../protocol/operations.ts';
import type { StoredPair } from '../protocol/operations.ts';
import { loggedLevel, sessionsWithLevel } from '../protocol/peer-versions.ts';
import { leasesOf, revisionOf } from '../protocol/server-variables.ts';
import type { BackupHeader, BackupRow, SavedLease } from './format.ts';

const updateFields = ['created', 'modified', 'version', 'lease'];

/** The part of a state machine that a backup needs. It does not keep the history alive. */
export class SavedState {
  readonly counts: Pick<BackupHeader, 'keys' | 'revision' | 'leases' | 'level'>;
  /** The number of rows. */
  readonly size: number;
  private readonly data: TlaFunctionLike;
  private readonly leases: TlaFunctionLike;
  private readonly revisions: Readonly<Record<'created' | 'updated', TlaFunctionLike>> | undefined;

  /** @param version The latest version of the file that the client can write. */
  constructor(machine: Value, version: number) {
    const table = (name: string): TlaFunctionLike => asFunction(fieldOf(machine, name));
    const revision = version < 2 ? undefined : revisionOf(machine);
    this.data = table('data');
    this.leases = revision === undefined ? asFunction(emptyTuple) : leasesOf(machine);
    this.revisions =
      revision === undefined ? undefined : { created: table('created'), updated: table('updated') };
    this.counts = {
      keys: this.data.size,
      ...(revision === undefined ? {} : { revision, leases: this.leases.size, level: loggedLevel(machine) }),
    };
    this.size = this.leases.size + this.data.size;
  }

  rowAt(position: number): BackupRow {
    const { data, leases, revisions } = this;
    if (position < leases.size)
      return {
        lease: leases.keyAt(position) as string,
        ttl: fieldOf(leases.valueAt(position), 'ttl') as number,
      };
    const key = data.keyAt(position - leases.size) as string;
    const value = data.valueAt(position - leases.size) as string;
    if (revisions === undefined) return [key, value];
    const last = revisions.updated.get(key);
    if (last === undefined) {
      const created = (revisions.created.get(key) ?? 1) as number;
      return [key, value, created, created, 1];
    }
    const rest = updateFields.map((name) => fieldOf(last, name) as number | string);
    return [key, value, ...rest.filter((item) => item !== noLease)];
  }
}

type Rows = (readonly [Value, Value])[];

const newUpdate = recordMaker(updateFields);

/** Collects the argument of the spec's `RestoredStateMachine`. */
export class RestoredState {
  private readonly data: Rows = [];
  private readonly created: Rows = [];
  private readonly updated: Rows = [];
  private readonly leases = new Map<string, SavedLease>();
  private readonly attached: Rows = [];

  /** A lease must precede its pairs. */
  add(item: SavedLease | StoredPair): void {
    if ('ttl' in item) {
      this.leases.set(item.lease, item);
      return;
    }
    const { key, value, created, modified, version } = item;
    const holder = this.leases.get(item.lease);
    if (holder !== undefined) this.attached.push([makeTuple(holder.lease, key), true]);
    this.data.push([key, value]);
    if (holder !== undefined || version > 1 || modified > created)
      this.updated.push([key, newUpdate([created, modified, version, holder?.lease ?? noLease])]);
    else if (created > 1) this.created.push([key, created]);
  }

  /** Each lease counts as renewed at the Unix time `at`. The level decides the scale of the new revisions. */
  finish(revision: number, at: number, level?: number): Value {
    const all = [...this.leases.values()];
    const granted: Rows = all.map(({ lease, ttl }, position) => [
      lease,
      makeRecordFromObject({ ttl, at, stamp: position + 1 }),
    ]);
    return makeRecordFromObject({
      revision,
      sessions: level === undefined ? emptyTuple : sessionsWithLevel(level),
      data: makeFunctionFromEntries(this.data.splice(0)),
      created: makeFunctionFromEntries(this.created.splice(0)),
      updated: makeFunctionFromEntries(this.updated.splice(0)),
      leases: makeRecordFromObject({
        stamp: all.length,
        granted: makeFunctionFromEntries(granted),
        renewals: makeFunctionFromEntries(all.map(({ lease }, position) => [position + 1, lease])),
        attached: makeFunctionFromEntries(this.attached.splice(0)),
      }),
    });
  }
}
