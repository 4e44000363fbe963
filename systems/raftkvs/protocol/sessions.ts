import type { Environment } from 'mpcal-ts/runtime';

/** Identifies one run of a client across restarts. */
export interface Start {
  /** Random. The cluster opens one session for it. */
  readonly nonce: number;
  /** The fallback session, used while first-version servers prevent opening one. Guests have 0 and must wait. */
  readonly session: number;
}

/** A real process has one clock, and so has each simulated one. */
const lastSessions = new WeakMap<Environment['clock'], number>();

/**
 * Identifies a run of a configured client. First-version servers need increasing session numbers, so these come from
 * the clock.
 */
export function configuredStart(environment: Environment): Start {
  const { clock } = environment;
  const session = Math.max(
    (lastSessions.get(clock) ?? 0) + 1,
    Math.floor(clock.unixMilliseconds?.() ?? Date.now()),
  );
  lastSessions.set(clock, session);
  return { nonce: 1 + Math.floor(environment.random() * 2 ** 52), session };
}

/** A guest has a new node id at every start. */
export const guestStart: Start = { nonce: 1, session: 0 };
