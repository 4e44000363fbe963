/**
 * The members of one name, as their advisory locks show them. Release 0.2.0 reads only the exclusive locks: a member's
 * number and its shards. Shared locks say the rest, so that too needs no table and ends with its session.
 */
import type { InstanceHost } from '../../node/instances/table.ts';
import type { AdvisoryLock } from '../committing/gate.ts';
import type { FlightMerger } from '../connection/flight-merger.ts';
import type { LockHolder } from '../connection/lock-holder.ts';
import type { Session } from '../connection/session.ts';
import type { SharedSessions } from '../connection/shared-sessions.ts';
import { shardCount } from '../shards.ts';

/** The part of a member's announcement that changes. See succession.ts. */
export interface Standing {
  /** False for a member that stands by, and for one that takes no share. */
  readonly isActive: boolean;
  /** It has met an instance that it cannot run, as an owner or in a trial. This is `troubled` in specs/handover. */
  readonly isTroubled: boolean;
}

export const standingBy: Standing = { isActive: false, isTroubled: false };

export interface Peer extends Standing {
  readonly number: number;
  /** The backend of the session that has its shards. */
  readonly pid: number;
  /** Undefined for a *legacy member*: a member of release 0.2.0, which announces none. */
  readonly version: number | undefined;
  /** See `specKeyOf`. Undefined if it takes no share, or is of a release before 0.4.0. */
  readonly spec: number | undefined;
  readonly takesShare: boolean;
  /** False if its process has gone, while a backend that waits for a standby or a socket still has its locks. */
  readonly isListening: boolean;
  readonly shards: readonly number[];
}

/** The key of a shared lock is one of these tags plus a number. A version has up to 53 bits, so it takes two. */
const span = 2 ** 27;
const tags = {
  low: 0,
  high: span,
  guest: 2 * span,
  companion: 3 * span,
  spec: 4 * span,
  active: 5 * span,
  troubled: 6 * span,
  listener: 2 ** 31,
};

async function show(session: Session, lockClass: number, keys: readonly number[]): Promise<void> {
  const text = 'select pg_advisory_lock_shared($1::bigint << 32 | key) from unnest($2::bigint[]) key';
  await session.turn(() => session.rows(text, [lockClass, keys]));
}

/** The part of a spec's digest that fits into a key. All modules without a digest count as one spec. */
export function specKeyOf(digest = '0'): number {
  return parseInt(digest, 16) % span;
}

/** Release 0.3.0 leaves a quota to each member, unless that is a guest. */
function keysOf({ isActive, isTroubled }: Standing): number[] {
  const keys = [isActive ? tags.active : tags.guest];
  if (isTroubled) keys.push(tags.troubled);
  return keys;
}

/** Replaces the standing that `announce` or an earlier call has shown. */
export function changeStanding(
  holder: LockHolder,
  lockClass: number,
  before: Standing,
  after: Standing,
): Promise<unknown> {
  const dropped = keysOf(before).filter((key) => !keysOf(after).includes(key));
  const added = keysOf(after).filter((key) => !keysOf(before).includes(key));
  const text = `select case when key = any($2) then pg_advisory_unlock_shared($1::bigint << 32 | key)::text
      else pg_advisory_lock_shared($1::bigint << 32 | key)::text end
    from unnest($2::bigint[] || $3::bigint[]) key`;
  return holder.turn(() => holder.session.rows(text, [lockClass, dropped, added]));
}

/** The key that a member's further sessions show, so that they can be found once it has gone. */
export function companionKeyOf(member: number): number {
  return tags.companion + (member % span);
}

/** The lock that a lane holds during each transaction of the member. It shows other processes whose lane that is. */
export function laneTagOf(lockClass: number, member: number): AdvisoryLock {
  return { key: `(${lockClass})::bigint << 32 | ${companionKeyOf(member)}`, isShared: true };
}

/** Precedes the lock that makes a process a member. */
export async function announce(
  { version, spec, takesShare }: InstanceHost,
  standing: Standing,
  { locking, listener, reader }: SharedSessions,
  lockClass: number,
  self: number,
): Promise<void> {
  const keys = [tags.low + (version % span), tags.high + Math.floor(version / span), ...keysOf(standing)];
  if (takesShare) keys.push(tags.spec + specKeyOf(spec));
  await Promise.all([
    show(locking, lockClass, keys),
    show(listener, lockClass, [tags.listener + self, companionKeyOf(self)]),
    show(reader, lockClass, [companionKeyOf(self)]),
  ]);
}

/**
 * Releases all locks of a name, as the end of its sessions would. The shards go first, and then the member's number, so
 * nobody sees a member without its version.
 */
export async function withdraw(
  { locking, listener, reader }: SharedSessions,
  lockClass: number,
): Promise<void> {
  const text = `select case objsubid when 2 then pg_advisory_unlock($1, objid::integer)
      else pg_advisory_unlock_shared($1::integer::bigint << 32 | objid::bigint) end
    from (select objsubid, objid from pg_locks
      where pid = pg_backend_pid() and locktype = 'advisory' and classid = $1::integer::oid
      order by objsubid desc, objid) held`;
  await Promise.all(
    [locking, listener, reader].map((session) => session.turn(() => session.rows(text, [lockClass]))),
  );
}

/** @param known The last result. A session that ends drops its locks one by one, which must not change its version. */
export async function readRoster(
  queries: FlightMerger,
  lockClass: number,
  known: readonly Peer[],
): Promise<Peer[]> {
  const rows = await queries.rows(
    `select pid, string_agg(objid::text, ' ' order by objid desc) filter (where objsubid = 2 and mode = 'ExclusiveLock'),
        string_agg(objid::text, ' ') filter (where objsubid = 1 and mode = 'ShareLock')
      from pg_locks where locktype = 'advisory' and classid = $1::integer::oid and granted
        and database = (select oid from pg_database where datname = current_database())
      group by pid`,
    [lockClass],
  );
  const keysIn = (text: string | null | undefined): number[] => text?.split(' ').map(Number) ?? [];
  const shown = new Set(rows.flatMap(([, , shared]) => keysIn(shared)));
  return rows.flatMap(([pid, exclusive, shared]): Peer[] => {
    const [number = 0, ...shards] = keysIn(exclusive);
    const keys = keysIn(shared);
    if (number < shardCount) return [];
    const { version, spec, takesShare } = known.find((peer) => peer.number === number) ?? programIn(keys);
    const isListening = version === undefined || shown.has(tags.listener + number);
    const isActive = spec === undefined ? takesShare : keys.includes(tags.active);
    const isTroubled = keys.includes(tags.troubled);
    return [
      { number, pid: Number(pid), version, spec, takesShare, isActive, isTroubled, isListening, shards },
    ];
  });
}

function programIn(keys: readonly number[]): Pick<Peer, 'version' | 'spec' | 'takesShare'> {
  const part = (tag: number): number | undefined => {
    const key = keys.find((one) => one >= tag && one < tag + span);
    return key === undefined ? undefined : key - tag;
  };
  const version = keys.length === 0 ? undefined : (part(tags.high) ?? 0) * span + (part(tags.low) ?? 0);
  const spec = part(tags.spec);
  return { version, spec, takesShare: spec !== undefined || !keys.includes(tags.guest) };
}

export function isLegacy({ version }: Pick<Peer, 'version'>): boolean {
  return version === undefined;
}
