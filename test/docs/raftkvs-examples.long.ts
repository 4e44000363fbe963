/** Runs the examples of the HTTP API and of raftkvs-client. A comment `# => text` gives a line of their output. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../systems/raftkvs/local-cluster.ts';
import { Authority } from '../certificates.ts';
import { blocksOf } from '../package/tutorial.ts';
import { until } from '../systems/raftkvs/cluster.ts';
import { send } from '../systems/raftkvs/http-api.ts';
import { programArguments } from '../systems/raftkvs/run-program.ts';
import { access, tlsSection, tokens } from '../systems/raftkvs/secure-cluster.ts';
import { captures, firstBlock, read, wordsOf } from './pages.ts';

const shipped = read('systems/raftkvs/configs/local-3.yaml');
const address = /127\.0\.0\.1:\d+/gu;
const addresses = [...new Set((shipped + read('docs/raftkvs/http.md')).match(address))];
const ports = await freePorts(addresses.length);
const localised = (text: string): string =>
  text.replace(address, (found) => `127.0.0.1:${ports[addresses.indexOf(found)]}`);

const examplesOf = (page: string): readonly string[] =>
  blocksOf(localised(read(page))).map(({ text }) => text);
const [start = '', curl = '', conditions = '', python = '', secureCurl = ''] =
  examplesOf('docs/raftkvs/http.md');
const [script = ''] = examplesOf('docs/raftkvs/client.md');
const client = [process.execPath, ...programArguments('client')].map((word) => `'${word}'`).join(' ');

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftkvs-examples-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Starts the servers as the page does, and waits until each gives any answer. */
async function startCluster(folder: string, sections = '', ca?: string): Promise<void> {
  writeFileSync(join(folder, 'cluster.yaml'), localised(shipped) + sections);
  for (const flags of captures(start.replaceAll('$config', 'cluster.yaml'), /raftkvs-server (.*) &/gu)) {
    const server = spawn(
      process.execPath,
      [...programArguments('server'), ...wordsOf(flags), '--http-timeout', '20s'],
      { cwd: folder, stdio: 'ignore' },
    );
    const closed = once(server, 'close');
    onTestFinished(async () => void (server.kill('SIGKILL') && (await closed)));
  }
  for (const port of captures(start, /:(\d+) &/gu))
    await until('the API', () =>
      send(Number(port), 'GET /v1/keys', undefined, { ca }).then(Boolean, () => false),
    );
}

async function expectOutput(folder: string, program: 'bash' | 'python3', example: string): Promise<void> {
  const code = example.replace('npx raftkvs-client', client);
  const env = { ...process.env, no_proxy: '*', PYTHONUTF8: '1' };
  const { stdout } = await promisify(execFile)(program, ['-c', code], { cwd: folder, env, timeout: 60_000 });
  expect(stdout).toBe(captures(example, /# => (.*\n)/gu).join(''));
}

it('the examples with curl, Python and raftkvs-client print their documented output', async () => {
  const folder = newFolder();
  await startCluster(folder);
  await expectOutput(folder, 'bash', curl);
  await expectOutput(folder, 'bash', conditions);
  await expectOutput(folder, 'python3', python);
  await expectOutput(folder, 'bash', script);
  await expectOutput(folder, 'bash', localised(firstBlock('docs/raftkvs/locks.md', 'sh')));
});

it('the examples with HTTPS work, and raftkvs-client takes the same credentials', async () => {
  const folder = newFolder();
  mkdirSync(join(folder, 'certs'));
  const authority = new Authority(join(folder, 'certs'));
  authority.issue('app');
  writeFileSync(join(folder, 'certs/dashboard.token'), `${tokens.reader}\n`);
  await startCluster(
    folder,
    `tls: ${JSON.stringify(tlsSection(authority, 3))}\naccess: ${JSON.stringify(access)}\n`,
    readFileSync(authority.path, 'utf8'),
  );
  await expectOutput(folder, 'bash', secureCurl);
  const credentials = `
    kv() { npx raftkvs-client -c cluster.yaml "$@"; }
    kv --cert certs/app.pem --key certs/app.key put color red
    echo "$(RAFTKVS_TOKEN=$(cat certs/dashboard.token) kv get color)"  # => red
    kv --token-file certs/dashboard.token put color green; echo $?     # => 6
    kv get color; echo $?                                              # => 6
`;
  await expectOutput(folder, 'bash', credentials);
});
