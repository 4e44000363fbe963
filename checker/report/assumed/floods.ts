/**
 * A relaxed mailbox drops what it has no room for. A retry cannot overfill it, because each round waits for an answer or for the
 * timeout of that answer:
 *
 *     ask:  net[server] := request; timeout := FALSE;
 *     wait: either { reply := net[self] } or { await timeout; goto ask }
 *
 * Any loop that can send again without such a wait may *flood* a mailbox. Its index does not matter, since it may repeat.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import { sectionInGrowingLoop } from './growing-loops.ts';
import { pacesSender } from './sending-loops.ts';

export function mayFlood(program: CheckedProgram, sender: ProgramParameter): boolean {
  const bodies = program.bodiesOf(sender.declaration);
  const flow = new ControlFlow(bodies);
  const waits = bodies
    .flatMap(({ sections }) => sections)
    .flatMap((section) => waitsIn(program, sender.declaration, section, flow.loopThrough(section)));
  const isSend = (step: Step): boolean =>
    step.kind === 'write' && program.symbolsOf(sender).has(step.parameter);
  const weightOf = (step: Step): number => (waits.includes(step) ? -Infinity : Number(isSend(step)));
  return sectionInGrowingLoop(bodies, weightOf) !== undefined;
}

/** The reads of a message in a section, and those of a timeout beside them. A timer stays expired unless the loop restarts it. */
function waitsIn(
  program: CheckedProgram,
  declaration: number,
  section: Section,
  loop: readonly Section[],
): readonly Step[] {
  if (!program.readBy(section.body, declaration).some(pacesSender)) return [];
  const written = loop.flatMap(({ body }) => program.writtenBy(body, declaration));
  const takesTime = (source: ProgramParameter): boolean =>
    pacesSender(source) || (isTimer(source.model) && written.includes(source));
  return stepsWithin(section.body).filter((step) => {
    const sources = step.kind === 'read' ? program.targetsOf({ symbol: step.parameter }, declaration) : [];
    return sources.length > 0 && sources.every(takesTime);
  });
}
