/** Caches the values of costly expressions by their inputs, across states. */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { anyCore, operatorUsedBy } from '../../../compiler/internals.ts';
import { CachePolicy } from '../rows/index.ts';
import { ABSENT, LOW, MEMO } from '../words/word.ts';
import { ResultCache } from '../words/result-cache.ts';
import type { Inputs } from './inputs.ts';
import { LOOP_COST, inputsOf, numberOf } from './inputs.ts';
import { fromWord, isLiteral, lazy, lazyOf, pushAll, toScalar, wordText } from './operands.ts';
import { shared } from './outlining.ts';
import type { Operand, Scalar, Scope } from './scope.ts';
import type { Caches } from './subject.ts';

/** The time of a look-up among the recent results and among all, in the units of `Inputs.cost`. */
const RECENT_COST = 12;
const LOOKUP_COST = 40;
const RECENT_BITS = 9;
const LEAST_OUTLINED_COST = 150;
const COST_PER_INPUT = 4;
/** A miss allocates an entry, and so costs this many look-ups. */
const LOOKUPS_PER_MISS = 3;
/** The misses that a cache may have before its first hit. */
const FIRST_MISSES = 2000;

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
  // An expression that reads all that varies never sees the same inputs again.
  if (scope.code.varying.every((text) => words.includes(text))) return compile();
  if (words.length === 0) return constant(scope, compile);
  const { caches } = scope.subject;
  const key = identity ?? inputs;
  if (!caches.has(key)) caches.set(key, newCaches(inputs, scope));
  const { recent, all } = caches.get(key) as Caches;
  const slowly = all === undefined ? compile : (): Operand => memoised(words, all, scope, compile);
  if (recent === undefined) return slowly();
  const { code } = scope;
  const [cache, keys] = [code.external(recent), [...words, 0, 0].slice(0, 3).join(', ')];
  const result = code.declare(`${cache}.get(${keys})`);
  return unlessKnown(result, words, scope, slowly, `${cache}.set(${keys}, ${result});`);
}

function newCaches({ words, cost }: Inputs, { subject }: Scope): Caches {
  const { heap } = subject.rows;
  const recent = words.length <= 3 && cost >= 2 * RECENT_COST ? new ResultCache(RECENT_BITS) : undefined;
  if (recent !== undefined) heap.markers.push(() => recent.clear());
  const lookup = LOOKUP_COST + COST_PER_INPUT * words.length;
  if (cost < 2 * lookup) return { recent, all: undefined };
  const hit = Math.round(Math.min(cost / lookup - 1, 30));
  const policy = new CachePolicy({ hit, miss: LOOKUPS_PER_MISS, firstMisses: FIRST_MISSES });
  return { recent, all: { computation: heap.newComputation(), policy } };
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
    const [top, result] = [code.declare('heap.top'), code.declare('0')];
    code.block('try', () => code.add(`${result} = ${lazyOf(set, scope)};`));
    const evaluate = code.external(() => subject.constantValue(set));
    code.add(`catch { heap.top = ${top}; ${result} = packLazily(heap, ${evaluate}()); }`);
    return lazy(result);
  });
}

/** Looks an expression up by `inputs` before evaluating it. Without a policy, the cache is never switched off. */
export function memoised(
  inputs: readonly string[],
  { computation, policy }: NonNullable<Caches['all']>,
  scope: Scope,
  compile: () => Operand,
): Scalar {
  const { code } = scope;
  const result = code.declare(String(ABSENT));
  const entry = code.declare('0');
  const judge = policy && code.external(policy);
  code.block(judge === undefined ? '' : `if (${judge}.isTried())`, () => {
    code.add(`${entry} = heap.intern(${MEMO}, ${computation}, ${pushAll(inputs, scope)});`);
    code.add(`${result} = heap.cells[${entry} + ${LOW}];`);
    if (judge !== undefined)
      code.add(`if (${result} === ${ABSENT}) ${judge}.missed(); else ${judge}.found();`);
  });
  return unlessKnown(
    result,
    inputs,
    scope,
    compile,
    `if (${entry} !== 0) heap.cells[${entry} + ${LOW}] = ${result};`,
  );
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
