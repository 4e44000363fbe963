import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { conformanceText, readLogs, validateTrace } from '../../../../checker/index.ts';
import { Shop } from '../../../systems/orders/shop.ts';

const pathOf = (path: string): string =>
  fileURLToPath(new URL(`../../../../specs/orders/${path}`, import.meta.url));

it('the recording of a real server conforms across kills, and from its last restart on', async () => {
  const shop = await Shop.create({ PATIENCE: '500', MPCAL_TRACE_DIR: 'FOLDER/logs' });
  const answerSoon = (): Promise<boolean> => sleep(100).then(() => true);
  shop.isAnswered = answerSoon;
  const ids: string[] = [];
  let server = await shop.startServer();
  for (let life = 0; life < 4; life += 1) {
    // The last server must find unfinished orders, however late the kill comes.
    if (life === 3) shop.isAnswered = () => new Promise(() => {});
    const batch = Array.from({ length: 10 }, (_, number) => `order-${10 * life + number}`);
    await Promise.all(batch.map((id) => server.send('PUT', id, { item: 'tea', cents: 450 })));
    ids.push(...batch);
    await sleep(40 * (3 - life));
    await shop.stop(server.child, 'SIGKILL');
    shop.isAnswered = answerSoon;
    server = await shop.startServer();
  }
  for (const id of ids) await server.reaches(id, 'refunded');
  await shop.stop(server.child, 'SIGTERM');
  const options = {
    spec: pathOf('orders.tla'),
    config: pathOf('models/MC.cfg'),
    strict: true,
    constants: ['Attempts = 3', 'Pause = 500', 'Patience = 500'],
  };
  const folder = join(shop.folder, 'logs');
  const whole = await validateTrace({ ...options, logs: folder });
  expect(whole.result, conformanceText(whole)).toBe('conforms');
  expect(whole.notes.join()).toMatch(/The run has 40 instances.*The run has \d restart/);

  const starts = readLogs([folder]).flatMap((log) => log.starts);
  const { boot } = starts.reduce((last, start) => (start.time > last.time ? start : last)).context;
  const files = starts.filter(({ context }) => context.boot === boot).map(({ place }) => place.file);
  const end = await validateTrace({ ...options, logs: files });
  expect(end.result, conformanceText(end)).toBe('conforms');
  expect(end.notes.join()).toMatch(/Assumed: \d+ states stored before these logs begin/);
});
