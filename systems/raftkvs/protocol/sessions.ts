/** Tells one start of a client from its others. */
export interface Start {
  /** Random. The cluster opens one session for it. */
  readonly nonce: number;
  /** The session to use while servers of the first version keep the cluster from opening one. 0 for guests, which have to wait. */
  readonly session: number;
}

let lastSession = 0;

/** A start of a client that the configuration lists. Servers of the first version need its sessions to grow, so they follow the clock. */
export function configuredStart(random: number): Start {
  lastSession = Math.max(lastSession + 1, Date.now());
  return { nonce: 1 + Math.floor(random * 2 ** 52), session: lastSession };
}

/** A guest has a new node id at every start. */
export const guestStart: Start = { nonce: 1, session: 0 };
