/** The pages of etcd 3.5.24 for supervisors and load balancers: /version, /health, /livez and /readyz. */
import { versions } from './cluster.ts';
import type { Route } from './dialect.ts';
import { errorPage, pageRoute, plainText } from './pages.ts';
import type { Page } from './pages.ts';
import type { Backend } from './service.ts';
import { etcdError, ownError, statusOf } from './statuses.ts';

/** Resolves to the cause of its failure, if any. */
type Check = (backend: Backend) => Promise<string | undefined>;

const serializableRead: Check = ({ server }) => failureOf(server.localReads().probe());

const linearizableRead: Check = async (backend) => {
  const { server } = backend;
  if (server.glance().leader === null) return etcdError('noLeader').message;
  const cause = server.obstacle();
  if (cause !== undefined) return ownError('UNAVAILABLE', cause).message;
  // A read would start the revisions, after which the cluster cannot be rolled back.
  if (server.historyExtent() === undefined) return undefined;
  return await failureOf(backend.execute({ op: 'get', key: 'health' }));
};

function failureOf(read: Promise<unknown>): Promise<string | undefined> {
  return read.then(
    () => undefined,
    (error: unknown) => statusOf(error).message,
  );
}

const checksOfProbe: Readonly<Record<string, Readonly<Record<string, Check>>>> = {
  livez: { serializable_read: serializableRead },
  readyz: {
    // There is no alarm for corruption, because a server with damaged data does not start.
    data_corruption: () => Promise.resolve(undefined),
    serializable_read: serializableRead,
    linearizable_read: linearizableRead,
    non_learner: ({ server }) =>
      Promise.resolve(server.description().progress?.isLearner ? 'not supported for learner' : undefined),
  },
};

/** Each page is at `/NAME`. */
export function pagesOf(backend: Backend): readonly Route[] {
  const version: Page = { status: 200, contentType: 'application/json', body: JSON.stringify(versions) };
  const routes = [
    pageRoute('version', () => Promise.resolve(version)),
    pageRoute('health', (query) => health(backend, query)),
  ];
  for (const [probe, byName] of Object.entries(checksOfProbe)) {
    const checks = Object.entries(byName);
    const included = (query: URLSearchParams): [string, Check][] =>
      checks.filter(([name]) => !query.getAll('exclude').includes(name));
    routes.push(pageRoute(probe, (query) => report(backend, included(query), query)));
    for (const [name, check] of checks)
      routes.push(pageRoute(`${probe}/${name}`, (query) => report(backend, [[name, check]], query)));
  }
  return routes;
}

async function report(backend: Backend, checks: [string, Check][], query: URLSearchParams): Promise<Page> {
  let lines = '';
  let hasFailed = false;
  for (const [name, check] of checks) {
    const cause = await check(backend);
    lines += cause === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${cause}\n`;
    hasFailed ||= cause !== undefined;
  }
  if (hasFailed) return errorPage(503, lines);
  return { status: 200, contentType: plainText, body: `${query.has('verbose') ? lines : ''}ok\n` };
}

/**
 * 0.3.0 has this page, and deployed probes rely on it. So it passes whenever it did there, with the same body: also at the
 * quota, and without a read that could time out.
 */
async function health(backend: Backend, query: URLSearchParams): Promise<Page> {
  const reason = await illness(backend, query);
  if (reason !== undefined) return errorPage(503, JSON.stringify({ health: 'false', reason }));
  return { status: 200, contentType: 'application/json', body: JSON.stringify({ health: 'true' }) };
}

async function illness(backend: Backend, query: URLSearchParams): Promise<string | undefined> {
  const { server } = backend;
  const { cause } = server.health();
  if (cause === null) return undefined;
  if (query.get('serializable') !== 'true')
    return server.glance().leader === null ? 'RAFT NO LEADER' : ownError('UNAVAILABLE', cause).message;
  const failure = await serializableRead(backend);
  return failure === undefined ? undefined : `RANGE ERROR:${failure}`;
}
