import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { builtInModules } from '../../../catalogue/index.ts';
import { memorySurroundings } from '../../../checker/memory-surroundings.ts';
import { Source, compileExpression } from '../../../compiler/index.ts';
import { libraryModules } from '../../../compiler/resolve/library.ts';
import * as runtime from '../../../runtime/tla/index.ts';
import { moduleAround } from './calls.ts';

const rows = readFileSync(new URL('tlc-answers.tsv', import.meta.url), 'utf8')
  .split('\n')
  .slice(1, -1)
  .map((line) => line.split('\t') as [module: string, call: string, answer: string]);

/** These calls have a value by their definitions, although TLC fails on them. docs/language/modules.md lists them. */
const beyondTlc = /^AntiFunction\(|\(JsonSerialize\("\w+", \((0|<<1>>) :>/;

const unrecorded = [
  // TLC lacks these, or cannot evaluate them.
  'Indices SumSeq IsInjection IsSurjection IsBijection shiftL leftShift Reduce Real RTnow RTBound',
  'IsPartialOrder IsPartialOrderUnder IsTotalOrder IsTotalOrderUnder',
  // These depend on the run, or on TLC's inner workings.
  'TLCGet TLCSet TLCGetAndSet TLCDefer TLCFP JavaTime IOEnv NodesOfDirectedMultiGraph Trace CounterExample ToTrace',
].flatMap((names) => names.split(' '));

const CALLS_AT_ONCE = 300;

/** Compiles the calls all at once. Returns a function that evaluates one by its position. */
function evaluatorOf(module: string, calls: readonly string[]): (position: number) => runtime.Value {
  const arms = calls.map((call, position) => `position = ${position} -> (${call})`);
  const { value, diagnostics } = compileExpression(
    new Source('calls', `[position \\in Nat |-> CASE ${arms.join('\n[] ')}]`),
    { spec: new Source('Calls.tla', moduleAround(module, '')), findModule: () => undefined },
  );
  if (value === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  const make = new Function('runtime', value.source) as (
    r: typeof runtime,
  ) => (iface: object) => runtime.Value;
  const all = make(runtime)({ constants: [], memo: [] });
  return (position) => runtime.applyFunction(all, position);
}

/** Our answer. If it is the same value as TLC's, it is written as TLC wrote it. */
function answerOf(evaluate: () => runtime.Value, expected: string): string {
  try {
    const value = evaluate();
    const isSame = expected !== '!error' && runtime.sameValue(value, runtime.parseTlaValue(expected));
    return isSame ? expected : runtime.toTlaString(value);
  } catch (error) {
    if (error instanceof runtime.TlaEvaluationError) return '!error';
    throw error;
  }
}

afterEach(() => {
  runtime.setSurroundings(undefined);
});

describe("TLC's recorded answers", () => {
  it.each([...new Set(rows.map(([module]) => module))])('%s gives the same answers', (module) => {
    runtime.setSurroundings(memorySurroundings());
    const own = rows.filter(([name]) => name === module);
    let evaluate: (position: number) => runtime.Value;
    const differences = own.flatMap(([, call, expected], index) => {
      const position = index % CALLS_AT_ONCE;
      const calls = (): readonly string[] => own.slice(index, index + CALLS_AT_ONCE).map(([, text]) => text);
      if (position === 0) evaluate = evaluatorOf(module, calls());
      const answer = answerOf(() => evaluate(position), expected);
      const isAllowed = answer === expected || (expected === '!error' && beyondTlc.test(call));
      return isAllowed ? [] : [`${call} is ${answer}, but ${expected} in TLC`];
    });
    expect(differences).toEqual([]);
  });

  it('every operator has a recorded answer, except those that cannot have one', () => {
    const words = new Set(rows.flatMap(([, call]) => call.split(/\W+/)));
    const native = Object.values(builtInModules).flatMap(({ operators }) =>
      operators.map(({ name }) => name),
    );
    // Resources is our own module, so TLC has no answers for it.
    const written = Object.values({ ...libraryModules, Resources: '' }).flatMap(
      (text) => text.match(/^\w+(?=(\(.*?\))? ==)/gm) ?? [],
    );
    const without = [...native, ...written].filter((name) => /^\w+$/.test(name) && !words.has(name));
    expect(without.filter((name) => !unrecorded.includes(name))).toEqual([]);
  });
});
