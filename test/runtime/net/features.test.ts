import { describe, expect, it } from 'vitest';
import type { Hub } from '../../../runtime/net/hub.ts';
import { codeOf } from '../../../runtime/testing/index.ts';
import { HubWorld, TextInbox, sendText } from './hub-world.ts';
import { ReleasedPeer } from './released-peer.ts';

const A = 'a:1';
const B = 'b:1';

async function pair(features: readonly string[]): Promise<{ world: HubWorld; a: Hub; b: Hub }> {
  const world = new HubWorld();
  const a = await world.hub(A, { features: ['one', 'two'] });
  const b = await world.hub(B, { features });
  b.register(2, new TextInbox());
  return { world, a, b };
}

describe('features of a hub', () => {
  it.each(['relaxed', 'reliable'] as const)(
    'are known to both ends of a %s connection, whichever side dialled',
    async (kind) => {
      const { world, a, b } = await pair(['snapshots/2']);
      expect([a.featuresOf(B), b.featuresOf(A)]).toEqual([undefined, undefined]);
      sendText(world[kind](a, B, 2), 'hello');
      world.time.advance(50);
      expect([a.featuresOf(B), b.featuresOf(A)]).toEqual([['snapshots/2'], ['one', 'two']]);
      world.time.advance(10_000);
      expect([a.featuresOf(B), b.featuresOf(A)]).toEqual([['snapshots/2'], ['one', 'two']]);
    },
  );

  it('are reported for its own address', async () => {
    const { a } = await pair([]);
    expect(a.featuresOf(A)).toEqual(['one', 'two']);
  });

  it.each(['relaxed', 'reliable'] as const)('change when a process restarts (%s)', async (kind) => {
    const { world, a } = await pair(['old']);
    const seen = new Set<string>();
    const stop = a.onFeaturesChange(() => seen.add(String(a.featuresOf(B))));
    sendText(world[kind](a, B, 2), 'hello');
    world.time.advance(1_000);
    world.network.kill(B);
    world.time.advance(1_000);
    expect(a.featuresOf(B)).toEqual(['old']);
    await world.hub(B, { features: ['new'] });
    sendText(world[kind](a, B, 2), 'hello');
    world.time.advance(2_000);
    expect([...seen]).toEqual(['old', 'new']);
    stop();
  });

  it.each([1, 2] as const)('are empty for an older peer (protocol %s)', async (protocol) => {
    const world = new HubWorld();
    const a = await world.hub(A, { features: ['one'] });
    const peer = new ReleasedPeer(world);
    await peer.listen(B);
    sendText(world[protocol === 1 ? 'reliable' : 'relaxed'](a, B, 2), 'hello');
    world.time.advance(1_000);
    expect(a.featuresOf(B)).toEqual([]);
    expect(peer.texts).toEqual(['hello']);
    expect(peer.faults).toEqual([]);
  });

  it.each([1, 2] as const)(
    'are not announced to an older peer that dials (protocol %s)',
    async (protocol) => {
      const { world, b } = await pair([]);
      const inbox = new TextInbox();
      b.register(3, inbox);
      const peer = new ReleasedPeer(world);
      peer.send(B, protocol, 'hello');
      world.time.advance(10_000);
      expect(b.counters.messagesIn).toBe(1);
      expect(peer.faults).toEqual([]);
    },
  );

  it('are forgotten when a caller disconnects', async () => {
    const { world, a, b } = await pair([]);
    sendText(world.relaxed(a, B, 2), 'hello');
    world.time.advance(50);
    expect(b.featuresOf(A)).toEqual(['one', 'two']);
    world.network.cutAll();
    world.time.advance(50);
    expect(b.featuresOf(A)).toBeUndefined();
  });

  it('must be single words of limited length', () => {
    const world = new HubWorld();
    for (const features of [['two words'], [''], ['x'.repeat(300)]]) {
      expect(codeOf(() => world.newHub({ features }))).toBe('OPTION_INVALID');
    }
  });
});
