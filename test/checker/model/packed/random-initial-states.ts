import type { Draw, RandomSpec } from '../rows/random-algorithms.ts';

/** Sets to choose from, and tests on an element `@`. `%` is an integer, which may depend on other variables. */
interface Family {
  readonly sets: readonly string[];
  readonly tests: readonly string[];
  /** An integer that depends on the element. */
  readonly measure: string;
}

/** An item with `!` often fails or leaves no state, so it is drawn less often. */
const split = (text: string): readonly string[] =>
  text
    .split(/; |\n +/)
    .flatMap((item) => (item.startsWith('!') ? [item.slice(1)] : new Array<string>(5).fill(item)));
const family = (sets: string, tests: string, measure: string): Family => ({
  sets: split(sets),
  tests: split(tests),
  measure,
});

const families: readonly Family[] = [
  family(
    String.raw`0..2; 0..%; {2, 0}; !{}; {%, 1}; 1..%`,
    String.raw`@ > %; @ # %; !@ = %; @ \in {0, %}; !@ = 0 \/ 2 \div @ > 1; !2 \div @ > 0; !\E i \in 0..1 : @ = 1 \div (1 - i)`,
    '@',
  ),
  family(
    String.raw`[1..2 -> 0..2]; [1..2 -> 0..%]; (0..1) \X {2, %}; UNION {[1..n -> 0..1] : n \in 1..3}; ![{1} -> {}]; Pairs
    [1..2 -> 0..1] \cup [1..1 -> 0..2]; Below(%)`,
    String.raw`@[1] <= %; !@[1] # @[2]; \A i, j \in DOMAIN @ : i < j => @[i] <= @[j]; Len(@) > 1; Rises(@)`,
    '@[1]',
  ),
  family(
    String.raw`SUBSET (0..2); SUBSET (0..%); SUBSET {}; {{0}, {%, 1}}; SUBSET (0..3) \ {{}}; Small; !Loud`,
    String.raw`% \in @; Cardinality(@) < 2; @ \subseteq {0, %}; \A i \in @ : i + 1 \notin @; !(CHOOSE i \in @ : TRUE) < 2`,
    'Cardinality(@)',
  ),
  family(
    String.raw`[b : 0..2, a : BOOLEAN]; [b : 0..%, a : {TRUE}, c : SUBSET {nil}]; [{"a", "b"} -> 0..1]; [b : {1}, c : [{nil} -> 0..1]]`,
    String.raw`@.b # %; !@.a; "a" \in DOMAIN @; !@.b = 1 \/ @.a`,
    '@.b',
  ),
];

const definitions = String.raw`Rises(f) == f[1] < f[Len(f)]
Pairs == {f \in [1..2 -> 0..2] : Rises(f)}
Below(k) == {f \in Pairs : f[1] < k}
Small == {s \in SUBSET (0..3) : Cardinality(s) < 3}
Loud == {s \in SUBSET (0..1) : TLCGet("level") < 5}`;

/** A spec whose initial predicate chooses from structured sets and filters them in any order. Some conjuncts fail. */
export function randomInitialStates(draw: Draw): RandomSpec {
  const one = <T>(items: readonly T[]): T => items[draw(items.length)] as T;
  const known: { readonly name: string; readonly family: Family }[] = [];
  let count = 0;
  const integer = (): string => {
    if (known.length === 0 || draw(2) === 0) return String(draw(3));
    const { name, family: own } = one(known);
    return own.measure.replaceAll('@', name);
  };
  const filled = (text: string, name = ''): string =>
    `(${text.replaceAll('@', name).replace(/%/g, integer)})`;
  const setOf = (own: Family): string => {
    if (draw(3) > 0) return filled(one(own.sets));
    const name = `e${(count += 1)}`;
    return `{${name} \\in ${setOf(own)} : ${filled(one(own.tests), name)}}`;
  };
  const test = (): string => {
    const { name, family: own } = one(known);
    return draw(8) === 0 ? `${name} \\in ${setOf(own)}` : filled(one(own.tests), name);
  };
  const choice = (name: string, own: Family): string => {
    const bound = `e${(count += 1)}`;
    const forms = [
      (): string =>
        `(\\E ${bound} \\in ${setOf(own)} : ${filled(one(own.tests), bound)} /\\ ${name} = ${bound})`,
      (): string => `(${name} \\in ${setOf(own)} \\/ ${name} \\in ${setOf(own)})`,
      (): string =>
        own === families[2]
          ? `${name} \\subseteq 0..${integer()}`
          : `${name} = (CHOOSE ${bound} \\in ${setOf(own)} : TRUE)`,
    ];
    return forms[draw(10)]?.() ?? `${name} \\in ${setOf(own)}`;
  };
  const conjuncts = ['x', 'y', 'z'].flatMap((name) => {
    const own = one(families);
    const chosen = choice(name, own);
    known.push({ name, family: own });
    return [chosen, ...Array.from({ length: draw(name === 'z' ? 4 : 2) }, test)];
  });
  const spec = String.raw`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANT nil
VARIABLES x, y, z, clock
${definitions}
Init == ${conjuncts.toSpliced(draw(conjuncts.length + 1), 0, String.raw`clock \in [1..2 -> {0}]`).join(' /\\ ')}
Next == clock[1] < 20 /\ clock' = [clock EXCEPT ![1] = @ + 1] /\ UNCHANGED <<x, y, z>>
====`;
  return { spec, config: 'INIT Init NEXT Next CONSTANT nil = nil' };
}
