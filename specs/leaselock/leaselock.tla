---- MODULE leaselock ----
\* The lock of systems/raftkvs/client/locks.ts, against a store whose operations are atomic.
\* A contender is one call of `lock`. It has its own lease, and so its own key.
EXTENDS Integers, FiniteSets
CONSTANTS Contenders,
          Reliable,  \* these never crash, give up or lose their lease
          MostLosses \* a bound on the lost answers

VARIABLES revision, leases,
          created,   \* the revision that created each contender's key, or 0
          deleted,   \* the revision that last deleted it, or 0; this is what a watch reports
          late,      \* the contenders with an unanswered first transaction that may still take effect
          losses, pc,
          token,     \* Lock.revision
          awaited,   \* the key just ahead, and the revision at which it was seen
          fence,     \* the token of the last guarded write
          highest    \* only the properties read this: the greatest token of a guarded write
store == <<revision, leases, created, deleted>>
vars  == <<store, late, losses, pc, token, awaited, fence, highest>>

Init ==
  /\ revision = 1 /\ leases = Contenders /\ late = {} /\ losses = 0 /\ fence = 0 /\ highest = 0
  /\ created = [c \in Contenders |-> 0] /\ deleted = created /\ token = created
  /\ pc = [c \in Contenders |-> "enter"] /\ awaited = [c \in Contenders |-> <<c, 0>>]

(* The store. *)

Queue == {c \in Contenders : created[c] # 0}

\* The first transaction puts the key unless it exists. A put fails without its lease.
PutsKey(c) == created[c] = 0 /\ c \in leases
Enqueue(c) ==
  IF PutsKey(c) THEN /\ revision' = revision + 1 /\ created' = [created EXCEPT ![c] = revision']
                     /\ UNCHANGED <<leases, deleted>>
  ELSE UNCHANGED store

Remove(c) ==
  IF c \in Queue THEN /\ revision' = revision + 1 /\ created' = [created EXCEPT ![c] = 0]
                      /\ deleted' = [deleted EXCEPT ![c] = revision']
  ELSE UNCHANGED <<revision, created, deleted>>

\* Revocation or expiry. The contender need not notice.
EndLease(c) ==
  c \in leases /\ leases' = leases \ {c} /\ Remove(c) /\ UNCHANGED <<late, losses, pc, token, awaited, fence, highest>>

ArriveLate(c) ==
  c \in late /\ late' = late \ {c} /\ Enqueue(c) /\ UNCHANGED <<losses, pc, token, awaited, fence, highest>>

(* A contender. *)

Go(c, label) == pc' = [pc EXCEPT ![c] = label]

Enter(c) ==
  /\ pc[c] = "enter" /\ Enqueue(c)
  /\ token' = [token EXCEPT ![c] = created'[c]]
  /\ Go(c, IF c \notin leases THEN "gone" ELSE IF PutsKey(c) /\ Cardinality(Queue') = 1 THEN "hold" ELSE "look")
  /\ UNCHANGED <<late, losses, awaited, fence, highest>>

\* The other requests only read, so losing their answers changes nothing.
LoseAnswer(c) ==
  /\ pc[c] = "enter" /\ losses < MostLosses /\ losses' = losses + 1 /\ late' = late \cup {c}
  /\ UNCHANGED <<store, pc, token, awaited, fence, highest>>

Look(c) ==
  /\ pc[c] = "look"
  /\ LET ahead == {d \in Queue : created[d] < token[c]}
     IN IF created[c] # token[c] THEN Go(c, "gone") /\ UNCHANGED awaited
        ELSE IF ahead = {} THEN Go(c, "hold") /\ UNCHANGED awaited
        ELSE \E d \in ahead : /\ \A e \in ahead : created[e] <= created[d]
                              /\ Go(c, "wait") /\ awaited' = [awaited EXCEPT ![c] = <<d, revision>>]
  /\ UNCHANGED <<store, late, losses, token, fence, highest>>

\* After a compaction the client reads the key instead, and learns the same.
Wake(c) ==
  /\ pc[c] = "wait" /\ deleted[awaited[c][1]] > awaited[c][2]
  /\ Go(c, "look") /\ awaited' = [awaited EXCEPT ![c] = <<c, 0>>]
  /\ UNCHANGED <<store, late, losses, token, fence, highest>>

\* A wait with a time limit ends with one more look.
TimeOut(c) ==
  /\ pc[c] = "wait" /\ awaited' = [awaited EXCEPT ![c] = <<c, 0>>] /\ Go(c, "look")
  /\ UNCHANGED <<store, late, losses, token, fence, highest>>

Guard(c) == created[c] = token[c]

Write(c) ==
  /\ pc[c] = "hold" /\ Guard(c) /\ fence' = token[c] /\ highest' = IF fence' > highest THEN fence' ELSE highest
  /\ UNCHANGED <<store, late, losses, pc, token, awaited>>

\* A release, a crash, an aborted wait or a noticed loss. The lease ends afterwards.
Leave(c) ==
  /\ pc[c] # "gone" /\ Go(c, "gone") /\ awaited' = [awaited EXCEPT ![c] = <<c, 0>>]
  /\ UNCHANGED <<store, late, losses, token, fence, highest>>

Step(c) == Enter(c) \/ Look(c) \/ Wake(c) \/ (pc[c] = "hold" /\ Leave(c)) \/ (pc[c] = "gone" /\ EndLease(c))

Next == \E c \in Contenders :
  \/ Step(c) \/ Write(c) \/ LoseAnswer(c) \/ ArriveLate(c)
  \/ c \notin Reliable /\ (TimeOut(c) \/ Leave(c) \/ EndLease(c))

Spec == Init /\ [][Next]_vars /\ \A c \in Contenders : WF_vars(Step(c))

(* Properties. *)

Holders == {c \in Contenders : pc[c] = "hold" /\ c \in leases}

OneHolder     == Cardinality(Holders) <= 1
HolderIsFirst == \A c \in Holders : \A d \in Queue : token[c] <= created[d]
FenceGrows    == fence = highest
TokensGrow    == [][\A c \in Contenders : pc[c] # "hold" /\ pc'[c] = "hold" => token'[c] > highest]_vars
KeepsPlace    == [][\A c \in Queue : created'[c] \in {0, created[c]}]_vars
Acquires      == \A c \in Reliable : <>(pc[c] = "hold")
====
