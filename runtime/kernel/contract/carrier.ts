/**
 * Something that several resources may share, such as a hub or a store. No single resource may close it, so resources
 * list it in `sharedCarriers`, and the kernel closes it with its last user.
 */
export interface Carrier {
  close(): Promise<void>;
  /** Losses that `close` did not reject with, such as messages to an unreachable process. */
  readonly loss?: Error | undefined;
  /** True while `close` waits for peers under a time limit of its own. A closing node's limit then does not apply. */
  readonly isLingering?: boolean;
}
