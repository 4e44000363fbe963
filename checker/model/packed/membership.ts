/** The tests `=` and `\in`, specialised by what is known of their operands. */
import type { Core, DefinitionSymbol } from '../../../compiler/internals.ts';
import { Int, Nat } from '../../../runtime/tla/index.ts';
import { unpack } from '../words/packing.ts';
import { BASE, HEAD, MODEL_VALUE, SEQUENCE, SET, STRING } from '../words/word.ts';
import { shortCircuit } from './logic.ts';
import { bind, forAll, forEach, rangesOf } from './loops.ts';
import {
  bool,
  boolOf,
  elementsOf,
  isLiteral,
  lazyOf,
  toBool,
  toLazy,
  toWord,
  word,
  wordOf,
} from './operands.ts';
import type { Operand, Scalar, Scope, Spread } from './scope.ts';
import { MOST_COMPARED, elementAt } from './variables.ts';

/** `a = b`. Values that cannot be compared make it throw, unless it `isTotal`, as UNCHANGED is. */
export function areEqual(a: Operand, b: Operand, scope: Scope, isTotal = false): string {
  const { code } = scope;
  if (a === b) return 'true';
  if (a.type === 'spread' && b.type === 'spread' && a.storage.domain === b.storage.domain) {
    const tests = a.storage.keys.map((_, index) => {
      const [left, right] = [a, b].map((side) => elementAt(side, String(index), scope).text);
      return isTotal ? `${left} === ${right}` : `equal(heap, ${left}, ${right})`;
    });
    return code.compute(['true', ...tests].join(' && '));
  }
  const left = toWord(a, scope);
  const right = toWord(b, scope);
  const [known, other] = isLiteral(left) ? [left, right] : [right, left];
  const kind = isLiteral(known) ? scope.subject.rows.heap.kindOf(Number(known)) : undefined;
  const areAlike = a.type === b.type && (a.type === 'int' || a.type === 'bool');
  if (isTotal || areAlike || kind === MODEL_VALUE) return `(${left} === ${right})`;
  // The call only raises the error for operands of different types, so the common cases skip it.
  let mayClash = `${left} !== ${right} && (${left} >= ${BASE} || ${right} >= ${BASE})`;
  if (a.type === 'int' || b.type === 'int') mayClash = `${a.type === 'int' ? right : left} >= ${BASE}`;
  else if (kind === STRING) mayClash = `${other} < ${BASE} || heap.cells[${other} + ${HEAD}] !== ${STRING}`;
  code.add(`if (${mayClash}) equal(heap, ${left}, ${right});`);
  return `(${left} === ${right})`;
}

/** `element \in set` */
export function isMember(element: Operand, set: Core, scope: Scope): string {
  const { code } = scope;
  if (set.kind === 'setFilter') {
    // As in TLC, the predicate is evaluated for this element only.
    const value = word(toWord(element, scope));
    const result = code.declare(isMember(value, set.set, scope));
    code.block(`if (${result})`, () =>
      code.add(`${result} = ${boolOf(set.predicate, bind(set.pattern, value, scope))};`),
    );
    return result;
  }
  if (element.type === 'spread' && (set.kind === 'functionSet' || set.kind === 'recordSet')) {
    const tests = [
      () => fitsByElements(element, set, scope),
      () => isMember(word(toWord(element, scope)), set, scope),
    ];
    return shortCircuit(tests, true, scope).text;
  }
  const byParts =
    set.onDemand === true ? isMemberByParts(word(toWord(element, scope)), set, scope) : undefined;
  return byParts ?? contains(scope.compile(set, scope), element, scope);
}

/** Tests a type such as `[S -> T]` without building the function. If the result is false, the usual test decides. */
function fitsByElements(
  f: Spread,
  set: Extract<Core, { kind: 'functionSet' | 'recordSet' }>,
  scope: Scope,
): string {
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

/** Tests a set that is marked `onDemand` without building it. Undefined for a kind of set that must be built. */
function isMemberByParts(element: Scalar, set: Core, scope: Scope): string | undefined {
  const { code } = scope;
  const isOfKind = (kind: number): void => code.bailIf(`heap.kindOf(${element.text}) !== ${kind}`);
  switch (set.kind) {
    case 'functionSet': {
      code.bailIf(`!isPackedFunction(heap, ${element.text})`);
      const hasDomain = (): string =>
        code.compute(
          `equal(heap, canonical(heap, domain(heap, ${element.text})), ${wordOf(set.domain, scope)})`,
        );
      return shortCircuit([hasDomain, () => hasAll(element, set.range, scope)], false, scope).text;
    }
    case 'apply':
      if (set.operator.kind === 'standard') {
        isOfKind(SEQUENCE);
        return hasAll(element, set.args[0] as Core, scope);
      }
      return testBody(
        set,
        scope.subject.analysis.definitions.get(set.operator as DefinitionSymbol)?.body,
        element,
        scope,
      );
    case 'let':
      return testBody(set, set.body, element, scope);
    case 'primitive': {
      const [left, right] = set.args as readonly [Core, Core];
      if (set.operator === 'UNION')
        return left.kind === 'setMap' ? isInSome(element, left, scope) : undefined;
      if (set.operator === 'SUBSET') {
        isOfKind(SET);
        return hasAll(element, left, scope);
      }
      const inRight = (): string => (set.operator === '\\' ? '!' : '') + isMember(element, right, scope);
      return shortCircuit([() => isMember(element, left, scope), inRight], set.operator === '\\cup', scope)
        .text;
    }
    default:
      return undefined;
  }
}

/** Compiles an application or a LET as usual, except that `body` becomes a test of the element. */
function testBody(set: Core, body: Core | undefined, element: Scalar, scope: Scope): string {
  const { compile } = scope;
  const testing: Scope['compile'] = (core, inner) =>
    core === body
      ? bool(isMember(element, core, { ...inner, compile }))
      : compile(core, { ...inner, compile });
  return toBool(compile(set, { ...scope, compile: testing }), scope);
}

function isInSome(
  element: Scalar,
  { bounds, body }: Extract<Core, { kind: 'setMap' }>,
  scope: Scope,
): string {
  const { code } = scope;
  const result = code.declare('false');
  const ranges = rangesOf(bounds, scope);
  code.labelled((exit) =>
    forAll(ranges, scope, (inner) =>
      code.add(`if (${isMember(element, body, inner)}) { ${result} = true; ${exit} }`),
    ),
  );
  return result;
}

/** True if the set has all elements of a packed set, or all values of a packed function. */
export function hasAll(collection: Operand, set: Core, scope: Scope): string {
  return holdsForAll(collection, scope, (item) => isMember(item, set, scope));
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
