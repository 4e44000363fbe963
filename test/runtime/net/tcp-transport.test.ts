import { createConnection, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../runtime/net/index.ts';
import type { Hub, HubOptions } from '../../../runtime/net/index.ts';
import { readingInto } from '../../../runtime/net/tcp-transport.ts';
import { itInBulk } from '../../bulk.ts';
import { eventually } from '../../waiting.ts';
import { seededRandom } from '../../seeded-random.ts';
import { TextInbox, channelOptions, sendText, texts } from './hub-world.ts';

const open: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const part of open.splice(0).reverse()) await part.close();
});

async function hub(options: Partial<HubOptions> = {}): Promise<Hub> {
  const started = await startHub({
    listenAddress: '127.0.0.1:0',
    environment: nodeEnvironment(),
    lingerMilliseconds: 300,
    ...options,
  });
  open.push(started);
  return started;
}

/** A TCP proxy that can break its connections. */
class Proxy {
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();
  /** Called for each chunk. Returning true breaks the connection partway through it. */
  breaks: () => boolean = () => false;

  constructor(target: string) {
    const port = Number(target.split(':')[1]);
    this.server = createServer((near) => {
      const far = createConnection({ port, host: '127.0.0.1' });
      this.pass(near, far);
      this.pass(far, near);
    });
  }

  async listen(): Promise<string> {
    await new Promise<void>((resolve) => void this.server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  close(): Promise<void> {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
    return Promise.resolve();
  }

  private pass(from: Socket, to: Socket): void {
    this.sockets.add(from);
    from.on('error', () => undefined);
    from.on('close', () => {
      this.sockets.delete(from);
      to.destroy();
    });
    from.on('data', (bytes: Buffer) => {
      if (!this.breaks()) {
        to.write(bytes);
        return;
      }
      to.write(bytes.subarray(0, bytes.length / 2), () => from.destroy());
    });
  }
}

describe('over TCP', () => {
  itInBulk(
    'many messages arrive exactly once and in order through a proxy that keeps breaking connections',
    async () => {
      const a = await hub();
      const b = await hub();
      const proxy = new Proxy(b.address ?? '');
      open.push(proxy);
      const through = await proxy.listen();
      const random = seededRandom(42);
      proxy.breaks = () => random() < 0.06;
      const inbox = new TextInbox({ capacityMessages: 100 });
      b.register(2, inbox);
      const channel = a.openReliable(through, 2, channelOptions);
      const expected = texts(2_000);
      let sent = 0;
      const fill = (): void => {
        while (sent < expected.length && channel.hasRoom()) {
          sendText(channel, expected[sent] ?? '');
          sent += 1;
        }
      };
      channel.subscribe(fill);
      fill();
      await eventually(() => inbox.texts.length >= expected.length);
      expect(inbox.texts).toEqual(expected);
      expect(a.counters.reconnects).toBeGreaterThan(3);
    },
  );

  it('a 16 MB message arrives, followed by a small one', async () => {
    const a = await hub();
    const b = await hub();
    const inbox = new TextInbox();
    b.register(2, inbox);
    const channel = a.openReliable(b.address ?? '', 2, channelOptions);
    const large = 'abcdefghijklmnop'.repeat(1024 * 1024);
    sendText(channel, large);
    sendText(channel, 'small');
    await eventually(() => inbox.texts.length === 2);
    expect(inbox.texts[0] === large).toBe(true);
    expect(inbox.texts[1]).toBe('small');
  });

  it('a connection that sends garbage is dropped', async () => {
    const b = await hub();
    const socket = createConnection({ port: Number(b.address?.split(':')[1]), host: '127.0.0.1' });
    socket.on('error', () => undefined);
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await eventually(() => socket.destroyed);
    expect(b.counters.droppedConnections.garbage).toBe(1);
  });

  it('messages reach a peer that restarted at the same address', async () => {
    const a = await hub();
    const old = await hub();
    const address = old.address ?? '';
    const oldInbox = new TextInbox();
    old.register(2, oldInbox);
    const channel = a.openReliable(address, 2, channelOptions);
    sendText(channel, 'to the old');
    await eventually(() => oldInbox.texts.length === 1);
    await old.close();
    // Messages sent before the disconnect is noticed would be lost with the old process.
    await eventually(() => a.counters.droppedConnections.ended === 1);
    const fresh = await hub({ listenAddress: address });
    const inbox = new TextInbox();
    fresh.register(2, inbox);
    sendText(channel, 'to the new');
    await eventually(() => inbox.texts.length === 1);
    expect(inbox.texts).toEqual(['to the new']);
  });

  it('a port in use and an unavailable address have different error codes', async () => {
    const b = await hub();
    await expect(hub({ listenAddress: b.address ?? '' })).rejects.toMatchObject({ code: 'ADDRESS_IN_USE' });
    await expect(hub({ listenAddress: '203.0.113.7:0' })).rejects.toMatchObject({
      code: 'ADDRESS_NOT_AVAILABLE',
    });
  });

  it('dialling a closed port counts as a dial failure', async () => {
    const a = await hub();
    const b = await hub();
    const address = b.address ?? '';
    await b.close();
    sendText(a.openReliable(address, 2, channelOptions), 'hello');
    await eventually(() => a.counters.dialFailures >= 2);
    expect(a.counters.connectionsOpened).toBe(0);
  });

  it('a writer that is faster than the reader is held up, and memory stays bounded', async () => {
    const a = await hub();
    const b = await hub();
    const inbox = new TextInbox({
      capacityMessages: 1_000,
      capacityBytes: 1024 * 1024,
      consumesAtOnce: false,
    });
    b.register(2, inbox);
    const channel = a.openReliable(b.address ?? '', 2, { ...channelOptions, bufferMessages: 1_000 });
    const large = 'x'.repeat(100_000);
    let sent = 0;
    const fill = (): void => {
      while (channel.hasRoom()) {
        sendText(channel, large);
        sent += 1;
      }
    };
    channel.subscribe(fill);
    fill();
    await eventually(() => inbox.texts.length === 11 && sent === 22);
    expect(channel.hasRoom()).toBe(false);
    inbox.consume(11);
    await eventually(() => inbox.texts.length === 22);
  });
});

it('a dialled socket reads from the buffer that it is handed, which under Bun is not its own', () => {
  const received: number[] = [];
  readingInto((bytes) => received.push(...bytes)).onread.callback(2, Uint8Array.of(7, 8, 9));
  expect(received).toEqual([7, 8]);
});
