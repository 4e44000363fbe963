----------------------------------------------- MODULE RaftSweeps ------------------------------------------------
(* A sweep is an entry whose changes outweigh half of the history, such as a large delete. It may push out changes that
   watchers have not had yet, and even its own. So a leader remembers its last sweeps: the history before each, and
   enough to tell which ranges it left alone. *)
EXTENDS RaftPast, RaftLog

MaxSweeps == 8

\* Between two states of the machine, there was a sweep, or several entries that together weigh as much.
IsSwept(before, after) ==
  before.revision + 1 < after.history.oldest \/ after.history.size - before.history.size > after.history.room \div 2

(* News say which ranges may have changed. Some keys were `written`. Any others were only deleted, so a range has
   fewer keys `after` than `before` if it lost one. *)

\* The news since a revision, as far as the history knows them.
NewsSince(revision, xsm) ==
  LET history == xsm.history
  IN [isKnown |-> revision + 1 >= history.oldest /\ revision >= GapOf(xsm).to, before |-> {}, after |-> {},
      written |-> {history.changes[n].key : n \in PositionOf(history, revision + 1)..(history.next - 1)}]

MayTouch(news, range) ==
  \/ ~news.isKnown
  \/ CountIn(news.written, range) > 0
  \/ news.before # {} /\ CountIn(news.before, range) # CountIn(news.after, range)

RECURSIVE KeysPutBy(_)
KeysPutBy(ops) ==
  UNION {CASE ops[n].op = "put" -> {ops[n].key}
           [] ops[n].op = "txn" -> KeysPutBy(ops[n].success \o ops[n].failure)
           [] OTHER -> {} : n \in 1..Len(ops)}

\* The news of one command. They need no history, unless that has all its changes, and these are few.
NewsOf(cmd, before, after) ==
  IF before.revision + 1 >= after.history.oldest /\ after.history.next - before.history.next <= Stride
  THEN NewsSince(before.revision, after)
  ELSE [isKnown |-> cmd.type \in {Batch, Expire, Put, CompareAndSet, Delete},
        before |-> DOMAIN before.data, after |-> DOMAIN after.data,
        written |-> CASE cmd.type = Batch -> KeysPutBy(cmd.ops) [] cmd.type = Expire -> {} [] OTHER -> {cmd.key}]

\* A sweep has the `history` and the `revision` before it, its `last` revision, and its `news`. It is kept until other
\* entries than sweeps have filled the history again, at the size `until`.
WithSweep(sweeps, news, before, after) ==
  LET growth == after.history.size - before.history.size
      kept   == IF Len(sweeps) < MaxSweeps THEN sweeps ELSE Tail(sweeps)
  IN Append([n \in 1..Len(kept) |-> [kept[n] EXCEPT !.until = @ + growth]],
            [history |-> before.history, revision |-> before.revision, last |-> after.revision, news |-> news,
             until |-> after.history.size + after.history.room])

Recent(sweeps, xsm) == SelectSeq(sweeps, LAMBDA sweep : xsm.history.size <= sweep.until)
==================================================================================================================
