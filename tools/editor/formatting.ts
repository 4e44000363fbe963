import { configTokens, isConfigKeyword } from '../../checker/config/index.ts';
import { formatAlgorithm, parseModuleOnce, Source, spanText, startsIn } from '../../compiler/internals.ts';
import type { Algorithm, Span } from '../../compiler/internals.ts';
import { placeOf } from './positions.ts';
import type { Edit } from './positions.ts';
import { Refusal } from './refusal.ts';
import type { Document } from './workspace.ts';

export function formattingOf(document: Document): readonly Edit[] {
  if (document.isConfig) return configFormatting(document);
  const old = document.text;
  const text = formattedSpec(document);
  // A small edit keeps the cursor and the marks in the rest of the file.
  let start = 0;
  let kept = 0;
  const shorter = Math.min(old.length, text.length);
  while (start < shorter && old[start] === text[start]) start += 1;
  while (kept < shorter - start && old.at(-1 - kept) === text.at(-1 - kept)) kept += 1;
  if (old === text) return [];
  // Positions cannot split a line end or a surrogate pair, so the edit covers whole lines.
  start = start === 0 ? 0 : old.lastIndexOf('\n', start - 1) + 1;
  kept = old.length - (old.indexOf('\n', old.length - kept) + 1 || old.length);
  return [
    {
      span: { source: document, start, end: old.length - kept },
      text: text.slice(start, text.length - kept),
    },
  ];
}

/** As `mpcal-ts format` does. The lines with syntax errors stay as they are, or else the sections around them. */
function formattedSpec(document: Document): string {
  const { value, diagnostics } = parseModuleOnce(document);
  const algorithm = value.units.find((unit) => unit.kind === 'algorithmUnit')?.algorithm;
  if (algorithm === undefined) return document.text;
  const errors = diagnostics
    .filter(({ severity, span }) => severity === 'error' && startsIn(span, algorithm.span))
    .map(({ span }) => span);
  const attempts = [errors.map(linesOf), errors.map((span) => linesOf(sectionAt(span, algorithm)))];
  let problem = '';
  for (const kept of errors.length === 0 ? [[]] : attempts) {
    const result = formattedWithout(kept, document);
    if (result.text !== undefined) return result.text;
    problem = result.problem;
  }
  const [first] = errors;
  throw new Refusal(
    first
      ? `The algorithm cannot be formatted until the syntax error at ${placeOf(first)} is fixed.`
      : problem,
  );
}

/** Hides some spans in comments while the rest is formatted. */
function formattedWithout(
  spans: readonly Span[],
  source: Source,
): { readonly text?: string; readonly problem: string } {
  let mark = '\\* kept';
  while (source.text.includes(mark)) mark += '_';
  const kept: Span[] = [];
  let text = '';
  for (const span of spans.toSorted((a, b) => a.start - b.start)) {
    const from = kept.at(-1)?.end ?? 0;
    if (span.start >= from) text += `${source.text.slice(from, span.start)}${mark}${kept.push(span) - 1}`;
  }
  text += source.text.slice(kept.at(-1)?.end ?? 0);
  const { value, diagnostics } = formatAlgorithm(parseModuleOnce(new Source(source.name, text)));
  const problem = diagnostics.at(-1);
  if (value === undefined) return { problem: `${problem?.message} ${problem?.hint ?? ''}`.trim() };
  const marks = new RegExp(`[ \\t]*\\\\\\*${mark.slice(2)}(\\d+)`, 'g');
  return {
    text: value.replace(marks, (_, index: string) => spanText(kept[Number(index)] as Span)),
    problem: '',
  };
}

function linesOf({ source, start, end }: Span): Span {
  const first = source.positionAt(start);
  const last = source.positionAt(end);
  return {
    source,
    start: start - first.column + 1,
    end: end - last.column + 1 + source.lineText(last.line).length,
  };
}

function sectionAt(error: Span, algorithm: Algorithm): Span {
  const {
    define,
    macros,
    procedures,
    archetypes,
    mappingMacros,
    processes,
    instances,
    body = [],
  } = algorithm;
  const parts = [define, macros, procedures, archetypes, mappingMacros, processes, instances, body].flat();
  return parts.find(({ span }) => startsIn(error, span))?.span ?? error;
}

/** Statements start at the margin, and their further lines are indented. Only white space between tokens changes. */
function configFormatting(source: Document): readonly Edit[] {
  const { tokens } = configTokens(source);
  let depth = 0;
  return tokens.flatMap((token, index): readonly Edit[] => {
    const before = tokens[index - 1];
    const gap = { source, start: before?.span.end ?? 0, end: token.span.start };
    const old = spanText(gap);
    const is = (one: typeof before, ...texts: readonly string[]): boolean =>
      one !== undefined && one.kind !== 'string' && texts.includes(one.text);
    if (is(before, '{', '[', '(', '<<')) depth += 1;
    if (is(before, '}', ']', ')', '>>')) depth -= 1;
    const isStatement = token.kind === 'name' && isConfigKeyword(token.text);
    if (isStatement) depth = 0;
    let text = old.replace(/[ \t]+(?=[\r\n])/g, '');
    if (/[\r\n]/.test(old) || before === undefined) {
      // The further lines of a value keep their alignment.
      const margin = isStatement || token.kind === 'end' ? '' : '    ';
      if (depth === 0) text = text.replace(/(^|[\r\n])[ \t]*$/, `$1${margin}`);
    } else if (old.trim() === '' && token.kind !== 'end') {
      if (is(token, ',')) text = '';
      else if (old !== '' || is(token, '=', '<-') || is(before, '=', '<-', ',')) text = ' ';
    }
    return text === old ? [] : [{ span: gap, text }];
  });
}
