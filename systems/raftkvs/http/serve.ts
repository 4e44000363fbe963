import { once } from 'node:events';
import { maxHeaderSize, STATUS_CODES } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { getRequestListener } from '@hono/node-server';
import { showSize } from '../../shared/size.ts';
import { codeOf, messageOf } from '../../shared/text.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { lineOf, listen, mostConnections, openGateway } from '../gateway/front.ts';
import type { Api, ApiOptions } from '../gateway/front.ts';
import { headOverflow, Problem } from '../gateway/problems.ts';
import type { RunningServer } from '../server/running-server.ts';
import { newApp, problemResponse } from './app.ts';

/** These bound what slow or idle clients can hold. Idle connections outlast the usual minute of a load balancer. */
const limits = {
  maxConnections: mostConnections,
  headersTimeout: 10_000,
  requestTimeout: 60_000,
  keepAliveTimeout: 65_000,
};

/** Serves the HTTP API of a running server. Rejects with RAFTKVS_CANNOT_START if the address cannot be used. */
export async function serveApi(
  config: RaftkvsConfig,
  server: RunningServer,
  options: ApiOptions,
): Promise<Api> {
  const { address, timeoutMilliseconds, logger } = options;
  const gateway = openGateway(config, server, options);
  const line = lineOf(config, server, logger);
  const app = newApp({ server, line, logger, withStore: (request) => gateway.run(request) });
  const handle = getRequestListener(app.fetch, { hostname: 'localhost', errorHandler: malformedUrl });
  const latest = new WeakMap<Duplex, ServerResponse>();
  const listener = (request: IncomingMessage, response: ServerResponse): void => {
    latest.set(request.socket, response);
    if (!http.listening) response.setHeader('connection', 'close');
    normalizeHost(request);
    void handle(request, response);
  };
  const http = Object.assign(server.security.createHttpServer(listener), limits);
  http.timeout = limits.requestTimeout + timeoutMilliseconds;
  // The API asks for a body only once it has accepted the headers.
  http.on('checkContinue', listener);
  http.on('clientError', (error: Error, socket: Duplex) =>
    refuseMalformed(error, socket, latest.get(socket)),
  );
  await listen(http, { flag: 'http', title: 'HTTP' }, server, gateway, options);
  const url = `${config.tls === undefined ? 'http' : 'https'}://${address}/v1/`;
  logger.info({ event: 'http', url }, `serves the HTTP API at ${url}`);
  return { close: () => drain(http, timeoutMilliseconds).then(() => gateway.close()) };
}

/** The adapter takes an IPv6 address only in its shortest form, but `[0:0:0:0:0:0:0:1]` is as valid as `[::1]`. */
function normalizeHost({ headers }: IncomingMessage): void {
  if (/^\[[\da-f:.]+\](?::\d+)?$/iu.test(headers.host ?? '') && URL.canParse(`http://${headers.host}`))
    headers.host = new URL(`http://${headers.host}`).host;
}

/** The adapter refuses some URLs before the router sees them. Any path makes a URL, so an invalid one has a bad host. */
function malformedUrl(error: unknown): Response {
  const cause = messageOf(error).toLowerCase();
  const message = /^invalid (?:host header|url)$/u.test(cause)
    ? 'the header Host is malformed; give a name or an IP address, and a port'
    : `the URL is malformed (${cause}); percent-encode the key, and give "." or ".." as the query parameter key`;
  return problemResponse(new Problem('RAFTKVS_BAD_REQUEST', message));
}

/** Answers bytes that are not a request. `latest` is the response to the last request that began on the connection. */
function refuseMalformed(error: Error, socket: Duplex, latest: ServerResponse | undefined): void {
  // The client would take this refusal for the answer to an earlier write, which may still take effect.
  const isOwn =
    latest?.socket === socket &&
    !latest.headersSent &&
    !latest.req.complete &&
    latest.req.method !== 'DELETE';
  const mayAnswer = latest === undefined || latest.writableFinished || isOwn;
  const problem = problemOfParser(error);
  const body = `${JSON.stringify(problem.body(false))}\n`;
  const head = `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}\r\ncontent-type: application/json`;
  if (mayAnswer && socket.writable)
    socket.write(`${head}\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`);
  socket.destroy();
}

function problemOfParser(error: Error): Problem {
  switch (codeOf(error)) {
    case 'HPE_HEADER_OVERFLOW':
      return new Problem(
        'RAFTKVS_TOO_LARGE',
        `the URL and the headers may total ${showSize(maxHeaderSize)}`,
        headOverflow.status,
      );
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new Problem('RAFTKVS_TOO_SLOW', 'the request took too long to arrive');
    default:
      return new Problem(
        'RAFTKVS_BAD_REQUEST',
        'the request is not valid HTTP/1.1; in a URL, percent-encode spaces and all that is not ASCII',
      );
  }
}

/** Waits for the responses in progress, but not for a client that stalls. */
async function drain(http: Server, timeoutMilliseconds: number): Promise<void> {
  const closed = once(http.close(), 'close');
  const sweep = setInterval(() => http.closeIdleConnections(), 20);
  const deadline = setTimeout(() => http.closeAllConnections(), timeoutMilliseconds + 100);
  await closed;
  clearInterval(sweep);
  clearTimeout(deadline);
}
