import { Resource } from '../../../runtime/kernel/index.ts';
import type { Attempt, CommitScope, DurableParticipant, Storage } from '../../../runtime/kernel/index.ts';
import {
  asTuple,
  concat,
  emptyTuple,
  fieldOf,
  makeRecordFromObject,
  subSeq,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Clock, Listener, Witness } from '../../../runtime/tracing/index.ts';
import { takeAny } from './random.ts';
import type { Random } from '../../seeded-random.ts';

/** A message in flight. */
export interface Packet {
  readonly source: number;
  readonly dest: number;
  readonly message: Value;
  readonly clock?: Clock | undefined;
}

/** Holds packets until the simulation delivers or loses them. */
export class PacketPool {
  private readonly random: Random;
  private readonly underWay: Packet[] = [];
  /** Packets with a long delay. */
  private readonly stragglers: Packet[] = [];
  private readonly mailboxes = new Map<number, Mailboxes>();
  /** The nodes on one side of a partition; empty if there is none. */
  private cutOff: ReadonlySet<number> = new Set();
  /** A node that can send, but receives nothing from others. */
  deaf: number | undefined = undefined;

  constructor(random: Random) {
    this.random = random;
  }

  attach(id: number, mailboxes: Mailboxes): void {
    this.mailboxes.set(id, mailboxes);
  }

  /** Drops all further packets to the node. */
  detach(id: number): void {
    this.mailboxes.delete(id);
  }

  send(packet: Packet): void {
    this.underWay.push(packet);
  }

  /** Nothing passes between these nodes and the others. */
  partition(nodes: ReadonlySet<number>): void {
    this.cutOff = nodes;
  }

  /** Delivers a random packet. Returns false if there is none. */
  deliverAny(): boolean {
    return this.deliver(takeAny(this.random, this.underWay));
  }

  deliverStraggler(): boolean {
    return this.deliver(takeAny(this.random, this.stragglers));
  }

  /** Turns a random packet into a straggler. */
  delayAny(): void {
    const packet = takeAny(this.random, this.underWay);
    if (packet !== undefined) this.stragglers.push(packet);
  }

  loseAny(): void {
    takeAny(this.random, this.underWay);
  }

  private deliver(packet: Packet | undefined): boolean {
    if (packet === undefined) return false;
    if (packet.dest === this.deaf && packet.source !== packet.dest) return true;
    if (this.cutOff.has(packet.source) === this.cutOff.has(packet.dest)) {
      this.mailboxes.get(packet.dest)?.receive(packet.message, packet.clock);
    }
    return true;
  }
}

/** The mailboxes as the archetypes of node `id` see them: its own to read, all others to write. */
export class Mailboxes extends Resource {
  readonly length: Resource;
  private readonly network: PacketPool;
  private readonly id: number;
  private readonly received: Pick<Packet, 'message' | 'clock'>[] = [];
  private taken = 0;
  private written: Packet[] = [];
  /** The last message that a committed section read. */
  lastRead: Value | undefined = undefined;

  constructor(network: PacketPool, id: number) {
    super();
    this.network = network;
    this.id = id;
    this.length = new MailboxLength(() => this.received.length);
    network.attach(id, this);
  }

  receive(message: Value, clock?: Clock): void {
    this.received.push({ message, clock });
    this.wake();
    this.length.wake();
  }

  override readAt(attempt: Attempt & Listener, index: Value): Value | undefined {
    attempt.touch(this);
    if (index !== this.id) throw new Error(`node ${this.id} reads the mailbox of ${String(index)}`);
    const packet = this.received[this.taken];
    if (packet === undefined) return undefined;
    this.taken += 1;
    attempt.learn?.(packet.clock);
    return packet.message;
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    attempt.touch(this);
    this.written.push({ source: this.id, dest: index as number, message: value });
    return true;
  }

  override commit(scope: CommitScope & Witness): void {
    const { clock } = scope;
    if (this.taken > 0) {
      this.lastRead = this.received[this.taken - 1]?.message;
      this.received.splice(0, this.taken);
      this.taken = 0;
      this.length.wake();
    }
    for (const packet of this.written) scope.release(() => this.network.send({ ...packet, clock }));
    this.written = [];
  }

  override abort(): void {
    this.taken = 0;
    this.written = [];
  }
}

/** A read-only view of other state. */
abstract class View extends Resource {
  override commit(): void {
    return;
  }

  override abort(): void {
    return;
  }
}

class MailboxLength extends View {
  private readonly count: () => number;

  constructor(count: () => number) {
    super();
    this.count = count;
  }

  override readAt(attempt: Attempt, _index: Value): Value {
    attempt.touch(this);
    return this.count();
  }
}

/** One node's failure detector, controlled by the simulation. */
export class Detector extends View {
  private readonly suspected = new Set<number>();

  set(node: number, isSuspected: boolean): void {
    if (isSuspected) this.suspected.add(node);
    else this.suspected.delete(node);
    this.wake();
  }

  has(node: number): boolean {
    return this.suspected.has(node);
  }

  override readAt(attempt: Attempt, index: Value): Value {
    attempt.touch(this);
    return this.suspected.has(index as number);
  }
}

/** An output that hands each committed value to the simulation. */
export class Output extends Resource {
  private readonly take: (value: Value) => void;
  private written: Value[] = [];

  constructor(take: (value: Value) => void) {
    super();
    this.take = take;
  }

  protected override writeValue(value: Value): boolean {
    this.written.push(value);
    return true;
  }

  override commit(scope: CommitScope): void {
    for (const value of this.written) scope.release(() => this.take(value));
    this.written = [];
  }

  override abort(): void {
    this.written = [];
  }
}

/** A disk of named values. The simulation decides when writes complete. */
export class ValueDisk implements Storage {
  private durable = new Map<string, Value>();
  private staged = new Map<string, Value>();
  private finishWrite: (() => void) | undefined = undefined;

  get isWriting(): boolean {
    return this.finishWrite !== undefined;
  }

  value(name: string, initial: Value): Value {
    return this.durable.get(name) ?? initial;
  }

  /** A backup of the disk. */
  copy(): ValueDisk {
    const copy = new ValueDisk();
    copy.durable = new Map(this.durable);
    return copy;
  }

  stage(name: string, value: Value): void {
    this.staged.set(name, value);
  }

  entries(): Promise<readonly []> {
    return Promise.resolve([]);
  }

  /** `completeWrite` delivers the result synchronously, not in a later turn. */
  write(): Promise<void> {
    const batch = this.staged;
    this.staged = new Map();
    const answer = {
      then: (written: () => void): void => {
        this.finishWrite = () => {
          for (const [name, value] of batch) this.durable.set(name, value);
          written();
        };
      },
    };
    return answer as unknown as Promise<void>;
  }

  completeWrite(): void {
    const finish = this.finishWrite;
    this.finishWrite = undefined;
    finish?.();
  }

  /** Discards unwritten data. `wasWritten` decides whether the write in progress survives. */
  crash(wasWritten: boolean): void {
    if (wasWritten) this.completeWrite();
    this.finishWrite = undefined;
    this.staged = new Map();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** A value on the disk. */
export class DurableValue extends Resource implements DurableParticipant {
  protected committed: Value;
  protected current: Value;
  private readonly disk: ValueDisk;
  private readonly name: string;

  constructor(disk: ValueDisk, name: string, initial: Value) {
    super();
    this.disk = disk;
    this.name = name;
    this.committed = disk.value(name, initial);
    this.current = this.committed;
  }

  get value(): Value {
    return this.committed;
  }

  collect(): void {
    this.disk.stage(this.name, this.committed);
  }

  protected override readValue(): Value {
    return this.current;
  }

  protected override writeValue(value: Value): boolean {
    this.current = value;
    return true;
  }

  override commit(scope: CommitScope): void {
    if (this.current === this.committed) return;
    this.committed = this.current;
    scope.durable(this);
    this.wake();
  }

  override abort(): void {
    this.current = this.committed;
  }
}

/** The commands of a durable log. */
export const logCommands = { concat: 'concat', pop: 'pop', drop: 'drop', reset: 'reset' } as const;

/** A log on the disk, written by commands: `[dropped, entries]`. */
export class DurableLog extends DurableValue {
  protected override writeValue(command: Value): boolean {
    const dropped = fieldOf(this.current, 'dropped') as number;
    const entries = fieldOf(this.current, 'entries');
    const { length } = asTuple(entries);
    const count = (): number => {
      const wanted = fieldOf(command, 'cnt') as number;
      if (wanted > length) throw new Error('a log is cut by more than its length');
      return wanted;
    };
    const change = (now: Value, before = dropped): void => {
      this.current = makeRecordFromObject({ dropped: before, entries: now });
    };
    switch (fieldOf(command, 'cmd')) {
      case logCommands.concat:
        change(concat(entries, fieldOf(command, 'entries')));
        break;
      case logCommands.pop:
        change(subSeq(entries, 1, length - count()));
        break;
      case logCommands.drop:
        change(subSeq(entries, count() + 1, length), dropped + count());
        break;
      case logCommands.reset:
        change(emptyTuple, fieldOf(command, 'dropped') as number);
        break;
      default:
        throw new Error('no command of a log');
    }
    return true;
  }
}
