/**
 * One *life* of a program: a whole `mpcal-ts run`, from the files of a project to the exit code. Only the child processes
 * and the standard streams are replaced. Sockets and disks are real, so use `useVirtualTime`.
 *
 * test/launch/in-process.ts cannot serve here, because it skips the configuration and the search for the data folder.
 */
import childProcess from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { vi } from 'vitest';
import { deploymentOf, settingsFrom } from '../../../cli/launching/compiled-module.ts';
import type { Inputs } from '../../../cli/launching/compiled-module.ts';
import { configureSpec } from '../../../cli/launching/configured-spec.ts';
import { runSpec } from '../../../cli/launching/host.ts';
import { say } from '../../../runtime/launch/refusal.ts';
import { LaunchedNode } from '../../../runtime/launch/running/launched-node.ts';
import type { RunResult } from '../../../runtime/launch/running/supervisor.ts';
import { setStandIns } from '../../../runtime/tla/stand-ins.ts';
import { FakeChild } from '../../launch/in-process.ts';
import { filesOf, settingsPath, specPathOf } from './program-text.ts';
import type { Program } from './program.ts';

export interface Life extends RunResult {
  /** In the order of the calls. Undefined for a call that got no reply. */
  readonly replies: readonly (string | undefined)[];
  /** One text for each write to stderr. */
  readonly messages: readonly string[];
}

/** Runs a program in the folder `project`. Only its data stay there, so a renamed spec leaves no file behind. */
export async function live(project: string, program: Program, calls: readonly object[]): Promise<Life> {
  const files = Object.entries(filesOf(program));
  mkdirSync(join(project, program.folder), { recursive: true });
  for (const [path, text] of files) writeFileSync(join(project, path), text);
  const origin = process.cwd();
  process.chdir(project);
  try {
    return await captured(calls, () => run(specPathOf(program)));
  } finally {
    process.chdir(origin);
    setStandIns(undefined);
    for (const [path] of files) rmSync(join(project, path));
  }
}

async function captured(calls: readonly object[], command: () => Promise<RunResult>): Promise<Life> {
  const replies: (string | undefined)[] = [];
  const messages: string[] = [];
  const stdin = new PassThrough().end(calls.map((call, id) => JSON.stringify({ ...call, id })).join('\n'));
  const spies = [
    vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never),
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
      messages.push(String(text));
      return true;
    }),
    vi.spyOn(process.stdout, 'write').mockImplementation((text, done: unknown) => {
      const { id, reply } = JSON.parse(String(text)) as { id: number; reply?: string };
      replies[id] = reply;
      (done as () => void)();
      return true;
    }),
  ];
  try {
    return { ...(await command()), replies, messages };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

async function run(spec: string): Promise<RunResult> {
  const fork = vi.spyOn(childProcess, 'fork').mockImplementation(startNode);
  syncBuiltinESMExports();
  const options = { spec, config: undefined, const: [], modulePath: [], warnings: false };
  const terminal = { workingDirectory: process.cwd(), color: false, out: say, error: say };
  const flags = { settings: settingsPath, until: 'answered', 'time-limit': '60s' };
  try {
    return await runSpec(spec, flags, (compilation) => configureSpec(options, compilation, terminal));
  } finally {
    fork.mockRestore();
    syncBuiltinESMExports();
  }
}

function startNode(): ChildProcess {
  const child = new FakeChild();
  const node = new LaunchedNode(
    async (inputs: Inputs) => deploymentOf(inputs, await settingsFrom(inputs)),
    child.channel,
  );
  // After a refusal, a real node just exits, and that frees its directory for the next life.
  child.release = async () => {
    await node.halt();
    await node.close().catch(() => undefined);
  };
  return child as unknown as ChildProcess;
}
