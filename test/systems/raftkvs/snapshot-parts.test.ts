import { expect, it } from 'vitest';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import {
  asFunction,
  asTuple,
  emptyTuple,
  encodeValue,
  fieldOf,
  fromValue,
  makeFunctionFromEntries,
  makeTuple,
  sameValue,
  toValue,
  withoutKey,
} from '../../../runtime/index.ts';
import type { Plain, Value } from '../../../runtime/index.ts';
import { StructureChanges } from '../../../runtime/resources/durable/structure-changes.ts';
import { keyAt, rank } from '../../../systems/raftkvs/protocol/key-order.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { snapshotPart } from '../../../systems/raftkvs/protocol/portions.ts';

/** A table of about 1.2 MB, so that a part ends within it. */
function table(keyOf: (n: number) => Value, row: Plain, count = 12): Value {
  return makeFunctionFromEntries(Array.from({ length: count }, (_, n) => [keyOf(n), toValue(row)]));
}

it('each table of a snapshot can be cut into parts, which add up to the state machine', () => {
  const long = 'x'.repeat(100_000);
  const named = (n: number): Value => long + n;
  const numbered = (n: number): Value => 100 + n;
  const old = { oldValue: '', oldLease: '', oldRevision: 1, oldVersion: 1 };
  const results = table(numbered, { size: 1, results: [{ kind: 'leases', revision: 1, ids: [long] }] });
  const receipts = table(named, { digest: 'd', ok: true });
  const changes = table(numbered, {
    offset: 0,
    revision: 2,
    key: long,
    value: '',
    lease: '',
    version: 2,
    created: 1,
    ...old,
  });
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
      granted: table(named, { ttl: 1, at: 0, stamp: 1 }),
      renewals: table(numbered, long),
      attached: table((n) => makeTuple('1', named(n)), true),
    },
    results: { size: 12, recent: results, earlier: results },
  });
  const { WithPart } = model().operators;
  const cutTables = new Set<Value | undefined>();
  let received: Value = toValue({ data: [], sessions: [] });
  let cursor: Value = emptyTuple;
  for (let isLast = false; !isLast;) {
    const part = snapshotPart(whole, cursor);
    expect(encodeValue(part).length).toBeLessThan(1_250_000);
    received = toValue(WithPart(received, part, 1));
    cursor = fieldOf(part, 'last');
    isLast = fieldOf(part, 'isLast') === true;
    if (!isLast) cutTables.add(asTuple(cursor).at(0));
  }
  expect([cutTables.size, sameValue(received, whole)]).toEqual([12, true]);
});

it("a snapshot writes only a lease's new keys, and the keys of its neighbours stay apart", () => {
  const { Executed, WithRevisions } = model({
    Rank: rank,
    KeyAt: keyAt,
    WithoutKey: (data, key) => withoutKey(asFunction(data), key),
  }).operators;
  let machine = toValue(WithRevisions(toValue({ data: [] })));
  const execute = (operation: Plain): Plain => {
    const [after, result] = Executed(toValue(operation), machine) as [Plain, Plain];
    machine = toValue(after);
    return fromValue(toValue(result));
  };
  for (const id of ['a', 'b', 'c', 'd']) execute({ op: 'grant', id, ttl: 1, at: 0 });
  for (const [key, id] of Object.entries({ '': 'd', z: 'a', m: 'd' })) execute(plainPut(key, '', id));
  for (let n = 0; n < 40; n += 1) execute(plainPut(`${n}`.padEnd(100), '', 'c'));
  const before = machine;
  execute(plainPut('m', '', 'c'));
  let bytes = 0;
  const changes = StructureChanges.between(before, machine);
  for (let edit = changes.next(); edit !== undefined; edit = changes.next())
    bytes += encodeValue(edit.value ?? 0).length;
  expect(bytes).toBeLessThan(1_000);
  const keysOf = (id: string): Plain => execute({ op: 'lease', id, withKeys: true });
  const found = ['a', 'b', 'c', 'd'].map(keysOf);
  expect(found).toMatchObject([{ keys: ['z'] }, { keys: [] }, { keys: { length: 41 } }, { keys: [''] }]);
});
