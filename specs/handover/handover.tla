---- MODULE handover ----
\* One shard of instances in PostgreSQL passes from one process to the next.
\* A member is one session of a process, so a process that reconnects is a new member.
EXTENDS Integers
CONSTANTS Members,     \* positive numbers
          Reliable,    \* these members never fail or leave
          Lease,       \* the ticks for which a member trusts an answer, from its request
          Takeover,    \* the ticks that a member waits after another has vanished
          MostCommits, \* a bound on the commits that no caller has asked for
          MostDelays   \* a bound on the leases that run out in a healthy member

Nobody == 0
Nothing == [kind |-> "nothing"]
Less(n) == IF n = 0 THEN 0 ELSE n - 1

(* --algorithm handover {
  variables
    \* The server.
    sessions = Members, lock = Nobody, isMarked = FALSE,
    row = [version |-> 0, served |-> 0],
    \* The connections. An answer can outlive its session, and a request its sender.
    request = [m \in Members |-> Nothing], isAnswered = [m \in Members |-> FALSE],
    \* Notifications.
    asked = {}, reply = "none", goodbyes = {},
    \* The ticks that are left of each member's lease, and of its wait.
    lease = [m \in Members |-> 0], wait = [m \in Members |-> 0],
    \* These members are dead, cut off or paused for ever.
    silent = {},
    \* Only the properties read these: the last member to have read the row, and what became of the call.
    owner = Nobody, hasActedLate = FALSE, outcome = "open";

  macro send(statement) { request[self] := statement; lease[self] := Lease; }
  macro connected() { await self \in sessions \ silent; }
  macro terminate(member) { sessions := sessions \ {member}; if (lock = member) { lock := Nobody; }; }

  fair process (Member \in Members)
    variables state = row, isServing = FALSE;
  {
    take:
      connected();
      either { await lock = Nobody; lock := self; wait[self] := Takeover; }
      or { await self \in asked; asked := asked \ {self}; reply := "refused"; goto take; };
    mark:
      connected();
      if (~isMarked) { isMarked := TRUE; wait[self] := 0; };
    load:
      connected();
      await wait[self] = 0;
      state := row; owner := self;
    run:
      await self \notin silent;
      either {
        await self \in asked \/ state.version < MostCommits;
        isServing := self \in asked;
        asked := asked \ {self};
        state := [version |-> state.version + 1, served |-> state.served + IF isServing THEN 1 ELSE 0];
        send([kind |-> "commit", row |-> state]);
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
    unmark: connected(); isMarked := FALSE;
    unlock: connected(); lock := Nobody;
    goodbye: connected(); goodbyes := goodbyes \cup {self};
    close: terminate(self);
  }

  \* The server runs a statement only on a session that it has not ended.
  fair process (Server = -1) {
    execute: while (TRUE) {
      with (m \in {one \in sessions : request[one] # Nothing}) {
        if (request[m].kind = "commit") { row := request[m].row; };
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
      with (m \in Members \ Reliable) { either { silent := silent \cup {m}; } or { terminate(m); }; };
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

  \* Another process forwards one call.
  fair process (Caller = -5)
    variables holder = Nobody;
  {
    look: await lock # Nobody; holder := lock;
    ask: if (holder \in sessions) { asked := asked \cup {holder}; } else { goto look; };
    listen:
      if (reply = "answered") { outcome := "answered"; }
      else if (reply = "refused" \/ holder \in goodbyes) { reply := "none"; goto look; }
      else { await holder \notin sessions; outcome := "in doubt"; };
  }
} *)

NoLostUpdate == [][row' # row => row'.version = row.version + 1]_row
OnlyTheOwnerCommits == [][row' # row => request[owner] # Nothing /\ request'[owner] = Nothing]_row
NoTaskOnceReplaced == ~hasActedLate
ServedAtMostOnce == row.served <= 1
AnswersAreStored == outcome = "answered" => row.served = 1

\* A caller is left in doubt only by a fault, and never by a member that leaves in good order.
LeavingLeavesNoDoubt == [][outcome' = "in doubt" /\ outcome = "open" => pc[holder] # "Done"]_outcome

TakenOver == <>[](owner \in sessions \ silent /\ lock = owner)
CallEnds == <>(outcome # "open")
====
