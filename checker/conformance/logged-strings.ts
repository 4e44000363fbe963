/**
 * A program has the string `"s1"` where its configuration has the model value `s1`. The logs show for which model values
 * that is so, and validation then gives the spec those strings too.
 */
import { parseTlaValue, TlaParseError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { leavesOf, modelValueNamesIn, withStrings } from '../../runtime/tla/leaves.ts';
import { setComparableStrings } from '../../runtime/tla/stand-ins.ts';
import type { Config } from '../config/index.ts';
import type { Log } from './logs/log.ts';

/** Calls `validate` with the configuration that the program has had. */
export function withLoggedStrings<Result>(
  config: Config,
  logs: readonly Log[],
  validate: (config: Config) => Result,
): Result {
  const standIns = loggedStandIns(config, logs);
  if (standIns.size === 0) return validate(config);
  const ids = logs.flatMap(({ starts }) => starts.map(({ context }) => context.self));
  const earlier = setComparableStrings(new Set([...standIns, ...ids.filter((id) => typeof id === 'string')]));
  try {
    const values = config.values.map((one) => ({ ...one, value: withStrings(one.value, standIns) }));
    return validate({ ...config, values });
  } finally {
    setComparableStrings(earlier);
  }
}

/** The model values of the configuration that the logged ids and constants have only as strings. */
function loggedStandIns({ values }: Config, logs: readonly Log[]): ReadonlySet<string> {
  const names = values.flatMap(({ value }) => modelValueNamesIn(value));
  if (names.length === 0) return new Set();
  const starts = logs.flatMap((log) => log.starts);
  const texts = new Set(starts.flatMap(({ constants }) => [...constants.values()]));
  const logged = [...starts.map(({ context }) => context.self), ...[...texts].flatMap(parsed)];
  const strings = new Set(logged.flatMap(leavesOf));
  const modelValues = new Set(logged.flatMap(modelValueNamesIn));
  return new Set(names.filter((name) => strings.has(name) && !modelValues.has(name)));
}

/** A large value is logged as a digest. */
function parsed(text: string): Value[] {
  try {
    return [parseTlaValue(text)];
  } catch (error) {
    if (error instanceof TlaParseError) return [];
    throw error;
  }
}
