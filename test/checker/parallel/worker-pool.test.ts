import { describe, expect, it } from 'vitest';
import { Source } from '../../../compiler/index.ts';
import type { SpecTexts } from '../../../checker/index.ts';
import { checkModel, prepareModel } from '../../../checker/index.ts';
import { startWorkers } from '../../../checker/internals.ts';
import { pluscal } from '../model/specs.ts';

const algorithm = `
process p \\in 1..2
variable n = 0;
begin
a: while n < Most do n := n + 1; end while;
end process`;

function textsOf(algorithmText: string, modules: Readonly<Record<string, string>>): SpecTexts {
  return {
    source: new Source('Spec.tla', pluscal(algorithmText).replace('EXTENDS ', 'EXTENDS Bounds, ')),
    findModule: (name) => {
      const text = modules[name];
      return text === undefined ? undefined : new Source(`${name}.tla`, text);
    },
    config: undefined,
  };
}

const bounds = { Bounds: '---- MODULE Bounds ----\nMost == 4\n====' };

describe('a pool of threads started before the model is built', () => {
  it('the pool joins the search', async () => {
    const texts = textsOf(algorithm, bounds);
    const pool = startWorkers(texts, 2);
    try {
      const { value } = prepareModel(texts);
      if (value === undefined) throw new Error('no model');
      const { report } = await checkModel(value, { workers: 2, pool });
      expect(report).toMatchObject({ result: 'ok', distinct: 36, workers: 2 });
      // The search has taken the threads.
      expect(pool?.isFreeFor(2)).toBe(false);
    } finally {
      await pool?.end();
    }
  });

  it('the pool is not used for a search by more workers', async () => {
    const pool = startWorkers(textsOf(algorithm, bounds), 2);
    expect(pool?.isFreeFor(3)).toBe(false);
    await pool?.end();
  });

  it('no pool starts for one worker', () => {
    expect(startWorkers(textsOf(algorithm, bounds), 1)).toBeUndefined();
  });
});
