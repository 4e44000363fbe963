/**
 * Keeps a spec from building a function only to apply it, or a set only to test an element. Besides saving time, this
 * gives TLC's results when the parts that are not needed would fail.
 *
 *     f[x \in S] == e  ...  f[a]       f_at(x) == IF x \in S THEN e ELSE f[x]  ...  f_at(a)
 *     a \in {x \in S : P} \cup T        the same, with the filter and the union marked `onDemand`
 *
 * Parts that the test may not reach, such as T, are also marked `isSkippable`. No emitter evaluates them in advance.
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

/** `added` are further definitions that use those of the spec. `hasEffects` tells printing and random expressions. */
export function withValuesOnDemand(
  spec: LoweredSpec,
  added: readonly LoweredOperator[],
  hasEffects: (core: Core) => boolean,
): { readonly spec: LoweredSpec; readonly added: readonly LoweredOperator[] } {
  const rewriter = new Rewriter(hasEffects);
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

/** A definition that has been rewritten. */
interface Known {
  readonly definition: CoreDefinition;
  readonly isConstant: boolean;
  /** True if one table of the function serves many applications. */
  readonly isShared: boolean;
  /** Operators that stand in for it, by purpose. Undefined if there is nothing to gain. */
  readonly variants: Map<string, CoreOperatorDefinition | undefined>;
  isApplied: boolean;
}

const setOperators: ReadonlySet<string> = new Set(['\\cup', '\\cap', '\\']);
const tests: ReadonlySet<string> = new Set(['\\in', '\\notin', '\\subseteq']);
const loops: ReadonlySet<string> = new Set([
  'function',
  'setMap',
  'setFilter',
  'quantifier',
  'choose',
  'lambda',
]);

class Rewriter {
  private readonly known = new Map<DefinitionSymbol, Known>();
  private readonly hasEffects: (core: Core) => boolean;

  constructor(hasEffects: (core: Core) => boolean) {
    this.hasEffects = hasEffects;
  }

  topLevel(operator: LoweredOperator): LoweredOperator {
    const isConstant = operator.dependsOn === undefined;
    return { ...operator, definition: this.define(operator.definition, isConstant, isConstant) };
  }

  /** Call this after all uses of the definition have been rewritten. */
  withVariants(definition: CoreDefinition): readonly CoreDefinition[] {
    const { variants, isApplied } = this.known.get(definition.symbol) as Known;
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
    if (node.kind !== 'primitive' || !tests.has(node.operator)) return undefined;
    const [element, set] = node.args.map((operand) => mapCore(operand, this.replace)) as [Core, Core];
    const isRepeated = node.operator === '\\subseteq';
    const tested = this.tested(set, isRepeated);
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
    // Later variants would have no LET to stand in.
    for (const { symbol } of definitions) this.known.delete(symbol);
    return { ...core, definitions: all, body };
  }

  // --- functions ---

  private application(core: CoreFunctionApplication): Core {
    const { function: applied, args, span } = core;
    if (applied.kind === 'function') return { ...core, function: { ...applied, onDemand: true } };
    const known = this.knownBy(applied);
    const literal = known && literalOf(known.definition);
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
  private tested(set: Core, isRepeated: boolean): Core {
    if (this.isConstant(set) && !anyCore(set, ({ kind }) => kind === 'setFilter')) return set;
    let hasMark = false;
    const inside = (part: Core, isMany = isRepeated): Core => {
      const marked = this.tested(part, isMany);
      hasMark ||= marked !== part;
      return marked;
    };
    const result = this.withParts(set, inside, isRepeated);
    const isOperation =
      set.kind === 'primitive' && (setOperators.has(set.operator) || set.operator === 'UNION');
    const isWorth =
      set.kind === 'setFilter' || (isOperation && (!isRepeated || anyCore(set, this.isConstructed)));
    return hasMark || isWorth || (set.kind === 'apply' && result !== set && set.operator.kind !== 'standard')
      ? { ...result, onDemand: true }
      : set;
  }

  private withParts(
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

  private testedDefinition(set: CoreApply, isRepeated: boolean): Core {
    const known = this.knownBy(set);
    if (known?.definition.kind !== 'operator' || known.isShared) return set;
    const { symbol, params, body } = known.definition;
    if (symbol.recursive || symbol.isVariableOfInstance === true) return set;
    const operator = this.variant(known, isRepeated ? 'superset' : 'tested', () => {
      const own = params.map((parameter) => ({ ...parameter }));
      const args = own.map((parameter) => argumentFor(parameter, body));
      const copy = substituted(body, params, args);
      const marked = this.tested(copy, isRepeated);
      return marked === copy ? undefined : { params: own, body: marked };
    });
    return operator === undefined ? set : { ...set, operator };
  }

  /** True for a set that the runtime represents without its elements, or a definition that may be one. */
  private readonly isConstructed = (core: CoreArgument): boolean => {
    const set = this.knownBy(core)?.definition.body ?? core;
    if (set.kind === 'primitive') return set.operator === 'SUBSET';
    return ['functionSet', 'recordSet', 'product'].includes(set.kind);
  };

  private isConstant(core: Core): boolean {
    const own = new Set<object>();
    return !anyCore(core, (node) => {
      if ('pattern' in node) for (const symbol of patternSymbols(node.pattern)) own.add(symbol);
      if ('bounds' in node) for (const symbol of boundSymbols(node.bounds)) own.add(symbol);
      if (node.kind === 'name') return node.symbol.kind !== 'constant' && !own.has(node.symbol);
      if (definitionUsedBy(node) !== undefined) return this.knownBy(node)?.isConstant !== true;
      return ['temporary', 'special', 'nestedRead', 'atSign'].includes(node.kind);
    });
  }

  // --- definitions ---

  private knownBy(core: CoreArgument): Known | undefined {
    const symbol = definitionUsedBy(core);
    return symbol && this.known.get(symbol);
  }

  private variant(
    known: Known,
    purpose: string,
    make: () => Variant | undefined,
  ): OperatorDefinitionSymbol | undefined {
    if (!known.variants.has(purpose)) {
      const made = make();
      const original = known.definition.symbol as OperatorDefinitionSymbol;
      const symbol =
        made &&
        ({
          ...original,
          kind: 'operator',
          params: made.params,
          recursive: false,
          isVariableOfInstance: false,
        } as const);
      known.variants.set(purpose, made && symbol && { kind: 'operator', symbol, ...made });
    }
    return known.variants.get(purpose)?.symbol;
  }
}

type Variant = Pick<CoreOperatorDefinition, 'params' | 'body'>;

function skippable(set: Core): Core {
  return { ...set, isSkippable: true };
}

function paramsOf(definition: CoreDefinition): readonly OperatorParameterSymbol[] {
  return definition.kind === 'operator' ? definition.params : [];
}

/** The function that a definition stands for, unless it is recursive. Those are evaluated on demand anyway. */
function literalOf(definition: CoreDefinition): CoreFunction | undefined {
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
    (loops.has(node.kind) && anyCore(node, isUse)) ||
    (node.kind === 'let' &&
      node.definitions.some(
        (other) => (other.kind === 'function' || other.params.length > 0) && anyCore(other.body, isUse),
      ));
  const literal = literalOf(definition);
  const isCostly =
    literal === undefined ||
    anyCore(literal.body, (node) => loops.has(node.kind) || definitionUsedBy(node) !== undefined);
  return isCostly && anyCore(around, repeats);
}

/** The operator that applies a function. Outside the domain it applies the function itself, which reports that. */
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
    return { kind: 'parameter', name: first?.name ?? 'key', span, arity: 0 };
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
  const parts = fits
    ? keys
    : patterns.length === 1
      ? [whole]
      : patterns.map((_, position) => component(whole, position));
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
