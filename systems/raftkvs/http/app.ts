import type { IncomingMessage } from 'node:http';
import type { HttpBindings } from '@hono/node-server';
import { Hono } from 'hono';
import type { Logger } from '../../shared/log.ts';
import { messageOf, showValue } from '../../shared/text.ts';
import type { RaftkvsClient } from '../client/connect.ts';
import type { RunningServer } from '../server/running-server.ts';
import { refuseWebPages } from './browsers.ts';
import type { Capacity } from './capacity.ts';
import { checkBodySize, checked, parametersOf, parseJson, readBody, splitTarget } from './input.ts';
import { describeApi, descriptionPath } from './openapi.ts';
import { Problem, problemOf } from './problems.ts';
import { routes, takesIdempotencyKey } from './routes.ts';
import type { Route } from './routes.ts';

export interface AppParts {
  readonly server: Pick<RunningServer, 'security' | 'recordHttpRequest'>;
  /** Runs a request on the server's connection to its cluster. */
  readonly withStore: <T>(request: (store: RaftkvsClient) => Promise<T>) => Promise<T>;
  readonly capacity: Capacity;
  readonly logger: Logger;
}

type App = Hono<{ Bindings: HttpBindings }>;

/** Builds the router of the HTTP API. */
export function newApp(parts: AppParts): App {
  const app: App = new Hono({ getPath: (_request, options) => splitTarget(options?.env?.incoming.url)[0] });
  for (const route of routes) {
    const { method, prefix, inPath } = route;
    // One pattern that also matched an empty parameter would need hono's slower router.
    const paths = inPath === undefined ? [prefix] : [`${prefix}:${inPath}{.+}`, prefix];
    app.on(method, paths, ({ env }) => answer(route, env, parts));
  }
  const description = JSON.stringify(describeApi(), undefined, 2);
  app.get(descriptionPath, () => jsonResponse(200, description));
  app.notFound(({ req: { method, path } }) => {
    const matches = (other: string): boolean => app.router.match(other, path)[0].length > 0;
    const allow = ['GET', 'PUT', 'POST', 'DELETE'].filter(matches).join(', ');
    const problem =
      allow === ''
        ? new Problem('RAFTKVS_NO_SUCH_PATH', `there is no ${showValue(path)}; see ${descriptionPath}`)
        : new Problem('RAFTKVS_WRONG_METHOD', `this path takes ${allow}, not ${method}`);
    return problemResponse(problem, false, allow === '' ? {} : { allow });
  });
  return app;
}

async function answer(route: Route, bindings: HttpBindings, parts: AppParts): Promise<Response> {
  const start = performance.now();
  let response: Response;
  try {
    const text = JSON.stringify(await execute(route, bindings, parts));
    // A write that has taken effect must not be reported as refused. Its response is small.
    if (route.method === 'GET') parts.capacity.hold(bindings.outgoing, text.length);
    response = jsonResponse(200, text);
  } catch (error) {
    const problem = problemOf(error);
    if (problem.code === 'RAFTKVS_FAILED')
      parts.logger.error({ event: 'http-failed', err: error }, `an HTTP request failed: ${messageOf(error)}`);
    response = problemResponse(problem, route.method !== 'GET');
  }
  parts.server.recordHttpRequest(route.name, response.status, (performance.now() - start) / 1000);
  return response;
}

/** Everything that the headers can decide comes before the body is read. */
function execute(route: Route, { incoming, outgoing }: HttpBindings, parts: AppParts): Promise<unknown> {
  const { security } = parts.server;
  refuseWebPages(incoming);
  const denial = security.denial(security.identify(incoming.socket, tokenOf(incoming)), route.access);
  if (denial !== undefined) throw denial;
  const parameters = checked('the URL', route.parameters, parametersOf(incoming, route.prefix, route.inPath));
  const idempotencyKey = incoming.headers['idempotency-key'] as string | undefined;
  if (idempotencyKey !== undefined && route.method !== 'GET' && !takesIdempotencyKey(route))
    throw new Problem(
      'RAFTKVS_BAD_REQUEST',
      'a change of members takes no Idempotency-Key; the cluster refuses a repeat',
    );
  checkBodySize(Number(incoming.headers['content-length'] ?? 0));
  return parts.capacity.admit(async (reserve) => {
    let body: unknown;
    if (route.body !== undefined) {
      if (incoming.headers.expect !== undefined && incoming.httpVersion === '1.1') outgoing.writeContinue();
      body = checked('the body', route.body, parseJson(await readBody(incoming, reserve)));
    }
    return await parts.withStore((store) => route.run(store, parameters, body, { idempotencyKey }));
  });
}

function tokenOf({ headers: { authorization } }: IncomingMessage): string | undefined {
  if (authorization === undefined) return undefined;
  const token = /^Bearer +(\S+)$/iu.exec(authorization)?.[1];
  if (token !== undefined) return token;
  throw new Problem('RAFTKVS_UNAUTHENTICATED', 'the header Authorization must have the form "Bearer TOKEN"');
}

function jsonResponse(status: number, text: string, headers?: Readonly<Record<string, string>>): Response {
  // A cached answer would not be linearizable.
  return new Response(`${text}\n`, {
    status,
    headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...headers },
  });
}

export function problemResponse(
  problem: Problem,
  isWrite = false,
  headers?: Record<string, string>,
): Response {
  const challenge = problem.status === 401 ? { 'www-authenticate': 'Bearer' } : undefined;
  return jsonResponse(problem.status, JSON.stringify(problem.body(isWrite)), headers ?? challenge);
}
