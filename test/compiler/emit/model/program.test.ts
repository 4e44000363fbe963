import { describe, expect, it } from 'vitest';
import { prepareModel } from '../../../../checker/index.ts';
import { Source } from '../../../../compiler/index.ts';

/** The impure operators of each phase, as in `steps: PrintT`. */
function impuritiesOf(units: string, config: string): readonly string[] {
  const text = `---- MODULE Spec ----\nEXTENDS Naturals, TLC\n${units}\n====\n`;
  const { value } = prepareModel({
    source: new Source('Spec.tla', text),
    findModule: () => undefined,
    config: new Source('Spec.cfg', config),
  });
  return (['initialValues', 'steps', 'formulas'] as const).flatMap((phase) =>
    (value?.model.impurities?.[phase] ?? []).map(({ operator }) => `${phase}: ${operator}`),
  );
}

describe('a model says in which phase it draws or prints', () => {
  it.each([
    [
      "Init == x = RandomElement({1})\nNext == x' = 1",
      'INIT Init NEXT Next',
      ['initialValues: RandomElement'],
    ],
    ["Init == x = 1\nNext == x' = RandomElement({x})", 'INIT Init NEXT Next', ['steps: RandomElement']],
    [
      "Init == x = 1\nNext == x' = 1\nInv == PrintT(x)",
      'INIT Init NEXT Next INVARIANT Inv',
      ['formulas: PrintT'],
    ],
  ])('%j', (units, config, expected) => {
    expect(impuritiesOf(`VARIABLE x\n${units}`, config)).toEqual(expected);
  });

  it('for an algorithm', () => {
    const algorithm = '(* --algorithm A { variables x = RandomElement({1}); { a: await PrintT(x) } } *)';
    expect(impuritiesOf(algorithm, 'SPECIFICATION Spec')).toEqual([
      'initialValues: RandomElement',
      'steps: PrintT',
    ]);
  });
});
