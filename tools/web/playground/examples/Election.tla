---- MODULE Election ----
\* Nodes in a ring elect the one with the highest id.
\* This spec models its network with a mapping macro of its own.
EXTENDS Naturals, Sequences
CONSTANT N
Nodes == 1..N

(* --mpcal Election {
  mapping macro Fifo {
    read {
      await $variable # <<>>;
      with (m = Head($variable)) {
        $variable := Tail($variable);
        yield m;
      }
    }
    write { yield Append($variable, $value); }
  }

  archetype ANode(ref net[_], next) variables leader = 0; {
    stand:  net[next] := [type |-> "vote", id |-> self];
    listen: while (leader = 0) {
      with (m = net[self]) {
        if (m.type = "won") {
          leader := m.id;
          if (m.id # self) { net[next] := m; };
        } else if (m.id = self) {
          net[next] := [type |-> "won", id |-> self];
        } else if (m.id > self) {
          net[next] := m;
        };
      };
    };
  }

  variables net = [n \in Nodes |-> <<>>];

  fair process (Node \in Nodes) ==
    instance ANode(ref net[_], (Node % N) + 1)
    mapping net[_] via Fifo;
} *)

HighestWins == \A n \in Nodes : leader[n] \in {0, N}
AllLearn == <>(\A n \in Nodes : leader[n] # 0)
====
