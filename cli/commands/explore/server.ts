/**
 * The server of `explore`. It has three routes, the page, its session and the spec's version, and maps no address to a file. Other users of the
 * machine lack the token. Other sites fail the test of Origin, or that of Host if they rebind their name to 127.0.0.1.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { explorerScript, pageOf } from '../../../checker/diagram/index.ts';
import type { ExplorerPage } from '../../../checker/session/protocol.ts';
import { InputProblem } from '../../failures.ts';
import { SessionThreads } from './threads.ts';
import type { ThreadData } from './threads.ts';

export interface ExplorerServer {
  readonly address: string;
  /** Redirects to `address` once. Other users can read the arguments of a browser, so it gets this one. */
  readonly oneTimeAddress: string;
  close(): Promise<void>;
}

/** The largest request holds a trace file. */
const mostRequestBytes = 256 * 2 ** 20;

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();
const isSame = (given: string, secret: string): boolean => timingSafeEqual(digestOf(given), digestOf(secret));
const newSecret = (): string => randomBytes(16).toString('hex');

/** `read` is called for each request, so that edits are noticed. Throws InputProblem if the port cannot be used. */
export async function serveExplorer(
  port: number,
  page: Omit<ExplorerPage, 'version'>,
  read: () => ThreadData,
): Promise<ExplorerServer> {
  const token = newSecret();
  const invitation = newSecret();
  let isInvited = true;
  let version = 0;
  const threads = new SessionThreads(read());

  const latestVersion = (): number => (threads.follow(read()) ? ++version : version);

  const sendPage = (response: ServerResponse): void => {
    const shown: ExplorerPage = { ...page, version: latestVersion() };
    const script = explorerScript();
    const sources = `script-src 'sha256-${digestOf(script).toString('base64')}'; connect-src 'self'; img-src data:`;
    response.setHeader('content-security-policy', `default-src 'none'; ${sources}; frame-ancestors 'none'`);
    response.setHeader('content-type', 'text/html; charset=utf-8');
    response.end(pageOf(shown, script));
  };

  const route = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method, url = '', headers, socket } = request;
    const refuse = (status: number, text: string): void => void response.writeHead(status).end(`${text}\n`);
    response
      .setHeader('content-type', 'text/plain; charset=utf-8')
      .setHeader('x-content-type-options', 'nosniff');
    response.setHeader('cache-control', 'no-store').setHeader('referrer-policy', 'same-origin');
    const hosts = ['127.0.0.1', 'localhost'].map(
      (name) => new URL(`http://${name}:${socket.localPort}`).host,
    );
    if (!hosts.includes(headers.host ?? '')) return refuse(403, `The explorer answers only at ${hosts[0]}.`);
    if (headers.origin !== `http://${headers.host}` && (headers.origin !== undefined || method !== 'GET'))
      return refuse(403, 'The explorer answers only its own page.');
    const [, secret = '', rest = ''] = /^\/([^/]*)(.*)$/s.exec(url) ?? [];
    if (isInvited && isSame(secret, invitation)) {
      isInvited = false;
      return void response.writeHead(303, { location: `/${token}/` }).end();
    }
    if (!isSame(secret, token)) return refuse(403, 'Open the address that mpcal-ts explore printed.');
    if (method === 'GET' && rest === '')
      return void response.writeHead(303, { location: `/${token}/` }).end();
    if (method === 'GET' && rest === '/') return sendPage(response);
    if (method === 'GET' && rest === '/version') return void response.end(String(latestVersion()));
    if (method !== 'POST' || !rest.startsWith('/session/')) return refuse(404, 'There is no such page.');
    if (!(Number(headers['content-length']) <= mostRequestBytes))
      return refuse(413, 'The request is too large.');
    const message: unknown = JSON.parse(await textOf(request));
    if (rest !== `/session/${latestVersion()}`) return refuse(409, 'The spec has changed. Reload the page.');
    const abandon = threads.ask(message, (reply) => {
      response.write(`${JSON.stringify(reply)}\n`);
      if (reply.kind !== 'progress') response.end();
    });
    if (socket.destroyed) abandon();
    response.on('close', abandon);
  };

  const server = createServer((request, response) => {
    route(request, response).catch((error: Error) => {
      response.statusCode = error instanceof SyntaxError ? 400 : 500;
      response.end(`${error.message}\n`);
    });
  });
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch (cause) {
    const reason =
      (cause as NodeJS.ErrnoException).code === 'EADDRINUSE' ? 'it is in use' : (cause as Error).message;
    throw new InputProblem(`cannot listen on port ${port}: ${reason}. Choose another, or leave out --port.`, {
      cause,
    });
  }
  const origin = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  return {
    address: `${origin}/${token}/`,
    oneTimeAddress: `${origin}/${invitation}`,
    close: async () => {
      server.close().closeAllConnections();
      await threads.close();
    },
  };
}
