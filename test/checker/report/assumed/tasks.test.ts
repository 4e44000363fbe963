import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

function calling(results: string, use: string, units = ''): Case {
  return {
    algorithm: tla`define { ${units} Unused == 0 }
      archetype A(ref work) variables r = Ok(0), n = 0; { start: work := 1; take: r := work; use: ${use}; }
      fair process (P = 1) == instance A(NewTask(${results})) mapping @1 via Task;`,
  };
}

describe('a task whose results list no failure', () => {
  it('fails all the same, and a note explains the counterexample', async () => {
    const { result, notes } = await reportOf(calling('{Ok(3)}', 'n := r.value'));
    expect(result).toBe('error');
    expect(notes).toEqual([expect.stringMatching(/A.work list no failure.*Failed\("any error"\)$/)]);
  });

  it('passes without a note if the code handles a failure', async () => {
    const { result, noteDetails } = await reportOf(
      calling('{Ok(3)}', 'if (r.ok) { n := r.value } else { n := 1 }'),
    );
    expect(result).toBe('ok');
    expect(noteDetails.filter(({ doubtsVerdict }) => doubtsVerdict)).toEqual([]);
  });

  it('is explained if its results are no records', async () => {
    const { result, notes } = await reportOf(calling('{1}', 'skip'));
    expect(result).toBe('error');
    expect(notes).toEqual([expect.stringContaining('as Ok(1)')]);
  });

  it('never ends if it has no result at all', async () => {
    const given = { ...calling('{}', 'skip'), options: { invariants: ['pc[1] # "use"'] } };
    expect((await reportOf(given)).result).toBe('ok');
  });
});

describe('a task that lists failures', () => {
  const declined = '{Ok(3), Failed("declined")}';

  it('gets no further one', async () => {
    const given = {
      ...calling(declined, 'skip'),
      options: { invariants: ['r.ok \\/ r.error = "declined"'] },
    };
    expect((await reportOf(given)).result).toBe('ok');
  });

  it.each<[string, string?]>([
    [tla`n := IF ~r.ok /\ r.error = "declined" THEN 0 ELSE r.value`],
    [tla`n := IF r = Failed("declined") THEN 0 ELSE r.value`],
    [tla`n := IF r # Failed("declined") THEN r.value ELSE 0`],
    [tla`n := IF r.ok THEN 0 ELSE Advice[r.error]`, 'Advice == [declined |-> 1]'],
    [tla`assert r.ok \/ Is(r, "declined")`, 'Is(result, text) == result.error = text'],
    [tla`assert r.ok \/ r.error \in Known`, 'Known == {"declined"}'],
  ])('is doubted if the code tests for each: %s', async (use, units) => {
    expect(await notesOf('task-error', calling(declined, use, units))).toEqual([
      expect.stringContaining('A.work fails only with "declined"'),
    ]);
  });

  it('is doubted with settings if the code tests for a named set of them', async () => {
    const given = calling(declined, tla`n := IF r \in Outcomes THEN 0 ELSE 1`, `Outcomes == ${declined}`);
    expect(await notesOf('task-error', { ...given, options: await withSettings('{}') })).toEqual([
      expect.stringContaining('A.work fails only with "declined"'),
    ]);
    expect(await notesOf('task-error', given)).toEqual([]);
  });

  it.each([
    [
      '{Ok(3), Failed("declined"), Failed("other")}',
      tla`n := IF ~r.ok /\ r.error = "declined" THEN 0 ELSE 1`,
    ],
    [declined, 'n := IF r.ok THEN 0 ELSE Len(r.error)'],
    [declined, 'n := IF r.ok \\/ ToString(n) = "declined" THEN 0 ELSE Len(r.error)'],
    ['{Ok(3), [ok |-> FALSE]}', 'skip'],
  ])('needs no note if one of %s stands for the others', async (results, use) => {
    expect(await notesOf('task-error', calling(results, use))).toEqual([]);
  });
});

describe('an error that no task lists', () => {
  const listed = '{Ok(3), Failed("declined"), Failed("down")}';
  const paying = (annotation: string, use: string, task = 'NewTask(Outcomes)', index = ''): Case => ({
    algorithm: tla`define { Outcomes == ${listed}  Status == [declined |-> 402] }
      \* ${annotation}
      archetype A(ref work${index && '[_]'}, ref out) variables r = Ok(0), counts = [declined |-> 0, down |-> 0]; {
        start: work${index} := 1; take: r := work${index}; use: ${use}; }
      fair process (P = 1) == instance A(${task}, <<>>) mapping @1${index && '[_]'} via Task mapping @2 via OutputChannel;`,
    options: { properties: ['Termination'] },
  });

  it.each([
    ['the list is also a type', paying('@writes A.out: Outcomes', 'out := r'), /A.use .* fails/],
    [
      'it belongs to a map of tasks',
      paying('@writes A.out: Outcomes', 'out := r', tla`[i \in 1..2 |-> NewTask(Outcomes)]`, '[2]'),
      /A.use .* fails/,
    ],
    [
      'another task of its map lists a result that is no record',
      paying('@writes A.out: Outcomes', 'out := r', '<<NewTask(Outcomes), NewTask({1})>>', '[1]'),
      /A.use .* fails/,
    ],
    [
      'a table has the errors that the code does not test for',
      paying('', tla`out := IF r.ok THEN 200 ELSE IF r.error = "down" THEN 504 ELSE Status[r.error]`),
      /A.use .* fails/,
    ],
    [
      'an update misses its table',
      paying('', tla`if (~r.ok /\ r.error # "down") { counts[r.error] := 1 }`),
      /misses its table/,
    ],
    [
      'a table lacks an error that only the code names',
      paying('', tla`out := IF ~r.ok /\ r.error \in {"declined", "timeout"} THEN Status[r.error] ELSE 0`),
      /A.use .* fails/,
    ],
    [
      'the code cuts a prefix from it',
      paying('', tla`out := IF r.ok THEN "" ELSE SubSeq(r.error, 1, 4)`),
      /A.use .* fails/,
    ],
    ['the code needs it to be short', paying('', tla`assert r.ok \/ Len(r.error) <= 16`), /A.use .* fails/],
    ['the process then waits for ever', paying('', tla`await r \in Outcomes`), /Termination fails/],
  ])('is doubted if %s', async (_, given, symptom) => {
    expect(await notesOf('task-error', given)).toEqual([expect.stringMatching(symptom)]);
  });

  it('needs no note if the code handles one that only it names', async () => {
    const given = paying('', tla`out := IF ~r.ok /\ r.error \in {"timeout", ""} THEN 504 ELSE 0`);
    expect((await reportOf(given)).notes).toEqual([]);
  });

  it('is named if a loop goes on until an error repeats', async () => {
    const retrying = paying(
      '',
      tla`if (~r.ok /\ r.error \notin seen) { seen := seen \cup {r.error}; goto start }`,
    );
    const algorithm = retrying.algorithm.replace('r = Ok(0),', 'r = Ok(0), seen = {},');
    expect(await notesOf('scope', { ...retrying, algorithm })).toEqual([
      expect.stringContaining('Real ones may differ each time'),
    ]);
    expect(await notesOf('scope', { algorithm })).toEqual([]);
  });

  it('is also tried if the listed errors are numbers', async () => {
    const { algorithm } = paying('@writes A.out: Outcomes', 'out := r');
    const numbered = algorithm.replace(listed, '{Ok(3), Failed(402)}');
    expect(await notesOf('task-error', { algorithm: numbered })).toEqual([
      expect.stringMatching(/A.use .* fails/),
    ]);
  });

  describe('and a claim on states', () => {
    const shipping = (options: Case['options']): Case => ({
      ...paying('', tla`if (r.ok \/ r.error \notin DOMAIN counts) { out := "shipped" }`),
      units: tla`PaidFirst == out # <<>> => r.ok
        TypeOk == r \in Outcomes \cup {Ok(0)}
        Both == TypeOk /\ PaidFirst
        Asserted == Assert(TypeOk, "type")
        Partial == r.ok \/ counts[r.error] = 0
        OfOneError == r.ok \/ r.error = "down" \/ r.error = "declined"`,
      options,
    });

    it.each([
      { invariants: ['PaidFirst'] },
      { invariants: ['TypeOk', 'Partial', 'PaidFirst'] },
      { invariants: ['Both'] },
      { properties: ['[]PaidFirst'] },
    ])('is doubted if it breaks the claim: %j', async (options) => {
      expect(await notesOf('task-error', shipping(options))).toEqual([
        expect.stringMatching(/then \S*(PaidFirst|Both) is violated/),
      ]);
    });

    describe('that only the code names', () => {
      const forgiving = (invariant: string): Case => ({
        ...shipping({ invariants: [invariant] }),
        algorithm: paying('', tla`if (r.ok \/ r.error = "timeout") { out := "shipped" }`).algorithm,
      });

      it.each(['PaidFirst', 'Both'])('is doubted if it breaks the invariant %s', async (invariant) => {
        expect(await notesOf('task-error', forgiving(invariant))).toEqual([
          expect.stringContaining(`such as "timeout", and then ${invariant} is violated`),
        ]);
      });

      it('needs no note for a type, also if its text is other data too', async () => {
        const { algorithm } = paying('', tla`if (~r.ok /\ r.error = "timeout") { out := "timeout" }`);
        const invariants = [tla`<<r, out>> \in (Outcomes \cup {Ok(0)}) \X Seq({"timeout"})`];
        expect(await notesOf('task-error', { algorithm, options: { invariants } })).toEqual([]);
      });
    });

    it('is doubted in a model that is too large for a whole second search', async () => {
      const given = shipping({ invariants: ['PaidFirst'] });
      const algorithm = tla`${given.algorithm} process (Q \in 2..3) variables n = 0; { count: while (n < 20) { n := n + 1 } }`;
      const report = await reportOf({ ...given, algorithm });
      expect(report.statistics?.generated).toBeGreaterThan(5_000);
      expect(report.notes).toContainEqual(expect.stringContaining('PaidFirst is violated'));
    });

    it.each(['TypeOk', 'Asserted', 'Partial', 'OfOneError'])(
      'needs no note if %s only repeats the list',
      async (invariant) => {
        expect((await reportOf(shipping({ invariants: [invariant] }))).notes).toEqual([]);
      },
    );

    describe('that joins a type and a right claim', () => {
      const statusOf = tla`IF r.ok THEN 200 ELSE IF r.error \in DOMAIN Status THEN Status[r.error] ELSE 500`;
      const answering = paying('', `out := ${statusOf}`);
      const units = tla`TypeOk == r \in Outcomes \cup {Ok(0)}
        Right == out # <<>> => out[1] = ${statusOf}
        Inv == TypeOk /\ Right`;

      it.each([
        { invariants: ['Inv'] },
        { invariants: [tla`\A n \in 1..2 : LET Both == Right /\ TypeOk IN n > 0 /\ Both`] },
        { invariants: ['pc[1] = "Done" => Inv'] },
        { properties: ['[]Inv'] },
      ])('needs no note: %j', async (options) => {
        expect((await reportOf({ ...answering, units, options })).notes).toEqual([]);
      });
    });

    it('needs no note if a table or a set only grows by the error', async () => {
      const counting = paying('', tla`if (~r.ok) { counts := r.error :> 1 @@ counts }`);
      const invariants = [tla`counts \in [declined : Nat, down : Nat]`, 'Cardinality(DOMAIN counts) <= 2'];
      expect((await reportOf({ ...counting, options: { invariants } })).notes).toEqual([]);
    });

    it('needs no note if each of two tasks has a type with its own list', async () => {
      const algorithm = tla`archetype A(ref work) variables r = Ok(0); { start: work := 1; take: r := work }
        process (P \in 1..2) == instance A(NewTask(Outcomes(self))) mapping @1 via Task;`;
      const invariants = [tla`\A p \in 1..2 : r[p] \in Outcomes(p)`];
      const define = tla`define { Outcomes(p) == {Ok(0), Failed(<<"late", "lost">>[p])} }`;
      const report = await reportOf({ algorithm: `${define} ${algorithm}`, options: { invariants } });
      expect(report.notes).toEqual([]);
    });

    it('needs no note if a type has the listed errors inside longer texts', async () => {
      const logging = paying('', tla`if (~r.ok) { out := "failed: " \o r.error }`);
      const invariants = [tla`out \in Seq({"failed: declined", "failed: down"})`];
      expect((await reportOf({ ...logging, options: { invariants } })).notes).toEqual([]);
    });

    it.each([tla`out # <<>> => r.ok \/ r.error = "down"`, tla`out # <<>> => r.ok \/ counts[r.error] = 1`])(
      'names an invariant that may be wrong or only meant for the list: %s',
      async (invariant) => {
        const { noteDetails } = await reportOf(shipping({ invariants: [invariant] }));
        expect(noteDetails).toMatchObject([{ kind: 'scope', text: expect.stringContaining('may not hold') }]);
      },
    );

    it('judges a property of steps in the same way', async () => {
      expect(await notesOf('task-error', shipping({ properties: ['[][r.ok]_out'] }))).toEqual([
        expect.stringContaining('is violated'),
      ]);
      expect((await reportOf(shipping({ properties: [tla`[][r' \in Outcomes]_r`] }))).notes).toEqual([]);
    });

    it('is doubted if the lists of other tasks allow too many readings', async () => {
      const given = shipping({ invariants: ['PaidFirst'] });
      const algorithm = tla`${given.algorithm.replace('archetype A', 'archetype B(ref work) { idle: await FALSE; work := 1 } archetype A')}
        process (Q \in 2..4) == instance B(NewTask({Failed(ToString(<<self, n>>)) : n \in 1..5})) mapping @1 via Task;`;
      expect(await notesOf('task-error', { ...given, algorithm })).toEqual([
        expect.stringContaining('is violated'),
      ]);
    });

    it.each([tla`~r.ok /\ r.error = "down"`, 'r = Failed("down")'])(
      'is not doubted because a type lists the errors beside %s',
      async (test) => {
        const { algorithm } = paying('', `if (${test}) { out := "later" }`);
        expect(await notesOf('task-error', { ...shipping({ invariants: ['TypeOk'] }), algorithm })).toEqual(
          [],
        );
      },
    );
  });

  it('gives a trace if it is added as the note says', async () => {
    const waiting = (task: string): Case => paying('', tla`await r \in Outcomes`, task);
    const [text = ''] = await notesOf('task-error', waiting('NewTask(Outcomes)'));
    const [advised = ''] = /\\cup \{.*\}/.exec(text) ?? [];
    expect((await reportOf(waiting(`NewTask(Outcomes ${advised})`))).result).toBe('property');
  });

  it('needs no note if the type accepts any string', async () => {
    expect((await reportOf(paying('@writes A.out: Results(Nat)', 'out := r'))).notes).toEqual([]);
  });
});

describe('@fair', () => {
  const racing = (afterTimeout: string): Case => ({
    algorithm: tla`archetype A(ref work, ref timer) variables r = Ok(0); {
        start: work := 1;
        wait:
          \* @fair
          either { r := work; goto Done } or { await timer; timer := FALSE };
        late: ${afterTimeout};
      }
      fair process (P = 1) == instance A(NewTask({Ok(1), Failed("down")}), NewTimer) mapping @1 via Task mapping @2 via Timer;`,
    options: { properties: ['Termination'] },
  });

  it('does not let a task beat its timeout', async () => {
    expect((await reportOf(racing('r := work; goto start'))).result).toBe('property');
  });

  it('lets a task end that is awaited again and again', async () => {
    expect((await reportOf(racing('goto wait'))).result).toBe('ok');
  });
});

describe('a deadline on the clock', () => {
  const eitherOfBoth = 'either { r := work; goto Done } or { await clock >= due }';
  const racing = (afterTimeout: string, wait = eitherOfBoth): Case => ({
    algorithm: tla`archetype A(ref work, ref clock) variables r = Ok(0), due = 0, tries = 0; {
        start: work := 1; due := clock + 1;
        wait: ${wait};
        late: r := work; ${afterTimeout};
      }
      fair process (P = 1) == instance A(NewTask({Ok(1), Failed("down")}), NewClock(2)) mapping @1 via Task mapping @2 via Clock;`,
    options: { properties: ['Termination'] },
  });

  it('is doubted in another unit of time', async () => {
    const given = racing('goto start');
    const algorithm = given.algorithm.replace(/clock (\+|>=)/g, '(clock \\div 2) $1');
    expect(await notesOf('race', { ...given, algorithm })).toHaveLength(1);
  });

  it('is doubted if the task is started again for ever', async () => {
    expect(await notesOf('race', racing('goto start'))).toEqual([
      expect.stringContaining('an attempt beats the deadline in A.wait'),
    ]);
    expect(await notesOf('race', racing('if (clock > due) { goto start }', 'skip'))).toHaveLength(1);
  });

  it('is doubted in a procedure that its caller repeats', async () => {
    const algorithm = tla`procedure Try(ref work, ref clock, ref isDone) variables due = 0, r; {
        start: work := 1; due := clock + 1;
        wait: either { r := work; isDone := TRUE; return } or { await clock >= due };
        late: r := work; return;
      }
      archetype A(ref work, ref clock) variables got = FALSE; { loop: while (~got) { call Try(ref work, ref clock, ref got) } }
      fair process (P = 1) == instance A(NewTask({Ok(1), Failed("down")}), NewClock(2)) mapping @1 via Task mapping @2 via Clock;`;
    expect(await notesOf('race', { algorithm, options: { properties: ['Termination'] } })).toHaveLength(1);
  });

  it.each([
    ['if (reply # n) { goto wait }', 'an attempt beats the deadline'],
    ['skip', 'a search without that end stopped'],
  ])('is doubted for a numbered request: %s', async (onReply, reason) => {
    const algorithm = tla`archetype Client(ref net[_], ref clock) variables n = 0, due = 0; {
        ask: n := n + 1; net[2] := n; due := clock + 1;
        wait: either { with (reply = net[self]) { ${onReply} } } or { await clock >= due; goto ask };
      }
      archetype Server(ref net[_]) { serve: while (TRUE) { net[1] := net[self] } }
      variables network = NewMailboxes(1..2);
      fair process (C = 1) == instance Client(ref network[_], NewClock(2)) mapping @1[_] via TcpMailbox mapping @2 via Clock;
      fair process (S = 2) == instance Server(ref network[_]) mapping @1[_] via TcpMailbox;`;
    expect(await notesOf('race', { algorithm, options: { properties: ['<>(pc[1] = "Done")'] } })).toEqual([
      expect.stringContaining(reason),
    ]);
  });

  it.each([
    'skip',
    'if (tries = 0) { tries := 1; goto start }',
    'tries := tries + 1; if (tries < 2) { goto start }',
    'if (clock < 2) { goto start }',
  ])('needs no note if the attempts end: %s', async (code) => {
    expect(await notesOf('race', racing(code))).toEqual([]);
  });
});

describe('a listed error that is no string', () => {
  it.each([
    ['Failed(404), Failed(503)', 'r.error >= 500'],
    ['Failed(404), Failed(503)', 'r.error = 503'],
    ['Failed(404), Failed(503)', 'r = Failed(503)'],
    ['Failed(<<4, 0>>)', 'r.error[2]'],
    ['Failed([isFinal |-> TRUE])', 'r.error.isFinal'],
  ])('is doubted if the code examines it: %s with %s', async (failures, test) => {
    expect(
      await notesOf('task-error', calling(`{Ok(0), ${failures}}`, `if (~r.ok) { n := ${test} }`)),
    ).toEqual([expect.stringContaining('A real error is always a string')]);
  });

  it('needs no note if the code only passes it on', async () => {
    expect(
      await notesOf(
        'task-error',
        calling('{Ok(0), Failed(404)}', 'if (~r.ok) { n := <<r.error>>; assert n # <<>> }'),
      ),
    ).toEqual([]);
  });
});
