import { describe, expect, it } from 'vitest';
import { checked } from '../checked.ts';

const spec = String.raw`---- MODULE Spec ----
EXTENDS Naturals, FiniteSets, TLC
CONSTANTS Ids, First
VARIABLES in, tries
Init == in = {} /\ tries = 0
Next == \E id \in Ids : in' = {id} /\ tries' = (tries + 1) % 3
Alike == Permutations(Ids)
Shown == in
Few == tries < 2
Rises == tries' > tries
One == Cardinality(in) <= 1
NotOnlyFirst == in # {First} \/ tries >= 0
NotOnlyChosen == in # {CHOOSE id \in Ids : TRUE} \/ tries >= 0
FirstMayStay == [][First \in in => tries' >= 0]_tries
====`;

async function notesWith(config: string): Promise<readonly string[]> {
  const base = 'INIT Init NEXT Next CONSTANTS Ids = {a, b} First = a';
  const report = await checked(spec, `${base} ${config}`, { requireCoverage: true });
  expect(report.result).toBe('ok');
  return report.notes;
}

describe('a check that passes', () => {
  it.each([
    ['INVARIANT One CONSTRAINT Few', 'Nothing beyond the constraint Few was checked'],
    ['INVARIANT One CONSTRAINT Few ACTION_CONSTRAINT Rises', 'beyond the constraints Few, Rises was'],
    ['INVARIANT NotOnlyFirst SYMMETRY Alike', 'although the constant First singles out some'],
    ['INVARIANT NotOnlyChosen SYMMETRY Alike', 'although CHOOSE may single out one'],
    ['PROPERTY FirstMayStay SYMMETRY Alike', 'although the constant First singles out some'],
    ['INVARIANT One VIEW Shown', 'Assumed: states with the same VIEW'],
    ['PROPERTY FirstMayStay VIEW Shown', 'Assumed: states with the same VIEW'],
  ])('says what `%s` may hide, without a doubt', async (config, text) => {
    expect(await notesWith(config)).toEqual([expect.stringContaining(text)]);
  });

  it.each(['INVARIANT NotOnlyChosen', 'INVARIANT One SYMMETRY Alike'])(
    'has no such note for `%s`, which hides nothing',
    async (config) => {
      expect(await notesWith(config)).toEqual([]);
    },
  );
});
