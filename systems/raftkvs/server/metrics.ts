import { Durations, runtimeMetrics } from 'mpcal-ts/runtime';
import type { Hub, MetricSources } from 'mpcal-ts/runtime';
import { Counter, Gauge, Registry } from 'prom-client';
import { packageVersion } from '../../shared/version.ts';
import type { Observable, ServerHealth, ServerStatus } from './status.ts';

/** The events that a server counts itself. */
export interface ServerMetrics {
  electionStarted(): void;
  leadershipWon(): void;
  requestServed(type: string, milliseconds: number): void;
  operationServed(name: string): void;
  requestUnserved(outcome: 'redirected' | 'refused'): void;
  httpRequestServed(operation: string, statusCode: number, seconds: number): void;
  etcdCallServed(method: string, code: string, seconds: number): void;
  /**
   * Renders the metrics in Prometheus' text format. All but the events above are computed on demand, so they cost
   * nothing until scraped.
   */
  text(): Promise<string>;
}

const roles = ['follower', 'candidate', 'leader'] as const;

export function newServerMetrics(
  server: Pick<Observable, 'status' | 'health'> & {
    readonly security?: { readonly expiryUnixMilliseconds: number | undefined };
  },
  sources: MetricSources & { readonly hub: Hub },
): ServerMetrics {
  const events = new Registry();
  const counter = (name: string, help: string, ...labelNames: string[]): Counter =>
    new Counter({ name, help, labelNames, registers: [events] });
  const elections = counter('raftkvs_elections_started_total', 'Elections this server stood for.');
  const wins = counter('raftkvs_elections_won_total', 'Elections this server won.');
  const unserved = counter('raftkvs_unserved_requests_total', 'Requests that were turned away.', 'outcome');
  const served = new Timings('raftkvs_request_seconds', 'Time from a request to its successful response.');
  const http = new Timings('raftkvs_http_request_seconds', 'Time to answer an HTTP request.');
  const etcd = new Timings('raftkvs_etcd_call_seconds', 'Duration of a call of the etcd API.');
  const operations = new Map<string, number>();
  return {
    electionStarted: () => elections.inc(),
    leadershipWon: () => wins.inc(),
    requestServed: (type, milliseconds) => (served.at(type) ?? served.open(type, { type })).add(milliseconds),
    operationServed: (name) => void operations.set(name, (operations.get(name) ?? 0) + 1),
    requestUnserved: (outcome) => unserved.inc({ outcome }),
    httpRequestServed: (operation, code, seconds) => {
      const key = `${operation} ${code}`;
      (http.at(key) ?? http.open(key, { operation, code })).add(1000 * seconds);
    },
    etcdCallServed: (method, code, seconds) => {
      const key = code === 'OK' ? method : `${method} ${code}`;
      (etcd.at(key) ?? etcd.open(key, { method, code })).add(1000 * seconds);
    },
    text: async () => {
      const readings = new Readings();
      readServer(readings, server.status(), server.health());
      readOperations(readings, operations);
      const expiry = server.security?.expiryUnixMilliseconds;
      if (expiry !== undefined)
        readings.gauge(
          'raftkvs_certificate_expiry_timestamp_seconds',
          'When the certificate in use expires.',
          expiry / 1000,
        );
      readProcess(readings, sources.hub);
      const ofRuntime = runtimeMetrics({ ...sources, histograms: [served, http, etcd] });
      return (await Promise.all([readings.registry.metrics(), events.metrics(), ofRuntime])).join('\n');
    },
  };
}

type Labels = Readonly<Record<string, string | number>>;

/** A histogram with labels. That of prom-client would cost a busy server two percent. */
class Timings {
  readonly name: string;
  readonly help: string;
  readonly series: (readonly [Labels, Durations])[] = [];
  private readonly byKey = new Map<string, Durations>();

  constructor(name: string, help: string) {
    this.name = name;
    this.help = help;
  }

  at(key: string): Durations | undefined {
    return this.byKey.get(key);
  }

  open(key: string, labels: Labels): Durations {
    const durations = new Durations();
    this.byKey.set(key, durations);
    this.series.push([labels, durations]);
    return durations;
  }
}

/** The figures of one scrape. */
class Readings {
  readonly registry = new Registry();

  gauge(name: string, help: string, value: number | boolean): void {
    new Gauge({ name, help, registers: [this.registry] }).set(Number(value));
  }

  gauges(
    name: string,
    help: string,
    label: string,
    values: readonly (readonly [string | number, unknown])[],
  ): void {
    const gauge = new Gauge({ name, help, labelNames: [label], registers: [this.registry] });
    for (const [key, value] of values) gauge.set({ [label]: key }, Number(value));
  }
}

function readServer(readings: Readings, status: ServerStatus, health: ServerHealth): void {
  const { followers } = status;
  readings.gauges('raftkvs_build_info', 'Always 1. The label is the version.', 'version', [
    [packageVersion, 1],
  ]);
  readings.gauges(
    'raftkvs_role',
    '1 for the role the server has, 0 for the others.',
    'role',
    roles.map((role) => [role, role === status.role]),
  );
  readings.gauge('raftkvs_has_leader', '1 while the server knows a leader.', status.leader !== null);
  readings.gauge('raftkvs_ready', '1 while /ready answers 200.', health.isReady);
  readings.gauge('raftkvs_term', 'The current term.', status.term);
  readings.gauge(
    'raftkvs_log_entries',
    'Entries in the log, including those that a snapshot replaced.',
    status.logLength,
  );
  readings.gauge(
    'raftkvs_commit_index',
    'Index of the last entry known to be committed.',
    status.commitIndex,
  );
  readings.gauge('raftkvs_snapshot_index', 'Index of the last entry in the snapshot.', status.snapshotIndex);
  readings.gauge('raftkvs_learner', '1 while the server is excluded from quorums.', status.isLearner);
  readings.gauge('raftkvs_keys', 'Keys in the state machine.', status.keys);
  readings.gauge(
    'raftkvs_revision',
    'The revision of the state machine, or 0 before revisions.',
    status.revision ?? 0,
  );
  readings.gauge('raftkvs_leases', 'Leases in the state machine.', status.leases ?? 0);
  readings.gauge('raftkvs_held_watches', 'Watch requests that wait for a change.', status.heldWatches ?? 0);
  readings.gauge('raftkvs_used_bytes', 'Size of the data, as the quota counts it.', status.usedBytes);
  readings.gauge('raftkvs_quota_bytes', 'Size of the data at which writes are refused.', status.quotaBytes);
  readings.gauges(
    'raftkvs_follower_lag_entries',
    'On the leader: entries that the follower has not acknowledged.',
    'follower',
    followers.map(({ id, lagEntries }) => [id, lagEntries]),
  );
  readings.gauges(
    'raftkvs_follower_reachable',
    'On the leader: 1 while the follower answers.',
    'follower',
    followers.map(({ id, isReachable }) => [id, isReachable]),
  );
}

function readOperations({ registry }: Readings, counts: ReadonlyMap<string, number>): void {
  const name = 'raftkvs_operations_total';
  const help = 'Operations that were answered. A request may have many.';
  const counter = new Counter({ name, help, labelNames: ['operation'], registers: [registry] });
  for (const [operation, count] of counts) counter.inc({ operation }, count);
}

function readProcess(readings: Readings, { counters }: Hub): void {
  const { user, system } = process.cpuUsage();
  const seconds = (user + system) / 1e6;
  const help = 'CPU time, user and system.';
  new Counter({ name: 'process_cpu_seconds_total', help, registers: [readings.registry] }).inc(seconds);
  readings.gauge('process_resident_memory_bytes', 'Resident memory.', process.memoryUsage.rss());
  // These three were released as gauges. Their successors are counters.
  readings.gauge('process_cpu_seconds', help, seconds);
  readings.gauges(
    'raftkvs_network',
    'Counters of the network since the start, by name.',
    'counter',
    Object.entries(counters).filter(([, count]) => typeof count === 'number'),
  );
  readings.gauges(
    'raftkvs_dropped_connections',
    'Connections that ended since the start, by cause.',
    'cause',
    Object.entries(counters.droppedConnections),
  );
}
