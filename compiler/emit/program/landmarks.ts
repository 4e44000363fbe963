/**
 * A module gives each line of the spec as an offset from a landmark: the definition, macro, label or process above it.
 * One table has the lines of the landmarks. So an edit changes the code of its own landmark, and that table.
 */
import type { Doc } from '../../layout/index.ts';
import type { LoweredSpec } from '../../lower/index.ts';
import { spanText } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';
import { lines } from '../text/literals.ts';
import { identifierFor, quote, tagOf, uniqueName } from '../text/names.ts';

export interface Landmark {
  readonly name: string;
  readonly line: number;
}

/** TLA+ names contain no `$`, so this name is always free. */
const tableName = 'line$';

const fileNames = new WeakMap<Span['source'], string>();

/** `specs/raftkvs/raftkvs.tla` -> `raftkvs.tla` */
export function fileNameOf(source: Span['source']): string {
  let file = fileNames.get(source);
  if (file === undefined) fileNames.set(source, (file = source.name.replace(/^.*[/\\]/s, '')));
  return file;
}

export class Landmarks {
  /** For each file name, the landmarks at the indices of their lines. */
  private readonly files = new Map<string, (Landmark | undefined)[]>();
  private readonly used = new Set<Landmark>();

  /** Without a spec there are none, and all lines are plain numbers. */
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
  }

  above(file: string, line: number): Landmark | undefined {
    const own = this.files.get(file) ?? [];
    for (let at = Math.min(line, own.length); at > 0; at -= 1) if (own[at] !== undefined) return own[at];
    return undefined;
  }

  /** The code for the number of a line: `line$.Send + 2`. */
  lineCode(line: number, landmark: Landmark | undefined): string {
    if (landmark === undefined) return String(line);
    this.used.add(landmark);
    return `${tableName}.${landmark.name}${line === landmark.line ? '' : ` + ${line - landmark.line}`}`;
  }

  /** The code for a string that may begin with a place, such as `pay.tla:20`. */
  placeCode(text: string): string {
    const [, file = '', line = '', rest = ''] = /^([\w.-]+):(\d+)([\w ]*)$/.exec(text) ?? [];
    const landmark = this.above(file, Number(line));
    return landmark === undefined
      ? quote(text)
      : `\`${file}:\${${this.lineCode(Number(line), landmark)}}${rest}\``;
  }

  /** Declares the landmarks in use, with a row for each file. */
  declarations(): readonly Doc[] {
    const rows = [...this.files.values()]
      .map((own) =>
        own.flatMap((one) => (one && this.used.has(one) ? `${one.name}: ${one.line}` : [])).join(', '),
      )
      .filter((row) => row !== '');
    return rows.length === 0 ? [] : [[`const ${tableName} = `, lines('{', rows, '}'), ';']];
  }
}
