import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { waitUntil } from '../../../../tools/bench/raftkvs/processes.ts';

/** A run of etcdctl. */
export class Command {
  output = '';
  errors = '';
  readonly child: ChildProcessWithoutNullStreams;
  /** Resolves to the exit code, or the signal. */
  readonly ended: Promise<string>;

  /** The words of `line` may be in single quotes. */
  constructor(address: string, line: string) {
    const words = [...line.matchAll(/'([^']*)'|\S+/gu)].map(([word, quoted]) => quoted ?? word);
    const flags = ['--endpoints', address, '--dial-timeout', '20s', '--command-timeout', '20s'];
    this.child = spawn('etcdctl', [...flags, ...words], { env: { PATH: process.env['PATH'] } });
    this.child.stdin.on('error', () => undefined);
    this.child.stdout.setEncoding('latin1').on('data', (text: string) => (this.output += text));
    this.child.stderr.setEncoding('latin1').on('data', (text: string) => (this.errors += text));
    this.ended = once(this.child, 'close').then(([code, signal]) => String(code ?? signal));
  }

  async prints(pattern: RegExp): Promise<void> {
    await waitUntil(`waiting for ${pattern}`, 20_000, () => pattern.test(this.output + this.errors)).catch(
      (cause: unknown) => {
        throw new Error(`etcdctl printed only:\n${this.output}${this.errors}`, { cause });
      },
    );
  }
}

/** Runs etcdctl against one server, and writes down what it prints. */
export class Terminal {
  readonly address: string;
  private readonly running = new Map<Command, string>();
  private readonly leases = new Map<bigint, string>();
  private text = '';

  constructor(address: string) {
    this.address = address;
  }

  /** Runs a command that must succeed, or fail if it begins with `!`. Returns its output. */
  async run(line: string, input = ''): Promise<string> {
    const command = this.start(line.replace(/^! /u, ''));
    command.child.stdin.end(input, 'latin1');
    if (((await this.end(command)) === '0') === line.startsWith('!'))
      throw new Error(`unexpected exit code of ${line}:\n${command.output}${command.errors}`);
    return command.output;
  }

  /** Runs one command for each line. */
  async runAll(lines: string): Promise<void> {
    for (const line of lines.trim().split(/\n\s*/u)) await this.run(line);
  }

  /** Runs a command without writing it down. */
  async peek(line: string): Promise<string> {
    const command = new Command(this.address, line);
    await command.ended;
    return command.output;
  }

  async revision(): Promise<number> {
    return Number(/"revision":(\d+)/u.exec(await this.peek('get none -w json'))?.[1]);
  }

  start(line: string): Command {
    const command = new Command(this.address, line);
    this.running.set(command, line);
    return command;
  }

  /** Waits for a command's end, after a signal if one is given. */
  async end(command: Command, signal?: NodeJS.Signals, shown = (text: string) => text): Promise<string> {
    if (signal !== undefined) command.child.kill(signal);
    const code = await command.ended;
    const printed = `${command.output}${command.errors.replaceAll(/^(?=.)/gmu, 'stderr: ')}`;
    this.note(`$ ${this.running.get(command)}\n${shown(printed)}exit ${code}`);
    this.running.delete(command);
    return code;
  }

  note(text: string): void {
    this.text += `${text}\n`;
  }

  /** Kills what still runs. Returns the transcript so far, without what differs between any two clusters. */
  async finish(): Promise<string> {
    for (const command of this.running.keys()) await this.end(command, 'SIGKILL');
    const { text } = this;
    this.text = '';
    return text
      .replaceAll(/\{"level":"warn".*"error":(".*")\}/gu, 'warning $1')
      .replaceAll(/127\.0\.0\.1:\d+/gu, 'ADDRESS')
      .replaceAll(/("(?:cluster_id|member_id|raft_term|ClusterID|MemberID|RaftTerm)" ?: ?)[1-9]\d*/gu, '$1N')
      .replaceAll(
        /(remaining\(|"(?:ttl|TTL)" ?: ?)(\d?)9\d\d(?=\D)/gu,
        (_, name, thousands) => `${name}${thousands}9xx`,
      )
      .replaceAll(/(?<=attached keys\(\[).*(?=\]\))/gu, (keys) => keys.split(' ').sort().join(' '))
      .replaceAll(/\b(?:\d{17,19}|[\da-f]{11,16})\b/gu, (id) =>
        this.nameOf(BigInt(id.length > 16 ? id : `0x${id}`)),
      );
  }

  private nameOf(lease: bigint): string {
    if (!this.leases.has(lease)) this.leases.set(lease, `LEASE${this.leases.size + 1}`);
    return this.leases.get(lease) as string;
  }
}
