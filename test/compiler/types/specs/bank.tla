---- MODULE bank ----
\* Accounts behind an endpoint, with a journal that an auditor reads.
EXTENDS Integers, Sequences, FiniteSets, TLC, Resources

Request == [action: {"deposit", "withdraw"}, account: STRING, amount: Nat]
      \cup [action: {"open", "freeze"}, account: STRING]
Account == [balance: Int, state: {"active", "frozen"}, flags: SUBSET {"overdrawn", "fresh"}]
Answer == [outcome: {"done"}, balance: Int] \cup [outcome: {"denied"}, reason: {"unknown", "locked"}]
Entry == {"credit", "debit"} \X [account: STRING, amount: Nat]
\* @reads ATeller.api: Calls(Request)
\* @writes ATeller.api: Replies(Answer)
\* @values ATeller.accounts: [STRING -> Account]
\* @values ATeller.journal: Seq(Entry)
\* @writes AAuditor.report: [level: {"fine", "alarm"}, total: Int]

Sign == [deposit |-> 1, withdraw |-> -1]
Side(r) == CASE r.action = "deposit" -> "credit" [] r.action = "withdraw" -> "debit"
Denied(why) == [outcome |-> "denied", reason |-> why]
Put(f, k, v) == [x \in DOMAIN f \cup {k} |-> IF x = k THEN v ELSE f[x]]
RECURSIVE Fold(_, _, _)
Fold(total, s, sign) ==
  IF s = <<>> THEN total
  ELSE Fold(total + (IF Head(s)[1] = "credit" THEN sign ELSE -sign) * Head(s)[2].amount, Tail(s), sign)
Map(s, F(_)) == [i \in DOMAIN s |-> F(s[i])]

(* --mpcal bank {
  macro Respond(c, answer) { api := [id |-> c.id, reply |-> answer] }
  archetype ATeller(ref api, ref journal) variables accounts = <<>>; {
    serve: while (TRUE) {
      with (c = api, r = c.request, name = r.account) {
        if (r.action = "open") {
          accounts := Put(accounts, name, [balance |-> 0, state |-> "active", flags |-> {"fresh"}]);
          Respond(c, [outcome |-> "done", balance |-> 0]);
        } else if (name \notin DOMAIN accounts) {
          Respond(c, Denied("unknown"));
        } else if (r.action = "freeze" \/ accounts[name].state = "frozen") {
          accounts[name].state := "frozen";
          Respond(c, Denied("locked"));
        } else {
          with (after = accounts[name].balance + Sign[r.action] * r.amount) {
            accounts := [accounts EXCEPT ![name].balance = after,
                           ![name].flags = (@ \ {"fresh"}) \cup IF after < 0 THEN {"overdrawn"} ELSE {}];
            journal := journal \o << <<Side(r), [account |-> name, amount |-> r.amount]>> >>;
            Respond(c, [outcome |-> "done", balance |-> after]);
          };
        };
      };
    };
  }
  archetype AAuditor(ref journal, ref report) variables verdict = [level |-> "fine", total |-> 0]; {
    add: verdict.total := Fold(0, journal, 1);
    judge: if (verdict.total < 0 \/ \E i \in DOMAIN journal : Map(journal, LAMBDA e : e[2].amount)[i] > 9) {
      verdict.level := "alarm";
    };
    tell: report := verdict;
  }
  variables entries = <<>>, reports = <<>>,
    front = NewEndpoint([action: {"open", "freeze"}, account: {"a"}]
                        \cup {[action |-> "withdraw", account |-> "a", amount |-> 1]}, 2);
  process (Teller = 1) == instance ATeller(ref front, ref entries) mapping front via Endpoint;
  process (Auditor = 2) == instance AAuditor(ref entries, ref reports) mapping reports via OutputChannel;
} *)

Flagged == \A a \in DOMAIN accounts : accounts[a].balance < 0 => "overdrawn" \in accounts[a].flags
Alarmed == \A i \in DOMAIN reports : reports[i].total < 0 => reports[i].level = "alarm"
Opens == \A c \in AnsweredCalls(front) : c.request.action = "open" => c.reply.outcome = "done"
====
