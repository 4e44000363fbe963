/**
 * While restarts hold off a timer, the process that awaits it takes waits, and those satisfy its fairness. A condition that
 * is not about whole steps, such as `WF_<<done>>(P)`, does not count a wait. Neither does a premise of a property, as in
 * `WF_vars(P) => <>done`. Either then forces the timer to expire. So does a process that uses the timer's variable without its
 * macro, because that timer can have no waits.
 */
import { partsOfPremises } from '../../model/plan/formula-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function forcedTimerNotes({ model }: CheckedProgram): readonly Note[] {
  const { timers } = model.parts.waiting;
  if (timers?.mayBeHeldOff !== true) return [];
  return [...[...timers.exposed].map(exposedTimerNote), ...forcingFairnessNotes(model)];
}

function exposedTimerNote(name: string): Note {
  const text =
    `Assumed: ${name} expires even if it is restarted again and again, because a process uses it without its mapping macro. ` +
    'Let that process read only its field `expired`, and restart it with NewTimer';
  return note('forced-timer', text);
}

function forcingFairnessNotes(model: CheckedProgram['model']): readonly Note[] {
  const hasPremise = model.parts.plan.properties
    .flatMap(({ formula }) => partsOfPremises(formula))
    .some(({ kind }) => kind === 'fairness');
  if (!hasPremise && model.isFairnessAboutSteps()) return [];
  const text =
    'Assumed: a timer expires even if it is restarted again and again, because of a fairness condition in a property, or one that is not about whole steps. ' +
    'Write `fair process`, or WF_vars(P) in the specification';
  return [note('forced-timer', text)];
}
