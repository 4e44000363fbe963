/** The settings that a writing session relies on. A reload or the host's statements may change them at any time. */

/** Our statements are planned once, which takes longer than running them. No plan may rely on a table being small. */
const planner = {
  plan_cache_mode: 'force_generic_plan',
  enable_seqscan: 'off',
  enable_bitmapscan: 'off',
  jit: 'off',
};

/** The host's statements get the planner that they would have on their own connection. */
export const plannerForHost = Object.keys(planner)
  .map((name) => `set local ${name} to default`)
  .join(';');

/** Expressions that set our fixed values. A reload does not override a value that the session has set. */
export function fixedSettings(timeoutMilliseconds: number, silenceMilliseconds: number): string {
  const settings = {
    ...planner,
    default_transaction_isolation: 'read committed',
    // These three decide how values are read and written as text.
    client_encoding: 'UTF8',
    array_nulls: 'on',
    extra_float_digits: 1,
    statement_timeout: timeoutMilliseconds,
    idle_session_timeout: silenceMilliseconds,
    idle_in_transaction_session_timeout: silenceMilliseconds,
    // The server is not idle while it sends to a silent process, or has half of a request.
    tcp_user_timeout: silenceMilliseconds,
    tcp_keepalives_idle: 1,
    tcp_keepalives_interval: 1,
  };
  return Object.entries(settings)
    .map(([name, value]) => `set_config('${name}', '${value}', false)`)
    .join();
}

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
