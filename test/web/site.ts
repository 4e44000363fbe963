import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';

const types: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.html': 'text/html',
};

/** Builds the playground and serves it on loopback, below a folder and without special headers. */
export async function servePlayground(): Promise<{ readonly url: string; close(): void }> {
  const folder = mkdtempSync(join(tmpdir(), 'playground-'));
  execFileSync(process.execPath, ['--import', 'tsx', 'tools/bundling/playground.ts', folder]);
  const files = new Map(
    readdirSync(folder).map((name) => [`/site/${name}`, readFileSync(join(folder, name))]),
  );
  rmSync(folder, { recursive: true });
  const server = createServer(({ url = '' }, response) => {
    response.writeHead(files.has(url) ? 200 : 404, { 'content-type': types[extname(url)] ?? 'text/plain' });
    response.end(files.get(url));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/site/index.html`, close: () => void server.close() };
}
