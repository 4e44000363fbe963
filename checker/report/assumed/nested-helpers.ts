/**
 * A *helper* is a process for which a nested archetype may wait before it answers, such as a worker that empties its queue:
 *
 *     the nested archetype:  await ~busy; answers := [tpe |-> COMMIT_ACK]
 *     the helper:            busy := FALSE
 *
 * In the model, the helper is free to run. In the program, it may be the very process that waits for the answer, or wait
 * for its own turn at the nested resource. A step's lock may block it too; see locked-resources.ts.
 */
import { alwaysReaches, stepsWithin } from '../../../compiler/internals.ts';
import type { Section } from '../../../compiler/internals.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import {
  isLockable,
  isRequest,
  isSameResource,
  isVariable,
  mayBeNested,
  parametersText,
} from './resource-uses.ts';
import type { Use } from './resource-uses.ts';

export interface Helper {
  /** All its accesses. */
  readonly uses: readonly Use[];
  /** Those that may end a wait of the nested archetype, or of another helper. */
  readonly endings: readonly Use[];
}

/**
 * The helpers, including those for which other helpers wait.
 * @param inner The accesses of the nested archetype.
 * @param candidates Those of each other declaration.
 */
export function helpersOf(
  program: CheckedProgram,
  inner: readonly Use[],
  candidates: readonly (readonly Use[])[],
): readonly Helper[] {
  const endingsOf = new Map<readonly Use[], readonly Use[]>();
  const waits = waitsAmong(program, inner);
  // The loop also visits the waits that it appends.
  for (const wait of waits) {
    // A reader waits for a writer, and the writer of a full buffer for a reader.
    const endsWait = (use: Use): boolean =>
      use.argument.declaration !== wait.argument.declaration &&
      use.isWrite !== wait.isWrite &&
      isSameResource(program, use, wait);
    for (const uses of candidates.filter((all) => all.some(endsWait))) {
      const earlier = endingsOf.get(uses);
      if (earlier === undefined) waits.push(...waitsAmong(program, uses));
      endingsOf.set(uses, [...(earlier ?? []), ...uses.filter(endsWait)]);
    }
  }
  return Array.from(endingsOf, ([uses, endings]) => ({ uses, endings }));
}

/**
 * The doubt about a helper that may itself use the resource of the archetype `nested`, if it can. That takes one parameter
 * to help with, and another for the resource.
 */
export function usingHelperText(nested: string, { uses, endings }: Helper): string | undefined {
  const candidates = uses.filter(
    (use) => mayBeNested(use) && endings.some((ending) => ending.argument !== use.argument),
  );
  const name = candidates[0]?.argument.instance.archetype;
  if (name === undefined) return undefined;
  return (
    `${name} may wait for ever if ${parametersText(candidates, 'or')} is bound to the nested archetype ${nested}, or to one that uses it. ` +
    `${nested} may need a step of ${name} before it answers, while ${name} waits for that answer or for its turn. ` +
    `Let ${nested} answer without waiting for a process that uses it`
  );
}

/**
 * The accesses of one declaration that may make it wait for another process. A variable does so only if it is read in a
 * step with a guard, or in a loop that can go round without a request.
 */
function waitsAmong(program: CheckedProgram, uses: readonly Use[]): Use[] {
  const [first] = uses;
  if (first === undefined) return [];
  const flow = new ControlFlow(program.bodiesOf(first.argument.declaration));
  const requests = uses.filter(isRequest).flatMap(({ statement }) => statement?.step ?? []);
  const needsNoRequest = (section: Section): boolean => !alwaysReaches(section.body, requests);
  const mayWaitAt = (section: Section): boolean =>
    stepsWithin(section.body).some(({ kind }) => kind === 'await' || kind === 'choose') ||
    flow.loopThrough(section, needsNoRequest).length > 0;
  const mayAwaitValue = ({ isWrite, statement }: Use): boolean =>
    !isWrite && statement !== undefined && mayWaitAt(statement.section);
  return uses.filter((use) => isLockable(use) && (!isVariable(use) || mayAwaitValue(use)));
}
