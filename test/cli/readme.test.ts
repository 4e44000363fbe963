import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');

const marker = '<!-- example: countdown.tla -->';
const spec = /```tla\n(.*?)```/su.exec(readme.slice(readme.indexOf(marker)))?.[1] ?? 'no spec';
const command = /^npx mpcal-ts (check countdown\.tla .*)$/mu.exec(readme)?.[1]?.split(' ') ?? [];

describe('the countdown in the README', () => {
  it('satisfies its properties', async () => {
    expect(command).toContain('--prop');
    const { code } = await runIn(folderWith({ 'countdown.tla': spec }), ...command);
    expect(code).toBe(0);
  });

  it('violates Falls when it counts by two', async () => {
    const broken = spec.replace('left := left - 1', 'left := left - 2');
    const { code, out } = await runIn(folderWith({ 'countdown.tla': broken }), ...command);
    expect(code).toBe(12);
    expect(out).toContain('Falls');
  });

  it('may stutter without fairness', async () => {
    const unfair = spec.replace('fair process', 'process');
    const { code, out } = await runIn(folderWith({ 'countdown.tla': unfair }), ...command);
    expect(code).toBe(13);
    expect(out).toContain('Stuttering');
  });
});
