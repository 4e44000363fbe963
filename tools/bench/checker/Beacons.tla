------------------------------ MODULE Beacons ------------------------------
(* A cellular automaton on a square. Every board is an initial state, and a   *)
(* recursive sum counts the neighbours. The sum reads the whole board, so a  *)
(* cache of its results only costs time.                                     *)
EXTENDS Integers
VARIABLE board

Cells == (1..4) \X (1..4)
Offsets == ({-1, 0, 1} \X {-1, 0, 1}) \ {<<0, 0>>}
light[<<x, y>> \in (0..5) \X (0..5)] == IF <<x, y>> \in Cells /\ board[<<x, y>>] THEN 1 ELSE 0

RECURSIVE Add(_, _)
Add(f, keys) == IF keys = {} THEN 0 ELSE LET key == CHOOSE k \in keys : TRUE IN f[key] + Add(f, keys \ {key})

Seen(cell) == Add(light, {<<cell[1] + dx, cell[2] + dy>> : <<dx, dy>> \in Offsets})

Init == board \in [Cells -> BOOLEAN]
Next == board' = [cell \in Cells |-> IF board[cell] THEN Seen(cell) \in {1, 2} ELSE Seen(cell) = 2]
=============================================================================
