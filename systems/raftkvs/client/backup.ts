import { writeNewFile } from '../backup/new-file.ts';
import { BackupTransfer } from '../backup/transfer.ts';
import type { BackupOptions, BackupSummary } from '../backup/transfer.ts';
import { RaftkvsError } from '../errors.ts';
import type { Answer, Failure, Request } from '../protocol/requests.ts';
import type { ClientLanes } from './lanes.ts';
import { checkOptions } from './options.ts';
import { RequestPool } from './request-pool.ts';
import type { RequestPoolOptions } from './request-pool.ts';

/** The longest silence of a server during a backup, unless requests have a timeout. */
const patienceMilliseconds = 30_000;

/** Implements `RaftkvsClient.backup`. `closed` aborts when the connection ends. */
export async function backUp(
  lanes: ClientLanes,
  poolOptions: RequestPoolOptions<Request>,
  closed: AbortSignal,
  path: string,
  options: BackupOptions = {},
): Promise<BackupSummary> {
  checkOptions('backup', options, { onProgress: true, signal: true });
  if (typeof path !== 'string' || path === '')
    throw new RaftkvsError('RAFTKVS_BAD_REQUEST', 'a backup needs the path of a new file');
  const signal = options.signal === undefined ? closed : AbortSignal.any([closed, options.signal]);
  return await writeNewFile(path, async (append) => {
    signal.throwIfAborted();
    const node = await lanes.withNewGuest(async (lane) => {
      const pool = new RequestPool<Request, Answer | Failure>([lane], poolOptions);
      const abort = (): void => pool.close();
      signal.addEventListener('abort', abort);
      try {
        await pool.submit({ type: 'get', key: '' });
      } finally {
        signal.removeEventListener('abort', abort);
        signal.throwIfAborted();
      }
    });
    const denial = lanes.servers.standing.errorFor('backup');
    if (denial !== undefined) throw denial;
    const transfer = new BackupTransfer({
      ...lanes.connection,
      node,
      suppliers: () => lanes.servers.suppliers(),
      hasOldMember: () => lanes.servers.hasMemberWithoutBackups(),
      patienceMilliseconds: poolOptions.requestTimeoutMilliseconds ?? patienceMilliseconds,
      signal,
    });
    return await transfer.run(append, options.onProgress);
  });
}
