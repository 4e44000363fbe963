/**
 * A step locks its resources while it waits for the PRECOMMIT_ACK and the COMMIT_ACK of a nested resource. If a nested
 * archetype needs one of them first, both wait for ever:
 *
 *     the step:              stock := 1; sold := sold + 1
 *     the nested archetype:  if (request.tpe = COMMIT_REQ) { sold := 0; ... }
 *
 * The model has no locks. Nor does it say which parameter the host binds to the nested archetype, or how many of those the
 * host starts. This rule guesses neither: it doubts each step that locks such a resource and uses any further parameter.
 *
 * A lock that blocks one of the archetype's helpers delays the answer just as well; see nested-helpers.ts.
 */
import { isNestedChannel } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { stepsBeside } from './control-flow.ts';
import { helpersOf, usingHelperText } from './nested-helpers.ts';
import {
  isLockable,
  isMereRead,
  isSameResource,
  mayBeNested,
  parametersText,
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
  const doubts = new Set<string>();
  const assumptions = new Set<string>();
  const channels = program.parameters.filter(isNestedChannel);
  const nested = new Map(channels.map(({ declaration, instance }) => [declaration, instance.archetype]));
  for (const [declaration, name] of nested) {
    const own = uses[declaration] ?? [];
    const others = uses.filter((_, other) => other !== declaration);
    const helpers = helpersOf(program, own, others);
    for (const outer of others) {
      // A helper that locks itself out gets the doubt below.
      const ofHelpers = helpers.filter((helper) => helper.uses !== outer).flatMap((helper) => helper.uses);
      for (const text of conflictsBetween(program, outer, { name, own, ofHelpers })) doubts.add(text);
    }
    for (const text of helpers.flatMap((helper) => usingHelperText(name, helper) ?? [])) doubts.add(text);
    const lockable = own.filter(isLockable);
    if (lockable.length > 0) assumptions.add(assumptionText(name, lockable));
  }
  return [
    ...[...doubts].map((text) => note('no-answer', text)),
    ...[...assumptions].map((text) => note('host', text)),
  ];
}

/** The rule sees only the processes of the spec. A host may run others, or give one resource to two of its variables. */
function assumptionText(name: string, lockable: readonly Use[]): string {
  return (
    `Assumed: the host shares ${parametersText(lockable, 'and')} only as the spec does. ` +
    `If a step locks such a resource while it waits for the nested archetype ${name}, both may wait for ever`
  );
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
  for (const lock of outer.filter(isLockable)) {
    const meetsLock = (use: Use): boolean => isLockable(use) && isSameResource(program, lock, use);
    // A nested archetype may read a variable that the step has only read. A helper may not.
    const passesLock = (use: Use): boolean => isMereRead(lock) && isMereRead(use);
    const need =
      nested.own.find((use) => meetsLock(use) && !passesLock(use)) ?? nested.ofHelpers.find(meetsLock);
    if (need === undefined) continue;
    const further = usesBeside(lock, outer).filter(
      (use) => use.argument !== lock.argument && mayBeNested(use),
    );
    const key = `${lock.label} ${lock.argument.name}`;
    if (further.length > 0 && !texts.has(key)) texts.set(key, conflictText(nested, lock, need, further));
  }
  return [...texts.values()];
}

function conflictText(nested: Answerer, lock: Use, need: Use, further: readonly Use[]): string {
  const { name } = lock.argument.variable;
  const access = ({ isWrite, span }: Use, object: string): string =>
    `${isWrite ? 'writes' : 'reads'} ${object} (${placeTextOf(span)})`;
  const consequence = nested.own.includes(need)
    ? 'may need that to answer'
    : `${nested.name} may wait for that`;
  return (
    `${lock.label} may wait for ever if ${parametersText(further, 'or')} is bound to the nested archetype ${nested.name}, or to one that uses it. ` +
    `The step ${access(lock, name)}, and locks it until COMMIT_ACK. But ${need.label} ${access(need, 'it')}, and ${consequence}. ` +
    `Use ${name} in another step than the nested resource`
  );
}

/** The accesses that may belong to the same step. */
function usesBeside({ statement }: Use, uses: readonly Use[]): readonly Use[] {
  if (statement === undefined) return uses.filter((one) => one.statement === undefined);
  const beside = stepsBeside(statement.section.body, statement.step);
  return uses.filter((one) => one.statement !== undefined && beside.includes(one.statement.step));
}
