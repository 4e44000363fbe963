---- MODULE LostUpdate ----
\* Plain PlusCal. Each label is one atomic step.
\* Check finds two threads that count to one.
\* To fix that, remove the label `store`.
EXTENDS Naturals

(* --algorithm LostUpdate
variables counter = 0;

process Thread \in 1..2
variables seen = 0;
begin
  load:  seen := counter;
  store: counter := seen + 1;
end process;
end algorithm; *)

CountsBoth == (\A t \in 1..2 : pc[t] = "Done") => counter = 2
====
