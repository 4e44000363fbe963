/**
 * Finds the labels at which a program may pass over a branch for ever, because the branch uses a slow resource. Only a fair
 * `either` waits as long as such a branch needs. checker/slow-branches.ts decides whether a property depends on one.
 *
 * Files are slow, and so is a nested archetype. The check cannot see where a host binds one of those, so it goes by who
 * creates the resource.
 */
import { blocksOf, stepsWithin } from '../../../compiler/internals.ts';
import type { Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { accessesOf } from './checked-program.ts';
import type { Access, CheckedProgram } from './checked-program.ts';

export interface SlowAccess {
  /** The step of the model, as an index into `Model.steps`. */
  readonly step: number;
  /** The name of the archetype's parameter. */
  readonly parameter: string;
  /** True for a file, and for any resource that the module of the settings may create. False if nothing is known of the host. */
  readonly isLikely: boolean;
}

export function slowAccessesOf(program: CheckedProgram): readonly SlowAccess[] {
  const { steps, parts, lowered } = program.model;
  const { settings } = lowered;
  const isLikely = ({ model }: ProgramParameter): boolean =>
    model === 'FileSystem' || settings?.modulePlace !== undefined;
  return steps.flatMap(({ process, span, isOfArchetype }, step) => {
    const declaration = parts.population.places[process]?.declaration;
    const section = parts.sections.find((one) => one.section.span === span)?.section;
    if (isOfArchetype !== true || declaration === undefined || section === undefined) return [];
    return (
      accessesOfPlainBranches(section.body, false)
        .flatMap((access) => program.targetsOf(access, declaration))
        // Under settings without a module, the node creates every resource.
        .filter((argument) => settings === undefined || isLikely(argument))
        .map((argument) => ({ step, parameter: argument.parameter.name, isLikely: isLikely(argument) }))
    );
  });
}

/**
 * The accesses that come after a choice, unless they also come after a fair `either`.
 * @param hasChosen True if a choice precedes the statements.
 */
function accessesOfPlainBranches(steps: readonly Step[], hasChosen: boolean): readonly Access[] {
  const accesses: Access[] = [];
  let isAfterChoice = hasChosen;
  for (const step of steps) {
    if (isAfterChoice) accesses.push(...accessesOf(step));
    if (step.kind === 'either' && step.isFair) break;
    for (const body of blocksOf(step))
      accesses.push(...accessesOfPlainBranches(body, isAfterChoice || isChoice(step)));
    isAfterChoice ||= stepsWithin([step]).some(isChoice);
  }
  return accesses;
}

function isChoice({ kind }: Step): boolean {
  return kind === 'either' || kind === 'choose';
}
