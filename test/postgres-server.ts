import { execFile, execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

export interface PostgresServer {
  readonly url: string;
  readonly port: number;
  /** `immediate` is a crash: the next start replays the write-ahead log. */
  stop(mode?: 'fast' | 'immediate'): Promise<void>;
  start(): Promise<void>;
  /** Stops the server and removes its data. */
  close(): Promise<void>;
}

/** The newest of Debian's servers, or else the one on the PATH. */
export function programPath(name: string): string {
  const root = '/usr/lib/postgresql';
  const versions = existsSync(root) ? readdirSync(root).sort((a, b) => Number(b) - Number(a)) : [];
  return versions.map((version) => join(root, version, 'bin', name)).find(existsSync) ?? name;
}

/** PostgreSQL refuses to run as root. */
export function unprivileged(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Starts a server in a temporary folder, on a free loopback port. It has the default settings, apart from `settings`. */
export async function startPostgres(settings: Record<string, string | number> = {}): Promise<PostgresServer> {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-postgres-'));
  const user = unprivileged();
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  const data = ['--pgdata', join(folder, 'data')];
  const asUser = { ...user, cwd: folder };
  const run = async (name: string, ...args: string[]): Promise<void> =>
    void (await promisify(execFile)(programPath(name), [...data, ...args], asUser));
  const port = await freePort();
  const all = { port, listen_addresses: '127.0.0.1', unix_socket_directories: '', ...settings };
  const flags = Object.entries(all).map(([name, value]) => `-c ${name}='${value}'`);
  const start = (): Promise<void> => run('pg_ctl', 'start', '--log', 'log', '--options', flags.join(' '));
  const remove = (): void => {
    process.off('exit', remove);
    if (existsSync(join(folder, 'data/postmaster.pid')))
      execFileSync(programPath('pg_ctl'), [...data, 'stop', '--silent', '--mode', 'immediate'], asUser);
    rmSync(folder, { recursive: true, force: true });
  };
  process.on('exit', remove);
  try {
    await run('initdb', '--username=postgres', '--auth=trust', '--encoding=UTF8', '--locale=C', '--no-sync');
    await start();
  } catch (cause) {
    remove();
    throw new Error('PostgreSQL did not start. Install it, as with `apt-get install postgresql`.', { cause });
  }
  return {
    url: `postgres://postgres@127.0.0.1:${port}/postgres`,
    port,
    start,
    stop: (mode = 'fast') => run('pg_ctl', 'stop', '--mode', mode),
    close: () => Promise.resolve().then(remove),
  };
}
