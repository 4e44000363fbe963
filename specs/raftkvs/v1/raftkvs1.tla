------------------------------- MODULE raftkvs1 ------------------------------
(* Version 1 of raftkvs, kept for upgrades and for programs that bind its archetypes. Read ../raftkvs.tla to learn
   the protocol. "Section" refers to Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm
   (extended version). "Thesis" is Ongaro, Consensus: Bridging Theory and Practice. *)
EXTENDS Naturals, Sequences, FiniteSets, Bags, TLC

CONSTANTS
    NumServers,
    NumClients,
    MaxAppendEntries,    \* the most entries in one AppendEntries request
    MaxApply,            \* the most entries applied in one step
    Debug,               \* TRUE: print elections

    \* Values that the implementation's resources understand.
    LeaderTimeoutReset,  \* restarts the timer that it is written to
    LogConcat,           \* the commands of a persistent log
    LogPop,

    \* Bounds of models.
    ExploreFail,         \* TRUE: servers may crash
    PerfectDetector,     \* TRUE: failure detectors suspect exactly the crashed servers
    NumRequests,         \* the total number of requests
    RequestTypes,        \* a subset of {Get, Put}
    RequestKeys,         \* a subset of KeySet
    MaxClientTimeouts,   \* the total number of client timeouts
    MaxElections,        \* the total number of election timeouts, or 0 for no limit
    MaxTerm,
    MaxCommitIndex,
    MaxNodeFail,
    BufferSize           \* the most messages in flight to one node

ASSUME NumServers \in Nat /\ NumServers > 0
ASSUME NumClients \in Nat
ASSUME MaxAppendEntries \in Nat /\ MaxAppendEntries > 0
ASSUME MaxApply \in Nat /\ MaxApply > 0

Nil == 0

(* Each archetype of a server has its own process id. AServer's is also the server's id. *)

ServerSet                   == 1..NumServers
ServerRequestVoteSet        == (1 * NumServers + 1)..(2 * NumServers)
ServerAppendEntriesSet      == (2 * NumServers + 1)..(3 * NumServers)
ServerAdvanceCommitIndexSet == (3 * NumServers + 1)..(4 * NumServers)
ServerBecomeLeaderSet       == (4 * NumServers + 1)..(5 * NumServers)
ServerCrasherSet            == IF ExploreFail THEN (5 * NumServers + 1)..(6 * NumServers) ELSE {}
ClientSet                   == (6 * NumServers + 1)..(6 * NumServers + NumClients)

\* The processes that have a mailbox.
NodeSet == ServerSet \cup ClientSet

(* Roles. *)

Follower  == "follower"
Candidate == "candidate"
Leader    == "leader"

(* Message tags. *)

RequestVoteRequest    == "rvq"
RequestVoteResponse   == "rvp"
AppendEntriesRequest  == "apq"
AppendEntriesResponse == "app"
ClientPutRequest      == "cpq"
ClientPutResponse     == "cpp"
ClientGetRequest      == "cgq"
ClientGetResponse     == "cgp"
ReadIndexRequest      == "riq"
ReadIndexResponse     == "rip"

(* A command is [session, idx, type, key, value]. *)

Get == "get"
Put == "put"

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

\* The least element of a non-empty set.
Min(s) == LET e == CHOOSE e \in s : TRUE IN MinAcc(s \ {e}, e)
Max(s) == LET e == CHOOSE e \in s : TRUE IN MaxAcc(s \ {e}, e)

IsQuorum(s) == Cardinality(s) * 2 > NumServers

(* Logs. An entry is [term, client, cmd]. *)

LastTerm(xlog) == IF Len(xlog) = 0 THEN 0 ELSE xlog[Len(xlog)].term

TermAt(xlog, index) == IF index = 0 THEN 0 ELSE xlog[index].term

\* The entries after index prev that go into one AppendEntries request.
EntriesAfter(xlog, prev) == SubSeq(xlog, prev + 1, Lesser(Len(xlog), prev + MaxAppendEntries))

\* The servers' initial state. A model may override it, to start from a restart.
InitialTerm == 0
InitialLogs == [i \in ServerSet |-> <<>>]

\* The last index up to which the log already has `entries`, which follow index `prev`. The first `known` of them
\* have been compared. An index and a term identify an entry (section 5.3).
RECURSIVE LastAgreed(_, _, _, _)
LastAgreed(xlog, prev, entries, known) ==
    IF known = Len(entries) THEN prev + known
    ELSE IF prev + known = Len(xlog) THEN prev + known
    ELSE IF xlog[prev + known + 1].term # entries[known + 1].term THEN prev + known
    ELSE LastAgreed(xlog, prev, entries, known + 1)

\* The last index from `low` to `index` whose entry has another term, or `low` if there is none.
RECURSIVE LastOfOtherTerm(_, _, _, _)
LastOfOtherTerm(xlog, index, term, low) ==
    IF index <= low THEN low
    ELSE IF xlog[index].term # term THEN index
    ELSE LastOfOtherTerm(xlog, index - 1, term, low)

\* The last index at which a log may match the leader's, after the consistency check failed at `prev`. It skips the
\* whole conflicting term (end of section 5.3). The entries up to `low` are committed, so they match.
AgreementHint(xlog, prev, low) ==
    IF prev > Len(xlog) THEN Len(xlog)
    ELSE LastOfOtherTerm(xlog, prev, xlog[prev].term, low)

\* The largest index that leader i knows to be on the disks of a majority, or Nil. The leader's own disk counts like
\* any other (thesis 10.2.1). Only the values of matchIndex can be the answer, so the search skips the rest.
RECURSIVE FindMaxAgreeIndexRec(_, _, _, _)
FindMaxAgreeIndexRec(logLocal, i, matchIndex, index) ==
    IF index = 0 THEN Nil
    ELSE IF IsQuorum({k \in ServerSet : matchIndex[k] >= index}) THEN index
    ELSE LET ends == {matchIndex[k] : k \in ServerSet}
         IN FindMaxAgreeIndexRec(logLocal, i, matchIndex, Max({0} \cup {e \in ends : e < index}))

FindMaxAgreeIndex(logLocal, i, matchIndex) ==
    FindMaxAgreeIndexRec(logLocal, i, matchIndex, Len(logLocal))

(* The state machine has the data, and each client's last request and response. A request that is logged twice takes
   effect once (section 8). A client's requests are ordered by session, which grows with every start, and then by
   idx. xsmDomain is the set of keys that have a value. *)

EmptyStateMachine == [data |-> <<>>, sessions |-> <<>>]

IsNewRequest(cmd, client, sessions) ==
    IF client \in DOMAIN sessions
    THEN LET last == sessions[client]
         IN \/ cmd.session > last.session
            \/ cmd.session = last.session /\ cmd.idx > last.idx
    ELSE TRUE

\* Applies one entry. Returns <<the state machine, its keys>>.
ApplyLogEntry(xentry, xsm, xsmDomain) ==
    LET cmd   == xentry.cmd
        found == cmd.key \in xsmDomain
        SessionsWith(value, ok) ==
            (xentry.client :> [session |-> cmd.session, idx |-> cmd.idx, value |-> value, ok |-> ok])
                @@ xsm.sessions
    IN IF ~IsNewRequest(cmd, xentry.client, xsm.sessions)
       THEN <<xsm, xsmDomain>>
       ELSE IF cmd.type = Put
       THEN << [data     |-> (cmd.key :> cmd.value) @@ xsm.data,
                sessions |-> SessionsWith(cmd.value, TRUE)],
               IF found THEN xsmDomain ELSE xsmDomain \cup {cmd.key} >>
       ELSE << [data     |-> xsm.data,
                sessions |-> SessionsWith(IF found THEN xsm.data[cmd.key] ELSE NoValue, found)],
               xsmDomain >>

RECURSIVE ApplyLog(_, _, _, _, _)
ApplyLog(xlog, start, end, xsm, xsmDomain) ==
    IF start > end THEN <<xsm, xsmDomain>>
    ELSE LET applied == ApplyLogEntry(xlog[start], xsm, xsmDomain)
         IN ApplyLog(xlog, start + 1, end, applied[1], applied[2])

\* The value that a read of the key returns.
ValueOf(key, xsm, xsmDomain) == IF key \in xsmDomain THEN xsm.data[key] ELSE NoValue

(* Messages. *)

RequestVote(term, xlog, source, dest) ==
    [mtype |-> RequestVoteRequest, mterm |-> term,
     mlastLogTerm |-> LastTerm(xlog), mlastLogIndex |-> Len(xlog),
     msource |-> source, mdest |-> dest]

Vote(term, granted, source, dest) ==
    [mtype |-> RequestVoteResponse, mterm |-> term, mvoteGranted |-> granted,
     msource |-> source, mdest |-> dest]

\* `entries` follow index `prev` in the leader's log.
AppendEntries(term, xlog, prev, entries, committed, source, dest) ==
    [mtype |-> AppendEntriesRequest, mterm |-> term,
     mprevLogIndex |-> prev, mprevLogTerm |-> TermAt(xlog, prev),
     mentries |-> entries, mcommitIndex |-> committed,
     msource |-> source, mdest |-> dest]

\* mmatchIndex is the last index that matches or, in a rejection, the last that may match. mprevLogIndex is the
\* request's.
AppendEntriesAnswer(term, success, match, prev, source, dest) ==
    [mtype |-> AppendEntriesResponse, mterm |-> term, msuccess |-> success,
     mmatchIndex |-> match, mprevLogIndex |-> prev,
     msource |-> source, mdest |-> dest]

\* Asks whether the sender is still the leader.
ReadIndex(term, round, source, dest) ==
    [mtype |-> ReadIndexRequest, mterm |-> term, mround |-> round,
     msource |-> source, mdest |-> dest]

ReadIndexAnswer(term, round, source, dest) ==
    [mtype |-> ReadIndexResponse, mterm |-> term, mround |-> round,
     msource |-> source, mdest |-> dest]

ClientRequest(req, idx, source, dest) ==
    [mtype |-> IF req.type = Put THEN ClientPutRequest ELSE ClientGetRequest,
     mcmd  |-> [session |-> req.session, idx |-> idx, type |-> req.type,
                key |-> req.key, value |-> req.value],
     msource |-> source, mdest |-> dest]

\* Without success, the client should try the server mleaderHint.
ClientResponse(cmd, success, value, ok, hint, source, dest) ==
    [mtype |-> IF cmd.type = Put THEN ClientPutResponse ELSE ClientGetResponse,
     msuccess  |-> success,
     mresponse |-> [session |-> cmd.session, idx |-> cmd.idx,
                    key |-> cmd.key, value |-> value, ok |-> ok],
     mleaderHint |-> hint,
     msource |-> source, mdest |-> dest]

(*
--mpcal raftkvs1 {

    macro debug(x) {
        if (Debug) { print x; };
    }

    \* A crashed server takes no more steps.
    macro StopIfCrashed(netEnabled, i) {
        if (ExploreFail) { await netEnabled[i]; };
    }

    \* Raft tolerates the loss of any message. One to a suspected server may be dropped, because its mailbox may
    \* stay full.
    macro Send(net, fd, dest, message) {
        if (fd[dest]) {
            either { net[dest] := message; } or { skip; };
        } else {
            net[dest] := message;
        };
    }

    \* Section 5.1: a server that sees a later term adopts it and becomes a follower.
    macro FollowInto(term) {
        if (term > currentTerm[srvId]) {
            if (state[srvId] = Leader) {
                \* A leader's election timer expired long ago.
                leaderTimeout := LeaderTimeoutReset;
                \* A follower's whole log must be on disk.
                with (xlog = log[srvId], written = matchIndex[srvId][srvId]) {
                    if (written < Len(xlog)) {
                        plog[srvId] := [cmd     |-> LogConcat,
                                        entries |-> SubSeq(xlog, written + 1, Len(xlog))];
                    };
                };
                \* Pending reads will be redirected to the next leader.
                waiting := waiting \cup {reads[k] : k \in 1..Len(reads)}
                                   \cup {asked[k] : k \in 1..Len(asked)};
                reads := <<>>;
                asked := <<>>;
                debug(<<"stepping down", srvId, term>>);
            };
            currentTerm[srvId] := term;
            votedFor[srvId] := Nil;
            state[srvId] := Follower;
            leader[srvId] := Nil;
        };
    }

    \* A message is received at most once, in any order. A lost message stays in the bag for ever. A crashed node
    \* receives nothing.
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

    \* Any number of the messages in flight may have reached the mailbox.
    mapping macro NetBufferLength {
        read {
            with (length \in 0..BagCardinality($variable.bag)) { yield length; };
        }
        write { assert FALSE; yield $variable; }
    }

    \* Whether a node is up. A crash empties its mailbox.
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

    \* May suspect a live node, and trust a crashed one.
    mapping macro UnreliableFD {
        read {
            with (suspected \in IF PerfectDetector THEN {$variable} ELSE BOOLEAN) {
                yield suspected;
            };
        }
        write { yield $value; }
    }

    \* An election timer may expire at any time. Models may limit how often.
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

    \* The same holds for a client's timer.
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

    \* A channel that also yields TRUE whenever the heartbeat interval has passed.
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

    mapping macro PersistentLog {
        read { yield $variable; }
        write {
            if ($value.cmd = LogConcat) {
                yield $variable \o $value.entries;
            } else {
                assert $value.cmd = LogPop;
                yield SubSeq($variable, 1, Len($variable) - $value.cnt);
            };
        }
    }

    \* The users' requests. Every put has a different value.
    mapping macro Requests {
        read {
            await $variable < NumRequests;
            $variable := $variable + 1;
            with (type \in RequestTypes, key \in RequestKeys) {
                yield [session |-> 1, type |-> type, key |-> key,
                       value |-> IF type = Put THEN Value1 \o ToString($variable) ELSE NoValue];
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
    variables
        idx = 1,         \* the entries below idx are committed; 1 once they are applied
        m,               \* the message being handled
        waiting = {},    \* client requests to redirect
        reads = <<>>,    \* reads for the next ReadIndex round
        asked = <<>>,    \* the reads of the round in progress
        round = 0,       \* its number
        confirmed = {},  \* the servers that have confirmed it
        next;            \* the next server to ask
    {
    serverLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);

            either {
                m := net[srvId];

                if (m.mtype = AppendEntriesResponse) {
                    FollowInto(m.mterm);
                    if (m.mterm = currentTerm[srvId] /\ state[srvId] = Leader) {
                        with (j = m.msource, nexts = nextIndex[srvId], matched = matchIndex[srvId]) {
                            if (m.msuccess) {
                                \* A late reply must not lower matchIndex.
                                if (m.mmatchIndex > matched[j]) {
                                    matchIndex[srvId] := [matched EXCEPT ![j] = m.mmatchIndex];
                                    if (m.mmatchIndex >= nexts[j] - 1) {
                                        \* The batch in flight has arrived.
                                        if (m.mmatchIndex >= nexts[j]) {
                                            nextIndex[srvId] := [nexts EXCEPT ![j] = m.mmatchIndex + 1];
                                        };
                                        if (Len(log[srvId]) > m.mmatchIndex) {
                                            appendEntriesCh[srvId] := FALSE;
                                        };
                                    };
                                } else if (asked # <<>> /\ j \notin confirmed) {
                                    \* This follower answers heartbeats, so its ReadIndex may be lost.
                                    Send(net, fd, j, ReadIndex(currentTerm[srvId], round, srvId, j));
                                };
                            } else if (m.mprevLogIndex > matched[j]) {
                                \* The consistency check failed. Retry from the follower's hint.
                                with (
                                    xlog = log[srvId],
                                    prev = Greater(m.mmatchIndex, matched[j]),
                                    entries = EntriesAfter(xlog, prev)
                                ) {
                                    nextIndex[srvId] := [nexts EXCEPT ![j] = prev + Len(entries) + 1];
                                    Send(net, fd, j, AppendEntries(currentTerm[srvId], xlog, prev, entries,
                                                                   commitIndex[srvId], srvId, j));
                                };
                            };
                        };
                    };

                } else if (m.mtype = AppendEntriesRequest) {
                    FollowInto(m.mterm);
                    if (m.mterm < currentTerm[srvId]) {
                        \* Reject a request from an earlier term.
                        Send(net, fd, m.msource,
                             AppendEntriesAnswer(currentTerm[srvId], FALSE, 0, 0, srvId, m.msource));
                    } else {
                        \* Section 5.2: a candidate recognises the leader of its term.
                        assert state[srvId] # Leader;
                        if (state[srvId] = Candidate) { state[srvId] := Follower; };
                        if (leader[srvId] # m.msource) { leader[srvId] := m.msource; };
                        leaderTimeout := LeaderTimeoutReset;

                        with (xlog = log[srvId], prev = m.mprevLogIndex, entries = m.mentries) {
                            if (prev <= Len(xlog) /\ TermAt(xlog, prev) = m.mprevLogTerm) {
                                \* Section 5.3: delete conflicting entries, and append the new ones. Delete nothing
                                \* else: the request may be an old one.
                                with (
                                    last = prev + Len(entries),
                                    agreed = LastAgreed(xlog, prev, entries, 0),
                                    committed = Lesser(m.mcommitIndex, last)
                                ) {
                                    if (agreed < last) {
                                        with (new = SubSeq(entries, agreed - prev + 1, Len(entries))) {
                                            if (agreed < Len(xlog)) {
                                                plog[srvId] := [cmd |-> LogPop, cnt |-> Len(xlog) - agreed];
                                            };
                                            plog[srvId] := [cmd |-> LogConcat, entries |-> new];
                                            log[srvId] := SubSeq(xlog, 1, agreed) \o new;
                                        };
                                    };
                                    if (committed >= idx /\ committed > commitIndex[srvId]) {
                                        idx := committed + 1;
                                    };
                                    Send(net, fd, m.msource,
                                         AppendEntriesAnswer(currentTerm[srvId], TRUE, last, prev,
                                                             srvId, m.msource));
                                };
                            } else {
                                with (hint = AgreementHint(xlog, prev, commitIndex[srvId])) {
                                    Send(net, fd, m.msource,
                                         AppendEntriesAnswer(currentTerm[srvId], FALSE, hint, prev,
                                                             srvId, m.msource));
                                };
                            };
                        };
                    };

                } else if (m.mtype = ClientPutRequest \/ m.mtype = ClientGetRequest) {
                    if (state[srvId] = Leader) {
                        with (xlog = log[srvId], committed = commitIndex[srvId]) {
                            if (m.mtype = ClientGetRequest /\ TermAt(xlog, committed) = currentTerm[srvId]) {
                                \* Section 8: once the leader has committed an entry of its term, reads bypass the
                                \* log.
                                reads := Append(reads, m);
                            } else {
                                \* AServerAppendEntries writes the entry to disk after sending it.
                                with (
                                    entry = [term |-> currentTerm[srvId], client |-> m.msource, cmd |-> m.mcmd],
                                    matched = matchIndex[srvId]
                                ) {
                                    log[srvId] := Append(xlog, entry);
                                    if (NumServers = 1 \/ \E j \in ServerSet : j # srvId /\ matched[j] = Len(xlog)) {
                                        \* A follower that has the whole log can take the entry now.
                                        appendEntriesCh[srvId] := FALSE;
                                    };
                                };
                            };
                        };
                    } else {
                        waiting := waiting \cup {m};
                    };

                } else if (m.mtype = ReadIndexRequest) {
                    FollowInto(m.mterm);
                    if (m.mterm = currentTerm[srvId]) {
                        assert state[srvId] # Leader;
                        if (state[srvId] = Candidate) { state[srvId] := Follower; };
                        if (leader[srvId] # m.msource) { leader[srvId] := m.msource; };
                        leaderTimeout := LeaderTimeoutReset;
                    };
                    Send(net, fd, m.msource,
                         ReadIndexAnswer(currentTerm[srvId], m.mround, srvId, m.msource));

                } else if (m.mtype = ReadIndexResponse) {
                    FollowInto(m.mterm);
                    if (m.mterm = currentTerm[srvId] /\ state[srvId] = Leader /\ m.mround = round) {
                        confirmed := confirmed \cup {m.msource};
                    };

                } else if (m.mtype = RequestVoteRequest) {
                    FollowInto(m.mterm);
                    with (
                        \* Section 5.4.1: the candidate's log must be at least as up to date.
                        xlog = log[srvId],
                        upToDate = \/ m.mlastLogTerm > LastTerm(xlog)
                                   \/ m.mlastLogTerm = LastTerm(xlog) /\ m.mlastLogIndex >= Len(xlog),
                        grant = /\ m.mterm = currentTerm[srvId]
                                /\ votedFor[srvId] \in {Nil, m.msource}
                                /\ upToDate
                    ) {
                        if (grant) {
                            votedFor[srvId] := m.msource;
                            leaderTimeout := LeaderTimeoutReset;
                        };
                        Send(net, fd, m.msource, Vote(currentTerm[srvId], grant, srvId, m.msource));
                    };

                } else if (m.mtype = RequestVoteResponse) {
                    FollowInto(m.mterm);
                    if (m.mterm = currentTerm[srvId] /\ state[srvId] = Candidate) {
                        votesResponded[srvId] := votesResponded[srvId] \cup {m.msource};
                        if (m.mvoteGranted) {
                            with (granted = votesGranted[srvId] \cup {m.msource}) {
                                votesGranted[srvId] := granted;
                                if (IsQuorum(granted)) { becomeLeaderCh[srvId] := TRUE; };
                            };
                        };
                    };
                };

                \* Models have fewer states without it.
                m := Nil;

            } or {
                \* Redirect a waiting client to the leader, unless that is suspected.
                await waiting # {};
                with (hint = leader[srvId]) {
                    await hint # Nil;
                    if (hint # srvId) { await ~fd[hint]; };
                    with (request = CHOOSE r \in waiting : TRUE) {
                        waiting := waiting \ {request};
                        net[request.msource] := ClientResponse(request.mcmd, FALSE, NoValue, FALSE,
                                                               hint, srvId, request.msource);
                    };
                };

            } or {
                \* Thesis 6.4, ReadIndex: the leader asks whether it still leads. One round serves all reads that
                \* came before it.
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
                while (next <= NumServers) {
                    StopIfCrashed(netEnabled, srvId);
                    if (next # srvId) {
                        Send(net, fd, next, ReadIndex(currentTerm[srvId], round, srvId, next));
                    };
                    next := next + 1;
                };

            } or {
                await asked # <<>> /\ IsQuorum(confirmed);

            answerLoop:
                while (asked # <<>>) {
                    StopIfCrashed(netEnabled, srvId);
                    with (
                        request = Head(asked),
                        key = request.mcmd.key,
                        value = ValueOf(key, sm[srvId], smDomain[srvId]),
                        found = key \in smDomain[srvId]
                    ) {
                        net[request.msource] := ClientResponse(request.mcmd, TRUE, value, found,
                                                               srvId, srvId, request.msource);
                    };
                    asked := Tail(asked);
                };

            } or {
                \* Section 5.3: apply the committed entries, MaxApply at a time.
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

    \* mpcal-ts-allow MP901: the five archetypes of a server have the same parameters.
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
    variables
        idx = 1,     \* the next server to ask for its vote
        term = 0;    \* the term of the election
    {
    serverRequestVoteLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            await state[srvId] # Leader;
            await leaderTimeout;
            \* A message from a leader may be waiting.
            await netLen[srvId] = 0;

            \* Section 5.2.
            leaderTimeout := LeaderTimeoutReset;
            term := currentTerm[srvId] + 1;
            currentTerm[srvId] := term;
            votedFor[srvId] := srvId;
            state[srvId] := Candidate;
            leader[srvId] := Nil;
            votesResponded[srvId] := {srvId};
            votesGranted[srvId] := {srvId};
            if (IsQuorum({srvId})) { becomeLeaderCh[srvId] := TRUE; };
            debug(<<"election", srvId, term>>);
            idx := 1;

        requestVoteLoop:
            while (idx <= NumServers) {
                StopIfCrashed(netEnabled, srvId);
                if (idx # srvId /\ state[srvId] = Candidate /\ currentTerm[srvId] = term) {
                    Send(net, fd, idx, RequestVote(term, log[srvId], srvId, idx));
                };
                idx := idx + 1;
            };
        };
    }

    \* mpcal-ts-allow MP901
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
    variables
        idx,                 \* the next server to send to
        heartbeat = FALSE;   \* this round sends to every follower, even without new entries
    {
    serverAppendEntriesLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            await state[srvId] = Leader;
            heartbeat := appendEntriesCh[srvId];
            if (~heartbeat) {
                \* Let the requests in the mailbox join this batch, unless it is full.
                with (arrived = netLen[srvId]) {
                    await arrived = 0 \/ Len(log[srvId]) - commitIndex[srvId] >= MaxAppendEntries;
                };
            };
            idx := 1;

        appendEntriesLoop:
            while (idx <= NumServers) {
                StopIfCrashed(netEnabled, srvId);
                if (idx # srvId /\ state[srvId] = Leader) {
                    \* Section 5.3. nextIndex is the entry after the last one sent. One batch is in flight at a
                    \* time. Meanwhile heartbeats are empty, and detect whether it was lost.
                    with (
                        xlog = log[srvId],
                        next = nextIndex[srvId],
                        prev = next[idx] - 1,
                        entries = IF matchIndex[srvId][idx] = prev THEN EntriesAfter(xlog, prev) ELSE <<>>
                    ) {
                        if (entries # <<>>) {
                            nextIndex[srvId] := [next EXCEPT ![idx] = prev + Len(entries) + 1];
                        };
                        if (heartbeat \/ entries # <<>>) {
                            Send(net, fd, idx, AppendEntries(currentTerm[srvId], xlog, prev, entries,
                                                             commitIndex[srvId], srvId, idx));
                        };
                    };
                };
                idx := idx + 1;
            };
            heartbeat := FALSE;
            \* The leader writes its own log in parallel with the followers.
            if (state[srvId] = Leader) {
                with (xlog = log[srvId], matched = matchIndex[srvId]) {
                    if (matched[srvId] < Len(xlog)) {
                        plog[srvId] := [cmd     |-> LogConcat,
                                        entries |-> SubSeq(xlog, matched[srvId] + 1, Len(xlog))];
                        matchIndex[srvId] := [matched EXCEPT ![srvId] = Len(xlog)];
                    };
                };
            };
        };
    }

    \* mpcal-ts-allow MP901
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
    variables
        newCommitIndex = 0;
    {
    serverAdvanceCommitIndexLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            await state[srvId] = Leader;
            with (committed = commitIndex[srvId], matched = matchIndex[srvId]) {
                \* A quick test first, which does not read the log.
                await IsQuorum({k \in ServerSet : matched[k] > committed});
                with (xlog = log[srvId], agreed = FindMaxAgreeIndex(xlog, srvId, matched)) {
                    await agreed > committed;
                    \* Section 5.4.2: only entries of the leader's term are committed by counting.
                    await xlog[agreed].term = currentTerm[srvId];
                    newCommitIndex := agreed;
                };
            };

        \* Section 5.3: apply, and reply. Entries of earlier terms are applied in bulk and get no reply. Their
        \* clients ask again.
        applyLoop:
            while (commitIndex[srvId] < newCommitIndex) {
                StopIfCrashed(netEnabled, srvId);
                with (
                    xlog = log[srvId],
                    ownTerm = xlog[newCommitIndex].term,
                    from = commitIndex[srvId],
                    far = Lesser(newCommitIndex, from + MaxApply),
                    to = IF xlog[far].term < ownTerm THEN far ELSE from + 1,
                    applied = ApplyLog(xlog, from + 1, to, sm[srvId], smDomain[srvId]),
                    entry = xlog[to]
                ) {
                    sm[srvId] := applied[1];
                    smDomain[srvId] := applied[2];
                    commitIndex[srvId] := to;
                    if (entry.term = ownTerm) {
                        with (last = applied[1].sessions[entry.client]) {
                            \* The client may have moved on to a later request.
                            if (last.session = entry.cmd.session /\ last.idx = entry.cmd.idx) {
                                net[entry.client] := ClientResponse(entry.cmd, TRUE, last.value, last.ok,
                                                                    srvId, srvId, entry.client);
                            };
                        };
                    };
                };
            };
        };
    }

    \* mpcal-ts-allow MP901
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
    {
    serverBecomeLeaderLoop:
        while (TRUE) {
            StopIfCrashed(netEnabled, srvId);
            with (signal = becomeLeaderCh[srvId], granted = votesGranted[srvId], xlog = log[srvId]) {
                \* The signal may be from an earlier election.
                if (signal /\ state[srvId] = Candidate /\ IsQuorum(granted)) {
                    nextIndex[srvId] := [j \in ServerSet |-> Len(xlog) + 1];
                    matchIndex[srvId] := [j \in ServerSet |-> IF j = srvId THEN Len(xlog) ELSE 0];
                    state[srvId] := Leader;
                    leader[srvId] := srvId;
                    appendEntriesCh[srvId] := TRUE;
                    debug(<<"leader", srvId, currentTerm[srvId]>>);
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

    archetype AClient(ref net[_], ref netLen[_], ref fd[_], ref reqCh, ref respCh, ref timeout)
    variables
        leader = Nil,    \* the server to ask
        req,             \* the request: [session, type, key, value]
        resp,
        reqIdx = 0;      \* the serial number of the request in its session
    {
    clientLoop:
        while (TRUE) {
            req := reqCh;
            reqIdx := reqIdx + 1;

        sendRequest:
            if (leader = Nil) {
                with (i \in ServerSet) {
                    \* Try a suspected server only after a timeout.
                    either { await ~fd[i]; } or { await timeout; };
                    leader := i;
                };
            };
            timeout := TRUE;
            Send(net, fd, leader, ClientRequest(req, reqIdx, self, leader));

        receiveResponse:
            either {
                resp := net[self];
                if (resp.mresponse.session # req.session \/ resp.mresponse.idx # reqIdx) {
                    \* A late answer to an earlier request.
                    resp := Nil;
                    goto receiveResponse;
                } else {
                    leader := resp.mleaderHint;
                    if (resp.msuccess) {
                        respCh := [client |-> self, session |-> req.session, idx |-> reqIdx,
                                   type |-> req.type, key |-> req.key,
                                   value |-> resp.mresponse.value, ok |-> resp.mresponse.ok];
                        req := Nil;
                        resp := Nil;
                    } else {
                        resp := Nil;
                        goto sendRequest;
                    };
                };
            } or {
                await fd[leader];
                await netLen[self] = 0;
                leader := Nil;
                goto sendRequest;
            } or {
                await timeout;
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
        plog           = InitialLogs;
        commitIndex    = [i \in ServerSet |-> 0];
        nextIndex      = [i \in ServerSet |-> [j \in ServerSet |-> 1]];
        matchIndex     = [i \in ServerSet |-> [j \in ServerSet |-> 0]];
        votedFor       = [i \in ServerSet |-> Nil];
        votesResponded = [i \in ServerSet |-> {}];
        votesGranted   = [i \in ServerSet |-> {}];
        knownLeader    = [i \in ServerSet |-> Nil];
        sm             = [i \in ServerSet |-> EmptyStateMachine];
        smDomain       = [i \in ServerSet |-> {}];
        elections      = 0;     \* counted only if they are limited
        appendEntriesCh = [i \in ServerSet |-> <<>>];
        becomeLeaderCh  = [i \in ServerSet |-> <<>>];
        requests       = 0;     \* the number so far
        responses      = {};
        clientTimeouts = 0;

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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel;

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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel;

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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via CustomInChan
        mapping @21[_] via Channel;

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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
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
        ref appendEntriesCh[_], ref becomeLeaderCh[_]
    )
        mapping @2[_] via ReliableLink
        mapping @3[_] via NetBufferLength
        mapping @4[_] via NetworkToggle
        mapping @5[_] via UnreliableFD
        mapping @9[_] via PersistentLog
        mapping @19 via LeaderTimeout
        mapping @20[_] via Channel
        mapping @21[_] via Channel;

    process (crasher \in ServerCrasherSet) == instance AServerCrasher(
        crasher - 5 * NumServers, ref network[_], ref fd[_]
    )
        mapping @2[_] via NetworkToggle
        mapping @3[_] via PerfectFD;

    fair process (client \in ClientSet) == instance AClient(
        ref network[_], ref network[_], ref fd[_], ref requests, ref responses, ref clientTimeouts
    )
        mapping @1[_] via ReliableLink
        mapping @2[_] via NetBufferLength
        mapping @3[_] via UnreliableFD
        mapping @4 via Requests
        mapping @5 via Responses
        mapping @6 via ClientTimeout;
}
*)
\* BEGIN PLUSCAL TRANSLATION
\* END PLUSCAL TRANSLATION

\* BEGIN TRANSLATION
\* END TRANSLATION

(* Safety: Figure 3 of the paper. *)

\* At most one leader per term.
ElectionSafety ==
    \A i, j \in ServerSet :
        (i # j /\ state[i] = Leader /\ state[j] = Leader) => currentTerm[i] # currentTerm[j]

\* A leader only appends to its log.
LeaderAppendOnly ==
    [][\A i \in ServerSet :
         (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
             => /\ Len(log'[i]) >= Len(log[i])
                /\ SubSeq(log'[i], 1, Len(log[i])) = log[i]]_<<state, currentTerm, log>>

\* A leader never lowers matchIndex.
MatchIndexGrows ==
    [][\A i, j \in ServerSet :
         (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
             => matchIndex'[i][j] >= matchIndex[i][j]]_<<state, currentTerm, matchIndex>>

\* Logs with an entry of the same index and term are the same up to there.
LogMatching ==
    \A i, j \in ServerSet :
        \A k \in 1..Lesser(Len(log[i]), Len(log[j])) :
            log[i][k].term = log[j][k].term => SubSeq(log[i], 1, k) = SubSeq(log[j], 1, k)

\* A committed entry is in the log of every leader of the same or a later term.
LeaderCompleteness ==
    \A i, j \in ServerSet :
        (state[j] = Leader /\ currentTerm[j] >= currentTerm[i])
            => /\ commitIndex[i] <= Len(log[j])
               /\ SubSeq(log[i], 1, commitIndex[i]) = SubSeq(log[j], 1, commitIndex[i])

\* No two servers apply different entries at one index.
StateMachineSafety ==
    \A i, j \in ServerSet :
        LET both == Lesser(commitIndex[i], commitIndex[j])
        IN SubSeq(log[i], 1, both) = SubSeq(log[j], 1, both)

(* Further safety properties. *)

\* Exactly the committed entries have been applied, in order.
ApplyLogOK ==
    \A i \in ServerSet :
        /\ commitIndex[i] <= Len(log[i])
        /\ <<sm[i], smDomain[i]>> = ApplyLog(log[i], 1, commitIndex[i], EmptyStateMachine, {})
        /\ smDomain[i] = DOMAIN sm[i].data

\* The persistent log equals the log. On a leader, it does so up to the leader's own matchIndex.
plogOK ==
    \A i \in ServerSet :
        plog[i] = IF state[i] = Leader THEN SubSeq(log[i], 1, matchIndex[i][i]) ELSE log[i]

\* A committed entry is in the persistent logs of a quorum.
CommittedOnQuorum ==
    \A i \in ServerSet : \A k \in 1..commitIndex[i] :
        IsQuorum({j \in ServerSet : k <= Len(plog[j]) /\ plog[j][k] = log[i][k]})

\* A request changes the data once, however often it is logged.
AppliedOnce ==
    \A i \in ServerSet :
        LET Data(k)    == ApplyLog(log[i], 1, k, EmptyStateMachine, {})[1].data
            Changes(k) == Data(k) # Data(k - 1)
            Request(k) == <<log[i][k].client, log[i][k].cmd.session, log[i][k].cmd.idx>>
        IN \A k, l \in 1..commitIndex[i] :
               (k < l /\ Request(k) = Request(l)) => ~(Changes(k) /\ Changes(l))

\* Every answer matches the committed log: at the request's entry or, for a read, at some index.
AnswersOK ==
    \A a \in responses : \E i \in ServerSet : \E k \in 0..commitIndex[i] :
        LET applied == ApplyLog(log[i], 1, k, EmptyStateMachine, {})
            logged  == /\ k > 0
                       /\ log[i][k].client = a.client
                       /\ log[i][k].cmd.type = a.type
                       /\ log[i][k].cmd.key = a.key
                       /\ applied[1].sessions[a.client] =
                              [session |-> a.session, idx |-> a.idx, value |-> a.value, ok |-> a.ok]
            read    == /\ a.type = Get
                       /\ a.ok = (a.key \in applied[2])
                       /\ a.value = ValueOf(a.key, applied[1], applied[2])
        IN logged \/ read

\* Each key has the value of its last put, stated without ApplyLog. An entry counts if its request is later than all
\* that its client logged before.
LastPutWins ==
    \A i \in ServerSet :
        LET IsLater(k, l) ==
                \/ log[i][k].cmd.session > log[i][l].cmd.session
                \/ log[i][k].cmd.session = log[i][l].cmd.session /\ log[i][k].cmd.idx > log[i][l].cmd.idx
            Counts(k) == \A l \in 1..(k - 1) : log[i][l].client = log[i][k].client => IsLater(k, l)
            Puts(key) == {k \in 1..commitIndex[i] :
                              log[i][k].cmd.type = Put /\ log[i][k].cmd.key = key /\ Counts(k)}
        IN \A key \in KeySet :
               IF Puts(key) = {} THEN key \notin DOMAIN sm[i].data
               ELSE key \in DOMAIN sm[i].data /\ sm[i].data[key] = log[i][Max(Puts(key))].cmd.value

\* A client never reads a value older than one it has seen: the log explains its answers in their order.
ReadsOK ==
    LET Gives(i, k, a) ==
            LET applied == ApplyLog(log[i], 1, k, EmptyStateMachine, {})
            IN a.ok = (a.key \in applied[2]) /\ a.value = ValueOf(a.key, applied[1], applied[2])
    IN \A a, b \in responses :
           (/\ a.client = b.client /\ a.session = b.session /\ a.idx < b.idx
            /\ a.key = b.key /\ b.type = Get)
               => \E i \in ServerSet : \E k \in 0..commitIndex[i] :
                      Gives(i, k, a) /\ \E l \in k..commitIndex[i] : Gives(i, l, b)

\* Every message goes to its addressee, and has a type that the addressee understands.
MessagesOK ==
    LET ForServers == {RequestVoteRequest, RequestVoteResponse, AppendEntriesRequest,
                       AppendEntriesResponse, ClientPutRequest, ClientGetRequest,
                       ReadIndexRequest, ReadIndexResponse}
        ForClients == {ClientPutResponse, ClientGetResponse}
    IN \A n \in NodeSet : \A message \in BagToSet(network[n].bag) :
           /\ message.mdest = n
           /\ message.mtype \in (IF n \in ServerSet THEN ForServers ELSE ForClients)

\* A leader's view of its followers' logs is correct.
LeaderStateOK ==
    \A i, j \in ServerSet :
        (state[i] = Leader /\ i # j)
            => /\ matchIndex[i][j] < nextIndex[i][j]
               /\ nextIndex[i][j] <= Len(log[i]) + 1
               /\ currentTerm[j] = currentTerm[i]
                     => /\ matchIndex[i][j] <= Len(log[j])
                        /\ SubSeq(log[j], 1, matchIndex[i][j]) = SubSeq(log[i], 1, matchIndex[i][j])

(* Liveness. *)

\* Every request is answered. This fails if servers may crash. It also fails with several servers, because elections
\* may go on for ever.
ClientsOK == \A c \in ClientSet : (pc[c] = "receiveResponse") ~> (pc[c] = "clientLoop")

\* Some server becomes leader. Fails with more than one server.
ElectionLiveness == <>(\E i \in ServerSet : state[i] = Leader)

\* If there is eventually always a leader, the others recognise it and replicate its log.
FollowersFollow ==
    <>[](\E i \in ServerSet : state[i] = Leader)
        => []<>(\A i, j \in ServerSet :
                   knownLeader[i] # Nil /\ knownLeader[i] = knownLeader[j] /\ log[i] = log[j])

(* Constraints that bound models. *)

LimitTerm == \A i \in ServerSet : currentTerm[i] <= MaxTerm

LimitCommitIndex == \A i \in ServerSet : commitIndex[i] <= MaxCommitIndex

LimitLog == \A i \in ServerSet : Len(log[i]) <= MaxCommitIndex

LimitNodeFailure == Cardinality({i \in ServerSet : ~network[i].enabled}) <= MaxNodeFail

LimitNetwork == \A n \in NodeSet : BagCardinality(network[n].bag) <= BufferSize

(* Constraints that exclude possible behaviours, so that a search reaches longer ones. *)

\* For InitialTerm and InitialLogs. All servers have the first entry of term 1, and server 1 has a second. Server 2
\* led term 2, and replicated nothing.
DivergedTerm == 2
DivergedLogs ==
    LET Entry(term, number) ==
            [term |-> term, client |-> 6 * NumServers + 1,
             cmd |-> [session |-> 0, idx |-> number, type |-> Put, key |-> Key1,
                      value |-> "old" \o ToString(number)]]
    IN [i \in ServerSet |-> IF i = 1 THEN <<Entry(1, 1), Entry(1, 2)>>
                            ELSE IF i = 2 THEN <<Entry(1, 1), Entry(2, 3), Entry(2, 4)>>
                            ELSE <<Entry(1, 1)>>]

\* At most one archetype is in an inner loop.
OneLoop ==
    LET Loops == {"askLoop", "answerLoop", "requestVoteLoop", "appendEntriesLoop", "applyLoop"}
    IN Cardinality({p \in DOMAIN pc : pc[p] \in Loops}) <= 1

\* An action constraint: no message is received while a server is in a loop that sends.
LoopsAtOnce ==
    (\E p \in DOMAIN pc : pc[p] \in {"askLoop", "requestVoteLoop", "appendEntriesLoop"})
        => \A n \in NodeSet : BagCardinality(network'[n].bag) >= BagCardinality(network[n].bag)

\* Clients send requests only to leaders.
LeadersAsked ==
    \A i \in ServerSet : \A message \in BagToSet(network[i].bag) :
        message.mtype \in {ClientPutRequest, ClientGetRequest} => state[i] = Leader

\* Servers 1 and 2 take turns to stand for election. The others only vote.
TwoCandidates ==
    \A i \in ServerSet : state[i] # Follower => i = IF currentTerm[i] % 2 = 1 THEN 1 ELSE 2

\* Server 1 gets no message from server 2, so it does not hear of its successor. False suspicions drop those
\* messages.
DeafServer == \A message \in BagToSet(network[1].bag) : message.msource # 2

\* An action constraint: a leader sends one heartbeat when it is elected, and no more.
FewHeartbeats ==
    \A i \in ServerSet :
        LET p == 2 * NumServers + i
        IN heartbeat'[p] => (heartbeat[p] \/ appendEntriesCh'[i] # appendEntriesCh[i])
==============================================================================
