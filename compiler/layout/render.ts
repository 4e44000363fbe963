import type { Span } from '../source/index.ts';
import { fill, group, isSequence, join, line } from './document.ts';
import type { Doc } from './document.ts';

export interface Page {
  readonly width: number;
  /** The zero-based column where the text starts. */
  readonly column: number;
  /**
   * Text that follows on the last line and must fit too, such as `;`. If this is given, a group fits only together with
   * the text up to the next possible break. Otherwise each group is measured alone.
   */
  readonly after?: string;
}

/** Receives rendered text. */
export interface LayoutSink {
  write(text: string): void;
  newLine(indent: number): void;
  /** The next text written comes from `span`. */
  mark?(span: Span): void;
}

const codePage: Page = { width: 110, column: 0 };

/** The limits on loose alignment, relative to the start column. They are tried in turn while lines are too long. */
const reaches: readonly number[] = [Infinity, 48, 32, 16, 0];

/** The indentation of lines that would be too long if aligned. */
const looseIndent = 4;

/**
 * Renders a document, indenting later lines at least to its start column. If lines overflow the page, text that is
 * aligned far to the right is indented instead.
 */
export function layout(doc: Doc, page: Required<Page>): string {
  let best = '';
  let least = Infinity;
  for (const reach of reaches) {
    const lines = renderText(doc, page, page.column + reach).split('\n');
    const text = lines.map((one) => one.trimEnd()).join('\n');
    const excess = `${' '.repeat(page.column)}${text}${page.after}`
      .split('\n')
      .reduce((sum, { length }) => sum + Math.max(0, length - page.width), 0);
    if (excess < least) [best, least] = [text, excess];
    if (excess === 0) break;
  }
  return best;
}

export function renderText(doc: Doc, page?: Page, rightmost?: number): string {
  const parts: string[] = [];
  const sink: LayoutSink = {
    write: (text) => parts.push(text),
    newLine: (indent) => parts.push(`\n${' '.repeat(indent)}`),
  };
  render(doc, sink, page, rightmost);
  return parts.join('');
}

/** Pending work: a document, on one line if `flat`. */
interface Task {
  readonly doc: Doc;
  readonly indent: number;
  readonly flat: boolean;
}

/** Loose alignment beyond the column `rightmost` becomes indentation. */
export function render(whole: Doc, sink: LayoutSink, page = codePage, rightmost = Infinity): void {
  let { column } = page;
  // An explicit stack, because generated code is nested as deeply as the spec.
  const tasks: Task[] = [{ doc: whole, indent: column, flat: false }];
  for (let task = tasks.pop(); task !== undefined; task = tasks.pop()) {
    const { doc, indent, flat } = task;
    if (typeof doc === 'string') {
      sink.write(doc);
      column += doc.length;
    } else if (isSequence(doc)) {
      for (let index = doc.length - 1; index >= 0; index--)
        tasks.push({ doc: doc[index] ?? '', indent, flat });
    } else if (doc.kind === 'line') {
      if (flat && doc.flat !== undefined) {
        sink.write(doc.flat);
        column += doc.flat.length;
      } else {
        sink.newLine(indent);
        column = indent;
      }
    } else if (doc.kind === 'group') {
      tasks.push({
        doc: doc.doc,
        indent,
        flat: flat || fits(doc.doc, page.width - column, tasks, page.after),
      });
    } else if (doc.kind === 'nest') {
      tasks.push({ doc: doc.doc, indent: indent + doc.by, flat });
    } else if (doc.kind === 'align') {
      tasks.push({
        doc: doc.doc,
        indent: doc.loose && column > rightmost ? indent + looseIndent : column,
        flat,
      });
    } else if (doc.kind === 'mark') {
      sink.mark?.(doc.span);
      tasks.push({ doc: doc.doc, indent, flat });
    } else if (doc.doc.length < 2) {
      tasks.push({ doc: doc.doc, indent, flat });
    } else {
      const { separator } = doc;
      const [first = '', next = ''] = doc.doc;
      const pair = [first, separator, ' ', next, separator];
      tasks.push(
        { doc: fill(separator, doc.doc.slice(1)), indent, flat },
        { doc: line, indent, flat: flat || widthAfter(pair, page.width - column, true) >= 0 },
        { doc: [group(first), separator], indent, flat },
      );
    }
  }
}

function fits(doc: Doc, width: number, rest: readonly Task[], after: string | undefined): boolean {
  let left = widthAfter(doc, width, true);
  if (after === undefined) return left >= 0;
  for (let index = rest.length - 1; index >= 0 && left >= 0 && left < Infinity; index--) {
    const next = rest[index] as Task;
    left = widthAfter(next.doc, left, next.flat);
  }
  return left >= after.length;
}

/** The width that remains after `doc`. It is negative if the text does not fit, and infinite if the line ends before. */
function widthAfter(doc: Doc, width: number, flat: boolean): number {
  if (typeof doc === 'string') return width - doc.length;
  if (isSequence(doc)) {
    let left = width;
    for (let index = 0; index < doc.length && left >= 0 && left < Infinity; index++)
      left = widthAfter(doc[index] ?? '', left, flat);
    return left;
  }
  if (doc.kind === 'line') return !flat ? Infinity : doc.flat === undefined ? -1 : width - doc.flat.length;
  return widthAfter(doc.kind === 'fill' ? join(doc.doc, [doc.separator, line]) : doc.doc, width, flat);
}
