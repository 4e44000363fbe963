----------------------------------------------- MODULE RaftClients -----------------------------------------------
(* The requests of clients, the responses of servers, and the answers that clients give their users. *)
EXTENDS RaftMessages, RaftLevels, RaftStateMachine, RaftWatches

(* The causes of a failed request. *)

StoreFull    == "full"
NotUpgraded  == "outdated"  \* a member may not know the command
SessionEnded == "ended"
Abandoned    == "abandoned"

\* A leader gives these as the value of a response without success.
Refusals == {StoreFull, KeyReused, NotUpgraded}

\* A request names the client's cluster, unless that is Unknown.
ClientRequest(req, session, idx, cluster, source, dest) ==
  LET common == [session |-> session, idx |-> idx, type |-> req.type, key |-> req.key, value |-> req.value]
      tag    == CASE req.type = Put -> ClientPutRequest
                  [] req.type = Get -> ClientGetRequest
                  [] OTHER -> ClientCommandRequest
      cmd    == IF IsVersion1Command(req) THEN common ELSE common @@ Without(req, "nonce")
  IN IF cluster = Unknown THEN [mtype |-> tag, mcmd |-> cmd, msource |-> source, mdest |-> dest]
     ELSE [mtype |-> tag, mcmd |-> cmd, mcluster |-> cluster, msource |-> source, mdest |-> dest]

ResponseTag(type) ==
  CASE type = Put -> ClientPutResponse [] type = Get -> ClientGetResponse [] OTHER -> ClientCommandResponse

\* Without success, the client should try the server `hint`. If that is Nil, the request has failed.
ClientResponse(cmd, success, value, ok, hint, source, dest) ==
  [mtype |-> ResponseTag(cmd.type), msuccess |-> success,
   mresponse |-> [session |-> cmd.session, idx |-> cmd.idx, key |-> cmd.key, value |-> value, ok |-> ok],
   mleaderHint |-> hint, msource |-> source, mdest |-> dest]

FailureResponse(cmd, cause, source, dest) == ClientResponse(cmd, FALSE, cause, FALSE, Nil, source, dest)

ResultsResponse(cmd, results, source, dest) ==
  [ClientResponse(cmd, TRUE, NoValue, TRUE, source, source, dest) EXCEPT !.mresponse = @ @@ [results |-> results]]

\* The response to a command that only reads.
ReadResponse(cmd, xsm, xsmDomain, source, dest) ==
  LET found    == cmd.type = Get /\ cmd.key \in DOMAIN xsm.data
      response == ClientResponse(cmd, TRUE, IF found THEN xsm.data[cmd.key] ELSE NoValue, found, source, source, dest)
  IN IF cmd.type = Query THEN ResultsResponse(cmd, ExecutedAll(cmd.ops, xsm)[2], source, dest)
     ELSE IF cmd.type = Watch THEN ResultsResponse(cmd, <<WatchResult(cmd, xsm)>>, source, dest)
     ELSE IF cmd.type = List THEN [response EXCEPT !.mresponse = @ @@ [found |-> Listing(cmd, xsm.data, xsmDomain)]]
     ELSE response

\* <<the response>> to a read that is little work and needs nothing of RaftPast, or else <<>>.
QuickResponse(request, xsm, xsmDomain) ==
  LET cmd      == request.mcmd
      ops      == cmd.ops
      areGets  == \A n \in 1..Len(ops) : ops[n].op = "get"
      executed == ExecutedAll(ops, xsm)
      results  == executed[2]
      response == ReadResponse(cmd, xsm, xsmDomain, request.mdest, request.msource)
  IN CASE cmd.type = Get  -> IF Len(response.mresponse.value) <= Stride * PairWeight THEN <<response>> ELSE <<>>
       [] cmd.type = List -> IF cmd.limit <= Stride THEN <<response>> ELSE <<>>
       [] OTHER -> IF /\ areGets \/ (RevisionsIn(ops) = {} /\ SumOver(ops, LAMBDA op : CostOf(op, xsm)) <= Stride)
                      /\ executed[3] <= Stride * PairWeight
                      /\ areGets \/ \A n \in 1..Len(results) : IsPage(ops[n], results[n]) => ~results[n].more
                   THEN <<ResultsResponse(cmd, results, request.mdest, request.msource)>> ELSE <<>>

IsSameRequest(a, b) == a.msource = b.msource /\ a.mcmd.session = b.mcmd.session /\ a.mcmd.idx = b.mcmd.idx

\* A client has one place in a queue, however often it asks.
Enqueued(queue, request) ==
  IF \E n \in 1..Len(queue) : IsSameRequest(queue[n], request) THEN queue
  ELSE Append(SelectSeq(queue, LAMBDA other : other.msource # request.msource), request)

\* The response to OpenSession. `session` is Nil if the cluster cannot open sessions yet.
OpenedResponse(cmd, session, source, dest) ==
  [ClientResponse(cmd, TRUE, NoValue, TRUE, source, source, dest) EXCEPT !.mresponse = @ @@ [opened |-> session]]

\* <<the response>> to an entry that was just applied, or <<>> if no client waits for it.
AppliedResponse(entry, xsm, xsmDomain, source) ==
  LET cmd    == entry.cmd
      client == entry.client
      Ended  == <<FailureResponse(cmd, NoValue, source, client)>>
  IN IF client = Nil \/ client = ClusterClient THEN <<>>
     ELSE IF IsRead(cmd) THEN <<ReadResponse(cmd, xsm, xsmDomain, source, client)>>
     ELSE IF client \notin DOMAIN xsm.sessions THEN Ended
     ELSE LET last  == xsm.sessions[client]
              \* Version 1 clients expect their value back.
              value == IF cmd.type = ChangeServer THEN cmd.refusal
                       ELSE IF last.nonce = Nil \/ cmd.session > xsm.opened THEN cmd.value ELSE NoValue
          IN IF cmd.type = OpenSession THEN <<OpenedResponse(cmd, last.session, source, client)>>
             ELSE IF last.session # cmd.session THEN (IF xsm.opened > 0 THEN Ended ELSE <<>>)
             ELSE IF last.idx # cmd.idx THEN <<>>
             ELSE IF cmd.type = Batch
             THEN LET results == ResultsFor(client, xsm)
                  IN IF results = <<>> THEN Ended ELSE <<ResultsResponse(cmd, results, source, client)>>
             \* A write that is not ok has changed nothing. Its receipt says why, unless that has expired.
             ELSE IF ~last.ok /\ IsReused(cmd, xsm) THEN <<FailureResponse(cmd, KeyReused, source, client)>>
             ELSE IF ~last.ok /\ IsKeyed(cmd) /\ ~IsRepeated(cmd, xsm) THEN Ended
             ELSE <<ClientResponse(cmd, TRUE, value, last.ok, source, source, client)>>

\* The entries of its own term for which a leader's clients still wait.
Unanswered(xlog, committed, term) ==
  SelectSeq(EntriesFrom(xlog, committed + 1, LastIndex(xlog)),
            LAMBDA entry : entry.term = term /\ entry.client # Nil /\ entry.client # ClusterClient)

\* Nothing of this entry is in the state machine, or it does no harm to repeat it.
IsWithoutEffect(entry, xsm) ==
  IsRead(entry.cmd) \/ entry.cmd.type = OpenSession \/ IsNewRequest(entry.cmd, entry.client, xsm.sessions)

\* Adds the servers' addresses to a response, if the client's configuration file may lack some.
WithServers(response, members) ==
  IF DOMAIN members.servers = Founders THEN response ELSE response @@ [mservers |-> members.servers]

\* The servers to which a server may redirect clients. A removed server hears from no leader, so it names any voter.
LeaderHints(server, known, members) == IF IsRemoved(members, server) THEN members.voters ELSE {known} \ {Nil}

Redirection(request, hint, members) ==
  LET response == ClientResponse(request.mcmd, FALSE, NoValue, FALSE, hint, request.mdest, request.msource)
  IN IF hint \in Founders THEN response ELSE WithServers(response, members)

\* The answer that a client gives its user after a successful response.
Answer(client, req, response) ==
  LET result == response.mresponse
      common == [client |-> client, session |-> result.session, idx |-> result.idx,
                 type |-> req.type, key |-> req.key, ok |-> result.ok,
                 value |-> IF req.type = Put THEN req.value ELSE result.value]
  IN IF req.type = List THEN common @@ [found |-> result.found]
     ELSE IF "results" \in DOMAIN result THEN common @@ [results |-> result.results] ELSE common

\* The answer after a failure. Unless the client is in doubt, the request never takes effect.
Failure(client, idx, cause, isInDoubt) == [client |-> client, idx |-> idx, failure |-> cause, isInDoubt |-> isInDoubt]

IsFailure(answer) == "failure" \in DOMAIN answer
==================================================================================================================
