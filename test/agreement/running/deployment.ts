/** Places and binds a system with the planner of `mpcal-ts run`. */
import { archetypesIn, planDeployment } from '../../../runtime/launch/planning/deployment.ts';
import type { Deployment } from '../../../runtime/launch/planning/deployment.ts';
import { Settings } from '../../../runtime/launch/planning/settings.ts';
import type { Layer } from '../../../runtime/launch/planning/settings.ts';
import { unseenModuleOf } from '../../../runtime/launch/planning/unseen-module.ts';
import { Refusal } from '../../../runtime/launch/refusal.ts';
import { rehearse } from '../../../runtime/launch/running/rehearsal.ts';
import { toValue } from '../../../runtime/tla/index.ts';
import { epochMilliseconds } from '../../../simulation/clocks.ts';
import { kinds } from '../grammar/kinds.ts';
import { isHandMade, settingsText } from '../grammar/settings.ts';
import { parametersOf } from '../grammar/spec-text.ts';
import { idsOf } from '../grammar/system.ts';
import type { Stress, System } from '../grammar/system.ts';
import type { Outside } from './outside.ts';
import type { Program } from './program.ts';

/** One tick of the model's clock. */
export const unitMilliseconds = 100;
/** The pause of `Retry`, which is 0 in the model. */
export const pauseMilliseconds = 30;

/** Throws a Refusal. */
export function deploymentOf(system: System, program: Program, rounds: number, outside: Outside): Deployment {
  return planWith({ data: moduleOf(system, outside), placeOf: () => 'the module' }, system, program, rounds);
}

/** The message with which `check --settings` would doubt the start. Undefined if there is none. */
export async function rehearsalOf(system: System, program: Program): Promise<string | undefined> {
  const [archetype] = archetypesIn(program, 'Spec.tla');
  try {
    await rehearse(planWith(unseenModuleOf(archetype, []), system, program, system.rounds));
    return undefined;
  } catch (error) {
    if (error instanceof Refusal) return error.message;
    throw error;
  }
}

function planWith(module: Layer, system: System, program: Program, rounds: number): Deployment {
  const settings = new Settings([
    module,
    { data: JSON.parse(settingsText(system)), placeOf: () => 'the settings', folder: '' },
  ]);
  const twins = system.processes.filter(({ hasTwin }) => hasTwin).flatMap(idsOf);
  return planDeployment(archetypesIn(program, 'Spec.tla'), settings, {
    Twins: toValue(new Set(twins)),
    Rounds: rounds,
    Origin: epochMilliseconds,
    Unit: unitMilliseconds,
    Pause: pauseMilliseconds,
    Slack: 0,
    Overtime: 0,
  });
}

/** The functions that a user's module would export. */
function moduleOf(system: System, outside: Outside): object {
  // Processes that share a task must pass the same function.
  const works = new Map(
    system.variables.map((one) => [one.name, (input: number) => outside.work(one, input)]),
  );
  const archetypes = system.processes.map((process) => {
    const params = parametersOf(system, process).flatMap(({ name, variable }): [string, unknown][] => {
      if (isHandMade(variable)) return [[name, outside.makerOf(variable)]];
      if (variable.kind !== 'Task') return [];
      const options =
        system.isStressed && kinds.Task.stressedOptions?.(variable.variant, system.stress as Stress);
      return [[name, { work: works.get(variable.name), ...options }]];
    });
    return [`A${process.id}`, { params: Object.fromEntries(params) }];
  });
  return { archetypes: Object.fromEntries(archetypes) as object };
}
