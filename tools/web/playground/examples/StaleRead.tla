---- MODULE StaleRead ----
\* A primary copies each write to a backup, which serves reads.
\* Check finds a client that misses its own write.
\* To fix that, swap the lines `reply` and `copied`.
EXTENDS Resources

(* --mpcal StaleRead {
  archetype AClient(ref net[_]) variables got = "nothing"; {
    put:  net["primary"] := [type |-> "put", value |-> "new"];
    get:  await net[self].type = "ok";
          net["backup"] := [type |-> "get"];
    read: got := net[self].value;
  }

  archetype APrimary(ref net[_]) {
    copy:   with (put = net[self]) {
              net["backup"] := [put EXCEPT !.type = "copy"];
            };
    reply:  net["client"] := [type |-> "ok"];
    copied: await net[self].type = "ack";
  }

  archetype ABackup(ref net[_]) variables value = "old"; {
    serve: while (TRUE) {
      with (m = net[self]) {
        if (m.type = "copy") {
          value := m.value;
          net["primary"] := [type |-> "ack"];
        } else {
          net["client"] := [type |-> "got", value |-> value];
        };
      };
    };
  }

  variables net = NewMailboxes({"client", "primary", "backup"});

  process (Client = "client") == instance AClient(ref net[_])
    mapping net[_] via TcpMailbox;
  process (Primary = "primary") == instance APrimary(ref net[_])
    mapping net[_] via TcpMailbox;
  process (Backup = "backup") == instance ABackup(ref net[_])
    mapping net[_] via TcpMailbox;
} *)

ReadsOwnWrite == got # "old"
====
