import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chownSync,
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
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

/** The program in POSTGRES_BIN. Without that, the newest of Debian's, or else the one on the PATH. */
export function programPath(name: string): string {
  if (process.env['POSTGRES_BIN']) return resolve(process.env['POSTGRES_BIN'], name);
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

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** A temporary folder for a server. */
export function serverFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-postgres-'));
  const user = unprivileged();
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  return folder;
}

/**
 * Starts a server in our process group, so that it ends with a run that is cut short. One from `pg_ctl` would not.
 * Resolves once it takes connections, with a function that signals it and waits for its end.
 */
export async function launch(
  [program, ...args]: readonly [string, ...string[]],
  folder: string,
  port: number,
): Promise<(signal: NodeJS.Signals) => Promise<void>> {
  const log = openSync(join(folder, 'log'), 'a');
  const child = spawn(program, args, { ...unprivileged(), cwd: folder, stdio: ['ignore', log, log] });
  closeSync(log);
  child.unref();
  await once(child, 'spawn');
  const ended = once(child, 'exit');
  const address = `postgres://postgres@127.0.0.1:${port}/postgres`;
  const isReady = (): Promise<boolean> =>
    promisify(execFile)(programPath('pg_isready'), ['--dbname', address]).then(
      () => true,
      (error: Error & { code: unknown }) => error.code !== 1 && error.code !== 2 && Promise.reject(error),
    );
  do {
    await sleep(50);
    if ((child.exitCode ?? child.signalCode) !== null)
      throw new Error(readFileSync(join(folder, 'log'), 'utf8'));
  } while (!(await isReady()));
  return async (signal) => {
    child.ref();
    child.kill(signal);
    await ended;
  };
}

/** Starts a server in a temporary folder, on a free loopback port. It has the default settings, apart from `settings`. */
export async function startPostgres(settings: Record<string, string | number> = {}): Promise<PostgresServer> {
  const folder = serverFolder();
  const data = ['-D', join(folder, 'data')];
  const asUser = { ...unprivileged(), cwd: folder };
  const run = async (name: string, ...args: string[]): Promise<void> =>
    void (await promisify(execFile)(programPath(name), [...data, ...args], asUser));
  const port = await freePort();
  const all = { port, listen_addresses: '127.0.0.1', unix_socket_directories: '', ...settings };
  const flags = Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  let end: (signal: NodeJS.Signals) => Promise<void>;
  const start = async (): Promise<void> => {
    end = await launch([programPath('postgres'), ...data, ...flags], folder, port);
  };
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
    stop: (mode = 'fast') => end(mode === 'fast' ? 'SIGINT' : 'SIGQUIT'),
    close: () => Promise.resolve().then(remove),
  };
}
