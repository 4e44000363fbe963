/**
 * A program has the string `"s1"` where its configuration has the model value `s1`. The logs show for which model values
 * that is so, and validation then gives the spec those strings too.
 */
import { isModelValue, parseTlaValue, TlaParseError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn, withStrings } from '../../runtime/tla/leaves.ts';
import { newStandIns } from '../../runtime/tla/new-stand-ins.ts';
import { setStandIns, withMixedKinds } from '../../runtime/tla/stand-ins.ts';
import type { Config } from '../config/index.ts';
import type { Log } from './logs/log.ts';

/** Calls `validate` with the configuration that the program has had. */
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

/** A large value is logged as a digest. */
function parsed(text: string): Value[] {
  try {
    return [withMixedKinds(() => parseTlaValue(text))];
  } catch (error) {
    if (error instanceof TlaParseError) return [];
    throw error;
  }
}
