import { parseAddress } from '../../../runtime/net/address.ts';
import { ByteReader } from '../../../runtime/net/wire/bytes.ts';
import { FrameBuilder, FrameDecoder } from '../../../runtime/net/wire/frames.ts';
import { buildHello, buildWelcome, frameKinds, readHello } from '../../../runtime/net/wire/protocol.ts';
import type { Connection } from '../../../runtime/net/transport.ts';
import { decodeValue, encodeValue } from '../../../runtime/tla/index.ts';
import type { HubWorld } from './hub-world.ts';

const preamble = (protocol: number): Buffer => Buffer.from([...Buffer.from('MPCAL\0'), 1, protocol]);

/** Emulates the first released version, which drops a connection on any unknown frame. */
export class ReleasedPeer {
  /** Messages to mailbox 2. */
  readonly texts: string[] = [];
  /** Frames that a released version would not understand. */
  readonly faults: string[] = [];
  private readonly world: HubWorld;

  constructor(world: HubWorld) {
    this.world = world;
  }

  async listen(address: string): Promise<void> {
    await this.world.network.listen(parseAddress(address), (connection) => {
      let protocol = 0;
      const channels = new Map<number, string>();
      this.serve(connection, (body) => {
        if (body === 'ready') return;
        if (typeof body === 'number') {
          protocol = body;
          connection.write(preamble(protocol));
          return;
        }
        this.take(connection, protocol, channels, new ByteReader(body));
      });
    });
  }

  /** Dials a hub and sends one message to its mailbox 2. */
  send(address: string, protocol: 1 | 2, text: string): void {
    const connection = this.world.network.connect(parseAddress(address));
    const sendMessage = (): void => {
      this.write(connection, (frame) => {
        frame.integer(frameKinds.open);
        frame.integer(1);
        frame.block(encodeValue(2));
      });
      this.world.time.setTimer(20, () =>
        this.write(connection, (frame) => {
          frame.integer(frameKinds.data);
          frame.integer(protocol === 1 ? 1 : 0);
          frame.integer(1);
          frame.block(Buffer.from(text));
        }),
      );
    };
    this.serve(connection, (body) => {
      if (body === 'ready') {
        connection.write(preamble(protocol));
      } else if (typeof body === 'number') {
        if (protocol === 2) {
          sendMessage();
          return;
        }
        const frame = new FrameBuilder();
        buildHello(frame, { name: 'released', session: 'ab12', target: address, link: '' });
        for (const part of frame.finish()) connection.write(part);
      } else {
        const kind = new ByteReader(body).integer();
        if (protocol === 1 && kind === frameKinds.welcome) sendMessage();
        else if (protocol !== 1 || kind !== frameKinds.control) this.faults.push(`frame ${kind}`);
      }
    });
  }

  private take(
    connection: Connection,
    protocol: number,
    channels: Map<number, string>,
    reader: ByteReader,
  ): void {
    const kind = reader.integer();
    if (protocol === 1 && kind === frameKinds.hello) {
      readHello(reader);
      const frame = new FrameBuilder();
      buildWelcome(frame, { link: 'cd34', delivered: 0 });
      for (const part of frame.finish()) connection.write(part);
    } else if (kind === frameKinds.open) {
      while (!reader.atEnd) {
        const number = reader.integer();
        if (number === 0 || channels.has(number)) this.faults.push(`channel ${number}`);
        channels.set(number, String(decodeValue(reader.block(2048))));
        if (protocol === 1) this.control(connection, number);
      }
    } else if (kind === frameKinds.data) {
      reader.integer();
      while (!reader.atEnd) {
        const number = reader.integer();
        if (number === 0) continue;
        if (!channels.has(number)) this.faults.push(`message to channel ${number}`);
        this.texts.push(Buffer.from(reader.block(100_000)).toString());
      }
      if (protocol === 1) this.control(connection, 1);
    } else {
      this.faults.push(`frame ${kind}`);
    }
  }

  private control(connection: Connection, channel: number): void {
    this.write(connection, (frame) => {
      for (const integer of [frameKinds.control, this.texts.length, channel, 1_000, 1_000_000])
        frame.integer(integer);
    });
  }

  private write(connection: Connection, build: (frame: FrameBuilder) => void): void {
    const frame = new FrameBuilder();
    frame.begin();
    build(frame);
    for (const part of frame.finish()) connection.write(part);
  }

  /** Calls `take` when the connection is open, with the protocol once the peer's preamble has arrived, and with each frame. */
  private serve(connection: Connection, take: (body: Uint8Array | number | 'ready') => void): void {
    const decoder = new FrameDecoder(100_000);
    let begun: Uint8Array | undefined = Buffer.alloc(0);
    connection.start({
      onOpen: () => take('ready'),
      onData: (bytes) => {
        let rest = Buffer.from(bytes);
        if (begun !== undefined) {
          const all = Buffer.concat([begun, rest]);
          begun = all;
          if (all.length < 8) return;
          rest = all.subarray(8);
          const protocol = all.readUInt8(7);
          begun = undefined;
          take(protocol);
        }
        const fault = decoder.push(rest, (body) => {
          take(body);
          return true;
        });
        if (fault !== undefined) this.faults.push(fault);
      },
      onDrain: () => undefined,
      onClose: () => undefined,
    });
  }
}
