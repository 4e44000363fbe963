/** Expressions that range over sets: quantifiers, CHOOSE, set comprehensions and function literals. */
import type { Core, CoreBound, CorePattern } from '../../../compiler/internals.ts';
import { isPatternTuple } from '../../../compiler/internals.ts';
import { MOST_TABULATED } from '../../../runtime/tla/functions/function-literals.ts';
import { HEAD, ITEMS, KIND_BITS, SEQUENCE, SET } from '../words/word.ts';
import {
  bail,
  bool,
  boolOf,
  elementsOf,
  int,
  lazy,
  lazyOf,
  pushAll,
  toLazy,
  toWord,
  word,
  wordOf,
} from './operands.ts';
import type { Operand, Scalar, Scope } from './scope.ts';
import { withName } from './scope.ts';

type CoreOf<Kind> = Extract<Core, { kind: Kind }>;

/** Expressions bail out on larger sets. The runtime may not have to list those. */
export const MOST_VISITED = 1 << 17;
/** The same limit for the choices of a step, which are always listed. */
export const MOST_CHOSEN = 1 << 22;
/** The runtime filters a longer interval on demand. */
const MOST_FILTERED = 1 << 16;

export interface Range {
  readonly pattern: CorePattern;
  readonly set: Operand;
}

/** Evaluates the sets. They cannot mention each other's names. */
export function rangesOf(bounds: readonly CoreBound[], scope: Scope, most = MOST_VISITED): readonly Range[] {
  return bounds.flatMap((bound) => {
    const set = iterable(scope.compile(bound.set, scope), scope, most);
    return bound.patterns.map((pattern) => ({ pattern, set }));
  });
}

/** Prepares a set for `forEach`. */
export function iterable(set: Operand, scope: Scope, most = MOST_VISITED): Operand {
  if (set.type !== 'interval') {
    const text = toLazy(set, scope);
    return word(elementsOf(text, scope) ? text : scope.code.compute(`listed(heap, ${text}, ${most})`));
  }
  if (!(Number(set.high) - Number(set.low) < most))
    scope.code.bailIf(`${set.high} - ${set.low} >= ${most}`, 'large-value');
  return set;
}

/** Loops over an interval, or over the items of an object. */
export function forEach(items: Operand, scope: Scope, body: (element: Scalar) => void): void {
  const { code } = scope;
  const element = code.name();
  code.checkCeiling();
  if (items.type === 'interval') {
    const head = `for (let ${element} = ${items.low}; ${element} <= ${items.high}; ${element}++)`;
    return code.loop(head, element, () => body(int(element)));
  }
  const list = toLazy(items, scope);
  const at = code.name();
  const end = code.compute(`${list} + ${ITEMS} + (heap.cells[${list} + ${HEAD}] >> ${KIND_BITS})`);
  code.loop(`for (let ${at} = ${list} + ${ITEMS}; ${at} < ${end}; ${at}++)`, element, () => {
    code.add(`const ${element} = heap.cells[${at}];`);
    body(word(element));
  });
}

export function bind(pattern: CorePattern, element: Scalar, scope: Scope): Scope {
  if (!isPatternTuple(pattern)) return withName(scope, pattern, element);
  const parts = components(element, pattern.length, scope);
  return pattern.reduce((inner, symbol, index) => withName(inner, symbol, parts[index] as Scalar), scope);
}

export function components(tuple: Scalar, count: number, { code }: Scope): readonly Scalar[] {
  const items = code.compute(`itemsOf(heap, ${tuple.text})`);
  code.bailIf(`heap.sizeOf(${items}) !== ${count}`);
  return Array.from({ length: count }, (_, index) => word(code.compute(`heap.itemOf(${items}, ${index})`)));
}

/** Nests one loop for each range. */
export function forAll(
  [first, ...others]: readonly Range[],
  scope: Scope,
  body: (inner: Scope) => void,
): void {
  if (first === undefined) body(scope);
  else forEach(first.set, scope, (element) => forAll(others, bind(first.pattern, element, scope), body));
}

type Loop = (body: (element: Scalar) => void) => void;

/** Evaluates a set for a loop that may stop early. A set such as `SUBSET x` is listed only as far as the loop gets. */
function searchOf(core: Core, scope: Scope): Loop {
  const { code } = scope;
  const operand = scope.compile(core, scope);
  if (operand.type === 'interval' || elementsOf(toLazy(operand, scope), scope)) {
    const items = iterable(operand, scope);
    return (body) => forEach(items, scope, body);
  }
  const set = toLazy(operand, scope);
  const beyond = (count: string): string => `listedBeyond(heap, ${set}, ${count}, ${MOST_VISITED})`;
  const first = code.compute(beyond('0'));
  return (body) => {
    const index = code.name();
    const element = code.name();
    const list = code.declare(first);
    const size = code.declare(`heap.cells[${list} + ${HEAD}] >> ${KIND_BITS}`);
    const hasMore = `${list} !== ${set} && ${index} < (${size} = heap.sizeOf(${list} = ${beyond(index)}))`;
    code.checkCeiling();
    code.loop(`for (let ${index} = 0; ${index} < ${size} || ${hasMore}; ${index}++)`, element, () => {
      code.add(`const ${element} = heap.cells[${list} + ${ITEMS} + ${index}];`);
      body(word(element));
    });
  };
}

export function quantifier(core: CoreOf<'quantifier'>, scope: Scope): Scalar {
  const { code } = scope;
  const isExists = core.quantifier === '\\E';
  const searches = core.bounds.flatMap(({ patterns, set }) => {
    const loop = searchOf(set, scope);
    return patterns.map((pattern) => ({ pattern, loop }));
  });
  const result = code.declare(String(!isExists));
  const nest = ([first, ...others]: typeof searches, inner: Scope, exit: string): void => {
    if (first !== undefined)
      return first.loop((element) => nest(others, bind(first.pattern, element, inner), exit));
    code.add(`if (${isExists ? '' : '!'}${boolOf(core.body, inner)}) { ${result} = ${isExists}; ${exit} }`);
  };
  code.labelled((exit) => nest(searches, scope, exit));
  return bool(result);
}

/** Writes `statement` for each element that satisfies the predicate. */
export function forMatching(
  { pattern, set, predicate }: CoreOf<'choose' | 'setFilter'>,
  scope: Scope,
  statement: (element: string) => string,
  loop = searchOf(set, scope),
): void {
  loop((element) =>
    scope.code.add(`if (${boolOf(predicate, bind(pattern, element, scope))}) { ${statement(element.text)} }`),
  );
}

export function choose(core: CoreOf<'choose'>, scope: Scope): Scalar {
  const result = scope.code.declare('0');
  scope.code.labelled((exit) => {
    forMatching(core, scope, (element) => `${result} = ${element}; ${exit}`);
    bail(scope, 'error');
  });
  return word(result);
}

export function setFilter(core: CoreOf<'setFilter'>, scope: Scope): Scalar {
  const { code } = scope;
  const set = scope.compile(core.set, scope);
  const items =
    set.type === 'interval'
      ? iterable(set, scope, MOST_FILTERED)
      : word(code.compute(`filterable(heap, ${toLazy(set, scope)}, ${MOST_VISITED})`));
  const start = code.declare('heap.top');
  forMatching(
    core,
    scope,
    (element) => `heap.push(${element});`,
    (body) => forEach(items, scope, body),
  );
  return word(code.declare(`popCollection(heap, ${SET}, 0, ${start})`));
}

/** Pushes one word for each combination of elements, and returns the start of these words. */
function pushEach(ranges: readonly Range[], scope: Scope, item: (inner: Scope) => string): string {
  const start = scope.code.declare('heap.top');
  forAll(ranges, scope, (inner) => scope.code.add(`heap.push(${item(inner)});`));
  return start;
}

export function setMap({ bounds, body }: CoreOf<'setMap'>, scope: Scope): Scalar {
  const start = pushEach(rangesOf(bounds, scope), scope, (inner) => wordOf(body, inner));
  return word(scope.code.declare(`popSet(heap, ${start})`));
}

/** `UNION {a, b}` and `UNION {e : x \in S}`. The members of the second are never compared with each other. */
export function unionOfMembers(sets: CoreOf<'set' | 'setMap'>, onDemand: boolean, scope: Scope): Scalar {
  const ranges = sets.kind === 'set' ? [] : rangesOf(sets.bounds, scope);
  const start =
    sets.kind === 'set'
      ? pushAll(
          sets.elements.map((set) => lazyOf(set, scope)),
          scope,
        )
      : pushEach(ranges, scope, (inner) => lazyOf(sets.body, inner));
  return lazy(
    scope.code.declare(
      sets.kind === 'setMap' ? `popUnion(heap, ${start})` : `popUnionOfSet(heap, ${start}, ${onDemand})`,
    ),
  );
}

/** The domain of a function with these bounds. Several arguments form a tuple. */
export function domainOf({ bounds, span }: Pick<CoreOf<'function'>, 'bounds' | 'span'>): Core {
  const factors = bounds.flatMap(({ patterns, set }) => patterns.map(() => set));
  return factors.length === 1 ? (factors[0] as Core) : { kind: 'product', factors, span };
}

/** Binds the arguments of a function to one element of its domain. */
export function bindKey(bounds: readonly CoreBound[], key: Scalar, scope: Scope): Scope {
  const patterns = bounds.flatMap((bound) => bound.patterns);
  const parts = patterns.length === 1 ? [key] : components(key, patterns.length, scope);
  return patterns.reduce((inner, pattern, index) => bind(pattern, parts[index] as Scalar, inner), scope);
}

export function functionLiteral(core: CoreOf<'function'>, scope: Scope): Scalar {
  const { code } = scope;
  const domain = scope.compile(domainOf(core), scope);
  const start = code.declare('heap.top');
  forEach(iterable(domain, scope, core.onDemand === true ? MOST_TABULATED : MOST_VISITED), scope, (key) =>
    code.add(`heap.push(${wordOf(core.body, bindKey(core.bounds, key, scope))});`),
  );
  if (domain.type === 'interval' && domain.low === '1')
    return word(code.declare(`popCollection(heap, ${SEQUENCE}, 0, ${start})`));
  return word(code.declare(`popFunction(heap, ${toWord(domain, scope)}, ${start})`));
}
