---- MODULE own_macros ----
\* Macros for the tests of resourceSuite. Some lose less in a crash than their resources do.
EXTENDS Resources
CONSTANTS Limit, Unrelated

HasRoom(values) == /\ Limit > 0
                   /\ Len(values) < Limit

(* --mpcal own_macros {
  mapping macro Careful { read { assert FALSE; } write { await HasRoom($variable); yield Append($variable, $value); } }
  mapping macro Hopeful { read { assert FALSE; } write { yield Append($variable, $value); } }
  mapping macro Answering {
    read {
      await $variable.next <= 2;
      with (id = $variable.next) { $variable.next := id + 1; yield [id |-> id, request |-> <<"a", "b">>[id]]; }
    }
    write { yield [$variable EXCEPT !.answered = @ \cup {<<"a", "b">>[$value.id]}]; }
  }
  archetype AUser(ref out) { use: out := Unrelated; }
  variables seen = <<>>;
  process (User = 1) == instance AUser(ref seen) mapping seen via Careful;
} *)

IsShort == Len(seen) <= 1

Careful_Restart(values, crash) == {values}
Careful_Unsent(values, written) == values
Hopeful_Restart(values, crash) == {values}
Answering_Restart(calls, crash) == {[calls EXCEPT !.next = next] : next \in calls.next..3}
====
