/**
 * Warns of a place where pcal.trans and this compiler disagree (MP908). In `if (c) call P(); return`, pcal.trans moves
 * the `return` or `goto` into the branch. We read it as written, so TLC would check another algorithm.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { innerStatements, listsIn } from '../../syntax/index.ts';
import type { Statement } from '../../syntax/index.ts';
import { headOf } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const callsEndTheirBranches: Rule = ({ algorithm, bodies }) =>
  algorithm.dialect === 'pluscal' && algorithm.syntax === 'c'
    ? bodies.flatMap(({ statements }) => inSequence(statements))
    : [];

function inSequence(statements: readonly Statement[]): readonly Diagnostic[] {
  return statements.flatMap((statement, index) => {
    const inside = listsIn(statement).flatMap(inSequence);
    const call = lastInside(statement);
    const next = statements[index + 1];
    if (call === statement || call.kind !== 'call' || (next?.kind !== 'return' && next?.kind !== 'goto'))
      return inside;
    const between = call.span.source.text.slice(call.span.end, headOf(next).start);
    if (call.span.end > next.span.start || /[^\s;]/.test(between.replace(/\\\*.*|\(\*[^]*?\*\)/g, '')))
      return inside;
    const message = `pcal.trans reads this ${next.kind} as part of the call in the branch before it.`;
    return [...inside, warningAt('MP908', headOf(next), message, { hint: 'Put braces around the call.' })];
  });
}

function lastInside(statement: Statement): Statement {
  const last = innerStatements(statement).at(-1);
  return last === undefined ? statement : lastInside(last);
}
