---- MODULE bill ----
EXTENDS Naturals
(* --mpcal bill {
  \* A call adds to the amount, and gets the sum. "end" finishes the bill.
  archetype ABill(ref api, amount) variables calls = 0; {
    serve: while (TRUE) {
      with (c = api) {
        calls := calls + 1;
        amount := amount + c.request.add;
        api := [id |-> c.id, reply |-> amount];
        if (c.request.op = "end") { goto Done; };
      };
    };
  }
} *)
====
