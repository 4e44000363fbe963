/**
 * While restarts hold off a timer, the process that awaits it takes waits, and those satisfy its fairness. A condition that
 * is not about whole steps, such as `WF_<<done>>(P)`, does not count a wait. Neither does a premise of a property, as in
 * `WF_vars(P) => <>done`. Either then forces the timer to expire. So does a process that uses the timer's variable without its
 * macro, because that timer can have no waits.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { partsOfPlan } from '../../model/plan/formula-plan.ts';
import type { FormulaPlan } from '../../model/plan/formula-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { blocksOf } from './control-flow.ts';

export function forcedTimerNotes({ model }: CheckedProgram): readonly Note[] {
  const { timers } = model.parts.waiting;
  if (timers?.mayBeHeldOff !== true) return [];
  return [...[...timers.exposed].map(exposedTimerNote), ...forcingFairnessNotes(model)];
}

function exposedTimerNote(name: string): Note {
  const text =
    `Assumed: ${name} expires even if it is restarted again and again, because a process uses it without its mapping macro. ` +
    'Read only its field `expired`, or state the claim about it as an invariant';
  return note('forced-timer', text);
}

function forcingFairnessNotes(model: CheckedProgram['model']): readonly Note[] {
  const hasPremise = model.parts.plan.properties.some(({ formula }) => hasFairPremise(formula));
  if (!hasPremise && model.isFairnessAboutSteps()) return [];
  const text =
    'Assumed: a timer expires even if it is restarted again and again, because of a fairness condition in a property, or one that is not about whole steps. ' +
    'Write `fair process`, or WF_vars(P) in the specification';
  return [note('forced-timer', text)];
}

function hasFairPremise(property: FormulaPlan): boolean {
  const premises = partsOfPlan(property).flatMap((part) => {
    if (part.kind === 'not') return [part.operand];
    return part.kind === 'implies' || part.kind === 'equivalent' ? [part.left] : [];
  });
  return premises.flatMap((premise) => partsOfPlan(premise)).some(({ kind }) => kind === 'fairness');
}

/**
 * The calls of a model end, so a timer that each of them restarts expires in the end. That is true of any finite
 * load, and may be just what the spec means. So the note names it, but does not doubt the verdict.
 */
export function steadyLoadNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.timers === undefined) return [];
  const texts = new Set<string>();
  for (const timer of program.parameters.filter(({ model }) => isTimer(model)))
    for (const body of program.bodiesOf(timer.declaration))
      for (const section of body.sections) {
        if (!isRestartedByEachCall(program, timer, section)) continue;
        texts.add(
          `Each call restarts ${timer.name} (${body.name}.${section.label}), and the model has only a few calls. Under a steady load, that timer never expires`,
        );
      }
  return [...texts].map((text) => note('scope', text));
}

function isRestartedByEachCall(program: CheckedProgram, timer: ProgramParameter, section: Section): boolean {
  const { declaration } = timer;
  const isCall = (step: Step): boolean =>
    step.kind === 'read' && program.readBy([step], declaration).some(({ model }) => model === 'Endpoint');
  const isRestart = (step: Step): boolean =>
    step.kind === 'write' && program.writtenBy([step], declaration).includes(timer);
  const blocks = [section.body, ...stepsWithin(section.body).flatMap(blocksOf)];
  return blocks.some((block) => block.some(isCall) && unconditionalSteps(block).some(isRestart));
}

/** The statements of a block, and those inside its `with` statements. */
function unconditionalSteps(block: readonly Step[]): readonly Step[] {
  return block.flatMap((step) =>
    step.kind === 'bind' || step.kind === 'choose' ? unconditionalSteps(step.body) : [step],
  );
}
