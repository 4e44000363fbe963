/**
 * A slightly wrong annotation is an ordinary comment, so the user would believe in a type or in fairness that nothing
 * checks. This file warns of the likely cases:
 *
 *     \* @values: Nat                names nothing
 *     \* seats @values A.x: Nat      does not start its line
 *     \* @Fair                       is misspelt
 *
 * The patterns are cautious, because prose may mention these tags too.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { spanText, startsIn } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { annotationHead, commentLines, sentenceStart } from './annotations.ts';
import type { Comment } from './lexer.ts';

const withoutName = /^@(values|reads|writes|indices)(?:\s*:\s*|\s*$)/;
/** An annotation after other text, unless a sentence goes on around it. */
const afterOtherText =
  /^(?!\\\*).*\s(@(?:values|reads|writes|indices)[ \t]+(?:\w+\.)?\w+(?:\[_\])*[ \t]*:)(?!.*(?: [a-z]+ [a-z]|\.$))/;
const commentOpening = /[\\(]\*+\s*$/;

export function misplacedAnnotations(
  { source }: Span,
  comments: readonly Comment[],
  algorithm: Span | undefined,
): readonly Diagnostic[] {
  if (!/@ ?(?:fair|values|reads|writes|indices)/i.test(source.text)) return [];
  return commentLines(source, comments, algorithm).flatMap((line) => {
    const text = spanText(line);
    const ignored = (cause: string, hint: string): readonly Diagnostic[] => [
      warningAt('MP912', line, `This is not read as an annotation: ${cause}.`, { hint }),
    ];
    const [start, tag] = withoutName.exec(text) ?? [];
    if (start !== undefined && !sentenceStart.test(text.slice(start.length)))
      return ignored('it names nothing', `Write @${tag} Archetype.name: Set.`);
    const mark = annotationHead.test(text) ? undefined : afterOtherText.exec(text)?.[1];
    if (mark !== undefined) return ignored('text precedes it', `Start a line of the comment with ${mark}`);
    if (algorithm === undefined) return [];
    const isMeant = startsIn(line, algorithm) ? isMalformedFairMark(line, text) : text === '@fair';
    const hint = 'Write `\\* @fair` as a comment of its own, directly above an `either`.';
    return isMeant ? [warningAt('MP913', line, 'This comment makes nothing fair.', { hint })] : [];
  });
}

/** True if a line of comment looks like `@fair`, but is misspelt or is not the first text of its comment. */
function isMalformedFairMark({ source, start }: Span, text: string): boolean {
  if (!/^@ ?fair|\s@fair$/i.test(text)) return false;
  if (!/^@fair\b/.test(text)) return true;
  return !commentOpening.test(source.text.slice(Math.max(0, start - 200), start));
}
