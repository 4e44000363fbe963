/**
 * A relaxed mailbox drops what it has no room for. A retry cannot overfill it, because each round waits for an answer or for the
 * timeout of that answer:
 *
 *     ask: net[server] := request;  wait: either { reply := net[self] } or { await timeout; goto ask }
 *
 * Any loop that can send again without such a wait may *flood* a mailbox. Its index does not matter, since it may repeat.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import type { CheckedProgram } from './checked-program.ts';
import { sectionInGrowingLoop } from './growing-loops.ts';
import { pacesSender } from './sending-loops.ts';

export function mayFlood(program: CheckedProgram, sender: ProgramParameter): boolean {
  const { declaration } = sender;
  const bodies = program.bodiesOf(declaration);
  const isWait = (step: Step): boolean => {
    const sources = step.kind === 'read' ? program.targetsOf({ symbol: step.parameter }, declaration) : [];
    return sources.length > 0 && sources.every((source) => pacesSender(source) || isTimer(source.model));
  };
  const waits = bodies
    .flatMap(({ sections }) => sections)
    .filter(({ body }) => program.readBy(body, declaration).some(pacesSender))
    .flatMap(({ body }) => stepsWithin(body).filter(isWait));
  const isSend = (step: Step): boolean =>
    step.kind === 'write' && program.symbolsOf(sender).has(step.parameter);
  const weightOf = (step: Step): number => (waits.includes(step) ? -Infinity : Number(isSend(step)));
  return sectionInGrowingLoop(bodies, weightOf) !== undefined;
}
