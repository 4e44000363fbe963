---- MODULE raftstore ----
\* The state machine of raftkvs, without the protocol, beside a reference that keeps a whole copy of each revision.
\* Its modules are in ../raftkvs.
EXTENDS RaftStateMachine, RaftWatches
CONSTANTS MostEntries,  \* the length of the log
          LongestBatch, \* 1 or 2
          LastRenewal   \* the time after which the client of TimedSpec is silent

VARIABLES sm,       \* the state machine
          ref,      \* the reference; stores[r] maps each key to its pair at revision r
          entries,  \* the number of entries so far
          expected, \* the reference's results for the last batch
          time,     \* only TimedSpec changes this
          memory    \* only LeaderSpec changes this
vars == <<sm, ref, entries, expected, time, memory>>

\* The host's operators. CHOOSE takes the least element.
StoreRank(set, key) == Cardinality({e \in set \ {key} : (CHOOSE least \in {e, key} : TRUE) = e})
StoreKeyAt(set, n)  == CHOOSE e \in set : StoreRank(set, e) = n - 1
Unused1(a) == 0
Unused2(a, b) == 0
Unused3(a, b, c) == 0

AllKeys == <<"k1", "k2">>
Keys    == {"k1", "k2"}
Id      == "lease1"
Client  == 7

(* Operations. *)

Everything == [key |-> "k1", end |-> <<"">>]
Ranges     == {Everything, [key |-> "k1", end |-> <<"k2">>], [key |-> "k2", end |-> <<>>]}
KeysOf(range) == IF range.key = "k2" THEN {"k2"} ELSE IF range.end = <<"k2">> THEN {"k1"} ELSE Keys

PutOp(key, value, lease) ==
  [op |-> "put", key |-> key, value |-> value, lease |-> lease, keepsValue |-> FALSE, keepsLease |-> FALSE,
   withPairs |-> FALSE]
DeleteOp(range) == [op |-> "delete", withPairs |-> FALSE] @@ range
RangeOp(range, revision) ==
  [op |-> "range", revision |-> revision, order |-> "key", isDescending |-> FALSE, filters |-> <<>>, limit |-> 0,
   shows |-> "pairs"] @@ range
IfAbsent(key, success, failure) ==
  [op |-> "txn", success |-> success, failure |-> failure,
   compare |-> <<[key |-> key, end |-> <<>>, field |-> "version", relation |-> "=", operand |-> 0]>>]
GrantOp == [op |-> "grant", id |-> Id, ttl |-> 1, at |-> 0]
RenewOp == [op |-> "renew", id |-> Id, at |-> 0]

Ops == {PutOp("k1", "x", ""), PutOp("k1", "y", Id), PutOp("k2", "x", Id), GrantOp, [op |-> "revoke", id |-> Id],
        DeleteOp(Everything), DeleteOp([key |-> "k1", end |-> <<"k2">>]), [op |-> "compact", revision |-> 3],
        IfAbsent("k1", <<PutOp("k1", "x", ""), IfAbsent("k1", <<PutOp("k2", "y", "")>>, <<>>)>>,
                       <<DeleteOp([key |-> "k1", end |-> <<>>]), PutOp("k2", "x", Id)>>)}

(* The reference. It uses no operator of the state machine. *)

Absent == [key |-> "", value |-> "", created |-> 0, modified |-> 0, version |-> 0, lease |-> ""]
Present(r) == r.stores[Len(r.stores)]
Committed(r, store) == IF store = Present(r) THEN r ELSE [r EXCEPT !.stores = Append(@, store)]
WithoutLease(r) ==
  [Committed(r, [k \in Keys |-> IF Present(r)[k].lease = Id THEN Absent ELSE Present(r)[k]]) EXCEPT !.hasLease = FALSE]

\* The puts and deletes that an operation comes to.
RECURSIVE Writes(_, _)
Writes(ops, store) ==
  IF ops = <<>> THEN <<>>
  ELSE LET op == Head(ops)
       IN (IF op.op # "txn" THEN <<op>>
           ELSE Writes(IF store[op.compare[1].key] = Absent THEN op.success ELSE op.failure, store))
          \o Writes(Tail(ops), store)

RECURSIVE Written(_, _, _)
Written(store, writes, revision) ==
  IF writes = <<>> THEN store
  ELSE LET w == Head(writes)
           New(old) == [key |-> w.key, value |-> w.value, lease |-> w.lease, modified |-> revision,
                        version |-> old.version + 1, created |-> IF old = Absent THEN revision ELSE old.created]
           gone == IF w.end = <<>> THEN {w.key} ELSE KeysOf(w)
       IN Written(IF w.op = "put" THEN [store EXCEPT ![w.key] = New(@)]
                  ELSE [k \in Keys |-> IF k \in gone THEN Absent ELSE store[k]], Tail(writes), revision)

Fails(op, r) ==
  CASE op.op = "grant" -> r.hasLease
    [] op.op \in {"renew", "revoke"} -> ~r.hasLease
    [] op.op = "compact" -> op.revision <= r.compacted \/ op.revision > Len(r.stores)
    [] OTHER -> LET writes == Writes(<<op>>, Present(r))
                IN ~r.hasLease /\ \E n \in DOMAIN writes : writes[n].op = "put" /\ writes[n].lease = Id

After(op, r) ==
  IF Fails(op, r) THEN r
  ELSE CASE op.op \in {"grant", "renew"} -> [r EXCEPT !.hasLease = TRUE, !.renewals = @ + 1]
         [] op.op = "revoke"  -> WithoutLease(r)
         [] op.op = "compact" -> [r EXCEPT !.compacted = op.revision]
         [] OTHER -> Committed(r, Written(Present(r), Writes(<<op>>, Present(r)), Len(r.stores) + 1))

RECURSIVE AfterFirst(_, _, _)
AfterFirst(n, ops, r) == IF n = 0 THEN r ELSE After(ops[n], AfterFirst(n - 1, ops, r))

\* The reference's changes of a range in some revisions, as <<revision, key>>.
Changed(range, first, last) ==
  {c \in (Greater(first, 2)..last) \X KeysOf(range) : ref.stores[c[1]][c[2]] # ref.stores[c[1] - 1][c[2]]}

(* The log. *)

Apply(client, cmd) == ApplyLogEntry([client |-> client, cmd |-> cmd], sm, {})[1]
BatchOf(ops, idx) == [Command(Batch) EXCEPT !.session = 1, !.idx = idx] @@ [ops |-> ops]

\* The state machine may end a batch early.
LogBatch(ops) ==
  /\ sm' = Apply(Client, BatchOf(ops, entries + 1))
  /\ LET done == Len(ResultsFor(Client, sm'))
     IN /\ ref' = AfterFirst(done, ops, ref)
        /\ expected' = [n \in 1..Greater(1, done) |->
                          <<Fails(ops[n], AfterFirst(n - 1, ops, ref)), Len(AfterFirst(n, ops, ref).stores)>>]

LogPut ==
  /\ sm' = Apply(Client + 1, [Command(Put) EXCEPT !.session = 1, !.idx = entries + 1, !.key = "k2", !.value = "y"])
  /\ ref' = After(PutOp("k2", "y", ""), ref)
  /\ UNCHANGED expected

LogExpiry(stamps) ==
  /\ sm' = Apply(Nil, Command(Expire) @@ [stamps |-> stamps])
  /\ ref' = IF \E n \in DOMAIN stamps : stamps[n] = ref.renewals THEN WithoutLease(ref) ELSE ref
  /\ UNCHANGED expected

\* A leader with a smaller quota takes one change less.
LogResize ==
  /\ ref' = [ref EXCEPT !.room = MaxHistory - ChangeWeight]
  /\ sm' = Apply(Nil, Command(Resize) @@ [room |-> ref'.room])
  /\ UNCHANGED expected

Init ==
  /\ sm = WithRevisions(EmptyStateMachine)
  /\ ref = [stores |-> <<[k \in Keys |-> Absent]>>, hasLease |-> FALSE, renewals |-> 0, compacted |-> -1,
            room |-> MaxHistory]
  /\ entries = 0 /\ expected = <<>>
  /\ time = [now |-> 0, renewed |-> 0, skew |-> 0, timed |-> 0, deadlines |-> {}, logged |-> {}, takeovers |-> <<>>]
  /\ memory = [past |-> [NoPast EXCEPT !.revision = 1], sweeps |-> <<>>, spans |-> <<>>]

Next ==
  /\ entries < MostEntries /\ entries' = entries + 1 /\ UNCHANGED <<time, memory>>
  /\ \/ \E n \in 1..LongestBatch : \E ops \in [1..n -> Ops] : LogBatch(ops)
     \/ LogPut
     \/ ref.room = MaxHistory /\ LogResize
     \/ \E stamp \in 1..ref.renewals : LogExpiry(<<stamp>>)

Spec == Init /\ [][Next]_vars

(* What a leader keeps beside the state machine. `Observed` restates Observe, and `Serve` restates ServeBacklog. *)

WatchOf(range, start) == [start |-> start, value |-> ""] @@ range
Known == WithPast(sm, memory.past)

Observed(cmd) ==
  LET isSweep == IsSwept(sm, sm')
      news    == IF isSweep THEN NewsOf(cmd, sm, sm') ELSE NewsSince(sm.revision, sm')
  IN memory' = [past |-> Aged(memory.past, sm'), spans |-> WithSpan(memory.spans, news, sm.revision, sm'.revision),
                sweeps |-> Recent(IF isSweep THEN WithSweep(memory.sweeps, news, sm, sm') ELSE memory.sweeps, sm')]

PageAt(revision) == <<[RangeOp(Everything, revision) EXCEPT !.limit = 1]>>

Serve(ops) ==
  memory' = [memory EXCEPT !.past = IF Unindexed(ops, Known) # {} THEN Indexed(Known, ops[1].revision)
                                    ELSE AfterPages(Known, ops, ExecutedAll(ops, Known)[2], 1)]

\* The last put makes a sweep that leaves k2 alone.
LeaderOps == {PutOp("k1", "x", ""), PutOp("k2", "x", ""), DeleteOp(Everything),
              DeleteOp([key |-> "k1", end |-> <<"k2">>]), PutOp("k1", "a value that outweighs the history", "")}

LeaderNext ==
  \/ /\ entries < MostEntries /\ entries' = entries + 1 /\ UNCHANGED time
     /\ \E op \in LeaderOps : LogBatch(<<op>>) /\ Observed(BatchOf(<<op>>, 0))
  \/ (\E revision \in 1..sm.revision : Serve(PageAt(revision))) /\ UNCHANGED <<sm, ref, entries, expected, time>>

LeaderSpec == Init /\ [][LeaderNext]_vars

(* Time. `Measure` and `Notice` are two branches of AServerExpireLeases. `logged` has the expiries that are not
   applied yet. They may outlive their leader, and the next leader's clock is `skew` ahead. That server may
   then be elected again and again. *)

Clock == time.now + time.skew
Only(next) == time' = next /\ UNCHANGED <<sm, ref, entries, expected, memory>>

Request ==
  /\ entries < MostEntries /\ entries' = entries + 1 /\ time.now <= LastRenewal /\ UNCHANGED memory
  /\ \E op \in {GrantOp, RenewOp, PutOp("k1", "y", Id)} : LogBatch(<<op>>)
  /\ time' = IF ref'.renewals > ref.renewals THEN [time EXCEPT !.renewed = time.now] ELSE time

Measure ==
  /\ sm.leases.stamp > time.timed
  /\ Only([time EXCEPT !.deadlines = WithDeadlines(@, time.takeovers, sm.leases, time.timed, Clock),
                       !.timed = NextTimed(sm.leases, @)])

Notice ==
  LET overdue == Bearable(Overdue(time.deadlines, Clock), sm, 0, MaxAnswer)
  IN /\ overdue # <<>>
     /\ Only([time EXCEPT !.deadlines = @ \ {overdue[n] : n \in DOMAIN overdue},
                          !.logged = (@ \cup {CurrentStamps(overdue, sm.leases)}) \ {<<>>}])

Expiry == \E stamps \in time.logged :
  LogExpiry(stamps) /\ time' = [time EXCEPT !.logged = @ \ {stamps}] /\ UNCHANGED <<entries, memory>>

NewLeader ==
  /\ time.skew = 0
  /\ \E kept \in SUBSET time.logged : Only([time EXCEPT !.skew = 5, !.timed = 0, !.deadlines = {}, !.logged = kept])

\* A term lasts until its leader has nothing left to do, which may be less than a tick.
Reelected ==
  /\ time.skew > 0 /\ time.timed = sm.leases.stamp /\ Overdue(time.deadlines, Clock) = <<>> /\ time.logged = {}
  /\ Only([time EXCEPT !.timed = 0, !.deadlines = {}, !.takeovers = WithTakeover(@, sm.leases, Clock)])

\* Time stops once nothing waits for it, which keeps the model finite.
Tick ==
  /\ time.now < LastRenewal \/ \E d \in time.deadlines : d[1] >= Clock
  /\ Only([time EXCEPT !.now = @ + 1])

TimedNext == Request \/ Measure \/ Notice \/ Expiry \/ NewLeader \/ Reelected \/ Tick
TimedSpec == Init /\ [][TimedNext]_vars /\ WF_vars(Measure \/ Notice \/ Expiry) /\ SF_vars(Tick)

(* Properties. *)

PairsOf(store, range) ==
  SelectSeq([n \in DOMAIN AllKeys |-> store[AllKeys[n]]], LAMBDA pair : pair.key \in KeysOf(range))
Read(range, revision) == Executed(RangeOp(range, revision), Known)[2]

StoreOK == sm.revision = Len(ref.stores) /\ \A range \in Ranges : Read(range, 0).pairs = PairsOf(Present(ref), range)

\* A change weighs at most this much here.
Heaviest == ChangeWeight + 4
HeaviestOfLeader == ChangeWeight + 70
IsBeyondHistory(start) == Cardinality(Changed(Everything, start, Len(ref.stores))) * Heaviest > ref.room

PastOK == \A range \in Ranges, revision \in 1..(Len(ref.stores) + 1) :
  LET result == Read(range, revision)
  IN IF revision > Len(ref.stores) THEN result.kind = "error" /\ result.error = "future"
     ELSE IF result.kind = "error"
     THEN result.error = "compacted" /\ (revision < ref.compacted \/ IsBeyondHistory(revision + 1))
     ELSE revision >= ref.compacted /\ result.pairs = PairsOf(ref.stores[revision], range)

HistoryBounded == Cardinality(DOMAIN sm.history.changes) * ChangeWeight <= ref.room

ResultsOK ==
  LET results == ResultsFor(Client, sm)
  IN [n \in DOMAIN results |-> <<results[n].kind = "error", results[n].revision>>] = expected

RepeatsOK == Client \in DOMAIN sm.sessions =>
  Apply(Client, BatchOf(<<PutOp("k1", "x", "")>>, sm.sessions[Client].idx)) = sm

LeaseOK ==
  LET result == Executed([op |-> "lease", id |-> Id, withKeys |-> TRUE], sm)[2]
  IN IF ref.hasLease THEN result.kind = "lease" /\ result.keys = SelectSeq(AllKeys, LAMBDA k : Present(ref)[k].lease = Id)
     ELSE result.kind = "error"

\* This holds for every start and in every state, so a watcher may continue on any server.
WatchesOK == \A range \in Ranges, start \in 1..(Len(ref.stores) + 1) :
  LET result  == ResultAcross(memory.sweeps, CaughtUp(WatchOf(range, start), memory.spans, sm), sm)
      changes == result.changes
      wanted  == Changed(range, start, result.revision)
  IN IF result.kind = "history" THEN IsBeyondHistory(start)
     ELSE /\ result.revision \in Lesser(start, Len(ref.stores))..Len(ref.stores)
          /\ Len(changes) = Cardinality(wanted)
          /\ {<<changes[n].revision, changes[n].pair.key>> : n \in DOMAIN changes} = wanted
          /\ \A n \in DOMAIN changes :
               LET c == changes[n]
               IN /\ n > 1 => changes[n - 1].revision <= c.revision
                  /\ c.before = ref.stores[c.revision - 1][c.pair.key]
                  /\ ref.stores[c.revision][c.pair.key] = IF c.pair.version = 0 THEN Absent ELSE c.pair

HeldWatchesWake == \A range \in Ranges, watched \in 1..Len(ref.stores) :
  Changed(range, watched + 1, Len(ref.stores)) # {} =>
    Touched(Client :> [mcmd |-> WatchOf(range, watched + 1)], NewsSince(watched, sm), sm) = {Client}

\* A request is held only while the history has its position, with room to spare.
HeldWatchesKeepUp == \A start \in 2..Len(ref.stores) :
  2 * Cardinality(Changed(Everything, start, Len(ref.stores))) * ChangeWeight > ref.room =>
    Lagging(Client :> [mcmd |-> WatchOf(Everything, start)], sm) = {Client}

\* No sweep takes a watcher's position away, unless it changes the watcher's range.
SweepsSpare ==
  [][IsSwept(sm, sm') => \A range \in Ranges, start \in sm.history.oldest..(sm.revision + 1) :
       ResultAcross(memory'.sweeps, WatchOf(range, start), sm').kind = "history"
         => \E key \in KeysOf(range) : Present(ref')[key] # Present(ref)[key]]_vars

\* A revision that is read in pages stays readable. Only a limit ends its pin.
PagesGoOn == \A revision \in DOMAIN memory.past.pins : Read(Everything, revision).kind = "pairs"

\* A clock rounds down, so more than the time to live must have passed on it.
NoEarlyExpiry == [][HasLease(sm, Id) /\ ~HasLease(sm', Id) => time.now > time.renewed + TicksPerSecond]_vars
\* A leader that has seen an earlier election does not start the lease's time again.
OneExtension  == [][\A stamp \in DOMAIN time.takeovers, d \in time'.deadlines :
                      d[2] = stamp => d[1] <= time.takeovers[stamp] + TicksPerSecond]_vars
LeasesExpire  == <>[]~HasLease(sm, Id)
====
