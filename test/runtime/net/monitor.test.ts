/** Each end of the failure detector's protocol, against a scripted other end. */
import { describe, expect, it } from 'vitest';
import { parseAddress } from '../../../runtime/net/address.ts';
import { MonitorClient, MonitorServer, newCounters } from '../../../runtime/net/index.ts';
import type { NetworkCounters } from '../../../runtime/net/index.ts';
import { monitorFrames, watchLimit } from '../../../runtime/net/monitor/protocol.ts';
import type { Connection } from '../../../runtime/net/transport.ts';
import { protocols, Wire } from '../../../runtime/net/wire/wire.ts';
import { encodeValue } from '../../../runtime/tla/index.ts';
import { HubWorld } from './hub-world.ts';

type Frame = readonly [kind: number, ...fields: (number | Uint8Array)[]];
const { watch, poll, states } = monitorFrames;
const address = 'monitor:1';

function setUp() {
  const { time, network: transport } = new HubWorld();
  const context = {
    environment: time.environment,
    transport,
    counters: newCounters(),
    frameLimitBytes: 1 << 16,
  };
  const send = (connection: Connection, frames: readonly Frame[]): void => {
    const onReady = (): void => {
      for (const [kind, ...fields] of frames) {
        wire.frame.begin(kind);
        for (const field of fields)
          if (typeof field === 'number') wire.frame.integer(field);
          else wire.frame.block(field);
        wire.sendFrame();
      }
    };
    const handler = { onReady, onFrame: () => undefined, onFlush() {}, onClosed() {} };
    const wire: Wire = new Wire(
      { ...context, counters: newCounters() },
      connection,
      protocols.monitor,
      handler,
    );
    wire.start();
  };
  return { time, context, send, dial: () => transport.connect(parseAddress(address)) };
}

const drops = ({ droppedConnections }: NetworkCounters): string[] =>
  Object.entries(droppedConnections).flatMap(([cause, count]) => Array<string>(count).fill(cause));

describe('a monitor', () => {
  const id = encodeValue(1);
  const mostIds = Array<Frame>(watchLimit / 256).fill([watch, ...Array<Uint8Array>(256).fill(id)]);

  it.each<[string, Frame[], string[]]>([
    ['as many ids as allowed', mostIds, []],
    ['one id too many', [...mostIds, [watch, id]], ['tooMany']],
    ['an id that is no value', [[watch, Uint8Array.of(255)]], ['badMessage']],
    ['a frame of another kind', [[states, 1]], ['malformed']],
    ['a poll with more fields', [[poll, 1, 1]], ['malformed']],
  ])('drops only a watcher that breaks the protocol: %s', async (_, frames, causes) => {
    const { time, context, send, dial } = setUp();
    const monitor = new MonitorServer(context, () => true);
    await monitor.listen(address);
    send(dial(), frames);
    time.advance(60_000);
    expect(drops(monitor.counters)).toEqual(causes);
  });

  it('refuses connections beyond its limit, until it has dropped a silent one', async () => {
    const { time, context, send, dial } = setUp();
    const monitor = new MonitorServer({ ...context, connectionLimit: 1 }, () => true);
    await monitor.listen(address);
    dial();
    for (const milliseconds of [100, 60_000]) {
      time.advance(milliseconds);
      send(dial(), []);
      time.advance(100);
      expect(monitor.counters.droppedConnections.tooMany).toBe(1);
    }
  });
});

describe('the client of a monitor', () => {
  it.each<[string, Frame, boolean]>([
    ['a right answer', [states, 1, 1], true],
    ['a frame of another kind', [poll, 1, 1], false],
    ['an answer to a later poll', [states, 2, 1], false],
    ['an unknown state', [states, 1, 2], false],
    ['more states than ids', [states, 1, 1, 1], false],
  ])('suspects a node only if its monitor breaks the protocol: %s', async (_, frame, isRight) => {
    const { time, context, send } = setUp();
    await context.transport.listen(parseAddress(address), (connection) => send(connection, [frame]));
    const client = new MonitorClient(context, address);
    const reports: boolean[] = [];
    client.watch(1, (isAlive) => reports.push(isAlive));
    client.poll(1000);
    time.advance(500);
    expect([reports.at(-1), drops(context.counters)]).toEqual([isRight, isRight ? [] : ['malformed']]);
  });

  it('refuses to watch more ids than a monitor takes', () => {
    const client = new MonitorClient(setUp().context, address);
    for (let id = 0; id < watchLimit; id += 1) client.watch(id, Boolean);
    expect(() => client.watch(-1, Boolean)).toThrow('more than 4096 nodes');
  });
});
