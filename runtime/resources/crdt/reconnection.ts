import type { NetTimer } from '../../net/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Mailboxes, MailboxesOptions } from '../mailboxes/mailboxes.ts';

/** The pause between two attempts is a tenth of the outage so far, within these limits. */
const shortestPauseMilliseconds = 200;
const longestPauseMilliseconds = 10_000;

/**
 * Connects again to each peer whose connection has ended. That peer may have no address for this replica, and could then
 * never push to it again. No message is needed, since a peer repeats its question until it is answered.
 *
 * Returns a function that stops this.
 */
export function keepConnected(
  peers: readonly Value[],
  mailboxes: Pick<Mailboxes, 'isConnected' | 'connect' | 'readdress'>,
  { hub, addressOf }: Pick<MailboxesOptions, 'hub' | 'addressOf'>,
  warn: (peer: Value, cause: unknown) => void,
): () => void {
  const connected = new Set<Value>();
  const timers = new Map<Value, NetTimer>();
  const dialLater = (peer: Value, outageMilliseconds: number): void => {
    const pause = Math.min(
      Math.max(outageMilliseconds / 10, shortestPauseMilliseconds),
      longestPauseMilliseconds,
    );
    const dial = (): void => {
      if (hub.isClosed) return;
      try {
        const hasAddress = addressOf(peer) !== undefined;
        // Such a peer is a client, and dials us.
        if (!hasAddress && hub.address !== undefined) return;
        mailboxes.readdress(peer);
        if (hasAddress) mailboxes.connect(peer);
      } catch (cause) {
        warn(peer, cause);
      }
      dialLater(peer, outageMilliseconds + pause);
    };
    timers.set(peer, hub.environment.clock.setTimer(pause, dial));
  };
  const review = (): void => {
    for (const peer of peers)
      if (mailboxes.isConnected(peer)) {
        connected.add(peer);
        timers.get(peer)?.cancel();
        timers.delete(peer);
      } else if (connected.delete(peer)) dialLater(peer, 0);
  };
  const unsubscribe = hub.onFeaturesChange(review);
  review();
  return () => {
    unsubscribe();
    for (const timer of timers.values()) timer.cancel();
  };
}
