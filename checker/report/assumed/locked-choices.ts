/**
 * Finds the steps in which a lock may decide a choice. Here, the step must take another worker while `load[w]` is locked:
 *
 *     place: while (~done) with (w \in Workers) { if (load[w] = 0) { done := TRUE } }
 *
 * A lock on `done` decides nothing, because the step has read that before it chooses. checker/wasted-turns.ts finds out
 * whether a property depends on such a choice.
 */
import { blocksOf, stepsWithin } from '../../../compiler/internals.ts';
import type { Step } from '../../../compiler/internals.ts';
import { isPlainChoice } from '../../model/machine/alternatives.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import type { CheckedProgram } from './checked-program.ts';
import { isLockable, isVariable } from './resource-uses.ts';
import { isLikelySlow, mayBeSlow, programStepsOf } from './slow-accesses.ts';
import type { ProgramStep } from './slow-accesses.ts';

export interface LockedChoice {
  /** The step of the model, as an index into `Model.steps`. */
  readonly step: number;
  /** False if a commit is slow only with a resource of the host's own. See `SlowAccess.isLikely`. */
  readonly isLikely: boolean;
}

/** A step, with all the arguments that it may use. */
interface User extends ProgramStep {
  readonly used: readonly ProgramParameter[];
}

export function lockedChoicesOf(program: CheckedProgram): readonly LockedChoice[] {
  const users = programStepsOf(program).map((one) => ({
    ...one,
    used: argumentsOf(program, stepsWithin(one.section.body), one.declaration),
  }));
  return users.flatMap((chooser) => {
    const deciding = usedAfterChoice(program, chooser, chooser.section.body, [], false);
    const rivals = users.filter((other) => isRival(other, chooser, deciding));
    if (rivals.length === 0) return [];
    // The step's own slow commit counts too. A rival with precedence then makes it pause at their variable.
    const committed = [chooser, ...rivals].flatMap(({ used }) => used);
    const isLikely = committed.some((one) => one.model === 'Replicated' || isLikelySlow(program, one));
    const isPossible = isLikely || committed.some((one) => mayBeSlow(program, one));
    return isPossible ? [{ step: chooser.step, isLikely }] : [];
  });
}

function isRival(other: User, chooser: User, deciding: readonly ProgramParameter[]): boolean {
  return (
    other.process !== chooser.process &&
    other.used.some((used) => deciding.some((argument) => mayShareLock(argument, used)))
  );
}

function mayShareLock(one: ProgramParameter, other: ProgramParameter): boolean {
  const isShared = one.mapping.variable !== undefined && one.variable === other.variable;
  const areOwnElements = one.mapping.isOwnElement === true && other.mapping.isOwnElement === true;
  return isShared && !areOwnElements && isLockable({ argument: one });
}

/**
 * The arguments at which the statements may meet a lock after a plain choice.
 * @param unlocked The variables that the step has used on its way to these statements, before any such choice.
 * @param hasChosen True if a plain choice may precede them.
 */
function usedAfterChoice(
  program: CheckedProgram,
  chooser: ProgramStep,
  statements: readonly Step[],
  unlocked: readonly ProgramParameter[],
  hasChosen: boolean,
): readonly ProgramParameter[] {
  const found: ProgramParameter[] = [];
  const passed = [...unlocked];
  let isAfterChoice = hasChosen;
  for (const statement of statements) {
    const used = argumentsOf(program, [statement], chooser.declaration);
    if (isAfterChoice) found.push(...used.filter((argument) => !passed.includes(argument)));
    else passed.push(...wholeVariableOf(program, statement, chooser.declaration));
    const isInChoice = isAfterChoice || isPlainChoice(statement);
    for (const block of blocksOf(statement))
      found.push(...usedAfterChoice(program, chooser, block, passed, isInChoice));
    isAfterChoice ||= stepsWithin([statement]).some(isPlainChoice);
  }
  return found;
}

/** The variable that a statement is sure to use as a whole, if there is one. An element may have a lock of its own. */
function wholeVariableOf(
  program: CheckedProgram,
  statement: Step,
  declaration: number,
): readonly ProgramParameter[] {
  if (statement.kind !== 'read' && statement.kind !== 'write') return [];
  // A procedure may be called with several.
  const targets = program.targetsOf({ symbol: statement.parameter }, declaration);
  const isSure = statement.indices.length === 0 && targets.length === 1;
  return isSure ? targets.filter((argument) => isVariable({ argument })) : [];
}

function argumentsOf(
  program: CheckedProgram,
  statements: readonly Step[],
  declaration: number,
): readonly ProgramParameter[] {
  const accesses = statements.flatMap((statement) => program.accessesOf(statement));
  return [...new Set(accesses.flatMap((access) => program.targetsOf(access, declaration)))];
}
