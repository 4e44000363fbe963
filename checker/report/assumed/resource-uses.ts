/** The accesses of each process to its resources, as the rules on nested archetypes see them. */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { asEvaluationError, elements, TlaEvaluationError, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { constantEvaluator } from '../../model/machine/placement.ts';
import { isNestedChannel } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { inSilence } from '../outside-search.ts';
import type { CheckedProgram } from './checked-program.ts';

/** These have no state that a step could lock. */
const neverLocked: readonly unknown[] = ['Clock', 'FailureDetector', 'Dummy', 'Placeholder'];
const variables: readonly unknown[] = ['SharedVariable', 'Immutable', 'Persistent'];

/** One access to a `ref` argument, in a section. */
export interface Use {
  readonly argument: ProgramParameter;
  readonly isWrite: boolean;
  readonly step: Step;
  readonly section: Section;
  /** Such as `AClerk.sell`. */
  readonly label: string;
  /** The expression for the set of its first indices. Undefined if it may be any. */
  readonly keys: number | undefined;
}

export function usesOf(program: CheckedProgram, declaration: number): readonly Use[] {
  const own = program.parameters.filter((one) => one.declaration === declaration);
  const planned = program.model.placement?.uses[declaration] ?? [];
  return program.bodiesOf(declaration).flatMap(({ name, sections }) =>
    sections.flatMap((section) =>
      planned.flatMap(({ step, parameter, isWrite, keys }): Use[] => {
        const argument = own.find((one) => one.parameter === parameter);
        if (argument === undefined || step === undefined || !stepsWithin(section.body).includes(step))
          return [];
        return [{ argument, isWrite, step, section, label: `${name}.${section.label}`, keys }];
      }),
    ),
  );
}

export function isRequest({ argument, isWrite }: Use): boolean {
  return isNestedChannel(argument) && !isWrite;
}

export function isVariable({ argument }: Use): boolean {
  return variables.includes(argument.model);
}

/** A read of a variable changes nothing, unlike that of a channel. */
export function isMereRead(use: Use): boolean {
  return !use.isWrite && isVariable(use);
}

export function isLockable({ argument }: Use): boolean {
  return !isNestedChannel(argument) && !neverLocked.includes(argument.model);
}

/**
 * True if a host could bind the parameter to a nested resource, which may implement any macro. A claim of the settings says
 * that the resource is a built-in one.
 */
export function mayBeNested({ argument }: Use): boolean {
  return !isNestedChannel(argument) && argument.mapping.claim === undefined;
}

/** True if accesses of two processes may reach one resource. */
export function isSameResource(program: CheckedProgram, one: Use, other: Use): boolean {
  const { variable, mapping, model } = one.argument;
  if (mapping.variable === undefined || variable !== other.argument.variable) return false;
  // A variable is one resource with one lock, unless each process has only its own element.
  if (isVariable(one) || model === 'Replicated') return mapping.isOwnElement !== true;
  const keys = keysOf(program, one);
  const otherKeys = keysOf(program, other);
  return keys === undefined || otherKeys === undefined || keys.some((key) => otherKeys.includes(key));
}

/** Such as `AUser.stock or AUser.meter`. */
export function parametersText(uses: readonly Use[]): string {
  return [...new Set(uses.map(({ argument }) => argument.name))].join(' or ');
}

/** The first indices that any process may use for an access, as text. Undefined if they are unknown. */
function keysOf(program: CheckedProgram, { argument, keys }: Use): readonly string[] | undefined {
  if (keys === undefined) return undefined;
  const { model } = program;
  const keysFor = (): readonly Value[] => {
    const evaluate = constantEvaluator(model.spec.newMachine(model.parts), model.parts.program);
    return program
      .processesOf(argument.declaration)
      .flatMap((process) => elements(evaluate(keys, model.processes[process]?.self)));
  };
  try {
    return inSilence(model, keysFor).map((key) => toTlaString(key));
  } catch (error) {
    // Some process never reaches the access, or else the search would have reported the error.
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
