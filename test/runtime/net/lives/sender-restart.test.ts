import { describe, expect, it } from 'vitest';
import { newMemoryStorage, openNode } from '../../../../runtime/index.ts';
import type { Hub } from '../../../../runtime/net/hub.ts';
import type { Transport } from '../../../../runtime/net/transport.ts';
import { HubWorld, sendText, TextInbox } from '../hub-world.ts';

const board = 'board:1';

/** A process whose bytes can be held up on their way. It is never closed, as after a crash. */
class Sender {
  isHeld = false;
  /** Holds up everything behind the preamble of each connection. */
  holdsFrames = false;
  private readonly held: (() => void)[] = [];
  private readonly world: HubWorld;

  constructor(world: HubWorld) {
    this.world = world;
  }

  async start(listenAddress: string | undefined): Promise<Hub> {
    const real = this.world.network.from('sender');
    const transport: Transport = {
      listen: (address, accept) => real.listen(address, accept),
      connect: (address) => {
        const connection = real.connect(address);
        const write = connection.write.bind(connection);
        connection.write = (bytes) => {
          if (!this.isHeld) {
            this.isHeld = this.holdsFrames;
            return write(bytes);
          }
          this.held.push(() => write(bytes));
          return true;
        };
        return connection;
      },
    };
    if (listenAddress !== undefined) this.world.network.forgetListener(listenAddress);
    const hub = this.world.newHub({ transport, ...(listenAddress && { listenAddress }) });
    await hub.listen();
    return hub;
  }

  release(): void {
    for (const write of this.held.splice(0)) write();
  }
}

async function withBoard(): Promise<{ world: HubWorld; receiver: Hub; texts: string[] }> {
  const world = new HubWorld();
  const receiver = await world.hub(board);
  const inbox = new TextInbox();
  receiver.register(2, inbox);
  return { world, receiver, texts: inbox.texts };
}

describe('the late bytes of a sender that has restarted', () => {
  it.each([
    ['relaxed', 'sender:1', undefined],
    ['relaxed', undefined, 'client'],
    ['relaxed', 'sender:0', 'client'],
    ['reliable', 'sender:1', undefined],
    ['reliable', 'sender:0', 'client'],
  ] as const)('are dropped on a %s link from the address %s and the data %s', async (kind, address, id) => {
    const { world, texts } = await withBoard();
    const lives: Sender[] = [];
    for (const life of [1, 2, 3]) {
      const sender = new Sender(world);
      lives.push(sender);
      const hub = await sender.start(address);
      if (id !== undefined) hub.nameAfter(id);
      sendText(world[kind](hub, board, 2), `life ${life}`);
      world.time.advance(60);
      sender.isHeld = true;
      sendText(world[kind](hub, board, 2), `late ${life}`);
      world.time.advance(1);
    }
    for (const sender of lives) sender.release();
    world.time.advance(60);
    expect(texts).toEqual(['life 1', 'life 2', 'life 3', 'late 3']);
  });

  it('are dropped if they are the first that the old life has sent', async () => {
    const { world, texts } = await withBoard();
    const old = new Sender(world);
    old.holdsFrames = true;
    sendText(world.relaxed(await old.start('sender:1'), board, 2), 'old');
    world.time.advance(50);
    sendText(world.relaxed(await new Sender(world).start('sender:1'), board, 2), 'new');
    world.time.advance(50);
    old.release();
    world.time.advance(50);
    expect(texts).toEqual(['new']);
  });

  it('do not end the reliable session of the new life', async () => {
    const { world, texts } = await withBoard();
    const old = new Sender(world);
    old.holdsFrames = true;
    sendText(world.reliable(await old.start('sender:1'), board, 2), 'old');
    world.time.advance(50);
    const fresh = new Sender(world);
    const channel = world.reliable(await fresh.start('sender:1'), board, 2);
    sendText(channel, 'one');
    world.time.advance(50);
    fresh.isHeld = true;
    sendText(channel, 'two');
    old.release();
    world.time.advance(50);
    fresh.isHeld = false;
    fresh.release();
    world.time.advance(500);
    expect(texts).toEqual(['one', 'two']);
  });
});

describe('two running processes with one name', () => {
  it('are independent once the older one has reconnected', async () => {
    const { world, receiver, texts } = await withBoard();
    const twins = [await new Sender(world).start(undefined), await new Sender(world).start(undefined)];
    for (const hub of twins) hub.nameAfter('client');
    for (let round = 0; round < 4; round += 1) {
      for (const [twin, hub] of twins.entries()) {
        sendText(world.relaxed(hub, board, 2), `${twin}.${round}`);
        world.time.advance(100);
      }
    }
    expect(texts).toEqual(['0.0', '1.0', '1.1', '0.2', '1.2', '0.3', '1.3']);
    expect(receiver.counters.droppedConnections.superseded).toBe(1);
  });
});

it.each([
  ['one', {}, ['old', 'new']],
  [undefined, { name: 'till-3' }, ['old', 'new']],
  [undefined, {}, ['old', 'new', 'late']],
])(
  'a node without an address is recognised by its data or its name, and not by its id',
  async (incarnation, hubOptions, expected) => {
    const { world, texts } = await withBoard();
    const environment = { ...world.time.environment, print: () => undefined };
    const hubs: Hub[] = [];
    for (const text of ['old', 'new']) {
      const storage = Object.assign(newMemoryStorage(), { incarnation });
      const { hub } = await openNode({
        self: 'client',
        environment,
        transport: world.network,
        storage,
        hub: hubOptions,
      });
      hubs.push(hub);
      sendText(world.relaxed(hub, board, 2), text);
      world.time.advance(60);
    }
    sendText(world.relaxed(hubs[0] as Hub, board, 2), 'late');
    world.time.advance(60);
    expect(texts).toEqual(expected);
  },
);

it('the ids of many lives fit into the smallest frames', async () => {
  const world = new HubWorld();
  const listening = async (listenAddress: string): Promise<[Hub, TextInbox]> => {
    const hub = world.newHub({ listenAddress, frameLimitBytes: 128 });
    await hub.listen();
    const inbox = new TextInbox();
    hub.register(2, inbox);
    return [hub, inbox];
  };
  const [server] = await listening(board);
  for (let number = 0; number < 12; number += 1) {
    const address = `client${number}:1`;
    const [client, inbox] = await listening(address);
    sendText(world.relaxed(client, board, 2), 'question');
    world.time.advance(60);
    sendText(world.relaxed(server, address, 2), 'answer');
    world.time.advance(60);
    expect(inbox.texts).toEqual(['answer']);
  }
});
