import { History } from 'mpcal-ts/testing';
import type { SequentialModel } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';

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
    const [caller, sign, text] = [word.charAt(0), word.charAt(1), word.slice(2)];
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
