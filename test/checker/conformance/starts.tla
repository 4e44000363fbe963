---- MODULE starts ----
EXTENDS Integers, Resources
CONSTANT Guests
(* --mpcal starts {
  archetype AWorker(ref clock, ref timer, ref runs, ref hits, ref out)
  variables began = clock, wasDue = timer, earlier = runs, seen = hits; {
    count: runs := runs + 1; hits := 1;
    pause: await clock >= began + 30;
    report: out := <<began, wasDue, earlier, seen>>;
  }
  archetype AGuest(ref clock, ref visits, ref out) variables came = clock, before = visits; {
    enter: visits := visits + 1;
    stay: await clock >= came + 30;
    leave: out := <<came, before>>;
  }
  variables time = NewClock(2), counter = NewGrowOnlyCounter, visitCount = 0;
  process (Worker \in {"plain", "durable"}) == instance AWorker(NewClock(2), NewTimer, 0, ref counter, <<>>)
    mapping @1 via Clock mapping @2 via Timer mapping @3 via Persistent mapping @4 via Crdt mapping @5 via OutputChannel;
  process (Guest \in Guests) == instance AGuest(ref time, ref visitCount, <<>>)
    mapping time via Clock mapping visitCount via Persistent mapping @3 via OutputChannel;
} *)
====
