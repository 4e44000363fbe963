/**
 * Follows the README and docs/tutorial.md. The text after a code fence says how to treat the block:
 *
 *     console              run each `$` line and expect the lines below it, where `...` matches anything
 *     console fails        the same, but the command must fail
 *     console background   the same, but the command keeps running until the test ends
 *     diff FILE            replace the text of each group of `-` lines by the `+` lines below it
 *     diff FILE once       the same, but undo it after the next console block
 *     LANGUAGE FILE        expect the file to contain the block
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';

export interface Block {
  readonly language: string;
  readonly argument: string;
  readonly text: string;
}

export function blocksOf(page: string): readonly Block[] {
  return [...page.matchAll(/^```(\w+) ?(.*)\n([^]*?)^```$/gmu)].map(
    ([, language = '', argument = '', text = '']) => ({ language, argument, text }),
  );
}

export function applyDiff(path: string, diff: string): void {
  const edits = [...diff.matchAll(/^((?:-.*\n)+)((?:\+.*\n)+)/gmu)];
  expect(edits.map(([lines]) => lines).join('')).toBe(diff);
  const withoutSigns = (lines: string): string => lines.replace(/^[-+]/gmu, '').slice(0, -1);
  for (const [, removed = '', added = ''] of edits) {
    const before = withoutSigns(removed);
    const after = withoutSigns(added);
    const text = readFileSync(path, 'utf8');
    expect(text).toContain(before);
    writeFileSync(
      path,
      text.replace(before, () => after),
    );
  }
}

export class Reader {
  private folder: string;
  private readonly env: NodeJS.ProcessEnv;

  constructor(folder: string, env: NodeJS.ProcessEnv) {
    this.folder = folder;
    this.env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', ...env };
  }

  async follow(blocks: readonly Block[]): Promise<void> {
    const originals = new Map<string, string>();
    for (const { language, argument, text } of blocks) {
      const [name = '', mode] = argument.split(' ');
      const path = join(this.folder, name);
      if (language === 'console') {
        await this.type(text, argument);
        for (const [edited, original] of originals) writeFileSync(edited, original);
        originals.clear();
      } else if (language === 'diff') {
        if (mode === 'once') originals.set(path, readFileSync(path, 'utf8'));
        applyDiff(path, text);
      } else if (name !== '') expect(readFileSync(path, 'utf8')).toContain(text);
    }
  }

  private async type(transcript: string, mode: string): Promise<void> {
    for (const entry of transcript.split(/^\$ /mu).slice(1)) {
      const [command = '', ...output] = entry.split('\n');
      if (command.startsWith('cd ')) this.folder = join(this.folder, command.slice(3));
      else await this.run(command, patternOf(output.join('\n')), mode);
    }
  }

  private async run(command: string, expected: RegExp, mode: string): Promise<void> {
    const detached = mode === 'background';
    const child = spawn(command, { cwd: this.folder, env: this.env, shell: true, detached });
    const closed = once(child, 'close');
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output += String(chunk)));
    if (detached) {
      onTestFinished(async () => {
        // Ctrl-C signals the whole process group.
        process.kill(-Number(child.pid), 'SIGINT');
        await closed;
      });
      await vi.waitFor(() => expect(output).toMatch(expected), 30_000);
      return;
    }
    await closed;
    expect(child.exitCode !== 0, `${command}\n${output}`).toBe(mode === 'fails');
    expect(output).toMatch(expected);
  }
}

function patternOf(output: string): RegExp {
  const literals = output.split('...').map((part) => part.trim().replace(/[\\^$.*+?()[\]{}|]/gu, '\\$&'));
  // A verdict that the page shows as a whole line must not go on with a doubt.
  return new RegExp(`${literals.join('[^]*')}(?!, but)`, 'u');
}
