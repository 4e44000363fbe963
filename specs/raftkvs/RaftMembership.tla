--------------------------------------------- MODULE RaftMembership ----------------------------------------------
(* Configurations and quorums (thesis, chapter 4). Part 8 of raftkvs.tla explains learners and incarnations. *)
EXTENDS RaftConstants, RaftLog

\* Stands for the address of a server that has left.
Removed == "removed"

\* An incarnation has a name, and the index of the entry that accepted it.
NoIncarnation == [name |-> Unknown, index |-> 0]

\* The configuration before the first one is logged.
InitialMembers ==
  [index        |-> 0,                                  \* of its log entry
   cluster      |-> Unknown,                            \* the cluster's name
   servers      |-> [i \in Founders |-> Unknown],       \* the address of each server
   incarnations |-> [i \in Founders |-> NoIncarnation],
   voters       |-> Founders,                           \* the servers that count for elections and commits
   leaving      |-> {}]                                 \* the server that this configuration removed

IsMembersEntry(entry) == entry.cmd.type = Members \/ entry.cmd.type = ChangeServer

HasMembers(entries) == \E k \in 1..Len(entries) : IsMembersEntry(entries[k])

\* The last configuration in a log, or `known` if it has none.
LastMembers(xlog, known) ==
  LET found == SelectSeq(xlog.entries, IsMembersEntry) IN IF found = <<>> THEN known ELSE found[Len(found)].cmd.members

IsMember(members, server)  == server \in DOMAIN members.servers /\ members.servers[server] # Removed
IsRemoved(members, server) == server \in DOMAIN members.servers /\ members.servers[server] = Removed

\* The set s contains a majority of the voters.
HasQuorum(members, s) == Cardinality({k \in members.voters : k \in s}) * 2 > Cardinality(members.voters)

\* The servers that a candidate asks: all that may have data, as far as its configuration shows.
Electorate(members) == members.voters \cup {j \in Contacts : ~IsRemoved(members, j)}

\* Thesis 4.2.2: a server that is no member may still be needed to commit its own removal. It may also have the best log
\* that is left after a loss of data. An operator then makes it a learner.
MayStandOutside(members, server, committed, isLearner) ==
  (server \in members.leaving /\ committed < members.index) \/ (isLearner /\ IsRemoved(members, server))

\* The origin that a learner notes for itself once it acts on an operator's trust. Its votes carry this as their name.
Trusted == "trusted"

IsTrusted(server, origins) == server \in DOMAIN origins /\ origins[server] = Trusted

(* In an election, `learners` has j for the vote of learner j, or -j if that is trusted. It has Nil if the candidate
   is not yet a voter. Such a member may have the best log, so it may stand, but it needs a unanimous election. *)

\* Section 5.2: a majority wins. Learners count only in a unanimous election, whose winner has the best log left.
WinsElection(members, granted, learners) ==
  (Nil \notin learners /\ HasQuorum(members, granted \ learners)) \/ Electorate(members) \subseteq granted

InitialLearnerVotes(members, server, isLearner, isTrusted) ==
  (IF server \in members.voters \cup members.leaving THEN {} ELSE {Nil})
  \cup (IF isTrusted THEN {-server} ELSE IF isLearner THEN {server} ELSE {})

\* A majority may have committed an entry that none of the winner's voters still has.
MayLackWrites(members, granted, learners) ==
  HasQuorum(members, {j \in members.voters : j \notin granted \/ j \in learners \/ -j \in learners})

\* A leader's `learners` map each one to its incarnation's `name`, the index `since` which the leader knows that, and
\* the term in which it `voted` for this server, or 0.
Learner(name, since, voted) == [name |-> name, since |-> since, voted |-> voted]

LearnersThatVoted(learners, term) == [j \in {k \in DOMAIN learners : learners[k].voted = term} |-> learners[j]]

\* A majority has directories that did not elect the leader of this term. With their earlier ones, they may have elected
\* another leader and committed its entries.
MayBeDeposed(members, learners, term) == HasQuorum(members, {j \in DOMAIN learners : learners[j].voted # term})

\* Founders with new directories may start a cluster without the silent servers, if they are a majority of all
\* contacts. A majority of the founders is not enough: it may be a minority of a cluster that has grown.
MayFound(new) == Cardinality(new \cap Founders) * 2 > Cardinality(Contacts)

\* The configuration after an operator adds or removes a server. An added server does not vote yet.
WithServer(members, server, address) ==
  IF address = Removed
  THEN [members EXCEPT !.servers[server] = Removed, !.voters = @ \ {server}, !.leaving = {server}]
  ELSE [members EXCEPT !.servers      = [Padded(@, server, Removed) EXCEPT ![server] = address],
                       !.incarnations = Padded(@, server, NoIncarnation)]

\* The live servers, except learners whose incarnation is not accepted yet.
Working(members, learners, live) ==
  {j \in live : j \in DOMAIN learners => learners[j].name = members.incarnations[j].name}

\* The reason to refuse an operator's change, or NoValue. A removal must leave a working majority.
Refusal(members, server, address, working) ==
  IF server \notin 1..MaxServerId THEN "id"
  ELSE IF address # Removed THEN (IF IsMember(members, server) THEN "member" ELSE NoValue)
  ELSE IF ~IsMember(members, server) THEN "stranger"
  ELSE IF ~HasQuorum(WithServer(members, server, address), working) THEN "quorum"
  ELSE NoValue

\* versions.old are the founders known to run version 1, and versions.new those known to be upgraded.
IsUpgraded(versions, server) == server \in versions.new \/ server \notin Founders
==================================================================================================================
