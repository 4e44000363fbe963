/**
 * Warns when a PlusCal body uses another body's local. pcal.trans allows it, but indexes the variable with the reader's
 * own `self`, which is rarely intended.
 */
import { relatedAt, warningAt } from '../../diagnostics/index.ts';
import { nodesIn } from '../../syntax/index.ts';
import type { Name } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';

export const localsStayLocal: Rule = ({ algorithm, bodies, symbolOf }) => {
  if (algorithm.dialect !== 'pluscal') return [];
  return bodies.flatMap((body) => {
    const own = new Set<unknown>([...body.params, ...body.variables]);
    return nodesIn([body.variables, body.statements]).flatMap((node) => {
      const symbol = symbolOf(node);
      const local =
        (symbol?.kind === 'variable' && (symbol.scope === 'process' || symbol.scope === 'procedure')) ||
        symbol?.kind === 'archetypeParameter';
      if (!local || own.has(symbol.declaration)) return [];
      const { name } = node as { readonly name?: Name } & typeof node;
      if (name === undefined) return [];
      return warningAt('MP904', name.span, `${name.text} is a local of another process or procedure.`, {
        related: relatedAt(symbol.span, 'declared here'),
        hint: 'Use a global function indexed by process. Here the local is indexed by the identity of the running process.',
      });
    });
  });
};
