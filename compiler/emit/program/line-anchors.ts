/**
 * Generated code is committed and reviewed, and it mentions many lines of the spec. If these were plain numbers, one
 * new line at the top of the spec would change them all.
 *
 * So a module gives each line as an offset from an *anchor*: the definition, macro, label or process above it. One
 * table has the lines of the anchors:
 *
 *     const line$ = { Fits: 18, Related: 23 };
 *     const $Fits_51a2 = site('Expressions.tla', line$.Fits + 3, 25, 'limit > 10');
 *
 * An edit then changes only the code under its own anchor, and that table.
 */
import type { Doc } from '../../layout/index.ts';
import type { LoweredSpec } from '../../lower/index.ts';
import { spanText } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';
import { lines } from '../text/literals.ts';
import { identifierFor, quote, tagOf, uniqueName } from '../text/names.ts';
import { fileNameOf } from '../text/spans.ts';

export interface LineAnchor {
  /** Its key in the table. It is unique in the module. */
  readonly name: string;
  readonly line: number;
}

/** TLA+ names contain no `$`, so this name is always free. */
const tableName = 'line$';

export class LineAnchors {
  /** For each file name, the nearest anchor on or above each line, up to the last anchor. */
  private readonly files = new Map<string, (LineAnchor | undefined)[]>();
  private readonly used = new Set<LineAnchor>();

  /**
   * Without a spec there are no anchors, and all lines are plain numbers. That suits code that nobody commits, such as
   * a model's.
   */
  constructor(spec?: LoweredSpec) {
    if (spec === undefined) return;
    const names = new Set<string>();
    const nextNumbers = new Map<string, number>();
    const add = (hint: string, span: Span | undefined): void => {
      if (span === undefined) return;
      const file = fileNameOf(span.source);
      const { line } = span.source.positionAt(span.start);
      const own = this.files.get(file) ?? [];
      this.files.set(file, own);
      own[line] ??= { name: uniqueName(identifierFor(hint), (one) => names.has(one), nextNumbers), line };
      names.add(own[line].name);
    };
    const {
      archetypes = [],
      procedures = [],
      macros = [],
      instances = [],
      processes = [],
      globals = [],
    } = spec.algorithm ?? {};
    const bodies = [...archetypes, ...procedures];
    for (const { symbol } of spec.operators) add(symbol.name, symbol.definition.span);
    for (const { sections } of bodies) for (const { label, span } of sections) add(label, span);
    for (const { name, span } of [...bodies, ...macros, ...instances, ...processes]) add(name, span);
    for (const { symbol } of globals) add(symbol.name, symbol.span);
    for (const { span } of spec.assumptions) add(`ASSUME_${tagOf(spanText(span))}`, span);
    for (const own of this.files.values())
      for (let line = 1; line < own.length; line += 1) own[line] ??= own[line - 1];
  }

  /** The nearest anchor on or above a line. */
  above(file: string, line: number): LineAnchor | undefined {
    const own = this.files.get(file) ?? [];
    return own[Math.min(line, own.length - 1)];
  }

  /** The code for the number of a line: `line$.Send + 2`. */
  lineCode(line: number, anchor: LineAnchor | undefined): string {
    if (anchor === undefined) return String(line);
    this.used.add(anchor);
    return `${tableName}.${anchor.name}${line === anchor.line ? '' : ` + ${line - anchor.line}`}`;
  }

  /** The code for a string that may begin with a place, such as `pay.tla:20`. */
  placeCode(text: string): string {
    const [, file = '', line = '', rest = ''] = /^([\w.-]+):(\d+)([\w ]*)$/.exec(text) ?? [];
    const anchor = this.above(file, Number(line));
    return anchor === undefined
      ? quote(text)
      : `\`${file}:\${${this.lineCode(Number(line), anchor)}}${rest}\``;
  }

  /** Declares the table of the anchors in use, with a row for each file. Call it after emitting all other code. */
  declarations(): readonly Doc[] {
    const rows = [...this.files.values()]
      .map((own) =>
        [...new Set(own)]
          .flatMap((one) => (one && this.used.has(one) ? `${one.name}: ${one.line}` : []))
          .join(', '),
      )
      .filter((row) => row !== '');
    return rows.length === 0 ? [] : [[`const ${tableName} = `, lines('{', rows, '}'), ';']];
  }
}
