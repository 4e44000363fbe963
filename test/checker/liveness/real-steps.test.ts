/** Liveness under VIEW, SYMMETRY and constraints, where an edge of the search's graph does not show the whole step. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkModel } from '../../../checker/index.ts';
import type { CheckOptions, CheckReport } from '../../../checker/index.ts';
import { Search } from '../../../checker/search/index.ts';
import { exitCodeOf } from '../../../cli/checking/exit-codes.ts';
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
function token(fairness: string, claim: string): string {
  return moduleOf(tla`CONSTANT Ids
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

/** Each has a part of the reason as its fourth element. */
const undecided: readonly (readonly [...Case, reason: string])[] = [
  [
    'the property reads a hidden variable',
    retry(cyclic, 'WF_vars(Send)', '<>[](tries < 1 \\/ phase = "done")'),
    view,
    'VIEW merges states that differ in',
  ],
  [
    'a hidden counter ends the loop',
    retry('= IF tries < 3 THEN tries + 1 ELSE 3'),
    view,
    'no behaviour was found to match',
  ],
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

  it.each(undecided)('liveness is not decided if %s', async (_, spec, config, reason) => {
    const report = await check(spec, config, mode);
    expect(report).toMatchObject({ result: 'incomplete', checked: { skippedProperties: ['Claim'] } });
    expect(report.message).toContain(reason);
  });
});

it('a loop is unrolled until the hidden variables repeat', async () => {
  const { trace, notes } = await check(retry(cyclic), view);
  expect(trace?.states.map(({ values }) => values.get('tries'))).toEqual([0, 1, 2, 3, 4]);
  expect(notes).toEqual([]);
});

it('a note says if a loop returns only to the same view', async () => {
  const { trace, notes } = await check(retry('= tries + 1'), view);
  expect(trace).toMatchObject({ states: { length: 1 }, end: { kind: 'lasso', backTo: 0 } });
  expect(notes).toEqual([expect.stringContaining('returns to the VIEW of state 1')]);
});

it('a SYMMETRY whose second search could be large is trusted, and a note says so', async () => {
  const spec = moduleOf(tla`CONSTANT Ids VARIABLE n
Step(p) == n[p] < 5 /\ n' = [n EXCEPT ![p] = @ + 1]
Spec == n = [p \in Ids |-> 0] /\ [][\E p \in Ids : Step(p)]_n /\ WF_n(\E p \in Ids : Step(p))
Claim == \A p \in Ids : <>(n[p] = 5)
Orders == Permutations(Ids)`);
  const { result, notes } = await check(spec, 'CONSTANT Ids = {a, b, c, d, e, f, g} SYMMETRY Orders');
  expect([result, notes[0]]).toEqual(['ok', expect.stringMatching(/^The verdict on liveness may be wrong/)]);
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
