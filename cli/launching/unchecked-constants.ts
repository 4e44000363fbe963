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
import { asChecked } from '../../runtime/tla/stand-ins.ts';
import { isListable } from '../../runtime/tla/value.ts';
import type { GivenValue } from './compared-values.ts';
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
  /** The names that the program uses, and that the settings omit. */
  readonly omitted: readonly ProgramName[];
  readonly given: readonly GivenValue[];
  readonly program: RunConstants;
  readonly model: Readonly<Record<string, Value>>;
}

/** A sentence for each such departure, with its remedy. */
export function uncheckedConstants(constants: ConstantsOfBoth): readonly string[] {
  return [
    ...constants.omitted.flatMap((one) => hiddenValue(one, constants) ?? []),
    ...lostStandIns(constants),
    ...keptValues(constants),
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
function lostStandIns({ omitted, flags, program }: ConstantsOfBoth): readonly string[] {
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
function keptValues({ file, omitted, given, program, model }: ConstantsOfBoth): readonly string[] {
  const replaced = given.flatMap(({ name, real, model: checked }) =>
    checked === undefined ? [] : { name, real: asChecked(real), checked },
  );
  const resized = replaced.find(({ real, checked }) => !isRenaming(real, checked));
  const idsIn = program.keepsModelValues ? namesIn : stringsIn;
  return omitted.flatMap(({ name }) => {
    const value = program.values[name];
    const ofModel = model[name];
    // A replacement such as `Quorum <- Majority` may follow the real constants.
    if (value === undefined || ofModel === undefined || !sameValue(asChecked(value), ofModel)) return [];
    const renamed = replaced.find(({ real, checked }) =>
      idsIn(value).some((id) => namesIn(checked).includes(id) && !namesIn(real).includes(id)),
    );
    const cause = renamed ?? (hasNumber(value) ? resized : undefined);
    if (cause === undefined) return [];
    return `The program keeps ${name} = ${abbreviate(ofModel)} from the model, although ${file} changes ${cause.name}. Give ${name} there too, even if it stays the same.`;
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
