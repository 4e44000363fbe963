---- MODULE registers ----
\* Variables behind the nested protocol, and archetypes that use them.
EXTENDS Integers, Sequences, Resources

Count == Nat
\* @reads AIncrement.x: Count
\* @writes AIncrement.x: Count

Ack(request) ==
  CASE request.tpe = WRITE_REQ -> [tpe |-> WRITE_ACK]
    [] request.tpe = PRECOMMIT_REQ -> [tpe |-> PRECOMMIT_ACK]
    [] request.tpe = COMMIT_REQ -> [tpe |-> COMMIT_ACK]
    [] request.tpe = ABORT_REQ -> [tpe |-> ABORT_ACK]
Answer(request, value) == IF request.tpe = READ_REQ THEN [tpe |-> READ_ACK, value |-> value] ELSE Ack(request)

(* --mpcal registers {
  \* Takes a request at one label, answers it at the next, and tidies up at a third. It refuses the requests whose
  \* numbers are in `refused`.
  archetype ARegister(ref in, ref out, ref stored, ref heard, refused)
    variables request = <<>>, draft = <<>>, count = 0;
  {
    take: while (TRUE) {
      request := in; heard := request.tpe; count := count + 1;
    answer:
      if (count \in refused) { out := [tpe |-> ABORTED]; }
      else {
        out := Answer(request, IF draft = <<>> THEN stored ELSE draft[1]);
        if (request.tpe = WRITE_REQ) { draft := <<request.value>>; }
        else if (request.tpe = COMMIT_REQ /\ draft # <<>>) { stored := draft[1]; draft := <<>>; }
        else if (request.tpe = ABORT_REQ) { draft := <<>>; };
      };
    tidy: request := <<>>;
    };
  }

  \* A register that reads `stored` only for a read, and refuses only where the protocol allows it.
  archetype AStore(ref in, ref out, ref stored, refused) variables draft = <<>>, count = 0; {
    serve: while (TRUE) {
      with (request = in) {
        count := count + 1;
        if (count \in refused /\ request.tpe \notin {COMMIT_REQ, ABORT_REQ}) { out := [tpe |-> ABORTED]; }
        else if (request.tpe = READ_REQ /\ draft = <<>>) { out := Answer(request, stored); }
        else if (request.tpe = READ_REQ) { out := Answer(request, draft[1]); }
        else {
          out := Ack(request);
          if (request.tpe = COMMIT_REQ /\ draft # <<>>) { stored := draft[1]; };
          draft := IF request.tpe = WRITE_REQ THEN <<request.value>> ELSE IF request.tpe = PRECOMMIT_REQ THEN draft ELSE <<>>;
        };
      };
    };
  }
  archetype ABalance(ref in, ref out) variables balance = 0, draft = 0; {
    serve: while (TRUE) {
      with (request = in) {
        out := IF request.tpe = PRECOMMIT_REQ /\ draft < 0 THEN [tpe |-> ABORTED] ELSE Answer(request, draft);
        if (request.tpe = WRITE_REQ) { draft := request.value; }
        else if (request.tpe = COMMIT_REQ) { balance := draft; }
        else if (request.tpe = ABORT_REQ) { draft := balance; };
      };
    };
  }
  archetype AChecked(ref in, ref out, ref stored, ref limit) {
    serve: while (TRUE) {
      with (request = in) {
        if (request.tpe = WRITE_REQ) { stored := request.value + limit; };
        out := Ack(request);
      };
    };
  }
  archetype AShut(ref in, ref out, refused) {
    serve: while (TRUE) { with (request = in) { out := IF request.tpe = refused THEN [tpe |-> ABORTED] ELSE Ack(request); }; };
  }
  archetype AIds(ref in, ref out) variables last = 0; {
    serve: while (TRUE) { with (request = in) { last := last + 1; out := Answer(request, last); }; };
  }
  archetype ASilentCommit(ref in, ref out) {
    serve: while (TRUE) { with (request = in) { if (request.tpe # COMMIT_REQ) { out := Ack(request); }; }; };
  }

  archetype AForward(ref from, ref to) variables message = <<>>; {
    take: while (TRUE) { message := from; give: to := message; };
  }
  archetype AReply(ref in, ref out, reply) { reply: while (TRUE) { with (request = in) { out := reply; }; }; }
  archetype AOnce(ref in) { once: with (request = in) { assert request.tpe = READ_REQ; }; }

  archetype AIncrement(ref x, times) variables i = 0; {
    increment: while (i < times) { x := x + 1; i := i + 1; };
  }
  archetype ASetAndGet(ref x, value, ref out) { set: x := value; out := x; }
  archetype ASet(ref x, value) { set: x := value; }
  archetype ASetBoth(ref x, ref y) { set: x := 1; y := 2; }
  archetype ASetAlways(ref x) variables i = 0; { set: while (TRUE) { i := i + 1; x := i; }; }
  archetype AAwait(ref x, least, ref out) { wait: with (value = x) { await value >= least; out := value; }; }
  archetype ATry(ref x, ref out) {
    try: with (value \in 1..4) { x := value; await x = 3; out := value; };
  }
  archetype APair(ref x, ref y, ref out) { both: out := <<x, y>>; }
  archetype ALookUp(ref x, ref table[_], ref out) { look: out := table[x]; }
  archetype APoll(ref x, ref out) {
    poll: either { out := x; } or { goto poll; };
  }
  archetype APollFor(ref x, least) {
    poll: either { await x >= least; } or { goto poll; };
  }
  archetype ASum(ref xs[_], count, ref out) { sum: out := [i \in 1..count |-> xs[i]]; }
  archetype AAddToBoth(ref x, ref y, times) variables i = 0; {
    add: while (i < times) { x := x + 1; y := y + 1; i := i + 1; };
  }
  archetype ATransfer(ref from, ref to) { move: to := to + 1; from := from - 1; }
  archetype AReadOrSet(ref x, ref y, ref other) variables i = 0; {
    set: while (i < 3) { i := i + 1; either { await y < 0; } or { await y < 0; } or { x := i; other := i; }; };
  }
  archetype AAssert(ref x, least) { check: assert x >= least; }
  archetype AEither(ref x, ref other, ref out) {
    choose: either { await x > 0; out := "x"; } or { out := other; };
  }

  variables register = 0;
  process (Counting \in {1, 2}) == instance AIncrement(ref register, 3) mapping register via Persistent;
} *)
====
