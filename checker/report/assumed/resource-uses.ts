/** The accesses of each process to its resources, as the rules on nested archetypes see them. */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Span, Step } from '../../../compiler/internals.ts';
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

/** One access to a `ref` argument. */
export interface Use {
  readonly argument: ProgramParameter;
  readonly isWrite: boolean;
  /** Undefined for the initial value of an archetype's local. A program computes all of these in one step. */
  readonly statement: { readonly step: Step; readonly section: Section } | undefined;
  /** Its step, such as `AClerk.sell`. */
  readonly label: string;
  readonly span: Span;
  /** The expression for the set of its first indices. Undefined if it may be any. */
  readonly keys: number | undefined;
}

export function usesOf(program: CheckedProgram, declaration: number): readonly Use[] {
  const own = program.parameters.filter((one) => one.declaration === declaration);
  const bodies = program.bodiesOf(declaration);
  return (program.model.placement?.uses[declaration] ?? []).flatMap(
    ({ step, parameter, isWrite, keys }): Use[] => {
      const argument = own.find((one) => one.parameter === parameter);
      if (argument === undefined) return [];
      const access = { argument, isWrite, keys };
      if (step === undefined) {
        const { archetype, span } = argument.instance;
        return [{ ...access, statement: undefined, label: `${archetype}'s start`, span }];
      }
      return bodies.flatMap(({ name, sections }) =>
        sections
          .filter(({ body }) => stepsWithin(body).includes(step))
          .map((section) => ({
            ...access,
            statement: { step, section },
            label: `${name}.${section.label}`,
            span: step.span,
          })),
      );
    },
  );
}

export function isRequest({ argument, isWrite }: Use): boolean {
  return isNestedChannel(argument) && !isWrite;
}

export function isVariable({ argument }: Pick<Use, 'argument'>): boolean {
  return variables.includes(argument.model);
}

/** A read of a variable changes nothing, unlike that of a channel. */
export function isMereRead(use: Use): boolean {
  return !use.isWrite && isVariable(use);
}

export function isLockable({ argument }: Pick<Use, 'argument'>): boolean {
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
  const { variable, mapping } = one.argument;
  if (mapping.variable === undefined || variable !== other.argument.variable) return false;
  if (hasOneLock(one) || hasOneLock(other)) return mapping.isOwnElement !== true;
  const keys = keysOf(program, one);
  const otherKeys = keysOf(program, other);
  return keys === undefined || otherKeys === undefined || keys.some((key) => otherKeys.includes(key));
}

/** A variable has one lock for all its elements, and so may the resource behind a user's macro. */
function hasOneLock(use: Use): boolean {
  const { model } = use.argument;
  return isVariable(use) || model === 'Replicated' || model === undefined;
}

/** Such as `AUser.stock or AUser.meter`. */
export function parametersText(uses: readonly Use[], conjunction: 'and' | 'or'): string {
  return [...new Set(uses.map(({ argument }) => argument.name))].join(` ${conjunction} `);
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
