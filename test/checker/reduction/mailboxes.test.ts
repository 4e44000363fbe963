import { describe, expect, it } from 'vitest';
import type { Reduction } from '../../../checker/model/index.ts';
import { reductionOf } from '../../../checker/model/index.ts';
import type { Case } from './cases.ts';
import { both, countsOf, modelOf, resultOf } from './cases.ts';
import type { RandomMailbox } from './random-mailboxes.ts';
import { commuting, interfering } from './random-mailboxes.ts';

const tla = String.raw;
const { queue, boundedQueue, bag, tcp, relaxed } = commuting;

/** Each process has its steps, and shows its locals at the end. `raw` is the same variable through another macro. */
function system({ macro, other, initial }: RandomMailbox, steps: readonly string[], name = 'Mail'): Case {
  const isOwn = macro.includes('{');
  const instances = steps.map(
    (_, id) =>
      `process (P${id} = ${id}) == instance A${id}(ref net, ref net, ref log[_]) mapping @1 via ${isOwn ? name : macro} mapping @2 via Other;`,
  );
  const archetypes = steps.map(
    (body, id) =>
      `archetype A${id}(ref box, ref raw, ref out[_]) variables a = 9, b = 9; { ${body} show: out[self] := <<a, b>>; }`,
  );
  return {
    body: tla`variables net = ${initial}, log = [p \in 0..${steps.length - 1} |-> <<>>];
      mapping macro Other { ${other} } ${isOwn ? `mapping macro ${name} { ${macro} }` : ''}
      ${archetypes.join('\n')} ${instances.join('\n')}`,
    modules: isOwn ? 'Bags' : 'Resources',
    config: 'CHECK_DEADLOCK FALSE',
  };
}

const mailboxesIn = (given: Case): number =>
  (reductionOf(modelOf(given).model) as Reduction).plan.mailboxes.size;
const sendsTwice = 's: box := 0; t: box := 1;';
const readsTwice = 'r: a := box; u: b := box;';

describe('the accesses to a mailbox', () => {
  it.each(Object.entries(commuting))('commute in a %s', async (_, mailbox) => {
    const given = system(mailbox, [sendsTwice, readsTwice]);
    const { full, reduced } = await both(given);
    expect(mailboxesIn(given)).toBe(1);
    expect(reduced.distinct).toBeLessThan(full.distinct / 2);
  });

  it('let a receiver move in the step of a sender', async () => {
    const given = system(queue, [readsTwice, 's: box := 0;', 't: box := 1;']);
    const [, reduced] = await countsOf({ ...given, inv: 'log = log' });
    expect(reduced).toBeLessThan(30);
  });

  it.each(Object.entries(interfering))('do not commute if %s', (_, mailbox) => {
    expect(mailboxesIn(system(mailbox, [sendsTwice, readsTwice]))).toBe(0);
  });

  it('do not commute just because they have the name of a macro of Resources', () => {
    const mailbox = interfering['a write goes to the front'];
    expect(mailboxesIn(system(mailbox, [sendsTwice, readsTwice], 'TcpMailbox'))).toBe(0);
  });

  it('do not commute with a process that names the variable', async () => {
    const { body, ...rest } = system(queue, ['s: await FALSE;']);
    const others =
      'process (R = 1) { r: assert net = <<>>; } process (W = 2) { w: log[0] := <<1>>; net := <<0>>; }';
    expect(await resultOf({ ...rest, body: `${body} ${others}`, inv: 'log = log' })).toBe('assert');
  });

  /** This step is visible, so the next one comes late. */
  const late = 'w: out[self] := <<0>>;';

  it.each([
    ['two writes to a queue', queue, [readsTwice, 's: box := 0;', `${late} t: box := 1;`], '<<1, 0>>'],
    ['two reads of a queue', queue, [`${late} r: a := box;`, 'r: a := box;', sendsTwice], '<<0, 9>>'],
    ['a read and a write of a bag', bag, ['r: a := box;', `s: box := 0; ${late} t: box := 1;`], '<<1, 9>>'],
    [
      'the messages of two senders',
      tcp,
      ['r: a := box;', 's: box := 0;', `${late} t: box := 1;`],
      '<<1, 9>>',
    ],
    ['a write and a look at the length', queue, [`${late} r: a := raw;`, 's: box := 0;'], '<<0, 9>>'],
    ['a timeout and a message', queue, ['r: either a := box or skip;', `${late} s: box := 1;`], '<<1, 9>>'],
    [
      'a timeout and a read that makes room',
      boundedQueue,
      ['s: box := 0; t: either { box := 1; a := 1; } or skip;', `${late} r: a := box; out[self] := <<1>>;`],
      '<<1, 9>>',
    ],
    ['a loss and a read that makes room', relaxed, [`${late} ${readsTwice}`, sendsTwice], '<<0, 1>>'],
  ])('keep every order of %s', async (_, mailbox, steps, shown) => {
    expect(await resultOf({ ...system(mailbox, steps), inv: `log[0] # ${shown}` })).toBe('invariant');
  });

  it.each([
    ['an invariant', { inv: 'Len(net) < 2' }, 'invariant'],
    [
      'a constraint',
      { units: 'Empty == net = <<>>', config: 'CONSTRAINT Empty', inv: 'log[1] = <<>>' },
      'ok',
    ],
  ])('stay apart if %s reads the mailbox', async (_, formulas, result) => {
    expect(await resultOf({ ...system(queue, [sendsTwice, readsTwice]), ...formulas })).toBe(result);
  });

  it('end the turn of two processes that answer each other for ever', async () => {
    const body = `variables there = <<0>>, back = <<>>, x = 0; mapping macro Mail { ${queue.macro} }
      archetype A(ref i, ref o) { a: while (TRUE) { o := 1 - i; } }
      process (P = 1) == instance A(ref there, ref back) mapping @1 via Mail mapping @2 via Mail;
      process (Q = 2) == instance A(ref back, ref there) mapping @1 via Mail mapping @2 via Mail;
      process (R = 3) { r: x := 1; }`;
    expect(await resultOf({ body, inv: 'x = 0' })).toBe('invariant');
  });
});
