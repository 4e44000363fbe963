import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Profile } from '../../checker/index.ts';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';
import { violations } from './json-schema.ts';
import type { Schema } from './json-schema.ts';

const schema = JSON.parse(
  readFileSync(new URL('../../docs/check-report.schema.json', import.meta.url), 'utf8'),
) as Schema;
const counter = (): string => folderWith({ 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig });
const searching = '\\E i \\in x..10000000 : i = x';

describe('check --profile', () => {
  it('prints a table before the verdict', async () => {
    const { out, code } = await runIn(counter(), 'check', 'Counter.tla', '--profile');
    expect(code).toBe(0);
    expect(out).toMatch(/^Profile: \d+\.\d s\n +time +calls\n/);
    expect(out).toMatch(/\d % +\d+ {2}label raiser\.put +Counter\.tla:15:3\n/);
    expect(out).toMatch(/\d % +start-up\n[^]*No call left the fast path\.\n[^]*Nothing wrong was found\n$/);
  });

  it('prints the place, the cause and the remedy of slow calls', async () => {
    const folder = folderWith({
      'Slow.tla': `---- MODULE Slow ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nInv == ${searching}\n====`,
    });
    const { out } = await runIn(folder, 'check', 'Slow.tla', '--inv', 'Inv', '--profile');
    expect(out).toContain(
      `Left the fast path:\n  invariant Inv, in 2 of 2 calls\n    at ${searching} (Slow.tla:6:8)\n    This needs a set`,
    );
    expect(out).toContain('    hint: Build only');
  });

  it('matches the schema of --json', async () => {
    const { report } = await jsonOf(counter(), 'check', 'Counter.tla', '--profile', '--inv', searching);
    expect(violations(schema, report)).toEqual([]);
    expect((report['profile'] as Profile).spec.filter(({ slowPath }) => slowPath !== null)).toHaveLength(1);
  });

  it.each([['--init-cfg'], ['--engine', 'tlc'], ['--replay', 'trace.json']])(
    'refuses %s',
    async (...args) => {
      const { code, error } = await runIn(counter(), 'check', 'Counter.tla', '--profile', ...args);
      expect({ code, error }).toEqual({
        code: 2,
        error: expect.stringContaining('--profile cannot be combined'),
      });
    },
  );
});
