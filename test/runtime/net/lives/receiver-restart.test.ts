import { describe, expect, it } from 'vitest';
import type { Hub } from '../../../../runtime/net/hub.ts';
import type { NetEnvironment } from '../../../../runtime/net/transport.ts';
import { epochMilliseconds } from '../../../../simulation/clocks.ts';
import { HubWorld, inboxCalling, sendText, TextInbox } from '../hub-world.ts';

const store = 'store:1';
const front = 'front:1';
const worker = 'worker:1';
const hourMilliseconds = 3_600_000;

interface Life {
  readonly hub: Hub;
  readonly texts: string[];
}

async function startWorker(world: HubWorld, environment = world.time.environment): Promise<Life> {
  const hub = await world.hub(worker, { environment });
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

  it('repeats them too if an outage had swallowed the first welcome of the old life', async () => {
    const world = new HubWorld();
    const sender = await world.hub(store);
    const old = await startWorker(world);
    const send = (text: string): void => sendText(world.reliable(sender, worker, 2), text);
    send('first');
    world.time.run(() => old.hub.counters.framesIn === 1);
    world.network.block(worker);
    world.time.advance(60_000);
    world.network.unblock(worker);
    world.time.run(() => sender.undelivered === 0);
    crashUnnoticed(world);
    const fresh = await startWorker(world);
    world.time.advance(100);
    send('second');
    world.time.advance(10_000);
    expect([old.texts, fresh.texts]).toEqual([['first'], ['second']]);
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
});

/** The clocks of one machine. A test sets their errors. */
class Clocks {
  monotonicErrorMilliseconds = 0;
  timeOfDayErrorMilliseconds: number;
  readonly environment: NetEnvironment;

  constructor({ time }: HubWorld, timeOfDayErrorMilliseconds = 0) {
    this.timeOfDayErrorMilliseconds = timeOfDayErrorMilliseconds;
    const clock = {
      ...time.environment.clock,
      nowMilliseconds: () => time.nowMilliseconds() + this.monotonicErrorMilliseconds,
      unixMilliseconds: () =>
        Math.floor(epochMilliseconds + time.nowMilliseconds() + this.timeOfDayErrorMilliseconds),
    };
    this.environment = { ...time.environment, clock };
  }

  /** Takes the last milliseconds back from both clocks. */
  standStill(milliseconds: number): void {
    this.monotonicErrorMilliseconds -= milliseconds;
    this.timeOfDayErrorMilliseconds -= milliseconds;
  }
}

interface ClockFaults {
  /** Default: the clocks of the world. */
  readonly oldWorker?: NetEnvironment;
  readonly newWorker?: NetEnvironment;
  /** Runs while the link is idle. */
  beforeCrash?(): void;
  /** Runs 20 seconds after the restart, before the store sends again. */
  afterRestart?(): void;
}

/**
 * The old worker reads the message "read", and crashes without an acknowledgement. Its successor starts a second later.
 * After 20 more, the store writes "after" to the dead connection. Later it reconnects, and sends "next".
 * Returns the messages that the successor gets.
 */
async function acrossRestart(world: HubWorld, own: Clocks, faults: ClockFaults): Promise<string[]> {
  const sender = await world.hub(store, { environment: own.environment });
  const old = await startWorker(world, faults.oldWorker);
  const channel = world.reliable(sender, worker, 2, { writeTimeoutMilliseconds: Infinity });
  sendText(channel, 'first');
  world.time.advance(hourMilliseconds);
  faults.beforeCrash?.();
  sendText(channel, 'read');
  world.time.run(() => old.texts.length === 2);
  world.network.isFrozen = true;
  world.network.forgetListener(worker);
  world.time.advance(1_000);
  const fresh = await startWorker(world, faults.newWorker);
  world.time.advance(20_000);
  faults.afterRestart?.();
  sendText(channel, 'after');
  world.time.advance(100);
  expect(sender.counters.messagesOut).toBe(3);
  world.network.cutAll();
  world.network.isFrozen = false;
  world.time.advance(5_000);
  sendText(channel, 'next');
  world.time.advance(5_000);
  return fresh.texts;
}

describe.each([0, hourMilliseconds, -hourMilliseconds])(
  'a sender whose time of day is off by %i ms',
  (error) => {
    it('repeats only the message that followed the restart', async () => {
      const world = new HubWorld();
      expect(await acrossRestart(world, new Clocks(world, error), {})).toEqual(['after', 'next']);
    });

    it.each([1_100, 10_000, 19_000])(
      'repeats nothing that it wrote before all its clocks stood still for %i ms',
      async (milliseconds) => {
        const world = new HubWorld();
        const own = new Clocks(world, error);
        const texts = await acrossRestart(world, own, { afterRestart: () => own.standStill(milliseconds) });
        expect(texts).toEqual(['after', 'next']);
      },
    );

    it('is not misled by a time of day that was set forward before its clocks stood still', async () => {
      const world = new HubWorld();
      const own = new Clocks(world, error);
      const texts = await acrossRestart(world, own, {
        beforeCrash: () => (own.timeOfDayErrorMilliseconds += 10_000),
        afterRestart: () => own.standStill(10_000),
      });
      expect(texts).toEqual(['after', 'next']);
    });
  },
);

describe('a sender whose receiver restarts with a clock that is behind', () => {
  it('goes by its own clocks', async () => {
    const world = new HubWorld();
    const newWorker = new Clocks(world, -hourMilliseconds).environment;
    expect(await acrossRestart(world, new Clocks(world), { newWorker })).toEqual(['after', 'next']);
  });

  it('repeats nothing that it wrote before its own machine slept', async () => {
    const world = new HubWorld();
    const own = new Clocks(world);
    const texts = await acrossRestart(world, own, {
      newWorker: new Clocks(world, -hourMilliseconds).environment,
      afterRestart: () => (own.monotonicErrorMilliseconds -= 20_000),
    });
    expect(texts).toEqual(['after', 'next']);
  });
});

it.each(['oldWorker', 'newWorker'])('time proves nothing if the %s reports no time of day', async (life) => {
  const world = new HubWorld();
  const { nowMilliseconds, setTimer } = world.time.environment.clock;
  const environment = { ...world.time.environment, clock: { nowMilliseconds, setTimer } };
  expect(await acrossRestart(world, new Clocks(world), { [life]: environment })).toEqual(['next']);
});
