import type {
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  ModelVariable,
  OperatorSymbol,
} from '../../../compiler/internals.ts';
import { coreChildren, definitionChildren, levelOf, levelOfTranslated } from '../../../compiler/internals.ts';
import { isLiteral, wordText } from './operands.ts';
import type { Binding, Operand, Scope } from './scope.ts';
import { AT_SIGN, SELF, noNames } from './scope.ts';
import { variableOf } from './subject.ts';
import { partsOf, read } from './variables.ts';

/** The words on which the value of an expression depends, and a guess at the nanoseconds that it takes. */
export interface Inputs {
  readonly words: readonly string[];
  /** The variables of the postponed arguments that it may evaluate. */
  readonly caches: readonly string[];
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

/** Undefined if the expression reads two states, or a variable that has no value yet. Writes no code. */
export function inputsOf(core: CoreArgument, scope: Scope): Inputs | undefined {
  const finder = new InputFinder();
  const cost = finder.visit(core, scope);
  if (!finder.isKnown) return undefined;
  return {
    words: finder.words,
    caches: finder.caches,
    cost,
    wiring: finder.isShareable ? finder.wiring.join() : undefined,
  };
}

/** The cost of any expression. */
export function costOf(core: CoreArgument, scope: Scope): number {
  return new InputFinder().visit(core, scope);
}

const numbers = new WeakMap<object, number>();
let lastNumber = 0;

/** Names an object in a wiring. */
export function numberOf(object: object): number {
  if (!numbers.has(object)) numbers.set(object, (lastNumber += 1));
  return numbers.get(object) as number;
}

interface Visit {
  cost: number;
  readonly start: number;
}

class InputFinder {
  readonly words: string[] = [];
  readonly caches: string[] = [];
  readonly wiring: (string | number)[] = [];
  isShareable = true;
  isKnown = true;
  /** The definitions visited so far, by the state that they read, with their costs and their starts in the wiring. */
  private readonly visited = new Map<Scope['state'], Map<object, Visit>>();

  /** Returns the cost. */
  visit(core: CoreArgument, scope: Scope): number {
    let cost = NODE_COST + this.own(core, scope);
    for (const child of coreChildren(core)) cost += this.visit(child, scope);
    return (loops.has(core.kind) ? cost * ITERATIONS : cost) + (builders.has(core.kind) ? BUILD_COST : 0);
  }

  private own(core: CoreArgument, scope: Scope): number {
    const { layout } = scope.subject;
    switch (core.kind) {
      case 'name': {
        const { symbol } = core;
        const variable = scope.names.has(symbol) ? undefined : variableOf(core, layout);
        if (variable !== undefined) this.variable(variable, scope);
        else if (symbol.kind === 'translation' && levelOfTranslated(symbol.name) !== levelOf.constant)
          this.isKnown = false;
        return this.binding(scope.names.get(symbol.kind === 'self' ? SELF : symbol), scope);
      }
      case 'temporary':
        return this.binding(scope.names.get(core.temporary), scope);
      case 'atSign':
        return this.binding(scope.names.get(AT_SIGN), scope);
      case 'apply':
      case 'operatorReference':
      case 'primitive':
        return this.operator(core.operator, scope);
      case 'action':
        this.isKnown = false;
        return 0;
      default:
        return 0;
    }
  }

  private operator(operator: object | string, scope: Scope): number {
    if (typeof operator === 'string') {
      if (stepOperators.has(operator)) this.isKnown = false;
      return setOperators.has(operator) ? BUILD_COST : 0;
    }
    if ((operator as OperatorSymbol).kind === 'translation') this.isKnown = false;
    if (scope.names.has(operator)) return this.binding(scope.names.get(operator), scope);
    const { analysis, constantDefinitions } = scope.subject;
    const definition = analysis.definitions.get(operator as DefinitionSymbol);
    if (definition === undefined || constantDefinitions.has(operator)) return 0;
    return this.body(definition, definitionChildren(definition), { ...scope, names: noNames });
  }

  private binding(binding: Binding | undefined, scope: Scope): number {
    this.wiring.push(binding?.type ?? 'unbound');
    if (binding === undefined) return 0;
    switch (binding.type) {
      case 'thunk': {
        this.wiring.push(numberOf(binding.core));
        const forced = scope.code.lookUp(binding) as Operand | undefined;
        if (forced !== undefined) return this.binding(forced, scope);
        this.caches.push(binding.cache);
        return this.body(binding, [binding.core], binding.scope);
      }
      case 'postponed': {
        const forced = scope.code.lookUp(binding) as Operand | undefined;
        if (forced !== undefined) return this.binding(forced, scope);
        this.isKnown = false;
        return RECURSION_COST;
      }
      case 'closure': {
        const { definition, names } = binding;
        const parts =
          'symbol' in definition ? definitionChildren(definition satisfies CoreDefinition) : [definition];
        this.wiring.push(numberOf(definition));
        return this.body(binding, parts, { ...scope, names });
      }
      case 'interval':
        return this.add([binding.low, binding.high], scope);
      case 'spread':
        this.wiring.push(numberOf(binding.storage));
        return this.add(
          [
            ...partsOf(binding.storage, scope).map((part) => `${binding.row}[${part}]`),
            ...binding.updates.flatMap(({ index, word }) => [index, word]),
          ],
          scope,
        );
      default:
        return this.add([wordText(binding)], scope);
    }
  }

  /** Returns the cost. */
  private add(texts: readonly string[], { code }: Scope): number {
    for (const text of texts) {
      if (code.isPersistent(text)) this.isShareable = false;
      else if (isLiteral(text)) this.wiring.push(text);
      else
        this.wiring.push(
          `$${this.words.includes(text) ? this.words.indexOf(text) : this.words.push(text) - 1}`,
        );
    }
    return 0;
  }

  private variable(variable: ModelVariable, scope: Scope): void {
    const { state } = scope;
    if (typeof state === 'string' || state.has(variable)) this.binding(read(variable, state, scope), scope);
    else this.isKnown = false;
  }

  private body(key: object, parts: readonly CoreArgument[], scope: Scope): number {
    const visited = this.visited.get(scope.state) ?? new Map<object, Visit>();
    this.visited.set(scope.state, visited);
    const known = visited.get(key);
    const entry = known ?? { cost: RECURSION_COST, start: this.wiring.length };
    visited.set(key, entry);
    this.wiring.push(`@${entry.start}`);
    if (known === undefined) entry.cost = parts.reduce((sum, part) => sum + this.visit(part, scope), 0);
    return entry.cost;
  }
}
