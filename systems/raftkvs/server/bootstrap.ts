import { newMonitor, nodeEnvironment, Scheduler, startHub } from 'mpcal-ts/runtime';
import type { Environment } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { serversInWords } from '../config/config.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import { hubEnvironment } from '../protocol/hub-environment.ts';
import type { Interpose } from '../protocol/bind-server.ts';
import { descriptionFeature } from '../protocol/descriptions.ts';
import { currentFeature, versionFeature } from '../protocol/peer-versions.ts';
import { frameLimitBytes } from '../protocol/requests.ts';
import { scheduling } from '../protocol/scheduling.ts';
import { startFailure } from '../start-failure.ts';
import { memoryBudget } from './memory.ts';
import type { NoteFiles } from './note-files.ts';
import { Server } from './running-server.ts';
import type { RunningServer } from './running-server.ts';
import { openServerStorage } from './storage.ts';

export type { RunningServer } from './running-server.ts';

export interface ServerOptions {
  readonly logger: Logger;
  /** The clock, randomness and event loop. Defaults to Node's. */
  readonly environment?: Environment;
  /** Wraps each resource, for tests. */
  readonly interpose?: Interpose;
  /** Replaces the small files beside the data directory, for a simulation. */
  readonly noteFiles?: NoteFiles;
  /**
   * Lets the data directory with this incarnation vote before the cluster accepts it. If no other server with data
   * answers, it continues alone. May lose acknowledged writes.
   */
  readonly trustData?: string | undefined;
}

/** Every client process holds a connection. */
const connectionLimit = 65_536;

/**
 * Starts a server of a cluster in this process and recovers what it had on disk. Rejects with RAFTKVS_CANNOT_START when an address is in
 * use, or the data directory cannot be used, belongs to another server or holds damaged data.
 */
export async function startServer(
  config: RaftkvsConfig,
  id: number,
  options: ServerOptions,
): Promise<RunningServer> {
  const addresses = config.servers.get(id);
  if (addresses === undefined) {
    throw new RaftkvsError(
      'RAFTKVS_CANNOT_START',
      `there is no server ${id}: the configuration has ${serversInWords(config)}`,
    );
  }
  const { logger, environment = nodeEnvironment(), interpose, trustData } = options;
  const scheduler = new Scheduler(environment, scheduling);
  const opened: (() => Promise<void>)[] = [];
  try {
    const storage = await openServerStorage(config, id, scheduler, options.noteFiles);
    opened.push(() => storage.store.close());
    const isVouchedFor = trustData !== undefined;
    if (isVouchedFor && trustData !== storage.incarnation) {
      const message = `--trust-data names ${trustData}, but the data directory is ${storage.incarnation}: omit the flag`;
      throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
    }
    const hubOptions = {
      environment: hubEnvironment(environment),
      frameLimitBytes,
      connectionLimit,
      features: [versionFeature, descriptionFeature, currentFeature],
    };
    const hub = await startHub({ listenAddress: addresses.mailboxAddr, ...hubOptions }).catch(
      (error: unknown) => {
        throw startFailure(error, `servers.${id}.mailboxAddr ${addresses.mailboxAddr}`);
      },
    );
    opened.push(() => hub.close());
    const monitor = await newMonitor(addresses.monitorAddr, { environment, connectionLimit }).catch(
      (error: unknown) => {
        throw startFailure(error, `servers.${id}.monitorAddr ${addresses.monitorAddr}`);
      },
    );
    return new Server(config, id, {
      environment,
      scheduler,
      interpose,
      logger,
      storage,
      hub,
      monitor,
      isVouchedFor,
      budget: memoryBudget(),
    });
  } catch (error) {
    for (const close of opened.reverse()) await close();
    throw error;
  }
}
