import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CheckOptions, CheckReport, SpecTexts } from '../../../checker/index.ts';
import {
  SpecProblem,
  checkModel,
  parseSettings,
  prepareModel,
  reportToJson,
} from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import { itInBulk } from '../../bulk.ts';

const tla = String.raw;

interface Case extends Omit<SpecTexts, 'source' | 'findModule' | 'config'> {
  readonly body?: string;
  readonly units?: string;
  readonly config?: string;
}

async function reportOf(
  { body, units = '', config = '', ...others }: Case,
  options: CheckOptions = {},
): Promise<CheckReport> {
  const algorithm =
    body === undefined
      ? ''
      : `(* --${body.includes('archetype') ? 'mpcal' : 'algorithm'} S { ${body.replaceAll('\n', ' ')} } *)`;
  const { value, diagnostics } = prepareModel({
    source: new Source(
      'S.tla',
      `---- MODULE S ----\nEXTENDS Resources CONSTANT Ids\n${algorithm}\n${units}\n====`,
    ),
    findModule: () => undefined,
    config: new Source('S.cfg', `CONSTANT Ids = {one, two} CHECK_DEADLOCK FALSE ${config}`),
    ...others,
  });
  if (value === undefined) throw new SpecProblem(diagnostics);
  return (await checkModel(value, options)).report;
}

async function unreachedIn(given: Case, options?: CheckOptions): Promise<readonly string[] | undefined> {
  const { unreached } = reportToJson(await reportOf(given, options));
  return unreached?.map(({ text, bounds }) =>
    [text, ...bounds.map(({ kind, name }) => `${kind} ${name}`).sort()].join(': '),
  );
}

const using = (macro: string, initial: string, code: string): Case => ({
  body: `archetype A(ref r) variables n = 0; { ${code} } variables v = ${initial};
    fair process (P = 1) == instance A(ref v) mapping v via ${macro};`,
});

describe('the code that never ran', () => {
  const code = `a: either { n := 1; } or { n := 2; } or { await n > 5; if (n = 6) { n := 0; }; };
    b: if (n = 1) { n := 3; } else if (n = 2) { n := 4; } else { skip; };
    c: if (n = 3) { n := 5; } else { n := 6; }; await n = 5;
    d: await n = 0;`;
  const plain = { body: tla`process (A \in Ids) variables n = 0; { ${code} }` };
  const modular = {
    body: tla`archetype A() variables n = 0; { ${code} } process (P \in Ids) == instance A();`,
  };
  const missed = ['branch 3 of the either in A.a', 'the else branch in A.b', 'the else branch in A.c', 'A.d'];
  const beside = { units: tla`VARIABLE h I == Init /\ h = 0 N == Next /\ h' = 1`, config: 'INIT I NEXT N' };

  it.each<[string, Case, CheckOptions?]>([
    ['packed code', plain],
    ['remembered steps', modular],
    ['the generated code', { ...plain, optimize: false }],
    ['a symmetry', { ...modular, units: 'Swaps == Permutations(Ids)', config: 'SYMMETRY Swaps' }],
    ['merged steps', modular, { reduce: true }],
    ['a variable beside the algorithm', { ...plain, ...beside }],
    ['that variable, in the generated code', { ...plain, ...beside, optimize: false }],
  ])('is the same with %s', async (_, given, options = {}) => {
    expect(await unreachedIn(given, options)).toEqual(missed);
  });

  itInBulk('is the same with threads', async () => {
    expect(await unreachedIn(plain, { workers: 2 })).toEqual(missed);
  });

  it('is the same after resuming', async () => {
    const saved: Uint8Array[] = [];
    const save: NonNullable<CheckOptions['checkpoint']>['save'] = async (pieces) => {
      for await (const piece of pieces) saved.push(piece.slice());
    };
    // A liveness check is saved once it has all its states, so the second search runs no step.
    const given = { ...plain, properties: [tla`<>(\A id \in Ids : n[id] = 0)`] };
    await reportOf(given, { checkpoint: { save, resumed: undefined, intervalSeconds: 1000 } });
    const resuming = (): CheckOptions => ({ checkpoint: { save: undefined, resumed: saved.values() } });
    expect(await unreachedIn(given, resuming())).toEqual(missed);

    saved[0] = new TextEncoder().encode(
      new TextDecoder().decode(saved[0]).replace(/,"branches":\[.*?\]/, ''),
    );
    expect((await reportOf(given, resuming())).notes.join()).toMatch(
      /^Never ran: A.d .*did not record them$/,
    );
  });

  it('takes a few lines, and fails a check that requires coverage', async () => {
    const { result, notes } = await reportOf({ ...plain, invariants: ['TRUE'] }, { requireCoverage: true });
    expect(result).toBe('incomplete');
    expect(notes.join('\n')).toMatch(
      /^Never ran: branch 3 of the either in A\.a \(S\.tla:3:\d+\), .*, and 1 more that --coverage lists$/,
    );
  });

  it('leaves out what has no code, must not run, or ran elsewhere', async () => {
    const body = `variables n = 0; macro Set(up) { if (up) { n := 1; } else { n := 2; } }
      { a: if (n = 0) { Set(TRUE); }; b: if (n = 1) { Set(FALSE); } else { assert FALSE; }; c: if (n = 7) { bad: assert FALSE; } }`;
    expect(await reportOf({ body, invariants: ['TRUE'] }, { requireCoverage: true })).toMatchObject({
      result: 'ok',
      notes: [],
      unreached: [],
    });
  });

  it.each([true, false])('is found among many branches (optimize: %s)', async (optimize) => {
    const branches = Array.from({ length: 70 }, (_, n) => `{ await ${n} # 65; }`).join(' or ');
    expect(await unreachedIn({ body: `{ a: either ${branches}; }`, optimize })).toEqual([
      'branch 66 of the either in S.a',
    ]);
  });

  it('includes steps that the specification forbids, and processes without an id', async () => {
    const body = tla`variables n = 0; process (P = 1) { a: either { n := 1; } or { n := 2; } } process (Q \in {}) { q: skip; }`;
    const given = { body, units: tla`N == Next /\ n' # 2`, config: 'INIT Init NEXT N' };
    expect(await unreachedIn(given)).toEqual(['branch 2 of the either in P.a', 'Q.q']);
  });
});

describe('the bound that cut code off', () => {
  const third = (access: string): string => `a: while (n < 3) { ${access}; n := n + 1; }; n := 0;`;
  const exit = 'the exit of the loop in A.a';
  const starts = using(
    'Persistent',
    '0',
    'a: n := r + 1; r := n; if (n = 2) { skip; } else if (n = 3) { skip; }',
  );

  it.each<[Case, ...string[]]>([
    [
      using('Clock', 'NewClock(3)', 'a: either { skip; } or { await r >= 86400000; assert FALSE; }'),
      'branch 2 of the either in A.a: clock v',
    ],
    [using('Clock', 'NewClock(3)', tla`a: n := r + 777; b: await r \in n..(n + 5);`), 'A.b: clock v'],
    [
      using('Clock', 'NewClock(3)', 'a: n := r; b: if (n > 500) { assert FALSE; }'),
      'the then branch in A.b: clock v',
    ],
    [using('Clock', 'NewClock(3)', 'a: await r < 0;'), 'A.a'],
    [using('Endpoint', 'NewEndpoint({1}, 2)', third('await r.request = 1')), `${exit}: calls v`],
    [using('InputChannel', 'NewInputChannel({1}, 2)', third('await r = 1')), `${exit}: inputs v`],
    [using('Channel', 'NewChannel(2)', third('r := 1')), `${exit}: capacity v`],
    [{ ...starts, restarts: 1 }, 'the then branch in A.a: restarts null'],
    [starts, 'the then branch in A.a: restarts null', 'the then branch in A.a: restarts null'],
    [
      {
        ...using('Channel', 'NewChannel(1)', third('r := 1')),
        units: 'Few == n < 2',
        config: 'CONSTRAINT Few',
      },
      `${exit}: capacity v: constraint Few`,
    ],
    [
      {
        units: tla`VARIABLE x Init == x = 0 Wrap == x = 9 /\ x' = 0 Next == x' = x + 1 \/ Wrap Low == x' < 3 Natural == x >= 0`,
        config: 'ACTION_CONSTRAINT Low CONSTRAINT Natural',
      },
      'Wrap: constraint Low',
    ],
  ])('is named if a wider model runs the code (%#)', async (given, ...expected) => {
    expect(await unreachedIn(given)).toEqual(expected);
  });

  it.each([false, true])(
    'is a constraint before a step that could be merged (reduce: %s)',
    async (reduce) => {
      const given = {
        body: tla`variables n = 0; process (P \in Ids) { a: n := 1; b: skip; }`,
        units: 'Zero == n = 0',
        config: 'CONSTRAINT Zero',
      };
      expect(await unreachedIn(given, { reduce })).toEqual(['P.b: constraint Zero']);
    },
  );

  it('is named for a macro with the operator M_Overrun', async () => {
    const body = `define { Dial_Overrun(dial) == [reached |-> 1, passed |-> 100] }
      mapping macro Dial { read { yield $variable; } write { yield $value; } } ${using('Dial', '0', 'a: await r > 5;').body}`;
    expect(await unreachedIn({ body })).toEqual(['A.a: macro v']);
  });

  itInBulk('is given up if a step beyond it does not end', async () => {
    const code = tla`a: n := r; b: await \A t, u \in 0..n : t + u >= 0; c: await FALSE;`;
    expect(await unreachedIn(using('Clock', 'NewClock(1)', code))).toEqual(['A.c']);
  });

  it('is found without printing', async () => {
    const onPrint = vi.fn();
    expect(await unreachedIn(using('Clock', 'NewClock(1)', 'a: await r > 5; print 1;'), { onPrint })).toEqual(
      ['A.a: clock v'],
    );
    expect(onPrint).not.toHaveBeenCalled();
  });

  it('is named for one call of a procedure, although another call ran the code', async () => {
    const body = `archetype A(ref work, ref clock) variables result; {
        a: call Retry(ref work, ref clock, 1, 2, 1, ref result); b: call Retry(ref work, ref clock, 2, 2, 500, ref result); }
      variables task = NewTask({Ok(1), Failed("x")}), time = NewClock(2);
      process (P = 1) == instance A(ref task, ref time) mapping task via Task mapping time via Clock;`;
    const { notes } = await reportOf({ body, invariants: ['TRUE'] });
    expect(notes.join('\n')).toMatch(
      /^Never ran, cut off by the end of the clock `time`: Retry.retryPause in the call of process P \(S.tla:3:\d+\)$/,
    );
  });
});

describe('a case inside an expression that lies past the end of a clock', () => {
  const lease = tla`a: await l.by = "nobody" \/ c >= l.until; l := [by |-> self, until |-> c + 30000]; inside: l := [l EXCEPT !.by = "nobody"];`;

  it.each([
    [lease, tla`\E id \in Ids : pc[id] # "inside"`, 'the invariant Claim'],
    ['a: n := c + 60 * 1000; b: assert c < n;', 'TRUE', 'an assertion in A.b'],
    [
      'a: n := c; b: n := IF c - n > 500 THEN -1 ELSE n;',
      tla`\A id \in Ids : n[id] >= 0`,
      'the invariant Claim',
    ],
    [lease, tla`held.until \in 0..30002 /\ time.now <= 2`, undefined],
  ])('gets a doubt if it breaks more than a bound on times (%#)', async (code, claim, broken) => {
    const body = tla`archetype A(ref c, ref l) variables n = 0; { ${code} }
      variables time = NewClock(2), held = [by |-> "nobody", until |-> 0];
      process (P \in Ids) == instance A(ref time, ref held) mapping time via Clock;`;
    const given = { body, units: `Claim == ${claim}`, invariants: ['Claim'] };
    expect(await reportOf(given, { requireCoverage: true })).toMatchObject(
      broken === undefined
        ? {
            result: 'ok',
            notes: [expect.stringContaining('Claim holds only because of the end of the clock')],
          }
        : {
            result: 'incomplete',
            notes: [expect.stringContaining(`clock \`time\`: a state in which ${broken}`)],
          },
    );
  });
});

describe('a failure after the end of a clock', () => {
  it.each([
    ["[][waited' - waited <= 2]_waited", ['scope'], ['short-clock']],
    ["[][last' <= 2]_last", ['scope'], ['scope']],
    ["[][last' >= last]_vars", [], []],
  ])('of the property %s gets the notes %j, and with settings %j', async (property, plain, withSettings) => {
    const body = `archetype A(ref c) variables last = c, waited = 0; { a: waited := c - last; b: last := c; }
      variables time = NewClock(2);
      process (P = 1) == instance A(ref time) mapping time via Clock;`;
    const kindsWith = async (settings: Case['settings']): Promise<readonly string[]> => {
      const { noteDetails } = await reportOf({ body, properties: [property], settings });
      return noteDetails.filter(({ text }) => text.includes('the end of the clock')).map(({ kind }) => kind);
    };
    expect(await kindsWith(undefined)).toEqual(plain);
    expect(await kindsWith(await parseSettings('app.yaml', '{}'))).toEqual(withSettings);
  });

  it('is not sought in a property of steps that is too costly there', async () => {
    const given = using('Clock', 'NewClock(2)', 'a: while (TRUE) { n := r + 60000 }');
    const properties = [tla`[][\E t \in 0..v'.now : n' = t + 60000]_n`];
    const { result, notes } = await reportOf({ ...given, properties }, { requireCoverage: true });
    expect([result, notes.join()]).toEqual(['ok', expect.stringContaining('too costly to try there')]);
  });

  it.each([
    ['a: n := r + 5; b: assert r < n;', true],
    ['a: while (TRUE) { await r >= 2 * n; n := <<1, 2>>[n + 1]; }', true],
    ['a: n := r; b: assert r >= n;', false],
    ['a: n := r; b: n := (r - n) * (r - n) * (r - n);', false],
  ])('gets a note: %s', async (code, fails) => {
    const { notes, result } = await reportOf(using('Clock', 'NewClock(2)', code), { requireCoverage: true });
    expect(notes.join().includes('the end of the clock `v`: a state in which')).toBe(fails);
    expect(result).toBe(fails ? 'incomplete' : 'ok');
  });

  it.each([
    ['a sum of durations', 'n + (now - last)', 'short-clock'],
    ['a count of ticks', 'n + 1', 'short-clock'],
    ['a time', 'now', 'scope'],
    ['a duration', 'now - last', 'scope'],
  ])('is in the verdict if an invariant limits %s', async (_, next, kind) => {
    const { noteDetails } = await reportOf({
      body: `archetype A(ref clock) variables n = 0, last = clock; {
          a: while (TRUE) with (now = clock) { await now > last; n := ${next}; last := now } }
        process (P = 1) == instance A(NewClock(3)) mapping @1 via Clock;`,
      invariants: ['n <= 5'],
    });
    expect(noteDetails).toMatchObject([{ kind, text: expect.stringContaining('invariant n <= 5') }]);
  });

  it('is named without a doubt if a long pause makes a number overflow', async () => {
    const { noteDetails } = await reportOf(using('Clock', 'NewClock(2)', 'a: n := r; b: n := 2 ^ (r - n);'));
    expect(noteDetails).toContainEqual(
      expect.objectContaining({ kind: 'scope', text: expect.stringMatching(/values of A\.b .* stay small/) }),
    );
  });

  it('is not advised to use assert FALSE', async () => {
    const given = using('Clock', 'NewClock(2)', 'a: if (r > 5) { assert FALSE; }');
    expect((await reportOf(given, { requireCoverage: true })).message).toMatch(/shorten its waits.$/);
  });
});

describe('a property with an excuse', () => {
  const units = tla`Ended == pc[1] = "Done" Over(clock) == Ended \/ TimeIsUp(clock)`;

  it.each([
    tla`<>(Ended \/ TimeIsUp(v))`,
    tla`\A i \in {1} : pc[i] = "b" ~> Over(v)`,
    tla`[]<>(pc[1] # "b" \/ TimeIsUp(v))`,
  ])('gets a note if only the excuse comes true: %s', async (property) => {
    const waiting = (pause: number): Promise<CheckReport> =>
      reportOf({
        ...using('Clock', 'NewClock(2)', `a: n := r + ${pause}; b: await r >= n;`),
        units,
        properties: [property],
      });
    expect(await waiting(1)).toMatchObject({ result: 'ok', notes: [] });
    const { notes, coverage } = await waiting(9);
    expect(notes.join()).toContain('holds only through TimeIsUp');
    expect(coverage.at(-1)).toMatchObject({ label: 'b', taken: 0 });
  });
});

describe('while an output is unsent', () => {
  it('an invariant that reads it is skipped, and a note says so', async () => {
    const given = { ...using('OutputChannel', '<<>>', 'a: r := 1; n := 1;'), restarts: 1 };
    const { result, notes } = await reportOf({
      ...given,
      units: 'Sent == n <= Len(v)',
      invariants: ['Sent', 'Len(v) < 3'],
    });
    expect(result).toBe('ok');
    expect(notes.join('\n')).toMatch(
      /^Sent was skipped in states where an output that it reads is unsent.*$/,
    );
  });

  it.each([
    ['invariant', { invariants: ['Exclusive'] }],
    ['property', { properties: ['[]Exclusive'] }],
  ])('any other %s is checked', async (result, claim) => {
    const body = `archetype A(ref out) { a: out := 1; inside: await FALSE; } variables v = <<>>;
      process (P = 1) == instance A(ref v) mapping v via OutputChannel;`;
    const units = tla`Exclusive == pc[1] # "inside" Silent == Next /\ v' = <<>>`;
    expect(
      (await reportOf({ body, units, config: 'INIT Init NEXT Silent', restarts: 1, ...claim })).result,
    ).toBe(result);
  });
});

it('says that it did not look past a clock if the spec sets a register', async () => {
  const given = using('Clock', 'NewClock(2)', 'a: await TLCSet(1, r);');
  const { result, notes } = await reportOf(given, { requireCoverage: true });
  expect(result).toBe('incomplete');
  expect(notes).toContainEqual(expect.stringMatching(/^Skipped: the search .* would run TLCSet again/));
});

describe('a search past a clock', () => {
  it('finds the same on a machine on which each step seems to take a second', async () => {
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 1000));
    onTestFinished(() => clock.mockRestore());
    const given = using('Clock', 'NewClock(2)', 'a: n := r + 60 * 1000; b: skip; c: assert r < n;');
    expect((await reportOf(given)).notes).toContainEqual(expect.stringMatching(/^Never reached.*A\.c/));
  });

  it('counts only the elements that a quantifier visits', async () => {
    const given = using(
      'Clock',
      'NewClock(2)',
      tla`a: n := r; b: n := CHOOSE port \in 1..900000000 : port > 5;`,
    );
    expect((await reportOf(given, { requireCoverage: true })).result).toBe('ok');
  });

  it.each([
    ['that branches', 'RECURSIVE F(_) F(k) == IF k < 2 THEN 1 ELSE F(k - 1) + F(k - 2)'],
    ['in a LET', 'F(k) == LET RECURSIVE G(_) G(j) == IF j < 2 THEN 1 ELSE G(j - 1) + G(j - 2) IN G(k)'],
    ['in tail position', 'RECURSIVE G(_) G(j) == IF j < 2 THEN 1 ELSE G(j - 1) F(k) == G(k * 10000)'],
  ])('counts the calls of a costly recursion %s', async (_, definition) => {
    const units = tla`VARIABLE x ${definition}
Init == x = 0
Next == (x = 0 /\ x' \in 100..999) \/ (x > 0 /\ F(x) < 0 /\ x' = 0) \/ (x > 0 /\ x' = x + 1)
Few == x = 0`;
    const { noteDetails } = await reportOf({ units, config: 'INIT Init NEXT Next CONSTRAINT Few' });
    expect(noteDetails.map(({ kind }) => kind)).toContain('cut-short');
  });

  it('says that it has left out steps that are too costly, which fails a check that requires coverage', async () => {
    const given = using(
      'Clock',
      'NewClock(2)',
      tla`a: n := 3000000; b: with (now = r) { await \A t \in 0..now : t >= 0 };`,
    );
    expect(await reportOf(given, { requireCoverage: true })).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining('was cut short'),
      notes: expect.arrayContaining([expect.stringMatching(/^Cut short/)]),
    });
  });
});
