/**
 * Infers the type of each expression in its context, and reports its field selections and comparisons to
 * `TypeFindings`.
 *
 * This is more precise than emit/types/value-types.ts in two ways. An operator is analysed again for each list of
 * argument types. And a condition narrows a union: within `IF m.type = "put" THEN m.value ...`, `m` has only the
 * variants whose `type` may be "put".
 *
 * Limits on the number and the depth of calls keep the analysis fast. Beyond them a type becomes `any`, which can lose
 * a warning but never invents one.
 */
import { coreChildren, isExpression, isPatternTuple } from '../../lower/index.ts';
import type {
  Core,
  CoreApply,
  CoreArgument,
  CoreBound,
  CoreCase,
  CoreDefinition,
  CoreLet,
  CorePattern,
  CorePrimitive,
  LoweredSpec,
} from '../../lower/index.ts';
import { specialNames } from '../../emit/expressions/block.ts';
import type { SpecTypes } from '../../emit/types/derive.ts';
import type { Literal, SpecType } from '../../emit/types/spec-type.ts';
import { any, boolean, integer, onlyValueOf, standardName } from '../../emit/types/value-types.ts';
import type { Shape } from '../../emit/types/value-types.ts';
import type { Expectation, TypeFindings } from './findings.ts';
import { admits, tagsIn } from './mismatches.ts';
import { nothing, wildcard } from './type-pool.ts';
import type { RecordShape, TypePool } from './type-pool.ts';

/** The types of names, innermost first. A condition binds a name again, to the variants that remain possible. */
export type Scope = { readonly name: object; readonly type: SpecType; readonly outer: Scope } | undefined;

/** The facts that the enclosing statement supplies. */
export interface StatementContext {
  /** The type of a name that no scope has. */
  typeOf(symbol: object): SpecType;
  /** The type of the value that a read of a ref parameter gives. */
  read(parameter: object, indices: readonly Core[], scope: Scope): SpecType;
  /** True if an argument of a macro or a procedure decides whether the current statement runs. */
  isInDoubt(): boolean;
}

/** A definition, with its result for each list of argument types. */
interface Closure {
  readonly definition: CoreDefinition;
  readonly scope: Scope;
  readonly results: Map<string, SpecType>;
  /** True while the body is being visited, so that a further call is a recursive one. */
  isActive: boolean;
}

/** Beyond these limits, the arguments or the result of a call are unknown. */
const mostResults = 64;
const deepestCall = 32;
const mostInnerCalls = 5000;
const string: SpecType = { kind: 'string' };
const oldValue = { name: '@' };

export class ExpressionFlow {
  private readonly types: SpecTypes;
  private readonly pool: TypePool;
  private readonly findings: TypeFindings;
  private readonly context: StatementContext;
  private readonly closures = new Map<unknown, Closure>();
  /** The type of each expression at its last visit. */
  private readonly latest = new Map<CoreArgument | undefined, SpecType>();
  /** The operators that were passed as arguments, by the unknown type that stands for each. */
  private readonly passed = new Map<SpecType | undefined, (args: readonly SpecType[]) => SpecType>();
  /** The number of calls in progress. */
  private depth = 0;
  /** The number of calls since the outermost one began. */
  private innerCalls = 0;
  /** The number of conditions around the current expression that stand in definitions. */
  private guards = 0;
  private readonly isInDoubt = (): boolean => this.guards > 0 || this.context.isInDoubt();

  constructor(
    spec: LoweredSpec,
    types: SpecTypes,
    pool: TypePool,
    findings: TypeFindings,
    context: StatementContext,
  ) {
    this.types = types;
    this.pool = pool;
    this.findings = findings;
    this.context = context;
    for (const { definition } of spec.operators) this.define(definition, undefined);
  }

  /** Visits an expression, and returns its type. */
  of(core: CoreArgument, scope: Scope): SpecType {
    const type = this.inferred(core, scope);
    if (type !== any) this.latest.set(core, type);
    else this.latest.delete(core);
    return type;
  }

  /**
   * Checks an expression that was just visited against an expected type. Each branch and each added element must fit by
   * itself.
   */
  expect(core: Core, expectation: Expectation, isInDoubt: boolean): void {
    const { pool } = this;
    const { type } = expectation;
    const part = (inner: CoreArgument | undefined, wanted = type): void => {
      if (inner !== undefined && isExpression(inner))
        this.expect(inner, { ...expectation, type: wanted }, isInDoubt);
    };
    if (core.kind === 'if') return [core.then, core.else].forEach((branch) => part(branch));
    if (core.kind === 'case')
      return [...core.arms.map(({ value }) => value), core.other].forEach((arm) => part(arm));
    if (core.kind === 'let') return part(core.body);
    if (!this.findings.value(this.seen(core), expectation, core.span, isInDoubt)) return;
    const name = core.kind === 'primitive' ? core.operator : standardName(core);
    const args = coreChildren(core);
    const isUniform = pool.shapesOf(type).every(({ kind }) => kind !== 'record' && kind !== 'tuple');
    if (core.kind === 'record')
      for (const field of core.fields) part(field.value, pool.valuesOf(type, field.name));
    else if (core.kind === 'tuple') args.forEach((one, at) => part(one, pool.valuesOf(type, at + 1)));
    else if (core.kind === 'set') for (const one of args) part(one, pool.elementsOf(type));
    else if (core.kind === 'except')
      for (const { path, value } of core.updates)
        part(
          value,
          path.reduce((outer, key) => pool.valuesOf(outer, onlyValueOf(this.seen(key))), type),
        );
    else if (name === 'Append' || name === ':>') part(args[1], pool.valuesOf(type));
    else if (
      name === '\\cup' ||
      (isUniform && (name === '@@' || (name === '\\o' && this.seen(core) !== any)))
    )
      for (const one of args) part(one);
  }

  /** The scope in which a condition that was just visited is true, or false if not `holds`. */
  assuming(core: Core, holds: boolean, scope: Scope): Scope {
    if (core.kind === 'field') return this.restricted(core, [holds], true, scope);
    if (core.kind !== 'primitive') return scope;
    const { operator, args } = core;
    const left = args[0] as Core;
    const right = args[1] as Core;
    if (operator === '~') return this.assuming(left, !holds, scope);
    if (operator === (holds ? '/\\' : '\\/'))
      return args.reduce((inner, one) => this.assuming(one, holds, inner), scope);
    const isEquality = operator === '=' || operator === '#' || operator === '/=';
    const isListed = (operator === '\\in' || operator === '\\notin') && right.kind === 'set';
    if (!isEquality && !isListed) return scope;
    const isSwapped = isEquality && left.kind !== 'field' && left.kind !== 'name';
    const values = (isListed ? right.elements : [isSwapped ? left : right]).map((one) =>
      onlyValueOf(this.seen(one)),
    );
    if (!values.every((value) => value !== undefined)) return scope;
    return this.restricted(
      isSwapped ? right : left,
      values,
      holds === (operator === '=' || operator === '\\in'),
      scope,
    );
  }

  /** Keeps the variants of `m` in which `m.a.b` may be among the values, or outside them. */
  private restricted(core: Core, values: readonly Literal[], isAmong: boolean, scope: Scope): Scope {
    const { pool } = this;
    const path: string[] = [];
    let root = core;
    for (; root.kind === 'field'; root = root.record) path.unshift(root.name);
    let name: object | undefined;
    if (root.kind === 'name') name = root.symbol;
    else if (root.kind === 'apply' && root.args.length === 0) name = root.operator;
    if (name === undefined || this.seen(root).kind === 'any') return scope;
    const isPossible = (tag: Shape): boolean =>
      isAmong
        ? values.some((value) => admits(tag, value))
        : tag.kind !== 'oneOf' || tag.values.some((value) => !values.includes(value));
    const kept = (type: SpecType, depth: number): SpecType => {
      const all = pool.shapesOf(type);
      const left = all.map((shape): SpecType => {
        if (path.length === 0) return pool.origins.has(shape) && !isPossible(shape) ? nothing : shape;
        const field =
          shape.kind === 'record' ? shape.fields.find((one) => one[0] === path[depth]) : undefined;
        if (shape.kind !== 'record' || field === undefined) return shape;
        if (depth + 1 < path.length) {
          const inner = kept(field[1], depth + 1);
          if (inner === field[1]) return shape;
          return inner === nothing
            ? nothing
            : pool.record(
                shape.fields.map((one) => (one === field ? [one[0], inner] : one)),
                shape,
              );
        }
        return pool.shapesOf(field[1]).some(isPossible) ? shape : nothing;
      });
      return left.every((one, at) => one === all[at]) ? type : pool.join(left);
    };
    return { name, type: kept(lookUp(name, scope) ?? this.seen(root), 0), outer: scope };
  }

  /** The type that an expression had at its last visit. */
  private seen(core: CoreArgument | undefined): SpecType {
    return this.latest.get(core) ?? any;
  }

  /** Visits an expression that is evaluated only under a condition. */
  private guarded(core: Core, scope: Scope): SpecType {
    const before = this.guards;
    if (this.depth > 0) this.guards += 1;
    const type = this.of(core, scope);
    this.guards = before;
    return type;
  }

  /**
   * Widens the type of a name by the literals that it holds at other times. A comparison with one of those is
   * redundant, but not wrong.
   */
  private atAnyTime(core: Core, type: SpecType, scope: Scope): SpecType {
    const { pool } = this;
    if (core.kind !== 'name' || type.kind === 'any') return type;
    const types = [this.context.typeOf(core.symbol)];
    for (let inner = scope; inner !== undefined; inner = inner.outer)
      if (inner.name === core.symbol) types.push(inner.type);
    return pool.join([type, ...types.flatMap(pool.shapesOf).filter((shape) => pool.origins.has(shape))]);
  }

  private each(cores: readonly CoreArgument[], scope: Scope): SpecType[] {
    return cores.map((core) => this.of(core, scope));
  }

  private inferred(core: CoreArgument, scope: Scope): SpecType {
    const { pool } = this;
    switch (core.kind) {
      case 'name':
        return lookUp(core.symbol, scope) ?? this.context.typeOf(core.symbol);
      case 'temporary':
        return lookUp(core.temporary, scope) ?? any;
      case 'apply':
        return core.operator.kind === 'standard' ? this.standard(core, scope) : this.application(core, scope);
      case 'primitive':
        return this.operation(core, scope);
      case 'field':
        return this.selected(this.of(core.record, scope), core.name, core);
      case 'functionApplication': {
        const type = this.of(core.function, scope);
        const keys = this.each(core.args, scope);
        if (keys.length === 1) this.table(type, keys[0] as SpecType, core);
        return this.selected(
          type,
          keys.length === 1 ? onlyValueOf(keys[0] as SpecType) : undefined,
          core.args[0] as Core,
        );
      }
      case 'integer':
        return pool.literal(Number(core.value), core);
      case 'string':
      case 'boolean':
        return pool.literal(core.value, core);
      case 'atSign':
        return lookUp(oldValue, scope) ?? any;
      case 'special':
        return lookUp(specialNames[core.name], scope) ?? any;
      case 'nestedRead':
        return this.context.read(core.parameter, core.indices, scope);
      case 'record':
        return pool.record(
          core.fields.map(({ name, value }) => [name, this.of(value, scope)]),
          core,
        );
      case 'recordSet':
        return pool.collection(
          'subset',
          pool.record(
            core.fields.map(({ name, value }) => [name, pool.elementsOf(this.of(value, scope))]),
            core,
          ),
        );
      case 'tuple':
        return pool.tuple(this.each(core.elements, scope));
      case 'product':
        return pool.collection(
          'subset',
          pool.tuple(this.each(core.factors, scope).map((set) => pool.elementsOf(set))),
        );
      case 'set':
        return pool.collection('subset', pool.join(this.each(core.elements, scope)));
      case 'setFilter':
      case 'choose': {
        const { pattern, predicate } = core;
        const all = pool.elementsOf(this.of(core.set, scope));
        const inner = this.bind(pattern, all, scope);
        this.of(predicate, inner);
        const element = lookUp(pattern, this.assuming(predicate, true, inner)) ?? all;
        return core.kind === 'choose' ? element : pool.collection('subset', element);
      }
      case 'setMap':
        return pool.collection('subset', this.of(core.body, this.under(core.bounds, scope)));
      case 'function':
        return pool.function(any, this.of(core.body, this.under(core.bounds, scope)));
      case 'quantifier':
        this.of(core.body, this.under(core.bounds, scope));
        return boolean;
      case 'except':
        return core.updates.reduce(
          (type, { path, value }) => this.updated(type, path, value, scope),
          this.of(core.base, scope),
        );
      case 'if':
        return this.choice(
          { arms: [{ condition: core.condition, value: core.then }], other: core.else },
          scope,
        );
      case 'case':
        return this.choice(core, scope);
      case 'let':
        return this.let(core, scope);
      case 'lambda':
      case 'operatorReference': {
        this.applied(core, [], scope);
        const type: SpecType = { kind: 'any' };
        this.passed.set(type, (args) => this.applied(core, args, scope));
        return type;
      }
      case 'unbounded':
        return wildcard;
      default:
        this.each(coreChildren(core), scope);
        return any;
    }
  }

  /** Checks a record that serves as a lookup table. If its key has annotated tags, its fields should be those tags. */
  private table(type: SpecType, key: SpecType, { span }: Core): void {
    const { pool } = this;
    if (type.kind !== 'record' || !pool.origins.has(type)) return;
    const tags = tagsIn(pool.shapesOf(key).filter((shape) => pool.declared.has(shape)));
    const wanted: SpecType = { kind: 'record', fields: tags.map((tag) => [tag, any]) };
    this.findings.value(type, { type: wanted, subject: 'the tags that select from this record' }, span, true);
  }

  /** The type of a field or an element. */
  private selected(type: SpecType, key: Literal | undefined, at: Core): SpecType {
    if (typeof key === 'string') this.findings.field(type, key, at.span, this.isInDoubt);
    return this.pool.valuesOf(type, key);
  }

  /** The type of `[f EXCEPT !path = value]`, where `f` has the given type. */
  private updated(type: SpecType, path: readonly Core[], value: Core, scope: Scope): SpecType {
    const { pool } = this;
    const step = path[0];
    if (step === undefined) return this.of(value, { name: oldValue, type, outer: scope });
    const key = onlyValueOf(this.of(step, scope));
    const part = this.updated(this.selected(type, key, step), path.slice(1), value, scope);
    const at = (own: Literal | undefined, old: SpecType): SpecType =>
      own === undefined || key === undefined ? pool.join([old, part]) : own === key ? part : old;
    return pool.map(type, (shape) => {
      if (shape.kind === 'record')
        return pool.record(
          shape.fields.map((one) => [one[0], at(one[0], one[1])]),
          shape,
        );
      if (shape.kind === 'tuple') return pool.tuple(shape.parts.map((old, index) => at(index + 1, old)));
      if (shape.kind === 'function') return pool.function(shape.key, at(undefined, shape.result));
      return shape.kind === 'sequence' ? pool.collection('sequence', at(undefined, shape.element)) : [];
    });
  }

  /** The type of an IF or a CASE. Each arm may assume that the earlier conditions are false. */
  private choice({ arms, other }: Pick<CoreCase, 'arms' | 'other'>, scope: Scope): SpecType {
    let rest = scope;
    const types = arms.map(({ condition, value }) => {
      this.of(condition, rest);
      const inner = this.assuming(condition, true, rest);
      rest = this.assuming(condition, false, rest);
      return this.guarded(value, inner);
    });
    if (other !== undefined) types.push(this.guarded(other, rest));
    return this.pool.join(types);
  }

  private bind(pattern: CorePattern, type: SpecType, scope: Scope): Scope {
    if (!isPatternTuple(pattern)) return { name: pattern, type, outer: scope };
    return pattern.reduce<Scope>(
      (outer, name, at) => ({ name, type: this.pool.valuesOf(type, at + 1), outer }),
      scope,
    );
  }

  private under(bounds: readonly CoreBound[], scope: Scope): Scope {
    return bounds.reduce((outer, { patterns, set }) => {
      const element = this.pool.elementsOf(this.of(set, outer));
      return patterns.reduce((inner, pattern) => this.bind(pattern, element, inner), outer);
    }, scope);
  }

  private operation(core: CorePrimitive, scope: Scope): SpecType {
    const { pool, findings } = this;
    const { operator, args } = core;
    // A condition on this state says nothing of later ones.
    if (operator === "'" || operator === '[]' || operator === '<>')
      return this.of(args[0] as Core, onlyBound(scope));
    if (operator === '/\\' || operator === '\\/' || operator === '=>') {
      let inner = scope;
      args.forEach((one, at) => {
        if (at === 0) this.of(one, inner);
        else this.guarded(one, inner);
        if (at + 1 < args.length) inner = this.assuming(one, operator !== '\\/', inner);
      });
      return boolean;
    }
    const types = this.each(args, scope);
    const left = args[0] as Core;
    const right = args[1] as Core;
    const first = types[0] ?? any;
    const second = types[1] ?? any;
    switch (operator) {
      case '=':
      case '#':
      case '/=':
        this.equated(left, first, right, second, scope);
        this.equated(right, second, left, first, scope);
        return boolean;
      case '\\in':
      case '\\notin':
        this.among(left, this.atAnyTime(left, first, scope), right);
        findings.comparison(right, pool.elementsOf(second), first, left.span);
        return boolean;
      case '\\subseteq':
      case '\\cap':
      case '\\':
        this.among(left, pool.elementsOf(first), right);
        if (operator === '\\') return first;
        this.among(right, pool.elementsOf(second), left);
        return operator === '\\cap' ? first : boolean;
      case '\\cup':
        return pool.collection('subset', pool.join(types.map((type) => pool.elementsOf(type))));
      case 'UNION':
        return pool.collection('subset', pool.elementsOf(pool.elementsOf(first)));
      case 'SUBSET':
        return pool.collection('subset', first);
      case 'DOMAIN':
        return pool.collection('subset', pool.keysOf(first));
      default:
        return this.types.ofValue(core);
    }
  }

  /** Notes a comparison for equality. A tuple is compared part by part. */
  private equated(subject: Core, type: SpecType, other: Core, value: SpecType, scope: Scope): void {
    const { pool } = this;
    if (subject.kind !== 'tuple')
      return this.findings.comparison(subject, this.atAnyTime(subject, type, scope), value, other.span);
    subject.elements.forEach((part, at) =>
      this.equated(part, pool.valuesOf(type, at + 1), other, pool.valuesOf(value, at + 1), scope),
    );
  }

  /**
   * Notes a test of membership. Each element of a literal set must fit. A set that is defined elsewhere may have more
   * elements than this test needs, so it is compared as a whole.
   */
  private among(subject: Core, type: SpecType, set: Core): void {
    if (set.kind !== 'set')
      this.findings.comparison(subject, type, this.pool.elementsOf(this.seen(set)), set.span);
    else for (const one of set.elements) this.findings.comparison(subject, type, this.seen(one), one.span);
  }

  private standard(core: CoreApply, scope: Scope): SpecType {
    const { pool } = this;
    const { args, operator } = core;
    if (operator.name === 'SelectSeq' || operator.name === 'SortSeq') {
      const element = pool.valuesOf(this.of(args[0] as Core, scope));
      this.applied(
        args[1] as CoreArgument,
        operator.name === 'SortSeq' ? [element, element] : [element],
        scope,
      );
      return pool.collection('sequence', element);
    }
    const types = this.each(args, scope);
    const first = types[0] ?? any;
    const second = types[1] ?? any;
    switch (operator.name) {
      // In a branch that must not be reached, it stands for a value of any type.
      case 'Assert':
        return wildcard;
      case 'Head':
        return pool.valuesOf(first, 1);
      case 'ToString':
        return string;
      case 'Last':
        return pool.valuesOf(first);
      case 'Append':
        return pool.collection('sequence', pool.join([pool.valuesOf(first), second]));
      case 'Tail':
      case 'Front':
      case 'SubSeq':
      case 'Reverse':
      case 'RemoveAt':
      case '\\o': {
        const whole = operator.name === '\\o' ? pool.join(types) : first;
        // Some of these work on strings too.
        const isSequence = pool
          .shapesOf(whole)
          .every(({ kind }) => kind !== 'any' && kind !== 'string' && kind !== 'oneOf');
        return isSequence ? pool.collection('sequence', pool.valuesOf(whole)) : any;
      }
      case 'Range':
      case 'ToSet':
        return pool.collection('subset', pool.valuesOf(first));
      case 'SetToSeq':
        return pool.collection('sequence', pool.elementsOf(first));
      case '..':
        return pool.collection('subset', integer);
      case '-.':
        return args[0]?.kind === 'integer' ? pool.literal(-Number(args[0].value), core) : integer;
      case ':>':
        return pool.function(first, second);
      case '@@': {
        const isClosed = (shape: Shape): shape is RecordShape =>
          shape.kind === 'record' && !pool.open.has(shape);
        const lefts = pool.shapesOf(first);
        const rights = pool.shapesOf(second);
        if (lefts.every(isClosed) && rights.every(isClosed) && Math.min(lefts.length, rights.length) === 1)
          return pool.join(
            lefts.flatMap((left) =>
              rights.map((right) =>
                pool.record(
                  [...new Map([...right.fields, ...left.fields])],
                  rights.length > 1 || (lefts.length === 1 && pool.origins.has(right)) ? right : left,
                ),
              ),
            ),
          );
        const both = pool.join(types);
        // As a function, a record would seem to have the values of all its fields in each.
        if (pool.shapesOf(both).some(({ kind }) => kind === 'record')) return any;
        return pool.function(pool.keysOf(both), pool.valuesOf(both));
      }
      default:
        return this.types.ofValue(core);
    }
  }

  // --- definitions ---

  private define(definition: CoreDefinition, scope: Scope): void {
    this.closures.set(definition.symbol, { definition, scope, results: new Map(), isActive: false });
  }

  /** A recursive call may enter the same LET again, so the earlier closures are restored afterwards. */
  private let({ definitions, body }: CoreLet, scope: Scope): SpecType {
    const before = definitions.map(({ symbol }) => this.closures.get(symbol));
    for (const definition of definitions) this.define(definition, scope);
    const type = this.of(body, scope);
    for (const closure of before)
      if (closure !== undefined) this.closures.set(closure.definition.symbol, closure);
    return type;
  }

  private application(core: CoreApply, scope: Scope): SpecType {
    const { operator, args } = core;
    if (args.length > 0) return this.call(operator, this.each(args, scope), scope);
    const body = this.closures.get(operator)?.definition;
    // If a named tag does not fit, the mistake is more likely in its use than in its definition. So the use is its
    // origin.
    if (body?.kind === 'operator' && body.body.kind === 'string')
      return this.pool.literal(body.body.value, core);
    return lookUp(operator, scope) ?? this.call(operator, []);
  }

  /** Visits an operator that is an argument. */
  private applied(operator: CoreArgument, args: readonly SpecType[], scope: Scope): SpecType {
    if (operator.kind === 'lambda')
      return this.of(operator.body, withArguments(operator.params, args, scope));
    return operator.kind === 'operatorReference' ? this.call(operator.operator, args, scope) : any;
  }

  /** The result of a definition. Missing arguments are unknown. */
  call(symbol: unknown, given: readonly SpecType[], caller?: Scope): SpecType {
    this.innerCalls = this.depth === 0 ? 0 : this.innerCalls + 1;
    if (this.depth > deepestCall || this.innerCalls > mostInnerCalls) return any;
    const closure = this.closures.get(symbol);
    if (closure === undefined) return this.passed.get(lookUp(symbol, caller))?.(given) ?? any;
    const { definition, scope, results, isActive } = closure;
    const keyOf = (types: readonly SpecType[]): string =>
      types.every((type) => type === any) ? '' : types.map(this.pool.idOf).join();
    const own = keyOf(given);
    // A recursive call, or one with too many different arguments, shares the result for unknown arguments.
    const key = results.has(own) || (!isActive && results.size < mostResults) ? own : '';
    let result = results.get(key);
    if (result !== undefined) return result;
    results.set(key, any);
    closure.isActive = true;
    this.depth += 1;
    result =
      definition.kind === 'operator'
        ? this.of(definition.body, withArguments(definition.params, key === '' ? [] : given, scope))
        : this.pool.function(any, this.of(definition.body, this.under(definition.bounds, scope)));
    this.depth -= 1;
    closure.isActive = isActive;
    results.set(key, result);
    return result;
  }
}

function lookUp(name: unknown, scope: Scope): SpecType | undefined {
  for (let inner = scope; inner !== undefined; inner = inner.outer)
    if (inner.name === name) return inner.type;
  return undefined;
}

function withArguments(params: readonly object[], args: readonly SpecType[], scope: Scope): Scope {
  return params.reduce<Scope>((outer, name, at) => ({ name, type: args[at] ?? any, outer }), scope);
}

/** The scope with only the names that quantifiers and the like bind, whose values are the same in all states. */
function onlyBound(scope: Scope): Scope {
  if (scope === undefined) return undefined;
  const outer = onlyBound(scope.outer);
  return 'binder' in scope.name ? { ...scope, outer } : outer;
}
