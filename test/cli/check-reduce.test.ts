import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';
import { violations } from './json-schema.ts';
import type { Schema } from './json-schema.ts';

const schema = JSON.parse(
  readFileSync(new URL('../../docs/check-report.schema.json', import.meta.url), 'utf8'),
) as Schema;

const folder = (): string =>
  folderWith({
    'Tally.tla': String.raw`---- MODULE Tally ----
EXTENDS Naturals
(* --algorithm Tally { variables total = 0;
  process (W \in 1..2) variables job = 0; { take: with (j \in 1..3) job := j; add: total := total + (job % 2); } } *)
====`,
  });

describe('check --reduce', () => {
  it('finds a trace that --replay accepts without it', async () => {
    const cwd = folder();
    const args = ['check', 'Tally.tla', '--inv', 'total < 2'];
    const { report } = await jsonOf(cwd, ...args, '--reduce');
    expect(report).toMatchObject({ result: 'invariant', reduced: true, traceLength: 5 });
    expect(violations(schema, report)).toEqual([]);
    writeFileSync(join(cwd, 'trace.json'), JSON.stringify(report));
    expect((await runIn(cwd, ...args, '--replay', 'trace.json')).code).toBe(12);
  });

  it('works with --profile', async () => {
    const { report } = await jsonOf(folder(), 'check', 'Tally.tla', '--reduce', '--profile');
    expect(report).toMatchObject({ result: 'ok', reduced: true, profile: expect.anything() });
  });

  it.each([['--init-cfg'], ['--engine', 'tlc'], ['--replay', 'trace.json']])(
    'refuses %s',
    async (...args) => {
      const { code, error } = await runIn(folder(), 'check', 'Tally.tla', '--reduce', ...args);
      expect({ code, error }).toEqual({
        code: 2,
        error: expect.stringContaining('--reduce cannot be combined'),
      });
    },
  );
});
