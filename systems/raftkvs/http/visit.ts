import type { ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { Claim } from '../gateway/claim.ts';
import type { Caller, WaitingLine } from '../gateway/waiting-line.ts';

/** The requests of each connection whose responses have not left. */
const openVisits = new WeakMap<Duplex, Set<Visit>>();

/** A request in the server's waiting line. It keeps its claim until its handler has ended and its response has left. */
export class Visit implements Caller {
  readonly claim: Claim;
  private readonly response: ServerResponse;
  private isHandled = false;
  private isClosed = false;

  constructor(line: WaitingLine, response: ServerResponse) {
    const { socket } = response.req;
    this.response = response;
    this.claim = new Claim(line, socket, this, 'requests');
    if (socket.destroyed) this.onClose();
    else {
      const visits = visitsOf(socket).add(this);
      response.once('finish', () => {
        visits.delete(this);
        this.onClose();
      });
    }
  }

  get awaitsClient(): boolean {
    return this.isHandled || !this.response.req.complete;
  }

  get isBehind(): boolean {
    return this.response.socket === null;
  }

  reset(): void {
    this.response.req.socket.destroy();
  }

  /** The handler has ended, with a response of this size. */
  onHandled(responseBytes: number): void {
    this.isHandled = true;
    this.claim.abandon();
    this.claim.stopRunning();
    this.claim.keepOnly(responseBytes);
    if (this.isClosed) this.claim.close();
  }

  /** Sends a body as fast as the client reads. The line can then take back its room without ending the request. */
  deliver(headers: Readonly<Record<string, string>>, body: Buffer): void {
    const { response } = this;
    response.writeHead(200, { ...headers, 'content-length': body.length });
    this.claim.deliver([body], {
      get isClosed() {
        return response.req.socket.destroyed;
      },
      write: (slice, onSent) => response.write(slice, () => setImmediate(onSent)),
      end: () => response.end(),
      reset: () => this.reset(),
    });
  }

  onClose(): void {
    this.isClosed = true;
    if (this.isHandled) this.claim.close();
    else this.claim.abandon();
  }
}

/** A response that waits behind another gets no event when its connection ends. */
function visitsOf(socket: Duplex): Set<Visit> {
  const known = openVisits.get(socket);
  if (known !== undefined) return known;
  const visits = new Set<Visit>();
  openVisits.set(socket, visits);
  socket.once('close', () => visits.forEach((visit) => visit.onClose()));
  return visits;
}
