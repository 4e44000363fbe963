/**
 * Finds the labels at which a program may pass over a branch for ever, because the branch uses a slow resource. Only a fair
 * `either` waits as long as such a branch needs. checker/idle-steps.ts decides whether a property depends on one.
 *
 * Files are slow, and so is a nested archetype. The check cannot see where a host binds one of those, so it goes by who
 * creates the resource.
 */
import { blocksOf, branchesOf, stepsWithin } from '../../../compiler/internals.ts';
import type { LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import { callersOf, hasBranch } from '../../model/branches.ts';
import type { Branches } from '../../model/branches.ts';
import { isFairEither } from '../../model/machine/alternatives.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isInput } from './checked-program.ts';
import type { Access, CheckedProgram } from './checked-program.ts';

/** Like the queues of inputs, these are hardly ever replaced by a nested archetype. */
const seldomNested: readonly ProgramParameter['model'][] = [
  'OutputChannel',
  'Clock',
  'Timer',
  'ElectionTimer',
];

export interface SlowAccess {
  /** The step of the model, as an index into `Model.steps`. */
  readonly step: number;
  /** The name of the archetype's parameter. */
  readonly parameter: string;
  /** True for a file, and for a resource that the module of the settings may create, unless it is a queue or tells the time. */
  readonly isLikely: boolean;
  /** True if a run of the step that has taken these branches may have made the access. */
  isAlong(branches: Branches): boolean;
}

/** A step of the model that a program runs. */
export interface ProgramStep {
  /** An index into `Model.steps`. */
  readonly step: number;
  readonly process: number;
  readonly declaration: number;
  /** The archetype or procedure that has its section. */
  readonly body: LoweredArchetype;
  readonly section: Section;
}

export function programStepsOf({ model: { steps, parts } }: CheckedProgram): readonly ProgramStep[] {
  return steps.flatMap(({ process, span, isOfArchetype }, step) => {
    const declaration = parts.population.places[process]?.declaration;
    const { body, section } = parts.sections.find((one) => one.section.span === span) ?? {};
    if (isOfArchetype !== true || declaration === undefined || body === undefined || section === undefined)
      return [];
    return [{ step, process, declaration, body, section }];
  });
}

export function isLikelySlow(program: CheckedProgram, argument: ProgramParameter): boolean {
  const mayBeNested = hasModule(program) && !isInput(argument) && !seldomNested.includes(argument.model);
  return argument.model === 'FileSystem' || mayBeNested;
}

/** Under settings without a module, the node creates every resource. Otherwise the host may bind anything. */
export function mayBeSlow(program: CheckedProgram, argument: ProgramParameter): boolean {
  return !program.hasSettings || hasModule(program) || isLikelySlow(program, argument);
}

function hasModule({ model }: CheckedProgram): boolean {
  return model.lowered.settings?.modulePlace !== undefined;
}

export function slowAccessesOf(program: CheckedProgram): readonly SlowAccess[] {
  return programStepsOf(program).flatMap(({ step, declaration, body, section }) =>
    accessesOfPlainBranches(program, section, section.body, 0, false).flatMap((access) => {
      // The branches of a procedure have one set of numbers for each of its callers.
      const numbers = Array.from(
        { length: Math.max(1, callersOf(body, program.model.parts.layout).size) },
        (_, caller) => access.branch + caller * (branchesOf(section).all.length + 1),
      );
      const isAlong = (branches: Branches): boolean =>
        numbers.some((number) => hasBranch(BigInt(branches), number));
      return program
        .targetsOf(access, declaration)
        .filter((argument) => mayBeSlow(program, argument))
        .map((argument) => ({
          step,
          parameter: argument.parameter.name,
          isLikely: isLikelySlow(program, argument),
          isAlong,
        }));
    }),
  );
}

/**
 * The accesses that come after a choice, unless they also come after a fair `either`. Each has the number of its branch.
 * @param steps Those of a branch of the section. The number 0 stands for the whole section.
 * @param hasChosen True if a choice precedes them.
 */
function accessesOfPlainBranches(
  program: CheckedProgram,
  section: Section,
  steps: readonly Step[],
  branch: number,
  hasChosen: boolean,
): readonly (Access & { readonly branch: number })[] {
  const accesses: (Access & { readonly branch: number })[] = [];
  let isAfterChoice = hasChosen;
  for (const step of steps) {
    if (isAfterChoice) accesses.push(...program.accessesOf(step).map((access) => ({ ...access, branch })));
    if (isFairEither(step)) break;
    const first = branchesOf(section).first.get(step);
    for (const [position, block] of blocksOf(step).entries()) {
      const inner = first === undefined ? branch : first + position;
      accesses.push(
        ...accessesOfPlainBranches(program, section, block, inner, isAfterChoice || isChoice(step)),
      );
    }
    isAfterChoice ||= stepsWithin([step]).some(isChoice);
  }
  return accesses;
}

function isChoice({ kind }: Step): boolean {
  return kind === 'either' || kind === 'choose';
}
