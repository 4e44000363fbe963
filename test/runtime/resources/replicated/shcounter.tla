---- MODULE shcounter ----
\* A shared counter as a user of PGo writes it: a plain global, without a mapping macro.
EXTENDS Naturals
CONSTANT NUM_NODES
(* --mpcal shcounter {
  archetype ANode(ref cntr) {
    update: cntr := cntr + 1;
    wait: await cntr = NUM_NODES;
  }
  variable cntr = 0;
  fair process (Node \in 1..NUM_NODES) == instance ANode(ref cntr);
} *)
====
