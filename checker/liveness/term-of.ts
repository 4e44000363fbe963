import type { Formula } from '../model/index.ts';
import { TermTable } from './terms.ts';
import type { Term } from './terms.ts';

/** The formula with TRUE for its eventualities. A finite behaviour that violates the result also violates the formula. */
export function safetyPartOf(formula: Formula): Formula {
  const weakened = (term: Term): Formula => {
    if (term.kind === 'leaf') return term.positive ? term.leaf : { kind: 'not', operand: term.leaf };
    if (term.kind === 'and' || term.kind === 'or')
      return { kind: term.kind, operands: term.operands.map(weakened) };
    if (term.kind === 'always') return { kind: 'always', operand: weakened(term.operand) };
    return { kind: 'constant', value: term.kind !== 'constant' || term.value };
  };
  return weakened(termOf(new TermTable(), formula));
}

/** Converts a formula to negation normal form, rewriting ~>, => and <=>. */
export function termOf(table: TermTable, formula: Formula): Term {
  const of = (each: Formula): Term => termOf(table, each);
  switch (formula.kind) {
    case 'constant':
      return table.constant(formula.value);
    case 'state':
    case 'action':
      return table.leaf(formula, true);
    case 'not':
      return table.not(of(formula.operand));
    case 'and':
      return table.and(formula.operands.map(of));
    case 'or':
      return table.or(formula.operands.map(of));
    case 'implies':
      return table.or([table.not(of(formula.left)), of(formula.right)]);
    case 'equivalent': {
      const left = of(formula.left);
      const right = of(formula.right);
      return table.or([table.and([left, right]), table.and([table.not(left), table.not(right)])]);
    }
    case 'leadsTo':
      return table.always(table.or([table.not(of(formula.left)), table.eventually(of(formula.right))]));
    case 'always':
      return table.always(of(formula.operand));
    case 'eventually':
      return table.eventually(of(formula.operand));
  }
}
