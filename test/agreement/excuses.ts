/** The only excuse for a program that hangs or fails is a check that did not pass. */
import type { CheckReport } from '../../checker/index.ts';
import type { NoteKind } from '../../checker/report/notes.ts';

export type Verdict = Pick<CheckReport, 'result' | 'noteDetails' | 'unreached'>;

/** The ways in which a run can go wrong. */
export type Symptom = 'failure' | 'wrong state' | 'no progress' | 'no behaviour';

/** A model may lack behaviours of the program, but validation must still explain each run. */
const usually: readonly Symptom[] = ['failure', 'wrong state', 'no progress'];

/** A note that doubts a verdict excuses only the symptoms that it is about. Other kinds excuse the usual ones. */
const excusedBy: Readonly<Partial<Record<NoteKind, readonly Symptom[]>>> = {
  'two-deciders': ['failure'],
  'distant-mailbox': ['failure'],
  overflow: ['failure'],
  // No two paths of the campaign name the same file, so a path can only fail its step.
  'file-path': ['failure'],
  'strong-fairness': ['no progress'],
  'slow-branch': ['no progress'],
  'wasted-turn': ['no progress'],
  majority: ['no progress'],
  suspicion: ['no progress'],
  race: ['no progress'],
  'last-message': ['no progress'],
  backlog: ['no progress'],
  'no-reader': ['no progress'],
  excused: ['no progress'],
  'late-start': [...usually, 'no behaviour'],
  'late-decision': [...usually, 'no behaviour'],
  // The campaign's hosts send only the inputs of the model, unless an input has a type.
  'untyped-input': [],
  // They make all its calls.
  'fewer-calls': [],
  // They create the files that the model starts with.
  'initial-file': [],
  // All its nodes have the same time.
  'clock-skew': [],
  // Code that never ran counts only if a bound has cut it off.
  'never-ran': [],
};

/**
 * Gives the reason why a check promises nothing about a symptom, or undefined if it has passed.
 * @param report Undefined if the model is too large to check.
 * @param symptom Default: any.
 */
export function excuseOf(report: Verdict | undefined, symptom?: Symptom): string | undefined {
  if (report === undefined) return 'too large';
  if (report.result !== 'ok') return report.result;
  const covers = (symptoms: readonly Symptom[]): boolean =>
    symptom === undefined ? symptoms.length > 0 : symptoms.includes(symptom);
  const doubt = report.noteDetails.find(
    ({ kind, doubtsVerdict }) => doubtsVerdict && covers(excusedBy[kind] ?? usually),
  );
  // No run has more restarts than its model.
  const isCutOff =
    report.unreached?.some(({ bounds }) => bounds.some(({ kind }) => kind !== 'restarts')) === true;
  return doubt?.kind ?? (isCutOff && covers(usually) ? 'cut off' : undefined);
}
