---- MODULE adder ----
EXTENDS Naturals
(* --mpcal adder {
  archetype AAdder(ref api, ref sum) {
    add: while (TRUE) {
      with (c = api) { sum := sum + 1; api := [id |-> c.id, reply |-> sum]; };
    };
  }
} *)
====
