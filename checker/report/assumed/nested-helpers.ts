/**
 * A *helper* is a process for which a nested archetype may wait before it answers, such as a worker that empties its queue:
 *
 *     the nested archetype:  await ~busy; answers := [tpe |-> COMMIT_ACK]
 *     the helper:            busy := FALSE
 *
 * In the model, the helper is free to run. In the program, it may be the very process that waits for the answer, or wait
 * for its own turn at the nested resource. A step's lock may block it too; see locked-resources.ts.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section } from '../../../compiler/internals.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import {
  isLockable,
  isMereRead,
  isRequest,
  isSameResource,
  isVariable,
  mayBeOfNested,
  parametersText,
} from './resource-uses.ts';
import type { Use } from './resource-uses.ts';

/**
 * The accesses of each helper, including those for which other helpers wait.
 * @param inner The accesses of the nested archetype.
 * @param candidates Those of each other declaration.
 */
export function helpersOf(
  program: CheckedProgram,
  inner: readonly Use[],
  candidates: readonly (readonly Use[])[],
): readonly (readonly Use[])[] {
  const helpers = new Set<readonly Use[]>();
  const waits = waitsAmong(program, inner);
  // The loop also visits the waits that it appends.
  for (const wait of waits) {
    // A reader waits for a writer, and the writer of a full buffer for a reader.
    const endsWait = (use: Use): boolean =>
      use.isWrite !== wait.isWrite && isSameResource(program, use, wait);
    for (const helper of candidates.filter((uses) => !helpers.has(uses) && uses.some(endsWait))) {
      helpers.add(helper);
      waits.push(...waitsAmong(program, helper));
    }
  }
  return [...helpers];
}

/** The doubt about a helper that may itself use the resource of the archetype `nested`, if it can. */
export function usingHelperText(
  program: CheckedProgram,
  nested: string,
  inner: readonly Use[],
  helper: readonly Use[],
): string | undefined {
  const candidates = mayBeOfNested(program, helper, inner);
  const name = candidates[0]?.argument.instance.archetype;
  if (name === undefined) return undefined;
  return (
    `${name} may wait for ever if ${parametersText(candidates)} is bound to the nested archetype ${nested}. ` +
    `${nested} may need a step of ${name} before it answers, while ${name} waits for that answer or for its turn. ` +
    `Let ${nested} answer without waiting for a process that uses it`
  );
}

/**
 * The accesses of one declaration that may make it wait for another process. A variable does so only if it is read in a
 * step with a guard, or in a loop that takes no request.
 */
function waitsAmong(program: CheckedProgram, uses: readonly Use[]): Use[] {
  const [first] = uses;
  if (first === undefined) return [];
  const flow = new ControlFlow(program.bodiesOf(first.argument.declaration));
  const takesNoRequest = (section: Section): boolean =>
    !uses.some((use) => use.section === section && isRequest(use));
  const mayWaitAt = (section: Section): boolean =>
    stepsWithin(section.body).some(({ kind }) => kind === 'await' || kind === 'choose') ||
    flow.loopThrough(section, takesNoRequest).length > 0;
  return uses.filter(
    (use) =>
      isLockable(use.argument) && (!isVariable(use.argument) || (isMereRead(use) && mayWaitAt(use.section))),
  );
}
