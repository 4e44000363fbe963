/**
 * The formatter behind `mpcal-ts format`. It overwrites the user's file, so it must never change a spec's meaning or
 * lose a comment. It does not trust the printer for that: it parses its own output, and compares the tree and the
 * comments with the original. If either differs, it reports an error instead. Only the algorithm is formatted, not the
 * TLA+ around it.
 */
import { depthProblem } from '../recovery/depth.ts';
import { errorAt, hasErrors } from '../diagnostics/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { Source, startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { algorithmText as readAlgorithmText, parseModule } from '../syntax/index.ts';
import type { Algorithm, Module, ParsedModule } from '../syntax/index.ts';
import { algorithmText } from './algorithm-printer.ts';
import { sameTree } from './same-tree.ts';
import { Trivia } from './trivia.ts';

/**
 * Formats the algorithm in a spec file, and leaves the rest unchanged. Comments keep their positions. Expressions and
 * simple statements that contain comments are kept verbatim. The result is verified to parse to the same tree.
 *
 * `value` is undefined if the spec has syntax errors, and is the original text if it has no algorithm.
 */
export function formatSpec(source: Source): PhaseResult<string | undefined> {
  const parsed = parseModule(source);
  return hasErrors(parsed.diagnostics)
    ? { value: undefined, diagnostics: parsed.diagnostics }
    : formatAlgorithm(parsed);
}

/** Like `formatSpec`, but accepts syntax errors outside the algorithm. */
export function formatAlgorithm({
  value: module,
  diagnostics,
}: ParsedModule): PhaseResult<string | undefined> {
  const { source } = module.span;
  const depth = depthProblem(module, 'whenWritten');
  if (depth !== undefined) return { value: undefined, diagnostics: [...diagnostics, depth] };
  const algorithm = algorithmOf(module);
  if (algorithm === undefined) return { value: source.text, diagnostics };
  if (hasErrorsIn(algorithm, diagnostics)) return { value: undefined, diagnostics };
  const text = formatted(source, algorithm);
  const again = parseModule(new Source(source.name, text));
  const result = algorithmOf(again.value);
  const unchanged =
    result !== undefined &&
    !hasErrorsIn(result, again.diagnostics) &&
    sameTree(again.value, module) &&
    sameComments(algorithm.span, result.span);
  if (!unchanged) {
    const problem = errorAt(
      'MP801',
      algorithm.name.span,
      `${algorithm.name.text} cannot be formatted without changing its meaning or comments.`,
      { hint: 'Move comments out of the middle of expressions.' },
    );
    return { value: undefined, diagnostics: [...diagnostics, problem] };
  }
  return { value: text, diagnostics };
}

function hasErrorsIn(algorithm: Algorithm, diagnostics: readonly Diagnostic[]): boolean {
  return hasErrors(diagnostics.filter(({ span }) => startsIn(span, algorithm.span)));
}

export function algorithmOf(module: Module): Algorithm | undefined {
  for (const unit of module.units) if (unit.kind === 'algorithmUnit') return unit.algorithm;
  return undefined;
}

function formatted(source: Source, algorithm: Algorithm): string {
  const { start, end } = algorithm.span;
  const lineEnd = /\r\n|\n|\r/.exec(source.text)?.[0] ?? '\n';
  const { line } = source.positionAt(start);
  const column = /^[ \t]*/.exec(source.lineText(line))?.[0].length ?? 0;
  const trivia = new Trivia(source, readAlgorithmText(source, start, end));
  const text = algorithmText(algorithm, { column, trivia }).replaceAll('\n', lineEnd);
  return source.text.slice(0, start) + text + source.text.slice(semicolonAfter(algorithm.span));
}

/** The printer always writes `end algorithm;`, so an existing `;` is replaced too. */
function semicolonAfter({ source, end }: Span): number {
  const rest = /^[ \t]*;/.exec(source.text.slice(end));
  return source.text[end - 1] === ';' || rest === null ? end : end + rest[0].length;
}

/** True if two algorithms have the same comments, ignoring order and indentation. */
function sameComments(before: Span, after: Span): boolean {
  const words = ({ source, start, end }: Span): string =>
    readAlgorithmText(source, start, end)
      .comments.map((comment) => source.text.slice(comment.start, comment.end).replace(/\s+/g, ' ').trim())
      .sort()
      .join('\n');
  return words(before) === words(after);
}
