/** Watches the replicas of a simulated run, and writes their steps in the terms of specs/gossip. */
import type { StepLine } from 'mpcal-ts/checker';
import { onTestFinished } from 'vitest';
import type { Value } from '../../../../runtime/index.ts';
import { entriesOf, partOf } from '../../../../runtime/resources/crdt/counts.ts';
import { Crdt } from '../../../../runtime/resources/crdt/crdt.ts';
import { Gossip } from '../../../../runtime/resources/crdt/gossip.ts';
import { Post } from '../../../../runtime/resources/crdt/post.ts';
import type { Message } from '../../../../runtime/resources/crdt/post.ts';
import { mayBeDurable, Replica } from '../../../../runtime/resources/crdt/replica.ts';
import type { Change, Position, Version } from '../../../../runtime/resources/crdt/replica.ts';
import type { Mailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';

const idOf = (life: string): number => parseInt(life);

/** The replicas have the ids 1..size, and hold a set to which each write adds a new integer. */
export class StepLog {
  readonly lines: StepLine[] = [];
  private readonly ids: readonly number[];
  private readonly clients: readonly number[];
  private readonly latest = new Map<number, Gossip>();
  /** The spec numbers the lives of each replica, and the writes. */
  private readonly lives = new Map([['', 0]]);
  private readonly writes: (Value | undefined)[] = [];

  constructor(size: number, clients: readonly number[]) {
    this.ids = Array.from({ length: size }, (_, index) => index + 1);
    this.clients = clients;
  }

  sees(gossip: Gossip): void {
    const replica = gossip['replica'];
    if (this.lives.has(replica.life)) return;
    const r = idOf(replica.life);
    const earlier = [...this.lives.keys()].filter((life) => idOf(life) === r);
    this.lives.set(replica.life, earlier.length + 1);
    this.latest.set(r, gossip);
    if (earlier.length === 0) return;
    const vars = {
      ...this.beliefsOf(gossip),
      [`released[${r}]`]: replica.released.number,
      [`ends[${r}]`]: earlier.map((life) => replica.earlierLives.find(([id]) => id === life)?.[1] ?? 0),
    };
    this.lines.push({ action: 'Restart', args: { r }, vars });
  }

  writesTo({ life }: Replica, { state }: Change): void {
    this.writes.push(...entriesOf(state).map(([key]) => partOf(key, 2)));
    this.lines.push({ action: 'Write', args: [idOf(life)] });
  }

  publishes({ life, released }: Replica, { number }: Version): void {
    if (mayBeDurable(life) && number > released.number)
      this.lines.push({ action: 'Sync', args: [idOf(life), number] });
  }

  sends(post: Post, to: number, message: Message, isRepeated: boolean): void {
    const m = this.messageOf(message, to);
    if (m.kind === 'ack' && !m.isValid) return;
    if (this.clients.includes(to) && (post['mailboxes'] as Mailboxes).isConnected(to))
      this.lines.push({ action: 'Connect', args: [to, m.from] });
    this.lines.push({
      action: m.kind === 'ack' ? 'Acknowledge' : isRepeated ? 'TimeOut' : 'Push',
      args: [m],
    });
  }

  receives(gossip: Gossip, message: Message, receive: () => void): void {
    const m = this.messageOf(message, Number(gossip['self']));
    const vars = {};
    if (m.kind === 'ack' && !m.isValid) this.lines.push({ action: 'Ignore', vars });
    else this.lines.push({ action: m.kind === 'ack' ? 'TakeAck' : 'TakePush', args: [m], vars });
    receive();
    Object.assign(vars, this.beliefsOf(gossip));
  }

  private beliefsOf(gossip: Gossip): Record<string, unknown> {
    const { life, positions } = gossip['replica'];
    return {
      [`position[${idOf(life)}]`]: this.ids.map((id) => this.positionOf(positions.get(id)?.[1] ?? ['', 0])),
      [`view[${idOf(life)}]`]: this.ids.map((id) => {
        const { life = '', known = -1, timer } = gossip.peers.find((peer) => peer.id === id) ?? {};
        return { life: this.lives.get(life), known, isWaiting: timer !== undefined };
      }),
    };
  }

  private messageOf(
    { kind, from, life, to, round, position, changes }: Message,
    receiver: number,
  ): Record<string, unknown> & Pick<Message, 'kind' | 'from'> & { isValid: boolean } {
    const [asking, asked] = kind === 'ack' ? [to, from] : [life, receiver];
    const asker = this.latest.get(idOf(asking));
    const { firstValidRound = 0 } = asker?.peers.find(({ id }) => id === asked) ?? {};
    const writesIn = (change: Value): number[] =>
      entriesOf(partOf(change, 1) as Value).map(([key]) => this.writes.indexOf(partOf(key, 2)) + 1);
    return {
      kind,
      from,
      to: receiver,
      life: this.lives.get(life),
      for: this.lives.get(to),
      position: this.positionOf(position),
      changes: kind === 'ack' ? [] : changes.map(writesIn),
      isValid: asker?.['replica'].life === asking && round >= firstValidRound,
    };
  }

  private positionOf([life, number]: Position): readonly unknown[] {
    return [this.lives.get(life), number];
  }
}

/** Wraps a method, which may be private, until the test ends. */
function around<Owner extends object>(
  prototype: Owner,
  name: string,
  wrapper: (owner: Owner, call: () => unknown, ...args: never[]) => unknown,
): void {
  const method = Reflect.get(prototype, name) as (...args: never[]) => unknown;
  Reflect.set(prototype, name, function (this: Owner, ...args: never[]) {
    return wrapper(this, () => method.apply(this, args), ...args);
  });
  onTestFinished(() => void Reflect.set(prototype, name, method));
}

/** Sends the steps of all replicas to the current log, until the test ends. */
export function watchReplicas(log: () => StepLog): void {
  let isPushing = false;
  around(Gossip.prototype, 'pushSoon', (gossip, call) => {
    log().sees(gossip);
    call();
  });
  around(Gossip.prototype, 'push', (_, call) => {
    isPushing = true;
    call();
    isPushing = false;
  });
  around(Gossip.prototype, 'receive', (gossip, call, message: Message) =>
    log().receives(gossip, message, call),
  );
  around(Post.prototype, 'send', (post, call, to: number, message: Message) => {
    log().sends(post, to, message, !isPushing);
    call();
  });
  around(Replica.prototype, 'absorb', (replica, call, [change]: [Change], source?: string) => {
    if (source === undefined) log().writesTo(replica, change);
    return call();
  });
  around(Crdt.prototype, 'publish', (crdt, call, version: Version) => {
    log().publishes(crdt['replica'], version);
    call();
  });
}
