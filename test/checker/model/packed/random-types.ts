import type { Draw, RandomSpec } from '../rows/random-algorithms.ts';

/** A type, and a value that is likely to be in it. */
type Typed = readonly [set: string, value: string];

const rows = (text: string): readonly Typed[] =>
  text.split(/; |\n +/).map((row) => row.split(' ~ ') as unknown as Typed);

const leaves =
  rows(String.raw`Nat ~ n; Int ~ n - 1; 0..n ~ 1; 0..2 ~ n; s ~ 1; {1, nil} ~ nil; STRING ~ "a"; {"a"} ~ "a"
  {"b", nil} ~ "b"; BOOLEAN ~ n = 0; {} ~ n; 0..300 ~ n; Edges ~ <<n, 1>>; Notes ~ [k |-> "a", v |-> n]; n ~ n
  {<<n, "a">>, <<3, 1>>} ~ <<n, 1>>; {<<1, <<n>>>>, <<2, <<>>>>} ~ <<1, <<1>>>>; Notes ~ [k |-> "b", v |-> n]`);

/** A and B are types, with the values a and b. `_` is a new name. */
const constructors =
  rows(String.raw`SUBSET A ~ {a}; SUBSET A ~ {}; Seq(A) ~ <<a, a>>; A \X B ~ <<a, b>>; A \cup B ~ b; A \cup B ~ a
  A \cap B ~ a; A \ B ~ a; [k : A, j : B] ~ [k |-> a, j |-> b]; [k : A] ~ [k |-> a]; [1..2 -> A] ~ <<a, a>>
  [s -> A] ~ [_ \in s |-> a]; [{nil} -> A] ~ nil :> a; UNION {A} ~ a; UNION {A, B} ~ b; A \cup {nil} ~ nil
  UNION {[1.._ -> A] : _ \in 0..2} ~ <<a>>; UNION {[_ -> A] : _ \in SUBSET s} ~ [_ \in s |-> a]
  UNION {[_.._y -> A] : _, _y \in 1..2} ~ <<a>>; {_ \in A : _ # nil} ~ a; {_ \in A : n < 2} ~ a; IF n = 1 THEN A ELSE B ~ a
  LET _ == A IN _ ~ a; Maybe(A) ~ a; Pair(A) ~ <<a, a>>; {<<_>> : _ \in s} ~ <<1>>
  [k : {"a"}, j : A] \cup [k : {"b"}, j : B] ~ [k |-> "b", j |-> b]`);

/** A spec whose invariants test values for nested types. Some values are of another type, and some types fail. */
export function randomTypes(draw: Draw): RandomSpec {
  const one = <T>(items: readonly T[]): T => items[draw(items.length)] as T;
  let count = 0;
  const typed = (depth: number): Typed => {
    if (depth === 0 || draw(5) === 0) {
      const leaf = one(leaves);
      return draw(15) === 0 ? [leaf[0], one(leaves)[1]] : leaf;
    }
    const [A, a] = typed(depth - 1);
    const [B, b] = typed(depth - 1);
    const parts: Record<string, string> = { A, B, a, b };
    const name = `x${(count += 1)}`;
    const fill = (text: string): string =>
      text.replaceAll('_', name).replace(/(?<!")\b[ABab]\b/g, (part) => `(${parts[part]})`);
    const [set, value] = one(constructors);
    return [fill(set), fill(value)];
  };
  const formulas = Array.from({ length: 12 }, (_, index) => {
    const [type, value] = typed(1 + draw(3));
    const set = draw(2) === 0 ? type : type.replace(/\bn\b/g, '1').replace(/\bs\b/g, '{0, 1}');
    const used = draw(2) === 0 ? `(${set})` : `T${index}`;
    const test = one([`(${value}) \\in ${used}`, `{${value}} \\subseteq ${used}`]);
    return `T${index} == ${set}\nInv${index} == n >= 0 /\\ ${test}`;
  });
  const spec = String.raw`---- MODULE Spec ----
EXTENDS Integers, Sequences, TLC
CONSTANT nil
VARIABLES n, s
Init == n \in 0..2 /\ s \in SUBSET (0..2)
Next == UNCHANGED <<n, s>>
Edges == {<<i, j>> \in s \X s : i # j}
Notes == {[k |-> "a", v |-> i] : i \in s} \cup {[k |-> "b", v |-> "text"], [k |-> "c"]}
Maybe(S) == S \cup {nil}
Pair(S) == S \X S
${formulas.join('\n')}
====`;
  const names = formulas.map((_, index) => `Inv${index}`);
  return { spec, config: `INIT Init NEXT Next CONSTANT nil = nil INVARIANTS ${names.join(' ')}` };
}
