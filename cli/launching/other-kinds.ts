/**
 * A search has the model's constants. If those are integers where the program has names, `ids[self] + 1` passes the check and
 * fails in the program. So a rehearsal lists the values of the settings whose kinds the search has not had.
 */
import type { KindComparison } from '../../checker/config/index.ts';
import { valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { givenParametersOf } from '../../runtime/launch/planning/given-parameters.ts';
import { absentFieldsIn, kindDifference } from '../../runtime/launch/planning/kinds.ts';
import { isDurationText } from '../../runtime/launch/planning/resource-options.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../runtime/tla/leaves.ts';
import { asChecked } from '../../runtime/tla/stand-ins.ts';

/** A constant or a value parameter that the settings give. */
interface GivenValue {
  readonly name: string;
  readonly place: string;
  readonly real: Value;
  /** Undefined if only the search can compute it. */
  readonly model: Value | undefined;
}

/** @param checked The constants of the model. */
export function compareKinds(
  deployment: Deployment,
  settings: Settings,
  checked: Readonly<Record<string, Value>>,
): KindComparison {
  const given = givenValuesOf(deployment, settings, checked);
  const markers = new Set(Object.values(valuesAmong(deployment.constants)).flatMap(modelValueNamesIn));
  return {
    differences: [...new Set(given.flatMap((value) => differencesIn(value, markers)))],
    absentFields: given.flatMap(({ name, place, real, model }) =>
      (model === undefined ? [] : absentFieldsIn(real, model)).map((field) => ({ name, place, field })),
    ),
  };
}

function givenValuesOf(
  { constants, nodes }: Deployment,
  settings: Settings,
  checked: Readonly<Record<string, Value>>,
): readonly GivenValue[] {
  const values = valuesAmong(constants);
  const ofConstants = settings
    .entries('constants')
    .map(([name, { place }]) => ({ name, place, real: values[name] as Value, model: checked[name] }));
  const ofParameters = nodes
    .flatMap(({ processes }) => processes)
    .flatMap((process) => givenParametersOf(process, settings))
    .map(({ title, setting: { place }, value, argument }) => ({
      name: title,
      place,
      real: value,
      model: argument === undefined ? undefined : asChecked(argument),
    }));
  return [...ofConstants, ...ofParameters];
}

function differencesIn(
  { name, place, real, model }: GivenValue,
  markers: ReadonlySet<string>,
): readonly string[] {
  if (model === undefined)
    return [
      `Assumed: ${name} (${place}) has the kind that it has in the model. Its value there could not be computed outside the search, so accept this if the kinds are the same`,
    ];
  const difference = kindDifference(name, real, model, markers);
  if (difference === undefined) return [];
  const remedy = stringsIn(real).some(isDurationText)
    ? 'Only the options of resources take durations, so write a number of milliseconds'
    : 'Check with a small value of the real kind, or correct the setting, for example with !tla';
  return [`Assumed: no step fails on the kind of a value, but ${difference} (${place}). ${remedy}`];
}
