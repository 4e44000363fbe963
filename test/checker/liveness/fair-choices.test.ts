import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../../checker/index.ts';
import { Source, formatSpec } from '../../../compiler/index.ts';
import { compileText, load, run, spec } from '../../compiler/emit/harness.ts';
import { checked } from '../checked.ts';

const tla = String.raw;
const fair = '\n\\* @fair\n';

function check(block: string, property: string, config = ''): Promise<CheckReport> {
  const text = spec(block, { extends: 'Resources', after: `Live == ${property}` });
  return checked(text, `SPECIFICATION Spec PROPERTY Live CHECK_DEADLOCK FALSE ${config}`);
}

/** A server that always has work in its first branch. */
const server = (mark: string, guard = 'TRUE', before = ''): string => tla`
  archetype AServer(ref turn, ref served, ref luck) {
    serve: while (TRUE) {
      ${before}${mark}either { turn := 1 - turn } or { await ${guard}; served := TRUE };
      rest: skip;
    }
  }
  variables turn = 0, served = FALSE, luck = FALSE;
  fair process (Server = 1) == instance AServer(ref turn, ref served, ref luck) mapping luck via FailureDetector;`;

describe('the checker with @fair', () => {
  it.each([
    ['its own timer', 'ref timer', 'NewTimer', '@1', 'if (timer) { rang := rang \\cup {self} }'],
    [
      'its own map of timers',
      'ref timer[_]',
      '<<NewTimer>>',
      '@1[_]',
      'if (timer[1]) { rang := rang \\cup {self} }',
    ],
    ['its own timer in a procedure', 'ref timer', 'NewTimer', '@1', 'call Poll(ref timer, ref rang)'],
  ])('serves each process that polls %s', async (_, parameter, initial, mapped, poll) => {
    const block = tla`
      procedure Poll(ref clock, ref heard) { look: if (clock) { heard := heard \cup {self} }; back: return }
      archetype A(${parameter}, ref rang) variables beat = 0; {
        tick: while (TRUE) { ${fair} either { beat := 1 - beat } or { await FALSE }; poll: ${poll} }
      }
      variables done = {};
      fair process (P \in 1..2) == instance A(${initial}, ref done) mapping ${mapped} via Timer;`;
    expect((await check(block, '<>(done = 1..2)')).result).toBe('ok');
  });

  it('starves a branch without the comment, and names the remedy', async () => {
    const { result, notes } = await check(server(''), '<>served');
    expect(result).toBe('property');
    expect(notes).toEqual([
      expect.stringMatching(/branch 2 of the either on line 8, but never.*`\\\* @fair`/),
    ]);
  });

  it.each([
    ['stays enabled', 'TRUE'],
    ['is enabled at every other visit', 'turn = 1'],
  ])('serves a branch that %s', async (_, guard) => {
    expect((await check(server(fair, guard), '<>served')).result).toBe('ok');
  });

  it('reports a branch that is never enabled, without the remedy', async () => {
    expect(await check(server(fair, 'turn = 2'), '<>served')).toMatchObject({
      result: 'property',
      notes: [],
    });
  });

  it('assumes nothing of the choices before the either', async () => {
    const block = server(fair, 'served \\/ seen', 'seen := luck;').replace(
      'luck) {',
      'luck) variables seen = FALSE; {',
    );
    expect((await check(block, '<>served')).result).toBe('property');
  });

  it('does not serve a branch that is enabled only while the process is not running', async () => {
    const block = `${server(fair, 'turn = 2')}
      fair process (Blinker = 2) variables old = 0; {
        on: old := turn || turn := 2;
        off: turn := old; goto on;
      }`.replace('turn := 1 - turn', 'await turn < 2; turn := 1 - turn');
    expect((await check(block, '<>served')).result).toBe('property');
  });

  it('assumes nothing of an either without the comment beside one that has it', async () => {
    const block = server('').replace('rest: skip', `rest: ${fair} either { skip } or { turn := 0 }`);
    expect((await check(block, '<>served')).result).toBe('property');
  });

  describe.each([
    ['changes nothing', 'skip'],
    ['may change nothing', tla`with (b \in BOOLEAN) { served := b }`],
  ])('a branch that %s', (_, branch) => {
    const block = (mark: string): string => tla`
      archetype A() variables turn = 0, served = FALSE; {
        l: while (TRUE) { ${mark} either { turn := 1 - turn } or { ${branch} } }
      }
      fair process (P = 1) == instance A();`;

    it('is not demanded', async () => {
      expect((await check(block(fair), '<>served')).result).toBe('property');
    });

    it('gets no advice to make it fair, which would not help', async () => {
      expect(await check(block(''), '<>served')).toMatchObject({ result: 'property', notes: [] });
    });
  });

  it('demands no branch that only a hidden choice before the either enables', async () => {
    const block = tla`
      archetype A() variables turn = 0, served = FALSE; {
        l: while (TRUE) {
          with (k \in 1..2) { ${fair} either { turn := 1 - turn } or { await k = 1; served := TRUE } }
        }
      }
      fair process (P = 1) == instance A();`;
    expect((await check(block, '<>served')).result).toBe('property');
  });

  it('does not make an unfair process take steps', async () => {
    const { result, trace } = await check(server(fair).replace('fair process', 'process'), '<>served');
    expect([result, trace?.end]).toEqual(['property', { kind: 'stuttering' }]);
  });

  it('demands no branch that the specification excludes', async () => {
    const after = tla`Live == <>served  Busy == Spec /\ [][served' = served]_vars`;
    const text = spec(server(fair), { extends: 'Resources', after });
    expect((await checked(text, 'SPECIFICATION Busy PROPERTY Live')).result).toBe('property');
  });

  it('is fair to each process on its own', async () => {
    const block = tla`
      archetype A(ref turn) variables served = FALSE; {
        l: while (TRUE) { ${fair} either { turn := 1 - turn } or { served := ~served } }
      }
      variables turn = 0;
      fair process (P \in 1..2) == instance A(ref turn);`;
    expect((await check(block, tla`\A p \in 1..2 : []<>served[p]`)).result).toBe('ok');
  });

  const clients = (mark: string, more = ''): string => tla`
    archetype AServer(ref net[_]) {
      serve: while (TRUE) { ${mark} with (client = net[0]) { net[client] := "pong" }; ${more} }
    }
    archetype AClient(ref net[_]) variables answer = ""; {
      ask: while (TRUE) { net[0] := self; wait: answer := net[self]; }
    }
    variables net = NewMailboxes(0..2);
    fair process (Server = 0) == instance AServer(ref net[_]) mapping net[_] via TcpMailbox;
    fair process (Client \in 1..2) == instance AClient(ref net[_]) mapping net[_] via TcpMailbox;`;

  it('lets a mailbox starve a sender only without the comment', async () => {
    const everyone = tla`\A c \in 1..2 : []<>(pc[c] = "ask")`;
    const { result, notes } = await check(clients(''), everyone);
    expect([result, notes]).toEqual([
      'property',
      [expect.stringMatching(/let net\[0\] give a message from \d, but never.*@fair/)],
    ]);
    expect((await check(clients(fair), everyone)).result).toBe('ok');
  });

  it('delivers a message that is sent again and again, and assumes no loss', async () => {
    const block = (mark: string): string => tla`
      archetype ASender(ref net[_]) { send: while (TRUE) { ${mark} net[0] := "a"; other: net[0] := "b" } }
      archetype AReceiver(ref net[_]) variables last = "", twice = FALSE; {
        take: while (TRUE) { with (m = net[0]) { twice := m = last; last := m } }
      }
      variables net = NewBoundedMailboxes({0}, 2);
      fair process (Sender = 1) == instance ASender(ref net[_]) mapping net[_] via RelaxedMailbox;
      fair process (Receiver = 0) == instance AReceiver(ref net[_]) mapping net[_] via RelaxedMailbox;`;
    expect((await check(block(''), '<>(last # "")')).notes).toEqual([
      expect.stringContaining('receive "a" from 1'),
    ]);
    expect((await check(block(fair), '<>(last # "")')).result).toBe('ok');
    expect((await check(block(fair), '<>twice')).result).toBe('property');
  });

  it.each([
    ['a polled timer expires', 'if (timer) { late := TRUE } else { turn := 1 - turn }', 'ok'],
    [
      'a polled timer need not expire if it is restarted',
      'if (timer) { late := TRUE } else { turn := 1 - turn; timer := 0 }',
      'property',
    ],
    [
      'a branch that awaits a timer is served',
      'either { turn := 1 - turn } or { await timer; late := TRUE }',
      'ok',
    ],
    [
      'a branch that awaits a timer need not be served if another restarts it',
      'either { turn := 1 - turn; timer := 0 } or { await timer; late := TRUE }',
      'property',
    ],
  ])('%s', async (_, body, result) => {
    const block = tla`
      archetype A(ref timer) variables turn = 0, late = FALSE; { l: while (TRUE) { ${fair} ${body} } }
      fair process (P = 1) == instance A(NewTimer) mapping @1 via Timer;`;
    expect((await check(block, '<>late')).result).toBe(result);
  });

  it('does not assume which of two reads gets the message of a sender', async () => {
    const second = 'again: with (client = net[0]) { net[client] := "again" };';
    expect((await check(clients(fair, second), '<>(answer[1] = "again")')).result).toBe('property');
  });
});

describe('the checker without @fair', () => {
  it.each([
    ['fair', 'go:', 'TRUE', 'ok'],
    ['fair', 'go:-', 'TRUE', 'property'],
    ['fair', 'go:', 'turn = 1', 'property'],
    ['fair', 'go:+', 'turn = 1', 'ok'],
    ['fair+', 'go:', 'turn = 1', 'ok'],
  ])('gives a %s process at "%s await %s" the fairness of PlusCal', async (kind, label, guard, result) => {
    const block = tla`
      archetype ABlink(ref turn) { blink: while (TRUE) { turn := 1 - turn } }
      archetype AWait(ref turn) { ${label} await ${guard} }
      variables turn = 0;
      fair process (Blinker = 1) == instance ABlink(ref turn);
      ${kind} process (Waiter = 2) == instance AWait(ref turn);`;
    expect((await check(block, '<>(pc[2] = "Done")')).result).toBe(result);
  });
});

describe('the comment @fair', () => {
  it('makes a program serve a branch although the set in another one keeps growing', async () => {
    const served = async (mark: string): Promise<unknown> => {
      const block = tla`archetype A(ref n, ref served) {
        l: while (n < 20) {
          ${mark} either { with (x \in 0..(n + 1)) { n := n + 1 } } or { await n > 0; served := served + 1 }
        }
      }`;
      return (await run(load(spec(block)), 'A', { refs: { n: 0, served: 0 } })).refs['served'];
    };
    expect(await served(fair)).toBe(19);
    expect(await served('')).toBeLessThan(5);
  });

  it.each([
    ['above the label', `${fair} l: either { x := 1 } or { x := 2 }`, []],
    ['after the label', 'l: (* @fair *) either { x := 1 } or { x := 2 }', []],
    ['above a read', `l: ${fair} with (m = x) { print m }`, []],
    ['above a loop', `${fair} l: while (TRUE) { either { x := 1 } or { x := 2 } }`, ['MP913']],
    ['above a loop that polls', `${fair} l: while (~x) { print 1 }`, []],
    [
      'above a loop that polls and chooses',
      `${fair} l: while (~x) { either { x := 1 } or { x := 2 } }`,
      ['MP913'],
    ],
    ['above a choice from a set', tla`l: ${fair} with (m \in x) { print m }`, ['MP913']],
    ['after a label', `l: \\* @fair\n either { x := 1 } or { x := 2 }`, []],
    ['at the end of the line of its either', `l: either { \\* @fair\n x := 1 } or { x := 2 }`, ['MP913']],
    ['after its either', `l: either { x := 1 } or { x := 2 }; \\* @fair\n m: x := 3`, ['MP913']],
    ['at the end of a comment', `\\* Take turns. @fair\n l: either { x := 1 } or { x := 2 }`, ['MP913']],
    ['on a later line of a comment', `(* Turns\n @fair *) l: either { x := 1 } or { x := 2 }`, ['MP913']],
    ['misspelt', `\\* @Fair\n l: either { x := 1 } or { x := 2 }`, ['MP913']],
    ['above a branch', `l: either { x := 1 } ${fair} or { x := 2 }`, ['MP913']],
  ])('%s gives the warnings', (_, body, codes) => {
    const { diagnostics } = compileText(spec(`archetype A(ref x) { ${body} }`));
    expect(diagnostics.map(({ code }) => code)).toEqual(codes);
  });

  it('survives formatting', () => {
    const { value } = formatSpec(new Source('Spec.tla', spec(server(fair))));
    expect(value).toMatch(/\\\* @fair\n +either/);
  });
});
