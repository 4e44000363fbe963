/** The parts that the HTTP API and the etcd API share. */
import { once } from 'node:events';
import type { Server } from 'node:http';
import { tmpdir } from 'node:os';
import type { Address } from 'mpcal-ts/runtime';
import { parseAddress } from '../../shared/address.ts';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { memoryBudget } from '../server/memory.ts';
import type { RunningServer } from '../server/running-server.ts';
import { startFailure } from '../start-failure.ts';
import { Gateway } from './gateway.ts';
import { Spool } from './spool.ts';
import { WaitingLine } from './waiting-line.ts';

export interface ApiOptions {
  /** `host:port` */
  readonly address: string;
  /** A request fails with RAFTKVS_NO_ANSWER if the cluster takes longer. */
  readonly timeoutMilliseconds: number;
  readonly logger: Logger;
}

export interface Api {
  /** Answers the requests in progress, and closes the port and its connections. */
  close(): Promise<void>;
}

/** For each port. */
export const mostConnections = 4_096;

/** Even on a small heap, the largest request fits without the pass. */
const leastRoomBytes = 20 * 1024 * 1024;

const lines = new WeakMap<RunningServer, WaitingLine>();

/** The APIs of a server share one heap, and so one waiting line. */
export function lineOf(config: RaftkvsConfig, server: RunningServer, logger: Logger): WaitingLine {
  const known = lines.get(server);
  if (known !== undefined) return known;
  const directory = config.persist ? config.dataDir : tmpdir();
  const spool = new Spool(directory, (error) =>
    logger.warn(
      { event: 'spool-failed' },
      `cannot keep the response to a slow client in ${directory}: ${messageOf(error)}`,
    ),
  );
  const line = new WaitingLine(Math.max(leastRoomBytes, memoryBudget().mailboxBytes), spool);
  lines.set(server, line);
  return line;
}

export function openGateway(config: RaftkvsConfig, server: RunningServer, options: ApiOptions): Gateway {
  return new Gateway(config, server.id, {
    ...server.security.clientOptions,
    // On the leader, a gateway shares the server's thread, so smaller packs could not overlap.
    packScale: 4,
    isPatient: true,
    loadedSpec: server.spec,
    requestTimeoutMilliseconds: options.timeoutMilliseconds,
  });
}

/**
 * Opens the port of an API, and makes the server's readiness depend on it. If the address cannot be used, it closes the
 * gateway and rejects with RAFTKVS_CANNOT_START.
 */
export async function listen(
  port: Server,
  { flag, title }: { readonly flag: string; readonly title: string },
  server: RunningServer,
  gateway: Gateway,
  { address, logger }: ApiOptions,
): Promise<void> {
  try {
    await once(port.listen(parseAddress(address) as Address), 'listening');
  } catch (error) {
    await gateway.close();
    throw startFailure(error, `--${flag} ${address}`);
  }
  port.on('error', (error) =>
    logger.warn({ event: `${flag}-accept` }, `the ${title} port: ${messageOf(error)}`),
  );
  server.requireForReadiness(() => {
    const obstacle = port.listening ? gateway.obstacle() : 'its port is closed';
    return obstacle && `the ${title} API cannot serve: ${obstacle}`;
  });
}
