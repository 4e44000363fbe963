/**
 * The part of the analysis in timed-sections.ts that handles expressions. It assumes that one parameter, the *source*,
 * is a clock, and computes the growth of each expression from the growths of its operands.
 *
 * The key case is a comparison. In `clock - start >= 500`, the difference of the two sides grows at a known rate. The
 * comparison is *marked* with that rate, so that it will tell the runtime when its result changes. Until then its
 * result is constant, so its own growth is `none`.
 *
 * A comparison may hide in a definition, as in `IsDue(job, clock)`. Other callers of `IsDue` pass no clock, so the
 * definition itself cannot be marked. Its body is instead unfolded into the section, up to a limit.
 */
import type { ArchetypeParameterSymbol, StandardOperatorSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type {
  Core,
  CoreApply,
  CoreArgument,
  CoreDefinition,
  CoreLet,
  CoreOperatorDefinition,
  Rate,
} from '../../lower/index.ts';
import {
  anyCore,
  definitionChildren,
  definitionUsedBy,
  hasNestedRead,
  isExpression,
  mapChildren,
  mapDefinition,
  specialised,
  substituted,
} from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { standardUsedBy } from '../expressions/standard-operators.ts';
import { oneOf, scaled, sum } from './growth.ts';
import type { Growth, Quotients } from './growth.ts';
import { withLoop } from './loops.ts';

/** An expression with its marks, and the growth of its value. */
export interface Analysed<T = Core> {
  readonly core: T;
  readonly growth: Growth;
}

const orderings: ReadonlySet<string> = new Set(['lessThan', 'lessOrEqual', 'greaterThan', 'greaterOrEqual']);
const equalities: ReadonlySet<string> = new Set(['=', '#', '/=']);
/** The limit for one pass over a section. Definitions that use each other could otherwise unfold to any size. */
const mostUnfoldings = 200;

export class TimedExpressions {
  /** By symbol or temporary. A name without an entry is constant. */
  growths = new Map<object, Growth>();
  /** The first expression that decides the section's path, and depends on the time in a way that cannot be followed. */
  obstacle: Core | undefined = undefined;
  /** True once a value that depends on the time was written to a resource. Any later read may return it. */
  hasEscaped = false;
  /** True once a LET definition was found that reads a resource when it is first used. */
  hasLazyReads = false;
  /** The number of marks so far. */
  marks = 0;
  private readonly source: ArchetypeParameterSymbol;
  private readonly definitions: Definitions;
  private readonly quotients: Quotients;
  /** True in the last pass, which also marks loops (loops.ts). */
  readonly marksLoops: boolean;
  private readonly lets = new Map<object, CoreDefinition>();
  /** The recursive definitions that are being unfolded. Each is unfolded only once. */
  private readonly inProgress = new Set<object>();
  private unfoldings = 0;

  constructor(
    source: ArchetypeParameterSymbol,
    definitions: Definitions,
    quotients: Quotients,
    marksLoops: boolean,
  ) {
    this.quotients = quotients;
    this.source = source;
    this.definitions = definitions;
    this.marksLoops = marksLoops;
  }

  readonly growthOf = (symbol: object): Growth => this.growths.get(symbol) ?? 'none';
  readonly isLocal = (symbol: object): boolean => this.lets.has(symbol);

  /**
   * Marks an expression that decides what the section does next. It must be constant between the marked changes, or
   * else it is an obstacle.
   */
  decisive(core: Core): Core {
    const analysed = this.analyse(core);
    if (analysed.growth !== 'none') this.obstacle ??= core;
    return analysed.core;
  }

  /** Marks an expression, and computes its growth. */
  analyse(core: Core): Analysed {
    switch (core.kind) {
      case 'name':
        return { core, growth: this.growthOf(core.symbol) };
      case 'temporary':
        return { core, growth: this.growthOf(core.temporary) };
      case 'nestedRead': {
        if (core.parameter === this.source) this.obstacle ??= core;
        const indices = core.indices.map((index) => this.decisive(index));
        return { core: { ...core, indices }, growth: this.hasEscaped ? 'unknown' : 'none' };
      }
      case 'let':
        return this.let(core);
      case 'if':
      case 'case': {
        const { core: marked, parts } = this.children(core);
        // The children of an IF begin with its condition. Those of a CASE alternate, and OTHER comes last.
        const isValue = (position: number): boolean =>
          core.kind === 'if' ? position > 0 : position % 2 === 1 || position === 2 * core.arms.length;
        const isChoiceConstant = parts.every((growth, position) => isValue(position) || growth === 'none');
        const growth = isChoiceConstant ? oneOf(parts.filter((_, at) => isValue(at))) : 'unknown';
        return { core: marked, growth };
      }
      case 'apply':
        return core.operator.kind === 'standard' ? this.standard(core) : this.defined(core);
      case 'primitive':
        return this.primitive(core);
      default: {
        const before = this.marks;
        const { core: marked, parts } = this.children(core);
        const growth = constantIfAll(parts);
        const isLoop = this.marksLoops && growth === 'none' && this.marks > before;
        return { core: isLoop ? withLoop(marked, this.source, this) : marked, growth };
      }
    }
  }

  /**
   * Analyses an argument of any kind. The parameters of a LAMBDA count as constant. That is right if all other
   * arguments are constant, and otherwise the result is unknown anyway.
   */
  private argument(argument: CoreArgument): Analysed<CoreArgument> {
    if (isExpression(argument)) return this.analyse(argument);
    if (argument.kind === 'operatorReference') {
      const { operator } = argument;
      return {
        core: argument,
        growth: typeof operator === 'string' ? 'none' : constantIfAll([this.growthOf(operator)]),
      };
    }
    const body = this.analyse(argument.body);
    return { core: { ...argument, body: body.core }, growth: constantIfAll([body.growth]) };
  }

  private children<T extends Core>(core: T): { readonly core: T; readonly parts: readonly Growth[] } {
    const parts: Growth[] = [];
    const marked = mapChildren(core, (child) => {
      const analysed = this.argument(child);
      parts.push(analysed.growth);
      return analysed.core;
    });
    return { core: marked as T, parts };
  }

  private marked(core: Core, rate: Rate): Core {
    this.marks += 1;
    return { ...core, rates: { ...core.rates, [this.source.name]: rate } };
  }

  private comparison(core: Core, [a = 'none', b = 'none']: readonly Growth[]): Analysed {
    const growth = sum(a, scaled(b, -1));
    return typeof growth === 'string'
      ? { core, growth }
      : { core: this.marked(core, growth), growth: 'none' };
  }

  private primitive(original: Extract<Core, { kind: 'primitive' }>): Analysed {
    const { core, parts } = this.children(original);
    const { operator, span } = core;
    const [element, set] = original.args as readonly [Core, Core | undefined];
    // Nobody waits for one exact millisecond. A read that is tested for equality is therefore no clock, and its code
    // stays plain.
    const isOfRead = original.args.some((side, at) => side.kind === 'temporary' && parts[at] !== 'none');
    if (equalities.has(operator) && !isOfRead) return this.comparison(core, parts);
    const growth = constantIfAll(parts);
    const isTest = operator === '\\in' || operator === '\\notin';
    if (growth === 'none' || !isTest || set?.kind !== 'apply') return { core, growth };
    const kindOfSet = standardUsedBy(set)?.function;
    // A value with a rate is an integer at all times.
    if (kindOfSet === 'Int') return { core, growth: typeof parts[0] === 'string' ? growth : 'none' };
    if (kindOfSet !== 'interval') return { core, growth };
    // The comparisons repeat the operands, and a repeated read may take another message.
    if (this.mayRead(original)) return { core, growth };
    const inside = asComparisons(element, set, span);
    return this.analyse(
      operator === '\\in' ? inside : { kind: 'primitive', operator: '~', args: [inside], span },
    );
  }

  /** True if evaluating the expression may read a resource, itself or through the definition of a LET. */
  private mayRead(core: Core): boolean {
    const usesLet = (node: CoreArgument): boolean => {
      const symbol = definitionUsedBy(node);
      return symbol !== undefined && this.isLocal(symbol);
    };
    return hasNestedRead(core) || (this.hasLazyReads && anyCore(core, usesLet));
  }

  private standard(original: CoreApply): Analysed {
    const { core, parts } = this.children(original);
    const [a = 'none', b = 'none'] = parts;
    if (parts.every((growth) => growth === 'none')) return { core, growth: 'none' };
    const name = standardUsedBy(core)?.function ?? '';
    if (orderings.has(name)) return this.comparison(core, parts);
    switch (name) {
      case 'add':
        return { core, growth: sum(a, b) };
      case 'subtract':
        return { core, growth: sum(a, scaled(b, -1)) };
      case 'negate':
        return { core, growth: scaled(a, -1) };
      case 'multiply': {
        const factor = core.args[a === 'none' ? 0 : 1];
        const growth =
          factor?.kind === 'integer' ? scaled(a === 'none' ? b : a, Number(factor.value)) : 'unknown';
        return { core, growth };
      }
      case 'divide':
      case 'modulo': {
        if (typeof a === 'string' || a.least !== a.most || b !== 'none') return { core, growth: 'unknown' };
        if (name === 'modulo') return { core: this.marked(core, a), growth: a };
        const gives = this.quotients.markOf(core.span, a);
        const sign = Math.sign(a.most);
        const growth = gives === 'held' ? 'none' : { least: sign, most: sign, per: gives };
        return { core: this.marked(core, { ...a, gives }), growth };
      }
      default:
        return { core, growth: 'unknown' };
    }
  }

  // --- definitions ---

  /** Analyses each definition for constant arguments. `defined` unfolds the calls that have other arguments. */
  private let(core: CoreLet): Analysed {
    for (const definition of core.definitions) {
      this.lets.set(definition.symbol, definition);
      this.growths.delete(definition.symbol);
      this.hasLazyReads ||= definitionChildren(definition).some(hasNestedRead);
    }
    const isRecursive = core.definitions.some(({ kind, symbol }) => kind === 'function' || symbol.recursive);
    const definitions = core.definitions.map((definition) => {
      const parts: Growth[] = [];
      const marked = mapDefinition(definition, (child) => {
        const analysed = this.argument(child);
        parts.push(analysed.growth);
        return analysed.core;
      });
      this.growths.set(definition.symbol, isRecursive ? constantIfAll(parts) : (parts[0] as Growth));
      return marked;
    });
    // A recursive use was taken to be constant, which holds only if all the definitions are.
    if (isRecursive && definitions.some(({ symbol }) => this.growthOf(symbol) !== 'none'))
      for (const { symbol } of definitions) this.growths.set(symbol, 'unknown');
    const body = this.analyse(core.body);
    return { core: { ...core, definitions, body: body.core }, growth: body.growth };
  }

  /** Analyses the call of a definition. If an argument has a rate, the body takes the place of the call. */
  private defined(original: CoreApply): Analysed {
    const before = this.marks;
    const { core, parts } = this.children(original);
    if (parts.every((growth) => growth === 'none')) return { core, growth: this.growthOf(core.operator) };
    const symbol = definitionUsedBy(core);
    const definition = symbol && (this.lets.get(symbol) ?? this.definitions.get(symbol));
    if (
      definition?.kind !== 'operator' ||
      parts.every((growth) => typeof growth === 'string') ||
      // An EXCEPT in the definition would capture the `@` of a LAMBDA.
      core.args.some((each) => !isExpression(each) && anyCore(each, ({ kind }) => kind === 'atSign')) ||
      this.inProgress.has(definition.symbol.definition) ||
      ++this.unfoldings > mostUnfoldings
    )
      return { core, growth: 'unknown' };
    const inArguments = this.marks - before;
    const { recursive, definition: written } = definition.symbol;
    if (recursive) this.inProgress.add(written);
    const analysed = this.analyse(unfolded(definition, original));
    this.inProgress.delete(written);
    // If unfolding has marked nothing, the call can stay.
    const isPlain = inArguments === 0 && this.marks === before && this.growthOf(definition.symbol) === 'none';
    return isPlain ? { core, growth: analysed.growth } : analysed;
  }
}

/**
 * `x \in a..b` as `a <= b /\ x \in Int /\ a <= x /\ x <= b`. The first two conjuncts protect the others from an `x` that is
 * no integer. An empty interval may be tested for any value, and any interval for a model value.
 */
function asComparisons(element: Core, interval: CoreApply, span: Span): Core {
  const [low, high] = interval.args as readonly [Core, Core];
  const standard = (module: string, name: string, args: readonly Core[]): Core => ({
    kind: 'apply',
    operator: { ...(interval.operator as StandardOperatorSymbol), module, name, arity: args.length },
    args,
    span,
  });
  const conjuncts: readonly Core[] = [
    standard('Naturals', '<=', [low, high]),
    { kind: 'primitive', operator: '\\in', args: [element, standard('Integers', 'Int', [])], span },
    standard('Naturals', '<=', [low, element]),
    standard('Naturals', '<=', [element, high]),
  ];
  return { kind: 'primitive', operator: '/\\', args: conjuncts, span };
}

/** The growth of an operator about which nothing is known: it is constant only if all its operands are. */
function constantIfAll(parts: readonly Growth[]): Growth {
  return parts.every((growth) => growth === 'none') ? 'none' : 'unknown';
}

/** The body in place of a call. A costly argument becomes a LET definition, so that it is still evaluated only once. */
function unfolded(definition: CoreOperatorDefinition, call: CoreApply): Core {
  const { span } = call;
  const definitions: CoreDefinition[] = [];
  const args = call.args.map((body, position): CoreArgument => {
    const isCheap = !anyCore(
      body,
      ({ kind }) => !['name', 'temporary', 'integer', 'field', 'functionApplication'].includes(kind),
    );
    if (isCheap || !isExpression(body)) return body;
    const name = definition.params[position]?.name ?? 'argument';
    const symbol = { ...definition.symbol, name, params: [], level: 'let', recursive: false } as const;
    definitions.push({ kind: 'operator', symbol, params: [], body });
    return { kind: 'apply', operator: symbol, args: [], span };
  });
  const body = definition.symbol.recursive
    ? specialised(definition, { ...call, args })
    : substituted(definition.body, definition.params, args);
  return definitions.length === 0 ? body : { kind: 'let', definitions, body, span };
}
