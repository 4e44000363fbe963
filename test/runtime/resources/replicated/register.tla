---- MODULE register ----
\* Each node answers calls from one replicated number. It also counts them in a local, which is durable with the archetype.
EXTENDS Naturals, Resources
CONSTANT Nodes
(* --mpcal register {
  archetype AServer(ref api, ref number) variables calls = 0; {
    serve: while (TRUE) {
      with (c = api) {
        if (c.request = "add") { number := number + 1; };
        api := [id |-> c.id, reply |-> number];
        calls := calls + 1;
      };
    };
  }
  variable shared = 0;
  process (Server \in Nodes) == instance AServer(NewEndpoint({"add", "read"}, 1), ref shared)
    mapping @1 via Endpoint
    mapping shared via Replicated;
} *)
====
