---- MODULE slow ----
\* Sections beside slow commits and slow answers.
EXTENDS Integers, Resources

(* --mpcal slow {
  mapping macro Shut { read { yield $variable; } write { await FALSE; yield $value; } }
  procedure Spoil(ref x, leaves) { spoil: x := {n \in Nat : n > 1}; if (leaves) { return; }; leave: return; }
  procedure Ignore(ref x) { ignore: return; }
  procedure HandOn() variables own = 0; { hand: own := {n \in Nat : n > 1}; call Ignore(ref own); return; }

  archetype ASpoiler(way) variables kept = 0; {
    start: if (way = "after a tail call") { call HandOn(); } else if (way # "not") { call Spoil(ref kept, way = "on return"); };
  }
  archetype ACopy(ref from, ref to) { copy: to := from; }
  archetype ARenew(ref from, ref to) { renew: to := from; }
  archetype AWrite(ref from, ref to) { copy: from := 1; to := 1; }
  archetype AWatch(ref clock) variables due = 0; { arm: due := clock + 200; watch: await clock >= due; }
  archetype ATill(ref api, ref ledger, ref log) {
    open: log := 1;
    sell: with (c = api) { ledger := 1; api := [id |-> c.id, reply |-> "sold"]; };
  }
  archetype ATurns(ref x, ref timer, ref ticks, writes) variables seen; {
    turn:
      \* @fair
      either { await timer; ticks := ticks + 1; goto turn; } or { if (writes) { x := ticks; } else { seen := x; }; };
  }
  archetype ALook(ref files[_], ref seen) {
    look:
      \* @fair
      either { goto look; } or { with (text = files["flag"]) { seen := text; await text = "up"; }; };
  }
  archetype AKnock(ref door) { knock: door := 1; }
  archetype ACount(ref n, ref pace) { count: while (TRUE) { await pace; n := n + 1; }; }
  archetype AEcho(ref from, ref x) { echo: x := from; assert x = from; }

  variables time = NewClock(1), lease = 0;
  process (Renewer = 1) == instance ARenew(ref time, ref lease) mapping time via Clock;
  process (Watchdog = 2) == instance AWatch(ref time) mapping time via Clock;
  process (Visitor = 3) == instance AKnock(0) mapping @1 via Shut;
} *)
====
