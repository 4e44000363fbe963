import type { ConfigValue } from '../../../../checker/config/index.ts';
import { ModelValue, TlaFunctionLike, TlaSet, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

/** A configuration that TLC can read, and what has to be defined for it. */
export interface ReadableConfig {
  readonly config: string;
  /** Units for the end of the spec's module; empty if it needs none. */
  readonly units: string;
  /** A module beside it, if there are units. */
  readonly module: { readonly name: string; readonly text: string } | undefined;
}

/**
 * TLC's configurations have names, strings, TRUE, FALSE, numbers without a sign and sets of all these. Any other value (`-2`, `<<1, 2>>`) is defined
 * in a module of its own, since the spec need not extend what it takes to write it, and the constant stands for that definition.
 */
export function readableConfig(config: string, values: readonly ConfigValue[], spec: string): ReadableConfig {
  const unreadable = values.filter(({ value }) => !isReadable(value));
  if (unreadable.length === 0) return { config, units: '', module: undefined };
  const prefix = freeName('Given', `${spec}\n${config}`);
  const atoms = new Set(unreadable.flatMap(({ value }) => modelValuesIn(value)));
  const known = new Set(values.map(({ name }) => name.text));
  const undeclared = [...atoms].filter((name) => !known.has(name));
  let text = config;
  for (const { name, module, span } of [...unreadable].sort((a, b) => b.span.start - a.span.start)) {
    const scope = module === undefined ? '' : `[${module.text}] `;
    text = `${text.slice(0, span.start)}${name.text} <- ${scope}${prefix}_${name.text}${text.slice(span.end)}`;
  }
  const declaration = (names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`CONSTANTS ${names.join(', ')}`];
  return {
    config: [text, ...undeclared.map((name) => `CONSTANT ${name} = ${name}`), ''].join('\n'),
    units: [
      ...declaration(undeclared),
      `${prefix} == INSTANCE ${prefix}Values`,
      ...unreadable.map(({ name }) => `${prefix}_${name.text} == ${prefix}!Value_${name.text}`),
      '',
    ].join('\n'),
    module: {
      name: `${prefix}Values`,
      text: [
        `---- MODULE ${prefix}Values ----`,
        'EXTENDS Integers, TLC',
        ...declaration([...atoms]),
        ...unreadable.map(({ name, value }) => `Value_${name.text} == ${toTlaString(value)}`),
        '====',
        '',
      ].join('\n'),
    },
  };
}

function isReadable(value: Value): boolean {
  if (typeof value === 'number') return value >= 0;
  if (value instanceof TlaSet) return value.size < mostListed && [...value].every(isReadable);
  return !(value instanceof TlaFunctionLike);
}

/** Larger sets are intervals, which TLC's configurations do not have. */
const mostListed = 1000;

function modelValuesIn(value: Value): readonly string[] {
  if (value instanceof ModelValue) return [value.name];
  if (value instanceof TlaSet) return value.size < mostListed ? [...value].flatMap(modelValuesIn) : [];
  if (!(value instanceof TlaFunctionLike)) return [];
  return Array.from({ length: value.size }, (_, place) => [value.keyAt(place), value.valueAt(place)])
    .flat()
    .flatMap(modelValuesIn);
}

function freeName(base: string, text: string): string {
  let name = base;
  while (text.includes(name)) name += '0';
  return name;
}
