/**
 * A run-time error must name its expression and its position in the spec, with or without a source map. So each call
 * that can fail gets a *site* as its last argument. Sites are constants, which makes passing one free:
 *
 *     const $Majority_480d = site('Expressions.tla', line$.Majority, 13, 'Cardinality(Nodes)');
 *
 * A site is named after its anchor (line-anchors.ts) and a hash of its text, so an edit elsewhere does not rename it.
 * Code without anchors, such as a model's, just numbers its sites.
 */
import type { Span } from '../../source/index.ts';
import { quote, tagOf } from '../text/names.ts';
import { fileNameOf, shortText } from '../text/spans.ts';
import type { LineAnchor, LineAnchors } from './line-anchors.ts';

interface Site {
  readonly name: string;
  readonly span: Span;
  readonly text: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The sites that a module uses. */
export class SiteTable {
  readonly anchors: LineAnchors;
  /** By their offset in the source, to find the site of a span again. */
  private readonly byStart = new Map<number, Site[]>();
  /** The same sites, in the order of their declarations. */
  private readonly byAnchor = new Map<LineAnchor | undefined, Site[]>();
  /** The number of sites that would have each name. */
  private readonly nameCounts = new Map<string, number>();

  constructor(anchors: LineAnchors) {
    this.anchors = anchors;
  }

  /** The constant for an expression's site. */
  nameOf(span: Span): string {
    const { source, start, end } = span;
    const sameStart = listIn(this.byStart, start);
    const known = sameStart.find((site) => site.span.end === end && site.span.source.name === source.name);
    if (known !== undefined) return known.name;
    const { line, column } = source.positionAt(start);
    const file = fileNameOf(source);
    const anchor = this.anchors.above(file, line);
    const siblings = listIn(this.byAnchor, anchor);
    const text = shortText(span);
    const name =
      anchor === undefined ? `$_${siblings.length + 1}` : this.distinct(`$${anchor.name}_${tagOf(text)}`);
    const site = { name, span, text, file, line, column };
    sameStart.push(site);
    siblings.push(site);
    return name;
  }

  /**
   * Appends `$2`, `$3` and so on to a repeated name. An anchor's name has no `$`, so the result is no other site's
   * name.
   */
  private distinct(name: string): string {
    const count = (this.nameCounts.get(name) ?? 0) + 1;
    this.nameCounts.set(name, count);
    return count === 1 ? name : `${name}$${count}`;
  }

  /** Declares the sites in use. `maker` is the local name of the runtime's `site`. */
  declarations(maker: string, isUsed: (name: string) => boolean = () => true): readonly string[] {
    const lines: string[] = [];
    this.byAnchor.forEach((sites, anchor) =>
      sites.forEach(({ name, text, file, line, column }) => {
        if (!isUsed(name)) return;
        const place = `${quote(file)}, ${this.anchors.lineCode(line, anchor)}, ${column}`;
        lines.push(`const ${name} = ${maker}(${place}, ${quote(text)});`);
      }),
    );
    return lines;
  }

  /** Forgets all sites. A model does so before each supplement, which declares its own. */
  clear(): void {
    this.byStart.clear();
    this.byAnchor.clear();
    this.nameCounts.clear();
  }

  get isEmpty(): boolean {
    return this.byStart.size === 0;
  }
}

function listIn<Key>(lists: Map<Key, Site[]>, key: Key): Site[] {
  let list = lists.get(key);
  if (list === undefined) lists.set(key, (list = []));
  return list;
}
