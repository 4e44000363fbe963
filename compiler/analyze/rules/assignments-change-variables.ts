/**
 * The target of an assignment is a variable of the algorithm, or a parameter of its archetype or procedure (MP501). The
 * parser accepts any name there, so `N := 1` for a constant N ends here.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Symbol } from '../../resolve/index.ts';
import type { AssignmentTarget, Statement } from '../../syntax/index.ts';
import { allStatements, statementLists } from '../analysis.ts';
import type { Rule } from '../analysis.ts';

export const assignmentsChangeVariables: Rule = (analysis) =>
  statementLists(analysis).flatMap((statements) =>
    targetsIn(statements).flatMap((target) => {
      if (target.name.text === '$value') {
        return [
          errorAt('MP501', target.name.span, '$value cannot be assigned to.', {
            hint: 'Use yield to set the value that is stored.',
          }),
        ];
      }
      const symbol = analysis.symbolOf(target);
      return symbol === undefined ? [] : problemOf(target, symbol);
    }),
  );

function targetsIn(statements: readonly Statement[]): readonly AssignmentTarget[] {
  return allStatements(statements).flatMap(({ statement }) =>
    statement.kind === 'assign' ? statement.assignments.map((assignment) => assignment.target) : [],
  );
}

function problemOf(target: AssignmentTarget, symbol: Symbol): readonly Diagnostic[] {
  const what = unassignable(symbol);
  if (what === undefined) return [];
  return [
    errorAt('MP501', target.name.span, `${target.name.text} is ${what}, which cannot be assigned to.`, {
      related: relatedAt(symbol.span, 'declared here'),
      hint:
        symbol.kind === 'translation' && symbol.name === 'pc'
          ? 'Use goto to jump. To return a crashed archetype to its first label, check with --restarts 1.'
          : 'Assign to a variable or parameter of the algorithm.',
    }),
  ];
}

function unassignable(symbol: Symbol): string | undefined {
  switch (symbol.kind) {
    case 'variable':
      return symbol.scope === 'module' ? 'a VARIABLE of the module' : undefined;
    case 'archetypeParameter':
      return undefined;
    case 'constant':
      return 'a constant';
    case 'operator':
    case 'standard':
      return 'an operator';
    case 'function':
      return 'a defined function';
    case 'parameter':
      return 'a parameter of an operator';
    case 'bound':
      return symbol.binder === 'with' ? 'a name bound by with' : 'a bound name';
    case 'self':
      return 'the identity of the process';
    case 'translation':
      return 'part of the translation';
  }
}
