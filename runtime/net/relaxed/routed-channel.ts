import { LossyChannel } from '../mail.ts';
import type { OutgoingChannel } from '../mail.ts';

/**
 * A relaxed channel to a mailbox whose process has connected to us. The route is looked up for each message, because
 * the process may reconnect.
 */
export class RoutedChannel extends LossyChannel {
  private readonly findWay: () => OutgoingChannel | undefined;

  /** Messages are dropped while `findWay` returns undefined. */
  constructor(findWay: () => OutgoingChannel | undefined) {
    super();
    this.findWay = findWay;
  }

  send(payload: Uint8Array): void {
    this.findWay()?.send(payload);
  }
}
