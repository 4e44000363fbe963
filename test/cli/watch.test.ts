import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../../cli/program.ts';
import { watch } from '../../cli/watch.ts';
import { runIn, temporaryFolder } from './harness.ts';

const waiting = 'Watching for changes. Press Ctrl-C to stop.\n';
const moduleOf = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;

/** A command that runs until Ctrl-C. */
class Watcher {
  readonly folder = temporaryFolder();
  readonly #interrupts = new Set<() => void>();
  #output = '';
  #code: Promise<number> | undefined;

  /** Saves by renaming, as many editors do. */
  save(name: string, text: string): void {
    writeFileSync(join(this.folder, `${name}~`), text);
    renameSync(join(this.folder, `${name}~`), join(this.folder, name));
  }

  start(...args: readonly string[]): void {
    const write = (text: string): void => void (this.#output += text);
    this.#code = runProgram([...args, '--watch'], {
      out: write,
      error: write,
      color: false,
      workingDirectory: this.folder,
      onInterrupt: (callback) => {
        this.#interrupts.add(callback);
        return () => void this.#interrupts.delete(callback);
      },
    });
    onTestFinished(async () => void (await this.interrupt()));
  }

  /** Waits for a text, and returns all output since the last call. */
  async outputUntil(text = waiting): Promise<string> {
    await expect.poll(() => this.#output).toContain(text);
    const output = this.#output;
    this.#output = '';
    return output;
  }

  async interrupt(): Promise<number | undefined> {
    for (const callback of [...this.#interrupts]) callback();
    return this.#code;
  }
}

it('compile --watch follows the spec and its modules through errors and deletions', async () => {
  const watcher = new Watcher();
  const spec = moduleOf('a', 'EXTENDS b\n(* --mpcal a { archetype A(ref out) { put: out := Limit; } } *)');
  watcher.save('a.tla', spec);
  watcher.start('compile', 'a.tla');
  expect(await watcher.outputUntil()).toContain('error');
  watcher.save('b.tla', moduleOf('b', 'Limit == 4711'));
  expect(await watcher.outputUntil()).toBe(`\nb.tla changed\nwrote a.ts\n${waiting}`);
  rmSync(join(watcher.folder, 'a.tla'));
  expect(await watcher.outputUntil()).toContain('there is no such file');
  watcher.save('b.tla', moduleOf('b', 'Limit == 4712'));
  watcher.save('a.tla', spec);
  await watcher.outputUntil();
  expect(readFileSync(join(watcher.folder, 'a.ts'), 'utf8')).toContain('4712');
  expect(await watcher.interrupt()).toBe(130);
});

it('a result is not printed if its input changed during a synchronous run', async () => {
  const folder = temporaryFolder();
  const path = join(folder, 'a.tla');
  let output = '';
  let runs = 0;
  const write = (text: string): void => void (output += text);
  const onInterrupt = (interrupt: () => void): (() => void) => {
    if (runs === 2) interrupt();
    return () => undefined;
  };
  await watch(
    { out: write, error: write, color: false, workingDirectory: folder, onInterrupt },
    (terminal) => {
      terminal.noteInput?.(path);
      if (++runs === 1) writeFileSync(path, 'new');
      terminal.out(`result ${runs}\n`);
      return 0;
    },
  );
  expect(output).toBe(`\na.tla changed\nresult 2\n${waiting}`);
});

const endless = moduleOf(
  'count',
  `EXTENDS Naturals, TLC\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1 /\\ (x = 0 => PrintT("started"))\nSmall == x < 3`,
);

it('check --watch cancels a search when a configuration appears', async () => {
  const watcher = new Watcher();
  watcher.save('count.tla', endless);
  watcher.start('check', 'count.tla', '--workers', '1');
  await watcher.outputUntil('started');
  watcher.save('count.cfg', 'INIT Init\nNEXT Next\nINVARIANT Small\n');
  const output = await watcher.outputUntil();
  expect(output).toMatch(/count\.cfg changed\n[^]*Small/u);
  expect(output).not.toContain('interrupted');
});

it('Ctrl-C ends check --watch during a search', async () => {
  const watcher = new Watcher();
  watcher.save('count.tla', endless);
  watcher.start('check', 'count.tla', '--workers', '1');
  await watcher.outputUntil('started');
  expect(await watcher.interrupt()).toBe(130);
  expect(await watcher.outputUntil('states')).not.toContain(waiting);
});

it('check --watch refuses a checkpoint, which would not fit a changed spec', async () => {
  const { folder } = new Watcher();
  writeFileSync(join(folder, 'count.tla'), endless);
  const { code, error } = await runIn(folder, 'check', 'count.tla', '--watch', '--checkpoint', 'saved');
  expect([code, error]).toEqual([2, expect.stringContaining('--watch cannot be combined')]);
});
