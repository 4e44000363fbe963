---- MODULE shared ----
\* Each node writes the requests of its host to a CRDT, and answers with what it then reads.
EXTENDS Integers, Resources
CONSTANTS Nodes, Initial
Counter == NewGrowOnlyCounter
AddWins == NewAddWinsSet
LastWriterWins == NewLastWriterWinsSet

(* --mpcal shared {
  archetype AServe(ref api, ref crdt) {
    serve: while (TRUE) {
      with (c = api) {
        if ("write" \in DOMAIN c.request) { crdt := c.request.write; };
        api := [id |-> c.id, reply |-> IF "read" \in DOMAIN c.request THEN crdt ELSE TRUE];
      };
    };
  }
  variables state = Initial;
  process (Node \in Nodes) == instance AServe(NewEndpoint({}, 0), ref state)
    mapping @1 via Endpoint mapping state via Crdt;
} *)
====
