---------------------------------------------- MODULE RaftConstants ----------------------------------------------
(* The parameters of the protocol, and the ids of its processes. *)
EXTENDS RaftBase

CONSTANTS
  NumServers,
  NumClients,          \* clients with an id in the configuration file
  NumGuests,           \* clients without one; only models need their number
  AddedServers,        \* servers beyond NumServers that the configuration file lists, or that a learner remembers
  MaxAppendEntries,    \* the most entries in one AppendEntries request
  MaxApply,            \* the most entries applied in one step
  MaxSessions,         \* above this number, idle sessions expire
  SendPulses,          \* TRUE: a small urgent message accompanies every heartbeat
  Thrifty,             \* TRUE: the leader first serves the followers that its last commit or read needed
  ExploreFail,         \* TRUE: servers may crash; only for models
  Debug,               \* TRUE: print elections

  \* Values that the implementation's resources understand.
  LeaderTimeoutReset,  \* restarts the timer that it is written to
  LogConcat,           \* appends .entries to a persistent log
  LogPop,              \* deletes its last .cnt entries
  LogDrop,             \* deletes its first .cnt entries
  LogReset,            \* empties it; the next entry has index .dropped + 1

  \* Operators that the host implements, because they depend on bytes or on the order of keys, or must be fast on
  \* large data. ModelEnvironment has definitions for models.
  Fitting(_),          \* (entries): how many of them, from the first, fit into one message
  SnapshotPart(_, _),  \* (state machine, cursor): the next part that fits into one message
  Listing(_, _, _),    \* (command, data, keys): the pairs that a List command finds
  WithoutKey(_, _),    \* (function, key): the same as Without
  Rank(_, _),          \* (set, key): the number of elements that precede the key
  KeyAt(_, _)          \* (set, n): the element that n - 1 others precede

ASSUME NumServers \in Nat /\ NumServers > 0
ASSUME NumClients \in Nat
ASSUME MaxAppendEntries \in Nat /\ MaxAppendEntries > 0
ASSUME MaxApply \in Nat /\ MaxApply > 0
ASSUME MaxSessions \in Nat

(* Each archetype of a server has its own process id. AServer's is also the server's id. *)

ServerSet                   == 1..NumServers
ServerRequestVoteSet        == (1 * NumServers + 1)..(2 * NumServers)
ServerAppendEntriesSet      == (2 * NumServers + 1)..(3 * NumServers)
ServerAdvanceCommitIndexSet == (3 * NumServers + 1)..(4 * NumServers)
ServerBecomeLeaderSet       == (4 * NumServers + 1)..(5 * NumServers)
ServerCrasherSet            == IF ExploreFail THEN (5 * NumServers + 1)..(6 * NumServers) ELSE {}
ClientSet                   == (6 * NumServers + 1)..(6 * NumServers + NumClients)
GuestSet                    == (6 * NumServers + NumClients + 1)..(6 * NumServers + NumClients + NumGuests)
ServerReconfigureSet        == (-NumServers)..(-1)
ServerTakeSnapshotSet       == (-2 * NumServers)..(-NumServers - 1)
ServerJoinSet               == (-3 * NumServers)..(-2 * NumServers - 1)
ServerExpireLeasesSet       == (-4 * NumServers)..(-3 * NumServers - 1)

\* The servers that found the cluster. A model may override this, and add the others later.
Founders == ServerSet

\* The servers whose addresses a process knows when it starts.
Contacts == Founders \cup AddedServers

\* Larger ids belong to clients.
MaxServerId == 6 * NumServers

\* The processes that have a mailbox.
NodeSet == ServerSet \cup ClientSet \cup GuestSet
==================================================================================================================
