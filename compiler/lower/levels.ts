/**
 * Infers the TLA+ level of a lowered expression: constant, state, action or temporal.
 *
 * The emitters and the checker treat the levels differently. For example, a constant definition can be computed once,
 * while `x' = x + 1` needs two states. An expression has the highest level of its parts, including the bodies of the
 * definitions that it uses. The exception is `ENABLED A`, which is a state predicate although A is an action.
 *
 * `ownLevel` classifies one node, and `Levels` a whole expression. `stateDependency` explains for a message why an
 * expression is not constant, as in "Total, which depends on the variable x". Level errors are not reported here, but
 * in `compiler/analyze/level-checker.ts`.
 */
import { levelOf, levelOfConstruct, levelOfTranslated, translatedName } from '../resolve/index.ts';
import type { FormulaLevel } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import type {
  CoreArgument,
  CoreDefinition,
  CoreLet,
  DefinitionSymbol,
  NameSymbol,
  OperatorSymbol,
} from './core.ts';
import { definitionChildren, definitionUsedBy } from './core.ts';
import type { LoweredOperator } from './lowered-spec.ts';
import { coreChildren, findInCore, referencesIn } from './map-core.ts';

/** The level of a node, ignoring its operands and the body of any definition that it applies. */
export function ownLevel(core: CoreArgument): FormulaLevel {
  switch (core.kind) {
    case 'name':
      return levelOfSymbol(core.symbol);
    case 'apply':
    case 'operatorReference':
    case 'primitive':
      return typeof core.operator === 'string'
        ? levelOfConstruct(core.operator)
        : levelOfSymbol(core.operator);
    case 'unbounded':
      return levelOfConstruct(core.construct);
    case 'action':
      return levelOf.action;
    case 'fairness':
      return levelOf.temporal;
    default:
      return levelOf.constant;
  }
}

function levelOfSymbol({ kind, name }: NameSymbol | OperatorSymbol): FormulaLevel {
  if (kind === 'translation') return levelOfTranslated(name);
  return kind === 'variable' || kind === 'archetypeParameter' || kind === 'self'
    ? levelOf.state
    : levelOf.constant;
}

/** Infers levels, looking through definitions. */
export class Levels {
  /** The top-level definitions, and those of every LET seen so far. */
  private readonly definitions: Map<DefinitionSymbol, CoreDefinition>;
  private readonly known = new Map<DefinitionSymbol, FormulaLevel>();
  /** The results of `inheritsLevel`, for each parameter of a definition. */
  private readonly inherited = new Map<CoreDefinition, readonly boolean[]>();
  private readonly inProgress = new Set<DefinitionSymbol>();
  /** Definitions in progress that a recursive call assumed to be constant. */
  private readonly assumed = new Set<DefinitionSymbol>();
  /** Definitions whose level rests on such an assumption. They are forgotten when the recursion ends. */
  private readonly provisional: DefinitionSymbol[] = [];

  constructor(operators: readonly LoweredOperator[]) {
    this.definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
    // In this order, a long chain of definitions needs no deep recursion.
    for (const { symbol } of operators) this.ofDefinition(symbol);
  }

  of(core: CoreArgument): FormulaLevel {
    // ENABLED A is a state predicate, even though A is an action.
    if (core.kind === 'primitive' && core.operator === 'ENABLED') return levelOf.state;
    if (core.kind === 'let') for (const inner of core.definitions) this.definitions.set(inner.symbol, inner);
    const used = definitionUsedBy(core);
    const own = used === undefined ? ownLevel(core) : this.ofDefinition(used);
    if (own === levelOf.temporal) return own;
    const level = this.highest(coreChildren(core), own);
    if (level === levelOf.action && core.kind === 'let') {
      // `LET A == x' = 1 IN ENABLED A` is a state predicate.
      const counted = this.definitionsOutsideEnabled(core, new Set());
      if (counted.length < core.definitions.length)
        return this.highest([core.body, ...counted.flatMap(definitionChildren)], levelOf.state);
    }
    if (level !== levelOf.action || own === level || core.kind !== 'apply') return level;
    // With `Can(A) == ENABLED A`, `Can(Next)` is a state predicate.
    const isAction = (argument: CoreArgument, position: number): boolean =>
      this.inheritsLevel(used, position) && this.of(argument) === levelOf.action;
    const inheritsAll = core.args.every((_, position) => this.inheritsLevel(used, position));
    return inheritsAll || core.args.some(isAction) ? level : levelOf.state;
  }

  /** A top-level definition, or one of a LET whose level was inferred. */
  definitionOf(symbol: DefinitionSymbol): CoreDefinition | undefined {
    return this.definitions.get(symbol);
  }

  ofDefinition(symbol: DefinitionSymbol): FormulaLevel {
    const known = this.known.get(symbol);
    if (known !== undefined) return known;
    const definition = this.definitions.get(symbol);
    if (definition === undefined) return levelOf.constant;
    if (this.inProgress.has(symbol)) {
      this.assumed.add(symbol);
      return levelOf.constant;
    }
    this.inProgress.add(symbol);
    const level = this.highest(definitionChildren(definition), levelOf.constant);
    this.inProgress.delete(symbol);
    this.assumed.delete(symbol);
    this.known.set(symbol, level);
    // Within a mutual recursion the level may be too low, so it is inferred again later.
    if (this.assumed.size > 0) this.provisional.push(symbol);
    else for (const other of this.provisional.splice(0)) this.known.delete(other);
    return level;
  }

  /**
   * True if an action as the argument at this position makes the application an action. False if the operator ignores
   * that parameter, or uses it only under ENABLED.
   */
  private inheritsLevel(symbol: DefinitionSymbol | undefined, position: number): boolean {
    const definition = symbol && this.definitions.get(symbol);
    if (definition?.kind !== 'operator' || definition.symbol.recursive) return true;
    let inherited = this.inherited.get(definition);
    if (inherited === undefined) {
      const found = new Set<object>();
      this.addOutsideEnabled(definition.body, found);
      inherited = definition.params.map((parameter) => found.has(parameter));
      this.inherited.set(definition, inherited);
    }
    return inherited[position] ?? true;
  }

  /** Adds to `found` every symbol that the expression uses outside of ENABLED. */
  private addOutsideEnabled(core: CoreArgument, found: Set<object>): void {
    if (core.kind === 'primitive' && core.operator === 'ENABLED') return;
    if (core.kind === 'let') {
      this.definitionsOutsideEnabled(core, found);
      return;
    }
    if (core.kind === 'name') found.add(core.symbol);
    if ((core.kind === 'apply' || core.kind === 'operatorReference') && typeof core.operator !== 'string')
      found.add(core.operator);
    const used = core.kind === 'apply' ? definitionUsedBy(core) : undefined;
    coreChildren(core).forEach((child, position) => {
      if (this.inheritsLevel(used, position)) this.addOutsideEnabled(child, found);
    });
  }

  /** Like `addOutsideEnabled`, for a LET. Returns those of its definitions that it uses outside of ENABLED. */
  private definitionsOutsideEnabled(
    { definitions, body }: CoreLet,
    found: Set<object>,
  ): readonly CoreDefinition[] {
    const used = new Set<CoreDefinition>();
    const isNew = (definition: CoreDefinition): boolean =>
      found.has(definition.symbol) && !used.has(definition);
    this.addOutsideEnabled(body, found);
    for (let next = definitions.find(isNew); next !== undefined; next = definitions.find(isNew)) {
      used.add(next);
      for (const child of definitionChildren(next)) this.addOutsideEnabled(child, found);
    }
    return [...used];
  }

  private highest(cores: readonly CoreArgument[], least: FormulaLevel): FormulaLevel {
    let highest = least;
    for (const core of cores) {
      const level = this.of(core);
      if (level > highest) highest = level;
    }
    return highest;
  }
}

/**
 * Describes why an expression depends on a state or a behaviour, or returns undefined if it does not. `known` has the
 * reasons for definitions.
 */
export function stateDependency(
  core: CoreArgument,
  known: ReadonlyMap<DefinitionSymbol, string>,
): string | undefined {
  return findInCore(core, (node) => ownDependency(node, known));
}

/** Like `stateDependency`, ignoring the node's operands. */
export function ownDependency(
  core: CoreArgument,
  known: ReadonlyMap<DefinitionSymbol, string>,
): string | undefined {
  const used = definitionUsedBy(core);
  if (used !== undefined) {
    const because = known.get(used);
    return because === undefined ? undefined : `${used.name}, which depends on ${because}`;
  }
  return ownLevel(core) > levelOf.constant || needsModel(core) ? describe(core) : undefined;
}

/** `ProcSet` has constant level, but only a model knows its value. */
function needsModel(core: CoreArgument): boolean {
  return (
    core.kind === 'name' &&
    core.symbol.kind === 'translation' &&
    translatedName(core.symbol.name)?.kind !== 'constant'
  );
}

/** Names a non-constant node in a message. */
function describe(core: CoreArgument): string {
  switch (core.kind) {
    case 'name':
      return core.symbol.kind === 'variable' ? `the variable ${core.symbol.name}` : core.symbol.name;
    case 'apply':
    case 'operatorReference':
      return typeof core.operator === 'string' ? core.operator : core.operator.name;
    case 'primitive':
      return `the operator ${core.operator}`;
    case 'unbounded':
      return `the quantifier ${core.construct}`;
    default:
      return `the temporal formula ${spanText(core.span)}`;
  }
}

/** Maps every non-constant definition to the reason. Iterates to a fixed point, to cover recursion. */
export function stateDependencies(
  definitions: readonly CoreDefinition[],
): ReadonlyMap<DefinitionSymbol, string> {
  return propagateReasons(definitions, new Map(), stateDependency);
}

/** Extends `known` with every definition in which `reasonIn` finds a reason, until it finds no more. */
export function propagateReasons(
  definitions: readonly CoreDefinition[],
  known: Map<DefinitionSymbol, string>,
  reasonIn: (core: CoreArgument, known: ReadonlyMap<DefinitionSymbol, string>) => string | undefined,
): ReadonlyMap<DefinitionSymbol, string> {
  const isKnown = (node: CoreArgument): boolean => known.has(definitionUsedBy(node) as DefinitionSymbol);
  for (let before = -1; before !== known.size;) {
    const isFirst = before < 0;
    before = known.size;
    for (const definition of definitions) {
      if (known.has(definition.symbol)) continue;
      for (const child of definitionChildren(definition)) {
        // After the first pass, a reason can only come from another definition.
        if (!isFirst && !referencesIn([child]).some(isKnown)) continue;
        const because = reasonIn(child, known);
        if (because === undefined) continue;
        known.set(definition.symbol, because);
        break;
      }
    }
  }
  return known;
}
