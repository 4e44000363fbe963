/**
 * Judges the lives of a changing program on one data folder. Each life reads all its cells, and writes a new value to each.
 * So a value that is lost, out of date or taken from another cell shows in the next life that uses the cell.
 */
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { temporaryFolder } from '../../cli/harness.ts';
import type { Change } from './changes.ts';
import { live } from './life.ts';
import type { Life } from './life.ts';
import { callOf, filesOf, initialValue } from './program-text.ts';
import { accessesOf } from './program.ts';
import type { Program } from './program.ts';

/** The right ways for a life to go. After `warned`, some values are missing, so the history cannot continue. */
export type Outcome = 'resumed' | 'refused' | 'warned';

interface Written {
  readonly value: string;
  /** The names of its cell and of its data folder at that time. */
  readonly names: readonly string[];
}

interface Loss {
  readonly text: string;
  /** A warning must have one of these. */
  readonly names: readonly string[];
}

export class History {
  /** The last program that has run. */
  program: Program;
  private readonly project = temporaryFolder();
  /** By cell, the last stored value. It stays here while no process uses the cell. */
  private readonly written = new Map<string, Written>();
  /** One text for each life, for the message of a failure. */
  private readonly transcript: string[] = [];

  constructor(first: Program) {
    this.program = first;
  }

  /** Runs the first program. It is refused if its nodes separate processes that share a variable. */
  begin(): Promise<Outcome> {
    return this.judge({ title: 'begin', program: this.program });
  }

  /** Runs a changed program. If that is refused, the earlier one must find all its values again. */
  async deploy(change: Change): Promise<Outcome> {
    const folder = join(this.project, dataFolderOf(this.program));
    const swapped = change.swapsDirectories === true && existsSync(folder) ? readdirSync(folder) : [];
    swapFirstTwo(folder, swapped);
    const outcome = await this.judge(change);
    if (outcome !== 'refused') return outcome;
    swapFirstTwo(folder, swapped);
    const undone = await this.judge({ title: 'undo that', program: this.program });
    if (undone !== 'resumed') this.fail(`After a refused change was undone, the run was ${undone}.`);
    return outcome;
  }

  private async judge({ title, program }: Change): Promise<Outcome> {
    const number = this.transcript.length + 1;
    const accesses = accessesOf(program);
    const valueOf = (cell: string): string => `${cell}, life ${number}`;
    const calls = accesses.map((one) => callOf(one, valueOf(one.cell), this.written.has(one.cell)));
    const life = await live(this.project, program, calls);
    const texts = Object.values(filesOf(program));
    this.transcript.push([`Life ${number}: ${title}`, ...texts, life.messages.join('')].join('\n'));
    if (!life.hasRun) return 'refused';

    const losses = accesses.flatMap(({ cell, id, name }, position): Loss[] => {
      const { value, names } = this.written.get(cell) ?? { value: initialValue, names: [] };
      const found = life.replies[position];
      // Of the processes that share a cell, only the first finds the old value.
      if (found === value || found === valueOf(cell)) return [];
      const text = `In ${cell}, ${id} finds ${JSON.stringify(found)} instead of "${value}".`;
      return [{ text, names: [...names, name] }];
    });
    if (losses.length > 0) {
      await this.requireWarnings(losses, life, program);
      return 'warned';
    }
    if (life.exitCode !== 0) this.fail(`The run has the exit code ${life.exitCode}.`);
    for (const { cell, name, isStored } of accesses)
      if (isStored) this.written.set(cell, { value: valueOf(cell), names: [name, dataFolderOf(program)] });
    this.program = program;
    return 'resumed';
  }

  /** A warning that the program also gets without any stored data says nothing about them, and does not count. */
  private async requireWarnings(losses: readonly Loss[], life: Life, program: Program): Promise<void> {
    const control = await live(temporaryFolder(), program, []);
    const warnings = life.messages.filter(
      (text) => text.includes('warning:') && !control.messages.includes(text),
    );
    const words = warnings.flatMap((text) => text.split(/[.,:]?\s+|\[/));
    const silent = losses.filter(({ names }) => !names.some((name) => words.includes(name)));
    if (silent.length > 0) this.fail(`${silent.map(({ text }) => text).join(' ')} No warning names that.`);
  }

  private fail(problem: string): never {
    return expect.fail([problem, ...this.transcript].join('\n\n'));
  }
}

function dataFolderOf({ folder, name }: Program): string {
  return join(folder, `${name}.data`);
}

function swapFirstTwo(folder: string, [first, second]: readonly string[]): void {
  if (first === undefined || second === undefined) return;
  renameSync(join(folder, first), join(folder, 'spare'));
  renameSync(join(folder, second), join(folder, first));
  renameSync(join(folder, 'spare'), join(folder, second));
}
