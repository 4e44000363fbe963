import type { HttpBindings } from '@hono/node-server';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { Hono } from 'hono';
import { z } from 'zod';
import type { Logger } from '../../shared/log.ts';
import { messageOf, showValue } from '../../shared/text.ts';
import type { Claim } from '../gateway/claim.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { Problem, problemOf } from '../gateway/problems.ts';
import type { WaitingLine } from '../gateway/waiting-line.ts';
import { requestKinds } from '../protocol/request-kinds.ts';
import type { RunningServer } from '../server/running-server.ts';
import { refuseWebPages } from './browsers.ts';
import {
  checkBodySize,
  checked,
  hasBody,
  idempotencyKeyOf,
  parametersOf,
  parseJson,
  readBody,
  refuseGuards,
  splitTarget,
} from './input.ts';
import { Keyspace } from './keyspace.ts';
import { describeApi, descriptionPath } from './openapi.ts';
import { preconditionsOf, tagOf } from './preconditions.ts';
import { routes } from './routes.ts';
import type { Backend, Reply, Route } from './routes.ts';
import { Visit } from './visit.ts';

export interface AppParts {
  readonly server: Pick<RunningServer, 'security' | 'recordHttpRequest'>;
  /** Runs a request on the server's connection to its cluster. */
  readonly withStore: Gateway['run'];
  readonly line: WaitingLine;
  readonly logger: Logger;
}

type App = Hono<{ Bindings: HttpBindings }>;

/** The time that a caller gets to finish the body of a refused request. */
const lingerMilliseconds = 10_000;

/** The memory of a request, besides its URL and body. One connection can send many without waiting for the answers. */
const requestBytes = 4 * 1024;

/** A reply with its body as JSON, which is empty if it has none. */
interface EncodedReply {
  readonly text: string;
  readonly revision: number | undefined;
}

/** A name in the body of a DELETE, such as `expected`, would be a condition that nobody checks. */
const noBody = z.strictObject({}).nullable();

/** Builds the router of the HTTP API. */
export function newApp(given: AppParts): App {
  const parts = { ...given, keyspace: new Keyspace(given.withStore) };
  const app: App = new Hono({ getPath: (_request, options) => splitTarget(options?.env?.incoming.url)[0] });
  for (const route of routes) {
    const { method, prefix, inPath } = route;
    // One pattern that also matched an empty parameter would need hono's slower router.
    const paths = inPath === undefined ? [prefix] : [`${prefix}:${inPath}{.+}`, prefix];
    app.on(method, paths, ({ env }) => answer(route, env, parts));
  }
  const description = JSON.stringify(describeApi(), undefined, 2);
  app.get(descriptionPath, () => jsonResponse(200, description));
  app.notFound(({ env, req: { method, path } }) => {
    const matches = (other: string): boolean => app.router.match(other, path)[0].length > 0;
    const allow = ['GET', 'PUT', 'POST', 'DELETE'].filter(matches).join(', ').replace('GET', 'GET, HEAD');
    const problem =
      allow === ''
        ? new Problem('RAFTKVS_NO_SUCH_PATH', `there is no ${showValue(path)}; see ${descriptionPath}`)
        : new Problem('RAFTKVS_WRONG_METHOD', `this path takes ${allow}, not ${method}`);
    return refuse(env, problem, false, allow === '' ? {} : { allow });
  });
  return app;
}

async function answer(route: Route, bindings: HttpBindings, parts: AppParts & Backend): Promise<Response> {
  const start = performance.now();
  const visit = new Visit(parts.line, bindings.outgoing);
  let response: Response;
  let status: number;
  try {
    const { text, revision } = await execute(route, bindings, parts, visit.claim);
    visit.onHandled(text.length);
    const tag = revision === undefined ? {} : { etag: tagOf(revision) };
    status = text === '' ? 304 : 200;
    // The adapter would call a 304 without a type plain text.
    if (text === '') response = new Response(null, { status, headers: { ...jsonHeaders, ...tag } });
    else if (visit.claim.roomBytes > 0 && bindings.incoming.method !== 'HEAD') {
      visit.deliver({ ...jsonHeaders, ...tag }, Buffer.from(`${text}\n`));
      response = RESPONSE_ALREADY_SENT;
    } else response = jsonResponse(status, text, tag);
  } catch (error) {
    visit.onHandled(0);
    const problem = problemOf(error);
    if (problem.code === 'RAFTKVS_FAILED')
      parts.logger.error({ event: 'http-failed', err: error }, `an HTTP request failed: ${messageOf(error)}`);
    status = problem.status;
    response = refuse(bindings, problem, route.method !== 'GET', status === 401 ? challenge(bindings) : {});
  }
  parts.server.recordHttpRequest(route.name, status, (performance.now() - start) / 1000);
  return response;
}

/** Everything that the headers can decide comes before the body is read. */
async function execute(
  route: Route,
  { incoming, outgoing }: HttpBindings,
  parts: AppParts & Backend,
  claim: Claim,
): Promise<EncodedReply> {
  refuseWebPages(incoming);
  const { type = route.command, effect } = requestKinds[route.command];
  parts.server.security.authorize(incoming, type);
  const { takesTags = false } = route;
  refuseGuards(incoming, route.method !== 'GET', takesTags);
  const preconditions = takesTags ? preconditionsOf(incoming) : undefined;
  const parameters = checked('the URL', route.parameters, parametersOf(incoming, route.prefix, route.inPath));
  const idempotencyKey = idempotencyKeyOf(incoming);
  if (idempotencyKey !== undefined && effect === 'reconfigures')
    throw new Problem(
      'RAFTKVS_BAD_REQUEST',
      'a change of members takes no Idempotency-Key; the cluster refuses a repeat',
    );
  checkBodySize(Number(incoming.headers['content-length'] ?? 0));
  claim.receive(requestBytes + (incoming.url?.length ?? 0));
  let bytes: Buffer | undefined;
  if (route.body !== undefined || (route.method === 'DELETE' && hasBody(incoming))) {
    if (incoming.headers.expect !== undefined && incoming.httpVersion === '1.1') outgoing.writeContinue();
    bytes = await readBody(incoming, claim);
  }
  const kind = route.method === 'GET' ? 'read' : 'write';
  if (!claim.tryTake(kind)) await claim.turnFor(kind);
  const body =
    bytes !== undefined && (route.body !== undefined || bytes.length > 0)
      ? checked('the body', route.body ?? noBody, parseJson(bytes))
      : undefined;
  const run = (): Promise<EncodedReply> =>
    route.run(parts, parameters, body, { idempotencyKey, preconditions }).then(encoded);
  // The response to a write is small.
  return await (kind === 'read' ? claim.read(run, ({ text }) => text.length) : run());
}

function encoded({ body, revision }: Reply): EncodedReply {
  return { text: body === undefined ? '' : JSON.stringify(body), revision };
}

/** A cached answer would not be linearizable. */
const jsonHeaders = { 'content-type': 'application/json', 'cache-control': 'no-store' };

/** A caller whose credentials have lapsed does not keep its connection. Without TLS, a caller needs none to keep it. */
function challenge({ incoming }: HttpBindings): Record<string, string> {
  return { 'www-authenticate': 'Bearer', ...('encrypted' in incoming.socket && { connection: 'close' }) };
}

function jsonResponse(status: number, text: string, headers?: Readonly<Record<string, string>>): Response {
  return new Response(`${text}\n`, { status, headers: { ...jsonHeaders, ...headers } });
}

export function problemResponse(problem: Problem): Response {
  return jsonResponse(problem.status, JSON.stringify(problem.body(false)));
}

/**
 * Answers at once, but ends the response only after the request's body. Many clients read nothing until they have sent
 * everything, and would see a broken pipe if the connection closed earlier.
 */
function refuse(
  { incoming, outgoing }: HttpBindings,
  problem: Problem,
  isWrite: boolean,
  headers: Readonly<Record<string, string>>,
): Response {
  const text = JSON.stringify(problem.body(isWrite));
  if (incoming.complete || incoming.destroyed || incoming.method === 'HEAD' || !hasBody(incoming))
    return jsonResponse(problem.status, text, headers);
  const length = Buffer.byteLength(text) + 1;
  outgoing
    .writeHead(problem.status, { ...jsonHeaders, ...headers, 'content-length': length })
    .write(`${text}\n`);
  const deadline = setTimeout(() => incoming.destroy(), lingerMilliseconds).unref();
  incoming.once('end', () => outgoing.end()).once('close', () => clearTimeout(deadline));
  incoming.resume();
  return RESPONSE_ALREADY_SENT;
}
