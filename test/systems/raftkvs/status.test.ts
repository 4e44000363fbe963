import { createServer } from 'node:http';
import { once } from 'node:events';
import { afterEach, describe, expect, it } from 'vitest';
import { startHub, nodeEnvironment, Scheduler } from '../../../runtime/index.ts';
import type { MetricsPort } from '../../../runtime/index.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import { newServerMetrics } from '../../../systems/raftkvs/server/metrics.ts';
import { serveStatus } from '../../../systems/raftkvs/server/status.ts';
import type { Observable, ServerStatus } from '../../../systems/raftkvs/server/status.ts';

const status: ServerStatus = {
  id: 2,
  role: 'leader',
  term: 7,
  leader: 2,
  commitIndex: 5,
  logLength: 6,
  lastTerm: 7,
  usedBytes: 900,
  quotaBytes: 4_096,
  snapshotIndex: 0,
  cluster: 'c',
  incarnation: 'i',
  isLearner: false,
  servers: [1],
  voters: [1],
  keys: 3,
  followers: [{ id: 1, isReachable: false, lagEntries: 4 }],
};

const health = { isHealthy: true, isReady: false, cause: 'the server is stopping' };
const readings = { status: () => status, health: () => health };

let open: MetricsPort | undefined;
afterEach(async () => {
  await open?.close();
  open = undefined;
});

async function serve(): Promise<string> {
  const hub = await startHub({ environment: nodeEnvironment() });
  const metrics = newServerMetrics(readings, { hub, scheduler: new Scheduler(nodeEnvironment()) });
  metrics.httpRequestServed('put', 204, 0.003);
  metrics.electionStarted();
  const observable: Observable = { ...readings, metrics: () => metrics.text() };
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  open = await serveStatus(address, observable);
  await hub.close();
  return `http://${address}`;
}

describe('the status port of a server', () => {
  it('serves the status as JSON', async () => {
    const response = await fetch(`${await serve()}/status`);
    expect(await response.json()).toEqual(status);
  });

  it('tells health from readiness, and gives the cause', async () => {
    const address = await serve();
    const healthy = await fetch(`${address}/health`);
    const ready = await fetch(`${address}/ready`);
    expect([healthy.status, ready.status, await ready.json()]).toEqual([200, 503, health]);
  });

  it('serves Prometheus metrics', async () => {
    const response = await fetch(`${await serve()}/metrics`);
    const text = await response.text();
    for (const line of [
      'raftkvs_term 7',
      'raftkvs_role{role="leader"} 1',
      'raftkvs_role{role="follower"} 0',
      'raftkvs_log_entries 6',
      'raftkvs_commit_index 5',
      'raftkvs_keys 3',
      'raftkvs_has_leader 1',
      'raftkvs_ready 0',
      'raftkvs_follower_lag_entries{follower="1"} 4',
      'raftkvs_follower_reachable{follower="1"} 0',
      'raftkvs_http_request_seconds_bucket{le="0.002",operation="put",code="204"} 0',
      'raftkvs_http_request_seconds_bucket{le="0.004",operation="put",code="204"} 1',
      '# TYPE process_cpu_seconds gauge',
      '# TYPE process_cpu_seconds_total counter',
      'mpcal_network_messages_in_total 0',
      'raftkvs_elections_started_total 1',
      'raftkvs_network{counter="messagesIn"} 0',
      'raftkvs_dropped_connections{cause="garbage"} 0',
    ]) {
      expect(text.split('\n')).toContain(line);
    }
  });

  it('rejects unknown paths and methods', async () => {
    const address = await serve();
    expect((await fetch(`${address}/secrets`)).status).toBe(404);
    expect((await fetch(`${address}/status`, { method: 'DELETE' })).status).toBe(405);
    expect((await fetch(`${address}/secrets`, { method: 'DELETE' })).status).toBe(405);
  });

  it('answers 500 if a reading fails', async () => {
    const fail = (): never => {
      throw new Error('no reading');
    };
    const [port] = await freePorts(1);
    open = await serveStatus(`127.0.0.1:${port}`, { status: fail, health: fail, metrics: fail });
    for (const path of ['/status?verbose', '/metrics']) {
      const response = await fetch(`http://${open.address}${path}`);
      expect([response.status, await response.text()]).toEqual([500, 'no reading\n']);
    }
  });

  it('fails to start with a cause and remedy if it is in use', async () => {
    const occupant = createServer().listen(0, '127.0.0.1');
    await once(occupant, 'listening');
    const place = occupant.address();
    const port = place !== null && typeof place === 'object' ? place.port : 0;
    const observable: Observable = { ...readings, metrics: () => Promise.resolve('') };
    await expect(serveStatus(`127.0.0.1:${port}`, observable)).rejects.toThrow(
      `the status address 127.0.0.1:${port} is in use by another process: stop that process, or configure another address`,
    );
    occupant.close();
  });
});
