/**
 * The built-in modules that are written in TLA+. The compiler reads no files, so their text is kept in strings. It is
 * parsed and resolved like a user's module.
 *
 * Each text lacks the module's first and last lines. It sees the operators and the extended modules that
 * catalogue/index.ts lists for the same module.
 */
import { html, svg } from './library-drawing.ts';
import { resources } from './library-resources.ts';

const tla = String.raw;

/** The definitions that both kinds of graph share. `joins` says that an edge leads from m to n. */
const graphs = (joins: string): string => tla`
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences
LOCAL INSTANCE FiniteSets
LOCAL IsGraph(G) == DOMAIN G = {"node", "edge"}
LOCAL Joins(G, m, n) == ${joins}
Path(G) == {p \in Seq(G.node) : p # <<>> /\ \A i \in 2..Len(p) : Joins(G, p[i - 1], p[i])}
RECURSIVE Reach(_, _, _)
LOCAL Reach(G, seen, frontier) ==
  IF frontier = {} THEN seen
  ELSE LET next == {n \in G.node \ seen : \E m \in frontier : Joins(G, m, n)} IN Reach(G, seen \cup next, next)
ConnectionsIn(G) == LET from == [m \in G.node |-> Reach(G, {m}, {m})] IN [m, n \in G.node |-> n \in from[m]]`;

export const libraryModules: Readonly<Record<string, string>> = {
  RealTime: tla`
EXTENDS Reals
VARIABLE now
LOCAL Enabled(A, v) == ENABLED <<A>>_v
RTnow(v) ==
  LET Advance == /\ now' \in {r \in Real : r > now}
                 /\ UNCHANGED v
  IN  /\ now \in Real
      /\ [][Advance]_now
      /\ \A r \in Real : WF_now(Advance /\ (now' > r))
RTBound(A, v, D, E) ==
  LET Elapse(t) == t' = IF <<A>>_v \/ ~(Enabled(A, v))' THEN 0 ELSE t + (now' - now)
      Timer(t)  == (t = 0) /\ [][Elapse(t)]_<<t, v, now>>
      AtMost(t) == [](t <= E)
      AtLeast(t) == [][A => t >= D]_v
  IN  \EE t : Timer(t) /\ AtMost(t) /\ AtLeast(t)
`,
  Bitwise: tla`
LOCAL INSTANCE Integers
shiftL(x, places) == x * (2 ^ places)
leftShift(x, places) == x * (2 ^ places)
`,
  DyadicRationals: tla`
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC
RECURSIVE Divisor(_, _)
LOCAL Divisor(a, b) == IF b = 0 THEN a ELSE Divisor(b, a % b)
Reduce(p) == LET common == Divisor(p.num, p.den) IN [num |-> p.num \div common, den |-> p.den \div common]
Zero == [num |-> 0, den |-> 1]
One == [num |-> 1, den |-> 1]
RECURSIVE IsPowerOfTwo(_)
LOCAL IsPowerOfTwo(n) == IF n <= 1 THEN n = 1 ELSE n % 2 = 0 /\ IsPowerOfTwo(n \div 2)
IsDyadicRational(p) == IsPowerOfTwo(p.den)
Half(p) == Reduce([p EXCEPT !.den = 2 * @])
Add(p, q) ==
  LET common == IF p.den > q.den THEN p.den ELSE q.den
      sum == p.num * (common \div p.den) + q.num * (common \div q.den)
  IN  IF p = Zero THEN q ELSE Reduce([num |-> sum, den |-> common])
PrettyPrint(p) == ToString(p.num) \o IF p \in {Zero, One} THEN "" ELSE "/" \o ToString(p.den)
`,
  Quorum: tla`
QuorumSystem(S) ==
  LET AreQuorums(all) == \A Q \in all : \A R \in SUBSET S : IF R \in all THEN Q \cap R # {} ELSE ~(Q \subseteq R)
  IN  {all \in SUBSET SUBSET S : all # {} /\ AreQuorums(all)}
`,
  VectorClocks: tla`
LOCAL Covers(a, b) == \A n \in DOMAIN a \cup DOMAIN b :
  (IF n \in DOMAIN a THEN a[n] ELSE 0) >= (IF n \in DOMAIN b THEN b[n] ELSE 0)
IsCausalOrder(log, clock(_)) ==
  LET clocks == [i \in 1..Len(log) |-> clock(log[i])]
  IN  \A i \in 1..Len(log) : \A j \in 1..(i - 1) : ~Covers(clocks[j], clocks[i])
`,
  Relation: tla`
EXTENDS Naturals, FiniteSets
IsReflexive(R, S) == \A x \in S : R[x, x]
IsReflexiveUnder(Op(_, _), S) == \A x \in S : Op(x, x)
IsIrreflexive(R, S) == \A x \in S : ~R[x, x]
IsIrreflexiveUnder(Op(_, _), S) == \A x \in S : ~Op(x, x)
IsSymmetric(R, S) == \A x, y \in S : R[x, y] <=> R[y, x]
IsSymmetricUnder(Op(_, _), S) == \A x, y \in S : Op(x, y) <=> Op(y, x)
IsAntiSymmetric(R, S) == \A x, y \in S : R[x, y] /\ R[y, x] => x = y
IsAntiSymmetricUnder(Op(_, _), S) == \A x, y \in S : Op(x, y) /\ Op(y, x) => x = y
IsAsymmetric(R, S) == \A x, y \in S : ~(R[x, y] /\ R[y, x])
IsAsymmetricUnder(Op(_, _), S) == \A x, y \in S : ~(Op(x, y) /\ Op(y, x))
IsTransitive(R, S) == \A x, y, z \in S : R[x, y] /\ R[y, z] => R[x, z]
IsTransitiveUnder(Op(_, _), S) == \A x, y, z \in S : Op(x, y) /\ Op(y, z) => Op(x, z)
IsStrictlyPartiallyOrdered(R, S) == IsIrreflexive(R, S) /\ IsTransitive(R, S)
IsStrictlyPartiallyOrderedUnder(Op(_, _), S) == IsIrreflexiveUnder(Op, S) /\ IsTransitiveUnder(Op, S)
IsPartiallyOrdered(R, S) == IsReflexive(R, S) /\ IsAntiSymmetric(R, S) /\ IsTransitive(R, S)
IsPartiallyOrderedUnder(Op(_, _), S) ==
  IsReflexiveUnder(Op, S) /\ IsAntiSymmetricUnder(Op, S) /\ IsTransitiveUnder(Op, S)
IsPartialOrder(R, S) == IsPartiallyOrdered(R, S)
IsPartialOrderUnder(Op(_, _), S) == IsPartiallyOrderedUnder(Op, S)
IsStrictlyTotallyOrdered(R, S) ==
  IsStrictlyPartiallyOrdered(R, S) /\ \A x, y \in S : x # y => R[x, y] \/ R[y, x]
IsStrictlyTotallyOrderedUnder(Op(_, _), S) ==
  IsStrictlyPartiallyOrderedUnder(Op, S) /\ \A x, y \in S : x # y => Op(x, y) \/ Op(y, x)
IsTotallyOrdered(R, S) == IsPartiallyOrdered(R, S) /\ \A x, y \in S : R[x, y] \/ R[y, x]
IsTotallyOrderedUnder(Op(_, _), S) == IsPartiallyOrderedUnder(Op, S) /\ \A x, y \in S : Op(x, y) \/ Op(y, x)
IsTotalOrder(R, S) == IsTotallyOrdered(R, S)
IsTotalOrderUnder(Op(_, _), S) == IsTotallyOrderedUnder(Op, S)
RECURSIVE Closure(_, _, _)
LOCAL Closure(R, S, via) ==
  IF via = {} THEN R
  ELSE LET z == CHOOSE z \in via : TRUE
       IN  Closure([x, y \in S |-> R[x, y] \/ (R[x, z] /\ R[z, y])], S, via \ {z})
TransitiveClosure(R, S) == Closure([x, y \in S |-> R[x, y]], S, S)
ReflexiveTransitiveClosure(R, S) ==
  LET closed == TransitiveClosure(R, S) IN [x, y \in S |-> x = y \/ closed[x, y]]
IsConnected(R, S) ==
  LET closed == ReflexiveTransitiveClosure(R, S) IN \A x, y \in S : closed[x, y]
`,
  Graphs: tla`${graphs(tla`<<m, n>> \in G.edge`)}
EmptyGraph == [node |-> {}, edge |-> {}]
Graphs(S) == [node : {S}, edge : SUBSET (S \X S)]
IsDirectedGraph(G) == IsGraph(G) /\ G.edge \subseteq (G.node \X G.node)
IsUndirectedGraph(G) == IsDirectedGraph(G) /\ \A e \in G.edge : Joins(G, e[2], e[1])
DirectedSubgraph(G) ==
  UNION {[node : {S}, edge : SUBSET {e \in S \X S : e \in G.edge}] : S \in SUBSET G.node}
UndirectedSubgraph(G) == {H \in DirectedSubgraph(G) : IsUndirectedGraph(H)}
Transpose(G) == [node |-> G.node, edge |-> {<<e[2], e[1]>> : e \in G.edge}]
GraphUnion(G, H) == [node |-> G.node \cup H.node, edge |-> G.edge \cup H.edge]
AllSuccessors(G, S) == {n \in G.node : \E m \in S : Joins(G, m, n)}
AllPredecessors(G, S) == {m \in G.node : \E n \in S : Joins(G, m, n)}
Successors(G, n) == AllSuccessors(G, {n})
Predecessors(G, n) == AllPredecessors(G, {n})
InDegree(G, n) == Cardinality(Predecessors(G, n))
OutDegree(G, n) == Cardinality(Successors(G, n))
Roots(G) == {n \in G.node : InDegree(G, n) = 0}
Leaves(G) == {n \in G.node : OutDegree(G, n) = 0}
Descendants(G, n) == Reach(G, {}, {n})
Ancestors(G, n) == Descendants(Transpose(G), n)
HasCycle(G) == \E n \in G.node : n \in Descendants(G, n)
IsDag(G) == IsDirectedGraph(G) /\ ~HasCycle(G)
IsTreeWithRoot(G, r) ==
  /\ IsDirectedGraph(G) /\ r \in G.node
  /\ \A n \in G.node : OutDegree(G, n) = IF n = r THEN 0 ELSE 1
  /\ Ancestors(G, r) = G.node \ {r}
IsBipartiteWithPartitions(G, U, V) ==
  /\ G.node \subseteq U \cup V /\ U \cap V = {}
  /\ \A e \in G.edge : {e[1], e[2]} \subseteq U \cup V /\ (e[1] \in U <=> e[2] \in V)
`,
  UndirectedGraphs: tla`${graphs(tla`{m, n} \in G.edge`)}
LOCAL HasEdgesOf(G, sizes) == IsGraph(G) /\ \A e \in G.edge : e \subseteq G.node /\ Cardinality(e) \in sizes
UndirectedGraphs(S) == [node : {S}, edge : SUBSET {{m, n} : m, n \in S}]
IsUndirectedGraph(G) == HasEdgesOf(G, {1, 2})
IsLoopFreeUndirectedGraph(G) == HasEdgesOf(G, {2})
UndirectedSubgraph(G) ==
  UNION {[node : {S}, edge : SUBSET (G.edge \cap {{m, n} : m, n \in S})] : S \in SUBSET G.node}
IsStronglyConnected(G) == Cardinality(ConnectedComponents(G)) = 1
`,
  SVG: svg,
  HTML: html,
  Resources: resources,
};
