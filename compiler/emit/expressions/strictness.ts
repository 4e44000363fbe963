/**
 * Strictness analysis. Arguments and LET definitions are lazy in TLA+, but thunks are slow and hard to read. A value
 * that is certainly needed can be evaluated at once instead.
 *
 *     First(s, default) == IF s = <<>> THEN default ELSE Head(s)
 *
 * `First` is *strict* in `s`, since every path evaluates it. It is not strict in `default`.
 *
 * Operators may be recursive, so the analysis first assumes that all parameters are strict. It then removes those that
 * some body does not certainly evaluate, until nothing changes. This gives the greatest fixed point. A parameter that
 * is wrongly taken to be lazy only costs a thunk.
 */
import type { OperatorDefinitionSymbol, OperatorParameterSymbol } from '../../resolve/index.ts';
import type { Core, CoreArgument, CoreOperatorDefinition } from '../../lower/index.ts';
import { coreChildren, referencesIn } from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';

type Symbols = ReadonlySet<object>;
const nothing: Symbols = new Set();
/** Operators of the language that may not evaluate their second operand. */
const shortCircuit: ReadonlySet<string> = new Set(['/\\', '\\/', '=>']);

/** Finds the names that an expression always evaluates. */
export class Strictness {
  private readonly definitions: Definitions;
  /** For each operator, the positions at which it is strict. An entry only ever changes from true to false. */
  private readonly strict = new Map<OperatorDefinitionSymbol, readonly boolean[]>();
  /** For each operator parameter, the positions at which every operator passed for it is strict. */
  private readonly strictParameters = new Map<OperatorParameterSymbol, readonly boolean[]>();
  /** The operators given for each parameter. */
  private readonly given = new Map<OperatorParameterSymbol, CoreArgument[]>();
  /**
   * The cached results of `evaluatedBy`. They depend on the two tables of positions, so any change there resets them.
   */
  private known = new Map<CoreArgument, Symbols>();
  private readonly singletons = new Map<object, Symbols>();
  /** The definitions that `fromBody` is visiting, which stops it at a recursive use. */
  private readonly inProgress = new Set<object>();

  /** `cores` must include every application that passes an operator as an argument. */
  constructor(definitions: Definitions, cores: readonly CoreArgument[]) {
    this.definitions = definitions;
    for (const core of referencesIn(cores)) this.collectGiven(core);
    const operators = [...definitions.values()].filter((definition) => definition.kind === 'operator');
    for (const { symbol, params } of operators)
      this.strict.set(
        symbol,
        params.map(() => true),
      );
    for (let changed = true; changed;) {
      changed = false;
      for (const operator of operators) changed = this.shrink(operator) || changed;
      for (const parameter of this.given.keys()) changed = this.shrinkParameter(parameter) || changed;
    }
  }

  private collectGiven(core: CoreArgument): void {
    if (core.kind === 'apply' && core.operator.kind === 'operator') {
      const { params } = core.operator;
      core.args.forEach((argument, position) => {
        const parameter = params[position];
        if (parameter === undefined || parameter.arity === 0) return;
        this.given.set(parameter, [...(this.given.get(parameter) ?? []), argument]);
      });
    }
  }

  /**
   * Removes the positions at which an operator that is passed for this parameter is lazy. Returns true if any was
   * removed.
   */
  private shrinkParameter(parameter: OperatorParameterSymbol): boolean {
    const before = this.ofParameter(parameter);
    const after = before.map(
      (isStrict, position) =>
        isStrict &&
        (this.given.get(parameter) ?? []).every((argument) => this.evaluatesArgument(argument, position)),
    );
    if (after.every((value, position) => value === before[position])) return false;
    this.strictParameters.set(parameter, after);
    this.known = new Map();
    return true;
  }

  /** True if an operator argument is strict at `position`. */
  private evaluatesArgument(operator: CoreArgument, position: number): boolean {
    if (operator.kind === 'lambda') {
      const parameter = operator.params[position];
      return parameter === undefined || this.evaluatedBy(operator.body).has(parameter);
    }
    if (operator.kind !== 'operatorReference') return true;
    const referred = operator.operator;
    if (typeof referred === 'string') return position === 0 || !shortCircuit.has(referred);
    if (referred.kind === 'operator') return this.isStrict(referred, position);
    return referred.kind === 'parameter' ? (this.ofParameter(referred)[position] ?? true) : true;
  }

  /** The strict positions of an operator parameter. Its other arguments are passed as thunks. */
  ofParameter(parameter: OperatorParameterSymbol): readonly boolean[] {
    return this.strictParameters.get(parameter) ?? Array.from({ length: parameter.arity }, () => true);
  }

  /** Removes the parameters that the operator's body may not evaluate. Returns true if any was removed. */
  private shrink(operator: CoreOperatorDefinition): boolean {
    const before = this.strict.get(operator.symbol) ?? [];
    // Call `evaluatedBy` even if the result is unused. Visiting definitions in order keeps its recursion shallow.
    const certain = this.evaluatedBy(operator.body);
    if (!before.includes(true)) return false;
    // Operators given as arguments are not evaluated but called.
    const after = operator.params.map(
      (parameter, position) => before[position] === true && (parameter.arity > 0 || certain.has(parameter)),
    );
    if (after.every((value, position) => value === before[position])) return false;
    this.strict.set(operator.symbol, after);
    this.known = new Map();
    return true;
  }

  /** True if the operator always evaluates its parameter at `position`. */
  isStrict(operator: OperatorDefinitionSymbol, position: number): boolean {
    return this.strict.get(operator)?.[position] ?? true;
  }

  /** The names and LET definitions that evaluating `core` certainly evaluates. */
  evaluatedBy(core: CoreArgument): Symbols {
    const { kind } = core;
    if (kind === 'name') return this.only(core.symbol);
    if (kind === 'field') return this.evaluatedBy(core.record);
    if (kind === 'string' || kind === 'integer') return nothing;
    const before = this.known.get(core);
    if (before !== undefined) return before;
    const found = this.compute(core);
    this.known.set(core, found);
    return found;
  }

  private only(symbol: object): Symbols {
    let set = this.singletons.get(symbol);
    if (set === undefined) this.singletons.set(symbol, (set = new Set([symbol])));
    return set;
  }

  /** The names that are evaluated if all of these expressions are. */
  private all(cores: readonly CoreArgument[]): Symbols {
    let found = nothing;
    for (let index = 0; index < cores.length; index += 1)
      found = union(found, this.evaluatedBy(cores[index] as CoreArgument));
    return found;
  }

  /** The names that are evaluated if any one of these expressions is. */
  private common(cores: readonly Core[]): Symbols {
    const [first, ...rest] = cores.map((core) => this.evaluatedBy(core));
    if (first === undefined) return nothing;
    return new Set([...first].filter((symbol) => rest.every((other) => other.has(symbol))));
  }

  private compute(core: CoreArgument): Symbols {
    switch (core.kind) {
      case 'lambda':
      case 'operatorReference':
        return nothing;
      case 'apply':
        return this.applied(core);
      case 'primitive':
        return shortCircuit.has(core.operator) ? this.all(core.args.slice(0, 1)) : this.all(core.args);
      case 'if':
        return union(this.evaluatedBy(core.condition), this.common([core.then, core.else]));
      case 'case': {
        const values = core.arms.map((arm) => arm.value);
        const first = core.arms[0];
        return union(
          first === undefined ? nothing : this.evaluatedBy(first.condition),
          this.common(core.other === undefined ? values : [...values, core.other]),
        );
      }
      case 'let':
        for (const definition of core.definitions)
          if (definition.kind === 'operator') this.evaluatedBy(definition.body);
        return this.evaluatedBy(core.body);
      case 'setFilter':
      case 'choose':
        return this.evaluatedBy(core.set);
      case 'setMap':
      case 'function':
      case 'quantifier':
        return this.all(core.bounds.map((bound) => bound.set));
      case 'except':
        // Outside the domain the new value is not evaluated, and a later path may not be reached.
        return this.all([core.base, ...(core.updates[0]?.path ?? [])]);
      default:
        return this.all(coreChildren(core));
    }
  }

  private applied(core: Extract<Core, { kind: 'apply' }>): Symbols {
    const { operator, args } = core;
    if (operator.kind === 'parameter') {
      const strict = this.ofParameter(operator);
      return this.all(args.filter((_, position) => strict[position] ?? true));
    }
    if (operator.kind !== 'operator' && operator.kind !== 'function') return this.all(args);
    const strictArgs =
      operator.kind === 'operator' ? args.filter((_, position) => this.isStrict(operator, position)) : [];
    if (operator.level === 'top') return this.all(strictArgs);
    return union(union(this.only(operator), this.all(strictArgs)), this.fromBody(operator));
  }

  /** The names besides its parameters that a definition always evaluates. This matters for LET definitions. */
  private fromBody(operator: Extract<Core, { kind: 'apply' }>['operator']): Symbols {
    if (operator.kind !== 'operator' && operator.kind !== 'function') return nothing;
    const definition = this.definitions.get(operator);
    if (definition === undefined || this.inProgress.has(operator)) return nothing;
    this.inProgress.add(operator);
    const found =
      definition.kind === 'operator'
        ? this.evaluatedBy(definition.body)
        : this.all(definition.bounds.map((bound) => bound.set));
    this.inProgress.delete(operator);
    return found;
  }
}

/** Returns one of its operands if it can, to avoid a copy. */
function union(a: Symbols, b: Symbols): Symbols {
  if (a === b || a.size === 0 || b.size === 0) return a.size === 0 ? b : a;
  let result: Set<object> | undefined;
  b.forEach((symbol) => {
    if (!a.has(symbol)) (result ??= new Set(a)).add(symbol);
  });
  return result ?? a;
}
