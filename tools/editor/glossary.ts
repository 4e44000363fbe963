/** One sentence on each operator and keyword that has no definition to show. Each row is `word | usage | meaning`. */
const rows = String.raw`
Nat | Nat | The set of the numbers 0, 1, 2, and so on.
Int | Int | The set of all integers.
.. | a..b | The set of the integers from a to b, both included.
\div | a \div b | The quotient, rounded down.
% | a % b | The remainder, from 0 to b - 1.
Seq | Seq(S) | The set of all finite sequences of elements of S.
Len | Len(s) | The length of a sequence. Its elements are s[1] to s[Len(s)].
Append | Append(s, e) | The sequence s with e added at its end.
Head | Head(s) | The first element of a sequence, which must not be empty.
Tail | Tail(s) | The sequence s without its first element.
SubSeq | SubSeq(s, m, n) | The elements of s from position m to n, both included.
SelectSeq | SelectSeq(s, Test(_)) | The elements of s that satisfy Test, in their order.
\o | s \o t | The sequence or string s, followed by t.
Cardinality | Cardinality(S) | The number of elements of a finite set.
IsFiniteSet | IsFiniteSet(S) | TRUE if the set is finite.
:> | key :> value | The function that maps only this key to this value.
@@ | f @@ g | The function with the keys of both. Where both have a key, f wins.
Assert | Assert(condition, message) | TRUE if the condition is. Otherwise the evaluation fails with the message.
Print | Print(shown, value) | Prints its first argument, and equals its second.
PrintT | PrintT(shown) | Prints its argument, and equals TRUE.
SortSeq | SortSeq(s, IsBefore(_, _)) | The elements of s, sorted by IsBefore.
ToString | ToString(value) | The value as a string, in TLA+ notation.
Permutations | Permutations(S) | The set of all one-to-one functions from S to S. It is used for SYMMETRY.
BOOLEAN | BOOLEAN | The set {TRUE, FALSE}.
STRING | STRING | The set of all strings.
SUBSET | SUBSET S | The set of all subsets of S.
UNION | UNION S | The union of the sets that are the elements of S.
DOMAIN | DOMAIN f | The set of the keys of a function, the fields of a record, or the positions of a sequence.
CHOOSE | CHOOSE x \in S : P | An element of S that satisfies P. It is always the same one, so use \E to explore them all.
EXCEPT | [f EXCEPT ![key] = value] | A copy of f with another value at this key. @ stands for the old value.
UNCHANGED | UNCHANGED v | The step leaves v as it is: v' = v.
ENABLED | ENABLED A | TRUE in a state in which a step of the action A is possible.
\A | \A x \in S : P | TRUE if every element of S satisfies P.
\E | \E x \in S : P | TRUE if some element of S satisfies P. In an action, each such element gives a step.
\in | x \in S | TRUE if x is an element of the set S.
\notin | x \notin S | TRUE if x is not an element of the set S.
\subseteq | S \subseteq T | TRUE if every element of S is in T.
\cup | S \cup T | The set of the elements that are in S or in T.
\cap | S \cap T | The set of the elements that are in both S and T.
\ | S \ T | The set of the elements of S that are not in T.
/\ | P /\ Q | And. Bullets in one column form a list.
\/ | P \/ Q | Or. In an action, each side that is true gives a step.
~ | ~P | Not.
=> | P => Q | Implies: TRUE unless P is TRUE and Q is FALSE.
/= | a # b | TRUE if a and b are not equal.
|-> | [x \in S |-> e] | Maps each x to e. With names before the arrows, as in [a |-> 1], it builds a record.
' | x' | The value of x in the next state.
LET | LET name == e IN body | The body, with definitions that only it can use.
CASE | CASE p -> a [] OTHER -> b | The value of an arm whose condition is TRUE.
\X | S \X T | The set of the pairs of an element of S and an element of T.
[] | []P | Always: P is true now and in every later state. In a CASE, it separates the arms.
<> | <>P | Eventually: P is true now or in some later state.
~> | P ~> Q | Leads to: whenever P is true, Q is true then or later.
WF_ | WF_v(A) | Weak fairness: if a step of A that changes v stays possible, it is eventually taken.
SF_ | SF_v(A) | Strong fairness: if a step of A that changes v is possible again and again, it is eventually taken.
await | await condition | The step can be taken only if the condition is TRUE here.
either | either { ... } or { ... } | Takes any branch that is not blocked. A check explores them all.
with | with (x \in S) { ... } | Takes any element of S, and blocks if there is none. A check explores them all.`;

export const glossary: ReadonlyMap<string, { readonly usage: string; readonly meaning: string }> = new Map(
  rows
    .trim()
    .split('\n')
    .map((row) => {
      const [word = '', usage = '', meaning = ''] = row.split(' | ');
      return [word, { usage, meaning }];
    }),
);
