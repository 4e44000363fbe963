import { reasonOf } from '../kernel/errors.ts';
import { formatAddress, parseAddress } from '../net/index.ts';
import { listenError } from '../net/tcp-transport.ts';

export interface MetricsPort {
  /** With the actual port. */
  readonly address: string;
  /** Closes the port and every connection to it. */
  close(): Promise<void>;
}

/** A port has only a few scrapers. */
const connectionLimit = 64;

/** Answers `GET /metrics` over HTTP. Rejects with a NetworkError if it cannot listen. */
export async function openMetricsPort(address: string, render: () => Promise<string>): Promise<MetricsPort> {
  const { host, port } = parseAddress(address);
  const { createServer } = await import('node:http');
  const server = createServer(({ method, url = '' }, response) => {
    if (url.split('?')[0] !== '/metrics') response.writeHead(404).end('there is only /metrics\n');
    else if (method !== 'GET' && method !== 'HEAD') response.writeHead(405, { allow: 'GET, HEAD' }).end();
    else {
      render().then(
        (text) =>
          response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text),
        (error: unknown) => response.writeHead(500).end(`${reasonOf(error)}\n`),
      );
    }
  });
  server.maxConnections = connectionLimit;
  await new Promise<void>((resolve, reject) => {
    server.on('error', (error) => reject(listenError({ host, port }, error)));
    server.listen({ port, ...(host !== '' && { host }) }, resolve);
  });
  return {
    address: formatAddress({ host, port: (server.address() as { port: number }).port }),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
