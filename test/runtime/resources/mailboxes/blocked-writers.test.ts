import { expect, it } from 'vitest';
import { BlockedWriters } from '../../../../runtime/resources/mailboxes/blocked-writers.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { HubWorld, sendText, TextInbox } from '../../net/hub-world.ts';

/** Parks the processes in order, each at the mailbox of its `target`. Returns those whose buffers have grown. */
function grownAmong(waits: readonly { self: number; target: number; mayGrow: boolean }[]): number[] {
  const writers = BlockedWriters.on(new HubWorld().newHub());
  const harness = new Harness();
  const grown: number[] = [];
  for (const { self, target, mayGrow } of waits) {
    writers.noteParked(harness.attempt(self), {
      id: target,
      mayGrow: () => mayGrow,
      grow: () => grown.push(self),
      chase: (token) => writers.chase(token, undefined, target),
    });
  }
  return grown;
}

it('another buffer grows if a bounded one closes the cycle', () => {
  const grown = grownAmong([
    { self: 1, target: 2, mayGrow: true },
    { self: 2, target: 3, mayGrow: false },
    { self: 3, target: 1, mayGrow: false },
  ]);
  expect(grown).toEqual([1]);
});

it('no buffer grows for a writer that only waits for a cycle of others', () => {
  const grown = grownAmong([
    { self: 1, target: 2, mayGrow: false },
    { self: 2, target: 1, mayGrow: false },
    { self: 3, target: 1, mayGrow: true },
  ]);
  expect(grown).toEqual([]);
});

it('a blocked writer can repeat a token that a broken connection has lost', async () => {
  const world = new HubWorld();
  const sender = await world.hub('a:1');
  const receiver = await world.hub('b:1');
  const tokens: string[] = [];
  const inbox = new TextInbox({ capacityMessages: 1, consumesAtOnce: false });
  receiver.register(2, Object.assign(inbox, { chase: (token: string) => void tokens.push(token) }));
  const channel = world.reliable(sender, 'b:1', 2, { bufferMessages: 1 });
  for (const text of ['unread', 'waiting']) sendText(channel, text);
  world.time.advance(100);
  expect(channel.hasRoom()).toBe(false);
  channel.subscribe(() => channel.chase?.('repeated'));
  channel.chase?.('lost');
  world.network.cutAll();
  world.time.advance(500);
  expect(tokens).toEqual(['repeated']);
});
