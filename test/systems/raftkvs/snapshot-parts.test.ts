import { expect, it } from 'vitest';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import {
  asTuple,
  emptyTuple,
  encodeValue,
  fieldOf,
  makeFunctionFromEntries,
  sameValue,
  toValue,
} from '../../../runtime/index.ts';
import type { Plain, Value } from '../../../runtime/index.ts';
import { snapshotPart } from '../../../systems/raftkvs/protocol/portions.ts';

/** A table of about 1.2 MB, so that a part ends within it. */
function table(keyOf: (n: number) => Value, row: Plain, count = 12): Value {
  return makeFunctionFromEntries(Array.from({ length: count }, (_, n) => [keyOf(n), toValue(row)]));
}

it('each table of a snapshot can be cut into parts, which add up to the state machine', () => {
  const long = 'x'.repeat(100_000);
  const [named, numbered] = [(n: number): Value => long + n, (n: number): Value => 100 + n];
  const pair = { key: long, value: '', created: 1, modified: 1, version: 1, lease: '' };
  const results = table(numbered, { size: 1, results: [{ kind: 'leases', revision: 1, ids: [long] }] });
  const receipts = table(named, { digest: 'd', ok: true });
  const changes = table(numbered, { offset: 0, revision: 2, before: { ...pair, key: '' }, pair });
  const whole = toValue({
    data: table(named, 'v'),
    sessions: table(numbered, { session: 1, idx: 1, ok: true, nonce: 1 }, 6_000),
    opened: 1,
    receipts: { count: 12, recent: receipts, earlier: receipts },
    revision: 2,
    created: table(named, 2),
    updated: table(named, { created: 2, modified: 2, version: 2, lease: '' }),
    history: { changes, first: 100, next: 112, size: 9, room: 9_000, oldest: 2, compacted: -1 },
    leases: {
      stamp: 112,
      granted: table(String, { ttl: 1, at: 0, stamp: 1, keys: new Set([long]) }),
      renewals: table(numbered, long),
    },
    results: { size: 12, recent: results, earlier: results },
  });
  const { WithPart } = model().operators;
  const cutTables = new Set<Value | undefined>();
  let [received, cursor]: [Value, Value] = [toValue({ data: [], sessions: [] }), emptyTuple];
  for (let isLast = false; !isLast;) {
    const part = snapshotPart(whole, cursor);
    expect(encodeValue(part).length).toBeLessThan(1_250_000);
    received = toValue(WithPart(received, part, 1));
    [cursor, isLast] = [fieldOf(part, 'last'), fieldOf(part, 'isLast') === true];
    if (!isLast) cutTables.add(asTuple(cursor).at(0));
  }
  expect([cutTables.size, sameValue(received, whole)]).toEqual([11, true]);
});
