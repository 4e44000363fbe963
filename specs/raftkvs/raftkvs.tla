------------------------------- MODULE raftkvs -------------------------------
(***************************************************************************)
(* A key-value store replicated by Raft.                                   *)
(*                                                                         *)
(* "Section" in comments refers to Ongaro and Ousterhout, In Search of an  *)
(* Understandable Consensus Algorithm (extended version); "thesis" to      *)
(* Ongaro, Consensus: Bridging Theory and Practice.                        *)
(*                                                                         *)
(* A server is eight archetypes that share its variables:                  *)
(*   AServer                    handles messages, applies on followers     *)
(*   AServerRequestVote         starts elections                           *)
(*   AServerBecomeLeader        turns a candidate with a quorum to leader  *)
(*   AServerAppendEntries       replicates the leader's log, heartbeats    *)
(*   AServerAdvanceCommitIndex  commits, applies and answers on the leader *)
(*   AServerReconfigure         changes who belongs to the cluster         *)
(*   AServerTakeSnapshot        replaces old entries of the log            *)
(*   AServerJoin                decides when a new data directory counts   *)
(* AServerCrasher stops a server. AClient passes requests of its user to   *)
(* the cluster, one at a time.                                             *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, Bags, TLC

CONSTANTS
    NumServers,
    NumClients,
    MaxAppendEntries,    \* log entries in one AppendEntries message, at most
    MaxApply,            \* log entries applied in one step, at most
    MaxSessions,         \* sessions that are kept; those not used for long make room for others
    AddedServers,        \* servers beyond NumServers that the configuration file lists, or that a learner remembers
    SendPulses,          \* TRUE: a small urgent message goes with every heartbeat
    Thrifty,             \* TRUE: followers that the last commit did not need get their entries in bulk
    Debug,               \* TRUE: print elections

    \* What the resources of the implementation understand.
    LeaderTimeoutReset,  \* written to a timer, starts it anew
    LogConcat,           \* the commands of a persistent log
    LogPop,
    LogDrop,
    LogReset,

    \* Operators that depend on bytes or on the order of keys, or that must be fast on large data. Models use
    \* the definitions below whose names begin with Model.
    Fitting(_),          \* the number of entries, from the first, that fit into one message
    SnapshotPart(_, _),  \* the part of a state machine behind a key that fits into one message
    Listing(_, _, _),    \* the pairs that a List command finds in the data, given its keys
    WithoutKey(_, _),    \* a function without one argument

    \* Bounds of models; the archetypes do not depend on them.
    ExploreFail,         \* TRUE: servers may crash
    PerfectDetector,     \* TRUE: failure detectors suspect the crashed, and only them
    NumGuests,           \* clients that have no id of their own in the configuration
    NumRequests,         \* requests that users make, in all
    RequestTypes,        \* which of {Get, Put, Delete, CompareAndSet, List}
    RequestKeys,         \* which of KeySet
    MaxClientTimeouts,   \* time-outs of clients, in all
    MaxElections,        \* election time-outs of servers, in all; 0: any number
    MaxTerm,
    MaxCommitIndex,
    MaxNodeFail,
    BufferSize           \* messages under way to one node

ASSUME NumServers \in Nat /\ NumServers > 0
ASSUME NumClients \in Nat
ASSUME MaxAppendEntries \in Nat /\ MaxAppendEntries > 0
ASSUME MaxApply \in Nat /\ MaxApply > 0
ASSUME MaxSessions \in Nat

Nil == 0

(* Node ids. The archetypes of one server that are not AServer have ids of their own. *)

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

\* The servers that found the cluster. Models may leave some to be added later.
Founders == ServerSet

\* The servers whose addresses a process knows when it starts.
Contacts == Founders \cup AddedServers

\* Larger ids belong to clients.
MaxServerId == 6 * NumServers

\* Who has a mailbox.
NodeSet == ServerSet \cup ClientSet \cup GuestSet

(* Roles. *)

Follower  == "follower"
Candidate == "candidate"
Leader    == "leader"

(* Message tags. *)

RequestVoteRequest      == "rvq"
RequestVoteResponse     == "rvp"
AppendEntriesRequest    == "apq"
AppendEntriesResponse   == "app"
ClientPutRequest        == "cpq"
ClientPutResponse       == "cpp"
ClientGetRequest        == "cgq"
ClientGetResponse       == "cgp"
ReadIndexRequest        == "riq"
ReadIndexResponse       == "rip"

\* Servers of the first version do not know these, and are never sent them.
ClientCommandRequest    == "ccq"
ClientCommandResponse   == "ccp"
PreVoteRequest          == "pvq"
PreVoteResponse         == "pvp"
InstallSnapshotRequest  == "isq"
InstallSnapshotResponse == "isp"
JoinRequest             == "jnq"
JoinResponse            == "jnp"

ClientRequests  == {ClientPutRequest, ClientGetRequest, ClientCommandRequest}
LeaderRequests  == {AppendEntriesRequest, ReadIndexRequest, InstallSnapshotRequest}
LeaderResponses == {AppendEntriesResponse, ReadIndexResponse, InstallSnapshotResponse}

(* Commands. A request of a client carries [session, idx, type, key, value], and more for some types. *)

Get == "get"
Put == "put"

Delete        == "delete"
CompareAndSet == "cas"      \* .expected: the value the key must have, <<value>>, or <<>> for none
List          == "list"     \* the first .limit keys with the prefix .key, not before .from
OpenSession   == "open"     \* .idx: a nonce, which tells the starts of a client apart
ChangeServer  == "server"   \* .server: its id; .value: its address, or Removed
Members       == "members"  \* an entry of the cluster's own, as are the next two: .members: who belongs to it
NoOperation   == "noop"
EndSessions   == "end"      \* .unused: clients with the idx of their last request

IsRead(cmd)           == cmd.type = Get \/ cmd.type = List
IsOfFirstVersion(cmd) == cmd.type = Get \/ cmd.type = Put

Key1   == "key1"
Key2   == "key2"
KeySet == {Key1, Key2}
Value1 == "value1"

NoValue == ""

(* Arithmetic. *)

Lesser(a, b)  == IF a < b THEN a ELSE b
Greater(a, b) == IF a > b THEN a ELSE b

RECURSIVE MinAcc(_, _)
MinAcc(s, e1) ==
    IF s = {} THEN e1
    ELSE LET e2 == CHOOSE e \in s : TRUE IN MinAcc(s \ {e2}, Lesser(e1, e2))

RECURSIVE MaxAcc(_, _)
MaxAcc(s, e1) ==
    IF s = {} THEN e1
    ELSE LET e2 == CHOOSE e \in s : TRUE IN MaxAcc(s \ {e2}, Greater(e1, e2))

\* Of a set that is not empty.
Min(s) == LET e == CHOOSE e \in s : TRUE IN MinAcc(s \ {e}, e)
Max(s) == LET e == CHOOSE e \in s : TRUE IN MaxAcc(s \ {e}, e)

Without(f, key) == [k \in DOMAIN f \ {key} |-> f[k]]

\* A sequence, made as long as n with a filler.
Padded(s, n, filler) == [k \in 1..Greater(n, Len(s)) |-> IF k <= Len(s) THEN s[k] ELSE filler]

\* A majority of the domain of s agrees: s[k] says whether k does.
IsQuorum(s) == Cardinality({k \in DOMAIN s : s[k]}) * 2 > Cardinality(DOMAIN s)

(***************************************************************************)
(* Logs. An entry is [term, client, cmd]. A log has the entries behind an  *)
(* index, whose own entry was of the given term: what came before is in a  *)
(* snapshot.                                                               *)
(***************************************************************************)

EmptyLog == [index |-> 0, term |-> 0, entries |-> <<>>]

LastIndex(xlog) == xlog.index + Len(xlog.entries)

EntryAt(xlog, index) == xlog.entries[index - xlog.index]

TermAt(xlog, index) == IF index = xlog.index THEN xlog.term ELSE xlog.entries[index - xlog.index].term

LastTerm(xlog) == TermAt(xlog, LastIndex(xlog))

\* The entries of a log from one index to another.
EntriesFrom(xlog, first, last) == SubSeq(xlog.entries, first - xlog.index, last - xlog.index)

\* The log up to an index, and then other entries.
LogWith(xlog, last, entries) ==
    [xlog EXCEPT !.entries = SubSeq(@, 1, last - xlog.index) \o entries]

\* The log with one more entry.
LogAnd(xlog, entry) == [xlog EXCEPT !.entries = Append(@, entry)]

\* An entry of the cluster's own.
OwnEntry(term, cmd) == [term |-> term, client |-> Nil, cmd |-> cmd]

\* The log without what it has up to an index.
LogBehind(xlog, index) ==
    [index |-> index, term |-> TermAt(xlog, index), entries |-> EntriesFrom(xlog, index + 1, LastIndex(xlog))]

\* What a leader sends to a follower whose log it believes to agree up to prev.
EntriesAfter(xlog, prev) ==
    LET next == EntriesFrom(xlog, prev + 1, Lesser(LastIndex(xlog), prev + MaxAppendEntries))
        fit  == Fitting(next)
    IN IF fit = Len(next) THEN next ELSE SubSeq(next, 1, fit)

\* Whether a log agrees with a leader's that has an entry of the given term at an index. What is not in the log any
\* more is committed, and so the same everywhere.
Agrees(xlog, index, term) ==
    index <= LastIndex(xlog) /\ (index < xlog.index \/ TermAt(xlog, index) = term)

\* A request is in the log already, and the leader of the given term will answer it. Looking pays only for long values.
IsPending(request, xlog, committed, term) ==
    \E k \in (committed + 1)..LastIndex(xlog) :
        EntryAt(xlog, k) = [term |-> term, client |-> request.msource, cmd |-> request.mcmd]

LongValue == 10000

\* Section 5.4.1: a voter's log must not be ahead of the candidate's.
IsUpToDate(request, xlog) ==
    \/ request.mlastLogTerm > LastTerm(xlog)
    \/ request.mlastLogTerm = LastTerm(xlog) /\ request.mlastLogIndex >= LastIndex(xlog)

\* The last index up to which a log that agrees up to prev has the given entries already, the
\* first `known` of them looked at. An entry is identified by its index and term (section 5.3).
RECURSIVE LastAgreed(_, _, _, _)
LastAgreed(xlog, prev, entries, known) ==
    IF known = Len(entries) THEN prev + known
    ELSE IF prev + known = LastIndex(xlog) THEN prev + known
    ELSE IF prev + known >= xlog.index /\ EntryAt(xlog, prev + known + 1).term # entries[known + 1].term
    THEN prev + known
    ELSE LastAgreed(xlog, prev, entries, known + 1)

\* The last index from low to index whose entry is not of the given term; low if there is none.
RECURSIVE LastOfOtherTerm(_, _, _, _)
LastOfOtherTerm(xlog, index, term, low) ==
    IF index <= low THEN low
    ELSE IF TermAt(xlog, index) # term THEN index
    ELSE LastOfOtherTerm(xlog, index - 1, term, low)

\* How far a log without the leader's entry at prev may agree with the leader's log: not in what
\* it does not have, and not in the term of the entry it has there instead (end of section 5.3).
\* What is committed, up to low, agrees.
AgreementHint(xlog, prev, low) ==
    IF prev > LastIndex(xlog) THEN LastIndex(xlog)
    ELSE LastOfOtherTerm(xlog, prev, TermAt(xlog, prev), low)

\* The largest index that leader i knows to be in the persistent logs of a quorum; Nil if there is
\* none. The leader's own is one of them, and as good as any other (thesis, section 10.2.1).
\* matchIndex has those that count. An index can be that only if some log ends there, as far as the
\* leader knows, so that nothing between the values of matchIndex need be looked at.
RECURSIVE FindMaxAgreeIndexRec(_, _, _, _)
FindMaxAgreeIndexRec(logLocal, i, matchIndex, index) ==
    IF index = 0 THEN Nil
    ELSE IF IsQuorum([k \in DOMAIN matchIndex |-> matchIndex[k] >= index]) THEN index
    ELSE LET ends == {matchIndex[k] : k \in DOMAIN matchIndex}
         IN FindMaxAgreeIndexRec(logLocal, i, matchIndex, Max({0} \cup {e \in ends : e < index}))

FindMaxAgreeIndex(logLocal, i, matchIndex) ==
    FindMaxAgreeIndexRec(logLocal, i, matchIndex, LastIndex(logLocal))

(***************************************************************************)
(* Membership (thesis, chapter 4). A configuration has the address of each *)
(* server, and the voters, which elect and commit. index is that of its    *)
(* log entry. While it is 0, some server may be of the first version.      *)
(*                                                                         *)
(* Every data directory has a random name, its incarnation. A server whose *)
(* directory is new, or is a copy, may have forgotten votes and entries.   *)
(* It is a learner: it receives the log, and says in every message that it *)
(* does not count. The leader writes the incarnation into the              *)
(* configuration. The server counts again once it has applied that entry,  *)
(* which the others committed without it.                                  *)
(***************************************************************************)

Removed == "removed"  \* instead of an address
Unknown == ""         \* an address that the configuration file has, or a name that is not known

\* An incarnation, and the index of the entry that accepted it.
NoIncarnation == [name |-> Unknown, index |-> 0]

InitialMembers ==
    [index        |-> 0,
     cluster      |-> Unknown,
     servers      |-> [i \in Founders |-> Unknown],
     incarnations |-> [i \in Founders |-> NoIncarnation],
     voters       |-> Founders,
     leaving      |-> {}]  \* the server that this configuration removed

IsMembersEntry(entry) == entry.cmd.type = Members \/ entry.cmd.type = ChangeServer

HasMembers(entries) == \E k \in 1..Len(entries) : IsMembersEntry(entries[k])

\* The last configuration in a log; `known` if there is none. A server uses it as soon as it has the entry,
\* committed or not.
LastMembers(xlog, known) ==
    LET found == SelectSeq(xlog.entries, IsMembersEntry)
    IN IF found = <<>> THEN known ELSE found[Len(found)].cmd.members

IsMember(members, server)  == server \in DOMAIN members.servers /\ members.servers[server] # Removed
IsRemoved(members, server) == server \in DOMAIN members.servers /\ members.servers[server] = Removed

\* A majority of the voters is in a set.
HasQuorum(members, s) == Cardinality({k \in members.voters : k \in s}) * 2 > Cardinality(members.voters)

\* Every server that may hold data, as far as one with this configuration can tell.
Everybody(members) == members.voters \cup {j \in Contacts : ~IsRemoved(members, j)}

\* Votes of learners count only in a unanimous election: its winner has the best log that is left anywhere.
WinsElection(members, granted, learners) ==
    HasQuorum(members, granted \ learners) \/ Everybody(members) \subseteq granted

\* Founders with new data directories may start a cluster without the silent servers, if they are a majority of all
\* contacts. A majority of the founders would not do: they may be a minority of a cluster that has grown.
MayFound(new) == Cardinality(new \cap Founders) * 2 > Cardinality(Contacts)

\* The match index of each voter, as it counts for commits. A learner counts only as far as all voters agree.
Counted(voters, matched, joining) ==
    IF Len(matched) = Cardinality(voters) /\ joining = <<>> THEN matched
    ELSE [k \in voters |-> IF k \in DOMAIN joining THEN Min({matched[j] : j \in voters}) ELSE matched[k]]

\* The configuration after an operator's change. A new server votes once it has the log.
WithServer(members, server, address) ==
    IF address = Removed
    THEN [members EXCEPT !.servers[server] = Removed, !.voters = @ \ {server}, !.leaving = {server}]
    ELSE [members EXCEPT !.servers      = [Padded(@, server, Removed) EXCEPT ![server] = address],
                         !.incarnations = Padded(@, server, NoIncarnation)]

\* Why an operator's change is refused; NoValue if it is not. `working` are the servers that run and count.
Refusal(members, server, address, working) ==
    IF server \notin 1..MaxServerId THEN "id"
    ELSE IF address # Removed THEN (IF IsMember(members, server) THEN "member" ELSE NoValue)
    ELSE IF ~IsMember(members, server) THEN "stranger"
    ELSE IF ~HasQuorum(WithServer(members, server, address), working) THEN "quorum"
    ELSE NoValue

\* versions.old are the founders known to be of the first version, versions.new those known not to be.
IsNew(versions, server) == server \in versions.new \/ server \notin Founders

(***************************************************************************)
(* The state machine: the data, and for each client its last request with  *)
(* the result (section 8: a request that is in the log twice, because the  *)
(* client asked again, takes effect once). xsmDomain is the set of keys    *)
(* that have a value.                                                      *)
(*                                                                         *)
(* The cluster opens sessions. Those of a configured client count upwards  *)
(* and never end; a client of the first version picks its own number.      *)
(* Those of guests are negative, and end when room is needed.              *)
(***************************************************************************)

EmptyStateMachine == [data |-> <<>>, sessions |-> <<>>, opened |-> 0]

IsNewRequest(cmd, client, sessions) ==
    IF client \in DOMAIN sessions
    THEN LET last == sessions[client]
         IN \/ cmd.session = last.session /\ cmd.idx > last.idx
            \/ cmd.session > last.session /\ cmd.session >= 0
    ELSE cmd.session >= 0

\* The state machine after an OpenSession command, whose value says whether the client is a guest.
WithSession(cmd, client, xsm) ==
    LET isKnown == client \in DOMAIN xsm.sessions
        number  == IF cmd.value = "guest" THEN -(xsm.opened + 1)
                   ELSE IF isKnown THEN xsm.sessions[client].session + 1 ELSE 1
        session == [session |-> number, idx |-> 0, ok |-> TRUE, nonce |-> cmd.idx]
    IN IF isKnown /\ xsm.sessions[client].nonce = cmd.idx THEN xsm
       ELSE [xsm EXCEPT !.sessions = (client :> session) @@ @, !.opened = @ + 1]

WithoutSessions(unused, xsm) ==
    LET kept == {c \in DOMAIN xsm.sessions : c \in DOMAIN unused => xsm.sessions[c].idx # unused[c]}
    IN [xsm EXCEPT !.sessions = [c \in kept |-> xsm.sessions[c]]]

\* The state machine after a new request, with the given data and result.
AfterRequest(xentry, xsm, data, ok) ==
    LET client == xentry.client
        nonce  == IF client \in DOMAIN xsm.sessions THEN xsm.sessions[client].nonce ELSE Nil
    IN [data     |-> data,
        sessions |-> (client :> [session |-> xentry.cmd.session, idx |-> xentry.cmd.idx,
                                 ok |-> ok, nonce |-> nonce]) @@ xsm.sessions,
        opened   |-> xsm.opened]

IsAsExpected(cmd, data) == cmd.expected = (IF cmd.key \in DOMAIN data THEN <<data[cmd.key]>> ELSE <<>>)

\* A request would make the data larger.
NeedsRoom(cmd, client, xsm) ==
    /\ cmd.type = Put \/ cmd.type = CompareAndSet
    /\ cmd.key \in DOMAIN xsm.data => Len(cmd.value) > Len(xsm.data[cmd.key])
    /\ IsNewRequest(cmd, client, xsm.sessions) \/ client \notin DOMAIN xsm.sessions

\* The pair of the new state machine and the new domain.
ApplyLogEntry(xentry, xsm, xsmDomain) ==
    LET cmd == xentry.cmd
    IN IF xentry.client = Nil
       THEN <<IF cmd.type = EndSessions THEN WithoutSessions(cmd.unused, xsm) ELSE xsm, xsmDomain>>
       ELSE IF cmd.type = OpenSession
       THEN <<WithSession(cmd, xentry.client, xsm), xsmDomain>>
       ELSE IF ~IsNewRequest(cmd, xentry.client, xsm.sessions)
       THEN <<xsm, xsmDomain>>
       ELSE IF cmd.type = Put \/ (cmd.type = CompareAndSet /\ IsAsExpected(cmd, xsm.data))
       THEN <<AfterRequest(xentry, xsm, (cmd.key :> cmd.value) @@ xsm.data, TRUE),
              IF cmd.key \in DOMAIN xsm.data THEN xsmDomain ELSE xsmDomain \cup {cmd.key}>>
       ELSE IF cmd.type = Delete /\ cmd.key \in xsmDomain
       THEN <<AfterRequest(xentry, xsm, WithoutKey(xsm.data, cmd.key), TRUE), xsmDomain \ {cmd.key}>>
       ELSE <<AfterRequest(xentry, xsm, xsm.data, cmd.type = ChangeServer /\ cmd.refusal = NoValue), xsmDomain>>

RECURSIVE ApplyLog(_, _, _, _, _)
ApplyLog(xlog, start, end, xsm, xsmDomain) ==
    IF start > end THEN <<xsm, xsmDomain>>
    ELSE LET applied == ApplyLogEntry(EntryAt(xlog, start), xsm, xsmDomain)
         IN ApplyLog(xlog, start + 1, end, applied[1], applied[2])

\* The value of a key, as a read finds it.
ValueOf(key, xsm, xsmDomain) == IF key \in xsmDomain THEN xsm.data[key] ELSE NoValue

(***************************************************************************)
(* Snapshots: the state machine up to an index, whose entry was of the     *)
(* given term, with who belonged to the cluster then. start is where the   *)
(* log begins that is kept with it, [index, term]: a follower that is a    *)
(* little behind needs no snapshot.                                        *)
(***************************************************************************)

EmptySnapshot ==
    [index |-> 0, term |-> 0, start |-> [index |-> 0, term |-> 0],
     members |-> InitialMembers, sm |-> EmptyStateMachine]

\* A snapshot on its way to a follower. Part number `part`, which begins behind `from` and ends at `to`, was sent last.
NewTransfer(snapshot) == [snapshot |-> snapshot, part |-> 0, from |-> <<>>, to |-> <<>>, isLast |-> FALSE]

\* What servers start with. Models may have them start anew with what they wrote before, some with a new data directory.
InitialTerm    == 0
InitialLogs    == [i \in ServerSet |-> EmptyLog]
EmptiedServers == {}

(* Commands that no user gives. *)

Command(type) == [session |-> 0, idx |-> 0, type |-> type, key |-> NoValue, value |-> NoValue]

NoOperationCommand == Command(NoOperation)

OpenSessionCommand(req) == [Command(OpenSession) EXCEPT !.value = IF req.session = Nil THEN "guest" ELSE NoValue]

\* Ends the sessions that the cluster opened and nobody used between two states.
EndSessionsCommand(before, now) ==
    LET unused == {c \in DOMAIN before.sessions \cap DOMAIN now.sessions :
                      now.sessions[c].session < 0 /\ now.sessions[c] = before.sessions[c]}
    IN Command(EndSessions) @@ [unused |-> [c \in unused |-> now.sessions[c].idx]]

\* What a follower has of a snapshot that a leader sends: parts up to number `part`.
NothingOf(index, term) == [index |-> index, term |-> term, part |-> 0, data |-> <<>>, sessions |-> <<>>]

(* Messages. *)

\* A message between servers names the sender's cluster once that is known, and its incarnation while it is a learner.
Signed(message, cluster, learner) ==
    IF cluster = Unknown /\ learner = Unknown THEN message
    ELSE message @@ [mcluster |-> cluster, mlearner |-> learner]

LearnerOf(message) == IF "mlearner" \in DOMAIN message THEN message.mlearner ELSE Unknown

ClusterOf(message) == IF "mcluster" \in DOMAIN message THEN message.mcluster ELSE Unknown

IsForeign(message, cluster) ==
    "mcluster" \in DOMAIN message /\ message.mcluster # cluster /\ Unknown \notin {message.mcluster, cluster}

RequestVote(term, xlog, source, dest) ==
    [mtype |-> RequestVoteRequest, mterm |-> term,
     mlastLogTerm |-> LastTerm(xlog), mlastLogIndex |-> LastIndex(xlog),
     msource |-> source, mdest |-> dest]

Vote(term, granted, source, dest) ==
    [mtype |-> RequestVoteResponse, mterm |-> term, mvoteGranted |-> granted,
     msource |-> source, mdest |-> dest]

\* Asks whether an election in the given term would be won (thesis, section 9.6).
PreVote(term, xlog, source, dest) ==
    [mtype |-> PreVoteRequest, mterm |-> term,
     mlastLogTerm |-> LastTerm(xlog), mlastLogIndex |-> LastIndex(xlog),
     msource |-> source, mdest |-> dest]

\* masked: the term that was asked about.
PreVoteAnswer(term, asked, granted, source, dest) ==
    [mtype |-> PreVoteResponse, mterm |-> term, masked |-> asked, mvoteGranted |-> granted,
     msource |-> source, mdest |-> dest]

\* entries follow prev in the leader's log.
AppendEntries(term, xlog, prev, entries, committed, source, dest) ==
    [mtype |-> AppendEntriesRequest, mterm |-> term,
     mprevLogIndex |-> prev, mprevLogTerm |-> TermAt(xlog, prev),
     mentries |-> entries, mcommitIndex |-> committed,
     msource |-> source, mdest |-> dest]

\* mmatchIndex: on success, up to where the logs agree; otherwise, up to where they may agree.
\* mprevLogIndex: where the logs were compared.
AppendEntriesAnswer(term, success, match, prev, source, dest) ==
    [mtype |-> AppendEntriesResponse, mterm |-> term, msuccess |-> success,
     mmatchIndex |-> match, mprevLogIndex |-> prev,
     msource |-> source, mdest |-> dest]

\* content: <<a part of the state machine>>, or <<>> to ask whether part number `part` has arrived.
InstallSnapshot(term, snapshot, part, content, source, dest) ==
    [mtype |-> InstallSnapshotRequest, mterm |-> term,
     mindex |-> snapshot.index, mindexTerm |-> snapshot.term, mmembers |-> snapshot.members,
     mopened |-> snapshot.sm.opened, mpart |-> part, mcontent |-> content,
     msource |-> source, mdest |-> dest]

\* The parts up to `part` have arrived. masked: the part that the request was about.
InstallSnapshotAnswer(term, request, part) ==
    [mtype |-> InstallSnapshotResponse, mterm |-> term, mindex |-> request.mindex,
     mpart |-> part, masked |-> request.mpart, msource |-> request.mdest, mdest |-> request.msource]

\* A learner asks whether another server has data.
Join(source, dest) == [mtype |-> JoinRequest, mterm |-> 0, msource |-> source, mdest |-> dest]

\* incarnation: that of the server which asked. isEmpty: the sender has no log either.
JoinAnswer(term, incarnation, isEmpty, source, dest) ==
    [mtype |-> JoinResponse, mterm |-> term, mincarnation |-> incarnation, misEmpty |-> isEmpty,
     msource |-> source, mdest |-> dest]

\* Asks whether the sender is still the leader. Round 0 is a pulse: it says only that the sender is alive, so it
\* need wait neither behind entries nor for the disk.
ReadIndex(term, round, source, dest) ==
    [mtype |-> ReadIndexRequest, mterm |-> term, mround |-> round,
     msource |-> source, mdest |-> dest]

ReadIndexAnswer(term, round, source, dest) ==
    [mtype |-> ReadIndexResponse, mterm |-> term, mround |-> round,
     msource |-> source, mdest |-> dest]

\* A request names the client's cluster, unless that is Unknown.
ClientRequest(req, session, idx, cluster, source, dest) ==
    LET common == [session |-> session, idx |-> idx, type |-> req.type, key |-> req.key, value |-> req.value]
        tag    == CASE req.type = Put -> ClientPutRequest
                    [] req.type = Get -> ClientGetRequest
                    [] OTHER -> ClientCommandRequest
        cmd    == IF IsOfFirstVersion(req) THEN common ELSE common @@ Without(req, "nonce")
    IN IF cluster = Unknown THEN [mtype |-> tag, mcmd |-> cmd, msource |-> source, mdest |-> dest]
       ELSE [mtype |-> tag, mcmd |-> cmd, mcluster |-> cluster, msource |-> source, mdest |-> dest]

ResponseTag(type) ==
    CASE type = Put -> ClientPutResponse [] type = Get -> ClientGetResponse [] OTHER -> ClientCommandResponse

\* Without success, the client should try the server mleaderHint. If that is Nil, the request has failed.
ClientResponse(cmd, success, value, ok, hint, source, dest) ==
    [mtype |-> ResponseTag(cmd.type),
     msuccess  |-> success,
     mresponse |-> [session |-> cmd.session, idx |-> cmd.idx,
                    key |-> cmd.key, value |-> value, ok |-> ok],
     mleaderHint |-> hint,
     msource |-> source, mdest |-> dest]

\* The answer that a client gives its user.
Answer(client, req, response) ==
    LET result == response.mresponse
        common == [client |-> client, session |-> result.session, idx |-> result.idx,
                   type |-> req.type, key |-> req.key, ok |-> result.ok,
                   value |-> IF req.type = Put THEN req.value ELSE result.value]
    IN IF req.type = List THEN common @@ [found |-> result.found] ELSE common

\* The causes of a failed request.
StoreFull    == "full"
SessionEnded == "ended"
Abandoned    == "abandoned"

\* A client's answer to a failed request. Unless the client is in doubt, the request never takes effect.
Failure(client, idx, cause, isInDoubt) == [client |-> client, idx |-> idx, failure |-> cause, isInDoubt |-> isInDoubt]

IsFailure(answer) == "failure" \in DOMAIN answer

\* The answer to a request that reads.
ReadResponse(cmd, xsm, xsmDomain, source, dest) ==
    LET found    == cmd.type = Get /\ cmd.key \in DOMAIN xsm.data
        response == ClientResponse(cmd, TRUE, IF found THEN xsm.data[cmd.key] ELSE NoValue,
                                   found, source, source, dest)
    IN IF cmd.type = List
       THEN [response EXCEPT !.mresponse = @ @@ [found |-> Listing(cmd, xsm.data, xsmDomain)]]
       ELSE response

\* Adds the addresses of the servers to a response, if there are some that the client's file may lack.
WithServers(response, members) ==
    IF DOMAIN members.servers = Founders THEN response ELSE response @@ [mservers |-> members.servers]

\* The servers that a server may send clients to. One that was removed hears of no leader any more.
Hints(server, known, members) == IF IsRemoved(members, server) THEN members.voters ELSE {known} \ {Nil}

\* Sends a client to another server.
Redirection(request, hint, members) ==
    LET response == ClientResponse(request.mcmd, FALSE, NoValue, FALSE, hint, request.mdest, request.msource)
    IN IF hint \in Founders THEN response ELSE WithServers(response, members)

\* The answer to OpenSession. session is Nil if the cluster cannot open sessions yet.
OpenedResponse(cmd, session, source, dest) ==
    [ClientResponse(cmd, TRUE, NoValue, TRUE, source, source, dest) EXCEPT !.mresponse = @ @@ [opened |-> session]]

\* The answer to a request whose entry has been applied, <<message>>; <<>> if nobody waits for it any more.
AppliedResponse(entry, xsm, xsmDomain, source) ==
    LET cmd    == entry.cmd
        client == entry.client
        Ended  == <<ClientResponse(cmd, FALSE, NoValue, FALSE, Nil, source, client)>>
    IN IF client = Nil THEN <<>>
       ELSE IF IsRead(cmd) THEN <<ReadResponse(cmd, xsm, xsmDomain, source, client)>>
       ELSE IF client \notin DOMAIN xsm.sessions THEN Ended
       ELSE LET last  == xsm.sessions[client]
                \* Clients of the first version expect their value back.
                value == IF cmd.type = ChangeServer THEN cmd.refusal
                         ELSE IF last.nonce = Nil \/ cmd.session > xsm.opened THEN cmd.value ELSE NoValue
            IN IF cmd.type = OpenSession THEN <<OpenedResponse(cmd, last.session, source, client)>>
               ELSE IF last.session # cmd.session THEN (IF xsm.opened > 0 THEN Ended ELSE <<>>)
               ELSE IF last.idx = cmd.idx THEN <<ClientResponse(cmd, TRUE, value, last.ok, source, source, client)>>
               ELSE <<>>

(***************************************************************************)
(* What models put in the place of resources.                              *)
(***************************************************************************)

\* TRUE: no server is of the first version.
AllAreNew == FALSE

\* The last index up to which a log may be replaced by a snapshot; 0: there are no snapshots.
CompactUpTo == 0

\* TRUE: the store may be full at any time, and users may abandon any request.
RequestsMayFail == FALSE

\* For these and for sets of servers.
Always       == TRUE
FirstServer  == {1}
SecondServer == {2}
AllServers   == ServerSet

ModelFitting(entries) == Len(entries)

\* The data in one message, the sessions in another.
ModelPart(xsm, after) ==
    IF after = <<>>
    THEN [data |-> xsm.data, sessions |-> <<>>, last |-> <<"data">>, isLast |-> FALSE]
    ELSE [data |-> <<>>, sessions |-> xsm.sessions, last |-> <<"sessions">>, isLast |-> TRUE]

\* All keys begin with the only prefix there is, NoValue.
ModelListing(cmd, data, xsmDomain) ==
    LET keys == SelectSeq(<<Key1, Key2>>, LAMBDA k : k \in xsmDomain /\ (k = Key1 => cmd.from # Key2))
    IN [k \in 1..Lesser(cmd.limit, Len(keys)) |-> <<keys[k], data[keys[k]]>>]

ModelWithoutKey(f, key) == Without(f, key)

\* Request number n of the users. One that changes a server adds the last one, or removes the first.
ModelRequest(type, key, n) ==
    LET request == [session |-> 1, nonce |-> 1, type |-> type, key |-> key,
                    value |-> IF type \in {Put, CompareAndSet} THEN Value1 \o ToString(n) ELSE NoValue]
    IN CASE type = CompareAndSet -> request @@ [expected |-> <<>>]
         [] type = List -> [request EXCEPT !.key = NoValue] @@ [from |-> NoValue, limit |-> 2]
         [] type = ChangeServer -> IF n = 1 /\ NumServers \notin Founders
                                   THEN [value |-> "address", server |-> NumServers] @@ request
                                   ELSE [value |-> Removed, server |-> 1] @@ request
         [] OTHER -> request

(*
--mpcal raftkvs {

    macro debug(x) {
        if (Debug) { print x; };
    }

    \* A crashed server does nothing any more.
    macro StopIfCrashed(netEnabled, i) {
        if (ExploreFail) { await netEnabled[i]; };
    }

    \* Raft bears the loss of any message. Models of failures lose those to a suspected server.
    macro Send(net, fd, dest, message) {
        if (ExploreFail) {
            either { net[dest] := message; } or { await fd[dest]; };
        } else {
            net[dest] := message;
        };
    }

    \* Sends a message to another server. A server of the first version cannot be told that the sender is a learner,
    \* so a learner sends it no votes.
    macro Tell(message) {
        with (plain = message, to = plain.mdest) {
            if (~isLearner[srvId]) {
                Send(net, fd, to, Signed(plain, cluster[srvId], Unknown));
            } else {
                with (known = versions) {
                    if (IsNew(known, to)) {
                        Send(net, fd, to, Signed(plain, cluster[srvId], incarnation[srvId]));
                    } else if (to \in known.old /\ members[srvId].index = 0 /\ plain.mtype = AppendEntriesResponse) {
                        Send(net, fd, to, plain);
                    };
                };
            };
        };
    }

    \* The server counts from now on. It may have voted in this term and forgotten it.
    macro EndLearning() {
        isLearner[srvId] := FALSE;
        votedFor[srvId] := srvId;
    }

    \* Makes AServer step down, as it does for any later term.
    macro Resign() {
        net[srvId] := Vote(currentTerm[srvId] + 1, FALSE, srvId, srvId);
    }

    \* Section 5.1: whoever learns of a later term follows into it.
    macro FollowInto(term) {
        if (term > currentTerm[srvId]) {
            if (state[srvId] = Leader) {
                \* A leader's election timer has long run out.
                leaderTimeout := LeaderTimeoutReset;
                \* From now on the persistent log is the log.
                with (xlog = log[srvId], written = matchIndex[srvId][srvId]) {
                    if (written < LastIndex(xlog)) {
                        plog[srvId] := [cmd     |-> LogConcat,
                                        entries |-> EntriesFrom(xlog, written + 1, LastIndex(xlog))];
                    };
                };
                \* Somebody else may be able to tell those who want to read.
                waiting := waiting \cup {reads[k] : k \in 1..Len(reads)}
                                   \cup {asked[k] : k \in 1..Len(asked)};
                reads := <<>>;
                asked := <<>>;
                transfers[srvId] := <<>>;
                debug(<<"stepping down", srvId, term>>);
            };
            currentTerm[srvId] := term;
            votedFor[srvId] := Nil;
            state[srvId] := Follower;
            leader[srvId] := Nil;
        };
    }

    \* Section 5.2: a candidate recognises the leader of its term.
    macro Recognise(source) {
        assert state[srvId] # Leader;
        if (state[srvId] = Candidate) { state[srvId] := Follower; };
        if (leader[srvId] # source) { leader[srvId] := source; };
        leaderTimeout := LeaderTimeoutReset;
        leaseTimeout := LeaderTimeoutReset;
    }

    \* Thesis, section 4.1: the last change has to be committed, and so has an entry of the leader's term. Otherwise an
    \* earlier leader's change might still take effect.
    macro MayChange(config) {
        await config.index > 0 /\ config.index <= commitIndex[srvId];
        await TermAt(log[srvId], commitIndex[srvId]) = currentTerm[srvId];
    }

    \* Appends a configuration to the leader's log.
    macro AppendMembers(config, client, command) {
        with (xlog = log[srvId], indexed = [config EXCEPT !.index = LastIndex(xlog) + 1]) {
            members[srvId] := indexed;
            log[srvId] := LogAnd(xlog, [term |-> currentTerm[srvId], client |-> client,
                                        cmd |-> command @@ [members |-> indexed]]);
            matchIndex[srvId] := Padded(matchIndex[srvId], Len(indexed.servers), 0);
            nextIndex[srvId] := Padded(nextIndex[srvId], Len(indexed.servers), 1);
        };
        appendEntriesCh[srvId] := FALSE;
    }

    \* The macros that begin with On are AServer's handlers of the message m. They leave their answer in `reply`.

    macro OnClientRequest(config) {
        if (state[srvId] # Leader) {
            \* Clients that find no room ask again.
            if (Cardinality(waiting) <= MaxSessions) { waiting := waiting \cup {m}; };
        } else if ("mcluster" \in DOMAIN m /\ m.mcluster # config.cluster) {
            \* The client belongs to another cluster, which once had a server at this address.
            skip;
        } else if (m.mtype = ClientCommandRequest /\ config.index = 0) {
            \* Some server may not understand the command. A configured client can do without OpenSession;
            \* other commands are asked again.
            with (known = versions) {
                if (m.mcmd.type = OpenSession /\ m.mcmd.value # "guest" /\ known.new # Founders) {
                    net[m.msource] := OpenedResponse(m.mcmd, Nil, srvId, m.msource);
                };
            };
        } else if (m.mcmd.type = ChangeServer) {
            changesCh[srvId] := m;
        } else {
            with (xlog = log[srvId], committed = commitIndex[srvId], term = currentTerm[srvId]) {
                if (IsRead(m.mcmd) /\ TermAt(xlog, committed) = term) {
                    \* Section 8: a leader that has committed an entry of its term has applied all that
                    \* was ever answered, if it still is the leader.
                    reads := Append(reads, m);
                } else if (isFull[srvId] /\ NeedsRoom(m.mcmd, m.msource, sm[srvId])) {
                    \* A client of the first version picks its own session, and knows no failures. It asks again.
                    if (ClusterOf(m) # Unknown \/ m.mcmd.session <= sm[srvId].opened) {
                        net[m.msource] := ClientResponse(m.mcmd, FALSE, StoreFull, FALSE, Nil, srvId, m.msource);
                    };
                } else if (Len(m.mcmd.value) < LongValue \/ ~IsPending(m, xlog, committed, term)) {
                    \* Nothing is written yet: the disk may work while the followers' do.
                    with (
                        entry = [term |-> term, client |-> m.msource, cmd |-> m.mcmd],
                        matched = matchIndex[srvId],
                        isOnlyVoter = Cardinality(config.voters) = 1
                    ) {
                        log[srvId] := LogAnd(xlog, entry);
                        if (\E j \in 1..Len(matched) : matched[j] = LastIndex(xlog) /\ (j # srvId \/ isOnlyVoter)) {
                            \* A follower had all there was: it is free to get the entry now.
                            appendEntriesCh[srvId] := FALSE;
                        };
                    };
                };
            };
        };
    }

    macro OnAppendEntriesRequest() {
        with (xlog = log[srvId], prev = m.mprevLogIndex, entries = m.mentries) {
            if (Agrees(xlog, prev, m.mprevLogTerm)) {
                \* Section 5.3: remove what conflicts with the leader's log, and nothing else, since the
                \* message may be an old one; append what is missing.
                with (
                    last = prev + Len(entries),
                    agreed = LastAgreed(xlog, prev, entries, 0),
                    committed = Lesser(m.mcommitIndex, last)
                ) {
                    if (agreed < last) {
                        with (
                            new = SubSeq(entries, agreed - prev + 1, Len(entries)),
                            newLog = LogWith(xlog, agreed, new)
                        ) {
                            if (agreed < LastIndex(xlog)) {
                                plog[srvId] := [cmd |-> LogPop, cnt |-> LastIndex(xlog) - agreed];
                            };
                            plog[srvId] := [cmd |-> LogConcat, entries |-> new];
                            log[srvId] := newLog;
                            if (members[srvId].index > agreed \/ HasMembers(new)) {
                                members[srvId] := LastMembers(newLog, snapshot[srvId].members);
                            };
                        };
                    };
                    \* Nobody waits for a follower to apply: it does so in bulk, or at the next heartbeat.
                    if (committed >= Greater(idx, commitIndex[srvId] + IF Len(entries) = 0 THEN 1 ELSE MaxApply)) {
                        idx := committed + 1;
                    };
                    if (isLearner[srvId]) {
                        \* A cluster with a server of the first version cannot commit that a learner is
                        \* back. There it counts as soon as it has all that is committed.
                        if (/\ versions.old # {} /\ members[srvId].index = 0
                            /\ last >= m.mcommitIndex
                            /\ last = 0 \/ LastTerm(log[srvId]) = m.mterm) {
                            EndLearning();
                        };
                    };
                    reply := <<AppendEntriesAnswer(m.mterm, TRUE, last, prev, srvId, m.msource)>>;
                };
            } else {
                reply := <<AppendEntriesAnswer(m.mterm, FALSE, AgreementHint(xlog, prev, commitIndex[srvId]),
                                               prev, srvId, m.msource)>>;
            };
        };
    }

    \* Keeps track of the followers that are learners: their incarnations, and the end of the log when the leader
    \* heard of them. An answer about a later entry cannot be a late one of an earlier incarnation.
    macro NoteLearner(j) {
        with (name = LearnerOf(m), learners = joining[srvId]) {
            if (name # Unknown) {
                if (j \in DOMAIN learners => learners[j].name # name) {
                    joining[srvId] := (j :> [name |-> name, since |-> LastIndex(log[srvId])]) @@ learners;
                    matchIndex[srvId] := [matchIndex[srvId] EXCEPT ![j] = 0];
                };
            } else if (j \in DOMAIN learners /\ m.msuccess /\ m.mmatchIndex > learners[j].since) {
                joining[srvId] := Without(learners, j);
            };
        };
    }

    macro OnAppendEntriesResponse() {
        NoteLearner(m.msource);
        with (j = m.msource, xlog = log[srvId], nexts = nextIndex[srvId], matched = matchIndex[srvId]) {
            if (m.msuccess) {
                with (under = transfers[srvId]) {
                    if (j \in DOMAIN under /\ m.mmatchIndex >= Lesser(under[j].snapshot.index, xlog.index)) {
                        transfers[srvId] := Without(under, j);
                    };
                };
                \* Answers may arrive late: a success never lowers matchIndex.
                if (m.mmatchIndex > matched[j]) {
                    matchIndex[srvId] := [matched EXCEPT ![j] = m.mmatchIndex];
                    if (m.mmatchIndex >= nexts[j] - 1) {
                        \* All that was sent has arrived.
                        if (m.mmatchIndex >= nexts[j]) {
                            nextIndex[srvId] := [nexts EXCEPT ![j] = m.mmatchIndex + 1];
                        };
                        if (LastIndex(xlog) > m.mmatchIndex) { appendEntriesCh[srvId] := FALSE; };
                    };
                } else if (asked # <<>> /\ j \notin confirmed) {
                    \* The answer to a heartbeat, and none to the question who leads: that may have been lost.
                    reply := <<ReadIndex(m.mterm, round, srvId, j)>>;
                };
            } else if (m.mprevLogIndex > 0) {
                \* The follower lacks the entry at mprevLogIndex, or has another there: back up as far as it
                \* says. If it lacks an entry that it once had, nothing is known of its log any more.
                with (
                    known = IF m.mprevLogIndex > matched[j] THEN matched[j] ELSE 0,
                    prev = Greater(m.mmatchIndex, known),
                    entries = IF prev < xlog.index THEN <<>> ELSE EntriesAfter(xlog, prev)
                ) {
                    if (known < matched[j]) { matchIndex[srvId] := [matched EXCEPT ![j] = known]; };
                    nextIndex[srvId] := [nexts EXCEPT ![j] = prev + Len(entries) + 1];
                    if (prev >= xlog.index) {
                        reply := <<AppendEntries(m.mterm, xlog, prev, entries, commitIndex[srvId], srvId, j)>>;
                    } else if (j \notin DOMAIN transfers[srvId]) {
                        reply := <<InstallSnapshot(m.mterm, snapshot[srvId], 0, <<>>, srvId, j)>>;
                    };
                };
            };
        };
    }

    \* Remembers the sender's directory: it has "data", or is "empty" but belongs to a cluster, or is "new".
    macro NoteOrigin(origin) {
        if (m.msource \notin DOMAIN origins[srvId] \/ (origin = "data" /\ origins[srvId][m.msource] # "data")) {
            origins[srvId] := (m.msource :> origin) @@ origins[srvId];
            foundingTimeout := LeaderTimeoutReset;
        };
    }

    \* A server that names its cluster has data, whether or not this one knows its address.
    macro NoteCluster() {
        if (isLearner[srvId] /\ ClusterOf(m) # Unknown) { NoteOrigin("data"); };
    }

    macro OnRequestVoteRequest() {
        with (
            grant = /\ m.mterm = currentTerm[srvId]
                    /\ votedFor[srvId] \in {Nil, m.msource}
                    /\ IsUpToDate(m, log[srvId])
        ) {
            if (grant) {
                votedFor[srvId] := m.msource;
                leaderTimeout := LeaderTimeoutReset;
            };
            reply := <<Vote(currentTerm[srvId], grant, srvId, m.msource)>>;
        };
        if (isLearner[srvId]) {
            \* A server of the first version answers no Join, but this says as much.
            if (m.msource \in versions.old) { NoteOrigin(IF m.mlastLogIndex = 0 THEN "new" ELSE "data"); };
        };
    }

    macro NoteLearnerVote() {
        if (LearnerOf(m) # Unknown) { learnerVotes[srvId] := learnerVotes[srvId] \cup {m.msource}; };
    }

    macro OnRequestVoteResponse() {
        if (m.mterm = currentTerm[srvId] /\ state[srvId] = Candidate) {
            votesResponded[srvId] := votesResponded[srvId] \cup {m.msource};
            if (m.mvoteGranted) {
                NoteLearnerVote();
                with (granted = votesGranted[srvId] \cup {m.msource}) {
                    votesGranted[srvId] := granted;
                    if (WinsElection(members[srvId], granted, learnerVotes[srvId])) {
                        becomeLeaderCh[srvId] := TRUE;
                    };
                };
            };
        };
    }

    \* Thesis, sections 9.6 and 4.2.3: no term changes, and a server that hears a leader wants no other.
    macro OnPreVoteRequest() {
        with (
            isFree = state[srvId] # Leader /\ (leader[srvId] = Nil \/ leaseTimeout),
            grant = isFree /\ m.mterm > currentTerm[srvId] /\ IsUpToDate(m, log[srvId])
        ) {
            \* Of two servers that ask at the same moment one gives way, or they would split the vote.
            if (grant /\ m.msource < srvId) { preVotes[srvId] := {}; };
            reply := <<PreVoteAnswer(currentTerm[srvId], m.mterm, grant, srvId, m.msource)>>;
        };
    }

    macro OnPreVoteResponse() {
        if (m.mvoteGranted /\ m.masked = currentTerm[srvId] + 1 /\ preVotes[srvId] # {}) {
            NoteLearnerVote();
            preVotes[srvId] := preVotes[srvId] \cup {m.msource};
        };
    }

    \* Replaces the whole log by a snapshot. `last` has the index and term of the snapshot's last entry.
    macro Restore(last, config, xsm) {
        plog[srvId] := [cmd |-> LogReset, dropped |-> last.index];
        log[srvId] := last @@ [entries |-> <<>>];
        snapshot[srvId] := last @@ [start |-> last, members |-> config, sm |-> xsm];
        members[srvId] := config;
        sm[srvId] := xsm;
        smDomain[srvId] := DOMAIN xsm.data;
        commitIndex[srvId] := last.index;
    }

    \* Section 7. A follower whose log has the snapshot's last entry needs no snapshot. Any other log is replaced.
    macro OnInstallSnapshotRequest() {
        with (
            had = IF incoming.index = m.mindex /\ incoming.term = m.mterm THEN incoming
                  ELSE NothingOf(m.mindex, m.mterm),
            done = AppendEntriesAnswer(m.mterm, TRUE, m.mindex, m.mindex, srvId, m.msource)
        ) {
            if (Agrees(log[srvId], m.mindex, m.mindexTerm)) {
                reply := <<done>>;
            } else if (m.mcontent = <<>> \/ m.mpart # had.part + 1) {
                reply := <<InstallSnapshotAnswer(m.mterm, m, had.part)>>;
            } else {
                with (
                    content = m.mcontent[1],
                    new = [data |-> had.data @@ content.data, sessions |-> had.sessions @@ content.sessions,
                           opened |-> m.mopened],
                    start = [index |-> m.mindex, term |-> m.mindexTerm]
                ) {
                    if (~content.isLast) {
                        incoming := [had EXCEPT !.part = m.mpart, !.data = new.data, !.sessions = new.sessions];
                        reply := <<InstallSnapshotAnswer(m.mterm, m, m.mpart)>>;
                    } else {
                        Restore(start, m.mmembers, new);
                        idx := 1;
                        incoming := NothingOf(0, 0);
                        reply := <<done>>;
                    };
                };
            };
        };
    }

    \* One part is under way at a time. Only an answer about the part sent last moves the transfer on.
    macro OnInstallSnapshotResponse() {
        with (
            j = m.msource,
            under = transfers[srvId],
            fresh = NewTransfer(snapshot[srvId]),
            was = IF j \in DOMAIN under THEN under[j] ELSE fresh
        ) {
            if (nextIndex[srvId][j] <= log[srvId].index /\ m.mindex = was.snapshot.index /\ m.masked = was.part) {
                with (
                    \* The part has arrived, or it got lost, or the follower has restarted.
                    arrived = IF m.mpart >= was.part /\ ~was.isLast THEN was
                              ELSE IF m.mpart = was.part - 1 /\ m.mpart > 0
                              THEN [was EXCEPT !.part = m.mpart, !.to = was.from]
                              ELSE fresh,
                    content = SnapshotPart(arrived.snapshot.sm, arrived.to),
                    sent = [arrived EXCEPT !.part = @ + 1, !.from = arrived.to,
                                           !.to = content.last, !.isLast = content.isLast]
                ) {
                    transfers[srvId] := (j :> sent) @@ under;
                    reply := <<InstallSnapshot(m.mterm, sent.snapshot, sent.part, <<content>>, srvId, j)>>;
                };
            };
        };
    }

    macro OnJoinResponse() {
        if (isLearner[srvId] /\ m.mincarnation = incarnation[srvId]) {
            NoteOrigin(IF ~m.misEmpty THEN "data" ELSE IF LearnerOf(m) = Unknown THEN "empty" ELSE "new");
        };
    }

    \* AServerJoin asks each silent server whether it has data, and asks again after a while.
    macro Greet(silent) {
        either {
            with (j \in silent \ greeted) {
                await IsNew(versions, j);
                Tell(Join(srvId, j));
                greeted := greeted \cup {j};
                joinTimeout := LeaderTimeoutReset;
            };
        } or {
            await greeted # {} /\ joinTimeout;
            greeted := {};
        };
    }

    \* The last server with data becomes the only voter, and its whole log becomes a snapshot. The cluster gets a new
    \* name, because the lost servers may have committed other entries. They can return with empty directories.
    macro ContinueAlone(config) {
        with (
            xlog = log[srvId],
            start = [index |-> LastIndex(xlog), term |-> LastTerm(xlog)],
            applied = ApplyLog(xlog, commitIndex[srvId] + 1, start.index, sm[srvId], smDomain[srvId]),
            alone = [config EXCEPT !.cluster = incarnation[srvId], !.voters = {srvId}, !.leaving = {}]
        ) {
            Restore(start, alone, applied[1]);
            cluster[srvId] := alone.cluster;
            EndLearning();
        };
    }

    \* AClient answers its user.
    macro Finish(answer) {
        respCh := answer;
        req := Nil;
        isInDoubt := FALSE;
    }

    \* A mailbox and the connections to it: what is sent is received once, in any order. That
    \* covers loss as well: a message may be under way for ever. A crashed node receives nothing.
    mapping macro ReliableLink {
        read {
            with (message \in BagToSet($variable.bag)) {
                $variable := [$variable EXCEPT !.bag = @ (-) SetToBag({message})];
                yield message;
            };
        }
        write {
            if ($variable.enabled) {
                yield [$variable EXCEPT !.bag = @ (+) SetToBag({$value})];
            } else {
                yield $variable;
            };
        }
    }

    \* The length of a mailbox. What is still on its way does not count, and nobody knows how much
    \* that is.
    mapping macro NetBufferLength {
        read {
            with (length \in 0..BagCardinality($variable.bag)) { yield length; };
        }
        write { assert FALSE; yield $variable; }
    }

    \* A node's life; what a crashed node has not read is gone.
    mapping macro NetworkToggle {
        read { yield $variable.enabled; }
        write {
            yield [bag |-> IF $value THEN $variable.bag ELSE EmptyBag, enabled |-> $value];
        }
    }

    mapping macro PerfectFD {
        read { yield $variable; }
        write { yield $value; }
    }

    \* May suspect a node that lives, and trust one that has crashed.
    mapping macro UnreliableFD {
        read {
            with (suspected \in IF PerfectDetector THEN {$variable} ELSE BOOLEAN) {
                yield suspected;
            };
        }
        write { yield $value; }
    }

    \* Nothing is known of how long an election timer takes. Models may limit how often one runs out.
    mapping macro LeaderTimeout {
        read {
            either {
                if (MaxElections > 0) {
                    await $variable < MaxElections;
                    $variable := $variable + 1;
                };
                yield TRUE;
            } or {
                yield FALSE;
            };
        }
        write { yield $variable; }
    }

    \* A timer that may have run out at any time, if its variable is TRUE, and otherwise never has.
    mapping macro Timer {
        read { with (isDue \in {FALSE, $variable}) { yield isDue; }; }
        write { yield $variable; }
    }

    \* A condition that may come and go at any time, if its variable is TRUE, and otherwise never holds.
    mapping macro Sometimes {
        read { with (holds \in {FALSE, $variable}) { yield holds; }; }
        write { assert FALSE; yield $variable; }
    }

    \* Nor is it known how long clients wait; models limit how often they lose patience.
    mapping macro ClientTimeout {
        read {
            either {
                await $variable < MaxClientTimeouts;
                $variable := $variable + 1;
                yield TRUE;
            } or {
                yield FALSE;
            };
        }
        write { yield $variable; }
    }

    mapping macro Channel {
        read {
            await $variable # <<>>;
            with (value = Head($variable)) {
                $variable := Tail($variable);
                yield value;
            };
        }
        write { yield Append($variable, $value); }
    }

    \* A channel whose reader gets TRUE when a certain time has passed, whatever has been written.
    mapping macro CustomInChan {
        read {
            either {
                await $variable # <<>>;
                with (value = Head($variable)) {
                    $variable := Tail($variable);
                    yield value;
                };
            } or {
                yield TRUE;
            };
        }
        write { yield Append($variable, $value); }
    }

    \* Entries, and how many came before them.
    mapping macro PersistentLog {
        read { yield $variable; }
        write {
            if ($value.cmd = LogConcat) {
                yield [$variable EXCEPT !.entries = @ \o $value.entries];
            } else if ($value.cmd = LogPop) {
                yield [$variable EXCEPT !.entries = SubSeq(@, 1, Len(@) - $value.cnt)];
            } else if ($value.cmd = LogDrop) {
                yield [dropped |-> $variable.dropped + $value.cnt,
                       entries |-> SubSeq($variable.entries, $value.cnt + 1, Len($variable.entries))];
            } else {
                assert $value.cmd = LogReset;
                yield [dropped |-> $value.dropped, entries |-> <<>>];
            };
        }
    }

    \* When a log has grown so long that a snapshot pays, the index up to which it should go. Any policy will do.
    mapping macro Compaction {
        read {
            await $variable > 0;
            with (index \in 1..$variable) { yield index; };
        }
        write { assert FALSE; yield $variable; }
    }

    \* Users: request number n, if it puts, puts a value nobody else puts.
    mapping macro Requests {
        read {
            await $variable < NumRequests;
            $variable := $variable + 1;
            with (type \in RequestTypes, key \in RequestKeys) {
                yield ModelRequest(type, key, $variable);
            };
        }
        write { assert FALSE; yield $variable; }
    }

    \* Guests leave it to the cluster to open a session.
    mapping macro GuestRequests {
        read {
            await $variable < NumRequests;
            $variable := $variable + 1;
            with (type \in RequestTypes, key \in RequestKeys) {
                yield [ModelRequest(type, key, $variable) EXCEPT !.session = Nil];
            };
        }
        write { assert FALSE; yield $variable; }
    }

    \* The answers that users got.
    mapping macro Responses {
        read { assert FALSE; yield $variable; }
        write { yield $variable \cup {$value}; }
    }

    archetype AServer(
        srvId,
        ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref leader[_],
        ref sm[_], ref smDomain[_],
        ref leaderTimeout,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref leaseTimeout, ref foundingTimeout, ref changesCh[_],
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref joining[_], ref origins[_], ref heard[_],
        ref snapshot[_], ref transfers[_], ref preVotes[_], ref learnerVotes[_], ref isFull[_]
    )
    variables
        idx = 1,         \* entries below idx are committed; 1 if they are applied, too
        m,               \* the message being handled
        reply = <<>>,    \* <<the answer to it>>, if there is one
        waiting = {},    \* requests of clients that are to be told who leads
        reads = <<>>,    \* a leader's: reads that have come since the last round began
        asked = <<>>,    \* those the present round is for; no round is under way if there are none
        round = 0,       \* its number
        confirmed = {},  \* the servers that have answered in it, and follow
        next,            \* the next server to ask
        incoming = NothingOf(0, 0);  \* the parts of a snapshot that have arrived
    {
    serverLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);

            either {
                m := net[srvId];

                if (m.mtype \in ClientRequests) {
                    with (config = members[srvId]) { OnClientRequest(config); };
                } else if (IsForeign(m, cluster[srvId])) {
                    NoteCluster();
                } else {
                    NoteCluster();
                    if (m.mtype # PreVoteRequest) { FollowInto(m.mterm); };

                    if (m.mtype \in LeaderResponses) {
                        if (/\ m.mterm = currentTerm[srvId]
                            /\ state[srvId] = Leader
                            /\ m.msource \in DOMAIN matchIndex[srvId]) {
                            if (m.mtype = AppendEntriesResponse) {
                                if (m.mmatchIndex <= LastIndex(log[srvId])) { OnAppendEntriesResponse(); };
                            } else if (m.mtype = InstallSnapshotResponse) {
                                OnInstallSnapshotResponse();
                            } else if (m.mround = 0) {
                                heard[srvId] := heard[srvId] \cup {m.msource};
                            } else if (m.mround = round /\ LearnerOf(m) = Unknown) {
                                confirmed := confirmed \cup {m.msource};
                            };
                        };
                    } else if (m.mtype \in LeaderRequests) {
                        if (m.mterm < currentTerm[srvId]) {
                            \* From a leader of the past, which has only the term to learn.
                            reply := <<AppendEntriesAnswer(currentTerm[srvId], FALSE, 0, 0, srvId, m.msource)>>;
                        } else {
                            Recognise(m.msource);
                            if (m.mtype = AppendEntriesRequest) {
                                OnAppendEntriesRequest();
                            } else if (m.mtype = ReadIndexRequest) {
                                reply := <<ReadIndexAnswer(m.mterm, m.mround, srvId, m.msource)>>;
                            } else {
                                OnInstallSnapshotRequest();
                            };
                        };
                    } else if (m.mtype = RequestVoteRequest) {
                        OnRequestVoteRequest();
                    } else if (m.mtype = RequestVoteResponse) {
                        OnRequestVoteResponse();
                    } else if (m.mtype = PreVoteRequest) {
                        OnPreVoteRequest();
                    } else if (m.mtype = PreVoteResponse) {
                        OnPreVoteResponse();
                    } else if (m.mtype = JoinRequest) {
                        reply := <<JoinAnswer(currentTerm[srvId], LearnerOf(m), LastIndex(log[srvId]) = 0,
                                              srvId, m.msource)>>;
                    } else {
                        OnJoinResponse();
                    };

                    if (Len(reply) > 0) {
                        Tell(reply[1]);
                        reply := <<>>;
                    };
                };

                \* Not needed any more, and models have fewer states if it is forgotten.
                m := Nil;

            } or {
                \* Tell a client who leads, unless it would find nobody there.
                await waiting # {};
                with (config = members[srvId], hint \in Hints(srvId, leader[srvId], config)) {
                    if (hint # srvId) { await ~fd[hint]; };
                    with (request = CHOOSE r \in waiting : TRUE) {
                        waiting := waiting \ {request};
                        net[request.msource] := Redirection(request, hint, config);
                    };
                };

            } or {
                \* Thesis, section 6.4: reads need no entry in the log if a quorum confirms, after they
                \* have come, that nobody else leads. One question is for all reads there are.
                await reads # <<>> /\ asked = <<>>;
                with (arrived = netLen[srvId]) {
                    await arrived = 0 \/ Len(reads) >= MaxAppendEntries;
                };
                asked := reads;
                reads := <<>>;
                round := round + 1;
                confirmed := {srvId};
                next := 1;

            askLoop:
                while (next <= Len(matchIndex[srvId])) {
                    StopIfCrashed(netEnabled, srvId);
                    if (next # srvId /\ next \in members[srvId].voters) {
                        Send(net, fd, next, Signed(ReadIndex(currentTerm[srvId], round, srvId, next),
                                                   cluster[srvId], Unknown));
                    };
                    next := next + 1;
                };

            } or {
                await asked # <<>>;
                await HasQuorum(members[srvId], confirmed);

            answerLoop:
                while (asked # <<>>) {
                    StopIfCrashed(netEnabled, srvId);
                    with (request = Head(asked)) {
                        net[request.msource] := ReadResponse(request.mcmd, sm[srvId], smDomain[srvId],
                                                             srvId, request.msource);
                    };
                    asked := Tail(asked);
                };

            } or {
                \* Section 5.3: apply what is known to be committed. A server that has much to
                \* catch up with does so in several steps.
                await idx > 1;
                with (from = commitIndex[srvId], to = Lesser(idx - 1, from + MaxApply)) {
                    if (from < to) {
                        with (applied = ApplyLog(log[srvId], from + 1, to, sm[srvId], smDomain[srvId])) {
                            sm[srvId] := applied[1];
                            smDomain[srvId] := applied[2];
                            commitIndex[srvId] := to;
                        };
                    };
                    if (to = idx - 1) { idx := 1; };
                };
            };
        };
    }

    archetype AServerRequestVote(
        srvId,
        ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref leader[_],
        ref sm[_], ref smDomain[_],
        ref leaderTimeout,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref quorumTimeout,
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref heard[_], ref reachable[_], ref preVotes[_], ref learnerVotes[_],
        ref origins[_], ref foundingTimeout
    )
    variables
        idx = 1,            \* the next server to ask
        term = 0,           \* about this term
        isPreVote = FALSE;  \* TRUE: only whether it would vote
    {
    serverRequestVoteLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);

            if (state[srvId] = Leader) {
                \* Thesis, section 6.2: a leader that hears no majority steps down. Its heartbeats would keep
                \* the others from electing a successor.
                await SendPulses /\ quorumTimeout;
                await netLen[srvId] = 0;
                if (~HasQuorum(members[srvId], heard[srvId] \cup {srvId})) { Resign(); };
                reachable[srvId] := heard[srvId];
                heard[srvId] := {};
                quorumTimeout := LeaderTimeoutReset;
                goto serverRequestVoteLoop;
            } else {
                with (config = members[srvId], learns = isLearner[srvId]) {
                    either {
                        \* Thesis, section 4.2.2: a server may be needed to commit its own removal.
                        if (~IsMember(config, srvId)) {
                            await srvId \in config.leaving /\ commitIndex[srvId] < config.index;
                        };
                        if (learns) {
                            await LastIndex(log[srvId]) > 0;
                            \* A restored server that believes itself alone may have been joined by others since.
                            if (Contacts \cup config.voters = {srvId}) {
                                await foundingTimeout /\ origins[srvId] = <<>>;
                            };
                        };
                        await leaderTimeout;
                        \* A message of the leader may be there already.
                        await netLen[srvId] = 0;
                        isPreVote := config.index > 0 \/ learns \/ versions.new = Founders;
                    } or {
                        await preVotes[srvId] # {} /\ leader[srvId] = Nil /\ term = currentTerm[srvId] + 1;
                        await WinsElection(config, preVotes[srvId], learnerVotes[srvId]);
                        isPreVote := FALSE;
                    };

                    term := currentTerm[srvId] + 1;
                    idx := 1;
                    leaderTimeout := LeaderTimeoutReset;
                    leader[srvId] := Nil;
                    \* A member that is no voter yet may have the best log. It needs every vote.
                    learnerVotes[srvId] := IF srvId \notin config.voters \cup config.leaving THEN config.voters
                                           ELSE IF learns THEN {srvId} ELSE {};
                    if (isPreVote) {
                        state[srvId] := Follower;
                        preVotes[srvId] := {srvId};
                    } else {
                        \* Section 5.2.
                        currentTerm[srvId] := term;
                        votedFor[srvId] := srvId;
                        state[srvId] := Candidate;
                        preVotes[srvId] := {};
                        votesResponded[srvId] := {srvId};
                        votesGranted[srvId] := {srvId};
                        if (WinsElection(config, {srvId}, learnerVotes[srvId])) { becomeLeaderCh[srvId] := TRUE; };
                        debug(<<"election", srvId, term>>);
                    };
                };
            };

        requestVoteLoop:
            while (idx <= Max(Everybody(members[srvId]))) {
                StopIfCrashed(netEnabled, srvId);
                if (idx # srvId /\ idx \in Everybody(members[srvId])) {
                    if (isPreVote) {
                        Tell(PreVote(term, log[srvId], srvId, idx));
                    } else if (state[srvId] = Candidate /\ currentTerm[srvId] = term) {
                        Tell(RequestVote(term, log[srvId], srvId, idx));
                    };
                };
                idx := idx + 1;
            };
        };
    }

    archetype AServerAppendEntries(
        srvId,
        ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref leader[_],
        ref sm[_], ref smDomain[_],
        ref leaderTimeout,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref bulkTimeout, ref cluster[_], ref members[_], ref snapshot[_], ref transfers[_], ref spare[_],
        ref isAnswering[_]
    )
    variables
        idx,                 \* the next server to send to
        isOwing = FALSE,     \* TRUE: entries are held back from a spare follower
        inBulk = FALSE,      \* TRUE: they are sent now
        heartbeat = FALSE;   \* TRUE: to every follower, whether or not there are new entries
    {
    serverAppendEntriesLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            await state[srvId] = Leader;
            if (isOwing) { inBulk := bulkTimeout; };
            if (inBulk) { isOwing := FALSE; } else { heartbeat := appendEntriesCh[srvId]; };
            if (~heartbeat /\ ~inBulk) {
                \* Requests that have arrived already go into the same message, unless there are
                \* enough for one.
                with (arrived = netLen[srvId]) {
                    await arrived = 0 \/ LastIndex(log[srvId]) - commitIndex[srvId] >= MaxAppendEntries;
                };
            };
            idx := 1;

        appendEntriesLoop:
            while (idx <= Len(matchIndex[srvId])) {
                StopIfCrashed(netEnabled, srvId);
                if (idx = srvId \/ state[srvId] # Leader) {
                    skip;
                } else if (idx \in spare[srvId] /\ ~heartbeat /\ ~inBulk) {
                    \* The other followers will probably commit without this one. If not, little time is lost.
                    if (~isOwing) {
                        isOwing := TRUE;
                        bulkTimeout := LeaderTimeoutReset;
                    };
                } else {
                    with (
                        config = members[srvId],
                        name = cluster[srvId],
                        term = currentTerm[srvId],
                        xlog = log[srvId],
                        match = matchIndex[srvId][idx],
                        next = nextIndex[srvId],
                        prev = next[idx] - 1
                    ) {
                        \* A server that was removed gets the log until it knows.
                        if (IsMember(config, idx) \/ (idx \in config.leaving /\ match < config.index)) {
                            if (heartbeat /\ SendPulses) {
                                Send(net, fd, idx, Signed(ReadIndex(term, 0, srvId, idx), name, Unknown));
                            };
                            if (prev >= xlog.index) {
                                \* Section 5.3. nextIndex is the entry after the last one sent. As long as it
                                \* is ahead of matchIndex, entries are under way, and those that come in
                                \* meanwhile are kept for one message when the answer is there. A heartbeat
                                \* then finds out whether entries got lost.
                                with (entries = IF match = prev THEN EntriesAfter(xlog, prev) ELSE <<>>) {
                                    if (entries # <<>>) {
                                        nextIndex[srvId] := [next EXCEPT ![idx] = prev + Len(entries) + 1];
                                    };
                                    if (heartbeat \/ entries # <<>>) {
                                        Send(net, fd, idx,
                                             Signed(AppendEntries(term, xlog, prev, entries, commitIndex[srvId],
                                                                  srvId, idx), name, Unknown));
                                    };
                                };
                            } else if (heartbeat) {
                                \* Section 7: the follower needs a snapshot. Its answer says which part.
                                with (
                                    under = transfers[srvId],
                                    sent = IF idx \in DOMAIN under THEN under[idx] ELSE NewTransfer(snapshot[srvId])
                                ) {
                                    Send(net, fd, idx,
                                         Signed(InstallSnapshot(term, sent.snapshot, sent.part, <<>>, srvId, idx),
                                                name, Unknown));
                                };
                            };
                        };
                    };
                };
                idx := idx + 1;
            };
            heartbeat := FALSE;
            inBulk := FALSE;
            \* The messages are on their way: now the leader's own disk.
            if (state[srvId] = Leader) {
                with (xlog = log[srvId], matched = matchIndex[srvId]) {
                    if (matched[srvId] < LastIndex(xlog)) {
                        \* Answers that come after this write would wait for it.
                        await ~isAnswering[srvId];
                        plog[srvId] := [cmd     |-> LogConcat,
                                        entries |-> EntriesFrom(xlog, matched[srvId] + 1, LastIndex(xlog))];
                        matchIndex[srvId] := [matched EXCEPT ![srvId] = LastIndex(xlog)];
                    };
                };
            };
        };
    }

    archetype AServerAdvanceCommitIndex(
        srvId,
        ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref leader[_],
        ref sm[_], ref smDomain[_],
        ref leaderTimeout,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref members[_], ref joining[_], ref spare[_],
        ref isAnswering[_]
    )
    variables
        newCommitIndex = 0;
    {
    serverAdvanceCommitIndexLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            await state[srvId] = Leader;
            with (
                committed = commitIndex[srvId],
                matched = Counted(members[srvId].voters, matchIndex[srvId], joining[srvId])
            ) {
                \* Nothing new can be agreed on without these, whatever the log is.
                await Cardinality({k \in DOMAIN matched : matched[k] > committed}) * 2 >= Cardinality(DOMAIN matched);
                with (xlog = log[srvId], agreed = FindMaxAgreeIndex(xlog, srvId, matched)) {
                    await agreed > committed;
                    \* Section 5.4.2: only entries of the leader's term are committed by counting.
                    await TermAt(xlog, agreed) = currentTerm[srvId];
                    newCommitIndex := agreed;
                    if (Thrifty) {
                        spare[srvId] := {k \in DOMAIN matched : matched[k] < agreed};
                        isAnswering[srvId] := agreed - committed <= MaxAppendEntries;
                    };
                };
            };

        \* Section 5.3: apply, and answer. Clients of entries of earlier terms have nobody to wait
        \* for any more, and ask again; there may be many such entries after a restart.
        applyLoop:
            while (commitIndex[srvId] < newCommitIndex) {
                StopIfCrashed(netEnabled, srvId);
                with (
                    xlog = log[srvId],
                    ownTerm = TermAt(xlog, newCommitIndex),
                    from = commitIndex[srvId],
                    far = Lesser(newCommitIndex, from + MaxApply),
                    to = IF TermAt(xlog, far) < ownTerm THEN far ELSE from + 1,
                    applied = ApplyLog(xlog, from + 1, to, sm[srvId], smDomain[srvId]),
                    entry = EntryAt(xlog, to)
                ) {
                    sm[srvId] := applied[1];
                    smDomain[srvId] := applied[2];
                    commitIndex[srvId] := to;
                    if (entry.term = ownTerm) {
                        with (answer = AppliedResponse(entry, applied[1], applied[2], srvId)) {
                            if (Len(answer) > 0) {
                                if (entry.cmd.type = OpenSession \/ entry.cmd.type = ChangeServer) {
                                    net[entry.client] := WithServers(answer[1], members[srvId]);
                                } else {
                                    net[entry.client] := answer[1];
                                };
                            };
                        };
                    };
                };
            };
            isAnswering[srvId] := FALSE;
            \* Thesis, section 4.2.2: a leader that does not belong to the cluster any more leads until that
            \* is committed.
            if (/\ state[srvId] = Leader
                /\ IsRemoved(members[srvId], srvId)
                /\ members[srvId].index <= commitIndex[srvId]) {
                Resign();
            };
        };
    }

    archetype AServerBecomeLeader(
        srvId,
        ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref leader[_],
        ref sm[_], ref smDomain[_],
        ref leaderTimeout,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref quorumTimeout,
        ref isLearner[_], ref members[_], ref joining[_], ref heard[_], ref reachable[_], ref learnerVotes[_]
    )
    {
    serverBecomeLeaderLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            with (signal = becomeLeaderCh[srvId], config = members[srvId], xlog = log[srvId]) {
                \* Otherwise the signal is of an election that is over.
                if (/\ signal
                    /\ state[srvId] = Candidate
                    /\ WinsElection(config, votesGranted[srvId], learnerVotes[srvId])) {
                    nextIndex[srvId] := [j \in DOMAIN config.servers |-> LastIndex(xlog) + 1];
                    matchIndex[srvId] := [j \in DOMAIN config.servers |-> IF j = srvId THEN LastIndex(xlog) ELSE 0];
                    state[srvId] := Leader;
                    leader[srvId] := srvId;
                    \* The election has shown that its log is complete.
                    isLearner[srvId] := FALSE;
                    joining[srvId] := <<>>;
                    heard[srvId] := {};
                    reachable[srvId] := config.voters;
                    quorumTimeout := LeaderTimeoutReset;
                    if (config.index > 0) {
                        \* Section 8: it commits this, and then knows what is committed.
                        log[srvId] := LogAnd(xlog, OwnEntry(currentTerm[srvId], NoOperationCommand));
                    };
                    appendEntriesCh[srvId] := TRUE;
                    debug(<<"leader", srvId, currentTerm[srvId]>>);
                };
            };
        };
    }

    archetype AServerReconfigure(
        srvId, ref netEnabled[_],
        ref state[_], ref currentTerm[_], ref log[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref appendEntriesCh[_],
        ref members[_], ref joining[_], ref changesCh[_], ref heard[_], ref reachable[_],
        ref sm[_], ref incarnation[_], ref versions
    )
    {
    \* Thesis, section 4.1: one server at a time, so that two majorities always have one in common.
    serverReconfigureLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            with (config = [members[srvId] EXCEPT !.leaving = {}]) {
                if (state[srvId] # Leader) {
                    \* The client will ask the next leader.
                    await changesCh[srvId].msource # Nil;
                } else if (config.index = 0) {
                    \* From now on there may be entries that servers of the first version do not know. A new
                    \* cluster does not wait for servers that have never run.
                    with (known = versions) {
                        await known.old = {};
                        if (known.new # Founders) { await LastIndex(log[srvId]) = 0; };
                    };
                    AppendMembers([config EXCEPT !.cluster = incarnation[srvId]], Nil, Command(Members));
                } else {
                    either {
                        with (request = changesCh[srvId], cmd = request.mcmd) {
                            MayChange(config);
                            with (
                                learners = joining[srvId],
                                working = {j \in reachable[srvId] \cup heard[srvId] \cup {srvId} :
                                               j \in DOMAIN learners => learners[j].name = config.incarnations[j].name},
                                refusal = Refusal(config, cmd.server, cmd.value, working),
                                isDue = refusal = NoValue /\ IsNewRequest(cmd, request.msource, sm[srvId].sessions)
                            ) {
                                AppendMembers(IF isDue THEN WithServer(config, cmd.server, cmd.value) ELSE config,
                                              request.msource, cmd @@ [refusal |-> refusal]);
                            };
                        };
                    } or {
                        \* Accept the incarnation of a learner.
                        with (j \in DOMAIN joining[srvId], name = joining[srvId][j].name) {
                            await IsMember(config, j);
                            if (config.incarnations[j].name = name) {
                                \* An earlier leader accepted it. It needs a new entry to show that it counts.
                                await j \notin config.voters /\ joining[srvId][j].since = LastIndex(log[srvId]);
                            };
                            MayChange(config);
                            with (accepted = [name |-> name, index |-> LastIndex(log[srvId]) + 1]) {
                                AppendMembers([config EXCEPT !.incarnations[j] = accepted], Nil, Command(Members));
                            };
                        };
                    } or {
                        \* Thesis, section 4.2.1: an added server becomes a voter when it has caught up. It must
                        \* also have said that it counts, or it would raise the majority and not help to reach it.
                        with (j \in {k \in DOMAIN config.servers \ config.voters : IsMember(config, k)}) {
                            MayChange(config);
                            await j \notin DOMAIN joining[srvId];
                            await matchIndex[srvId][j] >= Greater(config.index, commitIndex[srvId] - MaxAppendEntries);
                            heard[srvId] := heard[srvId] \cup {j};
                            AppendMembers([config EXCEPT !.voters = @ \cup {j}], Nil, Command(Members));
                        };
                    };
                };
            };
        };
    }

    archetype AServerJoin(
        srvId, ref net[_], ref netEnabled[_], ref fd[_],
        ref leaderTimeout, ref joinTimeout, ref foundingTimeout,
        ref log[_], ref commitIndex[_], ref votedFor[_],
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref origins[_], ref isVouchedFor[_],
        ref plog[_], ref snapshot[_], ref sm[_], ref smDomain[_]
    )
    variables
        greeted = {};  \* the servers that were sent a Join since joinTimeout last ran out
    {
    serverJoinLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            with (config = members[srvId]) {
                either {
                    \* The cluster's name is final once it is committed.
                    await cluster[srvId] = Unknown /\ config.cluster # Unknown;
                    await commitIndex[srvId] >= config.index;
                    cluster[srvId] := config.cluster;
                } or {
                    \* The cluster has committed that this server is back.
                    await isLearner[srvId] /\ srvId \in DOMAIN config.incarnations;
                    await config.incarnations[srvId].name = incarnation[srvId];
                    await commitIndex[srvId] >= config.incarnations[srvId].index;
                    EndLearning();
                } or {
                    \* An operator accepts that writes may be lost.
                    await isLearner[srvId] /\ isVouchedFor[srvId];
                    with (known = origins[srvId]) {
                        if (\/ config.index = 0
                            \/ HasQuorum(config, {j \in DOMAIN known : known[j] # "new"} \cup {srvId})) {
                            EndLearning();
                        } else {
                            either {
                                await IsMember(config, srvId) /\ \A j \in DOMAIN known : known[j] # "data";
                                await foundingTimeout;
                                ContinueAlone(config);
                            } or {
                                Greet(Everybody(config) \ (DOMAIN known \cup {srvId}));
                            };
                        };
                    };
                } or {
                    \* The cluster is new if no server has data.
                    await isLearner[srvId] /\ srvId \in Founders;
                    await LastIndex(log[srvId]) = 0;
                    with (known = (srvId :> "new") @@ origins[srvId]) {
                        await \A j \in DOMAIN known : known[j] # "data";
                        if (Contacts = {srvId}) {
                            \* There is nobody to ask, but servers that were added later may call.
                            await foundingTimeout;
                            EndLearning();
                        } else if (Contacts \subseteq DOMAIN known) {
                            EndLearning();
                            leaderTimeout := LeaderTimeoutReset;
                        } else {
                            either {
                                await MayFound({j \in DOMAIN known : known[j] = "new"});
                                await foundingTimeout;
                                EndLearning();
                                leaderTimeout := LeaderTimeoutReset;
                            } or {
                                Greet(Contacts \ DOMAIN known);
                            };
                        };
                    };
                };
            };
        };
    }

    archetype AServerTakeSnapshot(
        srvId, ref netEnabled[_],
        ref state[_], ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref matchIndex[_],
        ref sm[_], ref appendEntriesCh[_], ref members[_], ref snapshot[_], ref compaction[_]
    )
    {
    \* Section 7.
    serverTakeSnapshotLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            with (upTo = compaction[srvId], config = members[srvId]) {
                \* Servers of the first version could not be sent a snapshot.
                await config.index > 0;
                with (
                    committed = commitIndex[srvId],
                    \* A leader's disk may be behind what the others have committed.
                    written = IF state[srvId] = Leader THEN matchIndex[srvId][srvId] ELSE committed,
                    start = Lesser(upTo, committed),
                    xlog = log[srvId],
                    before = snapshot[srvId],
                    now = sm[srvId]
                ) {
                    \* The persistent log has to reach the snapshot, and the configuration has to be committed.
                    await start > xlog.index /\ written >= committed /\ config.index <= committed;
                    snapshot[srvId] := [index   |-> committed,
                                        term    |-> TermAt(xlog, committed),
                                        start   |-> [index |-> start, term |-> TermAt(xlog, start)],
                                        members |-> config,
                                        sm      |-> now];
                    plog[srvId] := [cmd |-> LogDrop, cnt |-> start - xlog.index];
                    if (state[srvId] = Leader /\ Cardinality(DOMAIN now.sessions) > MaxSessions) {
                        \* Those that nobody has used since the last snapshot.
                        log[srvId] := LogAnd(LogBehind(xlog, start),
                                             OwnEntry(currentTerm[srvId], EndSessionsCommand(before.sm, now)));
                        appendEntriesCh[srvId] := FALSE;
                    } else {
                        log[srvId] := LogBehind(xlog, start);
                    };
                };
            };
        };
    }

    archetype AServerCrasher(srvId, ref netEnabled[_], ref fd[_])
    {
    serverCrash:
        netEnabled[srvId] := FALSE;
    detectCrash:
        fd[srvId] := TRUE;
    }

    \* `servers` maps each server that the client may ask to [isMember, isOld, cluster]. isOld: it is of the first
    \* version. cluster: the name that requests to it carry.
    archetype AClient(
        ref net[_], ref netLen[_], ref fd[_], ref reqCh, ref respCh, ref timeout, ref servers, ref isAbandoned
    )
    variables
        leader = Nil,        \* the server to ask
        req,                 \* the request: [session, nonce, type, key, value], and more for some types
        resp,
        reqIdx = 0,          \* number of the request
        isInDoubt = FALSE,   \* TRUE: the request was sent to a server that has not answered
        session = Nil;       \* the one that the cluster has opened; req.session if it cannot
    {
    clientLoop:
        while (TRUE) {
            req := reqCh;
            reqIdx := reqIdx + 1;

        sendRequest:
            if (isAbandoned) {
                Finish(Failure(self, reqIdx, Abandoned, isInDoubt));
                goto clientLoop;
            } else {
                with (known = servers) {
                    if (leader = Nil) {
                        with (i \in {j \in DOMAIN known : known[j].isMember}) {
                            \* If nobody can be trusted, ask anybody from time to time.
                            either { await ~fd[i]; } or { await timeout; };
                            leader := i;
                        };
                    };
                    if (session = Nil /\ leader \in DOMAIN known /\ known[leader].isOld) { session := req.session; };
                    if (leader \in DOMAIN known /\ (known[leader].isOld => session # Nil /\ IsOfFirstVersion(req))) {
                        Send(net, fd, leader,
                             ClientRequest(IF session = Nil THEN OpenSessionCommand(req) ELSE req, session,
                                           IF session = Nil THEN req.nonce ELSE reqIdx,
                                           known[leader].cluster, self, leader));
                        timeout := TRUE;
                    } else {
                        \* The server has not been found yet, or would not understand the request.
                        await timeout;
                        timeout := TRUE;
                        leader := Nil;
                        goto sendRequest;
                    };
                };
            };

        receiveResponse:
            either {
                resp := net[self];
                with (message = resp, result = message.mresponse) {
                    resp := Nil;
                    if (result.session # session \/ result.idx # (IF session = Nil THEN req.nonce ELSE reqIdx)) {
                        \* A late answer to an earlier request.
                        goto receiveResponse;
                    } else if (~message.msuccess /\ result.value = StoreFull) {
                        Finish(Failure(self, reqIdx, StoreFull, isInDoubt));
                    } else {
                        leader := message.mleaderHint;
                        if (~message.msuccess /\ (leader # Nil \/ session = Nil)) {
                            goto sendRequest;
                        } else if (session = Nil) {
                            session := IF result.opened = Nil THEN req.session ELSE result.opened;
                            goto sendRequest;
                        } else if (message.msuccess) {
                            Finish(Answer(self, req, message));
                        } else {
                            Finish(Failure(self, reqIdx, SessionEnded, isInDoubt));
                            session := Nil;
                        };
                    };
                };
            } or {
                if (~timeout /\ ~isAbandoned) {
                    await fd[leader];
                    await netLen[self] = 0;
                };
                \* Without a session, the client has sent only OpenSession so far.
                isInDoubt := session # Nil;
                leader := Nil;
                goto sendRequest;
            };
        };
    }

    variables
        network        = [n \in NodeSet |-> [bag |-> EmptyBag, enabled |-> TRUE]];
        fd             = [i \in NodeSet |-> FALSE];
        state          = [i \in ServerSet |-> Follower];
        currentTerm    = [i \in ServerSet |-> InitialTerm];
        log            = InitialLogs;
        plog           = [i \in ServerSet |-> [dropped |-> InitialLogs[i].index, entries |-> InitialLogs[i].entries]];
        commitIndex    = [i \in ServerSet |-> 0];
        nextIndex      = [i \in ServerSet |-> [j \in ServerSet |-> 1]];
        matchIndex     = [i \in ServerSet |-> [j \in ServerSet |-> 0]];
        votedFor       = [i \in ServerSet |-> Nil];
        votesResponded = [i \in ServerSet |-> {}];
        votesGranted   = [i \in ServerSet |-> {}];
        knownLeader    = [i \in ServerSet |-> Nil];
        sm             = [i \in ServerSet |-> EmptyStateMachine];
        smDomain       = [i \in ServerSet |-> {}];
        elections      = 0;     \* if they are limited, how many there were
        leaseTimeout   = TRUE;
        quorumTimeout  = TRUE;
        joinTimeout    = TRUE;
        bulkTimeout    = TRUE;
        foundingTimeout = TRUE;
        versions       = IF AllAreNew THEN [old |-> {}, new |-> Founders] ELSE [old |-> Founders, new |-> {}];
        members        = [i \in ServerSet |-> LastMembers(InitialLogs[i], InitialMembers)];
        cluster        = [i \in ServerSet |-> Unknown];
        incarnation    = [i \in ServerSet |-> "directory" \o ToString(i)];
        isLearner      = [i \in ServerSet |-> i \in EmptiedServers];
        isVouchedFor   = [i \in ServerSet |-> FALSE];
        origins        = [i \in ServerSet |-> <<>>];
        joining        = [i \in ServerSet |-> <<>>];
        heard          = [i \in ServerSet |-> {}];  \* who has answered a pulse since the leader last counted
        reachable      = [i \in ServerSet |-> Founders];  \* who had when it did
        spare          = [i \in ServerSet |-> {}];  \* the voters that the leader's last commit did not need
        isAnswering    = [i \in ServerSet |-> FALSE];
        changesCh      = [i \in ServerSet |-> <<>>];
        learnerVotes   = [i \in ServerSet |-> {}];
        preVotes       = [i \in ServerSet |-> {}];
        snapshot       = [i \in ServerSet |-> EmptySnapshot];
        transfers      = [i \in ServerSet |-> <<>>];
        compaction     = [i \in ServerSet |-> CompactUpTo];
        appendEntriesCh = [i \in ServerSet |-> <<>>];
        becomeLeaderCh  = [i \in ServerSet |-> <<>>];
        requests       = 0;     \* how many were made
        responses      = {};
        clientTimeouts = 0;
        isFull         = [i \in ServerSet |-> RequestsMayFail];
        isAbandoned    = RequestsMayFail;
        knownServers   = [i \in ServerSet |-> [isMember |-> TRUE, isOld |-> ~AllAreNew, cluster |-> Unknown]];

    fair process (server \in ServerSet) == instance AServer(
        server,
        ref network[_], ref network[_], ref network[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref knownLeader[_],
        ref sm[_], ref smDomain[_],
        ref elections,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref leaseTimeout, ref foundingTimeout, ref changesCh[_],
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref joining[_], ref origins[_], ref heard[_],
        ref snapshot[_], ref transfers[_], ref preVotes[_], ref learnerVotes[_], ref isFull[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel
        mapping @22 via Timer
        mapping @23 via Timer
        mapping @24[_] via Channel
        mapping isFull[_] via Sometimes;

    fair process (serverRequestVote \in ServerRequestVoteSet) == instance AServerRequestVote(
        serverRequestVote - 1 * NumServers,
        ref network[_], ref network[_], ref network[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref knownLeader[_],
        ref sm[_], ref smDomain[_],
        ref elections,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref quorumTimeout,
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref heard[_], ref reachable[_], ref preVotes[_], ref learnerVotes[_],
        ref origins[_], ref foundingTimeout
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel
        mapping @22 via Timer
        mapping foundingTimeout via Timer;

    fair process (serverAppendEntries \in ServerAppendEntriesSet) == instance AServerAppendEntries(
        serverAppendEntries - 2 * NumServers,
        ref network[_], ref network[_], ref network[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref knownLeader[_],
        ref sm[_], ref smDomain[_],
        ref elections,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref bulkTimeout, ref cluster[_], ref members[_], ref snapshot[_], ref transfers[_], ref spare[_],
        ref isAnswering[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via CustomInChan
        mapping @21[_] via Channel
        mapping @22 via Timer;

    fair process (serverAdvanceCommitIndex \in ServerAdvanceCommitIndexSet) == instance AServerAdvanceCommitIndex(
        serverAdvanceCommitIndex - 3 * NumServers,
        ref network[_], ref network[_], ref network[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref knownLeader[_],
        ref sm[_], ref smDomain[_],
        ref elections,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref members[_], ref joining[_], ref spare[_],
        ref isAnswering[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel;

    fair process (serverBecomeLeader \in ServerBecomeLeaderSet) == instance AServerBecomeLeader(
        serverBecomeLeader - 4 * NumServers,
        ref network[_], ref network[_], ref network[_], ref fd[_],
        ref state[_], ref currentTerm[_],
        ref log[_], ref plog[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref votedFor[_], ref votesResponded[_], ref votesGranted[_],
        ref knownLeader[_],
        ref sm[_], ref smDomain[_],
        ref elections,
        ref appendEntriesCh[_], ref becomeLeaderCh[_],
        ref quorumTimeout,
        ref isLearner[_], ref members[_], ref joining[_], ref heard[_], ref reachable[_], ref learnerVotes[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel
        mapping @22 via Timer;

    fair process (serverReconfigure \in ServerReconfigureSet) == instance AServerReconfigure(
        -serverReconfigure, ref network[_],
        ref state[_], ref currentTerm[_], ref log[_],
        ref commitIndex[_], ref nextIndex[_], ref matchIndex[_],
        ref appendEntriesCh[_],
        ref members[_], ref joining[_], ref changesCh[_], ref heard[_], ref reachable[_],
        ref sm[_], ref incarnation[_], ref versions
    )
        mapping @2[_] via NetworkToggle
        mapping @9[_] via Channel
        mapping @12[_] via Channel;

    fair process (serverJoin \in ServerJoinSet) == instance AServerJoin(
        -serverJoin - 2 * NumServers, ref network[_], ref network[_], ref fd[_],
        ref elections, ref joinTimeout, ref foundingTimeout,
        ref log[_], ref commitIndex[_], ref votedFor[_],
        ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
        ref members[_], ref origins[_], ref isVouchedFor[_],
        ref plog[_], ref snapshot[_], ref sm[_], ref smDomain[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetworkToggle
        mapping @4[_] via UnreliableFD
        mapping @5 via LeaderTimeout
        mapping @6 via Timer
        mapping @7 via Timer
        mapping plog[_] via PersistentLog;

    fair process (serverTakeSnapshot \in ServerTakeSnapshotSet) == instance AServerTakeSnapshot(
        -serverTakeSnapshot - NumServers, ref network[_],
        ref state[_], ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref matchIndex[_],
        ref sm[_], ref appendEntriesCh[_], ref members[_], ref snapshot[_], ref compaction[_]
    )
        mapping @2[_] via NetworkToggle
        mapping @6[_] via PersistentLog
        mapping @10[_] via Channel
        mapping @13[_] via Compaction;

    process (crasher \in ServerCrasherSet) == instance AServerCrasher(
        crasher - 5 * NumServers, ref network[_], ref fd[_]
    )
        mapping @2[_] via NetworkToggle
        mapping @3[_] via PerfectFD;

    fair process (client \in ClientSet) == instance AClient(
        ref network[_], ref network[_], ref fd[_], ref requests, ref responses, ref clientTimeouts,
        ref knownServers, ref isAbandoned
    )
        mapping @1[_] via ReliableLink
        mapping @2[_] via NetBufferLength
        mapping @3[_] via UnreliableFD
        mapping @4 via Requests
        mapping @5 via Responses
        mapping @6 via ClientTimeout
        mapping isAbandoned via Sometimes;

    fair process (guest \in GuestSet) == instance AClient(
        ref network[_], ref network[_], ref fd[_], ref requests, ref responses, ref clientTimeouts,
        ref knownServers, ref isAbandoned
    )
        mapping @1[_] via ReliableLink
        mapping @2[_] via NetBufferLength
        mapping @3[_] via UnreliableFD
        mapping @4 via GuestRequests
        mapping @5 via Responses
        mapping @6 via ClientTimeout
        mapping isAbandoned via Sometimes;
}
*)
\* BEGIN PLUSCAL TRANSLATION
\* END PLUSCAL TRANSLATION

\* BEGIN TRANSLATION
\* END TRANSLATION

(***************************************************************************)
(* Safety: Figure 3 of the paper. What a snapshot has replaced was         *)
(* committed; SnapshotsOK compares it.                                     *)
(***************************************************************************)

\* At most one leader per term.
ElectionSafety ==
    \A i, j \in ServerSet :
        (i # j /\ state[i] = Leader /\ state[j] = Leader) => currentTerm[i] # currentTerm[j]

\* The indices whose entries two logs both have, up to a last one.
Both(i, j, last) == (Greater(log[i].index, log[j].index) + 1)..last

\* The entries of two logs up to an index are the same, where both have them.
SameUpTo(i, j, last) == \A k \in Both(i, j, last) : EntryAt(log[i], k) = EntryAt(log[j], k)

\* A leader only appends to its log.
LeaderAppendOnly ==
    [][\A i \in ServerSet :
         (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
             => /\ LastIndex(log'[i]) >= LastIndex(log[i])
                /\ \A k \in (log'[i].index + 1)..LastIndex(log[i]) :
                       EntryAt(log'[i], k) = EntryAt(log[i], k)]_<<state, currentTerm, log>>

\* A leader does not forget what a follower has, unless the follower says that it has not.
MatchIndexGrows ==
    [][\A i \in ServerSet : \A j \in DOMAIN matchIndex[i] :
         (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
             => \/ matchIndex'[i][j] >= matchIndex[i][j]
                \/ \E message \in BagToSet(network[i].bag) :
                       /\ message.msource = j
                       /\ message.mtype = AppendEntriesResponse
                       /\ ~message.msuccess \/ LearnerOf(message) # Unknown]_<<state, currentTerm, matchIndex>>

\* Logs with an entry of the same index and term are the same up to there.
LogMatching ==
    \A i, j \in ServerSet :
        \A k \in Both(i, j, Lesser(LastIndex(log[i]), LastIndex(log[j]))) :
            EntryAt(log[i], k).term = EntryAt(log[j], k).term => SameUpTo(i, j, k)

\* What a server knows to be committed is in the log of every leader of the same or a later term.
LeaderCompleteness ==
    \A i, j \in ServerSet :
        (state[j] = Leader /\ currentTerm[j] >= currentTerm[i])
            => commitIndex[i] <= LastIndex(log[j]) /\ SameUpTo(i, j, commitIndex[i])

\* No two servers apply different entries at one index.
StateMachineSafety ==
    \A i, j \in ServerSet : SameUpTo(i, j, Lesser(commitIndex[i], commitIndex[j]))

(***************************************************************************)
(* Safety: of this system.                                                 *)
(***************************************************************************)

\* What the log of a server gives up to an index, from its snapshot on.
Applied(i, last) ==
    LET before == snapshot[i].sm IN ApplyLog(log[i], snapshot[i].index + 1, last, before, DOMAIN before.data)

\* What is committed has been applied, in order, and nothing else.
ApplyLogOK ==
    \A i \in ServerSet :
        /\ commitIndex[i] <= LastIndex(log[i])
        /\ <<sm[i], smDomain[i]>> = Applied(i, commitIndex[i])
        /\ smDomain[i] = DOMAIN sm[i].data

\* A snapshot is what the logs of others give.
SnapshotsOK ==
    \A i \in ServerSet :
        /\ log[i].index = snapshot[i].start.index /\ log[i].term = snapshot[i].start.term
        /\ snapshot[i].start.index <= snapshot[i].index /\ snapshot[i].index <= commitIndex[i]
        /\ \A j \in ServerSet :
               snapshot[i].index \in snapshot[j].index..commitIndex[j]
                   => snapshot[i].sm = Applied(j, snapshot[i].index)[1]

\* The persistent log is the log. A leader's matchIndex says how far that holds of its own.
plogOK ==
    \A i \in ServerSet :
        /\ plog[i].dropped = log[i].index
        /\ plog[i].entries = IF state[i] = Leader THEN EntriesFrom(log[i], log[i].index + 1, matchIndex[i][i])
                             ELSE log[i].entries

\* No majority of voters can do without a committed entry: it is in their persistent logs, or in snapshots.
CommittedOnQuorum ==
    \A i \in ServerSet : \A k \in (log[i].index + 1)..commitIndex[i] :
        ~HasQuorum(members[i], {j \in ServerSet :
            /\ k > plog[j].dropped
            /\ k <= plog[j].dropped + Len(plog[j].entries) => plog[j].entries[k - plog[j].dropped] # EntryAt(log[i], k)})

\* A learner does not help to commit that it is back, unless all voters have the entry.
AcceptedByOthers ==
    \A i \in ServerSet : \A j \in members[i].voters :
        LET k       == members[i].incarnations[j].index
            holders == {l \in ServerSet : LastIndex(log[l]) >= k}
        IN (k = members[i].index /\ k <= commitIndex[i])
               => HasQuorum(members[i], holders \ {j}) \/ members[i].voters \subseteq holders

\* A leader has at most one configuration of its own that is not committed.
OneChangeAtATime ==
    \A i \in ServerSet : state[i] = Leader =>
        Cardinality({k \in (commitIndex[i] + 1)..LastIndex(log[i]) :
                         IsMembersEntry(EntryAt(log[i], k)) /\ TermAt(log[i], k) = currentTerm[i]}) <= 1

\* An added server becomes a voter only when its vote counts. Otherwise the larger majority could not replace the leader.
NewVotersCount ==
    \A i \in ServerSet : \A j \in members[i].voters \ Founders : ~isLearner[j]

\* Once a server has committed an entry, no cluster of another name has a majority of its own voters.
OneCluster ==
    \A i, j \in ServerSet :
        (commitIndex[i] > 0 /\ members[j].cluster \notin {Unknown, members[i].cluster})
            => ~HasQuorum(members[j], {k \in ServerSet : members[k].cluster = members[j].cluster})

\* Who belongs to the cluster is what the last entry about it says.
MembersOK ==
    \A i \in ServerSet : members[i] = LastMembers(log[i], snapshot[i].members)

\* However often a request is in the log, it changes the data once.
AppliedOnce ==
    \A i \in ServerSet :
        LET Data(k)    == Applied(i, k)[1].data
            Changes(k) == Data(k) # Data(k - 1)
            Request(k) == LET entry == EntryAt(log[i], k) IN <<entry.client, entry.cmd.session, entry.cmd.idx>>
        IN \A k, l \in (snapshot[i].index + 1)..commitIndex[i] :
               (k < l /\ Request(k) = Request(l)) => ~(Changes(k) /\ Changes(l))

(* The following look at the whole history: models without snapshots have it. *)

\* An answer that a user got is the one that the committed log gives: where the request is in it,
\* or, if it reads, somewhere.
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

\* A request that was refused or abandoned is in no log, unless its client said that it is in doubt.
FailuresOK ==
    \A a \in responses : (IsFailure(a) /\ a.failure # SessionEnded /\ ~a.isInDoubt) =>
        \A i \in ServerSet : \A k \in 1..LastIndex(log[i]) :
            LET entry == EntryAt(log[i], k)
            IN (entry.client = a.client /\ entry.cmd.type # OpenSession) => entry.cmd.idx # a.idx

\* A put replaces what was put before, whatever ApplyLog makes of the log. A request counts where it
\* is first, unless its client has gone on to a later one before. For models that only put and get.
LastPutWins ==
    \A i \in ServerSet :
        LET Entry(k) == EntryAt(log[i], k)
            IsLater(k, l) ==
                \/ Entry(k).cmd.session > Entry(l).cmd.session
                \/ Entry(k).cmd.session = Entry(l).cmd.session /\ Entry(k).cmd.idx > Entry(l).cmd.idx
            Counts(k) == \A l \in 1..(k - 1) : Entry(l).client = Entry(k).client => IsLater(k, l)
            Puts(key) == {k \in 1..commitIndex[i] :
                              Entry(k).cmd.type = Put /\ Entry(k).cmd.key = key /\ Counts(k)}
        IN \A key \in KeySet :
               IF Puts(key) = {} THEN key \notin DOMAIN sm[i].data
               ELSE key \in DOMAIN sm[i].data /\ sm[i].data[key] = Entry(Max(Puts(key))).cmd.value

\* A client reads nothing older than what it was told before: in the order of the log, there are data
\* for the one answer and then for the other.
ReadsOK ==
    LET Gives(i, k, a) ==
            LET applied == Applied(i, k)
            IN a.ok = (a.key \in applied[2]) /\ a.value = ValueOf(a.key, applied[1], applied[2])
    IN \A a, b \in {answer \in responses : ~IsFailure(answer)} :
           (/\ a.client = b.client /\ a.session = b.session /\ a.idx < b.idx
            /\ a.key = b.key /\ a.type \in {Put, Get} /\ b.type = Get)
               => \E i \in ServerSet : \E k \in 0..commitIndex[i] :
                      Gives(i, k, a) /\ \E l \in k..commitIndex[i] : Gives(i, l, b)

\* Messages are delivered to whom they are for, and are such as these understand.
MessagesOK ==
    LET ForClients == {ClientPutResponse, ClientGetResponse, ClientCommandResponse}
        OfFirstVersion == {RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest, AppendEntriesResponse,
                           ClientPutRequest, ClientGetRequest, ReadIndexRequest, ReadIndexResponse}
    IN \A n \in NodeSet : \A message \in BagToSet(network[n].bag) :
           /\ message.mdest = n
           /\ (message.mtype \in ForClients) = (n \notin ServerSet)
           /\ (n \in ServerSet /\ ~AllAreNew) => message.mtype \in OfFirstVersion

\* What a leader believes of its followers.
LeaderStateOK ==
    \A i, j \in ServerSet :
        (state[i] = Leader /\ i # j /\ j \in DOMAIN matchIndex[i])
            => /\ matchIndex[i][j] < nextIndex[i][j]
               /\ nextIndex[i][j] <= LastIndex(log[i]) + 1
               /\ currentTerm[j] = currentTerm[i]
                     => matchIndex[i][j] <= LastIndex(log[j]) /\ SameUpTo(i, j, matchIndex[i][j])

(***************************************************************************)
(* Liveness.                                                               *)
(***************************************************************************)

\* Every request gets an answer. Fails if servers may crash, and, since elections may go on for
\* ever, with more than one server.
ClientsOK == \A c \in ClientSet : (pc[c] = "receiveResponse") ~> (pc[c] = "clientLoop")

\* Some server becomes leader. Fails with more than one server.
ElectionLiveness == <>(\E i \in ServerSet : state[i] = Leader)

\* If there is a leader in the end, the others know it and come to have its log.
FollowersFollow ==
    <>[](\E i \in ServerSet : state[i] = Leader)
        => []<>(\A i, j \in ServerSet :
                   knownLeader[i] # Nil /\ knownLeader[i] = knownLeader[j] /\ log[i] = log[j])

(***************************************************************************)
(* Constraints of models.                                                  *)
(***************************************************************************)

LimitTerm == \A i \in ServerSet : currentTerm[i] <= MaxTerm

LimitCommitIndex == \A i \in ServerSet : commitIndex[i] <= MaxCommitIndex

LimitLog == \A i \in ServerSet : LastIndex(log[i]) <= MaxCommitIndex

LimitNodeFailure == Cardinality({i \in ServerSet : ~network[i].enabled}) <= MaxNodeFail

LimitNetwork == \A n \in NodeSet : BagCardinality(network[n].bag) <= BufferSize

(***************************************************************************)
(* Constraints of models that are to reach long behaviours: they leave out *)
(* behaviours that may be.                                                 *)
(***************************************************************************)

\* For InitialTerm and InitialLogs: all servers have the first entry of term 1, of which server 1 has one
\* more; server 2, elected by the others, has entries of term 2 that nobody else has.
DivergedTerm == 2
DivergedLogs ==
    LET Entry(term, number) ==
            [term |-> term, client |-> 6 * NumServers + 1,
             cmd |-> [session |-> 0, idx |-> number, type |-> Put, key |-> Key1,
                      value |-> "old" \o ToString(number)]]
    IN [i \in ServerSet |->
            [EmptyLog EXCEPT !.entries = IF i = 1 THEN <<Entry(1, 1), Entry(1, 2)>>
                                         ELSE IF i = 2 THEN <<Entry(1, 1), Entry(2, 3), Entry(2, 4)>>
                                         ELSE <<Entry(1, 1)>>]]

\* For InitialLogs: servers 1 and 2 acknowledged an entry, server 3 was away. Server 2 has lost its data since.
LogsAfterLoss ==
    [i \in ServerSet |->
        [EmptyLog EXCEPT !.entries =
            SubSeq(<<OwnEntry(1, Command(Members) @@ [members |-> [InitialMembers EXCEPT !.index = 1]]),
                     [term |-> 2, client |-> 6 * NumServers + 1,
                      cmd |-> [session |-> 0, idx |-> 1, type |-> Put, key |-> Key1, value |-> "acknowledged"]]>>,
                   1, IF i = 1 THEN 2 ELSE IF i = 2 THEN 0 ELSE 1)]]

\* What was acknowledged before is in the log of every leader.
KeptOK ==
    \A i \in ServerSet : state[i] = Leader =>
        LastIndex(log[i]) >= 2 /\ (log[i].index < 2 => EntryAt(log[i], 2) = LogsAfterLoss[1].entries[2])

\* For InitialLogs: server 1 founded the cluster, and the others joined it. Server 1 has lost its data since.
LogsAfterGrowth ==
    LET grown == [index |-> 1, cluster |-> "lost directory", servers |-> [i \in ServerSet |-> Unknown],
                  incarnations |-> [i \in ServerSet |-> NoIncarnation], voters |-> ServerSet, leaving |-> {}]
    IN [i \in ServerSet |->
           IF i = 1 THEN EmptyLog ELSE LogAnd(EmptyLog, OwnEntry(1, Command(Members) @@ [members |-> grown]))]

\* One archetype of a server at a time is within a loop.
OneLoop ==
    LET Loops == {"askLoop", "answerLoop", "requestVoteLoop", "appendEntriesLoop", "applyLoop"}
    IN Cardinality({p \in DOMAIN pc : pc[p] \in Loops}) <= 1

\* Of steps: what is sent in a loop is sent at once; nobody receives anything meanwhile.
LoopsAtOnce ==
    (\E p \in DOMAIN pc : pc[p] \in {"askLoop", "requestVoteLoop", "appendEntriesLoop"})
        => \A n \in NodeSet : BagCardinality(network'[n].bag) >= BagCardinality(network[n].bag)

\* Clients ask leaders only.
LeadersAsked ==
    \A i \in ServerSet : \A message \in BagToSet(network[i].bag) :
        message.mtype \in ClientRequests => state[i] = Leader

\* Two servers stand for election, and take turns; the others vote.
TwoCandidates ==
    \A i \in ServerSet : state[i] # Follower => i = IF currentTerm[i] % 2 = 1 THEN 1 ELSE 2

\* Server 3 takes no part in founding the cluster.
ThirdIsLate ==
    \A i \in ServerSet : \A message \in BagToSet(network[i].bag) :
        message.mtype = JoinRequest => 3 \notin {message.msource, i}

\* Nothing that server 2 says to server 1 arrives, so that server 1 does not hear of its successor. (Wrong
\* suspicions lose messages.)
DeafServer == \A message \in BagToSet(network[1].bag) : message.msource # 2

\* Of steps: a leader sends a heartbeat when it becomes one, and no other.
FewHeartbeats ==
    \A i \in ServerSet :
        LET p == 2 * NumServers + i
        IN heartbeat'[p] => (heartbeat[p] \/ appendEntriesCh'[i] # appendEntriesCh[i])
==============================================================================
