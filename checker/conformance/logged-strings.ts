/**
 * A program has no model values. It has the string `"s1"` where its configuration has the model value `s1`, and the
 * spec would never find the two equal.
 *
 * The logs show which model values were replaced, and validation gives the spec those strings too. The strings of a
 * launched program also sort and print as the model values did (runtime/tla/stand-ins.ts), so the same rules apply
 * while it is validated.
 */
import { isModelValue, parseTlaValue, TlaParseError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn, withStrings } from '../../runtime/tla/leaves.ts';
import { newStandIns } from '../../runtime/tla/new-stand-ins.ts';
import { setStandIns, withMixedKinds } from '../../runtime/tla/stand-ins.ts';
import type { Config } from '../config/index.ts';
import type { Log } from './logs/log.ts';

/**
 * Calls `validate` with the configuration as the program had it. `validate` must be synchronous, because the stand-ins
 * are global.
 */
export function withLoggedStrings<Result>(
  config: Config,
  logs: readonly Log[],
  validate: (config: Config) => Result,
): Result {
  const starts = logs.flatMap((log) => log.starts);
  const texts = new Set(starts.flatMap(({ constants }) => [...constants.values()]));
  const logged = [...starts.map(({ context }) => context.self), ...[...texts].flatMap(parsed)];
  const isNamed = starts.some(({ standIns }) => standIns !== undefined);
  const names = new Set(starts.flatMap(({ standIns = [] }) => standIns));
  // A host program names no stand-ins, but its constants show them.
  const modelValues = new Set(logged.flatMap(modelValueNamesIn));
  const replaced = new Set([...names, ...logged.flatMap(stringsIn)].filter((name) => !modelValues.has(name)));
  const hasReplaced = config.values.some(({ value }) =>
    modelValueNamesIn(value).some((name) => replaced.has(name)),
  );
  const records = starts.find(({ standInRecords }) => standInRecords !== undefined)?.standInRecords;
  const earlier = setStandIns(isNamed || hasReplaced ? newStandIns(names, records) : undefined);
  try {
    const values = config.values.map((one) => ({
      ...one,
      value: withStrings(asLogged(one, starts), replaced),
    }));
    return validate({ ...config, values });
  } finally {
    setStandIns(earlier);
  }
}

/** A configuration reads `Data = STRING` as a model value, but a program that logs this text has the set. */
function asLogged({ name, value }: Config['values'][number], starts: Log['starts']): Value {
  if (!isModelValue(value) || starts.every(({ constants }) => constants.get(name.text) !== value.name))
    return value;
  return parsed(value.name)[0] ?? value;
}

/** The value of a logged text, or none. A large value is logged as a digest, which does not parse. */
function parsed(text: string): Value[] {
  try {
    return [withMixedKinds(() => parseTlaValue(text))];
  } catch (error) {
    if (error instanceof TlaParseError) return [];
    throw error;
  }
}
