import { bytesIn, sizeUnits } from '../../runtime/amounts.ts';

export const sizeExpectation = 'a positive size with its unit, such as 500MB or 1.5GB';

/** Parses a size into bytes. Returns undefined if it is malformed or not positive. */
export function parseSize(text: string): number | undefined {
  const bytes = Math.floor(bytesIn(text));
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}

/** Formats a size as `850 B` or `1.5 GB`. */
export function showSize(bytes: number): string {
  const power = Math.max(
    0,
    sizeUnits.findLastIndex((_unit, index) => bytes >= 1024 ** index),
  );
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${sizeUnits[power]}`;
}
