/**
 * The line in which the calls of all APIs wait for a server's memory. A call waits for a *place* before it runs, and for
 * *room* before it holds more than a small request and response.
 *
 * Invariant: the room that calls were granted fits the limit, apart from that of one call, which has the *pass*. That call
 * never waits in the line again, and a call that has room never waits for a place. So calls that each hold a part of their
 * memory cannot deadlock, and a call of any size gets through. Connections take turns, so each call gets the pass in the
 * end, unless its bytes fit earlier. No client decides how long that takes by reading slowly: a response that is in the
 * way moves to the *spool* on disk.
 */
import type { Socket } from '../server/security.ts';
import { Share } from './budget.ts';
import type { Budget } from './budget.ts';
import type { Spool } from './spool.ts';

/** The calls that run at once on a server. */
export const mostRunningCalls = 3_072;

/** The places of one connection. A call keeps its place until its response has left. */
const mostPlaces = { read: 256, write: 1_024 };

const mostConnectionRoomBytes = 8 * 1024 * 1024;
const allowanceBytes = 32 * 1024;

/** A client has stalled if its connection carries less than `leastTrafficBytes` during so many checks. */
const stalledChecks = 40;
const checkMilliseconds = 250;
const leastTrafficBytes = 64 * 1024;

export type PlaceKind = keyof typeof mostPlaces;

/** A call, as the line sees it. */
export interface Caller {
  /** True while its client has to send the request, or to take the response. */
  readonly awaitsClient: boolean;
  /** True while its response could not leave, because HTTP/1 sends an earlier one first. It gets no room until then. */
  readonly isBehind: boolean;
  /** Breaks the call off. */
  reset(): void;
}

/** The state of one call in the line. */
export interface Ticket {
  readonly account: Account;
  readonly caller: Caller;
  /** Only the line changes this. */
  roomBytes: number;
  /** Starts to move the call's response to the spool, if it can. Returns true while that is being written. */
  spill(): boolean;
}

export interface Wait {
  readonly ticket: Ticket;
  /** A place, or bytes of room. */
  readonly need: PlaceKind | number;
  /** The need was granted. It must not throw. */
  proceed(): void;
}

/** The state of one connection. */
export interface Account {
  readonly socket: Socket;
  readonly room: Share;
  readonly requests: Share;
  readonly streams: Share;
  readonly places: Record<PlaceKind, number>;
  readonly queues: Readonly<Record<PlaceKind | 'room', Set<Wait>>>;
}

/** The traffic of a call's connection when it last made progress, and the checks since then. */
interface Progress {
  trafficBytes: number;
  checks: number;
}

export class WaitingLine {
  readonly room: Budget;
  /** Memory that cannot wait, such as the start of a request, which arrives unasked. A flood beyond it is refused. */
  readonly requests: Budget;
  /** The same for the messages of streams. Locks depend on renewals, so no flood of other calls may end those. */
  readonly streams: Budget;
  readonly spool: Spool;
  runningCalls = 0;
  /** A call gets no room while the others of its connection have this much. Their writes would delay everybody's. */
  private readonly connectionRoomBytes: number;
  private pass: Ticket | undefined = undefined;
  private readonly accounts = new WeakMap<Socket, Account>();
  /** The queues that are not empty, in the order of their turns. */
  private readonly queues = new Set<Set<Wait>>();
  /** The calls that have room. */
  private readonly holders = new Map<Ticket, Progress>();
  private isScheduled = false;
  private checks: NodeJS.Timeout | undefined = undefined;

  constructor(limitBytes: number, spool: Spool) {
    this.spool = spool;
    this.connectionRoomBytes = Math.min(limitBytes / 4, mostConnectionRoomBytes);
    this.room = { limitBytes, allowanceBytes: 0, usedBytes: 0 };
    this.requests = { limitBytes: 2 * limitBytes, allowanceBytes, usedBytes: 0 };
    this.streams = { limitBytes, allowanceBytes, usedBytes: 0 };
  }

  /** True if no call runs, waits or holds memory or a file. */
  get isIdle(): boolean {
    const bytes = this.room.usedBytes + this.requests.usedBytes + this.streams.usedBytes;
    const calls = this.runningCalls + this.holders.size + this.queues.size;
    return bytes === 0 && calls === 0 && this.spool.isEmpty;
  }

  accountOf(socket: Socket): Account {
    let account = this.accounts.get(socket);
    if (account === undefined) {
      account = {
        socket,
        room: new Share(this.room),
        requests: new Share(this.requests),
        streams: new Share(this.streams),
        places: { read: 0, write: 0 },
        queues: { read: new Set(), write: new Set(), room: new Set() },
      };
      this.accounts.set(socket, account);
    }
    return account;
  }

  /** Grants a need at once, or returns false. A place or a pass that has just become free is for those that wait. */
  tryGrant(ticket: Ticket, need: PlaceKind | number): boolean {
    if (typeof need === 'number') return this.grantRoom(ticket, need, !this.isScheduled);
    return !this.isScheduled && this.grantPlace(ticket, need);
  }

  join(wait: Wait): void {
    const queue = queueOf(wait);
    this.queues.add(queue.add(wait));
    if (typeof wait.need === 'number')
      this.checks ??= setInterval(() => this.reclaimRoom(), checkMilliseconds).unref();
    this.review();
  }

  leave(wait: Wait): void {
    const queue = queueOf(wait);
    queue.delete(wait);
    if (queue.size === 0) this.queues.delete(queue);
    this.review();
  }

  /** Changes the room of a call without asking. */
  addRoom(ticket: Ticket, bytes: number): void {
    if (ticket.roomBytes === 0) this.holders.set(ticket, { trafficBytes: 0, checks: 0 });
    ticket.roomBytes += bytes;
    if (ticket !== this.pass) ticket.account.room.add(bytes);
    if (ticket.roomBytes === 0) {
      this.holders.delete(ticket);
      if (ticket === this.pass) this.pass = undefined;
    }
    if (bytes < 0) this.review();
  }

  /** Call when a place has become free, or a call has ended. */
  review(): void {
    if (this.isScheduled || this.queues.size === 0) return;
    this.isScheduled = true;
    setImmediate(() => this.admit());
  }

  /** Serves one call of each queue in turn, until none can proceed. */
  private admit(): void {
    this.isScheduled = false;
    for (const queue of this.queues) {
      const wait = firstOf(queue);
      if (wait === undefined) continue;
      const { ticket, need } = wait;
      if (!(typeof need === 'number' ? this.grantRoom(ticket, need, true) : this.grantPlace(ticket, need)))
        continue;
      queue.delete(wait);
      this.queues.delete(queue);
      if (queue.size > 0) this.queues.add(queue);
      wait.proceed();
    }
  }

  private grantPlace({ account: { places } }: Ticket, kind: PlaceKind): boolean {
    if (this.runningCalls >= mostRunningCalls || places[kind] >= mostPlaces[kind]) return false;
    this.runningCalls += 1;
    places[kind] += 1;
    return true;
  }

  private grantRoom(ticket: Ticket, bytes: number, mayTakePass: boolean): boolean {
    if (ticket.caller.isBehind) return false;
    const { room } = ticket.account;
    const fits = room.fits(bytes) && room.bytes - ticket.roomBytes < this.connectionRoomBytes;
    if (!fits && ticket !== this.pass) {
      if (this.pass !== undefined || !mayTakePass) return false;
      this.pass = ticket;
      room.add(-ticket.roomBytes);
      this.review();
    }
    this.addRoom(ticket, bytes);
    return true;
  }

  /**
   * Takes back the room that waits for a client, if another connection needs some. A response moves to the spool. An upload,
   * or a response for which the spool has no space, is broken off if its client has stalled.
   */
  private reclaimRoom(): void {
    const waiting = [...this.queues].filter((queue) => typeof firstOf(queue)?.need === 'number');
    for (const [ticket, progress] of this.holders) {
      const { account, caller } = ticket;
      const { bytesRead, bytesWritten, writableLength } = account.socket;
      const trafficBytes = bytesRead + bytesWritten - writableLength;
      const isInTheWay = caller.awaitsClient && waiting.some((queue) => queue !== account.queues.room);
      if (!isInTheWay || ticket.spill() || trafficBytes - progress.trafficBytes >= leastTrafficBytes) {
        progress.trafficBytes = trafficBytes;
        progress.checks = 0;
      } else if ((progress.checks += 1) >= stalledChecks) caller.reset();
    }
    if (this.queues.size > 0) return;
    clearInterval(this.checks);
    this.checks = undefined;
  }
}

function queueOf({ ticket, need }: Wait): Set<Wait> {
  return ticket.account.queues[typeof need === 'number' ? 'room' : need];
}

function firstOf(queue: ReadonlySet<Wait>): Wait | undefined {
  for (const wait of queue) if (typeof wait.need !== 'number' || !wait.ticket.caller.isBehind) return wait;
  return undefined;
}
