/**
 * Describes text without deciding where its lines break.
 *
 * A printer that walks a tree cannot know whether a call will fit on its line. So it builds a `Doc`, which marks the
 * possible breaks, and render.ts chooses among them. `callOf('f', ['a', 'b'])` becomes `f(a, b)` if that fits, and
 * otherwise:
 *
 *     f(
 *       a,
 *       b
 *     )
 */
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
  /** A group of items with commas between brackets. Most of generated code is lists, so they know their flat width. */
  | List
  /** `doc` comes from `span` of the spec: the beginning of its text is mapped there. */
  | { readonly kind: 'mark'; readonly span: Span; readonly doc: Doc };

export interface List {
  readonly kind: 'list';
  readonly open: string;
  readonly items: readonly Doc[];
  readonly close: string;
  readonly width: number;
}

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
  const width = open.length + flatWidth(items) + ', '.length * (items.length - 1) + close.length;
  return { kind: 'list', open, items, close, width };
}

/** A list with its possible line breaks. */
export function spelledOut({ open, items, close }: List): Doc {
  return [open, indent([softLine, join(items, commaLine)]), softLine, close];
}

/** The width of a document on one line. It is infinite if the document has a hard line. */
function flatWidth(doc: Doc): number {
  if (typeof doc === 'string') return doc.length;
  if (isSequence(doc)) {
    let width = 0;
    for (let index = 0; index < doc.length && width < Infinity; index++) {
      const part = doc[index] as Doc;
      width += typeof part === 'string' ? part.length : flatWidth(part);
    }
    return width;
  }
  if (doc.kind === 'list') return doc.width;
  if (doc.kind === 'line') return doc.flat?.length ?? Infinity;
  return flatWidth(doc.kind === 'fill' ? join(doc.doc, [doc.separator, line]) : doc.doc);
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
