import type { Formula } from './formula.ts';
import type { State } from './model.ts';

const truths: readonly [Formula, Formula] = [
  { kind: 'constant', value: false },
  { kind: 'constant', value: true },
];
const constant = (value: boolean): Formula => truths[value ? 1 : 0];

/** Formula progression, as used in runtime verification. Equal results are one object, so that formulas stay small. */
export class Progression {
  private readonly numbers = new Map<Formula, number>();
  private readonly built = new Map<string, Formula>();

  /** The formula that must hold from `next`, for `formula` to hold from `state`. */
  after(formula: Formula, state: State, next: State): Formula {
    const after = (part: Formula): Formula => this.after(part, state, next);
    switch (formula.kind) {
      case 'constant':
        return formula;
      case 'state':
        return constant(formula.holds(state));
      case 'action':
        return constant(formula.holds(state, next));
      case 'not':
        return this.not(after(formula.operand));
      case 'and':
      case 'or':
        return this.joined(formula.kind, formula.operands, after);
      case 'implies':
        return this.joined('or', [this.not(formula.left), formula.right], after);
      case 'equivalent': {
        const { left, right } = formula;
        const both: readonly Formula[] = [
          { kind: 'implies', left, right },
          { kind: 'implies', left: right, right: left },
        ];
        return this.joined('and', both, after);
      }
      case 'always':
        return this.joined('and', [after(formula.operand), formula]);
      case 'eventually':
        return this.joined('or', [after(formula.operand), formula]);
      case 'leadsTo': {
        const right = this.shared({ kind: 'eventually', operand: formula.right }, [formula.right]);
        return this.joined('and', [after({ kind: 'implies', left: formula.left, right }), formula]);
      }
    }
  }

  /** Identifies a result. */
  numberOf(formula: Formula): number {
    const { numbers } = this;
    if (!numbers.has(formula)) numbers.set(formula, numbers.size);
    return numbers.get(formula) as number;
  }

  private not(operand: Formula): Formula {
    if (operand.kind === 'constant') return constant(!operand.value);
    return operand.kind === 'not' ? operand.operand : this.shared({ kind: 'not', operand }, [operand]);
  }

  /** Stops at the first operand that decides, because it may guard the later ones. */
  private joined(
    kind: 'and' | 'or',
    parts: readonly Formula[],
    convert = (part: Formula): Formula => part,
  ): Formula {
    const kept = new Set<Formula>();
    for (const given of parts) {
      const part = convert(given);
      if (part.kind !== 'constant')
        for (const one of part.kind === kind ? part.operands : [part]) kept.add(one);
      else if (part.value === (kind === 'or')) return part;
    }
    const operands = [...kept];
    if (operands.length > 1) return this.shared({ kind, operands }, operands);
    return operands[0] ?? constant(kind === 'and');
  }

  private shared(formula: Formula, operands: readonly Formula[]): Formula {
    const { built } = this;
    const key = `${formula.kind} ${operands
      .map((operand) => this.numberOf(operand))
      .sort()
      .join()}`;
    if (!built.has(key)) built.set(key, formula);
    return built.get(key) as Formula;
  }
}

/**
 * For each remainder of a formula, the formula that it holds from the initial states which owe it.
 * @param debtors Each state, by its key, with what it owes. A state may occur several times.
 * @param text Names these states in a trace.
 */
export function formulasOwedBy(
  debtors: readonly { readonly key: string; readonly debt: Formula }[],
  keyOf: (state: State) => string,
  text: string,
): readonly Formula[] {
  const keysByDebt = new Map<Formula, Set<string>>();
  for (const { key, debt } of debtors)
    if (debt.kind !== 'constant' || !debt.value)
      keysByDebt.set(debt, (keysByDebt.get(debt) ?? new Set<string>()).add(key));
  return [...keysByDebt].map(([right, keys]) => ({
    kind: 'implies',
    left: { kind: 'state', text, holds: (state) => keys.has(keyOf(state)) },
    right,
  }));
}
