import type { DropCause } from '../counters.ts';
import { frameKinds } from './protocol.ts';
import type { Connection } from '../transport.ts';
import { Wire } from './wire.ts';
import type { NetContext, Protocol, WireHandler } from './wire.ts';

let lastSerial = 0;

/** One direction of a connection: our messages or the peer's. */
export type Half = Omit<WireHandler, 'onReady'>;

/**
 * A connection between two hubs. Either side may send messages, so a reply can use the same connection as its request.
 * Older versions send only on connections they dialled, and receive only on those they accepted.
 */
export class Duplex implements WireHandler {
  readonly wire: Wire;
  readonly isDialled: boolean;
  /** Known once the preambles are exchanged. */
  protocol: Protocol | undefined;
  /** The peer's listening address, as dialled or as given in its introduction. */
  address: string | undefined;
  /** Carries urgent messages only. */
  isUrgent = false;
  /** The peer's features, once it has announced them. */
  features: readonly string[] | undefined;
  /** The peer has not introduced itself in time, so its version does not announce mailboxes either. */
  isAnonymous = false;
  /** The peer has said that it reads relaxed messages with the numbers of their sources. */
  readsSources = false;
  /** The peer has sent relaxed messages here through a link that has no address, and so cannot dial us. */
  carriesRoutedMessages = false;
  /** The number of known lives when we last told the peer about them. */
  toldLives: number | undefined = undefined;
  /** Grows with each connection whose preambles are exchanged. A process that has died completes no later one. */
  serial = 0;
  /** Tests whether a later life of the peer has sent to us. Undefined unless the peer has given its name. */
  hasSuccessor: (() => boolean) | undefined = undefined;
  /** Sends our messages. Undefined while no link uses this connection. */
  sender: Half | undefined = undefined;
  /** Receives the peer's messages. */
  receiver: Half | undefined = undefined;
  private readonly ready: () => void;

  /** `expected` and `released` are passed to Wire. `address` is set only for a dialled connection. */
  constructor(
    context: NetContext,
    connection: Connection,
    expected: Protocol | undefined,
    address: string | undefined,
    ready: () => void,
    released?: () => void,
  ) {
    this.isDialled = address !== undefined;
    this.protocol = expected;
    this.address = address;
    this.ready = ready;
    this.wire = new Wire(context, connection, expected, this, released);
  }

  onReady(protocol: Protocol): void {
    this.protocol = protocol;
    this.serial = lastSerial += 1;
    this.ready();
  }

  onFrame(body: Uint8Array): DropCause | undefined {
    const [kind] = body;
    if (kind === frameKinds.data && this.hasSuccessor?.() === true) return 'superseded';
    const isAnswer = kind === frameKinds.control || kind === frameKinds.welcome;
    const half = isAnswer ? this.sender : this.receiver;
    return half === undefined ? 'malformed' : half.onFrame(body);
  }

  onFlush(): void {
    this.receiver?.onFlush();
    this.sender?.onFlush();
  }

  onProgress(): void {
    this.receiver?.onProgress?.();
  }

  onClosed(cause: DropCause): void {
    const { sender, receiver } = this;
    this.sender = undefined;
    this.receiver = undefined;
    sender?.onClosed(cause);
    receiver?.onClosed(cause);
  }
}
