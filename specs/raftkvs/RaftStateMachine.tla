-------------------------------------------- MODULE RaftStateMachine ---------------------------------------------
(* The key-value store, and the sessions that make each request take effect once (section 8; thesis 6.3).

   A session holds its client's last request and result. The cluster opens sessions. Those of a configured client
   count upwards and never expire. Those of guests are negative, and expire when there are too many. A version 1
   client picks its own number. xsmDomain is the set of keys that have a value. *)
EXTENDS RaftReceipts, RaftBatches, RaftRenumbering

\* `opened` counts the sessions that the cluster has opened.
EmptyStateMachine == [data |-> <<>>, sessions |-> <<>>, opened |-> 0]

\* The request is neither a duplicate nor from an expired session.
IsNewRequest(cmd, client, sessions) ==
  IF client \in DOMAIN sessions
  THEN LET last == sessions[client]
       IN \/ cmd.session = last.session /\ cmd.idx > last.idx
          \/ cmd.session > last.session /\ cmd.session >= 0
  ELSE cmd.session >= 0

OpenSessionCommand(req) == [Command(OpenSession) EXCEPT !.value = IF req.session = Nil THEN "guest" ELSE NoValue]

\* Applies an OpenSession command. A retry has the same nonce, and changes nothing.
WithSession(cmd, client, xsm) ==
  LET isKnown == client \in DOMAIN xsm.sessions
      number  == IF cmd.value = "guest" THEN -(xsm.opened + 1)
                 ELSE IF isKnown THEN xsm.sessions[client].session + 1 ELSE 1
      session == [session |-> number, idx |-> 0, ok |-> TRUE, nonce |-> cmd.idx]
  IN IF isKnown /\ xsm.sessions[client].nonce = cmd.idx THEN xsm
     ELSE [xsm EXCEPT !.sessions = (client :> session) @@ @, !.opened = @ + 1]

\* The command that expires the guests' sessions that are the same in two states.
EndSessionsCommand(before, now) ==
  LET unused == {c \in DOMAIN before.sessions \cap DOMAIN now.sessions :
                   now.sessions[c].session < 0 /\ now.sessions[c] = before.sessions[c]}
  IN Command(EndSessions) @@ [unused |-> [c \in unused |-> now.sessions[c].idx]]

\* Applies an EndSessions command. A session that was used in the meantime stays.
WithoutSessions(unused, xsm) ==
  LET kept == {c \in DOMAIN xsm.sessions : c \in DOMAIN unused => xsm.sessions[c].idx # unused[c]}
  IN [xsm EXCEPT !.sessions = [c \in kept |-> xsm.sessions[c]]]

\* Records the request and its result in the client's session.
InSession(xentry, xsm, ok) ==
  LET client  == xentry.client
      cmd     == xentry.cmd
      nonce   == IF client \in DOMAIN xsm.sessions THEN xsm.sessions[client].nonce ELSE Nil
      session == [session |-> cmd.session, idx |-> cmd.idx, ok |-> ok, nonce |-> nonce]
  IN [xsm EXCEPT !.sessions = (client :> session) @@ @]

\* The same, with a receipt if one is due.
AfterRequest(xentry, xsm, ok) ==
  LET after == InSession(xentry, xsm, ok)
  IN IF IsKeyed(xentry.cmd) /\ ~IsRepeated(xentry.cmd, xsm) THEN WithReceipt(xentry.cmd, ok, after) ELSE after

\* A keyed batch has one operation. It is ok like the command of that name, and gets no receipt if it fails.
AfterBatch(xentry, xsm) ==
  LET cmd      == xentry.cmd
      executed == IF IsRepeated(cmd, xsm) THEN <<xsm, <<RepeatedResult(cmd, xsm)>>, PairWeight>>
                  ELSE ExecutedAll(cmd.ops, xsm)
      after    == WithResults(executed[1], xentry.client, executed[2], executed[3])
      result   == executed[2][1]
      ok       == IF result.kind = "txn" THEN result.ok
                  ELSE result.kind = "pairs" /\ cmd.ops[1].op = "delete" => result.count > 0
  IN IF IsKeyed(cmd) /\ result.kind # "error" THEN AfterRequest(xentry, after, ok) ELSE InSession(xentry, after, TRUE)

WithValue(xsm, key, value) ==
  IF HasRevisions(xsm) THEN Stored(xsm, key, value, NoLease, xsm.revision + 1)
  ELSE [xsm EXCEPT !.data = (key :> value) @@ @]

WithoutValue(xsm, key) ==
  IF HasRevisions(xsm) THEN Deleted(xsm, {key}, xsm.revision + 1) ELSE [xsm EXCEPT !.data = WithoutKey(@, key)]

IsAsExpected(cmd, data) == cmd.expected = (IF cmd.key \in DOMAIN data THEN <<data[cmd.key]>> ELSE <<>>)

\* The request would make the data larger.
NeedsRoom(cmd, client, xsm) ==
  /\ IF cmd.type = Batch THEN \E n \in 1..Len(cmd.ops) : MayGrow(cmd.ops[n], xsm.data)
     ELSE /\ cmd.type = Put \/ cmd.type = CompareAndSet
          /\ cmd.key \in DOMAIN xsm.data => Len(cmd.value) > Len(xsm.data[cmd.key])
  /\ IsNewRequest(cmd, client, xsm.sessions) \/ client \notin DOMAIN xsm.sessions
  /\ ~IsRepeated(cmd, xsm)

AfterEntry(xentry, xsm) ==
  LET cmd == xentry.cmd
  IN IF xentry.client = Nil
     THEN CASE cmd.type = EndSessions -> WithoutSessions(cmd.unused, xsm)
            [] cmd.type = Expire -> Expired(xsm, cmd.stamps)
            [] cmd.type = Resize -> WithRoom(xsm, cmd.room)
            [] cmd.type = Skip -> AfterSkip(cmd, xsm)
            [] OTHER -> xsm
     ELSE IF cmd.type = OpenSession THEN WithSession(cmd, xentry.client, xsm)
     ELSE IF ~IsNewRequest(cmd, xentry.client, xsm.sessions) THEN xsm
     ELSE IF cmd.type = Batch THEN AfterBatch(xentry, xsm)
     ELSE IF IsRepeated(cmd, xsm) THEN AfterRequest(xentry, xsm, ReceiptFor(cmd, xsm)[1].ok /\ ~IsReused(cmd, xsm))
     ELSE IF cmd.type = Put \/ (cmd.type = CompareAndSet /\ IsAsExpected(cmd, xsm.data))
     THEN AfterRequest(xentry, WithValue(xsm, cmd.key, cmd.value), TRUE)
     ELSE IF cmd.type = Delete /\ cmd.key \in DOMAIN xsm.data
     THEN AfterRequest(xentry, WithoutValue(xsm, cmd.key), TRUE)
     ELSE AfterRequest(xentry, xsm, cmd.type = ChangeServer /\ cmd.refusal = NoValue)

\* The state machine has revisions once it has applied the whole log.
WillHaveRevisions(xsm, xlog) == HasRevisions(xsm) \/ \E k \in 1..Len(xlog.entries) : NeedsRevisions(xlog.entries[k].cmd)

\* Applies one entry. Returns <<the state machine, its keys>>. The first command that needs revisions starts them,
\* because no server of an earlier version gets past that entry.
ApplyLogEntry(xentry, xsm, xsmDomain) ==
  LET after == AfterEntry(xentry, IF ~HasRevisions(xsm) /\ NeedsRevisions(xentry.cmd) THEN WithRevisions(xsm) ELSE xsm)
  IN <<after, DOMAIN after.data>>

\* Applies the entries from index `start` to index `end`. Returns <<the state machine, its keys>>.
RECURSIVE ApplyLog(_, _, _, _, _)
ApplyLog(xlog, start, end, xsm, xsmDomain) ==
  IF start > end THEN <<xsm, xsmDomain>>
  ELSE LET applied == ApplyLogEntry(EntryAt(xlog, start), xsm, xsmDomain)
       IN IF start = end THEN applied ELSE ApplyLog(xlog, start + 1, end, applied[1], xsmDomain)
==================================================================================================================
