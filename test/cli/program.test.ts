import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { verbs } from '../../cli/commands/index.ts';
import { runIn, temporaryFolder } from './harness.ts';

describe('mpcal-ts', () => {
  it('lists its commands', async () => {
    const { code, out } = await runIn(temporaryFolder(), '--help');
    expect(code).toBe(0);
    expect(out).toContain('mpcal-ts compile <spec>');
  });

  it('explains a command with examples', async () => {
    const { code, out } = await runIn(temporaryFolder(), 'compile', '--help');
    expect(code).toBe(0);
    expect(out).toContain('mpcal-ts compile raftkvs.tla');
  });

  it('lists only the options and examples of the named action of trace', async () => {
    const help = async (...words: string[]): Promise<string> =>
      (await runIn(temporaryFolder(), 'trace', ...words, '--help')).out;
    expect(await help('validate')).toMatch(/--strict[^]*--html[^]*trace validate locksvc/);
    expect(await help('validate')).not.toMatch(/--runs|--walks|--output|trace show logs/);
    expect(await help('harvest')).not.toContain('--strict');
    expect(await help()).toMatch(/--strict[^]*--runs[^]*--walks/);
  });

  it('prints the package version', async () => {
    const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
      readonly version: string;
    };
    expect(await runIn(temporaryFolder(), '--version')).toEqual({ code: 0, out: `${version}\n`, error: '' });
  });

  it.each([
    ['no command', [], 'Name a command first'],
    ['a file for a command', ['x.tla'], 'mpcal-ts check x.tla'],
    ['an unknown option', ['compile', 'x.tla', '--fast'], '--fast is not an option of compile.'],
    ['an unknown option before the file', ['compile', '--minify', 'x.tla'], '--minify is not an option'],
    ['a misspelt option', ['check', 'x.tla', '--worker', '2'], 'Did you mean --workers?'],
    ['an option as TLC has it', ['check', 'x.tla', '-config', 'x.cfg'], 'Did you mean --config?'],
    ['no spec', ['check'], 'check needs a spec'],
    ['a bare configuration', ['check', 'x.tla', 'y.cfg'], 'with -c y.cfg'],
    ['a formula without quotes', ['check', 'x.tla', '--inv', 'x', '=', '1'], 'in single quotes'],
    ['two specs', ['check', 'x.tla', 'y.tla'], 'y.tla is one argument too many'],
    ['an option without its value', ['compile', 'x.tla', '-o'], '-o needs a value'],
    ['an option twice', ['eval', '1', '-c', 'a.cfg', '-c', 'b.cfg'], '--config is given more than once'],
    ['a value that is no choice', ['check', 'x.tla', '--dump', 'svg'], 'dot or json'],
  ])('names %s: exit code 2', async (_, args, message) => {
    const { code, out, error } = await runIn(temporaryFolder(), ...args);
    expect([code, out]).toEqual([2, '']);
    expect(error).toContain(message);
    expect(error).toContain('--help');
  });

  it('accepts a spec without its extension and suggests a similar file name', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'queue.tla'), '---- MODULE queue ----\n====\n');
    expect((await runIn(folder, 'parse', 'queue')).code).toBe(0);
    const { code, error } = await runIn(folder, 'parse', 'queu');
    expect([code, error]).toEqual([1, expect.stringContaining('did you mean queue.tla?')]);
  });

  it.each([
    [['check', 'Queue.tla'], 'did you mean queue.tla?'],
    [['check', 'other.tla'], 'there is queue.tla'],
    [['check', 'specs/queue.tla'], 'there is no folder specs'],
    [['check', 'queue.tla', '-c', 'queu.cfg'], 'did you mean queue.cfg?'],
    [['--verson'], 'Did you mean --version?'],
    [['check', 'queue.tla', '--module-path', 'queue.tla/modules'], 'there is no folder queue.tla/modules'],
  ])('suggests a correction for %j', async (args, expected) => {
    const folder = temporaryFolder();
    for (const name of ['queue.tla', 'queue.cfg']) writeFileSync(join(folder, name), '');
    const { error } = await runIn(folder, ...args);
    expect(error).toContain(expected);
  });

  it.each(verbs.map(({ usage }) => usage.split(' ')[0] ?? ''))(
    'keeps the help of %s within 80 columns',
    async (verb) => {
      const { out } = await runIn(temporaryFolder(), verb, '--help');
      expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
    },
  );

  it('suggests the command that was probably meant', async () => {
    expect((await runIn(temporaryFolder(), 'compil')).error).toContain('Did you mean compile?');
  });
});
