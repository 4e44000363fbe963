/** Small models with TLC's results. `make test` checks them here, and `make test-tlc` confirms the results with TLC. */
import type { ModelFiles } from './random-models.ts';

export interface TlcCase {
  readonly files: ModelFiles;
  /** `error` is a failed evaluation or a rejected input. */
  readonly result: 'ok' | 'invariant' | 'liveness' | 'assumption' | 'error';
  readonly distinct?: number;
}

const tla = String.raw;

function files(body: string, config: string, modules: Readonly<Record<string, string>> = {}): ModelFiles {
  const texts = Object.entries({ ...modules, Root: body }).map(([name, text]): [string, string] => [
    `${name}.tla`,
    `---- MODULE ${name} ----\n${text}\n====`,
  ]);
  return { ...Object.fromEntries(texts), 'Root.cfg': config };
}

/** The assumption holds. */
function holds(body: string, config = '', modules: Readonly<Record<string, string>> = {}): TlcCase {
  return { files: files(body, config, modules), result: 'ok' };
}

/** A counter from 0 to 3, with the given definitions. `Inv` is its invariant. */
function counter(definitions: string, config = '', result: TlcCase['result'] = 'ok', distinct = 4): TlcCase {
  const body = tla`EXTENDS Integers, Sequences, FiniteSets, TLC, TLCExt
VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 4
${definitions}`;
  return {
    files: files(body, `INIT Init NEXT Next INVARIANT Inv ${config}`),
    result,
    ...(result === 'ok' ? { distinct } : {}),
  };
}

/** A toggle for each pair of different nodes. An action of a node with itself fails. `Fair` completes the specification. */
function pairs(fairness: string, result: TlcCase['result'] = 'ok'): TlcCase {
  const body = tla`EXTENDS Naturals
VARIABLE on
Nodes == 1..2
Pairs == {<<1, 2>>, <<2, 1>>}
Init == on = [e \in Pairs |-> FALSE]
Flip(p, q) == on' = [on EXCEPT ![p, q] = ~on[p, q]]
Next == \E e \in Pairs : Flip(e[1], e[2])
Differ(p, q) == p # q
Spec == Init /\ [][Next]_on /\ \A p, q \in Nodes : ${fairness}
Live == \A p, q \in Nodes : p # q => []<>on[p, q]`;
  return {
    files: files(body, 'SPECIFICATION Spec PROPERTY Live'),
    result,
    ...(result === 'ok' ? { distinct: 4 } : {}),
  };
}

const Base = 'Size == 1\nTwice == <<Size, Size>>';
const withConstant = `CONSTANT K\n${Base}`;
const Nine = 'Nine == 9\nSmall == {0}\n';

export const tlcCases: Readonly<Record<string, TlcCase>> = {
  'an unused primed definition leaves a LET a state predicate': counter(
    "Inv == LET Grew == n' > n\n  Rose == Grew IN n < 4",
  ),
  'an unused temporal definition leaves a LET a state predicate': counter(
    'Inv == LET Fair == WF_n(Next) IN n < 3',
    '',
    'invariant',
  ),
  'an unused state function leaves a LET constant': counter(
    tla`Inv == TRUE
Grows == \A i \in (LET Now == n IN 1..2) : [][n' # 9 + i]_n`,
    'PROPERTY Grows',
  ),
  'an action that an operator ignores does not raise its level': counter(
    "First(a, b) == a\nInv == First(n < 3, n' > n)",
    '',
    'invariant',
  ),
  'an action that an operator passes to ENABLED does not raise its level': counter(
    tla`Can(A) == ENABLED A
Cannot(A) == ~Can(A)
Inv == Can(Next) /\ Cannot(Next /\ n' = n)`,
  ),
  'an action that an operator also uses outside ENABLED raises its level': counter(
    tla`Takes(A) == ENABLED A /\ A
Inv == Takes(Next)`,
    '',
    'error',
  ),
  'an override with a module reaches I!Def': holds(
    `I == INSTANCE Base\n${Nine}ASSUME I!Size = 9 /\\ I!Twice = <<9, 9>>`,
    'CONSTANT Size <- [Base] Nine',
    { Base },
  ),
  'a value with a module reaches an instance in a LET': holds(
    'ASSUME LET I == INSTANCE Base IN I!Size = 9',
    'CONSTANT Size = [Base] 9',
    { Base },
  ),
  'an override with a module reaches two instances deep': holds(
    `J == INSTANCE Mid\n${Nine}ASSUME J!I!Size = 9`,
    'CONSTANT Size <- [Base] Nine',
    { Base, Mid: 'I == INSTANCE Base' },
  ),
  'an override reaches the inside of an instance, but not I!Def': holds(
    `EXTENDS Base\nI == INSTANCE Base\n${Nine}ASSUME I!Size = 1 /\\ I!Twice = <<9, 9>>`,
    'CONSTANT Size <- Nine',
    { Base },
  ),
  'an override reaches into an unnamed instance without constants': holds(
    `INSTANCE Base\n${Nine}ASSUME Twice = <<9, 9>>`,
    'CONSTANT Size <- Nine',
    { Base },
  ),
  'an override stays outside an unnamed instance with constants': holds(
    `INSTANCE Base WITH K <- 0\n${Nine}ASSUME Size = 9 /\\ Twice = <<1, 1>>`,
    'CONSTANT Size <- Nine',
    { Base: withConstant },
  ),
  'an override reaches a definition that is substituted for a constant': holds(
    `K == 1\nI == INSTANCE Base\n${Nine}ASSUME I!Own = 9`,
    'CONSTANT K <- Nine',
    { Base: 'CONSTANT K\nOwn == K' },
  ),
  'an override passes over a LOCAL definition of the same name': holds(
    `EXTENDS Base\nSize == 2\n${Nine}ASSUME Size = 9 /\\ Twice = <<1, 1>>`,
    'CONSTANT Size <- Nine',
    { Base: `LOCAL ${Base}` },
  ),
  'an override of Nat stays outside a module with a LOCAL INSTANCE': holds(
    tla`EXTENDS Naturals, Base
${Nine}ASSUME Has /\ 5 \notin Nat`,
    'CONSTANT Nat <- Small',
    { Base: 'LOCAL INSTANCE Naturals\nHas == 5 \\in Nat' },
  ),
  'an override of Nat reaches into an unnamed instance with constants': holds(
    `INSTANCE Base WITH K <- 0\n${Nine}ASSUME ~Has`,
    'CONSTANT Nat <- Small',
    { Base: 'EXTENDS Naturals\nCONSTANT K\nHas == 5 \\in Nat' },
  ),
  'an override of Nat with a module reaches every use': holds(
    tla`EXTENDS Naturals, Base
${Nine}ASSUME ~Has /\ 5 \notin Nat`,
    'CONSTANT Nat <- [Base] Small',
    { Base: 'LOCAL INSTANCE Naturals\nHas == 5 \\in Nat' },
  ),
  'a replacement that has a value passes it on': holds(
    `CONSTANT N\n${Nine}ASSUME N = 3`,
    'CONSTANTS N <- Nine Nine = 3',
  ),
  'a standard operator can be a replacement': holds(
    'EXTENDS Naturals, Sequences\nCONSTANTS F(_), G(_, _)\nASSUME F(<<5>>) = 1 /\\ G(2, 3) = 5',
    'CONSTANTS F <- Len G <- +',
  ),
  'TRUE and BOOLEAN can be replacements': holds(
    'CONSTANT S\nP(a) == FALSE\nWith(Q(_)) == Q(1)\nASSUME P(1) /\\ With(P) /\\ S = {TRUE, FALSE}',
    'CONSTANTS P <- TRUE S <- BOOLEAN',
  ),
  'a definition with parameters can have a value': holds('F(a) == 1\nASSUME F(0) = 2', 'CONSTANT F = 2'),
  'a constant operator can be given as a table': holds(
    'CONSTANT F(_, _)\nASSUME F(0, 1) = 5 /\\ F(1, 1) = 6',
    'CONSTANTS F(0, 1) = 5 F(1, 1) = 6',
  ),
  'an action that is replaced by FALSE is fair': {
    files: files(
      tla`VARIABLE n
Go(i) == n' = i
Spec == n = 0 /\ [][n' = n \/ Go(1)]_n /\ WF_n(Go(1))
Moves == <>(n = 1)`,
      'SPECIFICATION Spec PROPERTY Moves CONSTANT Go <- FALSE',
    ),
    result: 'liveness',
  },

  'an AXIOM is not evaluated': holds('AXIOM FALSE\nAXIOM Named == FALSE\nASSUME TRUE'),
  'an ASSUMPTION is evaluated': { files: files('ASSUMPTION FALSE', ''), result: 'assumption' },
  'a specification with []P is rejected': {
    files: files("VARIABLE n\nP == n = 0\nSpec == n = 0 /\\ [][n' = 1]_n /\\ []P", 'SPECIFICATION Spec'),
    result: 'error',
  },
  'fairness passes through an instance with parameters and another inside it': {
    files: files(
      tla`EXTENDS Naturals
VARIABLE n
Spec == n = 0 /\ [][n < 2 /\ n' = n + 1]_n /\ WF_n(n < 2 /\ n' = n + 1)
J(k) == INSTANCE Mid WITH on <- (n = k)
Refines == J(2)!Spec`,
      'SPECIFICATION Spec PROPERTY Refines CHECK_DEADLOCK FALSE',
      {
        Base: "VARIABLE lit\nLight == lit' = TRUE",
        Mid: 'VARIABLE on\nI == INSTANCE Base WITH lit <- on\nSpec == WF_on(I!Light)',
      },
    ),
    result: 'ok',
    distinct: 3,
  },
  'ENABLED keeps two variables apart that have one substitute': {
    files: files(
      "VARIABLE z\nI == INSTANCE Base WITH x <- z, y <- z\nInit == z = 0\nNext == z' = z\nInv == I!Can",
      'INIT Init NEXT Next INVARIANT Inv',
      { Base: "VARIABLES x, y\nCan == ENABLED (x' = 0 /\\ y' = 1)" },
    ),
    result: 'ok',
    distinct: 1,
  },

  'records with different tags are unequal whatever their other fields hold':
    counter(tla`Ask == [type |-> "ask", body |-> n]
Tell == [type |-> "tell", body |-> <<"n">>]
Inv == Ask # Tell /\ Cardinality({Ask, Tell, [type |-> "stop", body |-> "now"]}) = 3 /\ Ask \notin {Tell} /\ <<Ask>> # <<Tell>>`),
  'a record is tested against a union of record sets with different tags':
    counter(tla`Types == [type : {"ask"}, body : Nat] \cup [type : {"tell"}, body : STRING]
Inv == {[type |-> "ask", body |-> n], [type |-> "tell", body |-> "n"]} \subseteq Types`),
  'records that differ only in the type of a field cannot be compared': counter(
    'Inv == [type |-> "ask", body |-> n] # [type |-> "ask", body |-> "n"]',
    '',
    'error',
  ),
  'large sets that differ in one element are different states': {
    files: files(
      tla`EXTENDS Naturals
VARIABLE s
Init == \E k \in 2..3 : s = (1..70000) \ {k}
Next == UNCHANGED s`,
      'INIT Init NEXT Next',
    ),
    result: 'ok',
    distinct: 2,
  },
  'a filter of Nat is not known to be infinite': counter(
    tla`Inv == ~IsFiniteSet({i \in Nat : i < n})`,
    '',
    'error',
  ),
  'one power set is a subset of another': counter(tla`Inv == SUBSET (n..40) \subseteq SUBSET (0..40)`),

  'a function is evaluated only where it is applied': counter(tla`f[i \in 0..3] == 12 \div ((i - n) % 4)
G(k) == [i, j \in 0..3 |-> 12 \div (i - k + j)]
h[i \in 0..3] == 12 \div i
Inv == f[(n + 1) % 4] # 0 /\ G(n)[3, 1] > 0 /\ h[1 + (n % 3)] > 0 /\ [i \in 0..1 |-> 1 \div i][1] = 1`),
  'a costly function of a LET is evaluated only where it is applied': counter(
    tla`Inv == LET f[i \in 0..3] == CHOOSE j \in 1..3 : j = i + n - n IN \A i \in 1..3 : f[i] = i`,
  ),
  'a function is not applied outside its domain': counter(
    tla`f[i \in 0..2] == n
Inv == f[n] = n`,
    '',
    'error',
  ),
  'a row of a recursive function may use itself':
    counter(tla`f[i \in 0..1] == [j \in 0..3 |-> IF j = 0 THEN i + n ELSE f[i][j - 1] + 1]
Inv == f[1][2] = n + 3`),
  'a function may hold actions': {
    files: files(
      tla`VARIABLE n
Move[i \in {1, 2}] == n' = i
Init == n = 0
Next == \E i \in {1, 2} : Move[i]`,
      'INIT Init NEXT Next',
    ),
    result: 'ok',
    distinct: 3,
  },
  'a filter is evaluated only for the element that is tested':
    counter(tla`Valid == {p \in (0..9) \X {0} : 12 \div (p[1] - n) # 0}
Inv == <<n + 1, 0>> \in Valid /\ <<(<<n + 2, 0>>)>> \in [1..1 -> Valid]`),

  'a membership test does not look at operands that it does not reach': counter(tla`No == n > 9
Either(S, T) == S \cup T
Inv == /\ n \in {n} \cup {x \in No : TRUE}
       /\ n \in {n} \cup No
       /\ n \in Either({n}, No)
       /\ n \in {n} \cup SUBSET No
       /\ {} \subseteq {x \in No : TRUE}
       /\ {} \in SUBSET {x \in No : TRUE}
       /\ <<>> \in Seq({x \in No : TRUE})`),
  'an infinite operand of a membership test may stand inside a set of records': counter(
    tla`Above == {i \in Nat : i > n}
Inv == /\ [f |-> <<n + 1>>] \in [f : [1..1 -> Above]]
       /\ {[f |-> {n + 1}]} \subseteq [f : SUBSET (Nat \ {n})]
       /\ [f |-> <<n>>] \notin [f : Seq(Above)]`,
  ),
  'a constant filter is not built for a membership test': holds(
    tla`ASSUME 0 \in {0} \cup {x \in TRUE : TRUE}`,
  ),
  'a set is finite although its size overflows': holds(tla`EXTENDS Naturals, FiniteSets, Sequences
Huge == SUBSET SUBSET (1..36)
ASSUME IsFiniteSet(Huge) /\ IsFiniteSet([a : Huge]) /\ ~IsFiniteSet(SUBSET Nat) /\ ~IsFiniteSet(Seq({1}))`),
  'a membership test fails on an operand that it reaches': counter(
    tla`Inv == n \in {0} \cup {x \in (n > 9) : TRUE}`,
    '',
    'error',
  ),

  'a filter of a large set is shown by its elements': holds(tla`EXTENDS Integers, TLC
Few == {n \in 1..100000 : n % 50000 = 0}
ASSUME ToString(Few) = "{50000, 100000}"
ASSUME ToString(<<1, {n \in 1..100000 : n < 2}>>) = "<<1, {1}>>"`),

  'types may nest a union that is too large to list': counter(
    tla`CONSTANT Nil
Slot == [a : [1..9 -> 1..9]] \cup {Nil}
Inv == /\ [m |-> [k |-> Nil], i |-> n] \in [m : [k : Slot], i : Nat] \cup {Nil}
       /\ <<Nil, Nil>> \in [1..2 -> Slot] \cup (Slot \X Slot)
       /\ <<{Nil}, n>> \in (SUBSET Slot) \X Nat`,
    'CONSTANT Nil = Nil',
  ),
  'types may repeat their parts at each of many levels': counter(
    tla`CONSTANT Nil
RECURSIVE Tree(_), Forest(_)
Tree(depth) == IF depth = 0 THEN {Nil} ELSE LET T == Tree(depth - 1) IN [left : T, right : T] \cup {Nil}
Forest(depth) == IF depth = 0 THEN Nat ELSE LET T == Seq(Forest(depth - 1)) IN [left : T, right : T]
Inv == /\ [left |-> Nil, right |-> Nil] \in Tree(30 + n)
       /\ [left |-> <<>>, right |-> <<>>] \in Forest(30 + n)`,
    'CONSTANT Nil = Nil',
  ),
  'a random constant has one value': counter('Drawn == RandomElement(1..1000)\nInv == Drawn = Drawn'),
  'TLCGet knows registers and system properties': counter(tla`ASSUME TLCSet(2, 5) /\ TLCSet("s:a", 6)
ASSUME TLCGet("all") = 2 :> <<5>> /\ TLCGet("all:named")["s:a"] = <<6>> /\ TLCGet("-Dunset") = "-Dunset"
ASSUME TLCGet("revision").timestamp > 1700000000
Inv == {a.name : a \in TLCGet("spec").actions} = {"Next"}`),
  'Trace leads to the state of an invariant': counter(
    tla`Inv == Trace = [i \in 1..(n + 1) |-> [n |-> i - 1]]`,
  ),
  'Trace can violate an invariant': counter('Inv == Len(Trace) < 3', '', 'invariant'),
  'CounterExample is empty without a violation': counter(
    'Inv == TRUE\nEnd == ToTrace(CounterExample) = <<>>',
    'POSTCONDITION End',
  ),
  '_POSSIBLE takes an action': counter("Inv == TRUE\nWraps == n' < n", '_POSSIBLE Wraps'),
  'a constant guard drops fairness: =>': pairs('Differ(p, q) => WF_on(Flip(p, q))'),
  'a constant guard drops fairness: a disjunct': pairs(tla`p = q \/ SF_on(Flip(p, q))`),
  'a constant guard drops fairness: IF': pairs('IF p = q THEN TRUE ELSE WF_on(Flip(p, q))'),
  'a constant guard drops fairness: LET': pairs('LET apart == p # q IN apart => WF_on(Flip(p, q))'),
  'a constant guard drops fairness that is needed': pairs('p < q => WF_on(Flip(p, q))', 'liveness'),
  'a keyword after a dot is a field': holds('EXTENDS TLC\nASSUME ("NEW" :> 1).NEW = 1'),
};
