------------------------------ MODULE Couriers ------------------------------
(* Nodes pass their versions to each other, and the refinement mapping       *)
(* chooses messages from the network. The parts of the mapping pay for their *)
(* caches. The abstract action reads almost all of two states, and does not. *)
EXTENDS Integers, FiniteSets
CONSTANTS Nodes, Versions
VARIABLES version, inbox, awake, hasCrashed

Init ==
  /\ version = [n \in Nodes |-> 0]
  /\ inbox = [n \in Nodes |-> {}]
  /\ awake = [n \in Nodes |-> TRUE]
  /\ hasCrashed = FALSE

Write(n) ==
  /\ awake[n] /\ version[n] < Versions
  /\ version' = [version EXCEPT ![n] = @ + 1]
  /\ UNCHANGED <<inbox, awake, hasCrashed>>
Send(n, to) ==
  /\ awake[n] /\ Cardinality(inbox[to]) < 2
  /\ inbox' = [inbox EXCEPT ![to] = @ \cup {[from |-> n, version |-> version[n]]}]
  /\ UNCHANGED <<version, awake, hasCrashed>>
Receive(n, m) ==
  /\ version' = [version EXCEPT ![n] = IF m.version > @ THEN m.version ELSE @]
  /\ inbox' = [inbox EXCEPT ![n] = @ \ {m}]
  /\ awake' = [awake EXCEPT ![n] = TRUE]
  /\ UNCHANGED hasCrashed
Sleep(n) == awake[n] /\ awake' = [awake EXCEPT ![n] = FALSE] /\ UNCHANGED <<version, inbox, hasCrashed>>
Next ==
  \E n \in Nodes :
    \/ Write(n) \/ Sleep(n)
    \/ \E to \in Nodes \ {n} : Send(n, to)
    \/ \E m \in inbox[n] : Receive(n, m)

Newest(n) == CHOOSE m \in inbox[n] : \A other \in inbox[n] : other.version <= m.version
known == [n \in Nodes |-> IF inbox[n] # {} /\ Newest(n).version > version[n] THEN Newest(n).version ELSE version[n]]

Learn(n) == \E v \in known[n]..Versions : known' = [known EXCEPT ![n] = v]
Toggle(n) == awake' = [awake EXCEPT ![n] = ~@] /\ UNCHANGED known
Refinement == [][\E n \in Nodes : Toggle(n) \/ (Learn(n) /\ UNCHANGED awake)]_<<known, awake>>
=============================================================================
