import { serve } from '@hono/node-server';
import { sValidator } from '@hono/standard-validator';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { openNode } from 'mpcal-ts/runtime';
import { Job, newABroker } from '../../generated/jobqueue/jobqueue.ts';

const { BROKER = '127.0.0.1:7500', PORT = '7580', DATA = 'data/broker', LEASE = '10000' } = process.env;

const node = await openNode({ self: 'broker', listen: BROKER, directory: DATA, strict: true });
const params = { leaseTime: Number(LEASE) };
const { resources, running } = await node.start(newABroker, { durable: true, params });
const { api } = resources;

const app = new Hono()
  .post('/jobs', bodyLimit({ maxSize: 1 << 20 }), sValidator('json', Job), async (c) =>
    c.json(await api.call({ op: 'submit', ...c.req.valid('json') }, { signal: c.req.raw.signal })),
  )
  .get('/jobs/:id', async (c) => {
    const status = await api.call({ op: 'status', id: c.req.param('id') });
    return c.json(status, status.state === 'unknown' ? 404 : 200);
  });
const http = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: Number(PORT) }, ({ port }) =>
  console.log(`Jobs: http://127.0.0.1:${port}/jobs  Workers: ${node.address}`),
);

process.once('SIGINT', () => void node.close());
await running.finally(() => http.close());
