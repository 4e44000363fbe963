import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { builtProgram } from '../../../tools/bench/built-program.ts';
import { programCommand } from '../../../systems/raftkvs/local-cluster.ts';

/** Returns the Node arguments that run a program: from the build if it is current, otherwise from the sources. */
export function programArguments(program: 'server' | 'client' | 'demo'): readonly string[] {
  return builtProgram(program) ?? programCommand(program);
}

/** The most memory that a process has had, or 0 where the system does not tell. */
export function peakMegabytes(pid: number): number {
  if (process.platform !== 'linux') return 0;
  return Number(/VmHWM:\s*(\d+)/u.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}

export interface ProgramResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a raftkvs program to completion, with `input` as its standard input. */
export async function runProgram(
  program: 'server' | 'client' | 'demo',
  args: readonly string[],
  input: string | Buffer = '',
): Promise<ProgramResult> {
  const child = spawn(process.execPath, [...programArguments(program), ...args]);
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (stdout += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
  child.stdin.on('error', () => undefined).end(input);
  await once(child, 'close');
  return { code: child.exitCode, stdout, stderr };
}
