import type { Address } from './address.ts';

/**
 * The byte transport under the protocols. Production uses TCP, and simulation uses an in-memory network with faults. To
 * add encryption or authentication, wrap one transport in another.
 */
export interface Transport {
  /** Accepts connections; rejects with a NetworkError. With port 0 the system picks one. */
  listen(address: Address, onConnection: (connection: Connection) => void): Promise<Listener>;
  /** Starts connecting. The handler passed to `start` receives the outcome. */
  connect(address: Address): Connection;
}

export interface Listener {
  /** The address actually bound. */
  readonly address: Address;
  /** Stops accepting connections. Existing ones stay open. */
  close(): Promise<void>;
}

/** A reliable stream of bytes in both directions, with no message boundaries. */
export interface Connection {
  /** Starts reporting events. Called once, immediately after the connection is obtained. */
  start(handler: ConnectionHandler): void;
  /** Queues bytes, which must not be modified afterwards. Returns false to ask the caller to wait for `onDrain`. */
  write(bytes: Uint8Array): boolean;
  /** The peer's IP address (`10.0.0.7`, `::1`), if known. */
  readonly remoteHost?: string | undefined;
  /** The number of bytes queued but not yet sent, if known. */
  readonly waitingBytes?: number;
  /** The system's code for the error that ended the connection, such as `ECONNREFUSED`, if known. */
  readonly failure?: string | undefined;
  /** Flushes queued bytes, then closes. */
  end(): void;
  /** Closes immediately and discards queued bytes. `onClose` is not called. */
  destroy(): void;
}

export interface ConnectionHandler {
  /** The connection is open. For an accepted one this is called during `start`. */
  onOpen(): void;
  /** `bytes` may be kept. */
  onData(bytes: Uint8Array): void;
  /** There is room again after `write` returned false. */
  onDrain(): void;
  /** The final event. The cause is `ended` if the peer closed cleanly, and `reset` otherwise, including a failed dial. */
  onClose(cause: 'ended' | 'reset'): void;
}

/** The part of the kernel's Environment that the network uses. */
export interface NetEnvironment {
  readonly clock: {
    nowMilliseconds(): number;
    setTimer(delayMilliseconds: number, action: () => void): NetTimer;
  };
  /** Uniform in [0, 1). */
  random(): number;
  /** Runs `action` soon, after pending I/O has been served. */
  defer(action: () => void): void;
  /**
   * Runs `take`, which handles input from `source`. If that is the only active source, actions that `take` defers run
   * right after it.
   */
  respond?(source: object, take: () => void): void;
  /** Receives problems that no promise or section can report, such as a refused message. Without it they are dropped. */
  warn?(problem: Error): void;
}

export interface NetTimer {
  cancel(): void;
}
