/**
 * An annotation gives a type as a TLA+ set, which may be any expression. A TypeScript type and a schema need its
 * structure instead. This file finds that structure, a `SpecType`, by unfolding the definitions in the set:
 *
 *     Request == [op: {"get", "put"}, server: 1..N]
 *
 *     named Request
 *       record
 *         op:      oneOf "get", "put"
 *         server:  integer, narrowed by a test for membership in 1..N
 *
 * A part whose structure is not known at compile time, such as a constant or `1..N`, becomes the nearest static type,
 * narrowed by a test at run time. So the static type is a superset, and the tests restore the precision.
 *
 * Error MP215 reports an annotation that is no set, is defined by itself, or would need a search through an infinite
 * set.
 */
import { errorAt, relatedAt } from '../../diagnostics/index.ts';
import type { Diagnostic } from '../../diagnostics/index.ts';
import type { Core, CoreApply, CoreDefinition, CoreLet, CorePrimitive } from '../../lower/index.ts';
import type {
  CoreSetFilter,
  CoreSetMap,
  LoweredAnnotation,
  LoweredSpec,
  Replace,
} from '../../lower/index.ts';
import { isPatternTuple, mapArgument, mapCore, mentionsAny, substituted } from '../../lower/index.ts';
import type { AnnotationRole, BoundNameSymbol } from '../../resolve/index.ts';
import { unavailableOperators, unsupportedInExpression } from '../program/availability.ts';
import { shortText } from '../text/spans.ts';
import { reachableOperators } from '../reachable-operators.ts';
import { alternativesOf, isInfinite, primitiveOf, shapeOf, unionOf, widened } from './spec-type.ts';
import type { Condition, NamedType, SpecType } from './spec-type.ts';
import { ValueTypes, any, elementsOf, integer, standardName } from './value-types.ts';

export interface TypedAnnotation extends LoweredAnnotation {
  readonly type: SpecType;
}

/** True for a ref parameter. Its type describes each access, while any other describes one whole value. */
export function isReference(target: LoweredAnnotation['target']): boolean {
  return target.kind === 'parameter' && target.symbol.ref;
}

const standardSets: Readonly<Record<string, SpecType>> = {
  Nat: { kind: 'natural' },
  Int: integer,
  Real: integer,
  Any: any,
};
const setOperators: readonly string[] = ['\\cup', '\\cap', '\\', 'SUBSET', 'UNION'];

/** The types of a spec's annotations. They are valid only if `diagnostics` is empty. */
export class SpecTypes {
  readonly diagnostics: Diagnostic[] = [];
  readonly annotations: readonly TypedAnnotation[];
  private readonly given: readonly LoweredAnnotation[];
  private readonly definitions: ReadonlyMap<object, CoreDefinition>;
  private readonly values: ValueTypes;
  /**
   * The derived type of each definition and annotation. An entry is undefined while its derivation is in progress,
   * which reveals a cycle.
   */
  private readonly known = new Map<object, SpecType | undefined>();
  private readonly finished: NamedType[] = [];
  /** The annotation that is being derived, so that an error inside a definition can point to it. */
  private current: LoweredAnnotation | undefined;

  constructor({ annotations, operators }: LoweredSpec) {
    const definitions = new Map(operators.map(({ symbol, definition }) => [symbol, definition]));
    this.given = annotations;
    this.definitions = definitions;
    this.values = new ValueTypes(definitions, (symbol) => this.ofConstant(symbol));
    const unavailable = unavailableOperators(
      reachableOperators(
        annotations.map(({ set }) => set),
        operators,
      ),
    );
    for (const { set } of annotations)
      for (const { span, message, hint = '' } of unsupportedInExpression(set, unavailable))
        this.diagnostics.push(
          errorAt('MP215', span, message.replace('constant expression', 'type'), { hint }),
        );
    this.annotations = (this.diagnostics.length > 0 ? [] : annotations).map((annotation) => ({
      ...annotation,
      type: this.ofAnnotation(annotation),
    }));
  }

  /** The named sets that the annotations reach. Each comes after those that it uses. */
  get named(): readonly NamedType[] {
    return this.finished;
  }

  /**
   * The annotated type of a target such as `AServer.net`. Only a ref parameter has different types by role, so the
   * default role serves all other targets.
   */
  of(name: string, role: AnnotationRole = 'reads'): SpecType | undefined {
    return this.annotations.find(({ target, roles }) => target.name === name && roles.includes(role))?.type;
  }

  /** The type of each index of a parameter. */
  indicesOf(name: string, arity: number): readonly SpecType[] | undefined {
    const type = this.of(name, 'indices');
    if (type === undefined || arity === 1) return type && [type];
    return (shapeOf(type) as SpecType & { kind: 'tuple' }).parts;
  }

  /** A superset of an expression's values. */
  ofValue(core: Core): SpecType {
    return this.values.of(core);
  }

  /** A superset of a definition's values, for any arguments. */
  resultOf(definition: CoreDefinition): SpecType {
    const named = this.known.get(definition.symbol);
    return named === undefined ? this.values.resultOf(definition) : { kind: 'subset', element: named };
  }

  private ofConstant(symbol: object): SpecType | undefined {
    const annotation = this.given.find(
      ({ target }) => target.kind === 'constant' && target.symbol === symbol,
    );
    return annotation && this.ofAnnotation(annotation);
  }

  /**
   * The annotations of constants may refer to each other in a cycle. The reference that closes the cycle has the type
   * `any`.
   */
  private ofAnnotation(annotation: LoweredAnnotation): SpecType {
    if (this.known.has(annotation)) return this.known.get(annotation) ?? any;
    this.known.set(annotation, undefined);
    const outer = this.current;
    this.current = annotation;
    const { target, roles, set } = annotation;
    const type = this.ofSet(set);
    const arity = target.kind === 'parameter' && roles.includes('indices') ? target.symbol.arity : 1;
    const shape = shapeOf(type);
    if (arity > 1 && (shape.kind !== 'tuple' || shape.parts.length !== arity))
      this.reportError(
        set,
        `${target.name} has ${arity} indices, so it needs a product of ${arity} sets.`,
        `Write a set for each index, as in ${Array<string>(arity).fill('Nat').join(' \\X ')}.`,
      );
    this.current = outer;
    this.known.set(annotation, type);
    return type;
  }

  /** The type of the elements of a set. */
  private ofSet(core: Core): SpecType {
    switch (core.kind) {
      case 'builtinSet':
        return { kind: core.name === 'STRING' ? 'string' : 'boolean' };
      case 'set':
        return unionOf(core.elements.map((element) => this.singleton(element)));
      case 'recordSet':
        return { kind: 'record', fields: core.fields.map(({ name, value }) => [name, this.ofSet(value)]) };
      case 'product':
        return { kind: 'tuple', parts: core.factors.map((factor) => this.ofSet(factor)) };
      case 'functionSet':
        return this.functions(core.domain, this.ofSet(core.range));
      case 'setFilter':
        return narrowed(this.ofSet(core.set), filterOf(core), core);
      case 'setMap':
        return this.bindAll(core) ? within(widened(this.ofValue(core.body)), core) : any;
      case 'if': {
        const { condition, span } = core;
        const negation: Core = { kind: 'primitive', operator: '~', args: [condition], span };
        const branch = (set: Core, predicate: Core): SpecType =>
          narrowed(this.ofSet(set), { kind: 'where', subject: newSubject(), predicate }, core);
        return unionOf([branch(core.then, condition), branch(core.else, negation)]);
      }
      case 'let': {
        const body = withoutLet(core);
        return body === undefined ? within(any, core) : this.ofSet(body);
      }
      case 'apply':
        return this.application(core);
      default:
        return core.kind === 'primitive' && setOperators.includes(core.operator)
          ? this.operation(core)
          : this.computed(core);
    }
  }

  private application(core: CoreApply): SpecType {
    const [first, second] = core.args as readonly [Core, Core];
    const name = standardName(core);
    if (Object.hasOwn(standardSets, name)) return standardSets[name] as SpecType;
    if (name === 'Seq') return { kind: 'sequence', element: this.ofSet(first) };
    if (name === '..') {
      const low = this.literal(first);
      const high = this.literal(second);
      return typeof low === 'number' && typeof high === 'number'
        ? { kind: 'range', low, high }
        : within(integer, core);
    }
    const definition = this.definitions.get(core.operator);
    if (definition?.kind === 'operator' && definition.params.length === 0)
      return this.definedBy(definition, core);
    const body = this.unfolded(core);
    return body === undefined ? this.computed(core) : this.ofSet(body);
  }

  /** The type of a set that is defined without parameters. It keeps its name, so that the module can export it. */
  private definedBy({ symbol, body }: CoreDefinition & { kind: 'operator' }, use: Core): SpecType {
    const { name, definition } = symbol;
    const isCircular = this.known.has(symbol) && this.known.get(symbol) === undefined;
    // A set may also be reached again through the annotation of a constant that it mentions.
    if (isCircular && !symbol.recursive) return within(any, use);
    if (isCircular)
      return this.reportError(
        use,
        `${name} is defined by itself.`,
        'Use Any, of module TLC, for the inner part.',
      );
    if (this.known.has(symbol)) return this.known.get(symbol) as SpecType;
    if (this.isNoSet(body)) return this.computed(use);
    this.known.set(symbol, undefined);
    const { comment, span } = definition;
    const named: NamedType = { kind: 'named', name, comment, span, type: this.ofSet(body) };
    this.known.set(symbol, named);
    this.finished.push(named);
    return named;
  }

  /** The type of a set that is built with one of `setOperators`. */
  private operation(core: CorePrimitive): SpecType {
    const [first, second] = core.args as readonly [Core, Core];
    if (core.operator === 'SUBSET') return { kind: 'subset', element: this.ofSet(first) };
    if (core.operator === 'UNION') return this.unionOfAll(first, core);
    const left = this.ofSet(first);
    const right = this.ofSet(second);
    if (core.operator === '\\cup') return unionOf([left, right]);
    const isIntersection = core.operator === '\\cap';
    const a = unnamed(left);
    const b = unnamed(right);
    if (a.kind === 'oneOf' && b.kind === 'oneOf') {
      const values = a.values.filter((value) => b.values.includes(value) === isIntersection);
      return { kind: 'oneOf', values };
    }
    if (!isIntersection) return narrowed(left, { kind: 'difference', other: right }, core);
    // The base gives the static type, so it should be the side whose structure is known.
    const [base, other] = shapeOf(left).kind === 'any' ? [right, left] : [left, right];
    return narrowed(base, { kind: 'intersection', other }, core);
  }

  /** The type of `UNION sets`. `whole` is that expression. */
  private unionOfAll(sets: Core, whole: Core): SpecType {
    const body = sets.kind === 'apply' ? this.unfolded(sets) : undefined;
    if (body !== undefined) return this.unionOfAll(body, whole);
    if (sets.kind === 'set') return unionOf(sets.elements.map((set) => this.ofSet(set)));
    if (sets.kind !== 'setMap' || sets.bounds.some(({ patterns }) => patterns.some(isPatternTuple)))
      return within(elementsOf(this.ofSet(sets)), whole);
    const partial = partialFunctions(sets);
    if (partial !== undefined)
      return { kind: 'function', key: this.ofSet(partial.keys), result: this.ofSet(partial.results) };
    if (!this.bindAll(sets)) return any;
    return sets.bounds
      .flatMap(({ patterns, set }) => patterns.map((symbol) => ({ symbol: symbol as BoundNameSymbol, set })))
      .reduceRight(
        (member, bound) => narrowed(widened(member), { kind: 'unionOver', ...bound, member }, whole),
        this.ofSet(sets.body),
      );
  }

  /** No program has a function on an infinite set, so `[STRING -> T]` means the functions on its finite subsets. */
  private functions(domain: Core, result: SpecType): SpecType {
    const key = this.ofSet(domain);
    const keySet = unnamed(key);
    if (keySet.kind === 'oneOf' && primitiveOf(key) === 'string')
      return { kind: 'record', fields: keySet.values.map((name) => [String(name), result]) };
    return isInfinite(key) ? { kind: 'function', key, result } : { kind: 'function', key, result, domain };
  }

  /** Gives the bound names their types. Returns false if a test would have to go through an infinite set. */
  private bindAll({ bounds }: CoreSetMap): boolean {
    return bounds.every(({ patterns, set }) => {
      const type = this.ofSet(set);
      for (const pattern of patterns) this.values.bind(pattern, type);
      if (!isInfinite(type)) return true;
      const hint = 'Put it inside a set of records, such as [id: Nat], or filter it: {x \\in Nat : P}.';
      this.reportError(set, `No test can go through all elements of ${shortText(set.span)}.`, hint);
      return false;
    });
  }

  /** The type of `{element}`. */
  private singleton(element: Core): SpecType {
    const value = this.literal(element);
    if (value !== undefined) return { kind: 'oneOf', values: [value] };
    const set: Core = { kind: 'set', elements: [element], span: element.span };
    return { ...within(widened(this.ofValue(element)), set), text: `{${shortText(element.span)}}` };
  }

  /** The value of an expression that is a literal, or a definition of one. */
  private literal(core: Core): boolean | number | string | undefined {
    if (core.kind === 'integer') return Number(core.value);
    if (core.kind === 'string' || core.kind === 'boolean') return core.value;
    if (core.kind !== 'apply') return undefined;
    if (standardName(core) === '-.') {
      const operand = this.literal(core.args[0] as Core);
      // Unlike `-operand`, this never gives -0.
      return typeof operand === 'number' ? 0 - operand : undefined;
    }
    const body = this.unfolded(core);
    return body && this.literal(body);
  }

  /** The type of a set without a known structure, whose elements only a test of membership can recognise. */
  private computed(core: Core): SpecType {
    if (!this.isNoSet(core)) return within(widened(elementsOf(this.ofValue(core))), core);
    const text = shortText(core.span);
    const hints: Readonly<Record<string, string>> = {
      record: 'Write a set of records with colons: [id: Nat].',
      tuple: 'Write Seq(S) for sequences, or A \\X B for pairs.',
      function: 'Write a set of functions with an arrow: [STRING -> Nat].',
    };
    const hint = hints[core.kind] ?? `Write {${text}} for this one value, or name a set such as Nat.`;
    return this.reportError(core, `${text} is not a set, so it is not a type.`, hint);
  }

  /** True if the expression is certainly not a set. False if it is one, or if that is unknown. */
  private isNoSet(core: Core): boolean {
    if (core.kind === 'function' || core.kind === 'except') return true;
    if (core.kind === 'apply' && core.operator.kind === 'function') return true;
    const body = core.kind === 'apply' ? this.unfolded(core) : undefined;
    if (body !== undefined) return this.isNoSet(body);
    return alternativesOf(this.ofValue(core)).every(({ kind }) => kind !== 'any' && kind !== 'subset');
  }

  /** The body of a definition that is not recursive, with the arguments in it. */
  private unfolded({ operator, args }: CoreApply): Core | undefined {
    const definition = this.definitions.get(operator);
    if (definition?.kind !== 'operator' || definition.symbol.recursive) return undefined;
    return args.length === 0 ? definition.body : substituted(definition.body, definition.params, args);
  }

  /**
   * Reports a mistake in an annotation. Returns `any`, so that the derivation can continue and find further mistakes.
   */
  private reportError({ span }: Core, message: string, hint: string): SpecType {
    const outer = this.current?.span;
    const isInside = outer?.source === span.source && outer.start <= span.start && span.end <= outer.end;
    const related = relatedAt(isInside ? undefined : outer, 'used as a type here');
    this.diagnostics.push(errorAt('MP215', span, message, { hint, related }));
    return any;
  }
}

function unnamed(type: SpecType): SpecType {
  return type.kind === 'named' ? unnamed(type.type) : type;
}

function narrowed(base: SpecType, condition: Condition, { span }: Core): SpecType & { kind: 'narrowed' } {
  return { kind: 'narrowed', base, condition, text: shortText(span) };
}

/** The elements of `base` that are members of `set`. */
function within(base: SpecType, set: Core): SpecType & { kind: 'narrowed' } {
  return narrowed(base, { kind: 'within', set }, set);
}

function newSubject(): BoundNameSymbol {
  return { kind: 'bound', name: 'value', span: undefined, binder: 'expression' };
}

/**
 * The condition of `{x \in S : P}`. A condition has one subject, so `<<a, b>> \in S : P` becomes
 * `\E <<a, b>> \in {value} : P`.
 */
function filterOf({ pattern, predicate, span }: CoreSetFilter): Condition {
  if (!isPatternTuple(pattern)) return { kind: 'where', subject: pattern, predicate };
  const subject = newSubject();
  const set: Core = { kind: 'set', elements: [{ kind: 'name', symbol: subject, span }], span };
  const bounds = [{ patterns: [pattern], set }];
  const exists: Core = { kind: 'quantifier', quantifier: '\\E', bounds, body: predicate, span };
  return { kind: 'where', subject, predicate: exists };
}

/** Matches `{[D -> results] : D \in SUBSET keys}`. */
function partialFunctions({ bounds, body }: CoreSetMap): { keys: Core; results: Core } | undefined {
  const [{ patterns = [], set = body } = {}] = bounds;
  if (bounds.length > 1 || patterns.length > 1 || body.kind !== 'functionSet') return undefined;
  if (set.kind !== 'primitive' || set.operator !== 'SUBSET') return undefined;
  const { domain, range } = body;
  const isFree =
    domain.kind === 'name' && domain.symbol === patterns[0] && !mentionsAny(range, new Set(patterns));
  return isFree ? { keys: set.args[0] as Core, results: range } : undefined;
}

/** The body with the definitions in place of their names. Undefined if one is recursive or a function. */
function withoutLet({ definitions, body }: CoreLet): Core | undefined {
  const operators = new Map<unknown, CoreDefinition & { kind: 'operator' }>();
  for (const definition of definitions) {
    if (definition.kind === 'function' || definition.symbol.recursive) return undefined;
    operators.set(definition.symbol, definition);
  }
  const inline: Replace = (node) => {
    const definition = 'operator' in node ? operators.get(node.operator) : undefined;
    if (definition === undefined) return undefined;
    const { params } = definition;
    const inner = mapCore(definition.body, inline);
    if (node.kind !== 'apply') return { kind: 'lambda', params, body: inner, span: node.span };
    const args = node.args.map((argument) => mapArgument(argument, inline));
    return substituted(inner, params, args);
  };
  return mapCore(body, inline);
}
