---- MODULE tally ----
EXTENDS Naturals, Resources
CONSTANT Tills
(* --mpcal tally {
  archetype ATill(ref api) variables served = [id \in Tills |-> 0]; {
    serve: while (TRUE) with (c = api) {
      served[c.request] := served[c.request] + 1;
      api := [id |-> c.id, reply |-> served[c.request]];
    }
  }
  process (Till \in Tills) == instance ATill(NewEndpoint(Tills, 2)) mapping @1 via Endpoint;
} *)
====
