---- MODULE commit ----
\* Two-phase commit. Each participant's vote is an input.
EXTENDS Naturals, FiniteSets, Resources
CONSTANTS Coordinator, Participants
ASSUME Several == Cardinality(Participants) > 1
(* --mpcal commit {
  archetype ACoordinator(ref net[_], ref outcome) variables todo = Participants, heard = {}, all = TRUE; {
    ask: while (todo # {}) with (p \in todo) { net[p] := [type |-> "prepare"]; todo := todo \ {p} };
    collect: while (heard # Participants) with (m = net[self]) { heard := heard \cup {m.from}; all := all /\ m.yes };
    decide: outcome := [commit |-> all, heard |-> heard]; todo := Participants;
    tell: while (todo # {}) with (p \in todo) {
      net[p] := [type |-> IF all THEN "commit" ELSE "abort"];
      todo := todo \ {p};
    };
  }
  archetype AParticipant(ref net[_], ref vote, ref state) {
    prepare: await net[self].type = "prepare"; net[Coordinator] := [from |-> self, yes |-> vote];
    learn: state := net[self].type;
  }
  variables network = NewMailboxes({Coordinator} \cup Participants);
  process (C = Coordinator) == instance ACoordinator(ref network[_], <<>>)
    mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;
  process (P \in Participants) == instance AParticipant(ref network[_], NewInputChannel(BOOLEAN, 1), <<>>)
    mapping @1[_] via TcpMailbox mapping @2 via InputChannel mapping @3 via OutputChannel;
} *)
Agreed == \A p, q \in Participants : state[p] # <<>> /\ state[q] # <<>> => state[p] = state[q]
====
