import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

/** The kind and the symptom of each note on a real start. */
async function symptomsOf(given: Case): Promise<readonly string[]> {
  const { result, noteDetails } = await reportOf(given);
  expect(result).toBe('ok');
  return noteDetails.flatMap(({ kind, text }) => {
    const symptom = /, and then (.*?)\. [A-Z]/.exec(text)?.[1];
    return symptom === undefined ? [] : [`${kind}: ${symptom.replace(/ \(Spec.*?\)/, '')}`];
  });
}

describe('a search with a real time', () => {
  const timing = (code: string, ...properties: string[]): Case => ({
    algorithm: `archetype A(ref clock) variables last = 0, n = 0; { a: ${code} }
      fair process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`,
    options: { properties },
  });

  it('doubts a property that needs a constant to lie in the future', async () => {
    const expiring = (never: number): Case =>
      timing(`last := ${never}; b: n := IF clock < last THEN 1 ELSE 2`, '<>(n = 1)');
    expect(await symptomsOf(expiring(2 ** 31 - 1))).toEqual(['short-clock: the property <>(n = 1) fails']);
    expect(await symptomsOf(expiring(2 ** 52))).toEqual([]);
  });

  it.each(['n <= 2', 'n < 99', 'n % 7 <= 2'])(
    'does not doubt %s, whose number may stand for a real time',
    async (guard) => {
      const given = timing(`n := clock; b: await ${guard}`, 'Termination');
      expect(await symptomsOf(given)).toEqual(['scope: the property Termination fails']);
    },
  );

  it('says so if a constraint excludes the real times', async () => {
    const notesWith = async (constraint: string): Promise<readonly string[]> =>
      (
        await reportOf({
          ...timing('last := clock'),
          units: `Small == ${constraint}`,
          config: 'CONSTRAINT Small',
        })
      ).notes;
    const unchecked: unknown = expect.stringContaining("the model's small times");
    expect(await notesWith('last < 9')).toContainEqual(unchecked);
    expect(await notesWith('n < 9')).not.toContainEqual(unchecked);
  });

  it.each([
    'n := clock - last; b: while (n > 0) { n := n - 1 }',
    'n := clock; b: while (last # n) { last := last + 1 }',
  ])('finds a loop that catches up from 0: %s', async (code) => {
    expect(await symptomsOf(timing(code))).toEqual(['scope: a loop runs far longer than in the model']);
    expect(await symptomsOf(timing(`last := clock; first: ${code}`))).toEqual([]);
  });

  it('ends at a step that walks through all times', async () => {
    const given = timing(tla`with (now = clock) { await \A t \in 0..now : t >= 0 }`);
    expect(await symptomsOf(given)).toEqual(['cut-short: some steps are too costly to try']);
  });

  it('names an update of a table that has only the times of the model', async () => {
    const given = timing(tla`n := [time \in 0..2 |-> 0]; b: n[clock] := 1`);
    expect(await symptomsOf(given)).toEqual(['scope: an update misses its table']);
  });

  it('finds an overflow behind a deadlock', async () => {
    const given = timing('either { b: await clock < 9 } or { c: skip; d: n := 10000; e: n := n * clock }');
    expect(await symptomsOf({ ...given, checksDeadlock: true })).toEqual([
      'short-clock: A.e computes a number beyond 2^53',
    ]);
  });
});

describe('a search with real ids', () => {
  const serving = (code: string, ...properties: string[]): Case => ({
    algorithm: tla`archetype A(ref api) variables c, n = 0, table = LET Ids == 1..2 IN [id \in Ids |-> 0]; { a: c := api; ${code} }
      fair process (P = 1) == instance A(NewEndpoint({"get"}, 1)) mapping @1 via Endpoint;`,
    options: { properties },
  });
  const lostUpdate = 'call-id: an update misses its table';
  const wide = tla`b: with (x \in 1..70) { n := x }; d: with (x \in 1..70) { n := 70 * n + x }; e: skip;`;

  it('doubts a step that fails', async () => {
    expect(await symptomsOf(serving('b: n := table[c.id]'))).toEqual(['call-id: A.b fails']);
    expect(await symptomsOf(serving('table := c.id :> 1; b: n := table[c.id]'))).toEqual([]);
  });

  it('needs no note if a small model has no deadlock with them', async () => {
    const given = { ...serving('b: skip'), checksDeadlock: true, options: { invariants: ['n = 0'] } };
    expect(await reportOf(given)).toMatchObject({ result: 'ok', notes: [] });
  });

  const claiming = async (code: string, claims: Case['options'], hasSettings = true): Promise<Case> => ({
    ...serving(code),
    options: { ...claims, ...(hasSettings && (await withSettings('{}'))) },
  });
  const limited = 'n := 100; b: table[1] := IF c.id <= n THEN 0 ELSE 1';

  it.each([{ invariants: ['table[1] = 0'] }, { properties: ["[][table' = table]_vars"] }])(
    'doubts with settings a claim that needs small ids, and names it without: %o',
    async (claims) => {
      expect(await symptomsOf(await claiming(limited, claims))).toEqual([
        expect.stringMatching(/^call-id: .* does not hold$/),
      ]);
      expect(await symptomsOf(await claiming(limited, claims, false))).toEqual([
        expect.stringMatching(/^scope: .* does not hold$/),
      ]);
    },
  );

  it('doubts with settings a step that waits for a small id', async () => {
    const given = await claiming('n := 100; b: await c.id <= n', { properties: ['Termination'] });
    expect(await symptomsOf(given)).toEqual(['call-id: the property Termination fails']);
  });

  it.each([
    ['n := c.id', tla`n \in 0..1`],
    ['table := c.id :> 1', tla`DOMAIN table \subseteq 1..2`],
  ])("excuses a claim that only describes the model's ids: %s", async (code, invariant) => {
    expect(await symptomsOf(await claiming(code, { invariants: [invariant] }))).toEqual([]);
  });

  it('gets to a late step of a large model', async () => {
    expect(await symptomsOf(serving(`${wide} f: n := table[c.id]`))).toEqual(['call-id: A.f fails']);
  });

  it('says so if it leaves out the claims or the deadlocks of a large model, or cannot change the INIT', async () => {
    const ownStart = {
      units: tla`Start == \E first \in {0} : Init /\ n = first`,
      config: 'INIT Start NEXT Next',
    };
    for (const given of [
      serving(wide, 'Termination'),
      { ...serving(wide), checksDeadlock: true },
      { ...serving(`${wide} f: if (c.id <= table[1]) { n := 0 }`), options: { invariants: ['n >= 0'] } },
      { ...serving('b: skip'), ...ownStart },
    ])
      expect((await reportOf(given)).notes).toContainEqual(
        expect.stringContaining("the model's small call ids"),
      );
  });

  it('needs no note on the invariants of a large model that compares no id with another value', async () => {
    expect((await reportOf({ ...serving(wide), options: { invariants: ['n >= 0'] } })).notes).toEqual([]);
  });

  it('finds a property that needs an update of a table', async () => {
    const given = serving('table[c.id] := 1; b: n := table[1] + table[2]', '<>(n = 1)');
    expect(await symptomsOf(given)).toEqual([lostUpdate]);
  });

  it.each([
    ['n := c.id; b: table[n] := 1', [lostUpdate]],
    ['table := LET Mark(id) == [table EXCEPT ![id] = 1] IN Mark(c.id)', [lostUpdate]],
    [`${wide} f: table[c.id] := 1`, [lostUpdate]],
    ['table := <<>>; b: table[c.id] := 1', []],
  ])('doubts an update that only a real id misses: %s', async (code, symptoms) => {
    expect(await symptomsOf(serving(code))).toEqual(symptoms);
  });

  it.each([
    ['', ''],
    ['[_]', ''],
    ['', 'mapping @2 via Persistent'],
    ['[_]', 'mapping @2[_] via Persistent'],
    ['[_]', 'mapping @2[_] via SharedVariable'],
  ])('doubts that update of ref table%s %s', async (index, mapping) => {
    const update = index === '' ? 'table := [table EXCEPT ![c.id] = 1]' : 'table[c.id] := 1';
    const algorithm = tla`archetype A(ref api, ref table${index}) variables c; { a: c := api; ${update} }
      variables seen = [id \in 1..2 |-> 0];
      process (P = 1) == instance A(NewEndpoint({"get"}, 1), ref seen${index}) mapping @1 via Endpoint ${mapping};`;
    expect(await notesOf('call-id', { algorithm })).toHaveLength(1);
  });

  it('lets an ordinary process keep a table by ids', async () => {
    const algorithm = tla`archetype A(ref api, ref last) { a: last := api.id }
      variables latest = 0, seen = [id \in 0..2 |-> 0];
      process (P = 1) == instance A(NewEndpoint({"get"}, 1), ref latest) mapping @1 via Endpoint;
      process (Observer = 2) { look: seen[latest] := 1 }`;
    expect(await symptomsOf({ algorithm })).toEqual([]);
  });
});

describe('a search with the real ids of two endpoints', () => {
  const one = 'NewEndpoint({"get"}, 1)';
  const layouts = [
    {
      params: 'ref first, ref second',
      variables: `left = ${one}, right = ${one}`,
      instance: 'A(ref left, ref right) mapping @1 via Endpoint mapping @2 via Endpoint',
      names: ['first', 'second', 'right'],
    },
    {
      params: 'ref api[_]',
      variables: tla`apis = [i \in 1..2 |-> ${one}]`,
      instance: 'A(ref apis[_]) mapping @1[_] via Endpoint',
      names: ['api[1]', 'api[2]', 'apis[2]'],
    },
  ] as const;

  describe.each(layouts)('$params', ({ params, variables, instance, names: [first, second, modelled] }) => {
    const serving = (code: string, options: Case['options']): Case => ({
      algorithm: tla`archetype A(${params}) variables id = 0, table = <<>>; {
          a: with (c = ${first}) { id := c.id };
          b: with (c = ${second}) { ${code} }
        }
        variables ${variables};
        fair process (P = 1) == instance ${instance};`,
      options,
    });
    const answered = `Cardinality(AnsweredCalls(${modelled})) = 1`;

    it.each([{ invariants: [`pc[1] = "Done" => ${answered}`] }, { properties: [`<>(${answered})`] }])(
      'doubts an answer at the wrong endpoint: %o',
      async (claims) => {
        const wrong = `${second} := [id |-> id, reply |-> 1]; id := c.id`;
        expect(await notesOf('call-id', serving(wrong, claims))).toHaveLength(1);
        const right = `id := c.id; ${second} := [id |-> id, reply |-> 1]`;
        expect(await notesOf('call-id', serving(right, claims))).toEqual([]);
      },
    );

    it('does not doubt, without settings, a claim that names a call by its id', async () => {
      const claims = { properties: [tla`<>(\E c \in AnsweredCalls(${modelled}) : c.id = 1)`] };
      const given = serving(`${second} := [id |-> c.id, reply |-> 1]`, claims);
      expect(await symptomsOf(given)).toEqual([expect.stringMatching(/^scope: /)]);
    });

    it.each([
      ['id := c.id', tla`id \in 0..1`],
      ['table := id :> 1 @@ c.id :> 1', tla`DOMAIN table \subseteq 1..2`],
    ])("excuses a claim that only describes the model's ids: %s", async (code, invariant) => {
      expect(await symptomsOf(serving(code, { invariants: [invariant] }))).toEqual([]);
    });
  });
});

describe('a spec with a clock and an endpoint', () => {
  const serving = (code: string): Case => ({
    algorithm: tla`define { Ids == 1..2 }
      archetype A(ref api, ref clock) variables c, n = 10000, table = [id \in Ids |-> 0]; { a: c := api; b: ${code} }
      fair process (P = 1) == instance A(NewEndpoint({"get"}, 1), NewClock(2)) mapping @1 via Endpoint mapping @2 via Clock;`,
  });

  it.each([
    ['n := clock', []],
    ['n := table[c.id] + clock', ['call-id: A.b fails']],
    ['if (clock < 2) { n := table[c.id] }', ['call-id: A.b fails']],
    ['n := n * clock', ['short-clock: A.b computes a number beyond 2^53']],
  ])('blames only the numbers that cause a fault: %s', async (code, symptoms) => {
    expect(await symptomsOf(serving(code))).toEqual(symptoms);
  });

  it('doubts an update of a table that has no real id', async () => {
    expect(await notesOf('call-id', serving('table[c.id] := clock'))).toHaveLength(1);
    const late = 'while (n > 0) { n := n - 1 }; d: table[c.id] := clock';
    expect(await notesOf('call-id', serving(late))).toHaveLength(1);
    expect(await notesOf('call-id', serving('n := <<c.id, 1>>; table[n[2]] := clock'))).toEqual([]);
    expect(await notesOf('call-id', serving('table := c.id :> 0 @@ table; d: table[c.id] := clock'))).toEqual(
      [],
    );
  });
});
