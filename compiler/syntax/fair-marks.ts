/** The comment `\* @fair` above a statement. docs/language/fairness.md explains it. */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { firstWhere } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Algorithm, Statement } from './algorithms.ts';
import { innerStatements } from './inner-statements.ts';
import type { TokenText } from './lexer.ts';

const pattern = /^[\\(]\*+\s*@fair\b/;

/** The marks in the text of an algorithm that no statement has claimed yet. */
export class FairMarks {
  /** By the offset of the next token. */
  private readonly open = new Map<number, Span>();

  constructor({ source, comments, tokens }: TokenText) {
    for (const { start, end } of comments) {
      if (!pattern.test(source.text.slice(start, end))) continue;
      const next = tokens[firstWhere(0, tokens.length, (at) => (tokens[at]?.startOffset ?? end) >= end)];
      if (next !== undefined) this.open.set(next.startOffset, { source, start, end });
    }
  }

  /** True if a mark precedes the token at this offset. */
  claim(offset: number): boolean {
    return this.open.delete(offset);
  }

  /** Warns of the marks before `end` that precede no statement. */
  unclaimed(end: number): readonly Diagnostic[] {
    return [...this.open.values()]
      .filter(({ start }) => start < end)
      .map((span) =>
        warningAt('MP913', span, 'No statement follows this `@fair`, so it has no effect.', {
          hint: 'Put the comment directly above an `either`.',
        }),
      );
  }
}

/** The statements that have a mark, nested ones included. */
export function fairStatements(statements: readonly Statement[]): readonly Statement[] {
  return statements.flatMap((statement) => [
    ...(statement.isFair === true ? [statement] : []),
    ...fairStatements(innerStatements(statement)),
  ]);
}

/** The first statement of a process, archetype or procedure that has a mark. */
export function fairMarkOf({ archetypes, procedures, processes, body = [] }: Algorithm): Span | undefined {
  const statements = [...archetypes, ...procedures, ...processes].flatMap((one) => one.body);
  return fairStatements([...statements, ...body])[0]?.span;
}
