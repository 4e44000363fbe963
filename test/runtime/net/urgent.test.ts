import { describe, expect, it } from 'vitest';
import type { Hub } from '../../../runtime/net/hub.ts';
import { HubWorld, TextInbox, channelOptions, sendText, texts } from './hub-world.ts';

const A = 'a:1';
const B = 'b:1';
const urgentOptions = { ...channelOptions, isUrgent: true };

async function pair(): Promise<{ world: HubWorld; a: Hub; b: Hub; here: TextInbox; there: TextInbox }> {
  const world = new HubWorld();
  const a = await world.hub(A);
  const b = await world.hub(B);
  const here = new TextInbox({ capacityMessages: 100 });
  const there = new TextInbox({ capacityMessages: 100 });
  a.register(1, here);
  b.register(2, there);
  return { world, a, b, here, there };
}

describe('urgent messages', () => {
  it('overtake large messages on a slow link', async () => {
    const { world, a, there } = await pair();
    for (const options of [channelOptions, urgentOptions]) sendText(a.openRelaxed(B, 2, options), 'hello');
    world.time.run(() => there.texts.length === 2);
    world.network.pieceMilliseconds = 50;
    sendText(a.openRelaxed(B, 2, channelOptions), 'x'.repeat(1_000_000));
    world.time.advance(10);
    for (const text of texts(10)) {
      sendText(a.openRelaxed(B, 2, urgentOptions), text);
      const before = there.texts.length;
      const start = world.time.nowMilliseconds();
      world.time.run(() => there.texts.length > before);
      expect(world.time.nowMilliseconds() - start).toBeLessThan(1_000);
    }
    expect(there.texts.slice(2)).toEqual(texts(10));
    world.time.run(() => there.texts.length === 13);
    expect(a.counters.droppedConnections.stalled).toBe(0);
  });

  it('get replies on the same kind of connection, falling back to the other kind', async () => {
    const { world, a, b, here, there } = await pair();
    sendText(a.openRelaxed(B, 2, channelOptions), 'hello');
    world.time.run(() => there.texts.length === 1);
    for (const options of [channelOptions, urgentOptions]) sendText(b.openRouted(1, options), 'answer');
    world.time.run(() => here.texts.length === 2);
    expect(world.network.dials).toBe(1);
    sendText(a.openRelaxed(B, 2, urgentOptions), 'hello');
    world.time.run(() => there.texts.length === 2);
    for (const options of [channelOptions, urgentOptions]) sendText(b.openRouted(1, options), 'answer');
    world.time.run(() => here.texts.length === 4);
    expect(world.network.dials).toBe(2);
  });
});
