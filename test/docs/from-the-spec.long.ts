import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../systems/raftkvs/local-cluster.ts';
import { folderWith } from '../cli/check-spec.ts';
import { manifest } from '../package/manifest.ts';
import { blocksOf } from '../package/tutorial.ts';
import { captures, read, root } from './pages.ts';

const blocks = blocksOf(read('docs/raftkvs/from-the-spec.md')).map(({ text }) => text);

/** A project with the package's files, our libraries, and free ports in the configuration. */
async function newProject(): Promise<{ readonly folder: string; readonly ports: readonly number[] }> {
  const folder = folderWith({ 'package.json': '{}' });
  const installed = join(folder, 'node_modules/mpcal-ts');
  const config = 'systems/raftkvs/configs/local-3.yaml';
  for (const path of ['package.json', 'dist', 'specs/raftkvs', config])
    cpSync(join(root, path), join(installed, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'));
  mkdirSync(join(folder, 'node_modules/.bin'));
  for (const [name, path] of Object.entries(manifest.bin as Record<string, string>))
    symlinkSync(join(installed, path), join(folder, 'node_modules/.bin', name));
  const ports = await freePorts(10);
  let used = 2;
  writeFileSync(
    join(installed, config),
    read(config).replace(/(?<=127\.0\.0\.1:)\d+/gu, () => String(ports[used++])),
  );
  return { folder, ports };
}

async function outputOf(script: string, cwd: string): Promise<string> {
  const env = { ...process.env, no_proxy: '*', npm_config_offline: 'true' };
  const shell = spawn('bash', ['-e', '-o', 'pipefail', '-c', script], { cwd, env, detached: true });
  const stop = (): void => {
    try {
      process.kill(-Number(shell.pid), 'SIGKILL');
    } catch {
      // All its processes have ended.
    }
  };
  onTestFinished(stop);
  let output = '';
  for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  await once(shell.on('exit', stop), 'close');
  expect(shell.exitCode, output).toBe(0);
  expect(output).not.toMatch(/ASSUMPTION_|to \w*timeout|The program ran with/iu);
  return output;
}

it('the page compiles raftkvs, runs it, validates the run, and runs an edited spec', async () => {
  const script = blocks.join('');
  const output = await outputOf(script, (await newProject()).folder);
  for (const line of captures(script, /# => (.*\n)/gu)) expect(output).toContain(line);
});

it('its command validates a numbered client beside guests of every kind, in an edited spec', async () => {
  const { folder, ports } = await newProject();
  const [http, etcd, mailbox] = ports.map((port) => `127.0.0.1:${port}`);
  const etcdPut = `const c = new (require('etcd3').Etcd3)({ hosts: '${etcd}' }); c.put('e').value('1').then(() => c.close())`;
  const edit = `sed -i.old 's/^MaxReceipts == 100000/MaxReceipts == 9/' RaftReceipts.tla; npx`;
  const script = `${blocks[0]?.replace('npx', edit)}
    export MPCAL_TRACE_DIR=logs PATH="$PWD/../node_modules/.bin:$PATH"
    apis='--http ${http} --http-timeout 60s --etcd ${etcd} --etcd-timeout 60s'
    for id in 1 2 3; do raftkvs-server -srvId $id -c local-3.yaml --module raftkvs.ts $apis & apis=; done
    echo put a 1 | raftkvs-client --module raftkvs.ts -c local-3.yaml -clientId 1
    raftkvs-client --module raftkvs.ts --servers ${mailbox} --give-up 60s lock job --ttl 600 -- true
    curl -sf --retry 9 --retry-connrefused ${http}/v1/keys/a
    (cd ../node_modules/mpcal-ts; node -e "${etcdPut}")
    kill $(jobs -p); wait
    ${blocks[2]}`;
  expect(await outputOf(script, folder)).toMatch(/GuestSet = \{\d{13,},\s+\d{13,},\s+\d/u);
});
