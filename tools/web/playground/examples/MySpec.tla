---- MODULE MySpec ----
EXTENDS Naturals

(* --mpcal MySpec {
  archetype ACounter(ref count) {
    step: while (count < 3) { count := count + 1; };
  }

  variables count = 0;

  fair process (Counter = 1) == instance ACounter(ref count);
} *)

Bounded == count <= 3
====
