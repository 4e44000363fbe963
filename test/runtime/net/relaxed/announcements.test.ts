import { expect, it } from 'vitest';
import { channelOptions, HubWorld, sendText, TextInbox, texts } from '../hub-world.ts';

it('replies reach every mailbox of a client that has more than fit one announcement', async () => {
  const world = new HubWorld();
  const server = await world.hub('s:1');
  const client = world.newHub();
  const ids = [...texts(130, 'short '), 'long'.repeat(100)];
  const inboxes = ids.map((id) => {
    const inbox = new TextInbox();
    client.register(id, inbox);
    return inbox;
  });
  server.register('server', new TextInbox());
  sendText(world.relaxed(client, 's:1', 'server'), 'hello');
  world.time.advance(400);
  for (const id of ids) {
    sendText(server.openRouted(id, channelOptions), id);
    world.time.advance(1);
  }
  world.time.advance(1000);
  expect(inboxes.map((inbox) => inbox.texts.join())).toEqual(ids);
});
