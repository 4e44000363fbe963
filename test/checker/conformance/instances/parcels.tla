---- MODULE parcels ----
(* One instance for each parcel. It is paid for, waits to be collected, and is reported. Insured ones share a ledger. *)
EXTENDS Naturals, Sequences, Resources
CONSTANT Patience
Parcels == {"a", "b"}
(* --mpcal parcels {
  procedure Pay(ref bank, ref clock, cents, ref paid) variables outcome = Failed("none"); {
    pay: call Retry(ref bank, ref clock, [key |-> self, cents |-> cents], 3, 20, ref outcome);
    learn: paid := outcome.ok; return;
  }
  archetype AParcel(ref api, ref charge, ref clock, ref ledger, ref reports, cents, isInsured)
    variables shelf \in 1..3, isPaid = FALSE, deadline = 0, nudges = 0, fate = "waiting";
  {
    accept: call Pay(ref charge, ref clock, cents + shelf, ref isPaid);
    book: if (isInsured) { ledger := ledger + 1 }; deadline := clock + Patience;
    wait:
      while (fate = "waiting") {
        either with (c = api) {
          if (c.request = "collect") { fate := "collected" } else if (c.request = "nudge") { nudges := nudges + 1 };
          api := [id |-> c.id, reply |-> nudges];
        } or { await clock >= deadline; fate := "returned" }
      };
    report: reports := [parcel |-> self, fate |-> fate];
  }
  archetype AAuditor(ref desk, ref ledger) {
    audit: while (TRUE) { with (c = desk) { desk := [id |-> c.id, reply |-> ledger] } }
  }
  variables time = NewClock(2), booked = 0, reported = <<>>;
  process (Parcel \in Parcels) ==
    instance AParcel(NewEndpoint({"ask", "collect"}, 1), NewTaskWithKey({Ok(TRUE), Failed("timeout")}, "key"),
                     ref time, ref booked, ref reported, 100, FALSE)
    mapping @1 via Endpoint mapping @2 via Task mapping time via Clock mapping booked via Persistent
    mapping reported via OutputChannel;
  process (Auditor = "auditor") == instance AAuditor(NewEndpoint({0}, 1), ref booked)
    mapping @1 via Endpoint mapping booked via Persistent;
} *)
PaidIsCharged == \A id \in Parcels : isPaid[id] => Len(Effects(charge[id])) = 1
EndsWithFate == \A id \in Parcels : pc[id] \in {"report", "Done"} => fate[id] # "waiting"
NudgesGrow == [][\A id \in Parcels : nudges'[id] >= nudges[id]]_nudges
====
