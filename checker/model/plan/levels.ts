import type {
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  LoweredOperator,
} from '../../../compiler/internals.ts';
import { coreChildren, definitionChildren } from '../../../compiler/internals.ts';

/** TLA+'s levels: what a formula speaks of. */
export const levelOf = { constant: 0, state: 1, action: 2, temporal: 3 } as const;
export type FormulaLevel = (typeof levelOf)[keyof typeof levelOf];

const temporalOperators: ReadonlySet<string> = new Set(['[]', '<>', '~>', '-+->']);
const actionOperators: ReadonlySet<string> = new Set(["'", 'UNCHANGED', '\\cdot']);
const temporalNames: ReadonlySet<string> = new Set(['Spec', 'Termination']);
const stateNames: ReadonlySet<string> = new Set(['pc', 'stack', 'vars', 'Init']);
/** Those of the names that pcal.trans defines which are no variables and depend on none. */
export const constantNames: ReadonlySet<string> = new Set(['ProcSet', 'defaultInitValue']);

/** Infers levels, looking through definitions. */
export class Levels {
  /** Those of the modules, and those of every LET that was looked at. */
  private readonly definitions: Map<DefinitionSymbol, CoreDefinition>;
  private readonly known = new Map<DefinitionSymbol, FormulaLevel>();
  private readonly underWay = new Set<DefinitionSymbol>();
  /** Definitions under way that a recursive call took for constant. */
  private readonly assumed = new Set<DefinitionSymbol>();
  private readonly provisional: DefinitionSymbol[] = [];

  constructor(operators: readonly LoweredOperator[]) {
    this.definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
  }

  of(core: CoreArgument): FormulaLevel {
    // ENABLED A says of a state what could come after it.
    if (core.kind === 'primitive' && core.operator === 'ENABLED') return levelOf.state;
    if (core.kind === 'let') for (const inner of core.definitions) this.definitions.set(inner.symbol, inner);
    const own = this.own(core);
    return own === levelOf.temporal ? own : this.highest(coreChildren(core), own);
  }

  ofDefinition(symbol: DefinitionSymbol): FormulaLevel {
    const known = this.known.get(symbol);
    if (known !== undefined) return known;
    const definition = this.definitions.get(symbol);
    if (definition === undefined) return levelOf.constant;
    if (this.underWay.has(symbol)) {
      this.assumed.add(symbol);
      return levelOf.constant;
    }
    this.underWay.add(symbol);
    const level = this.highest(definitionChildren(definition), levelOf.constant);
    this.underWay.delete(symbol);
    this.assumed.delete(symbol);
    this.known.set(symbol, level);
    // Within a mutual recursion the level may be too low, so it is inferred again later.
    if (this.assumed.size > 0) this.provisional.push(symbol);
    else for (const other of this.provisional.splice(0)) this.known.delete(other);
    return level;
  }

  private highest(cores: readonly CoreArgument[], least: FormulaLevel): FormulaLevel {
    let highest = least;
    for (const core of cores) {
      const level = this.of(core);
      if (level > highest) highest = level;
    }
    return highest;
  }

  private own(core: CoreArgument): FormulaLevel {
    switch (core.kind) {
      case 'name': {
        const { symbol } = core;
        if (symbol.kind === 'translation') return levelOfName(symbol.name);
        const isVariable =
          symbol.kind === 'variable' || symbol.kind === 'archetypeParameter' || symbol.kind === 'self';
        return isVariable ? levelOf.state : levelOf.constant;
      }
      case 'apply':
      case 'operatorReference': {
        const { operator } = core;
        if (typeof operator === 'string') return this.ofSymbol(operator);
        if (operator.kind === 'translation') return levelOfName(operator.name);
        return operator.kind === 'operator' || operator.kind === 'function'
          ? this.ofDefinition(operator)
          : levelOf.constant;
      }
      case 'primitive':
        return this.ofSymbol(core.operator);
      case 'action':
        return levelOf.action;
      case 'fairness':
        return levelOf.temporal;
      case 'unbounded':
        return core.construct.length > 2 && core.construct !== 'CHOOSE' ? levelOf.temporal : levelOf.constant;
      default:
        return levelOf.constant;
    }
  }

  private ofSymbol(operator: string): FormulaLevel {
    if (temporalOperators.has(operator)) return levelOf.temporal;
    return actionOperators.has(operator) ? levelOf.action : levelOf.constant;
  }
}

function levelOfName(name: string): FormulaLevel {
  if (constantNames.has(name)) return levelOf.constant;
  if (stateNames.has(name)) return levelOf.state;
  return temporalNames.has(name) ? levelOf.temporal : levelOf.action;
}
