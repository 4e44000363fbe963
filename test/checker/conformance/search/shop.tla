---- MODULE shop ----
(* Two shops, each a node with one durable archetype for each order, and a clerk that stores nothing. *)
EXTENDS Naturals, Resources
Orders == {1, 2, 3, 4, 11, 12}
ShopOf(id) == IF id \in {1, 2, 3, 4, 100} THEN 100 ELSE 110
(* --mpcal shop {
  procedure Try(ref charge, ref isPaid, ref tries) {
    ask: charge := tries; tries := tries + 1;
    learn: isPaid := charge.ok;
    return;
  }
  procedure Pay(ref charge, ref isPaid) variables tries = 0; {
    retry: while (~isPaid) { call Try(ref charge, ref isPaid, ref tries); };
    paid: return;
  }
  archetype AOrder(ref api, ref charge, ref sales[_], ref visits[_]) variables isPaid = FALSE, price \in 1..2; {
    pay: call Pay(ref charge, ref isPaid);
    book: sales[ShopOf(self)] := sales[ShopOf(self)] + price;
    visit: visits[ShopOf(self)] := visits[ShopOf(self)] + 1;
    tell: with (c = api) { api := [id |-> c.id, reply |-> isPaid]; };
    tip: sales[ShopOf(self)] := sales[ShopOf(self)] + 10;
  }
  archetype AClerk(ref desk) variables served = 0; {
    serve: while (TRUE) { with (c = desk) { served := served + 1; desk := [id |-> c.id, reply |-> served]; } }
  }
  variables total = [id \in {100, 110} |-> 0], count = [id \in {100, 110} |-> 0];
  process (Order \in Orders) == instance AOrder(NewEndpoint({0}, 1), NewTask({Ok(TRUE)}), ref total[_], ref count[_])
    mapping @1 via Endpoint mapping @2 via Task mapping total[_] via Persistent;
  process (Clerk \in {100, 110}) == instance AClerk(NewEndpoint({0}, 1)) mapping @1 via Endpoint;
} *)
BookedIsPaid == \A id \in Orders : pc[id] \in {"book", "visit", "tell", "tip"} => isPaid[id]
====
