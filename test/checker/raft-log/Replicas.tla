------------------------------ MODULE Replicas ------------------------------
\* Raft's elections and replication, with a bag of messages.
EXTENDS Integers, Sequences, FiniteSets, Bags, SequencesExt, FiniteSetsExt
CONSTANT Node
VARIABLES term, role, votes, log, commit, match, net
election == <<term, role, votes>>
vars == <<election, log, commit, match, net>>

Majority == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}
TermAt(n, k) == IF k = 0 THEN 0 ELSE log[n][k].term
Rank(n) == <<TermAt(n, Len(log[n])), Len(log[n])>>
AtLeast(a, b) == a[1] > b[1] \/ (a[1] = b[1] /\ a[2] >= b[2])
Exchange(taken, sent) == net' = (net (-) SetToBag(taken)) (+) SetToBag(sent)

InitTerms == term = [n \in Node |-> 0]
Init == /\ InitTerms
        /\ role = [n \in Node |-> "follower"] /\ votes = [n \in Node |-> {}]
        /\ log = [n \in Node |-> <<>>] /\ commit = [n \in Node |-> 0]
        /\ match = [n \in Node |-> [p \in Node |-> 0]] /\ net = EmptyBag

Campaign(n) ==
  /\ term' = [term EXCEPT ![n] = @ + 1]
  /\ role' = [role EXCEPT ![n] = "candidate"] /\ votes' = [votes EXCEPT ![n] = {n}]
  /\ Exchange({}, {[type |-> "ask", from |-> n, to |-> p, term |-> term'[n], rank |-> Rank(n)] : p \in Node \ {n}})
  /\ UNCHANGED <<log, commit, match>>
Lead(n) ==
  /\ role[n] = "candidate" /\ votes[n] \in Majority
  /\ role' = [role EXCEPT ![n] = "leader"] /\ match' = [match EXCEPT ![n] = [p \in Node |-> 0]]
  /\ UNCHANGED <<term, votes, log, commit, net>>
Propose(n) ==
  /\ role[n] = "leader"
  /\ log' = [log EXCEPT ![n] = Append(@, [term |-> term[n], value |-> [by |-> n]])]
  /\ UNCHANGED <<election, commit, match, net>>
Replicate(n, p, first, last) ==
  /\ n # p /\ role[n] = "leader" /\ first <= last
  /\ Exchange({}, {[type |-> "append", from |-> n, to |-> p, term |-> term[n], after |-> first - 1,
                    afterTerm |-> TermAt(n, first - 1), entries |-> SubSeq(log[n], first, last), commit |-> commit[n]]})
  /\ UNCHANGED <<election, log, commit, match>>
Commit(n) ==
  /\ role[n] = "leader"
  /\ LET stored == {k \in 1..Len(log[n]) : {n} \cup {p \in Node : match[n][p] >= k} \in Majority}
     IN  stored # {} /\ TermAt(n, Max(stored)) = term[n] /\ commit' = [commit EXCEPT ![n] = Max(stored)]
  /\ UNCHANGED <<election, log, match, net>>
Receive(m) ==
  LET n == m.to
      Answer(fields) == Exchange({m}, {fields @@ [from |-> n, to |-> m.from, term |-> m.term]})
  IN  \/ /\ m.type = "ask" /\ m.term > term[n] /\ AtLeast(m.rank, Rank(n))
         /\ term' = [term EXCEPT ![n] = m.term] /\ role' = [role EXCEPT ![n] = "follower"]
         /\ Answer([type |-> "vote"]) /\ UNCHANGED <<votes, log, commit, match>>
      \/ /\ m.type = "vote" /\ m.term = term[n]
         /\ votes' = [votes EXCEPT ![n] = @ \cup {m.from}]
         /\ Exchange({m}, {}) /\ UNCHANGED <<term, role, log, commit, match>>
      \/ /\ m.type = "append" /\ m.term = term[n]
         /\ m.after = Len(log[n]) /\ TermAt(n, m.after) = m.afterTerm
         /\ log' = [log EXCEPT ![n] = @ \o m.entries]
         /\ commit' = [commit EXCEPT ![n] = Max({@, Min({m.commit, Len(log'[n])})})]
         /\ Answer([type |-> "stored", upto |-> Len(log'[n])]) /\ UNCHANGED <<election, match>>
      \/ /\ m.type = "stored" /\ m.term = term[n]
         /\ match' = [match EXCEPT ![n][m.from] = Max({@, m.upto})]
         /\ Exchange({m}, {}) /\ UNCHANGED <<election, log, commit>>
Next ==
  \/ \E n \in Node : Campaign(n) \/ Lead(n) \/ Propose(n) \/ Commit(n)
  \/ \E n, p \in Node : \E first, last \in (match[n][p] + 1)..Len(log[n]) : Replicate(n, p, first, last)
  \/ \E m \in DOMAIN net : Receive(m)
Spec == Init /\ [][Next]_vars

Committed(n) == SubSeq(log[n], 1, commit[n])
OneLeader == \A n, p \in Node : role[n] = "leader" /\ role[p] = "leader" /\ term[n] = term[p] => n = p
Agreement == \A n, p \in Node : IsPrefix(Committed(n), Committed(p)) \/ IsPrefix(Committed(p), Committed(n))
Durable == \A n \in Node, Q \in Majority : \E p \in Q : IsPrefix(Committed(n), log[p])
LogMatching ==
  \A n, p \in Node : \A k \in (1..Len(log[n])) \cap (1..Len(log[p])) :
    log[n][k].term = log[p][k].term => SubSeq(log[n], 1, k) = SubSeq(log[p], 1, k)
=============================================================================
