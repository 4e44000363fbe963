/**
 * A program has the string `"s1"` where its configuration has the model value `s1`. The logs show for which model values
 * that is so, and validation then gives the spec those strings too.
 */
import { parseTlaValue, TlaParseError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn, withStrings } from '../../runtime/tla/leaves.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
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
  const names = new Set(starts.flatMap(({ standIns = [] }) => standIns));
  const comparable = new Set([...names, ...logged.flatMap(stringsIn)]);
  // A host program names no stand-ins, but its constants show them.
  const modelValues = new Set(logged.flatMap(modelValueNamesIn));
  const replaced = new Set([...comparable].filter((name) => !modelValues.has(name)));
  const configured = config.values.flatMap(({ value }) => modelValueNamesIn(value));
  if (
    starts.every(({ standIns }) => standIns === undefined) &&
    !configured.some((name) => replaced.has(name))
  )
    return validate(config);
  const earlier = setStandIns({ names, comparable });
  try {
    const values = config.values.map((one) => ({ ...one, value: withStrings(one.value, replaced) }));
    return validate({ ...config, values });
  } finally {
    setStandIns(earlier);
  }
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
