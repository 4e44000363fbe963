import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import { canonicalAddress, parseAddress } from '../../shared/address.ts';
import { messageOf } from '../../shared/text.ts';
import { startFailure } from '../start-failure.ts';

/** A server's own view of its protocol state. */
export interface ServerStatus {
  readonly id: number;
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
  /** The presumed leader, or null if none is known. */
  readonly leader: number | null;
  readonly commitIndex: number;
  /** The index of the last entry, including those that a snapshot has replaced. */
  readonly logLength: number;
  /** The term of that entry. Of two logs, the one with the later last term is more recent, and else the longer one. */
  readonly lastTerm: number;
  /** Keys in the state machine. */
  readonly keys: number;
  /** The memory that the pairs take, and the size at which this server refuses writes when it leads. */
  readonly usedBytes: number;
  readonly quotaBytes: number;
  /** The last index covered by the snapshot, or 0 without a snapshot. */
  readonly snapshotIndex: number;
  /** The name of the cluster; null until all its servers are upgraded. */
  readonly cluster: string | null;
  /** The name of the server's data directory. */
  readonly incarnation: string;
  /** True if the server is excluded from quorums, because it is not a voter or its data directory is not yet accepted. */
  readonly isLearner: boolean;
  readonly servers: readonly number[];
  readonly voters: readonly number[];
  /** The other members. Empty unless this server leads. */
  readonly followers: readonly FollowerStatus[];
}

/** A leader's view of another member. */
export interface FollowerStatus {
  readonly id: number;
  /** False if the member has answered no pulse for a few seconds. */
  readonly isReachable: boolean;
  /** The entries of the leader that the member has not acknowledged. */
  readonly lagEntries: number;
}

export interface ServerHealth {
  /** The server belongs to a cluster that has a leader, and its disk works. */
  readonly isHealthy: boolean;
  /** It also votes, has caught up, and is not stopping. */
  readonly isReady: boolean;
  /** The reason why it is not ready. */
  readonly cause: string | null;
}

/** The information that a server exposes to operators. */
export interface Observable {
  status(): ServerStatus;
  health(): ServerHealth;
  /** In Prometheus' text format. */
  metrics(): Promise<string>;
}

/** Serves GET /status, /health and /ready (JSON) and GET /metrics (Prometheus) over HTTP. */
export interface StatusServer {
  /** Closes the port and every connection to it. */
  close(): Promise<void>;
}

/** Listens at `address` (`host:port`). Rejects with RAFTKVS_CANNOT_START if that fails. */
export function serveStatus(address: string, server: Observable): Promise<StatusServer> {
  const place = parseAddress(address);
  if (place === undefined) return Promise.reject(new RangeError(`no address: ${address}`));
  const http = createServer((request, response) => {
    answer(request.method ?? '', request.url ?? '', response, server).catch((error: unknown) => {
      response.writeHead(500).end(`${messageOf(error)}\n`);
    });
  });
  return new Promise((resolve, reject) => {
    http.once('error', (error) =>
      reject(startFailure(error, `the status address ${canonicalAddress(place)}`)),
    );
    http.listen(place.port, place.host, () => resolve({ close: () => close(http) }));
  });
}

async function answer(
  method: string,
  url: string,
  response: ServerResponse,
  server: Observable,
): Promise<void> {
  const path = url.split('?')[0];
  if (method !== 'GET' && method !== 'HEAD') response.writeHead(405, { allow: 'GET, HEAD' }).end();
  else if (path === '/status') answerJson(response, 200, server.status());
  else if (path === '/health' || path === '/ready') {
    const health = server.health();
    answerJson(response, (path === '/health' ? health.isHealthy : health.isReady) ? 200 : 503, health);
  } else if (path === '/metrics') {
    const text = await server.metrics();
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text);
  } else response.writeHead(404).end('there are /status, /health, /ready and /metrics\n');
}

function answerJson(response: ServerResponse, code: number, body: object): void {
  response.writeHead(code, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`);
}

function close(http: Server): Promise<void> {
  return new Promise((resolve) => {
    http.close(() => resolve());
    http.closeAllConnections();
  });
}
