/**
 * Finds the generated parts of a file, so that the parser can skip them.
 *
 * pcal.trans writes TLA+ between `\* BEGIN TRANSLATION` and `\* END TRANSLATION`. `mpcal-ts pluscal` writes between
 * similar PLUSCAL and RESOURCES markers. That text may be stale or broken, and the algorithm is the truth. So it is
 * replaced by spaces, which keeps every offset valid.
 *
 * The search is by line and ignores comments, because the text between the markers may be anything.
 */
import { errorAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';

/** The parts of a file that pcal.trans and the MPCal compiler generated. */
export interface TranslationRegions {
  readonly translation: Span | undefined;
  readonly pluscalTranslation: Span | undefined;
  /** The definitions that stand in for `EXTENDS Resources`. */
  readonly resources: Span | undefined;
  /** The source's text with the regions blanked out; offsets are the same. */
  readonly text: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** Each kind of region, keyed by the text that precedes `TRANSLATION` in its markers. */
const regionNames = { '': 'TLA+', 'PLUSCAL ': 'PlusCal', 'RESOURCES ': 'Resources' } as const;

/** A line that begins or ends a region. */
interface Marker {
  readonly span: Span;
  readonly begin: boolean;
  /** The offset of the next line. */
  readonly lineEnd: number;
  readonly lineStart: number;
}

/** Finds the regions from the offset `start` on. With `keep`, the TLA+ translation is not blanked out. */
export function translationRegions(source: Source, start: number, keep = false): TranslationRegions {
  const diagnostics: Diagnostic[] = [];
  const translation = region(source, start, '', diagnostics);
  const pluscalTranslation = region(source, start, 'PLUSCAL ', diagnostics);
  const resources = region(source, start, 'RESOURCES ', diagnostics);
  let text = source.text;
  for (const span of [keep ? undefined : translation, pluscalTranslation, resources])
    if (span !== undefined) text = blanked(text, span);
  return { translation, pluscalTranslation, resources, text, diagnostics };
}

/** The text between the first pair of markers of one kind. Reports markers that are unpaired or repeated. */
function region(
  source: Source,
  from: number,
  kind: keyof typeof regionNames,
  diagnostics: Diagnostic[],
): Span | undefined {
  const pattern = new RegExp(
    `^[ \\t]*(\\\\\\*+[ \\t]*(BEGIN|END) ${kind}TRANSLATION\\b)[^\\r\\n]*(?:\\r\\n|\\n|\\r|$)`,
    'gm',
  );
  const markers: Marker[] = [];
  for (const match of source.text.matchAll(pattern)) {
    if (match.index < from) continue;
    const start = match.index + match[0].indexOf('\\');
    const span = { source, start, end: start + (match[1] ?? '').length };
    markers.push({
      span,
      begin: match[2] === 'BEGIN',
      lineStart: match.index,
      lineEnd: match.index + match[0].length,
    });
  }
  const [begin, end, extra] = markers;
  if (begin === undefined) return undefined;
  if (!begin.begin) {
    const message = `END ${kind}TRANSLATION has no BEGIN ${kind}TRANSLATION before it.`;
    diagnostics.push(
      errorAt('MP107', begin.span, message, { hint: 'Put the markers in order, or remove both.' }),
    );
    return undefined;
  }
  if (end === undefined || end.begin) {
    const message = `BEGIN ${kind}TRANSLATION has no matching END ${kind}TRANSLATION.`;
    const related = end === undefined ? [] : [{ span: end.span, message: 'the next one begins here' }];
    const hint = `Add a line \`\\* END ${kind}TRANSLATION\`.`;
    diagnostics.push(errorAt('MP107', begin.span, message, { related, hint }));
    return undefined;
  }
  if (extra !== undefined) {
    const message = `There is a second pair of markers for the ${regionNames[kind]} translation.`;
    const related = [{ span: begin.span, message: 'the first one is here' }];
    diagnostics.push(errorAt('MP107', extra.span, message, { related, hint: 'Keep only one pair.' }));
  }
  return { source, start: begin.lineEnd, end: Math.max(begin.lineEnd, end.lineStart) };
}

function blanked(text: string, span: Span): string {
  return text.slice(0, span.start) + ' '.repeat(span.end - span.start) + text.slice(span.end);
}
