/** A clock that ends limits the number of timeouts, and a real one does not. */
import { describe, expect, it } from 'vitest';
import { programFactsOf } from '../../../../checker/report/assumed/index.ts';
import { modelOf } from '../../model/specs.ts';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

/** After each timeout, the process turns to some server. `story` lists those, and ends with 0 after an answer. */
function retrying(options: Case['options'], end = 2, answer = 'out := 0'): Case {
  return {
    algorithm: tla`archetype A(ref clock, ref out) variables deadline = 0, asked = <<>>, last = [at |-> 0]; {
        send: deadline := clock + 1; last := [at |-> clock];
        wait: either { ${answer} } or { await clock >= deadline; with (server \in 1..3) { out := server; asked := Append(asked, server) }; goto send }
      }
      variables story = <<>>;
      fair process (P = 1) == instance A(NewClock(${end}), ref story) mapping @1 via Clock mapping @2 via OutputChannel;`,
    units: tla`NeverSo == story # <<3, 1, 2, 0>>`,
    options,
  };
}

const doubtsOf = async (given: Case): Promise<readonly string[]> =>
  (await notesOf('short-clock', given)).filter((text) => text.includes('If it lasts'));

describe('an invariant that fails only after more timeouts', () => {
  it('is doubted, and a later end shows the trace', async () => {
    const options = { invariants: ['NeverSo'] };
    expect(await doubtsOf(retrying(options))).toEqual([
      expect.stringContaining('If it lasts one tick longer, NeverSo does not hold'),
    ]);
    expect((await reportOf(retrying(options, 3))).result).toBe('invariant');
  });

  it('is doubted as a part of a property', async () => {
    expect(await doubtsOf(retrying({ properties: [tla`[]NeverSo /\ <>(deadline > 0)`] }))).toHaveLength(1);
  });

  it('is doubted if it needs a far longer clock', async () => {
    expect(await doubtsOf(retrying({ invariants: ['NeverSo'] }, 1))).toEqual([
      expect.stringContaining('three times as long'),
    ]);
  });

  it('is doubted as a conjunct beside one that reads a time', async () => {
    expect(await doubtsOf(retrying({ invariants: [tla`deadline <= 3 /\ NeverSo`] }))).toHaveLength(1);
  });

  it('is doubted as a property of steps, and as an assertion', async () => {
    expect(await doubtsOf(retrying({ properties: ["[][NeverSo']_vars"] }))).toHaveLength(1);
    expect(await doubtsOf(retrying({}, 2, 'assert asked # <<3, 1, 2>>'))).toHaveLength(1);
  });

  it.each([
    tla`[][NeverSo']_vars /\ [][deadline' <= 3]_vars`,
    tla`[][deadline' <= 3 /\ NeverSo']_vars`,
    tla`[][(deadline <= 3 /\ NeverSo)']_vars`,
  ])('is doubted beside a conjunct that reads a time in %s', async (property) => {
    expect(await doubtsOf(retrying({ properties: [property] }))).toHaveLength(1);
    expect(
      await doubtsOf(retrying({ properties: [property.replace('NeverSo', '(story = story)')] })),
    ).toEqual([]);
  });

  it('is doubted with settings as a property of steps that then has no value', async () => {
    const properties = ["[][<<0, 0, 0>>[Len(asked') + 1] = 0]_asked"];
    expect(await doubtsOf(retrying({ ...(await withSettings('{}')), properties }))).toHaveLength(1);
    expect(await doubtsOf(retrying({ properties }))).toEqual([]);
    expect(await notesOf('scope', retrying({ properties }))).toContainEqual(
      expect.stringContaining('cannot be evaluated'),
    );
  });

  it('is doubted if the search meets a step that fails', async () => {
    const dividing = tla`out := 0 \div (IF asked = <<3, 1, 2>> THEN 0 ELSE 1)`;
    expect(await doubtsOf(retrying({ invariants: ['TRUE'] }, 2, dividing))).toEqual([
      expect.stringMatching(/A\.wait .* fails/u),
    ]);
  });

  it('is named as a risk if the model is too large to search again', async () => {
    expect(await notesOf('scope', retrying({ invariants: [tla`0 \notin DOMAIN story`] }, 5))).toContainEqual(
      expect.stringContaining('limits the number of timeouts'),
    );
  });

  it('is doubted beside one that only describes the bound', async () => {
    const invariants = [tla`deadline \in 0..3`, 'NeverSo'];
    expect(await doubtsOf(retrying({ invariants }))).toEqual([expect.stringContaining('NeverSo')]);
  });
});

it.each([
  tla`deadline \in 0..3`,
  tla`last \in [at : 0..2]`,
  tla`\A i \in DOMAIN story : i < Len(story) => story[i] > 0`,
])('longer clocks raise no doubt about %s', async (invariant) => {
  expect(await doubtsOf(retrying({ invariants: [invariant] }))).toEqual([]);
});

it('the outcome of a comparison with a time is no time', () => {
  const algorithm = tla`archetype A(ref clock) variables due = clock + 1, isLate = FALSE, misses = 0, waited = 0; {
      look: with (now = clock) { isLate := now >= due; misses := IF now > due THEN 1 ELSE 0; waited := (now - due) * 2 } }
    fair process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`;
  const spec = `---- MODULE Spec ----\nEXTENDS Resources\n(* --mpcal Spec { ${algorithm} } *)\n====`;
  const model = modelOf({ spec, config: 'SPECIFICATION Spec' });
  expect(programFactsOf(model)?.variablesApartFromClocks()).toEqual(['isLate', 'misses']);
});
