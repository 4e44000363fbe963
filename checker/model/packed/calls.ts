/** Definitions and their applications. Operators are inlined, and recursive ones become local functions. */
import type {
  Core,
  CoreArgument,
  CoreDefinition,
  CoreLet,
  CoreOperatorDefinition,
  DefinitionSymbol,
} from '../../../compiler/internals.ts';
import { anyCore, isExpression, operatorUsedBy } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { packLazily } from '../words/lazy.ts';
import type { Word } from '../words/word.ts';
import { ABSENT } from '../words/word.ts';
import { cached, constant, memoised } from './caching.ts';
import { LOOP_COST, RECURSION_COST, costOf, inputsOf, stepOperators } from './inputs.ts';
import { bindKey, domainOf } from './loops.ts';
import { MOST_TABULATED } from '../../../runtime/tla/functions/function-literals.ts';
import { isMember } from './membership.ts';
import {
  bail,
  fromWord,
  lazy,
  lazyOf,
  pinned,
  toLazy,
  toScalar,
  toWord,
  word,
  wordOf,
  wordText,
} from './operands.ts';
import type { Binding, Closure, Determined, Operand, Scalar, Scope, Thunk } from './scope.ts';
import { noNames } from './scope.ts';
import { variableOf } from './subject.ts';
import { MOST_COMPARED } from './variables.ts';

type Application = Extract<Core, { kind: 'apply' }>;
type FunctionDefinition = Extract<CoreDefinition, { kind: 'function' }>;

/** Postpones an expression, since TLA+ evaluates an argument only if it is needed. */
export function delay(core: Core, scope: Scope): Binding {
  const bound = core.kind === 'name' ? scope.names.get(core.symbol) : undefined;
  if (bound !== undefined) return bound;
  const isStored = typeof scope.state === 'string' && variableOf(core, scope.subject.layout) !== undefined;
  if (isStored || core.kind === 'integer' || core.kind === 'string') return scope.compile(core, scope);
  const thunk: Thunk = { type: 'thunk', core, scope, cache: scope.code.declare(String(ABSENT)) };
  scope.code.noteCache(thunk, thunk.cache);
  return thunk;
}

export function force(binding: Binding | undefined, scope: Scope): Operand {
  if (binding === undefined || binding.type === 'closure') return bail(scope);
  if (binding.type === 'postponed')
    return scope.code.once(binding, () => lazy(scope.code.declare(`${binding.text}()`)));
  return binding.type === 'thunk' ? scope.code.once(binding, () => forceThunk(binding)) : binding;
}

function forceThunk({ core, scope, cache }: Thunk): Scalar {
  return scope.code.block(`if (${cache} === ${ABSENT})`, () => {
    const value = toScalar(scope.compile(core, scope), scope);
    scope.code.add(`${cache} = ${wordText(value)};`);
    return fromWord(cache, value.type);
  });
}

/** The scope of the body of a LET. */
export function enterLet({ definitions, body }: CoreLet, scope: Scope): Scope {
  const names = new Map(scope.names);
  const inner = { ...scope, names };
  const needed = scope.subject.analysis.strictness.evaluatedBy(body);
  // RECURSIVE lets a definition use later ones.
  for (const definition of definitions) names.set(definition.symbol, { type: 'closure', definition, names });
  for (const definition of definitions) {
    if (isRecursive(definition) || (definition.kind === 'operator' && definition.params.length > 0)) continue;
    const value = valueOf(definition);
    // A set that is only tested is compiled into each test.
    if (value.onDemand === true && value.kind !== 'function') continue;
    names.set(
      definition.symbol,
      needed.has(definition.symbol) ? inner.compile(value, inner) : delay(value, inner),
    );
  }
  return inner;
}

function valueOf(definition: CoreDefinition): Core {
  if (definition.kind === 'operator') return definition.body;
  const { bounds, body, span } = definition;
  return { kind: 'function', bounds, body, span, onDemand: definition.onDemand === true };
}

function isRecursive(definition: CoreDefinition): boolean {
  if (definition.kind === 'operator') return definition.symbol.recursive;
  return anyCore(definition.body, (node) => node.kind === 'apply' && node.operator === definition.symbol);
}

function bindingOf(operator: object, scope: Scope): Binding | undefined {
  const definition = scope.subject.analysis.definitions.get(operator as DefinitionSymbol);
  return scope.names.get(operator) ?? (definition && { type: 'closure', definition, names: noNames });
}

/** Applies anything but a standard operator. */
export function application(core: Application, scope: Scope): Operand {
  const { operator } = core;
  const { subject } = scope;
  const binding = bindingOf(operator, scope);
  if (binding?.type !== 'closure') return force(binding, scope);
  const evaluate = subject.constantDefinitions.get(operator);
  if (evaluate !== undefined && !isFoldable(valueOf(binding.definition as CoreDefinition), scope))
    return constantDefinition(operator, evaluate, scope);
  return invoke(binding, argumentsOf(core, scope), scope);
}

/** The body of a top-level operator that is not recursive, with its parameters bound to the arguments. */
export function enterDefinition(
  core: Application,
  scope: Scope,
): { readonly body: Core; readonly inner: Scope } {
  const { params, body } = scope.subject.analysis.definitions.get(
    core.operator as DefinitionSymbol,
  ) as CoreOperatorDefinition;
  return { body, inner: withArguments(params, argumentsOf(core, scope), { ...scope, names: noNames }) };
}

function argumentsOf({ operator, args }: Application, scope: Scope): readonly Binding[] {
  const { subject } = scope;
  return args.map((argument, position) => {
    if (!isExpression(argument)) return closureOf(argument, scope);
    const isEager =
      operator.kind === 'operator' &&
      (subject.analysis.strictness.isStrict(operator, position) ||
        (operator.recursive && costOf(argument, scope) < LOOP_COST));
    return isEager ? scope.compile(argument, scope) : delay(argument, scope);
  });
}

/**
 * Applies a recursive action as a local function, whose body `write` compiles together with the conjuncts that follow.
 * So each recursive call must have the same `continuation`. Returns false for any other.
 */
export function recursiveAction(
  core: Application,
  continuation: object,
  scope: Scope,
  write: (body: Core, inner: Scope) => void,
): boolean {
  const binding = bindingOf(core.operator, scope);
  if (binding?.type !== 'closure') return false;
  const { definition, names } = binding;
  if (definition.kind !== 'operator' || !isRecursive(definition)) return false;
  if (anyCore(definition.body, primesParameter)) return false;
  if (!isRepeatable(definition, continuation, scope)) return false;
  const body = (inner: Scope): Operand => {
    write(definition.body, inner);
    return word('0');
  };
  // The block keeps a second call with the same arguments from being taken for a known result.
  scope.code.block('', () =>
    recursiveCall(definition, argumentsOf(core, scope), { ...scope, names }, body, continuation),
  );
  return true;
}

/** Applies an action to each index from `from` on, as a local function. `write` compiles it for an index, and may call again. */
export function repeatedAction(
  key: object,
  from: string,
  scope: Scope,
  write: (index: string, inner: Scope) => void,
): boolean {
  if (!isRepeatable(key, undefined, scope)) return false;
  scope.code.block('', () =>
    callLocal([key, undefined], [from], scope, ([index], inner) => {
      write((index as Scalar).text, inner);
      return word('0');
    }),
  );
  return true;
}

/** A level that determines further variables calls another function than its own. There are only so many of those. */
function isRepeatable(key: object, continuation: object | undefined, { recursions, next }: Scope): boolean {
  const outer = recursions.findLast(({ identity }) => identity[0] === key)?.identity;
  if (outer === undefined) return true;
  const before = outer.at(-1) as Determined;
  return outer[1] === continuation && (next === before || (next as Determined).size > before.size);
}

/** An argument is passed as its value, which cannot be primed. */
function primesParameter(core: CoreArgument): boolean {
  const isPriming = core.kind === 'action' || (core.kind === 'primitive' && stepOperators.has(core.operator));
  return (
    isPriming &&
    anyCore(core, (node) => (node.kind === 'name' ? node.symbol : operatorUsedBy(node))?.kind === 'parameter')
  );
}

function constantDefinition(operator: object, evaluate: () => Value, scope: Scope): Scalar {
  const { code, subject } = scope;
  const { constantWords, rows } = subject;
  const known = constantWords.get(operator);
  if (known !== undefined) return pinned(known, scope);
  const wordOfValue = (): Word => {
    if (!constantWords.has(operator))
      constantWords.set(operator, rows.heap.pin(packLazily(rows.heap, evaluate())));
    return constantWords.get(operator) as Word;
  };
  return code.once(operator, () => constant(scope, () => lazy(`${code.external(wordOfValue)}()`)));
}

const arithmetic: ReadonlySet<string> = new Set(['+', '-', '-.', '*', '..']);

/** True for a constant such as `0..N - 1` or `{"a", "b"}`, which folds to literals. */
function isFoldable(core: CoreArgument, scope: Scope): boolean {
  if (core.kind === 'set')
    return core.elements.length <= MOST_COMPARED && core.elements.every((each) => isFoldable(each, scope));
  if (core.kind !== 'apply') return core.kind === 'integer' || core.kind === 'string' || core.kind === 'name';
  const { operator, args } = core;
  if (operator.kind === 'standard')
    return arithmetic.has(operator.name) && args.every((argument) => isFoldable(argument, scope));
  if (operator.kind !== 'operator' || operator.recursive || args.length > 0) return false;
  const body = scope.subject.analysis.definitions.get(operator)?.body;
  return body !== undefined && isFoldable(body, scope);
}

export function closureOf(argument: Exclude<CoreArgument, Core>, scope: Scope): Closure {
  const bound =
    argument.kind === 'operatorReference' ? scope.names.get(argument.operator as object) : undefined;
  return bound?.type === 'closure' ? bound : { type: 'closure', definition: argument, names: scope.names };
}

export function invoke({ definition, names }: Closure, args: readonly Binding[], scope: Scope): Operand {
  const outer = { ...scope, names };
  switch (definition.kind) {
    case 'function':
      if (isRecursive(definition))
        scope.code.bailIf(
          `cardinality(heap, ${lazyOf(domainOf(definition), outer)}) > ${MOST_TABULATED}`,
          'large-value',
        );
      return scope.compile(valueOf(definition), outer);
    case 'operatorReference': {
      const { operator, span } = definition;
      const params = args.map(() => ({ kind: 'parameter', name: '', span, arity: 0 }) as const);
      const operands = params.map((symbol): Core => ({ kind: 'name', symbol, span }));
      const body: Core =
        typeof operator === 'string'
          ? { kind: 'primitive', operator, args: operands, span }
          : { kind: 'apply', operator, args: operands, span };
      return scope.compile(body, withArguments(params, args, outer));
    }
    default:
      if (definition.kind === 'operator' && isRecursive(definition))
        return recursiveCall(definition, args, outer, (inner) =>
          cached(definition.body, inner, () => inner.compile(definition.body, inner)),
        );
      return scope.compile(definition.body, withArguments(definition.params, args, outer));
  }
}

function withArguments(params: readonly object[], args: readonly Binding[], scope: Scope): Scope {
  const names = new Map(scope.names);
  params.forEach((parameter, position) => names.set(parameter, args[position] as Binding));
  return { ...scope, names };
}

/** The ways to pass an argument at run time. */
type Passing = 'word' | 'postponed';

/**
 * Operators, and postponed arguments that all levels share, are compiled into the function. Costly arguments are passed
 * as functions, and the others as words. If one of those fails although it was not needed, the generated code takes over.
 */
function recursiveCall(
  definition: CoreOperatorDefinition,
  args: readonly Binding[],
  scope: Scope,
  body: (inner: Scope) => Operand,
  continuation?: object,
): Scalar {
  const enclosing = scope.recursions.flatMap(({ identity }) => (identity[0] === definition ? identity : []));
  const ways = args.map((argument): Binding | Passing => {
    if (argument.type === 'closure') return argument;
    if (argument.type === 'postponed')
      return scope.code.lookUp(argument) === undefined ? 'postponed' : 'word';
    if (argument.type !== 'thunk') return 'word';
    if (enclosing.length === 0 || enclosing.includes(argument)) return argument;
    return costOf(argument.core, argument.scope) >= RECURSION_COST ? 'postponed' : 'word';
  });
  const passed = args.flatMap((argument, position) => {
    if (ways[position] === 'postponed') return [functionFor(argument, scope)];
    return ways[position] === 'word' ? [toWord(force(argument, scope), scope)] : [];
  });
  return callLocal([definition, continuation, ...ways], passed, scope, (params, outer) => {
    const remaining = [...params];
    const bindings = ways.map((way): Binding =>
      typeof way === 'string' ? { type: way, text: (remaining.shift() as Scalar).text } : way,
    );
    return body(withArguments(definition.params, bindings, outer));
  });
}

function functionFor(argument: Binding, scope: Scope): string {
  if (argument.type === 'postponed') return argument.text;
  const { code } = scope;
  const name = code.name();
  code.block(`function ${name}()`, () => code.add(`return ${toLazy(force(argument, scope), scope)};`));
  return name;
}

/** `f[key]` where f is a recursive function that depends on the state or on arguments. Otherwise undefined. */
export function recursiveElement(f: Core, key: Core, scope: Scope): Scalar | undefined {
  if (
    f.kind !== 'apply' ||
    f.operator.kind !== 'function' ||
    scope.subject.constantDefinitions.has(f.operator)
  )
    return undefined;
  const binding = bindingOf(f.operator, scope);
  if (binding?.type !== 'closure') return undefined;
  const definition = binding.definition as FunctionDefinition;
  if (!isRecursive(definition)) return undefined;
  return callLocal(
    [definition],
    [wordOf(key, scope)],
    { ...scope, names: binding.names },
    (params, outer) => {
      const [element] = params as readonly [Scalar];
      const inputs = inputsOf(f, outer);
      if (inputs === undefined) return bail(outer);
      // Without its cache, a function such as Fibonacci's takes exponential time.
      return memoised([...inputs.words, element.text], outer, () => {
        outer.code.bailIf(`!${isMember(element, domainOf(definition), outer)}`);
        return outer.compile(definition.body, bindKey(definition.bounds, element, outer));
      });
    },
  );
}

/** Calls the function of a recursive definition. Declares it first, unless the call stands in its body. */
function callLocal(
  key: readonly unknown[],
  args: readonly string[],
  scope: Scope,
  body: (params: readonly Scalar[], inner: Scope) => Operand,
): Scalar {
  const { code, recursions } = scope;
  const identity = [...key, scope.names, scope.state, scope.next];
  let name = recursions.find((each) => identity.every((part, index) => each.identity[index] === part))?.name;
  if (name === undefined) {
    name = code.name();
    const params = args.map(() => code.name());
    const inner = { ...scope, recursions: [...recursions, { identity, name }] };
    code.block(
      `function ${name}(${params.join(', ')})`,
      () => {
        code.checkCeiling();
        code.add(`return ${toWord(body(params.map(word), inner), inner)};`);
      },
      [...code.varying, ...params],
    );
  }
  return word(code.compute(`${name}(${args.join(', ')})`));
}
