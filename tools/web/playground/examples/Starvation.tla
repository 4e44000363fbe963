---- MODULE Starvation ----
\* A lock server says "busy", and the client asks again.
\* Check finds a loop in which one client never gets the lock.
EXTENDS Resources
CONSTANT Clients

(* --mpcal Starvation {
  archetype AServer(ref net[_]) variables isFree = TRUE; {
    serve: while (TRUE) {
      \* @fair
      with (m = net[self]) {
        if (m.type = "unlock") {
          isFree := TRUE;
        } else {
          net[m.from] := IF isFree THEN "granted" ELSE "busy";
          isFree := FALSE;
        };
      };
    };
  }

  archetype AClient(ref net[_]) {
    ask:  net[0] := [type |-> "lock", from |-> self];
    wait: if (net[self] = "busy") { goto ask; };
    work: net[0] := [type |-> "unlock", from |-> self];
          goto ask;
  }

  variables net = NewMailboxes({0} \cup Clients);

  fair process (Server = 0) == instance AServer(ref net[_])
    mapping net[_] via TcpMailbox;
  fair process (Client \in Clients) ==
    instance AClient(ref net[_]) mapping net[_] via TcpMailbox;
} *)

Exclusive ==
  \A a, b \in Clients : pc[a] = "work" /\ pc[b] = "work" => a = b

EveryoneWorks == \A c \in Clients : []<>(pc[c] = "work")
====
