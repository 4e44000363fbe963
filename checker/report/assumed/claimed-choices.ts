/**
 * Some resources give one of several values, depending on the timing. A macro that makes no choice explores only one:
 *
 *     mapping macro PerfectFD { read { yield $variable } write { yield $value } }
 *     await fd[primary]; role := "primary"       \* never two primaries in the model, but a real detector may be wrong
 *
 * This rule finds such a macro among the claims of the settings. claimed-mailboxes.ts has the choices of mailboxes.
 */
import { makesChoice } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { absentDeclarationsOf, writesVariable } from './absent-processes.ts';
import type { CheckedProgram } from './checked-program.ts';

const ofTimer = 'may or may not have expired at a read';

const freedoms: Readonly<Partial<Record<NonNullable<ProgramParameter['model']>, string>>> = {
  FailureDetector: 'may suspect a peer that is alive, and trust one that is dead',
  MailboxLength: 'leaves out the messages that are still on their way',
  IntervalChannel: 'also gives its default when no value has come',
  Timer: ofTimer,
  ElectionTimer: ofTimer,
};

export function claimedChoiceNotes(program: CheckedProgram): readonly Note[] {
  if (!program.hasSettings) return [];
  const texts = new Set<string>();
  for (const argument of program.parameters) {
    const { model, mapping, variable } = argument;
    const freedom = model && freedoms[model];
    if (freedom === undefined || mapping.claim === undefined || !mapping.uses.includes('r')) continue;
    if (makesChoice(program.macroOf(argument)?.read ?? [])) continue;
    const isTimer = model === 'Timer' || model === 'ElectionTimer';
    // A process that only the model has may let a timer expire.
    if (isTimer && absentDeclarationsOf(program).some((absent) => writesVariable(absent, variable))) continue;
    texts.add(
      `Assumed: a read of ${variable.name} has only one possible value. A real ${model} ${freedom}. Map through ${model} to check that, or let the read choose`,
    );
  }
  return [...texts].map((text) => note('claim', text));
}
