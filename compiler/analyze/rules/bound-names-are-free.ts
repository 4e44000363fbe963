/**
 * In plain PlusCal, no step binds the name of an earlier label, process or procedure. The translation defines those
 * names, and SANY rejects `\E a \in S` below `a == ...`.
 */
import { warningAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import { hasActions } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import { nodesIn } from '../../syntax/index.ts';
import type { Name, Statement } from '../../syntax/index.ts';
import type { Rule } from '../analysis.ts';

export const boundNamesAreFree: Rule = ({ algorithm, bodies, spec }) => {
  if (algorithm.dialect === 'mpcal') return [];
  const problems: Diagnostic[] = [];
  const defined = new Map<string, Span>();
  const areLabelsDefined = hasActions(algorithm);
  for (const { name, span, statements } of bodies) {
    let current: Name | undefined;
    const next = (label?: Name): void => {
      if (current !== undefined && areLabelsDefined) defined.set(current.text, current.span);
      current = label;
    };
    for (const node of nodesIn(statements)) {
      if ('label' in node && 'span' in node) {
        const { label } = node as Statement;
        if (label !== undefined) next(label.name);
      }
      if (node.kind !== 'name') continue;
      const bound = node as Name;
      const earlier = defined.get(bound.text);
      if (earlier === undefined || !spec.bindings.declarations.has(bound)) continue;
      problems.push(
        warningAt(
          'MP908',
          bound.span,
          `The translation defines ${bound.text} above this step, so SANY rejects the name here.`,
          { related: [{ span: earlier, message: 'generated from this' }], hint: 'Choose another name.' },
        ),
      );
    }
    next();
    defined.set(name, span);
  }
  return problems;
};
