/** Operators of the standard modules. Those without a fast path here call the runtime, so a new one needs no change. */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { isExpression } from '../../../compiler/internals.ts';
import * as tla from '../../../runtime/tla/index.ts';
import type { RuntimeOperator } from '../words/lazy.ts';
import { packLazily } from '../words/lazy.ts';
import { BASE, SEQUENCE, STRING } from '../words/word.ts';
import { cached } from './caching.ts';
import { closureOf, invoke } from './calls.ts';
import { elementOf } from './functions.ts';
import { forEach, forMatching, iterable } from './loops.ts';
import {
  bail,
  bool,
  boolOf,
  int,
  isLiteral,
  lazy,
  lazyOf,
  numberOf,
  pinned,
  pushAll,
  toBool,
  toInt,
  toLazy,
  toScalar,
  toWord,
  word,
  wordOf,
  wordText,
} from './operands.ts';
import type { Operand, Scalar, Scope } from './scope.ts';

type Application = Extract<Core, { kind: 'apply' }>;
type FastPath = (args: readonly [Core, Core, Core, Core], scope: Scope) => Operand;

/** Larger results bail out, so the generated code decides whether they overflow. */
function small(expression: string, { code }: Scope): Scalar {
  const result = code.compute(expression);
  code.bailIf(`${result} >= ${BASE} || ${result} <= ${-BASE}`);
  return int(result);
}

/** An operator on small integers. If an operand is a large constant, as in `0..2147483647`, the runtime computes it. */
const onIntegers =
  (name: keyof typeof tla, write: (integers: readonly [string, string], scope: Scope) => Operand): FastPath =>
  (args, scope) => {
    const operands = args.map((argument) => toScalar(scope.compile(argument, scope), scope));
    if (operands.some(({ type, text }) => type === 'word' && isLiteral(text)))
      return callOnWords(
        scope.subject.runtime[name] as RuntimeOperator['call'],
        operands.map(wordText),
        scope,
      );
    return write(operands.map((operand) => toInt(operand, scope)) as [string, string], scope);
  };

const arithmetic = (
  name: keyof typeof tla,
  write: (a: string, b: string) => string,
  fold: (a: number, b: number) => number,
): FastPath =>
  onIntegers(name, ([a, b], scope) => {
    const folded = fold(Number(a), Number(b));
    return Math.abs(folded) < BASE ? int(String(folded)) : small(write(a, b), scope);
  });

const division = (name: keyof typeof tla, write: (a: string, b: string) => string): FastPath =>
  onIntegers(name, ([a, b], { code }) => {
    if (!(Number(b) > 0)) code.bailIf(`${b} <= 0`);
    return int(code.compute(write(a, b)));
  });

const comparison =
  (operator: string): FastPath =>
  ([left, right], scope) =>
    bool(`(${numberOf(left, scope)} ${operator} ${numberOf(right, scope)})`);

/** Calls a function of `words/`. The first `lazyCount` arguments may be LAZY. */
const direct =
  (name: string, lazyCount: number, result = word): FastPath =>
  (args, scope) => {
    const words = args.map((argument, position) => (position < lazyCount ? lazyOf : wordOf)(argument, scope));
    return result(scope.code.compute(`${name}(heap, ${words.join(', ')})`));
  };

/** By the name of the runtime's function. */
const fastPaths: Readonly<Partial<Record<keyof typeof tla, FastPath>>> = {
  add: arithmetic(
    'add',
    (a, b) => `${a} + ${b}`,
    (a, b) => a + b,
  ),
  subtract: arithmetic(
    'subtract',
    (a, b) => `${a} - ${b}`,
    (a, b) => a - b,
  ),
  // Multiplying by zero may give -0, which would turn rows into arrays of floats.
  multiply: arithmetic(
    'multiply',
    (a, b) => `${a} === 0 || ${b} === 0 ? 0 : ${a} * ${b}`,
    (a, b) => a * b,
  ),
  divide: division('divide', (a, b) => `${a} >= 0 ? (${a} / ${b}) | 0 : ~(~${a} / ${b})`),
  modulo: division('modulo', (a, b) => `${a} >= 0 ? ${a} % ${b} : ${b} - 1 - ~${a} % ${b}`),
  negate: onIntegers('negate', ([a], { code }) =>
    int(isLiteral(a) ? String(-Number(a)) : code.compute(`0 - ${a}`)),
  ),
  power: (args, scope) => small(callRuntime((a, b) => tla.power(a, b), args, scope).text, scope),
  lessThan: comparison('<'),
  lessOrEqual: comparison('<='),
  greaterThan: comparison('>'),
  greaterOrEqual: comparison('>='),
  interval: onIntegers('interval', ([low, high]) => ({ type: 'interval', low, high })),
  head: direct('head', 1),
  tail: direct('tail', 1),
  append: direct('append', 1),
  subSeq: direct('subSeq', 1),
  singletonFunction: direct('singleton', 0),
  mergeFunctions: direct('merge', 2),
  concat: concatenation,
  cardinality: (args, scope) => {
    const [set] = args;
    if (set.kind !== 'setFilter') return direct('cardinality', 1)(args, scope);
    return count(set, scope, (statement) => forMatching(set, scope, statement));
  },
  len: (args, scope) => {
    const [sequence] = args;
    if (!isCallOf('selectSeq', sequence, scope)) return direct('len', 1, int)(args, scope);
    return count(sequence, scope, (statement) => forSelected(sequence.args, scope, statement));
  },
  selectSeq: (args, scope) => {
    const start = scope.code.declare('heap.top');
    forSelected(args, scope, (item) => `heap.push(${item});`);
    return word(scope.code.declare(`popCollection(heap, ${SEQUENCE}, 0, ${start})`));
  },
  foldSet: ([operator, base, set], scope) =>
    fold(operator, base, scope.compile(set, scope), scope, (item) => item),
  foldFunctionOnSet: ([operator, base, f, set], scope) => {
    const whole = scope.compile(f, scope);
    if (whole.type !== 'spread') scope.code.bailIf(`!isPackedFunction(heap, ${toLazy(whole, scope)})`);
    return fold(operator, base, scope.compile(set, scope), scope, (key) => elementOf(whole, key.text, scope));
  },
  assertThat: ([condition, message], scope) => {
    lazyOf(message, scope);
    scope.code.bailIf(`!${boolOf(condition, scope)}`, 'error');
    return bool('true');
  },
  // A word does not know whether its set was written as 1..2 or as {1, 2}.
  toStringOf: (args, scope) => {
    scope.code.bailIf(`heap.kindOf(${lazyOf(args[0], scope)}) > ${STRING}`);
    return callRuntime(tla.toStringOf, args, scope);
  },
};

export function standardApplication(core: Application, scope: Scope): Operand {
  const standard = scope.subject.analysis.standardOperator(core.operator);
  if (standard === undefined || standard.impurity !== undefined)
    return bail(scope, standard === undefined ? 'construct' : 'side-effect');
  const name = standard.function as keyof typeof tla;
  if (standard.isValue) return pinned(packLazily(scope.subject.rows.heap, tla[name] as tla.Value), scope);
  const fastPath = fastPaths[name];
  const isHigherOrder = !core.args.every(isExpression);
  const compile = (): Operand => {
    if (fastPath !== undefined) return fastPath(core.args as Parameters<FastPath>[0], scope);
    if (isHigherOrder) return callWithOperators(tla[name], core.args, scope);
    return callRuntime(
      scope.subject.runtime[name] as RuntimeOperator['call'],
      core.args as readonly Core[],
      scope,
    );
  };
  return isHigherOrder || fastPath === undefined ? cached(core, scope, compile) : compile();
}

/** `IOEnv[name]` reads one variable, so that a saved search depends on no other. Undefined for any other record. */
export function environmentVariable(record: Core, name: Core, scope: Scope): Operand | undefined {
  const { analysis, runtime } = scope.subject;
  if (record.kind !== 'apply' || analysis.standardOperator(record.operator)?.function !== 'ioEnv')
    return undefined;
  return callRuntime((text) => runtime.environmentVariable(text), [name], scope);
}

/** Calls a pure function of the runtime, and caches the result. */
export function callRuntime(call: RuntimeOperator['call'], args: readonly Core[], scope: Scope): Scalar {
  return callOnWords(
    call,
    args.map((argument) => lazyOf(argument, scope)),
    scope,
  );
}

function callOnWords(call: RuntimeOperator['call'], words: readonly string[], scope: Scope): Scalar {
  const operator: RuntimeOperator = { computation: scope.subject.rows.heap.newComputation(), call };
  const start = pushAll(words, scope);
  return lazy(scope.code.declare(`popCall(heap, ${scope.code.external(operator)}, ${start})`));
}

/** The result is evaluated at once: a lazy one could call an operator after its variables have changed. */
function callWithOperators(call: unknown, args: readonly CoreArgument[], scope: Scope): Scalar {
  const { code } = scope;
  const values = args.map((argument) => {
    if (isExpression(argument)) return `unpack(heap, ${lazyOf(argument, scope)})`;
    const name = code.name();
    const params = Array.from({ length: scope.subject.analysis.arityOf(argument) }, () => code.name());
    code.block(
      `function ${name}(${params.join(', ')})`,
      () => {
        for (const parameter of params) code.add(`${parameter} = packLazily(heap, ${parameter});`);
        code.add(
          `return unpack(heap, ${toLazy(invoke(closureOf(argument, scope), params.map(lazy), scope), scope)});`,
        );
      },
      [...code.varying, ...params],
    );
    return name;
  });
  return word(code.declare(`pack(heap, ${code.external(call)}(${values.join(', ')}))`));
}

function isCallOf(name: keyof typeof tla, core: Core, scope: Scope): core is Application {
  return core.kind === 'apply' && scope.subject.analysis.standardOperator(core.operator)?.function === name;
}

/** Compares two prefixes without building them. Returns undefined unless both sides are `SubSeq(s, 1, n)`. */
export function equalPrefixes(sides: readonly Core[], scope: Scope): string | undefined {
  const prefixes = sides.flatMap((side) =>
    isCallOf('subSeq', side, scope) ? [side.args as readonly [Core, Core, Core]] : [],
  );
  if (prefixes.filter(([, from]) => from.kind === 'integer' && from.value === 1n).length < 2)
    return undefined;
  const words = prefixes.flatMap(([sequence, , to]) => [lazyOf(sequence, scope), wordOf(to, scope)]);
  return scope.code.compute(`arePrefixesEqual(heap, ${words.join(', ')})`);
}

function fold(
  operator: CoreArgument,
  base: Core,
  set: Operand,
  scope: Scope,
  valueOf: (item: Scalar) => Scalar,
): Scalar {
  const { code } = scope;
  const closure = closureOf(operator as Exclude<CoreArgument, Core>, scope);
  const result = code.declare(wordOf(base, scope));
  forEach(iterable(set, scope), scope, (item) => {
    const operands = [valueOf(item), word(code.declare(result))];
    code.add(`${result} = ${toWord(invoke(closure, operands, scope), scope)};`);
  });
  return word(result);
}

/** Counts the matches of a filter without collecting them. */
function count(filter: Core, scope: Scope, loop: (statement: () => string) => void): Operand {
  return cached(
    filter,
    scope,
    () => {
      const result = scope.code.declare('0');
      loop(() => `${result}++;`);
      return int(result);
    },
    'count',
  );
}

function forSelected(
  [sequence, test]: readonly CoreArgument[],
  scope: Scope,
  statement: (item: string) => string,
): void {
  const closure = closureOf(test as Exclude<CoreArgument, Core>, scope);
  forEach(word(scope.code.compute(`itemsOf(heap, ${lazyOf(sequence as Core, scope)})`)), scope, (item) =>
    scope.code.add(`if (${toBool(invoke(closure, [item], scope), scope)}) ${statement(item.text)}`),
  );
}

/** `SubSeq(s, 1, i) \o t \o u` copies its items once, unless an operand is a string or a box. */
function concatenation(args: readonly Core[], scope: Scope): Scalar {
  const { code } = scope;
  const flatten = (core: Core): readonly Core[] =>
    isCallOf('concat', core, scope) ? (core.args as readonly Core[]).flatMap(flatten) : [core];
  const slices = args.flatMap(flatten).map((part) => {
    if (isCallOf('subSeq', part, scope))
      return part.args.map((argument) => lazyOf(argument as Core, scope)).join(', ');
    const sequence = lazyOf(part, scope);
    return `${sequence}, 1, len(heap, ${sequence})`;
  });
  const start = code.declare('heap.top');
  const arePushed = slices.map((slice) => `pushSlice(heap, ${slice})`).join(' && ');
  const slowly = slices
    .map((slice) => `subSeq(heap, ${slice})`)
    .reduce((left, right) => `concat(heap, ${left}, ${right})`);
  return word(
    code.declare(
      `${arePushed} ? popCollection(heap, ${SEQUENCE}, 0, ${start}) : (heap.top = ${start}, ${slowly})`,
    ),
  );
}
