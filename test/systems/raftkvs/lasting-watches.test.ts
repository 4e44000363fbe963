import { expect, it } from 'vitest';
import { startWatch } from '../../../systems/raftkvs/client/watch.ts';
import { connect } from '../../../systems/raftkvs/index.ts';
import { coded, guest, scenario } from './client-scene.ts';
import { HistoryStub } from './history-stub.ts';

scenario('the request timeout limits the start of a watch, but not its wait', async (scene, world) => {
  await scene.look((store) => store.put('a', 'before'));
  const client = world.start('client', () =>
    connect(scene.site.config, { ...guest, requestTimeoutMilliseconds: 500 }),
  );
  const watch = await client.call((store) => store.watch('a'));
  const next = Promise.allSettled([client.call(() => watch.next())]);
  await scene.site.server(1).crash({ milliseconds: 1_000 });
  await expect(client.call((store) => store.watch('b'))).rejects.toMatchObject(coded('NO_ANSWER'));
  await world.sleep(500);
  await scene.look((store) => store.put('a', 'after'));
  expect(await next).toMatchObject([{ value: { value: { events: [{ pair: { value: 'after' } }] } } }]);
});

it('all watches share at most eight polls, and end them when they return', async () => {
  const stub = new HistoryStub();
  const keys = [...'abcd'].flatMap((letter) =>
    [9, 8, 7, 6, 5, 4, 3].map((length) => `${'k/'.repeat(length)}${letter}`),
  );
  const watches = await Promise.all(
    keys
      .toSorted()
      .toReversed()
      .map((key) => startWatch(stub.feed, key)),
  );
  expect(stub.requests.size).toBe(8);
  stub.write(keys);
  await stub.settle();
  for (const watch of watches) {
    expect((await watch.next()).value?.events).toHaveLength(1);
    await watch.return();
  }
  expect(stub.requests.size).toBe(0);
});
