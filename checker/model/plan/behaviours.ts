import type {
  FormulaLevel,
  Levels,
  Core,
  LoweredOperator,
  LoweredSpec,
  ModelLayout,
} from '../../../compiler/internals.ts';
import { levelOf, anyCore } from '../../../compiler/internals.ts';
import { InitialPredicate } from './initial-predicate.ts';
import type { Unfolding } from './unfold.ts';

/** The definitions that may describe the behaviours of a plain specification, most likely first. */
export interface BehaviourCandidates {
  /** Formulas of the form `Init /\ [][Next]_vars /\ ...`. */
  readonly specifications: readonly string[];
  /** State predicates that give every variable a value. */
  readonly initials: readonly string[];
  /** Actions that are not part of another action, or are called Next. */
  readonly nexts: readonly string[];
}

/** Finds the candidates by their form. Names only rank them. */
export function behaviourCandidates(
  spec: LoweredSpec,
  layout: ModelLayout,
  levels: Levels,
  unfolding: Unfolding,
): BehaviourCandidates {
  const atLevel = (level: FormulaLevel): readonly LoweredOperator[] =>
    spec.operators.filter(({ symbol }) => levels.ofDefinition(symbol) === level);
  const conjuncts = (core: Core): readonly Core[] => {
    if (core.kind === 'let') return conjuncts(core.body);
    if (core.kind === 'primitive' && core.operator === '/\\') return core.args.flatMap(conjuncts);
    const unfolded = levels.of(core) === levelOf.temporal ? unfolding.once(core) : undefined;
    return unfolded === undefined ? [core] : conjuncts(unfolded);
  };
  const isInitial = (parts: readonly Core[]): boolean => {
    const predicate = new InitialPredicate(layout, levels, unfolding);
    for (const part of parts) if (levels.of(part) === levelOf.state) predicate.action(part);
    return predicate.missing.length === 0;
  };
  const isSpecification = ({ definition }: LoweredOperator): boolean => {
    const parts = conjuncts(definition.body);
    return (
      isInitial(parts) && parts.some((part) => part.kind === 'primitive' && part.args[0]?.kind === 'action')
    );
  };
  const actions = atLevel(levelOf.action);
  const isOutermost = ({ symbol }: LoweredOperator): boolean =>
    symbol.name === 'Next' ||
    !actions.some(({ definition }) =>
      anyCore(definition.body, (node) => node.kind === 'apply' && node.operator === symbol),
    );
  const initials = atLevel(levelOf.state).filter(({ definition }) => isInitial([definition.body]));
  return {
    specifications: ranked(atLevel(levelOf.temporal).filter(isSpecification), 'Spec'),
    initials: ranked(initials, 'Init'),
    nexts: ranked(actions.filter(isOutermost).reverse(), 'Next'),
  };
}

/**
 * Ranks the names that a configuration can use: the usual name, names that contain it, the rest, and type invariants
 * last.
 */
function ranked(operators: readonly LoweredOperator[], usual: string): readonly string[] {
  const rank = (name: string): number =>
    [name === usual, name.includes(usual), !/Type|Inv/.test(name), true].indexOf(true);
  return operators
    .filter(({ params, symbol }) => params.length === 0 && !symbol.name.includes('!'))
    .map(({ symbol }) => symbol.name)
    .sort((a, b) => rank(a) - rank(b));
}
