import { runInNewContext } from 'node:vm';
import { History } from 'mpcal-ts/testing';
import type { SequentialModel } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';

/** A request is a number to write, or `read`. */
const register: SequentialModel<number, number | 'read', number | 'ok'> = {
  initial: 0,
  step: (state, request) => (request === 'read' ? [state, state] : ['ok', request]),
};

/** `a:1` begins caller a's write of 1, `a:read` its read, `a=1` answers it, and `a!` rejects it. */
async function historyOf(script: string): Promise<History<number | 'read', number | 'ok'>> {
  const history = new History<number | 'read', number | 'ok'>();
  const open = new Map<string, (answer: Promise<number | 'ok'>) => Promise<unknown>>();
  for (const word of script.split(' ')) {
    const caller = word.charAt(0);
    const sign = word.charAt(1);
    const text = word.slice(2);
    if (sign === '=') await open.get(caller)?.(Promise.resolve(text === 'ok' ? text : Number(text)));
    else if (sign === '!') await open.get(caller)?.(Promise.reject(new Error('no answer')));
    else {
      let settle: (answer: Promise<number | 'ok'>) => void;
      const ended = history.record(
        text === 'read' ? text : Number(text),
        () => new Promise((resolve) => (settle = resolve)),
      );
      open.set(caller, (answer) => (settle(answer), ended.catch(() => undefined)));
    }
  }
  return history;
}

it.each([
  ['a read beside a write may see either value', 'a:1 b:read b=0 c:read c=1 a=ok'],
  ['a later write may take effect first', 'a:1 b:2 a=ok b=ok c:read c=1'],
  ['a rejected write may take effect much later', 'a:1 a! b:read b=0 b:2 b=ok b:read b=1'],
  ['a write without an answer may never take effect', 'a:1 b:read b=0'],
])('%s', async (_, script) => {
  const history = await historyOf(script);
  expect(() => history.assertLinearizable(register)).not.toThrow();
});

it.each([
  ['a stale read', 'a:1 a=ok b:read b=0', "3..4  'read' -> 0"],
  ['a value that comes and goes', 'a:1 b:read b=1 b:read b=0 a=ok', "4..5  'read' -> 0"],
  ['a write that takes effect twice', 'a:1 a! b:read b=1 b:2 b=ok b:read b=1', "6..7  'read' -> 1"],
  ['a value from the future', 'b:read b=1 a:1', "1..2  'read' -> 1"],
])('%s is not linearizable, and the error names the answer', async (_, script, line) => {
  const history = await historyOf(script);
  expect(() => history.assertLinearizable(register)).toThrow(`this answer:\n  ${line}`);
});

it.each([
  ['only rejected requests', 'a:1 a! b:read b!'],
  ['only open requests', 'a:1'],
])('a history with %s gets no verdict', async (_, script) => {
  const history = await historyOf(script);
  expect(history.check(register).result).toBe('unknown');
  expect(() => history.assertLinearizable(register)).toThrow('no answer');
});

describe('an answer', () => {
  class Row {
    readonly count = 0;
  }
  class Gap {
    readonly count = 0;
  }
  const cyclic = (count: number): object => {
    const value = { count, self: {} };
    return Object.assign(value, { self: value });
  };
  const foreign = (code: string): unknown => runInNewContext(`(${code})`);

  async function resultOf(answer: unknown, expected: unknown, afterwards?: () => void): Promise<string> {
    const history = new History<'read', unknown>();
    await history.record('read', () => Promise.resolve(answer));
    afterwards?.();
    return history.check({ initial: 0, step: () => [expected, 0] }).result;
  }

  it.each<[string, unknown, unknown, unknown]>([
    ['a foreign object', foreign('{ a: [1], b: 2 }'), { b: 2, a: [1] }, { b: 2, a: ['1'] }],
    [
      'a foreign map',
      foreign('new Map([[1, {}], [2, []]])'),
      new Map([
        [2, []],
        [1, {}],
      ]),
      new Map([
        [1, []],
        [2, {}],
      ]),
    ],
    ['a foreign set', foreign('new Set([2, 1])'), new Set([1, 2]), [1, 2]],
    ['a foreign date', foreign('new Date(5)'), new Date(5), new Date(6)],
    ['a foreign error', foreign('new TypeError("a")'), new TypeError('a'), new TypeError('b')],
    ['a cause', new Error('a', { cause: 1 }), new Error('a', { cause: 1 }), new Error('a', { cause: 2 })],
    ['several errors', new AggregateError([1]), new AggregateError([1]), new AggregateError([2])],
    ['a symbol key', { [Symbol.for('k')]: 1 }, { [Symbol.for('k')]: 1 }, { [Symbol.for('k')]: 2 }],
    ['a foreign pattern', foreign('/a/'), /a/, /b/],
    ['a buffer', Buffer.from([1, 2]), Uint8Array.of(1, 2), Uint8Array.of(1, 3)],
    ['a URL', new URL('file:///a'), new URL('file:///a'), new URL('file:///b')],
    ['an instance', new Row(), { count: 0 }, new Gap()],
    ['an object without a prototype', Object.assign(Object.create(null), { a: 1 }), { a: 1 }, { a: 1n }],
    ['a cycle', cyclic(1), cyclic(1), cyclic(2)],
  ])('is compared as data: %s', async (_, answer, same, other) => {
    expect(await resultOf(answer, same)).toBe('linearizable');
    expect(await resultOf(answer, other)).toBe('not-linearizable');
  });

  it('counts as it was when it arrived', async () => {
    const right = { list: [1] };
    const wrong = { list: [] as number[] };
    expect(await resultOf(right, { list: [1] }, () => right.list.push(2))).toBe('linearizable');
    expect(await resultOf(wrong, { list: [1] }, () => wrong.list.push(1))).toBe('not-linearizable');
  });
});

describe('a model with keys', () => {
  type Request = readonly [key: string, request: number | 'read'];
  const registers: SequentialModel<number, Request, number | 'ok'> = {
    initial: 0,
    step: (state, [, request]) => register.step(state, request),
    keyOf: ([key]) => key,
  };

  /** The key `hard` has 2^30 sets of writes to try. */
  async function hardHistory(): Promise<History<Request, number | 'ok'>> {
    const history = new History<Request, number | 'ok'>();
    for (let value = 1; value <= 30; value += 1)
      void history.record(['hard', value], () => new Promise(() => {}));
    await history.record(['hard', 'read'], () => Promise.resolve(-1));
    return history;
  }

  it('starts each key from the initial state', async () => {
    const history = new History<Request, number | 'ok'>();
    await history.record(['a', 1], () => Promise.resolve('ok'));
    await history.record(['b', 'read'], () => Promise.resolve(0));
    await history.record(['a', 'read'], () => Promise.resolve(1));
    expect(history.check(registers).result).toBe('linearizable');
  });

  it('gives no verdict at the limit, and names the open key', async () => {
    const history = await hardHistory();
    expect(history.check(registers, { maxSteps: 1000 })).toEqual({
      result: 'unknown',
      message: expect.stringContaining("'hard'"),
    });
    expect(() => history.assertLinearizable(registers, { maxSteps: 1000 })).toThrow(
      expect.objectContaining({ code: 'LINEARIZABILITY_UNKNOWN' }),
    );
    expect(() => history.check(registers, { maxSteps: 0 })).toThrow('maxSteps is 0');
  });

  it('finds a wrong key beside a hard one', async () => {
    const history = await hardHistory();
    await history.record(['easy', 'read'], () => Promise.resolve(7));
    expect(() => history.assertLinearizable(registers, { maxSteps: 1000 })).toThrow(
      "[ 'easy', 'read' ] -> 7",
    );
  });
});
