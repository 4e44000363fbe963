---- MODULE awaiting ----
(* Raft with crash-stop servers. It awaits its election timer, but does not write it when an election begins. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANT Servers

IsQuorum(servers) == 2 * Cardinality(servers) > Cardinality(Servers)
TermAt(log, index) == IF index = 0 THEN 0 ELSE log[index].term
IsUpToDate(candidate, own) ==
  \/ TermAt(candidate, Len(candidate)) > TermAt(own, Len(own))
  \/ TermAt(candidate, Len(candidate)) = TermAt(own, Len(own)) /\ Len(candidate) >= Len(own)

Initial == [role |-> "follower", term |-> 0, votedFor |-> 0, votes |-> {}, log |-> <<>>, match |-> [i \in Servers |-> 0]]

\* The state of a server after it has seen a term.
Updated(s, term) == IF term > s.term THEN [Initial EXCEPT !.term = term, !.log = s.log] ELSE s

RECURSIVE ValueAt(_, _, _)
ValueAt(log, index, key) ==
  IF index = 0 THEN "none"
  ELSE IF log[index].request.type = "put" /\ log[index].request.key = key THEN log[index].request.value
  ELSE ValueAt(log, index - 1, key)

(*
--mpcal awaiting {
  archetype AHandler(ref net[_], ref state, ref leaderTimeout) {
    handle: while (TRUE) {
      with (m = net[self], s = Updated(state, m.term)) {
        if (m.term < s.term) {
          skip;
        } else if (m.type = "candidate" /\ s.votedFor \in {0, m.from} /\ IsUpToDate(m.log, s.log)) {
          state := [s EXCEPT !.votedFor = m.from];
          net[m.from] := [type |-> "vote", term |-> s.term, from |-> self];
        } else if (m.type = "vote" /\ s.role = "candidate") {
          state := [s EXCEPT !.votes = @ \cup {m.from}, !.role = IF IsQuorum(s.votes \cup {m.from}) THEN "leader" ELSE @];
        } else if (m.type = "leader") {
          \* A message holds the whole log. One that was overtaken must not shorten ours.
          state := [s EXCEPT !.role = IF m.from = self THEN @ ELSE "follower",
                             !.log = IF IsUpToDate(m.log, @) THEN m.log ELSE @];
          leaderTimeout := TRUE;
          net[m.from] := [type |-> "stored", term |-> s.term, from |-> self, length |-> Len(m.log)];
        } else if (m.type = "stored") {
          state := [s EXCEPT !.match[m.from] = m.length];
        } else {
          state := s;
        };
      };
    };
  }

  procedure Broadcast(ref net[_], s)
    variables to = 1;
  {
    send: while (to \in Servers) {
      net[to] := [type |-> s.role, term |-> s.term, from |-> self, log |-> s.log];
      to := to + 1;
    };
    return;
  }

  archetype ACandidate(ref net[_], ref state, ref leaderTimeout) {
    stand: while (TRUE) {
      await leaderTimeout;
      with (s = state) {
        await s.role # "leader";
        state := [Updated(s, s.term + 1) EXCEPT !.role = "candidate", !.votedFor = self];
      };
      call Broadcast(ref net[_], state);
    };
  }

  archetype AReplicator(ref net[_], ref state, ref heartbeat) {
    replicate: while (TRUE) {
      await heartbeat;
      with (s = state) { await s.role = "leader"; };
      call Broadcast(ref net[_], state);
    };
  }

  \* Gets go through the log too.
  archetype AFront(ref state, ref requests, ref answers)
    variables term = 0, index = 0;
  {
    propose: while (TRUE) {
      with (s = state, request = requests) {
        await s.role = "leader";
        term := s.term;
        index := Len(s.log) + 1;
        state := [s EXCEPT !.log = Append(@, [term |-> s.term, request |-> request])];
      };
    answer:
      with (s = state) {
        if (s.term = term) {
          await IsQuorum({i \in Servers : s.match[i] >= index});
          answers := ValueAt(s.log, index, s.log[index].request.key);
        };
      };
    };
  }
}
*)
====
