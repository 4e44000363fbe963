import { isPlainMap, isPlainObject, isPlainSet } from '../../runtime/tla/host/plain.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { TlaObject, TlaRecord, TlaTuple, isFunctionLike, toTlaString } from '../../runtime/tla/index.ts';
import { suggestion } from '../config/assumptions.ts';
import type { LogPlace } from '../conformance/index.ts';
import { LogProblem, elementAt, entryFor, keyText, matchesJson, pathOf } from '../conformance/index.ts';
import { CheckerError } from '../errors.ts';
import type { SlotValues } from '../model/internals.ts';
import { argument, entriesOf } from '../trace/index.ts';
import type { TargetState, TransitionGraph } from './graph.ts';
import { dataOf } from './plain-data.ts';

/** A part of a variable on which the spec and the program disagree. A side is undefined if it lacks that part. */
export interface FieldDifference {
  /** `entries["a"].value` */
  readonly path: string;
  /** Both are in TLA+ notation, with strings for model values. */
  readonly spec: string | undefined;
  readonly program: string | undefined;
}

const place: LogPlace = { file: 'observe', line: 1 };
/** Ends the text of cyclic data. */
const deepestShown = 8;

/** Compares the results of `observe` with states, by the rules of step logs. */
export class Observer {
  /** The variables and elements that every observation had. */
  observed: readonly string[] | undefined;
  private readonly graph: TransitionGraph;
  private readonly readers = new Map<string, (state: SlotValues) => Value | undefined>();

  constructor(graph: TransitionGraph) {
    this.graph = graph;
  }

  /** The differences from each outcome. Throws CheckerError unless the observation names variables. */
  compare(observation: unknown, outcomes: readonly TargetState[]): readonly (readonly FieldDifference[])[] {
    const { variables } = this.graph.model;
    if (!isPlainObject(observation) || Object.keys(observation).length === 0)
      throw invalid(
        `it returned ${isPlainObject(observation) ? 'no variable' : 'no plain object'}. Write \`(program) => ({ ${variables[0]}: ... })\`.`,
      );
    this.observed = (this.observed ?? Object.keys(observation)).filter((key) => key in observation);
    try {
      return outcomes.map(({ values }) =>
        Object.entries(observation).flatMap(([key, data]) =>
          differences(key, this.reader(key)(values), [data]),
        ),
      );
    } catch (error) {
      throw error instanceof LogProblem ? invalid(error.message.replace(/^observe:1: /, '')) : error;
    }
  }

  private reader(key: string): (state: SlotValues) => Value | undefined {
    let reader = this.readers.get(key);
    if (reader === undefined) {
      const { model, values } = this.graph;
      const { variable, indices } = pathOf(key, place);
      if (!model.variables.includes(variable))
        throw invalid(`${model.name} has no variable ${variable}. ${suggestion(variable, model.variables)}`);
      const whole = values.reader(variable);
      this.readers.set(key, (reader = (state) => elementAt(whole(state), indices)));
    }
    return reader;
  }
}

function invalid(problem: string): CheckerError {
  return new CheckerError('DRIVER_INVALID', `observe: ${problem}`);
}

/** `found` holds the program's data, or nothing if the program lacks this part. */
function differences(
  path: string,
  value: Value | undefined,
  found: readonly unknown[],
): readonly FieldDifference[] {
  const [data] = found;
  if (value !== undefined && matchesJson(value, data, place)) return [];
  const parts = value === undefined ? [] : differencesInParts(path, value, data);
  if (parts.length > 0) return parts;
  const spec = value === undefined ? undefined : textOf(dataOf(value, 'plain'));
  return [{ path, spec, program: found.length === 0 ? undefined : textOf(data) }];
}

function differencesInParts(path: string, value: Value, data: unknown): readonly FieldDifference[] {
  if (!isFunctionLike(value) || !Number.isFinite(value.size)) return [];
  const f = value.evaluated();
  // Elements may have shifted in a sequence of another length, so it is shown whole.
  if (Array.isArray(data))
    return f instanceof TlaTuple && f.size === data.length
      ? f.toArray().flatMap((part, index) => differences(`${path}[${index + 1}]`, part, [data[index]]))
      : [];
  if (!isPlainMap(data) && !isPlainObject(data)) return [];
  const rest = new Map<unknown, unknown>(isPlainMap(data) ? data : Object.entries(data));
  const isRecord = f instanceof TlaRecord && !isPlainMap(data);
  const own = entriesOf(f).flatMap(([key, part]) => {
    const entry = entryFor(isPlainMap(data) ? key : keyText(key), rest, place);
    if (entry !== undefined) rest.delete(entry[0]);
    return differences(path + argument(key, isRecord), part, entry?.slice(1) ?? []);
  });
  const extra = [...rest].flatMap(([key, part]) =>
    differences(path + (typeof key === 'string' ? argument(key, isRecord) : `[${textOf(key)}]`), undefined, [
      part,
    ]),
  );
  return [...own, ...extra];
}

/** Writes any data in TLA+ notation, as far as that goes. `toValue` would refuse the very mistakes that we must show. */
function textOf(data: unknown, depth = 0): string {
  if (typeof data === 'string' || data instanceof TlaObject) return toTlaString(data);
  if (typeof data === 'boolean') return toTlaString(data);
  if (typeof data === 'bigint') return `${data}n`;
  if (typeof data === 'function') return 'a function';
  if (typeof data !== 'object' || data === null) return String(data);
  if (data instanceof Promise) return 'a Promise';
  if (depth === deepestShown) return '...';
  const text = (part: unknown): string => textOf(part, depth + 1);
  if (Array.isArray(data)) return `<<${data.map(text).join(', ')}>>`;
  if (isPlainSet(data)) return `{${[...data].map(text).join(', ')}}`;
  if (isPlainMap(data) && data.size === 0) return '<<>>';
  if (isPlainMap(data))
    return `(${[...data].map(([key, part]) => `${text(key)} :> ${text(part)}`).join(' @@ ')})`;
  return `[${Object.entries(data)
    .map(([name, part]) => `${name} |-> ${text(part)}`)
    .join(', ')}]`;
}
