/**
 * Infers the type of an expression from its literals, and from the annotations of its constants. derive.ts needs this
 * for a computed set, and `model(constants)` for the results of operators.
 *
 * For example, `[ok |-> TRUE, size |-> Len(q)]` is a record whose `ok` is TRUE and whose `size` is an integer.
 *
 * Each result is a superset of the expression's values, and `any` if nothing is known. An operator gets one type for
 * all its calls, and conditions are ignored. compiler/warnings/types refines both, for its warnings.
 */
import type {
  Core,
  CoreApply,
  CoreBound,
  CoreDefinition,
  CorePattern,
  CorePrimitive,
} from '../../lower/index.ts';
import { boundSymbols, isPatternTuple } from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { StaticTypes } from '../expressions/static-types.ts';
import { alternativesOf, isSmall, primitiveOf, unionOf } from './spec-type.ts';
import type { Literal, SpecType, shapeOf } from './spec-type.ts';

export type Shape = ReturnType<typeof shapeOf>;

export const any: SpecType = { kind: 'any' };
export const boolean: SpecType = { kind: 'boolean' };
export const integer: SpecType = { kind: 'integer' };
const integerOperators: readonly string[] = ['+', '-', '*', '^', '\\div', '%', '-.', 'Len', 'Cardinality'];

export class ValueTypes {
  private readonly definitions: Definitions;
  private readonly ofConstant: (symbol: object) => SpecType | undefined;
  private readonly staticTypes: StaticTypes;
  private readonly results = new Map<CoreDefinition, SpecType>();
  private readonly boundNames = new Map<object, SpecType>();

  constructor(definitions: Definitions, ofConstant: (symbol: object) => SpecType | undefined) {
    this.definitions = definitions;
    this.ofConstant = ofConstant;
    this.staticTypes = new StaticTypes(definitions);
  }

  /** Gives the names of a pattern their types. `type` is that of the elements that it ranges over. */
  bind(pattern: CorePattern, type: SpecType): void {
    if (!isPatternTuple(pattern)) this.boundNames.set(pattern, type);
    else for (const [at, symbol] of pattern.entries()) this.boundNames.set(symbol, valuesOf(type, at + 1));
  }

  /**
   * The type of a definition's result, for any arguments. In a chain of definitions, each could double the size of the
   * type, so a large type becomes `any`. So does a recursive use.
   */
  resultOf(definition: CoreDefinition): SpecType {
    if (!this.results.has(definition)) {
      this.results.set(definition, any);
      const type = definition.kind === 'operator' ? this.of(definition.body) : any;
      if (isSmall(type)) this.results.set(definition, type);
    }
    return this.results.get(definition) as SpecType;
  }

  of(core: Core): SpecType {
    switch (core.kind) {
      case 'integer':
        return { kind: 'oneOf', values: [Number(core.value)] };
      case 'string':
      case 'boolean':
        return { kind: 'oneOf', values: [core.value] };
      case 'record':
        return { kind: 'record', fields: core.fields.map(({ name, value }) => [name, this.of(value)]) };
      case 'tuple':
        return { kind: 'tuple', parts: core.elements.map((element) => this.of(element)) };
      case 'name':
        return this.boundNames.get(core.symbol) ?? this.ofConstant(core.symbol) ?? any;
      case 'set':
        return setOf(this.ofEach(core.elements));
      case 'setFilter':
        return this.of(core.set);
      case 'setMap':
        return setOf(this.under(core.bounds, core.body));
      case 'choose':
        return elementsOf(this.of(core.set));
      case 'field':
        return valuesOf(this.of(core.record), core.name);
      case 'functionApplication': {
        const key = core.args.length === 1 ? this.of(core.args[0] as Core) : any;
        return valuesOf(this.of(core.function), onlyValueOf(key));
      }
      case 'function': {
        // A function on other keys may be a sequence, whose plain form is not a Map.
        const { set } = core.bounds[0] as CoreBound;
        const key = boundSymbols(core.bounds).length === 1 ? elementsOf(this.of(set)) : any;
        return primitiveOf(key) === 'string'
          ? { kind: 'function', key, result: this.under(core.bounds, core.body) }
          : any;
      }
      case 'if':
        return this.ofEach([core.then, core.else]);
      case 'case':
        return this.ofEach([...core.arms.map(({ value }) => value), ...(core.other ? [core.other] : [])]);
      case 'let':
        return this.of(core.body);
      case 'primitive':
        return this.operation(core);
      case 'apply':
        return this.application(core);
      default:
        return this.booleanOrAny(core);
    }
  }

  private ofEach(cores: readonly Core[]): SpecType {
    return joined(cores.map((core) => this.of(core)));
  }

  /**
   * The type of a body within its bounds. Copies of a definition share their bound names, so the earlier types of those
   * names are restored afterwards.
   */
  private under(bounds: readonly CoreBound[], body: Core): SpecType {
    const before = boundSymbols(bounds).map(
      (symbol) => [symbol, this.boundNames.get(symbol) ?? any] as const,
    );
    for (const { patterns, set } of bounds) {
      const element = elementsOf(this.of(set));
      for (const pattern of patterns) this.bind(pattern, element);
    }
    const type = this.of(body);
    for (const [symbol, old] of before) this.bind(symbol, old);
    return type;
  }

  private operation(core: CorePrimitive): SpecType {
    const first = (): SpecType => this.of(core.args[0] as Core);
    switch (core.operator) {
      case 'DOMAIN':
        return setOf(partsIn(first(), keysIn));
      case 'UNION':
        return setOf(elementsOf(elementsOf(first())));
      case '\\cup':
        return setOf(elementsOf(this.ofEach(core.args)));
      case '\\cap':
      case '\\':
        return first();
      default:
        return this.booleanOrAny(core);
    }
  }

  private application(core: CoreApply): SpecType {
    const definition = core.operator.kind === 'operator' ? this.definitions.get(core.operator) : undefined;
    if (definition !== undefined) return this.resultOf(definition);
    const name = standardName(core);
    if (name === '..') return setOf(integer);
    if (name === 'Range' || name === 'ToSet') return setOf(valuesOf(this.of(core.args[0] as Core)));
    if (name === 'Head') return valuesOf(this.of(core.args[0] as Core), 1);
    return integerOperators.includes(name) ? integer : this.booleanOrAny(core);
  }

  private booleanOrAny(core: Core): SpecType {
    return this.staticTypes.of(core) === 'boolean' ? boolean : any;
  }
}

/** The name of the standard operator that an expression applies, such as `Len`. Empty for any other expression. */
export function standardName(core: Core): string {
  return core.kind === 'apply' && core.operator.kind === 'standard' ? core.operator.name : '';
}

/**
 * The type of a set of such elements. A set of unknown elements may be infinite and so lack a plain form, which makes
 * it `any`.
 */
function setOf(element: SpecType): SpecType {
  return element.kind === 'any' ? any : { kind: 'subset', element };
}

/**
 * The union of some types. Alternatives of one primitive type merge into that type, and a large union becomes `any`.
 */
function joined(types: readonly SpecType[]): SpecType {
  if (types.some(({ kind }) => kind === 'any')) return any;
  const union = unionOf(types);
  if (union.kind !== 'union') return union;
  const primitive = primitiveOf(union);
  if (primitive !== undefined) return primitive === 'number' ? integer : { kind: primitive };
  return isSmall(union) ? union : any;
}

/** Joins the parts that `select` finds in each alternative. */
function partsIn(type: SpecType, select: (shape: Shape) => readonly SpecType[]): SpecType {
  const shapes = alternativesOf(type);
  const parts = shapes.flatMap(select);
  return parts.length === 0 || shapes.some(({ kind }) => kind === 'any') ? any : joined(parts);
}

/** The elements of the sets that have this type. */
export function elementsOf(type: SpecType): SpecType {
  return partsIn(type, elementsIn);
}

function valuesOf(type: SpecType, key?: unknown): SpecType {
  return partsIn(type, (shape) => valuesIn(shape, key));
}

export function elementsIn(shape: Shape): readonly SpecType[] {
  return shape.kind === 'subset' ? [shape.element] : [];
}

/** The arguments of the functions that have this shape. */
export function keysIn(shape: Shape): readonly SpecType[] {
  if (shape.kind === 'record') return [{ kind: 'oneOf', values: shape.fields.map(([name]) => name) }];
  if (shape.kind === 'function') return [shape.key];
  return shape.kind === 'sequence' || shape.kind === 'tuple' ? [integer] : [];
}

/** The results of the functions that have this shape, at one key or at all. */
export function valuesIn(shape: Shape, key?: unknown): readonly SpecType[] {
  if (shape.kind === 'record')
    return shape.fields.filter((field) => (key ?? field[0]) === field[0]).map((field) => field[1]);
  if (shape.kind === 'tuple') return shape.parts.filter((_, at) => (key ?? at + 1) === at + 1);
  if (shape.kind === 'function') return [shape.result];
  return shape.kind === 'sequence' && typeof key !== 'string' ? [shape.element] : [];
}

/** The value of a type that has only one. */
export function onlyValueOf(type: SpecType): Literal | undefined {
  return type.kind === 'oneOf' && type.values.length === 1 ? type.values[0] : undefined;
}
