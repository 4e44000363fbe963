/** Liveness under VIEW, SYMMETRY and constraints, where an edge of the search's graph does not show the whole step. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkModel, readTrace, replay, reportToJson } from '../../../checker/index.ts';
import type { CheckOptions, CheckReport } from '../../../checker/index.ts';
import { Search } from '../../../checker/search/index.ts';
import { exitCodeOf } from '../../../cli/checking/exit-codes.ts';
import { itInBulk, oneIn } from '../../bulk.ts';
import { expectReplay, prepared } from '../reduction/compare.ts';

const tla = String.raw;

afterEach(() => {
  vi.restoreAllMocks();
});

function moduleOf(body: string): string {
  return `---- MODULE Spec ----\nEXTENDS Naturals, TLC\n${body}\n====`;
}

/** A send may fail for ever. `count` is the next value of a counter, which the VIEW hides. */
function retry(count: string, fairness = 'WF_vars(Send)', claim = '<>(phase = "done")'): string {
  return moduleOf(tla`VARIABLES phase, tries
vars == <<phase, tries>>
Send == phase = "sending" /\ phase' \in {"sending", "done"} /\ tries' ${count}
Spec == phase = "sending" /\ tries = 0 /\ [][Send]_vars /\ ${fairness}
Claim == ${claim}
Few == tries < 3
Early == TLCGet("level") < 9 /\ phase = "sending"
View == phase`);
}

/** A lamp goes on and off, and a hidden counter grows. */
function lamp(claim: string): string {
  return moduleOf(tla`VARIABLES lamp, count
vars == <<lamp, count>>
On == ~lamp /\ lamp' = TRUE /\ count' = count + 1
Off == lamp /\ lamp' = FALSE /\ UNCHANGED count
Spec == lamp = FALSE /\ count = 0 /\ [][On \/ Off]_vars /\ WF_vars(On) /\ WF_vars(Off)
Claim == ${claim}
View == lamp`);
}

function algorithm(processes: string, claim = '<>served'): string {
  return moduleOf(tla`(* --algorithm Spec { variables go = FALSE, served = FALSE, tries = 0; ${processes} } *)
Claim == ${claim}
Moves == vars' # vars
View == <<go, served, pc>>`);
}

/** A token goes from one process to another. */
function token(fairness: string, claim: string, declarations = ''): string {
  return moduleOf(tla`CONSTANT Ids
${declarations}
VARIABLES holder, stopped
vars == <<holder, stopped>>
Pass(i) == ~stopped /\ holder = i /\ holder' \in Ids \ {i} /\ UNCHANGED stopped
Stop(i) == ~stopped /\ holder = i /\ stopped' = TRUE /\ UNCHANGED holder
Next == \E i \in Ids : Pass(i) \/ Stop(i)
Spec == holder \in Ids /\ stopped = FALSE /\ [][Next]_vars /\ ${fairness}
Claim == ${claim}
Symmetry == Permutations(Ids)`);
}

const view = 'VIEW View';
const symmetry = 'CONSTANT Ids = {a, b} SYMMETRY Symmetry';
const cyclic = '= (tries + 1) % 5';
const starter = 'process (starter = 2) { start: go := TRUE }';

type Case = readonly [title: string, spec: string, config: string];

const violated: readonly Case[] = [
  ['a weakly fair step changes only a hidden variable', retry(cyclic), view],
  ['a strongly fair step changes only a hidden variable', retry(cyclic, 'SF_vars(Send)'), view],
  ['the subscript of fairness is hidden', retry(cyclic, 'WF_tries(Send)'), view],
  ['only one of two merged successors is a fair step', retry(tla`\in {tries, (tries + 1) % 5}`), view],
  ['a hidden counter grows for ever', retry('= tries + 1'), view],
  ['a constraint bounds the hidden counter', retry('= tries + 1'), `${view} CONSTRAINT Few`],
  ['a constraint bounds the level', retry('= tries + 1'), `${view} CONSTRAINT Early`],
  ['a hidden step never stops', retry(cyclic, 'WF_vars(Send)', '<>[][FALSE]_tries'), view],
  ['an action changes a hidden variable in each round', lamp('<>[][Off]_count'), view],
  [
    'a fair process only counts its tries',
    algorithm(
      `fair process (waiter = 1) { wait: while (~go) { tries := (tries + 1) % 5 }; serve: served := TRUE } ${starter}`,
    ),
    view,
  ],
  [
    'an action constraint excludes the idle step of a fair process',
    algorithm(`fair process (waiter = 1) { wait: while (~go) { skip }; serve: served := TRUE } ${starter}`),
    'ACTION_CONSTRAINT Moves',
  ],
  ['a fair step leads to a symmetric state', token('WF_vars(Next)', '<>stopped'), symmetry],
];

const holding: readonly Case[] = [
  ['an action leaves a hidden variable unchanged', lamp('[]<><<Off>>_vars'), view],
  ['the property is a fairness condition', lamp('SF_count(On)'), view],
  ['the property uses ENABLED', lamp('[]<>(ENABLED <<On>>_count)'), view],
  [
    'a process makes the same visible change as a fair one, but another hidden one',
    algorithm(
      tla`fair process (counter = 1) { count: while (TRUE) { await ~served; either { served := TRUE } or { tries := (tries + 1) % 5 } } }
process (noise = 2) { hum: while (TRUE) { tries := (tries + 2) % 5 } }`,
      tla`<>served \/ []<><<tries' = (tries + 1) % 5>>_vars`,
    ),
    view,
  ],
  ['fairness is symmetric', token(tla`SF_vars(\E i \in Ids : Stop(i))`, '<>stopped'), symmetry],
  [
    'fairness to single values only rules out stuttering',
    token(tla`\A i \in Ids : WF_vars(Stop(i))`, tla`<>stopped \/ []<><<Next>>_vars`),
    symmetry,
  ],
];

/** A hidden counter goes on with `count`. Once `isLate` holds, a send may fail. */
function wear(count: string, isLate: string, hidden = 'View == phase'): string {
  return moduleOf(tla`VARIABLES phase, age
vars == <<phase, age>>
Begin == phase = "idle" /\ phase' = "sending" /\ age' = ${count}
Send == phase = "sending" /\ phase' = (IF ${isLate} THEN "failed" ELSE "idle") /\ UNCHANGED age
Retry == phase = "failed" /\ phase' = "sending" /\ age' = ${count}
Next == Begin \/ Send \/ Retry
Spec == phase = "idle" /\ age = 0 /\ [][Next]_vars /\ WF_vars(Next)
Claim == []<>(phase = "idle")
${hidden}`);
}

/** Resetting a hidden variable satisfies the fairness of `Serve`, but only after another step has set it. */
const resetting = moduleOf(tla`VARIABLES side, served, dirty
vars == <<side, served, dirty>>
Flip == side' = 1 - side /\ dirty' = side /\ UNCHANGED served
Serve == (served' = TRUE /\ UNCHANGED <<side, dirty>>) \/ (dirty' = 0 /\ UNCHANGED <<side, served>>)
Spec == side = 0 /\ served = FALSE /\ dirty = 0 /\ [][Flip \/ Serve]_vars /\ WF_vars(Serve)
Claim == <>served
View == <<side, served>>`);

/** The lamp blinks until its fifth use. Only the mapping macro and the archetype can reach the counter of those. */
function blinking(step: string, mapping: string): string {
  return moduleOf(tla`(* --mpcal Spec {
mapping macro Wear { read { $variable := IF $variable < 5 THEN $variable + 1 ELSE 5; yield $variable } write { yield $value } }
archetype Blink(ref on, ref uses) { blink: while (TRUE) { ${step} } }
variables lamp = FALSE;
fair process (blinker = 1) == instance Blink(ref lamp, 0) ${mapping}; } *)
Claim == []<>lamp
View == <<lamp, pc>>`);
}

/** The fourth element is the verdict of a second search. */
const misleading: readonly (readonly [...Case, result: string])[] = [
  [
    'a step reads the hidden variable of a ref parameter',
    blinking('if (uses < 5) { uses := uses + 1; on := ~on } else { on := FALSE }', ''),
    view,
    'property',
  ],
  [
    'a mapping macro reads the hidden variable of a ref parameter',
    blinking(tla`on := uses < 5 /\ ~on`, 'mapping @2 via Wear'),
    view,
    'property',
  ],
  [
    'the property reads a hidden variable',
    retry(cyclic, 'WF_vars(Send)', tla`<>[](tries < 1 \/ phase = "done")`),
    view,
    'property',
  ],
  ['a hidden counter ends the loop', retry('= IF tries < 3 THEN tries + 1 ELSE 3'), view, 'ok'],
  ['a hidden counter ends the loop late', retry('= IF tries < 500 THEN tries + 1 ELSE 500'), view, 'ok'],
  [
    'a hidden counter changes a step much later',
    wear('IF age < 200 THEN age + 1 ELSE age', 'age = 200'),
    view,
    'property',
  ],
  [
    'the VIEW rounds a counter that changes a step',
    wear('IF age < 200 THEN age + 1 ELSE age', 'age = 200', 'View == <<phase, age % 2>>'),
    view,
    'property',
  ],
  ['only some hidden values make a step count as fair', resetting, view, 'property'],
  [
    'a process waits for a hidden counter',
    algorithm(
      'fair process (waiter = 1) { wait: while (tries < 90) { tries := tries + 1 }; serve: served := TRUE }',
    ),
    view,
    'ok',
  ],
];

/** Each has a part of the reason as its fourth element. A search without the VIEW would never end. */
const undecided: readonly (readonly [...Case, reason: string])[] = [
  [
    'a step reads a hidden counter',
    wear('age + 1', 'age > 5000000'),
    view,
    'VIEW hides age, on which a step',
  ],
  [
    'merged states have other steps',
    wear('age + 1', 'age > 200', 'View == <<phase, age % 2>>'),
    view,
    'behave differently',
  ],
  [
    'a hidden counter may end the loop',
    retry(tla`= tries + 1 /\ (tries > 5000000 => phase' = "done")`),
    view,
    'VIEW hides tries',
  ],
];

/** An `ok` for these needs no note and no second search. */
const sound: readonly Case[] = [
  ['a step only counts in a hidden variable', wear('age + 1', 'FALSE'), view],
  [
    'a step that changes the view also sets a hidden variable',
    wear('IF age > 3 THEN 2 * age ELSE age + 2', 'FALSE'),
    view,
  ],
  [
    'a fair step only counts its tries',
    retry('= tries + 1', tla`WF_vars(Send)`, tla`<>[](phase = "done") \/ <>[](phase = "sending")`),
    view,
  ],
  [
    'a process only counts in a hidden variable',
    algorithm(
      `fair process (waiter = 1) { wait: while (~go) { tries := tries + 1 }; serve: served := TRUE } fair ${starter}`,
    ),
    view,
  ],
  ['all states of a view behave alike', wear('(age + 1) % 50', 'age > 60'), view],
  ['no formula names a symmetric value', token(tla`SF_vars(\E i \in Ids : Stop(i))`, '<>stopped'), symmetry],
];

/** Each has the verdict as its fourth element. */
const asymmetric: readonly (readonly [...Case, result: string])[] = [
  [
    'the property follows one value',
    token('WF_vars(Next)', tla`\A i \in Ids : <>[](holder = i) \/ <>[](holder # i)`),
    symmetry,
    'property',
  ],
  [
    'a fair cycle seems unfair to one value',
    token(tla`\A i \in Ids : WF_vars(Pass(i)) /\ WF_vars(Stop(i))`, '<>stopped'),
    symmetry,
    'property',
  ],
  [
    'the property needs fairness to each value',
    token(tla`\A i \in Ids : WF_vars(Pass(i)) /\ SF_vars(Stop(i))`, '<>stopped'),
    symmetry,
    'ok',
  ],
  [
    'the property names a value',
    token('WF_vars(Next)', '<>[](holder = First) \\/ <>[](holder # First)', 'CONSTANT First'),
    `${symmetry} CONSTANT First = a`,
    'property',
  ],
  [
    'the property chooses a value',
    token(
      'WF_vars(Next)',
      '<>[](holder = First) \\/ <>[](holder # First)',
      tla`First == CHOOSE i \in Ids : TRUE`,
    ),
    symmetry,
    'property',
  ],
  [
    'fairness names the values one by one',
    token(
      tla`WF_vars(Pass(First)) /\ WF_vars(Pass(Second)) /\ WF_vars(Stop(First)) /\ WF_vars(Stop(Second))`,
      '<>stopped',
      'CONSTANTS First, Second',
    ),
    `${symmetry} CONSTANTS First = a Second = b`,
    'property',
  ],
];

interface Mode {
  readonly optimize?: boolean;
  readonly options?: CheckOptions;
}

async function check(spec: string, config: string, { optimize, options }: Mode = {}): Promise<CheckReport> {
  const model = prepared({
    spec,
    config: `SPECIFICATION Spec PROPERTY Claim CHECK_DEADLOCK FALSE ${config}`,
    optimize,
  });
  const { report } = await checkModel(model, options);
  expectReplay(model, report);
  return report;
}

describe.each<[string, Mode]>([
  ['by default', {}],
  ['without optimisations', { optimize: false }],
  ['with two workers', { options: { workers: 2 } }],
  ['depth-first, with early checks', { options: { order: 'depth-first', firstLivenessCheck: 1 } }],
])('%s', (_, mode) => {
  it.each(violated)('a violation is found if %s', async (_, spec, config) => {
    expect(await check(spec, config, mode)).toMatchObject({ result: 'property', violated: 'Claim' });
  });

  it.each([
    ['WF_vars(Next)', 'property'],
    [tla`WF_vars(Next) /\ []<>(n = 0)`, 'ok'],
  ])('a bad prefix before a constraint counts if any future can be fair: %s', async (fairness, result) => {
    const spec = moduleOf(tla`VARIABLES decided, n
vars == <<decided, n>>
Next == n' \in {n + 1, IF n = 1 THEN 0 ELSE n + 1} /\ decided' = (n = 2)
Spec == decided = FALSE /\ n = 0 /\ [][Next]_vars /\ ${fairness}
Claim == [](decided => []decided)
Few == n < 7`);
    const report = await check(spec, 'CONSTRAINT Few', mode);
    expect([report.result, report.trace?.states.length]).toEqual([result, result === 'ok' ? undefined : 5]);
  });

  it.each(holding)('a property holds if %s', async (_, spec, config) => {
    const report = await check(spec, config, mode);
    expect(report.result).toBe('ok');
    expect(report.notes.join()).not.toContain('second search');
  });

  it.each(asymmetric)('a search without SYMMETRY decides if %s', async (_, spec, config, result) => {
    const report = await check(spec, config, mode);
    expect(report).toMatchObject({ result, distinct: 2 });
    expect(report.notes.join()).toContain('a second search without it visited');
  });

  it.each(misleading)('a search without VIEW decides if %s', async (_, spec, config, result) => {
    const report = await check(spec, config, mode);
    expect(report.result).toBe(result);
    expect(report.notes.join()).toContain('with VIEW, so a second search without it visited');
  });

  it.each(sound)('merging needs no note if %s', async (_, spec, config) => {
    const { result, notes } = await check(spec, config, mode);
    expect(result).toBe('ok');
    expect(notes.join()).not.toMatch(/VIEW|SYMMETRY/);
  });
});

it.each(oneIn(3, undecided))('liveness is not decided if %s', async (_, spec, config, reason) => {
  const report = await check(spec, config);
  expect(report).toMatchObject({ result: 'incomplete', checked: { skippedProperties: ['Claim'] } });
  expect(report.message).toContain(reason);
  expect(report.message).toContain('Check liveness without VIEW');
});

it('a VIEW that no test can clear keeps its verdict, with a doubt', async () => {
  const { result, noteDetails } = await check(wear('age + 1', 'age < 0', 'View == <<phase, age % 2>>'), view);
  expect(result).toBe('ok');
  expect(noteDetails).toContainEqual(expect.objectContaining({ kind: 'merging' }));
});

describe('a choice from a set that the VIEW hides', () => {
  const claim = 'Claim == []<>(phase = "idle")';
  const asActions = moduleOf(tla`VARIABLES phase, free
Ask == phase = "idle" /\ phase' = "waiting" /\ UNCHANGED free
Grant == phase = "waiting" /\ \E id \in free : phase' = "idle" /\ free' = free \ {id}
Spec == phase = "idle" /\ free = 1..13 /\ [][Ask \/ Grant]_<<phase, free>> /\ WF_<<phase, free>>(Ask \/ Grant)
${claim}
View == phase`);
  const asAlgorithm = moduleOf(tla`(* --fair algorithm Spec { variables phase = "idle", free = 1..13; {
  ask: while (TRUE) { phase := "waiting"; grant: with (id \in free) { free := free \ {id}; phase := "idle" } }
} } *)
${claim}
View == <<pc, phase>>`);

  // The set runs out only after more states than a view gets without a suspicion.
  it.each([asActions, asAlgorithm])('is a guard, since the set may become empty (%#)', async (spec) => {
    expect((await check(spec, view)).result).toBe('property');
  });
});

it('a replay keeps a loop whose last step may also choose a hidden value that ends it', async () => {
  const spec = moduleOf(tla`VARIABLES lamp, fuse
vars == <<lamp, fuse>>
On == ~lamp /\ fuse = 1 /\ lamp' = TRUE /\ UNCHANGED fuse
Off == lamp /\ lamp' = FALSE /\ fuse' \in {0, 1}
Spec == lamp = FALSE /\ fuse = 1 /\ [][On \/ Off]_vars /\ WF_vars(Off)
Claim == <>[]~lamp
View == lamp`);
  // It expects that the trace replays.
  expect((await check(spec, view)).result).toBe('property');
});

it('a replay refutes a loop that a hidden counter now ends', async () => {
  const trace = readTrace(JSON.stringify(reportToJson(await check(retry('= tries + 1'), view))));
  const { model } = prepared({
    spec: retry('= IF tries < 3 THEN tries + 1 ELSE 3'),
    config: `SPECIFICATION Spec PROPERTY Claim CHECK_DEADLOCK FALSE ${view}`,
  });
  expect(replay(model, trace)).toMatchObject({
    kind: 'harmless',
    reason: 'a variable that the VIEW hides ends its loop',
  });
});

it.each([
  ['{a, b, c}', false],
  ['{a, b, c} \\ {c}', true],
])('constants that form the set %s need a search without SYMMETRY: %s', async (stoppers, isNeeded) => {
  const spec = token(
    tla`SF_vars(\E i \in ${stoppers} : Stop(i))`,
    tla`<>stopped \/ []<>~stopped`,
    'CONSTANTS a, b, c',
  );
  const { result, notes } = await check(
    spec.replace('Ids :', `${stoppers} :`),
    'CONSTANTS Ids = {a, b, c} a = a b = b c = c SYMMETRY Symmetry',
  );
  expect([result, notes.join().includes('second search')]).toEqual(['ok', isNeeded]);
});

it('a loop is unrolled until the hidden variables repeat', async () => {
  const { trace, notes } = await check(retry(cyclic), view);
  expect(trace?.states.map(({ values }) => values.get('tries'))).toEqual([0, 1, 2, 3, 4]);
  expect(notes).toEqual([]);
});

it('a note says if a loop returns only to the same view', async () => {
  const { trace, notes } = await check(retry('= tries + 1'), view);
  expect(trace).toMatchObject({ states: { length: 1 }, end: { kind: 'lasso', backTo: 0 } });
  expect(notes).toEqual([expect.stringMatching(/returns to the VIEW of state 1.*They cannot end the loop$/)]);
});

describe('a property that follows one value of a SYMMETRY', () => {
  /** The holder may keep the token for ever. The two stored states have different holders, so no cycle seems to show it. */
  const keeping = (claim: string): string =>
    moduleOf(tla`CONSTANT Ids VARIABLES holder, phase
vars == <<holder, phase>>
Pass == phase' = 1 - phase /\ holder' \in Ids \ {holder}
Keep == phase' = 1 - phase /\ UNCHANGED holder
Spec == holder \in Ids /\ phase = 0 /\ [][Pass \/ Keep]_vars /\ WF_vars(Pass \/ Keep)
Claim == ${claim}
Symmetry == Permutations(Ids)`);

  it.each([
    tla`\A i \in Ids : []<>(holder = i)`,
    tla`\A i \in Ids : [](holder # i => <>(holder = i))`,
    tla`\A i \in Ids : <>(holder = i) /\ <>(phase = 1)`,
    tla`\A i \in Ids : \A k \in 0..1 : phase = k ~> holder = i`,
    tla`[](\A i \in Ids : []<>(holder = i))`,
  ])('is not trusted, also if it splits into conjuncts: %s', async (claim) => {
    expect((await check(keeping(claim), symmetry)).result).toBe('property');
  });

  /** The token must move in each step, and the VIEW hides a counter of the steps. */
  const passing = (claim: string): string =>
    moduleOf(tla`CONSTANT Ids VARIABLES holder, count
vars == <<holder, count>>
Pass == holder' \in Ids \ {holder} /\ count' = count + 1
Spec == holder \in Ids /\ count = 0 /\ [][Pass]_vars /\ WF_vars(Pass)
Claim == ${claim}
View == holder
Symmetry == Permutations(Ids)`);

  it('is not violated by a loop that returns only to a renamed view', async () => {
    const report = await check(passing(tla`\A i \in Ids : []<>(holder = i)`), `${symmetry} ${view}`);
    expect(report.result).toBe('ok');
  });

  it('has a loop that goes on until the view itself recurs', async () => {
    const report = await check(
      passing(tla`\A i \in Ids : <>(holder = i /\ holder # i)`),
      `${symmetry} ${view}`,
    );
    expect(report).toMatchObject({
      result: 'property',
      trace: { states: { length: 2 }, end: { backTo: 0 } },
    });
  });
});

describe('a SYMMETRY of many values', () => {
  const counters = (next: string, claim: string): string =>
    moduleOf(tla`CONSTANT Ids VARIABLE n
Step(p) == n[p] < 3 /\ n' = [n EXCEPT ![p] = ${next}]
Spec == n = [p \in Ids |-> 0] /\ [][\E p \in Ids : Step(p)]_n /\ WF_n(\E p \in Ids : Step(p))
Claim == ${claim}
Orders == Permutations(Ids)`);
  const config = 'CONSTANT Ids = {a, b, c, d, e, f, g} SYMMETRY Orders';

  itInBulk('gets a second search, however large that could be', async () => {
    const { result, notes } = await check(counters('@ + 1', tla`\A p \in Ids : <>(n[p] = 3)`), config);
    expect([result, notes]).toEqual(['ok', [expect.stringContaining('without it visited 16,384 states')]]);
  });

  it('is trusted with a doubt if only a step uses CHOOSE', async () => {
    const spec = counters(tla`CHOOSE k \in {1, 2, 3} : k = @ + 1`, tla`<>(\A p \in Ids : n[p] = 3)`);
    const { result, noteDetails } = await check(spec, config);
    expect([result, noteDetails.map(({ kind }) => kind)]).toEqual(['ok', ['merging', 'scope']]);
  });
});

it('liveness stays undecided under SYMMETRY if the caller keeps the graph', async () => {
  const [, spec = '', config = ''] = asymmetric[0] ?? [];
  const report = await check(spec, config, { options: { keepGraph: true } });
  expect([report.result, exitCodeOf(report)]).toEqual(['incomplete', 1]);
  expect(report.message).toContain('Claim follows a through a behaviour');
});

it.each(violated.filter(([, , config]) => !config.includes('Early')))(
  'a search that is saved and resumed finds a violation if %s',
  async (_, spec, config) => {
    const saved: Uint8Array[] = [];
    const save: NonNullable<CheckOptions['checkpoint']>['save'] = async (pieces) => {
      for await (const piece of pieces) saved.push(piece.slice());
    };
    const { advance } = Search.prototype;
    vi.spyOn(Search.prototype, 'advance').mockImplementationOnce(function (this: Search) {
      advance.call(this, 1);
      this.stop();
      return false;
    });
    await check(spec, config, { options: { checkpoint: { save, resumed: undefined } } });
    const checkpoint = { save: undefined, resumed: saved.values() };
    expect((await check(spec, config, { options: { checkpoint } })).result).toBe('property');
  },
);
