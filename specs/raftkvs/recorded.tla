------------------------------ MODULE recorded ------------------------------
(* raftkvs as the servers run it, for `mpcal-ts trace validate`. This module *)
(* defines the constant operators that the host implements, and recovery.    *)
EXTENDS raftkvs

\* In mpcal-ts, CHOOSE takes the least element. That is the servers' order of keys.
Least(s) == CHOOSE e \in s : TRUE
Greatest(s) == CHOOSE e \in s : \A other \in s : Least({e, other}) = other

RECURSIVE FirstOf(_, _)
FirstOf(s, count) == IF s = {} \/ count = 0 THEN <<>> ELSE <<Least(s)>> \o FirstOf(s \ {Least(s)}, count - 1)

\* These two match the servers while a snapshot or a list fits into one message of 1 MiB.
WholeSnapshot(xsm, after) ==
    [field \in DOMAIN xsm \cap {"data", "sessions", "receipts"} |-> xsm[field]] @@
    (IF HasRevisions(xsm) THEN [store |-> StoreOf(xsm)] ELSE <<>>) @@
    [isLast |-> TRUE,
     last |-> CASE HasRevisions(xsm) -> <<>>
                [] HasReceipts(xsm) -> <<"recent", Greatest(DOMAIN xsm.receipts.recent)>>
                [] DOMAIN xsm.sessions # {} -> <<"sessions", Greatest(DOMAIN xsm.sessions)>>
                [] DOMAIN xsm.data # {} -> <<"data", Greatest(DOMAIN xsm.data)>>
                [] OTHER -> after]

WholeListing(cmd, data, keys) ==
    LET HasPrefix(k) == cmd.key = "" \/ (Len(k) >= Len(cmd.key) /\ SubSeq(k, 1, Len(cmd.key)) = cmd.key)
        found == FirstOf({k \in keys : HasPrefix(k) /\ Least({k, cmd.from}) = cmd.from}, cmd.limit)
    IN [k \in DOMAIN found |-> <<found[k], data[found[k]]>>]

\* The variables that a restarted server computes from its disk.
Recovered ==
    LET Log(i) == [index |-> plog[i].dropped, term |-> snapshot[i].start.term, entries |-> plog[i].entries]
        Config(i) == LastMembers(Log(i), snapshot[i].members)
    IN [log         |-> [i \in ServerSet |-> Log(i)],
        members     |-> [i \in ServerSet |-> Config(i)],
        reachable   |-> [i \in ServerSet |-> Config(i).voters],
        nextIndex   |-> [i \in ServerSet |-> [j \in DOMAIN Config(i).servers |-> 1]],
        matchIndex  |-> [i \in ServerSet |-> [j \in DOMAIN Config(i).servers |-> 0]],
        commitIndex |-> [i \in ServerSet |-> snapshot[i].index],
        sm          |-> [i \in ServerSet |-> snapshot[i].sm],
        smDomain    |-> [i \in ServerSet |-> DOMAIN snapshot[i].sm.data]]
=============================================================================
