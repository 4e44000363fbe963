/**
 * A search has the model's constants. If those are integers where the program has names, `ids[self] + 1` passes the check and
 * fails in the program. So a rehearsal lists the values of the settings whose kinds the search has not had.
 */
import { valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { givenParametersOf } from '../../runtime/launch/planning/given-parameters.ts';
import { kindDifference } from '../../runtime/launch/planning/kinds.ts';
import { isDurationText } from '../../runtime/launch/planning/resource-options.ts';
import type { Setting, Settings } from '../../runtime/launch/planning/settings.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { stringsIn } from '../../runtime/tla/leaves.ts';
import { asChecked } from '../../runtime/tla/stand-ins.ts';

/** @param checked The constants of the model. */
export function otherKindsIn(
  { constants, nodes }: Deployment,
  settings: Settings,
  checked: Readonly<Record<string, Value>>,
): readonly string[] {
  const real = valuesAmong(constants);
  const ofConstants = settings
    .entries('constants')
    .flatMap(([name, setting]) => textsOn(name, setting, real[name] as Value, checked[name]));
  const ofParameters = nodes
    .flatMap(({ processes }) => processes)
    .flatMap((process) => givenParametersOf(process, settings))
    .flatMap(({ title, setting, value, argument }) =>
      textsOn(title, setting, value, argument === undefined ? undefined : asChecked(argument)),
    );
  return [...new Set([...ofConstants, ...ofParameters])];
}

/** @param model Undefined if only the search can compute it. */
function textsOn(name: string, { place }: Setting, real: Value, model: Value | undefined): readonly string[] {
  if (model === undefined)
    return [
      `Assumed: ${name} (${place}) has the kind that it has in the model, which a program cannot compute. Use a constant there, or accept this if the kinds are the same`,
    ];
  const difference = kindDifference(name, real, model);
  if (difference === undefined) return [];
  const remedy = stringsIn(real).some(isDurationText)
    ? 'Only the options of resources take durations, so write a number of milliseconds'
    : 'Check with a small value of the real kind, or correct the setting';
  return [`Assumed: no step fails on the kind of a value, but ${difference} (${place}). ${remedy}`];
}
