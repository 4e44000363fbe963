/** The data directories that the cluster has accepted, as far as a server knows. See part 8 of raftkvs.tla. */
import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { DurableStore, Value } from 'mpcal-ts/runtime';
import { serversOf } from '../protocol/members.ts';

/** An element of the spec's `members.incarnations`. */
export interface Acceptance {
  /** The incarnation. It is empty if the server never had to be accepted, as a founder. */
  readonly name: string;
  /** The log entry that accepted it, or 0. */
  readonly index: number;
}

/** The last acceptance of a server in a membership. It need not be committed. */
export function acceptanceOf(members: Value, id: number): Acceptance {
  const all = asTuple(fieldOf(members, 'incarnations'));
  if (id < 1 || id > all.length) return { name: '', index: 0 };
  const acceptance = all.valueAt(id - 1);
  return { name: fieldOf(acceptance, 'name') as string, index: fieldOf(acceptance, 'index') as number };
}

/** With two members, every majority includes the other one, which remembers all that a replaced directory lacks. */
export function needsOwnMemory(members: Value): boolean {
  return serversOf(members).size > 2;
}

/** The acceptances up to a committed index, if they rule out the earlier directories of those members. */
export function bindingAcceptances(
  members: Value,
  committed: number,
): (Acceptance & { readonly id: number })[] {
  if (!needsOwnMemory(members)) return [];
  const all = [...serversOf(members).keys()].map((id) => ({ id, ...acceptanceOf(members, id) }));
  return all.filter(({ index }) => index > 0 && index <= committed);
}

/** Releases up to 0.3.0 neither read nor write this key. */
const key = 'raftkvs:committed-acceptance';

/** A restarted server knows only that its snapshot is committed. So it stores how far the acceptances are. */
export class CommittedAcceptances {
  private readonly store: DurableStore;
  private storedIndex: number;

  private constructor(store: DurableStore, storedIndex: number) {
    this.store = store;
    this.storedIndex = storedIndex;
  }

  static async read(store: DurableStore): Promise<CommittedAcceptances> {
    const [entry] = await store.storage.entries(key);
    return new CommittedAcceptances(
      store,
      entry === undefined ? 0 : Number(Buffer.from(entry[1]).toString()),
    );
  }

  /** The acceptances up to this index are committed. */
  get index(): number {
    return this.storedIndex;
  }

  /** Call whenever the membership or the commit index has changed. The index falls if a recovery has lost entries. */
  observe(members: Value, commitIndex: number): void {
    let latest = 0;
    for (const acceptance of asTuple(fieldOf(members, 'incarnations')))
      latest = Math.max(latest, fieldOf(acceptance, 'index') as number);
    if (latest > commitIndex || latest === this.storedIndex) return;
    this.storedIndex = latest;
    this.store.markDirty({ collect: (batch) => batch.put(key, Buffer.from(String(latest))) });
  }
}
