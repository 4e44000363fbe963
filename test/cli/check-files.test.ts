import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readCheckpoint, writeCheckpoint } from '../../cli/commands/check/checkpoint-file.ts';
import { InputProblem } from '../../cli/failures.ts';
import { runProgram } from '../../cli/program.ts';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { runIn, temporaryFolder } from './harness.ts';

describe('a checkpoint file', () => {
  it('returns the pieces that were saved', async () => {
    const path = join(temporaryFolder(), 'saved');
    const pieces = [new Uint8Array([1, 2, 3]), new Uint8Array(0), new Uint8Array(100_000).fill(9)];
    await writeCheckpoint(path, pieces);
    expect([...readCheckpoint(path)].map((piece) => new Uint8Array(piece))).toEqual(pieces);
  });

  it('keeps its old contents if saving fails', async () => {
    const folder = temporaryFolder();
    const path = join(folder, 'saved');
    await writeCheckpoint(path, [new Uint8Array([1])]);
    const failing = function* (): Generator<Uint8Array> {
      yield new Uint8Array([2]);
      throw new Error('disk full');
    };
    await expect(writeCheckpoint(path, failing())).rejects.toThrow(InputProblem);
    expect([...readCheckpoint(path)].map((piece) => [...piece])).toEqual([[1]]);
    expect(readdirSync(folder)).toEqual(['saved']);
  });

  it.each([
    ['another file', 'something else entirely, which is no search', 'not a saved search'],
    ['half of one', 'mpcal-ts checkpoint 1\n\x08\0\0\0\0\0\0\0abc', 'is truncated'],
    ['nonsense', 'mpcal-ts checkpoint 1\n\x08\0\0\0\0\0\x08\x08', 'damaged'],
  ])('is refused if it is %s', (_, text, message) => {
    const path = join(temporaryFolder(), 'saved');
    writeFileSync(path, Buffer.from(text, 'latin1'));
    expect(() => [...readCheckpoint(path)]).toThrow(message);
  });
});

describe('mpcal-ts check --checkpoint', () => {
  const safety = counterConfig.replace('PROPERTY Full\n', '');
  const spec = counterSpec.replace('Small ==', 'Huge == x < 100000\nSmall ==');
  const big = safety.replace('Max = 3', 'Max = 60');

  /** Interrupts the search at its first opportunity. */
  async function interrupted(
    folder: string,
    ...args: readonly string[]
  ): Promise<{ code: number; error: string }> {
    const error: string[] = [];
    const code = await runProgram(['check', 'Counter.tla', ...args], {
      out: () => undefined,
      error: (text) => error.push(text),
      color: false,
      workingDirectory: folder,
      onInterrupt: (callback) => {
        callback();
        return () => undefined;
      },
    });
    return { code, error: error.join('') };
  }

  it('saves an interrupted search, and --resume reaches the same result', async () => {
    const folder = folderWith({ 'Counter.tla': spec, 'Counter.cfg': big });
    const { report: whole } = await jsonOf(folder, 'check', 'Counter.tla');
    const { code, error } = await interrupted(folder, '--checkpoint', 'saved');
    expect([code, error]).toEqual([130, 'saved the search; continue with --resume saved\n']);
    const { code: resumedCode, report } = await jsonOf(folder, 'check', 'Counter.tla', '--resume', 'saved');
    expect(resumedCode).toBe(0);
    for (const field of ['result', 'distinct', 'generated', 'depth', 'initial']) {
      expect(report[field]).toEqual(whole[field]);
    }
  });

  it.each([
    ['1', '3'],
    ['2', '1'],
    ['3', '2'],
  ])('saves a search with %s threads and resumes it with %s', async (before, after) => {
    const folder = folderWith({ 'Counter.tla': spec, 'Counter.cfg': big });
    const { report: whole } = await jsonOf(folder, 'check', 'Counter.tla');
    const { code } = await interrupted(folder, '--checkpoint', 'saved', '--workers', before);
    expect(code).toBe(130);
    const resumed = await jsonOf(folder, 'check', 'Counter.tla', '--resume', 'saved', '--workers', after);
    expect(resumed.report['notes']).toEqual(whole['notes']);
    for (const field of ['result', 'distinct', 'generated', 'depth', 'initial'])
      expect(resumed.report[field]).toEqual(whole[field]);
  });

  it('refuses to resume with a different spec', async () => {
    const folder = folderWith({ 'Counter.tla': spec, 'Counter.cfg': big });
    await interrupted(folder, '--checkpoint', 'saved');
    writeFileSync(join(folder, 'Counter.tla'), spec.replace('old + 1', 'old + 2'));
    const { code, error } = await runIn(folder, 'check', 'Counter.tla', '--resume', 'saved');
    expect(code).toBe(1);
    expect(error).toContain('the specification or its configuration was changed');
  });

  it.each([
    ['Full', '1', '2'],
    ['Full', '2', '1'],
    ['Empty', '1', '1'],
    ['Empty', '2', '2'],
  ])(
    'saves a search for the property %s with %s threads and resumes it with %s',
    async (name, before, after) => {
      const folder = folderWith({
        'Counter.tla': spec,
        'Counter.cfg': `${big.replace('60', '8')}PROPERTY ${name}`,
      });
      const { report: whole } = await jsonOf(folder, 'check', 'Counter.tla');
      const { error } = await interrupted(folder, '--checkpoint', 'saved', '--workers', before);
      expect(error).toContain('saved the search');
      const { report } = await jsonOf(
        folder,
        'check',
        'Counter.tla',
        '--resume',
        'saved',
        '--workers',
        after,
      );
      for (const field of ['result', 'distinct', 'generated', 'depth', 'notes'])
        expect(report[field]).toEqual(whole[field]);
    },
  );

  it('refuses at once to save a liveness check that uses TLCGet', async () => {
    const folder = folderWith({
      'Counter.tla': spec.replace('Naturals', 'Naturals, TLC'),
      'Counter.cfg': counterConfig,
    });
    const args = ['--checkpoint', 'saved', '--inv', 'TLCGet("level") > 0'];
    const { code, error } = await runIn(folder, 'check', 'Counter.tla', ...args);
    expect([code, error]).toEqual([1, expect.stringMatching(/TLCGet .* Full/)]);
  });

  it.each([
    [[], 'This search is not being saved. With --checkpoint FILE, it could be resumed.\n'],
    [['--checkpoint', 'saved'], 'saving the search regularly to saved\n'],
  ])('a search of many minutes with %j says once whether it is saved', async (args, message) => {
    const folder = folderWith({ 'Counter.tla': spec, 'Counter.cfg': big.replace('60', '20') });
    let time = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (time += 60_000));
    onTestFinished(() => clock.mockRestore());
    const { code, error } = await runIn(folder, 'check', 'Counter.tla', ...args);
    expect([code, error.replace(/^Progress: .*\n/gm, '')]).toEqual([0, message]);
  });

  it.each([
    [['--checkpoint-every', '1h'], '--checkpoint-every needs --checkpoint FILE'],
    [['--checkpoint', 'saved', '--checkpoint-every', '5'], 'expected a time such as 30s'],
  ])('rejects %j', async (args, message) => {
    const { code, error } = await runIn(folderWith({ 'Counter.tla': spec }), 'check', 'Counter.tla', ...args);
    expect([code, error]).toEqual([2, expect.stringContaining(message)]);
  });
});

describe('mpcal-ts check --init-cfg', () => {
  it('writes a configuration to fill in', async () => {
    const folder = folderWith({ 'Counter.tla': counterSpec });
    const { code, out } = await runIn(folder, 'check', 'Counter.tla', '--init-cfg');
    expect([code, out]).toEqual([0, 'wrote Counter.cfg\n']);
    const text = readFileSync(join(folder, 'Counter.cfg'), 'utf8');
    expect(text).toMatch(/^SPECIFICATION Spec\n\nCONSTANTS\n {4}Max = .*\n {4}Broken = /);
    expect(text).toContain('InRange');
    expect(text).toContain('Grows');
  });

  it('does not overwrite an existing configuration', async () => {
    const folder = folderWith({ 'Counter.tla': counterSpec, 'Counter.cfg': 'mine' });
    const { code, error } = await runIn(folder, 'check', 'Counter.tla', '--init-cfg');
    expect(code).toBe(1);
    expect(error).toContain('will not overwrite Counter.cfg');
    expect(readFileSync(join(folder, 'Counter.cfg'), 'utf8')).toBe('mine');
  });

  it('writes to the given path', async () => {
    const folder = folderWith({ 'Counter.tla': counterSpec });
    mkdirSync(join(folder, 'models'));
    expect((await runIn(folder, 'check', 'Counter.tla', '--init-cfg', '-c', 'models/A.cfg')).code).toBe(0);
    expect(existsSync(join(folder, 'models/A.cfg'))).toBe(true);
  });
});

it.each([
  ['Counter.cfg', 'models/Counter.cfg'],
  ['models/Counter.cfg', 'models/MC.cfg'],
])('check prefers the configuration %s to %s', async (first, second) => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'models'));
  const files = { 'Counter.tla': counterSpec, [first]: counterConfig, [second]: 'SPECIFICATION Missing' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  expect(await runIn(folder, 'check', 'Counter.tla')).toMatchObject({ code: 0 });
});
