/** A second crash can bring back a value that only the first crash has decided, and that no step has read in between. */
import { beforeAll, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { recorded } from '../../../conformance/recording.ts';
import type { Factory } from '../../../runtime/node/fixtures.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle } from '../../../waiting.ts';
import { specOf } from '../mail.ts';

const text = `---- MODULE dial ----
EXTENDS Naturals, Resources
(* --mpcal dial {
  archetype ADial(ref api, ref level) {
    serve: while (TRUE) {
      with (c = api) {
        if (c.request = 0) { api := [id |-> c.id, reply |-> level] }
        else { level := c.request; api := [id |-> c.id, reply |-> 0] }
      }
    }
  }
  variables endpoint = NewEndpoint({0, 1}, 1), stored = 0;
  process (D = 1) == instance ADial(ref endpoint, ref stored) mapping endpoint via Endpoint mapping stored via Persistent;
} *)
====`;

const read = 0;

let newADial: Factory;
beforeAll(async () => {
  ({ newADial } = (await loadCompiled('dial', text)) as { readonly newADial: Factory });
});

/** Starts a life of the node, and returns a function that calls it. */
async function start(storage: rt.MemoryStorage, initial = 0): Promise<(request: number) => Promise<void>> {
  const node = await rt.openNode({ self: 1, storage });
  const api = node.endpoint();
  void node.run(newADial, { params: { api, level: await node.persistent('level', initial) } });
  await settle();
  return async (request) => {
    void api.call(request);
    await settle();
  };
}

it.each([
  ['the last confirmed value', false, 'conforms'],
  ['no value from before that', true, 'differs'],
])('two crashes that each lose a write leave %s', async (_, forgets, result) => {
  const logs = await recorded(async () => {
    const first = rt.newMemoryStorage();
    const callFirst = await start(first);
    await callFirst(10);
    const backup = new rt.MemoryStorage(new Map(await first.entries('')));
    await callFirst(20);
    first.holdSyncs();
    await callFirst(30);

    const second = first.crash();
    const callSecond = await start(second);
    second.holdSyncs();
    await callSecond(40);

    const third = second.crash();
    const callThird = await start(forgets ? backup : third);
    await callThird(read);
  });
  expect(validateRun(specOf('dial', text), logs).result).toBe(result);
});

it('with rollback, a wrong run is rejected without trying each sequence of restored disks', async () => {
  const logs = await recorded(async () => {
    let disk = rt.newMemoryStorage();
    for (let life = 1; life <= 6; life += 1) {
      const call = await start(disk);
      await call(10 * life);
      await call(10 * life + 1);
      disk = disk.crash();
    }
    const callLast = await start(rt.newMemoryStorage(), 999);
    await callLast(read);
  });
  const options = { restarts: { rollback: true }, maxAttempts: 1000 };
  expect(validateRun(specOf('dial', text), logs, options).result).toBe('differs');
});
