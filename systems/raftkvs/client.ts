#!/usr/bin/env node
import { open } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { durationFlag, idFlag, requiredFlag, FlagError } from '../shared/flags.ts';
import type { Flag, FlagValues } from '../shared/flags.ts';
import { exitCodes, runProgram } from '../shared/program.ts';
import { promptWhileOpen } from '../shared/prompt.ts';
import { messageOf } from '../shared/text.ts';
import { runSession } from './client/session.ts';
import { clientsInWords, loadConfig } from './config/config.ts';
import { RaftkvsError } from './errors.ts';
import { explain } from './explain.ts';
import { connect } from './index.ts';

const usage = `raftkvs-client reads and writes a replicated key-value store.

  raftkvs-client -c FILE [-clientId ID] [-f WORKLOAD] [--give-up DURATION]

  -c, --config FILE          the configuration, in YAML
  -clientId, --client-id ID  this client's id in the configuration, from 1;
                             needed only with servers of the first version
  -f, --workload FILE        reads commands from a file, not standard input
  --give-up DURATION         abandons an unanswered request after this time
                             (such as 5s); by default, keeps trying
  -h, --help                 prints this help

Commands, one per line: get KEY, put KEY VALUE, delete KEY, cas KEY [OLD] NEW,
list [PREFIX] [LIMIT] [FROM], add-server, remove-server, help, quit. Words with
spaces go in double quotes. Answers go to standard output, one per line:
KEY VALUE, or "key not found". Messages go to standard error.

Exit codes: 0 every request was answered, 1 some were not, or the configuration
cannot be used, 2 wrong usage, 70 internal error.

Example: echo 'put color blue' | raftkvs-client -c configs/local-3.yaml`;

const flags: readonly Flag[] = [
  { name: 'client-id', aliases: ['clientId'], kind: 'text' },
  { name: 'config', aliases: ['c'], kind: 'text' },
  { name: 'workload', aliases: ['f'], kind: 'text' },
  { name: 'give-up', aliases: ['giveUp'], kind: 'text' },
];

async function main(values: FlagValues): Promise<number> {
  const id = values.text('client-id') === undefined ? undefined : idFlag(values, 'client-id', '-clientId ID');
  const config = loadConfig(requiredFlag(values, 'config', '-c FILE'));
  if (id !== undefined && !config.clients.has(id)) {
    throw new FlagError(`-clientId ${id}: the configuration has ${clientsInWords(config)}`);
  }
  const giveUp = durationFlag(values, 'give-up');
  const workload = values.text('workload');
  const input = workload === undefined ? process.stdin : await openWorkload(workload);
  const clientIds = id === undefined ? [] : [id];
  const store = await connect(config, { clientIds, requestTimeoutMilliseconds: giveUp });
  const interactive = workload === undefined && process.stdin.isTTY === true;
  const lines = createInterface({
    input,
    output: interactive ? process.stdout : undefined,
    prompt: '> ',
    crlfDelay: Infinity,
  });
  lines.on('SIGINT', () => {
    lines.close();
    void store.close();
  });
  if (interactive)
    process.stdout.write(
      `client ${id === undefined ? '' : `${id} `}of ${config.numServers} servers; type help for the commands\n`,
    );
  try {
    const { unanswered } = await runSession(lines, store, {
      print: (line) => process.stdout.write(`${line}\n`),
      complain: (line) => process.stderr.write(`${line}\n`),
      patienceMilliseconds: 2 * config.clientRequestTimeout,
      every: (milliseconds, action) => {
        const timer = setInterval(action, milliseconds);
        return () => clearInterval(timer);
      },
      numberLines: !interactive,
      ...(interactive ? { prompt: promptWhileOpen(lines) } : {}),
    });
    return unanswered === 0 ? exitCodes.ok : exitCodes.problem;
  } finally {
    lines.close();
    await store.close();
  }
}

async function openWorkload(path: string): Promise<NodeJS.ReadableStream> {
  try {
    const file = await open(path);
    return file.createReadStream({ encoding: 'utf8' });
  } catch (error) {
    throw new RaftkvsError('RAFTKVS_CANNOT_START', `cannot read the workload ${path}: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

await runProgram({ name: 'raftkvs-client', usage, flags, explain }, main);
