import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { diagramOfLogs, validateRun } from '../../checker/index.ts';
import { readSources } from '../../checker/internals.ts';
import { runProgram } from '../../cli/program.ts';
import { jsonLines, reviewSpec } from '../checker/conformance/review.ts';
import { runIn, temporaryFolder } from './harness.ts';

type Files = Readonly<Record<string, string | Buffer>>;

function folderWith(files: Files): string {
  const folder = temporaryFolder();
  const { source, config } = reviewSpec('CHECK_DEADLOCK FALSE');
  for (const [name, text] of Object.entries({
    [source.name]: source.text,
    [config.name]: config.text,
    ...files,
  })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const approvals = jsonLines([{ action: 'Approve' }, { action: 'Approve' }]);
const build = jsonLines([{ action: 'Build' }]);
const merge = jsonLines([{ action: 'Merge' }]);

describe('trace validate', () => {
  it.each<[string, Files, number, string]>([
    [
      'rotated and compressed',
      { 'app.log.2.gz': gzipSync(approvals), 'app.log.1': build, 'app.log': merge },
      0,
      'all 4 events',
    ],
    [
      'rotated in the wrong order',
      { 'app.log.1': merge, 'app.log': `${approvals}\n${build}` },
      12,
      'app.log.1:1',
    ],
    [
      'rotated by date',
      { 'app.log.2026-01-09': approvals, 'app.log.2026-01-10': build, 'app.log': merge },
      0,
      'all 4 events',
    ],
    ['missing a rotated part', { 'app.log.2': approvals, 'app.log': merge }, 1, 'app.log.1 is missing'],
    [
      'beside a log with another name',
      { 'app.log': build, 'old.txt': merge },
      1,
      'old.txt: This looks like a log',
    ],
    [
      'beside a log whose steps follow much other output',
      { 'app.log': build, 'old.txt': 'starting\n'.repeat(2000) + merge },
      1,
      'old.txt: This looks like a log',
    ],
    [
      'beside a log that begins with a damaged line',
      { 'app.log': build, 'old.txt': `{"action": "Bui\n${merge}` },
      1,
      'old.txt: This looks like a log',
    ],
    [
      'beside JSON lines in a .json file',
      { 'app.log': build, 'old.json': `{"msg": "up"}\n${merge}` },
      1,
      'old.json: This looks like a log',
    ],
    [
      'beside a folder of logs',
      { 'app.log': build, 'old/node2/app.log': merge },
      1,
      'node2/app.log: This looks like a log',
    ],
    [
      'beside other files',
      { 'app.log': build, 'notes.txt': 'hello', 'known.json': '{\n"x": [\n{"label": "a"}\n]}' },
      0,
      '1 event',
    ],
    [
      'compressed and cut off',
      { 'app.log.gz': gzipSync(approvals).subarray(0, 20) },
      1,
      'cannot be unpacked',
    ],
  ])('handles files that are %s', async (_name, files, code, text) => {
    const inFolder = Object.fromEntries(
      Object.entries(files).map(([name, bytes]) => [`logs/${name}`, bytes]),
    );
    const outcome = await runIn(folderWith(inFolder), 'trace', 'validate', 'Review.tla', 'logs', '--strict');
    expect(outcome.out + outcome.error).toContain(text);
    expect(outcome.code).toBe(code);
  });

  it('reads the standard input', async () => {
    let out = '';
    const code = await runProgram(['trace', 'validate', 'Review.tla', '-'], {
      out: (text) => (out += text),
      error: (text) => (out += text),
      color: false,
      workingDirectory: folderWith({}),
      keyboard: { input: Readable.from([gzipSync(`${build}\n${build}`)]), screen: undefined },
    });
    expect([code, out]).toEqual([12, expect.stringContaining('stdin:2')]);
  });
});

it('the steps that do not fit into memory are judged and drawn too', () => {
  const text = jsonLines([approvals, 'hello', build, merge, merge]);
  const logs = readSources([{ name: 'run.log', chunks: () => [Buffer.from(text)] }], {}, 0);
  expect(logs[0]?.steps).toHaveLength(1);
  const report = validateRun(reviewSpec(), logs);
  expect(report).toMatchObject({ result: 'differs', events: 4, judged: 5, differences: [{ line: 6 }] });
  expect(report.notes).toEqual(['Skipped 1 line without a step, first run.log:3.']);
  expect(diagramOfLogs('run', logs, report).focus).toBe(4);
});

it('simulate writes its first walk if nothing is violated, and check says that it has no trace', async () => {
  const folder = folderWith({});
  await runIn(
    folder,
    'simulate',
    'Review.tla',
    '--num',
    '2',
    '--seed',
    '1',
    '--workers',
    '1',
    '--itf',
    'walk.json',
  );
  expect(JSON.parse(readFileSync(join(folder, 'walk.json'), 'utf8'))).toMatchObject({
    '#meta': { status: 'ok' },
    states: [{ merged: false }, {}, {}, {}, { merged: true }],
  });
  expect((await runIn(folder, 'check', 'Review.tla', '--itf', 'none.json')).error).toContain(
    'none.json will not be written',
  );
});
