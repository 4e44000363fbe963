/** The stored state of a durable archetype whose section changes only a procedure's variable, or only a task. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { settle, testNode } from '../node/fixtures.ts';
import type { Factory } from '../node/fixtures.ts';

const { newACount, newARelay } = (await loadCompiled(
  'stored',
  `---- MODULE stored ----
  EXTENDS Naturals
  (* --mpcal stored {
    procedure Count(ref api, ref step) variables count = 0; {
      serve: while (TRUE) { with (c = api) { count := count + step; api := [id |-> c.id, reply |-> count]; }; };
    }
    archetype ACount(ref api) variables step = 1; { enter: call Count(ref api, ref step); }
    archetype ARelay(ref api, ref work) {
      serve: while (TRUE) {
        with (c = api) {
          if (c.request = "start") { work := 1; api := [id |-> c.id, reply |-> "started"]; }
          else { api := [id |-> c.id, reply |-> work.error]; };
        };
      };
    }
  } *)
  ====`,
)) as Record<'newACount' | 'newARelay', Factory>;

/** Runs one life on the storage, and returns its answers. A request that blocks gets none. */
async function live(
  storage: rt.MemoryStorage,
  factory: Factory,
  requests: string[],
  durable: rt.DurableOptions = {},
) {
  const node = await testNode({ storage });
  const api = node.endpoint();
  const work = node.task(() => Promise.reject(new Error('refused')));
  const run = node.run(factory, { durable, params: factory === newARelay ? { api, work } : { api } });
  const answers: unknown[] = [];
  await Promise.race([run, settle()]);
  for (const request of requests) answers.push(await Promise.race([api.call(request), settle()]));
  await node.close();
  return answers;
}

it('a loop in a procedure stores each round, also after a restart', async () => {
  let storage = rt.newMemoryStorage();
  for (const last of [2, 4, 6]) {
    expect(await live(storage, newACount, ['add', 'add'])).toEqual([last - 1, last]);
    storage = storage.crash();
  }
});

it('a section that only starts a task or takes its result stores that', async () => {
  const first = rt.newMemoryStorage();
  expect(await live(first, newARelay, ['start', 'take', 'start'])).toEqual(['started', 'refused', 'started']);
  const second = first.crash();
  expect(await live(second, newARelay, ['take'])).toEqual(['interrupted']);
  expect(await live(second.crash(), newARelay, ['take'])).toEqual([undefined]);
});

it.each<[Record<string, string>, string]>([
  [{ api: 'api' }, 'no target for the parameter step'],
  [{ api: 'door', step: '0.step' }, 'points to door, which is gone'],
  [{ api: 'api', step: '0.count' }, 'points to 0.count, which is gone'],
  [{ api: 'api', step: '2.step' }, 'points to 2.step, which is gone'],
])('a migration to the references %j is refused', async (references, difference) => {
  const storage = rt.newMemoryStorage();
  await live(storage, newACount, ['add']);
  const migrate = (state: rt.StoredState) => ({
    ...state,
    calls: state.calls.map((call) => ({ ...call, references })),
  });
  await expect(live(storage.crash(), newACount, [], { version: 2, migrate })).rejects.toThrow(difference);
});

it('a task that is no longer bound is a difference, also in the last call of a procedure', async () => {
  const storage = rt.newMemoryStorage();
  await live(storage, newACount, ['add']);
  const migrate = (state: rt.StoredState) => ({ ...state, tasks: ['pay'] });
  await expect(live(storage.crash(), newACount, [], { version: 2, migrate })).rejects.toThrow('no such task');
});
