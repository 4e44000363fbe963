import { hasHost } from './address.ts';
import { ByteReader } from './wire/bytes.ts';
import { Claims } from './claims.ts';
import type { DropCause } from './counters.ts';
import { Duplex } from './wire/duplex.ts';
import type { HubContext } from './hub-context.ts';
import { introductionText, readIntroduction } from './wire/introduction.ts';
import type { Introduction } from './wire/introduction.ts';
import { frameKinds, newLinkId, readHello } from './wire/protocol.ts';
import type { Hello } from './wire/protocol.ts';
import { RelaxedSession } from './relaxed/session.ts';
import { ReliableSession } from './reliable/session.ts';
import type { Connection } from './transport.ts';
import { protocols } from './wire/wire.ts';
import type { Protocol } from './wire/wire.ts';

export interface AcceptorOptions {
  readonly connectionLimit: number;
  readonly handshakeTimeoutMilliseconds: number;
}

/** Receives notice of incoming connections that can also carry our messages. */
export interface CallerListener {
  callerCame(duplex: Duplex): void;
  callerLeft(duplex: Duplex): void;
  /** A reliable sender has connected, though it may not accept messages on that connection. */
  senderCame(name: string): void;
}

/**
 * The maximum number of reliable sessions. Beyond it, the one disconnected the longest is evicted. If that sender
 * returns, it starts over as if this process had restarted.
 */
const sessionLimit = 65_536;
/** The same happens when the disconnected sessions take this much memory, since each may have thousands of channels. */
const idleLimitBytes = 64 * 1024 * 1024;

/** The incoming side of a hub. It accepts connections, identifies peers and keeps the sessions of reliable senders. */
export class Acceptor {
  readonly claims = new Claims((duplex, introduction) => this.noteCaller(duplex, introduction));
  readonly accepted = new Set<Duplex>();
  private readonly context: HubContext;
  private readonly options: AcceptorOptions;
  private readonly listener: CallerListener;
  private readonly sessions = new Map<string, ReliableSession>();
  /** The sizes of the disconnected sessions, in the order of eviction. */
  private readonly idle = new Map<string, number>();
  private idleBytes = 0;
  /** The latest incoming connection that can carry replies, for each peer and kind of link. */
  private readonly callers = new Map<string, Duplex>();
  private isClosed = false;

  constructor(context: HubContext, options: AcceptorOptions, listener: CallerListener) {
    this.context = context;
    this.options = options;
    this.listener = listener;
  }

  accept(connection: Connection): void {
    if (this.isClosed || this.accepted.size >= this.options.connectionLimit) {
      this.context.counters.droppedConnections.tooMany += 1;
      connection.destroy();
      return;
    }
    const duplex: Duplex = new Duplex(
      this.context,
      connection,
      undefined,
      undefined,
      () => {
        if (duplex.protocol === protocols.monitor) duplex.wire.drop('malformed');
        else this.receive(duplex);
      },
      () => this.release(duplex),
    );
    this.accepted.add(duplex);
    duplex.wire.setDeadline(this.options.handshakeTimeoutMilliseconds);
    duplex.wire.start();
  }

  /** Starts receiving on a connection, whichever side dialled. */
  receive(duplex: Duplex): void {
    if (duplex.protocol === protocols.relaxed) {
      duplex.wire.clearDeadline();
      duplex.wire.acceptLargeFrames();
      duplex.receiver = new RelaxedSession(this.context, duplex);
      return;
    }
    duplex.receiver = {
      onFrame: (body) => this.onHello(duplex, new ByteReader(body)),
      onFlush: () => undefined,
      onClosed: () => undefined,
    };
  }

  /** Records a peer's introduction. Undefined means an older version that sends none. */
  introduced(duplex: Duplex, introduction: Introduction | undefined): void {
    duplex.features = introduction?.features ?? [];
    if (duplex.isDialled) {
      this.context.peers.note(duplex.address ?? '', introduction);
      return;
    }
    if (introduction === undefined) return;
    if (duplex.wire.peer !== undefined) this.claims.add(duplex, introduction);
    // A process on another machine may report the same address as a local one, such as 127.0.0.1:8001.
    else if (hasHost(introduction.address, duplex.wire.remoteHost)) this.noteCaller(duplex, introduction);
  }

  /** The latest connection from `address` that can carry our messages. */
  callerOf(protocol: Protocol, address: string, isUrgent = false): Duplex | undefined {
    return this.callers.get(callerKey(protocol, address, isUrgent));
  }

  stopAccepting(): void {
    this.isClosed = true;
  }

  /** Sends final acknowledgements to reliable senders and drops their sessions. */
  sayGoodbye(): void {
    for (const session of [...this.sessions.values()]) session.close('local');
  }

  close(): void {
    for (const duplex of [...this.accepted]) {
      duplex.onFlush();
      duplex.wire.end();
    }
  }

  /** Our messages to the caller's address may now use its connection. */
  private noteCaller(duplex: Duplex, introduction: Introduction): void {
    const { peers } = this.context;
    const { address } = introduction;
    duplex.address = address;
    this.callers.set(callerKey(duplex.protocol, address, duplex.isUrgent), duplex);
    peers.hold(address);
    peers.note(address, introduction);
    this.listener.callerCame(duplex);
  }

  /** The first frame of a reliable sender. */
  private onHello(duplex: Duplex, reader: ByteReader): DropCause | undefined {
    if (reader.integer() !== frameKinds.hello) return 'malformed';
    const hello = readHello(reader);
    const { name, target, session, link } = hello;
    // No peer can take over the session of another by using its name.
    const key = JSON.stringify([name, target, duplex.wire.peer]);
    let known = this.sessions.get(key);
    // The late hello of a dead process or an abandoned connection must not disturb the session of its successor.
    if (known !== undefined && link !== known.link && duplex.serial < known.serial) return 'superseded';
    if (known !== undefined && !known.isContinuedBy(session, link)) {
      known.close('superseded');
      known = undefined;
    }
    this.forget(key);
    if (known === undefined && !this.makeRoomForSession()) return 'tooMany';
    known ??= this.newSession(key, hello);
    this.sessions.set(key, known);
    duplex.wire.clearDeadline();
    known.resume(duplex);
    this.introduced(duplex, readIntroduction(session));
    // A listening process is named after its address, so a link that is waiting to redial it can retry now.
    this.listener.senderCame(name);
    return undefined;
  }

  private newSession(key: string, hello: Hello): ReliableSession {
    const { environment, lives, peers } = this.context;
    const link = introductionText(newLinkId(environment, lives.ownLife), peers.own);
    return new ReliableSession(this.context, hello, link, (disconnected) =>
      this.noteDisconnected(key, disconnected),
    );
  }

  /** Drops the session if its sender said goodbye. Otherwise moves it to the end of the eviction order. */
  private noteDisconnected(key: string, session: ReliableSession): void {
    if (this.sessions.get(key) !== session) return;
    this.forget(key);
    if (session.isFinished) {
      session.close('local');
      return;
    }
    this.sessions.set(key, session);
    this.idle.set(key, session.heldBytes);
    this.idleBytes += session.heldBytes;
  }

  private makeRoomForSession(): boolean {
    for (const key of this.idle.keys()) {
      if (this.sessions.size < sessionLimit && this.idleBytes <= idleLimitBytes) break;
      this.sessions.get(key)?.close('superseded');
      this.forget(key);
    }
    return this.sessions.size < sessionLimit;
  }

  private forget(key: string): void {
    this.idleBytes -= this.idle.get(key) ?? 0;
    this.idle.delete(key);
    this.sessions.delete(key);
  }

  private release(duplex: Duplex): void {
    this.accepted.delete(duplex);
    this.claims.remove(duplex);
    const { address } = duplex;
    if (address === undefined) return;
    const key = callerKey(duplex.protocol, address, duplex.isUrgent);
    if (this.callers.get(key) === duplex) this.callers.delete(key);
    this.listener.callerLeft(duplex);
    this.context.peers.release(address);
  }
}

function callerKey(protocol: Protocol | undefined, address: string, isUrgent: boolean): string {
  return `${protocol} ${address} ${isUrgent}`;
}
