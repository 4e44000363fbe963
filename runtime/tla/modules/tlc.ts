/** The operators of the standard modules TLC and TLCExt that make sense outside TLC. */
import { asChecked } from '../stand-ins.ts';
import { asSet, asTuple } from '../coerce.ts';
import { EnumeratedSet, emptySet } from '../sets/enumerated-set.ts';
import { TlaEvaluationError, abbreviate, fail, failAssertion } from '../errors.ts';
import { equals } from '../equality.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { canonicalFunction } from '../functions/function.ts';
import { makeFunctionFromEntries, makeRecordFromObject } from '../functions/function-literals.ts';
import { applyFunction, fieldOf } from '../functions/operators.ts';
import { hashOf } from '../hash.ts';
import { currentRegisters, printLine, printValue, random, statistic, warn } from '../hooks.ts';
import { modelValue } from '../model-value.ts';
import { printed } from '../printed.ts';
import type { TlaSet } from '../sets/set.ts';
import { elementAt, elementCount } from '../sets/operators.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { toTlaString } from '../value.ts';
import type { Operator2 } from './folds.ts';

/** `Print(out, v)` prints both arguments and returns v. */
export function print(out: Value, v: Value): Value {
  printLine(`${printed(out)}  ${printed(v)}`);
  return v;
}

/** `PrintT(out)`. */
export function printT(out: Value): boolean {
  printValue(out);
  return true;
}

/** `Assert(condition, message)`. */
export function assertThat(condition: Value, message: Value, at?: Site): boolean {
  if (condition === true) return true;
  if (condition !== false) {
    return fail(
      'not-a-boolean',
      'The first argument of Assert should be a boolean, but instead it is: {0}',
      [condition],
      at,
    );
  }
  const text = `The first argument of Assert evaluated to FALSE; the second argument was: ${abbreviate(message)}`;
  return failAssertion(text, [], at);
}

/** All permutations of the items, in lexicographic order of their indices. */
export function ordersOf(items: readonly Value[]): Value[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first, i) => ordersOf(items.toSpliced(i, 1)).map((rest) => [first, ...rest]));
}

/** `Permutations(S)`: the bijections of S with itself. */
export function permutations(set: Value, at?: Site): TlaSet {
  const items = asSet(set, at).toArray(at);
  if (items.length > 9)
    fail(
      'too-large',
      `Permutations of ${items.length} values are too many to list. The limit is 9 values`,
      [],
      at,
    );
  return EnumeratedSet.ofSorted(ordersOf(items).map((values) => canonicalFunction(items, values)));
}

/** TLC sorts by insertion. Longer sequences are merged, which gives the same result for any total order. */
const MOST_INSERTED = 256;

/** `SortSeq(s, Before)`. Equivalent elements keep their order if `Before` is strict, and are reversed if it is not. */
export function sortSeq(s: Value, before: Operator2, at?: Site): TlaTuple {
  const holds = (x: Value, y: Value): boolean => {
    const answer = before(x, y);
    if (typeof answer === 'boolean') return answer;
    return fail(
      'not-a-boolean',
      'Expected the comparison of SortSeq to return a boolean, but found {0}',
      [answer],
      at,
    );
  };
  return TlaTuple.of(sorted(asTuple(s, at).toArray(), holds));
}

/** An element moves in front of an earlier one exactly if `isBefore(later, earlier)`. */
function sorted(items: readonly Value[], isBefore: (x: Value, y: Value) => boolean): readonly Value[] {
  const result: Value[] = [];
  if (items.length <= MOST_INSERTED) {
    for (const x of items) result.splice(result.findLastIndex((y) => !isBefore(x, y)) + 1, 0, x);
    return result;
  }
  const later = sorted(items.slice(items.length >> 1), isBefore);
  let next = 0;
  for (const x of sorted(items.slice(0, items.length >> 1), isBefore)) {
    while (next < later.length && isBefore(later[next] as Value, x)) result.push(later[next++] as Value);
    result.push(x);
  }
  return result.concat(later.slice(next));
}

/** `ToString(v)`. */
export function toStringOf(v: Value): string {
  return printed(v);
}

/** `RandomElement(S)`. */
export function randomElement(set: Value, at?: Site): Value {
  const count = elementCount(set, at);
  return elementAt(set, Math.floor(random() * count), at);
}

/** `TLCEval(v)`: v, evaluated. */
export function tlcEval(v: Value): Value {
  return v instanceof TlaFunctionLike ? v.evaluated() : v;
}

/** Clears the registers of TLCSet. A model has registers of its own, which each run clears. */
export function clearRegisters(): void {
  currentRegisters().clear();
}

/** True after `TLCSet("exit", TRUE)`. */
export function isExitRequested(): boolean {
  return currentRegisters().get('exit') === true;
}

/** `TLCGet(i)`: the value stored by TLCSet, or the host's statistic of that name. */
export function tlcGet(register: Value, at?: Site): Value {
  const value = registerValue(register, at);
  return value ?? fail('unknown-register', 'TLCGet({0}) was undefined: nothing was set', [register], at);
}

function registerValue(register: Value, at: Site | undefined): Value | undefined {
  const name = registerName(register, at);
  const registers = currentRegisters();
  const value = registers.get(name);
  if (typeof name !== 'string') return value;
  // TLC's system properties hold text. Action composition, which one of them switches on, is always on here.
  if (name.startsWith('-D'))
    return value === undefined ? (name === '-Dtlc2.tool.impl.Tool.cdot' ? 'true' : name) : toTlaString(value);
  if (name !== 'all' && name !== 'all:named') return value ?? statistic(name);
  const wanted = [...registers].filter(([key]) =>
    name === 'all' ? typeof key === 'number' : String(key).startsWith('s:'),
  );
  // TLC has one value for each worker.
  return makeFunctionFromEntries(wanted.map(([key, each]) => [key, TlaTuple.of([each])] as const));
}

/** `Trace`: the states from an initial state to the current one, as records. */
export function tlcTrace(at?: Site): Value {
  return (
    statistic('Trace') ??
    fail('unknown-register', 'Trace has a value only in a state that a search or a walk has reached', [], at)
  );
}

/** `CounterExample`: the violation as a graph. It is empty outside a postcondition. */
export function counterExample(): Value {
  return statistic('CounterExample') ?? makeRecordFromObject({ state: emptySet, action: emptySet });
}

/** `ToTrace(CounterExample)`: its states in order. */
export function toTrace(graph: Value, at?: Site): Value {
  return TlaTuple.of(
    asSet(fieldOf(graph, 'state', at), at)
      .toArray(at)
      .map((numbered) => applyFunction(numbered, 2, at)),
  );
}

/** `TLCSet(i, v)`. */
export function tlcSet(register: Value, v: Value, at?: Site): boolean {
  currentRegisters().set(registerName(register, at), v);
  return true;
}

function registerName(register: Value, at?: Site): number | string {
  if (typeof register === 'number' || typeof register === 'string') return register;
  return fail(
    'unknown-register',
    'Expected a natural number or a string as the register, but found {0}',
    [register],
    at,
  );
}

/** `TLCGetOrDefault(i, v)`. */
export function tlcGetOrDefault(register: Value, otherwise: Value, at?: Site): Value {
  return registerValue(register, at) ?? otherwise;
}

/** `TLCGetAndSet(i, Op, v, default)`: stores Op(old, v) and returns the old value. */
export function tlcGetAndSet(register: Value, op: Operator2, v: Value, otherwise: Value, at?: Site): Value {
  const old = tlcGetOrDefault(register, otherwise, at);
  tlcSet(register, op(old, v), at);
  return old;
}

/** `AssertEq(a, b)`: like `a = b`, but prints the values if they differ. */
export function assertEq(a: Value, b: Value, at?: Site): boolean {
  if (equals(a, b, at)) return true;
  printLine(`AssertEq: ${toTlaString(a)} is not ${toTlaString(b)}`);
  return false;
}

/**
 * `AssertError(message, e)`: true if evaluating e fails. Our messages differ from TLC's, so a warning says that they are
 * not compared. `e` is a value if AssertError was passed as an operator.
 */
export function assertError(_message: Value, e: Value | (() => Value), at?: Site): boolean {
  try {
    if (typeof e === 'function') e();
    return false;
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    warn(() => 'AssertError found an error, but only TLC can check its message.', at);
    return true;
  }
}

/** `TLCModelValue("name")`. */
export function tlcModelValue(name: Value, at?: Site): Value {
  if (typeof name === 'string') return modelValue(name);
  return fail(
    'not-a-string',
    'The name of a model value should be a string, but instead it is: {0}',
    [name],
    at,
  );
}

/** `TLCNoOp(v)`. */
export function tlcNoOp(v: Value): Value {
  return v;
}

/** `TLCDefer(v)`: TLC evaluates v once the next state is complete. We evaluate it immediately. */
export function tlcDefer(_v: Value): Value {
  return true;
}

/** `TLCCache(v, key)` returns v. TLC caches it to save time, but we evaluate an argument only once anyway. */
export function tlcCache(v: Value, _key: Value): Value {
  return v;
}

/** `TLCFP(v)`: a fingerprint. */
export function tlcFP(v: Value): number {
  return hashOf(asChecked(v));
}
