import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Attempt } from '../checker/conformance/log-lines.ts';
import { logsOf } from '../checker/conformance/log-lines.ts';
import { a, box, mailSpec, send, take } from '../checker/conformance/mail.ts';
import { runIn, temporaryFolder } from './harness.ts';
import type { Outcome } from './harness.ts';

const textOf = (attempts: readonly Attempt[]): string => [...logsOf(attempts).values()].join('');
const good = textOf([send(a, 1), send(a, 2), take(1, 0, { [a]: 1 })]);

function folderWith(log: string | Buffer): string {
  const folder = temporaryFolder();
  const { source, config } = mailSpec();
  for (const { name, text } of [source, config]) writeFileSync(join(folder, name), text);
  mkdirSync(join(folder, 'logs'));
  writeFileSync(join(folder, 'logs/run.log'), log);
  return folder;
}

const validate = (folder: string, ...options: string[]): Promise<Outcome> =>
  runIn(folder, 'trace', 'validate', 'mail.tla', 'logs', ...options);

describe('trace validate', () => {
  it.each<[string, string | Buffer, number, string]>([
    ['correct', good, 0, 'explains all 3 events'],
    [
      'in UTF-16 with CRLF',
      Buffer.from(`\ufeff${good.replaceAll('\n', '\r\n')}`, 'utf16le'),
      0,
      'explains all 3 events',
    ],
    ['wrong', textOf([send(a, 1), take(7, 0, { [a]: 1 })]), 12, 'logs/run.log:2: mail has no behaviour'],
    ['truncated', good.slice(0, -30), 0, 'run.log:3 was cut off'],
    ['reordered', good.split('\n').reverse().join('\n'), 1, 'Restore the order'],
    ['doubled', good + good, 1, 'is also at logs/run.log:1'],
    ['without their start', good.slice(good.indexOf('\n')), 1, 'Not judged: 1 event'],
    ['empty', '', 1, 'Nothing was checked'],
    ['not JSON', `hello\n${good}`, 1, 'run.log:1: The line is not a JSON object'],
    ['of another spec', good.replaceAll('ASender', 'AOther'), 1, 'mail runs only ASender, AReceiver'],
    ['of a newer format', '{"format":"mpcal-trace","version":2}', 1, 'format version 2'],
    [
      'cyclic',
      textOf([{ ...send(a, 1), knows: { [box]: 1 } }, take(1, 0, { [a]: 1 })]),
      1,
      'both before and after',
    ],
    ['going back in time', textOf([take(1, 0, { [a]: 2 }), take(2, 1, { [a]: 1 })]), 1, 'falls from 2 to 1'],
  ])('handles logs that are %s', async (_name, log, code, text) => {
    const outcome = await validate(folderWith(log));
    expect(outcome.out + outcome.error).toContain(text);
    expect(outcome.code).toBe(code);
    expect(outcome.out).not.toMatch(/.{81}/);
  });

  it('names the first line that did not fit into memory', async () => {
    const folder = folderWith(textOf(new Array<Attempt>(4000).fill({ of: box, step: 'take' })));
    expect((await validate(folder, '--max-megabytes', '1')).out).toMatch(
      /not read from line 3497 on[^]*3,496 events; the rest/,
    );
  });

  it('demands a reason for each known difference', async () => {
    const folder = folderWith(good);
    writeFileSync(join(folder, 'known.json'), '{"knownDifferences": [{"variable": "boxes"}]}');
    expect((await validate(folder, '--assumptions', 'known.json')).error).toContain(
      'known.json: "knownDifferences[0].reason" must be',
    );
  });

  it('reports a missing log and an option of another action', async () => {
    expect((await validate(folderWith(good), 'gone.log')).error).toContain('cannot read gone.log');
    expect((await validate(folderWith(good), '--runs', '2')).error).toContain(
      '--runs is not an option of trace validate',
    );
  });
});

describe('trace show', () => {
  it('replaces its own page, but no other file', async () => {
    const folder = folderWith(good);
    await validate(folder, '--html', 'trace.html');
    expect((await runIn(folder, 'trace', 'show', 'logs')).out).toContain(
      'Wrote trace.html: 3 events in 2 lanes',
    );
    expect((await runIn(folder, 'trace', 'show', 'logs', '-o', 'logs/run.log')).error).toContain(
      'will not overwrite',
    );
    expect(readFileSync(join(folder, 'logs/run.log'), 'utf8')).toBe(good);
  });
});

describe('trace harvest', () => {
  const program = `const { MPCAL_TRACE_DIR: to, MPCAL_DISRUPT_SEED: seed } = process.env;
    fs.writeFileSync(to + '/run.log', JSON.stringify({ vars: { odd: seed % 2 } }));
    process.exitCode = seed === '4' ? 3 : 0;`;

  it('keeps distinct runs and failed ones, and never overwrites them', async () => {
    const folder = temporaryFolder();
    const harvest = (): Promise<Outcome> =>
      runIn(folder, 'trace', 'harvest', '--runs', '4', '--', process.execPath, '-e', program);
    expect(await harvest()).toMatchObject({
      code: 1,
      out: expect.stringMatching(/same as seed 1\n.*failed with 3/),
    });
    expect(readdirSync(join(folder, 'harvest'))).toEqual(['seed-1', 'seed-2', 'seed-4']);
    expect((await harvest()).error).toContain('harvest is not empty');
  });

  it('stops a command at the timeout', async () => {
    const { error } = await runIn(
      temporaryFolder(),
      'trace',
      'harvest',
      '--timeout',
      '0.1',
      '--',
      process.execPath,
      '-e',
      'setTimeout(() => {}, 30000)',
    );
    expect(error).toContain('no events, stopped after 0.1 s');
  });
});
