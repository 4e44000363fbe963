/** Small specs that aim at the weak points of packed code. Add a row here for each bug that is found in it. */
import type { SpecTexts } from '../specs.ts';
import { pluscal } from '../specs.ts';

const tla = String.raw;

/** A spec whose x and y take all values in 0..2. The action may use `Move` to change them. */
export function withAction(action: string, definitions = '', config = ''): SpecTexts {
  return {
    spec: tla`---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, TLC, FiniteSetsExt, Functions
CONSTANTS m, A_1, B_1
VARIABLES x, y, z
Move == x' = (x + 1) % 3 /\ y' = y
${definitions}
Init == x \in 0..2 /\ y \in 0..2 /\ z = 0
Next == ${action}
====`,
    config: `INIT Init NEXT Next CONSTANTS m = m A_1 = A_1 B_1 = B_1 ${config}`,
    modules: {
      Inner: tla`---- MODULE Inner ----
EXTENDS Integers
VARIABLE v
Up == v < 2 /\ v' = v + 1
Able == ENABLED <<Up>>_v
Near == {v + i : i \in 1..3}
f[i \in 1..2] == v + i
====`,
    },
  };
}

/** A spec that stores the value of an expression in z. */
export const withValue = (expression: string, definitions = ''): SpecTexts =>
  withAction(tla`Move /\ z' = (${expression})`, definitions);

/** A spec with one step for each expression, so that a bailout in one does not hide the others. */
const withValues = (expressions: string, definitions = ''): SpecTexts =>
  withAction(
    expressions
      .split(';')
      .map((each) => tla`(Move /\ z' = (${each.trim()}))`)
      .join(tla` \/ `),
    definitions,
  );

const withAlgorithm = (algorithm: string, invariant = 'TRUE'): SpecTexts => ({
  spec: pluscal(algorithm, `Inv == ${invariant}`),
  config: 'SPECIFICATION Spec INVARIANT Inv',
});

/** Calls with assignments before them, recursion, both kinds of tail call, and initial values that read the arguments. */
const withProcedures = (main: string): SpecTexts => ({
  spec: pluscal(tla`variables total \in 0..1, f = [i \in 1..2 |-> 0];
procedure Count(n = 7, m) variables twice = 2 * n + total, next = twice + 1, unset; begin
  c1: if n > 0 then total := total + 1; twice := 0; call Count(n - 1, next); end if;
  c2: either f[1] := next; return or await n = 1; call Count(0, n); return or call Other(twice); return end either;
end procedure;
procedure Other(k) variables seen = {k, f[2]}; begin
  o1: f[2] := k % 3; k := 0; return;
end procedure;
${main}`),
  config: 'SPECIFICATION Spec CONSTANT defaultInitValue = defaultInitValue',
});

export const procedureSpecs: Readonly<Record<string, SpecTexts>> = {
  'procedures without processes': withProcedures('begin m1: call Count(2, 0); m2: call Other(total);'),
  'procedures of processes': withProcedures(tla`process P \in 1..2 variables own \in {self, 1}; begin
  p1: own := own - 1; call Count(own, self);
end process;`),
};

export const cornerSpecs: Readonly<Record<string, SpecTexts>> = {
  ...procedureSpecs,
  'equal prefixes':
    withValues(tla`SubSeq(<<1, x>>, 1, y) = SubSeq(<<1, 1, 2>>, 1, y); SubSeq(<<1, 1>>, 1, x) # SubSeq(<<1, 1>>, 1, y);
    SubSeq(<<x>>, 1, y - 2) = SubSeq(<<1>>, 1, x - 2); SubSeq(<<1>>, 1, x) = SubSeq(<<1>>, 1, x);
    SubSeq("ab", 1, x) = SubSeq("ac", 1, x); SubSeq(<<1, "a">>, 1, x) = SubSeq(<<1, 2>>, 1, x)`),
  'primed arguments and LET definitions': withValues(
    tla`LET a == x + 1 IN <<a, a'>>; P(x); P(x + y); LET a == x IN UNCHANGED a; LET g[i \in 1..2] == x + i IN <<g[1], g[1]', g'[2]>>;
      LET G(i) == {x + j : j \in 1..i} IN <<G(2), G(2)'>>; Q(LAMBDA i : x + i); [<<x>> EXCEPT ![1] = @']`,
    `P(a) == <<a, a'>>\nQ(G(_)) == <<G(1), G(1)'>>`,
  ),
  'primes in recursive operators': withValues(
    `R(x, 2); S(2)'; S(2) + S(2)'`,
    `RECURSIVE R(_, _), S(_)\nR(a, n) == IF n = 0 THEN a + x' ELSE R(a, n - 1)\nS(n) == IF n = 0 THEN x ELSE S(n - 1)`,
  ),
  'primed parameters of recursive operators': withValues(
    `R(x, 2); R(x + 1, 0)`,
    `RECURSIVE R(_, _)\nR(a, n) == IF n = 0 THEN a' ELSE R(a, n - 1)`,
  ),
  'postponed arguments of recursive operators': withValues(
    tla`Keep(x, Q(y)); Keep(x, Q(y))'; Swap(x, Q(x), Q(y)); Swap(y, Q(x), 7); Renew(x, Q(y)); Keep(x, Keep(y, Q(x))); Twice(x, y);
      {Keep(x, Q(i)) : i \in 0..2}; Keep(x, CHOOSE i \in 0..1 : i > y); LET q == Q(y) IN <<Keep(x, q), q, Keep(y, q)>>; After(x, Q(y))`,
    tla`RECURSIVE Keep(_, _), Swap(_, _, _), Renew(_, _), Twice(_, _), After(_, _)
Q(k) == Cardinality({i \in 0..4 : i > k})
Keep(n, a) == IF n = 0 THEN 0 ELSE Keep(n - 1, a) + a + Keep(n - 1, a)
Swap(n, a, b) == IF n = 0 THEN a ELSE Swap(n - 1, b, a)
Renew(n, a) == IF n = 0 THEN 0 ELSE a + Renew(n - 1, Q(n))
Twice(n, a) == IF n = 0 THEN 1 ELSE a + Twice(n - 1, Twice(n - 1, a))
After(n, a) == IF n = 0 THEN 0 ELSE After(n - 1, a) + a'`,
  ),
  'primed parameters of operator arguments': withValues(
    `H(P); H(LAMBDA a : a'); LET L(a) == a' IN L(x)`,
    `P(a) == a'\nH(G(_)) == G(x)`,
  ),
  'ENABLED within a step': withValues(
    tla`LET a == x' IN ENABLED (x' = 1 /\ a = 1); E(x' = 1 /\ x > 0); (ENABLED (x > 0 /\ Move))'; ENABLED (x' = 1 /\ ENABLED (x' = 2));
      ENABLED <<x' = y>>_x; ENABLED (x' \in Nat); ENABLED (x' > 1); {i \in 0..3 : ENABLED (x' = i /\ x' > y)}; ENABLED (x' = {1, "a"}); ENABLED (x' = Nat)`,
    'E(A) == ENABLED A',
  ),
  'a step of the algorithm that is named twice': {
    spec: pluscal(
      tla`variables n = 0; process P \in 1..2 begin up: with i \in 1..2 do n := (n + 1) % 9 end with; goto up; end process;`,
      tla`Mine == Init /\ [][(Next /\ [Next]_vars) \/ P(1)]_vars`,
    ),
    config: 'SPECIFICATION Mine',
  },
  instances: withValues(
    tla`ENABLED I!Up; I!Near; I!Near'; J(y)!Near; ENABLED J(y)!Up; J(x)!f[2]; LET a == I!Up IN ENABLED a; ENABLED (x' = 0 /\ y' = 0 /\ I!f[1]' = 1);
      I!Able; ENABLED (I!Up /\ I!Up); ENABLED (I!Up /\ I!Near' = {2, 3, 4}); ENABLED (J(x)!Up /\ J(y)!Near' = {2, 3, 4}); ENABLED (I!Near' = {});
      ENABLED (J(x)!Up /\ J(1)!Up); ENABLED (Move /\ z' = 0 /\ (I!Up \/ x = 2)); ENABLED (I!Up /\ ~I!Able); ENABLED [I!Up /\ FALSE]_(I!Near)`,
    'I == INSTANCE Inner WITH v <- x + y\nJ(a) == INSTANCE Inner WITH v <- a',
  ),
  'recursion with captured names': withValues(
    tla`{LET g[n \in 0..4] == IF n = 0 THEN i + x ELSE g[n - 1] + y IN g[3] : i \in 1..3}; Fold(LAMBDA a : a + x, 3); Even(x + y); Outer(2);
      LET g[a, b \in 0..2] == IF a = 0 THEN b ELSE g[a - 1, y] IN g; LET g[n \in 0..1] == IF n = 0 THEN y ELSE g[n - 1] IN g[x]; Wrap(LAMBDA a : a + y, x)`,
    tla`RECURSIVE Even(_), Odd(_), Outer(_)
Fold(G(_), k) == LET g[n \in 0..k] == IF n = 0 THEN 0 ELSE G(g[n - 1]) IN g[k]
Wrap(G(_), k) == Fold(LAMBDA a : Fold(G, a + 1), k)
Even(n) == n = 0 \/ Odd(n - 1)
Odd(n) == n # 0 /\ Even(n - 1)
Outer(n) == LET RECURSIVE In(_)
                In(k) == IF k = 0 THEN (IF n = 0 THEN x ELSE Outer(n - 1)) ELSE n + In(k - 1) IN In(y)`,
  ),
  'the order of lazy sets': withValues(
    tla`[s \in SUBSET (0..x) |-> s]; {s \in SUBSET (0..x) : TRUE}; CHOOSE s \in SUBSET (0..2) : x \in s \/ Cardinality(s) = 2; [r \in [b : 0..x, a : 0..y] |-> r.a];
      [g \in [{"b", "a"} -> 0..x] |-> g.a]; [s \in (SUBSET {1, x}) \cup (SUBSET {y}) |-> s]; [s \in UNION {SUBSET {i, 5} : i \in 0..x} |-> s]; [p \in {m, 2, x} |-> p]`,
  ),
  'infinite sets': withValues(
    tla`x \in Nat \ {0}; <<x>> \in Seq(Nat \ {1}); {x} \cap Nat; Nat = Nat; Nat = Int; <<Nat, x>>[2]; x \in UNION {Nat, {y}}; [i \in Nat |-> i + x][y]; Nat; {} \subseteq x;
      m \in Nat; m \in 1..x; "a" \in 1..x; m \in SUBSET {x}; <<>> \in [{} -> Nat]; <<"a", x>> \in [1..2 -> {"b"}]; <<x, "a">> \in Seq({1}); LET s == Seq({x}) IN s = s`,
  ),
  'values that cannot be compared': withValues(
    tla`A_1 = B_1; A_1 = x; A_1 \in {x}; A_1 \in {B_1}; {A_1, B_1, x}; x \in {m, "a"}; <<x, 1>> = <<y, "a">>; {x} \ {"a"}; {x} \cap {"a"}; {} = <<>>; [a |-> x] = <<1>>;
      [a |-> x, b |-> 1] = [a |-> "s", c |-> 1]; <<x, "a">> \in {<<0, 1>>, <<1, "a">>, <<2, 1>>}; {<<0, 1>>, <<x, "a">>, <<y, 1>>}; (1 :> 1) @@ ("a" :> x); x \in {}; {m, x} = {m, "a"}`,
  ),
  'strings as sequences': withValues(
    tla`"" \o ""; "" \o "a"; "" \o <<x>>; <<>> \o "a"; SubSeq("abc", 1, x) \o "d"; <<x>> \o ""; Len("ab"); SubSeq(<<1>>, x, y); Tail("ab"); ToString(x) \o ToString(1..y)`,
  ),
  'large and negative integers': withValues(
    tla`1073741822 + x; -1073741822 - x; 2147483646 + x; 65536 * 16384 * x; (x - 2) \div 2; (x - 5) % 3; x \div (y - 1); (-2) ^ (29 + x); x ^ y; x - (-1);
      {i \in {1073741824, x, -1073741824} : i >= y}; {i \in {1073741824, 1073741825} : i <= 1073741824 /\ x < i}; x < 1..5000;
      2147483647 - x > y; 2147483647 % (x + 1); x \div 2147483647; 9007199254740991 + x; x * "a"; y \in -2147483647..x; \E i \in 2147483646..2147483647 : i > x;
      {1073741824, x, -1073741824}; 1073741824 \in 0..x; Cardinality(SUBSET (1..29 + x)); Cardinality(-1073741823..1073741822 + x); [i \in {-1073741824, 1, 3} |-> x]`,
  ),
  'collections around 256 items': withValues(
    tla`Append([i \in 1..255 + x |-> i], 0) = [i \in 1..257 |-> i % 257]; Tail([i \in 1..256 + x |-> 0]) = [i \in 1..256 |-> 0]; ((1..256 + x) \ {1}) = 2..257;
      [i \in {j : j \in 1..256 + x} |-> 0] = [i \in 1..257 |-> 0]; Len([i \in 1..256 |-> 0] @@ (256 + x :> 1)); Cardinality({1..256 + x, {j : j \in 1..257}})`,
  ),
  'errors in values that are not needed': withValues(
    tla`LET a == 1 \div x IN IF x = 0 THEN 0 ELSE a; K(1, 1 \div x); [i \in 0..2 |-> 1 \div i][x]; 1 \in {i \in 0..x : 1 \div i = 1}; <<1, 1 \div x>>[1]; DOMAIN [i \in 0..x |-> 1 \div i];
      [<<1>> EXCEPT ![x] = 1 \div y]; \E i \in {}, j \in x : TRUE; 1 \notin {i \in {0, x} : 1 \div i = 1}; K(1, <<>>[x]); LET g[i \in 0..2] == 1 \div i IN g[x];
      LET g == [i \in 0..2 |-> y \div i] IN g[x]; F[x]; G[x]; x \in S; LET s == {i \in 0..2 : y \div i = 1} IN x \in s; [i, j \in 0..1 |-> i \div j][x, y]; F["a"]`,
    tla`K(a, b) == a
F[i \in 0..1] == y \div i
G == [i \in 0..1 |-> y \div i]
S == {i \in 0..2 : y \div i = 1}`,
  ),
  'unused arguments of operator parameters': withValues(
    tla`H(LAMBDA a : 1); H(K); LET L(a) == 1 IN H(L); B(=>)`,
    tla`K(a) == 1
H(G(_)) == G(1 \div x)
B(G(_, _)) == G(FALSE, 1 \div x = 1)`,
  ),
  'operators of the runtime': withValues(
    tla`Assert(x > 0, "no"); Assert(TRUE, 1 \div x); SortSeq(<<x, y, 1>>, <); SortSeq(<<1, 2>>, LAMBDA a, b : a \div x < b); TLCEval(1..x); Permutations(0..x); SelectSeq(<<>>, LAMBDA a : 1); SelectSeq("a", LAMBDA a : TRUE)`,
  ),
  'searches that list a set in several rounds': withValues(
    tla`CHOOSE s \in SUBSET (x..7) : Cardinality(s) = 4 + y; \E s, t \in SUBSET (x..5) : Cardinality(s \cap t) = 4 + y; Cardinality({s \in SUBSET (x..5) : y \in s});
      LET S == SUBSET (x..6) IN <<\E s \in S : y \in s, {Cardinality(s) : s \in S}>>; \A g \in [1..x -> {}] : FALSE`,
  ),
  'uses of one operator that share its cache, or must not': withValues(
    tla`<<T(x, y, x), T(x, y, y), T(y, x, x), T(x, x, x), T(x, 1, y), T(x, 2, y), T(x, y, x)'>>;
      LET a == x \div 2  b == x * 2 IN <<U(a, b, a), U(a, b, b), U(b, a, a)>>; <<U(0, x + 1, 0), U(0, x + 2, 0), U(0, x + 1, 0)'>>;
      <<V(LAMBDA i : i + x), V(LAMBDA i : i - x), V(LAMBDA i : i + x)'>>; <<W(0..x), W(x..2), W({x}), W(K), W(L)>>;
      <<Cardinality(F(x)), F(x), Cardinality({i \in 0..3 : i > x})>>`,
    tla`T(a, b, c) == {<<a, b, c, i>> : i \in 0..2}
U(a, b, c) == {IF i = 0 THEN <<a, b>> ELSE <<c, i>> : i \in 0..2 \ {5}}
V(G(_)) == {<<G(i)>> : i \in 0..2}
W(S) == {<<i, y>> : i \in S}
F(a) == {i \in 0..3 : i > a}
K == {i \in 0..3 : i > 1}
L == {i \in 0..3 : i > 2}`,
  ),
  'literal sets': withValues(
    tla`x \in {0, 2}; x \in {"a", m}; x \in {m}; m \in {1, m}; x \in {1, "a"}; {1, "a"}; {TRUE, m}; x - 1 \in Nat; x - 1 \in Int; "a" \in Nat; m \in Int;
      2 ^ (29 + x) \in Nat; (x = 1) \in BOOLEAN; x \in BOOLEAN; \E i \in {} : TRUE; \E i \in Two : i > x; \E i \in 1 : TRUE; {i + x : i \in Two}`,
    'Two == {2, 1, 2}',
  ),
  folds: withValues(
    tla`FoldSet(LAMBDA i, s : Append(s, i + x), <<>>, {2, y}); FoldSet(-, x, 0..y); FoldSet(LAMBDA i, s : s \cup (0..i), {}, x..2); FoldSet(+, 0, x);
      FoldFunctionOnSet(-, 0, <<x, y, 5>>, 1..(x + 2)); FoldFunctionOnSet(+, 0, 1, 1..x); FoldSet(LAMBDA i, n : FoldSet(+, n, {i, x}), y, {1, 2})`,
  ),
  ...Object.fromEntries(
    [
      tla`g \in [1..2 -> 0..1]`,
      tla`g \in [{1, 2} -> Nat \ {2}] \/ g \in [1..3 -> Nat]`,
      tla`g \in [1..2 -> {"a"}]`,
      tla`r \in [a : 0..1, b : {0}] \/ r \in [a : Nat] \/ r \in [a : Nat, c : Nat]`,
      tla`r \in [{"a", "b"} -> 0..g[1]]`,
    ].map((type) => [
      `the type ${type}`,
      withAlgorithm(
        tla`variables g = <<0, 0>>, r = [a |-> 0, b |-> 0];
process P \in 1..2 begin p: while g[self] < 2 do g[self] := g[self] + 1; r.a := g[1] end while; end process;`,
        type,
      ),
    ]),
  ),
  'long expressions, which become functions': withValues(
    tla`Long(x, y); Long(y, x) + Long(x, y)'; LET a == 6 \div x IN Long(y, a); LET a == 6 \div x IN <<Long(a, y), a, Long(1, a)>>;
      {Long(i, x) : i \in 0..y}; Down(x); Cardinality({i \in 0..2 : Long(i, x) > y})`,
    tla`Long(a, b) == Cardinality({<<i, j>> \in (0..2) \X (0..2) : \E k \in 0..a : i + j + k > 4 /\ \A l \in 1..2 : l + b # i * j})
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN y ELSE Cardinality({i \in 0..2 : \E k \in 0..n : \A l \in 1..2 : i + k + l > Down(n - 1) + x})`,
  ),
  'functions that steps share': withValues(
    tla`Long(x, 1); Long(y, 1); Long(x, x); Long(x, y); Long(y, 1)'; Long(x + 0, C); Long(y + 0, C);
      LET a == 6 \div x IN <<Lazy(y, a), Lazy(x, a), IF x > 0 THEN a ELSE 0>>; LET a == 6 \div x b == 6 \div y IN <<Lazy(y, a), Lazy(y, b)>>;
      LET a == x + 7 IN <<a, Lazy(y, a)>>; LET a == x + 7 IN {Lazy(i, a) + (IF i = y THEN a ELSE 0) : i \in 0..2}`,
    tla`C == Cardinality({1, 2})
Long(a, b) == Cardinality({<<i, j>> \in (0..2) \X (0..2) : \E k \in 0..a : i + j + k > 4 /\ \A l \in 1..2 : l + b # i * j})
Lazy(a, b) == Cardinality({<<i, j>> \in (0..2) \X (0..2) : \E k \in 1..a : i + j + k > 2 /\ \A l \in 1..2 : l + b > i * j + 3})`,
  ),
  'a shared function whose argument compares a constant': withValues(
    tla`Flagged(x < Cardinality({i \in 0..3 : i > 2})); Flagged(x < Cardinality({i \in 0..3 : i > 1}))`,
    tla`Flagged(a) == IF a \in BOOLEAN THEN {<<i, j>> \in (0..2) \X (0..2) : \E k \in 0..2 : i + j + k > 4 /\ \A l \in 1..2 : a \/ l # i + x} ELSE {}`,
  ),
  'long branches of an action, which become functions': withAction(
    tla`LET a == 6 \div x IN \E i \in {x, y} : (i > 0 /\ Move /\ z' = Long(i, IF i > 1 THEN a ELSE 1))
  \/ (i > 1 /\ z' \in {Long(a, i), a} /\ Move /\ Long(x', y') # 0) \/ (ENABLED (Move /\ x' > 0 /\ z' = Long(x', i)) /\ Move /\ z' = 0)`,
    `Long(a, b) == ${Array.from({ length: 50 }, (_, index) => `(a * ${index + 2} + b)`).join(' + ')}`,
  ),
  'actions under \\A': withAction(
    [
      tla`\A i \in 0..x : z' \in {i, 1, 2}`,
      tla`\A i \in {x, y}, j \in 1..2 : z' = i \/ z' = j`,
      tla`\A i \in {x, y} : IF i = 1 THEN UNCHANGED z ELSE TRUE`,
      tla`z' = y /\ \A <<i, j>> \in {<<x, 1>>, <<y, 2>>} : i < j \/ z' = i`,
      tla`z' = 0 /\ ENABLED (\A i \in 0..x : z' \in {i, y} /\ z' # 2)`,
    ]
      .map((each) => tla`((${each}) /\ Move) \/ (Move /\ (${each}))`)
      .join(tla` \/ `),
  ),
  'caches that are keyed by parts, or by two states': withValues(
    tla`LET f == <<x, y>> IN {i + f[1] : i \in 0..1}; LET f == IF x = 0 THEN m ELSE [a |-> y] IN {IF x = 0 THEN i ELSE f.a : i \in 0..1};
      LET f == <<<<x, y>>, <<y, x>>>> IN {{At(f, k)[1] + i : i \in 0..1} : k \in 1..2}; LET f == <<x, y>> IN {<<f[1], Len(f), f>> : i \in 0..1};
      LET f == <<x, 1>> IN {IF y = 0 THEN 0 ELSE f[y] : i \in 0..1}; {x' + i : i \in {y}}; {UNCHANGED <<x, i>> : i \in {y}};
      {LET G(j) == x + j IN G(i)' : i \in {y}}; {Both(LAMBDA j : x + j + i) : i \in {y}}; {Twice(<<x, y>>, i) : i \in 1..2};
      LET f == [i \in 1..300 |-> x + i] IN {IF y = 0 THEN i ELSE f[y] : i \in 0..1}`,
    tla`At(f, k) == f[k]
Both(G(_)) == <<G(1), G(1)'>>
RECURSIVE Twice(_, _)
Twice(f, k) == IF k = 0 THEN {} ELSE {f[k] + i : i \in 0..1} \cup Twice(f, k - 1)`,
  ),
  'tests of enumerations': withValues(
    tla`m \in {x, "a"}; x \in {y, 2}; x \in {y, m}; x \in {x, IF y = 0 THEN "a" ELSE 1}; {x, y} \subseteq {0, 1}; {x, y} \subseteq Nat \ {y - x};
      {x, m} \subseteq {"a"}; {m, x} \subseteq {"a"}; {<<x>>, <<IF y = 0 THEN "a" ELSE 1>>} \subseteq Seq(Nat); {x} \subseteq y`,
  ),
  'tuples and records that a loop looks for': withValues(
    tla`{i \in 0..2 : <<x, i>> \in Id(S(y))}; {i \in 0..2 : <<i, x>> \in Id(S(y))}; {i \in {"a", m} : <<x, i>> \in Id(S(y))};
      {i \in 0..2 : <<"a", i>> \in Id(S(y))}; {i \in 0..2 : <<i>> \in Id(S(y))}; {i \in 0..2 : [a |-> x, b |-> i] \in Id(S(y))};
      {i \in 0..2 : [b |-> x, a |-> i] \in Id(T(y))}; {i \in 0..2 : [a |-> i] \in Id(T(y))}; {i \in 0..2 : <<x, i>> \in y};
      {i \in 0..2 : <<x, i>> \in {y}}; {<<i, j>> \in (0..2) \X (0..2) : <<i, j>> \in Id(S(y))}`,
    tla`Id(a) == a
S(k) == {<<i, i + k>> : i \in 0..1} \cup {<<>>, m, <<m, k>>, <<k, "a", 1>>}
T(k) == {[a |-> i, b |-> k] : i \in 0..1} \cup {[a |-> "a"], [b |-> 1, c |-> k]}`,
  ),
  'recursive actions': withAction(
    [
      'Count(x, 0)',
      'Pick(0..y)',
      'Pick(0..y)',
      'Early(x)',
      'Late(x)',
      'Primes(x, y)',
      'Ping(x + y)',
      "Count(x', 1)",
    ]
      .map((each) => tla`(${each} /\ Move) \/ (Move /\ ${each})`)
      .concat(tla`(ENABLED Pick({x}) /\ Move /\ z' = 9)`)
      .join(tla` \/ `),
    tla`RECURSIVE Count(_, _), Pick(_), Early(_), Late(_), Primes(_, _), Ping(_), Pong(_)
Count(n, sum) == IF n = 0 THEN z' = sum ELSE LET more == sum + n + y IN n > 0 /\ Count(n - 1, more)
Pick(S) == z' = Cardinality(S) \/ \E e \in S : Pick(S \ {e}) \/ Pick(S \ {e})
Early(n) == IF n = 0 THEN TRUE ELSE z' \in {n, 1} /\ Early(n - 1)
Late(n) == IF n = 0 THEN z' \in 0..2 ELSE Late(n - 1) /\ z' # n
Primes(a, n) == IF n = 0 THEN z' = a' ELSE Primes(a + 1, n - 1)
Ping(n) == IF n = 0 THEN z' = 0 ELSE Pong(n - 1)
Pong(n) == IF n = 0 THEN z' = 1 ELSE Ping(n - 1)`,
  ),
  'a UNION of infinite sets over several names': withValues(
    tla`<<x>> \in UNION {[i..j -> Nat] : i, j \in 1..2}; <<x, -y>> \in UNION {[i..j -> Nat \cup {-x}] : i \in {1}, j \in 1..x};
      UNION {{a + b, c} : <<a, b>> \in {<<x, y>>}, c \in 0..x}`,
  ),
  'functions that are assigned element by element': {
    spec: tla`---- MODULE Spec ----
EXTENDS Integers
VARIABLES f, n
D == 1..2
Init == \E k \in {2, 3, 2} : f = [i \in 1..k |-> 0] /\ n \in 0..1
Next == \/ f' = [i \in D |-> (f[i] + i) % 3] /\ n' = f'[1]
        \/ f' = [i \in D |-> n] /\ n' = n
        \/ f' = (IF n = 0 THEN [f EXCEPT ![1] = 2] ELSE IF n = 1 THEN f ELSE [i \in 1..3 |-> 1]) /\ n' \in 0..1
        \/ \E j \in D : f' = [i \in DOMAIN f |-> j] /\ f' = [i \in D |-> 1 \div n] /\ n' = 0
        \/ ENABLED (f' = [i \in D |-> 0] /\ f' # f) /\ n' = 2 /\ UNCHANGED f
====`,
    config: 'INIT Init NEXT Next',
  },
  'repeated successors': withAction(
    tla`(z' = 0 /\ [Move]_<<x, y>> /\ (x' = 1 \/ y' = 1)) \/ (Move /\ (x' = 1 \/ y' = 1) /\ z' = 1) \/ (Move /\ \E i, j \in 0..x : i > 0 /\ z' = 0 /\ \A k \in 1..2 : x' = 0 \/ y' = 0)`,
  ),
  'a LET that reads a later choice': withAction(tla`LET a == x' + 1 IN x' \in 0..1 /\ y' = a /\ z' = a`),
  'processes declared out of order': withAlgorithm(
    tla`variables g = [i \in 1..3 |-> 0];
define Sum == g[1] + g[2] + g[3] end define;
process P \in {3, 1} variables a \in {1, 0}, b = [i \in 1..2 |-> a], c = 0;
begin p: b[1] := Sum; g[self] := a; c := Cardinality({g[i] + b[1] : i \in 1..3}); q: with v = g[1] do g := <<1, 2, 3, v>>; a := v end with; end process;
process Q = 2 variables d = g[2];
begin r: d := pc; s: with v = 1 \div g[1] do skip end with; end process;`,
    tla`a[1] < a[3] \/ b = [i \in {1, 3} |-> <<0, 0>>]`,
  ),
  procedures: withAlgorithm(
    tla`variables g = 0;
procedure F(n = 0) variables t = <<n, 0>>; begin f: t[2] := n + self; g := g + t[1]; h: if n > 0 then call F(n - 1) end if; k: g := Len(stack); l: return; end procedure;
process P = 2 variables a = 1, b = 2; begin p: call F(a); end process;
process Q = 1 begin q: call F(0); r: g := n; end process;`,
    'n[1] = n[2]',
  ),
  'variables of other processes': withAlgorithm(tla`variables g = 0;
process P \in 1..2 variables a = self; begin p: a := a + 1; o: g := b; end process;
process Q = 3 variables b = 5; begin q: either g := a or b := 6 end either; end process;`),
};
