---- MODULE Tickets ----
\* Plain TLA+. Check finds two buyers who get the last ticket.
EXTENDS Integers
CONSTANT Buyers
VARIABLES left, looked

Init == left = 1 /\ looked = {}

Look(b) == /\ left > 0
           /\ looked' = looked \cup {b}
           /\ UNCHANGED left
Buy(b) == /\ b \in looked
          /\ left' = left - 1
          /\ looked' = looked \ {b}
Next == \E b \in Buyers : Look(b) \/ Buy(b)

NotOversold == left >= 0
====
