---- MODULE handover ----
\* One shard of instances in PostgreSQL passes from one process to the next.
\* A member is one session of a process, so a process that reconnects is a new member.
EXTENDS Integers, Sequences
CONSTANTS Members,     \* numbers whose hundreds are the version of the member's program
          Changed,     \* these members have another spec than the others of their version
          Strict,      \* these members cannot run a row of another program, as if they had no `migrate`
          Late,        \* these members join later
          Reliable,    \* these members never fail or leave
          Callers,     \* the versions of the processes that forward calls
          Calls,       \* the number of calls, one after another
          Rebalances,  \* TRUE if a member may give up the shard for its quota, and stay
          Lease,       \* the ticks for which a member trusts an answer, from its request
          Takeover,    \* the ticks that a member waits after another has vanished
          MostCommits, \* a bound on the commits that no caller has asked for
          MostDelays   \* a bound on the leases that run out in a healthy member

Nobody == 0
Nothing == [kind |-> "nothing"]
VersionOf(member) == member \div 100
ProgramOf(member) == [version |-> VersionOf(member), isChanged |-> member \in Changed]
CanRun(member, state) ==
  IF member \in Strict THEN state.program = ProgramOf(member) ELSE state.program.version <= VersionOf(member)
Less(n) == IF n = 0 THEN 0 ELSE n - 1

(* --algorithm handover {
  variables
    \* The server.
    sessions = Members \ Late, lock = Nobody, marker = Nobody,
    row = [commits |-> 0, program |-> [version |-> 1, isChanged |-> FALSE], served |-> <<>>],
    \* Shared locks. The other members stand by. A troubled member has met a row that it cannot run.
    active = Members \ Late, troubled = {},
    \* The connections. An answer can outlive its session, and a request its sender.
    request = [m \in Members |-> Nothing], isAnswered = [m \in Members |-> FALSE],
    \* Notifications.
    asked = [m \in Members |-> Nothing], reply = "none", goodbyes = {},
    \* The ticks that are left of each member's lease, and of its wait.
    lease = [m \in Members |-> 0], wait = [m \in Members |-> 0],
    \* These members are dead, cut off or paused for ever.
    silent = {},
    \* Only the properties read these: the last member to have read the row, and what became of the call.
    owner = Nobody, hasActedLate = FALSE, outcome = "none";

  define {
    IsTroubled(m, among) == \E other \in among \cap troubled : ProgramOf(other) = ProgramOf(m)
    \* A program without trouble comes first, then the higher version, and then the program that has the shard.
    Rank(m, among) == (IF IsTroubled(m, among) THEN 0 ELSE 1000) + 4 * VersionOf(m)
      + (IF ProgramOf(m) = ProgramOf(lock) THEN 2 ELSE 0) + (IF m \in Changed THEN 1 ELSE 0)
    Best(among) == {m \in among : \A other \in among : Rank(other, among) <= Rank(m, among)}
    Owners == Best(active)
    IsOutranked(m) == m \notin Owners
    \* A member that stands by tries the row if it could become an owner.
    MayTry(m) == IF active = {} THEN m \in Best(sessions) ELSE
      \A o \in Owners : IsTroubled(o, active) \/ VersionOf(o) < VersionOf(m) \/ ProgramOf(o) = ProgramOf(m)
    NeedsNoTrial(m) ==
      IF m \in troubled THEN active = {} ELSE \A o \in sessions : ProgramOf(o) = ProgramOf(m)
    \* A row that the owners have set aside is no reason to wait. Without a higher version, it is the only reason to take over.
    Passes(m) ==
      LET isSetAside == \E o \in Owners : IsTroubled(o, active) /\ ~CanRun(o, row)
      IN IF \A o \in Owners : VersionOf(o) < VersionOf(m) \/ ProgramOf(o) = ProgramOf(m)
         THEN CanRun(m, row) \/ isSetAside ELSE CanRun(m, row) /\ isSetAside
  }

  macro send(statement) { request[self] := statement; lease[self] := Lease; }
  macro connected() { await self \in sessions \ silent; }
  macro refuse(why) { await asked[self] # Nothing; asked[self] := Nothing; reply := why; }
  macro terminate(member) {
    sessions := sessions \ {member}; active := active \ {member}; troubled := troubled \ {member};
    if (lock = member) { lock := Nobody; };
  }

  fair process (Member \in Members)
    variables state = Nothing, isServing = FALSE, stays = FALSE;
  {
    join: if (self \in Late) { sessions := sessions \cup {self}; };
    watch:
      connected();
      \* An outranked member that is still active may be about to take the shard.
      either { await lock = Nobody /\ ~IsOutranked(self) /\ active = Owners; }
      or { refuse("refused"); goto watch; }
      or { await self \in active /\ IsOutranked(self); active := active \ {self}; goto watch; }
      or {
        await self \notin active /\ MayTry(self);
        if (NeedsNoTrial(self)) { active := active \cup {self}; }
        else if (Passes(self)) { active := active \cup {self}; troubled := troubled \ {self}; }
        else { await self \notin troubled; troubled := troubled \cup {self}; };
        goto watch;
      }
      \* Fairness must not drive away a member that waits for the shard.
      or { await self \notin Reliable /\ (IsOutranked(self) \/ Rebalances); goto goodbye; };
    take:
      connected();
      if (lock = Nobody) { lock := self; wait[self] := Takeover; } else { goto watch; };
    mark:
      connected();
      if (marker = Nobody) { wait[self] := 0; };
      marker := self;
    load:
      connected();
      await wait[self] = 0;
      state := row; owner := self;
    run:
      await self \notin silent;
      either {
        either {
          await CanRun(self, state);
          await asked[self] # Nothing /\ asked[self].version = VersionOf(self);
          state := [commits |-> state.commits + 1, program |-> ProgramOf(self), served |-> Append(state.served, asked[self])];
          isServing := TRUE; asked[self] := Nothing;
        } or {
          await state.commits < MostCommits;
          \* A section migrates the row. A change of its status, its error or its notes does not.
          with (p \in {state.program} \cup (IF CanRun(self, state) THEN {ProgramOf(self)} ELSE {})) {
            state := [state EXCEPT !.commits = @ + 1, !.program = p];
          };
        };
        \* A lane is a further connection, for the host's statements. Its answer says nothing of the lock.
        either { send([kind |-> "commit", row |-> state]); } or { request[self] := [kind |-> "lane", row |-> state]; };
      } or {
        connected();
        await asked[self] # Nothing /\ (asked[self].version # VersionOf(self) \/ ~CanRun(self, state));
        refuse("other version"); goto run;
      } or {
        connected();
        await ~CanRun(self, state) /\ self \notin troubled;
        troubled := troubled \cup {self}; goto run;
      } or {
        await IsOutranked(self) \/ Rebalances;
        if (IsOutranked(self)) { active := active \ {self}; };
        stays := TRUE; goto unmark;
      } or { await self \notin Reliable; goto unmark; };
    hear:
      await isAnswered[self] /\ self \notin silent;
      isAnswered[self] := FALSE;
      if (lease[self] = 0) { send([kind |-> "ping"]); goto hear; }
      else {
        \* The commit is acknowledged here, and its task starts.
        hasActedLate := hasActedLate \/ owner # self;
        lease[self] := 0;
      };
    answer:
      connected();
      if (isServing) { reply := "answered"; isServing := FALSE; };
      goto run;
    unmark: connected(); marker := Nobody; state := Nothing;
    unlock: connected(); lock := Nobody; if (stays) { stays := FALSE; goto watch; };
    goodbye: connected(); goodbyes := goodbyes \cup {self};
    close: terminate(self);
  }

  \* The server runs a statement only on a session that it has not ended. A lane may outlive that session, so it tests the mark.
  fair process (Server = -1) {
    execute: while (TRUE) {
      with (m \in {one \in Members : request[one] # Nothing}) {
        await IF request[m].kind = "lane" THEN marker = m ELSE m \in sessions;
        if (request[m].kind # "ping") { row := request[m].row; };
        request[m] := Nothing;
        isAnswered[m] := TRUE;
      };
    }
  }

  fair process (Timeout = -2) {
    expire: while (TRUE) { with (m \in sessions \cap silent) { terminate(m); }; }
  }

  \* A session also ends while its member knows nothing of it, as in a restart of the server.
  process (Faults = -3) {
    strike: while (TRUE) {
      with (m \in sessions \ Reliable) { either { silent := silent \cup {m}; } or { terminate(m); }; };
    }
  }

  fair process (Time = -4)
    variables delays = 0;
  {
    tick: while (TRUE) {
      await \E m \in Members : lease[m] + wait[m] > 0;
      if (\E m \in sessions \ silent : lease[m] = 1) { await delays < MostDelays; delays := delays + 1; };
      lease := [m \in Members |-> Less(lease[m])];
      wait := [m \in Members |-> Less(wait[m])];
    }
  }

  \* Other processes forward calls. One that finds only an older owner gives up in the end.
  fair process (Caller = -5)
    variables holder = Nobody, current = [number |-> 0, version |-> 0];
  {
    issue:
      await current.number < Calls;
      with (v \in Callers) { current := [number |-> current.number + 1, version |-> v]; };
      outcome := "open";
    look: await lock # Nobody; holder := lock;
    ask:
      if (VersionOf(holder) < current.version) { outcome := "other version"; holder := Nobody; goto issue; }
      else if (holder \in sessions) { asked[holder] := current; }
      else { holder := Nobody; goto look; };
    listen:
      if (reply \in {"answered", "other version"}) { outcome := reply; }
      else if (reply # "refused" /\ holder \notin goodbyes) { await holder \notin sessions \ silent; outcome := "in doubt"; };
      reply := "none"; holder := Nobody;
      if (outcome = "open") { goto look; } else { goto issue; };
  }
} *)

IsServed(one) == \E i \in DOMAIN row.served : row.served[i] = one

NoLostUpdate == [][row' # row => row'.commits = row.commits + 1]_row
OnlyTheOwnerCommits == [][row' # row => request[owner] # Nothing /\ request'[owner] = Nothing]_row
NoTaskOnceReplaced == ~hasActedLate
ServedAtMostOnce == \A i, j \in DOMAIN row.served : row.served[i] = row.served[j] => i = j
AnswersAreStored == outcome = "answered" => IsServed(current)
RefusalsHaveNoEffect == outcome = "other version" => ~IsServed(current)
ReadUnderItsVersion == [][Len(row'.served) > Len(row.served) => row'.served[Len(row'.served)].version = row'.program.version]_row
OtherRowsKeepTheirState == [][~CanRun(owner, row) => row'.program = row.program /\ row'.served = row.served]_row

\* A member that leaves has stopped its instances before its session ends.
IsAble(m) == m \in sessions \ silent /\ pc[m] \notin {"goodbye", "close"} /\ CanRun(m, row)
NeverTakenFromOneThatCan == [][lock' # Nobody /\ ~CanRun(lock', row) => ~IsAble(owner)]_lock

\* A caller is left in doubt only by a fault, and never by a member that leaves in good order.
LeavingLeavesNoDoubt == [][outcome' = "in doubt" /\ outcome = "open" => pc[holder] # "Done"]_outcome

TakenOver == <>[](owner \in sessions \ silent /\ lock = owner)
NewestThatCanOwns == <>[](\A m \in Members : IsAble(m) => IsAble(lock) /\ VersionOf(lock) >= VersionOf(m))
CallEnds == outcome = "open" ~> outcome # "open"
====
