/** The rules that the options of several functions share. */
import { isFields } from './options.ts';
import type { Rule } from './options.ts';

export function isNames(names: unknown): names is readonly string[] {
  return Array.isArray(names) && names.every((name) => typeof name === 'string');
}

export const vital: Rule = { isVital: true };
export const flag: Rule = { expected: 'true or false', accepts: (value) => typeof value === 'boolean' };
export const callback: Rule = { expected: 'a function', accepts: (value) => typeof value === 'function' };

/** Digits from an environment variable pass too. */
export const amount: Rule = {
  expected: 'a number',
  accepts: (value) => typeof value === 'number' || (typeof value === 'string' && /^\d+$/u.test(value)),
};

export const migration: Rule = { ...callback, isVital: true, aliases: ['migration'] };

/** The schemas of other libraries, such as zod, cannot convert values. */
export const schema: Rule = {
  expected: 'a schema that a compiled spec exports for one of its types',
  accepts: (value) => 'toValue' in Object(value),
};

export const source: Rule = {
  expected: 'a Source, from new Source(name, text)',
  accepts: (value) => isFields(value) && typeof value['text'] === 'string',
};

export const signal: Rule = {
  expected: 'an AbortSignal, such as controller.signal',
  accepts: (value) => value === null || 'aborted' in Object(value),
  aliases: ['abortSignal'],
};

/** An option that keeps state on disk. A resource, or `false`, under a similar name asks for no durability. */
export const durability: Rule = {
  isVital: true,
  aliases: ['durable', 'durability', 'isDurable', 'persist', 'persistent', 'persisted'],
  resembles: (value) => value !== false && !('commit' in Object(value)),
};

export function text(expected: string, ...aliases: readonly string[]): Rule {
  return { expected, accepts: (value) => typeof value === 'string', aliases };
}

export function texts(example: string, ...aliases: readonly string[]): Rule {
  return {
    expected: `an array of strings, such as ['${example}']`,
    accepts: isNames,
    aliases,
    accumulates: true,
  };
}

export function object(expected: string, ...aliases: readonly string[]): Rule {
  return { expected, accepts: isFields, aliases };
}

export function required(rule: Rule | string): Rule {
  return { ...(typeof rule === 'string' ? { expected: rule } : rule), isRequired: true, isVital: true };
}

/** The rules for a list of names that is computed. */
export function named(names: readonly string[]): Readonly<Record<string, true>> {
  return Object.fromEntries(names.map((name) => [name, true]));
}
