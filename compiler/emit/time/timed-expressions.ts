import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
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
  isExpression,
  mapChildren,
  mapDefinition,
  specialised,
  substituted,
} from '../../lower/index.ts';
import type { Definitions } from '../definitions.ts';
import { standardUsedBy } from '../expressions/standard-operators.ts';
import { oneOf, scaled, sum } from './drift.ts';
import type { Drift, Quotients } from './drift.ts';
import { withLoop } from './loops.ts';

/** An expression with its marks. */
export interface Traced<T = Core> {
  readonly core: T;
  readonly drift: Drift;
}

const orderings: ReadonlySet<string> = new Set(['lessThan', 'lessOrEqual', 'greaterThan', 'greaterOrEqual']);
const equalities: ReadonlySet<string> = new Set(['=', '#', '/=']);
/** Definitions that use each other could unfold to any size. */
const mostUnfoldings = 200;

/** Follows the value of one parameter through expressions, as if it were a clock, and marks where it is compared. */
export class TimedExpressions {
  /** By symbol or temporary. All others stand still. */
  drifts = new Map<object, Drift>();
  /** The first expression that decides something, and depends on the time in a way that we cannot follow. */
  obstacle: Core | undefined = undefined;
  /** True once the time has flowed into a resource, from which any read may take it. */
  hasEscaped = false;
  hasLazyReads = false;
  /** The number of marks so far. */
  marks = 0;
  private readonly source: ArchetypeParameterSymbol;
  private readonly definitions: Definitions;
  private readonly quotients: Quotients;
  readonly marksLoops: boolean;
  private readonly lets = new Map<object, CoreDefinition>();
  private readonly underWay = new Set<object>();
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

  readonly driftOf = (symbol: object): Drift => this.drifts.get(symbol) ?? 'none';
  readonly isLocal = (symbol: object): boolean => this.lets.has(symbol);

  /** Marks an expression that decides what the section does next. */
  decisive(core: Core): Core {
    const traced = this.trace(core);
    if (traced.drift !== 'none') this.obstacle ??= core;
    return traced.core;
  }

  trace(core: Core): Traced {
    switch (core.kind) {
      case 'name':
        return { core, drift: this.driftOf(core.symbol) };
      case 'temporary':
        return { core, drift: this.driftOf(core.temporary) };
      case 'nestedRead': {
        if (core.parameter === this.source) this.obstacle ??= core;
        const indices = core.indices.map((index) => this.decisive(index));
        return { core: { ...core, indices }, drift: this.hasEscaped ? 'unknown' : 'none' };
      }
      case 'let':
        return this.let(core);
      case 'if':
      case 'case': {
        const { core: marked, parts } = this.children(core);
        const isValue = (position: number): boolean =>
          core.kind === 'if' ? position > 0 : position % 2 === 1 || position === 2 * core.arms.length;
        const isSettled = parts.every((drift, position) => isValue(position) || drift === 'none');
        return { core: marked, drift: isSettled ? oneOf(parts.filter((_, at) => isValue(at))) : 'unknown' };
      }
      case 'apply':
        return core.operator.kind === 'standard' ? this.standard(core) : this.defined(core);
      case 'primitive':
        return this.primitive(core);
      default: {
        const before = this.marks;
        const { core: marked, parts } = this.children(core);
        const drift = unlessAny(parts);
        const isLoop = this.marksLoops && drift === 'none' && this.marks > before;
        return { core: isLoop ? withLoop(marked, this.source, this) : marked, drift };
      }
    }
  }

  /** The parameters of an operator stand still if all other arguments do. Otherwise the result is unknown anyway. */
  private argument(argument: CoreArgument): Traced<CoreArgument> {
    if (isExpression(argument)) return this.trace(argument);
    if (argument.kind === 'operatorReference') {
      const { operator } = argument;
      return {
        core: argument,
        drift: typeof operator === 'string' ? 'none' : unlessAny([this.driftOf(operator)]),
      };
    }
    const body = this.trace(argument.body);
    return { core: { ...argument, body: body.core }, drift: unlessAny([body.drift]) };
  }

  private children<T extends Core>(core: T): { readonly core: T; readonly parts: readonly Drift[] } {
    const parts: Drift[] = [];
    const marked = mapChildren(core, (child) => {
      const traced = this.argument(child);
      parts.push(traced.drift);
      return traced.core;
    });
    return { core: marked as T, parts };
  }

  private marked(core: Core, rate: Rate): Core {
    this.marks += 1;
    return { ...core, rates: { ...core.rates, [this.source.name]: rate } };
  }

  private comparison(core: Core, [a = 'none', b = 'none']: readonly Drift[]): Traced {
    const drift = sum(a, scaled(b, -1));
    return typeof drift === 'string' ? { core, drift } : { core: this.marked(core, drift), drift: 'none' };
  }

  private primitive(original: Extract<Core, { kind: 'primitive' }>): Traced {
    const { core, parts } = this.children(original);
    const { operator, span } = core;
    const [element, set] = original.args as readonly [Core, Core | undefined];
    // Nobody waits for one exact millisecond. Such a parameter is no clock, and its code stays plain.
    const isOfRead = original.args.some((side, at) => side.kind === 'temporary' && parts[at] !== 'none');
    if (equalities.has(operator) && !isOfRead) return this.comparison(core, parts);
    const drift = unlessAny(parts);
    const isTest = operator === '\\in' || operator === '\\notin';
    if (drift === 'none' || !isTest || set?.kind !== 'apply' || standardUsedBy(set)?.function !== 'interval')
      return { core, drift };
    const [low, high] = set.args as readonly [Core, Core];
    const atMost = { ...set.operator, name: '<=' };
    const limits = [
      [low, element],
      [element, high],
    ].map((args): Core => ({ kind: 'apply', operator: atMost, args, span }));
    const inside: Core = { kind: 'primitive', operator: '/\\', args: limits, span };
    return this.trace(
      operator === '\\in' ? inside : { kind: 'primitive', operator: '~', args: [inside], span },
    );
  }

  private standard(original: CoreApply): Traced {
    const { core, parts } = this.children(original);
    const [a = 'none', b = 'none'] = parts;
    if (parts.every((drift) => drift === 'none')) return { core, drift: 'none' };
    const name = standardUsedBy(core)?.function ?? '';
    if (orderings.has(name)) return this.comparison(core, parts);
    switch (name) {
      case 'add':
        return { core, drift: sum(a, b) };
      case 'subtract':
        return { core, drift: sum(a, scaled(b, -1)) };
      case 'negate':
        return { core, drift: scaled(a, -1) };
      case 'multiply': {
        const factor = core.args[a === 'none' ? 0 : 1];
        const drift =
          factor?.kind === 'integer' ? scaled(a === 'none' ? b : a, Number(factor.value)) : 'unknown';
        return { core, drift };
      }
      case 'divide':
      case 'modulo': {
        if (typeof a === 'string' || a.least !== a.most || b !== 'none') return { core, drift: 'unknown' };
        if (name === 'modulo') return { core: this.marked(core, a), drift: a };
        const gives = this.quotients.markOf(core.span, a);
        const sign = Math.sign(a.most);
        const drift = gives === 'held' ? 'none' : { least: sign, most: sign, per: gives };
        return { core: this.marked(core, { ...a, gives }), drift };
      }
      default:
        return { core, drift: 'unknown' };
    }
  }

  // --- definitions ---

  /** Each definition is traced for arguments that stand still. Other uses are unfolded. */
  private let(core: CoreLet): Traced {
    for (const definition of core.definitions) {
      this.lets.set(definition.symbol, definition);
      this.drifts.delete(definition.symbol);
      this.hasLazyReads ||= definitionChildren(definition).some(reads);
    }
    const isRecursive = core.definitions.some(({ kind, symbol }) => kind === 'function' || symbol.recursive);
    const definitions = core.definitions.map((definition) => {
      const parts: Drift[] = [];
      const marked = mapDefinition(definition, (child) => {
        const traced = this.argument(child);
        parts.push(traced.drift);
        return traced.core;
      });
      this.drifts.set(definition.symbol, isRecursive ? unlessAny(parts) : (parts[0] as Drift));
      return marked;
    });
    // A recursive use was taken to stand still, which holds only if all the definitions do.
    if (isRecursive && definitions.some(({ symbol }) => this.driftOf(symbol) !== 'none'))
      for (const { symbol } of definitions) this.drifts.set(symbol, 'unknown');
    const body = this.trace(core.body);
    return { core: { ...core, definitions, body: body.core }, drift: body.drift };
  }

  private defined(original: CoreApply): Traced {
    const before = this.marks;
    const { core, parts } = this.children(original);
    if (parts.every((drift) => drift === 'none')) return { core, drift: this.driftOf(core.operator) };
    const symbol = definitionUsedBy(core);
    const definition = symbol && (this.lets.get(symbol) ?? this.definitions.get(symbol));
    if (
      definition?.kind !== 'operator' ||
      parts.every((drift) => typeof drift === 'string') ||
      // An EXCEPT in the definition would capture the `@` of a LAMBDA.
      core.args.some((each) => !isExpression(each) && anyCore(each, ({ kind }) => kind === 'atSign')) ||
      this.underWay.has(definition.symbol.definition) ||
      ++this.unfoldings > mostUnfoldings
    )
      return { core, drift: 'unknown' };
    const inArguments = this.marks - before;
    const { recursive, definition: written } = definition.symbol;
    if (recursive) this.underWay.add(written);
    const traced = this.trace(unfolded(definition, original));
    this.underWay.delete(written);
    // Without marks of its own, the call is as good as the copy.
    const isPlain = inArguments === 0 && this.marks === before && this.driftOf(definition.symbol) === 'none';
    return isPlain ? { core, drift: traced.drift } : traced;
  }
}

export function reads(core: CoreArgument): boolean {
  return anyCore(core, ({ kind }) => kind === 'nestedRead');
}

function unlessAny(parts: readonly Drift[]): Drift {
  return parts.every((drift) => drift === 'none') ? 'none' : 'unknown';
}

/** The body in place of a call. Arguments that take work become definitions, so that they are still evaluated once. */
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
