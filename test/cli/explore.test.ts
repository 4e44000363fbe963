import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { serveExplorer } from '../../cli/commands/explore/server.ts';
import type { ExplorerServer } from '../../cli/commands/explore/server.ts';
import { runIn, temporaryFolder } from './harness.ts';

// Sessions run in threads, which are slow to start on the sources. test/web/explore.chromium.ts tests them.

const spec = "---- MODULE Toy ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====";

async function started(read = (): string => spec): Promise<ExplorerServer> {
  const server = await serveExplorer(0, { title: 'Toy', check: false, replay: undefined }, () => ({
    source: { name: 'Toy.tla', text: read() },
    modules: [],
    config: undefined,
    settings: {},
  }));
  onTestFinished(() => server.close());
  return server;
}

/** Unlike `fetch`, this sends the path and the headers as they are. */
function answerTo(
  { address }: ExplorerServer,
  path: string,
  headers: Record<string, string> = {},
  body?: string,
): Promise<string> {
  const { port, pathname } = new URL(address);
  const options = {
    host: '127.0.0.1',
    port,
    path: path.replace('/TOKEN/', pathname),
    headers,
    method: body ? 'POST' : 'GET',
  };
  return new Promise((resolve, reject) => {
    request(options, async (response) => resolve(`${response.statusCode} ${await text(response)}`))
      .on('error', reject)
      .end(body);
  });
}

describe('the server of explore', () => {
  it('serves its page on loopback, and no file', async () => {
    const server = await started();
    expect(server.address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{32}\/$/);
    const response = await fetch(server.address);
    expect(await response.text()).toContain('"title":"Toy"');
    expect(response.headers.get('content-security-policy')).toMatch(
      /^default-src 'none'.*frame-ancestors 'none'$/,
    );
    for (const path of ['/TOKEN/Toy.tla', '/TOKEN/../package.json'])
      expect(await answerTo(server, path)).toMatch(/^404/);
  });

  it('refuses a request without the token, for another host, or from another page', async () => {
    const server = await started();
    const { origin, port } = new URL(server.address);
    const open = '{"kind":"open"}';
    const answers = await Promise.all([
      answerTo(server, '/'),
      answerTo(server, `/${'0'.repeat(32)}/session/0`, { origin }, open),
      answerTo(server, '/TOKEN/', { host: `other.invalid:${port}` }),
      answerTo(server, '/TOKEN/session/0', { origin: 'http://other.invalid' }, open),
      answerTo(server, '/TOKEN/session/0', {}, open),
      answerTo(server, '/TOKEN/session/0', { origin }, '{'),
    ]);
    expect(answers.map((answer) => answer.slice(0, 3))).toEqual(['403', '403', '403', '403', '403', '400']);
  });

  it("accepts the browser's address only once", async () => {
    const server = await started();
    expect((await fetch(server.oneTimeAddress)).url).toBe(server.address);
    expect((await fetch(server.oneTimeAddress)).status).toBe(403);
  });

  it('tells an old page that the spec has changed', async () => {
    let edits = 0;
    const server = await started(() => `${spec}${edits++}`);
    expect(await answerTo(server, '/TOKEN/')).toContain('"version":1');
    const { origin } = new URL(server.address);
    expect(await answerTo(server, '/TOKEN/session/0', { origin }, '{}')).toBe(
      '409 The spec has changed. Reload the page.\n',
    );
  });
});

it('explore explains a bad spec, trace or port, and does not start', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'Toy.tla'), spec);
  const { port } = new URL((await started()).address);
  for (const [args, code, message] of [
    [['--inv', 'y'], 1, 'MP201'],
    [['--replay', 'Toy.tla'], 1, 'Toy.tla: '],
    [['--port', port], 1, 'it is in use'],
    [['--port', '70000'], 2, '--port: expected'],
  ] as const)
    expect(await runIn(folder, 'explore', 'Toy.tla', ...args)).toEqual({
      code,
      out: '',
      error: expect.stringContaining(message),
    });
});
