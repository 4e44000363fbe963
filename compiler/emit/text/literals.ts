/** Lays out the object and array literals of a TypeScript module, with one entry per line so that diffs stay small. */
import type { Doc } from '../../layout/index.ts';
import { hardLine, indent, join, list } from '../../layout/index.ts';
import { quote } from './names.ts';

/** An object literal. A property whose value is its own name is written in shorthand. */
export function objectOf(properties: readonly (readonly [name: string, value: Doc])[]): Doc {
  return lines(
    '{',
    properties.map(([name, value]): Doc => (name === value ? name : [`${name}: `, value])),
    '}',
  );
}

export function stringList(texts: readonly string[]): Doc {
  return list('[', texts.map(quote), ']');
}

/** One item per line, each with a comma. */
export function lines(open: string, items: readonly Doc[], close: string): Doc {
  if (items.length === 0) return open + close;
  const body = join(
    items.map((item): Doc => [item, ',']),
    hardLine,
  );
  return [open, indent([hardLine, body]), hardLine, close];
}
