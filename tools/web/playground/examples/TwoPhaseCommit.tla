---- MODULE TwoPhaseCommit ----
\* Shards vote on a transaction, and one "no" aborts it.
\* This spec is correct. Run it, or break it and check again.
EXTENDS Naturals, Resources
CONSTANT N
Shards == 1..N

(* --mpcal TwoPhaseCommit {
  archetype ALeader(ref net[_])
    variables i = 0, decision = "commit";
  {
    prepare: while (i < N) { i := i + 1; net[i] := "prepare"; };
    collect: while (i > 0) {
               if (net[self] = "no") { decision := "abort"; };
               i := i - 1;
             };
    decide:  while (i < N) { i := i + 1; net[i] := decision; };
  }

  archetype AShard(ref net[_]) variables state = "working"; {
    vote:  await net[self] = "prepare";
           either { net[0] := "yes"; state := "prepared"; }
           or     { net[0] := "no"; state := "abort"; goto Done; };
    learn: state := net[self];
  }

  variables net = NewMailboxes(0..N);

  fair process (Leader = 0) == instance ALeader(ref net[_])
    mapping net[_] via TcpMailbox;
  fair process (Shard \in Shards) == instance AShard(ref net[_])
    mapping net[_] via TcpMailbox;
} *)

Agreement ==
  ~\E a, b \in Shards : state[a] = "commit" /\ state[b] = "abort"

AllDecide == \A s \in Shards : <>(state[s] \in {"commit", "abort"})
====
