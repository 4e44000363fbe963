import { describe, expect, it } from 'vitest';
import { notesOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('the id of an answer', () => {
  const serving = (code: string, others = ''): Case => ({
    algorithm: tla`define { Answer(to, value) == [id |-> to, reply |-> value] }
      procedure Keep(ref place, value) { keep: place := value; return; }
      procedure Pass(ref place, value) { pass: call Keep(ref place, value); return; }
      procedure Reply(ref to, asked) { reply: to := [id |-> asked.id, reply |-> 0]; return; }
      archetype A(ref api, ref second, ref net[_], ref out, ref back) variables c, d, n = 0, kept = <<>>; {
        a: c := api; d := second; b: ${code};
      }
      archetype Echo(ref net[_]) { echo: with (m = net[self]) { net[1] := [ticket |-> m[1]] } }
      variables calls = NewEndpoint({7}, 1), more = NewEndpoint({7}, 1), network = NewMailboxes(1..2), left = 0, right = 0;
      process (P = 1) == instance A(ref calls, ref more, ref network[_], ref left, ref right)
        mapping @1 via Endpoint mapping @2 via Endpoint mapping @3[_] via TcpMailbox;
      process (Q = 2) == instance Echo(ref network[_]) mapping @1[_] via TcpMailbox; ${others}`,
  });

  it.each([
    'n := n + 1; api := [id |-> n, reply |-> c.request]',
    'n := n + 1; api := Answer(n, c.request)',
    'n := n + 1; api := IF n = 1 THEN Answer(n, c.request) ELSE Answer(n, 0)',
    'n := n + 1; with (answer = [id |-> n, reply |-> c.request]) { api := answer }',
    'kept := [count |-> 1, last |-> c.request]; e: api := Answer(kept.count, 0)',
    'kept := Append(kept, c); api := [id |-> Len(kept), reply |-> 0]',
    'api := [id |-> d.id, reply |-> c.request]',
    'second := [id |-> d.id, reply |-> c]; api := [id |-> d.id, reply |-> 0]',
  ])('is doubted if it comes from no call of that endpoint: %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([
      expect.stringContaining('does not come from a read of calls'),
    ]);
  });

  it.each([
    'api := [id |-> c.id, reply |-> d.request]; second := Answer(d.id, c.request)',
    'api := [id |-> c["id"], reply |-> 0]',
    'api := LET to == c.id IN [id |-> to, reply |-> 0]',
    'kept := [rider |-> c, driver |-> d]; e: api := Answer(kept.rider.id, 0)',
    tla`kept := c.id :> 0; e: with (id \in DOMAIN kept) { api := Answer(id, 0) }`,
    tla`kept := {c}; e: api := Answer((CHOOSE one \in kept : TRUE).id, 0)`,
    'kept := SelectSeq(<<c>>, LAMBDA one : one.request = 7); e: api := Answer(Head(kept).id, 0)',
    'net[2] := <<c.id>>; e: api := [id |-> net[self].ticket, reply |-> 0]',
    'kept := c; e: kept := [request |-> kept]; f: api := Answer(kept.request.id, 0)',
    'call Pass(ref n, c.id); e: api := Answer(n, 0)',
    'call Reply(ref api, c); e: call Reply(ref second, d)',
  ])('may travel: %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([]);
  });

  it('may travel through an ordinary process', async () => {
    const mover = 'process (M = 3) { move: await left # 0; right := left }';
    expect(
      await notesOf('call-id', serving('out := c.id; e: await back # 0; api := Answer(back, 0)', mover)),
    ).toEqual([]);
  });
});
