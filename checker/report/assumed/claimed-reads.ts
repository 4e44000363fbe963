/**
 * If the read of a user's macro chooses among several messages, a guard after it picks the one that it likes:
 *
 *     with (m = net[self]) { await m.type = "ready" }
 *
 * The real mailbox behind that macro offers only its oldest message, and the process waits in front of it for ever. The
 * built-in macros model that with their operator `M_Refused`. This rule finds such guards on a claimed macro without one.
 */
import { anyCore, makesChoice, stepExpressions } from '../../../compiler/internals.ts';
import type { CoreArgument, Span, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function claimedReadNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  if (lowered.settings === undefined || !parts.waiting.checksProgress) return [];
  const texts = new Set<string>();
  for (const argument of program.parameters.filter((one) => letsGuardChoose(program, one))) {
    const { declaration, variable, mapping, model } = argument;
    const sections = program.bodiesOf(declaration).flatMap((body) => body.sections);
    const [guard] = sections.flatMap(({ body }) => guardsOn(program, argument, body));
    if (guard === undefined) continue;
    texts.add(
      `Assumed: the guard at ${placeTextOf(guard)} can choose what ${mapping.claim} reads from ${variable.name}. A real ${model} offers one value, and a step that refuses it may wait for ever. Map through ${model} to check that, or test the value with if`,
    );
  }
  return [...texts].map((text) => note('claim', text));
}

function letsGuardChoose(program: CheckedProgram, argument: ProgramParameter): boolean {
  const macro = program.macroOf(argument);
  if (argument.mapping.claim === undefined || macro === undefined || macro.refused !== undefined)
    return false;
  const keepsRefused = isInput(argument) || argument.model === 'Task' || argument.model === 'FailureDetector';
  return keepsRefused && makesChoice(macro.read);
}

/** The places in a section that may block because of a value from the argument. */
function guardsOn(
  program: CheckedProgram,
  argument: ProgramParameter,
  body: readonly Step[],
): readonly Span[] {
  const parameters = program.symbolsOf(argument);
  const holders = new Set<object>();
  const isValue = (node: CoreArgument): boolean =>
    (node.kind === 'name' && holders.has(node.symbol)) ||
    (node.kind === 'temporary' && holders.has(node.temporary)) ||
    (node.kind === 'nestedRead' && parameters.has(node.parameter));
  const guards: Span[] = [];
  /** @param isUnderTest The steps lie in a branch that the value has selected. */
  const visit = (steps: readonly Step[], isUnderTest: boolean): void => {
    for (const step of steps) {
      const usesValue = stepExpressions(step).some((core) => anyCore(core, isValue));
      switch (step.kind) {
        case 'read':
          if (parameters.has(step.parameter) || usesValue) holders.add(step.temporary);
          break;
        case 'evaluate':
        case 'set':
          if (usesValue || isUnderTest) holders.add(step.kind === 'set' ? step.target : step.temporary);
          break;
        case 'bind':
        case 'choose':
          if (usesValue) holders.add(step.symbol);
          visit(step.body, isUnderTest);
          break;
        case 'await':
          if (usesValue || isUnderTest) guards.push(step.span);
          break;
        case 'if':
          visit([...step.then, ...step.else], isUnderTest || usesValue);
          break;
        case 'either':
          // In `either { net[peer] := m } or { await fd[peer] }`, the process does not count on a suspicion.
          if (argument.model !== 'FailureDetector') visit(step.branches.flat(), isUnderTest);
          break;
        default:
      }
    }
  };
  visit(body, false);
  return guards;
}
