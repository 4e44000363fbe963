import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeAtomically } from '../../cli/files.ts';
import { counterConfig, counterSpec, folderWith } from './check-spec.ts';
import { runIn, temporaryFolder } from './harness.ts';

describe('writing a file', () => {
  it.each([true, false])('follows a symbolic link (its target exists: %s)', (exists) => {
    const folder = folderWith(exists ? { target: 'old' } : {});
    symlinkSync('target', join(folder, 'link'));
    writeAtomically(join(folder, 'link'), 'new');
    expect(lstatSync(join(folder, 'link')).isSymbolicLink()).toBe(true);
    expect(readFileSync(join(folder, 'target'), 'utf8')).toBe('new');
  });

  it('writes into a pipe instead of replacing it', () => {
    const pipe = join(temporaryFolder(), 'pipe');
    execFileSync('mkfifo', [pipe]);
    const reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
    writeAtomically(pipe, 'through');
    expect(readFileSync(reader, 'utf8')).toBe('through');
    closeSync(reader);
    expect(statSync(pipe).isFIFO()).toBe(true);
  });

  it('keeps a private file private', () => {
    const path = join(temporaryFolder(), 'private');
    writeFileSync(path, 'old', { mode: 0o600 });
    writeAtomically(path, 'new');
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });
});

describe('an output that would fail is refused before the search', () => {
  const notFolder = 'part of the path is a file, not a folder';
  const dump = ['--dump', 'dot', '--dump-to'];

  it.each([
    [['--itf', 'Counter.cfg/trace.json'], `cannot write Counter.cfg/trace.json: ${notFolder}`],
    [['--itf', 'folder'], 'cannot write folder: it is a folder'],
    [['--itf', 'loop'], 'cannot write loop: its symbolic links form a loop'],
    [['--itf', 'x'.repeat(300)], 'the name is too long'],
    [['--itf', 'Counter.tla'], 'will not overwrite Counter.tla'],
    [['--html', 'Counter.cfg/page.html'], `cannot write Counter.cfg/page.html: ${notFolder}`],
    [['--trace-tla', 'Counter.cfg/Found.tla'], `cannot write Counter.cfg/Found.tla: ${notFolder}`],
    [[...dump, 'Counter.cfg/graph.dot'], `cannot write Counter.cfg/graph.dot: ${notFolder}`],
    [[...dump, 'Counter.cfg'], 'will not overwrite Counter.cfg'],
    [['--checkpoint', 'Counter.cfg/saved'], `cannot save the search to Counter.cfg/saved: ${notFolder}`],
    [['--checkpoint', 'missing/saved'], 'cannot save the search to missing/saved: its folder does not exist'],
    [['--checkpoint', 'Counter.tla'], 'it would overwrite another kind of file'],
  ])('%j', async (args, expected) => {
    const folder = folderWith({ 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig });
    mkdirSync(join(folder, 'folder'));
    symlinkSync('loop', join(folder, 'loop'));
    const { code, out, error } = await runIn(folder, 'check', 'Counter.tla', ...args);
    expect([code, out, error]).toEqual([1, '', expect.stringContaining(expected)]);
    expect(readdirSync(folder)).toEqual(['Counter.cfg', 'Counter.tla', 'folder', 'loop']);
  });
});
