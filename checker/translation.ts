/** An algorithm and its translation are two descriptions of one system. The checker reads one of them, and says so where they may differ. */
import { Source, parseModule, spanText } from '../compiler/internals.ts';
import type { Diagnostic, Span } from '../compiler/internals.ts';
import { plainCrc32 } from '../runtime/crc32.ts';
import type { BuiltModel } from './model/index.ts';
import { placeOf, placeText } from './trace/index.ts';

/** Blanks out the algorithm of a module that has a translation, so that it is read as TLC reads it. */
export function withoutAlgorithm(source: Source): Source {
  const { text, name } = source;
  if (!text.includes('BEGIN TRANSLATION')) return source;
  const { translation, units } = parseModule(source).value;
  const span = units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm.span;
  if (span === undefined || translation === undefined || spanText(translation).trim() === '') return source;
  return new Source(
    name,
    text.slice(0, span.start) + spanText(span).replace(/[^\r\n]/g, ' ') + text.slice(span.end),
  );
}

/** Points to `--translation` where an unknown name is defined between the markers of the translation. */
export function withTranslationHints(
  diagnostics: readonly Diagnostic[],
  sources: readonly Source[],
): readonly Diagnostic[] {
  const translations = sources
    .map(({ text }) => /BEGIN TRANSLATION[^]*END TRANSLATION/.exec(text)?.[0] ?? '')
    .join('\n');
  return diagnostics.map((diagnostic) => {
    const name = /^\w+/.exec(spanText(diagnostic.span))?.[0];
    if (diagnostic.code !== 'MP201' || !new RegExp(`^${name}\\b[^=\\n]*==`, 'm').test(translations))
      return diagnostic;
    return {
      ...diagnostic,
      hint: `Pass --translation to check the translation instead of the algorithm. Only the translation defines ${name}.`,
    };
  });
}

/** Notes each translation that was skipped, unless it is known to be what pcal.trans wrote for such an algorithm. */
export function translationNotes({
  spec,
  fairness,
  assumedFormulas,
  unsentIn,
}: BuiltModel): readonly string[] {
  const { algorithm, outline } = spec.bound.spec;
  if (algorithm === undefined) return [];
  return [...outline.modules.values()].flatMap(({ skippedTranslation: span }) => {
    if (span === undefined || spanText(span).trim() === '') return [];
    // The model itself assumes that an awaited crash comes.
    const doubt = doubtAbout(
      span,
      fairness.length + assumedFormulas.length > (unsentIn === undefined ? 0 : 1),
    );
    if (doubt === undefined) return [];
    return [
      `The algorithm was checked, not its translation (${placeText(placeOf(span))}), which ${doubt}. --translation checks that instead`,
    ];
  });
}

function doubtAbout(translation: Span, isFair: boolean): string | undefined {
  const text = spanText(translation);
  const marker = translation.source.text.slice(0, translation.start).trimEnd().split('\n').at(-1) ?? '';
  const recorded = /(?:checksum|chksum)\(tla\+?\)\s*=\s*"([0-9a-f]+)"/i.exec(marker)?.[1];
  if (recorded !== undefined && parseInt(recorded, 16) !== checksumOf(text)) return 'was edited by hand';
  // pcal.trans also takes fairness from its command line.
  if (!isFair && /\b[WS]F_/.test(text)) return 'has fairness';
  return recorded === undefined ? 'has no checksum and may differ' : undefined;
}

/** As in pcal.trans: the CRC-32 of the lines without their ends. */
function checksumOf(text: string): number {
  return plainCrc32(new TextEncoder().encode(text.replace(/[\r\n]/g, '')));
}
