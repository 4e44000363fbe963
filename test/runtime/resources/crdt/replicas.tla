---- MODULE replicas ----
\* Archetypes in the shapes that PGo's specs have: the CRDT is behind a map, and a history exists only for checking.
EXTENDS Integers, Sequences, FiniteSets
CONSTANT Nodes

(* --mpcal replicas {
  archetype ACount(ref counter[_], ref history[_]) {
    update: counter[self] := 1;
            history[self] := history[self] \cup {self};
    wait:   await counter[self] = Cardinality(Nodes);
  }

  archetype ARounds(ref crdt[_], ref out, rounds) variables round = 0; {
    add:  while (round < rounds) {
            crdt[self] := [cmd |-> 1, elem |-> <<round, self>>];
    wait:   await \A node \in Nodes : <<round, node>> \in crdt[self];
            out := round;
            round := round + 1;
          };
  }

  archetype AApply(ref crdt[_], ref in, ref out) {
    apply: while (TRUE) {
             crdt[self] := in;
    show:    out := crdt[self];
           };
  }

  archetype AWriteTwo(ref crdt, first, second) {
    both: crdt := first; crdt := second;
  }
} *)
====
