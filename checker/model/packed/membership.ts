/** The tests `\in` and `\subseteq`. A type such as `[S -> SUBSET T]` is tested part by part, and never built. */
import type { Core, DefinitionSymbol } from '../../../compiler/internals.ts';
import { Int, Nat, compare, makeSet } from '../../../runtime/tla/index.ts';
import { unpack } from '../words/packing.ts';
import { BASE, MODEL_VALUE, SEQUENCE } from '../words/word.ts';
import { constantSet } from './caching.ts';
import { enumerated, matchInLoop } from './enumerations.ts';
import { areEqual } from './equality.ts';
import { inputsOf } from './inputs.ts';
import { armsOf, firstArm, shortCircuit } from './logic.ts';
import { bind, forAll, forEach, iterable, rangesOf } from './loops.ts';
import {
  bail,
  bool,
  boolOf,
  elementsOf,
  isLiteral,
  lazyOf,
  literal,
  toLazy,
  toWord,
  word,
  wordOf,
} from './operands.ts';
import type { Operand, Scalar, Scope, Spread } from './scope.ts';
import { MOST_COMPARED, elementAt } from './variables.ts';

type CoreOf<Kind> = Extract<Core, { kind: Kind }>;

/** Writes the test of one element. */
type Test = (element: Scalar) => string;

/** `element \in set` */
export function membership(element: Core, set: Core, scope: Scope): string {
  const isListed =
    set.kind !== 'setFilter' && !isTestedByParts(set, scope) && inputsOf(set, scope)?.words.length !== 0;
  return (
    (isListed ? matchInLoop(element, set, scope) : undefined) ??
    isMember(scope.compile(element, scope), set, scope)
  );
}

export function isMember(element: Operand, set: Core, scope: Scope): string {
  const elements = enumerated(set, scope);
  if (elements !== undefined)
    return scope.code.compute(elements.map((each) => areEqual(element, each, scope)).join(' || '));
  const whole = (): string => {
    const test =
      set.kind === 'setFilter' || isTestedByParts(set, scope) ? testByParts(set, scope) : undefined;
    return test?.(word(toWord(element, scope))) ?? contains(constantSet(set, scope), element, scope);
  };
  if (element.type !== 'spread' || (set.kind !== 'functionSet' && set.kind !== 'recordSet')) return whole();
  return shortCircuit([() => fitsByElements(element, set, scope), whole], true, scope).text;
}

/** `subset \subseteq set` */
export function isSubset(subset: Core, set: Core, scope: Scope): string {
  const elements = enumerated(subset, scope);
  if (elements !== undefined) {
    // The runtime may test them in another order, so any of them may be the one that fails.
    const test = testOf(set, scope);
    return scope.code.compute(elements.map((each) => test(word(toWord(each, scope)))).join(' && '));
  }
  if (isTestedByParts(set, scope))
    return holdsForAll(iterable(scope.compile(subset, scope), scope), scope, testOf(set, scope));
  return scope.code.compute(
    `isSubset(heap, ${lazyOf(subset, scope)}, ${toLazy(constantSet(set, scope), scope)})`,
  );
}

/** Tests a type such as `[S -> T]` without building the function. If the result is false, the usual test decides. */
function fitsByElements(f: Spread, set: CoreOf<'functionSet' | 'recordSet'>, scope: Scope): string {
  const { keys, domain } = f.storage;
  const hasAt = (index: string, range: Core): string => isMember(elementAt(f, index, scope), range, scope);
  if (set.kind === 'recordSet') {
    if (set.fields.length !== keys.length || set.fields.some(({ name }) => !keys.includes(name)))
      return 'false';
    const tests = set.fields.map(
      ({ name, value }) =>
        () =>
          hasAt(String(keys.indexOf(name)), value),
    );
    return shortCircuit(tests, false, scope).text;
  }
  const indices = { type: 'interval', low: '0', high: String(keys.length - 1) } as const;
  const hasDomain = (): string => `(${lazyOf(set.domain, scope)} === ${domain})`;
  const inRange = (): string => holdsForAll(indices, scope, (index) => hasAt(index.text, set.range));
  return shortCircuit([hasDomain, inRange], false, scope).text;
}

/** A constant type is better built once, because the answers for its parts are cached. */
function isTestedByParts(set: Core, scope: Scope): boolean {
  if (set.onDemand === true) return true;
  const isType =
    ['functionSet', 'recordSet', 'product'].includes(set.kind) ||
    (set.kind === 'primitive' && set.operator === 'SUBSET') ||
    (set.kind === 'apply' && set.operator.kind === 'standard' && set.operator.name === 'Seq');
  return isType && inputsOf(set, scope)?.words.length !== 0;
}

/** Evaluates as much of a set as the generated code does before it tests an element, so that both meet the same errors. */
function testOf(set: Core, scope: Scope): Test {
  const prepare = (): Test => {
    const test = isTestedByParts(set, scope) ? testByParts(set, scope) : undefined;
    if (test !== undefined) return test;
    const value = constantSet(set, scope);
    if (value.type !== 'interval') requireSet(toLazy(value, scope), scope);
    return (element) => contains(value, element, scope);
  };
  return set.isSkippable === true ? (element) => prepare()(element) : prepare();
}

function requireSet(set: string, scope: Scope): string {
  if (elementsOf(set, scope) === undefined) scope.code.bailIf(`!isSet(heap, ${set})`);
  return set;
}

/** Undefined for a kind of set that must be built. */
function testByParts(set: Core, scope: Scope): Test | undefined {
  const { code } = scope;
  const all = (...tests: readonly (() => string)[]): string => shortCircuit(tests, false, scope).text;
  // A model value is in no type, and a value of the wrong kind is an error.
  const isOfKind =
    ({ text }: Scalar, condition: string) =>
    (): string => {
      code.bailIf(`!(${condition}) && heap.kindOf(${text}) !== ${MODEL_VALUE}`);
      return `(heap.kindOf(${text}) !== ${MODEL_VALUE})`;
    };
  const isFunction = (f: Scalar): (() => string) => isOfKind(f, `isPackedFunction(heap, ${f.text})`);
  const hasDomain = (f: Scalar, keys: string) => (): string =>
    code.compute(`equal(heap, canonical(heap, domain(heap, ${f.text})), ${keys})`);
  const hasItem = (f: Scalar, index: number, test: Test) => (): string =>
    test(word(code.compute(`heap.itemOf(${f.text}, ${index})`)));
  switch (set.kind) {
    case 'setFilter': {
      // As in TLC, the predicate is evaluated for this element only.
      const inBase = testOf(set.set, scope);
      return (x) =>
        all(
          () => inBase(x),
          () => boolOf(set.predicate, bind(set.pattern, x, scope)),
        );
    }
    case 'functionSet': {
      const keys = requireSet(wordOf(set.domain, scope), scope);
      const inRange = testOf(set.range, scope);
      return (f) => all(isFunction(f), hasDomain(f, keys), () => holdsForAll(f, scope, inRange));
    }
    case 'recordSet': {
      const names = set.fields.map(({ name }) => name).sort(compare);
      const fields = set.fields.map(
        ({ name, value }) => [names.indexOf(name), testOf(value, scope)] as const,
      );
      const keys = literal(makeSet(names), scope).text;
      return (f) => all(isFunction(f), hasDomain(f, keys), ...fields.map((field) => hasItem(f, ...field)));
    }
    case 'product': {
      const tests = set.factors.map((factor) => testOf(factor, scope));
      const isTuple = ({ text }: Scalar): string =>
        `(heap.kindOf(${text}) === ${SEQUENCE} && heap.sizeOf(${text}) === ${tests.length})`;
      return (f) =>
        all(isFunction(f), () => isTuple(f), ...tests.map((test, index) => hasItem(f, index, test)));
    }
    case 'apply': {
      if (set.operator.kind !== 'standard')
        return testOfBody(
          set,
          scope.subject.analysis.definitions.get(set.operator as DefinitionSymbol)?.body,
          scope,
        );
      const test = testOf(set.args[0] as Core, scope);
      return (s) =>
        all(isOfKind(s, `heap.kindOf(${s.text}) === ${SEQUENCE}`), () => holdsForAll(s, scope, test));
    }
    case 'let':
      return testOfBody(set, set.body, scope);
    case 'if': {
      const inArm = (write: (test: Test) => void): void =>
        firstArm(armsOf(set), scope, (arm) => write(testOf(arm as Core, scope)));
      inArm(() => undefined);
      return (x) => {
        const result = code.declare('false');
        inArm((test) => code.add(`${result} = ${test(x)};`));
        return result;
      };
    }
    case 'primitive': {
      const [left, right] = set.args as readonly [Core, Core];
      if (set.operator === 'UNION') return left.kind === 'setMap' ? testOfMembers(left, scope) : undefined;
      const inLeft = testOf(left, scope);
      if (set.operator === 'SUBSET')
        return (s) =>
          all(isOfKind(s, `isSet(heap, ${s.text})`), () => holdsForAll(iterable(s, scope), scope, inLeft));
      const inRight = testOf(right, scope);
      const sign = set.operator === '\\' ? '!' : '';
      return (x) =>
        shortCircuit([() => inLeft(x), () => sign + inRight(x)], set.operator === '\\cup', scope).text;
    }
    default:
      return undefined;
  }
}

/** Compiles an application or a LET as usual, except that `body` becomes a test. */
function testOfBody(set: Core, body: Core | undefined, scope: Scope): Test {
  const { compile } = scope;
  let test: Test = () => bail(scope).text;
  const testing: Scope['compile'] = (core, inner) => {
    if (core !== body) return compile(core, { ...inner, compile });
    test = testOf(core, { ...inner, compile });
    return bool('true');
  };
  compile(set, { ...scope, compile: testing });
  return test;
}

/** `UNION {e : x \in S}` */
function testOfMembers({ bounds, body }: CoreOf<'setMap'>, scope: Scope): Test {
  const { code } = scope;
  const ranges = rangesOf(bounds, scope);
  return (element) => {
    const result = code.declare('false');
    code.labelled((exit) =>
      forAll(ranges, scope, (inner) =>
        code.add(`if (${testOf(body, inner)(element)}) { ${result} = true; ${exit} }`),
      ),
    );
    return result;
  };
}

function holdsForAll(items: Operand, scope: Scope, test: (item: Scalar) => string): string {
  const { code } = scope;
  const result = code.declare('true');
  code.labelled((exit) =>
    forEach(items, scope, (item) => code.add(`if (!${test(item)}) { ${result} = false; ${exit} }`)),
  );
  return result;
}

export function contains(set: Operand, element: Operand, scope: Scope): string {
  const text = toWord(element, scope);
  if (set.type !== 'interval') {
    const whole = toLazy(set, scope);
    return scope.code.compute(
      [...quickTests(whole, text, scope), `has(heap, ${whole}, ${text})`].join(' || '),
    );
  }
  const isWithin = `${text} >= ${set.low} && ${text} <= ${set.high}`;
  const slowly = `has(heap, interval(heap, ${set.low}, ${set.high}), ${text})`;
  return scope.code.compute(
    element.type === 'int' ? isWithin : `${text} < ${BASE} ? ${isWithin} : ${slowly}`,
  );
}

/** Conditions under which a literal set certainly has the element. */
function quickTests(set: string, element: string, scope: Scope): readonly string[] {
  const elements = elementsOf(set, scope);
  if (elements !== undefined)
    return elements.length > MOST_COMPARED ? [] : elements.map((each) => `${element} === ${each}`);
  const value = isLiteral(set) && unpack(scope.subject.rows.heap, Number(set));
  if (value === Int) return [`${element} < ${BASE}`];
  return value === Nat ? [`${element} >= 0 && ${element} < ${BASE}`] : [];
}
