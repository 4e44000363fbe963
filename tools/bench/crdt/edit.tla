---- MODULE edit ----
EXTENDS Naturals, FiniteSets
(* --mpcal edit {
  archetype AFill(ref set, size) variables i = 0; {
    fill: while (i < size) { i := i + 1; set := [cmd |-> 1, elem |-> i]; };
  }
  archetype AEdit(ref set, ref api) {
    edit: while (TRUE) {
      with (c = api) { set := c.request; api := [id |-> c.id, reply |-> Cardinality(set)]; };
    };
  }
} *)
====
