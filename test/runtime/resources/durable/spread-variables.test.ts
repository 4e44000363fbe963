import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import {
  openStructure,
  PersistentStructure,
} from '../../../../runtime/resources/durable/persistent-structure.ts';
import { SpreadVariables } from '../../../../runtime/resources/durable/spread-variables.ts';
import { StructureChanges } from '../../../../runtime/resources/durable/structure-changes.ts';
import { makeRecordFromObject } from '../../../../runtime/tla/index.ts';
import { seededRandom } from '../../../seeded-random.ts';

const stateWith = (x: rt.Value): rt.Value =>
  makeRecordFromObject({ variables: makeRecordFromObject({ x, y: 'set' }) });
const numbers = (count: number): number[] => Array.from({ length: count }, (_, position) => 2 * position);

it.each<[string, (before: number[]) => rt.Value]>([
  ['a queue', (before) => rt.toValue(before)],
  ['a set', (before) => rt.toValue(new Set(before))],
])('a step of %s with 2,000 elements stores only its changes', (_, collectionOf) => {
  const form = new SpreadVariables();
  const before = form.toDisk(stateWith(collectionOf(numbers(2000))));
  const after = form.toDisk(stateWith(collectionOf([...numbers(2000).slice(1), 7])));
  const changes = StructureChanges.between(before, after);
  const edits = [];
  for (let edit = changes.next(); edit !== undefined; edit = changes.next()) edits.push(edit);
  expect(edits).toHaveLength(2);
});

it.each([1, 2, 3])('random changes of a collection survive restarts (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const scheduler = new rt.Scheduler(rt.nodeEnvironment());
  let storage = rt.newMemoryStorage();
  let items = numbers(200);
  let isSet = false;
  let expected: rt.Value = false;
  for (let life = 0; life < 12; life += 1) {
    const store = new rt.DurableStore(storage, scheduler);
    const variable = await openStructure(
      'state',
      store,
      false,
      (...parts) => new PersistentStructure(...parts, new SpreadVariables()),
    );
    expect(rt.toTlaString(variable.value)).toBe(rt.toTlaString(expected));
    for (let step = 0; step < 8; step += 1) {
      const added = Array.from({ length: below(40) }, () => 1 + below(400));
      const place = [0, items.length, below(items.length)][below(3)] ?? 0;
      items = items.slice(below(20)).toSpliced(place, below(20), ...added);
      if (below(10) === 0) isSet = !isSet;
      expected = stateWith(rt.toValue(isSet ? new Set(items) : items));
      variable.write({ self: 1, touch: () => undefined }, expected);
      variable.commit({ durable: (participant) => store.markDirty(participant), release: () => undefined });
      await store.whenIdle();
    }
    storage = storage.crash();
  }
});
