import type { Span } from '../source/index.ts';

/**
 * Text with optional line breaks (P. Wadler, "A prettier printer", plus alignment and fills). A group stays on one line
 * if it fits. Otherwise all its own lines break, and nested groups break only where needed.
 */
export type Doc =
  | string
  | readonly Doc[]
  /** Prints `flat` if the enclosing group fits, and a newline otherwise. Without `flat`, it breaks every enclosing group. */
  | { readonly kind: 'line'; readonly flat: string | undefined }
  | { readonly kind: 'group'; readonly doc: Doc }
  /** Lines after the first are indented by `by` more. */
  | { readonly kind: 'nest'; readonly by: number; readonly doc: Doc }
  /** Aligns later lines with the document's first column. With `loose`, they may move left to fit. */
  | { readonly kind: 'align'; readonly loose: boolean; readonly doc: Doc }
  /** Packs as many items on a line as fit, separated by `separator` and a space or newline. */
  | { readonly kind: 'fill'; readonly separator: string; readonly doc: readonly Doc[] }
  /** `doc` comes from `span` of the spec: the beginning of its text is mapped there. */
  | { readonly kind: 'mark'; readonly span: Span; readonly doc: Doc };

export const line: Doc = { kind: 'line', flat: ' ' };
export const softLine: Doc = { kind: 'line', flat: '' };
export const hardLine: Doc = { kind: 'line', flat: undefined };

const commaLine: Doc = [',', line];

export function group(...doc: readonly Doc[]): Doc {
  return { kind: 'group', doc };
}

export function nest(by: number, ...doc: readonly Doc[]): Doc {
  return { kind: 'nest', by, doc };
}

/** One level of generated code. */
export function indent(doc: Doc): Doc {
  return { kind: 'nest', by: 2, doc };
}

export function align(...doc: readonly Doc[]): Doc {
  return { kind: 'align', loose: true, doc };
}

/** Alignment that affects the meaning, such as that of a list's bullets. */
export function alignStrictly(...doc: readonly Doc[]): Doc {
  return { kind: 'align', loose: false, doc };
}

export function fill(separator: string, items: readonly Doc[]): Doc {
  return { kind: 'fill', separator, doc: items };
}

export function mark(span: Span, doc: Doc): Doc {
  return { kind: 'mark', span, doc };
}

export function join(docs: readonly Doc[], separator: Doc): Doc {
  // An array that grows by `push` reserves 17 elements, and most of these have 3 or 5.
  const joined = new Array<Doc>(Math.max(0, 2 * docs.length - 1));
  for (let index = 0; index < joined.length; index++)
    joined[index] = index % 2 === 0 ? (docs[index / 2] as Doc) : separator;
  return joined;
}

/** `open` item, item, ... `close`, on one line or one item per line. */
export function list(open: string, items: readonly Doc[], close: string): Doc {
  if (items.length === 0) return open + close;
  return group(open, indent([softLine, join(items, commaLine)]), softLine, close);
}

export function callOf(name: Doc, args: readonly Doc[]): Doc {
  return [name, list('(', args, ')')];
}

/** `{`, the statements, `}`. */
export function blockOf(statements: readonly Doc[]): Doc {
  if (statements.length === 0) return '{}';
  return ['{', indent([hardLine, join(statements, hardLine)]), hardLine, '}'];
}

export const isSequence = Array.isArray as (doc: Doc) => doc is readonly Doc[];

/** All words and names in the documents, except in those that are a line comment. */
export function wordsIn(docs: readonly Doc[]): Set<string> {
  const texts = new Set<string>();
  const pending = [docs];
  for (let parts = pending.pop(); parts !== undefined; parts = pending.pop())
    for (let index = 0; index < parts.length; index++) {
      let doc = parts[index] ?? '';
      if (doc === commaLine || doc === softLine || doc === hardLine || doc === '(' || doc === ')') continue;
      while (typeof doc !== 'string' && !isSequence(doc)) doc = doc.kind === 'line' ? '' : doc.doc;
      if (typeof doc === 'string') texts.add(doc);
      else pending.push(doc);
    }
  return new Set(
    [...texts]
      .filter((text) => !text.startsWith('// '))
      .join(' ')
      .match(/[\w$]+/g),
  );
}
