import { describe, expect, test } from 'vitest';
import { pluscalOf } from '../../../compiler/pluscal/index.ts';
import { Source, spanText } from '../../../compiler/source/index.ts';

const tla = String.raw;

/** The statement at which TLC can miss a hang, with the macro whose outcome it chooses. */
function guardsIn(body: string, mailboxes = 'NewMailboxes({1})'): readonly string[] {
  const text = tla`---- MODULE Test ----
EXTENDS Resources
(* --mpcal Test {
  mapping macro Gate { read { await $variable > 0; yield $variable } write { await $value > 0; yield $value } }
  mapping macro Plain { read { yield $variable } write { yield $value } }
  procedure Wait(ref r) { wait: await r = 2; return }
  archetype A(ref in, ref clock, ref timer, ref net[_], ref size[_], ref gate, ref plain, ref out)
  variables a = 0, b = 0; { l: ${body} }
  variables network = ${mailboxes};
  process (P = 1) == instance A(NewInputChannel(1..2, 1), NewClock(2), NewTimer, ref network[_], ref network[_], 0, 0, <<>>)
    mapping @1 via InputChannel mapping @2 via Clock mapping @3 via Timer mapping @4[_] via TcpMailbox
    mapping @5[_] via MailboxLength mapping @6 via Gate mapping @7 via Plain mapping @8 via OutputChannel;
} *)
====`;
  const { diagnostics } = pluscalOf(new Source('Test.tla', text), { findModule: () => undefined });
  return diagnostics
    .filter(({ code, severity }) => code === 'MP907' || severity === 'error')
    .map(({ span, message }) => `${/chooses what (\w+)/.exec(message)?.[1] ?? message}: ${spanText(span)}`);
}

describe('the PlusCal form warns of a statement that may block for only some outcomes of a read', () => {
  test.each([
    ['await in = 1', 'InputChannel: await in = 1'],
    ['a := in; b := a + 1; await b = 2', 'InputChannel: await b = 2'],
    ['with (v = in) { await v = 1; await v = 2 }', 'InputChannel: await v = 1'],
    ['if (in = 1) { await a = 1 }', 'InputChannel: await a = 1'],
    ['if (in = 1) { skip } else { either { skip } or { await a = 1 } }', 'InputChannel: await a = 1'],
    ['if (in = 1) { a := 1 }; await a = 1', 'InputChannel: await a = 1'],
    ['either { skip } or { a := in }; await a = 1', 'InputChannel: await a = 1'],
    [tla`with (v \in 2..in) { skip }`, tla`InputChannel: with (v \in 2..in) { skip }`],
    ['plain := in; await plain = 1', 'InputChannel: await plain = 1'],
    ['if (in = 1) { a := gate }', 'InputChannel: a := gate'],
    ['if (in = 1) { gate := a }', 'InputChannel: gate := a'],
    ['a := net[in]', 'InputChannel: a := net[in]'],
    ['call Wait(ref in)', 'InputChannel: await r = 2'],
    ['await clock = 1', 'Clock: await clock = 1'],
    ['await 1 > clock', 'Clock: await 1 > clock'],
    ['await clock >= in', 'InputChannel: await clock >= in'],
    [tla`await clock >= 1 /\ in = 1`, tla`InputChannel: await clock >= 1 /\ in = 1`],
    ['a := 2 - clock; await a >= 1', 'Clock: await a >= 1'],
    ['if (b = 0) { a := clock }; await a >= 1', 'Clock: await a >= 1'],
    ['await ~timer', 'Timer: await ~timer'],
    ['await size[1] < 1', 'MailboxLength: await size[1] < 1'],
  ])('%s', (body, expected) => {
    expect(guardsIn(body)).toEqual([expected]);
  });

  test('a write to a mailbox blocks only if mailboxes have a capacity', () => {
    const body = 'if (in = 1) { net[1] := 1 }';
    expect(guardsIn(body)).toEqual([]);
    expect(guardsIn(body, 'NewBoundedMailboxes({1}, 1)')).toEqual(['InputChannel: net[1] := 1']);
  });
});

describe('the PlusCal form has no such warning', () => {
  test.each([
    'await a = 0; b := in',
    'a := in; await b = 0',
    'a := in; m: await a = 1',
    'if (in = 1) { a := 1 }; await b = 0',
    'either { a := in } or { await a = 0 }',
    'if (in = 1) { out := clock; a := plain }',
    'await gate = 1',
    'call Wait(ref plain)',
    'await timer',
    'await clock > 1',
    'await 1 <= clock',
    'a := clock; await a >= 1',
    'a := clock; if (b = 0) { b := 1 }; await a >= 1',
    tla`await timer \/ (size[1] > 0 /\ a = 0)`,
  ])('%s', (body) => {
    expect(guardsIn(body)).toEqual([]);
  });
});
