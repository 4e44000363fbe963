---- MODULE counter ----
\* Each node adds 1 to a shared counter several times, and then waits for the
\* total. The counter is a replicated variable, so each step is atomic.
EXTENDS Naturals, FiniteSets, Resources
CONSTANTS Nodes, Times

\* A node that crashes cannot know whether its last step took effect. So the
\* variable also says how much each node has added.
Counter == [total: Nat, added: [Nodes -> Nat]]
Zero == [total |-> 0, added |-> [node \in Nodes |-> 0]]
Goal == Times * Cardinality(Nodes)

\* @values Nodes: SUBSET STRING
\* @values Times: Nat
\* @values ANode.counter: Counter

(*
--mpcal counter {
  archetype ANode(ref counter) {
    add: while (counter.added[self] < Times) {
      counter := [counter EXCEPT !.total = @ + 1, !.added[self] = @ + 1];
    };
    wait: await counter.total = Goal;
  }

  variables shared = Zero;

  fair process (Node \in Nodes) == instance ANode(ref shared)
    mapping shared via Replicated;
}
*)

NeverTooHigh == shared.total <= Goal
NeverFalls == [][shared'.total >= shared.total]_shared
AllSeeTheGoal == <>[](shared.total = Goal /\ \A node \in Nodes : pc[node] = "Done")
====
