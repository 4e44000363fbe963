#!/usr/bin/env node
import type { MetricsPort } from 'mpcal-ts/runtime';
import { addressFlag, durationFlag, idFlag, requiredFlag, FlagError } from '../shared/flags.ts';
import type { Flag, FlagValues } from '../shared/flags.ts';
import { makeLogger } from '../shared/log.ts';
import { exitCodes, runProgram, stopSignal } from '../shared/program.ts';
import { loadConfig, serversInWords } from './config/config.ts';
import type { RaftkvsConfig } from './config/config.ts';
import type { EtcdOptions } from './etcd/serve.ts';
import { explain } from './explain.ts';
import type { Api, ApiOptions } from './gateway/front.ts';
import { startServer } from './server/bootstrap.ts';
import type { RunningServer } from './server/bootstrap.ts';
import { limitGarbage } from './server/engine-settings.ts';
import { lowerEngineThreads } from './server/engine-threads.ts';
import { restoreBackup } from './server/restore.ts';
import { serveStatus } from './server/status.ts';

const usage = `raftkvs-server runs one server of a replicated key-value store.

  raftkvs-server -srvId ID -c FILE [--http HOST:PORT] [--etcd HOST:PORT]
                 [--status HOST:PORT]
  raftkvs-server -srvId ID -c FILE --restore BACKUP

  -srvId, --srv-id ID  this server's id in the configuration, from 1
  -c, --config FILE    the configuration, in YAML; the same for all processes
  --module FILE        runs this output of mpcal-ts compile raftkvs.tla
  --replace-rules NAME confirms that this server is meant to apply the log by
                       other rules than NAME, which its refusal gives
  --listen HOST:PORT   listens here instead of at its mailboxAddr, which the
                       others still dial; for containers, proxies and NAT
  --listen-monitor HOST:PORT
                       the same for its monitorAddr
  --http HOST:PORT     serves the store as JSON; see /v1/openapi.json there
  --http-timeout TIME  fails an HTTP request after this time; 5s by default
  --etcd HOST:PORT     serves etcd's v3 API, in gRPC and in JSON
  --etcd-advertise HOST:PORT
                       the address of that API in the list of members
  --etcd-timeout TIME  fails a call of that API after this time; 7s by default
  --status HOST:PORT   serves GET /status, /health, /ready and /metrics
  --json               logs in JSON, also on a terminal
  --restore BACKUP     fills this server's empty data directory for a new
                       cluster, and exits
  --trust-data NAME    lets a new or copied data directory vote although the
                       cluster has not accepted it; the log gives its NAME.
                       If no other server with data answers, it continues
                       alone. A last resort: acknowledged writes may be lost
  --version            prints the version
  -h, --help           prints this help

It stops on SIGINT or SIGTERM; a leader hands over first. Exit codes: 0 stopped,
1 the configuration or something it names cannot be used, 2 wrong usage,
70 internal error or failed storage.

Example: raftkvs-server -srvId 1 -c configs/local-3.yaml`;

const flags: readonly Flag[] = [
  { name: 'srv-id', aliases: ['srvId'], kind: 'text' },
  { name: 'config', aliases: ['c'], kind: 'text' },
  { name: 'module', aliases: [], kind: 'text' },
  { name: 'replace-rules', aliases: [], kind: 'text' },
  { name: 'listen', aliases: [], kind: 'text' },
  { name: 'listen-monitor', aliases: [], kind: 'text' },
  { name: 'http', aliases: [], kind: 'text' },
  { name: 'http-timeout', aliases: [], kind: 'text' },
  { name: 'etcd', aliases: [], kind: 'text' },
  { name: 'etcd-advertise', aliases: [], kind: 'text' },
  { name: 'etcd-timeout', aliases: [], kind: 'text' },
  { name: 'status', aliases: [], kind: 'text' },
  { name: 'restore', aliases: [], kind: 'text' },
  { name: 'trust-data', aliases: [], kind: 'text' },
  { name: 'json', aliases: [], kind: 'switch' },
];

async function main(values: FlagValues): Promise<number> {
  const id = idFlag(values, 'srv-id', '-srvId ID');
  const configPath = requiredFlag(values, 'config', '-c FILE');
  const config = loadConfig(configPath);
  if (!config.servers.has(id)) {
    throw new FlagError(`-srvId ${id}: the configuration has servers ${serversInWords(config)}`);
  }
  const module = values.text('module');
  const backup = values.text('restore');
  if (backup !== undefined) return await restore(config, id, backup, module);
  const statusAddress = addressFlag(values, 'status');
  const forPeople = process.stdout.isTTY === true && !values.isSet('json');
  const logger = makeLogger({ debug: config.debug, forPeople });
  const apiOptions = (flag: string, usualMilliseconds: number): ApiOptions | undefined => {
    const address = addressFlag(values, flag);
    const timeoutMilliseconds = durationFlag(values, `${flag}-timeout`) ?? usualMilliseconds;
    return address === undefined ? undefined : { address, timeoutMilliseconds, logger };
  };
  const http = apiOptions('http', 5_000);
  const etcd = apiOptions('etcd', 7_000);
  const advertisedAddress = addressFlag(values, 'etcd-advertise');
  if (advertisedAddress !== undefined && etcd === undefined)
    throw new FlagError('--etcd-advertise needs --etcd HOST:PORT, the address to listen at');
  const garbageLimit = limitGarbage();
  const server = await startServer(config, id, {
    logger,
    module,
    configPath,
    listen: {
      mailboxAddr: addressFlag(values, 'listen'),
      monitorAddr: addressFlag(values, 'listen-monitor'),
    },
    replaceRules: values.text('replace-rules'),
    trustData: values.text('trust-data'),
    pinDirectory: true,
  });
  garbageLimit.loaded();
  lowerEngineThreads();
  return await serve(config, server, statusAddress, http, etcd && { ...etcd, advertisedAddress });
}

async function restore(
  config: RaftkvsConfig,
  id: number,
  backup: string,
  module: string | undefined,
): Promise<number> {
  const { cluster, directory, keys } = await restoreBackup(config, id, backup, { module });
  const others =
    config.numServers > 1
      ? 'When it has logged its start, start the others with empty directories.\nDo not restore on them: they get the data from this one.\n'
      : '';
  process.stdout.write(
    `Restored ${keys} ${keys === 1 ? 'key' : 'keys'} into ${directory}.\nThe new cluster is ${cluster}.\n` +
      `Now start server ${id} without --restore.\n${others}`,
  );
  return exitCodes.ok;
}

/** Runs until a signal arrives or the server fails. */
async function serve(
  config: RaftkvsConfig,
  server: RunningServer,
  statusAddress: string | undefined,
  http: ApiOptions | undefined,
  etcd: EtcdOptions | undefined,
): Promise<number> {
  const stopped = stopSignal();
  try {
    const apis: Api[] = [];
    let status: MetricsPort | undefined;
    try {
      // Only a server with an API pays for loading its libraries.
      if (http) apis.push(await (await import('./http/serve.ts')).serveApi(config, server, http));
      if (etcd) apis.push(await (await import('./etcd/serve.ts')).serveEtcd(config, server, etcd));
      // This port opens last, so that /ready covers the others.
      if (statusAddress !== undefined) status = await serveStatus(statusAddress, server);
      await Promise.race([stopped, server.failed]);
      await server.handOver();
    } finally {
      await Promise.all(apis.map((api) => api.close()));
      await status?.close();
    }
  } finally {
    await server.stop();
  }
  return exitCodes.ok;
}

await runProgram({ name: 'raftkvs-server', usage, flags, explain }, main);
