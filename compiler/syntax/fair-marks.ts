/**
 * Attaches the comment `\* @fair` to its statement. docs/language/fairness.md explains what it means.
 *
 *     \* @fair
 *     either { ticks := 1 - ticks; } or { served := TRUE; }
 *
 * The grammar never sees comments. So each mark is filed under the token that follows it, and a statement *claims* the
 * mark of its first token. A mark that nobody claims gets a warning. So does one at the end of a line of code, because
 * its author probably meant that line and not the next.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { firstWhere } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type { Algorithm, Statement } from './algorithms.ts';
import { innerStatements } from './inner-statements.ts';
import type { TokenText } from './lexer.ts';

const pattern = /^[\\(]\*+\s*@fair\b/;

/** Code that a mark may follow on its line: a label, or the start of a block that offers no choice. */
const mayPrecedeMark = /^(?!.*\b(?:either|or|with)\b)(?:.*(?:[:{]|:\s*[+-]|\b(?:do|then|else|begin)))?$/;

/** The marks in the text of an algorithm that no statement has claimed yet. */
export class FairMarks {
  /** The unclaimed marks, by the offset of the next token. */
  private readonly pending = new Map<number, Span>();
  /** The offsets of the tokens whose mark ends the line of other code. */
  private readonly trailing = new Set<number>();
  /** The marks that were claimed although they end the line of other code. */
  private readonly misplaced = new Set<Span>();

  constructor({ source, comments, tokens }: TokenText) {
    for (const { start, end } of comments) {
      if (!pattern.test(source.text.slice(start, end))) continue;
      const firstFrom = (offset: number): number =>
        firstWhere(0, tokens.length, (at) => (tokens[at]?.startOffset ?? offset) >= offset);
      const next = tokens[firstFrom(end)];
      if (next === undefined) continue;
      this.pending.set(next.startOffset, { source, start, end });
      const line = tokens.slice(firstFrom(source.text.lastIndexOf('\n', start) + 1), firstFrom(end));
      const endsLine = source.text.slice(start, next.startOffset).includes('\n');
      if (endsLine && !mayPrecedeMark.test(line.map(({ image }) => image).join(' ')))
        this.trailing.add(next.startOffset);
    }
  }

  /** Returns true, and uses up the mark, if one precedes the token at this offset. */
  claim(offset: number): boolean {
    const span = this.pending.get(offset);
    if (span !== undefined && this.trailing.has(offset)) this.misplaced.add(span);
    return this.pending.delete(offset);
  }

  /** Warns of the marks before `end` that precede no statement, or that seem to be about the code before them. */
  warnings(end: number): readonly Diagnostic[] {
    const misplaced = [...this.misplaced].map((span) =>
      warningAt(
        'MP913',
        span,
        '`@fair` at the end of a line has no effect on that line. It marks the next statement.',
        {
          hint: 'Put the comment on a line of its own, directly above the `either`.',
        },
      ),
    );
    const unused = [...this.pending.values()]
      .filter(({ start }) => start < end)
      .map((span) =>
        warningAt('MP913', span, 'No statement follows this `@fair`, so it has no effect.', {
          hint: 'Put the comment directly above an `either`.',
        }),
      );
    return [...misplaced, ...unused];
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
