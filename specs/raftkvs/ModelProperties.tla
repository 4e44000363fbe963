--------------------------------------------- MODULE ModelProperties ---------------------------------------------
(* The properties beyond Figure 3.

   They read the algorithm's variables, which a module that raftkvs.tla extends cannot see. raftkvs.tla therefore
   instantiates this module. That binds each constant and variable below to the one of the same name. *)
EXTENDS Integers, Sequences, FiniteSets, Bags

CONSTANTS ServerSet, ClientSet, NodeSet, Founders, KeySet, AllAreNew, EmptiedServers, LogsAfterLoss, Skip,
          LostRevision, PairAt(_, _),
          Leader, Nil, NoValue, Unknown, Get, Put, List, OpenSession, SessionEnded, KeyReused, MaxReceipts, IsKeyed(_),
          RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest, AppendEntriesResponse,
          ReadIndexRequest, ReadIndexResponse, ClientPutRequest, ClientPutResponse,
          ClientGetRequest, ClientGetResponse, ClientCommandResponse, TimeoutNowRequest, OutdatedServers,
          NotUpgraded, KeysLevel, LevelOf(_), RevisionsLevel, InitialLevels, NeedsRevisions(_), Watch,
          Max(_), LastIndex(_), EntryAt(_, _), TermAt(_, _), EntriesFrom(_, _, _), SameUpTo(_, _, _),
          ApplyLog(_, _, _, _, _), HasQuorum(_, _), LastMembers(_, _), IsMembersEntry(_), LearnerOf(_), IsFailure(_)

VARIABLES state, currentTerm, log, plog, commitIndex, nextIndex, matchIndex, knownLeader, sm, smDomain, snapshot,
          members, cluster, isLearner, isHandingOver, network, responses, watchers, watched, pc

(* Logs and state machines. *)

\* The result of applying server i's log to its snapshot, up to index `last`.
Applied(i, last) ==
  LET before == snapshot[i].sm IN ApplyLog(log[i], snapshot[i].index + 1, last, before, DOMAIN before.data)

\* Exactly the committed entries have been applied, in order.
ApplyLogOK ==
  \A i \in ServerSet :
    /\ commitIndex[i] <= LastIndex(log[i])
    /\ <<sm[i], smDomain[i]>> = Applied(i, commitIndex[i])
    /\ smDomain[i] = DOMAIN sm[i].data

\* A snapshot matches the committed log of every server.
SnapshotsOK ==
  \A i \in ServerSet :
    /\ log[i].index = snapshot[i].start.index /\ log[i].term = snapshot[i].start.term
    /\ snapshot[i].start.index <= snapshot[i].index /\ snapshot[i].index <= commitIndex[i]
    /\ \A j \in ServerSet :
         snapshot[i].index \in snapshot[j].index..commitIndex[j] => snapshot[i].sm = Applied(j, snapshot[i].index)[1]

\* The persistent log equals the log. On a leader, it does so up to the leader's own matchIndex.
plogOK ==
  \A i \in ServerSet :
    /\ plog[i].dropped = log[i].index
    /\ plog[i].entries = IF state[i] = Leader THEN EntriesFrom(log[i], log[i].index + 1, matchIndex[i][i])
                         ELSE log[i].entries

\* No majority of voters lacks a committed entry on disk.
CommittedOnQuorum ==
  \A i \in ServerSet : \A k \in (log[i].index + 1)..commitIndex[i] :
    ~HasQuorum(members[i], {j \in ServerSet :
      /\ k > plog[j].dropped
      /\ k <= plog[j].dropped + Len(plog[j].entries) => plog[j].entries[k - plog[j].dropped] # EntryAt(log[i], k)})

\* A leader's view of its followers' logs is correct.
LeaderStateOK ==
  \A i, j \in ServerSet :
    (state[i] = Leader /\ i # j /\ j \in DOMAIN matchIndex[i])
      => /\ matchIndex[i][j] < nextIndex[i][j]
         /\ nextIndex[i][j] <= LastIndex(log[i]) + 1
         /\ currentTerm[j] = currentTerm[i]
              => matchIndex[i][j] <= LastIndex(log[j]) /\ SameUpTo(log[i], log[j], matchIndex[i][j])

\* A leader lowers matchIndex only when the follower reports a loss.
MatchIndexGrows ==
  [][\A i \in ServerSet : \A j \in DOMAIN matchIndex[i] :
       (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
         => \/ matchIndex'[i][j] >= matchIndex[i][j]
            \/ \E message \in BagToSet(network[i].bag) :
                 /\ message.msource = j
                 /\ message.mtype = AppendEntriesResponse
                 /\ ~message.msuccess \/ LearnerOf(message) # Unknown]_<<state, currentTerm, matchIndex>>

\* No server returns to an earlier term.
TermsGrow == [][\A i \in ServerSet : currentTerm'[i] >= currentTerm[i]]_currentTerm

\* A request changes the data once, however often it is logged.
AppliedOnce ==
  \A i \in ServerSet :
    LET Data(k)    == Applied(i, k)[1].data
        Changes(k) == Data(k) # Data(k - 1)
        Request(k) == LET entry == EntryAt(log[i], k) IN <<entry.client, entry.cmd.session, entry.cmd.idx>>
    IN \A k, l \in (snapshot[i].index + 1)..commitIndex[i] :
         (k < l /\ Request(k) = Request(l)) => ~(Changes(k) /\ Changes(l))

\* Every message goes to its addressee, and has a type that the addressee understands.
MessagesOK ==
  LET ForClients == {ClientPutResponse, ClientGetResponse, ClientCommandResponse}
      OfVersion1 == {RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest, AppendEntriesResponse,
                     ClientPutRequest, ClientGetRequest, ReadIndexRequest, ReadIndexResponse}
  IN \A n \in NodeSet : \A message \in BagToSet(network[n].bag) :
       /\ message.mdest = n
       /\ (message.mtype \in ForClients) = (n \notin ServerSet)
       /\ (n \in ServerSet /\ ~AllAreNew) => message.mtype \in OfVersion1

\* A leader nominates one successor, which knows the message and has its whole log. That log is committed, so no client
\* waits for a write. A leader that has given up serves again, although its TimeoutNow may still be on its way.
\* The invariant assumes that this message is gone before the same leader hands over again.
HandOverOK ==
  \A i \in ServerSet : state[i] = Leader /\ isHandingOver[i] =>
    LET IsNomination(message) == message.mtype = TimeoutNowRequest /\ message.mterm = currentTerm[i]
        nominees == {j \in ServerSet : \E message \in BagToSet(network[j].bag) : IsNomination(message)}
    IN /\ Cardinality(nominees) <= 1
       /\ \A j \in nominees : /\ j \notin OutdatedServers
                              /\ commitIndex[i] = LastIndex(log[i])
                              /\ LastIndex(log[j]) >= LastIndex(log[i]) /\ SameUpTo(log[i], log[j], commitIndex[i])

(* Levels. *)

\* While a member is outdated, the cluster's level stays low, and no log gets an entry that this member would drop.
LevelOK ==
  \A i \in ServerSet : members[i].voters \cap OutdatedServers # {} =>
    /\ LevelOf(sm[i]) < KeysLevel
    /\ \A k \in (log[i].index + 1)..LastIndex(log[i]) : ~IsKeyed(EntryAt(log[i], k).cmd)

\* Nothing that needs revisions is logged while a voter lacks their level.
RevisionsWait ==
  \A i \in ServerSet : (\E j \in members[i].voters : InitialLevels[j] < RevisionsLevel) =>
    \A k \in (log[i].index + 1)..LastIndex(log[i]) : ~NeedsRevisions(EntryAt(log[i], k).cmd)

\* The revisions that changed a key. The models of watches trim no history.
RevisionsOf(key, xsm) ==
  {xsm.history.changes[n].revision : n \in {m \in DOMAIN xsm.history.changes : xsm.history.changes[m].key = key}}

\* Watches start at revision 2. An answer has every change of its key up to its own revision.
WatchAnswersOK ==
  \A a \in responses : ~IsFailure(a) /\ a.type = Watch =>
    \E i \in ServerSet : LET result == a.results[1] IN
      [n \in DOMAIN result.changes |-> result.changes[n].revision]
        = SelectSeq([r \in 1..result.revision |-> r], LAMBDA r : r \in RevisionsOf(a.key, sm[i]))

\* A server holds no watch whose key has changed in a revision that it has looked at.
HeldWatchesOK ==
  \A i \in ServerSet : \A c \in DOMAIN watchers[i] : \A r \in RevisionsOf(watchers[i][c].mcmd.key, sm[i]) : r > watched[i]

\* A leader whose cluster has logged the level refuses no keyed write, whichever members are silent.
LevelSuffices ==
  [][\A n \in NodeSet \ ServerSet : \A message \in BagToSet(network'[n].bag) \ BagToSet(network[n].bag) :
       message.mresponse.value = NotUpgraded => LevelOf(sm[message.msource]) < KeysLevel]_network

(* Membership and lost data. *)

\* A server uses the last configuration in its log, and no other name for its cluster.
MembersOK ==
  \A i \in ServerSet :
    /\ members[i] = LastMembers(log[i], snapshot[i].members)
    /\ cluster[i] \in {Unknown, members[i].cluster}

\* A leader has at most one uncommitted configuration of its own.
OneChangeAtATime ==
  \A i \in ServerSet : state[i] = Leader =>
    Cardinality({k \in (commitIndex[i] + 1)..LastIndex(log[i]) :
                   IsMembersEntry(EntryAt(log[i], k)) /\ TermAt(log[i], k) = currentTerm[i]}) <= 1

\* An added server becomes a voter only when its vote counts. Otherwise the larger majority could elect no leader.
NewVotersCount == \A i \in ServerSet : \A j \in members[i].voters \ Founders : ~isLearner[j]

\* A learner does not help to commit its own incarnation, unless all voters have that entry.
AcceptedByOthers ==
  \A i \in ServerSet : \A j \in members[i].voters :
    LET k       == members[i].incarnations[j].index
        holders == {l \in ServerSet : LastIndex(log[l]) >= k}
    IN (k = members[i].index /\ k <= commitIndex[i])
         => HasQuorum(members[i], holders \ {j}) \/ members[i].voters \subseteq holders

\* Once a server has committed an entry, no cluster with another name has a majority of its own voters.
OneCluster ==
  \A i, j \in ServerSet :
    (commitIndex[i] > 0 /\ members[j].cluster \notin {Unknown, members[i].cluster})
      => ~HasQuorum(members[j], {k \in ServerSet : members[k].cluster = members[j].cluster})

\* In the scenario LogsAfterLoss, every leader has the acknowledged write. So has the emptied server, once it counts.
KeptOK ==
  \A i \in ServerSet : (state[i] = Leader \/ (i \in EmptiedServers /\ ~isLearner[i])) =>
    LastIndex(log[i]) >= 2 /\ (log[i].index < 2 => EntryAt(log[i], 2) = LogsAfterLoss[1].entries[2])

\* After LogsAfterCopy, a leader has the acknowledged write, or has stored that it skips its revision.
LossIsMarked ==
  \A i \in ServerSet : state[i] = Leader =>
    \E k \in DOMAIN plog[i].entries :
      LET entry == plog[i].entries[k] IN entry = LogsAfterLoss[1].entries[2] \/ entry.cmd.type = Skip

\* The leaders that answer clients: those that have committed an entry of their own term.
Serving == {i \in ServerSet : state[i] = Leader /\ TermAt(log[i], commitIndex[i]) = currentTerm[i]}

\* After SurvivingLogs, new revisions exceed the lost ones.
RevisionsAdvance == \A i \in Serving : sm[i].revision > LostRevision

\* After SurvivingLogs, the survivor's write is kept, but neither its pair nor the history has a lost revision.
OneValuePerRevision ==
  \A i \in Serving :
    /\ DOMAIN sm[i].data # {}
    /\ \A pair \in {PairAt(sm[i], key) : key \in DOMAIN sm[i].data} :
         pair.created > LostRevision /\ pair.modified > LostRevision
    /\ \A n \in DOMAIN sm[i].history.changes : sm[i].history.changes[n].revision > LostRevision

\* Revisions have at most 14 digits.
RevisionsAreShort == \A i \in Serving : sm[i].revision \div 1000000 < 100000000

(* Answers. These properties need the whole log, so they are for models without snapshots. *)

\* The value that a read of the key returns.
ValueOf(key, xsm, xsmDomain) == IF key \in xsmDomain THEN xsm.data[key] ELSE NoValue

\* Every answer matches the committed log: at the request's entry or, for a read, at some index.
AnswersOK ==
  \A a \in responses : IsFailure(a) \/ \E i \in ServerSet : \E k \in 0..commitIndex[i] :
    LET applied == Applied(i, k)
        logged  == /\ k > 0
                   /\ EntryAt(log[i], k).client = a.client
                   /\ EntryAt(log[i], k).cmd.type = a.type
                   /\ EntryAt(log[i], k).cmd.key = a.key
                   /\ a.type # Get
                   /\ LET last == applied[1].sessions[a.client]
                      IN last.session = a.session /\ last.idx = a.idx /\ last.ok = a.ok
        read    == /\ a.type = Get
                   /\ a.ok = (a.key \in applied[2])
                   /\ a.value = ValueOf(a.key, applied[1], applied[2])
        listed  == /\ a.type = List
                   /\ {a.found[n][1] : n \in 1..Len(a.found)} = applied[2]
                   /\ \A n \in 1..Len(a.found) : a.found[n][2] = applied[1].data[a.found[n][1]]
    IN IF a.type = List THEN listed ELSE logged \/ read

\* A refused or abandoned request is in no log, unless its client is in doubt.
FailuresOK ==
  \A a \in responses : (IsFailure(a) /\ a.failure \notin {SessionEnded, KeyReused} /\ ~a.isInDoubt) =>
    \A i \in ServerSet : \A k \in 1..LastIndex(log[i]) :
      LET entry == EntryAt(log[i], k)
      IN (entry.client = a.client /\ entry.cmd.type # OpenSession) => entry.cmd.idx # a.idx

\* A put that is redirected is not in the latest leader's log. This holds for clients that never time out.
RedirectsOK ==
  \A c \in ClientSet : \A message \in BagToSet(network[c].bag) :
    (message.mtype = ClientPutResponse /\ ~message.msuccess) =>
      \A i \in ServerSet : (state[i] = Leader /\ \A j \in ServerSet : currentTerm[j] <= currentTerm[i]) =>
        \A k \in 1..LastIndex(log[i]) :
          LET entry == EntryAt(log[i], k) IN entry.client = c => entry.cmd.idx # message.mresponse.idx

\* A write that repeats an idempotency key within its lifetime changes nothing. It gets the result of the first write,
\* or an error if it is another request.
KeyedOnce ==
  \A i \in ServerSet :
    LET Cmd(k)     == EntryAt(log[i], k).cmd
        keyed      == {k \in 1..commitIndex[i] : IsKeyed(Cmd(k))}
        First(k)   == CHOOSE f \in keyed : /\ Cmd(f).once.key = Cmd(k).once.key
                                           /\ \A e \in keyed : Cmd(e).once.key = Cmd(k).once.key => f <= e
        IsLive(k)  == Cardinality({e \in keyed : First(k) < e /\ e < k}) <= MaxReceipts
        Answers(k) == {a \in responses : a.client = EntryAt(log[i], k).client /\ a.idx = Cmd(k).idx}
    IN \A k \in keyed : (First(k) < k /\ IsLive(k)) =>
         /\ Applied(i, k)[1].data = Applied(i, k - 1)[1].data
         /\ \A b \in Answers(k) :
              IF Cmd(k).once # Cmd(First(k)).once THEN IsFailure(b)
              ELSE IF IsFailure(b) THEN b.failure # KeyReused
              ELSE \A a \in Answers(First(k)) : IsFailure(a) \/ a.ok = b.ok

\* Each key has the value of its last put, stated without ApplyLog. An entry counts if its request is later than all
\* that its client logged before. This is for models that only put and get.
LastPutWins ==
  \A i \in ServerSet :
    LET Entry(k) == EntryAt(log[i], k)
        IsLater(k, l) ==
          \/ Entry(k).cmd.session > Entry(l).cmd.session
          \/ Entry(k).cmd.session = Entry(l).cmd.session /\ Entry(k).cmd.idx > Entry(l).cmd.idx
        Counts(k) == \A l \in 1..(k - 1) : Entry(l).client = Entry(k).client => IsLater(k, l)
        Puts(key) == {k \in 1..commitIndex[i] : Entry(k).cmd.type = Put /\ Entry(k).cmd.key = key /\ Counts(k)}
    IN \A key \in KeySet :
         IF Puts(key) = {} THEN key \notin DOMAIN sm[i].data
         ELSE key \in DOMAIN sm[i].data /\ sm[i].data[key] = Entry(Max(Puts(key))).cmd.value

\* A client never reads a value older than one it has seen: the log explains its answers in their order.
ReadsOK ==
  LET Gives(i, k, a) ==
        LET applied == Applied(i, k)
        IN a.ok = (a.key \in applied[2]) /\ a.value = ValueOf(a.key, applied[1], applied[2])
  IN \A a, b \in {answer \in responses : ~IsFailure(answer)} :
       (/\ a.client = b.client /\ a.session = b.session /\ a.idx < b.idx
        /\ a.key = b.key /\ a.type \in {Put, Get} /\ b.type = Get)
         => \E i \in ServerSet : \E k \in 0..commitIndex[i] :
              Gives(i, k, a) /\ \E l \in k..commitIndex[i] : Gives(i, l, b)

(* Liveness. *)

\* Every request is answered. This fails if servers may crash. It also fails with several servers, because elections
\* may go on for ever.
ClientsOK == \A c \in ClientSet : (pc[c] = "receiveResponse") ~> (pc[c] = "clientLoop")

\* Some server becomes leader. This fails with several servers.
ElectionLiveness == <>(\E i \in ServerSet : state[i] = Leader)

\* Once server 1 hands over, it comes to follow another. With MaxElections = 1, no election timeout helps.
HandOverEnds == isHandingOver[1] ~> knownLeader[1] \notin {Nil, 1}

\* If there is eventually always a leader, the others recognise it and replicate its log.
FollowersFollow ==
  <>[](\E i \in ServerSet : state[i] = Leader)
    => []<>(\A i, j \in ServerSet : knownLeader[i] # Nil /\ knownLeader[i] = knownLeader[j] /\ log[i] = log[j])
==================================================================================================================
