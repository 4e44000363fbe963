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
 * The answer may also depend on a *helper*: a process for which the nested archetype waits, such as a worker that empties
 * its queue. A lock that blocks the helper delays the answer just as well.
 */
import { hasBehaviour, stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { asEvaluationError, elements, TlaEvaluationError, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { constantEvaluator } from '../../model/machine/placement.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { inSilence } from '../outside-search.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { stepsAfter, stepsBeside } from './control-flow.ts';

/** These have no state that a step could lock. */
const neverLocked: readonly unknown[] = ['Clock', 'FailureDetector', 'Dummy', 'Placeholder'];
/** A nested archetype may be able to read one of these despite its lock. */
const variables: readonly unknown[] = ['SharedVariable', 'Immutable', 'Persistent'];

/** One access to a `ref` argument, in a section. */
interface Use {
  readonly argument: ProgramParameter;
  readonly isWrite: boolean;
  readonly step: Step;
  readonly section: Section;
  /** Such as `AClerk.sell`. */
  readonly label: string;
  /** The expression for the set of its first indices. Undefined if it may be any. */
  readonly keys: number | undefined;
}

/** An access that a lock may block, and that an answer may need. */
interface Need extends Use {
  /** The name of the nested archetype that has to answer. */
  readonly nested: string;
  /** The locks that do not block it: none, that of a step which only reads too, or any. */
  readonly passes: 'none' | 'readers' | 'all';
}

export function lockedResourceNotes(program: CheckedProgram): readonly Note[] {
  if (!program.builtInMacros.includes('Nested')) return [];
  const uses = program.model.spec.layout.declarations.map((_, declaration) => usesOf(program, declaration));
  const channels = program.parameters.filter(isChannel);
  const texts = new Set<string>();
  for (const channel of channels) {
    // The processes that serve one nested resource are not among its users.
    const servers = channels
      .filter(({ variable }) => variable === channel.variable)
      .map(({ declaration }) => declaration);
    const inner = uses[channel.declaration] ?? [];
    const nested = channel.instance.archetype;
    const own = inner.map((use): Need => ({ ...use, nested, passes: passesOf(program, use, inner) }));
    for (const [declaration, outer] of uses.entries()) {
      if (servers.includes(declaration)) continue;
      // Another process of the user's declaration can be a helper too.
      const isAlone = program.processesOf(declaration).length === 1;
      const others = uses.filter((some) => some !== inner && (some !== outer || !isAlone));
      const ofHelpers = helpersOf(program, inner, others).map((use): Need => ({
        ...use,
        nested,
        passes: 'none',
      }));
      for (const text of conflictsBetween(program, outer, inner, [...own, ...ofHelpers])) texts.add(text);
    }
  }
  return [...texts].map((text) => note('no-answer', text));
}

/**
 * A read passes the lock of a written variable only if it answers the request of that very step. If the spec has several
 * nested processes, the step may be waiting for another one.
 */
function passesOf(program: CheckedProgram, use: Use, inner: readonly Use[]): Need['passes'] {
  if (!isMereRead(use)) return 'none';
  return hasOneNestedProcess(program) && followsRequest(use, inner) ? 'all' : 'readers';
}

/**
 * The accesses of the processes for which a nested archetype may wait, directly or through each other.
 * @param others The accesses of each declaration that could be such a helper.
 */
function helpersOf(
  program: CheckedProgram,
  inner: readonly Use[],
  others: readonly (readonly Use[])[],
): readonly Use[] {
  const helpers = new Set<readonly Use[]>();
  const waits = inner.filter((use) => mayWait(use, inner));
  // The loop also visits the waits that it appends.
  for (const wait of waits) {
    const endsWait = (use: Use): boolean => !isMereRead(use) && isSameResource(program, use, wait);
    for (const helper of others.filter((some) => !helpers.has(some) && some.some(endsWait))) {
      helpers.add(helper);
      waits.push(...helper.filter((use) => mayWait(use, helper)));
    }
  }
  return [...helpers].flat();
}

/**
 * True if the access may make its process wait for another. A variable that is read with the request does not, unless
 * that step has a guard. A read at another label may be part of a loop that polls.
 */
function mayWait(use: Use, uses: readonly Use[]): boolean {
  if (!isLockable(use.argument)) return false;
  if (!variables.includes(use.argument.model)) return true;
  const hasGuard = stepsWithin(use.section.body).some(({ kind }) => kind === 'await' || kind === 'choose');
  return !use.isWrite && (hasGuard || !followsRequest(use, uses));
}

function usesOf(program: CheckedProgram, declaration: number): readonly Use[] {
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

/**
 * One text for each label and resource.
 * @param outer The accesses of a process that may use the nested resource.
 * @param inner Those of a nested archetype.
 * @param needs Those of the nested archetype and of its helpers.
 */
function conflictsBetween(
  program: CheckedProgram,
  outer: readonly Use[],
  inner: readonly Use[],
  needs: readonly Need[],
): readonly string[] {
  const passes = (lock: Use, need: Need): boolean =>
    need.passes === 'all' || (need.passes === 'readers' && isMereRead(lock));
  const texts = new Map<string, string>();
  for (const lock of outer.filter((use) => isLockable(use.argument))) {
    const need = needs.find(
      (use) => isLockable(use.argument) && !passes(lock, use) && isSameResource(program, lock, use),
    );
    if (need === undefined) continue;
    // A resource that the nested archetype uses is not the one that it implements.
    const further = usesBeside(lock, outer)
      .filter((use) => use.argument !== lock.argument && mayBeNested(use.argument))
      .filter((use) => !inner.some((one) => isSameResource(program, use, one)));
    const key = `${lock.label} ${lock.argument.name}`;
    if (further.length > 0 && !texts.has(key)) texts.set(key, textOf(program, lock, need, further));
  }
  return [...texts.values()];
}

function textOf(program: CheckedProgram, lock: Use, need: Need, further: readonly Use[]): string {
  const candidates = [...new Set(further.map(({ argument }) => argument.name))].join(' or ');
  const { name } = lock.argument.variable;
  const { nested } = need;
  const isOfHelper = need.argument.instance.archetype !== nested;
  const consequence = isOfHelper ? `${nested} may wait for that` : 'may need that to answer';
  const mayPass = !isOfHelper && hasOneNestedProcess(program) && variables.includes(need.argument.model);
  const access = ({ isWrite, step }: Use, object: string): string =>
    `${isWrite ? 'writes' : 'reads'} ${object} (${placeTextOf(step.span)})`;
  const alternative = mayPass
    ? `, or let ${nested} only read it, after the request and in the same step`
    : '';
  return (
    `${lock.label} may wait for ever if ${candidates} is bound to the nested archetype ${nested}. ` +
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
  const declarations = program.parameters.filter(isChannel).map(({ declaration }) => declaration);
  return new Set(declarations.flatMap((declaration) => program.processesOf(declaration))).size === 1;
}

function isChannel({ mapping }: ProgramParameter): boolean {
  return mapping.macro === 'Nested' && mapping.isOwnMacro !== true;
}

/** Only the step that has read COMMIT_REQ passes the lock of a written variable, so the order of the two reads matters. */
function followsRequest({ section, step }: Use, uses: readonly Use[]): boolean {
  return uses
    .filter((one) => one.section === section && isChannel(one.argument) && !one.isWrite)
    .some((request) => stepsWithin([request.step, ...stepsAfter(section.body, request.step)]).includes(step));
}

function isMereRead({ argument, isWrite }: Use): boolean {
  return !isWrite && variables.includes(argument.model);
}

function isLockable(argument: ProgramParameter): boolean {
  return !isChannel(argument) && !neverLocked.includes(argument.model);
}

/** A claim of the settings says that the resource is a built-in one. */
function mayBeNested({ mapping, model }: ProgramParameter): boolean {
  return mapping.claim === undefined && (mapping.isOwnMacro === true || hasBehaviour(model, 'holdsValue'));
}

/** True if two accesses of different declarations may reach one resource. */
function isSameResource(program: CheckedProgram, outer: Use, inner: Use): boolean {
  const { variable, mapping, model } = outer.argument;
  if (mapping.variable === undefined || variable !== inner.argument.variable) return false;
  // A user's macro on the variable of a nested archetype says what that archetype promises. It stands for the nested resource.
  if (mapping.isOwnMacro === true && variables.includes(inner.argument.model)) return false;
  // A variable is one resource with one lock, unless each process has only its own element.
  if (variables.includes(model) || model === 'Replicated') return mapping.isOwnElement !== true;
  const outerKeys = keysOf(program, outer);
  const innerKeys = keysOf(program, inner);
  return (
    outerKeys === undefined || innerKeys === undefined || outerKeys.some((key) => innerKeys.includes(key))
  );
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
