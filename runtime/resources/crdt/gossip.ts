import type { NetEnvironment, NetTimer } from '../../net/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import { encodeValue, makeTupleFrom, sameValue, ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError, ResourceError } from '../errors.ts';
import { firstTimeoutMilliseconds, Peer } from './peer.ts';
import type { CatchUp } from './peer.ts';
import { nextPiece } from './pieces.ts';
import { pieceIn, Post, receiptIn } from './post.ts';
import type { Message, PostOptions, Receipt } from './post.ts';
import { isFormer, packed } from './replica.ts';
import type { Change, Position, Replica } from './replica.ts';

const longestTimeoutMilliseconds = 1_000;
const mostBytesPerPush = 1 << 20;

/** The resource's side of the gossip. */
export interface GossipHost {
  /** A peer's changes have been merged, or the list of former peers has changed. */
  merged(): void;
  /** Runs `effect` once the changes so far are on disk, or `lost` if they never will be. */
  release(effect: () => void, lost?: () => void): void;
}

/**
 * Brings each peer up to date. Each peer has at most one push under way, and acknowledges it with its position in our
 * log. An empty push asks for that position: at the start, after a timeout, and when the peer has a new life. Replicas
 * that agree send nothing. specs/gossip specifies this protocol.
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
  /** A piece in base 64 is a third longer, and must still fit into a message. */
  private readonly pushBytes: number;
  private isPushDue = false;
  private isClosed = false;

  constructor(replica: Replica, options: PostOptions, host: GossipHost) {
    this.replica = replica;
    this.host = host;
    this.self = options.self;
    this.environment = options.hub.environment;
    this.pushBytes = Math.min(mostBytesPerPush, Math.floor(options.hub.messageLimitBytes / 2));
    for (const id of options.peers) this.byId.set(id, new Peer(id));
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

  /** Calls `end` once the replica has all that the peer has now, or cannot wait for it. Returns a function that cancels. */
  catchUp(id: Value, end: CatchUp['end']): () => void {
    const peer = this.byId.get(id) as Peer;
    let timer: NetTimer;
    // A question can overtake our last acknowledgement on a new connection. The peer then has no reason to push again.
    const poll = (): void => {
      peer.mayHaveDelivered = true;
      this.pushSoon();
      timer = this.environment.clock.setTimer(longestTimeoutMilliseconds, poll);
    };
    const cancel = (): void => {
      timer.cancel();
      peer.catchUps.delete(catchUp);
    };
    const catchUp: CatchUp = {
      firstRound: peer.round + 1,
      target: undefined,
      end(failure) {
        cancel();
        end(failure);
      },
    };
    peer.catchUps.add(catchUp);
    poll();
    return cancel;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    for (const peer of this.peers) {
      peer.timer?.cancel();
      for (const { end } of peer.catchUps) end(closedError('CRDT'));
    }
    // A goodbye acknowledges changes, so it waits for the disk.
    const isStored = await new Promise((resolve) =>
      this.host.release(
        () => resolve(true),
        () => resolve(false),
      ),
    );
    for (const peer of this.peers)
      if (isStored && peer.life !== '' && !peer.hasLeft)
        this.send(peer, { kind: 'bye', position: this.positionOf(peer) });
    await this.post.close();
  }

  private push(peer: Peer): void {
    const { known, isAskDue } = peer;
    // A repetition leaves this set, since the answer to the first push makes its answer invalid.
    peer.mayHaveDelivered = false;
    if (known !== undefined && known < this.replica.released.number) {
      try {
        this.ask(peer, { to: peer.life, ...this.contentsFor(peer, known) });
      } catch (cause) {
        this.post.warn(peer.id, cause);
        this.askLater(peer);
      }
    } else if (known === undefined || isAskDue) this.ask(peer, {});
  }

  /** Throws if the changes have no encoding. */
  private contentsFor(peer: Peer, known: number): Partial<Message> {
    const { replica, pushBytes } = this;
    // A peer may refuse changes until later ones undo them. So a repetition has all that there are by now.
    const mostBytes = peer.pushedAfter === known && !isFormer(peer.life) ? Infinity : pushBytes;
    peer.pushedAfter = known;
    if (peer.outgoing?.offset === 0 && peer.outgoing.position[1] < replica.released.number)
      peer.outgoing = undefined;
    if (peer.outgoing === undefined) {
      const { changes, position, isSmall } = this.changesAfter(known, peer.life, mostBytes);
      if (isFormer(peer.life))
        return { position, changes: changes.map((change) => replica.inFormerForm(change)) };
      const bytes = isSmall ? undefined : encodeValue(makeTupleFrom(changes));
      if (bytes === undefined || bytes.length <= pushBytes) return { position, changes };
      peer.outgoing = { id: peer.round + 1, bytes, position, offset: 0 };
    }
    return { kind: 'piece', position: peer.outgoing.position, changes: nextPiece(peer.outgoing, pushBytes) };
  }

  private changesAfter(
    known: number,
    life: string,
    mostBytes: number,
  ): { changes: Value[]; position: Position; isSmall: boolean } {
    const { replica, pushBytes } = this;
    const { released } = replica;
    if (known < replica.dropped)
      return { changes: [packed(released)], position: [replica.life, released.number], isSmall: false };
    // The answer to a former peer's own change may be a removal that it has missed.
    const echoes = isFormer(life) && replica.lattice.former !== undefined;
    const changes: Value[] = [];
    let number = known;
    let bytes = 0;
    for (; number < released.number; number += 1) {
      const entry = replica.entry(number + 1);
      if (entry.source === life && !echoes) continue;
      if (bytes > 0 && bytes + entry.bytes > mostBytes) break;
      changes.push(entry.change);
      bytes += entry.bytes;
    }
    return { changes, position: [replica.life, number], isSmall: bytes <= pushBytes };
  }

  private ask(peer: Peer, contents: Partial<Message>): void {
    if (this.isClosed) return;
    this.askLater(peer);
    this.send(peer, { kind: 'push', round: (peer.round += 1), ...contents });
  }

  private askLater(peer: Peer): void {
    if (this.isClosed) return;
    peer.timer = this.environment.clock.setTimer(peer.timeoutMilliseconds, () => {
      peer.timeoutMilliseconds = Math.min(2 * peer.timeoutMilliseconds, longestTimeoutMilliseconds);
      this.post.readdress(peer.id);
      this.ask(peer, {});
    });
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
    if (this.isClosed) return;
    const peer = this.byId.get(from);
    if (peer === undefined)
      throw new Error(`its sender ${abbreviate(from)} is not among the peers of this replica`);
    if (kind === 'ack') {
      if (to === replica.life && round >= peer.firstValidRound) this.takeAck(peer, message);
      return;
    }
    const whole =
      kind !== 'piece' ? message.changes : to === replica.life ? peer.incoming.add(pieceIn(message)) : [];
    const changes = whole && replica.unpacked(whole);
    if (life !== peer.life) this.learn(peer, life, undefined);
    if (kind === 'bye') {
      peer.hasLeft = true;
      peer.known = Math.max(peer.known ?? 0, replica.numberAt(message.position));
      this.onProgress();
      return;
    }
    if (changes !== undefined && to === replica.life) this.merge(peer, changes, message);
    const position = this.positionOf(peer);
    const latest = replica.current.number;
    this.host.release(() => {
      const { known = 0, incoming } = peer;
      const receipt: Receipt = [latest, known, incoming.transfer, incoming.receivedBytes];
      this.send(peer, { kind: 'ack', to: life, round, position, changes: isFormer(life) ? [] : receipt });
      peer.mayHaveDelivered = true;
      if (peer.isAskDue) this.pushSoon();
    });
  }

  private positionOf({ id }: Peer): Position {
    return this.replica.positions.get(id)?.[1] ?? ['', 0];
  }

  private merge({ id }: Peer, changes: readonly Change[], { life, position }: Message): void {
    const { replica } = this;
    const hasNews = replica.absorb(changes, life);
    replica.positions.set(id, [id, position]);
    if (hasNews) this.host.merged();
  }

  private takeAck(peer: Peer, message: Message): void {
    const { life, round } = message;
    const receipt = isFormer(life) ? undefined : receiptIn(message);
    this.replica.checkHistory(peer.id, message.position);
    this.learn(peer, life, this.replica.numberAt(message.position), receipt);
    if (receipt !== undefined) peer.reports(round, receipt[0], receipt[1]);
    else for (const { end } of peer.catchUps) end(cannotTell(peer));
  }

  /** Ends the wait for the push that is under way. */
  private learn(peer: Peer, life: string, known: number | undefined, receipt?: Receipt): void {
    const before = { life: peer.life, known: peer.known, progress: peer.progress };
    if (life !== peer.life) this.meet(peer, life);
    const { outgoing } = peer;
    if (known !== peer.known) peer.outgoing = undefined;
    else if (outgoing !== undefined) outgoing.offset = receipt?.[2] === outgoing.id ? receipt[3] : 0;
    peer.known = known;
    peer.firstValidRound = peer.round + 1;
    peer.timer?.cancel();
    peer.timer = undefined;
    this.pushSoon();
    // A peer that answers but refuses our changes is retried as slowly as a silent one.
    if (life === before.life && known === before.known && peer.progress <= before.progress) return;
    peer.timeoutMilliseconds = firstTimeoutMilliseconds;
    this.onProgress();
  }

  private meet(peer: Peer, life: string): void {
    const { formerPeers } = this.replica;
    const others = formerPeers.filter((id) => !sameValue(id, peer.id));
    const peers = isFormer(life) ? [...others, peer.id] : others;
    peer.beginLife(life);
    if (peers.length === formerPeers.length) return;
    this.replica.setFormerPeers(peers);
    this.host.merged();
  }
}

function cannotTell({ id }: Peer): Error {
  return new ResourceError(
    'RESOURCE_BAD_OPTION',
    `the peer ${abbreviate(id)} runs an earlier version, which cannot say whether this replica has caught up. Upgrade it, or name other peers.`,
  );
}
