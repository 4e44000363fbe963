/** Identifies one run of a client across restarts. */
export interface Start {
  /** Random. The cluster opens one session for it. */
  readonly nonce: number;
  /** The fallback session, used while first-version servers prevent opening one. Guests have 0 and must wait. */
  readonly session: number;
}

let lastSession = 0;

/**
 * Identifies a run of a configured client. First-version servers need increasing session numbers, so these come from
 * the clock.
 */
export function configuredStart(random: number): Start {
  lastSession = Math.max(lastSession + 1, Date.now());
  return { nonce: 1 + Math.floor(random * 2 ** 52), session: lastSession };
}

/** A guest has a new node id at every start. */
export const guestStart: Start = { nonce: 1, session: 0 };
