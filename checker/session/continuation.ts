import type { BuiltModel, Formula, State } from '../model/index.ts';

/**
 * The model of all behaviours that begin with `states`. Its only initial state is the last of them, and its temporal
 * formulas say what is left to hold from there. For example, `<>Done` is settled if Done held on the way.
 */
export function continuationOf(model: BuiltModel, states: readonly State[]): BuiltModel {
  const progress = new Progression();
  const remainder = (formula: Formula): Formula =>
    states.slice(1).reduce((rest, next, at) => progress.after(rest, states[at] as State, next), formula);
  // A search may invalidate states, but not values.
  const start = model.valuesOf(states.at(-1) as State).slice();
  const changes: Partial<BuiltModel> = {
    initialStates: (visit) => visit(model.stateOf(start)),
    properties: model.properties.map((property) => ({
      ...property,
      formula: remainder(property.formula),
      whole: property.formula,
    })),
    assumedFormulas: model.assumedFormulas.map(remainder),
    // These are claims about the whole state space.
    postconditions: [],
    possible: [],
    isContinuation: true,
  };
  return Object.assign(Object.create(model) as BuiltModel, changes);
}

/** Formula progression, as used in runtime verification. Equal results are one object, so that formulas stay small. */
class Progression {
  private readonly numbers = new Map<Formula, number>();
  private readonly built = new Map<string, Formula>();

  /** The formula that must hold from `next`, for `formula` to hold from `state`. */
  after(formula: Formula, state: State, next: State): Formula {
    const after = (part: Formula): Formula => this.after(part, state, next);
    switch (formula.kind) {
      case 'constant':
        return formula;
      case 'state':
        return { kind: 'constant', value: formula.holds(state) };
      case 'action':
        return { kind: 'constant', value: formula.holds(state, next) };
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
        const right: Formula = { kind: 'eventually', operand: formula.right };
        return after({ kind: 'always', operand: { kind: 'implies', left: formula.left, right } });
      }
    }
  }

  private not(operand: Formula): Formula {
    if (operand.kind === 'constant') return { kind: 'constant', value: !operand.value };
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
    return operands[0] ?? { kind: 'constant', value: kind === 'and' };
  }

  private shared(formula: Formula, operands: readonly Formula[]): Formula {
    const { numbers, built } = this;
    for (const operand of operands) if (!numbers.has(operand)) numbers.set(operand, numbers.size);
    const key = `${formula.kind} ${operands
      .map((operand) => numbers.get(operand))
      .sort()
      .join()}`;
    if (!built.has(key)) built.set(key, formula);
    return built.get(key) as Formula;
  }
}
