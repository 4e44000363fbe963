import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { vi } from 'vitest';
import type { TestContext } from 'vitest';
import { connect, openConnection } from '../../../systems/raftkvs/client/connect.ts';
import type { Connection, ConnectOptions, RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import type { RaftkvsStore } from '../../../systems/raftkvs/client/store.ts';
import { parseConfig } from '../../../systems/raftkvs/config/config.ts';
import type { RaftkvsConfig, ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import type { Interpose } from '../../../systems/raftkvs/protocol/interpose.ts';
import { startServer } from '../../../systems/raftkvs/server/bootstrap.ts';
import type { RunningServer, ServerOptions } from '../../../systems/raftkvs/server/bootstrap.ts';
import type { ServerStatus } from '../../../systems/raftkvs/server/status.ts';
import type { Logger } from '../../../systems/shared/log.ts';

export interface TestClusterOptions {
  readonly servers: number;
  readonly clients: number;
  /** The servers to start. Defaults to all. */
  readonly running?: readonly number[];
  readonly interpose?: Interpose;
  /** Configuration lines for timeouts. The defaults suit a busy machine. */
  readonly settings?: string;
}

/** Runs servers and clients in the test's process, with real sockets and a real disk. */
export class TestCluster {
  readonly config: RaftkvsConfig;
  readonly servers = new Map<number, RunningServer>();
  private readonly directory: string;
  private readonly interposition: { readonly interpose?: Interpose };
  private readonly connections: RaftkvsClient[] = [];

  private constructor(directory: string, config: RaftkvsConfig, interpose: Interpose | undefined) {
    this.directory = directory;
    this.config = config;
    this.interposition = interpose === undefined ? {} : { interpose };
  }

  static async start(options: TestClusterOptions): Promise<TestCluster> {
    const directory = mkdtempSync(join(tmpdir(), 'raftkvs-test-'));
    const config = await testConfig(options, directory);
    const cluster = new TestCluster(directory, config, options.interpose);
    await Promise.all([...(options.running ?? config.servers.keys())].map((id) => cluster.startServer(id)));
    return cluster;
  }

  /** Starts a cluster with short timeouts, waits until it works, and stops it at the end of the test. */
  static async during(
    { onTestFinished }: TestContext,
    options: Partial<TestClusterOptions> = {},
  ): Promise<TestCluster> {
    const cluster = await TestCluster.start({ servers: 3, clients: 1, settings: quickSettings, ...options });
    onTestFinished(() => cluster.stop());
    await cluster.settled();
    return cluster;
  }

  /** Starts and adds servers at new addresses, and returns a configuration that lists them. */
  async grow(ids: readonly number[]): Promise<RaftkvsConfig> {
    const servers = new Map(this.config.servers);
    for (const id of ids) servers.set(id, await freeAddresses());
    const config = { ...this.config, servers };
    const operator = await this.connect({ clientIds: [] }, config);
    for (const id of ids) {
      await this.startServer(id, {}, config);
      await operator.addServer(id, servers.get(id) as ServerAddresses);
    }
    await Promise.all([this.settled(), operator.close()]);
    return config;
  }

  async startServer(
    id: number,
    options: Partial<ServerOptions> = {},
    config = this.config,
  ): Promise<RunningServer> {
    const server = await startServer(config, id, {
      logger: silentLogger(),
      ...this.interposition,
      ...options,
    });
    this.servers.set(id, server);
    return server;
  }

  async stopServer(id: number): Promise<void> {
    const server = this.servers.get(id);
    this.servers.delete(id);
    await server?.stop();
  }

  async stopServers(): Promise<void> {
    await Promise.all([...this.servers.keys()].map((id) => this.stopServer(id)));
  }

  /** Deletes the directory of a stopped server, and the notes beside it. */
  replaceDisk(id: number): void {
    const notes = ['last', 'members', 'removed'].map((kind) => `.server-${id}.${kind}`);
    for (const name of [`server-${id}`, ...notes])
      rmSync(join(this.config.dataDir, name), { recursive: true });
  }

  async connect(
    options: ConnectOptions = {},
    cluster: Parameters<typeof connect>[0] = this.config,
  ): Promise<RaftkvsStore> {
    const connection = await connect(cluster, {
      requestTimeoutMilliseconds: 60_000,
      ...this.interposition,
      ...options,
    });
    this.connections.push(connection);
    return connection;
  }

  /** Connects as a guest, with access to the spec's operations. */
  async open(options: ConnectOptions = {}): Promise<Connection> {
    const defaults = { requestTimeoutMilliseconds: 60_000, clientIds: [], ...this.interposition };
    const connection = await openConnection(this.config, { ...defaults, ...options });
    this.connections.push(connection.store);
    return connection;
  }

  statusOf(id: number): ServerStatus {
    return (this.servers.get(id) as RunningServer).status();
  }

  directoryOf(id: number): string {
    return join(this.config.dataDir, `server-${id}`);
  }

  /** Waits until all running servers know their cluster, can vote, and have applied the same entries. */
  async settled(): Promise<void> {
    await until('agreement', () => {
      const statuses = [...this.servers.values()].map((server) => server.status());
      const last = Math.max(...statuses.map(({ logLength }) => logLength));
      return statuses.every(
        ({ cluster, isLearner, commitIndex }) => cluster !== null && !isLearner && commitIndex === last,
      );
    });
  }

  /** Waits for a leader that a majority follows. */
  async leader(): Promise<RunningServer> {
    let found: RunningServer | undefined;
    await until('an election', () => {
      const statuses = [...this.servers.values()].map((server) => server.status());
      const leader = statuses.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
      const followers = statuses.filter(({ term, leader: of }) => term === leader?.term && of === leader.id);
      found = followers.length * 2 > this.config.numServers ? this.servers.get(leader?.id ?? 0) : undefined;
      return found !== undefined;
    });
    return found as RunningServer;
  }

  async stop(): Promise<void> {
    await Promise.all(this.connections.map((connection) => connection.close()));
    await this.stopServers();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Long timeouts, so that CPU contention does not trigger elections. */
const sharedMachineSettings =
  'leaderElection: { timeout: 400ms, timeoutOffset: 400ms }\nappendEntriesSendInterval: 100ms';

/** Short timeouts for tests that tolerate spurious elections. */
export const quickSettings =
  'leaderElection: { timeout: 150ms, timeoutOffset: 150ms }\nappendEntriesSendInterval: 30ms\nclientRequestTimeout: 300ms\nsnapshotEntries: 40';

const assignedPorts = new Set<number>();

/** Never returns a port twice. The port of a stopped server looks free, but a concurrent test may still need it. */
async function unusedPorts(count: number): Promise<readonly number[]> {
  const ports = (await freePorts(count)).filter((port) => !assignedPorts.has(port));
  for (const port of ports) assignedPorts.add(port);
  return ports.length === count ? ports : [...ports, ...(await unusedPorts(count - ports.length))];
}

export async function freeAddresses(): Promise<ServerAddresses> {
  const [mailbox, monitor] = await unusedPorts(2);
  return { mailboxAddr: `127.0.0.1:${mailbox}`, monitorAddr: `127.0.0.1:${monitor}` };
}

/** A logger, and a function that waits for its first warning about an event. */
export function watchedLogger(): {
  readonly logger: Logger;
  readonly warning: (event: string) => Promise<string>;
} {
  const warnings = new Map<string, string>();
  const warn = ({ event }: { event: string }, text: string): void => void warnings.set(event, text);
  return {
    logger: Object.assign(silentLogger(), { warn }),
    warning: (event) =>
      until(`a warning ${event}`, () => warnings.has(event)).then(() => warnings.get(event) as string),
  };
}

/** A configuration on free ports. */
export async function testConfig(options: TestClusterOptions, directory: string): Promise<RaftkvsConfig> {
  const { servers, clients, settings = sharedMachineSettings } = options;
  const ports = await unusedPorts(2 * servers + 1);
  const entries = Array.from({ length: servers }, (_, index) => {
    const mailbox = ports[2 * index];
    const monitor = ports[2 * index + 1];
    return `  ${index + 1}: { mailboxAddr: "127.0.0.1:${mailbox}", monitorAddr: "127.0.0.1:${monitor}" }`;
  });
  const range = clients === 1 ? '1' : `1-${clients}`;
  const text = [
    `numServers: ${servers}`,
    `numClients: ${clients}`,
    `dataDir: ${JSON.stringify(join(directory, 'data'))}`,
    settings,
    'servers:',
    ...entries,
    'clients:',
    `  ${range}: { mailboxAddr: "127.0.0.1:${ports[2 * servers]}" }`,
  ].join('\n');
  return parseConfig(text, 'test.yaml');
}

/** Polls until a condition holds; fails after 20 s of virtual time, or a minute of real time. */
export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + (vi.isFakeTimers() ? 20_000 : 60_000);
  while (!(await condition())) {
    if (performance.now() > end) throw new Error(`${what} timed out`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Repeats a request until it succeeds. */
export async function firstAnswer<T>(request: () => Promise<T>): Promise<T> {
  const answers: T[] = [];
  await until('an answer', () =>
    request().then(
      (answer) => answers.push(answer) > 0,
      () => false,
    ),
  );
  return answers[0] as T;
}

export function silentLogger(): Logger {
  return pino({ level: 'silent' });
}
