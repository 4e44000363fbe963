---- MODULE gossip ----
\* Replicas of a CRDT bring each other up to date. A state is the set of the writes that it includes, and so is a change.
EXTENDS Integers, Sequences
CONSTANTS Replicas,   \* 1..n
          Clients,    \* nobody has an address for these, and they are not each other's peers
          Durable,    \* these have a disk
          MostWrites,
          MostFaults  \* restarts, lost or overtaking messages, broken connections and early timeouts, together

VARIABLES log,       \* each replica's changes, with the life that sent each
          released,  \* the length of the part of the log that peers may see
          ends,      \* for each earlier life, the length of the part of its log that this life continues
          position,  \* position[r][p]: a life of p, and the number of its changes that r has
          view,      \* view[r][p]: what r believes of p
          held,      \* the acknowledgements that wait for the disk
          images,    \* what a restart may find on the disk
          links,     \* the connections, as pairs of a client and a peer
          network,   \* network[r][p]: the messages from r to p
          writes,    \* only for the properties: each write's replica, and the state that it saw
          faults
store == <<log, released, ends, position, images>>
vars == <<store, view, held, links, network, writes, faults>>

Unknown == -1
Nowhere == <<0, 0>>
Stranger == [life |-> 0, known |-> Unknown, isWaiting |-> FALSE]
Blank == [length |-> 0, ends |-> <<>>, position |-> [p \in Replicas |-> Nowhere]]
Min(a, b) == IF a < b THEN a ELSE b

Peers(r) == (Replicas \ {r}) \ (IF r \in Clients THEN Clients ELSE {})
Life(r) == Len(ends[r]) + 1
Merged(entries, length) == UNION {entries[i].change : i \in 1..length}
State(r) == Merged(log[r], Len(log[r]))
Released(r) == Merged(log[r], released[r])

\* The number of r's present changes that a peer at this position has.
NumberAt(r, at) == IF at = Nowhere THEN 0 ELSE Min(at[2], Append(ends[r], released[r])[at[1]])

RECURSIVE Absorbed(_, _, _)
Absorbed(entries, changes, source) ==
  IF changes = <<>> THEN entries
  ELSE LET news == Head(changes) \ Merged(entries, Len(entries))
       IN  Absorbed(IF news = {} THEN entries ELSE Append(entries, [change |-> news, source |-> source]),
                    Tail(changes), source)

\* The log and the positions reach the disk together, at any later time.
Store(r, entries, positions) ==
  /\ log' = [log EXCEPT ![r] = entries]
  /\ position' = [position EXCEPT ![r] = positions]
  /\ IF r \in Durable
     THEN /\ images' = [images EXCEPT ![r] = @ \cup
               {[length |-> Len(entries), ends |-> Append(ends[r], Len(entries)), position |-> positions]}]
          /\ UNCHANGED <<released, ends>>
     ELSE released' = [released EXCEPT ![r] = Len(entries)] /\ UNCHANGED <<images, ends>>

----
\* The code numbers its pushes, and ignores answers to those before the last thing that it learnt. Here such a push
\* is not valid and has no answer, which keeps the model finite. `life` is the sender's, and `for` the receiver's or 0.
Question(r, p) == [kind |-> "push", from |-> r, to |-> p, life |-> Life(r), for |-> 0,
                   position |-> Nowhere, changes |-> <<>>, isValid |-> TRUE]
IsExchange(m, r, peers) == IF m.kind = "push" THEN m.from = r /\ m.to \in peers ELSE m.to = r /\ m.from \in peers
Messages == UNION {{network[r][p][i] : i \in DOMAIN network[r][p]} : r, p \in Replicas}
Without(m) ==
  LET queue == network[m.from][m.to]
      first == CHOOSE i \in DOMAIN queue : queue[i] = m /\ \A j \in 1..(i - 1) : queue[j] # m
  IN  [network EXCEPT ![m.from][m.to] = SubSeq(queue, 1, first - 1) \o SubSeq(queue, first + 1, Len(queue))]

Outdate(r, peers, messages, answers) ==
  LET Matters(m) == m.kind = "push" \/ ~IsExchange(m, r, peers)
      Marked(queue) == [i \in DOMAIN queue |-> [queue[i] EXCEPT !.isValid = @ /\ ~IsExchange(queue[i], r, peers)]]
  IN  /\ network' = [p \in Replicas |-> [q \in Replicas |-> Marked(SelectSeq(messages[p][q], Matters))]]
      /\ held' = [p \in Replicas |-> SelectSeq(answers[p], LAMBDA one : Matters(one.message))]

\* A client connects when it sends. A message to it is lost while it has no connection.
Send(m) ==
  /\ network' = IF m.to \in Clients /\ <<m.to, m.from>> \notin links THEN network
                ELSE [network EXCEPT ![m.from][m.to] = Append(@, m)]
  /\ links' = IF m.from \in Clients THEN links \cup {<<m.from, m.to>>} ELSE links

\* Any part of the log that follows what the peer has, without what that life has sent, or else the whole state.
Pushes(r, p) ==
  LET peer == view[r][p]
      Carrying(changes, last) ==
        [Question(r, p) EXCEPT !.for = peer.life, !.position = <<Life(r), last>>, !.changes = changes]
      Part(last) ==
        LET entries == SelectSeq(SubSeq(log[r], peer.known + 1, last), LAMBDA one : one.source # <<p, peer.life>>)
        IN  Carrying([i \in DOMAIN entries |-> entries[i].change], last)
  IN  IF peer.isWaiting \/ peer.known >= released[r] THEN {}
      ELSE IF peer.known = Unknown THEN {Question(r, p)}
      ELSE {Part(last) : last \in (peer.known + 1)..released[r]} \cup {Carrying(<<Released(r)>>, released[r])}

Fault == faults < MostFaults /\ faults' = faults + 1
FaultIf(condition) == IF condition THEN Fault ELSE UNCHANGED faults
Arrives(m, kind) == m.kind = kind /\ FaultIf(m # Head(network[m.from][m.to]))

----
Init ==
  /\ log = [r \in Replicas |-> <<>>] /\ released = [r \in Replicas |-> 0] /\ ends = [r \in Replicas |-> <<>>]
  /\ position = [r \in Replicas |-> Blank.position] /\ images = [r \in Replicas |-> {Blank}]
  /\ view = [r \in Replicas |-> [p \in Replicas |-> Stranger]] /\ held = [r \in Replicas |-> <<>>]
  /\ links = {} /\ network = [r \in Replicas |-> [p \in Replicas |-> <<>>]] /\ writes = <<>> /\ faults = 0

Write(r) ==
  /\ Len(writes) < MostWrites
  /\ writes' = Append(writes, [by |-> r, saw |-> State(r)])
  /\ Store(r, Absorbed(log[r], <<{Len(writes) + 1}>>, Nowhere), position[r])
  /\ UNCHANGED <<view, held, links, network, faults>>

Sync(r, length) ==
  /\ length > released[r]
  /\ released' = [released EXCEPT ![r] = length]
  /\ images' = [images EXCEPT ![r] = {image \in @ : image.length >= length}]
  /\ UNCHANGED <<log, ends, position, view, held, links, network, writes, faults>>

Push(m) ==
  /\ Send(m)
  /\ view' = [view EXCEPT ![m.from][m.to].isWaiting = TRUE]
  /\ UNCHANGED <<store, held, writes, faults>>

TimeOut(m) ==
  LET underWay == Messages \cup {held[m.to][i].message : i \in DOMAIN held[m.to]}
  IN  /\ view[m.from][m.to].isWaiting
      /\ FaultIf(\E one \in underWay : one.isValid /\ IsExchange(one, m.from, {m.to}))
      /\ Send(m)
      /\ UNCHANGED <<store, view, held, writes>>

TakePush(m) ==
  LET r == m.to
      p == m.from
      isNewLife == m.life # view[r][p].life
      answer == [Question(r, p) EXCEPT !.kind = "ack", !.for = m.life, !.position = position'[r][p]]
  IN  /\ Arrives(m, "push")
      /\ IF m.for = Life(r)
         THEN Store(r, Absorbed(log[r], m.changes, <<p, m.life>>), [position[r] EXCEPT ![p] = m.position])
         ELSE UNCHANGED store
      /\ view' = IF isNewLife THEN [view EXCEPT ![r][p] = [Stranger EXCEPT !.life = m.life]] ELSE view
      /\ Outdate(r, IF isNewLife THEN {p} ELSE {}, Without(m),
                 [held EXCEPT ![r] = IF m.isValid THEN Append(@, [message |-> answer, needs |-> Len(log'[r])]) ELSE @])
      /\ UNCHANGED <<links, writes>>

Answers(r) == IF held[r] # <<>> /\ Head(held[r]).needs <= released[r] THEN {Head(held[r]).message} ELSE {}
Acknowledge(m) ==
  /\ Send(m)
  /\ held' = [held EXCEPT ![m.from] = Tail(@)]
  /\ UNCHANGED <<store, view, writes, faults>>

TakeAck(m) ==
  /\ Arrives(m, "ack")
  /\ view' = [view EXCEPT ![m.to][m.from] = [life |-> m.life, known |-> NumberAt(m.to, m.position), isWaiting |-> FALSE]]
  /\ Outdate(m.to, {m.from}, Without(m), held)
  /\ UNCHANGED <<store, links, writes>>

Connect(c, p) == links' = links \cup {<<c, p>>} /\ UNCHANGED <<store, view, held, network, writes, faults>>
Disconnect(link) == Fault /\ links' = links \ {link} /\ UNCHANGED <<store, view, held, network, writes>>
Lose(m) == Fault /\ network' = Without(m) /\ UNCHANGED <<store, view, held, links, writes>>

Restart(r, image) ==
  /\ Fault
  /\ log' = [log EXCEPT ![r] = [i \in 1..image.length |-> [log[r][i] EXCEPT !.source = Nowhere]]]
  /\ released' = [released EXCEPT ![r] = image.length]
  /\ ends' = [ends EXCEPT ![r] = [life \in 1..Life(r) |-> IF life \in DOMAIN image.ends THEN image.ends[life] ELSE 0]]
  /\ position' = [position EXCEPT ![r] = image.position]
  /\ images' = [images EXCEPT ![r] = {image}]
  /\ view' = [view EXCEPT ![r] = [p \in Replicas |-> Stranger]]
  /\ links' = {link \in links : r \notin {link[1], link[2]}}
  /\ Outdate(r, Replicas, network, [held EXCEPT ![r] = <<>>])
  /\ UNCHANGED writes

Agree == \A r, p \in Replicas : State(r) = State(p)
Idle == \A r \in Replicas : held[r] = <<>> /\ \A p \in Peers(r) : ~view[r][p].isWaiting /\ Pushes(r, p) = {}
\* For logged runs: an answer that is out of date changes nothing, and the last step shows that they have converged.
Ignore == UNCHANGED vars
Rest == Agree /\ Idle /\ UNCHANGED vars

\* Replicas have only so much to do after the last write and fault, so one condition of fairness serves all.
Work ==
  \/ \E r \in Replicas :
       \/ \E length \in {image.length : image \in images[r]} : Sync(r, length)
       \/ \E m \in Answers(r) : Acknowledge(m)
       \/ \E p \in Peers(r) : TimeOut(Question(r, p)) \/ \E m \in Pushes(r, p) : Push(m)
  \/ \E m \in Messages : TakePush(m) \/ TakeAck(m)
  \/ \E c \in Clients : \E p \in Peers(c) : Connect(c, p)

Next ==
  \/ Work \/ Ignore \/ Rest
  \/ \E r \in Replicas : Write(r) \/ \E image \in images[r] : Restart(r, image)
  \/ \E m \in Messages : Lose(m)
  \/ \E link \in links : Disconnect(link)

Spec == Init /\ [][Next]_vars /\ WF_vars(Work)

----
Causal == \A r \in Replicas : \A w \in State(r) : writes[w].saw \subseteq State(r)

StoredBeforeSeen ==
  \A r \in Replicas : \A w \in State(r) : writes[w].by \in Durable \ {r} => w \in Released(writes[w].by)

\* A replica that closes relies on this.
AcknowledgedIsKept ==
  \A r \in Replicas : \A p \in Peers(r) :
    (p \in Durable \/ view[r][p].life = Life(p)) => Merged(log[r], view[r][p].known) \subseteq Released(p)

Converges == <>[]Agree
FallsSilent == <>[](Idle /\ Messages = {})
====
