import type { ConfigValue } from '../../../../checker/config/index.ts';
import { ModelValue, TlaFunctionLike, TlaSet, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

/** A configuration that TLC can read, with the definitions it needs. */
export interface ReadableConfig {
  readonly config: string;
  /** Units to append to the spec's module. May be empty. */
  readonly units: string;
  /** The helper module that the units need. */
  readonly module: { readonly name: string; readonly text: string } | undefined;
}

/**
 * TLC's configurations allow only names, strings, booleans, unsigned numbers and sets of these. Any other value (`-2`,
 * `<<1, 2>>`) becomes a definition that replaces the constant. The definition goes in a separate module, because the
 * spec may not extend the modules it needs.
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

/** Larger sets are intervals, which TLC's configurations cannot express. */
const mostListed = 1000;

function modelValuesIn(value: Value): readonly string[] {
  if (value instanceof ModelValue) return [value.name];
  if (value instanceof TlaSet) return value.size < mostListed ? [...value].flatMap(modelValuesIn) : [];
  if (!(value instanceof TlaFunctionLike)) return [];
  return Array.from({ length: value.size }, (_, index) => [value.keyAt(index), value.valueAt(index)])
    .flat()
    .flatMap(modelValuesIn);
}

function freeName(base: string, text: string): string {
  let name = base;
  while (text.includes(name)) name += '0';
  return name;
}
