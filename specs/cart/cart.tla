---- MODULE cart ----
\* A shopping cart that several devices change, also while they are offline.
\* Each has a replica of an add-wins set, so an item that one device removes
\* while another adds it stays in the cart.
EXTENDS Naturals, Resources
CONSTANTS Devices, Goods, MostCalls

Item == STRING
Items == SUBSET Item
Request == [op: {"add", "remove"}, item: Item]

\* @reads ADevice.api: Calls(Request)
\* @writes ADevice.api: Replies(Items)
\* @reads ADevice.cart: Items
\* @writes ADevice.cart: SetCommands(Item)
\* @writes ADevice.screen: Items

(*
--mpcal cart {
  archetype ADevice(ref api, ref cart, ref screen)
    variables shown = {};
  {
    serve: while (TRUE) {
      \* @fair
      either {
        with (c = api, item = c.request.item) {
          cart := IF c.request.op = "add" THEN AddElement(item) ELSE RemoveElement(item);
          api := [id |-> c.id, reply |-> cart];
        };
      } or {
        await cart # shown;
        shown := cart;
        screen := shown;
      };
    };
  }

  variables basket = DurableCrdt(NewAddWinsSet);

  fair process (Device \in Devices) ==
    instance ADevice(NewEndpoint([op: {"add", "remove"}, item: Goods], MostCalls), ref basket, {})
    mapping @1 via Endpoint
    mapping basket via Crdt;
}
*)

AllCalls == UNION {AnsweredCalls(api[device]) : device \in Devices}
ItemsOf(op, calls) == {c.request.item : c \in {one \in calls : one.request.op = op}}
\* A call whose answer a crash has lost may still have taken effect.
Asked(op) == ItemsOf(op, UNION {CallsSoFar(api[device]) : device \in Devices})

AnswersShowTheChange == \A c \in AllCalls : c.request.item \in c.reply <=> c.request.op = "add"

NothingAppears == \A device \in Devices : shown[device] \subseteq Asked("add")

\* A remove cancels only the adds that its device has seen, and no device has seen a new one.
AddsWin ==
  [][\A device \in Devices : \A c \in AnsweredCalls(api'[device]) \ AnsweredCalls(api[device]) :
       c.request.op = "add" => c.request.item \in CrdtValue(basket')]_api

NoItemLost == ItemsOf("add", AllCalls) \ Asked("remove") \subseteq CrdtValue(basket)

ScreensAgree == <>[](\A device \in Devices : shown[device] = CrdtValue(basket))
====
