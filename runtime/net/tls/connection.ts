import type { TLSSocket } from 'node:tls';
import { TcpConnection } from '../tcp-transport.ts';

/** The longest token or refusal. */
export const greetingLimitBytes = 1024;

/**
 * After the TLS handshake, each side sends one greeting: a text behind its 16-bit length. The dialler's is its token,
 * and the listener's is the reason for a refusal. Either may be empty. TLS's own alerts could not name the cause.
 */
export class TlsConnection extends TcpConnection {
  private greeting: Buffer | undefined = Buffer.alloc(0);
  private readonly onGreeting: (text: string | undefined) => void;

  /** @param onGreeting Gets undefined as soon as the greeting is known to be too long. */
  constructor(socket: TLSSocket, onGreeting: (text: string | undefined) => void) {
    super(socket);
    this.onGreeting = onGreeting;
  }

  greet(text: string): void {
    const bytes = Buffer.from(`\0\0${text}`).subarray(0, 2 + greetingLimitBytes);
    bytes.writeUInt16BE(bytes.length - 2);
    this.write(bytes);
  }

  override receive(bytes: Uint8Array): void {
    if (this.refusal !== undefined) return;
    if (this.greeting === undefined) {
      super.receive(bytes);
      return;
    }
    const begun = Buffer.concat([this.greeting, bytes]);
    const length = begun.length < 2 ? 0 : begun.readUInt16BE();
    const isTooLong = length > greetingLimitBytes;
    this.greeting = isTooLong || begun.length >= 2 + length ? undefined : begun;
    if (this.greeting !== undefined) return;
    this.onGreeting(isTooLong ? undefined : begun.toString('utf8', 2, 2 + length));
    if (begun.length > 2 + length && this.refusal === undefined) super.receive(begun.subarray(2 + length));
  }
}
