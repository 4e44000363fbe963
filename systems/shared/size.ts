const units = ['B', 'KB', 'MB', 'GB', 'TB'];

export const sizeExpectation = 'a positive size with its unit, such as 500MB or 1.5GB';

/** Parses a size into bytes. `MB` and `MiB` both mean 2^20. Returns undefined if it is malformed or not positive. */
export function parseSize(text: string): number | undefined {
  const [, amount, prefix = ''] = /^(\d+(?:\.\d+)?) ?(?:([KMGT])I?)?B$/u.exec(text.toUpperCase()) ?? [];
  const bytes = Math.floor(Number(amount) * 1024 ** units.indexOf(`${prefix}B`));
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}

/** Formats a size as `850 B` or `1.5 GB`. */
export function showSize(bytes: number): string {
  const power = Math.max(
    0,
    units.findLastIndex((_unit, index) => bytes >= 1024 ** index),
  );
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}
