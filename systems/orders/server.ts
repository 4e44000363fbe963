import { serve } from '@hono/node-server';
import { sValidator } from '@hono/standard-validator';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { openPostgresStorage } from 'mpcal-ts/postgres';
import { openNode, ResourceError } from 'mpcal-ts/runtime';
import { Order, Signal } from '../../generated/orders/orders.ts';
import { providerAt } from './client.ts';
import { openOrders } from './host.ts';

const { DATABASE_URL, DATA = 'data/orders', PORT = '7680', PROVIDER, PATIENCE = '86400000' } = process.env;
const disk = DATABASE_URL ? { storage: await openPostgresStorage(DATABASE_URL) } : { directory: DATA };
const node = await openNode({ self: 'shop', strict: true, ...disk });
const orders = await openOrders(node, providerAt(PROVIDER), Number(PATIENCE));

type Statuses = Record<string, 400 | 404 | 409>;
const statuses: Statuses = { RESOURCE_BAD_VALUE: 400, INSTANCE_UNKNOWN: 404, INSTANCE_ENDED: 409 };
const passing = /^(INSTANCE_(VERSION|IN_DOUBT)|STORAGE_(UNUSABLE|WRITE_FAILED)|RESOURCE_CLOSED)$/u;
const app = new Hono()
  .use(bodyLimit({ maxSize: 4096 }))
  .put('/orders/:id', sValidator('json', Order), async (c) =>
    c.body(null, (await orders.start(c.req.param('id'), { order: c.req.valid('json') })) ? 201 : 200),
  )
  .post('/orders/:id', sValidator('json', Signal), async (c) =>
    c.json(await orders.call(c.req.param('id'), 'api', c.req.valid('json'), { signal: c.req.raw.signal })),
  )
  .get('/orders/:id', (c) => orders.get(c.req.param('id')).then((one) => (one ? c.json(one) : c.notFound())))
  .onError((error, c) => {
    if ('getResponse' in error) return error.getResponse();
    const code = error instanceof ResourceError ? error.code : error.name;
    return c.json({ error: error.message, code }, passing.test(code) ? 503 : (statuses[code] ?? 500));
  });
const announce = ({ port }: { port: number }) => console.log(`Orders: http://127.0.0.1:${port}/orders`);
const http = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: Number(PORT) }, announce);
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => node.close({ graceMilliseconds: 8000 }));
await orders.closed.finally(() => http.close());
