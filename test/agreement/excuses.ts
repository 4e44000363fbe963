/** The only excuse for a program that hangs or fails is a check that did not pass. */
import type { CheckReport } from '../../checker/index.ts';

/** Gives the reason why a check promises nothing, or undefined if it has passed. */
export function excuseOf(report: CheckReport | undefined): string | undefined {
  if (report === undefined) return 'too large';
  if (report.result !== 'ok') return report.result;
  if (report.unreached?.some(({ bounds }) => bounds.length > 0)) return 'cut off';
  const doubts = /TimeIsUp|^Not checked|^Never reached|^Assumed|^Cut short|^Skipped/;
  return report.notes.some((note) => doubts.test(note)) ? 'doubted' : undefined;
}
