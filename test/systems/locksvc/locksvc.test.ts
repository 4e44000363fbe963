import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openServer, withLock } from '../../../systems/locksvc/nodes.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import { itInBulk } from '../../bulk.ts';
import { blocksOf } from '../../package/tutorial.ts';

async function freeAddresses(clients: number): Promise<readonly string[]> {
  return (await freePorts(clients + 1)).map((port) => `127.0.0.1:${port}`);
}

async function startServer(clients: number): Promise<readonly string[]> {
  const addresses = await freeAddresses(clients);
  const { node, serve } = await openServer(addresses);
  const running = serve();
  onTestFinished(async () => {
    await Promise.all([node.close(), running]);
  });
  return addresses;
}

function start(program: 'server' | 'client', ...args: readonly string[]) {
  const script = fileURLToPath(new URL(`../../../dist/systems/locksvc/${program}.js`, import.meta.url));
  const running = promisify(execFile)(process.execPath, [script, ...args]);
  onTestFinished(() => void running.child.kill());
  return running;
}

describe('locksvc', () => {
  it('grants the lock to one client at a time, also to clients that come back', async () => {
    const addresses = await startServer(3);
    const events: string[] = [];
    const work = async (): Promise<void> => {
      events.push('enter');
      await sleep(10);
      events.push('leave');
    };
    await Promise.all(
      [1, 2, 3].map(async (id) => {
        for (let round = 0; round < 3; round += 1) await withLock(id, addresses, work);
      }),
    );
    expect(events).toEqual(Array.from({ length: 9 }, () => ['enter', 'leave']).flat());
  });

  it('releases the lock when the work fails', async () => {
    const addresses = await startServer(2);
    await expect(withLock(1, addresses, () => Promise.reject(new Error('no luck')))).rejects.toThrow(
      'no luck',
    );
    await withLock(2, addresses, () => Promise.resolve());
  });

  it('runs as a server process and a client process', async () => {
    const addresses = await freeAddresses(1);
    const server = start('server', '--nodes', addresses.join());
    await once(server.child.stdout as Readable, 'data');
    expect(await start('client', '--nodes', addresses.join(), '--id', '1', '--hold', '1ms')).toEqual({
      stdout: 'client 1 holds the lock\nclient 1 released the lock\n',
      stderr: '',
    });
    server.child.kill('SIGTERM');
    expect(await server).toEqual({ stdout: `listening at ${addresses[0]}\n`, stderr: '' });
  });

  it('reports an address in use, a malformed address and an unknown client', async () => {
    const nodes = (await startServer(1)).join();
    const failure = (code: number, text: string): object => ({ code, stderr: expect.stringContaining(text) });
    await expect(start('server', '--nodes', nodes)).rejects.toMatchObject(failure(1, 'locksvc-server: '));
    await expect(start('server', '--nodes', 'x')).rejects.toMatchObject(failure(2, '"x" is not an address'));
    await expect(start('client', '--nodes', nodes, '--id', '2')).rejects.toMatchObject(
      failure(2, 'client 2'),
    );
  });
});

describe('the walk through locksvc in docs/hosting/host-programs.md', () => {
  const root = new URL('../../../', import.meta.url);
  const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
  const blocks = blocksOf(read('docs/hosting/host-programs.md'));

  it.each(blocks.filter(({ argument }) => argument !== ''))(
    'quotes $argument exactly',
    ({ argument, text }) => {
      expect(read(argument)).toContain(text);
    },
  );

  itInBulk('has commands that serve two clients', async () => {
    const script = blocks.find(({ language }) => language === 'sh')?.text ?? '';
    const onFreePorts = script.replace(/^NODES=.*/u, `NODES=${(await freeAddresses(2)).join()}`);
    const { stdout, stderr } = await promisify(execFile)('sh', ['-c', onFreePorts], { cwd: root });
    expect(stderr).toBe('');
    expect(stdout.match(/client \d released the lock/gu)).toHaveLength(2);
  });
});
