import type { NetEnvironment, NetTimer } from '../../net/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { Post } from './post.ts';
import type { Message, PostOptions } from './post.ts';
import { packed } from './replica.ts';
import type { Change, Replica } from './replica.ts';

const firstTimeoutMilliseconds = 100;
const longestTimeoutMilliseconds = 1_000;
const mostBytesPerPush = 1 << 20;

/** What we know of one peer. */
export class Peer {
  readonly id: Value;
  life = '';
  /** The number of our changes that this life has. Undefined until it has said so. */
  known: number | undefined = undefined;
  hasLeft = false;
  /** The number of the last push. Acknowledgements of rounds before `firstValidRound` are out of date. */
  round = 0;
  firstValidRound = 0;
  timeoutMilliseconds = firstTimeoutMilliseconds;
  /** Set while a push awaits its acknowledgement. */
  timer: NetTimer | undefined = undefined;

  constructor(id: Value) {
    this.id = id;
  }
}

/** The resource's side of the gossip. */
export interface GossipHost {
  /** A peer's changes have been merged. */
  merged(): void;
  /** Runs `effect` once the changes so far are on disk. */
  release(effect: () => void): void;
}

/**
 * Brings each peer up to date. Each peer has at
 * most one push under way, and acknowledges it with its position in our log. An empty push asks for that position: at
 * the start, after a timeout, and when the peer has a new life. Replicas that agree send nothing.
 */
export class Gossip {
  readonly peers: readonly Peer[];
  /** Called when a peer has caught up a little, or has left. */
  onProgress: () => void = () => undefined;
  private readonly byId = new ValueMap<Peer>();
  private readonly replica: Replica;
  private readonly host: GossipHost;
  private readonly self: Value;
  private readonly environment: NetEnvironment;
  private readonly post: Post;
  private isPushDue = false;
  private isClosed = false;

  constructor(replica: Replica, peers: readonly Value[], options: PostOptions, host: GossipHost) {
    this.replica = replica;
    this.host = host;
    this.self = options.self;
    this.environment = options.hub.environment;
    for (const id of peers) this.byId.set(id, new Peer(id));
    this.byId.delete(this.self);
    this.peers = [...this.byId.values()];
    this.post = new Post(options, (message) => this.receive(message));
    this.pushSoon();
  }

  /** The changes of one turn of the event loop share a push. */
  pushSoon(): void {
    if (this.isPushDue) return;
    this.isPushDue = true;
    this.environment.defer(() => {
      this.isPushDue = false;
      for (const peer of this.peers) if (peer.timer === undefined) this.push(peer);
    });
  }

  close(): Promise<void> {
    this.isClosed = true;
    for (const peer of this.peers) {
      peer.timer?.cancel();
      if (peer.life !== '' && !peer.hasLeft) this.send(peer, { kind: 'bye' });
    }
    return this.post.close();
  }

  private push(peer: Peer): void {
    const { replica } = this;
    const { released, life } = replica;
    let number = peer.known;
    if (number === undefined) return this.ask(peer, {});
    if (number >= released.number) return;
    const changes: Value[] = [];
    if (number < replica.dropped) {
      changes.push(packed(released));
      ({ number } = released);
    }
    for (let bytes = 0; number < released.number && bytes < mostBytesPerPush;) {
      const entry = replica.entry((number += 1));
      if (entry.source === peer.life) continue;
      changes.push(entry.change);
      bytes += entry.bytes;
    }
    this.ask(peer, { to: peer.life, position: [life, number], changes });
  }

  private ask(peer: Peer, contents: Partial<Message>): void {
    if (this.isClosed) return;
    peer.timer = this.environment.clock.setTimer(peer.timeoutMilliseconds, () => {
      peer.timeoutMilliseconds = Math.min(2 * peer.timeoutMilliseconds, longestTimeoutMilliseconds);
      this.post.readdress(peer.id);
      this.ask(peer, {});
    });
    this.send(peer, { kind: 'push', round: (peer.round += 1), ...contents });
  }

  private send({ id }: Peer, contents: Partial<Message> & Pick<Message, 'kind'>): void {
    const { life } = this.replica;
    this.post.send(id, {
      from: this.self,
      life,
      to: '',
      round: 0,
      position: ['', 0],
      changes: [],
      ...contents,
    });
  }

  private receive(message: Message): void {
    const { kind, from, life, to, round } = message;
    const { replica } = this;
    const peer = this.byId.get(from);
    if (peer === undefined)
      throw new Error(`its sender ${abbreviate(from)} is not among the peers of this replica`);
    const changes = message.changes.map((change) => replica.unpacked(change));
    if (kind === 'ack') {
      if (to === replica.life && round >= peer.firstValidRound)
        this.learn(peer, life, replica.numberAt(message.position));
      return;
    }
    if (kind === 'push' && to === replica.life) this.merge(peer, changes, message);
    if (life !== peer.life) this.learn(peer, life, undefined);
    if (kind === 'bye') {
      peer.hasLeft = true;
      this.onProgress();
    } else {
      const position = replica.positions.get(from)?.[1] ?? ['', 0];
      this.host.release(() => this.send(peer, { kind: 'ack', to: life, round, position }));
    }
  }

  private merge({ id }: Peer, changes: readonly Change[], { life, position }: Message): void {
    const { replica } = this;
    const hasNews = replica.absorb(changes, life);
    replica.positions.set(id, [id, position]);
    if (hasNews) this.host.merged();
  }

  /** Ends the wait for the push that is under way. */
  private learn(peer: Peer, life: string, known: number | undefined): void {
    // A peer that answers but refuses our changes is retried as slowly as a silent one.
    const hasProgressed = life !== peer.life || known !== peer.known;
    if (life !== peer.life) peer.hasLeft = false;
    peer.life = life;
    peer.known = known;
    peer.firstValidRound = peer.round + 1;
    peer.timer?.cancel();
    peer.timer = undefined;
    this.pushSoon();
    if (!hasProgressed) return;
    peer.timeoutMilliseconds = firstTimeoutMilliseconds;
    this.onProgress();
  }
}
