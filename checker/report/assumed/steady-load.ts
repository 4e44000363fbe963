/**
 * The calls and inputs of a model end, so a timer that each of them restarts expires in the end. That is true of any finite
 * load, and may be just what the spec means. So the note names it, but does not doubt the verdict.
 */
import { blocksOf, stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

const loads = [
  { resource: 'Endpoint', noun: 'call' },
  { resource: 'InputChannel', noun: 'input' },
] as const;

export function steadyLoadNotes(program: CheckedProgram): readonly Note[] {
  if (program.model.parts.waiting.timers === undefined) return [];
  const texts = new Set<string>();
  for (const timer of program.parameters.filter(({ model }) => isTimer(model)))
    for (const body of program.bodiesOf(timer.declaration))
      for (const section of body.sections) {
        const load = loads.find(({ resource }) => isRestartedByEachRead(program, timer, section, resource));
        if (load === undefined) continue;
        texts.add(
          `Each ${load.noun} restarts ${timer.name} (${body.name}.${section.label}), and the model has only a few ${load.noun}s. Under a steady load, that timer never expires`,
        );
      }
  return [...texts].map((text) => note('scope', text));
}

function isRestartedByEachRead(
  program: CheckedProgram,
  timer: ProgramParameter,
  section: Section,
  resource: ProgramParameter['model'],
): boolean {
  const { declaration } = timer;
  const isRead = (step: Step): boolean =>
    step.kind === 'read' && program.readBy([step], declaration).some(({ model }) => model === resource);
  const isRestart = (step: Step): boolean =>
    step.kind === 'write' && program.writtenBy([step], declaration).includes(timer);
  const blocks = [section.body, ...stepsWithin(section.body).flatMap(blocksOf)];
  return blocks.some((block) => block.some(isRead) && unconditionalSteps(block).some(isRestart));
}

/** The statements of a block, and those inside its `with` statements. */
function unconditionalSteps(block: readonly Step[]): readonly Step[] {
  return block.flatMap((step) =>
    step.kind === 'bind' || step.kind === 'choose' ? unconditionalSteps(step.body) : [step],
  );
}
