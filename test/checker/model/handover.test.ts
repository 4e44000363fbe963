import { expect, it } from 'vitest';
import type { BuiltModel, Model } from '../../../checker/model/index.ts';
import { fromPortable, toPortable } from '../../../checker/model/index.ts';
import { modelOfEntry, oracleEntries } from '../oracle-entries.ts';
import { explore, fingerprintText, modelOf } from './specs.ts';

/** Workers must agree on the order of successors too, because counterexamples are rebuilt from it. */
function behaviourOf(model: Model): unknown {
  const { states, violated } = explore(model);
  return { violated, fingerprints: states.map((state) => fingerprintText(model, state)) };
}

const handedOver = ({ lowered }: BuiltModel): Model => fromPortable(structuredClone(toPortable(lowered)));

const small = oracleEntries.filter(({ result, distinct = Infinity }) => result === 'ok' && distinct < 300);

it.each([...new Map(small.map((entry) => [entry.spec, entry]))])(
  'a worker gets the same model of %s',
  (_, entry) => {
    const { model } = modelOfEntry(entry);
    expect(behaviourOf(handedOver(model))).toEqual(behaviourOf(model));
  },
);

it('a worker gets instances, model values, symmetry and the options of the command line', () => {
  const model = modelOf({
    spec: String.raw`---- MODULE Spec ----
EXTENDS Naturals, TLC
CONSTANTS S, N
VARIABLES x, y
None == CHOOSE v : v \notin S
I == INSTANCE Inner WITH v <- x
Init == x = 2147483646 /\ y = None
Next == I!Up /\ y' \in S
Sym == Permutations(S)
====`,
    modules: {
      Inner: String.raw`---- MODULE Inner ---- EXTENDS Naturals CONSTANT N VARIABLE v Up == v - N < 2147483646 /\ v' = v + 1 ====`,
    },
    config: 'INIT Init NEXT Next CONSTANTS S = {a, b} None = None SYMMETRY Sym CHECK_DEADLOCK FALSE',
    overrides: { constants: ['N = 3'], invariants: ['y = None'], bigIntegers: true },
  });
  const copy = handedOver(model);
  expect(explore(copy)).toMatchObject({ distinct: 4, violated: 'y = None' });
  expect(copy.checksDeadlock).toBe(false);
  expect(behaviourOf(copy)).toEqual(behaviourOf(model));
});
