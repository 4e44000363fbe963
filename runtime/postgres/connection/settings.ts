/** The settings that a writing session relies on. A reload or the host's statements may change them at any time. */
import type { Statement } from './flight.ts';

/** Our statements are planned once, which takes longer than running them. No plan may rely on a table being small. */
const planner = {
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  jit: 'off',
};

type Values = Readonly<Record<string, string | number>>;

/** The texts are lists of expressions that set values. A reload does not override a value that the session has set. */
export interface Settings {
  /** All that our own statements rely on. */
  readonly forUs: string;
  /** After `reset all`, these give the host's statements what a connection of their own would have. */
  readonly forHost: string;
  /** These end the session of a silent process. */
  readonly limits: string;
  /** The commit level that a pooler or a login trigger has set for this session, if any, as SQL. */
  readonly floors: readonly string[];
  /** Expressions that read the settings of the host which `forUs` replaces, and which a deferred trigger could notice. */
  readonly overridden: readonly string[];
  /** A query that takes the values of `overridden`, and puts them back until the transaction ends. */
  readonly restoring: string;
}

export interface Circumstances {
  readonly timeoutMilliseconds: number;
  readonly silenceMilliseconds: number;
  /** The session's user and role, which `reset all` leaves alone. */
  readonly identity: Values;
  /** The values that were set within the session before we began to use it. */
  readonly inherited: Values;
}

export function settingsFor(circumstances: Circumstances): Settings {
  const { timeoutMilliseconds, silenceMilliseconds, identity, inherited } = circumstances;
  const { synchronous_commit: floor, ...others } = inherited;
  const limits = {
    idle_session_timeout: silenceMilliseconds,
    idle_in_transaction_session_timeout: silenceMilliseconds,
    // The server is not idle while it sends to a silent process, or has half of a request.
    tcp_user_timeout: silenceMilliseconds,
    tcp_keepalives_idle: 1,
    tcp_keepalives_interval: 1,
  };
  const ours = {
    default_transaction_isolation: 'read committed',
    // These three decide how values are read and written as text.
    client_encoding: 'UTF8',
    array_nulls: 'on',
    extra_float_digits: 1,
    // Only a warning tells that a commit has not reached the standby.
    client_min_messages: 'warning',
    statement_timeout: timeoutMilliseconds,
    lock_timeout: 0,
  };
  // We end the host's statements ourselves. This limit is for a process that is paused, and so cannot.
  const backstop = { statement_timeout: timeoutMilliseconds + silenceMilliseconds };
  // The role comes last, since it may lack the right to set the others.
  const overridden = Object.keys({ ...others, ...planner, lock_timeout: 0, ...identity }).map(literal);
  return {
    forUs: setting({ ...identity, ...others, ...planner, ...ours, ...limits }),
    forHost: setting({ ...identity, ...others, ...backstop }),
    limits: setting(limits),
    floors: floor === undefined ? [] : [literal(floor)],
    overridden: overridden.map((name) => `current_setting(${name})`),
    restoring: `select ${overridden.map((name, index) => `set_config(${name}, $${index + 1}, true)`).join()}`,
  };
}

function setting(values: Values): string {
  return Object.entries(values)
    .map(([name, value]) => `set_config(${literal(name)}, ${literal(value)}, false)`)
    .join();
}

function literal(value: string | number): string {
  return `E'${String(value).replace(/['\\]/gu, '$&$&')}'`;
}

/** Limits the waits for locks in the rest of a transaction. */
export function lockLimit(milliseconds: number): Statement {
  return { text: "select set_config('lock_timeout', $1, true)", values: [String(Math.ceil(milliseconds))] };
}

/** The code of the error with which such a wait ends. */
export const lockNotAvailable = '55P03';

/** The durable values of `synchronous_commit`, from the weakest to the strongest. */
const levels = `'{local,remote_write,on,remote_apply}'::text[]`;

export const currentLevel = `current_setting('synchronous_commit')`;

/** Setting null is a reset. It returns the configured value as of the last reload, whatever the session has set. */
const configuredLevel = `replace(set_config('synchronous_commit', null, true), 'off', 'on')`;

/**
 * An expression that sets `synchronous_commit` to the configured level, with `on` for `off`. Each transaction evaluates
 * it, because a fixed value would hide the reload of a stronger one.
 * @param floors Expressions for levels that win if they are stronger. They are evaluated before the reset.
 */
export function setCommitLevel(scope: 'session' | 'transaction', floors: readonly string[]): string {
  const ranks = [...floors, configuredLevel].map((level) => `array_position(${levels}, ${level})`);
  const level = floors.length === 0 ? configuredLevel : `(${levels})[greatest(${ranks.join()})]`;
  return `set_config('synchronous_commit', ${level}, ${scope === 'transaction'})`;
}
