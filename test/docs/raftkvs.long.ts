import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { freePorts } from '../../systems/raftkvs/local-cluster.ts';
import { programArguments, runProgram } from '../systems/raftkvs/run-program.ts';
import { captures, firstBlock, read, root, wordsOf } from './pages.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkvs-docs-'));
const config = join(folder, 'cluster.yaml');
const shipped = 'systems/raftkvs/configs/local-3.yaml';
const address = /\d+\.0\.0\.\d+:\d+/gu;
const addresses = [...new Set((read(shipped) + read('docs/raftkvs/operations.md')).match(address))];
const ports = await freePorts(addresses.length);

/** Replaces the documented addresses with free ports on loopback, and the configuration with the test's copy. */
function localised(text: string): string {
  return text
    .replace(address, (found) => `127.0.0.1:${ports[addresses.indexOf(found)]}`)
    .replaceAll(`node_modules/mpcal-ts/${shipped}`, config);
}

const guide = localised(read('docs/raftkvs/README.md'));
const operations = localised(read('docs/raftkvs/operations.md'));
const stops: (() => Promise<unknown>)[] = [];

afterAll(async () => {
  await Promise.all(stops.map((stop) => stop()));
  rmSync(folder, { recursive: true });
});

function startServers(page: string): void {
  for (const flags of captures(page, /raftkvs-server (-[^`\n]*)/gu)) {
    const server = spawn(process.execPath, [...programArguments('server'), ...wordsOf(flags)], {
      cwd: folder,
      stdio: 'ignore',
    });
    const closed = once(server, 'close');
    stops.push(() => {
      server.kill('SIGKILL');
      return closed;
    });
  }
}

async function typeIntoClient(lines: readonly string[]): Promise<string> {
  const flags = captures(guide, /^npx raftkvs-client (.*)$/gmu).flatMap(wordsOf);
  const { code, stdout, stderr } = await runProgram(
    'client',
    [...flags, '--give-up', '20s'],
    lines.join('\n'),
  );
  expect(code, stderr).toBe(0);
  return stdout;
}

it('the raftkvs pages start a cluster, use both clients, and replace a server', async () => {
  writeFileSync(config, localised(read(shipped)));
  startServers(guide);
  const session = firstBlock('docs/raftkvs/README.md', 'text');
  expect(await typeIntoClient(captures(session, /^> (.*)$/gmu))).toBe(session.replace(/^> .*\n/gmu, ''));

  const manual = ['README', 'transactions', 'locks', 'watches'].map((page) =>
    read(`docs/raftkvs/${page}.md`),
  );
  for (const program of captures(localised(manual.join('')), /^```ts\n([^]*?)^```/gmu)) {
    const { stdout } = await promisify(execFile)(
      process.execPath,
      ['--input-type=module', '--eval', program],
      {
        cwd: root,
        timeout: 20_000,
      },
    );
    expect(stdout).toBe(captures(program, /\/\/ => (.*\n)/gu).join(''));
  }

  const added = captures(operations, /```yaml\n([^]*?)```/gu)
    .join('')
    .replace(/^ {3}/gmu, '');
  writeFileSync(config, added, { flag: 'a' });
  startServers(operations);
  const changes = captures(operations, /`((?:add|remove)-server [^`]*)`/gu);
  expect(await typeIntoClient(changes)).toBe('server 4 added\nserver 2 removed\n');
}, 90_000);
