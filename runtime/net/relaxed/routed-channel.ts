import { LossyChannel } from '../mail.ts';
import type { OutgoingChannel } from '../mail.ts';

/**
 * A relaxed channel to a mailbox whose process has connected to us. The route is looked up for each message, because
 * the process may reconnect.
 */
export class RoutedChannel extends LossyChannel {
  private readonly findRoute: () => OutgoingChannel | undefined;

  /** Messages are dropped while `findRoute` returns undefined. */
  constructor(findRoute: () => OutgoingChannel | undefined) {
    super();
    this.findRoute = findRoute;
  }

  send(payload: Uint8Array, source?: object): void {
    this.findRoute()?.send(payload, source);
  }
}
