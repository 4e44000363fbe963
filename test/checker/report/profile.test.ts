import { describe, expect, it } from 'vitest';
import type { CheckReport, Profile, SpecCost } from '../../../checker/index.ts';
import { checked } from '../checked.ts';

const module = (body: string): string =>
  `---- MODULE Spec ----\nEXTENDS Naturals, Sequences, FiniteSets, TLC\n${body}\n====\n`;

const counters = module(`CONSTANT P
VARIABLE f
Init == f = [p \\in P |-> 0]
Up(p) == f[p] < 3 /\\ f' = [f EXCEPT ![p] = @ + 1]
Reset == f' = [p \\in P |-> 0]
Next == Reset \\/ \\E p \\in P : Up(p)
Spec == Init /\\ [][Next]_f /\\ WF_f(Next)
Typed == f \\in [P -> 0..3]
Low == \\A p \\in P : f[p] < 2
Moves == []<>(\\E p \\in P : f[p] > 0)
Sym == Permutations(P)
View == {<<p, f[p]>> : p \\in P}`);
const config = 'SPECIFICATION Spec CONSTANT P = {a, b, c} INVARIANT Typed';

async function profiled(
  ...[spec, text, options]: Parameters<typeof checked>
): Promise<CheckReport & { readonly profile: Profile }> {
  const report = await checked(spec, text, { ...options, profile: true, onPrint: () => undefined });
  const { profile } = report;
  if (profile === undefined) throw new Error('the report has no profile');
  const costs = [...profile.spec, ...profile.checker];
  expect(costs.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 3);
  expect(costs.reduce((sum, { seconds }) => sum + seconds, 0)).toBeCloseTo(profile.seconds, 3);
  return { ...report, profile };
}

const callsOf = ({ spec }: Profile): Record<string, number> =>
  Object.fromEntries(spec.map(({ kind, name, calls }) => [`${kind} ${name}`, calls]));
const costOf = ({ spec }: Profile, name: string): SpecCost | undefined =>
  spec.find((cost) => cost.name === name);

describe('a profile', () => {
  it('is absent unless it is asked for', async () => {
    expect((await checked(counters, config)).profile).toBeUndefined();
  });

  it('counts the calls of each action and formula, and changes no count', async () => {
    const { profile, distinct, generated } = await profiled(counters, config);
    expect({ distinct, generated }).toEqual({ distinct: 64, generated: 209 });
    expect(callsOf(profile)).toEqual({
      'initial initial states': 1,
      'action Up': 3 * 64,
      'action Reset': 64,
      'invariant Typed': 64,
    });
    expect(costOf(profile, 'Typed')).toMatchObject({
      place: { file: 'Spec.tla', line: 10, column: 1 },
      slowCalls: 0,
      slowPath: null,
    });
  });

  it('names constraints, views and the predicates of properties', async () => {
    const { profile } = await profiled(counters, `${config} PROPERTY Moves CONSTRAINT Low VIEW View`);
    expect(Object.keys(callsOf(profile))).toEqual(
      expect.arrayContaining(['constraint Low', 'view View', 'property Moves']),
    );
    expect(costOf(profile, 'Moves')?.place).toMatchObject({ line: 12 });
  });

  it('suggests no fold for a recursive action', async () => {
    const spec = module(String.raw`VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 5
RECURSIVE Reaches(_)
Reaches(n) == x' > 0 \/ (IF n = 0 THEN x' = 0 ELSE Reaches(n - 1))
Refines == [][Reaches(100000)]_x`);
    const { profile } = await profiled(spec, 'INIT Init NEXT Next PROPERTY Refines');
    expect(costOf(profile, 'Refines')?.slowPath).toMatchObject({
      reason: 'recursion',
      hint: expect.stringContaining('without primes'),
    });
  });

  it('comes with a violation', async () => {
    const { profile, result } = await profiled(counters, `${config} Low`);
    expect(result).toBe('invariant');
    expect(callsOf(profile)['invariant Low']).toBeGreaterThan(1);
  });

  it('gives the trials of a reduction to their label', async () => {
    const spec = module(`(* --algorithm Spec { process (P \\in 1..2) variables m = 0; {
  costly: await \\A a \\in 1..8000 : \\A b \\in 1..1000 : a + b + m > 1; } } *)`);
    const { profile } = await profiled(spec, 'SPECIFICATION Spec', { reduce: true });
    const [first] = profile.spec;
    const ofChecker = profile.checker.filter(({ name }) => /reduction|fingerprints/.test(name));
    expect(first).toMatchObject({ name: expect.stringContaining('costly'), calls: 2 });
    for (const { seconds } of ofChecker) expect(seconds).toBeLessThan(first?.seconds ?? 0);
  });

  it('gives the time to the formula that takes it, and not to the step before it', async () => {
    const spec = module(`VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 20
Costly == \\A a \\in 1..2000 : \\A b \\in 1..4000 : a + b + x > 1`);
    const { profile } = await profiled(spec, 'INIT Init NEXT Next INVARIANT Costly');
    const [first, second] = profile.spec;
    expect(first?.name).toBe('Costly');
    expect(first?.seconds).toBeGreaterThan(2 * (second?.seconds ?? 0));
  });

  it.each([
    ['symmetry', 'SYMMETRY Sym CONSTANT P = {a, b, c, d, e, g, h}'],
    ['liveness', 'PROPERTY Moves CONSTANT P = {a, b, c, d, e, g, h}'],
  ])('has a row for %s', async (name, more) => {
    const { profile } = await profiled(counters, `SPECIFICATION Spec ${more}`);
    expect(profile.checker.map((cost) => cost.name)).toEqual(expect.arrayContaining(['start-up', name]));
  });
});

describe('a profile says why a call left the fast path', () => {
  const plain = (next: string, invariant = 'TRUE'): string =>
    module(`VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x < 2 /\\ ${next}\nInv == ${invariant}`);
  const step = "x' = x + 1 /\\ y' = y";
  const plainConfig = 'INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE';

  it.each([
    ['side-effect', 'Next', plain(`PrintT(x) /\\ ${step}`), 'PrintT(x)'],
    [
      'looping-action',
      'Next',
      plain(`LET RECURSIVE R(_) R(n) == IF n = 0 THEN ${step} ELSE R(n - 1) /\\ x' > 0 IN R(1)`),
      'R(n - 1)',
    ],
    ['large-value', 'Inv', plain(step, '\\E i \\in x..10000000 : i = x'), '\\E i \\in x..10000000 : i = x'],
    [
      'large-value',
      'Inv',
      plain(step, '\\E s \\in SUBSET (x..30) : TRUE'),
      '\\E s \\in SUBSET (x..30) : TRUE',
    ],
    ['value', 'Inv', plain(step, 'x + 1000000000 + 1000000000 > 0'), expect.stringContaining('x + 1')],
  ])('%s in %s (case %#)', async (reason, name, spec, text) => {
    const { profile, result } = await profiled(spec, plainConfig);
    expect(result).toBe('ok');
    expect(profile.spec.filter(({ slowCalls }) => slowCalls > 0)).toMatchObject([
      { name, slowPath: { reason, text, place: { file: 'Spec.tla' } } },
    ]);
  });

  it('without optimisations', async () => {
    const { profile } = await profiled(plain(step), plainConfig, { optimize: false });
    expect(costOf(profile, 'Next')).toMatchObject({
      calls: 3,
      slowCalls: 3,
      slowPath: { reason: 'unoptimized' },
    });
  });

  it('for archetypes, whose remembered results are fast', async () => {
    const spec = module(`(* --mpcal Spec {
  archetype A() variables n = 0; { loop: while (TRUE) { n := (n + 1) % 5; } }
  process (P \\in 1..2) == instance A();
} *)`);
    const { profile } = await profiled(spec, 'SPECIFICATION Spec');
    expect(costOf(profile, 'A.loop')).toMatchObject({
      kind: 'label',
      calls: 2 * 25,
      slowCalls: 2 * 5,
      slowPath: { reason: 'archetype', place: null },
    });
  });
});
