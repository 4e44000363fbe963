/**
 * No path through a mapping macro yields twice, and every path through a read body yields. A write path without a yield
 * stores only its assignments to `$variable`. A path that ends in `assert FALSE` is exempt.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Span } from '../../source/index.ts';
import { isBooleanLiteral } from '../../syntax/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { branchesOf, headOf, flatStatements } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const mappingBodiesYieldOnce: Rule = ({ algorithm }) =>
  algorithm.mappingMacros.flatMap((macro) => {
    const { text } = macro.name;
    const problems: Diagnostic[] = [];
    follow(macro.write, start, `The write body of ${text}`, problems);
    return [...readProblems(macro.read, macro.readSpan, `The read body of ${text}`), ...problems];
  });

/** Summarises the paths to a statement: whether some have not yielded, and where one has. */
interface Paths {
  readonly withoutYield: boolean;
  readonly yielded: Span | undefined;
}

const start: Paths = { withoutYield: true, yielded: undefined };

function readProblems(body: readonly Statement[], span: Span, what: string): readonly Diagnostic[] {
  const problems: Diagnostic[] = [];
  const end = follow(body, start, what, problems);
  if (end.withoutYield) {
    problems.push(
      errorAt('MP608', { ...span, end: firstLineEnd(span) }, `${what} has a path that does not yield.`, {
        related: relatedAt(end.yielded, 'other paths yield here'),
        hint: 'Yield a value on every path, or end the path with assert FALSE.',
      }),
    );
  }
  return problems;
}

function follow(
  statements: readonly Statement[],
  before: Paths,
  what: string,
  problems: Diagnostic[],
): Paths {
  let paths = before;
  for (const { statement } of flatStatements(statements)) {
    if (statement.kind === 'errorStatement' || isNeverLeft(statement))
      return { withoutYield: false, yielded: undefined };
    if (statement.kind === 'yield') {
      if (paths.yielded !== undefined) {
        problems.push(
          errorAt('MP608', headOf(statement), `${what} has a path that yields twice.`, {
            related: [{ span: paths.yielded, message: 'the first yield' }],
            hint: 'Remove one yield, or put the two in different branches.',
          }),
        );
      }
      paths = { withoutYield: false, yielded: statement.span };
      continue;
    }
    const ends = branchesOf(statement).map((branch) => follow(branch, paths, what, problems));
    if (ends.length === 0) continue;
    paths = {
      withoutYield: ends.some((end) => end.withoutYield),
      yielded: ends.find((end) => end.yielded !== undefined)?.yielded,
    };
  }
  return paths;
}

/** `assert FALSE` fails and `await FALSE` waits for ever. */
function isNeverLeft(statement: Statement): boolean {
  return (
    (statement.kind === 'assert' || statement.kind === 'await') &&
    isBooleanLiteral(statement.condition, false)
  );
}

function firstLineEnd(span: Span): number {
  const text = span.source.text.slice(span.start, span.end);
  const lineEnd = /\r|\n/.exec(text)?.index ?? text.length;
  return span.start + lineEnd;
}
