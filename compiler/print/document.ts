/**
 * Text with optional line breaks (P. Wadler, "A prettier printer", plus alignment and fills). A group is printed on one
 * line if it fits. Otherwise all its own breaks become newlines.
 */
export type Doc =
  | string
  | { readonly kind: 'concat'; readonly parts: readonly Doc[] }
  /** Prints `flat` if the enclosing group fits on one line, and a newline otherwise. */
  | { readonly kind: 'line'; readonly flat: string }
  /** Always a newline. It breaks every enclosing group. */
  | { readonly kind: 'hardLine' }
  | { readonly kind: 'group'; readonly doc: Doc; readonly broken: boolean }
  /** Lines after the first are indented by `by` more. */
  | { readonly kind: 'nest'; readonly by: number; readonly doc: Doc }
  /** Aligns later lines with the document's first column. With `loose`, they may move left to fit. */
  | { readonly kind: 'align'; readonly loose: boolean; readonly doc: Doc }
  /** Packs as many items on a line as fit, separated by `separator` and a space or newline. */
  | { readonly kind: 'fill'; readonly separator: string; readonly items: readonly Doc[] };

export function concat(...parts: readonly Doc[]): Doc {
  return { kind: 'concat', parts };
}

/** A space or a newline. */
export const line: Doc = { kind: 'line', flat: ' ' };
/** Nothing, or a newline. */
export const softLine: Doc = { kind: 'line', flat: '' };
export const hardLine: Doc = { kind: 'hardLine' };

export function group(...parts: readonly Doc[]): Doc {
  const doc = parts.length === 1 && parts[0] !== undefined ? parts[0] : concat(...parts);
  return { kind: 'group', doc, broken: hasHardLine(doc) };
}

export function nest(by: number, ...parts: readonly Doc[]): Doc {
  return { kind: 'nest', by, doc: concat(...parts) };
}

export function align(...parts: readonly Doc[]): Doc {
  return { kind: 'align', loose: true, doc: concat(...parts) };
}

/** Alignment that affects the meaning, such as that of a list's bullets. */
export function alignStrictly(...parts: readonly Doc[]): Doc {
  return { kind: 'align', loose: false, doc: concat(...parts) };
}

export function fill(separator: string, items: readonly Doc[]): Doc {
  return { kind: 'fill', separator, items };
}

export function join(separator: Doc, items: readonly Doc[]): Doc {
  return concat(...items.flatMap((item, index) => (index === 0 ? [item] : [separator, item])));
}

/** True if a document breaks at any page width. */
function hasHardLine(doc: Doc): boolean {
  if (typeof doc === 'string') return false;
  switch (doc.kind) {
    case 'hardLine':
      return true;
    case 'line':
      return false;
    case 'group':
      return doc.broken;
    case 'concat':
      return doc.parts.some(hasHardLine);
    case 'nest':
    case 'align':
      return hasHardLine(doc.doc);
    case 'fill':
      return doc.items.some(hasHardLine);
  }
}

interface Command {
  readonly indent: number;
  readonly flat: boolean;
  readonly doc: Doc;
}

export interface Page {
  readonly width: number;
  /** The zero-based column where the text starts. */
  readonly column: number;
  /** Text that follows on the last line and must fit too, such as `;`. */
  readonly after?: string;
}

/** The limits on loose alignment, relative to the start column. They are tried in turn while lines are too long. */
const reaches: readonly number[] = [Infinity, 48, 32, 16, 0];

/** The indentation of lines that would be too long if aligned. */
const looseIndent = 4;

/**
 * Renders a document, indenting later lines at least to its start column. If lines overflow the page, text that is
 * aligned far to the right is indented instead.
 */
export function layout(doc: Doc, page: Page): string {
  let best = '';
  let least = Infinity;
  for (const reach of reaches) {
    const text = layoutWithin(doc, page, page.column + reach);
    const excess = excessOf(text, page);
    if (excess < least) [best, least] = [text, excess];
    if (excess === 0) break;
  }
  return best;
}

/** The total number of characters by which the lines overflow. */
function excessOf(text: string, { width, column, after = '' }: Page): number {
  const lines = `${text}${after}`.split('\n');
  return lines.reduce(
    (sum, one, index) => sum + Math.max(0, one.length + (index === 0 ? column : 0) - width),
    0,
  );
}

/** Loose alignment beyond the column `rightmost` becomes indentation. */
function layoutWithin(doc: Doc, page: Page, rightmost: number): string {
  const output: string[] = [];
  let column = page.column;
  const end: Command = { indent: page.column, flat: true, doc: page.after ?? '' };
  const rest: Command[] = [{ indent: page.column, flat: false, doc }];
  for (let command = rest.pop(); command !== undefined; command = rest.pop()) {
    const { indent, flat, doc: current } = command;
    if (typeof current === 'string') {
      output.push(current);
      column += current.length;
      continue;
    }
    switch (current.kind) {
      case 'concat':
        for (let index = current.parts.length - 1; index >= 0; index--)
          rest.push({ indent, flat, doc: current.parts[index] as Doc });
        break;
      case 'line':
      case 'hardLine':
        if (flat && current.kind === 'line') {
          output.push(current.flat);
          column += current.flat.length;
        } else {
          output.push(`\n${' '.repeat(indent)}`);
          column = indent;
        }
        break;
      case 'group': {
        const fits =
          flat ||
          (!current.broken &&
            fitsIn(page.width - column, [end, ...rest], { indent, flat: true, doc: current.doc }));
        rest.push({ indent, flat: fits, doc: current.doc });
        break;
      }
      case 'nest':
        rest.push({ indent: indent + current.by, flat, doc: current.doc });
        break;
      case 'align':
        rest.push({
          indent: current.loose && column > rightmost ? indent + looseIndent : column,
          flat,
          doc: current.doc,
        });
        break;
      case 'fill': {
        const [first, ...others] = current.items;
        if (first === undefined) break;
        if (others.length === 0) {
          rest.push({ indent, flat, doc: first });
          break;
        }
        const [next] = others;
        rest.push({ indent, flat, doc: { ...current, items: others } });
        const pair = concat(first, current.separator, ' ', next ?? '', current.separator);
        const together =
          flat || (!hasHardLine(first) && fitsIn(page.width - column, [], { indent, flat: true, doc: pair }));
        rest.push({ indent, flat: together, doc: line });
        rest.push({ indent, flat, doc: concat(group(first), current.separator) });
        break;
      }
    }
  }
  return output
    .join('')
    .split('\n')
    .map((text) => text.trimEnd())
    .join('\n');
}

/** True if the text up to the next newline fits in the width. */
function fitsIn(width: number, rest: readonly Command[], first: Command): boolean {
  let left = width;
  const pending: Command[] = [first];
  let after = rest.length;
  while (left >= 0) {
    const command = pending.pop() ?? (after > 0 ? rest[(after -= 1)] : undefined);
    if (command === undefined) return true;
    const { indent, flat, doc } = command;
    if (typeof doc === 'string') {
      left -= doc.length;
      continue;
    }
    switch (doc.kind) {
      case 'concat':
        for (let index = doc.parts.length - 1; index >= 0; index--)
          pending.push({ indent, flat, doc: doc.parts[index] as Doc });
        break;
      case 'line':
        if (!flat) return true;
        left -= doc.flat.length;
        break;
      case 'hardLine':
        return !flat;
      case 'group':
        if (flat && doc.broken) return false;
        pending.push({ indent, flat: flat && !doc.broken, doc: doc.doc });
        break;
      case 'nest':
      case 'align':
        pending.push({ indent, flat, doc: doc.doc });
        break;
      case 'fill':
        for (let index = doc.items.length - 1; index >= 0; index--) {
          if (index < doc.items.length - 1) pending.push({ indent, flat, doc: concat(doc.separator, line) });
          pending.push({ indent, flat, doc: doc.items[index] as Doc });
        }
        break;
    }
  }
  return false;
}
