---- MODULE orders ----
\* One archetype for each order. It charges the customer, waits for a signal or
\* a deadline, and then ships the item or refunds the money.
EXTENDS Naturals, Sequences, Resources
CONSTANTS Attempts, Pause, Patience,   \* for the programs too
          Ids, MostCalls, EndOfTime    \* only for the model

Order == [item: STRING, cents: 1..1000000]
Signal == [op: {"confirm", "cancel"}]
State == {"charging", "declined", "paid", "shipping", "shipped", "refunding", "refunded"}
Command == [key: STRING, order: Order]
Answer == {"done", "declined"}
Receipt == {"done"}

\* @values Attempts: Nat
\* @values Pause: Nat
\* @values Patience: Nat
\* @values AOrder.self: STRING
\* @values AOrder.order: Order
\* @reads AOrder.api: Calls(Signal)
\* @writes AOrder.api: Replies(State)
\* @writes AOrder.charge: Command
\* @reads AOrder.charge: Results(Answer)
\* @writes AOrder.ship: Command
\* @reads AOrder.ship: Results(Answer)
\* @writes AOrder.refund: Command
\* @reads AOrder.refund: Results(Receipt)

(*
--mpcal orders {
  \* @values AOrder.state: State
  \* @values AOrder.deadline: Nat
  \* @values AOrder.result: Results(Answer)
  archetype AOrder(ref api, ref charge, ref ship, ref refund, ref clock, order)
    variables state = "charging", deadline = 0, result;
  {
    pay:
      call Retry(ref charge, ref clock, [key |-> self, order |-> order], Attempts, Pause, ref result);
    charging:
      if (~result.ok) {
        \* No attempt was answered, but any of them may have taken the money.
        state := "refunding"; goto undo;
      } else if (result.value = "declined") {
        state := "declined"; goto Done;
      } else {
        state := "paid"; deadline := clock + Patience;
      };
    paid:
      either {
        with (c = api) {
          state := IF c.request.op = "confirm" /\ clock < deadline THEN "shipping" ELSE "refunding";
          api := [id |-> c.id, reply |-> state];
        };
      } or {
        await clock >= deadline;
        state := "refunding";
      };
      if (state = "refunding") { goto undo; };
    send:
      call Retry(ref ship, ref clock, [key |-> self, order |-> order], 0, Pause, ref result);
    shipping:
      if (result = Ok("done")) { state := "shipped"; goto Done; }
      else { state := "refunding"; };
    undo:
      call Retry(ref refund, ref clock, [key |-> self, order |-> order], 0, Pause, ref result);
    refunding:
      state := "refunded";
  }

  variables time = NewClock(EndOfTime);

  fair process (TheOrder \in Ids) ==
    instance AOrder(NewEndpoint(Signal, MostCalls),
                    NewTaskWithKey({Ok("done"), Ok("declined"), Failed("timeout")}, "key"),
                    NewTaskWithKey({Ok("done"), Ok("declined"), Failed("timeout")}, "key"),
                    NewTaskWithKey({Ok("done"), Failed("timeout")}, "key"),
                    ref time, [item |-> "tea", cents |-> 100])
    mapping @1 via Endpoint
    mapping @2 via Task
    mapping @3 via Task
    mapping @4 via Task
    mapping time via Clock;
}
*)

EffectsOf(task) == {Effects(task)[i] : i \in DOMAIN Effects(task)}
IsDone(task) == \E e \in EffectsOf(task) : e.certain /\ e.value = "done"
MayBeDone(task) == IsDone(task) \/ \E e \in EffectsOf(task) : ~e.certain

ChargedAtMostOnce == \A id \in Ids : Len(Effects(charge[id])) <= 1
NeverShippedUnpaid == \A id \in Ids : MayBeDone(ship[id]) => IsDone(charge[id])
NeverShippedAndRefunded == \A id \in Ids : ~(MayBeDone(ship[id]) /\ MayBeDone(refund[id]))
NoMoneyKept ==
  \A id \in Ids : pc[id] = "Done" /\ MayBeDone(charge[id]) => IsDone(ship[id]) \/ IsDone(refund[id])

\* A caller who has heard "refunding" gets no parcel.
AnswersHold ==
  \A id \in Ids : \A c \in AnsweredCalls(api[id]) : c.reply = "refunding" => ~MayBeDone(ship[id])

NoLateConfirmation ==
  [][\A id \in Ids : state[id] = "paid" /\ state'[id] = "shipping" => time'.now < deadline[id]]_state

\* The model's time stops at EndOfTime, so later pauses and deadlines cannot end.
OrdersEnd == \A id \in Ids : <>(pc[id] = "Done" \/ TimeIsUp(time))
====
