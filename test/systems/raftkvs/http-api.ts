import { once } from 'node:events';
import { request as plainRequest } from 'node:http';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';
import type { RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';
import { z } from 'zod';
import type { Api } from '../../../systems/raftkvs/gateway/front.ts';
import { serveApi } from '../../../systems/raftkvs/http/serve.ts';
import { freePorts, LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import type { RunningServer } from '../../../systems/raftkvs/server/bootstrap.ts';
import { freeAddresses, silentLogger, until } from './cluster.ts';
import type { TestCluster } from './cluster.ts';
import { programArguments } from './run-program.ts';

export interface Reply {
  readonly status: number;
  readonly body: unknown;
  readonly headers: IncomingHttpHeaders;
}

interface DescribedResponse {
  readonly description: string;
  readonly headers?: object;
  readonly content?: Record<string, { schema: object }>;
}

interface Description {
  readonly paths: Record<string, Record<string, { responses: Record<string, DescribedResponse> }>>;
  readonly components: { schemas: { Problem: object } };
}

/** Sends a method and a path as they are. A body that is not a buffer goes as JSON. With `ca`, the request uses TLS. */
export async function send(
  port: number,
  line: string,
  body?: unknown,
  options: RequestOptions = {},
): Promise<Reply> {
  const [method, path] = line.split(' ');
  const open = options.ca === undefined ? plainRequest : secureRequest;
  const request = open({ host: '127.0.0.1', port, method, path, ...options });
  request.end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const content = await text(response);
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: content && JSON.parse(content),
  };
}

/** The HTTP API of one server of a test cluster. */
export class TestApi {
  readonly port: number;
  readonly close: () => Promise<void>;
  private described: Promise<Reply> | undefined;

  private constructor(port: number, api: Api) {
    this.port = port;
    this.close = () => api.close();
  }

  static async start(cluster: TestCluster, id: number, config = cluster.config): Promise<TestApi> {
    const { mailboxAddr: address } = await freeAddresses();
    const server = cluster.servers.get(id) as RunningServer;
    const api = await serveApi(config, server, {
      address,
      timeoutMilliseconds: 20_000,
      logger: silentLogger(),
    });
    return new TestApi(Number(address.split(':')[1]), api);
  }

  send(line: string, body?: unknown, options?: RequestOptions): Promise<Reply> {
    return send(this.port, line, body, options);
  }

  async description(): Promise<Description> {
    return (await (this.described ??= this.send('GET /v1/openapi.json'))).body as Description;
  }

  /** Sends a request, and checks that the OpenAPI description allows its reply. */
  async sendChecked(line: string, body?: unknown, headers: Record<string, string> = {}): Promise<Reply> {
    const { paths, components } = await this.description();
    const reply = await this.send(line, body, { headers });
    const [method = '', path = ''] = line.split(/[ ?]/u);
    const template = path
      .replace(/^(\/v1\/(?:keys|cas)\/).*/u, '$1{key}')
      .replace(/members\/.*/u, 'members/{id}');
    const response = paths[template]?.[method.toLowerCase()]?.responses[reply.status];
    const code = (reply.body as { error?: { code: string } }).error?.code;
    expect(response?.description).toContain(code ?? '');
    if (reply.headers.etag !== undefined) expect(response?.headers).toHaveProperty('ETag');
    const schema =
      code === undefined ? response?.content?.['application/json']?.schema : components.schemas.Problem;
    z.fromJSONSchema((schema ?? { const: '' }) as z.core.JSONSchema.JSONSchema).parse(reply.body);
    return reply;
  }

  /** Writes bytes to a new connection, and returns the first that come back. */
  async exchange(bytes: string): Promise<string> {
    const socket = connect(this.port, '127.0.0.1');
    socket.write(bytes);
    const [reply] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    return reply.toString();
  }
}

/** Matches the reply to a request that was refused. */
export function refusal(status: number, code: string, mayHaveTakenEffect = false): object {
  return { status, body: { error: { code: `RAFTKVS_${code}`, mayHaveTakenEffect } } };
}

/** Starts server processes with the API, and stops them at the end of the test. The ports are in the order of the ids. */
export async function startWithApi(
  numServers: number,
  options: { readonly nodeArguments?: readonly string[]; readonly flags?: readonly string[] } = {},
): Promise<{ readonly cluster: LocalCluster; readonly ports: readonly number[] }> {
  const { nodeArguments = [], flags = [] } = options;
  const ports = await freePorts(numServers);
  const cluster = await LocalCluster.start({
    numServers,
    numClients: 1,
    nodeArguments,
    serverProgram: programArguments('server'),
    serverFlags: (id) => ['--http', `127.0.0.1:${ports[id - 1]}`, ...flags],
  });
  onTestFinished(() => cluster.stop());
  await cluster.leader(120_000);
  for (const port of ports) await untilAnswering(port);
  return { cluster, ports };
}

export function untilAnswering(port: number): Promise<void> {
  const answers = (): Promise<boolean> =>
    send(port, 'GET /v1/keys?limit=1').then(
      ({ status }) => status === 200,
      () => false,
    );
  return until(`the API at port ${port}`, answers);
}
