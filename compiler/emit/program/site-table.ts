import { spanText } from '../../source/index.ts';
import type { Span } from '../../source/index.ts';
import { quote, tagOf } from '../text/names.ts';
import { fileNameOf } from './landmarks.ts';
import type { Landmark, Landmarks } from './landmarks.ts';

const longestText = 72;

/** The text of an expression on one line, cut when long. */
export function shortText(span: Span): string {
  const text = spanText(span)
    .replace(/\s{2,}|[^\S ]/g, ' ')
    .trim();
  return text.length <= longestText ? text : `${text.slice(0, longestText - 3)}...`;
}

interface Site {
  readonly name: string;
  readonly span: Span;
  readonly text: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The sites a module uses. Each is a constant that is named after its landmark and its text, as in `$Send_3f2a`. */
export class SiteTable {
  readonly landmarks: Landmarks;
  private readonly byStart = new Map<number, Site[]>();
  private readonly byLandmark = new Map<Landmark | undefined, Site[]>();
  /** The number of sites that would have each name. */
  private readonly namesakes = new Map<string, number>();

  constructor(landmarks: Landmarks) {
    this.landmarks = landmarks;
  }

  /** The constant for an expression's site. */
  nameOf(span: Span): string {
    const { source, start, end } = span;
    const rivals = listIn(this.byStart, start);
    const known = rivals.find((site) => site.span.end === end && site.span.source.name === source.name);
    if (known !== undefined) return known.name;
    const { line, column } = source.positionAt(start);
    const file = fileNameOf(source);
    const landmark = this.landmarks.above(file, line);
    const siblings = listIn(this.byLandmark, landmark);
    const text = shortText(span);
    const name =
      landmark === undefined ? `$_${siblings.length + 1}` : this.distinct(`$${landmark.name}_${tagOf(text)}`);
    const site = { name, span, text, file, line, column };
    rivals.push(site);
    siblings.push(site);
    return name;
  }

  /** A `$` cannot be part of a landmark's name, so the number makes no other site's name. */
  private distinct(name: string): string {
    const count = (this.namesakes.get(name) ?? 0) + 1;
    this.namesakes.set(name, count);
    return count === 1 ? name : `${name}$${count}`;
  }

  /** Declares the sites in use. `maker` is the local name of the runtime's `site`. */
  declarations(maker: string, isUsed: (name: string) => boolean = () => true): readonly string[] {
    const lines: string[] = [];
    this.byLandmark.forEach((sites, landmark) =>
      sites.forEach(({ name, text, file, line, column }) => {
        if (!isUsed(name)) return;
        const place = `${quote(file)}, ${this.landmarks.lineCode(line, landmark)}, ${column}`;
        lines.push(`const ${name} = ${maker}(${place}, ${quote(text)});`);
      }),
    );
    return lines;
  }

  clear(): void {
    this.byStart.clear();
    this.byLandmark.clear();
    this.namesakes.clear();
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
