/**
 * A search has the model's constants. If those are integers where the program has names, `self + 1` passes the check and
 * fails in the program. So a rehearsal compares each value of the settings with the model's.
 */
import type { ComparedValue } from '../../checker/config/index.ts';
import { comparedPartsOf } from '../../runtime/launch/planning/compared-parts.ts';
import type { ComparedPart } from '../../runtime/launch/planning/compared-parts.ts';
import { valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { givenParametersOf } from '../../runtime/launch/planning/given-parameters.ts';
import { absentFieldsIn, kindDifference } from '../../runtime/launch/planning/kinds.ts';
import { isDurationText } from '../../runtime/launch/planning/resource-options.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import { isModelValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../runtime/tla/leaves.ts';
import { asChecked } from '../../runtime/tla/stand-ins.ts';

/** A constant or a value parameter that the settings give. */
export interface GivenValue {
  readonly name: string;
  readonly place: string;
  readonly real: Value;
  /** Undefined if only the search can compute it. */
  readonly model: Value | undefined;
}

/** Call it while the stand-ins of the program are set. */
export function comparedValuesOf(
  values: readonly GivenValue[],
  { constants }: Deployment,
): readonly ComparedValue[] {
  const markers = new Set(Object.values(valuesAmong(constants)).flatMap(modelValueNamesIn));
  return values.map((given) => {
    const { name, place, real, model } = given;
    const parts = model === undefined ? [] : comparedPartsOf(real, model);
    const known = new Set(model === undefined ? [] : stringsIn(model));
    return {
      name,
      place,
      kindProblem: kindProblemOf(given, parts, markers),
      absentFields: absentFieldsIn(parts),
      newStrings: [...new Set(stringsIn(real))].filter((text) => !known.has(text)),
      hasNewIds: parts.some(isNewId),
    };
  });
}

/** @param checked The constants of the model. */
export function givenValuesOf(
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

function kindProblemOf(
  { name, place, real, model }: GivenValue,
  parts: readonly ComparedPart[],
  markers: ReadonlySet<string>,
): string | undefined {
  if (model === undefined)
    return `Assumed: ${name} (${place}) has the kind that it has in the model. Its value there could not be computed outside the search, so accept this if the kinds are the same`;
  const difference = kindDifference(name, parts, markers);
  if (difference === undefined) return undefined;
  const remedy = stringsIn(real).some(isDurationText)
    ? 'Only the options of resources take durations, so write a number of milliseconds'
    : 'Check with a small value of the real kind, or correct the setting, for example with !tla';
  return `Assumed: no step fails on the kind of a value, but ${difference} (${place}). ${remedy}`;
}

/** A string that takes the place of a model value, and is no stand-in, since the configuration lacks its name. */
function isNewId({ part, examples }: ComparedPart): boolean {
  return typeof part === 'string' && !isModelValue(asChecked(part)) && examples.samples.some(isModelValue);
}
