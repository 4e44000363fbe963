/** Formats large numbers for messages. */

/** `1,234,567`. `toLocaleString` would load locale data, which takes a tenth of a short run. */
export function grouped(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ',');
}
