---------------------------- MODULE ReplicasLog ----------------------------
\* Validates a log against Replicas, in the style of published trace specifications.
EXTENDS Replicas, Json, IOUtils, TLC
ASSUME TLCGet("config").mode = "bfs"

File == IF "LOG" \in DOMAIN IOEnv THEN IOEnv.LOG ELSE Print("LOG is not set", "./raft.ndjson")
Tagged == SelectSeq(ndJsonDeserialize(File), LAMBDA e : "tag" \in DOMAIN e)
Events == TLCEval(IF "MOST" \in DOMAIN IOEnv THEN SubSeq(Tagged, 1, atoi(IOEnv.MOST)) ELSE Tagged)
LoggedNodes == FoldSeq(LAMBDA e, nodes : nodes \cup {e.node}, {}, Events)
LoggedTerms == term = [n \in Node |-> Events[1].term - 1]

VARIABLE line
event == Events[line]
Is(name) == /\ event.name = name /\ line' = line + 1
            /\ line % 1000 = 0 => PrintT(<<"line", line>>)
Fits(n) == term'[n] = event.term /\ Len(log'[n]) = event.length /\ commit'[n] = event.commit

Campaigned == Is("campaign") /\ Campaign(event.node) /\ Fits(event.node)
Led == Is("lead") /\ Lead(event.node) /\ Fits(event.node)
Proposed == Is("propose") /\ Propose(event.node) /\ Fits(event.node)
Sent == \E n \in Node : Is("send") /\ n = event.node /\ Replicate(n, event.peer, event.length, event.length)
Received == Is("receive") /\ \E m \in DOMAIN net : m.to = event.node /\ m.from = event.peer /\ Receive(m) /\ Fits(m.to)
Advanced == Is("commit") /\ Commit(event.node) /\ Fits(event.node)
LogNext == line <= Len(Events) /\ (Campaigned \/ Led \/ Proposed \/ Sent \/ Received \/ Advanced)
LogSpec == line = 1 /\ Init /\ [][LogNext]_<<line, vars>>

View == <<vars, line>>
Matched == [](line <= Len(Events) => [](TLCGet("queue") > 0 \/ line > Len(Events)))
Original == INSTANCE Replicas
Refines == Original!Spec
=============================================================================
