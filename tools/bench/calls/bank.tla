---- MODULE bank ----
EXTENDS Naturals, TLC, Resources

Deposit == [account: STRING, amount: Nat]
Receipt == [account: STRING, balance: Nat]
\* @reads ABank.calls: Calls(Deposit)
\* @writes ABank.answers: Replies(Receipt)

(*
--mpcal bank {
  \* Both parameters may be one endpoint.
  archetype ABank(ref calls, ref answers)
    variables balances = <<>>;
  {
    serve: while (TRUE) {
      with (c = calls, account = c.request.account) {
        if (account \in DOMAIN balances) { balances[account] := @ + c.request.amount; }
        else { balances := balances @@ (account :> c.request.amount); };
        answers := [id |-> c.id, reply |-> [account |-> account, balance |-> balances[account]]];
      };
    };
  }
}
*)
====
