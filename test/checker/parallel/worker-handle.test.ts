import { describe, expect, it } from 'vitest';
import { Source } from '../../../compiler/index.ts';
import type { SpecTexts } from '../../../checker/index.ts';
import { checkModel, prepareModel, startCrew } from '../../../checker/index.ts';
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

describe('a crew of threads started before the model is built', () => {
  it('the crew joins the search', async () => {
    const texts = textsOf(algorithm, bounds);
    const crew = startCrew(texts, 2);
    try {
      const { value } = prepareModel(texts);
      if (value === undefined) throw new Error('no model');
      const { report } = await checkModel(value, { workers: 2, crew });
      expect(report).toMatchObject({ result: 'ok', distinct: 36, workers: 2 });
      // The search has taken the threads.
      expect(crew?.take(2)).toBeUndefined();
    } finally {
      await crew?.end();
    }
  });

  it('the crew is not used for a search by more workers', async () => {
    const crew = startCrew(textsOf(algorithm, bounds), 2);
    expect(crew?.take(3)).toBeUndefined();
    await crew?.end();
  });

  it('no crew starts for one worker', () => {
    expect(startCrew(textsOf(algorithm, bounds), 1)).toBeUndefined();
  });
});
