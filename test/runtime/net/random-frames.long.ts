/** `make fuzz-net` runs this with a million frames. They go to a hub and a monitor in memory, on both kinds of connection. */
import { expect, it } from 'vitest';
import { MonitorClient, MonitorServer, newCounters, startHub } from '../../../runtime/net/index.ts';
import type { Connection, ConnectionHandler, Transport } from '../../../runtime/net/index.ts';
import { FrameBuilder } from '../../../runtime/net/wire/frames.ts';
import { introductionChannel } from '../../../runtime/net/wire/protocol.ts';
import { newRelaxedMailboxes, newTcpMailboxes } from '../../../runtime/resources/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { encodeValue, parseTlaValue } from '../../../runtime/tla/index.ts';
import { retainedMegabytes } from '../../retained-memory.ts';
import { channelOptions, sendText } from './hub-world.ts';
import { ScriptedTime } from './scripted-network.ts';

const count = Number(process.env['COUNT'] ?? 50_000);
const seed = Number(process.env['SEED'] ?? 1);
const time = new ScriptedTime(seed);
const { random, environment } = time;
const below = (limit: number): number => Math.floor(random() * limit);
const pick = <T>(items: readonly T[]): T => items[below(items.length)] as T;

const values = ['1', '2', '"a"', '<<TRUE, 1, "b">>', '<<FALSE, 1>>', '[a |-> {1, 2}, b |-> <<"c">>]']
  .concat(['"mpcal-ts peer:1 feature"', '"mpcal-ts/urgent "', '"mpcal-ts ["'])
  .map((text) => encodeValue(parseTlaValue(text)));

/** Mostly small, so that a frame often makes sense and the connection lives on. */
const integer = (): number =>
  random() < 0.9 ? below(3) : pick([below(300), introductionChannel + below(2), 2 ** 53 - 1]);
const value = (): Uint8Array =>
  random() < 0.1 ? encodeValue('x'.repeat(below(2_000)) + below(1e9)) : pick(values);
const text = (): Uint8Array => Buffer.from(pick(['', 'a', 'id peer:1', 'id [ feature', String(below(1e9))]));
const repeated = (fields: () => Fields): Fields => Array.from({ length: below(4) }, fields).flat();

type Fields = (number | Uint8Array)[];

const hello = (): Fields => [1, text(), text(), text(), text()];
const welcome = (): Fields => [2, text(), integer()];
const announcement = (): Fields => [3, introductionChannel + 1 + below(9), pick(values)];
const introduction = (): Fields => [3, introductionChannel, pick(values.slice(-3))];
const control = (): Fields => [5, integer(), ...repeated(() => [integer(), integer(), below(1e6)])];
const monitorFrames = [(): Fields => [1, ...repeated(() => [value()])], (): Fields => [2, integer()]];
const states = (): Fields => [3, integer(), ...repeated(() => [integer()])];

const builder = new FrameBuilder();

const preambleOf = (protocol = 0): Buffer => Buffer.from([...Buffer.from('MPCAL\0'), 1, protocol]);

function frameOf(fields: Fields): Buffer {
  builder.begin();
  for (const field of fields) {
    if (typeof field === 'number') builder.integer(field);
    else builder.block(field);
  }
  return Buffer.concat(builder.finish());
}

function damagedField(field: Fields[number]): Fields[number] {
  if (random() < 0.01) return below(2 ** 20);
  if (typeof field === 'number' || random() > 0.1) return field;
  return field.map((byte) => (random() < 0.2 ? below(256) : byte));
}

/** Some frames are damaged before their checksum is computed, and a few afterwards. */
function damagedFrame(fields: Fields): Buffer {
  const frame = frameOf(fields.map(damagedField));
  if (random() < 0.01) frame[below(frame.length)] = below(256);
  return random() < 0.005 ? frame.subarray(0, below(frame.length)) : frame;
}

/** The far end of a connection. */
class Stranger {
  private handler: ConnectionHandler | undefined = undefined;
  private protocol: number | undefined;
  private readonly isDialled: boolean;
  private frames = 0;
  private channels = 0;
  private messages = 0;
  readonly connection: Connection = {
    remoteHost: 'peer',
    start: (handler) => {
      this.handler = handler;
      strangers.add(this);
      handler.onOpen();
    },
    write: (bytes) => Boolean((this.protocol ??= bytes[7])),
    end: () => void strangers.delete(this),
    destroy: () => void strangers.delete(this),
  };

  /** A stranger that was dialled reads the protocol from the preamble. */
  constructor(protocol?: number) {
    this.protocol = protocol;
    this.isDialled = protocol === undefined;
  }

  sendFrame(): void {
    const isFirst = (this.frames += 1) === 1;
    if (isFirst) this.send(preambleOf(this.protocol));
    const bytes = damagedFrame(pick(this.likelyFrames(isFirst))());
    const cut = below(bytes.length);
    this.send(bytes.subarray(0, cut), bytes.subarray(cut));
    if (random() < 0.02) this.disconnect();
  }

  send(...pieces: readonly Uint8Array[]): void {
    for (const piece of pieces) if (strangers.has(this)) this.handler?.onData(piece);
  }

  disconnect(): void {
    if (strangers.delete(this)) this.handler?.onClose(pick(['ended', 'reset']));
  }

  private likelyFrames(isFirst: boolean): readonly (() => Fields)[] {
    const open = (): Fields => [3, (this.channels += 1), random() < 0.7 ? pick(values.slice(0, 2)) : value()];
    const data = (): Fields => this.data();
    if (random() < 0.03) return [hello, welcome, introduction, open, data, control, states];
    if (this.protocol === 3) return this.isDialled ? [states] : monitorFrames;
    if (this.protocol === 1 && this.isDialled) return isFirst ? [welcome] : [control, control, hello];
    if (isFirst) return this.protocol === 1 ? [hello] : [introduction, open];
    if (this.channels === 0) return [open];
    return [open, data, data, data, data, data, this.protocol === 1 ? data : announcement];
  }

  private data(): Fields {
    const messages = repeated(() => [1 + below(this.channels), value()]);
    const first = this.protocol === 1 ? this.messages + 1 : 0;
    this.messages += messages.length / 2;
    return [4, random() < 0.02 ? integer() : first, ...messages];
  }
}

const strangers = new Set<Stranger>();
const ports = new Map<number, (connection: Connection) => void>();
const transport: Transport = {
  listen: async (address, accept) => {
    ports.set(address.port, accept);
    return { address, close: async () => undefined };
  },
  connect: () => new Stranger().connection,
};

it(`${count} random frames from seed ${seed} crash nothing, and memory stays bounded`, async () => {
  const hub = await startHub({ environment, transport, listenAddress: 'own:1' });
  const options = { hub, addressOf: () => undefined };
  const nets = [newTcpMailboxes({ ...options, local: [1] }), newRelaxedMailboxes({ ...options, local: [2] })];
  const channels = [
    hub.openReliable('peer:1', 1, channelOptions),
    hub.openRelaxed('peer:1', 1, channelOptions),
  ];
  const monitor = new MonitorServer({ environment, transport }, () => true);
  await monitor.listen('own:2');
  const detector = new MonitorClient(
    { environment, transport, counters: newCounters(), frameLimitBytes: 4096 },
    'peer:2',
  );
  detector.watch(1, () => undefined);
  const harness = new Harness();
  const before = retainedMegabytes();
  const growth = [] as number[];
  for (let frame = 1; frame <= count; frame += 1) {
    while (strangers.size < 16) {
      const protocol = 1 + below(3);
      ports.get(protocol === 3 ? 2 : 1)?.(new Stranger(protocol).connection);
    }
    pick([...strangers]).sendFrame();
    if (frame % 16 === 0) {
      for (const channel of channels) if (channel.hasRoom()) sendText(channel, 'text');
      const attempt = harness.attempt();
      for (const [index, net] of nets.entries()) while (net.readAt(attempt, index + 1) !== undefined);
      attempt.commitNow();
      detector.poll(100);
      time.advance(50);
    }
    if (frame % Math.ceil(count / 5) === 0) growth.push(retainedMegabytes() - before);
  }
  console.log(`${hub.counters.messagesIn} messages were delivered. Growth in MB: ${growth.join(', ')}`);
  expect(Math.max(...growth)).toBeLessThan(100);
  // The frames must get past the first checks.
  const { checksum, malformed, badMessage, creditExceeded } = hub.counters.droppedConnections;
  const { messagesIn, messagesRefused, messagesOut } = hub.counters;
  const reached = {
    checksum,
    malformed,
    badMessage,
    creditExceeded,
    messagesIn,
    messagesRefused,
    messagesOut,
  };
  expect(Object.entries(reached).filter(([, times]) => times === 0)).toEqual([]);
  expect(messagesIn).toBeGreaterThan(count / 20);
  expect(monitor.counters.framesOut).toBeGreaterThan(0);
});

it('senders that open many channels and disconnect take bounded memory', async () => {
  await startHub({ environment, transport, listenAddress: 'own:3' });
  const before = retainedMegabytes();
  for (let sender = 0; sender < 50; sender += 1) {
    const stranger = new Stranger(1);
    ports.get(3)?.(stranger.connection);
    const name = Buffer.from(`sender ${sender}`);
    stranger.send(preambleOf(1), frameOf([1, name, name, name, name]));
    for (let channel = 1; channel <= 1_000; channel += 1)
      stranger.send(frameOf([3, channel, encodeValue(`${sender} ${channel}`.padEnd(2_000))]));
    stranger.disconnect();
  }
  expect(retainedMegabytes() - before).toBeLessThan(100);
});
