/**
 * A step locks its resources while it waits for the PRECOMMIT_ACK and the COMMIT_ACK of a nested resource. If a nested
 * archetype needs one of them first, both wait for ever:
 *
 *     the step:              stock := 1; sold := sold + 1
 *     the nested archetype:  if (request.tpe = COMMIT_REQ) { sold := 0; ... }
 *
 * The model has no locks, and does not even say which parameter the host binds to the nested archetype. So this rule looks at
 * each step that also uses a parameter which could be bound so.
 *
 * A lock that blocks one of the archetype's helpers delays the answer just as well; see nested-helpers.ts.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import { isNestedChannel } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { stepsAfter, stepsBeside } from './control-flow.ts';
import { helpersOf, usingHelperText } from './nested-helpers.ts';
import {
  isLockable,
  isMereRead,
  isRequest,
  isVariable,
  mayBeOfNested,
  parametersText,
  sharesLock,
  usesOf,
} from './resource-uses.ts';
import type { Use } from './resource-uses.ts';

/** A nested archetype, with the accesses on which its answers may depend. */
interface Answerer {
  readonly name: string;
  readonly own: readonly Use[];
  readonly ofHelpers: readonly Use[];
}

export function lockedResourceNotes(program: CheckedProgram): readonly Note[] {
  if (!program.builtInMacros.includes('Nested')) return [];
  const uses = program.model.spec.layout.declarations.map((_, declaration) => usesOf(program, declaration));
  const channels = program.parameters.filter(isNestedChannel);
  const texts = new Set<string>();
  for (const channel of channels) {
    // The processes that serve one nested resource are not among its users.
    const servers = channels
      .filter(({ variable }) => variable === channel.variable)
      .map(({ declaration }) => declaration);
    const name = channel.instance.archetype;
    const own = uses[channel.declaration] ?? [];
    const helpers = helpersOf(
      program,
      own,
      uses.filter((_, declaration) => declaration !== channel.declaration),
    );
    const nested: Answerer = { name, own, ofHelpers: helpers.flat() };
    for (const outer of uses.filter((_, declaration) => !servers.includes(declaration))) {
      for (const text of conflictsBetween(program, outer, nested)) texts.add(text);
      const text = helpers.includes(outer) ? usingHelperText(program, name, own, outer) : undefined;
      if (text !== undefined) texts.add(text);
    }
  }
  return [...texts].map((text) => note('no-answer', text));
}

/**
 * One text for each label and resource.
 * @param outer The accesses of a process that may use the nested resource.
 */
function conflictsBetween(
  program: CheckedProgram,
  outer: readonly Use[],
  nested: Answerer,
): readonly string[] {
  const texts = new Map<string, string>();
  for (const lock of outer.filter((use) => isLockable(use.argument))) {
    const meetsLock = (use: Use): boolean => isLockable(use.argument) && sharesLock(program, lock, use);
    const need =
      nested.own.find((use) => meetsLock(use) && !passesLock(program, nested, use, lock)) ??
      nested.ofHelpers.find(meetsLock);
    if (need === undefined) continue;
    const beside = usesBeside(lock, outer).filter((use) => use.argument !== lock.argument);
    const further = mayBeOfNested(program, beside, nested.own);
    const key = `${lock.label} ${lock.argument.name}`;
    if (further.length > 0 && !texts.has(key)) texts.set(key, textOf(program, nested, lock, need, further));
  }
  return [...texts.values()];
}

/**
 * A read passes the lock of a written variable only if it answers the request of that very step. If the spec has several
 * nested processes, the step may be waiting for another one.
 */
function passesLock(program: CheckedProgram, nested: Answerer, use: Use, lock: Use): boolean {
  if (!isMereRead(use)) return false;
  return isMereRead(lock) || (hasOneNestedProcess(program) && followsRequest(use, nested.own));
}

function textOf(
  program: CheckedProgram,
  nested: Answerer,
  lock: Use,
  need: Use,
  further: readonly Use[],
): string {
  const { name } = lock.argument.variable;
  const isOwn = nested.own.includes(need);
  const access = ({ isWrite, step }: Use, object: string): string =>
    `${isWrite ? 'writes' : 'reads'} ${object} (${placeTextOf(step.span)})`;
  const consequence = isOwn ? 'may need that to answer' : `${nested.name} may wait for that`;
  const alternative =
    isOwn && isVariable(need.argument) && hasOneNestedProcess(program)
      ? `, or let ${nested.name} only read it, after the request and in the same step`
      : '';
  return (
    `${lock.label} may wait for ever if ${parametersText(further)} is bound to the nested archetype ${nested.name}. ` +
    `The step ${access(lock, name)}, and locks it until COMMIT_ACK. But ${need.label} ${access(need, 'it')}, and ${consequence}. ` +
    `Use ${name} in another step than the nested resource${alternative}`
  );
}

/** The accesses that may belong to the same step. */
function usesBeside({ section, step }: Use, uses: readonly Use[]): readonly Use[] {
  const beside = stepsBeside(section.body, step);
  return uses.filter((one) => beside.includes(one.step));
}

function hasOneNestedProcess(program: CheckedProgram): boolean {
  const declarations = program.parameters.filter(isNestedChannel).map(({ declaration }) => declaration);
  return new Set(declarations.flatMap((declaration) => program.processesOf(declaration))).size === 1;
}

/** Only the step that has read COMMIT_REQ passes the lock of a written variable, so the order of the two reads matters. */
function followsRequest({ section, step }: Use, uses: readonly Use[]): boolean {
  return uses
    .filter((one) => one.section === section && isRequest(one))
    .some((request) => stepsWithin([request.step, ...stepsAfter(section.body, request.step)]).includes(step));
}
