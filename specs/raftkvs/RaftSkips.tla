------------------------------------------------ MODULE RaftSkips ------------------------------------------------
(* A leader's side of a recovery: when it needs a Skip, and what it puts into that entry.

   There are two scales. Servers of level 6 skip to 500 times the Unix time, which has 15 digits. Lua and other clients
   keep only 14, so later ones use a short scale. But a store must never return from the long scale to the short one,
   and data of level 6 cannot show whether their cluster has skipped since. So they stay on the long scale.

   `remembered` is what a server had noted before it started: the last `revision` that it had applied, and whether its
   store had the short scale (`isShort`). The second outlives its directory. *)
EXTENDS RaftLevels, RaftStateMachine

\* The short scale counts from the start of 2025, and has 14 digits until 2056.
ShortEpochSeconds == 1735689600

\* No store writes faster than this on average.
ShortRevisionsPerMillisecond == 100

\* The long scale has been beyond 5 * 10^14 since 2001. The short one never gets there.
IsLongRevision(revision) == revision \div 1000000 >= 500000000

HasShortScale(xsm) == LevelOf(xsm) >= RenumberingLevel /\ (HasRevisions(xsm) => ~IsLongRevision(xsm.revision))

\* The time for which RevisionAt gives the short scale. So servers of level 6 apply the entry alike.
ShortTime(time) ==
  IF RevisionAt(time) = 0 \/ time \div 1000 < ShortEpochSeconds THEN 0
  ELSE (time - 1000 * ShortEpochSeconds) \div (RevisionsPerMillisecond \div ShortRevisionsPerMillisecond)

\* A recovery stands in this term instead of `term`: the milliseconds since the start of 2025. No cluster holds an election
\* in every millisecond. A term that is ahead of the clock jumps by 1,000.
RecoveryTerm(term, time) ==
  IF ShortTime(time) = 0 THEN term ELSE Greater(term + 1000, time - 1000 * ShortEpochSeconds)

SkipCommand(time, isShort) == Command(Skip) @@ [at |-> IF isShort THEN ShortTime(time) ELSE time]

\* The last revision that a server knows to be committed. A restart loses commitIndex, but not `remembered`.
SureRevision(xsm, remembered) ==
  IF "sure" \in DOMAIN xsm THEN xsm.sure
  ELSE Greater(remembered.revision, IF HasRevisions(xsm) THEN xsm.revision ELSE 1)

\* `whole` is the state machine after the whole log. Servers of level 6 remember no revision, so all would be in doubt.
HasDoubt(whole, sure) == LevelOf(whole) >= RenumberingLevel /\ HasRevisions(whole) /\ whole.revision > sure

WithDoubt(whole, sure) == IF HasDoubt(whole, sure) THEN [sure |-> sure] @@ whole ELSE whole

\* The first command of a leader that may lack writes. `level` is that of all members.
RecoveryCommand(whole, sure, time, level) ==
  LET plain == SkipCommand(time, HasShortScale(whole))
  IN IF level >= RenumberingLevel /\ HasDoubt(whole, sure) THEN plain @@ [sure |-> sure] ELSE plain

\* The entries after index `committed` will change revisions that the history has by then.
WillRenumber(xlog, committed) == \E k \in (committed + 1)..LastIndex(xlog) : IsRenumbering(EntryAt(xlog, k).cmd)
==================================================================================================================
