/**
 * A program takes what the settings omit from a configuration. That can give it values which no check has had together:
 *
 * - The check has `--const` or `--config`. `run` starts without that flag too, with other values.
 * - The configuration makes a value small for the search, and the program keeps that.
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
import { nameCountOf } from './real-values.ts';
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
    ...constants.omitted.flatMap(
      (one) => hiddenValue(one, constants) ?? shrunkValue(one, constants) ?? keptValue(one, constants) ?? [],
    ),
    ...lostStandIns(constants),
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

/** A program that keeps the `Ttl = 1` for `Ttl == 30000`, or a type `1..MaxCalls`, does what was checked, but not what was meant. */
function shrunkValue(
  { name, isConstant, isBound }: ProgramName,
  { file, flags, model }: ConstantsOfBoth,
): string | undefined {
  const statement = flags.ofConstFlags.get(name) ?? flags.ofConfig.get(name);
  const value = model[name];
  // `Nil = Nil` is the usual way to give a value to `Nil == CHOOSE v : v \notin Values`.
  if (statement === undefined || (value !== undefined && isModelValue(value))) return undefined;
  const remedy =
    statement.startsWith('=') || isConstant
      ? `Give its real value in ${file}`
      : `Make it a constant, and give its real value in ${file}, or in the module if it has parameters`;
  if (!isConstant)
    return `The program keeps ${name} ${statement} from the model, in place of its definition. ${remedy}.`;
  return isBound
    ? `The program keeps ${name} ${statement} from the model, where it bounds the search. ${remedy}.`
    : undefined;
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
function keptValue(
  { name }: ProgramName,
  { file, given, program, model }: ConstantsOfBoth,
): string | undefined {
  const value = program.values[name];
  const ofModel = model[name];
  // A replacement such as `Quorum <- Majority` may follow the real constants.
  if (value === undefined || ofModel === undefined || !sameValue(asChecked(value), ofModel)) return undefined;
  const ids = program.keepsModelValues ? namesIn(value) : stringsIn(value);
  const cause = given.find(({ real, model: checked }) => {
    if (checked === undefined) return false;
    const now = namesIn(real);
    const before = namesIn(checked);
    const kept = ids.filter((id) => before.includes(id));
    const hasLostId = kept.some((id) => !now.includes(id));
    // One id, such as the leader's, is still right beside further ones. A table or a set of them may not be.
    const lacksNewId = !isName(value) && kept.length > 0 && now.some((id) => !before.includes(id));
    return hasLostId || lacksNewId || (hasNumber(value) && !hasSameSize(asChecked(real), checked));
  });
  return (
    cause &&
    `The program keeps ${name} = ${abbreviate(ofModel)} from the model, although ${file} changes ${cause.name}. Give ${name} there too, even if it stays the same.`
  );
}

/** True if the two differ at most in a Boolean, a name, or the names of a set. */
function hasSameSize(real: Value, checked: Value): boolean {
  if (typeof real === 'boolean') return true;
  const count = nameCountOf(real);
  if (count !== undefined) return count === nameCountOf(checked);
  return isName(real) ? isName(checked) : sameValue(real, checked);
}

function isName(value: Value): boolean {
  return typeof value === 'string' || isModelValue(value);
}

function namesIn(value: Value): readonly string[] {
  return [...stringsIn(value), ...modelValueNamesIn(value)];
}

function hasNumber(value: Value): boolean {
  if (isSet(value)) return !isListable(value) || value.toArray().some(hasNumber);
  return typeof value === 'number' || entriesOf(value).flat().some(hasNumber);
}
