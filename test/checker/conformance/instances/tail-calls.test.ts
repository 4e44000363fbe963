/** Runs that restart while a `ref` parameter points to a variable that a tail call has left behind. */
import { describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../../checker/index.ts';
import type { Log } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { recorded } from '../../../conformance/recording.ts';
import type { Factory } from '../../../runtime/node/fixtures.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { specOf } from '../mail.ts';

/** `Open` leaves two variables behind. `Count` lends one to `Add`, and then hands both on in another order. */
const text = String.raw`---- MODULE tally ----
EXTENDS Naturals, Resources
(* --mpcal tally {
  procedure Add(ref api, ref total) {
    add: with (c = api) { total := total + c.request; api := [id |-> c.id, reply |-> total] }; return;
  }
  procedure Close(ref api, ref marks[_], ref sum) {
    close: with (c = api) { sum := sum + marks[1]; api := [id |-> c.id, reply |-> sum] }; return;
  }
  \* @reads Count.sum: Nat
  procedure Count(ref api, ref sum, ref marks[_]) {
    count: with (c = api) { marks[1] := marks[1] + sum; sum := 2 * sum; api := [id |-> c.id, reply |-> sum] };
    lend: call Add(ref api, ref sum);
    pass: call Close(ref api, ref marks[_], ref sum); return;
  }
  procedure Open(ref api) variables first = 3, second = <<10>>; {
    open: call Count(ref api, ref first, ref second[_]); return;
  }
  archetype ATally(ref api) { loop: while (TRUE) { call Open(ref api) } }
  process (Tally \in {1}) == instance ATally(NewEndpoint({1}, 1)) mapping @1 via Endpoint;
} *)
====`;
const { newATally } = (await loadCompiled('tally', text)) as { newATally: Factory };

/** Makes one call and crashes. Resolves to the disk. */
type Life = (storage: rt.MemoryStorage) => Promise<rt.MemoryStorage>;

const asArchetype: Life = async (storage) => {
  const node = await rt.openNode({ self: 1, storage });
  const api = node.endpoint();
  node.run(newATally, { durable: true, params: { api } }).catch(() => undefined);
  await api.call(1);
  await settle();
  return storage.crash();
};

const asInstance: Life = async (storage) => {
  const node = await rt.openNode({ self: 'host', storage });
  const tallies = await node.instances('tally', newATally, { params: () => ({ api: node.endpoint() }) });
  await tallies.start(1);
  await tallies.call(1, 'api', 1);
  await settle();
  const disk = storage.crash();
  await node.close().catch(() => undefined);
  return disk;
};

function logsOfLives(life: Life, count: number, first = rt.newMemoryStorage()): Promise<readonly Log[]> {
  return recorded(async () => {
    let storage = first;
    for (let number = 0; number < count; number += 1) storage = await life(storage);
  });
}

describe.each([
  ['a durable archetype', asArchetype],
  ['an instance', asInstance],
])('%s that restarts inside a tail call with a variable by ref', (_, life) => {
  it('conforms', async () => {
    const report = validateRun(specOf('tally', text), await logsOfLives(life, 5), { strict: true });
    expect(report.result, conformanceText(report)).toBe('conforms');
  });

  it.each([
    ['sum := 2 * sum', 'sum := 3 * sum'],
    ['total + c.request', 'total + 2 * c.request'],
    ['sum := sum + marks[1]', 'sum := sum + marks[1]; marks[1] := 0'],
  ])('is rejected by a spec that differs in %s', async (find, replacement) => {
    const other = specOf('tally', edited(text, find, replacement));
    expect(validateRun(other, await logsOfLives(life, 3)).result).toBe('differs');
  });
});
