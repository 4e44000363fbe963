import type { Draw, RandomSpec } from '../rows/random-algorithms.ts';

type Type = 'int' | 'bool' | 'set' | 'seq' | 'fun' | 'rec' | 'recs';

/** One variable of each type. */
const variables: Readonly<Record<Type, string>> = {
  int: 'n',
  bool: 'b',
  set: 's',
  seq: 'q',
  fun: 'f',
  rec: 'r',
  recs: 'm',
};
const types = Object.keys(variables) as readonly Type[];

const literals: Readonly<Record<Type, readonly string[]>> = {
  int: ['1', '2', 'K', '(-1)', '0'],
  bool: ['TRUE', 'TRUE', 'FALSE'],
  set: ['{}', '{1}', '{0, 2}', 'D'],
  seq: ['<<>>', '<<1>>', '<<2, 0, 1>>'],
  fun: ['Zero', '(0 :> 2 @@ 1 :> 0 @@ 2 :> 1)'],
  rec: ['[k |-> "a", v |-> 0]', '[v |-> 1, k |-> nil]'],
  recs: ['{}', '[k : {"a", "b"}, v : {1}]'],
};

/**
 * `$int` is a subexpression of that type. `~int` declares a name, which `_` repeats. Subexpressions written as `$$int`
 * may use that name.
 */
const forms: Readonly<Record<Type, string>> = {
  int: String.raw`($int + $int) % 3; $int - $int; $int * $int; $int \div 2; -$int; $fun[$int % 3]; $rec.v; Len($seq)
    Cardinality($set); Cardinality({~rec \in $recs : $$bool}); Sum($set); Pick($bool, $int, Head($seq)); Weight[$int % 3]
    CHOOSE ~int \in D : $$bool \/ _ = 2; Len(SelectSeq($seq, LAMBDA ~int : $$bool)); Twice(LAMBDA ~int : $$int, $int)
    FoldSet(+, $int, $set); Fold(LAMBDA ~int : $$int, $seq); Total; 2 ^ ($int % 3); ($int * 900000000) % 3
    LET g_[~int \in Nat] == IF _ = 0 THEN $int ELSE g_[_ - 1] + $$int IN g_[2]
    LET g_[~int \in D] == $$int IN g_[$int % 3]; Plus[$int % 3, $int % 3]; Shifted($int)[$int % 3]
    Later($int % 3, $int); At(f, $int % 3); At(r, "v"); Len(At(<<q, $seq>>, 1 + ($int % 2))); Cardinality(DOMAIN f)`,
  bool: String.raw`$int < $int; $int = $int; $int \in $set; $set \subseteq $set; $fun = $fun; $seq # $seq; $rec \in $recs
    $bool /\ $bool; $bool \/ $bool; $bool => $bool; $bool <=> $bool; ~ $bool; $rec.k = "a"; $rec.k # nil
    \E ~int \in $set : $$bool; \A ~rec \in $recs : $$bool; \E ~set \in SUBSET $set : $$bool; $int \in DOMAIN $seq
    $fun \in [D -> $set]; $seq \in Seq($set); $recs \in SUBSET [k : STRING, v : Nat]; $int \in {~int \in Nat : $$bool}
    \A <<~int, j_>> \in $set \X $set : j_ = 0 \/ $$bool; $int \in Nat \ $set; $rec = nil
    $int \in Below($int) \cup $set; $set \subseteq Large \ $set; $fun \in [D -> Below($int) \cap D]; $seq \in Seq(Large)
    $set \in SUBSET Below($int); $int \in UNION {$$set : ~int \in $set}; LET _ == {i_ \in D : i_ # $int} IN $int \notin _
    $int \in {$int, $int}; {$int, $int} \subseteq $set; {$rec, $rec} \subseteq $recs; $seq \notin {$seq, $seq, nil}
    \E ~int \in $set : [k |-> $rec.k, v |-> _] \in $recs; \A ~rec \in $recs : [v |-> $int, k |-> _.k] \notin $recs
    \E ~int \in $set : <<$int, _>> \in {$seq, $seq, q, <<n, 1>>}; \A ~int \in D : <<_, $rec.k>> \notin {<<i_.v, i_.k>> : i_ \in $recs}`,
  set: String.raw`{$int, $int}; $set \cup $set; $set \cup {$int}; $set \ {$int}; $set \ $set; $set \cap $set; ($int % 3)..($int % 4)
    {~int \in $set : $$bool}; {$$int : ~rec \in $recs}; DOMAIN $seq; DOMAIN $fun; UNION {$$set : ~int \in $set}
    UNION {$set, $set}; Nat \cap $set`,
  seq: String.raw`<<$int, $int>>; Append($seq, $int); Tail(Append($seq, 0)); $seq \o $seq; SubSeq($seq \o <<1>>, 1, $int % 2) \o $seq
    SelectSeq($seq, LAMBDA ~int : $$bool); [~int \in 1..($int % 3) |-> $$int]; SortSeq($seq, <); [$seq EXCEPT ![1] = $int]`,
  fun: String.raw`[~int \in D |-> $$int]; [$fun EXCEPT ![$int % 3] = $int]; [f EXCEPT ![$int % 3] = 1 - @, ![$int % 3] = @ + $int]
    ($int % 3) :> $int @@ $fun; [f EXCEPT ![0] = Sum({@ + ~int : _ \in $set})]`,
  rec: String.raw`[k |-> "b", v |-> $int]; [$rec EXCEPT !.v = @ + $int]; [r EXCEPT !.k = nil]; CHOOSE ~rec \in $recs \cup {r} : TRUE`,
  recs: String.raw`$recs \cup {$rec}; $recs \ {$rec}; {~rec \in $recs : $$bool}; {$$rec : ~int \in $set}; [k : {"a"}, v : $set]`,
};

const anyType = String.raw`IF $bool THEN $T ELSE $T; CASE $bool -> $T [] OTHER -> $T; LET ~U == $U IN $$T; LET op_(~U) == $$T IN op_($U)`;

const definitions = String.raw`CONSTANTS K, nil
VARIABLES n, b, s, q, f, r, m
D == 0..K
Zero == [i \in D |-> 0]
Pick(c, x, y) == IF c THEN x ELSE y
At(g, k) == g[k]
Twice(F(_), x) == F(F(x))
RECURSIVE Sum(_), Fold(_, _), Later(_, _)
Sum(S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN x + Sum(S \ {x})
Fold(F(_), t) == IF t = <<>> THEN 0 ELSE F(Head(t)) + Fold(F, Tail(t))
Later(k, a) == IF k = 0 THEN 0 ELSE (IF k = n THEN a ELSE 1) + Later(k - 1, Sum({a, k}))
Weight[i \in D] == IF i = 0 THEN n ELSE f[i] + Weight[i - 1]
Plus[i, j \in D] == f[i] + j
Shifted(k) == [i \in D |-> (i + k + n) % 3]
Below(k) == {i \in D : i < k}
Large == {i \in D : i >= n}
Total == Sum(s) + Len(q)`;

/** The bound names and primed variables that an expression may read. */
type Names = readonly (readonly [string, Type])[];

/** A plain specification with random actions and formulas. A few of its expressions have the wrong type, and fail. */
export function randomActions(draw: Draw): RandomSpec {
  const one = <T>(items: readonly T[]): T => items[draw(items.length)] as T;
  let count = 0;
  const fresh = (): string => `x${(count += 1)}`;

  const expression = (wanted: Type, depth: number, names: Names): string => {
    const type = draw(250) === 0 ? one(types) : wanted;
    if (depth === 0 || draw(6) === 0) {
      const bound = names.filter((name) => name[1] === type);
      return bound.length > 0 && draw(3) > 0 ? one(bound)[0] : one([variables[type], one(literals[type])]);
    }
    const all =
      draw(5) > 0 ? forms[type] : anyType.replace(/(?<=[$~])T/g, type).replace(/(?<=[$~])U/g, one(types));
    const form = one(all.split(/; |\n +/));
    const name = fresh();
    const inner: Names = [...names, [name, /~(\w+)/.exec(form)?.[1] as Type]];
    const text = form
      .replace(/~\w+|_/g, name)
      .replace(/(\$+)([a-z]+)/g, (_, marks: string, of: Type) =>
        expression(of, depth - 1, marks === '$' ? names : inner),
      );
    return `(${text})`;
  };

  /** Determines the variables of `open`. */
  const action = (open: readonly Type[], depth: number, names: Names): string => {
    const guard = (within = names): string => expression('bool', 2, within);
    const [type, ...others] = open;
    if (type === undefined) return draw(3) === 0 ? guard() : 'TRUE';
    const next = `${variables[type]}'`;
    const name = fresh();
    const inner = (within = names, part = open): string => action(part, depth - 1, within);
    const value = (): string =>
      type === 'fun' && draw(8) > 0
        ? `[f EXCEPT ![${expression('int', 1, names)} % 3] = ${expression('int', 2, names)}]`
        : expression(type, 3, names);
    const then = (first: string): string =>
      `(${first}) /\\ ${action(others, depth, [...names, [next, type]])}`;
    const simple = [() => then(`${next} = ${value()}`), () => then(`UNCHANGED ${variables[type]}`)];
    const branching = [
      () => then(type === 'int' ? `${next} \\in ${expression('set', 2, names)}` : inner(names, [type])),
      () => then(`${inner(names, [type])} \\/ ${inner(names, [type])}`),
      () => then(`${inner(names, [type])} /\\ (${inner(names, [type])} \\/ TRUE)`),
      () => then(`[${inner(names, [type])}]_${variables[type]}`),
      () => `${guard()} /\\ ${inner()}`,
      () => `IF ${guard()} THEN ${inner()} ELSE ${inner()}`,
      () => `CASE ${guard()} -> ${inner()} [] ${guard()} -> ${inner()}`,
      () => `(${guard()} => ${inner(names, [type])}) /\\ ${inner()}`,
      () => `\\A ${name} \\in ${expression('set', 0, names)} : ${inner([...names, [name, 'int']])}`,
      () =>
        `\\E ${name} \\in ${expression('set', 1, names)} : ${guard()} /\\ ${inner([...names, [name, 'int']])}`,
      () =>
        `\\E ${name} \\in SUBSET D : ${name} \\subseteq ${expression('set', 1, names)} /\\ ${inner([...names, [name, 'set']])}`,
      () =>
        then(
          `\\A ${name}, y${name} \\in D : ${name} = y${name} + 2 => ${inner([...names, [name, 'int']], [type])}`,
        ),
      () => {
        const within: Names = [...names, [name, 'int']];
        const level = one([guard(within), inner(within, [type])]);
        const body = `IF ${name} = 0 THEN ${inner(within)} ELSE ${level} /\\ R${name}(${name} - 1)`;
        return `LET RECURSIVE R${name}(_) R${name}(${name}) == ${body} IN R${name}(${expression('int', 1, names)} % 3)`;
      },
      () => `LET ${name} == ${expression('int', 2, names)} IN ${inner([...names, [name, 'int']])}`,
    ];
    return `(${one(depth > 0 && draw(3) > 0 ? branching : simple)()})`;
  };

  const actions = [0, 1, 2, 3].map((index) => {
    const changed = [...new Set([one(types), one(types), one(types)])];
    const kept = types.filter((type) => !changed.includes(type)).map((type) => variables[type]);
    const parts = [action(changed, 2, [['p', 'int']]), `UNCHANGED <<${kept.join(', ')}>>`];
    return `A${index}(p) == ${(draw(2) === 0 ? parts : parts.reverse()).join(' /\\ ')}`;
  });
  const initial = types.map((type) => `${variables[type]} \\in {${literals[type].slice(-2).join(', ')}}`);
  const spec = String.raw`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, FiniteSetsExt, TLC
${definitions}
Init == ${initial.join(' /\\ ')} /\ (${expression('bool', 1, [])} \/ n = 0)
${actions.join('\n')}
Next == \E p \in {0, 1} : A0(p) \/ A1(p) \/ A2(p) \/ A3(n)
Inv0 == TRUE /\ ${expression('bool', 4, [])}
Inv1 == TRUE /\ ${expression('bool', 3, [])}
Inv2 == ENABLED <<A0(1)>>_<<n, f, s>>
Act0 == A1(0)
Act1 == ${expression('int', 3, [])}' = n \/ UNCHANGED ${expression('set', 2, [])}
Act2 == \E i \in D : ${expression('bool', 3, [['i', 'int'], ...types.map((type) => [`${variables[type]}'`, type] as const)])}
====`;
  return {
    spec,
    config:
      'INIT Init NEXT Next CONSTANTS K = 2 nil = nil INVARIANTS Inv0 Inv1 Inv2 ACTION_CONSTRAINTS Act0 Act1 Act2',
  };
}
