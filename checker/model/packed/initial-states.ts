/**
 * Compiles the choices of initial values, whose sets are often huge and mostly rejected. A loop opens only when a
 * conjunct needs its value, and a conjunct that needs one more value filters the set of that value:
 *
 *     /\ f \in [S -> T] /\ g \in U        fs = selected([S -> T], P)
 *     /\ P(f)                             for (f of fs)
 *     /\ Q(f, g)                            for (g of selected(U, Q)) give
 *
 * The states and their order stay the same. No conjunct is skipped for a value on which the generated code would
 * evaluate it, so no error is hidden. An error on any other value only makes the code bail out.
 */
import type { Core, CoreArgument, DefinitionSymbol, ModelVariable } from '../../../compiler/internals.ts';
import { anyCore, conjunctsOf, isPatternTuple, mapCore } from '../../../compiler/internals.ts';
import { stepNameOf } from '../plan/translation.ts';
import type { Selection } from '../words/selection.ts';
import { ActionCompiler } from './actions.ts';
import { cached } from './caching.ts';
import { enterDefinition } from './calls.ts';
import { inputsOf } from './inputs.ts';
import { MOST_CHOSEN, bind, forEach, iterable } from './loops.ts';
import { boolOf, toLazy, word } from './operands.ts';
import type { Determined, Operand, Scalar, Scope } from './scope.ts';
import { undetermined, withName } from './scope.ts';
import { variableOf } from './subject.ts';
import { assignable } from './variables.ts';

type Binder = (element: Operand, scope: Scope) => Scope;

/** A conjunct or the predicate of a filter. */
interface Test {
  readonly core: Core;
  /** True for a conjunct before which some variable has no value. See `ActionCompiler.guard`. */
  readonly isGuard: boolean;
}

/** A variable or a name of `\E` whose loop has not been opened. */
interface Choice {
  /** The variable or the symbol. */
  readonly key: object;
  readonly bind: Binder;
  readonly set: Operand;
  /** True if `forEach` can loop over the set as it is. */
  readonly isListed: boolean;
  /** The conjuncts that have yet to filter the set. */
  readonly tests: readonly Test[];
}

export class InitialCompiler {
  private readonly limit: number;

  /** With a `limit`, each set is cut off after that many elements. That suffices to find the first state. */
  constructor(limit = Infinity) {
    this.limit = limit;
  }

  /** `core` is an initial predicate in the form of an action. */
  predicate(core: Core, scope: Scope, give: (next: Determined) => void): void {
    this.conjuncts(conjunctsOf(core), [], scope, give);
  }

  /** The elements of a set, for `forEach`. */
  elements(set: Core, scope: Scope): Operand {
    return (
      this.filtered(set, scope) ??
      this.narrowed({ set: scope.compile(set, scope), tests: [], bind: (_, inner) => inner }, false, scope)
    );
  }

  private conjuncts(
    cores: readonly Core[],
    waiting: readonly Choice[],
    scope: Scope,
    give: (next: Determined) => void,
  ): void {
    const [core, ...later] = cores;
    const { layout, analysis } = scope.subject;
    const proceed = (rest: readonly Choice[], inner: Scope): void => this.conjuncts(later, rest, inner, give);
    const isGiven = (key: object): boolean =>
      (scope.next as Determined).has(key) || scope.names.has(key) || waiting.some((one) => one.key === key);
    const remainder = (): void =>
      this.open(waiting, waiting.length, scope, (_, inner) =>
        new ActionCompiler('initial').all(cores, inner, give),
      );
    if (core === undefined || anyCore(core, (node) => stepNameOf(node) !== undefined)) return remainder();
    scope.code.span = core.span;
    const isGuard = !layout.variables.every(isGiven);
    const test = (): void => this.test({ core: withoutPrimes(core), isGuard }, waiting, scope, proceed);
    if (!isGuard || !analysis.determination.determines(core)) return test();
    if (core.kind === 'quantifier') {
      const [bound, second] = core.bounds;
      const [name, other] = bound?.patterns ?? [];
      if (core.quantifier !== '\\E' || bound === undefined || name === undefined) return remainder();
      if ((second ?? other) !== undefined || isPatternTuple(name) || isGiven(name)) return remainder();
      const binder: Binder = (element, inner) => withName(inner, name, element);
      return this.choose(name, binder, bound.set, waiting, scope, (rest, inner) =>
        this.conjuncts([...conjunctsOf(core.body), ...later], rest, inner, give),
      );
    }
    const [left, right] = core.kind === 'primitive' ? core.args : [];
    const variable = isPrimed(left) ? variableOf(left.args[0], layout) : undefined;
    if (core.kind !== 'primitive' || variable === undefined || right === undefined) return remainder();
    if (!['=', '\\in', '\\subseteq'].includes(core.operator)) return remainder();
    if (isGiven(variable)) return test();
    if (core.operator === '=')
      return this.open(waiting, needsOf(right, waiting, scope).count, scope, (rest, inner) =>
        proceed(rest, withVariable(variable, inner.compile(right, inner), inner)),
      );
    const set: Core = core.operator === '\\in' ? right : { ...core, operator: 'SUBSET', args: [right] };
    this.choose(variable, withVariable.bind(undefined, variable), set, waiting, scope, proceed);
  }

  private choose(
    key: object,
    binder: Binder,
    core: Core,
    waiting: readonly Choice[],
    scope: Scope,
    proceed: (waiting: readonly Choice[], scope: Scope) => void,
  ): void {
    this.open(waiting, needsOf(core, waiting, scope).count, scope, (rest, inner) => {
      const list = this.filtered(core, inner);
      const set = list ?? inner.compile(core, inner);
      proceed([...rest, { key, bind: binder, set, isListed: list !== undefined, tests: [] }], inner);
    });
  }

  private test(
    test: Test,
    waiting: readonly Choice[],
    scope: Scope,
    proceed: (waiting: readonly Choice[], scope: Scope) => void,
  ): void {
    const { count, countOfOthers } = needsOf(test.core, waiting, scope);
    this.open(waiting, countOfOthers, scope, (rest, inner) => {
      const index = count - 1 - countOfOthers;
      const choice = rest[index];
      if (choice !== undefined)
        return proceed(rest.with(index, { ...choice, tests: [...choice.tests, test] }), inner);
      const settled = this.settled(rest, inner);
      inner.code.block(`if (${conditionOf(test, inner)})`, () => proceed(settled, inner));
    });
  }

  /** Opens the loops of the first `count` choices. */
  private open(
    waiting: readonly Choice[],
    count: number,
    scope: Scope,
    body: (rest: readonly Choice[], inner: Scope) => void,
  ): void {
    if (count === 0) return body(waiting, scope);
    const [first, ...rest] = this.settled(waiting, scope) as readonly [Choice, ...Choice[]];
    forEach(first.set, scope, (element) => this.open(rest, count - 1, first.bind(element, scope), body));
  }

  /** Lists and filters all sets. That must precede any code that may skip the rest. */
  private settled(waiting: readonly Choice[], scope: Scope): readonly Choice[] {
    return waiting.map((choice) => {
      if (choice.isListed && choice.tests.length === 0) return choice;
      return { ...choice, set: this.narrowed(choice, false, scope), isListed: true, tests: [] };
    });
  }

  /** The elements of `{x \in S : P}`, which may stand behind definitions. Undefined for any other set. */
  private filtered(core: Core, scope: Scope): Operand | undefined {
    if (!isFilter(core, scope)) return undefined;
    const { code, subject } = scope;
    const select = (): Operand => {
      if (core.kind !== 'setFilter') {
        const { body, inner } = enterDefinition(core as Extract<Core, { kind: 'apply' }>, scope);
        return this.filtered(body, inner) as Operand;
      }
      const set = this.filtered(core.set, scope) ?? scope.compile(core.set, scope);
      const binder: Binder = (element, inner) => bind(core.pattern, element as Scalar, inner);
      return this.narrowed(
        { set, tests: [{ core: core.predicate, isGuard: false }], bind: binder },
        true,
        scope,
      );
    };
    if (core.kind !== 'apply' || !subject.constantDefinitions.has(core.operator))
      return inputsOf(core, scope)?.words.length === 0 ? cached(core, scope, select, 'choices') : select();
    // The generated code can evaluate any constant, so a bailout need not end the packed code.
    const attempt = (): Operand => {
      const top = code.declare('heap.top');
      const list = code.declare('0');
      code.block('try', () => code.add(`${list} = ${toLazy(select(), scope)};`));
      code.block('catch', () => {
        code.add(`heap.top = ${top}; heap.resetCeiling();`);
        code.add(`${list} = ${toLazy(iterable(scope.compile(core, scope), scope, MOST_CHOSEN), scope)};`);
      });
      return word(list);
    };
    return cached(core, scope, attempt, 'choices');
  }

  /** The elements of a set that pass all tests. */
  private narrowed(
    { set, tests, bind: binder }: Pick<Choice, 'set' | 'tests' | 'bind'>,
    isOfFilter: boolean,
    scope: Scope,
  ): Operand {
    const { code } = scope;
    if (tests.length === 0 && set.type === 'interval') return iterable(set, scope, MOST_CHOSEN);
    const source = toLazy(set, scope);
    const selection = (mayCollect: boolean): Selection => ({
      limit: this.limit,
      isFilter: isOfFilter,
      mayCollect,
    });
    if (tests.length === 0)
      return word(code.declare(`selected(heap, ${source}, ${code.external(selection(false))})`));
    const test = code.name();
    const element = code.name();
    const mayCollect = tests.every(
      ({ core }) => inputsOf(core, bindUnchecked(binder, element, scope))?.caches.length === 0,
    );
    code.loop(`const ${test} = (${element}) =>`, element, () => {
      const inner = binder(word(element), scope);
      for (const one of tests) code.add(`if (!(${conditionOf(one, inner)})) return false;`);
      code.add('return true;');
    });
    return word(code.declare(`selected(heap, ${source}, ${code.external(selection(mayCollect))}, ${test})`));
  }
}

function conditionOf({ core, isGuard }: Test, scope: Scope): string {
  // Later conjuncts may have given their variables values before a set is filtered.
  return isGuard
    ? new ActionCompiler('initial').guard(core, { ...scope, next: undetermined })
    : boolOf(core, scope);
}

function withVariable(variable: ModelVariable, value: Operand, scope: Scope): Scope {
  const next = new Map(scope.next as Determined).set(variable, assignable(variable, value, scope));
  return { ...scope, next, state: next };
}

/** Binds a choice to a stand-in, and drops the code that checks it. */
function bindUnchecked(binder: Binder, standIn: string, scope: Scope): Scope {
  const { code } = scope;
  const { length } = code.lines;
  const inner = code.block('', () => binder(word(standIn), scope));
  code.lines.length = length;
  return inner;
}

/** The number of waiting choices up to the last that an expression reads, and up to the last but one. */
function needsOf(
  core: Core,
  waiting: readonly Choice[],
  scope: Scope,
): { readonly count: number; readonly countOfOthers: number } {
  const standIn = (index: number): string => `waiting${index}`;
  const inner = waiting.reduce((outer, one, index) => bindUnchecked(one.bind, standIn(index), outer), scope);
  const words = inputsOf(core, inner)?.words;
  if (words === undefined) return { count: waiting.length, countOfOthers: waiting.length };
  const [count = 0, countOfOthers = 0] = waiting
    .flatMap((_, index) => (words.includes(standIn(index)) ? [index + 1] : []))
    .reverse();
  return { count, countOfOthers };
}

function isFilter(core: Core, scope: Scope): boolean {
  if (core.kind !== 'apply') return core.kind === 'setFilter';
  const definition = scope.subject.analysis.definitions.get(core.operator as DefinitionSymbol);
  return (
    definition?.kind === 'operator' &&
    definition.symbol.level === 'top' &&
    !definition.symbol.recursive &&
    isFilter(definition.body, scope)
  );
}

function isPrimed(core: CoreArgument | undefined): core is Extract<Core, { kind: 'primitive' }> {
  return core?.kind === 'primitive' && core.operator === "'";
}

/** The two states of an initial predicate are the same. Under ENABLED they are not. */
function withoutPrimes(core: Core): Core {
  const replace = (node: CoreArgument): CoreArgument | undefined => {
    if (node.kind !== 'primitive') return undefined;
    if (node.operator === 'ENABLED') return node;
    return node.operator === "'" ? node.args[0] : undefined;
  };
  return mapCore(core, replace);
}
