------------------------------------------------- MODULE raftkvs -------------------------------------------------
(* A key-value store replicated by Raft. The servers and clients run the code that is compiled from this file.

   "Figure" and "section" refer to Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm
   (extended version). "Thesis" is Ongaro, Consensus: Bridging Theory and Practice. Parts 1 to 4 are Figure 2.

   part               rule                                               where
    1 State           State                                              variables
    2 Terms           All servers: a later term makes a follower         UpdateTerm
                      Candidates: yield to the leader of the term        AcceptLeader
    3 Elections       Followers and candidates: time out, ask for votes  AServerRequestVote
                      RequestVote RPC; the election restriction (5.4.1)  OnRequestVoteRequest
                      Candidates: a majority of votes wins               OnRequestVoteResponse, AServerBecomeLeader
                      Leadership transfer (thesis 3.10)                  Nominate, OnTimeoutNow
    4 Replication     Leaders: append a client's command                 AppendCommand
                      Leaders: send entries and heartbeats               Replicate, AServerAppendEntries
                      AppendEntries RPC                                  OnAppendEntriesRequest
                      Leaders: update nextIndex and matchIndex           OnAppendEntriesResponse
                      Leaders: commit, in their own term only (5.4.2)    AServerAdvanceCommitIndex
                      All servers: apply committed entries               ApplyCommitted, applyLoop
    5 Clients         Redirects and reads (8; thesis 6.2, 6.4)           OnClientRequest, AClient, askLoop
                      Not in the paper: long reads, a former leader      ServeBacklog, Settle
                      Not in the paper: watches, and the end of leases   OnWatch, AServerExpireLeases
    6 Snapshots       Log compaction, InstallSnapshot RPC (7)            AServerTakeSnapshot, OnInstallSnapshotRequest
    7 Membership      One server at a time (thesis 4)                    AServerReconfigure
                      Not in the paper: the level of features            ReviewLevel, RaftLevels
    8 Lost data       Not in the paper: new and restored disks           AServerJoin
    9 Message loop    Calls the handler, named On..., of each message    AServer
   10 Environment     The network, timers and disk of models             mapping macros, instances
   11 Safety          Figure 3                                           ElectionSafety, ...

   An archetype is a thread. A server has nine, which share its variables; srvId is the server's id. The code from
   one label to the next is one atomic step, and a step whose `await` fails does not happen. A macro is inlined, and
   sees the variables of its caller. Handlers use those of AServer: they read the message `m`, and may set `reply`.
   A timer reads TRUE once it has expired, and writing LeaderTimeoutReset restarts it. A pulse is a small message
   that accompanies each heartbeat, and that the follower answers at once.

   On a first reading, assume that no server is a learner (part 8), and that members[srvId].index > 0. That index is
   0 only until the first leader has logged a configuration. Until then, a peer may still run version 1 (see v1/). *)
EXTENDS RaftLog, RaftMessages, RaftReplication, RaftMembership, RaftStateMachine, RaftSnapshots, RaftClients,
        RaftSkips, RaftTypes, ModelEnvironment

(* --mpcal raftkvs {

\* ================================================== 1. State ====================================================

variables
  \* Figure 2, persistent state.
  currentTerm     = PerServer(InitialTerm);
  votedFor        = PerServer(Nil);
  log             = InitialLogs;                   \* in memory; RaftLog has its operators
  plog            = InitialPersistentLogs;         \* on disk; only a leader's may lag behind `log`
  \* Figure 2, volatile state.
  state           = InitialRoles;
  commitIndex     = PerServer(0);                  \* also lastApplied: it advances as entries are applied
  nextIndex       = PerServer(PerServer(1));       \* the entry after the last one sent to each server
  matchIndex      = InitialMatchIndex;             \* the last entry on each server's disk, the leader's included
  knownLeader     = PerServer(Nil);                \* the archetypes call it `leader`
  sm              = PerServer(EmptyStateMachine);  \* the data and the clients' sessions
  smDomain        = PerServer({});                 \* the keys that have a value
  \* Elections.
  votesResponded  = PerServer({});
  votesGranted    = PerServer({});
  preVotes        = PerServer({});                 \* the servers that would vote for this one
  heard           = PerServer({});                 \* the servers that answered a pulse since the last quorum check
  reachable       = PerServer(Founders);           \* `heard` at that check
  becomeLeaderCh  = PerServer(<<>>);               \* wakes AServerBecomeLeader
  isHandingOver   = PerServer(FALSE);              \* an operator wants another server to lead
  nomination      = PerServer(0);                  \* the term for which a leader has told this server to stand
  \* Replication and snapshots.
  appendEntriesCh = InitialSignals;                \* wakes AServerAppendEntries; TRUE asks for a heartbeat
  spare           = PerServer({});                 \* the voters that the last commit did not need
  isAnswering     = PerServer(FALSE);              \* the leader is replying to the clients of its last commit
  snapshot        = PerServer(EmptySnapshot);      \* persistent
  transfers       = PerServer(<<>>);               \* the snapshot that the leader is sending to each follower
  \* Membership and lost data.
  members         = InitialConfigurations;         \* the last configuration in the log
  changesCh       = PerServer(<<>>);               \* requests to add or remove a server
  cluster         = PerServer(Unknown);            \* persistent: the name of the cluster
  incarnation     = InitialIncarnations;           \* the name of the data directory
  isLearner       = [i \in ServerSet |-> i \in EmptiedServers];  \* persistent
  joining         = PerServer(<<>>);               \* the followers that the leader knows to be learners
  learnerVotes    = PerServer({});                 \* the votes that came from learners
  origins         = PerServer(<<>>);               \* what a learner knows about the other servers' directories
  \* The environment (part 10). The archetypes call `elections` leaderTimeout.
  network = [n \in NodeSet |-> [bag |-> EmptyBag, enabled |-> TRUE]];  fd = [n \in NodeSet |-> FALSE];
  elections = 0;  leaseTimeout = TRUE;  quorumTimeout = TRUE;  bulkTimeout = TRUE;  joinTimeout = TRUE;
  askTimeout = TRUE;  foundingTimeout = FoundersMayTimeOut;  compaction = PerServer(CompactUpTo);
  isVouchedFor = PerServer(AreTrusted);
  isFull = PerServer(RequestsMayFail);  versions = InitialVersions;  knownServers = InitialKnownServers;  clock = 0;
  requests = 0;  responses = {};  clientTimeouts = 0;  isAbandoned = RequestsMayFail;  quota = 3 * MaxHistory;
  timeOfDay = InitialTime;  hadCluster = PerServer(FALSE);
  remembered = PerServer([revision |-> 0, isShort |-> FALSE]);

\* ============================================ 2. Messages and terms =============================================

macro debug(x) { if (Debug) { print x; }; }

macro StopIfCrashed() { if (ExploreFail) { await netEnabled[srvId]; }; }

\* Raft tolerates the loss of any message. Models with failures may drop those to a suspected server.
macro Send(dest, message) {
  if (ExploreFail) { either { net[dest] := message; } or { await fd[dest]; }; } else { net[dest] := message; };
}

\* Adds the cluster's name, and says whether the sender is a learner. A version 1 server would not understand that,
\* so a learner sends it nothing but replies to AppendEntries. A trusted one reveals itself only in its votes.
macro SendToPeer(message) {
  with (plain = message, to = plain.mdest) {
    if (~isLearner[srvId]) {
      Send(to, WithIdentity(plain, cluster[srvId], Unknown));
    } else with (known = versions) {
      if (IsTrusted(srvId, origins[srvId])) {
        with (reveals = plain.mtype = RequestVoteResponse /\ AnnouncedLevel(known, to, RecoveryLevel) >= RecoveryLevel) {
          Send(to, WithIdentity(plain, cluster[srvId], IF reveals THEN Trusted ELSE Unknown));
        };
      } else if (IsUpgraded(known, to)) {
        Send(to, WithIdentity(plain, cluster[srvId], incarnation[srvId]));
      } else if (to \in known.old /\ members[srvId].index = 0 /\ plain.mtype = AppendEntriesResponse) {
        Send(to, plain);
      };
    };
  };
}

\* Passes the held watch requests of these clients on to AnswerWatcher (part 5).
macro Release(clients) {
  due := due \o RequestsOf(watchers, clients, watched);
  watchers := WithoutKeys(watchers, clients);
}

\* A leader that steps down leaves no client waiting. It redirects reads, tells watchers how far their ranges were
\* quiet, and answers writes once it knows their fate.
macro ReleaseClients() {
  with (pending = reads \o asked \o backlog) { waiting := waiting \cup {pending[k] : k \in 1..Len(pending)}; };
  Release(DOMAIN watchers);
  owed := owed \o Unanswered(log[srvId], commitIndex[srvId], currentTerm[srvId]);
  reads := <<>>;  asked := <<>>;  backlog := <<>>;
  seen := <<>>;  trail := EmptyLog;  past := NoPast;  sweeps := <<>>;  spans := <<>>;
}

\* Figure 2, all servers: a server that sees a later term adopts it and becomes a follower (section 5.1).
macro UpdateTerm(term) {
  if (term > currentTerm[srvId]) {
    if (state[srvId] = Leader) {
      leaderTimeout := LeaderTimeoutReset;
      \* A follower's whole log must be on disk.
      with (xlog = log[srvId], written = matchIndex[srvId][srvId]) {
        if (written < LastIndex(xlog)) { plog[srvId] := PersistAfter(xlog, written); };
      };
      ReleaseClients();
      transfers[srvId] := <<>>;
      debug(<<"stepping down", srvId, term>>);
    };
    currentTerm[srvId] := term;
    votedFor[srvId] := Nil;
    state[srvId] := Follower;
    leader[srvId] := Nil;
  };
}

\* Figure 2, candidates: a request from the leader of this term ends the election and restarts the timer (section 5.2).
macro AcceptLeader(source) {
  assert state[srvId] # Leader;
  if (state[srvId] = Candidate) { state[srvId] := Follower; };
  if (leader[srvId] # source) { leader[srvId] := source; };
  leaderTimeout := LeaderTimeoutReset;
  leaseTimeout := LeaderTimeoutReset;
}

\* A leader steps down by sending itself a message with a later term.
macro StepDown() { net[srvId] := RequestVoteReply(currentTerm[srvId] + 1, FALSE, srvId, srvId); }

\* A learner becomes a full member (part 8). It may have voted in this term and forgotten, so it gives no other vote.
macro EndLearning() { isLearner[srvId] := FALSE;  votedFor[srvId] := srvId; }

\* ================================================= 3. Elections =================================================

\* Thesis 6.2: a leader that hears from no majority steps down. Its heartbeats would prevent a new election.
macro CheckQuorum() {
  await SendPulses /\ quorumTimeout;
  await netLen[srvId] = 0;
  if (~HasQuorum(members[srvId], heard[srvId] \cup {srvId})) { StepDown(); };
  reachable[srvId] := heard[srvId];
  heard[srvId] := {};
  quorumTimeout := LeaderTimeoutReset;
}

\* Thesis 3.10: a leader hands over in four steps. It holds back requests and its own entries. Once its whole log is
\* committed, so that no client waits for a write, it sends a heartbeat. It sends TimeoutNow to the first follower
\* that acknowledges the whole log. That follower starts an election at once. The host limits the time for all this.
macro SeekSuccessor() {
  with (last = LastIndex(log[srvId])) {
    await commitIndex[srvId] = last /\ sought # last;
    sought := last;
    appendEntriesCh[srvId] := TRUE;
  };
}

\* Only one follower is nominated, because two could split the vote. Each later heartbeat repeats a lost TimeoutNow.
macro Nominate(j) {
  if (~isHandingOver[srvId]) { successor := Nil; }
  else with (config = members[srvId], last = LastIndex(log[srvId])) {
    if (/\ m.msuccess /\ m.mmatchIndex = last /\ commitIndex[srvId] = last /\ successor \in {Nil, j}
        /\ config.index > 0 /\ j \in config.voters /\ LearnerOf(m) = Unknown
        /\ AnnouncedLevel(versions, j, FirstLevel) >= HandOverLevel) {
      successor := j;
      reply := <<TimeoutNow(m.mterm, srvId, j)>>;
    };
  };
}

macro OnTimeoutNow() { nomination[srvId] := m.mterm + 1; }

macro AwaitEligible(config, learns) {
  if (~IsMember(config, srvId)) { await MayStandOutside(config, srvId, commitIndex[srvId], learns); };
  if (learns) {
    await LastIndex(log[srvId]) > 0;
    \* A server restored from a backup may wrongly believe that it is alone. It gives others time to call.
    if (Contacts \cup config.voters = {srvId}) { await foundingTimeout /\ origins[srvId] = <<>>; };
  };
}

\* Figure 2, followers and candidates: start an election when the election timer expires (section 5.2).
\* A PreVote round comes first, so that a server that cannot win does not raise the term (thesis 9.6).
\* mpcal-ts-allow MP901: the five main archetypes of a server begin with the same 21 parameters.
archetype AServerRequestVote(
  srvId, ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref leader[_], ref sm[_], ref smDomain[_], ref leaderTimeout, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref quorumTimeout, ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
  ref members[_], ref heard[_], ref reachable[_], ref preVotes[_], ref learnerVotes[_], ref origins[_],
  ref foundingTimeout, ref isHandingOver[_], ref nomination[_], ref timeOfDay)
variables
  idx = 1, term = 0, isPreVote = FALSE,  \* the next server to ask, and the term to ask about
  sought = 0;                            \* the last index at which this server sought a successor
{
serverRequestVoteLoop:
  while (TRUE) {
    StopIfCrashed();
    if (state[srvId] = Leader) {
      if (isHandingOver[srvId]) { either { SeekSuccessor(); } or { CheckQuorum(); }; } else { CheckQuorum(); };
      goto serverRequestVoteLoop;
    } else with (config = members[srvId], isTrusted = isLearner[srvId] /\ IsTrusted(srvId, origins[srvId]),
                 learns = isLearner[srvId] /\ ~isTrusted) {
      if (nomination[srvId] = currentTerm[srvId] + 1) {  \* The others follow a live leader, and would refuse a PreVote.
        AwaitEligible(config, learns);
        isPreVote := FALSE;
        term := currentTerm[srvId] + 1;
      } else either {  \* The timer has expired, and no message from a leader is waiting.
        AwaitEligible(config, learns);
        await leaderTimeout;
        await netLen[srvId] = 0;
        isPreVote := config.index > 0 \/ learns \/ versions.new = Founders;  \* Version 1 has no PreVote.
        term := currentTerm[srvId] + 1;
      } or {  \* The PreVote round is won.
        await preVotes[srvId] # {} /\ leader[srvId] = Nil /\ term = currentTerm[srvId] + 1;
        await WinsElection(config, preVotes[srvId], learnerVotes[srvId]);
        isPreVote := FALSE;
        \* A recovery must not repeat the terms of the lost directories, in case one of them comes back (part 8).
        if (config.index > 0 /\ MayLackWrites(config, preVotes[srvId], learnerVotes[srvId])) {
          term := RecoveryTerm(term, timeOfDay);
        };
      };
      idx := 1;
      leaderTimeout := LeaderTimeoutReset;
      leader[srvId] := Nil;
      learnerVotes[srvId] := InitialLearnerVotes(config, srvId, learns, isTrusted);
      if (isPreVote) {
        state[srvId] := Follower;
        preVotes[srvId] := {srvId};
      } else {  \* Increment the term, and vote for self.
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
  requestVoteLoop:
    while (idx <= Max(Electorate(members[srvId]))) {
      StopIfCrashed();
      if (idx # srvId /\ idx \in Electorate(members[srvId])) {
        if (isPreVote) {
          SendToPeer(PreVote(term, log[srvId], srvId, idx));
        } else if (state[srvId] = Candidate /\ currentTerm[srvId] = term) {
          SendToPeer(RequestVote(term, log[srvId], srvId, idx));
        };
      };
      idx := idx + 1;
    };
  };
}

\* Figure 2, RequestVote RPC.
macro OnRequestVoteRequest() {
  with (grant = /\ m.mterm = currentTerm[srvId]            \* 1. Refuse a candidate of an earlier term.
                /\ votedFor[srvId] \in {Nil, m.msource}    \* 2. Vote once per term,
                /\ IsUpToDate(m, log[srvId])) {            \*    for a log that is at least as up to date (5.4.1).
    if (grant) {
      votedFor[srvId] := m.msource;
      leaderTimeout := LeaderTimeoutReset;
    };
    reply := <<RequestVoteReply(currentTerm[srvId], grant, srvId, m.msource)>>;
  };
}

macro RecordLearnerVote() {
  if (LearnerOf(m) # Unknown) {
    learnerVotes[srvId] := learnerVotes[srvId] \cup {IF LearnerOf(m) = Trusted THEN -m.msource ELSE m.msource};
  };
}

\* Figure 2, candidates: count the votes of this term.
macro OnRequestVoteResponse() {
  if (m.mterm = currentTerm[srvId] /\ state[srvId] = Candidate) {
    votesResponded[srvId] := votesResponded[srvId] \cup {m.msource};
    if (m.mvoteGranted) {
      RecordLearnerVote();
      if (LearnerOf(m) \notin {Unknown, Trusted}) {  \* See TrackLearner.
        joining[srvId] := (m.msource :> Learner(LearnerOf(m), LastIndex(log[srvId]), m.mterm)) @@ joining[srvId];
      };
      with (granted = votesGranted[srvId] \cup {m.msource}) {
        votesGranted[srvId] := granted;
        if (WinsElection(members[srvId], granted, learnerVotes[srvId])) { becomeLeaderCh[srvId] := TRUE; };
      };
    };
  };
}

\* Thesis 9.6 and 4.2.3: a PreVote changes no term. A server that has recently heard from a leader refuses it.
macro OnPreVoteRequest() {
  with (isFree = state[srvId] # Leader /\ (leader[srvId] = Nil \/ leaseTimeout),
        grant = isFree /\ m.mterm > currentTerm[srvId] /\ IsUpToDate(m, log[srvId])) {
    \* If two servers ask at once, the one with the higher id withdraws. This avoids a split vote.
    if (grant /\ m.msource < srvId) { preVotes[srvId] := {}; };
    reply := <<PreVoteReply(currentTerm[srvId], m.mterm, grant, srvId, m.msource)>>;
  };
}

macro OnPreVoteResponse() {
  if (m.mvoteGranted /\ m.masked = currentTerm[srvId] + 1 /\ preVotes[srvId] # {}) {
    RecordLearnerVote();
    preVotes[srvId] := preVotes[srvId] \cup {m.msource};
  };
}

\* A leader that may lack acknowledged writes skips their revisions (part 8). The entry goes to disk in the step that
\* ends its learning, because a later election would not show the doubt.
macro AppendFirstEntry(config, xlog) {
  if (/\ MayLackWrites(config, votesGranted[srvId], learnerVotes[srvId]) /\ WillHaveRevisions(sm[srvId], xlog)
      /\ CommonLevel(versions, config, RecoveryLevel) >= RecoveryLevel) {
    with (whole = ApplyLog(xlog, commitIndex[srvId] + 1, LastIndex(xlog), sm[srvId], smDomain[srvId])[1],
          command = RecoveryCommand(whole, SureRevision(sm[srvId], remembered[srvId]), timeOfDay,
                                    CommonLevel(versions, config, RenumberingLevel)),
          first = InternalEntry(currentTerm[srvId], command)) {
      log[srvId] := AppendToLog(xlog, first);
      plog[srvId] := [cmd |-> LogConcat, entries |-> <<first>>];
      matchIndex[srvId] := [matchIndex[srvId] EXCEPT ![srvId] = @ + 1];
    };
  } else { log[srvId] := AppendToLog(xlog, InternalEntry(currentTerm[srvId], NoOpCommand)); };
}

\* Figure 2, candidates: become leader with the votes of a majority.
\* mpcal-ts-allow MP901
archetype AServerBecomeLeader(
  srvId, ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref leader[_], ref sm[_], ref smDomain[_], ref leaderTimeout, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref quorumTimeout, ref isLearner[_], ref members[_], ref joining[_], ref heard[_],
  ref reachable[_], ref learnerVotes[_], ref versions, ref timeOfDay, ref remembered[_])
{
serverBecomeLeaderLoop:
  while (TRUE) {
    StopIfCrashed();
    with (signal = becomeLeaderCh[srvId], config = members[srvId], xlog = log[srvId]) {
      \* Count again, because the signal may be from an earlier election.
      if (signal /\ state[srvId] = Candidate /\ WinsElection(config, votesGranted[srvId], learnerVotes[srvId])) {
        nextIndex[srvId] := [j \in DOMAIN config.servers |-> LastIndex(xlog) + 1];
        matchIndex[srvId] := [j \in DOMAIN config.servers |-> IF j = srvId THEN LastIndex(xlog) ELSE 0];
        state[srvId] := Leader;
        leader[srvId] := srvId;
        isLearner[srvId] := FALSE;  \* Winning shows that its log is complete.
        joining[srvId] := IF MayLackWrites(config, votesGranted[srvId], learnerVotes[srvId])
                          THEN LearnersThatVoted(joining[srvId], currentTerm[srvId]) ELSE <<>>;
        heard[srvId] := {};  reachable[srvId] := config.voters;
        quorumTimeout := LeaderTimeoutReset;
        \* Section 8: committing a no-op tells the new leader which entries are committed.
        if (config.index > 0) { AppendFirstEntry(config, xlog); };
        appendEntriesCh[srvId] := TRUE;  \* Figure 2, leaders: send a heartbeat upon election.
        debug(<<"leader", srvId, currentTerm[srvId]>>);
      };
    };
  };
}

\* ============================================== 4. Log replication ==============================================

\* Figure 2, leaders: append the command of the client's request m. AServerAppendEntries will write it to disk.
macro AppendCommand(config, xlog, term) {
  with (entry = [term |-> term, client |-> m.msource, cmd |-> m.mcmd],
        matched = matchIndex[srvId], isOnlyVoter = Cardinality(config.voters) = 1) {
    log[srvId] := AppendToLog(xlog, entry);
    \* A follower that has the whole log so far can take the entry now.
    if (\E j \in 1..Len(matched) : matched[j] = LastIndex(xlog) /\ (j # srvId \/ isOnlyVoter)) {
      appendEntriesCh[srvId] := FALSE;
    };
  };
}

macro AppendInternal(command) {
  log[srvId] := AppendToLog(log[srvId], InternalEntry(currentTerm[srvId], command));
  appendEntriesCh[srvId] := FALSE;
}

\* Figure 2, leaders: send follower j the entries from nextIndex on, or a heartbeat (section 5.3).
macro Replicate(j) {
  with (config = members[srvId], name = cluster[srvId], term = currentTerm[srvId], xlog = log[srvId],
        match = matchIndex[srvId][j], next = nextIndex[srvId], prev = next[j] - 1) {
    \* A removed server gets entries until it has the one that removes it.
    if (IsMember(config, j) \/ (j \in config.leaving /\ match < config.index)) {
      \* A pulse only shows that the leader is alive, so it waits for neither queued entries nor the disk.
      if (heartbeat /\ SendPulses) { Send(j, WithIdentity(ReadIndex(term, 0, srvId, j), name, Unknown)); };
      if (prev >= xlog.index) {
        \* One batch is in flight at a time. Meanwhile heartbeats are empty, and detect whether it was lost.
        with (entries = IF match = prev THEN NextBatch(xlog, prev) ELSE <<>>) {
          if (entries # <<>>) { nextIndex[srvId] := [next EXCEPT ![j] = prev + Len(entries) + 1]; };
          if (heartbeat \/ entries # <<>>) {
            Send(j, WithIdentity(AppendEntries(term, xlog, prev, entries, commitIndex[srvId], srvId, j),
                                 name, Unknown));
          };
        };
      } else if (heartbeat) {
        \* Section 7: those entries are compacted. Ask the follower which part of the snapshot it needs.
        with (active = transfers[srvId],
              sent = IF j \in DOMAIN active THEN active[j] ELSE NewTransfer(snapshot[srvId])) {
          Send(j, WithIdentity(InstallSnapshot(term, sent.snapshot, sent.part, <<>>, srvId, j), name, Unknown));
        };
      };
    };
  };
}

\* Each round serves all followers, and then writes the leader's own log, in parallel with theirs (thesis 10.2.1).
\* mpcal-ts-allow MP901
archetype AServerAppendEntries(
  srvId, ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref leader[_], ref sm[_], ref smDomain[_], ref leaderTimeout, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref bulkTimeout, ref cluster[_], ref members[_], ref snapshot[_], ref transfers[_],
  ref spare[_], ref isAnswering[_])
variables
  idx,                \* the next follower
  isOwing = FALSE,    \* entries are held back from a spare follower
  inBulk = FALSE,     \* this round sends them
  heartbeat = FALSE;  \* this round sends to every follower, even without new entries
{
serverAppendEntriesLoop:
  while (TRUE) {
    StopIfCrashed();
    await state[srvId] = Leader;
    if (isOwing) { inBulk := bulkTimeout; };
    if (inBulk) { isOwing := FALSE; } else { heartbeat := appendEntriesCh[srvId]; };
    \* Let the requests in the mailbox join this batch, unless it is full.
    if (~heartbeat /\ ~inBulk) with (arrived = netLen[srvId]) {
      await arrived = 0 \/ LastIndex(log[srvId]) - commitIndex[srvId] >= MaxAppendEntries;
    };
    idx := 1;
  appendEntriesLoop:
    while (idx <= Len(matchIndex[srvId])) {
      StopIfCrashed();
      if (idx = srvId \/ state[srvId] # Leader) {
        skip;
      } else if (idx \in spare[srvId] /\ ~heartbeat /\ ~inBulk) {
        \* The others will probably commit without this follower. It gets its entries when bulkTimeout expires.
        if (~isOwing) { isOwing := TRUE;  bulkTimeout := LeaderTimeoutReset; };
      } else {
        Replicate(idx);
      };
      idx := idx + 1;
    };
    heartbeat := FALSE;  inBulk := FALSE;
    if (state[srvId] = Leader) with (xlog = log[srvId], matched = matchIndex[srvId]) {
      if (matched[srvId] < LastIndex(xlog)) {
        await ~isAnswering[srvId];  \* Otherwise those replies would wait for this write.
        plog[srvId] := PersistAfter(xlog, matched[srvId]);
        matchIndex[srvId] := [matched EXCEPT ![srvId] = LastIndex(xlog)];
      };
    };
  };
}

\* Figure 2, AppendEntries RPC. Rule 1, which rejects an earlier term, is in OnLeaderRequest.
macro OnAppendEntriesRequest() {
  with (xlog = log[srvId], prev = m.mprevLogIndex, entries = m.mentries) {
    if (~HasEntry(xlog, prev, m.mprevLogTerm)) {
      \* 2. Reject unless the log has the previous entry. The hint lets the leader skip a whole term.
      reply := <<AppendEntriesReply(m.mterm, FALSE, RejectHint(xlog, prev, commitIndex[srvId]), prev,
                                    srvId, m.msource)>>;
    } else with (last = prev + Len(entries), agreed = LastMatchingIndex(xlog, prev, entries, 0),
                 committed = Lesser(m.mcommitIndex, last)) {
      if (agreed < last) with (new = SubSeq(entries, agreed - prev + 1, Len(entries)),
                               newLog = TruncateAndAppend(xlog, agreed, new)) {
        \* 3. Delete a conflicting entry and all that follow it. Delete nothing else: the request may be an old one.
        if (agreed < LastIndex(xlog)) { plog[srvId] := [cmd |-> LogPop, cnt |-> LastIndex(xlog) - agreed]; };
        \* 4. Append the new entries.
        plog[srvId] := [cmd |-> LogConcat, entries |-> new];
        log[srvId] := newLog;
        \* Thesis 4.1: a server uses the last configuration in its log, committed or not.
        if (members[srvId].index > agreed \/ HasMembers(new)) {
          members[srvId] := LastMembers(newLog, snapshot[srvId].members);
        };
      };
      \* 5. Follow the leader's commit index, in bulk or at a heartbeat. No client waits for a follower to apply.
      if (committed >= Greater(idx, commitIndex[srvId] + IF Len(entries) = 0 THEN 1 ELSE MaxApply)) {
        idx := committed + 1;
      };
      \* A cluster with a version 1 server cannot log that a learner is back. Having all committed entries must do.
      if (isLearner[srvId]) {
        if (/\ versions.old # {} /\ members[srvId].index = 0 /\ last >= m.mcommitIndex
            /\ last = 0 \/ LastTerm(log[srvId]) = m.mterm) { EndLearning(); }
        \* The leader's first entry settles the doubt about a trusted learner.
        else if (IsTrusted(srvId, origins[srvId]) /\ LastTerm(log[srvId]) = m.mterm) { EndLearning(); };
      };
      reply := <<AppendEntriesReply(m.mterm, TRUE, last, prev, srvId, m.msource)>>;
    };
  };
}

\* Figure 2, leaders: on success, update nextIndex and matchIndex. On failure, decrease nextIndex and retry.
macro OnAppendEntriesResponse() {
  with (j = m.msource, xlog = log[srvId], next = nextIndex[srvId], matched = matchIndex[srvId]) {
    if (m.msuccess) {
      with (active = transfers[srvId]) {  \* A follower that has caught up needs no more of a snapshot.
        if (j \in DOMAIN active /\ m.mmatchIndex >= Lesser(active[j].snapshot.index, xlog.index)) {
          transfers[srvId] := Without(active, j);
        };
      };
      if (m.mmatchIndex > matched[j]) {  \* A late reply must not lower matchIndex.
        matchIndex[srvId] := [matched EXCEPT ![j] = m.mmatchIndex];
        if (m.mmatchIndex >= next[j] - 1) {  \* The batch in flight has arrived, so the next one may go.
          if (m.mmatchIndex >= next[j]) { nextIndex[srvId] := [next EXCEPT ![j] = m.mmatchIndex + 1]; };
          if (LastIndex(xlog) > m.mmatchIndex) { appendEntriesCh[srvId] := FALSE; };
        };
      } else if (asked # <<>> /\ j \notin confirmed) {
        reply := <<ReadIndex(m.mterm, round, srvId, j)>>;  \* j answers heartbeats, so its ReadIndex may be lost.
      };
    } else if (m.mprevLogIndex > 0) {
      \* Retry from the follower's hint. If it lacks an entry that it once acknowledged, it has lost data.
      with (known = IF m.mprevLogIndex > matched[j] THEN matched[j] ELSE 0, prev = Greater(m.mmatchIndex, known),
            entries = IF prev < xlog.index THEN <<>> ELSE NextBatch(xlog, prev)) {
        if (known < matched[j]) { matchIndex[srvId] := [matched EXCEPT ![j] = known]; };
        nextIndex[srvId] := [next EXCEPT ![j] = prev + Len(entries) + 1];
        if (prev >= xlog.index) {
          reply := <<AppendEntries(m.mterm, xlog, prev, entries, commitIndex[srvId], srvId, j)>>;
        } else if (j \notin DOMAIN transfers[srvId]) {
          reply := <<InstallSnapshot(m.mterm, snapshot[srvId], 0, <<>>, srvId, j)>>;
        };
      };
    };
  };
}

\* Stores a result of ApplyLog, which has applied the entries up to index `last`.
macro SetApplied(result, last) { sm[srvId] := result[1];  smDomain[srvId] := result[2];  commitIndex[srvId] := last; }

\* Figure 2, leaders: commit the last entry that a majority has, apply up to it, and reply to the clients.
\* mpcal-ts-allow MP901
archetype AServerAdvanceCommitIndex(
  srvId, ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref leader[_], ref sm[_], ref smDomain[_], ref leaderTimeout, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref members[_], ref joining[_], ref spare[_], ref isAnswering[_])
variables newCommitIndex = 0;
{
serverAdvanceCommitIndexLoop:
  while (TRUE) {
    StopIfCrashed();
    await state[srvId] = Leader;
    with (committed = commitIndex[srvId],
          matched = VoterMatchIndex(members[srvId].voters, matchIndex[srvId], joining[srvId])) {
      \* A quick test first. While it fails, new entries in the log do not wake this step.
      await Cardinality({k \in DOMAIN matched : matched[k] > committed}) * 2 >= Cardinality(DOMAIN matched);
      with (xlog = log[srvId], agreed = FindMaxAgreeIndex(xlog, srvId, matched)) {
        await agreed > committed;
        \* Section 5.4.2 and Figure 8: never commit an entry of an earlier term by counting replicas.
        await TermAt(xlog, agreed) = currentTerm[srvId];
        newCommitIndex := agreed;
        if (Thrifty) {
          spare[srvId] := Spare(spare[srvId] \ {srvId}, matched, agreed);
          isAnswering[srvId] := agreed - committed <= MaxAppendEntries;
        };
      };
    };
  applyLoop:
    while (commitIndex[srvId] < newCommitIndex) {
      StopIfCrashed();
      \* Entries of earlier terms are applied in bulk and get no reply. Their clients ask again.
      with (xlog = log[srvId], ownTerm = TermAt(xlog, newCommitIndex), from = commitIndex[srvId],
            far = Lesser(newCommitIndex, from + MaxApply),
            to = IF TermAt(xlog, far) < ownTerm THEN Affordable(xlog, from, far) ELSE from + 1,
            applied = ApplyLog(xlog, from + 1, to, sm[srvId], smDomain[srvId]), entry = EntryAt(xlog, to)) {
        SetApplied(applied, to);
        if (entry.term = ownTerm) with (answer = AppliedResponse(entry, applied[1], applied[2], srvId)) {
          if (Len(answer) > 0) {
            if (entry.cmd.type = OpenSession \/ entry.cmd.type = ChangeServer) {
              net[entry.client] := WithServers(answer[1], members[srvId]);
            } else { net[entry.client] := answer[1]; };
          };
        };
      };
    };
    isAnswering[srvId] := FALSE;
    \* Thesis 4.2.2: a removed leader steps down once its removal is committed.
    if (state[srvId] = Leader /\ IsRemoved(members[srvId], srvId) /\ members[srvId].index <= commitIndex[srvId]) {
      StepDown();
    };
  };
}

\* Figure 2, all servers: a follower applies the committed entries, which are those below idx, MaxApply at a time.
macro ApplyCommitted() {
  await idx > 1;
  with (from = commitIndex[srvId], xlog = log[srvId], to = Affordable(xlog, from, Lesser(idx - 1, from + MaxApply))) {
    if (from < to) with (applied = ApplyLog(xlog, from + 1, to, sm[srvId], smDomain[srvId])) {
      SetApplied(applied, to);
    };
    if (to = idx - 1) { idx := 1; };
  };
}

\* ================================================== 5. Clients ==================================================

\* Appends a command that only servers of the given level understand. A new leader's state machine may have an outdated
\* level. Until it has committed an entry, it counts only announcements, and lets the client ask again.
macro AppendAtLevel(level, config, xlog, term) {
  with (isUpToDate = TermAt(xlog, commitIndex[srvId]) = term,
        logged = IF isUpToDate THEN LevelOf(sm[srvId]) ELSE FirstLevel) {
    if (CommonLevel(versions, config, logged) >= level) { AppendCommand(config, xlog, term); }
    else if (isUpToDate) { net[m.msource] := FailureResponse(m.mcmd, NotUpgraded, srvId, m.msource); };
  };
}

\* From its first watch or long query on, a leader follows its state machine. See Observe.
macro StartObserving(xsm) {
  if (seen = <<>>) {
    seen := <<commitIndex[srvId], xsm>>;  watched := xsm.revision;
    past := [NoPast EXCEPT !.revision = xsm.revision, !.size = xsm.history.size];
  };
}

\* Moves on to the state xsm after the entry at `index`, and releases the watchers that have something to hear.
macro Advance(index, xsm, latest) {
  with (news = latest, woken = Touched(watchers, news, xsm)) {
    if (woken # {}) { Release(woken); };
    spans := WithSpan(spans, news, watched, xsm.revision);
  };
  seen := <<index, xsm>>;  watched := xsm.revision;
  with (late = Lagging(watchers, xsm)) { if (late # {}) { Release(late); }; };
  past := Aged(past, xsm);  sweeps := Recent(sweeps, xsm);
  if (LastIndex(trail) <= index) { trail := EmptyLog; };
}

\* Usually the history says what has changed since the last look. After a sweep it may not, so the leader goes through
\* the entries again, one in each step.
macro Observe() {
  await seen # <<>>;
  with (committed = commitIndex[srvId], index = seen[1] + 1, before = seen[2]) {
    await committed >= index;
    with (xsm = sm[srvId], isSwept = IsSwept(before, xsm)) {
      if (isSwept) with (xlog = log[srvId]) { if (xlog.index < index) { trail := xlog; }; };
      if (~isSwept \/ LastIndex(trail) < index) {
        Advance(committed, xsm, NewsSince(watched, xsm));
      } else with (entry = EntryAt(trail, index), after = IF index = committed THEN xsm ELSE AfterEntry(entry, before),
                   isSweep = IsSwept(before, after),
                   found = IF isSweep THEN NewsOf(entry.cmd, before, after) ELSE NewsSince(watched, after)) {
        if (isSweep) { sweeps := WithSweep(sweeps, found, before, after); };
        Advance(index, after, found);
      };
    };
  };
}

\* A long step lets the messages in the mailbox go first, but not without end. It also waits for the sweeps up to xsm.
macro AwaitTurn(overtaken, xsm) {
  await seen # <<>> => ~IsSwept(seen[2], xsm);
  with (arrived = netLen[srvId]) { await arrived = 0 \/ overtaken >= MaxAppendEntries; };
  overtaken := 0;
}

\* Answers a watch request, or holds it until there is a change. A client that asks again learns that there was none.
macro OnWatch(xsm) {
  StartObserving(xsm);
  with (from = m.msource) {
    if (from \in DOMAIN watchers /\ IsSameRequest(watchers[from], m)) {
      Release({from});
    } else if (IsFar(m.mcmd, xsm)) {
      due := Enqueued(due, m);
    } else with (result = WatchResult(m.mcmd, xsm)) {
      if (~IsNothingNew(result, xsm) \/ IsUrgent(m.mcmd, xsm) \/ Lagging(from :> m, xsm) # {}) {
        net[from] := ResultsResponse(m.mcmd, <<result>>, srvId, from);
      } else {
        if (Cardinality(DOMAIN watchers) > MaxSessions) { Release(DOMAIN watchers); };  \* Some clients must be gone.
        watchers := (from :> QuietUpTo(m, xsm.revision)) @@ watchers;
      };
    };
  };
}

\* Watchers in a row that ask the same share one result.
macro AnswerWatcher() {
  await due # <<>>;
  with (request = Head(due), xsm = sm[srvId]) {
    if (IsFar(request.mcmd, xsm)) { AwaitTurn(beforeDue, xsm); };
    with (cmd = CaughtUp(request.mcmd, spans, xsm), question = <<cmd.key, cmd.end, cmd.start, cmd.value>>,
          result = IF shared # <<>> /\ shared[1] = question THEN shared[2] ELSE ResultAcross(sweeps, cmd, xsm)) {
      net[request.msource] := ResultsResponse(cmd, <<result>>, srvId, request.msource);
      due := Tail(due);
      shared := IF due # <<>> /\ result.revision >= cmd.start THEN <<question, result>> ELSE <<>>;
      if (due = <<>>) { beforeDue := 0; };
    };
  };
}

macro ServeWatchers() {
  await seen # <<>> \/ due # <<>>;
  if (DOMAIN watchers # {} /\ isHandingOver[srvId]) { Release(DOMAIN watchers); }
  else either { Observe(); } or { AnswerWatcher(); };
}

\* The confirmed reads that are not quick take turns. A query of the distant past needs several, to index the history.
macro ServeBacklog() {
  await backlog # <<>>;
  with (request = Head(backlog), cmd = request.mcmd, from = request.msource, xsm = sm[srvId]) {
    AwaitTurn(beforeBacklog, xsm);
    backlog := Tail(backlog);
    if (cmd.type # Query) {
      net[from] := ReadResponse(cmd, xsm, smDomain[srvId], srvId, from);
    } else {
      StartObserving(xsm);
      with (known = WithPast(xsm, past), distant = Unindexed(cmd.ops, known)) {
        if (distant # {}) {
          past := Indexed(known, KeyAt(distant, Cardinality(distant)));
          backlog := Append(backlog, request);
        } else with (results = ExecutedAll(cmd.ops, known)[2]) {
          net[from] := ResultsResponse(cmd, results, srvId, from);
          past := AfterPages(known, cmd.ops, results, Len(results));
        };
      };
    };
  };
}

\* Section 8. A command that is logged twice takes effect once: see the sessions in RaftStateMachine.
macro OnClientRequest(config) {
  if (state[srvId] # Leader \/ isHandingOver[srvId]) {
    if (Cardinality(waiting) <= MaxSessions) { waiting := waiting \cup {m}; };  \* Otherwise the client asks again.
  } else if ("mcluster" \in DOMAIN m /\ m.mcluster # config.cluster) {
    skip;  \* The client belongs to another cluster, which once had a server at this address.
  } else if (m.mtype = ClientCommandRequest /\ config.index = 0) {
    \* Version 1 lacks this command. A configured client can do without OpenSession, and the others ask again.
    with (known = versions) {
      if (m.mcmd.type = OpenSession /\ m.mcmd.value # "guest" /\ known.new # Founders) {
        net[m.msource] := OpenedResponse(m.mcmd, Nil, srvId, m.msource);
      };
    };
  } else if (m.mcmd.type = ChangeServer) {
    changesCh[srvId] := m;
  } else with (xlog = log[srvId], committed = commitIndex[srvId], term = currentTerm[srvId], xsm = sm[srvId],
               isFirst = ~HasRevisions(xsm) /\ NeedsRevisions(m.mcmd)) {
    if (m.mcmd.type = Watch /\ ~isFirst) {
      \* A watcher must not see the revisions that a recovery is about to replace. It asks again.
      if (TermAt(xlog, committed) = term \/ ~WillRenumber(xlog, committed)) { OnWatch(xsm); };
    } else if (IsRead(m.mcmd) /\ ~isFirst /\ (m.mcmd.type = Query \/ TermAt(xlog, committed) = term)) {
      \* Thesis 6.4: once the leader has committed an entry of its term, reads bypass the log. See askLoop.
      \* A query may be too long for the log, so it waits for that entry.
      reads := Append(reads, m);
    } else if (isFull[srvId] /\ NeedsRoom(m.mcmd, m.msource, xsm)) {
      \* A version 1 client, which picks its own session, would not understand the refusal. It asks again.
      if (ClusterOf(m) # Unknown \/ m.mcmd.session <= xsm.opened) {
        net[m.msource] := FailureResponse(m.mcmd, StoreFull, srvId, m.msource);
      };
    } else if (isFirst \/ (IsKeyed(m.mcmd) /\ ~HasReceipts(xsm))) {
      \* After the first such command, an older server cannot follow anyway.
      AppendAtLevel(IF isFirst THEN RevisionsLevel ELSE KeysLevel, config, xlog, term);
    } else if (~IsLong(m.mcmd) \/ ~IsPending(m, xlog, committed, term)) {
      AppendCommand(config, xlog, term);
      if (seen # <<>> /\ xlog.index <= seen[1] /\ IsLong(m.mcmd)) { trail := log[srvId]; };
    };
  };
}

\* Thesis 6.2: redirect a waiting client to the leader, once one is known and not suspected.
macro Redirect() {
  await waiting # {};
  with (config = members[srvId], hint \in LeaderHints(srvId, leader[srvId], config)) {
    if (hint # srvId) { await ~fd[hint]; } else { await ~isHandingOver[srvId]; };
    with (request = CHOOSE r \in waiting : TRUE) {
      waiting := waiting \ {request};
      net[request.msource] := Redirection(request, hint, config);
    };
  };
}

\* Once a later leader has committed an entry, each entry of a former one has been applied or never will be. An earlier
\* redirect would tell the client that its request has no effect. So would a failure, which is left to its timeout.
macro Settle() {
  await TermAt(log[srvId], commitIndex[srvId]) > Head(owed).term;
  with (entry = Head(owed), xsm = sm[srvId]) {
    owed := Tail(owed);
    if (IsWithoutEffect(entry, xsm)) {
      waiting := waiting \cup {[mcmd |-> entry.cmd, msource |-> entry.client, mdest |-> srvId]};
    } else if (entry.cmd.type # ChangeServer) with (answer = AppliedResponse(entry, xsm, {}, srvId)) {
      if (answer # <<>> /\ answer[1].msuccess) { net[entry.client] := answer[1]; };
    };
  };
}

macro Finish(answer) { respCh := answer;  req := Nil;  isInDoubt := FALSE; }

\* Sends its user's requests one at a time, and retries until a leader replies. It opens a session first.
\* `servers` maps each known server to [isMember, isOld, cluster]; isOld means version 1.
\* @reads AClient.net: MessageToClient
archetype AClient(
  ref net[_], ref netLen[_], ref fd[_], ref reqCh, ref respCh, ref timeout, ref servers, ref isAbandoned)
variables
  leader = Nil, req, resp,
  reqIdx = 0,         \* the serial number of the request
  isInDoubt = FALSE,  \* the request went to a server that did not reply, so it may still take effect
  session = Nil;      \* the session that the cluster opened, or req.session with version 1
{
clientLoop:
  while (TRUE) {
    req := reqCh;
    reqIdx := reqIdx + 1;
    with (known = servers) { if (leader \notin DOMAIN known) { leader := Nil; }; };  \* The last leader may be gone.
  sendRequest:
    if (isAbandoned) {
      Finish(Failure(self, reqIdx, Abandoned, isInDoubt));
      goto clientLoop;
    } else with (known = servers) {
      if (leader = Nil) with (i \in {j \in DOMAIN known : known[j].isMember}) {
        either { await ~fd[i]; } or { await timeout; };  \* Try a suspected server only after a timeout.
        leader := i;
      };
      if (session = Nil /\ leader \in DOMAIN known /\ known[leader].isOld) { session := req.session; };
      if (leader \in DOMAIN known /\ (known[leader].isOld => session # Nil /\ IsVersion1Command(req))) {
        Send(leader, ClientRequest(IF session = Nil THEN OpenSessionCommand(req) ELSE req, session,
                                   IF session = Nil THEN req.nonce ELSE reqIdx, known[leader].cluster, self, leader));
        timeout := TRUE;  \* restarts the timer
      } else {  \* The server's address is unknown, or it would not understand the request.
        await timeout;
        timeout := TRUE;  leader := Nil;
        goto sendRequest;
      };
    };
  receiveResponse:
    either {
      resp := net[self];
      with (message = resp, result = message.mresponse) {
        resp := Nil;
        if (result.session # session \/ result.idx # (IF session = Nil THEN req.nonce ELSE reqIdx)) {
          goto receiveResponse;  \* a late reply to an earlier request
        } else if (~message.msuccess /\ result.value \in Refusals) {
          Finish(Failure(self, reqIdx, result.value, isInDoubt));
        } else {
          leader := message.mleaderHint;
          if (~message.msuccess /\ (leader # Nil \/ session = Nil)) {
            goto sendRequest;  \* redirected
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
    } or {  \* Give up on this server after a timeout, or when it is suspected.
      if (~timeout /\ ~isAbandoned) { await fd[leader];  await netLen[self] = 0; };
      isInDoubt := session # Nil;  \* Without a session, only OpenSession was sent.
      leader := Nil;
      goto sendRequest;
    };
  };
}

\* The leader ends the leases that were not renewed in time (RaftLeases), one entry after the other.
\* `clock` must never run fast. Its origin does not matter. The leader also fits the history to its `quota`.
archetype AServerExpireLeases(
  srvId, ref netEnabled[_], ref state[_], ref currentTerm[_], ref log[_], ref sm[_], ref appendEntriesCh[_],
  ref isHandingOver[_], ref clock, ref quota)
variables
  term = 0, timed = 0, deadlines = {},  \* in this term, the stamps up to `timed` have had deadlines
  ending = <<>>,                        \* the stamps of its last expiry
  led = 0, takeovers = <<>>,            \* the last term in which this server has seen a leader, and when it saw them
  resized = 0;                          \* the last term in which it logged the history's room
{
serverExpireLeasesLoop:
  while (TRUE) {
    StopIfCrashed();
    if (state[srvId] # Leader) { await currentTerm[srvId] > led; };
    with (leases = LeasesOf(sm[srvId]), ownTerm = currentTerm[srvId], known = IF term = ownTerm THEN timed ELSE 0) {
      if (state[srvId] # Leader \/ (leases.stamp > 0 /\ ownTerm > led)) {
        await leases.stamp > 0;
        with (latest = IF state[srvId] = Leader THEN ownTerm ELSE LastTerm(log[srvId])) {
          await latest > led;
          \* The first leader in the log of a server that has just started may be long gone.
          if (led > 0) { takeovers := WithTakeover(takeovers, leases, clock); };
          led := latest;  ending := <<>>;
        };
      } else either {
        await leases.stamp > known;
        deadlines := WithDeadlines(IF term = ownTerm THEN deadlines ELSE {}, takeovers, leases, known, clock);
        term := ownTerm;  timed := NextTimed(leases, known);
      } or {
        await term = ownTerm /\ deadlines # {};
        await ~isHandingOver[srvId];
        with (now = clock) {
          await now > KeyAt(deadlines, 1)[1];
          await \A n \in 1..Len(ending) : ending[n] \notin DOMAIN leases.renewals;
          with (overdue = Bearable(Overdue(deadlines, now), sm[srvId], 0, MaxAnswer)) {
            deadlines := deadlines \ {overdue[n] : n \in 1..Len(overdue)};
            ending := CurrentStamps(overdue, leases);
            if (ending # <<>>) { AppendInternal(Command(Expire) @@ [stamps |-> ending]); };
          };
        };
      } or with (xsm = sm[srvId], room = RoomFor(quota)) {
        await resized # ownTerm /\ HasRevisions(xsm) /\ xsm.history.room # room;
        await ~isHandingOver[srvId];
        AppendInternal(Command(Resize) @@ [room |-> room]);
        resized := ownTerm;
      };
    };
  };
}

\* ================================================= 6. Snapshots =================================================

\* Section 7: snapshot the applied state, and discard the log up to the index that `compaction` suggests.
archetype AServerTakeSnapshot(
  srvId, ref netEnabled[_], ref state[_], ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_],
  ref matchIndex[_], ref sm[_], ref appendEntriesCh[_], ref members[_], ref snapshot[_], ref compaction[_],
  ref isHandingOver[_])
{
serverTakeSnapshotLoop:
  while (TRUE) {
    StopIfCrashed();
    with (upTo = compaction[srvId], config = members[srvId]) {
      await config.index > 0;  \* Version 1 has no snapshots.
      with (committed = commitIndex[srvId],
            written = IF state[srvId] = Leader THEN matchIndex[srvId][srvId] ELSE committed,
            start = Lesser(upTo, committed), xlog = log[srvId], before = snapshot[srvId], now = sm[srvId]) {
        \* The log on disk must reach the snapshot, and the configuration must be committed.
        await start > xlog.index /\ written >= committed /\ config.index <= committed;
        snapshot[srvId] := NewSnapshot(xlog, committed, start, config, now);
        plog[srvId] := [cmd |-> LogDrop, cnt |-> start - xlog.index];
        if (state[srvId] = Leader /\ Cardinality(DOMAIN now.sessions) > MaxSessions /\ ~isHandingOver[srvId]) {
          \* Thesis 6.3: expire the sessions that were idle since the last snapshot.
          log[srvId] := AppendToLog(Compact(xlog, start),
                                    InternalEntry(currentTerm[srvId], EndSessionsCommand(before.sm, now)));
          appendEntriesCh[srvId] := FALSE;
        } else { log[srvId] := Compact(xlog, start); };
      };
    };
  };
}

\* Replaces the log and the state machine with a snapshot. `last` is the [index, term] of its last entry.
macro Restore(last, config, xsm) {
  plog[srvId] := [cmd |-> LogReset, dropped |-> last.index];
  log[srvId] := last @@ [entries |-> <<>>];
  snapshot[srvId] := last @@ [start |-> last, members |-> config, sm |-> xsm];
  members[srvId] := config;
  sm[srvId] := xsm;  smDomain[srvId] := DOMAIN xsm.data;  commitIndex[srvId] := last.index;
}

\* Figure 13, InstallSnapshot RPC. The snapshot arrives in numbered parts.
macro OnInstallSnapshotRequest() {
  with (had = PartsSoFar(incoming, m), done = AppendEntriesReply(m.mterm, TRUE, m.mindex, m.mindex, srvId, m.msource)) {
    if (HasEntry(log[srvId], m.mindex, m.mindexTerm)) {
      reply := <<done>>;  \* The log has the snapshot's last entry, so it stays.
    } else if (m.mcontent = <<>> \/ m.mpart # had.part + 1) {
      reply := <<InstallSnapshotReply(m.mterm, m, had.part)>>;
    } else with (content = m.mcontent[1], new = WithPart(had, content, m.mopened),
                 last = [index |-> m.mindex, term |-> m.mindexTerm]) {
      if (~content.isLast) {
        incoming := new @@ [had EXCEPT !.part = m.mpart];
        reply := <<InstallSnapshotReply(m.mterm, m, m.mpart)>>;
      } else if (IsCoherent(new)) {
        Restore(last, m.mmembers, new);
        idx := 1;  incoming := NoParts(0, 0);
        reply := <<done>>;
      };
    };
  };
}

\* One part is in flight at a time. Only a reply about the last part sent advances the transfer.
macro OnInstallSnapshotResponse() {
  with (j = m.msource, active = transfers[srvId], fresh = NewTransfer(snapshot[srvId]),
        was = IF j \in DOMAIN active THEN active[j] ELSE fresh) {
    if (nextIndex[srvId][j] <= log[srvId].index /\ m.mindex = was.snapshot.index /\ m.masked = was.part) {
      with (acked = Acknowledged(was, m.mpart, fresh), content = SnapshotPart(acked.snapshot.sm, acked.to),
            sent = AfterSending(acked, content)) {
        transfers[srvId] := (j :> sent) @@ active;
        reply := <<InstallSnapshot(m.mterm, sent.snapshot, sent.part, <<content>>, srvId, j)>>;
      };
    };
  };
}

\* ============================================ 7. Membership changes =============================================

\* Thesis 4.1: change one server at a time, so that the old and the new majorities overlap. The leader must also have
\* committed an entry of its own term. Otherwise an earlier leader's change could still take effect.
macro AwaitNoPendingChange(config) {
  await config.index > 0 /\ config.index <= commitIndex[srvId];
  await TermAt(log[srvId], commitIndex[srvId]) = currentTerm[srvId];
}

\* Appends a configuration to the leader's log. It takes effect at once.
macro AppendMembers(config, client, command) {
  with (xlog = log[srvId], indexed = [config EXCEPT !.index = LastIndex(xlog) + 1]) {
    members[srvId] := indexed;
    log[srvId] := AppendToLog(xlog, [term |-> currentTerm[srvId], client |-> client,
                                     cmd |-> command @@ [members |-> indexed]]);
    matchIndex[srvId] := Padded(matchIndex[srvId], Len(indexed.servers), 0);
    nextIndex[srvId] := Padded(nextIndex[srvId], Len(indexed.servers), 1);
  };
  appendEntriesCh[srvId] := FALSE;
}

macro AppendLevel(config, level) {
  with (command = LevelCommand(level, LastIndex(log[srvId]) + 1)) { AppendMembers(config, ClusterClient, command); };
}

\* The level rises when all members have announced a higher one, and falls when one announces a lower one. The leader
\* looks once after each change, so that writes do not wake this step.
\* A new cluster starts its revisions unasked. An upgraded one waits for a command, so that it can be rolled back.
macro ReviewLevel(config) {
  with (known = versions, situation = <<currentTerm[srvId], config.index, LevelsIn(known)>>) {
    await LevelMayChange /\ reviewed # situation;
    AwaitNoPendingChange(config);
    reviewed := situation;
    with (xsm = sm[srvId], logged = LevelOf(xsm), level = CommonLevel(known, config, logged)) {
      if (level # logged) { AppendLevel(config, level); }
      else if (HasFoundingLevel(xsm) /\ ~HasRevisions(xsm)
               /\ CommonLevel(known, config, FirstLevel) >= RevisionsLevel) {
        AppendInternal(Command(Revisions));
      };
    };
  };
}

archetype AServerReconfigure(
  srvId, ref netEnabled[_], ref state[_], ref currentTerm[_], ref log[_], ref commitIndex[_], ref nextIndex[_],
  ref matchIndex[_], ref appendEntriesCh[_], ref members[_], ref joining[_], ref changesCh[_], ref heard[_],
  ref reachable[_], ref sm[_], ref incarnation[_], ref versions, ref isHandingOver[_], ref hadCluster[_], ref timeOfDay,
  ref remembered[_])
variables reviewed = <<>>;  \* the situation in which this server last compared the levels
{
serverReconfigureLoop:
  while (TRUE) {
    StopIfCrashed();
    await state[srvId] = Leader => ~isHandingOver[srvId];  \* A successor that lacks an entry could lose its election.
    with (config = [members[srvId] EXCEPT !.leaving = {}]) {
      if (state[srvId] # Leader) {
        await changesCh[srvId].msource # Nil;  \* Discard the request. The client will ask the next leader.
      } else if (config.index = 0) {
        \* The first configuration names the cluster, and ends the compatibility with version 1. A cluster with
        \* data waits until every founder is known to be upgraded. A new one expects its level of silent founders.
        with (known = versions, level = CommonLevel(known, config, AnnouncedLevel(known, srvId, FirstLevel))) {
          await known.old = {};
          if (known.new # Founders) { await LastIndex(log[srvId]) = 0; };
          AppendLevel([config EXCEPT !.cluster = incarnation[srvId]], level);
          \* The founders have lost all their data, but clients may remember its revisions (part 8).
          if (level >= RecoveryLevel /\ LastIndex(log[srvId]) = 1 /\ hadCluster[srvId]) {
            AppendInternal(SkipCommand(timeOfDay, remembered[srvId].isShort));
          };
        };
      } else either {
        \* An operator adds or removes a server. A refused request is logged too, with an unchanged configuration.
        with (request = changesCh[srvId], cmd = request.mcmd) {
          AwaitNoPendingChange(config);
          with (learners = joining[srvId],
                working = Working(config, learners, reachable[srvId] \cup heard[srvId] \cup {srvId}),
                refusal = Refusal(config, cmd.server, cmd.value, working),
                isDue = refusal = NoValue /\ IsNewRequest(cmd, request.msource, sm[srvId].sessions)) {
            AppendMembers(IF isDue THEN WithServer(config, cmd.server, cmd.value) ELSE config,
                          request.msource, cmd @@ [refusal |-> refusal]);
          };
        };
      } or {
        \* Accept a learner's incarnation (part 8).
        with (j \in DOMAIN joining[srvId], name = joining[srvId][j].name) {
          await IsMember(config, j);
          \* If an earlier leader accepted it, the learner still needs a new entry to acknowledge as a full member.
          if (config.incarnations[j].name = name) {
            await j \notin config.voters /\ joining[srvId][j].since = LastIndex(log[srvId]);
          };
          AwaitNoPendingChange(config);
          with (accepted = [name |-> name, index |-> LastIndex(log[srvId]) + 1]) {
            AppendMembers([config EXCEPT !.incarnations[j] = accepted], Nil, Command(Members));
          };
        };
      } or {
        \* Thesis 4.2.1: an added server becomes a voter when it has caught up, and is no longer a learner.
        with (j \in {k \in DOMAIN config.servers \ config.voters : IsMember(config, k)}) {
          AwaitNoPendingChange(config);
          await j \notin DOMAIN joining[srvId];
          await matchIndex[srvId][j] >= Greater(config.index, commitIndex[srvId] - MaxAppendEntries);
          heard[srvId] := heard[srvId] \cup {j};
          AppendMembers([config EXCEPT !.voters = @ \cup {j}], Nil, Command(Members));
        };
      } or {
        ReviewLevel(config);
      };
    };
  };
}

\* ================================================= 8. Lost data =================================================
\* Raft assumes that disks never forget. Here each data directory has a random name, its incarnation. A server with a
\* new or copied directory is a learner: it receives the log, but its votes and acknowledgements do not count. The
\* leader logs the incarnation, and the other servers commit it. A learner that applies this entry is a full member.

\* The leader notes a learner's incarnation, and where its own log ends. An acknowledgement of a later entry cannot
\* be a delayed one from an earlier incarnation.
\* A leader that was suspended or cut off may find a majority of new learners. Only they could have told it of a later
\* leader, and they have forgotten. It steps down, so that an election decides whether writes may be lost.
macro TrackLearner(j) {
  with (name = LearnerOf(m), learners = joining[srvId]) {
    if (name # Unknown) {
      if (j \in DOMAIN learners => learners[j].name # name) {
        joining[srvId] := (j :> Learner(name, LastIndex(log[srvId]), 0)) @@ learners;
        matchIndex[srvId] := [matchIndex[srvId] EXCEPT ![j] = 0];
        if (members[srvId].index > 0 /\ MayBeDeposed(members[srvId], joining[srvId], m.mterm)) {
          UpdateTerm(m.mterm + 1);
        };
      };
    } else if (j \in DOMAIN learners /\ m.msuccess /\ m.mmatchIndex > learners[j].since) {
      joining[srvId] := Without(learners, j);
    };
  };
}

\* A learner notes that the sender's directory has "data", is "empty" but belongs to a cluster, or is "new".
macro RecordOrigin(origin) {
  if (m.msource \notin DOMAIN origins[srvId] \/ (origin = "data" /\ origins[srvId][m.msource] # "data")) {
    origins[srvId] := (m.msource :> origin) @@ origins[srvId];
    foundingTimeout := LeaderTimeoutReset;
  };
}

\* Any message that names a cluster shows that its sender has data.
macro RecordCluster() { if (isLearner[srvId] /\ ClusterOf(m) # Unknown) { RecordOrigin("data"); }; }

\* A version 1 server ignores Join, but its RequestVote tells as much.
macro RecordOldCandidate() {
  if (isLearner[srvId]) {
    if (m.msource \in versions.old) { RecordOrigin(IF m.mlastLogIndex = 0 THEN "new" ELSE "data"); };
  };
}

macro OnJoinResponse() {
  if (isLearner[srvId] /\ m.mincarnation = incarnation[srvId]) {
    RecordOrigin(IF ~m.misEmpty THEN "data" ELSE IF LearnerOf(m) = Unknown THEN "empty" ELSE "new");
  };
}

\* Asks each silent server whether it has data, and asks again after joinTimeout.
macro SendJoin(silent) {
  either with (j \in silent \ greeted) {
    await IsUpgraded(versions, j);
    SendToPeer(Join(srvId, j));
    greeted := greeted \cup {j};
    joinTimeout := LeaderTimeoutReset;
  } or {
    await greeted # {} /\ joinTimeout;
    greeted := {};
  };
}

\* The learner counts like a full member from now on, but a leader that needs its vote knows that writes may be lost.
macro Trust() { origins[srvId] := (srvId :> Trusted) @@ origins[srvId];  votedFor[srvId] := srvId; }

\* The last server with data becomes the only voter, and its whole log becomes a snapshot. The cluster gets a new
\* name, because the lost servers may have committed other entries. They can return with empty directories.
macro ContinueAlone(config) {
  with (xlog = log[srvId], last = [index |-> LastIndex(xlog), term |-> LastTerm(xlog)],
        applied = ApplyLog(xlog, commitIndex[srvId] + 1, last.index, sm[srvId], smDomain[srvId]),
        alone = [config EXCEPT !.cluster = incarnation[srvId], !.voters = {srvId}, !.leaving = {}]) {
    Restore(last, alone, WithDoubt(applied[1], SureRevision(sm[srvId], remembered[srvId])));
    cluster[srvId] := alone.cluster;
    Trust();
  };
}

\* Fills the empty directory of one founder with the data of a backup. The server then starts as a learner whose log is
\* the most recent, so it wins the unanimous election among the founders, and sends them this snapshot.
archetype ARestore(name, saved, ref currentTerm, ref plog, ref snapshot, ref cluster) {
  restore:
    currentTerm := 1;  cluster := name;
    plog := [cmd |-> LogReset, dropped |-> 1];
    snapshot := RestoredSnapshot(name, saved);
}

\* Decides when a learner becomes a full member.
archetype AServerJoin(
  srvId, ref net[_], ref netEnabled[_], ref fd[_], ref leaderTimeout, ref joinTimeout, ref foundingTimeout,
  ref log[_], ref commitIndex[_], ref votedFor[_], ref cluster[_], ref incarnation[_], ref isLearner[_], ref versions,
  ref members[_], ref origins[_], ref isVouchedFor[_], ref plog[_], ref snapshot[_], ref sm[_], ref smDomain[_],
  ref remembered[_])
variables greeted = {};  \* the servers that were sent a Join since joinTimeout last expired
{
serverJoinLoop:
  while (TRUE) {
    StopIfCrashed();
    with (config = members[srvId]) {
      either {  \* The cluster's name is final once it is committed.
        await cluster[srvId] = Unknown /\ config.cluster # Unknown;
        await commitIndex[srvId] >= config.index;
        cluster[srvId] := config.cluster;
      } or {  \* The cluster has committed this server's incarnation.
        await isLearner[srvId] /\ srvId \in DOMAIN config.incarnations;
        await config.incarnations[srvId].name = incarnation[srvId];
        await commitIndex[srvId] >= config.incarnations[srvId].index;
        EndLearning();
      } or {  \* An operator trusts this directory, and accepts that writes may be lost.
        await isLearner[srvId] /\ isVouchedFor[srvId];
        with (known = origins[srvId]) {
          await ~IsTrusted(srvId, known);
          if (config.index = 0 \/ HasQuorum(config, {j \in DOMAIN known : known[j] # "new"} \cup {srvId})) {
            Trust();
          } else either {
            await IsMember(config, srvId) /\ \A j \in DOMAIN known : known[j] # "data";
            await foundingTimeout;
            ContinueAlone(config);
          } or { SendJoin(Electorate(config) \ (DOMAIN known \cup {srvId})); };
        };
      } or {  \* No server has data, so the founders start a new cluster.
        await isLearner[srvId] /\ srvId \in Founders;
        await LastIndex(log[srvId]) = 0 /\ ~IsTrusted(srvId, origins[srvId]);
        with (known = (srvId :> "new") @@ origins[srvId]) {
          await \A j \in DOMAIN known : known[j] # "data";
          if (Contacts = {srvId}) {
            await foundingTimeout;  \* There is nobody to ask, but servers that were added later may call.
            EndLearning();
          } else if (Contacts \subseteq DOMAIN known) {
            EndLearning();  leaderTimeout := LeaderTimeoutReset;
          } else either {
            await MayFound({j \in DOMAIN known : known[j] = "new"});
            await foundingTimeout;
            EndLearning();  leaderTimeout := LeaderTimeoutReset;
          } or { SendJoin(Contacts \ DOMAIN known); };
        };
      };
    };
  };
}

\* ============================================= 9. The message loop ==============================================

macro OnLeaderRequest() {
  \* Only its vote reveals a trusted learner, so it deposes a leader that was elected without it (part 8).
  if (isLearner[srvId] /\ IsTrusted(srvId, origins[srvId]) /\ votedFor[srvId] # m.msource) { UpdateTerm(m.mterm + 1); };
  if (m.mterm < currentTerm[srvId]) {
    \* Figure 2, AppendEntries RPC, rule 1: reject an earlier term. The reply makes the sender step down.
    reply := <<AppendEntriesReply(currentTerm[srvId], FALSE, 0, 0, srvId, m.msource)>>;
  } else {
    AcceptLeader(m.msource);
    if (m.mtype = AppendEntriesRequest) { OnAppendEntriesRequest(); }
    else if (m.mtype = ReadIndexRequest) { reply := <<ReadIndexReply(m.mterm, m.mround, srvId, m.msource)>>; }
    else if (m.mtype = TimeoutNowRequest) { OnTimeoutNow(); }
    else { OnInstallSnapshotRequest(); };
    \* A leader only sends a name that is final. A server takes it together with the configuration that has it, or
    \* its entries could pass for those of another cluster.
    if (cluster[srvId] = Unknown) {
      if (ClusterOf(m) # Unknown /\ members[srvId].cluster = ClusterOf(m)) { cluster[srvId] := ClusterOf(m); };
    };
  };
}

\* A leader ignores replies from earlier terms.
macro OnFollowerResponse() {
  if (m.mterm = currentTerm[srvId] /\ state[srvId] = Leader /\ m.msource \in DOMAIN matchIndex[srvId]) {
    if (m.mtype = AppendEntriesResponse) {
      if (m.mmatchIndex <= LastIndex(log[srvId])) {
        TrackLearner(m.msource);
        if (state[srvId] = Leader) { OnAppendEntriesResponse();  Nominate(m.msource); };
      };
    }
    else if (m.mtype = InstallSnapshotResponse) { OnInstallSnapshotResponse(); }
    else if (m.mround = 0) { heard[srvId] := heard[srvId] \cup {m.msource}; }  \* the reply to a pulse
    else if (m.mround = round /\ LearnerOf(m) = Unknown) { confirmed := confirmed \cup {m.msource}; };
  };
}

macro OnPeerMessage() {
  if (m.mtype # PreVoteRequest) { UpdateTerm(m.mterm); };
  if (m.mtype \in FollowerResponses) { OnFollowerResponse(); }
  else if (m.mtype \in LeaderRequests) { OnLeaderRequest(); }
  else if (m.mtype = RequestVoteRequest) { OnRequestVoteRequest();  RecordOldCandidate(); }
  else if (m.mtype = RequestVoteResponse) { OnRequestVoteResponse(); }
  else if (m.mtype = PreVoteRequest) { OnPreVoteRequest(); }
  else if (m.mtype = PreVoteResponse) { OnPreVoteResponse(); }
  else if (m.mtype = JoinRequest) {
    reply := <<JoinReply(currentTerm[srvId], LearnerOf(m), LastIndex(log[srvId]) = 0, srvId, m.msource)>>;
  }
  else { OnJoinResponse(); };
  \* The runtime holds a message back until the persistent state of its step is on disk, as Figure 2 requires.
  if (Len(reply) > 0) { SendToPeer(reply[1]);  reply := <<>>; };
}

\* @reads AServer.net: MessageToServer
archetype AServer(
  srvId, ref net[_], ref netLen[_], ref netEnabled[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref leader[_], ref sm[_], ref smDomain[_], ref leaderTimeout, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref leaseTimeout, ref foundingTimeout, ref changesCh[_], ref cluster[_], ref incarnation[_],
  ref isLearner[_], ref versions, ref members[_], ref joining[_], ref origins[_], ref heard[_], ref snapshot[_],
  ref transfers[_], ref preVotes[_], ref learnerVotes[_], ref isFull[_], ref isHandingOver[_], ref nomination[_],
  ref askTimeout)
variables
  idx = 1,                   \* the entries below idx are committed; 1 once they are applied
  m, reply = <<>>,           \* the message being handled, and <<its reply>> if it has one
  waiting = {},              \* client requests to redirect
  reads = <<>>,              \* reads for the next ReadIndex round
  asked = <<>>, round = 0,   \* the reads of the round in progress, and its number
  confirmed = {}, next,      \* the servers that have confirmed that round, and the next one to ask
  unasked = {},              \* the voters that the last round did not need
  watchers = <<>>,           \* the watch request that is held for each client
  watched = 0, due = <<>>,   \* the revision up to which those have no changes, and the requests to answer
  shared = <<>>,             \* <<the last question of those, its result>>
  seen = <<>>,               \* <<an index, the state machine at that index>>, whose revision is `watched`
  trail = EmptyLog,          \* a log with the next entries, which a snapshot may drop before Observe needs them
  past = NoPast, sweeps = <<>>, spans = <<>>,  \* see RaftPast, RaftSweeps and RaftWatches
  backlog = <<>>,            \* confirmed reads that need steps of their own
  beforeBacklog = 0, beforeDue = 0,  \* the number of messages that went before the next of each queue
  owed = <<>>,               \* the entries that were not answered when this server stepped down
  successor = Nil,           \* the follower to which this server hands over
  incoming = NoParts(0, 0);  \* the snapshot being received
{
serverLoop:
  while (TRUE) {
    StopIfCrashed();
    either {
      m := net[srvId];
      if (backlog # <<>>) { beforeBacklog := beforeBacklog + 1; };
      if (due # <<>>) { beforeDue := beforeDue + 1; };
      if (m.mtype \in ClientRequests) { with (config = members[srvId]) { OnClientRequest(config); }; }
      else if (IsForeign(m, cluster[srvId])) { RecordCluster(); }
      else { RecordCluster();  OnPeerMessage(); };
      m := Nil;  \* Models have fewer states without it.
    } or {
      if (owed = <<>>) { Redirect(); } else either { Settle(); } or { Redirect(); };
    } or {
      \* Thesis 6.4, ReadIndex: the leader asks whether it still leads. One round serves all reads that came before it.
      if (asked = <<>>) {
        await reads # <<>>;
        await TermAt(log[srvId], commitIndex[srvId]) = currentTerm[srvId];
        with (arrived = netLen[srvId]) { await arrived = 0 \/ Len(reads) >= MaxAppendEntries; };
        asked := reads;  reads := <<>>;  round := round + 1;
        confirmed := {srvId};
        if (unasked # {}) { askTimeout := LeaderTimeoutReset; };
      } else {  \* A follower is slow to confirm, so the leader asks them all.
        await unasked # {};
        await askTimeout;
        unasked := {};
      };
      next := 1;
    askLoop:
      while (next <= Len(matchIndex[srvId])) {
        StopIfCrashed();
        if (next # srvId /\ next \in members[srvId].voters /\ next \notin unasked) {
          Send(next, WithIdentity(ReadIndex(currentTerm[srvId], round, srvId, next), cluster[srvId], Unknown));
        };
        next := next + 1;
      };
    } or {
      \* Once a majority has confirmed, the leader answers those reads from its state machine.
      await asked # <<>>;
      await HasQuorum(members[srvId], confirmed);
      if (Thrifty) { unasked := members[srvId].voters \ confirmed; };
    answerLoop:
      while (asked # <<>>) {
        StopIfCrashed();
        with (request = Head(asked), response = QuickResponse(request, sm[srvId], smDomain[srvId])) {
          if (response # <<>>) { net[request.msource] := response[1]; } else { backlog := Enqueued(backlog, request); };
        };
        asked := Tail(asked);
      };
    } or {
      ApplyCommitted();
    } or {
      ServeWatchers();
    } or {
      ServeBacklog();
    };
  };
}

\* ============================================== 10. The environment =============================================
\* The protocol ends here. Programs bind the archetypes' parameters to sockets, timers and a disk. Models bind them to
\* the variables of part 1, through these mapping macros. MPCal requires them to be in the same block.

\* A message is received at most once, in any order. A lost message stays in the bag for ever.
mapping macro ReliableLink {
  read { with (message \in BagToSet($variable.bag)) { $variable := Received($variable, message);  yield message; }; }
  write { yield Sent($variable, $value); }
}
\* Any number of the messages in flight may have reached the mailbox.
mapping macro NetBufferLength {
  read { with (length \in 0..BagCardinality($variable.bag)) { yield length; }; }
  write { assert FALSE; }
}
\* Whether a node is up. A crash empties its mailbox.
mapping macro NetworkToggle {
  read { yield $variable.enabled; }
  write { yield [bag |-> IF $value THEN $variable.bag ELSE EmptyBag, enabled |-> $value]; }
}
mapping macro PerfectFD { read { yield $variable; } write { yield $value; } }
\* May suspect a live node, and trust a crashed one.
mapping macro UnreliableFD {
  read { with (suspected \in IF PerfectDetector THEN {$variable} ELSE BOOLEAN) { yield suspected; }; }
  write { yield $value; }
}
\* Timers may expire at any time. The first two count how often, so that models can set a limit.
mapping macro LeaderTimeout {
  read {
    either { if (MaxElections > 0) { await $variable < MaxElections;  $variable := $variable + 1; };  yield TRUE; }
    or { yield FALSE; };
  }
  write { yield $variable; }
}
mapping macro ClientTimeout {
  read { either { await $variable < MaxClientTimeouts;  $variable := $variable + 1; yield TRUE; } or { yield FALSE; }; }
  write { yield $variable; }
}
mapping macro Timer { read { with (isDue \in {FALSE, $variable}) { yield isDue; }; } write { yield $variable; } }
\* Any time may pass between two readings.
mapping macro Stopwatch {
  read { with (now \in $variable..MaxTime) { $variable := now;  yield now; }; }
  write { assert FALSE; }
}
\* A condition that comes and goes if its variable is TRUE.
mapping macro Sometimes { read { with (holds \in {FALSE, $variable}) { yield holds; }; } write { assert FALSE; } }
mapping macro Channel {
  read { await $variable # <<>>;  with (value = Head($variable)) { $variable := Tail($variable);  yield value; }; }
  write { yield Append($variable, $value); }
}
\* A channel that also yields TRUE whenever the heartbeat interval has passed.
mapping macro CustomInChan {
  read {
    either { await $variable # <<>>;  with (value = Head($variable)) { $variable := Tail($variable);  yield value; }; }
    or { yield TRUE; };
  }
  write { yield Append($variable, $value); }
}
mapping macro PersistentLog { read { yield $variable; } write { yield Persisted($variable, $value); } }
\* Any of the silent servers may not have announced its level.
mapping macro Announcements {
  read {
    with (unheard \in SUBSET SilentServers) { yield [$variable EXCEPT !.levels = [j \in DOMAIN @ \ unheard |-> @[j]]]; };
  }
  write { assert FALSE; }
}
\* Suggests any index up to which to compact the log.
mapping macro Compaction {
  read { await $variable > 0;  with (index \in 1..$variable) { yield index; }; }
  write { assert FALSE; }
}
\* The users' requests, and the answers that they get. A guest has no session of its own.
mapping macro Requests {
  read {
    await $variable < NumRequests;  $variable := $variable + 1;
    with (type \in RequestTypes, key \in RequestKeys) { yield ModelRequest(type, key, $variable); };
  }
  write { assert FALSE; }
}
mapping macro GuestRequests {
  read {
    await $variable < NumRequests;  $variable := $variable + 1;
    with (type \in RequestTypes, key \in RequestKeys, request \in Keyed(ModelRequest(type, key, $variable))) {
      yield AsGuest(request);
    };
  }
  write { assert FALSE; }
}
mapping macro Responses { read { assert FALSE; } write { yield $variable \cup {$value}; } }

archetype AServerCrasher(srvId, ref netEnabled[_], ref fd[_]) {
  serverCrash: netEnabled[srvId] := FALSE;
  detectCrash: fd[srvId] := TRUE;
}

\* `network` is passed up to three times, as net, netLen and netEnabled. Only a position can tell those apart.
\* An instance maps only the parameters that its archetype uses.
fair process (server \in ServerSet) == instance AServer(
  server, ref network[_], ref network[_], ref network[_], ref fd[_], ref state[_], ref currentTerm[_], ref log[_],
  ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_], ref votesResponded[_],
  ref votesGranted[_], ref knownLeader[_], ref sm[_], ref smDomain[_], ref elections, ref appendEntriesCh[_],
  ref becomeLeaderCh[_], ref leaseTimeout, ref foundingTimeout, ref changesCh[_], ref cluster[_], ref incarnation[_],
  ref isLearner[_], ref versions, ref members[_], ref joining[_], ref origins[_], ref heard[_], ref snapshot[_],
  ref transfers[_], ref preVotes[_], ref learnerVotes[_], ref isFull[_], ref isHandingOver[_], ref nomination[_],
  ref askTimeout)
  mapping @2[_] via ReliableLink  mapping @3[_] via NetBufferLength  mapping @4[_] via NetworkToggle
  mapping fd[_] via UnreliableFD  mapping plog[_] via PersistentLog  mapping isFull[_] via Sometimes
  mapping elections via LeaderTimeout  mapping leaseTimeout via Timer  mapping foundingTimeout via Timer
  mapping askTimeout via Timer  mapping versions via Announcements
  mapping appendEntriesCh[_] via Channel  mapping becomeLeaderCh[_] via Channel  mapping changesCh[_] via Channel;

fair process (serverRequestVote \in ServerRequestVoteSet) == instance AServerRequestVote(
  serverRequestVote - 1 * NumServers, ref network[_], ref network[_], ref network[_], ref fd[_], ref state[_],
  ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_],
  ref votesResponded[_], ref votesGranted[_], ref knownLeader[_], ref sm[_], ref smDomain[_], ref elections,
  ref appendEntriesCh[_], ref becomeLeaderCh[_], ref quorumTimeout, ref cluster[_], ref incarnation[_],
  ref isLearner[_], ref versions, ref members[_], ref heard[_], ref reachable[_], ref preVotes[_], ref learnerVotes[_],
  ref origins[_], ref foundingTimeout, ref isHandingOver[_], ref nomination[_], ref timeOfDay)
  mapping @2[_] via ReliableLink  mapping @3[_] via NetBufferLength  mapping @4[_] via NetworkToggle
  mapping fd[_] via UnreliableFD  mapping appendEntriesCh[_] via Channel  mapping becomeLeaderCh[_] via Channel
  mapping elections via LeaderTimeout  mapping quorumTimeout via Timer  mapping foundingTimeout via Timer
  mapping timeOfDay via Stopwatch;

fair process (serverAppendEntries \in ServerAppendEntriesSet) == instance AServerAppendEntries(
  serverAppendEntries - 2 * NumServers, ref network[_], ref network[_], ref network[_], ref fd[_], ref state[_],
  ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_],
  ref votesResponded[_], ref votesGranted[_], ref knownLeader[_], ref sm[_], ref smDomain[_], ref elections,
  ref appendEntriesCh[_], ref becomeLeaderCh[_], ref bulkTimeout, ref cluster[_], ref members[_], ref snapshot[_],
  ref transfers[_], ref spare[_], ref isAnswering[_])
  mapping @2[_] via ReliableLink  mapping @3[_] via NetBufferLength  mapping @4[_] via NetworkToggle
  mapping fd[_] via UnreliableFD  mapping plog[_] via PersistentLog
  mapping appendEntriesCh[_] via CustomInChan  mapping bulkTimeout via Timer;

fair process (serverAdvanceCommitIndex \in ServerAdvanceCommitIndexSet) == instance AServerAdvanceCommitIndex(
  serverAdvanceCommitIndex - 3 * NumServers, ref network[_], ref network[_], ref network[_], ref fd[_], ref state[_],
  ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_],
  ref votesResponded[_], ref votesGranted[_], ref knownLeader[_], ref sm[_], ref smDomain[_], ref elections,
  ref appendEntriesCh[_], ref becomeLeaderCh[_], ref members[_], ref joining[_], ref spare[_], ref isAnswering[_])
  mapping @2[_] via ReliableLink  mapping @4[_] via NetworkToggle;

fair process (serverBecomeLeader \in ServerBecomeLeaderSet) == instance AServerBecomeLeader(
  serverBecomeLeader - 4 * NumServers, ref network[_], ref network[_], ref network[_], ref fd[_], ref state[_],
  ref currentTerm[_], ref log[_], ref plog[_], ref commitIndex[_], ref nextIndex[_], ref matchIndex[_], ref votedFor[_],
  ref votesResponded[_], ref votesGranted[_], ref knownLeader[_], ref sm[_], ref smDomain[_], ref elections,
  ref appendEntriesCh[_], ref becomeLeaderCh[_], ref quorumTimeout, ref isLearner[_], ref members[_], ref joining[_],
  ref heard[_], ref reachable[_], ref learnerVotes[_], ref versions, ref timeOfDay, ref remembered[_])
  mapping @4[_] via NetworkToggle  mapping quorumTimeout via Timer
  mapping plog[_] via PersistentLog  mapping timeOfDay via Stopwatch
  mapping appendEntriesCh[_] via Channel  mapping becomeLeaderCh[_] via Channel;

fair process (serverReconfigure \in ServerReconfigureSet) == instance AServerReconfigure(
  -serverReconfigure, ref network[_], ref state[_], ref currentTerm[_], ref log[_], ref commitIndex[_],
  ref nextIndex[_], ref matchIndex[_], ref appendEntriesCh[_], ref members[_], ref joining[_], ref changesCh[_],
  ref heard[_], ref reachable[_], ref sm[_], ref incarnation[_], ref versions, ref isHandingOver[_], ref hadCluster[_],
  ref timeOfDay, ref remembered[_])
  mapping network[_] via NetworkToggle  mapping appendEntriesCh[_] via Channel  mapping changesCh[_] via Channel
  mapping versions via Announcements  mapping timeOfDay via Stopwatch;

fair process (serverJoin \in ServerJoinSet) == instance AServerJoin(
  -serverJoin - 2 * NumServers, ref network[_], ref network[_], ref fd[_], ref elections, ref joinTimeout,
  ref foundingTimeout, ref log[_], ref commitIndex[_], ref votedFor[_], ref cluster[_], ref incarnation[_],
  ref isLearner[_], ref versions, ref members[_], ref origins[_], ref isVouchedFor[_], ref plog[_], ref snapshot[_],
  ref sm[_], ref smDomain[_], ref remembered[_])
  mapping @2[_] via ReliableLink  mapping @3[_] via NetworkToggle
  mapping fd[_] via UnreliableFD  mapping plog[_] via PersistentLog
  mapping elections via LeaderTimeout  mapping joinTimeout via Timer  mapping foundingTimeout via Timer;

fair process (serverTakeSnapshot \in ServerTakeSnapshotSet) == instance AServerTakeSnapshot(
  -serverTakeSnapshot - NumServers, ref network[_], ref state[_], ref currentTerm[_], ref log[_], ref plog[_],
  ref commitIndex[_], ref matchIndex[_], ref sm[_], ref appendEntriesCh[_], ref members[_], ref snapshot[_],
  ref compaction[_], ref isHandingOver[_])
  mapping network[_] via NetworkToggle  mapping plog[_] via PersistentLog
  mapping appendEntriesCh[_] via Channel  mapping compaction[_] via Compaction;

fair process (serverExpireLeases \in ServerExpireLeasesSet) == instance AServerExpireLeases(
  -serverExpireLeases - 3 * NumServers, ref network[_], ref state[_], ref currentTerm[_], ref log[_], ref sm[_],
  ref appendEntriesCh[_], ref isHandingOver[_], ref clock, ref quota)
  mapping network[_] via NetworkToggle  mapping appendEntriesCh[_] via Channel  mapping clock via Stopwatch;

process (crasher \in ServerCrasherSet) == instance AServerCrasher(crasher - 5 * NumServers, ref network[_], ref fd[_])
  mapping network[_] via NetworkToggle  mapping fd[_] via PerfectFD;

fair process (operator \in OperatorSet) {
  signal: await state[1] = Leader;  isHandingOver[1] := TRUE;
}

fair process (client \in ClientSet) == instance AClient(ref network[_], ref network[_], ref fd[_],
  ref requests, ref responses, ref clientTimeouts, ref knownServers, ref isAbandoned)
  mapping @1[_] via ReliableLink  mapping @2[_] via NetBufferLength  mapping fd[_] via UnreliableFD
  mapping requests via Requests  mapping responses via Responses
  mapping clientTimeouts via ClientTimeout  mapping isAbandoned via Sometimes;

fair process (guest \in GuestSet) == instance AClient(ref network[_], ref network[_], ref fd[_],
  ref requests, ref responses, ref clientTimeouts, ref knownServers, ref isAbandoned)
  mapping @1[_] via ReliableLink  mapping @2[_] via NetBufferLength  mapping fd[_] via UnreliableFD
  mapping requests via GuestRequests  mapping responses via Responses
  mapping clientTimeouts via ClientTimeout  mapping isAbandoned via Sometimes;
}
*)
\* BEGIN PLUSCAL TRANSLATION
\* END PLUSCAL TRANSLATION

\* BEGIN TRANSLATION
\* END TRANSLATION

\* ============================================= 11. Safety: Figure 3 =============================================

\* At most one leader is elected in a term.
ElectionSafety ==
  \A i, j \in ServerSet : (i # j /\ state[i] = Leader /\ state[j] = Leader) => currentTerm[i] # currentTerm[j]

\* A leader never overwrites or deletes entries in its log.
LeaderAppendOnly ==
  [][\A i \in ServerSet : (state[i] = Leader /\ state'[i] = Leader /\ currentTerm'[i] = currentTerm[i])
       => /\ LastIndex(log'[i]) >= LastIndex(log[i])
          /\ SameUpTo(log'[i], log[i], LastIndex(log[i]))]_<<state, currentTerm, log>>

\* If two logs have an entry with the same index and term, they are identical up to that entry.
LogMatching ==
  \A i, j \in ServerSet : \A k \in CommonIndices(log[i], log[j], Lesser(LastIndex(log[i]), LastIndex(log[j]))) :
    EntryAt(log[i], k).term = EntryAt(log[j], k).term => SameUpTo(log[i], log[j], k)

\* A committed entry is in the log of every leader of the same or a later term.
LeaderCompleteness ==
  \A i, j \in ServerSet : (state[j] = Leader /\ currentTerm[j] >= currentTerm[i])
    => commitIndex[i] <= LastIndex(log[j]) /\ SameUpTo(log[i], log[j], commitIndex[i])

\* No two servers apply different entries at the same index.
StateMachineSafety == \A i, j \in ServerSet : SameUpTo(log[i], log[j], Lesser(commitIndex[i], commitIndex[j]))

\* The other properties, and the constraints that bound models.
INSTANCE ModelProperties
INSTANCE ModelConstraints
==================================================================================================================
