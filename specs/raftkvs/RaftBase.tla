------------------------------------------------ MODULE RaftBase -------------------------------------------------
(* Roles, placeholders, and helpers for numbers and functions. *)
EXTENDS Integers, Sequences, FiniteSets, Bags, TLC

Follower  == "follower"
Candidate == "candidate"
Leader    == "leader"

\* No server, client or session.
Nil == 0

\* No key or value.
NoValue == ""

\* An unknown name of a cluster or a directory. As an address, it means the one in the configuration file.
Unknown == ""

Lesser(a, b)  == IF a < b THEN a ELSE b
Greater(a, b) == IF a > b THEN a ELSE b

RECURSIVE MinAcc(_, _)
MinAcc(s, e1) == IF s = {} THEN e1 ELSE LET e2 == CHOOSE e \in s : TRUE IN MinAcc(s \ {e2}, Lesser(e1, e2))

RECURSIVE MaxAcc(_, _)
MaxAcc(s, e1) == IF s = {} THEN e1 ELSE LET e2 == CHOOSE e \in s : TRUE IN MaxAcc(s \ {e2}, Greater(e1, e2))

\* The least element of a non-empty set.
Min(s) == LET e == CHOOSE e \in s : TRUE IN MinAcc(s \ {e}, e)

\* The greatest element of a non-empty set.
Max(s) == LET e == CHOOSE e \in s : TRUE IN MaxAcc(s \ {e}, e)

Without(f, key) == [k \in DOMAIN f \ {key} |-> f[k]]

RECURSIVE SumFrom(_, _, _)
SumFrom(numbers, n, sum) == IF n > Len(numbers) THEN sum ELSE SumFrom(numbers, n + 1, sum + numbers[n])

SumOver(items, Of(_)) == SumFrom([n \in 1..Len(items) |-> Of(items[n])], 1, 0)

\* Extends a sequence to length n.
Padded(s, n, filler) == [k \in 1..Greater(n, Len(s)) |-> IF k <= Len(s) THEN s[k] ELSE filler]
==================================================================================================================
