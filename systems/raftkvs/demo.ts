import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { styleText } from 'node:util';
import { exitOnLostOutput } from '../shared/lost-output.ts';
import { exitCodes, runProgram } from '../shared/program.ts';
import { promptWhileOpen } from '../shared/prompt.ts';
import { runSession } from './command/session.ts';
import { RaftkvsError } from './errors.ts';
import { explain } from './explain.ts';
import { connect } from './index.ts';
import type { RaftkvsStore } from './index.ts';
import { LocalCluster, programCommand } from './local-cluster.ts';

/** The tour behind `make run`: three servers, a few puts and gets, a crash of the leader, its return, a lock. */

const usage = 'The demonstration takes no arguments; see raftkvs-server --help and raftkvs-client --help.';

const keysAtFirst = 5;
const keysWithoutLeader = 5;
const lockTtlSeconds = 3;

/** Breaks a text between words, so that it fits the terminal. */
function wrapped(text: string, indent = ''): string {
  const width = Math.max(20, (process.stdout.columns || 80) - indent.length);
  const lines = text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, 'g')) ?? [];
  return lines.map((line) => indent + line).join('\n');
}

function say(text: string): void {
  process.stdout.write(`\n${styleText('bold', wrapped(text))}\n`);
}

function tell(text: string): void {
  process.stdout.write(`${wrapped(text, '  ')}\n`);
}

async function main(): Promise<number> {
  exitOnLostOutput('raftkvs-demo', exitCodes.ok);
  say('Starting three servers, each in its own process, on free local ports.');
  const cluster = await LocalCluster.start({ numServers: 3, numClients: 2 });
  const stopOnSignal = (): void => process.exit(130);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, stopOnSignal);
  try {
    for (const [id, { mailboxAddr }] of cluster.config.servers) {
      tell(`server ${id} at ${mailboxAddr}, process ${cluster.pid(id)}`);
    }
    tell(`configuration and data: ${cluster.directory} (removed at the end)`);
    const store = await connect(cluster.config, { requestTimeoutMilliseconds: 30_000 });
    try {
      await tour(cluster, store);
      await showLock(cluster, store);
      if (process.stdin.isTTY) await converse(store);
    } finally {
      await store.close();
    }
  } finally {
    say('Stopping the servers and removing their data.');
    await cluster.stop();
  }
  tell('done');
  return exitCodes.ok;
}

async function tour(cluster: LocalCluster, store: RaftkvsStore): Promise<void> {
  say('They elect a leader: the one that talks to clients and tells the others what to store.');
  const first = await cluster.leader();
  tell(`server ${first.id} leads in term ${first.term}; a new election begins a new term`);

  say('A client stores values. Each is on the disks of two servers before the client hears "stored".');
  await putAll(store, 1, keysAtFirst);
  await getAll(store, 1, keysAtFirst);

  say(`Now the leader crashes: kill -9 of server ${first.id}, process ${cluster.pid(first.id)}.`);
  const killedAt = performance.now();
  await cluster.stopServer(first.id, 'SIGKILL');
  const second = await cluster.leader();
  tell(
    `after ${Math.round(performance.now() - killedAt)} ms, server ${second.id} leads in term ${second.term}`,
  );

  say('Two of three servers are a majority: nothing is lost, and the store keeps working.');
  await getAll(store, 1, keysAtFirst);
  await putAll(store, keysAtFirst + 1, keysAtFirst + keysWithoutLeader);

  say(
    `Server ${first.id} starts again. It reads its log from the disk and fetches the missed entries from the leader.`,
  );
  cluster.startServer(first.id);
  await showCatchingUp(cluster, first.id);

  say('Every server now has all the data:');
  for (const { id, role, term, logLength, commitIndex, keys } of await cluster.statuses()) {
    tell(
      `server ${id}: ${role.padEnd(8)} term ${term}, ${logLength} log entries, ${commitIndex} committed, ${keys} keys`,
    );
  }
}

async function showLock(cluster: LocalCluster, store: RaftkvsStore): Promise<void> {
  const words = ['lock', 'backup', '--ttl', `${lockTtlSeconds}s`];
  say(`Another process takes a lock, and keeps renewing its lease: raftkvs-client ${words.join(' ')}`);
  const holder = spawn(process.execPath, [...programCommand('client'), '-c', cluster.configPath, ...words], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const kill = (): void => void holder.kill('SIGKILL');
  process.once('exit', kill);
  const contender = (position: number) =>
    cluster.waitFor('a request for the lock', 30_000, async () =>
      (await store.read({ prefix: 'backup/' })).pairs.toSorted((a, b) => a.created - b.created).at(position),
    );
  try {
    const first = await contender(0);
    tell(`process ${holder.pid} holds the lock since revision ${first.created}`);
    const waiting = store.lock('backup');
    await Promise.race([waiting, contender(1)]);
    tell('this process asks for it too, and waits');

    say(`The holder crashes: kill -9 of process ${holder.pid}. Its lease expires, and the lock passes on.`);
    kill();
    const killedAt = performance.now();
    const lock = await waiting;
    tell(
      `after ${Math.round(performance.now() - killedAt)} ms, this process holds the lock, with revision ${lock.revision}`,
    );
    const guards = { old: { key: first.key, created: first.created }, new: lock.guard };
    for (const [age, guard] of Object.entries(guards)) {
      const { ok } = await store.transaction({ if: [guard], then: [{ put: 'backup-by', value: age }] });
      tell(`a write that the ${age} holder's lock guards: ${ok ? 'stored' : 'refused'}`);
    }
    await lock.release();
  } finally {
    kill();
  }
}

async function putAll(store: RaftkvsStore, first: number, last: number): Promise<void> {
  for (let index = first; index <= last; index += 1) {
    await store.put(`key-${index}`, `value-${index}`);
    tell(`put key-${index} value-${index}  stored`);
  }
}

async function getAll(store: RaftkvsStore, first: number, last: number): Promise<void> {
  for (let index = first; index <= last; index += 1) {
    const value = await store.get(`key-${index}`);
    if (value !== `value-${index}`)
      throw new RaftkvsError('RAFTKVS_FAILED', `key-${index} has the value ${value}`);
    tell(`get key-${index}  ${value}`);
  }
}

async function showCatchingUp(cluster: LocalCluster, id: number): Promise<void> {
  const seen = await cluster.waitFor(`the start of server ${id}`, 30_000, () => cluster.status(id));
  tell(`recovered from its disk: term ${seen.term}, ${seen.logLength} log entries`);
  const [leader, follower] = await cluster.waitFor(`server ${id} catching up`, 30_000, async () => {
    const leading = await cluster.leader();
    const following = await cluster.status(id);
    const level = following?.term === leading.term && following.commitIndex === leading.commitIndex;
    return level ? ([leading, following] as const) : undefined;
  });
  tell(
    `caught up with server ${leader.id}: ${follower.logLength} log entries, ${follower.commitIndex} committed`,
  );
}

async function converse(store: RaftkvsStore): Promise<void> {
  say('Your turn: get KEY, put KEY VALUE; help for more, Ctrl-D to leave.');
  const lines = createInterface({ input: process.stdin, output: process.stdout, prompt: '> ' });
  lines.on('SIGINT', () => lines.close());
  await runSession(lines, store, {
    print: (line) => process.stdout.write(`${line}\n`),
    complain: (line) => process.stdout.write(`${line}\n`),
    patienceMilliseconds: 3000,
    every: (milliseconds, action) => {
      const timer = setInterval(action, milliseconds);
      return () => clearInterval(timer);
    },
    numberLines: false,
    prompt: promptWhileOpen(lines),
  });
  // After `quit` the terminal is still being read, which would keep the process alive.
  lines.close();
}

await runProgram({ name: 'raftkvs-demo', usage, flags: [], explain }, main);
