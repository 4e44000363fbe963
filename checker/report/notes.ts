/**
 * A verdict is only as good as its assumptions, so a report has notes that name them. Programs must be able to act on a
 * note without parsing its sentence. So each note has a kind, and the kind says whether the note doubts the verdict.
 *
 * A note *doubts* an `ok` if the check has found a reason why the claim may be empty, or false for the program. For
 * example, a branch never ran, or a property needs a fairness that the runtime does not give. `requireCoverage` turns
 * such an `ok` into `incomplete`. Any other note only describes what was checked, such as a bound that the user chose.
 */

/** For each kind of note that doubts a verdict, the problem. If several occur, the verdict names the first of this table. */
const doubts = {
  'two-deciders': 'a node would refuse a step',
  'never-ran': 'some code never ran',
  'short-clock': 'a clock ends too early',
  'small-mailbox': 'a mailbox is smaller than a real one',
  'cut-short': 'a search past the bounds was cut short',
  skipped: 'the search past the bounds was skipped',
  'no-step': 'no step leads to a new state',
  vacuous: 'a property says less than it seems to',
  excused: 'TimeIsUp may excuse a hang',
  merging: 'the verdict on liveness trusts a VIEW or a SYMMETRY',
  'search-order': 'steps depend on the order of the search',
  'other-program': 'the settings start another program than was checked',
  'other-kind': 'the program may have a value of another kind than was checked',
  overflow: 'arithmetic may overflow with the real constants',
  claim: 'a macro promises more than the resource that the settings claim for it',
  'shared-endpoint': 'a process answers the call of another',
  'distant-mailbox': 'a process may count a mailbox that its node lacks',
  suspicion: 'a process waits to suspect a peer that may stay alive',
  'strong-fairness': 'the runtime gives no strong fairness',
  'slow-branch': 'a branch with a slow resource may never get its turn',
  'wasted-turn': 'fair branches may get their turns only when they change nothing',
  'forced-timer': 'a timer that keeps being restarted may never expire',
  majority: 'a replicated variable may lose its majority',
  'fewer-calls': 'a property fails if the host makes fewer calls',
  'output-order': 'outputs may come in another order',
  'moved-instance': 'an instance that moves may overtake its own outputs or messages',
  'late-start': 'a process may start later than in the model',
  race: 'a loop may always miss or move a deadline',
  'clock-skew': 'the clocks of the nodes may differ',
  'late-decision': 'a step may take effect long after it has read the time',
  'call-id': 'real calls have other ids',
  'file-path': 'a path may not work on a disk',
  'file-content': 'a file gets a value that is no string',
  'initial-file': 'the model starts with a file that run does not create',
  backlog: 'a sender may block at a full mailbox',
  'real-load': 'the real constants or inputs may fill a buffer',
  'no-reader': 'a message goes to a mailbox that no process reads',
  'last-message': 'a node may stop before its last message has arrived',
  'no-answer': 'a nested archetype may leave a request unanswered',
  'open-transaction': 'a restart may keep half of a nested transaction',
  'task-error': 'a task may fail with another error',
  'untyped-input': 'an input has no type',
  'wide-input': 'the type of an input admits a value that a later resource refuses',
  'infinite-set': 'a set is too large to be stored or sent',
  'late-read': 'a lazy value may read a parameter after it has changed',
  'set-text': 'ToString may write a set otherwise than in the model',
  'no-start': 'run would not start with these settings',
  'untested-claim': 'the settings claim resources for macros that were not compared with them',
} as const;

type DoubtKind = keyof typeof doubts;

/**
 * The kind of a `Note`. The option `accept` takes those that doubt the verdict, which docs/checking/doubts.md explains.
 */
export type NoteKind =
  | DoubtKind
  /** No invariant or property was given. */
  | 'no-claim'
  /** The verdict covers only a part, for example the behaviours inside a constraint. */
  | 'scope'
  /** The check relies on the host program or on its settings. */
  | 'host'
  /** A fact about the search, for example that it used one thread. */
  | 'search'
  /** An explanation of the counterexample. */
  | 'counterexample';

/** A caveat on a verdict, or a fact about the search. docs/verdicts.md explains them. */
export interface Note {
  readonly kind: NoteKind;
  /** One sentence or a few, with the remedy if there is one. */
  readonly text: string;
  /** True if the note fails `requireCoverage`. The kind decides that. */
  readonly doubtsVerdict: boolean;
}

/** The notes of a report. The two lists have the same notes in the same order. */
export interface Noted {
  /** Caveats on the verdict, as text. */
  readonly notes: readonly string[];
  /** The same notes as data. */
  readonly noteDetails: readonly Note[];
}

/** The kinds of note that doubt a verdict. */
export const doubtKinds = Object.keys(doubts) as readonly DoubtKind[];

export function note(kind: NoteKind, text: string): Note {
  return { kind, text, doubtsVerdict: kind in doubts };
}

export function notesOfKind(kind: NoteKind, texts: readonly string[]): readonly Note[] {
  return texts.map((text) => note(kind, text));
}

/** The fields of a report that has these notes. */
export function noted(notes: readonly Note[]): Noted {
  return { notes: notes.map(({ text }) => text), noteDetails: notes };
}

export function withNotes<Report extends Noted>(report: Report, further: readonly Note[]): Report {
  return { ...report, ...noted([...report.noteDetails, ...further]) };
}

/** The kind and the problem of the first doubt that is not accepted. Undefined if there is none. */
export function firstDoubt(
  notes: readonly Note[],
  accepted: readonly NoteKind[],
): { readonly kind: NoteKind; readonly problem: string } | undefined {
  const kind = doubtKinds.find((one) => !accepted.includes(one) && notes.some((each) => each.kind === one));
  return kind === undefined ? undefined : { kind, problem: doubts[kind] };
}
