/**
 * The members of one name, as their advisory locks show them. Release 0.2.0 reads only the exclusive locks: a member's
 * number and its shards. Shared locks say the rest, so that too needs no table and ends with its session.
 */
import type { InstanceHost } from '../../node/instances/table.ts';
import type { AdvisoryLock } from '../committing/gate.ts';
import type { FlightMerger } from '../connection/flight-merger.ts';
import type { Session } from '../connection/session.ts';
import type { SharedSessions } from '../connection/shared-sessions.ts';
import { shardCount } from '../shards.ts';

export interface Peer {
  readonly number: number;
  /** The backend of the session that has its shards. */
  readonly pid: number;
  /** Undefined for an *elder*: a member of release 0.2.0, which announces none. */
  readonly version: number | undefined;
  readonly takesShare: boolean;
  /** False if its process has gone, while a backend that waits for a standby or a socket still has its locks. */
  readonly isListening: boolean;
  readonly shards: readonly number[];
}

/** The key of a shared lock is one of these tags plus a number. A version has up to 53 bits, so it takes two. */
const span = 2 ** 27;
const tags = { low: 0, high: span, guest: 2 * span, companion: 3 * span, listener: 2 ** 31 };

async function show(session: Session, lockClass: number, keys: readonly number[]): Promise<void> {
  const text = 'select pg_advisory_lock_shared($1::bigint << 32 | key) from unnest($2::bigint[]) key';
  await session.turn(() => session.rows(text, [lockClass, keys]));
}

/** The key that a member's further sessions show, so that they can be found once it has gone. */
export function companionKeyOf(member: number): number {
  return tags.companion + (member % span);
}

/** A lane shows this during each transaction of the member. */
export function badgeOf(lockClass: number, member: number): AdvisoryLock {
  return { key: `(${lockClass})::bigint << 32 | ${companionKeyOf(member)}`, isShared: true };
}

/** Precedes the lock that makes a process a member. */
export async function announce(
  { version, takesShare }: InstanceHost,
  { locking, listener, reader }: SharedSessions,
  lockClass: number,
  self: number,
): Promise<void> {
  const keys = [tags.low + (version % span), tags.high + Math.floor(version / span)];
  await Promise.all([
    show(locking, lockClass, takesShare ? keys : [...keys, tags.guest]),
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
    const [[number = 0, ...shards], keys] = [keysIn(exclusive), keysIn(shared)];
    if (number < shardCount) return [];
    const part = (tag: number): number => (keys.find((key) => key >= tag && key < tag + span) ?? tag) - tag;
    const { version, takesShare } = known.find((peer) => peer.number === number) ?? {
      version: keys.length === 0 ? undefined : part(tags.high) * span + part(tags.low),
      takesShare: !keys.includes(tags.guest),
    };
    const isListening = version === undefined || shown.has(tags.listener + number);
    return [{ number, pid: Number(pid), version, takesShare, isListening, shards }];
  });
}

export function isElder({ version }: Pick<Peer, 'version'>): boolean {
  return version === undefined;
}
