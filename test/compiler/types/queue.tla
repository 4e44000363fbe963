---- MODULE queue ----
EXTENDS Integers, Sequences, TLC
CONSTANTS Workers, MaxAttempts, Broker

Submit == "submit"
Calls(R) == [id: Nat, request: R]

\* A client asks for one of these.
Request == [op: {Submit}, id: STRING, tags: SUBSET STRING] \cup [op: {"status"}, id: STRING \ {""}]
State == {"queued", "done"}
Job == [state: State, attempts: 0..MaxAttempts, history: Seq(STRING)]
Jobs == [STRING -> Job]
Value == [from: Workers, pair: Int \X BOOLEAN, even: {n \in Nat : n % 2 = 0}]

Twice(n) == 2 * n
Apply(F(_), x) == F(x)
NewJob == [state |-> "queued", attempts |-> 0, history |-> <<>>]

\* @values Workers: SUBSET STRING
\* @values MaxAttempts: Nat
(*
--mpcal queue {
  mapping macro Input {
    read { with (id \in {"a", "b"}) { yield [id |-> 1, request |-> [op |-> Submit, id |-> id, tags |-> {}]] } }
    write { yield $value }
  }

  macro report(to, x) { to := x }

  procedure Send(ref link[_], message) { send: link[Broker] := message; return }

  \* @reads ABroker.api: Calls(Request)
  \* @values ABroker.jobs: Jobs
  (* @values ABroker.limit: 1..10 *)
  archetype ABroker(ref api, ref jobs, ref log, limit) {
    take: with (c = api) {
      jobs := (c.request.id :> NewJob) @@ jobs;
      report(log, limit);
    }
  }

  \* @values AWorker.self: Workers
  \* @indices AWorker.net: STRING
  \* @writes AWorker.net: Value
  archetype AWorker(ref net[_]) {
    work: call Send(ref net[_], [from |-> self, pair |-> <<-1, TRUE>>, even |-> Twice(MaxAttempts)]);
  }

  variables table = <<>>, count = 0, next = count + 1, inbox = [id \in {Broker} |-> 0], coin \in BOOLEAN;

  process (B = Broker) == instance ABroker(0, ref table, ref next, 3) mapping @1 via Input;
  process (W \in Workers) == instance AWorker(ref inbox[_]);
}
*)
Tossed == coin \in BOOLEAN
====
