import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { freePort, launch, serverFolder } from '../../postgres-server.ts';

export interface Pooler {
  readonly url: string;
  /** Kills it, and starts it again. */
  restart(): Promise<void>;
}

/**
 * Runs PgBouncer in session mode until the test ends.
 * @param host The server's address, or the folder of its socket.
 */
export async function startPooler(host: string, serverPort: number, poolSize = 40): Promise<Pooler> {
  const folder = serverFolder();
  const port = await freePort();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const settings = [
    '[databases]',
    `postgres = host=${host} port=${serverPort} user=postgres`,
    '[pgbouncer]',
    'listen_addr = 127.0.0.1',
    `listen_port = ${port}`,
    'unix_socket_dir =',
    'auth_type = any',
    'pool_mode = session',
    `default_pool_size = ${poolSize}`,
    // By default it would refuse clients for 15 s after a restart of the server.
    'server_login_retry = 1',
  ];
  writeFileSync(join(folder, 'settings.ini'), `${settings.join('\n')}\n`);
  // Only root has Debian's folder on the PATH.
  const program = ['/usr/sbin/pgbouncer'].find(existsSync) ?? 'pgbouncer';
  const start = (): ReturnType<typeof launch> =>
    launch([program, 'settings.ini'], folder, port).catch((cause: unknown) => {
      throw new Error('PgBouncer did not start. Install it, as with `apt-get install pgbouncer`.', { cause });
    });
  let end = await start();
  onTestFinished(() => end('SIGKILL'));
  return {
    url: `postgres://postgres@127.0.0.1:${port}/postgres`,
    async restart() {
      await end('SIGKILL');
      end = await start();
    },
  };
}
