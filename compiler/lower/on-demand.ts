/**
 * Keeps a spec from building a function only to apply it, or a set only to test an element.
 *
 * Evaluated naively, `f[a]` computes f for its whole domain, and `a \in S \cup T` builds the union. That is slow, and it
 * fails if a part that nobody needs is infinite or has an error, where TLC gives a result. This pass runs last, before any
 * emitter, and rewrites both forms:
 *
 *     f[x \in S] == e  ...  f[a]        f_at(x) == IF x \in S THEN e ELSE f[x]  ...  f_at(a)
 *     a \in {x \in S : P} \cup T        the same, with the filter and the union marked `onDemand`
 *
 * An operator such as `f_at` is a *variant*: it is placed after the original definition, which other uses may still need.
 * Parts that the test may not reach, such as T, are also marked `isSkippable`. No emitter evaluates them in advance.
 *
 * A constant function is cheaper as a table, so it is only marked. Constant sets without a filter stay as they are.
 */
import type { OperatorDefinitionSymbol, OperatorParameterSymbol } from '../resolve/index.ts';
import type {
  Core,
  CoreApply,
  CoreArgument,
  CoreDefinition,
  CoreFunction,
  CoreFunctionApplication,
  CoreLet,
  CoreOperatorDefinition,
  CorePattern,
  DefinitionSymbol,
} from './core.ts';
import { argumentFor, boundSymbols, definitionUsedBy, isPatternTuple, patternSymbols } from './core.ts';
import type { LoweredOperator, LoweredSpec } from './lowered-spec.ts';
import type { Replace } from './map-core.ts';
import { anyCore, mapChildren, mapCore, mapDefinition } from './map-core.ts';
import { mapSpec } from './map-spec.ts';
import { substituted } from './substitution.ts';

/**
 * @param added Further definitions that use those of the spec.
 * @param hasEffects True for an expression that prints or is random. It must not be evaluated once for each use.
 */
export function withValuesOnDemand(
  spec: LoweredSpec,
  added: readonly LoweredOperator[],
  hasEffects: (core: Core) => boolean,
): { readonly spec: LoweredSpec; readonly added: readonly LoweredOperator[] } {
  const rewriter = new OnDemandRewriter(hasEffects);
  const operators = spec.operators.map((operator) => rewriter.topLevel(operator));
  const rest = mapSpec({ ...spec, operators: [] }, rewriter.replace);
  const others = added.map((operator) => rewriter.topLevel(operator));
  const withVariants = operators.flatMap((operator) =>
    rewriter.withVariants(operator.definition).map((definition, position): LoweredOperator => {
      if (position === 0) return { ...operator, definition };
      const { symbol, params } = definition as CoreOperatorDefinition;
      return {
        ...operator,
        definition,
        symbol,
        params,
        comment: 'Builds only the parts that are needed.',
        isVariant: true,
      };
    }),
  );
  return { spec: { ...rest, operators: withVariants }, added: others };
}

/** A definition that has been rewritten, and what its uses have asked of it so far. */
interface DefinitionState {
  readonly definition: CoreDefinition;
  readonly isConstant: boolean;
  /**
   * True if the value is computed once and kept, so that it gets no variants. One table then serves many applications.
   */
  readonly isShared: boolean;
  /** Its variants by purpose, such as `at1` or `tested`. An entry is undefined if that variant would gain nothing. */
  readonly variants: Map<string, CoreOperatorDefinition | undefined>;
  /** True once a shared function has been applied to an argument. Its definition is then marked `onDemand`. */
  isApplied: boolean;
}

const setOperators: ReadonlySet<string> = new Set(['\\cup', '\\cap', '\\']);
const membershipTests: ReadonlySet<string> = new Set(['\\in', '\\notin', '\\subseteq']);
const loopKinds: ReadonlySet<string> = new Set([
  'function',
  'setMap',
  'setFilter',
  'quantifier',
  'choose',
  'lambda',
]);

class OnDemandRewriter {
  private readonly known = new Map<DefinitionSymbol, DefinitionState>();
  private readonly hasEffects: (core: Core) => boolean;

  constructor(hasEffects: (core: Core) => boolean) {
    this.hasEffects = hasEffects;
  }

  topLevel(operator: LoweredOperator): LoweredOperator {
    const isConstant = operator.dependsOn === undefined;
    return { ...operator, definition: this.define(operator.definition, isConstant, isConstant) };
  }

  /** The definition, followed by its variants. Call this after all its uses have been rewritten. */
  withVariants(definition: CoreDefinition): readonly CoreDefinition[] {
    const { variants, isApplied } = this.known.get(definition.symbol) as DefinitionState;
    const marked: CoreDefinition =
      definition.kind === 'function'
        ? { ...definition, onDemand: true }
        : { ...definition, body: { ...definition.body, onDemand: true } };
    return [
      isApplied ? marked : definition,
      ...[...variants.values()].filter((variant) => variant !== undefined),
    ];
  }

  readonly replace: Replace = (node) => {
    if (node.kind === 'let') return this.let(node);
    if (node.kind === 'functionApplication')
      return this.application(mapChildren(node, this.replace) as CoreFunctionApplication);
    if (node.kind !== 'primitive' || !membershipTests.has(node.operator)) return undefined;
    const [element, set] = node.args.map((operand) => mapCore(operand, this.replace)) as [Core, Core];
    const isRepeated = node.operator === '\\subseteq';
    const tested = this.markTested(set, isRepeated);
    return { ...node, args: [element, isRepeated && tested !== set ? skippable(tested) : tested] };
  };

  private define(original: CoreDefinition, isConstant: boolean, isShared: boolean): CoreDefinition {
    const definition = withLazyRows(mapDefinition(original, this.replace));
    this.known.set(definition.symbol, {
      definition,
      isConstant,
      isShared: (isShared && paramsOf(definition).length === 0) || this.hasEffects(original.body),
      variants: new Map(),
      isApplied: false,
    });
    return definition;
  }

  private let(core: CoreLet): Core {
    const definitions = core.definitions.map((definition) =>
      this.define(definition, false, isWorthTabulating(definition, core)),
    );
    const body = mapCore(core.body, this.replace);
    const all = definitions.flatMap((definition) => this.withVariants(definition));
    // The LET is complete, so a variant that was made later would have no place to be defined.
    for (const { symbol } of definitions) this.known.delete(symbol);
    return { ...core, definitions: all, body };
  }

  // --- functions ---

  private application(core: CoreFunctionApplication): Core {
    const { function: applied, args, span } = core;
    if (applied.kind === 'function') return { ...core, function: { ...applied, onDemand: true } };
    const known = this.stateOf(applied);
    const literal = known && functionOf(known.definition);
    if (known === undefined || literal === undefined || applied.kind !== 'apply') return core;
    if (known.isShared) {
      known.isApplied = true;
      return core;
    }
    const operator = this.variant(known, `at${args.length}`, () =>
      pointwise(known.definition, literal, core),
    );
    return operator === undefined
      ? core
      : { kind: 'apply', operator, args: [...applied.args, ...args], span };
  }

  // --- sets ---

  /**
   * Marks the parts of a set that a membership test need not build. `isRepeated` is true if many elements are tested,
   * so that plain operands are better merged once.
   */
  private markTested(set: Core, isRepeated: boolean): Core {
    if (this.isConstant(set) && !anyCore(set, ({ kind }) => kind === 'setFilter')) return set;
    let hasMark = false;
    const inside = (part: Core, isMany = isRepeated): Core => {
      const marked = this.markTested(part, isMany);
      hasMark ||= marked !== part;
      return marked;
    };
    const result = this.withPartsMarked(set, inside, isRepeated);
    const isOperation =
      set.kind === 'primitive' && (setOperators.has(set.operator) || set.operator === 'UNION');
    const isWorthMarking =
      set.kind === 'setFilter' || (isOperation && (!isRepeated || anyCore(set, this.isConstructed)));
    const usesVariant = set.kind === 'apply' && result !== set && set.operator.kind !== 'standard';
    return hasMark || isWorthMarking || usesVariant ? { ...result, onDemand: true } : set;
  }

  /** Applies `inside` to those operands of a set whose membership decides that of the set. */
  private withPartsMarked(
    set: Core,
    inside: (part: Core, isRepeated?: boolean) => Core,
    isRepeated: boolean,
  ): Core {
    switch (set.kind) {
      case 'setFilter':
        return { ...set, set: inside(set.set) };
      case 'functionSet':
        return { ...set, range: skippable(inside(set.range, true)) };
      case 'recordSet':
        return {
          ...set,
          fields: set.fields.map(({ name, value }) => ({ name, value: inside(value, true) })),
        };
      case 'product':
        return { ...set, factors: set.factors.map((factor) => inside(factor, true)) };
      case 'if':
        return { ...set, then: inside(set.then), else: inside(set.else) };
      case 'let':
        return { ...set, body: inside(set.body) };
      case 'primitive': {
        const [first, second] = set.args as readonly [Core, Core];
        if (setOperators.has(set.operator))
          return { ...set, args: [inside(first), skippable(inside(second))] };
        if (set.operator === 'SUBSET') return { ...set, args: [skippable(inside(first, true))] };
        return set.operator === 'UNION' && first.kind === 'setMap'
          ? { ...set, args: [{ ...first, body: skippable(inside(first.body)) }] }
          : set;
      }
      case 'apply':
        if (set.operator.kind !== 'standard') return this.testedDefinition(set, isRepeated);
        return set.operator.name === 'Seq'
          ? { ...set, args: [skippable(inside(set.args[0] as Core, true))] }
          : set;
      default:
        return set;
    }
  }

  /** Redirects the use of a definition to a variant whose body is marked, if that body has anything to mark. */
  private testedDefinition(set: CoreApply, isRepeated: boolean): Core {
    const known = this.stateOf(set);
    if (known?.definition.kind !== 'operator' || known.isShared) return set;
    const { symbol, params, body } = known.definition;
    if (symbol.recursive || symbol.isVariableOfInstance === true) return set;
    const operator = this.variant(known, isRepeated ? 'superset' : 'tested', () => {
      const own = params.map((parameter) => ({ ...parameter }));
      const args = own.map((parameter) => argumentFor(parameter, body));
      const copy = substituted(body, params, args);
      const marked = this.markTested(copy, isRepeated);
      return marked === copy ? undefined : { params: own, body: marked };
    });
    return operator === undefined ? set : { ...set, operator };
  }

  /** True for a set that the runtime represents without its elements, or a definition that may be one. */
  private readonly isConstructed = (core: CoreArgument): boolean => {
    const set = this.stateOf(core)?.definition.body ?? core;
    if (set.kind === 'primitive') return set.operator === 'SUBSET';
    return ['functionSet', 'recordSet', 'product'].includes(set.kind);
  };

  /** True if the expression uses only constants, constant definitions, and names that it binds itself. */
  private isConstant(core: Core): boolean {
    const own = new Set<object>();
    return !anyCore(core, (node) => {
      if ('pattern' in node) for (const symbol of patternSymbols(node.pattern)) own.add(symbol);
      if ('bounds' in node) for (const symbol of boundSymbols(node.bounds)) own.add(symbol);
      if (node.kind === 'name') return node.symbol.kind !== 'constant' && !own.has(node.symbol);
      if (definitionUsedBy(node) !== undefined) return this.stateOf(node)?.isConstant !== true;
      return ['temporary', 'special', 'nestedRead', 'atSign'].includes(node.kind);
    });
  }

  // --- definitions ---

  private stateOf(core: CoreArgument): DefinitionState | undefined {
    const symbol = definitionUsedBy(core);
    return symbol && this.known.get(symbol);
  }

  /** The symbol of a definition's variant for this purpose. `make` runs only for the first request. */
  private variant(
    known: DefinitionState,
    purpose: string,
    make: () => Variant | undefined,
  ): OperatorDefinitionSymbol | undefined {
    if (!known.variants.has(purpose)) {
      const made = make();
      known.variants.set(purpose, made && definitionOfVariant(known.definition, made));
    }
    return known.variants.get(purpose)?.symbol;
  }
}

type Variant = Pick<CoreOperatorDefinition, 'params' | 'body'>;

function definitionOfVariant(original: CoreDefinition, variant: Variant): CoreOperatorDefinition {
  const symbol: OperatorDefinitionSymbol = {
    ...(original.symbol as OperatorDefinitionSymbol),
    kind: 'operator',
    params: variant.params,
    recursive: false,
    isVariableOfInstance: false,
  };
  return { kind: 'operator', symbol, ...variant };
}

function skippable(set: Core): Core {
  return { ...set, isSkippable: true };
}

function paramsOf(definition: CoreDefinition): readonly OperatorParameterSymbol[] {
  return definition.kind === 'operator' ? definition.params : [];
}

/**
 * The function constructor that a definition stands for. Undefined if it is none, or if it is recursive, since
 * recursive functions are evaluated on demand anyway.
 */
function functionOf(definition: CoreDefinition): CoreFunction | undefined {
  const { symbol, body } = definition;
  if (definition.kind === 'operator') {
    const { recursive, isVariableOfInstance = false } = definition.symbol;
    return body.kind === 'function' && !recursive && !isVariableOfInstance ? body : undefined;
  }
  if (anyCore(body, (node) => definitionUsedBy(node) === symbol)) return undefined;
  return { kind: 'function', bounds: definition.bounds, body, span: definition.span };
}

/** Marks the inner functions of `f[i \in S] == [j \in T |-> ... f[i][j - 1] ...]`, which cannot be built before f[i] exists. */
function withLazyRows(definition: CoreDefinition): CoreDefinition {
  if (definition.kind !== 'function') return definition;
  const own: readonly object[] = boundSymbols(definition.bounds);
  const isOwnValue = (node: CoreArgument): boolean =>
    node.kind === 'functionApplication' &&
    definitionUsedBy(node.function) === definition.symbol &&
    node.args.every((argument) => argument.kind === 'name' && own.includes(argument.symbol));
  const mark: Replace = (node) =>
    node.kind === 'function' && anyCore(node, isOwnValue)
      ? { ...(mapChildren(node, mark) as CoreFunction), onDemand: true }
      : undefined;
  return anyCore(definition.body, isOwnValue) ? mapDefinition(definition, mark) : definition;
}

/** True for a costly LET definition that is used in a loop. */
function isWorthTabulating(definition: CoreDefinition, around: CoreLet): boolean {
  const isUse = (node: CoreArgument): boolean => definitionUsedBy(node) === definition.symbol;
  const repeats = (node: CoreArgument): boolean =>
    (loopKinds.has(node.kind) && anyCore(node, isUse)) ||
    (node.kind === 'let' &&
      node.definitions.some(
        (other) => (other.kind === 'function' || other.params.length > 0) && anyCore(other.body, isUse),
      ));
  const literal = functionOf(definition);
  const isCostly =
    literal === undefined ||
    anyCore(literal.body, (node) => loopKinds.has(node.kind) || definitionUsedBy(node) !== undefined);
  return isCostly && anyCore(around, repeats);
}

/**
 * The variant that computes one value of a function, such as `f_at`. Outside the domain it applies the function itself,
 * so that the error is the usual one.
 */
function pointwise(
  definition: CoreDefinition,
  literal: CoreFunction,
  { args }: CoreFunctionApplication,
): Variant {
  const { span } = literal;
  const patterns = literal.bounds.flatMap((bound) => bound.patterns);
  const sets = literal.bounds.flatMap((bound) => bound.patterns.map(() => bound.set));
  const own = paramsOf(definition).map((parameter) => ({ ...parameter }));
  const ownArgs = own.map((parameter) => argumentFor(parameter, literal));
  const keyParams = args.map((_, position): OperatorParameterSymbol => {
    const [first] = patternSymbols(patterns[position] ?? []);
    return { kind: 'parameter', name: first?.name ?? 'key', span, arity: 0, isKey: true };
  });
  const keys = keyParams.map((parameter) => argumentFor(parameter, literal) as Core);
  const component = (of: Core, position: number): Core => ({
    kind: 'functionApplication',
    function: of,
    args: [{ kind: 'integer', value: BigInt(position + 1), span }],
    span,
  });
  const isIn = (element: Core, set: Core): Core => ({
    kind: 'primitive',
    operator: '\\in',
    args: [element, set],
    span,
  });
  // One argument may be a tuple for several patterns, and several may be the components of one.
  const whole: Core = keys.length === 1 ? (keys[0] as Core) : { kind: 'tuple', elements: keys, span };
  const fits = keys.length === patterns.length;
  let parts: readonly Core[];
  if (fits) parts = keys;
  else if (patterns.length === 1) parts = [whole];
  else parts = patterns.map((_, position) => component(whole, position));
  const conditions =
    fits || patterns.length === 1
      ? sets.map((set, position) => isIn(parts[position] as Core, set))
      : [isIn(whole, { kind: 'product', factors: sets, span })];
  const valuesOf = (pattern: CorePattern, part: Core): readonly Core[] =>
    isPatternTuple(pattern) ? pattern.map((_, position) => component(part, position)) : [part];
  const inDomain = conditions.map((condition) => substituted(condition, paramsOf(definition), ownArgs));
  const value = substituted(
    literal.body,
    [...paramsOf(definition), ...patterns.flatMap(patternSymbols)],
    [...ownArgs, ...patterns.flatMap((pattern, position) => valuesOf(pattern, parts[position] as Core))],
  );
  const itself: Core = { kind: 'apply', operator: definition.symbol, args: ownArgs, span };
  return {
    params: [...own, ...keyParams],
    body: {
      kind: 'if',
      condition: { kind: 'primitive', operator: '/\\', args: inDomain, span },
      then: value,
      else: { kind: 'functionApplication', function: itself, args: keys, span },
      span,
    },
  };
}
