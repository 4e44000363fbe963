import { newMonitor, nodeEnvironment, openNode } from 'mpcal-ts/runtime';
import type { Environment, IdentifiedStorage, SystemNode } from 'mpcal-ts/runtime';
import { rule } from '../../../runtime/option-faults.ts';
import type { Logger } from '../../shared/log.ts';
import { checkOptions } from '../client/options.ts';
import { serversInWords } from '../config/config.ts';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import { specOf } from '../module/option.ts';
import type { ModuleOption } from '../module/option.ts';
import { constantsOf } from '../protocol/constants.ts';
import type { Interpose } from '../protocol/interpose.ts';
import { descriptionFeature } from '../protocol/descriptions.ts';
import {
  currentFeature,
  recoveryFeature,
  revisionsFeature,
  versionFeature,
} from '../protocol/peer-versions.ts';
import { frameLimitBytes } from '../protocol/requests.ts';
import { scheduling } from '../protocol/scheduling.ts';
import { startFailure } from '../start-failure.ts';
import { dataFeature } from './founding-timer.ts';
import { checkHistory } from './history-room.ts';
import { directoryFeature } from './incarnation-guard.ts';
import { memoryBudget } from './memory.ts';
import type { NoteFiles } from './note-files.ts';
import { renumberingFeatures } from './remembered.ts';
import { requireStoredRules, rulesFeatures, serverRules } from './rules-guard.ts';
import { Server } from './running-server.ts';
import type { RunningServer } from './running-server.ts';
import { ServerSecurity } from './security.ts';
import { openServerNode } from './storage.ts';

export type { RunningServer } from './running-server.ts';

/** The options of `startServer`. Only `logger` is required. */
export interface ServerOptions extends ModuleOption {
  /** A logger of the package pino. */
  readonly logger: Logger;
  /** The clock, randomness and event loop. Defaults to Node's. */
  readonly environment?: Environment;
  /** The addresses to listen on, if they are not those at which the configuration says that others reach the server. */
  readonly listen?: { readonly [Port in keyof ServerAddresses]?: string | undefined };
  /** The file that the configuration came from. With `tls`, the server applies changes to its `access` section. */
  readonly configPath?: string;
  /** Wraps each resource, for tests. */
  readonly interpose?: Interpose;
  /** Replaces the small files beside the data directory, for a simulation. */
  readonly noteFiles?: NoteFiles;
  /**
   * Lets the data directory with this incarnation vote before the cluster accepts it. If no other server with data
   * answers, it continues alone. May lose acknowledged writes.
   */
  readonly trustData?: string | undefined;
  /**
   * The name of the rules that this server's module is meant to replace, as in `status().rules`. Without it, a server
   * refuses a directory or a leader that applies log entries by other rules than its own.
   */
  readonly replaceRules?: string | undefined;
  /** Opens the data directory with the option `pin` of `openLevelStorage`, as `raftkvs-server` does. Default: false. */
  readonly pinDirectory?: boolean;
}

/** Every client process holds a connection. */
const connectionLimit = 65_536;

/**
 * Starts a server of a cluster in this process and recovers what it had on disk. Rejects with RAFTKVS_CANNOT_START when an address is in
 * use, or the data directory cannot be used, belongs to another server, holds damaged data or was written by other rules.
 */
export async function startServer(
  config: RaftkvsConfig,
  id: number,
  options: ServerOptions,
): Promise<RunningServer> {
  checkOptions<object>('the configuration', config, {
    servers: rule.required('the result of loadConfig'),
    persist: rule.durability,
    dataDir: rule.vital,
    tls: rule.vital,
    access: rule.vital,
  });
  checkOptions('startServer', options, {
    environment: true,
    configPath: true,
    interpose: true,
    noteFiles: true,
    module: true,
    trustData: rule.vital,
    replaceRules: true,
    pinDirectory: rule.flag,
    listen: { fields: { mailboxAddr: true, monitorAddr: true } },
    logger: rule.required('a logger of pino'),
  });
  const addresses = config.servers.get(id);
  if (addresses === undefined) {
    throw new RaftkvsError(
      'RAFTKVS_CANNOT_START',
      `there is no server ${id}: the configuration has ${serversInWords(config)}`,
    );
  }
  const { logger, environment = nodeEnvironment(), interpose, trustData } = options;
  const constants = constantsOf(config, [...config.servers.keys()]);
  const spec = await specOf(options, { role: 'server', constants });
  const rules = serverRules(spec, options.replaceRules);
  const budget = memoryBudget();
  checkHistory(config, spec, budget.quotaBytes);
  if (options.module !== undefined) {
    const module = String(options.module);
    const { digest } = spec.mpcalModule;
    logger.info(
      { event: 'module', module, digest, rules: rules.name },
      `running ${module}, with the digest ${digest} and the rules ${rules.name}`,
    );
  }
  let opened: SystemNode<number> | undefined = undefined;
  const security = new ServerSecurity(config, id, {
    environment,
    logger,
    configPath: options.configPath,
    holderOf: (guest) => opened?.hub.holderOf(guest),
  });
  const { transport: _transport, ...network } = security.network;
  const listening = <T>(port: keyof ServerAddresses, open: (address: string) => Promise<T>): Promise<T> => {
    const own = options.listen?.[port];
    return open(own ?? addresses[port]).catch((error: unknown) => {
      throw startFailure(
        error,
        own === undefined ? `servers.${id}.${port} ${addresses[port]}` : `the address ${own}`,
      );
    });
  };
  const nodeOptions = (storage: IdentifiedStorage, hasData: boolean) => ({
    storage,
    self: id,
    strict: true,
    advertise: options.listen?.mailboxAddr && addresses.mailboxAddr,
    environment,
    transport: security.mailboxTransport,
    scheduler: scheduling,
    hub: {
      ...network,
      frameLimitBytes,
      connectionLimit,
      // A restarted follower gets the next heartbeat. Its leader may need the reply to keep its majority.
      backoffMilliseconds: config.appendEntriesSendInterval / 2,
      features: [
        versionFeature,
        descriptionFeature,
        currentFeature,
        revisionsFeature,
        recoveryFeature,
        ...renumberingFeatures(spec),
        ...rulesFeatures(rules),
        directoryFeature(storage.incarnation),
        ...(hasData ? [dataFeature(id)] : []),
      ],
    },
  });
  const open = (storage: IdentifiedStorage, hasData: boolean) =>
    listening('mailboxAddr', (listen) => openNode({ ...nodeOptions(storage, hasData), listen }));
  const { node, storage } = await openServerNode(config, id, environment, open, options);
  opened = node;
  try {
    requireStoredRules(rules, storage);
    const isVouchedFor = trustData !== undefined;
    if (isVouchedFor && trustData !== storage.incarnation) {
      const message = `--trust-data names ${trustData}, but the data directory is ${storage.incarnation}: omit the flag, or correct it if you mean to trust this directory`;
      throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
    }
    const monitor = await listening('monitorAddr', (address) =>
      newMonitor(address, { ...security.network, connectionLimit }),
    );
    return new Server(config, {
      spec,
      rules,
      node,
      interpose,
      logger,
      storage,
      security,
      monitor,
      isVouchedFor,
      budget,
    });
  } catch (error) {
    await node.close();
    throw error;
  }
}
