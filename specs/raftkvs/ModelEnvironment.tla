-------------------------------------------- MODULE ModelEnvironment ---------------------------------------------
(* What only models need: bounds, initial states, scenarios, and stand-ins for the host's operators and resources. *)
EXTENDS RaftLevels, RaftSnapshots

CONSTANTS
  PerfectDetector,    \* TRUE: failure detectors suspect exactly the crashed servers
  NumRequests,        \* the total number of requests
  RequestTypes,       \* a subset of {Get, Put, Delete, CompareAndSet, List, ChangeServer, Batch, Watch}
  RequestKeys,        \* a subset of KeySet
  MaxClientTimeouts,  \* the total number of client timeouts
  MaxElections,       \* the total number of election timeouts, or 0 for no limit
  MaxTerm,
  MaxCommitIndex,
  MaxNodeFail,
  BufferSize          \* the most messages in flight to one node

PerServer(value) == [i \in ServerSet |-> value]

(* A configuration file may override the next definitions. *)

\* TRUE: no server runs version 1.
AllAreNew == FALSE

\* The last index that a snapshot may replace, or 0 for no snapshots.
CompactUpTo == 0

\* TRUE: the store may be full at any time, and users may abandon any request.
RequestsMayFail == FALSE

\* The servers that start with a new or copied data directory.
EmptiedServers == {}

\* TRUE: an operator trusts those directories.
AreTrusted == FALSE

\* Guests give each request one of these idempotency keys, if there are any.
IdempotencyKeys == {}

\* {0}: an operator tells server 1 to hand over, once it leads.
OperatorSet == {}

\* The servers of an earlier version, which know neither idempotency keys nor TimeoutNow.
OutdatedServers == {}

\* The servers whose level the others may not know at any time, as after a restart.
SilentServers == {}

\* The level of the servers that are not outdated.
NewLevel == KeysLevel

\* The last time that the servers' clocks reach.
MaxTime == 0

\* The Unix time in milliseconds at the start.
InitialTime == 0

\* Replaces RecoveryTerm in the models with a real InitialTime, because MaxTerm would exclude each recovery.
SameTerm(term, time) == term

\* FALSE: new founders wait for all others, as they do when they know of an earlier directory.
FoundersMayTimeOut == TRUE

\* The servers that start as leaders.
InitialLeaders == {}

\* The last revision that the servers gave out before they lost their data.
LostRevision == 2

InitialTerm == 0
InitialLogs == PerServer(EmptyLog)

(* Values for those overrides, and for Founders. *)

Always       == TRUE
Never        == FALSE
FirstServer  == {1}
SecondServer == {2}
ThirdServer  == {3}
OtherServers == ServerSet \ {1}
AllServers   == ServerSet
OneOperator  == {0}
TwoKeys      == {"a", "b"}
OneReceipt   == 1

(* The other initial values. *)

InitialRoles          == [i \in ServerSet |-> IF i \in InitialLeaders THEN Leader ELSE Follower]
InitialMatchIndex     == [i \in ServerSet |->
                            [PerServer(0) EXCEPT ![i] = IF i \in InitialLeaders THEN LastIndex(InitialLogs[i]) ELSE 0]]
InitialSignals        == [i \in ServerSet |-> IF i \in InitialLeaders THEN <<TRUE>> ELSE <<>>]
InitialPersistentLogs == [i \in ServerSet |-> [dropped |-> InitialLogs[i].index, entries |-> InitialLogs[i].entries]]
InitialConfigurations == [i \in ServerSet |-> LastMembers(InitialLogs[i], InitialMembers)]
InitialIncarnations   == [i \in ServerSet |-> "directory" \o ToString(i)]
InitialLevels         == [i \in ServerSet |-> IF i \in OutdatedServers THEN FirstLevel ELSE NewLevel]
InitialVersions       == IF AllAreNew THEN [old |-> {}, new |-> Founders, levels |-> InitialLevels]
                         ELSE [old |-> Founders, new |-> {}, levels |-> <<>>]
InitialKnownServers   == PerServer([isMember |-> TRUE, isOld |-> ~AllAreNew, cluster |-> Unknown])

(* Requests. *)

Key1   == "key1"
Key2   == "key2"
KeySet == {Key1, Key2}
Value1 == "value1"

\* Request number n. Every write has a different value. ChangeServer adds the last server, or removes the first.
ModelRequest(type, key, n) ==
  LET request == [session |-> 1, nonce |-> 1, type |-> type, key |-> key,
                  value |-> IF type \in {Put, CompareAndSet} THEN Value1 \o ToString(n) ELSE NoValue]
  IN CASE type = CompareAndSet -> request @@ [expected |-> <<>>]
       [] type = List -> [request EXCEPT !.key = NoValue] @@ [from |-> NoValue, limit |-> 2]
       [] type = ChangeServer -> IF n = 1 /\ NumServers \notin Founders
                                 THEN [value |-> "address", server |-> NumServers] @@ request
                                 ELSE [value |-> Removed, server |-> 1] @@ request
       [] type = Batch -> request @@ [ops |-> <<[op |-> "grant", id |-> "lease", ttl |-> 1, at |-> 0]>>]
       [] type = Watch -> request @@ [end |-> <<>>, start |-> 2]
       [] OTHER -> request

\* The forms of a request with each idempotency key. All have one value, so that a user can repeat them.
Keyed(request) ==
  IF IdempotencyKeys = {} THEN {request}
  ELSE {[value |-> Value1, once |-> [key |-> k, digest |-> request.type \o request.key]] @@ request :
          k \in IdempotencyKeys}

AsGuest(request) == [request EXCEPT !.session = Nil]

(* The network and the disk, for the mapping macros. *)

\* A node's link after a message is sent to it. A crashed node gets nothing.
Sent(link, message) == IF link.enabled THEN [link EXCEPT !.bag = @ (+) SetToBag({message})] ELSE link

Received(link, message) == [link EXCEPT !.bag = @ (-) SetToBag({message})]

\* A persistent log after a command. `dropped` counts the entries before its first one.
Persisted(disk, command) ==
  CASE command.cmd = LogConcat -> [disk EXCEPT !.entries = @ \o command.entries]
    [] command.cmd = LogPop    -> [disk EXCEPT !.entries = SubSeq(@, 1, Len(@) - command.cnt)]
    [] command.cmd = LogDrop   -> [dropped |-> disk.dropped + command.cnt,
                                   entries |-> SubSeq(disk.entries, command.cnt + 1, Len(disk.entries))]
    [] command.cmd = LogReset  -> [dropped |-> command.dropped, entries |-> <<>>]

(* Stand-ins for the operators that the host implements. *)

ModelFitting(entries) == Len(entries)

\* Sends the data in one part, and the rest in another.
ModelPart(xsm, after) ==
  IF after = <<>>
  THEN [data |-> xsm.data, sessions |-> <<>>, last |-> <<"data">>, isLast |-> FALSE]
  ELSE [data |-> <<>>, sessions |-> xsm.sessions, last |-> <<"sessions">>, isLast |-> TRUE]
       @@ (IF HasReceipts(xsm) THEN [receipts |-> xsm.receipts] ELSE <<>>)
       @@ (IF HasRevisions(xsm) THEN [store |-> StoreOf(xsm)] ELSE <<>>)

\* Models list only with the empty prefix.
ModelListing(cmd, data, xsmDomain) ==
  LET keys == SelectSeq(<<Key1, Key2>>, LAMBDA k : k \in xsmDomain /\ (k = Key1 => cmd.from # Key2))
  IN [k \in 1..Lesser(cmd.limit, Len(keys)) |-> <<keys[k], data[keys[k]]>>]

ModelWithoutKey(f, key) == Without(f, key)

\* In mpcal-ts, CHOOSE takes the least element. That is the servers' order of keys.
ModelRank(set, key) == Cardinality({e \in set \ {key} : (CHOOSE least \in {e, key} : TRUE) = e})

RECURSIVE ModelKeyAt(_, _)
ModelKeyAt(set, n) == LET least == CHOOSE e \in set : TRUE IN IF n = 1 THEN least ELSE ModelKeyAt(set \ {least}, n - 1)

(* Scenarios, for InitialTerm and InitialLogs. A search from empty servers would take too long to reach them. *)

DivergedTerm == 2

\* All servers have the first entry of term 1, and server 1 has a second. Server 2 led term 2, and replicated nothing.
DivergedLogs ==
  LET Entry(term, number) ==
        [term |-> term, client |-> 6 * NumServers + 1,
         cmd |-> [session |-> 0, idx |-> number, type |-> Put, key |-> Key1, value |-> "old" \o ToString(number)]]
  IN [i \in ServerSet |->
        [EmptyLog EXCEPT !.entries = IF i = 1 THEN <<Entry(1, 1), Entry(1, 2)>>
                                     ELSE IF i = 2 THEN <<Entry(1, 1), Entry(2, 3), Entry(2, 4)>>
                                     ELSE <<Entry(1, 1)>>]]

\* All servers have the first configuration, of term 1. An earlier version logged it, without a level.
FoundedTerm == 1
FoundedLogs ==
  LET first == Command(Members) @@ [members |-> [InitialMembers EXCEPT !.index = 1]]
  IN PerServer(AppendToLog(EmptyLog, InternalEntry(1, first)))

\* Servers 1 and 2 acknowledged a write while server 3 was down. Then server 2 lost its data.
LogsAfterLoss ==
  [i \in ServerSet |->
     [EmptyLog EXCEPT !.entries =
        SubSeq(<<InternalEntry(1, Command(Members) @@ [members |-> [InitialMembers EXCEPT !.index = 1]]),
                 [term |-> 2, client |-> 6 * NumServers + 1,
                  cmd |-> [session |-> 0, idx |-> 1, type |-> Put, key |-> Key1, value |-> "acknowledged",
                           once |-> [key |-> "a", digest |-> Put]]]>>,
               1, IF i = 1 THEN 2 ELSE IF i = 2 THEN 0 ELSE 1)]]

\* The same in a store with revisions, where server 2 returns with a copy from before that write.
LogsAfterCopy ==
  [i \in ServerSet |->
     LET copy == AppendToLog(FoundedLogs[i], InternalEntry(1, Command(Revisions)))
     IN IF i = 1 THEN AppendToLog(copy, LogsAfterLoss[1].entries[2]) ELSE copy]

\* Server 1 has a write of term 2 that nobody else got. The others gave its revision to another, and lost their data.
SurvivingLogs(level) ==
  LET first   == LevelCommand(level, 1) @@ [members |-> [InitialMembers EXCEPT !.index = 1]]
      write   == [session |-> 0, idx |-> 1, type |-> Put, key |-> Key1, value |-> "never acknowledged"]
      entries == <<[term |-> 1, client |-> ClusterClient, cmd |-> first], InternalEntry(1, Command(Revisions)),
                   [term |-> 2, client |-> 6 * NumServers + 1, cmd |-> write]>>
  IN [i \in ServerSet |-> IF i = 1 THEN [EmptyLog EXCEPT !.entries = entries] ELSE EmptyLog]

LogsOfSurvivor == SurvivingLogs(RenumberingLevel)
LogsOfLevel6   == SurvivingLogs(RecoveryLevel)

\* Server 1 founded the cluster, and the others joined. Then server 1 lost its data.
LogsAfterGrowth ==
  LET grown == [index |-> 1, cluster |-> "lost directory", servers |-> [i \in ServerSet |-> Unknown],
                incarnations |-> [i \in ServerSet |-> NoIncarnation], voters |-> ServerSet, leaving |-> {}]
  IN [i \in ServerSet |->
        IF i = 1 THEN EmptyLog ELSE AppendToLog(EmptyLog, InternalEntry(1, Command(Members) @@ [members |-> grown]))]
==================================================================================================================
