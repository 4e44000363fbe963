import { serve } from '@hono/node-server';
import { Books, providerApp } from './books.ts';

const { PORT = '7690' } = process.env;

const app = providerApp(new Books(), () => true);
serve({ fetch: app.fetch, hostname: '127.0.0.1', port: Number(PORT) }, ({ port }) =>
  console.log(`Books: http://127.0.0.1:${port}/books`),
);
