---- MODULE fixtures ----
EXTENDS Naturals, Sequences

(*
--mpcal fixtures {
  procedure Add(ref total, ref gate, amount)
    variables caller = 0;
  {
    pass: await gate; caller := amount;
    add: total := total + caller; return;
  }

  procedure Twice(ref total, ref gate, ref out)
    variables own = 100;
  {
    first: call Add(ref total, ref gate, 1);
    second: call Report(ref own, ref own, ref gate, ref out); return;
  }

  procedure Report(ref one, ref same, ref gate, ref out) {
    bump: await gate; one := one + 1;
    report: await gate; out := same; return;
  }

  archetype APay(ref a, ref b, ref gate) {
    debit: await gate; a := a - 1;
    credit: await gate; b := b + 1;
  }

  archetype ANested(ref gate, ref out)
    variables sum = 10;
  {
    start: call Twice(ref sum, ref gate, ref out);
    finish: await gate; out := sum;
  }

  archetype ACounter(ref api, step, left)
    variables count = 0;
  {
    serve: while (TRUE) {
      with (c = api) {
        if (c.request = "add") { count := count + step; left := left - 1; };
        api := [id |-> c.id, reply |-> [count |-> count, left |-> left]];
      };
    };
  }

  archetype ASlow(ref api, ref gate)
    variables held;
  {
    take: while (TRUE) {
      held := api;
    answer: await gate;
      api := [id |-> held.id, reply |-> held.request];
    };
  }

  archetype ACaller(ref work, ref out) {
    start: work := "job";
    collect: out := work;
  }

  archetype ASleeper(ref clock, ref net[_], ref out, delay)
    variables deadline = 0;
  {
    set: deadline := clock + delay;
    sleep: either { await clock >= deadline; out := "late"; } or { out := net[self]; };
  }

  archetype ASender(ref net[_], to, message) { send: net[to] := message; }

  archetype AFailing(ref gate) { check: assert ~gate; }
}
*)
====
