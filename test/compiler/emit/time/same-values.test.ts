/**
 * A program marks and unfolds the expressions that may read a clock, but a model does not. That must change no value. So each
 * random step runs once as it is, and once on a local copy of the parameter, which the compiler leaves alone.
 */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../checker/model/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { sized } from '../../../bulk.ts';
import { load, outcome, run, spec } from '../harness.ts';

const tla = String.raw;

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? sized(40, 600));

const definitions = tla`CONSTANT Nil
  Later(a, b) == IF a > b THEN a ELSE b
  Within(a, low) == a \in low..(low + 20)
  Both(P(_), a, b) == P(a) /\ P(b)
  CountOf(P(_)) == Cardinality({n \in 1..40 : P(n)})
  RECURSIVE Steps(_, _, _), Depth(_, _)
  Steps(from, to, done) == IF from >= to THEN done ELSE Steps(from + 7, to, done + 1)
  Depth(n, limit) == IF n = 0 THEN 0 ELSE (IF 10 * n <= limit THEN 1 ELSE 0) + Depth(n - 1, limit)`;

/** Expressions on `TIME`, on the local `round`, and on the integers that they bind themselves. */
class Expressions {
  private readonly random: Random;
  private names = 0;

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  private one(...choices: readonly (() => string)[]): string {
    return `(${(choices[this.random.below(choices.length)] as () => string)()})`;
  }

  private fresh(): string {
    return `v${(this.names += 1)}`;
  }

  number(depth: number, bound: readonly string[]): string {
    const leaves = ['TIME', 'TIME', '9 * round', String(this.random.below(40)), ...bound, ...bound];
    if (depth <= 0) return `(${leaves[this.random.below(leaves.length)]})`;
    const name = this.fresh();
    const other = this.fresh();
    const number = (...more: string[]): string =>
      this.number(depth - 1 - this.random.below(2), [...bound, ...more]);
    const test = (...more: string[]): string => this.test(depth - 1, [...bound, ...more]);
    return this.one(
      () => `${number()} ${['+', '-'][this.random.below(2)]} ${number()}`,
      () => tla`${number()} ${['*', tla`\div`, '%'][this.random.below(3)]} ${2 + this.random.below(9)}`,
      () => `IF ${test()} THEN ${number()} ELSE ${number()}`,
      () => `CASE ${test()} -> ${number()} [] OTHER -> ${number()}`,
      () => `Later(${number()}, ${number()})`,
      () => `Steps(${number()}, ${number()}, 0)`,
      () => `Depth(3, ${number()})`,
      () => tla`Cardinality({${name} \in 1..40 : ${test(name)}})`,
      () => tla`Cardinality({${name} \in DOMAIN table : ${test(`table[${name}]`)}})`,
      () => `CountOf(LAMBDA ${name} : ${test(name)})`,
      () => `LET ${name} == ${number()} IN ${number(name)}`,
      () => `LET ${name}(${other}) == ${number(other)} IN ${name}(${number()}) + ${name}(${number()})`,
      () => `[<<${number()}>> EXCEPT ![1] = Later(@, ${number()})][1]`,
      () => {
        const operator = this.fresh();
        const parameter = this.fresh();
        const call = (): string => `${operator}(LAMBDA ${other} : ${test(other)})`;
        const body = tla`Cardinality({${name} \in 1..40 : ${name} <= TIME /\ ${parameter}(${name})})`;
        return `LET ${operator}(${parameter}(_)) == ${body} IN ${call()} + 41 * ${call()}`;
      },
    );
  }

  test(depth: number, bound: readonly string[]): string {
    const name = this.fresh();
    const number = (...more: string[]): string => this.number(depth - 1, [...bound, ...more]);
    const test = (...more: string[]): string => this.test(depth - 1, [...bound, ...more]);
    const comparison = (): string => `${number()} ${['<', '>=', '=', '#'][this.random.below(4)]} ${number()}`;
    if (depth <= 0) return `(${comparison()})`;
    return this.one(
      comparison,
      () => tla`${test()} ${['/\\', '\\/', '=>'][this.random.below(3)]} ${test()}`,
      () => tla`(IF round = 1 THEN Nil ELSE ${number()}) \in ${number()}..${number()}`,
      () => tla`${number()} \notin ${number()}..${number()}`,
      () => `Within(${number()}, ${number()})`,
      () => `Both(LAMBDA ${name} : ${test(name)}, ${number()}, ${number()})`,
      () => tla`${[tla`\E`, tla`\A`][this.random.below(2)]} ${name} \in 1..40 : ${test(name)}`,
    );
  }
}

/** The values of an expression in three rounds, each of which changes the locals. */
async function valuesOf(
  expression: string,
  time: 'source' | 'copy',
  source: rt.Value | rt.Resource,
): Promise<string> {
  const text = spec(
    tla`archetype A(ref source, ref out) variables copy, value, round = 0, table = [n \in 1..40 |-> n]; {
      first: copy := source;
      again: while (round < 3) {
        value := ${expression.replaceAll('TIME', time)};
        out := Append(out, value);
        round := round + 1;
        table[round] := 50;
      }
    }`,
    { before: definitions },
  );
  const refs = { source, out: rt.toValue([]) };
  const { refs: after, error } = await run(load(text), 'A', {
    refs,
    constants: { Nil: rt.modelValue('Nil') },
  });
  expect(error).toBeUndefined();
  return rt.toTlaString(after['out'] as rt.Value);
}

function clockAt(milliseconds: number): rt.Resource {
  const clock = new ManualClock();
  clock.advance(milliseconds);
  return rt.newClock({ environment: { ...rt.nodeEnvironment(), clock } });
}

describe('a parameter that may be a clock changes no value', () => {
  it.each(Array.from({ length: count }, (_, offset) => firstSeed + offset))('of seed %i', async (seed) => {
    const expression = new Expressions(seed).number(1 + (seed % 3), []);
    const plain = await valuesOf(expression, 'copy', 23);
    expect(await valuesOf(expression, 'source', 23), expression).toBe(plain);
    expect(await valuesOf(expression, 'source', clockAt(23)), expression).toBe(plain);
  });

  it('of a test for an interval, if the parameter holds a model value', async () => {
    const tests = tla`<<TIME \in 1..3, TIME \notin 1..3, Within(TIME, 0)>>`;
    const nil = rt.modelValue('Nil');
    expect(await valuesOf(tests, 'source', nil)).toBe(await valuesOf(tests, 'copy', nil));
  });

  it.each([
    tla`<<"a" \notin 1..TIME, "a" \in 1..TIME, <<1>> \in (TIME + 1)..0, Nil \in 1..TIME>>`,
    tla`\A x \in {"a", "b"} : x \notin 1..TIME`,
  ])('of %s, whose intervals are empty', async (tests) => {
    const plain = await valuesOf(tests, 'copy', 0);
    expect(await valuesOf(tests, 'source', 0)).toBe(plain);
    expect(await valuesOf(tests, 'source', clockAt(0))).toBe(plain);
  });

  it.each([tla`\E i \in {0} : inbox[i] \in 1..limit`, tla`LET Next(i) == inbox[i] IN Next(0) \in 1..limit`])(
    'of a test for an interval, if its operand takes a message: %s',
    async (test) => {
      const inbox = rt.newInputChannel();
      for (const message of [2, 7, 8, 9]) inbox.push(message);
      const block = tla`archetype A(ref inbox[_], ref limit, ref out) {
      a: await ${test};
      b: out := inbox[0];
    }`;
      expect(await outcome(block, { refs: { inbox: rt.newHashMap([[0, inbox]]), limit: 100 } })).toBe(7);
    },
  );

  it('of a deep tail recursion', async () => {
    expect(await valuesOf('Steps(0, TIME, 0)', 'source', 700_000)).toBe('<<100000, 100000, 100000>>');
  });
});
