import type {
  Core,
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  ModelVariable,
  OperatorSymbol,
} from '../../../compiler/internals.ts';
import {
  boundSymbols,
  coreChildren,
  definitionChildren,
  patternSymbols,
  levelOf,
  levelOfTranslated,
} from '../../../compiler/internals.ts';
import { BASE } from '../words/word.ts';
import type { Reach } from './keys.ts';
import { keysIn, namesOf, partOf } from './keys.ts';
import { isLiteral, literal, wordText } from './operands.ts';
import type { Binding, Closure, Operand, Scope, Spread, StateView } from './scope.ts';
import { AT_SIGN, SELF, noNames } from './scope.ts';
import { variableOf } from './subject.ts';
import { partsOf, read } from './variables.ts';

/** The words on which the value of an expression depends, and a guess at the nanoseconds that it takes. */
export interface Inputs {
  readonly words: readonly string[];
  /** The variables of the postponed arguments that it may evaluate. */
  readonly caches: readonly string[];
  /** The words, or only those parts of them that it may read. */
  readonly keys: readonly Reach[];
  readonly cost: number;
  /**
   * How the expression's free names get their values from the words. Two uses of an expression with the same wiring
   * are the same function of their words. Undefined if it depends on a variable of this JavaScript function.
   */
  readonly wiring: string | undefined;
}

const NODE_COST = 2;
const BUILD_COST = 25;
/** The least that a loop comes to. It may really take any time, as may a recursion. */
export const LOOP_COST = 48;
export const RECURSION_COST = 300;
const ITERATIONS = 4;

const loops: ReadonlySet<string> = new Set([
  'quantifier',
  'setFilter',
  'setMap',
  'choose',
  'function',
  'lambda',
]);
const builders: ReadonlySet<string> = new Set(['tuple', 'set', 'record', 'except', 'setFilter', 'setMap', 'function', 'product', 'functionSet', 'recordSet']); // prettier-ignore
const setOperators: ReadonlySet<string> = new Set(['\\cup', '\\cap', '\\', 'SUBSET', 'UNION', '\\subseteq']);
export const stepOperators: ReadonlySet<string> = new Set(["'", 'UNCHANGED', 'ENABLED', '\\cdot']);

/** Undefined if the expression takes steps, or reads a variable that has no value yet. Writes no code. */
export function inputsOf(core: CoreArgument, scope: Scope): Inputs | undefined {
  const finder = new InputFinder();
  finder.use(core, { scope, locals: noLocals });
  if (!finder.isKnown) return undefined;
  return {
    words: finder.words,
    caches: finder.caches,
    keys: [...finder.roots.values()].flatMap(keysIn),
    cost: finder.cost,
    wiring: finder.isShareable ? finder.wiring.join() : undefined,
  };
}

/** The cost of any expression. */
export function costOf(core: CoreArgument, scope: Scope): number {
  const finder = new InputFinder();
  finder.use(core, { scope, locals: noLocals });
  return finder.cost;
}

const numbers = new WeakMap<object, number>();
let lastNumber = 0;

/** Names an object in a wiring. */
export function numberOf(object: object): number {
  if (!numbers.has(object)) numbers.set(object, (lastNumber += 1));
  return numbers.get(object) as number;
}

/** A name that the expression itself declares. An operator is visited where it is declared, in the state there. */
type Local = { readonly value: Reach | undefined } | { readonly state: StateView };

interface Context {
  readonly scope: Scope;
  readonly locals: ReadonlyMap<object, Local>;
}

const noLocals: Context['locals'] = new Map();

interface Visit {
  cost: number;
  reach: Reach | undefined;
  readonly start: number;
}

class InputFinder {
  readonly words: string[] = [];
  readonly caches: string[] = [];
  readonly wiring: (string | number)[] = [];
  readonly roots = new Map<string, Reach>();
  cost = 0;
  isShareable = true;
  isKnown = true;
  /** Names that the expression binds to other values than the scope may, and definitions that it uses before they stand. */
  private readonly opaque = new Set<object>();
  /** The definitions visited so far, by state and arguments. */
  private readonly visited = new Map<object, Map<string, Visit>>();

  /** Visits an expression whose whole value is needed. */
  use(core: CoreArgument, context: Context): void {
    useWhole(this.visit(core, context));
  }

  /** Returns the value if it is an input or a part of one. The caller notes how much of that it needs. */
  private visit(core: CoreArgument, context: Context): Reach | undefined {
    const before = this.cost;
    this.cost += NODE_COST;
    this.noteBinders(core);
    const reach = this.node(core, context);
    if (loops.has(core.kind)) this.cost += (this.cost - before) * (ITERATIONS - 1);
    if (builders.has(core.kind)) this.cost += BUILD_COST;
    return reach;
  }

  private noteBinders(node: CoreArgument | CoreDefinition): void {
    if ('pattern' in node) for (const symbol of patternSymbols(node.pattern)) this.opaque.add(symbol);
    else if ('bounds' in node) for (const symbol of boundSymbols(node.bounds)) this.opaque.add(symbol);
    else if ('params' in node) for (const symbol of node.params) this.opaque.add(symbol);
  }

  private node(core: CoreArgument, context: Context): Reach | undefined {
    const { scope } = context;
    switch (core.kind) {
      case 'name':
        return this.opaque.has(core.symbol) ? useWhole(this.name(core, context)) : this.name(core, context);
      case 'temporary':
        return this.binding(scope.names.get(core.temporary), scope);
      case 'atSign':
        // It may belong to an EXCEPT within the expression.
        return useWhole(this.binding(scope.names.get(AT_SIGN), scope));
      case 'field':
        return this.part(this.visit(core.record, context), this.root([literal(core.name, scope).text]));
      case 'functionApplication': {
        if (core.args.length > 1) break;
        const whole = this.visit(core.function, context);
        return this.part(whole, this.visit(core.args[0] as Core, context));
      }
      case 'integer':
        return core.value < BASE ? this.root([String(core.value)]) : undefined;
      case 'let':
        return this.visit(core.body, this.within(core.definitions, context));
      case 'apply':
      case 'operatorReference':
        if (typeof core.operator === 'string') return this.primitive(core.operator, undefined, context);
        return this.application(core.operator, core.kind === 'apply' ? core.args : undefined, context);
      case 'primitive':
        return this.primitive(core.operator, core.args, context);
      case 'action':
        this.use(core.action, context);
        return this.primitive('UNCHANGED', [core.subscript], context);
      default:
    }
    for (const child of coreChildren(core)) this.use(child, context);
    return undefined;
  }

  private name(core: Extract<Core, { kind: 'name' }>, { scope, locals }: Context): Reach | undefined {
    const { symbol } = core;
    const local = locals.get(symbol);
    if (local !== undefined) return 'value' in local ? local.value : undefined;
    const variable = scope.names.has(symbol) ? undefined : variableOf(core, scope.subject.layout);
    if (variable !== undefined) return this.variable(variable, scope);
    if (symbol.kind === 'translation' && levelOfTranslated(symbol.name) !== levelOf.constant)
      this.isKnown = false;
    return this.binding(scope.names.get(symbol.kind === 'self' ? SELF : symbol), scope);
  }

  private part(whole: Reach | undefined, index: Reach | undefined): Reach | undefined {
    if (whole !== undefined && index !== undefined && !isLiteral(whole.name) && namesOf(index).length === 1)
      return partOf(whole, index);
    useWhole(whole);
    return useWhole(index);
  }

  private within(definitions: readonly CoreDefinition[], { scope, locals: outer }: Context): Context {
    const locals = new Map(outer);
    for (const { symbol } of definitions) locals.set(symbol, { state: scope.state });
    const context = { scope, locals };
    for (const definition of definitions) {
      const { symbol, body } = definition;
      this.noteBinders(definition);
      const isValue =
        definition.kind === 'operator' && definition.params.length === 0 && !definition.symbol.recursive;
      if (isValue && body.onDemand !== true && !this.opaque.has(symbol))
        locals.set(symbol, { value: this.visit(body, context) });
      else for (const child of definitionChildren(definition)) this.use(child, context);
    }
    return context;
  }

  /** Without `args`, the operator is itself an argument. */
  private primitive(
    operator: string,
    args: readonly Core[] | undefined,
    context: Context,
  ): Reach | undefined {
    const { scope } = context;
    if (setOperators.has(operator)) this.cost += BUILD_COST;
    const [operand] = args ?? [];
    if (operand !== undefined && !scope.isEnabling && (operator === "'" || operator === 'UNCHANGED')) {
      const next = this.visit(operand, { ...context, scope: { ...scope, state: scope.next } });
      if (operator === "'") return next;
      useWhole(next);
    } else if (stepOperators.has(operator)) this.isKnown = false;
    for (const argument of args ?? []) this.use(argument, context);
    return undefined;
  }

  /** Without `args`, the operator is itself an argument. */
  private application(
    operator: OperatorSymbol,
    args: readonly CoreArgument[] | undefined,
    { scope, locals }: Context,
  ): Reach | undefined {
    const values = args?.map((argument) => this.visit(argument, { scope, locals }));
    const local = locals.get(operator);
    if (local !== undefined && 'value' in local) return local.value;
    const { analysis, constantDefinitions } = scope.subject;
    if (local === undefined && scope.names.has(operator))
      return this.binding(scope.names.get(operator), scope, values);
    const definition =
      local === undefined ? analysis.definitions.get(operator as DefinitionSymbol) : undefined;
    if (definition !== undefined && !constantDefinitions.has(operator))
      return this.definition(definition, definition, values, { ...scope, names: noNames });
    // An operator that is applied under a prime reads other variables than where it was visited.
    const isPrimed =
      local === undefined
        ? operator.kind === 'parameter' && scope.state === scope.next
        : local.state !== scope.state;
    if (operator.kind === 'translation' || isPrimed) this.isKnown = false;
    this.opaque.add(operator);
    values?.forEach(useWhole);
    return undefined;
  }

  private definition(
    key: object,
    definition: Closure['definition'],
    args: readonly (Reach | undefined)[] | undefined,
    scope: Scope,
  ): Reach | undefined {
    const isOperator = definition.kind === 'operator' || definition.kind === 'lambda';
    const isInlined =
      isOperator && args !== undefined && !('symbol' in definition && definition.symbol.recursive);
    if (!isInlined) args?.forEach(useWhole);
    const values = isInlined ? args : [];
    return this.once(key, values, scope, () => {
      const params = isOperator ? definition.params : [];
      const locals = new Map(
        params.map((each, position): [object, Local] => [
          each,
          each.arity > 0 ? { state: scope.state } : { value: values[position] },
        ]),
      );
      if (isInlined) return this.visit(definition.body, { scope, locals });
      this.noteBinders(definition);
      for (const part of 'symbol' in definition ? definitionChildren(definition) : [definition])
        this.use(part, { scope, locals });
      return undefined;
    });
  }

  private binding(
    binding: Binding | undefined,
    scope: Scope,
    args?: readonly (Reach | undefined)[],
  ): Reach | undefined {
    this.wiring.push(binding?.type ?? 'unbound');
    if (binding === undefined) return undefined;
    switch (binding.type) {
      case 'thunk': {
        this.wiring.push(numberOf(binding.core));
        const forced = scope.code.lookUp(binding) as Operand | undefined;
        if (forced !== undefined) return this.binding(forced, scope);
        this.caches.push(binding.cache);
        return this.once(binding, [], binding.scope, () =>
          this.visit(binding.core, { scope: binding.scope, locals: noLocals }),
        );
      }
      case 'postponed': {
        const forced = scope.code.lookUp(binding) as Operand | undefined;
        if (forced !== undefined) return this.binding(forced, scope);
        this.isKnown = false;
        this.cost += RECURSION_COST;
        return undefined;
      }
      case 'closure':
        this.wiring.push(numberOf(binding.definition));
        return this.definition(binding, binding.definition, args, { ...scope, names: binding.names });
      case 'interval':
        return useWhole(this.input([binding.low, binding.high], scope));
      case 'spread': {
        const { storage, row, updates } = binding;
        this.wiring.push(numberOf(storage));
        const parts = partsOf(storage, scope).map((part) => `${row}[${part}]`);
        const reach = this.input(
          [...parts, ...updates.flatMap(({ index, word }) => [index, word])],
          scope,
          binding,
        );
        return storage.isNested || updates.length > 0 || parts.length === 1 ? useWhole(reach) : reach;
      }
      default: {
        const reach = this.input([wordText(binding)], scope);
        return binding.type === 'lazy' || scope.code.isPersistent(binding.text) ? useWhole(reach) : reach;
      }
    }
  }

  private input(texts: readonly string[], { code }: Scope, spread?: Spread): Reach {
    for (const text of texts) {
      if (code.isPersistent(text)) this.isShareable = false;
      else if (isLiteral(text)) this.wiring.push(text);
      else
        this.wiring.push(
          `$${this.words.includes(text) ? this.words.indexOf(text) : this.words.push(text) - 1}`,
        );
    }
    return this.root(texts, spread);
  }

  private root(words: readonly string[], spread?: Spread): Reach {
    const name = words.join();
    const root = this.roots.get(name) ?? { name, source: { words, spread }, isUsed: false, parts: new Map() };
    this.roots.set(name, root);
    return root;
  }

  private variable(variable: ModelVariable, scope: Scope): Reach | undefined {
    const { state } = scope;
    if (typeof state === 'string' || state.has(variable))
      return this.binding(read(variable, state, scope), scope);
    this.isKnown = false;
    return undefined;
  }

  /** Visits a definition, unless it was visited in the same state with the same arguments. */
  private once(
    key: object,
    args: readonly (Reach | undefined)[],
    { state }: Scope,
    visit: () => Reach | undefined,
  ): Reach | undefined {
    const visits = this.visited.get(key) ?? new Map<string, Visit>();
    this.visited.set(key, visits);
    const signature = [
      typeof state === 'string' ? state : numberOf(state),
      ...args.map((each) => each?.name),
    ].join(' ');
    const known = visits.get(signature);
    const entry = known ?? { cost: RECURSION_COST, reach: undefined, start: this.wiring.length };
    visits.set(signature, entry);
    this.wiring.push(`@${entry.start}`);
    const before = this.cost;
    if (known !== undefined) this.cost += known.cost;
    else {
      entry.reach = visit();
      entry.cost = this.cost - before;
    }
    return entry.reach;
  }
}

function useWhole(reach: Reach | undefined): undefined {
  if (reach !== undefined) reach.isUsed = true;
  return undefined;
}
