/** The built command `run`, as a process of its own. */
import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { folderWith } from '../cli/check-spec.ts';
import { root } from '../docs/pages.ts';
import { eventually } from '../waiting.ts';

export class Run {
  readonly child: ChildProcessWithoutNullStreams;
  /** The nodes share its stderr, so this also waits for all of them. */
  readonly closed: Promise<unknown>;
  out = '';
  error = '';

  constructor(folder: string, words: string, program = [join(root, 'dist/cli/main.js'), 'run']) {
    const args = words
      .split(' ')
      .map((word) => (/^(specs|tools\/template)\//.test(word) ? join(root, word) : word));
    this.child = spawn(process.execPath, [...program, ...args], { cwd: folder, detached: true });
    this.closed = once(this.child, 'close');
    this.child.stdout.on('data', (chunk) => (this.out += String(chunk)));
    this.child.stderr.on('data', (chunk) => (this.error += String(chunk)));
    onTestFinished(() => void this.child.kill('SIGKILL'));
  }

  get lines(): Record<string, unknown>[] {
    return this.out
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  }

  get values(): unknown[] {
    return this.lines.map(({ output, reply }) => output ?? reply);
  }

  async says(text: string): Promise<this> {
    await eventually(() => this.error.includes(text) || this.child.exitCode !== null);
    expect(this.error).toContain(text);
    return this;
  }

  async ends(code: number | null = 0, input?: string): Promise<this> {
    if (input !== undefined) this.child.stdin.end(input);
    await this.closed;
    expect(this.child.exitCode, this.error).toBe(code);
    return this;
  }
}

export async function freeAddresses(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return addresses;
}

export const start = (files: Record<string, string>, yaml = '', words = 's.tla --validate'): Run =>
  new Run(folderWith({ ...files, 's.yaml': yaml }), `${words} --settings s.yaml --data s.data`);
