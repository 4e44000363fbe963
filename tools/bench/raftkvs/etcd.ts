import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import type { Cluster } from './cluster.ts';
import { grpcClient, leaderAmong } from './grpc-client.ts';
import { start } from './processes.ts';
import type { Started } from './processes.ts';

/** The first line of `etcd --version`; undefined when etcd is not on the PATH. */
export function etcdVersion(): string | undefined {
  const answer = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return answer.status === 0 ? answer.stdout.split('\n')[0] : undefined;
}

export interface EtcdCluster extends Cluster {
  /** The leader's comes first. */
  readonly urls: readonly string[];
  kill(url: string): Promise<void>;
  /** Starts a killed member on its data. `pids` and `client` do not follow it. */
  restart(url: string): void;
}

/** Starts up to three etcd members on loopback, with etcd's own settings: every entry is synced before it counts. */
export async function startEtcd(directory: string, size = 3): Promise<EtcdCluster> {
  const ports = await freePorts(2 * size);
  const names = ['one', 'two', 'three'].slice(0, size);
  const clientUrls = names.map((_, index) => `http://127.0.0.1:${ports[index]}`);
  const peerUrls = names.map((_, index) => `http://127.0.0.1:${ports[size + index]}`);
  const startMember = (name: string, index: number): Started =>
    start('etcd', [
      ...['--name', name, '--data-dir', join(directory, name), '--logger', 'zap', '--log-level', 'error'],
      ...[
        '--listen-client-urls',
        clientUrls[index] ?? '',
        '--advertise-client-urls',
        clientUrls[index] ?? '',
      ],
      ...[
        '--listen-peer-urls',
        peerUrls[index] ?? '',
        '--initial-advertise-peer-urls',
        peerUrls[index] ?? '',
      ],
      ...['--initial-cluster', names.map((peer, at) => `${peer}=${peerUrls[at]}`).join(',')],
      ...['--initial-cluster-state', 'new', '--initial-cluster-token', 'bench'],
    ]);
  const members = names.map(startMember);
  const kill = async (url: string): Promise<void> => members[clientUrls.indexOf(url)]?.stop('SIGKILL');
  const restart = (url: string): void => {
    const index = clientUrls.indexOf(url);
    members[index] = startMember(names[index] ?? '', index);
  };
  try {
    const leaderUrl = await leaderAmong(clientUrls, () => {
      const ended = members.find(({ process }) => process.exitCode !== null);
      if (ended !== undefined) throw new Error(`an etcd member ended:\n${ended.tail()}`);
    });
    const client = await grpcClient(leaderUrl);
    const stop = async (): Promise<void> => {
      await client.close();
      await Promise.all(members.map((member) => member.stop()));
    };
    const urls = [...new Set([leaderUrl, ...clientUrls])];
    return { name: 'etcd', pids: members.map((member) => member.pid), client, urls, kill, restart, stop };
  } catch (error) {
    await Promise.all(members.map((member) => member.stop('SIGKILL')));
    throw error;
  }
}
