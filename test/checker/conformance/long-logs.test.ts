import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import type { ConformanceReport } from '../../../checker/index.ts';
import { windowLines } from '../../../checker/conformance/steps/step-search.ts';
import { parsed } from './mail.ts';
import { jsonLines, plainSpec } from './review.ts';

/** The first step makes a choice that only the last line shows. */
const spec = plainSpec(`VARIABLES n, secret
Init == n = 0 /\\ secret = 0
Tick == n' = n + 1 /\\ IF n = 0 THEN secret' \\in 1..3 ELSE UNCHANGED secret
Next == Tick`);
const length = 2 * windowLines + 100;

function endingIn(secret: number): ConformanceReport {
  const ticks = Array.from({ length }, (_, line) => ({
    action: 'Tick',
    vars: line === length - 1 ? { secret } : {},
  }));
  return validateRun(spec, parsed([['run.log', jsonLines(ticks)]]));
}

describe('a log that is longer than the search can go back', () => {
  it('conforms if its last line needs another choice in its first', () => {
    expect(endingIn(3)).toMatchObject({ result: 'conforms', events: length, coverage: [{ events: length }] });
  });

  it('is rejected at its last line if no choice fits', () => {
    expect(endingIn(4)).toMatchObject({
      result: 'differs',
      events: length - 1,
      differences: [{ line: length }],
    });
  });
});
