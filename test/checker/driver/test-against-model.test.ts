import { isDeepStrictEqual } from 'node:util';
import { beforeEach, describe, expect, it } from 'vitest';
import type { ModelTestOptions } from '../../../checker/index.ts';
import { testAgainstModel } from '../../../checker/index.ts';
import { Random } from '../../../checker/model/index.ts';
import { stopTheClock } from '../../waiting.ts';
import { accountsSpec, linkSpec, messagesSpec, mismatchOf, poolSpec, queueSpec, specWith } from './specs.ts';

// Shortening a path has a budget of time.
beforeEach(() => void stopTheClock());

const nothing = (): void => undefined;

function queue(): ModelTestOptions<number[]> {
  return {
    spec: specWith(queueSpec),
    start: () => [],
    actions: { Push: (items, { item }) => items.push(item), Pop: (items) => items.shift() },
    observe: (items) => ({ items }),
  };
}

describe('paths', () => {
  it('the report lists exactly the transitions that the handlers saw', async () => {
    const seen = new Set<string>();
    const report = await testAgainstModel({
      ...queue(),
      walks: 2,
      maxSteps: 6,
      actions: {
        Push: (items, { item }) => seen.add(JSON.stringify([items, item])) && items.push(item),
        Pop: (items) => seen.add(JSON.stringify([items, null])) && items.shift(),
      },
    });
    const covered = report.transitions().filter(({ isCovered }) => isCovered);
    expect(new Set(covered.map(({ state, args }) => JSON.stringify([state['items'], args['item']])))).toEqual(
      seen,
    );
    expect(report).toMatchObject({ coverage: 'partial', covered: seen.size, total: undefined, steps: 12 });
    expect(report.summary).toContain('Walks may miss others.');
  });

  it('walks depend on the seed alone, and work on an infinite model', async () => {
    const spec = specWith(String.raw`VARIABLE n
Init == n = 0
Add(k) == n' = n + k
Next == \E k \in 1..3: Add(k)`);
    const counter = {
      spec,
      start: () => [] as number[],
      actions: { Add: (all: number[], { k }: { k: number }) => all.push(k) },
      observe: (all: number[]) => ({ n: all.reduce((sum, k) => sum + k, 0) }),
      maxTransitions: 20,
    };
    const walksOf = async (seed: number): Promise<number[][]> => {
      const walks: number[][] = [];
      await testAgainstModel({ ...counter, walks: 3, seed, dispose: (all) => walks.push(all) });
      return walks;
    };
    const first = await walksOf(5);
    expect(await walksOf(5)).toEqual(first);
    expect(await walksOf(6)).not.toEqual(first);
    await expect(testAgainstModel(counter)).rejects.toThrow('M has more than 20 transitions.\nUse smaller');
  });

  it('a cover reaches transitions beyond maxSteps, and keeps to the constraints', async () => {
    const report = await testAgainstModel({
      spec: specWith(`VARIABLE n\nInit == n = 0\nNext == n' = n + 1\nSmall == n <= 40`, 'CONSTRAINT Small'),
      start: () => ({ n: 0 }),
      actions: { Next: (counter) => (counter.n += 1) },
      observe: (counter) => counter,
      maxSteps: 5,
    });
    expect(report).toMatchObject({ coverage: 'complete', total: 40, paths: 4 });
    expect(report.summary).toContain('Steps beyond the constraints are left out.');
  });

  it('each initial state starts a program, and start must respect it', async () => {
    const options = {
      ...queue(),
      spec: specWith(queueSpec.replace('items = <<>>', 'items \\in {<<>>, <<7>>}')),
    };
    const report = await testAgainstModel({ ...options, start: ({ items }) => items });
    expect(report).toMatchObject({ coverage: 'complete', total: 41 });
    const error = await mismatchOf(testAgainstModel(options));
    expect([error.initial, error.path]).toEqual([{ items: [7] }, []]);
    expect(error.message).toContain('`start` must create the one in its argument.');
  });

  it('async functions are awaited, and every program is disposed of after a failure', async () => {
    const open = new Set<number[]>();
    const cause = new RangeError('no room');
    const later = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
    const test = testAgainstModel<number[]>({
      ...queue(),
      start: () => later().then(() => [...open.add([])].at(-1) ?? []),
      actions: {
        Push: (items, { item }) => later().then(() => items.push(item) === 3 && Promise.reject(cause)),
        Pop: (items) => later().then(() => items.shift()),
      },
      observe: (items) => later().then(() => ({ items })),
      dispose: (items) => later().then(() => open.delete(items)),
    });
    const error = await mismatchOf(test);
    expect(error.message).toMatch(/^actions.Push failed in step 3: RangeError: no room\n/);
    expect(error.cause).toBe(cause);
    expect(open.size).toBe(0);
  });

  it.each([
    ['start', 'start failed at the start: Error: broken'],
    ['observe', 'observe failed at the start: Error: broken'],
    ['dispose', 'dispose failed after 0 steps: Error: broken'],
  ])('an exception in %s fails the test', async (name, message) => {
    const broken = (): Promise<never> => Promise.reject(new Error('broken'));
    await expect(testAgainstModel({ ...queue(), [name]: broken })).rejects.toThrow(message);
  });

  it('a handler that hangs fails with its path', async () => {
    const options = queue();
    const actions = { ...options.actions, Pop: () => new Promise(nothing) };
    await expect(testAgainstModel({ ...options, actions, timeoutMilliseconds: 5 })).rejects.toThrow(
      'actions.Pop failed in step 2: Error: It did not finish within 5 ms.',
    );
  });
});

describe('several outcomes', () => {
  const workers = ['a', 'b', 'c'];
  const pool = (
    pick: (free: string[]) => string | undefined,
    body = poolSpec,
  ): ModelTestOptions<Set<unknown>> => ({
    spec: specWith(`${body}\nAll == Permutations(Workers)`, 'CONSTANT Workers = {a, b, c} SYMMETRY All'),
    start: () => new Set(),
    actions: {
      Assign: (busy) => busy.add(pick(workers.filter((worker) => !busy.has(worker)))),
      Release: (busy, { worker }) => busy.delete(worker),
    },
    observe: (busy) => ({ busy }),
  });

  it('a program that chooses at random covers everything, despite a symmetry', async () => {
    const random = new Random(1);
    const report = await testAgainstModel(pool((free) => free[random.below(free.length)]));
    expect(report).toMatchObject({ coverage: 'complete', total: 19 });
  });

  it('states behind an outcome that the program never takes are reported', async () => {
    const single = poolSpec.replace('Assign ==', 'Assign == busy = {} /\\');
    const report = await testAgainstModel(pool(([first]) => first, single));
    expect(report).toMatchObject({ coverage: 'partial', covered: 2, total: 4 });
    expect(report.summary).toContain('The others follow outcomes that the program did not choose.');
    const missed = report.transitions().filter(({ isCovered }) => !isCovered);
    expect(missed.map(({ args }) => args['worker']).sort()).toEqual(['b', 'c']);
  });

  it('an outcome that the spec does not allow fails', async () => {
    const error = await mismatchOf(testAgainstModel(pool(() => 'a')));
    expect(error.path.map(({ action }) => action)).toEqual(['Assign', 'Assign']);
    expect(error.message).toContain("None of the spec's 2 outcomes fits.");
  });

  it('a state that the program does not reach again fails the test', async () => {
    let calls = 0;
    const single = poolSpec.replace('Assign ==', 'Assign == busy = {} /\\');
    const test = testAgainstModel({ ...pool(() => (calls++ === 0 ? 'b' : 'a'), single), maxSteps: 1 });
    await expect(test).rejects.toThrow(/Release\(worker = b\), were not tried[^]*Seed its choices/);
  });

  const coin = (guard: string): ModelTestOptions<{ n: number }> => ({
    spec: specWith(String.raw`VARIABLES n, coin
Init == n = 0 /\ coin = FALSE
Toss == n = 0 /\ n' = 1 /\ coin' \in BOOLEAN
Win == n = 1 /\ ${guard} /\ n' = 2 /\ UNCHANGED coin
Next == Toss \/ Win`),
    start: () => ({ n: 0 }),
    actions: { Toss: (game) => (game.n = 1), Win: (game) => (game.n = 2) },
    observe: (game) => game,
  });

  it('a step that depends on an unobserved choice is not tried, which fails unless partial is set', async () => {
    await expect(testAgainstModel(coin('coin'))).rejects.toMatchObject({
      code: 'COVERAGE_INCOMPLETE',
      message: expect.stringMatching(/such as Win, were not tried[^]*Observe coin\./) as unknown,
    });
    await expect(testAgainstModel({ ...coin('coin'), walks: 2 })).rejects.toThrow('Observe coin.');
    const report = await testAgainstModel({ ...coin('coin'), partial: true });
    expect(report).toMatchObject({ coverage: 'partial', covered: 1, observed: ['n'], unobserved: ['coin'] });
  });

  it('a step from an uncertain state is tried, but not counted', async () => {
    const report = await testAgainstModel(coin('TRUE'));
    expect(report).toMatchObject({ coverage: 'partial', covered: 1, total: 3, steps: 2 });
    expect(report.summary).toContain('Not counted: 2 transitions');
  });
});

describe('actions and arguments', () => {
  /** Returns the calls that are possible in the initial state. */
  async function firstCalls(
    body: string,
    names: readonly string[],
    programChooses?: string[],
    config?: string,
  ): Promise<string[]> {
    const report = await testAgainstModel({
      spec: specWith(body, config),
      start: () => ({}),
      actions: Object.fromEntries(names.map((name) => [name, nothing])),
      observe: () => ({ same: 0 }),
      programChooses,
      partial: true,
    });
    const [first, ...others] = report.transitions();
    return [first, ...others]
      .filter((one) => isDeepStrictEqual(one?.state, first?.state))
      .map((one) => `${one?.action} ${JSON.stringify(one?.args)}`);
  }
  const nested = String.raw`VARIABLES same, x
Init == same = 0 /\ x = {1}
Set(v) == x' = {v} /\ UNCHANGED same
Keep(v) == UNCHANGED <<same, x>>
Handle(m) == Set(1) \/ Keep(m)
Reset == Set(2)
Next == Reset \/ \E m \in x: Handle(m)`;

  it.each([
    [
      ['Reset', 'Handle'],
      ['Reset {}', 'Handle {"m":1}'],
    ],
    [
      ['Set', 'Keep'],
      ['Set {"v":2}', 'Set {"v":1}', 'Keep {"v":1}'],
    ],
    [
      ['Reset', 'Set', 'Keep'],
      ['Reset {}', 'Set {"v":1}', 'Keep {"v":1}'],
    ],
  ])('the outermost of the handlers %j gets a step', async (names, calls) => {
    expect(await firstCalls(nested, names)).toEqual(calls);
  });

  it('a branch without a handler is reported', async () => {
    await expect(firstCalls(nested, ['Set'])).rejects.toThrow(/no handler:\n {2}Handle {2}.*M.tla:7:1/);
  });

  it('a label gets self and its choices, except those that the program makes', async () => {
    const body = String.raw`(* --algorithm M { variables same = 0, y = 0; process (P \in {"p"}) {
  go: either { with (x \in {1}) { skip }; with (x \in {2, 3}) { y := x } } or { skip } } } *)`;
    expect(await firstCalls(body, ['go'])).toEqual([
      'go {"self":"p","either":1,"x":1,"x_2":2}',
      'go {"self":"p","either":1,"x":1,"x_2":3}',
      'go {"self":"p","either":2}',
    ]);
    expect(await firstCalls(body, ['go'], ['go.x_2', 'self', 'x'])).toEqual([
      'go {"either":1}',
      'go {"either":2}',
    ]);
  });

  it('an action that the spec adds to its algorithm gets a handler too', async () => {
    const body = String.raw`(* --algorithm M { variables same = 0, y = 0; { go: y := 1 } } *)
Poke(v) == y' = v /\ UNCHANGED <<same, pc>>
Both == Next \/ \E v \in {2}: Poke(v)`;
    expect(await firstCalls(body, ['go', 'Poke'], [], 'INIT Init NEXT Both')).toEqual([
      'go {}',
      'Poke {"v":2}',
    ]);
  });

  it('PlusCal drives a program, and a local variable is a function of self', async () => {
    const report = await testAgainstModel({
      spec: specWith(accountsSpec),
      start: () => ({
        balance: 0,
        last: new Map([
          [2, 0],
          [1, 0],
        ]),
      }),
      actions: {
        change(bank, { self, either, amount }: { self: number; either: number; amount: number }) {
          bank.balance += either === 1 ? amount : -1;
          if (either === 1) bank.last.set(self, amount);
        },
        leave: nothing,
      },
      observe: (bank) => bank,
    });
    expect(report).toMatchObject({ coverage: 'complete', observed: ['balance', 'last'], unobserved: ['pc'] });
  });

  it('MPCal drives a program, with the choices of its mapping macros', async () => {
    const options: ModelTestOptions<{ link: number[]; got: unknown }> = {
      spec: specWith(linkSpec),
      start: () => ({ link: [], got: null }),
      actions: {
        'ASender.loop': ({ link }, { n, either }: { n: number; either: number }) =>
          either === 1 && link.push(n),
        'AReceiver.loop': (system) => (system.got = system.link.shift()),
      },
      observe: (system) => system,
    };
    expect(await testAgainstModel(options)).toMatchObject({ coverage: 'complete', total: 6 });
    await expect(testAgainstModel({ ...options, actions: { loop: nothing } })).rejects.toThrow(
      'Use one of ASender.loop, AReceiver.loop.',
    );
  });

  it('missing handlers are listed with their places', async () => {
    const test = testAgainstModel({ ...queue(), spec: specWith(messagesSpec), actions: {} });
    await expect(test).rejects.toThrow(
      /no handler:\n {2}Refill .*M.tla:8:1\n {2}Receive .*M.tla:7:1\nAdd one for each/,
    );
  });
});

describe('observations', () => {
  const body = String.raw`CONSTANT a
VARIABLES users, pairs
Init == users = (a :> [age |-> 1, tags |-> {a, 2}]) /\ pairs = (<<a, 1>> :> <<5, 6>>)
Next == UNCHANGED <<users, pairs>>`;
  const test = (observe: (initial: object) => object): Promise<unknown> =>
    testAgainstModel({
      spec: specWith(body, 'CONSTANT a = a'),
      start: (initial: object) => initial,
      actions: { Next: nothing },
      observe,
    });

  it('the initial state is plain data that matches itself', async () => {
    await test((initial) => {
      const users = { a: { age: 1, tags: new Set(['a', 2]) } };
      expect(initial).toEqual({
        users,
        pairs: new Map([
          [
            ['a', 1],
            [5, 6],
          ],
        ]),
      });
      return initial;
    });
  });

  it('a variable of which only an element is observed counts as unobserved', async () => {
    expect(await test(() => ({ 'users["a"].age': 1 }))).toMatchObject({ unobserved: ['users', 'pairs'] });
  });

  it('differences name the field, and show data that TLA+ lacks', async () => {
    const users = new Map<string, unknown>([
      ['a', { age: 1.5, extra: undefined }],
      ['b', new Set([true])],
    ]);
    const { differences } = await mismatchOf(
      test(() => ({
        users,
        pairs: new Map([
          [
            ['a', 1],
            [5, 7],
          ],
        ]),
      })),
    );
    expect(differences).toEqual([
      { path: 'users[a].age', spec: '1', program: '1.5' },
      { path: 'users[a].tags', spec: '{"a", 2}', program: undefined },
      { path: 'users[a].extra', spec: undefined, program: 'undefined' },
      { path: 'users["b"]', spec: undefined, program: '{TRUE}' },
      { path: 'pairs[a, 1][2]', spec: '6', program: '7' },
    ]);
  });
});

describe('mistakes', () => {
  it.each<[object, string]>([
    [
      { actions: { Psuh: nothing, Pop: nothing } },
      'actions.Psuh: M has no action or label Psuh. Did you mean Push?',
    ],
    [{ actions: { Push: 1 } }, 'actions.Push: expected a function.'],
    [{ observe: () => ({ item: [] }) }, 'observe: M has no variable item. Did you mean items?'],
    [{ observe: () => ({}) }, 'observe: it returned no variable.'],
    [{ observe: nothing }, 'observe: it returned no plain object. Write `(program) => ({ items: ... })`.'],
    [{ observe: undefined }, 'observe: expected a function'],
    [{ walk: 3 }, 'walk: testAgainstModel has no such option. Did you mean walks?'],
    [{ walks: 0 }, 'walks: expected a whole number from 1'],
    [{ seed: 3 }, 'seed: only walks are random. Pass `walks` too.'],
    [{ programChooses: ['Push.itme'] }, 'programChooses: Push has no argument itme. Did you mean item?'],
  ])('mistake %# is refused with its place and remedy', async (options, message) => {
    await expect(testAgainstModel({ ...queue(), ...options })).rejects.toMatchObject({
      code: 'DRIVER_INVALID',
      message: expect.stringContaining(message) as unknown,
    });
  });

  it.each([
    [
      'items # <<>> /\\',
      '',
      /M.tla:6:\d+: the spec itself fails in Pop: [^]*items = <<>>\nRun `mpcal-ts check`/,
    ],
    ['Init ==', 'Init == FALSE /\\', /M has no initial state/],
    ['Init ==', 'ASSUME FALSE\nInit ==', /M.tla:4:\d+: the assumption does not hold/],
    ['Append(items, item)', '<<RandomElement(1..2)>>', /RandomElement draws at random/],
    ['Tail(', 'Tial(', /Tial/],
  ])('faulty spec %# cannot drive a test', async (from, to, message) => {
    const spec = specWith(queueSpec.replace(from, to));
    await expect(testAgainstModel({ ...queue(), spec })).rejects.toThrow(message);
  });
});
