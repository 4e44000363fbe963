/**
 * Chooses the line breaks of a document.
 *
 * `render` makes one greedy pass: a group goes on one line if it fits, and otherwise its own breaks are taken. That is
 * enough for generated code. Specs align their lines under an opening bracket, which can push text off the page. So
 * `layout` renders again with less and less alignment, and keeps the result that overflows least. A line that has no
 * possible break stays too long.
 */
import type { Span } from '../source/index.ts';
import { fill, group, isSequence, join, line, spelledOut } from './document.ts';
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
const alignmentLimits: readonly number[] = [Infinity, 48, 32, 16, 0];

/** The indentation of lines that would be too long if aligned. */
const looseIndent = 4;

/**
 * Renders a document, indenting later lines at least to its start column. If lines overflow the page, text that is
 * aligned far to the right is indented instead.
 */
export function layout(doc: Doc, page: Required<Page>): string {
  let best = '';
  let least = Infinity;
  for (const reach of alignmentLimits) {
    const lines = renderText(doc, page, page.column + reach).split('\n');
    const text = lines.map((one) => one.trimEnd()).join('\n');
    const excess = `${' '.repeat(page.column)}${text}${page.after}`
      .split('\n')
      .reduce((sum, { length }) => sum + Math.max(0, length - page.width), 0);
    if (excess < least) {
      best = text;
      least = excess;
    }
    if (excess === 0) break;
  }
  return best;
}

export function renderText(doc: Doc, page?: Page, rightmost?: number): string {
  let text = '';
  const sink: LayoutSink = {
    write: (part) => (text += part),
    newLine: (indent) => (text += `\n${' '.repeat(indent)}`),
  };
  render(doc, sink, page, rightmost);
  return text;
}

/** Pending work: the documents from `next` on. They are outside any group that fits. */
interface PendingDocs {
  readonly docs: readonly Doc[];
  next: number;
  readonly indent: number;
}

/** Loose alignment beyond the column `rightmost` becomes indentation. */
export function render(whole: Doc, sink: LayoutSink, page = codePage, rightmost = Infinity): void {
  let { column } = page;
  // An explicit stack, because generated code is nested as deeply as the spec.
  const tasks: PendingDocs[] = [];
  const begin = (doc: Doc, indent: number): void => {
    tasks.push({ docs: isSequence(doc) ? doc : [doc], next: 0, indent });
  };
  begin(whole, column);
  while (tasks.length > 0) {
    const task = tasks[tasks.length - 1] as PendingDocs;
    if (task.next === task.docs.length) {
      tasks.pop();
      continue;
    }
    let { indent } = task;
    let doc = task.docs[task.next++] ?? '';
    while (typeof doc !== 'string' && !isSequence(doc) && (doc.kind === 'mark' || doc.kind === 'nest')) {
      if (doc.kind === 'mark') sink.mark?.(doc.span);
      else indent += doc.by;
      doc = doc.doc;
    }
    if (typeof doc === 'string') {
      sink.write(doc);
      column += doc.length;
    } else if (isSequence(doc)) {
      tasks.push({ docs: doc, next: 0, indent });
    } else if (doc.kind === 'line') {
      sink.newLine(indent);
      column = indent;
    } else if (doc.kind === 'list' || doc.kind === 'group') {
      const width = page.width - column;
      const left = widthAfter(doc, width, true);
      if (fits(left, tasks, page.after)) {
        writeFlat(doc, sink);
        column += width - left;
      } else begin(doc.kind === 'list' ? spelledOut(doc) : doc.doc, indent);
    } else if (doc.kind === 'align') {
      begin(doc.doc, doc.loose && column > rightmost ? indent + looseIndent : column);
    } else if (doc.doc.length < 2) {
      begin(doc.doc, indent);
    } else {
      const { separator } = doc;
      const [first = '', next = ''] = doc.doc;
      const gap =
        widthAfter([first, separator, ' ', next, separator], page.width - column, true) < 0 ? line : ' ';
      begin([group(first), separator, gap, fill(separator, doc.doc.slice(1))], indent);
    }
  }
}

/** Writes a document that fits on one line. */
function writeFlat(doc: Doc, sink: LayoutSink): void {
  if (typeof doc === 'string') sink.write(doc);
  else if (isSequence(doc))
    for (let index = 0; index < doc.length; index++) writeFlat(doc[index] ?? '', sink);
  else if (doc.kind === 'list') {
    const { items } = doc;
    for (let index = 0; index < items.length; index++) {
      sink.write(index === 0 ? doc.open : ', ');
      writeFlat(items[index] ?? '', sink);
    }
    sink.write(doc.close);
  } else if (doc.kind === 'line') sink.write(doc.flat ?? '');
  else {
    if (doc.kind === 'mark') sink.mark?.(doc.span);
    writeFlat(doc.kind === 'fill' ? join(doc.doc, [doc.separator, line]) : doc.doc, sink);
  }
}

/** True if `width`, which remains after a group, has room for the text up to the next possible break. */
function fits(width: number, rest: readonly PendingDocs[], after: string | undefined): boolean {
  let left = width;
  if (after === undefined) return left >= 0;
  for (let index = rest.length - 1; index >= 0 && left >= 0 && left < Infinity; index--) {
    const { docs, next } = rest[index] as PendingDocs;
    left = widthAfter(docs, left, false, next);
  }
  return left >= after.length;
}

/**
 * The width that remains after `doc`. It is negative if the text does not fit, and infinite if the line ends before. A
 * sequence counts from the index `first`.
 */
function widthAfter(doc: Doc, width: number, flat: boolean, first = 0): number {
  if (typeof doc === 'string') return width - doc.length;
  if (isSequence(doc)) {
    let left = width;
    for (let index = first; index < doc.length && left >= 0 && left < Infinity; index++) {
      const part = doc[index] ?? '';
      left = typeof part === 'string' ? left - part.length : widthAfter(part, left, flat);
    }
    return left;
  }
  if (doc.kind === 'list') return flat ? width - doc.width : widthAfter(spelledOut(doc), width, flat);
  if (doc.kind === 'line') return !flat ? Infinity : doc.flat === undefined ? -1 : width - doc.flat.length;
  return widthAfter(doc.kind === 'fill' ? join(doc.doc, [doc.separator, line]) : doc.doc, width, flat);
}
