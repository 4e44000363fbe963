import { Deque } from '../../deque.ts';
import {
  asTuple,
  emptyTuple,
  encodeValue,
  isFunctionLike,
  isTuple,
  makeTuple,
  sameValue,
  ValueMap,
} from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { excess, maximum, requireCounts } from './counts.ts';
import type { Lattice } from './crdt-type.ts';

/** A state, or a change of one. */
export interface Change {
  readonly state: Value;
  /** For each recording context, the last of its events whose writes `state` includes. Mostly empty. */
  readonly events: Value;
}

/** The merge of a replica's first `number` changes. */
export interface Version extends Change {
  readonly number: number;
}

/** A version of a peer. Its number is valid only together with that life of the peer. */
export type Position = readonly [life: string, number: number];

export interface LogEntry {
  /** In the form of `packed`. */
  readonly change: Value;
  readonly bytes: number;
  /** The life that has sent it, and so need not get it back. */
  readonly source: string | undefined;
}

/** Between these sizes, the log has as many changes as the state has elements. */
const leastLogBytes = 1 << 18;
const mostLogBytes = 1 << 24;

/** The last character of a life says whether the replica has a disk. */
export const lifeMarks = { durable: '*', volatile: '+' } as const;

/** A former replica has no mark. It knows neither pieces, nor receipts, nor the present form of sets. */
export function isFormer(life: string): boolean {
  return !life.endsWith(lifeMarks.durable) && !life.endsWith(lifeMarks.volatile);
}

/** Also true for a former replica, and for the empty life of a peer that has never answered. */
export function mayBeDurable(life: string): boolean {
  return !life.endsWith(lifeMarks.volatile);
}

export function packed({ state, events }: Change): Value {
  return makeTuple(state, events);
}

/**
 * The state of one replica, and the log of its latest changes, its peers' included. A peer that has version n needs only
 * the changes after n. So it gets them in causal order, and a message costs what has changed.
 * A peer that lags behind the whole log gets the whole state.
 */
export class Replica {
  /** The id of this run of the replica. */
  readonly life: string;
  /** The id under which it writes. A disk that has every write under an id passes it on to the next life. */
  writer: string;
  readonly lattice: Lattice;
  current: Version;
  /** The latest version that peers may see, because all that it depends on is on disk. */
  released: Version;
  /** The merged writes of the running section, and the state that it sees. */
  written: { readonly change: Value; readonly state: Value } | undefined = undefined;
  /** The version of each peer that `current` includes. */
  readonly positions = new ValueMap<readonly [peer: Value, position: Position]>();
  /** The last version of some earlier lives, the latest first. This life continues their log. */
  earlierLives: readonly Position[] = [];
  /** The peers whose last life was a former one. */
  formerPeers: readonly Value[] = [];
  /** The number of the last version that a peer without a disk has brought. */
  lastFromVolatile = 0;
  /** The id of the last life, and the peers that have not confirmed its history yet. */
  private inheritance: { readonly id: string; readonly peers: readonly Value[] } | undefined = undefined;
  private readonly log = new Deque<LogEntry>();
  private logBytes = 0;

  constructor(life: string, lattice: Lattice) {
    this.life = this.writer = life;
    this.lattice = lattice;
    this.current = this.released = { number: 0, state: lattice.initial, events: emptyTuple };
  }

  /** The number of changes that the log no longer has. */
  get dropped(): number {
    return this.current.number - this.log.length;
  }

  entry(number: number): LogEntry {
    return this.log.at(number - this.dropped - 1) as LogEntry;
  }

  /** The number of our changes that a peer has, given the position that it reports. */
  numberAt([life, number]: Position): number {
    const last =
      life === this.life ? this.released.number : this.earlierLives.find(([id]) => id === life)?.[1];
    return Math.min(number, last ?? 0);
  }

  /**
   * Takes the id of the last life once all `peers` have shown that they know no version that the disk lacks. Until then
   * the disk may be a snapshot that was rolled back, and writes under that id would collide with forgotten ones.
   */
  inherit(id: string, peers: readonly Value[]): void {
    this.inheritance = { id, peers };
    if (peers.length === 0) this.writer = id;
  }

  checkHistory(peer: Value, position: Position): void {
    if (this.numberAt(position) < position[1]) {
      this.writer = this.life;
      this.inheritance = undefined;
    }
    if (this.inheritance === undefined || this.inheritance.peers.length === 0) return;
    const { id, peers } = this.inheritance;
    this.inherit(
      id,
      peers.filter((other) => !sameValue(other, peer)),
    );
  }

  /** Checks changes from a peer or from the disk, which take effect together. Throws if they are malformed. */
  unpacked(values: readonly Value[]): readonly Change[] {
    const changes = values.map((value): Change => {
      if (!isTuple(value) || value.size !== 2) throw new Error('a change must be a pair');
      const [state, events] = value.toArray() as [Value, Value];
      requireCounts(events, ['id'], 'the events of a change');
      return { state: this.lattice.parse(state), events };
    });
    this.lattice.requireFit?.(
      this.current.state,
      changes.map(({ state }) => state),
    );
    return changes;
  }

  /** A packed change, as a former peer can read it. */
  inFormerForm(change: Value): Value {
    const [state, events] = asTuple(change).toArray() as [Value, Value];
    return packed({ state: this.lattice.former?.toFormer(state, this.current.state) ?? state, events });
  }

  setFormerPeers(peers: readonly Value[]): void {
    const { current, released, lattice } = this;
    const { former } = lattice;
    this.formerPeers = peers;
    if (former === undefined) return;
    former.keepsRemoved = peers.length > 0;
    if (former.keepsRemoved) return;
    const lean = (version: Version): Version => ({ ...version, state: former.withoutRemoved(version.state) });
    this.current = lean(current);
    this.released = released === current ? this.current : lean(released);
  }

  /** Merges the changes, and logs those that are new. Returns false if none is. If it throws, nothing has changed. */
  absorb(changes: readonly Change[], source?: string): boolean {
    const { lattice } = this;
    const steps: (readonly [Version, LogEntry])[] = [];
    let version = this.current;
    for (const change of changes) {
      const state = lattice.news(version.state, change.state);
      const events = excess(version.events, change.events);
      if (state === undefined && events === undefined) continue;
      const news = { state: state ?? lattice.initial, events: events ?? emptyTuple };
      version = {
        number: version.number + 1,
        state: lattice.merge(version.state, news.state),
        events: maximum(version.events, news.events),
      };
      steps.push([version, entryOf(packed(news), source)]);
    }
    // A state that cannot be read would fail every section.
    if (source !== undefined) lattice.read(version.state);
    if (this.written !== undefined) this.requireReadable(lattice.merge(version.state, this.written.change));
    for (const [next, entry] of steps) this.append(next, entry);
    if (steps.length > 0 && source !== undefined && !mayBeDurable(source))
      this.lastFromVolatile = version.number;
    return steps.length > 0;
  }

  /** Resumes from a stored version and its latest changes. Throws if the version cannot be read. */
  restore(stored: Value, number: number, changes: readonly Value[]): void {
    const version = { ...(this.unpacked([stored])[0] as Change), number };
    this.lattice.read(version.state);
    let kept: Change[] = [];
    for (const change of changes)
      try {
        kept.push(...this.unpacked([change]));
      } catch {
        // It is older than the schema, so peers would refuse it. One that lacks it gets the whole state instead.
        kept = [];
      }
    this.released = this.current = version;
    for (const change of kept) this.append(version, entryOf(packed(change)));
  }

  /** Throws if the `read` of a user's type does. The built-in types can read any state. */
  requireReadable(state: Value): void {
    if (this.lattice.model === undefined) this.lattice.read(state);
  }

  private append(version: Version, entry: LogEntry): void {
    const { log } = this;
    const { state } = version;
    this.current = version;
    log.push(entry);
    this.logBytes += entry.bytes;
    if (this.logBytes <= leastLogBytes) return;
    const elements = this.lattice.sizeOf?.(state) ?? (isFunctionLike(state) ? state.size : 0);
    while (log.length > 1 && this.logBytes > (log.length > elements ? leastLogBytes : mostLogBytes))
      this.logBytes -= (log.shift() as LogEntry).bytes;
  }
}

function entryOf(change: Value, source?: string): LogEntry {
  return { change, bytes: encodeValue(change).length, source };
}
