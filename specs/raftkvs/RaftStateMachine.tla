-------------------------------------------- MODULE RaftStateMachine ---------------------------------------------
(* The key-value store, and the sessions that make each request take effect once (section 8; thesis 6.3).

   A session holds its client's last request and result. The cluster opens sessions. Those of a configured client
   count upwards and never expire. Those of guests are negative, and expire when there are too many. A version 1
   client picks its own number. xsmDomain is the set of keys that have a value. *)
EXTENDS RaftConstants, RaftReceipts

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

\* Sets the data, and records the request and its result in the client's session, and in a receipt if one is due.
AfterRequest(xentry, xsm, data, ok) ==
  LET client  == xentry.client
      cmd     == xentry.cmd
      nonce   == IF client \in DOMAIN xsm.sessions THEN xsm.sessions[client].nonce ELSE Nil
      session == [session |-> cmd.session, idx |-> cmd.idx, ok |-> ok, nonce |-> nonce]
      after   == [xsm EXCEPT !.data = data, !.sessions = (client :> session) @@ @]
  IN IF IsKeyed(cmd) /\ ~IsRepeated(cmd, xsm) THEN WithReceipt(cmd, ok, after) ELSE after

IsAsExpected(cmd, data) == cmd.expected = (IF cmd.key \in DOMAIN data THEN <<data[cmd.key]>> ELSE <<>>)

\* The request would make the data larger.
NeedsRoom(cmd, client, xsm) ==
  /\ cmd.type = Put \/ cmd.type = CompareAndSet
  /\ cmd.key \in DOMAIN xsm.data => Len(cmd.value) > Len(xsm.data[cmd.key])
  /\ IsNewRequest(cmd, client, xsm.sessions) \/ client \notin DOMAIN xsm.sessions
  /\ ~IsRepeated(cmd, xsm)

\* Applies one entry. Returns <<the state machine, its keys>>.
ApplyLogEntry(xentry, xsm, xsmDomain) ==
  LET cmd == xentry.cmd
  IN IF xentry.client = Nil
     THEN <<IF cmd.type = EndSessions THEN WithoutSessions(cmd.unused, xsm) ELSE xsm, xsmDomain>>
     ELSE IF cmd.type = OpenSession
     THEN <<WithSession(cmd, xentry.client, xsm), xsmDomain>>
     ELSE IF ~IsNewRequest(cmd, xentry.client, xsm.sessions)
     THEN <<xsm, xsmDomain>>
     ELSE IF IsRepeated(cmd, xsm)
     THEN <<AfterRequest(xentry, xsm, xsm.data, ReceiptFor(cmd, xsm)[1].ok /\ ~IsReused(cmd, xsm)), xsmDomain>>
     ELSE IF cmd.type = Put \/ (cmd.type = CompareAndSet /\ IsAsExpected(cmd, xsm.data))
     THEN <<AfterRequest(xentry, xsm, (cmd.key :> cmd.value) @@ xsm.data, TRUE),
            IF cmd.key \in DOMAIN xsm.data THEN xsmDomain ELSE xsmDomain \cup {cmd.key}>>
     ELSE IF cmd.type = Delete /\ cmd.key \in xsmDomain
     THEN <<AfterRequest(xentry, xsm, WithoutKey(xsm.data, cmd.key), TRUE), xsmDomain \ {cmd.key}>>
     ELSE <<AfterRequest(xentry, xsm, xsm.data, cmd.type = ChangeServer /\ cmd.refusal = NoValue), xsmDomain>>

\* Applies the entries from index `start` to index `end`. Returns <<the state machine, its keys>>.
RECURSIVE ApplyLog(_, _, _, _, _)
ApplyLog(xlog, start, end, xsm, xsmDomain) ==
  IF start > end THEN <<xsm, xsmDomain>>
  ELSE LET applied == ApplyLogEntry(EntryAt(xlog, start), xsm, xsmDomain)
       IN ApplyLog(xlog, start + 1, end, applied[1], applied[2])
==================================================================================================================
