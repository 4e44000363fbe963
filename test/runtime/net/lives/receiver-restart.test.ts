import { describe, expect, it } from 'vitest';
import type { Hub } from '../../../../runtime/net/hub.ts';
import { HubWorld, inboxCalling, sendText, TextInbox } from '../hub-world.ts';

const store = 'store:1';
const front = 'front:1';
const worker = 'worker:1';

interface Life {
  readonly hub: Hub;
  readonly texts: string[];
}

async function startWorker(world: HubWorld): Promise<Life> {
  const hub = await world.hub(worker);
  const inbox = new TextInbox();
  hub.register(2, inbox);
  return { hub, texts: inbox.texts };
}

/** The store has a connection to the worker, and all that it has sent is acknowledged. */
async function connected(): Promise<{ world: HubWorld; sender: Hub; old: Life; send(text: string): void }> {
  const world = new HubWorld();
  const sender = await world.hub(store);
  const old = await startWorker(world);
  const send = (text: string): void => sendText(world.reliable(sender, worker, 2), text);
  send('first');
  world.time.advance(500);
  return { world, sender, old, send };
}

function crashUnnoticed({ network }: HubWorld): void {
  network.vanish(worker);
  network.forgetListener(worker);
}

describe('a reliable link whose receiver has restarted unnoticed', () => {
  it('repeats the messages written after the restart, and none that the old life may have read', async () => {
    const { world, sender, old, send } = await connected();
    send('read');
    world.time.run(() => old.texts.length === 2);
    crashUnnoticed(world);
    world.time.advance(100);
    const fresh = await startWorker(world);
    world.time.advance(100);
    send('one');
    send('two');
    world.time.advance(10_000);
    expect(fresh.texts).toEqual(['one', 'two']);
    expect(sender.counters.messagesLostToRestart).toBe(1);
    expect(sender.undelivered).toBe(0);
  });

  it('loses only what came before the second of two restarts', async () => {
    const { world, send } = await connected();
    let last: Life | undefined;
    for (const text of ['to the second', 'to the third']) {
      crashUnnoticed(world);
      last = await startWorker(world);
      world.time.advance(100);
      send(text);
      world.time.advance(100);
    }
    world.time.advance(10_000);
    expect(last?.texts).toEqual(['to the third']);
  });

  it.each([
    ['reliable', 0],
    ['relaxed', 0],
    ['reliable', 150],
  ] as const)(
    'repeats an answer that the new life has caused through a %s relay, beside %i other lives',
    async (kind, others) => {
      const { world, sender, send } = await connected();
      const relay = await world.hub(front);
      relay.register(
        2,
        inboxCalling((text) => sendText(world[kind](relay, store, 2), text)),
      );
      sender.register(2, inboxCalling(send));
      crashUnnoticed(world);
      const fresh = await startWorker(world);
      fresh.hub.register(3, new TextInbox({ capacityMessages: 200 }));
      for (let other = 0; other < others; other += 1)
        sendText(world.relaxed(await world.hub(`other${other}:1`), worker, 3), 'noise');
      world.time.run(() => fresh.hub.counters.messagesIn === others);
      sendText(world[kind](fresh.hub, front, 2), 'hello');
      world.time.run(() => sender.undelivered === 1);
      // The age of the new life now proves nothing, because its welcome is slower than the relay was.
      world.network.distanceMilliseconds = 150;
      world.time.advance(20_000);
      expect(fresh.texts).toEqual(['hello']);
    },
  );

  it('repeats nothing if the old process has answered beside its successor', async () => {
    const { world, old, send } = await connected();
    world.network.forgetListener(worker);
    const fresh = await startWorker(world);
    world.time.advance(500);
    send('acknowledged');
    world.time.advance(500);
    send('read');
    world.time.run(() => old.texts.length === 3);
    world.network.vanish(worker);
    world.time.advance(10_000);
    send('next');
    world.time.advance(1_000);
    expect(fresh.texts).toEqual(['next']);
  });

  it('repeats nothing that it wrote before its own machine slept', async () => {
    const world = new HubWorld();
    const { environment } = world.time;
    let sleptMilliseconds = 0;
    const clock = {
      ...environment.clock,
      nowMilliseconds: () => world.time.nowMilliseconds() - sleptMilliseconds,
      unixMilliseconds: () => world.time.nowMilliseconds(),
    };
    const sender = await world.hub(store, { environment: { ...environment, clock } });
    const old = await startWorker(world);
    const channel = world.reliable(sender, worker, 2, { writeTimeoutMilliseconds: Infinity });
    sendText(channel, 'first');
    world.time.advance(600_000);
    sendText(channel, 'read');
    world.time.run(() => old.texts.length === 2);
    world.network.isFrozen = true;
    world.network.forgetListener(worker);
    world.time.advance(1_000);
    const fresh = await startWorker(world);
    world.time.advance(60_000);
    sleptMilliseconds = 60_000;
    world.network.cutAll();
    world.network.isFrozen = false;
    sendText(channel, 'next');
    world.time.advance(5_000);
    expect(fresh.texts).toEqual(['next']);
  });
});
