---- MODULE lease ----
\* A lock with a queue. Only the server is annotated.
EXTENDS Naturals, Sequences, FiniteSets, TLC, Resources
CONSTANT Clients

Ask == [type: {"acquire"}, client: Nat, mode: {"shared", "exclusive"}] \cup [type: {"release"}, client: Nat]
Tell == [type: {"granted"}, token: Nat] \cup [type: {"queued"}, position: Nat]
\* @reads AServer.net: Ask
\* @writes AServer.net: Tell

Fits(ask, hs) == \A h \in hs : <<ask.mode, h.mode>> = <<"shared", "shared">>

(* --mpcal lease {
  macro Send(to, m) { net[to] := m }
  archetype AServer(ref net[_]) variables waiting = <<>>, holders = {}, next = 1; {
    listen: while (TRUE) {
      with (m = net[self]) {
        if (m.type = "acquire") {
          waiting := Append(waiting, m);
          Send(m.client, [type |-> "queued", position |-> Len(waiting)]);
        } else {
          assert m.type = "release";
          holders := {h \in holders : h.client # m.client};
        };
      };
    grant: while (waiting # <<>> /\ Fits(Head(waiting), holders)) {
        holders := holders \cup {[client |-> Head(waiting).client, mode |-> waiting[1].mode]};
        Send(Head(waiting).client, [type |-> "granted", token |-> next]);
        waiting := Tail(waiting) || next := next + 1;
      };
    };
  }
  archetype AClient(ref net[_]) variables answer, fence = 0; {
    ask: with (how \in {"shared", "exclusive"}) { Send(0, [type |-> "acquire", client |-> self, mode |-> how]) };
    wait: answer := net[self];
      if (answer.type = "queued") { assert answer.position > 0; goto wait };
    use: assert answer.type = "granted"; fence := answer.token;
    leave: Send(0, [type |-> "release", client |-> self]);
  }
  variables network = NewMailboxes({0} \cup Clients);
  process (Server = 0) == instance AServer(ref network[_]) mapping network[_] via TcpMailbox;
  process (Client \in Clients) == instance AClient(ref network[_]) mapping network[_] via TcpMailbox;
} *)

Alone == \A h \in holders : h.mode = "exclusive" => Cardinality(holders) = 1
Known == \A m \in Unread(network[0]) : m.client \in Clients
====
