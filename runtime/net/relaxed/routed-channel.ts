import type { OutgoingChannel } from '../mail.ts';

/**
 * A relaxed channel to a mailbox whose process has connected to us. The route is looked up for each message, because
 * the process may reconnect.
 */
export class RoutedChannel implements OutgoingChannel {
  private readonly findWay: () => OutgoingChannel | undefined;

  /** Messages are dropped while `findWay` returns undefined. */
  constructor(findWay: () => OutgoingChannel | undefined) {
    this.findWay = findWay;
  }

  hasRoom(): boolean {
    return true;
  }

  reserve(): void {
    // No reservation is needed, because overflow is dropped.
  }

  unreserve(): void {
    // Nothing was reserved.
  }

  subscribe(): () => void {
    return () => undefined;
  }

  send(payload: Uint8Array): void {
    this.findWay()?.send(payload);
  }
}
