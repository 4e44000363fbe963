/** The last requests of a connection, which it sends after `close` has rejected all others. */
import type { Environment } from 'mpcal-ts/runtime';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import type { ClientLanes } from './lanes.ts';
import { cleanUpMilliseconds } from './locks.ts';
import { Packer } from './packer.ts';
import { RequestPool } from './request-pool.ts';

/** Revokes leases on a lane of its own. They expire if no server answers in time. */
export async function revokeAll(
  lanes: ClientLanes,
  environment: Environment,
  ids: readonly string[],
): Promise<void> {
  const pool = new RequestPool<Request, Answer | Failure>([lanes.startGuest()], {
    environment,
    requestTimeoutMilliseconds: cleanUpMilliseconds,
  });
  const packer = new Packer({
    environment,
    send: (request, sinceMilliseconds) => pool.submit(request, undefined, sinceMilliseconds),
    hasRevisions: () => true,
  });
  await Promise.allSettled(
    ids.map((id) => packer.submit({ type: 'batch', key: '', ops: [{ op: 'revoke', id }] })),
  );
}
