import { randomBytes } from 'node:crypto';
import { codeOf } from '../../shared/text.ts';
import { longestTtlSeconds } from '../protocol/operation-checks.ts';
import { noLease } from '../protocol/operations.ts';
import type { Result } from '../protocol/operations.ts';
import type { RequestOf, ResponseOf } from './messages.ts';
import { readWithRoom } from './results.ts';
import { accepted } from './service.ts';
import type { Backend, Service, Stream } from './service.ts';
import { etcdError } from './statuses.ts';
import { afterWatchStarts } from './watch-order.ts';

/** etcd raises a shorter time to this, if it has its default election timeout. */
const shortestTtlSeconds = 2;

/** A client renews all its leases on one stream, and each renewal goes through the log. */
const concurrentRenewals = 256;

export function leaseService(backend: Backend): Service {
  return {
    LeaseGrant: {
      role: 'write',
      unary: async (request, call) => {
        if (request.ttl > longestTtlSeconds) throw etcdError('ttlTooLarge');
        const id = request.id === noLease ? newId() : request.id;
        const ttl = Math.max(request.ttl, shortestTtlSeconds);
        const { revision } = accepted<'lease'>(
          await backend.execute({ op: 'grant', id, ttl, at: Date.now() }, call),
        );
        return { header: backend.header(revision), id, ttl };
      },
    },
    LeaseRevoke: {
      role: 'write',
      unary: async ({ id }, call) => {
        const result = await afterWatchStarts(call, () => backend.execute({ op: 'revoke', id }, call));
        const { revision } = accepted<'done'>(result);
        return { header: backend.header(revision) };
      },
    },
    LeaseKeepAlive: { role: 'write', stream: (stream) => keepAlive(backend, stream) },
    LeaseTimeToLive: {
      role: 'read',
      unary: async ({ id, keys: withKeys }, call) => {
        const result = await readWithRoom(call, () => backend.execute({ op: 'lease', id, withKeys }));
        const header = backend.header(result.revision);
        if (isMissing(result)) return { header, id, ttl: -1 };
        const { ttl, at, keys } = accepted<'lease'>(result);
        // `at` comes from the clock of whichever server took the last renewal.
        const elapsedSeconds = Math.max(1, Math.ceil((Date.now() - at) / 1000));
        return { header, id, ttl: Math.max(0, ttl - elapsedSeconds), grantedTtl: ttl, keys };
      },
    },
    LeaseLeases: {
      role: 'read',
      unary: async (_request, call) => {
        const result = await readWithRoom(call, () => backend.execute({ op: 'leases' }));
        const { revision, ids } = accepted<'leases'>(result);
        return { header: backend.header(revision), leases: ids.map((id) => ({ id })) };
      },
    },
  };
}

/** Answers in the order of the requests. A lease that does not exist has the time 0. */
async function keepAlive(
  backend: Backend,
  stream: Stream<RequestOf<'LeaseKeepAlive'>, ResponseOf<'LeaseKeepAlive'>>,
): Promise<void> {
  const answers: Promise<void>[] = [];
  const answer = async (id: string, previous: Promise<void> | undefined): Promise<void> => {
    const [result] = await Promise.all([
      backend.execute({ op: 'renew', id, at: Date.now() }, stream),
      previous,
    ]);
    const ttl = isMissing(result) ? 0 : accepted<'lease'>(result).ttl;
    await stream.send({ header: backend.header(result.revision), id, ttl });
  };
  const fail = (error: unknown): void => {
    const lacksLeader = codeOf(error) === 'RAFTKVS_NO_ANSWER' && backend.server.glance().leader === null;
    stream.fail(lacksLeader ? etcdError('noLeader') : error);
  };
  for await (const { id } of stream.requests()) {
    answers.push(answer(id, answers.at(-1)).catch(fail));
    if (answers.length >= concurrentRenewals) await answers.shift();
  }
  await answers.at(-1);
}

function isMissing(result: Result): boolean {
  return result.kind === 'error' && result.error === 'no lease';
}

/** A positive number with 62 random bits. */
function newId(): string {
  return ((randomBytes(8).readBigUInt64BE() >> 2n) | (1n << 62n)).toString(16);
}
