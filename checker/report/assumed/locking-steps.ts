/** Finds the locks that the steps of a process need, and the loops that hold locks during slow commits. */
import { coreNodes, hasBehaviour, isSelf, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { isInput, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { alwaysLeaves, blocksOf, ControlFlow, stepsAfter, stepsBeside } from './control-flow.ts';

/** The ways through a label that have a certain access. Locks and files are named by their global variables. */
export interface LockingStep {
  /** Such as `AWorker.add (count.tla:4:5)`. */
  readonly name: string;
  /** The locks that some of those ways take. */
  readonly locks: readonly string[];
  /** The locks that all of them take. */
  readonly sureLocks: readonly string[];
  /** One entry for each access to a file. Each file has a lock of its own. */
  readonly files: readonly string[];
  /** One entry for each access to a map among the `locks`, if a host could bind each element by itself. */
  readonly maps: readonly string[];
  /**
   * Set if it commits slowly in a loop. A busy loop has no sign of a pause, or of an end by its own progress. With `by-host`,
   * it is slow only if the host's resource is.
   */
  readonly slowLoop: 'busy' | 'may-rest' | 'by-host' | undefined;
  /** All calls of a procedure are taken together, so such a step may have fewer locks. */
  readonly isInProcedure: boolean;
}

/**
 * Of the steps that differ only in their names, it returns the first.
 * @param ofHost Arguments whose unknown resources should count as slow, and as locks.
 */
export function lockingStepsOf(
  program: CheckedProgram,
  declaration: number,
  ofHost: readonly ProgramParameter[],
): readonly LockingStep[] {
  const locksOfHost = new Set(ofHost.filter((one) => !isMailboxLike(program, one)));
  const isLock = (one: ProgramParameter): boolean => locksOfHost.has(one) || isLockedAsWhole(one);
  const targets = new Map<Step, readonly ProgramParameter[]>();
  const targetsOf = (step: Step): readonly ProgramParameter[] => {
    const known = targets.get(step) ?? [
      ...program.readBy([step], declaration),
      ...program.writtenBy([step], declaration),
    ];
    targets.set(step, known);
    return known;
  };
  const isOfHost = (access: Step): boolean => targetsOf(access).some((one) => ofHost.includes(one));
  const slowLoopOf = slowLoopsOf(program, declaration, isOfHost);
  const globalsOf = (
    steps: readonly Step[],
    isWanted: (one: ProgramParameter) => boolean,
  ): readonly string[] =>
    steps
      .flatMap(targetsOf)
      .filter(isWanted)
      .flatMap(({ mapping }) => mapping.variable ?? []);
  const locksOf = (steps: readonly Step[]): readonly string[] =>
    [...new Set(globalsOf(steps, isLock))].sort();

  const distinct = new Map<string, LockingStep>();
  for (const body of program.bodiesOf(declaration))
    for (const section of body.sections)
      for (const access of stepsWithin(section.body).filter(isAccess)) {
        const around = stepsAround(section, access);
        const facts = {
          locks: locksOf(around),
          sureLocks: locksOf(stepsAlwaysWith(section.body, access).filter((step) => around.includes(step))),
          files: globalsOf(around, ({ model }) => model === 'FileSystem'),
          maps: globalsOf(withOwnElementsOnce(around), (one) => isLock(one) && isIndexed(one)),
          slowLoop: slowLoopOf(section, access),
          isInProcedure: body.kind === 'procedure',
        };
        const key = JSON.stringify(facts);
        const name = `${body.name}.${section.label} (${placeTextOf(section.span)})`;
        if (!distinct.has(key)) distinct.set(key, { name, ...facts });
      }
  return [...distinct.values()];
}

function slowLoopsOf(
  program: CheckedProgram,
  declaration: number,
  isOfHost: (access: Step) => boolean,
): (section: Section, access: Step) => LockingStep['slowLoop'] {
  const bodies = program.bodiesOf(declaration);
  const flow = new ControlFlow(bodies);
  const isSlow = (access: Step): boolean =>
    program.readBy([access], declaration).some(({ model }) => model === 'Replicated') ||
    program
      .writtenBy([access], declaration)
      .some(({ model }) => model === 'Replicated' || model === 'FileSystem');
  // A return may lead to every caller, so two calls in a row look like a loop.
  const mayRest = (steps: readonly Step[]): boolean =>
    stepsWithin(steps).some(({ kind }) => kind === 'await' || kind === 'return') ||
    program
      .readBy(steps, declaration)
      .some((one) => isInput(one) || isTimer(one.model) || one.model === 'Task');
  const restless = new Set(bodies.flatMap(({ sections }) => sections).filter(({ body }) => !mayRest(body)));
  const endings = new Map<Section, boolean>();
  const mayEnd = (section: Section): boolean => {
    if (!endings.has(section)) {
      const loop = flow.loopThrough(section);
      const ends = mayEndByItself(loop, flow);
      for (const member of loop) endings.set(member, ends);
    }
    return endings.get(section) === true;
  };

  return (section, access) => {
    const rest = stepsAfter(section.body, access);
    const mayBeSlow = isSlow(access) || isOfHost(access);
    if (!mayBeSlow || !flow.reachedFrom(rest).includes(section)) return undefined;
    if (!isSlow(access)) return 'by-host';
    const repeatsAtOnce =
      !mayRest(stepsAround(section, access)) &&
      flow.reachedFrom(rest, (one) => restless.has(one)).includes(section);
    return repeatsAtOnce && !mayEnd(section) ? 'busy' : 'may-rest';
  };
}

/** The simple statements that may commit together with the access. Those that follow its `while` do not. */
function stepsAround({ body }: Section, access: Step): readonly Step[] {
  const beside = stepsBeside(body, access);
  const before = beside.slice(0, beside.indexOf(access));
  return [...before, access, ...stepsWithin(stepsAfter(body, access))].filter(
    (step) => blocksOf(step).length === 0,
  );
}

/** The statements that lie in no other branch than the access does. */
function stepsAlwaysWith(steps: readonly Step[], access: Step): readonly Step[] {
  return steps.flatMap((step) => {
    const blocks = blocksOf(step);
    const taken =
      blocks.length === 1 ? blocks[0] : blocks.find((block) => stepsWithin(block).includes(access));
    return [step, ...stepsAlwaysWith(taken ?? [], access)];
  });
}

/** True if the condition of an exit reads a variable that the loop changes, as in `while (done < N)`. */
function mayEndByItself(loop: readonly Section[], flow: ControlFlow): boolean {
  const steps = loop.flatMap(({ body }) => stepsWithin(body));
  const changed = new Set<object>();
  for (const step of steps) {
    if (step.kind === 'set') changed.add(step.target);
    if (step.kind === 'write') changed.add(step.parameter);
  }
  for (const step of steps)
    if (step.kind === 'read' && changed.has(step.parameter)) changed.add(step.temporary);
  const readsChanged = (condition: Core): boolean =>
    coreNodes([condition]).some(
      (node) =>
        (node.kind === 'name' && changed.has(node.symbol)) ||
        (node.kind === 'temporary' && changed.has(node.temporary)) ||
        (node.kind === 'nestedRead' && changed.has(node.parameter)),
    );
  return loop.some(({ body }) =>
    stepsWithin(body).some((step) => {
      if (step.kind !== 'if' || !readsChanged(step.condition)) return false;
      const ways = blocksOf(step).map((block) =>
        alwaysLeaves(block) ? block : [...block, ...stepsAfter(body, step)],
      );
      return ways.some((way) => !flow.after(way).some((next) => loop.includes(next)));
    }),
  );
}

/** `count[self] := count[self] + 1` has two accesses, but needs one lock. */
function withOwnElementsOnce(steps: readonly Step[]): readonly Step[] {
  const seen = new Set<object>();
  return steps.filter((step) => {
    if (step.kind !== 'read' && step.kind !== 'write') return true;
    if (!step.indices.every(isSelf)) return true;
    const isFirst = !seen.has(step.parameter);
    seen.add(step.parameter);
    return isFirst;
  });
}

function isAccess({ kind }: Step): boolean {
  return kind === 'read' || kind === 'write';
}

/** True if the processes of a node have one resource for the variable. Clocks and timers are never locked. */
function isLockedAsWhole({ model, mapping }: ProgramParameter): boolean {
  if (model === 'Replicated' || model === 'Crdt') return true;
  if (model === 'FileSystem') return false;
  return mapping.isShared === true && (hasBehaviour(model, 'holdsValue') || model === 'Channel');
}

/** True if a read may wait for something, and takes it out of an element. Each process has its own end of such a network. */
function isMailboxLike({ model }: CheckedProgram, parameter: ProgramParameter): boolean {
  const macro = model.spec.layout.mappingMacros.find(({ name }) => name === parameter.mapping.macro);
  const kinds = new Set(stepsWithin(macro?.read ?? []).map(({ kind }) => kind));
  return isIndexed(parameter) && kinds.has('setMapped') && (kinds.has('await') || kinds.has('choose'));
}

function isIndexed({ mapping }: ProgramParameter): boolean {
  return (mapping.arity ?? 0) > 0;
}
