/**
 * Runs the launcher in the test's own process, where coverage and mutants can see it. A node is an object instead of a
 * child process, and the standard streams are captured. Sockets and disks are real, so use `useVirtualTime`.
 */
import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { transform } from 'sucrase';
import { expect, onTestFinished, vi } from 'vitest';
import { exportsOf } from '../../cli/launching/compiled-module.ts';
import { renderDiagnostics } from '../../compiler/index.ts';
import { compileConfigured, Source, withClaims } from '../../compiler/internals.ts';
import type { Claim } from '../../compiler/internals.ts';
import type { Flags } from '../../runtime/launch/flags.ts';
import { valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { planProgram } from '../../runtime/launch/planning/program.ts';
import { adoptStandIns } from '../../runtime/launch/planning/stand-ins.ts';
import { LaunchedNode } from '../../runtime/launch/running/launched-node.ts';
import type { IpcChannel } from '../../runtime/launch/running/rpc.ts';
import { supervise } from '../../runtime/launch/running/supervisor.ts';
import type { RunResult } from '../../runtime/launch/running/supervisor.ts';
import { setStandIns } from '../../runtime/tla/stand-ins.ts';
import { temporaryFolder } from '../cli/harness.ts';

/** The exports of a spec, compiled as `run` does it: with the model's inputs. */
export function moduleOf(spec: { 's.tla': string }, claims: readonly Claim[] = []): object {
  const options = { fileName: 's.ts', findModule: () => undefined };
  const { value, diagnostics } = compileConfigured(new Source('s.tla', spec['s.tla']), options, (lowered) => {
    const { algorithm, ...rest } = withClaims(lowered, claims);
    const instances = algorithm?.instances.map((instance) => ({ ...instance, keepsExamples: true })) ?? [];
    return { ...rest, algorithm: algorithm && { ...algorithm, instances } };
  });
  if (value === undefined) throw new Error(renderDiagnostics(diagnostics, { color: false }));
  return exportsOf(transform(value.typescript, { transforms: ['typescript', 'imports'] }).code);
}

export interface Setup {
  /** The second argument of `launch`. Without `data`, the run gets a new folder. */
  readonly settings?: object;
  /** The text of the file s.yaml. */
  readonly yaml?: string;
  readonly flags?: Flags;
}

export function plan(module: object, { settings, yaml, flags }: Setup = {}): Promise<Deployment> {
  onTestFinished(() => void setStandIns(undefined));
  const sources = { flags: { settings: 's.yaml', ...flags }, yaml };
  return planProgram(module, { data: temporaryFolder(), ...settings }, sources);
}

/** The parts of a `ChildProcess` that the supervisor uses. */
export class FakeChild extends EventEmitter {
  readonly pid = 1;
  killed = false;
  connected = true;
  /** Frees what the operating system would free at the exit. */
  release = async (): Promise<unknown> => undefined;
  /** The child's end of the channel. */
  readonly channel = Object.assign(new EventEmitter(), {
    send: (message: unknown) => this.transmit(this, message),
  }) satisfies IpcChannel;

  send(message: unknown): void {
    this.transmit(this.channel, message);
  }

  disconnect(): void {
    this.exit(0, null);
  }

  kill(signal: string): void {
    this.killed = true;
    this.exit(null, signal);
  }

  exit(code: number | null, signal: string | null): void {
    this.connected = false;
    void this.release().then(() => this.emit('exit', code, signal));
  }

  private transmit(receiver: EventEmitter, message: unknown): void {
    const copy = structuredClone(message);
    setImmediate(() => this.connected && receiver.emit('message', copy));
  }
}

/** A supervisor with captured streams. Only one may run at a time. */
export class Supervised {
  readonly stdin = new PassThrough();
  readonly children = new Map<string, FakeChild>();
  readonly result: Promise<RunResult>;
  readonly lines: Record<string, unknown>[] = [];
  error = '';
  /** The reader of stdout. It calls `done` when it has taken a line. */
  reader = (done: (error?: Error) => void): void => done();

  /** @param serve Plays the node of this name. */
  constructor(deployment: Deployment, flags: Flags, serve: (child: FakeChild, name: string) => void) {
    const spies = [
      vi.spyOn(process, 'stdin', 'get').mockReturnValue(this.stdin as never),
      vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
        this.error += String(text);
        return true;
      }),
      vi.spyOn(process.stdout, 'write').mockImplementation((text, done) => {
        this.lines.push(JSON.parse(String(text)) as Record<string, unknown>);
        this.reader(done as never);
        return true;
      }),
    ];
    const restore = (): void => spies.splice(0).forEach((spy) => spy.mockRestore());
    // A test that fails must not leave its supervisor behind, which would swallow the signals of this process.
    onTestFinished(async () => {
      for (const child of this.children.values()) if (child.connected) child.exit(null, 'SIGTERM');
      await this.result.catch(() => undefined);
    });
    const fork = (_entry: string, name: string): ChildProcess => {
      const child = new FakeChild();
      this.children.set(name, child);
      serve(child, name);
      return child as unknown as ChildProcess;
    };
    this.result = supervise(deployment, flags, '', undefined, fork).finally(restore);
  }

  get values(): unknown[] {
    return this.lines.map(({ output, reply }) => output ?? reply);
  }

  /** Sends these last lines, and waits for the exit code. */
  async ends(code = 0, ...lines: readonly object[]): Promise<this> {
    this.stdin.end(lines.map((line) => JSON.stringify(line)).join('\n'));
    expect((await this.result).exitCode, this.error).toBe(code);
    return this;
  }
}

/**
 * Starts a run with real nodes.
 * @param standIns The strings that the configuration had as model values. `run` finds them without any setting.
 */
export async function start(
  module: object,
  setup: Setup = {},
  standIns: readonly string[] = [],
): Promise<Supervised> {
  let deployment = await plan(module, setup);
  if (standIns.length > 0) {
    adoptStandIns({ names: standIns, records: [] }, valuesAmong(deployment.constants));
    deployment = { ...deployment, standIns };
  }
  return new Supervised(deployment, setup.flags ?? {}, (child) => {
    const node = new LaunchedNode(async () => deployment, child.channel);
    // `close` waits for the processes that are bound, and only `halt` ends those that have not started.
    child.release = async () => {
      if (!child.killed) return;
      await node.halt();
      await node.close().catch(() => undefined);
    };
  });
}

/** A whole run with real nodes, which gets these lines and must end with this exit code. */
export async function run(
  module: object,
  setup: Setup = {},
  code = 0,
  ...lines: readonly object[]
): Promise<Supervised> {
  return (await start(module, setup)).ends(code, ...lines);
}
