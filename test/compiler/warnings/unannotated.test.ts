// cspell:ignore vlaue
/** MP919 for what the mappings alone tell. */
import { expect, it } from 'vitest';
import { Source } from '../../../compiler/internals.ts';
import { warningsOf } from './misspellings.ts';

function adviceOn(body: string, ids = 'Ids'): readonly string[] {
  const text = String.raw`---- MODULE Spec ----
EXTENDS Resources
CONSTANT Others
Bank == "bank"
Ids == {"shop", Bank} \cup {"node1"}
(* --mpcal Spec {
  archetype A(ref net[_], ref work, ref clock, ref api) variables result; { a: work := 1; b: ${body} }
  variables network = NewMailboxes(${ids});
  process (P = "shop") == instance A(ref network[_], NewTask({Ok(1)}), NewClock(1), NewEndpoint({1}, 1))
    mapping @1[_] via TcpMailbox mapping @2 via Task mapping @3 via Clock mapping @4 via Endpoint;
} *)
====`;
  return warningsOf(new Source('Spec.tla', text)).map(({ message, hint }) => `${message} ${hint}`);
}

const open = String.raw`Ids \cup Others`;

it.each([
  ['print work.vlaue', 'Did you mean value?'],
  ['result := work; c: print result.price', 'no field price'],
  ['call Retry(ref work, ref clock, 1, 2, 1, ref result); c: print result.vlaue', 'Did you mean value?'],
  ['print api.requests', 'Did you mean request?'],
  ['with (c = api) { api := [id |-> c.id, replay |-> 1] }', 'Did you mean reply?'],
  ['net["Shop"] := 1', 'Did you mean "shop"?'],
  ['net["auditor"] := 1', 'There is no mailbox "auditor".'],
  ['print net["banks"]', 'Did you mean "bank"?'],
  ['net["Shop"] := 1', 'Did you mean "shop"?', open],
])('%s gets a warning', (body, advice, ids?: string) => {
  expect(adviceOn(body, ids)).toEqual([expect.stringContaining(advice)]);
});

it.each([
  ['with (r = work) { print IF r.ok THEN r.value.price ELSE r.error }'],
  ['result := work; c: print result.value; result := [own |-> 1]; d: print result.own'],
  ['with (c = api) { api := [id |-> c.id, reply |-> c.request.price] }'],
  ['net["bank"] := 1; net["node1"] := net[self]'],
  ['net["auditor"] := 1; net["node2"] := 1', open],
])('%s gets none', (body, ids?: string) => {
  expect(adviceOn(body, ids)).toEqual([]);
});
