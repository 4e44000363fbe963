import type {
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  ModelVariable,
} from '../../../compiler/internals.ts';
import { coreChildren, definitionChildren } from '../../../compiler/internals.ts';
import { isLiteral, wordText } from './operands.ts';
import type { Binding, Operand, Scope } from './scope.ts';
import { AT_SIGN, SELF, noNames } from './scope.ts';
import { variableOf } from './subject.ts';
import { partsOf, read } from './variables.ts';

/** The words on which the value of an expression depends, and a guess at the nanoseconds that it takes. */
export interface Inputs {
  readonly words: readonly string[];
  readonly cost: number;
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
const stepOperators: ReadonlySet<string> = new Set(["'", 'UNCHANGED', 'ENABLED', '\\cdot']);

/** Undefined if the expression reads two states, or a variable that has no value yet. Writes no code. */
export function inputsOf(core: CoreArgument, scope: Scope): Inputs | undefined {
  const finder = new InputFinder();
  const cost = finder.visit(core, scope);
  return finder.isKnown
    ? { words: [...finder.words].filter((text) => !isLiteral(text) && !scope.code.isPersistent(text)), cost }
    : undefined;
}

class InputFinder {
  readonly words = new Set<string>();
  isKnown = true;
  /** The costs of the definitions visited so far, by the state that they read. */
  private readonly costs = new Map<Scope['state'], Map<object, number>>();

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
        else if (symbol.kind === 'translation' && symbol.name === 'vars') this.isKnown = false;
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
    if (scope.names.has(operator)) return this.binding(scope.names.get(operator), scope);
    const { analysis, constantDefinitions } = scope.subject;
    const definition = analysis.definitions.get(operator as DefinitionSymbol);
    if (definition === undefined || constantDefinitions.has(operator)) return 0;
    return this.body(definition, definitionChildren(definition), { ...scope, names: noNames });
  }

  private binding(binding: Binding | undefined, scope: Scope): number {
    if (binding === undefined) return 0;
    switch (binding.type) {
      case 'thunk': {
        const forced = scope.code.lookUp(binding) as Operand | undefined;
        return forced === undefined
          ? this.body(binding, [binding.core], binding.scope)
          : this.binding(forced, scope);
      }
      case 'closure': {
        const { definition, names } = binding;
        const parts =
          'symbol' in definition ? definitionChildren(definition satisfies CoreDefinition) : [definition];
        return this.body(binding, parts, { ...scope, names });
      }
      case 'interval':
        this.words.add(binding.low).add(binding.high);
        return 0;
      case 'spread':
        for (const part of partsOf(binding, scope)) this.words.add(part);
        for (const { index, word } of binding.updates) this.words.add(index).add(word);
        return 0;
      default:
        this.words.add(wordText(binding));
        return 0;
    }
  }

  private variable(variable: ModelVariable, scope: Scope): void {
    const { state } = scope;
    if (typeof state === 'string' || state.has(variable)) this.binding(read(variable, state, scope), scope);
    else this.isKnown = false;
  }

  private body(key: object, parts: readonly CoreArgument[], scope: Scope): number {
    const costs = this.costs.get(scope.state) ?? new Map<object, number>();
    this.costs.set(scope.state, costs);
    if (!costs.has(key)) {
      costs.set(key, RECURSION_COST);
      costs.set(
        key,
        parts.reduce((sum, part) => sum + this.visit(part, scope), 0),
      );
    }
    return costs.get(key) as number;
  }
}
