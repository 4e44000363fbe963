import { bytesIn, millisecondsIn } from '../../runtime/amounts.ts';
import { UsageError } from '../failures.ts';

export { grouped } from '../../compiler/diagnostics/index.ts';

/** Parses a size such as `4GB`, `500m` or `1.5G` into bytes. */
export function bytesOf(option: string, text: string): number {
  const bytes = bytesIn(text.replace(/\s*([kmgt]?)i?b?$/i, '$1B'));
  if (Number.isNaN(bytes))
    throw new UsageError(`${option}: expected an amount of memory such as 4GB or 500MB, not ${text}`);
  return Math.round(bytes);
}

/** Parses a time such as `30s`, `10min` or `1.5h` into seconds. */
export function secondsOf(option: string, text: string): number {
  const milliseconds = millisecondsIn(text.replace(/ ?(?:(m)in|([smh]))$/, '$1$2'));
  if (Number.isNaN(milliseconds))
    throw new UsageError(`${option}: expected a time such as 30s, 10min or 1h, not ${text}`);
  return milliseconds / 1000;
}

/** Validates an optional positive integer. */
export function countOf(option: string, given: number | undefined): number | undefined {
  if (given === undefined) return undefined;
  if (!Number.isSafeInteger(given) || given < 1)
    throw new UsageError(`${option}: expected a positive integer`);
  return given;
}

/** Validates an optional 32-bit seed. */
export function seedOf(given: number | undefined): number | undefined {
  if (given === undefined) return undefined;
  if (!Number.isSafeInteger(given) || given < 0 || given >= 2 ** 32)
    throw new UsageError('--seed: expected a whole number from 0 to 4294967295');
  return given;
}

/** Parses `--workers`: a number, or `auto` for one worker per processor. */
export function workersOf(text: string, processors: number): number {
  // Bun 1.3 crashes in a search with threads.
  const hasThreads = !('bun' in process.versions);
  if (text === 'auto') return hasThreads ? Math.max(1, processors) : 1;
  const count = Number(text);
  if (!Number.isSafeInteger(count) || count < 1 || count > 256)
    throw new UsageError(`--workers: expected a number from 1 to 256 or auto, not ${text}`);
  if (count > 1 && !hasThreads)
    throw new UsageError('--workers: several workers need Node. Under Bun, leave it out.');
  return count;
}

/** `0.8 s`, `2 min 05 s`, `3 h 20 min` */
export function duration(seconds: number): string {
  if (seconds < 60) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  const padded = (n: number): string => String(n).padStart(2, '0');
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${padded(whole % 60)} s`;
  return `${Math.floor(whole / 3600)} h ${padded(Math.floor((whole % 3600) / 60))} min`;
}

/** Rounds an estimate to `1 s`, `40 s`, `5 min` or `3 h`, to avoid false precision. */
export function roughDuration(seconds: number): string {
  if (seconds <= 99) return `${Math.max(1, Math.round(seconds))} s`;
  const minutes = Math.round(seconds / 60);
  return minutes <= 99 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
