/** The notation of sizes and durations in flags and configuration files. Each caller sets its own bounds. */

export const sizeUnits = ['B', 'KB', 'MB', 'GB', 'TB'];

/** The bytes in a size such as `500MB` or `1.5 GiB`, or NaN if it is malformed. `MB` and `MiB` both mean 2^20. */
export function bytesIn(text: string): number {
  const [, amount, prefix = ''] = /^(\d+(?:\.\d+)?) ?(?:([KMGT])I?)?B$/u.exec(text.toUpperCase()) ?? [];
  return Number(amount) * 1024 ** sizeUnits.indexOf(`${prefix}B`);
}

const millisecondsPerUnit: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  // The micro sign, and the Greek letter that looks like it.
  '\u00B5s': 1e-3,
  '\u03BCs': 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

const amount = String.raw`(\d+\.?\d*|\.\d+)`;
const unit = `(${Object.keys(millisecondsPerUnit).join('|')})`;
const part = new RegExp(amount + unit, 'gu');
const duration = new RegExp(`^\\+?(?:${amount}${unit})+$`, 'u');

/** The milliseconds in a duration in Go's notation (`150ms`, `.5s`, `1m30s`), or NaN if it is malformed. */
export function millisecondsIn(text: string): number {
  if (!duration.test(text)) return Number.NaN;
  let milliseconds = 0;
  for (const [, count, name] of text.matchAll(part))
    milliseconds += Number(count) * (millisecondsPerUnit[name ?? ''] ?? Number.NaN);
  return milliseconds;
}
