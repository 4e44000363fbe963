import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../../checker/index.ts';
import { compile, Source } from '../../../compiler/index.ts';
import { checked } from '../../checker/checked.ts';
import { build } from '../../checker/model/specs.ts';
import { errorsOf, spec } from '../emit/harness.ts';

const tla = String.raw;

const withResources = (block: string, after = ''): string => spec(block, { extends: 'Resources', after });

function check(text: string, options: Parameters<typeof checked>[2] = {}): Promise<CheckReport> {
  return checked(text, 'SPECIFICATION Spec CHECK_DEADLOCK FALSE', options);
}

/** An archetype with one parameter `r` and a variable `x`. */
const single = (macro: string, initial: string, body: string): string =>
  tla`archetype A(ref r) variables x = <<>>; { ${body} }
      variables v = ${initial};
      process (P = 1) == instance A(ref v) mapping v via ${macro};`;

/** Asserts that the values of an expression, over all states in which a condition holds, are exactly those of a set. */
async function expectValues(
  block: string,
  [condition, expression, set]: readonly [string, string, readonly string[]],
  options: Parameters<typeof checked>[2] = {},
): Promise<void> {
  const definitions = set.map((value, at) => tla`Is${at} == ${condition} /\ ${expression} = ${value}`);
  const names = set.map((_, at) => `Is${at}`);
  const text = withResources(
    block,
    [...definitions, `Only == ${condition} => ${names.join(tla` \/ `)}`].join('\n'),
  );
  const config = `SPECIFICATION Spec CHECK_DEADLOCK FALSE INVARIANT Only _POSSIBLE ${names.join(' ')}`;
  const { result, message } = await checked(text, config, options);
  expect(result, message).toBe('ok');
}

describe('the module Resources', () => {
  const clock = single('Clock', 'NewClock(1)', 'l: x := r');

  it.each(['Resources, Own', 'Own, Resources'])('gives way to a module of the user: %s', (modules) => {
    const { diagnostics } = build({
      spec: `---- MODULE Spec ----\nEXTENDS ${modules}\nASSUME Effects(1) = 2\nVARIABLE x\nSpec == x = 0 /\\ [][x' = x]_x\n====`,
      modules: { Own: '---- MODULE Own ----\nEffects(x) == 2\n====' },
    });
    expect(diagnostics).toEqual([]);
  });

  it('is named by the hints for its macros and operators', () => {
    expect(errorsOf(spec(clock)).map(({ code, hint }) => `${code} ${hint ?? ''}`)).toEqual([
      expect.stringMatching(/^MP702 Add Resources to EXTENDS/),
    ]);
    const withOtherMistake = errorsOf(spec(clock.replace('NewClock(', 'NewClock(Unknown + ')));
    expect(withOtherMistake.map(({ message }) => message)).toEqual([
      'Unknown is not defined.',
      'There is no mapping macro Clock.',
    ]);
    expect(errorsOf(withResources(clock.replace('via Clock', 'via Clok')))[0]?.hint).toBe(
      'Did you mean Clock?',
    );
  });

  it("gives way to the user's macro, which does not get its operators", async () => {
    const own = `mapping macro Clock { read { yield $variable } write { skip } } ${single('Clock', '7', 'l: x := r')}`;
    await expectValues(own, ['pc[1] = "Done"', 'x', ['7']]);
  });

  it("gives way to the user's module", async () => {
    const modules = { Resources: '---- MODULE Resources ----\nNewClock(n) == n\n====\n' };
    await expect(check(withResources(clock), { modules })).rejects.toThrow('MP702');
  });

  it("keeps its own operators although the user's hide them", async () => {
    const block = `define { NewTask(a, b) == 0 } ${single('Task', '[results |-> {1}, status |-> "idle"]', 'l: r := 1')}`;
    expect((await check(withResources(block), { restarts: 1 })).result).toBe('ok');
  });

  it('refuses an operator of a macro with the wrong parameters', () => {
    const own = `mapping macro M { read { yield 1 } write { skip } } ${single('M', '7', 'l: x := r')}`;
    expect(errorsOf(spec(own, { before: 'M_Restart(value) == {value}' }))[0]?.hint).toContain(
      'M_Restart(value, crash)',
    );
  });
});

describe('the models of the resources', () => {
  const done = 'pc[1] = "Done"';

  it('a clock is constant within a step, and never goes back', async () => {
    const block = single('Clock', 'NewClock(1)', 'a: x := <<r, r>>; b: x := Append(x, r)');
    await expectValues(block, [done, 'x', ['<<0, 0, 0>>', '<<0, 0, 1>>', '<<1, 1, 1>>']]);
  });

  it('no time need pass for a loop that polls the clock', async () => {
    const block = single('Clock', 'NewClock(3)', 'wait: either { await r >= 9 } or { goto wait }');
    const text = withResources(block, 'Polls == []<>(pc[1] = "wait")');
    for (const optimize of [true, false])
      expect(await checked(text, 'PROPERTY Polls', { optimize })).toMatchObject({
        result: 'ok',
        distinct: 1,
      });
  });

  describe('TimeIsUp', () => {
    const outcomeOf = async (
      wait: string,
      excuse = 'TimeIsUp(time[1])',
      fairness = 'fair',
    ): Promise<CheckReport> => {
      const block = tla`archetype A(ref clock[_]) variables deadline = 0; { arm: deadline := clock[1] + 2; wait: ${wait}; }
        variables time = [n \in 1..2 |-> NewClock(3)];
        ${fairness} process (P = 1) == instance A(ref time[_]) mapping time[_] via Clock;`;
      const text = withResources(block, tla`Ends == <>(pc[1] = "Done" \/ ${excuse})`);
      return checked(text, 'SPECIFICATION Spec CHECK_DEADLOCK FALSE PROPERTY Ends');
    };

    it.each([
      'await clock[1] >= deadline',
      'await clock[1] >= deadline + 86400000',
      tla`await clock[1] >= deadline /\ clock[2] > 3`,
      'await clock[1] >= deadline; assert clock[1] <= 3',
    ])('excuses %s', async (wait) => {
      expect((await outcomeOf(wait)).result).toBe('ok');
    });

    it.each([
      ['a wait that no time ends', tla`await clock[1] >= deadline /\ deadline < 0`, undefined, undefined],
      ['a wait for another clock', 'await clock[2] > 3', undefined, undefined],
      ['a loop that polls', 'either { await clock[1] >= deadline } or { goto wait }', undefined, undefined],
      ['a process that is not fair', 'await clock[1] >= deadline', undefined, ''],
      ['a property without it', 'await clock[1] >= deadline', 'FALSE', undefined],
    ])('does not excuse %s', async (_, wait, excuse, fairness) => {
      const report = await outcomeOf(wait, excuse, fairness);
      expect(report.result).toBe('property');
      expect(JSON.stringify({ ...report, seconds: 0 })).not.toContain('1000000003');
    });
  });

  it('a task cannot be read in the step that starts it', async () => {
    const { message } = await check(withResources(single('Task', 'NewTask({Ok(1)})', 'l: r := 1; x := r')));
    expect(message).toContain('A task starts when its step ends');
  });

  it.each([
    [['A'], ['Ok(1)', 'Failed("any error")', 'Failed("interrupted")']],
    [[], ['Ok(1)', 'Failed("any error")']],
  ])('a task of the durable archetypes %j gives %j', async (durable, results) => {
    const block = single('Task', 'NewTask({Ok(1)})', 'a: r := 1; b: x := r');
    await expectValues(block, [done, 'x', results], { restarts: 1, durable });
  });

  it('lets time pass after an initial value has read the clock', async () => {
    const block = `archetype A(ref r) variables t = r; { a: assert r = t; } variables v = NewClock(1);
      process (P = 1) == instance A(ref v) mapping v via Clock;`;
    expect((await checked(withResources(block), 'SPECIFICATION Spec')).result).toBe('assert');
  });

  describe('the effects of a task', () => {
    const results = '{Ok(1), Failed("timeout")}';
    const unkeyed = `NewTaskWithEffects(${results})`;
    const keyed = `NewTaskWithKey(${results}, "key")`;
    const [doubtful, certain] = ['certain |-> FALSE', 'certain |-> TRUE, value |-> 1'].map(
      (fields) => `[input |-> [key |-> 7], ${fields}]`,
    ) as [string, string];
    const call = 'r := [key |-> 7]';
    const retried = `a: ${call}; b: if (~r.ok) { ${call}; c: x := r }`;

    it.each([
      [
        'include each call that has failed',
        unkeyed,
        [certain, `${doubtful}, ${certain}`, `${doubtful}, ${doubtful}`],
      ],
      ['count the calls with one key once', keyed, [certain, doubtful]],
    ])('%s', async (_, initial, effects) => {
      const values = effects.map((one) => `<<${one}>>`);
      await expectValues(single('Task', initial, retried), [done, 'Effects(v)', values]);
    });

    it('include a call that is never read, and one for each key', async () => {
      const block = single('Task', keyed, `a: ${call}; b: x := r; r := [key |-> 8]`);
      await expectValues(block, [done, 'Len(Effects(v))', ['2']]);
    });

    it.each([
      ['a durable archetype', { restarts: { durable: ['A'] } }, ['1']],
      ['an archetype that starts again', {}, ['1', '2']],
      ['a restored backup', { restarts: { durable: ['A'], rollback: true } }, ['1', '2']],
    ])('survive the crash of %s', async (_, assumptions, counts) => {
      const block = single('Task', `NewTaskWithEffects({Ok(1)})`, `a: ${call}; b: x := r`);
      await expectValues(block, [done, 'Len(Effects(v))', counts], { restarts: 1, assumptions });
    });

    it('give one value for one key', async () => {
      const body = `a: ${call}; b: x := <<r>>; ${call}; c: x := Append(x, r)`;
      const block = single('Task', 'NewTaskWithKey({Ok(1), Ok(2)}, "key")', body);
      await expectValues(block, [
        `${done} /\\ x[1].ok /\\ x[2].ok`,
        'x',
        ['<<Ok(1), Ok(1)>>', '<<Ok(2), Ok(2)>>'],
      ]);
    });

    it.each([
      [keyed, 'a: r := [id |-> 7]', 'lacks the field that NewTaskWithKey names'],
      [keyed, `a: ${call}; b: x := r; r := [key |-> 7, try |-> 2]`, 'the same key, but different inputs'],
      [`NewTask(${results})`, 'a: skip', 'NewTask keeps no effects. Use NewTaskWithEffects'],
    ])('are refused for %s and %s', async (initial, body, expected) => {
      const text = withResources(single('Task', initial, body), 'Once == Len(Effects(v)) <= 1');
      expect((await checked(text, 'SPECIFICATION Spec INVARIANT Once')).message).toContain(expected);
    });
  });

  describe('Retry', () => {
    const retrying = (attempts: number, create = 'NewTaskWithEffects(results)'): string =>
      tla`archetype A(ref work, ref clock) variables result = 0; {
            a: call Retry(ref work, ref clock, [key |-> 7], ${attempts}, 2, ref result);
          }
          variables time = NewClock(4), results = {Ok(1), Failed("no")}, v = ${create};
          process (P = 1) == instance A(ref v, ref time) mapping v via Task mapping time via Clock;`;

    it.each([1, 2])('gives up after %i calls', async (attempts) => {
      const condition = tla`${done} /\ ~result.ok`;
      await expectValues(retrying(attempts), [condition, 'Len(Effects(v))', [String(attempts)]]);
    });

    it('pauses between calls, and with 0 attempts ends only with a success', async () => {
      const values = [1, 2, 3].map((calls) => `<<TRUE, ${calls}>>`);
      await expectValues(retrying(0), [done, '<<result.ok, Len(Effects(v))>>', values]);
    });

    it.each([
      ['NewTaskWithEffects(results)', 'invariant'],
      ['NewTaskWithKey(results, "key")', 'ok'],
    ])('charges at most once with %s: %s', async (create, expected) => {
      const text = withResources(retrying(3, create), 'Once == Len(Effects(v)) <= 1');
      const config = 'SPECIFICATION Spec CHECK_DEADLOCK FALSE INVARIANT Once';
      expect((await checked(text, config, { restarts: 1, durable: ['A'] })).result).toBe(expected);
    });

    it("gives way to the user's procedure, and takes no name from the spec", () => {
      const own = 'procedure Retry() { l: return } archetype A() { a: call Retry() }';
      expect(errorsOf(withResources(own))).toEqual([]);
      const text = withResources(retrying(1), 'Mine == result = 0');
      expect(
        compile(new Source('Test.tla', text), { fileName: 'Test.ts', findModule: () => undefined })
          .diagnostics,
      ).toEqual([]);
    });

    it('is named by a hint, and checks its arguments', () => {
      const block = 'archetype A(ref work) { a: call Retry(ref work) }';
      expect(errorsOf(spec(block))[0]?.hint).toContain('add Resources to EXTENDS');
      expect(errorsOf(withResources(block))[0]?.message).toContain('6 arguments');
    });
  });

  it('an endpoint loses its open call in a crash, and keeps counting', async () => {
    const block = single(
      'Endpoint',
      'NewEndpoint({0}, 2)',
      'a: x := r; b: r := [id |-> x.id, reply |-> 0]; c: x := r',
    );
    const statuses = ['"answered"', '"lost"'];
    await expectValues(block, [done, 'v.calls[1].status', statuses], { restarts: 1, durable: ['A'] });
  });

  it('a persistent variable survives without being listed', async () => {
    await expectValues(single('Persistent', '0', 'l: r := r + 1'), [done, 'v', ['1', '2']], { restarts: 1 });
  });

  /** Process 0 collects what the senders send, once all have finished. */
  const network = (macro: string, senders: string): string => tla`
    archetype ASender(ref net[_], ref sent) { a: net[0] := 10 * self + 1; b: net[0] := 10 * self + 2; sent := sent + 1 }
    archetype AReceiver(ref net[_], ref sent) variables got = <<>>; {
      take: while (TRUE) { await sent = Len(${senders}); got := Append(got, net[0]) }
    }
    variables net = NewMailboxes({0}), sent = 0;
    process (Sender \in DOMAIN ${senders}) == instance ASender(ref net[_], ref sent) mapping net[_] via ${macro};
    process (Receiver = 0) == instance AReceiver(ref net[_], ref sent) mapping net[_] via ${macro};`;
  const drained = tla`pc[1] = "Done" /\ UnreadCount(net[0]) = 0`;
  const crashOf = (id: number): Parameters<typeof checked>[2] => ({
    restarts: 1,
    assumptions: { restarts: { durable: ['ASender', 'AReceiver'], nodes: '{}', mayCrash: `{${id}}` } },
  });

  it('TCP mailboxes keep the order of each sender only', async () => {
    const orders = [
      '11, 12, 21, 22',
      '11, 21, 12, 22',
      '11, 21, 22, 12',
      '21, 11, 12, 22',
      '21, 11, 22, 12',
      '21, 22, 11, 12',
    ];
    await expectValues(network('TcpMailbox', '<<1, 2>>'), [
      'Len(got) = 4',
      'got',
      orders.map((one) => `<<${one}>>`),
    ]);
  });

  it('relaxed mailboxes lose messages, but neither repeat nor reorder them', async () => {
    await expectValues(network('RelaxedMailbox', '<<1>>'), [
      drained,
      'got',
      ['<<>>', '<<11>>', '<<12>>', '<<11, 12>>'],
    ]);
  });

  it.each([
    ['sender loses its newest messages', 1, '{11}'],
    ['receiver loses the oldest messages', 0, '{12}'],
  ])('a crash of the %s', async (_, id, remnant) => {
    const block = network('TcpMailbox', '<<1>>').replace('b: net', 'net');
    const untouched = tla`pc[1] = "Done" /\ got = <<>>`;
    await expectValues(block, [untouched, 'Unread(net[0])', ['{}', remnant, '{11, 12}']], crashOf(id));
  });

  it.each([
    ['Timer', 'NewTimer', 'await r', 'v.expired', ['TRUE', 'FALSE']],
    ['Channel', 'NewChannel(1)', 'r := 1', 'v.values', ['<<1>>', '<<>>']],
    [
      'IntervalChannel',
      '[NewIntervalChannel(2, 0) EXCEPT !.values = <<1, 2>>]',
      'await r = 1',
      'v.values',
      ['<<2>>', '<<>>'],
    ],
    ['InputChannel', 'NewInputChannel({1}, 2)', 'x := r', 'v.left', ['1', '0']],
    ['Endpoint', 'NewEndpoint({1}, 2)', 'x := r', 'v.left', ['1', '0']],
    ['SingleOutputChannel', '<<1>>', 'if (x # <<>>) { r := 2 }', 'v', ['<<1>>', '<<>>']],
  ])('a crash loses the contents of a %s', async (macro, initial, body, contents, values) => {
    await expectValues(single(macro, initial, `a: ${body}`), ['pc[1] = "Done"', contents, values], {
      restarts: 1,
      durable: ['A'],
    });
  });

  const log = 'NewLog([concat |-> 1, drop |-> 2, reset |-> 3])';

  it.each([
    [
      'ElectionTimer',
      'restarts once it is read as expired',
      'NewTimer',
      'await r; b: x := r',
      'x',
      ['TRUE', 'FALSE'],
    ],
    [
      'Endpoint',
      'keeps the first answer',
      'NewEndpoint({1}, 1)',
      'x := r; r := [id |-> 1, reply |-> 1]; r := [id |-> 1, reply |-> 2]',
      'v.calls[1].reply',
      ['1'],
    ],
    [
      'PersistentLog',
      'counts the dropped entries',
      log,
      'r := [cmd |-> 3, dropped |-> 7]; r := [cmd |-> 1, entries |-> <<1, 2>>]; r := [cmd |-> 2, cnt |-> 1]',
      'v.dropped',
      ['8'],
    ],
  ])('%s %s', async (macro, _, initial, body, expression, values) => {
    await expectValues(single(macro, initial, `a: ${body}`), ['pc[1] = "Done"', expression, values]);
  });
});
