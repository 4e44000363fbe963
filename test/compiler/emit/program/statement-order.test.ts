/**
 * A model and a program come from one lowering, so they can agree and both be wrong. Here both are compared with the plain
 * meaning of random statements. That tests lazy values, the order of reads and writes, copies, and the undoing of a branch.
 */
import { expect, it } from 'vitest';
import { toTlaString, toValue } from '../../../../runtime/index.ts';
import type { Value } from '../../../../runtime/index.ts';
import { sized } from '../../../bulk.ts';
import { checked } from '../../../checker/checked.ts';
import { load, run, spec } from '../harness.ts';
import { RandomStatements, definitions, places } from './random-statements.ts';
import type { Expression, State, Statement } from './random-statements.ts';

const tla = String.raw;

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? sized(20, 400));
const rounds = 3;

/** Every place has its own value, so that a mix-up shows. */
function initialState(size: number): State {
  const lists = [...places.table, ...places.queue, ...places.set, 'cells'];
  const listFrom = (first: number): readonly number[] => Array.from({ length: size }, (_, at) => first + at);
  return { count: 1, sharedCount: 2, ...Object.fromEntries(lists.map((place, at) => [place, listFrom(at)])) };
}

function valueAt(state: State, place: string): Value {
  const value = state[place] as number | readonly number[];
  return toValue(places.set.includes(place) ? new Set(value as readonly number[]) : value);
}

const parameters =
  'ref sharedCount, ref sharedTable, ref sharedQueue, ref sharedSet, ref rows[_], ref cells[_], ref out, given';

interface Case {
  readonly steps: readonly Statement[];
  readonly first: Expression<readonly number[]>;
  readonly size: number;
  readonly isInProcedure: boolean;
}

function specOf({ steps, first, size, isInProcedure }: Case, start: State, expected: string): string {
  const at = (place: string): string => toTlaString(valueAt(start, place));
  const locals = ['count', 'mine', 'spare', 'queue', 'set'].map((name) => `${name} = ${at(name)}`);
  const variables = `variables round = 0, ${locals.join(', ')},
    pair = [left |-> ${at('pair.left')}, right |-> ${at('pair.right')}], first = ${first.text};`;
  const body = tla`again: while (round < ${rounds}) {
      round := round + 1;
      ${steps.map(({ text }, position) => `step${position}: ${text};`).join('\n')}
    };
    report: out := <<${Object.values(places).flat().join(', ')}, [at \in 1..Size |-> cells[at]], first>>;`;
  const code = isInProcedure
    ? `procedure Work(${parameters} = ${at('given')}) ${variables} { ${body} return; }
      archetype A(${parameters}) { start: call Work(${parameters}); }`
    : `archetype A(${parameters}) ${variables} { ${body} }`;
  return spec(
    tla`${code}
    variables n = ${at('sharedCount')}, t = ${at('sharedTable')}, q = ${at('sharedQueue')}, s = ${at('sharedSet')},
      r = <<${at('rows[1]')}, ${at('rows[2]')}>>, c = ${at('cells')}, result = <<>>;
    process (P = 1) == instance A(ref n, ref t, ref q, ref s, ref r[_], ref c[_], ref result, ${at('given')});`,
    {
      extends: 'Integers, Sequences, FiniteSets, SequencesExt',
      before: `Size == ${size}${definitions}`,
      after: `Right == pc[1] = "Done" => result = ${expected}`,
    },
  );
}

it.each(Array.from({ length: count }, (_, offset) => firstSeed + offset))(
  'the statements of seed %i keep their meaning',
  async (seed) => {
    // Longer tables have another representation.
    const size = seed % 4 === 0 ? 70 : 3;
    const statements = new RandomStatements(seed, size);
    const steps = [statements.step(), statements.step(), statements.step()];
    const first = statements.initialTable();
    const start = initialState(size);
    const end = Array.from({ length: rounds }, () => steps)
      .flat()
      .reduce((state, step) => step.after(state), start);
    const reported = [...Object.values(places).flat(), 'cells'];
    const expected = toTlaString(
      toValue([...reported.map((place) => valueAt(end, place)), first.valueIn(start)]),
    );
    const text = specOf({ steps, first, size, isInProcedure: seed % 3 === 0 }, start, expected);

    const shared = ['sharedCount', 'sharedTable', 'sharedQueue', 'sharedSet', 'cells'];
    const { refs, error } = await run(load(text), 'A', {
      refs: {
        ...Object.fromEntries(shared.map((place) => [place, valueAt(start, place)])),
        rows: toValue([valueAt(start, 'rows[1]'), valueAt(start, 'rows[2]')]),
        out: 0,
      },
      values: { given: valueAt(start, 'given') },
    });
    expect(error, text).toBeUndefined();
    expect(toTlaString(refs['out'] as Value), text).toBe(expected);
    expect((await checked(text, 'INVARIANT Right')).result, text).toBe('ok');
  },
);
