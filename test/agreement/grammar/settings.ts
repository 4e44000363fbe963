/** The file of settings of a system. The checker and the planner of `mpcal-ts run` both read it. */
import { defaultMilliseconds } from '../../../runtime/launch/planning/resource-options.ts';
import { kinds } from './kinds.ts';
import { parametersOf } from './spec-text.ts';
import type { Parameter } from './spec-text.ts';
import { usersOf } from './system.ts';
import type { Process, Stress, System, Variable } from './system.ts';

/** The host creates these resources itself, as the `module` of the settings would. */
export function isHandMade({ kind }: Variable): boolean {
  return kind === 'Nested' || kind === 'FileSystem';
}

/** The milliseconds of a timer or an interval. */
export function durationOf({ variant }: Variable): number {
  return variant % 3 > 0 ? 20 + 15 * variant : defaultMilliseconds;
}

/** JSON, which is YAML too. Everything that it leaves out has its default value. */
export function settingsText(system: System, constants?: Readonly<Record<string, number>>): string {
  const archetypes = system.processes.map((process) => [
    `A${process.id}`,
    { durable: process.life !== 'volatile', params: paramsOf(system, process) },
  ]);
  const neighbours = neighboursIn(system).map(({ id }) => `P${id}`);
  return JSON.stringify({
    constants,
    archetypes: Object.fromEntries(archetypes) as object,
    ...(neighbours.length > 0 && { nodes: { home: { processes: neighbours } } }),
  });
}

/** The planner cannot know that a hand-made resource stays on one node, so the settings say it. */
function neighboursIn(system: System): readonly Process[] {
  const sharing = system.variables
    .filter((variable) => isHandMade(variable) && variable.form === 'global')
    .map((variable) => usersOf(system, variable))
    .flatMap((users) => (users.length > 1 || users[0]?.hasTwin === true ? users : []));
  return system.processes.filter((process) => process.isNeighbour === true || sharing.includes(process));
}

function paramsOf(system: System, process: Process): object {
  const entries = parametersOf(system, process).map((one) => [one.name, optionsOf(system, one)]);
  return Object.fromEntries(entries) as object;
}

function optionsOf(system: System, { name, macro, variable }: Parameter): object | undefined {
  const { hasTinyBuffers, isStressed, stress } = system;
  const { kind, variant } = variable;
  // The options of a task stand beside its function, in the module.
  if (isHandMade(variable) || kind === 'Task' || name !== variable.name) return undefined;
  const hasDuration = ['Timer', 'ElectionTimer', 'IntervalChannel'].includes(macro);
  if (hasDuration && variant % 3 > 0) return { milliseconds: durationOf(variable) };
  if (isStressed === true && kinds[kind].stressedOptions !== undefined)
    return kinds[kind].stressedOptions(variant, stress as Stress);
  return hasTinyBuffers === true ? kinds[kind].tinyBuffer?.(variant) : undefined;
}
