import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import { TestCluster, until } from './cluster.ts';
import { programArguments, runProgram } from './run-program.ts';

let cluster: TestCluster;
let store: RaftkvsStore;
let servers: readonly string[];

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1 });
  servers = ['--servers', cluster.config.servers.get(1)?.mailboxAddr ?? ''];
  store = await cluster.connect({ clientIds: [] });
  await cluster.settled();
});
afterAll(() => cluster.stop());

/** No load lets this lease expire, so a key that is gone was removed. */
const lockWords = (name: string) => [...servers, 'lock', name, '--ttl', '10m'];
const queueOf = async (name: string) => (await store.read({ prefix: `${name}/` })).pairs;

const straggler = '(sleep 30; echo survived) &';

/** `ended` waits for the standard output to close, and so for every process that the command has started. */
function start(words: readonly string[]) {
  const child = spawn(process.execPath, [...programArguments('client'), ...words]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (chunk: string) => (output[name] += chunk));
  return {
    child,
    firstLine: () => until('a line', () => output.stdout.includes('\n')).then(() => output.stdout),
    ended: once(child, 'close').then(() => ({ code: child.exitCode, ...output })),
  };
}

it('lock gives its command the input, the key and the revision, and exits with its code', async () => {
  const script = 'echo "$RAFTKVS_LOCK_KEY $RAFTKVS_LOCK_REVISION"; read -r code; exit "$code"';
  const { child, firstLine, ended } = start([...lockWords('plain'), '--', 'sh', '-c', script]);
  const line = await firstLine();
  expect((await queueOf('plain')).map(({ key, created }) => `${key} ${created}\n`)).toEqual([line]);
  child.stdin.end('9\n');
  expect(await ended).toEqual({ code: 9, stdout: line, stderr: '' });
  expect(await queueOf('plain')).toEqual([]);
});

it('lock waits for its turn, and leaves the queue at a signal or after --wait', async () => {
  const lock = await store.lock('busy', { ttlSeconds: 600 });
  const words = (...flags: string[]) => [...lockWords('busy'), ...flags, '--', 'echo', 'ran'];
  const quitter = start(words());
  const patient = start(words());
  await until('the queue', async () => (await queueOf('busy')).length === 3);
  quitter.child.kill('SIGINT');
  expect(await quitter.ended).toEqual({ code: 130, stdout: '', stderr: '' });
  const stderr = 'raftkvs-client: the lock "busy" is still taken after 500 ms\n';
  expect(await start(words('--wait', '500ms')).ended).toEqual({ code: 4, stdout: '', stderr });
  expect(await start(words('--wait', '0.0')).ended).toMatchObject({ code: 4, stdout: '' });
  expect(patient.child.exitCode).toBeNull();
  await lock.release();
  expect(await patient.ended).toEqual({ code: 0, stdout: 'ran\n', stderr: '' });
  expect(await start(words('--wait', '0m0s')).ended).toEqual({ code: 0, stdout: 'ran\n', stderr: '' });
});

/** Starts a command that leaves a process behind, which ignores SIGTERM and runs until it gets a line. */
async function startAndLeave(name: string, ending: 'wait' | 'exit', ttl = '10m') {
  const script = `exec 3<&0; trap "" TERM; (read -r line <&3; echo "$line") & trap - TERM; echo started; ${ending}`;
  const run = start([...servers, 'lock', name, '--ttl', ttl, '--', 'sh', '-c', script]);
  await run.firstLine();
  if (ending === 'wait') run.child.kill('SIGTERM');
  expect(String(await once(run.child.stderr, 'data'))).toContain(
    'the lock is held until its other processes end',
  );
  expect(await queueOf(name)).toHaveLength(1);
  return run;
}

it('lock holds until the last process of its command has ended', async () => {
  const { child, ended } = await startAndLeave('group', 'wait');
  child.stdin.end('finished\n');
  expect(await ended).toMatchObject({ code: 143, stdout: 'started\nfinished\n' });
  expect(await queueOf('group')).toEqual([]);
});

it('a signal stops the processes that a command has left', async () => {
  const { child, ended } = await startAndLeave('left', 'exit', '10');
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ code: 130, stdout: 'started\n' });
  expect(await queueOf('left')).toEqual([]);
});

it.runIf(process.platform === 'linux')('lock waits neither for a daemon nor for a zombie', async () => {
  // The daemon leaves the group, and never collects its child there.
  const script = '(sleep 0.2 & exec setsid sleep 30) >/dev/null 2>&1 & echo $!';
  const { code, stdout } = await start([...lockWords('daemon'), '--', 'sh', '-c', script]).ended;
  expect(stdout).toMatch(/^[1-9]\d*\n$/u);
  expect([code, process.kill(Number(stdout))]).toEqual([0, true]);
});

it('lock passes a signal on to all processes of its command', async () => {
  const script = `${straggler} echo started; wait`;
  const { child, firstLine, ended } = start([...lockWords('signal'), '--', 'sh', '-c', script]);
  await firstLine();
  child.kill('SIGTERM');
  expect(await ended).toMatchObject({ code: 143, stdout: 'started\n' });
  expect(await queueOf('signal')).toEqual([]);
});

it('a lost lock stops the command, also a process that ignores SIGTERM', async () => {
  const script = `trap "" TERM; ${straggler} trap "echo asked; exit" TERM; echo started; wait`;
  const { firstLine, ended } = start([...servers, 'lock', 'lost', '--ttl', '20', '--', 'sh', '-c', script]);
  await firstLine();
  await store.transaction({ then: [{ delete: { prefix: 'lost/' } }] });
  const stderr = 'raftkvs-client: the lock "lost" is lost: its key was deleted\n';
  expect(await ended).toEqual({ code: 7, stdout: 'started\nasked\n', stderr });
});

it('a client that is killed takes its command with it', async () => {
  const script = `trap "" HUP; ${straggler} trap "echo supervised" HUP; echo started; wait; wait`;
  const { child, firstLine, ended } = start([...lockWords('killed'), '--', 'sh', '-c', script]);
  await firstLine();
  // A signal that arrives shows that the client has finished the start.
  child.kill('SIGHUP');
  await once(child.stdout, 'data');
  child.kill('SIGKILL');
  expect(await ended).toMatchObject({ code: null, stdout: 'started\nsupervised\n' });
});

it('without a command, lock holds until it is interrupted', async () => {
  const { child, firstLine, ended } = start([...lockWords('held'), '--json']);
  const shown = JSON.parse(await firstLine()) as unknown;
  expect((await queueOf('held')).map(({ key, created }) => ({ key, revision: created }))).toEqual([shown]);
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ code: 0, stderr: '' });
  expect(await queueOf('held')).toEqual([]);
});

it.each<[string[], number, string]>([
  [['lock', 'wrong', '--', 'no-such-program'], 127, 'cannot run no-such-program: no such program'],
  [['lock', 'wrong', '--', `${process.execPath}/below`], 126, 'cannot run'],
  [['lock', '--', 'echo', 'ran'], 2, 'expected lock NAME'],
  [['lock', 'wrong', '--ttl', '1500ms'], 2, '--ttl expects whole seconds'],
  [['lock', 'wrong', 'echo', '--', 'ran'], 2, 'expected lock NAME'],
  [['lock', 'wrong', 'sh', '-c', 'echo ran'], 2, 'expected lock NAME'],
  [['lock', 'wrong', '--'], 2, 'expected lock NAME'],
  [['lock', '--', 'true'], 2, 'expected lock NAME'],
  [['lock', 'wrong', '--ttl', '0'], 2, '--ttl expects whole seconds'],
  [['lock', 'wrong', '--wait', '25h'], 2, '--wait expects a time from 0 to 24h'],
  [['get', 'k', '--ttl', '1s'], 2, '--ttl is for lock'],
])('%j exits with %i and says %j', async (words, code, message) => {
  const result = await runProgram('client', [...servers, ...words]);
  expect(result).toEqual({ code, stdout: '', stderr: expect.stringContaining(message) as string });
  expect(await queueOf('wrong')).toEqual([]);
});
