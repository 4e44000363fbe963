---- MODULE gossip ----
\* A state-based CRDT behind the nested protocol, in the shape that PGo's specs have: the tags and the type are
\* constants, and the channels are indexed.
EXTENDS Integers, Sequences, FiniteSets, TLC, Resources
CONSTANTS Replicas, Rigs, ZERO_VALUE, COMBINE_FN(_, _), UPDATE_FN(_, _, _), VIEW_FN(_)
CONSTANTS READ_REQ, WRITE_REQ, PRECOMMIT_REQ, COMMIT_REQ, ABORT_REQ
CONSTANTS READ_ACK, WRITE_ACK, PRECOMMIT_ACK, COMMIT_ACK, ABORT_ACK

NoShares == [replica \in Replicas |-> 0]
Larger(a, b) == [replica \in Replicas |-> IF a[replica] > b[replica] THEN a[replica] ELSE b[replica]]
Added(replica, shares, amount) == [shares EXCEPT ![replica] = @ + amount]
RECURSIVE SumOver(_, _)
SumOver(shares, ids) == IF ids = {} THEN 0 ELSE LET id == CHOOSE id \in ids : TRUE IN shares[id] + SumOver(shares, ids \ {id})
Sum(shares) == SumOver(shares, Replicas)

(* --mpcal gossip {
  archetype ACRDTResource(ref in[_], ref out[_], ref network[_], ref peers, ref timer)
    variables state = ZERO_VALUE, draft = ZERO_VALUE, isOpen = FALSE, untold = {};
  {
    serve: while (TRUE) {
      either {
        with (request = in[self], base = IF isOpen THEN draft ELSE state) {
          if (request.tpe = READ_REQ) {
            draft := base; isOpen := TRUE;
            out[self] := [tpe |-> READ_ACK, value |-> VIEW_FN(base)];
          } else if (request.tpe = WRITE_REQ) {
            draft := UPDATE_FN(self, base, request.value); isOpen := TRUE;
            out[self] := [tpe |-> WRITE_ACK];
          } else if (request.tpe = PRECOMMIT_REQ) {
            out[self] := [tpe |-> PRECOMMIT_ACK];
          } else if (request.tpe = COMMIT_REQ) {
            if (COMBINE_FN(state, draft) # state) { untold := peers \ {self}; };
            state := COMBINE_FN(state, draft); draft := ZERO_VALUE; isOpen := FALSE;
            out[self] := [tpe |-> COMMIT_ACK];
          } else {
            assert request.tpe = ABORT_REQ;
            draft := ZERO_VALUE; isOpen := FALSE;
            out[self] := [tpe |-> ABORT_ACK];
          };
        };
      } or {
        state := COMBINE_FN(state, network[self]);
      } or {
        await timer;
        with (peer \in untold) { network[peer] := state; untold := untold \ {peer}; };
      };
    };
  }

  \* Adds 1 in each round, and never sees the count fall.
  archetype ATestRig(ref crdt, rounds, total, ref counts)
    variables round = 0, last = 0;
  {
    add: while (round < rounds) {
      crdt := 1;
      with (count = crdt) { assert count > last; last := count; counts := count; };
      round := round + 1;
    };
    settle: with (count = crdt) { await count = total; counts := count; };
  }

  variables sections = [replica \in Replicas |-> NewNested({1}, 2)], net = NewMailboxes(Replicas),
            counter = NewGrowOnlyCounter;

  fair process (Replica \in Replicas) ==
    instance ACRDTResource(ref sections[_], ref sections[_], ref net[_], Replicas, NewTimer)
    mapping @1[_] via Nested mapping @2[_] via Nested mapping net[_] via TcpMailbox mapping @5 via ElectionTimer;
  fair process (Rig \in Rigs) == instance ATestRig(ref counter, self, 6, <<>>)
    mapping counter via Crdt mapping @4 via OutputChannel;
} *)

\* Within a transaction, each write raises the next read by 1.
ReadsOwnWrites ==
  \A replica \in Replicas : LET section == sections[replica].section IN
    \A i \in DOMAIN section : section[i].kind = "read" => section[i].value >= Cardinality({j \in 1..i : section[j].kind = "write"})
OnlyCommitsCount ==
  \A replica \in Replicas : LET done == sections[replica].committed IN
    state[replica][replica] = Cardinality(UNION {{<<i, j>> : j \in {k \in DOMAIN done[i] : done[i][k].kind = "write"}} : i \in DOMAIN done})
====
