---- MODULE nested ----
\* Resources that behave as the mapping macro whose name is `model`. See kinds.ts.
EXTENDS Resources
(* --mpcal nested {
  \* `view` is the value in the open transaction, or -1.
  archetype AFront(ref requests, ref answers, ref kept, ref jobs, model) variables view = -1, isWritten = FALSE; {
    serve: while (TRUE) {
      with (r = requests, stored = kept, value = IF view < 0 THEN stored ELSE view) {
        if (r.tpe = READ_REQ /\ (model = "Filled" => value = 1)) {
          if (model = "Timer" /\ stored = 0) { jobs := 1; };
          view := value;
          answers := [tpe |-> READ_ACK, value |-> IF model = "Timer" THEN value = 1 ELSE value];
        } else if (r.tpe = WRITE_REQ /\ (model = "Changing" => r.value # value)) {
          view := IF model = "Timer" THEN 0 ELSE r.value;
          isWritten := TRUE;
          answers := [tpe |-> WRITE_ACK];
        } else if (r.tpe \in {READ_REQ, WRITE_REQ}) {
          answers := [tpe |-> ABORTED];
        } else if (r.tpe = PRECOMMIT_REQ) {
          answers := [tpe |-> PRECOMMIT_ACK];
        } else {
          if (r.tpe = COMMIT_REQ /\ isWritten) { kept := view; };
          view := -1;
          isWritten := FALSE;
          answers := [tpe |-> IF r.tpe = COMMIT_REQ THEN COMMIT_ACK ELSE ABORT_ACK];
        };
      };
    };
  }

  archetype ABack(ref kept, ref jobs) { work: while (TRUE) { kept := jobs; }; }
} *)
====
