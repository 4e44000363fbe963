import type { Value } from '../../../../runtime/tla/index.ts';
import { TlaEvaluationError, toTlaString } from '../../../../runtime/tla/index.ts';
import { TlaParseError, parseTlaValue } from '../../../../runtime/tla/parse.ts';
import type { LogPlace, LoggedContext } from '../log.ts';
import { LogProblem } from '../log.ts';

export type Fields = Readonly<Record<string, unknown>>;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function badField(field: string, expected: string, place: LogPlace | string): LogProblem {
  return new LogProblem(place, `"${field}" must be ${expected}.`);
}

export function listIn(value: unknown, field: string, place: LogPlace | string): readonly unknown[] {
  if (!Array.isArray(value)) throw badField(field, 'a list', place);
  return value;
}

export function textIn(value: unknown, field: string, place: LogPlace | string): string {
  if (typeof value !== 'string') throw badField(field, 'a string', place);
  return value;
}

export function valueIn(text: unknown, field: string, place: LogPlace | string): Value {
  try {
    return parseTlaValue(textIn(text, field, place));
  } catch (error) {
    if (!(error instanceof TlaParseError || error instanceof TlaEvaluationError)) throw error;
    throw new LogProblem(place, `"${field}" is not a value in TLA+ notation: ${error.message}`);
  }
}

const mostCachedValues = 100_000;

/** Shares values, names and contexts between the lines of a run, which repeat them often. */
export class Interner {
  private readonly values = new Map<unknown, Value>();
  private readonly names = new Map<unknown, string>();
  private readonly contexts = new Map<string, LoggedContext>();

  value(text: unknown, field: string, place: LogPlace): Value {
    let value = this.values.get(text);
    if (value === undefined) {
      if (this.values.size >= mostCachedValues) this.values.clear();
      this.values.set(text, (value = valueIn(text, field, place)));
    }
    return value;
  }

  name(text: unknown, field: string, place: LogPlace): string {
    let name = this.names.get(text);
    if (name === undefined) this.names.set(text, (name = textIn(text, field, place)));
    return name;
  }

  context(archetype: string, selfText: unknown, life: string, place: LogPlace): LoggedContext {
    const self = this.value(selfText, 'self', place);
    const name = `${archetype}(${toTlaString(self)})`;
    const key = `${name}@${life}`;
    let context = this.contexts.get(key);
    if (context === undefined) this.contexts.set(key, (context = { archetype, self, name, life }));
    return context;
  }

  /** Parses `AClient(1)@life`. */
  namedContext(key: string, place: LogPlace): LoggedContext {
    const known = this.contexts.get(key);
    if (known !== undefined) return known;
    const [, archetype, self, life = ''] = /^(\w+)\((.+)\)@(\w+)$/s.exec(key) ?? [];
    if (archetype === undefined)
      throw new LogProblem(place, `"${key}" does not name a context, as "AClient(1)@4f2a" does.`);
    return this.context(archetype, self, life, place);
  }
}
