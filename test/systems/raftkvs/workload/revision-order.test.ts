import { expect, it } from 'vitest';
import { plainPut } from '../../../../systems/raftkvs/protocol/operations.ts';
import { emptyStore, execute } from './reference-store.ts';
import { findOrder } from './revision-order.ts';
import type { Call } from './revision-order.ts';

const keys = Array.from({ length: 12 }, (_, position) => `key ${position}`);

/** Puts that get no answer but take effect, and then a read of each key. Only the reads tell the order of the puts. */
function callsWithPutsOf(value: string): readonly Call[] {
  const store = keys.reduce((before, key) => execute(before, plainPut(key, 'x'))[1], emptyStore);
  const puts = keys.map((key): Call => ({
    operation: plainPut(key, value),
    startMilliseconds: 0,
    endMilliseconds: 1,
  }));
  const reads = keys.map((key): Call => {
    const operation = { op: 'get', key } as const;
    const [result] = execute(store, operation);
    return { operation, startMilliseconds: 2, endMilliseconds: 3, result };
  });
  return [...puts, ...reads];
}

function orderOf(calls: readonly Call[]): ReturnType<typeof findOrder> {
  return findOrder({ calls, sightings: [], losses: [], keptChanges: Infinity });
}

it('finds the order of more calls in doubt than it could try in every order', () => {
  expect(orderOf(callsWithPutsOf('x'))).toMatchObject({ number: keys.length + 1 });
});

it('rejects a read of a value that none of them has written, without giving up', () => {
  const verdict = orderOf(callsWithPutsOf('y'));
  expect(verdict).toBeTypeOf('string');
  expect(verdict).not.toContain('gave up');
});
