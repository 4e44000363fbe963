------------------------------------------------ MODULE RaftLeases -----------------------------------------------
(* Leases. The keys of a lease are deleted when it is revoked, or when it was not renewed for `ttl` seconds.

   The state machine knows no time. Each grant and each renewal gives its lease the next `stamp`. A leader measures how
   long it has known a stamp, and then logs that the stamp has expired. That has no effect if the lease has another
   stamp by then. So a lease never ends early, however far the servers' clocks differ, and whoever leads.

   `granted` maps each id to [ttl, at, stamp], and `renewals` maps these stamps back to the ids. `at` is the client's
   time of the last renewal. It only serves to show the remaining time. `attached` has a row <<id, key>> for each key
   of a lease. A set in the lease's own row could outgrow a message, and each snapshot would write all of it again. *)
EXTENDS RaftRevisions

\* The unit of the leader's clock. Models use a larger one.
TicksPerSecond == 1000

LeasesOf(xsm) == IF HasRevisions(xsm) THEN xsm.leases ELSE NoLeases

HasLease(xsm, id) == id \in DOMAIN xsm.leases.granted

\* The number of keys that the first n leases have.
AttachedToFirst(leases, n) ==
  IF n = Cardinality(DOMAIN leases.granted) THEN Cardinality(DOMAIN leases.attached)
  ELSE Rank(DOMAIN leases.attached, <<KeyAt(DOMAIN leases.granted, n + 1), NoValue>>)

KeyCount(leases, id) ==
  LET n == Rank(DOMAIN leases.granted, id) IN AttachedToFirst(leases, n + 1) - AttachedToFirst(leases, n)

LeasedKeys(leases, id) ==
  LET skipped == Rank(DOMAIN leases.attached, <<id, NoValue>>)
  IN {KeyAt(DOMAIN leases.attached, skipped + n)[2] : n \in 1..KeyCount(leases, id)}

\* The ids, by the remaining time that their leases show. In seconds, no `at` makes the sum overflow.
ByRemainingTime(granted) ==
  LET ends == {<<granted[id].at \div 1000 + granted[id].ttl, granted[id].at % 1000, granted[id].stamp, id>> :
                 id \in DOMAIN granted}
  IN [n \in 1..Cardinality(ends) |-> KeyAt(ends, n)[4]]

\* Gives a lease the next stamp. A new one has the stamp 0 so far.
Stamped(xsm, id, lease) ==
  LET stamp == xsm.leases.stamp + 1
  IN [xsm EXCEPT !.leases = [@ EXCEPT !.stamp = stamp, !.granted = (id :> [lease EXCEPT !.stamp = stamp]) @@ @,
                                      !.renewals = (stamp :> id) @@ WithoutKey(@, lease.stamp)]]

Granted(xsm, id, ttl, at) == Stamped(xsm, id, [ttl |-> ttl, at |-> at, stamp |-> 0])

Renewed(xsm, id, at) == Stamped(xsm, id, [xsm.leases.granted[id] EXCEPT !.at = at])

\* All keys of the lease go at one revision.
Revoked(xsm, id) ==
  LET lease == xsm.leases.granted[id]
  IN [Deleted(xsm, LeasedKeys(xsm.leases, id), xsm.revision + 1)
        EXCEPT !.leases.granted = WithoutKey(@, id), !.leases.renewals = WithoutKey(@, lease.stamp)]

\* Revokes the leases that still have one of a sequence of stamps.
RECURSIVE Expired(_, _)
Expired(xsm, stamps) ==
  IF stamps = <<>> THEN xsm
  ELSE LET renewals == xsm.leases.renewals
       IN Expired(IF Head(stamps) \in DOMAIN renewals THEN Revoked(xsm, renewals[Head(stamps)]) ELSE xsm, Tail(stamps))

(* A new leader gives each lease its whole time again, but only once for each stamp. So every server keeps `takeovers`:
   when it sees a new leader, it maps its latest stamp to its own time. *)

\* Keeps only those that are the first after some lease's stamp.
WithTakeover(takeovers, leases, now) ==
  LET all       == takeovers @@ (leases.stamp :> now)
      UpTo(s)   == Rank(DOMAIN leases.renewals, s + 1)
      Before(s) == LET n == Rank(DOMAIN all, s) IN IF n = 0 THEN 0 ELSE KeyAt(DOMAIN all, n)
  IN [s \in {t \in DOMAIN all : UpTo(t) > UpTo(Before(t))} |-> all[s]]

\* A time at which this server knew the stamp.
KnownSince(takeovers, stamp, now) ==
  LET n == Rank(DOMAIN takeovers, stamp)
  IN IF n = Cardinality(DOMAIN takeovers) THEN now ELSE takeovers[KeyAt(DOMAIN takeovers, n + 1)]

(* The leader's deadlines are a set of <<time, stamp>>. *)

\* One step times the stamps after `timed` up to this one.
NextTimed(leases, timed) ==
  LET last == Rank(DOMAIN leases.renewals, timed + 1) + MaxApply
  IN IF last < Cardinality(DOMAIN leases.renewals) THEN KeyAt(DOMAIN leases.renewals, last) ELSE leases.stamp

\* Adds their deadlines. Those of outdated stamps are dropped once they are the majority.
WithDeadlines(deadlines, takeovers, leases, timed, now) ==
  LET stamps  == DOMAIN leases.renewals
      new     == {KeyAt(stamps, n) : n \in (Rank(stamps, timed + 1) + 1)..Rank(stamps, NextTimed(leases, timed) + 1)}
      current == IF Cardinality(deadlines) > 2 * Cardinality(stamps) THEN {d \in deadlines : d[2] \in stamps}
                 ELSE deadlines
      Ticks(s) == TicksPerSecond * leases.granted[leases.renewals[s]].ttl
  IN current \cup {<<KnownSince(takeovers, s, now) + Ticks(s), s>> : s \in new}

\* The first deadlines that are before `now`. A clock rounds down, so one that equals `now` may not have passed.
\* `now` is only compared, so that the leader can sleep until the first one.
RECURSIVE OverdueAfter(_, _, _)
OverdueAfter(deadlines, now, found) ==
  IF Len(found) = Lesser(MaxApply, Cardinality(deadlines)) THEN found
  ELSE LET next == KeyAt(deadlines, Len(found) + 1)
       IN IF now > next[1] THEN OverdueAfter(deadlines, now, Append(found, next)) ELSE found

Overdue(deadlines, now) == OverdueAfter(deadlines, now, <<>>)

\* The weight of the changes that a stamp's expiry makes, or some weight above `most`.
ExpiryWeight(xsm, stamp, most) ==
  LET id   == xsm.leases.renewals[stamp]
      rows == KeyCount(xsm.leases, id) * ChangeWeight
  IN IF stamp \notin DOMAIN xsm.leases.renewals THEN 0
     ELSE IF rows > most THEN rows
     ELSE rows + SumOver(InOrder(LeasedKeys(xsm.leases, id)), LAMBDA key : Len(key) + Len(xsm.data[key]))

\* The first n of those deadlines, and as many more as weigh `most`. A heavier lease expires alone.
RECURSIVE Bearable(_, _, _, _)
Bearable(overdue, xsm, n, most) ==
  LET rest == most - ExpiryWeight(xsm, overdue[n + 1][2], most)
  IN IF n = Len(overdue) \/ (rest < 0 /\ n > 0) THEN SubSeq(overdue, 1, n) ELSE Bearable(overdue, xsm, n + 1, rest)

\* The stamps of those deadlines that their leases still have.
CurrentStamps(overdue, leases) ==
  SelectSeq([n \in 1..Len(overdue) |-> overdue[n][2]], LAMBDA stamp : stamp \in DOMAIN leases.renewals)
==================================================================================================================
