import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { eventually } from '../waiting.ts';
import { argumentsOf, campaignsIn, campaignsNamed } from './campaigns.ts';
import type { Campaign } from './campaigns.ts';
import { soak } from './soak.ts';

let folder: string;
let lines: string[];
let end: AbortController;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-soak-'));
  lines = [];
  end = new AbortController();
  vi.stubEnv('TMPDIR', folder);
});

afterEach(() => {
  end.abort();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function scripted(name: string, script: string): Campaign {
  writeFileSync(join(folder, `${name}.cjs`), script);
  return { name, files: [join(folder, `${name}.cjs`)], count: 7 };
}

function soakFor(rounds: number, campaigns: readonly Campaign[]): Promise<boolean> {
  const say = (line: string): void => {
    lines.push(line);
    if (lines.filter((each) => /, seed \d+/u.test(each)).length === rounds) end.abort();
  };
  return soak(campaigns, { signal: end.signal, logs: join(folder, 'logs'), say });
}

itInBulk('a soak gives each round a new seed, and names the campaigns that could not run', async () => {
  const needy = { ...scripted('needy', ''), needs: 'NO_SUCH_VARIABLE' };
  expect(await soakFor(2, [scripted('sound', ''), needy])).toBe(true);
  expect(new Set(lines.slice(0, 2).map((line) => /seed \d+/u.exec(line)?.[0])).size).toBe(2);
  expect(lines.slice(2)).toEqual(['\nRounds: 2 passed, 0 failed.', 'Not run: needy needs NO_SUCH_VARIABLE.']);
  expect(readdirSync(join(folder, 'logs'))).toEqual([]);
});

itInBulk('a soak fails with a round, and prints the command that repeats it', async () => {
  const faulty = scripted(
    'faulty',
    'console.log(`SEED=${process.env.SEED} COUNT=${process.env.COUNT}`); process.exit(1)',
  );
  expect(await soakFor(2, [faulty, scripted('sound', '')])).toBe(false);
  const given = lines.find((line) => line.startsWith('SEED='));
  expect(lines.at(-1)).toBe(`  make soak ONLY=faulty ${given}`);
});

it('a soak ends a round that outlasts it, and does not count that round', async () => {
  const mark = join(folder, 'started');
  const script = `require('fs').writeFileSync(${JSON.stringify(mark)}, ''); setTimeout(() => {}, 60000)`;
  const result = soakFor(1, [scripted('endless', script)]);
  await eventually(() => existsSync(mark));
  end.abort();
  expect(await result).toBe(false);
  expect(lines).toContain('No round finished in time: endless.');
});

it('the files of each campaign exist and take a seed', () => {
  for (const file of campaignsIn('.').flatMap(({ files }) => files))
    expect(readFileSync(file, 'utf8'), file).toMatch(/'SEED'|\bcampaign\b/u);
});

it('a name chooses its campaign, or else its family', () => {
  const namesOf = (wanted: string): string[] =>
    campaignsNamed(wanted, campaignsIn('.')).map(({ name }) => name);
  expect(namesOf('endurance-raftkvs')).toEqual(['endurance-raftkvs']);
  expect(namesOf('endurance')).toHaveLength(readdirSync('test/endurance/subjects').length);
  expect(namesOf('endure')).toEqual([]);
});

it('a new test that takes a seed becomes a campaign', () => {
  mkdirSync(join(folder, 'test'));
  writeFileSync(join(folder, 'test/new.long.ts'), `process.env[${"'SEED'"}]`);
  writeFileSync(join(folder, 'test/fixed.long.ts'), '');
  const found = campaignsIn(folder).filter(({ name }) => name.startsWith('test/'));
  expect(found.map((each) => argumentsOf(each).slice(1))).toEqual([
    ['run', '--project=long', 'test/new.long.ts'],
  ]);
});
