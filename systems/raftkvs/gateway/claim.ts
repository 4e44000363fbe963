import type { Socket } from '../server/security.ts';
import type { Share } from './budget.ts';
import { Delivery } from './delivery.ts';
import type { Outlet } from './delivery.ts';
import { Problem } from './problems.ts';
import type { Account, Caller, PlaceKind, Ticket, Wait, WaitingLine } from './waiting-line.ts';

/** A call whose request and response stay within this size needs no room, so it does not wait behind large ones. */
export const smallCallBytes = 128 * 1024;

/** The number of calls bounds the headers and the responses up to this size. */
export const uncountedBytes = 1024;

/** The memory and the place of one call. It waits in the line for one thing at a time. */
export class Claim implements Ticket {
  readonly account: Account;
  readonly caller: Caller;
  roomBytes = 0;
  /** The part of the room that was reserved, and is not used yet. */
  spareBytes = 0;
  /** Called when the call begins to wait, so that it can free memory that the line does not count. */
  onWait: (() => void) | undefined = undefined;
  private readonly line: WaitingLine;
  /** Counts the memory that is not room. */
  private readonly share: Share;
  private sharedBytes = 0;
  private place: PlaceKind | undefined = undefined;
  private isRunning = false;
  private hasBorrowed = false;
  private wait: (Wait & { readonly cancel: (() => void) | undefined }) | undefined = undefined;
  private delivery: Delivery | undefined = undefined;
  private state: 'open' | 'abandoned' | 'closed' = 'open';

  constructor(line: WaitingLine, socket: Socket, caller: Caller, budget: 'requests' | 'streams') {
    this.line = line;
    this.account = line.accountOf(socket);
    this.caller = caller;
    this.share = this.account[budget];
  }

  get bytes(): number {
    return this.roomBytes + this.sharedBytes;
  }

  get isWaiting(): boolean {
    return this.wait !== undefined;
  }

  /** Takes a place, or spare room of this size, if that needs no waiting. A call that has room needs no place. */
  tryTake(need: PlaceKind | number): boolean {
    if (typeof need !== 'number' && this.roomBytes > 0) return true;
    if (this.state !== 'open' || !this.line.tryGrant(this, need)) return false;
    this.onGrant(need);
    return true;
  }

  /** Calls `proceed` when `need` is granted, which may be at once. `stopWaiting` calls `cancel` instead. */
  waitFor(need: PlaceKind | number, proceed: () => void, cancel?: () => void): void {
    if (this.state !== 'open') return cancel?.();
    if (this.tryTake(need)) return proceed();
    // Otherwise, calls that wait behind a stalled client could use up the places of the server.
    this.stopRunning();
    this.onWait?.();
    const onTurn = (): void => {
      this.wait = undefined;
      this.onGrant(need);
      proceed();
    };
    this.wait = { ticket: this, need, proceed: onTurn, cancel };
    this.line.join(this.wait);
  }

  /** Like `waitFor`. Rejects if the call is abandoned first. */
  turnFor(need: PlaceKind | number): Promise<void> {
    return new Promise((resolve, reject) => this.waitFor(need, resolve, () => reject(abandonment())));
  }

  stopWaiting(): void {
    const { wait } = this;
    if (wait === undefined) return;
    this.wait = undefined;
    this.line.leave(wait);
    wait.cancel?.();
  }

  /** Counts bytes that have arrived. Throws RAFTKVS_BUSY in a flood. */
  receive(bytes: number): void {
    if (this.tryReceive(bytes)) return;
    throw new Problem(
      'RAFTKVS_BUSY',
      'this server has too many requests in progress; try again, or use another',
    );
  }

  tryReceive(bytes: number): boolean {
    const missingBytes = Math.max(0, bytes - this.spareBytes);
    if (missingBytes > 0 && !this.share.fits(missingBytes)) return false;
    this.spareBytes -= bytes - missingBytes;
    this.addShared(missingBytes);
    return true;
  }

  /** Counts a result if that needs no waiting. It gives up the spare room in any case. */
  tryKeep(bytes: number): boolean {
    const missingBytes = bytes - this.spareBytes;
    const isSmall = missingBytes > 0 && this.isSmallWith(missingBytes);
    const fits = missingBytes <= 0 || isSmall || this.tryTake(missingBytes);
    if (isSmall) this.addShared(missingBytes);
    if (fits) this.spareBytes = Math.max(0, -missingBytes);
    this.releaseSpare();
    return fits;
  }

  /**
   * Takes free room out of turn, for the response to a write that has taken effect and so cannot wait. `deliver` moves that
   * response to the spool at once, because more of them may follow.
   */
  tryBorrow(bytes: number): boolean {
    if (this.caller.isBehind || !this.account.room.fits(bytes)) return false;
    this.line.addRoom(this, bytes);
    this.hasBorrowed = true;
    return true;
  }

  /**
   * Runs a read, and counts its result. Nobody knows that size beforehand. So a result that does not fit is dropped, and
   * is read again when the line has granted room for it.
   */
  read<T>(query: () => Promise<T>, sizeOf: (result: T) => number): Promise<T> {
    return query().then((result) => {
      const bytes = sizeOf(result);
      if (this.tryKeep(bytes)) return result;
      return this.turnFor(bytes).then(() => this.read(query, sizeOf));
    });
  }

  /** Counted memory has been freed, or has changed its size, as a result does when it is encoded. */
  adjust(bytes: number): void {
    const ofRoom = this.roomBytes === 0 ? 0 : Math.max(bytes, -this.roomBytes);
    if (ofRoom !== 0) this.line.addRoom(this, ofRoom);
    this.addShared(bytes - ofRoom);
  }

  /** The call holds only its encoded response from now on. */
  keepOnly(bytes: number): void {
    this.spareBytes = 0;
    this.adjust(bytes - this.bytes);
  }

  /** Sends the call's response as fast as its client reads. The line can then take back its room without ending the call. */
  deliver(chunks: Iterable<Buffer>, outlet: Outlet): void {
    this.delivery = new Delivery(chunks, outlet, this.line.spool);
    this.delivery.send();
    if (this.hasBorrowed) this.spill();
  }

  spill(): boolean {
    this.delivery?.spill(this.bytes, () => this.keepOnly(0));
    return this.delivery?.isSpilling === true;
  }

  releaseSpare(): void {
    if (this.spareBytes === 0) return;
    this.adjust(-this.spareBytes);
    this.spareBytes = 0;
  }

  /** Frees the server's place. The connection's place stays taken. */
  stopRunning(): void {
    if (!this.isRunning) return;
    this.isRunning = false;
    this.line.runningCalls -= 1;
    this.line.review();
  }

  /** Nobody wants the response any more, so the call waits for nothing. */
  abandon(): void {
    if (this.state === 'open') this.state = 'abandoned';
    this.stopWaiting();
  }

  /** Frees everything. Later changes have no effect. */
  close(): void {
    this.abandon();
    this.stopRunning();
    this.delivery?.close();
    this.keepOnly(0);
    this.state = 'closed';
    if (this.place !== undefined) this.account.places[this.place] -= 1;
    this.place = undefined;
    this.line.review();
  }

  /** Unread responses may fill only half of their budget, so that new requests can still arrive. */
  private isSmallWith(bytes: number): boolean {
    if (this.bytes + bytes <= uncountedBytes) return true;
    return this.bytes + bytes <= smallCallBytes && this.share.fits(bytes, this.line.requests.limitBytes / 2);
  }

  private onGrant(need: PlaceKind | number): void {
    if (typeof need === 'number') this.spareBytes += need;
    else {
      this.place = need;
      this.isRunning = true;
    }
  }

  private addShared(bytes: number): void {
    if (this.state === 'closed') return;
    this.sharedBytes += bytes;
    this.share.add(bytes);
  }
}

function abandonment(): Problem {
  return new Problem('RAFTKVS_BAD_REQUEST', 'the caller left while the request waited for its turn');
}
