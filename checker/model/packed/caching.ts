/** Caches the values of costly expressions by their inputs, across states. */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { anyCore, operatorUsedBy } from '../../../compiler/internals.ts';
import { DIRECT_KEYS, DirectCache } from '../words/direct-cache.ts';
import { StackedCache } from '../words/stacked-cache.ts';
import { ABSENT, LOW, MEMO } from '../words/word.ts';
import { LOOP_COST, inputsOf, numberOf } from './inputs.ts';
import { namesOf, wordsOf } from './keys.ts';
import { fromWord, isLiteral, lazy, lazyOf, pushAll, toScalar, wordText } from './operands.ts';
import { shared } from './outlining.ts';
import type { Operand, Scalar, Scope } from './scope.ts';

/** The time of a look-up, in the units of `Inputs.cost`. Keys that go through the stack take longer. */
const DIRECT_COST = 12;
const STACKED_COST = 24;
const COST_PER_KEY = 4;
/** A cost is a guess, so no hit counts for more look-ups than this. */
const MOST_GAIN = 30;
const LEAST_OUTLINED_COST = 150;

/**
 * Compiles an expression with `inline`, behind a cache if that is likely to pay. A constant is evaluated once. `use`
 * tells apart the ways to compile one expression.
 */
export function cached(core: CoreArgument, scope: Scope, inline: () => Operand, use = 'value'): Operand {
  const inputs = inputsOf(core, scope);
  if (inputs === undefined) return inline();
  const { words, wiring } = inputs;
  // Each call of an operator is inlined, and so are its primed uses. They share their code and their results.
  const identity =
    wiring === undefined ? undefined : `${use} ${numberOf(core)} ${numberOf(scope.compile)} ${wiring}`;
  const compile =
    inputs.cost < LEAST_OUTLINED_COST ? inline : (): Operand => shared(identity, inputs, scope, inline);
  const { code, subject } = scope;
  if (words.length === 0 && code.varying.length > 0) return constant(scope, compile);
  const isKey = (name: string): boolean => !isLiteral(name) && !code.isPersistent(name);
  const names = inputs.keys.flatMap(namesOf);
  const positions = names.flatMap((name, at) => (isKey(name) && names.indexOf(name) === at ? [at] : []));
  const isDirect = positions.length <= DIRECT_KEYS;
  const lookup = isDirect ? DIRECT_COST : STACKED_COST + COST_PER_KEY * positions.length;
  // An expression that reads all that varies never sees the same inputs again.
  const isCovered = (text: string): boolean =>
    names.some((name) => text === name || text.startsWith(`${name}[`));
  if (inputs.cost < 2 * lookup || code.varying.every(isCovered)) return compile();
  const key = identity ?? inputs;
  const gain = Math.min(inputs.cost / lookup - 1, MOST_GAIN);
  const { heap } = subject.rows;
  if (!subject.caches.has(key))
    subject.caches.set(
      key,
      isDirect ? new DirectCache(heap, gain) : new StackedCache(heap, positions.length, gain),
    );
  const cache = code.external(subject.caches.get(key));
  const all = inputs.keys.flatMap((each) => wordsOf(each, scope));
  const keys = positions.map((at) => all[at] as string);
  const { result, store } = (isDirect ? directLookup : stackedLookup)(cache, keys, scope);
  return unlessKnown(result, names.filter(isKey), scope, compile, store);
}

/** The variable that has the cached value or ABSENT, and the statement that stores it after a miss. */
interface Lookup {
  readonly result: string;
  readonly store: string;
}

function directLookup(cache: string, keys: readonly string[], { code }: Scope): Lookup {
  const args = [...keys, 0, 0, 0].slice(0, DIRECT_KEYS).join(', ');
  const result = code.declare(`${cache}.get(${args})`);
  return { result, store: `${cache}.set(${args}, ${result});` };
}

function stackedLookup(cache: string, keys: readonly string[], scope: Scope): Lookup {
  const { code } = scope;
  const result = code.declare(String(ABSENT));
  const start = code.declare('-1');
  code.block(`if (!${cache}.skips())`, () => {
    code.add(`${start} = ${pushAll(keys, scope)}; ${result} = ${cache}.find(heap, ${start});`);
  });
  return { result, store: `if (${start} >= 0) ${cache}.store(heap, ${start}, ${result});` };
}

/** Evaluates an expression when it is first reached, and keeps its value. A literal stays one. */
export function constant(scope: Scope, compile: () => Operand): Scalar {
  const { code } = scope;
  const name = code.persistent(String(ABSENT));
  const start = code.lines.length;
  const value = code.block(
    `if (${name} === ${ABSENT})`,
    () => {
      const scalar = toScalar(compile(), scope);
      code.add(`${name} = heap.pin(${wordText(scalar)});`);
      return scalar;
    },
    [],
  );
  if (!isLiteral(value.text) || code.lines.length > start + 3) return fromWord(name, value.type);
  code.lines.length = start;
  return value;
}

/** Compiles a tested set. If it is a constant that packed code cannot build, the generated code builds just this set. */
export function constantSet(set: Core, scope: Scope): Operand {
  const { code, names, subject } = scope;
  const inputs = inputsOf(set, scope);
  const isLocal = (node: CoreArgument): boolean =>
    node.kind === 'name'
      ? node.symbol.kind === 'self' || names.has(node.symbol)
      : node.kind === 'temporary' || node.kind === 'atSign' || names.has(operatorUsedBy(node) ?? node);
  if (inputs?.words.length !== 0 || inputs.cost < LOOP_COST || anyCore(set, isLocal))
    return scope.compile(set, scope);
  return constant(scope, () => {
    const top = code.declare('heap.top');
    const result = code.declare('0');
    code.block('try', () => code.add(`${result} = ${lazyOf(set, scope)};`));
    const evaluate = code.external(() => subject.constantValue(set));
    code.add(`catch { heap.top = ${top}; ${result} = packLazily(heap, ${evaluate}()); }`);
    return lazy(result);
  });
}

/** Looks an expression up by `inputs` before evaluating it. No entry is lost while the code runs. */
export function memoised(inputs: readonly string[], scope: Scope, compile: () => Operand): Scalar {
  const { code, subject } = scope;
  const computation = subject.rows.heap.newComputation();
  const entry = code.declare(`heap.intern(${MEMO}, ${computation}, ${pushAll(inputs, scope)})`);
  const result = code.declare(`heap.cells[${entry} + ${LOW}]`);
  return unlessKnown(result, inputs, scope, compile, `heap.cells[${entry} + ${LOW}] = ${result};`);
}

/** If the variable `result` is ABSENT, computes it and runs the statement `store`. */
function unlessKnown(
  result: string,
  inputs: readonly string[],
  scope: Scope,
  compile: () => Operand,
  store: string,
): Scalar {
  const { code } = scope;
  const type = code.block(
    `if (${result} === ${ABSENT})`,
    () => {
      const value = toScalar(compile(), scope);
      code.add(`${result} = ${wordText(value)}; ${store}`);
      return value.type;
    },
    inputs,
  );
  return fromWord(result, type);
}
