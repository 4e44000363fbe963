import { ConfigError } from './config/config.ts';
import { RaftkvsError } from './errors.ts';

/** Returns the message for an error that the user can fix, or undefined for a bug. */
export function explain(error: unknown, program: string): string | undefined {
  if (error instanceof ConfigError) return error.message;
  if (error instanceof RaftkvsError && error.code !== 'RAFTKVS_FAILED') return `${program}: ${error.message}`;
  return undefined;
}
