/** Fairness forces a step that can always change something. A program may give each fair branch its turn at the wrong moment. */
import { describe, expect, it } from 'vitest';
import { reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const fair = (...branches: string[]): string => `(* @fair *) either { ${branches.join(' } or { ')} }`;
const endIf = (test: string): string => `if (${test}) { done := TRUE }`;
const inStep = fair(endIf('x = 1'), endIf('x = 0'));

/** A boss polls with `body`, while a worker repeats `work`. */
function poller(body: string, work = 'x := 1 - x'): Case {
  return {
    algorithm: tla`archetype AWorker(ref x, ref done, ref files[_]) { work: while (~done) { ${work} } }
      archetype ABoss(ref x, ref done) variables n = 0; { poll: while (~done) { ${body} } }
      variables phase = 0, over = FALSE, disk = NewFiles({"a"});
      fair process (Worker = 1) == instance AWorker(ref phase, ref over, ref disk[_]) mapping @3[_] via FileSystem;
      fair process (Boss = 2) == instance ABoss(ref phase, ref over);`,
    options: { properties: ['<>over'] },
  };
}

async function kindsOf(given: Case, settings?: string): Promise<readonly string[]> {
  const options = { ...given.options, ...(settings !== undefined && (await withSettings(settings))) };
  const { result, message, noteDetails } = await reportOf({ ...given, options });
  expect(result, message).toBe('ok');
  return noteDetails.filter(({ text }) => text.includes('Assumed: a fair branch')).map(({ kind }) => kind);
}

describe('a property that needs a fair branch to run at the right moment', () => {
  it('is doubted, until the branches await their moments', async () => {
    const { noteDetails } = await reportOf(poller(inStep));
    expect(noteDetails.find(({ kind }) => kind === 'wasted-turn')?.text ?? 'no doubt').toMatch(
      /^Assumed: a fair branch in ABoss\.poll \(Spec\.tla:5:\d+\) gets its turn when .* `await` in place of `if`/u,
    );
    const awaiting = fair('await x = 1; done := TRUE', 'await x = 0; done := TRUE', 'skip');
    expect(await kindsOf(poller(awaiting))).toEqual([]);
  });

  it.each([
    fair('done := (x = 1)', 'skip', 'done := (x = 0)'),
    fair(inStep, 'skip'),
    `either { ${inStep} } or { skip }`,
    fair(`either { skip } or { ${endIf('x = 1')} }`, tla`with (one \in {0, 2}) { ${endIf('x = one')} }`),
  ])('is doubted in `%s`', async (body) => {
    expect(await kindsOf(poller(body))).toEqual(['wasted-turn']);
  });

  it('is doubted if two fair choices are in step with each other', async () => {
    const algorithm = `archetype A(ref done) { poll: while (~done) { ${fair('skip', 'done := TRUE')}; ${fair('skip', 'done := FALSE')} } }
      variables over = FALSE;
      fair process (P = 1) == instance A(ref over);`;
    expect(await kindsOf({ algorithm, options: { properties: ['<>over'] } })).toEqual(['wasted-turn']);
  });

  it('is doubted in a procedure with several callers', async () => {
    const { algorithm, options } = poller('BODY');
    const waiting = `procedure Wait(ref x, ref done) { wait: while (~done) { ${inStep} }; back: return }`;
    const callers = algorithm.replace(
      'poll: while (~done) { BODY }',
      'first: if (n = 1) { call Wait(ref x, ref done) }; second: call Wait(ref x, ref done); last: skip',
    );
    expect(await kindsOf({ algorithm: `${waiting} ${callers}`, options })).toEqual(['wasted-turn']);
  });

  it('is doubted if the label waits for a timer in each round', async () => {
    const { algorithm, options } = poller(`await tick; tick := FALSE; ${inStep}`);
    const timed = algorithm
      .replace('ABoss(ref x, ref done)', 'ABoss(ref x, ref done, ref tick)')
      .replace('ABoss(ref phase, ref over)', 'ABoss(ref phase, ref over, NewTimer) mapping @3 via Timer');
    expect(await kindsOf({ algorithm: timed, options })).toEqual(['wasted-turn']);
  });

  it('is doubted under a SYMMETRY', async () => {
    const algorithm = tla`archetype AWorker(ref token, ref done) {
        work: while (~done) with (next \in Bosses \ {token}) { token := next } }
      archetype ABoss(ref token, ref done) { poll: while (~done) { ${fair(endIf('token = self'), endIf('token # self'))} } }
      variables holder \in Bosses, over = FALSE;
      fair process (Worker = 1) == instance AWorker(ref holder, ref over);
      fair process (Boss \in Bosses) == instance ABoss(ref holder, ref over);`;
    const config = 'CONSTANT Bosses = {a, b} SYMMETRY Alike';
    const given = { algorithm, constants: 'Bosses', units: 'Alike == Permutations(Bosses)', config };
    expect(await kindsOf({ ...given, options: { properties: ['<>over'] } })).toEqual(['wasted-turn']);
  });

  it('is doubted in several processes that the SYMMETRY does not swap', async () => {
    const { algorithm, options } = poller(inStep);
    const bosses = algorithm
      .replace('Boss = 2', tla`Boss \in {2, 3}`)
      .replace('phase = 0,', tla`phase = 0, one \in Values,`);
    const symmetry = { constants: 'Values', units: 'Alike == Permutations(Values)' };
    const config = 'CONSTANT Values = {a, b} SYMMETRY Alike';
    expect(await kindsOf({ ...symmetry, algorithm: bosses, config, options })).toEqual(['wasted-turn']);
  });

  describe('in processes that a SYMMETRY swaps', () => {
    /** The nodes share nothing that they read, so the SYMMETRY can decide the property itself. */
    const nodesWith = (body: string, nodes = '{a, b}'): Case => ({
      algorithm: tla`archetype ANode(ref seen) variables n = 0; { run: while (TRUE) { ${body} } }
        variables over = FALSE;
        fair process (Node \in Nodes) == instance ANode(ref over);`,
      constants: 'Nodes',
      units: 'Alike == Permutations(Nodes)',
      config: `CONSTANT Nodes = ${nodes} SYMMETRY Alike`,
      options: { properties: ['<>over'] },
    });
    const counting = fair(
      'if (n % 2 = 0) { n := n + 1 }',
      'if (n % 2 = 1) { n := (n + 1) % 8; seen := TRUE }',
    );
    const secondSearch = 'The SYMMETRY hides when each process gets its fair turns';

    it('is doubted by a search without the SYMMETRY', async () => {
      const given = nodesWith(
        `${fair('skip', 'n := 1')}; ${fair('if (n = 1) { seen := TRUE }', 'skip')}; n := 0`,
      );
      const text = (await reportOf(given)).notes.join('\n');
      expect(text).toContain(secondSearch);
      expect(text).not.toContain('did not finish');
      expect(await kindsOf(given)).toEqual(['wasted-turn']);
    });

    it('gets no note if only the SYMMETRY mixes up their turns', async () => {
      expect((await reportOf(nodesWith(counting))).notes.join('\n')).toContain(secondSearch);
      expect(await kindsOf(nodesWith(counting))).toEqual([]);
      expect(await kindsOf(nodesWith(counting), '{}')).toEqual([]);
    });

    it('is doubted if the search without the SYMMETRY is too large', async () => {
      const { noteDetails } = await reportOf(nodesWith(counting, '{a, b, c, d, e, f}'));
      expect(noteDetails.find(({ kind }) => kind === 'wasted-turn')?.text ?? 'no doubt').toContain(
        'a search without it did not finish',
      );
    });
  });

  it('is doubted untested if a step must not run again', async () => {
    const { notes } = await reportOf(poller(fair('skip', 'done := TLCSet(1, 0)')));
    expect(notes.find((text) => text.includes('a fair branch'))).toContain('The check could not test');
  });

  it('is doubted if the branch that is right in the other phase is slow', async () => {
    const slow = 'either { await x = 1; files["a"] := "text"; done := TRUE }';
    const { algorithm, options } = poller(`${slow} or { ${fair(endIf('x = 0'), 'skip')} }`);
    const withFiles = algorithm
      .replace('ABoss(ref x, ref done)', 'ABoss(ref x, ref done, ref files[_])')
      .replace('ref phase, ref over);', 'ref phase, ref over, ref disk[_]) mapping @3[_] via FileSystem;');
    const { noteDetails } = await reportOf({ algorithm: withFiles, options });
    expect(noteDetails.filter(({ doubtsVerdict }) => doubtsVerdict)).toHaveLength(1);
  });
});

describe('a fair branch that follows another choice', () => {
  const body = tla`with (one \in {0, 1}) { ${fair(endIf('x = one'), 'skip')} }`;
  const writing = poller(body, 'x := 1 - x; files["a"] := "text"');

  it('is doubted if a slow commit locks what that choice uses', async () => {
    expect(await kindsOf(writing)).toEqual(['wasted-turn']);
    expect(await kindsOf(writing, '{}')).toEqual(['wasted-turn']);
  });

  it('is doubted if its turns may come in a phase in which only another alternative changes something', async () => {
    const beside = `either { ${fair(endIf('x = 0'), 'skip')} } or { await x = 1; done := TRUE }`;
    expect(await kindsOf(poller(beside, 'x := 1 - x; files["a"] := "text"'))).toEqual(['wasted-turn']);
  });

  it('is named if only the host can make that commit slow', async () => {
    expect(await kindsOf(poller(body))).toEqual(['host']);
  });

  it.each([
    ['only what the step has read before it chooses', body, 'files["a"] := "text"'],
    [
      'a variable that the step reads before and after it chooses',
      tla`await x \in {0, 1}; ${body}`,
      undefined,
    ],
  ])(
    'gets no note if the slow commit locks %s',
    async (_, text, work = 'x := 1 - x; files["a"] := "text"') => {
      expect(await kindsOf(poller(text, work))).toEqual([]);
    },
  );

  it('is doubted if the step reads that variable before it chooses only on some ways', async () => {
    const sometimes = tla`if (n = 1) { await x \in {0, 1} }; ${body}`;
    expect(await kindsOf(poller(sometimes, 'x := 1 - x; files["a"] := "text"'))).toEqual(['wasted-turn']);
  });

  it('gets no note once it awaits its moment', async () => {
    const awaiting = tla`with (one \in {0, 1}) { ${fair('await x = one; done := TRUE', 'skip')} }`;
    expect(await kindsOf(poller(awaiting, 'x := 1 - x; files["a"] := "text"'), '{}')).toEqual([]);
  });

  it('gets no note without slow commits', async () => {
    const algorithm = writing.algorithm
      .replace('NewFiles({"a"})', '[a |-> ""]')
      .replace('FileSystem', 'SharedVariable');
    expect(await kindsOf({ ...writing, algorithm }, '{}')).toEqual([]);
  });

  it('gets no note once it comes first', async () => {
    const turned = fair(tla`with (one \in {0, 1}) { ${endIf('x = one')} }`, 'skip');
    expect(await kindsOf(poller(turned, 'x := 1 - x; files["a"] := "text"'), '{}')).toEqual([]);
  });
});

describe('no note is about', () => {
  it.each([
    ['a branch that is right in every phase', fair(endIf('x = 1'), 'done := TRUE')],
    ['a plain either, whose rotation does not stay in step', inStep.replace('(* @fair *)', '')],
    ['a choice inside a fair branch', fair('skip', `either { ${endIf('x = 1')} } or { ${endIf('x = 0')} }`)],
    ['a fair choice inside a fair branch', fair('skip', fair(endIf('x = 1'), 'done := TRUE'))],
    [
      'a branch that always changes something, before a second fair choice',
      `${fair('skip', 'done := TRUE')}; ${fair('skip', 'await ~done')}`,
    ],
    ['a branch that blocks in the wrong phase', fair(endIf('x = 1'), 'await x = 0; done := TRUE')],
  ])('%s', async (_, body) => {
    expect(await kindsOf(poller(body))).toEqual([]);
  });

  it('phases that the other process passes only once', async () => {
    expect(await kindsOf(poller(inStep, 'await x = 0; x := 1'))).toEqual([]);
  });

  it('phases that the other process must stop changing', async () => {
    expect(await kindsOf(poller(inStep, fair('x := 1 - x', 'goto Done')))).toEqual([]);
  });

  it('a harmless label beside an invariant with an effect', async () => {
    const given = poller(fair('skip', 'done := TRUE'));
    expect(await kindsOf({ ...given, options: { ...given.options, invariants: ['TLCSet(1, 0)'] } })).toEqual(
      [],
    );
  });

  it('phases that the label itself changes', async () => {
    const { algorithm } = poller(fair('if (n = 0) { n := 1 }', 'if (n = 1) { n := 0 }'));
    expect(await kindsOf({ algorithm, options: { properties: ['[]<>(n = 1)'] } })).toEqual([]);
  });

  it('a property that holds while the process idles', async () => {
    const { algorithm } = poller(inStep);
    expect(await kindsOf({ algorithm, options: { properties: [tla`[]<>(over \/ phase = 1)`] } })).toEqual([]);
  });
});
