/** Caches the values of costly expressions by their inputs, across states. */
import type { CoreArgument } from '../../../compiler/internals.ts';
import { CachePolicy } from '../rows/index.ts';
import { ABSENT, LOW, MEMO } from '../words/word.ts';
import { inputsOf } from './inputs.ts';
import { fromWord, pushAll, toScalar, wordText } from './operands.ts';
import type { Operand, Scalar, Scope } from './scope.ts';

/** The time of a look-up, in the units of `Inputs.cost`. */
const LOOKUP_COST = 40;
const COST_PER_INPUT = 4;
/** A miss allocates an entry, and so costs this many look-ups. */
const LOOKUPS_PER_MISS = 3;
/** The misses that a cache may have before its first hit. */
const FIRST_MISSES = 2000;

/** Compiles an expression with `compile`, behind a cache if that is likely to pay. A constant is evaluated once. */
export function cached(core: CoreArgument, scope: Scope, compile: () => Operand): Operand {
  const inputs = inputsOf(core, scope);
  // An expression that reads all that varies never sees the same inputs again.
  if (inputs === undefined || scope.code.varying.every((text) => inputs.words.includes(text)))
    return compile();
  if (inputs.words.length === 0) return constant(scope, compile);
  const lookup = LOOKUP_COST + COST_PER_INPUT * inputs.words.length;
  if (inputs.cost < 2 * lookup) return compile();
  const hit = Math.min(inputs.cost / lookup - 1, 30);
  return memoised(
    inputs.words,
    new CachePolicy({ hit: Math.round(hit), miss: LOOKUPS_PER_MISS, firstMisses: FIRST_MISSES }),
    scope,
    compile,
  );
}

/** Evaluates an expression when it is first reached, and keeps its value. */
export function constant(scope: Scope, compile: () => Operand): Scalar {
  const { code } = scope;
  const name = code.persistent(String(ABSENT));
  const type = code.block(
    `if (${name} === ${ABSENT})`,
    () => {
      const value = toScalar(compile(), scope);
      code.add(`${name} = heap.pin(${wordText(value)});`);
      return value.type;
    },
    [],
  );
  return fromWord(name, type);
}

/** Looks an expression up by `inputs` before evaluating it. Without a `worth`, the cache is never switched off. */
export function memoised(
  inputs: readonly string[],
  policy: CachePolicy | undefined,
  scope: Scope,
  compile: () => Operand,
): Scalar {
  const { code, subject } = scope;
  const result = code.declare(String(ABSENT));
  const entry = code.declare('0');
  const judge = policy && code.external(policy);
  code.block(judge === undefined ? '' : `if (${judge}.isTried())`, () => {
    code.add(
      `${entry} = heap.intern(${MEMO}, ${subject.rows.heap.newComputation()}, ${pushAll(inputs, scope)});`,
    );
    code.add(`${result} = heap.cells[${entry} + ${LOW}];`);
    if (judge !== undefined)
      code.add(`if (${result} === ${ABSENT}) ${judge}.missed(); else ${judge}.found();`);
  });
  const type = code.block(
    `if (${result} === ${ABSENT})`,
    () => {
      const value = toScalar(compile(), scope);
      code.add(`${result} = ${wordText(value)};`);
      code.add(`if (${entry} !== 0) heap.cells[${entry} + ${LOW}] = ${result};`);
      return value.type;
    },
    inputs,
  );
  return fromWord(result, type);
}
