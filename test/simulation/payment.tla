---- MODULE payment ----
EXTENDS Resources
CONSTANT HasKey
Outcomes == {Ok("paid"), Failed("timeout")}
(* --mpcal payment {
  archetype AOrder(ref charge, ref clock, ref out) variables result = Failed("none"); {
    pay: call Retry(ref charge, ref clock, [order |-> self], 0, 50, ref result);
    report: out := result.value;
  }
  variables bank = IF HasKey THEN NewTaskWithKey(Outcomes, "order") ELSE NewTaskWithEffects(Outcomes),
            time = NewClock(100), outputs = <<>>;
  process (Order = "shop") == instance AOrder(ref bank, ref time, ref outputs)
    mapping bank via Task mapping time via Clock mapping outputs via OutputChannel;
} *)
AtMostOnce == Len(Effects(bank)) <= 1
====
