---- MODULE jobs ----
EXTENDS Naturals, Resources
CONSTANT Compute(_)
(* --mpcal jobs {
  archetype AJob(ref work, ref clock, due) variables result; {
    sleep: await clock >= due; result := Compute(self);
    try: call Retry(ref work, ref clock, self, 0, 10, ref result);
  }
} *)
====
