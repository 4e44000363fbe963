#!/usr/bin/env node
import { isUtf8 } from 'node:buffer';
import { open, readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { addressFlag, durationFlag, idFlag, requiredFlag, FlagError } from '../shared/flags.ts';
import type { Flag, FlagValues } from '../shared/flags.ts';
import { exitOnLostOutput } from '../shared/lost-output.ts';
import { exitCodes, runProgram } from '../shared/program.ts';
import { promptWhileOpen } from '../shared/prompt.ts';
import { messageOf } from '../shared/text.ts';
import { connect } from './client/connect.ts';
import type { ClientCredentials } from './client/credentials.ts';
import type { RaftkvsStore } from './client/store.ts';
import { lastingCommandOf, lastingFlags } from './command/lasting-commands.ts';
import { lastingCommandHelp, storeCommandHelp } from './command/lines.ts';
import { commandOf, reportFailure, runOneShot } from './command/one-shot.ts';
import { runSession } from './command/session.ts';
import { progressReporter } from './command/terminal.ts';
import { configOfAddresses } from './config/cluster-addresses.ts';
import { clientsInWords, loadConfig } from './config/config.ts';
import type { RaftkvsConfig } from './config/config.ts';
import { RaftkvsError } from './errors.ts';
import { explain } from './explain.ts';

const usage = `raftkvs-client reads and writes a replicated key-value store.

  raftkvs-client (-c FILE | --servers LIST) [FLAGS] [COMMAND]

${[storeCommandHelp, lastingCommandHelp].join('\n').replace(/^/gmu, '  ')}

  -c, --config FILE          the configuration, in YAML
  --servers HOST:PORT,...    instead: the mailbox address of one or more servers
  --module FILE              runs this output of mpcal-ts compile raftkvs.tla
  --json                     prints each answer as one line of JSON
  --give-up, --timeout TIME  abandons an unanswered request after this time;
                             10s for a COMMAND, and otherwise no limit
  --idempotency-key TEXT     makes it safe to repeat a put, delete or cas
  --cert FILE --key FILE     this client's certificate and its key, for TLS
  --token-file FILE          instead: a token; the default is $RAFTKVS_TOKEN
  --ca FILE                  the servers' authority, if -c FILE has none
  -f, --workload FILE        reads commands from a file, not standard input
  -clientId, --client-id ID  this client's id in the configuration, from 1;
                             needed only with servers of the first version
  -h, --help, --version      prints this help, or the version

A COMMAND prints only what you asked for: get prints the value. A VALUE or NEW
of - comes from standard input. Words after -- are taken as they are.
Without a COMMAND, the client reads one per line, and answers each.

Exit codes: 0 done, 1 refused, or a line failed, 2 wrong usage, 3 not found,
4 value not as expected, or lock taken, 5 no answer (a write may still take
effect), 6 access denied, 7 lock lost, 70 internal error. lock passes on the
code of its program.

Example: raftkvs-client --servers 127.0.0.1:8001 put color blue`;

const flags: readonly Flag[] = [
  { name: 'client-id', aliases: ['clientId'], kind: 'text' },
  { name: 'config', aliases: ['c'], kind: 'text' },
  { name: 'module', aliases: [], kind: 'text' },
  { name: 'servers', aliases: [], kind: 'text' },
  { name: 'workload', aliases: ['f'], kind: 'text' },
  { name: 'give-up', aliases: ['giveUp', 'timeout'], kind: 'text' },
  { name: 'idempotency-key', aliases: [], kind: 'text' },
  ...['ca', 'cert', 'key', 'token-file'].map((name): Flag => ({ name, aliases: [], kind: 'text' })),
  { name: 'json', aliases: [], kind: 'switch' },
  ...lastingFlags,
];

/** A script must not hang. */
const oneShotMilliseconds = 10_000;

async function main(values: FlagValues): Promise<number> {
  exitOnLostOutput('raftkvs-client');
  const [verb] = [...values.words, ...values.literalWords];
  if (verb === 'help') {
    process.stdout.write(`${usage}\n`);
    return exitCodes.ok;
  }
  if (verb !== undefined && values.text('workload') !== undefined)
    throw new FlagError('give a command or -f FILE, not both');
  if (verb === undefined && values.text('idempotency-key') !== undefined)
    throw new FlagError('--idempotency-key needs a command on the command line');
  const lasting = lastingCommandOf(values);
  const id = values.text('client-id') === undefined ? undefined : idFlag(values, 'client-id', '-clientId ID');
  const servers = serversOf(values);
  const config =
    servers === undefined
      ? loadConfig(requiredFlag(values, 'config', '-c FILE or --servers LIST'))
      : configOfAddresses({ servers });
  if (id !== undefined && !config.clients.has(id)) {
    throw new FlagError(`-clientId ${id}: the configuration has ${clientsInWords(config)}`);
  }
  const giveUp = durationFlag(values, 'give-up') ?? (verb === undefined ? undefined : oneShotMilliseconds);
  const command = verb === undefined || lasting !== undefined ? undefined : await commandOf(values);
  const store = await connect(servers === undefined ? config : { servers }, {
    ...(await credentialsOf(values, config)),
    module: values.text('module'),
    clientIds: id === undefined ? [] : [id],
    requestTimeoutMilliseconds: giveUp,
  });
  try {
    if (lasting !== undefined) return await lasting(store);
    if (command !== undefined) return await runOneShot(command, store, values);
    const greeting =
      servers === undefined
        ? `${id === undefined ? '' : `${id} `}of ${config.numServers} servers`
        : `of ${servers.join(', ')}`;
    return await runLines(store, config, values, `client ${greeting}; type help for the commands\n`);
  } finally {
    await store.close();
  }
}

function serversOf(values: FlagValues): readonly string[] | undefined {
  const servers = values
    .text('servers')
    ?.split(',')
    .map((text) => text.trim());
  if (servers === undefined) return undefined;
  if (values.text('config') !== undefined) throw new FlagError('give -c FILE or --servers LIST, not both');
  if (values.text('client-id') !== undefined) throw new FlagError('-clientId needs -c FILE');
  for (const address of servers) addressFlag(values, 'servers', address);
  return servers;
}

/** No flag takes the token itself, because other users can see a command line. */
async function credentialsOf(values: FlagValues, config: RaftkvsConfig): Promise<ClientCredentials> {
  const [ca, cert, key, tokenFile] = ['ca', 'cert', 'key', 'token-file'].map(values.text);
  if ((cert === undefined) !== (key === undefined)) throw new FlagError('--cert and --key go together');
  const text =
    tokenFile === undefined
      ? process.env['RAFTKVS_TOKEN']
      : await readFile(tokenFile, 'utf8').catch((cause: unknown) => {
          throw unreadable(`the token file ${tokenFile}`, cause);
        });
  const token = text?.trim() === '' ? undefined : text?.trim();
  if ((cert ?? token) !== undefined && (ca ?? config.tls) === undefined)
    throw new FlagError(`${cert === undefined ? 'a token' : '--cert'} needs TLS: give --ca FILE`);
  return { tls: { ca, cert, key }, token };
}

/** Runs the commands of the prompt, a pipe or a workload. */
async function runLines(
  store: RaftkvsStore,
  config: RaftkvsConfig,
  values: FlagValues,
  greeting: string,
): Promise<number> {
  const workload = values.text('workload');
  const input = workload === undefined ? process.stdin : await openWorkload(workload);
  const interactive = workload === undefined && process.stdin.isTTY === true;
  const lines = createInterface({
    // Latin-1 keeps the bytes as they are.
    input: interactive ? input : input.setEncoding('latin1'),
    output: interactive ? process.stdout : undefined,
    prompt: '> ',
    crlfDelay: Infinity,
  });
  lines.on('SIGINT', () => {
    lines.close();
    void store.close();
  });
  if (interactive) process.stdout.write(greeting);
  try {
    const summary = await runSession(decoded(lines, interactive), store, {
      print: (line) => process.stdout.write(`${line}\n`),
      complain: (line) => process.stderr.write(`${line}\n`),
      patienceMilliseconds: 2 * config.clientRequestTimeout,
      every: (milliseconds, action) => {
        const timer = setInterval(action, milliseconds);
        return () => clearInterval(timer);
      },
      numberLines: !interactive,
      isJson: values.isSet('json'),
      onProgress: progressReporter(),
      ...(interactive ? { prompt: promptWhileOpen(lines) } : {}),
    });
    // A person at the prompt has seen each typing mistake.
    return summary.unanswered === 0 && (summary.unreadable === 0 || interactive)
      ? exitCodes.ok
      : exitCodes.problem;
  } finally {
    lines.close();
  }
}

/** Yields undefined for a line that is not UTF-8. A terminal's lines are decoded already, with U+FFFD for bad bytes. */
async function* decoded(lines: AsyncIterable<string>, isDecoded: boolean): AsyncIterable<string | undefined> {
  for await (const line of lines) {
    const bytes = Buffer.from(line, isDecoded ? 'utf8' : 'latin1');
    yield (isDecoded ? !line.includes('\uFFFD') : isUtf8(bytes)) ? bytes.toString() : undefined;
  }
}

async function openWorkload(path: string): Promise<NodeJS.ReadableStream> {
  try {
    const file = await open(path);
    if (!(await file.stat()).isDirectory()) return file.createReadStream();
    await file.close();
    throw new Error('it is a directory');
  } catch (error) {
    throw unreadable(`the workload ${path}`, error);
  }
}

function unreadable(subject: string, cause: unknown): RaftkvsError {
  return new RaftkvsError('RAFTKVS_CANNOT_START', `cannot read ${subject}: ${messageOf(cause)}`, { cause });
}

await runProgram({ name: 'raftkvs-client', usage, flags, takesWords: true, explain }, (values) =>
  main(values).catch((error: unknown) => reportFailure(error, values)),
);
