---- MODULE ledger ----
EXTENDS Naturals, Sequences, Resources
(* --mpcal ledger {
  archetype ABook(ref sql)
    variables count = 0;
  {
    book: while (count < 20) { count := count + 1; sql := count; }
  }
  variables rows = <<>>;
  fair process (Book = "bank") == instance ABook(ref rows) mapping rows via Statements;
} *)
EachRowOnce == rows = [n \in 1..count |-> n]
====
