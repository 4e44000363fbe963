---- MODULE paxos ----
\* Single-decree Paxos over a network of the author's own. Only the reads are annotated.
EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS Acceptors, Proposers, None

Vote == [ballot: Int, value: STRING]
ToAcceptor == [kind: {"prepare"}, ballot: Nat, sender: Nat] \cup [kind: {"accept"}, vote: Vote, sender: Nat]
ToProposer == [kind: {"promise"}, ballot: Nat, last: Vote \cup {None}, sender: Nat]
         \cup [kind: {"accepted", "refused"}, ballot: Nat, sender: Nat]
\* @reads AAcceptor.net: ToAcceptor
\* @reads AProposer.net: ToProposer
\* @writes AProposer.chosen: Vote

Reply(k, b, me) == [kind |-> k, ballot |-> b, sender |-> me]
MaxBy(S, Key(_)) == CHOOSE x \in S : \A y \in S : Key(x) >= Key(y)
Votes(ms) == {m.last : m \in {m \in ms : m.kind = "promise"}} \ {None}
Quorum(ms, k) == 2 * Cardinality({m.sender : m \in {m \in ms : m.kind = k}}) > Cardinality(Acceptors)

(* --mpcal paxos {
  mapping macro Fifo {
    read { await Len($variable) > 0; with (m = Head($variable)) { $variable := Tail($variable); yield m } }
    write { yield Append($variable, $value) }
  }
  procedure Broadcast(ref link[_], message) variables todo = Acceptors; {
    each: while (todo # {}) { with (a \in todo) { link[a] := message; todo := todo \ {a} } };
    return;
  }
  archetype AAcceptor(ref net[_]) variables promised = -1, voted = None, msg; {
    receive: while (TRUE) {
      msg := net[self];
    answer:
      if (msg.kind = "prepare" /\ msg.ballot > promised) {
        promised := msg.ballot;
        net[msg.sender] := Reply("promise", promised, self) @@ [last |-> voted];
      } else if (msg.kind = "accept" /\ msg.vote.ballot >= promised) {
        voted := msg.vote;
        promised := voted.ballot;
        net[msg.sender] := Reply("accepted", promised, self);
      } else {
        net[msg.sender] := Reply("refused", promised, self);
      };
    };
  }
  archetype AProposer(ref net[_], ref chosen) variables heard = {}, mine = [ballot |-> self, value |-> ToString(self)]; {
    one: call Broadcast(ref net[_], [kind |-> "prepare", ballot |-> mine.ballot, sender |-> self]);
    gather: while (~Quorum(heard, "promise")) { heard := heard \cup {net[self]} };
    if (Votes(heard) # {}) { mine.value := MaxBy(Votes(heard), LAMBDA v : v.ballot).value };
    two: call Broadcast(ref net[_], [kind |-> "accept", vote |-> mine, sender |-> self]);
    count: while (~Quorum(heard, "accepted") /\ "refused" \notin {m.kind : m \in heard}) {
      heard := heard \cup {net[self]};
    };
    if (Quorum(heard, "accepted")) { chosen := mine };
  }
  variables network = [n \in Acceptors \cup Proposers |-> <<>>], result = None;
  process (Acceptor \in Acceptors) == instance AAcceptor(ref network[_]) mapping network[_] via Fifo;
  process (Proposer \in Proposers) == instance AProposer(ref network[_], ref result) mapping network[_] via Fifo;
} *)

Voted == result # None => \E a \in Acceptors : voted[a] # None /\ voted[a].value = result.value
Promised == \A a \in Acceptors : voted[a] # None => voted[a].ballot <= promised[a]
Honest == \A a \in Acceptors : \A i \in DOMAIN network[a] : network[a][i].sender \in Proposers
====
