-------------------------------------------- MODULE ModelConstraints ---------------------------------------------
(* The constraints that bound and prune models.

   raftkvs.tla instantiates this module, which binds each constant and variable below to the one of the same name. *)
EXTENDS Integers, FiniteSets, Bags

CONSTANTS NumServers, ServerSet, NodeSet, MaxTerm, MaxCommitIndex, MaxNodeFail, BufferSize,
          Follower, Leader, ClientRequests, JoinRequest, Unknown, Trusted, LastIndex(_), LearnerOf(_)

VARIABLES state, currentTerm, log, commitIndex, appendEntriesCh, heartbeat, preVotes, isHandingOver, network, pc

(* Bounds. *)

LimitTerm == \A i \in ServerSet : currentTerm[i] <= MaxTerm

LimitCommitIndex == \A i \in ServerSet : commitIndex[i] <= MaxCommitIndex

LimitLog == \A i \in ServerSet : LastIndex(log[i]) <= MaxCommitIndex

LimitNodeFailure == Cardinality({i \in ServerSet : ~network[i].enabled}) <= MaxNodeFail

LimitNetwork == \A n \in NodeSet : BagCardinality(network[n].bag) <= BufferSize

UntilElected == \A i \in ServerSet : state[i] # Leader

UntilServing == \A i \in ServerSet : state[i] = Leader => commitIndex[i] < LastIndex(log[i])

(* Pruning. These constraints exclude possible behaviours, so that a search reaches longer ones. *)

\* At most one archetype is in an inner loop.
OneLoop ==
  LET Loops == {"askLoop", "answerLoop", "requestVoteLoop", "appendEntriesLoop", "applyLoop"}
  IN Cardinality({p \in DOMAIN pc : pc[p] \in Loops}) <= 1

\* Clients send requests only to leaders.
LeadersAsked ==
  \A i \in ServerSet : \A message \in BagToSet(network[i].bag) : message.mtype \in ClientRequests => state[i] = Leader

\* Servers 1 and 2 take turns to stand for election. The others only vote.
TwoCandidates == \A i \in ServerSet : state[i] # Follower => i = IF currentTerm[i] % 2 = 1 THEN 1 ELSE 2

\* Only server 1 times out. It is elected in term 2, and all servers have its no-op before a request or a hand-over.
FirstLeads ==
  /\ \A i \in ServerSet \ {1} : preVotes[i] = {}
  /\ (isHandingOver[1] \/ \E message \in BagToSet(network[1].bag) : message.mtype \in ClientRequests)
       => \A i \in ServerSet : LastIndex(log[i]) >= 2

\* Server 3 takes no part in founding the cluster.
ThirdIsLate ==
  \A i \in ServerSet : \A message \in BagToSet(network[i].bag) :
    message.mtype = JoinRequest => 3 \notin {message.msource, i}

\* Learners send nothing before they act on the operator's trust, and only server 1 times out.
TrustedAtOnce ==
  /\ \A i \in ServerSet : \A message \in BagToSet(network[i].bag) : LearnerOf(message) \in {Unknown, Trusted}
  /\ \A i \in ServerSet \ {1} : preVotes[i] = {} /\ state[i] = Follower

\* Server 1 gets no message from server 2, so it does not hear of its successor. False suspicions drop those messages.
DeafServer == \A message \in BagToSet(network[1].bag) : message.msource # 2

\* An action constraint: no message is received while a server is in a loop that sends.
LoopsAtOnce ==
  (\E p \in DOMAIN pc : pc[p] \in {"askLoop", "requestVoteLoop", "appendEntriesLoop"})
    => \A n \in NodeSet : BagCardinality(network'[n].bag) >= BagCardinality(network[n].bag)

\* An action constraint: a leader sends one heartbeat when it is elected, and no more.
FewHeartbeats ==
  \A i \in ServerSet :
    LET p == 2 * NumServers + i IN heartbeat'[p] => (heartbeat[p] \/ appendEntriesCh'[i] # appendEntriesCh[i])
==================================================================================================================
