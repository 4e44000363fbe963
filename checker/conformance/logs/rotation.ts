/**
 * Puts the files that a logger has rotated back into order.
 *
 * The lines of different files may interleave freely. `app.log.2`, `app.log.1` and `app.log` are one log, though, and
 * reading them as three would accept orders that never happened.
 */
import type { Decimal } from './decimals.ts';
import { compareDecimals } from './decimals.ts';
import type { Log } from './log.ts';
import { LogProblem } from './log.ts';

/** `app.log`, `app.log.2`, `app.log.2.gz`, `app.log.2026-05-01` or `app.log-20260501`. */
const logName = /^(.*\.(?:log|jsonl|ndjson))(?:\.(\d{1,3})|[._-](20\d\d-?\d\d-?\d[\dT_.:Z-]*))?(?:\.gz)?$/is;

export function isLogName(name: string): boolean {
  return !name.startsWith('.') && logName.test(name);
}

/**
 * Groups the files that a logger rotated, each group oldest first. Higher numbers are older, and the file without a
 * suffix is the newest. If all files of a group have `seq`, that decides instead. Throws LogProblem.
 */
export function rotatedTogether(logs: readonly Log[]): readonly (readonly Log[])[] {
  const groups = new Map<string, { log: Log; number: number; date: string }[]>();
  for (const log of logs) {
    // A tilde sorts after every date, so the file without a suffix comes last.
    const [, base = log.file, number = '0', date = '~'] = logName.exec(log.file) ?? [];
    // A caller may give several texts the same name.
    const isRepeated = groups.get(base)?.some((other) => other.log.file === log.file) === true;
    const key = isRepeated ? `${base} ${groups.size}` : base;
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    // Both `app.log` and `app.log.0` may exist.
    group.push({ log, number: Number(number), date: /\.0(?:\.gz)?$/.test(log.file) ? '0' : date });
  }
  return [...groups].map(([base, group]) => {
    group.sort((a, b) => b.number - a.number || Number(a.date > b.date) - Number(a.date < b.date));
    for (const [index, { log, number, date }] of group.entries()) {
      const older = group[index - 1];
      if (older?.number === number && older.date === date)
        throw new LogProblem(log.file, `The file is a copy of ${older.log.file}. Pass only one of them.`);
      if (older !== undefined && older.number > number + 1)
        throw new LogProblem(log.file, `${base}.${number + 1} is missing. Pass all parts of the log.`);
    }
    const files = group.map(({ log }) => log);
    const first = ({ steps }: Log): Decimal | undefined => steps[0]?.sequence;
    if (files.some((log) => first(log) === undefined)) return files;
    return files.sort((a, b) => compareDecimals(first(a) as Decimal, first(b) as Decimal));
  });
}
