---- MODULE pbstore ----
\* A key-value store with one primary. It answers a call once its backups have
\* the same data. A replicated variable, the view, says who may take over. So a
\* wrong suspicion costs time, but never a write.
EXTENDS Naturals, FiniteSets, TLC, Resources
CONSTANTS Servers, MostEpochs, MostMessages

\* Each epoch has one primary. The holders have every write that was answered.
View == [epoch: Nat, holders: SUBSET Servers]
Data == [STRING -> STRING]
Store == [epoch: Nat, step: Nat, data: Data]

Request == [op: {"get"}, key: STRING] \cup [op: {"put"}, key: STRING, value: STRING]
Reply == [outcome: {"ok"}, value: STRING] \cup [outcome: {"not primary", "unknown"}]
Message == [type: {"change", "copy", "ack", "refusal"}, from: Servers, epoch: Nat, step: Nat, data: Data]

\* @values Servers: SUBSET STRING
\* @reads AServer.api: Calls(Request)
\* @writes AServer.api: Replies(Reply)
\* @values AServer.net: Message
\* @values AServer.view: View
\* @values AServer.store: Store

First == CHOOSE server \in Servers : TRUE
Empty == [epoch |-> 0, step |-> 0, data |-> <<>>]
IsNewer(a, b) == a.epoch > b.epoch \/ (a.epoch = b.epoch /\ a.step > b.step)
Letter(type, from, s, data) == [type |-> type, from |-> from, epoch |-> s.epoch, step |-> s.step, data |-> data]
ValueIn(data, key) == IF key \in DOMAIN data THEN data[key] ELSE ""

(*
--mpcal pbstore {
  archetype AServer(ref api, ref net[_], ref view, ref store, ref beat, ref silence)
    variables holders = {},    \* those of the view, while this server is the primary
              open = {},       \* the call that waits for the backups, if any
              change = <<>>,   \* what the last step has written
              unsent = {},     \* the servers that are to get this step
              acks = {};       \* the servers that have it
  {
    follow: while (TRUE) {
      \* @fair
      either {
        with (m = net[self], s = store) {
          if (m.type \in {"change", "copy"}) {
            if (m.type = "copy" /\ IsNewer(m, s)) {
              store := [epoch |-> m.epoch, step |-> m.step, data |-> m.data];
            } else if (m.epoch = s.epoch /\ m.step = s.step + 1) {
              store := [s EXCEPT !.step = m.step, !.data = m.data @@ @];
            };
            net[m.from] := Letter(IF store.epoch = m.epoch /\ store.step >= m.step THEN "ack" ELSE "refusal",
                                  self, store, <<>>);
            if (m.epoch >= s.epoch) { silence := FALSE; };
          };
        };
      } or {
        with (c = api) { api := [id |-> c.id, reply |-> [outcome |-> "not primary"]]; };
      } or {
        await silence;
        silence := FALSE;
        with (v = view) {
          await self \in v.holders;
          view := [v EXCEPT !.epoch = @ + 1];
          store := [store EXCEPT !.epoch = v.epoch + 1, !.step = 0];
          holders := v.holders;
        };
        acks := {self};
        unsent := Servers \ {self};
        beat := FALSE;
        goto lead;
      };
    };

    lead: while (holders # {}) {
      \* @fair
      either {
        \* A get takes a step too. Its acks show that no holder has taken over.
        await open = {};
        with (c = api) {
          open := {c};
          change := IF c.request.op = "put" THEN c.request.key :> c.request.value ELSE <<>>;
        };
        store := [store EXCEPT !.step = @ + 1, !.data = change @@ @];
        acks := {self};
        unsent := Servers \ {self};
        beat := FALSE;
      } or {
        await unsent # {};
        with (to = CHOOSE id \in unsent : TRUE) {
          net[to] := Letter("change", self, store, change);
          unsent := unsent \ {to};
        };
      } or {
        with (m = net[self], s = store) {
          if (m.epoch > s.epoch) {
            holders := {};
          } else if (m.type = "refusal") {
            net[m.from] := Letter("copy", self, s, s.data);
          } else if (m.type = "ack" /\ ~IsNewer(s, m)) {
            acks := acks \cup {m.from};
          };
        };
        if (open # {} /\ holders # {} /\ holders \subseteq acks) {
          with (c \in open) {
            api := [id |-> c.id, reply |-> [outcome |-> "ok", value |-> ValueIn(store.data, c.request.key)]];
          };
          open := {};
        };
      } or {
        \* The step goes out again, which also shows that the primary lives.
        await beat;
        beat := FALSE;
        unsent := Servers \ {self};
        \* Silent servers leave the view, and others join. One backup always stays.
        if (acks # holders /\ Cardinality(acks) > 1) {
          if (view.epoch = store.epoch) {
            view := [epoch |-> store.epoch, holders |-> acks];
            holders := acks;
          } else {
            holders := {};
          };
        };
      };
    };
    \* Another server has taken over. It may or may not have the open call's write.
    if (open # {}) { with (c \in open) { api := [id |-> c.id, reply |-> [outcome |-> "unknown"]]; }; };
    open := {};
    change := <<>>;
    unsent := {};
    acks := {};
    silence := FALSE;
    goto follow;
  }

  variables
    network = NewBoundedMailboxes(Servers, 1);
    shared = [epoch |-> 0, holders |-> Servers];

  fair process (Server \in Servers) ==
    instance AServer(NewEndpoint({[op |-> "put", key |-> "k", value |-> "v"]}, IF Server = First THEN 1 ELSE 0),
                     ref network[_], ref shared, Empty, NewTimer, NewTimer)
    mapping @1 via Endpoint
    mapping network[_] via RelaxedMailbox
    mapping shared via Replicated
    mapping @4 via Persistent
    mapping @5 via Timer
    mapping @6 via Timer;
}
*)

\* Keys are never deleted, so a holder that lacks one has lost a write.
NoWriteLost ==
  \A server \in Servers, holder \in shared.holders : \A c \in AnsweredCalls(api[server]) :
    c.request.op = "put" /\ c.reply.outcome = "ok" => c.request.key \in DOMAIN store[holder].data

OnePrimaryPerEpoch ==
  \A a, b \in Servers : pc[a] = "lead" /\ pc[b] = "lead" /\ store[a].epoch = store[b].epoch => a = b

TwoCopies == Cardinality(shared.holders) >= 2

\* Bounds the model. Only the first primary gets a call.
IsSmall ==
  /\ shared.epoch <= MostEpochs
  /\ \A server \in Servers \ {First} : pc[server] = "lead" => store[server].epoch > 1
  /\ Cardinality(UNION {{<<id, m>> : m \in Unread(network[id])} : id \in Servers}) <= MostMessages
====
