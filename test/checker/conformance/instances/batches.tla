---- MODULE batches ----
EXTENDS Resources
Ids == {"a"}
Items == {"x", "y"}
(* --mpcal batches {
  archetype ABatch(ref work[_], items) variables open = {}; {
    spread: while (open # items) { with (i \in items \ open) { work[i] := i; open := open \cup {i}; }; };
    gather: while (open # {}) { with (i \in open, result = work[i]) { open := open \ {i}; }; };
  }
  archetype AFeed(ref out) variables n = 0; { emit: while (n < 4) { n := n + 1; out := n; } }
  variables seen = <<>>;
  process (Batch \in Ids) == instance ABatch([i \in Items |-> NewTask({Ok(i)})], Items) mapping @1[_] via Task;
  process (Feed = "host") == instance AFeed(ref seen) mapping seen via OutputChannel;
} *)
NoGap == pc["host"] = "Done" => Len(seen) = 4
====
