/**
 * A program takes what the settings omit from a configuration. That can give it values which no check has had together:
 *
 * - The check has `--const` or `--config`. `run` starts without that flag too, with other values.
 * - The settings give five voters for the model's three, and the program keeps the model's `Quorum = 2`.
 */
import { abbreviate } from '../../runtime/tla/errors.ts';
import { isModelValue, isSet, sameValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { entriesOf, modelValueNamesIn, stringsIn } from '../../runtime/tla/leaves.ts';
import { isListable } from '../../runtime/tla/value.ts';
import type { ProgramName } from './configured-spec.ts';
import type { RunConstants } from './run-constants.ts';

/** By name, the rest of each statement, such as `= 3` or `<- Three`. */
export type Statements = ReadonlyMap<string, string>;

export interface CheckFlags {
  /** The configuration of the check, unless `run` finds the same without a flag. */
  readonly otherConfig: string | undefined;
  readonly ofConfig: Statements;
  readonly ofConstFlags: Statements;
  /** Those of the configuration that `run` finds by itself. */
  readonly withoutFlags: Statements;
  readonly modelValuesWithoutFlags: readonly string[];
}

export interface ConstantsOfBoth {
  /** The name of the settings. */
  readonly file: string;
  readonly flags: CheckFlags;
  readonly names: readonly ProgramName[];
  readonly program: RunConstants;
  readonly model: Readonly<Record<string, Value>>;
}

/** A sentence for each such departure, with its remedy. */
export function uncheckedConstants(constants: ConstantsOfBoth): readonly string[] {
  const omitted = constants.names.filter(({ name }) => !constants.program.ofSettings.includes(name));
  return [
    ...omitted.flatMap((one) => hiddenValue(one, constants) ?? []),
    ...lostStandIns(omitted, constants),
    ...keptValues(omitted, constants),
  ];
}

function hiddenValue(
  { name, isConstant }: ProgramName,
  { file, flags }: ConstantsOfBoth,
): string | undefined {
  const checked = flags.ofConstFlags.get(name) ?? flags.ofConfig.get(name);
  const usual = flags.withoutFlags.get(name);
  // Without any value, `run` refuses to start.
  if (checked === usual || (isConstant && usual === undefined)) return undefined;
  const flag = flags.ofConstFlags.has(name) ? '--const' : '--config';
  const source = usual === undefined ? 'its definition' : `${name} ${usual}`;
  const remedy = isConstant ? 'Give' : `Make ${name} a constant, and give`;
  return `The check has ${name} from ${flag}. Without that flag, run takes ${source}, which the check has not tried. ${remedy} its real value in ${file}, unless run gets the flag too.`;
}

/** Strings may be compared with anything only if the configuration has model values for ids. */
function lostStandIns(
  omitted: readonly ProgramName[],
  { flags, program }: ConstantsOfBoth,
): readonly string[] {
  const { otherConfig, withoutFlags, ofConstFlags, modelValuesWithoutFlags } = flags;
  const { names } = program.standIns;
  const needsConfig = omitted.some(
    ({ name, isConstant }) => isConstant && !withoutFlags.has(name) && !ofConstFlags.has(name),
  );
  const keepsStandIns = names.some((name) => modelValuesWithoutFlags.includes(name));
  if (otherConfig === undefined || names.length === 0 || needsConfig || keepsStandIns) return [];
  return [
    `The strings of the program act like the model values of ${otherConfig} only if run gets that --config too. Without it, comparing one with an integer fails. Check with strings, unless run gets the flag.`,
  ];
}

/** A marker or a tag means the same beside any other constants. A number or an id may not. */
function keptValues(omitted: readonly ProgramName[], constants: ConstantsOfBoth): readonly string[] {
  const { file, flags, program, model } = constants;
  const replaced = program.ofSettings.flatMap((name) => {
    const real = program.values[name];
    const checked = model[name];
    return real === undefined || checked === undefined ? [] : { name, real, checked };
  });
  const resized = replaced.find(({ real, checked }) => !isRenaming(real, checked));
  return omitted.flatMap(({ name }) => {
    const value = model[name];
    const statement = flags.ofConstFlags.get(name) ?? flags.ofConfig.get(name);
    // A replacement is computed anew from the real constants.
    if (value === undefined || statement?.startsWith('=') !== true) return [];
    const renamed = replaced.find(({ real, checked }) =>
      namesIn(value).some((id) => namesIn(checked).includes(id) && !namesIn(real).includes(id)),
    );
    const cause = renamed ?? (hasNumber(value) ? resized : undefined);
    if (cause === undefined) return [];
    return `The program keeps ${name} = ${abbreviate(value)} from the model, although ${file} changes ${cause.name}. Give ${name} there too, even if it stays the same.`;
  });
}

/** True if the two differ at most in a name, or in the names of a set. */
function isRenaming(real: Value, checked: Value): boolean {
  const isName = (value: Value): boolean => typeof value === 'string' || isModelValue(value);
  const nameCountOf = (value: Value): number | undefined =>
    isSet(value) && isListable(value) && value.toArray().every(isName) ? value.size : undefined;
  const count = nameCountOf(real);
  if (count !== undefined) return count === nameCountOf(checked);
  return isName(real) ? isName(checked) : sameValue(real, checked);
}

function namesIn(value: Value): readonly string[] {
  return [...stringsIn(value), ...modelValueNamesIn(value)];
}

function hasNumber(value: Value): boolean {
  if (isSet(value)) return !isListable(value) || value.toArray().some(hasNumber);
  return typeof value === 'number' || entriesOf(value).flat().some(hasNumber);
}
