/** With `requireCoverage`, an `ok` must come without a doubt. notes.ts says which notes are doubts. */
import { firstDoubt } from './notes.ts';
import type { NoteKind } from './notes.ts';
import type { CheckReport } from './report.ts';

/** The notes of these kinds name no remedy themselves, or do not say when to accept them. */
const remedies: Partial<Record<NoteKind, string>> = {
  'no-start':
    'Correct the settings. If your module or your own host supplies what is missing, add --accept no-start.',
  'never-ran': 'Widen the model or shorten its waits.',
  'cut-short': 'Use smaller sets in the steps, and none that grows with the time, such as 0..clock.',
  skipped: 'Check a variant that uses no files or registers.',
};

/** Turns an `ok` with a doubt into `incomplete`. The first line of its message is replaced, and the others stay. */
export function withRequiredCoverage(report: CheckReport, accepted: readonly NoteKind[]): CheckReport {
  const doubt = report.result === 'ok' ? firstDoubt(report.noteDetails, accepted) : undefined;
  if (doubt === undefined) return report;
  const [, ...furtherLines] = report.message.split('\n');
  const lines = [`Coverage is required, but ${doubt.problem}`, `  ${remedyFor(doubt.kind, report)}`];
  return { ...report, result: 'incomplete', message: [...lines, ...furtherLines].join('\n') };
}

function remedyFor(kind: NoteKind, { unreached = [] }: CheckReport): string {
  const remedy =
    remedies[kind] ?? `See the note. If your program does not depend on that, add --accept ${kind}.`;
  const isUnexplained = kind === 'never-ran' && unreached.some(({ bounds }) => bounds.length === 0);
  return isUnexplained ? `${remedy} Begin code that must not run with assert FALSE.` : remedy;
}
