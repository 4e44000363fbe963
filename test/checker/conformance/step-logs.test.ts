import { describe, expect, it } from 'vitest';
import { LogReader, conformanceText, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, TraceSpec, ValidationOptions } from '../../../checker/index.ts';
import { parsed, specOf } from './mail.ts';
import { jsonLines, plainSpec, reviewSpec } from './review.ts';

function validated(
  lines: readonly (object | string)[],
  options: ValidationOptions = {},
  spec: TraceSpec = reviewSpec(),
): ConformanceReport {
  return validateRun(spec, parsed([['run.log', jsonLines(lines)]]), options);
}

const approve = (...args: unknown[]): object => ({ action: 'Approve', args });
const build = { action: 'Build' };
const merge = { action: 'Merge' };

describe('the arguments of an action', () => {
  it('are compared by position and by name', () => {
    expect(validated([build, approve('ann'), { action: 'Approve', args: { r: 'ben' } }, merge]).result).toBe(
      'conforms',
    );
    expect(conformanceText(validated([build, approve('ann'), approve('ann'), merge]))).toMatch(
      /run.log:3[^]*blocked by opinion\[r\] = "none"[^]*enabled with r = ben/,
    );
  });

  it.each([
    [approve('ann', 'ben'), 'Approve takes 1 argument, but "args" has 2'],
    [{ action: 'Approve', args: { who: 'ann' } }, 'Approve has no parameter who'],
    [{ action: 'Approve', params: ['ann'] }, 'Did you mean "args"?'],
    [{ args: [1], vars: {} }, 'needs an "action"'],
  ])('are not dropped in silence from %j', (line, message) => {
    expect(() => validated([line])).toThrow(message);
  });

  it('are named as not compared on a line for the initial predicate', () => {
    const report = validated([{ action: 'Init', args: [5] }, build], { strict: true });
    expect(report.result).toBe('conforms');
    expect(report.notes.join()).toContain('Not compared: the "args" of Init');
    expect(validated([{ action: 'Init' }, build, approve('ann')]).notes.join()).not.toContain('Not compared');
  });

  it('of a label are its process and the names of its with', () => {
    const spec = specOf(
      'pick',
      '---- MODULE pick ----\n(* --algorithm pick { process (P \\in {1, 2}) { go: with (x \\in {"a", "b"}) { skip; } } } *)\n====',
    );
    expect(
      validated(
        [
          { label: 'go', args: [2] },
          { label: 'go', args: { x: 'b' } },
        ],
        {},
        spec,
      ).result,
    ).toBe('conforms');
    expect(validated([{ label: 'go', args: { x: 'c' } }], {}, spec).result).toBe('differs');
  });

  it('of a label do not come from a definition of the same name', () => {
    const spec = specOf(
      'twin',
      `---- MODULE twin ----
go(x, y) == TRUE
(* --mpcal twin { archetype A() { go: skip; } process (P \\in {1, 2}) == instance A(); } *)
====`,
    );
    const resultWith = (id: number): string => validated([{ label: 'go', args: [id] }], {}, spec).result;
    expect([2, 3].map(resultWith)).toEqual(['conforms', 'differs']);
  });
});

describe('an action inside another action', () => {
  const inbox = plainSpec(`VARIABLES inbox, total
Init == inbox = <<2, 0, 3>> /\\ total = 0
OnAdd(m) == m > 0 /\\ total' = total + m
OnClear(m) == m = 0 /\\ total' = 0
Receive == inbox # <<>> /\\ (OnAdd(Head(inbox)) \\/ OnClear(Head(inbox))) /\\ inbox' = Tail(inbox)
Next == Receive`);
  const add = (amount: number): object => ({ action: 'OnAdd', args: [amount] });

  it('matches only the branches that pass through it', () => {
    expect(validated([add(2), { action: 'OnClear' }, { action: 'Receive' }], {}, inbox).result).toBe(
      'conforms',
    );
    expect(conformanceText(validated([{ action: 'OnClear' }, add(2)], {}, inbox))).toMatch(
      /run.log:1[^]*blocked by m = 0/,
    );
    expect(validated([add(3)], { strict: true }, inbox).differences[0]?.reasons[0]?.message).toContain(
      'm = 2',
    );
  });

  it('may be unlogged while its siblings are logged', () => {
    const options = { strict: true, unlogged: ['OnClear'] };
    expect(validated([add(2), add(3)], options, inbox).result).toBe('conforms');
    expect(validated([add(3)], options, inbox).result).toBe('differs');
  });
});

describe('a line of a step log', () => {
  it.each(['opinion["ann"]', 'opinion.ann', 'opinion[ann]'])('may write a model value as in %s', (key) => {
    expect(validated([{ action: 'Approve', vars: { [key]: 'yes' } }]).result).toBe('conforms');
  });

  it('may write the model values of a pair as strings', () => {
    const spec = plainSpec(
      "CONSTANT S VARIABLE f Init == f = [p \\in S \\X S |-> 0] Next == \\E p \\in DOMAIN f : f' = [f EXCEPT ![p] = 1]",
      'CONSTANT S = {a, b}',
    );
    expect(validated([{ action: 'Next', vars: { 'f["a", b]': 1 } }], {}, spec).result).toBe('conforms');
    const resultWith = (last: string): string => {
      const f = { '<<"a", "a">>': 1, '<<a,b>>': 0, '<<b, a>>': 0, [last]: 0 };
      return validated([{ action: 'Next', vars: { f } }], {}, spec).result;
    };
    expect(['<<b, "b">>', '<<b,a>>', '<<b'].map(resultWith)).toEqual(['conforms', 'differs', 'differs']);
  });

  it('without a label may show the initial state, or the same state again', () => {
    const states = ['waiting', 'passed', 'passed'].map((state) => ({
      vars: { build: state, 'opinion.ann': 'none', 'opinion.ben': 'none' },
    }));
    expect(validated(states, { strict: true }).result).toBe('conforms');
    expect(validated([build, build]).result).toBe('differs');
  });

  it('may name the initial predicate, but only before the first step', () => {
    const init = { action: 'Init', vars: { merged: false } };
    expect(validated([init, build]).result).toBe('conforms');
    expect(validated([build, init]).differences[0]?.reasons[0]?.message).toContain('has begun already');
  });

  it('is blamed on the conjunct that is false', () => {
    const [reason] = validated([approve('ann'), build, merge]).differences[0]?.reasons ?? [];
    expect(reason?.condition).toMatchObject({
      text: '\\A r \\in Reviewers : opinion[r] = "yes"',
      place: { line: 11 },
    });
  });

  it('may stand among other lines and behind a prefix', () => {
    const lines = ['starting {', { level: 30, msg: 'up' }, '12:00 INFO {main} {"action": "Build"} ok', 'bye'];
    expect(validated(lines)).toMatchObject({
      result: 'conforms',
      events: 1,
      notes: ['Skipped 3 lines without a step, first run.log:1.'],
    });
  });

  it('may stand among ordinary keys that resemble ours', () => {
    const lines = [
      { msg: 'connected', state: { socket: 'open' }, section: 'net' },
      { ...build, progress: 0.5, req: 7, error: { build: 7, text: 'slow' } },
      { ...approve('ann'), r: 'ann', vars: { merged: false }, before: { merged: false } },
    ];
    expect(validated(lines, { strict: true })).toMatchObject({ result: 'conforms', events: 2 });
  });

  it.each([
    '12:00 {"action": "Build", "vars": {"build": "failed"}',
    "{ action: 'Build' }",
    '[{"action": "Merge"}, {"action": "Build"}]',
    '{"level": 30, "act',
  ])('is not skipped if it is damaged as in %s', (line) => {
    expect(() => parsed([['run.log', jsonLines([line, build])]])).toThrow(
      'run.log:1: The line is not a JSON object',
    );
  });

  it('may have any format that a function translates', () => {
    const reader = new LogReader({
      toSteps: (line) =>
        /approved by (.*)/
          .exec(line)?.[1]
          ?.split(' and ')
          .map((name) => ({ action: 'Approve', args: [name] })),
    });
    const resultOf = (text: string): ConformanceReport =>
      validateRun(reviewSpec(), [reader.read('run.log', text)]);
    expect(resultOf('hello\napproved by ann and ben')).toMatchObject({ result: 'conforms', events: 2 });
    expect(resultOf('approved by ann\napproved by ann').differences[0]?.line).toBe(2);
    expect(() =>
      new LogReader({ toSteps: (line) => JSON.parse(line) as object }).read('a.log', '{}'),
    ).toThrow('a.log:1: toSteps must return');
  });
});

describe('a strict validation', () => {
  const unbuilt = [approve('ann'), approve('ben'), merge];

  it('infers only the steps that the user allows', () => {
    expect(validated(unbuilt)).toMatchObject({
      result: 'conforms',
      warnings: [expect.stringContaining('--unlogged Build')],
    });
    expect(validated(unbuilt, { strict: true }).result).toBe('differs');
    expect(validated(unbuilt, { strict: true, unlogged: ['Build'] })).toMatchObject({
      result: 'conforms',
      warnings: [],
    });
  });

  it('refuses a variable outside "vars"', () => {
    const lines = [{ action: 'Build', build: 'failed' }];
    expect(validated(lines).warnings).toEqual([
      expect.stringContaining('run.log:1: "build" names a variable'),
    ]);
    expect(() => validated(lines, { strict: true })).toThrow('run.log:1: "build" names a variable');
  });

  it.each([
    [{ ...build, "build'": 'failed' }, 'names a variable'],
    [{ ...build, data: { build: 'failed', 'opinion.ann': 'no' } }, '"data" holds variables'],
    [{ msg: 'now', state: { merged: true } }, '"state" holds variables'],
    [{ action: 'Approve', r: 'ann' }, '"r" names a parameter of Approve'],
    [{ action: 'Approve', input: { r: 'ann' } }, '"input" holds parameters of Approve'],
  ])('refuses the values that it would not compare in %j', (line, message) => {
    const lines = [{ action: 'Approve', data: { size: 1 } }, line];
    expect(validated(lines).warnings).toEqual([expect.stringContaining(message)]);
    expect(() => validated(lines, { strict: true })).toThrow(message);
  });

  it('names the steps that may be missing, but only if it fails', () => {
    const hintsOn = (lines: readonly object[], options: ValidationOptions): string[] =>
      validated(lines, options).notes.filter((note) => note.includes('name them with'));
    expect(hintsOn(unbuilt, { strict: true })).toEqual([expect.stringMatching(/--unlogged: Build\.$/)]);
    expect(hintsOn([approve('ann')], { strict: true })).toEqual([]);
    expect(hintsOn([merge, merge], {})).toEqual([]);
    expect(hintsOn([build, approve('ann'), merge], { strict: true })).toEqual([]);
  });

  it('is not needed for a warning, which comes once for each misplaced variable', () => {
    const lines = [
      { ...approve('ann'), 'opinion.ann': 'yes' },
      { ...approve('ben'), 'opinion.ben': 'yes' },
    ];
    expect(validated(lines).warnings).toEqual([expect.stringContaining('run.log:1: "opinion.ann"')]);
  });

  it('fails on a violated invariant', () => {
    const spec = reviewSpec('INVARIANT NeverMerged');
    expect(validated([build, ...unbuilt], {}, spec).warnings).toEqual([
      expect.stringContaining('NeverMerged'),
    ]);
    expect(validated([build, ...unbuilt], { strict: true }, spec)).toMatchObject({
      result: 'differs',
      message: 'run.log:4: the run violates the invariant NeverMerged',
    });
  });

  it('passes if another order of the files keeps the invariant', () => {
    const logs = parsed([
      ['people.log', jsonLines([approve('ann')])],
      ['robot.log', jsonLines([build])],
    ]);
    expect(validateRun(reviewSpec('INVARIANT BuiltFirst'), logs, { strict: true }).result).toBe('conforms');
  });
});

describe('the bound on unlogged steps', () => {
  it('rises as needed, unless the user sets it', () => {
    const spec = reviewSpec('', 'CONSTANT Reviewers = {a, b, c, d}');
    expect(validated([merge], {}, spec).result).toBe('conforms');
    expect(validated([merge], { maxUnlogged: 4 }, spec).result).toBe('differs');
  });

  it('gives no verdict if it cuts the search short', () => {
    const spec = plainSpec(
      "VARIABLE n Init == n = 0 Tick == n' = n + 1 Ring == n = 100 /\\ n' = 0 Next == Tick \\/ Ring",
    );
    expect(validated([{ action: 'Ring' }], {}, spec).result).toBe('undecided');
  });
});

describe('ids that the program chose', () => {
  it('come from arguments and indices if the user asks, or the configuration has none', () => {
    const lines = [approve('u-17'), { action: 'Approve', vars: { 'opinion["u-4"]': 'yes' } }, build, merge];
    expect(validated(lines).result).toBe('differs');
    expect(validated(lines, { ids: ['Reviewers'] })).toMatchObject({
      result: 'conforms',
      notes: ['Ids from the logs: Reviewers = {"u-17", "u-4"}.'],
    });
    expect(validated(lines, {}, reviewSpec('', '')).result).toBe('conforms');
  });

  it('replace the model values of processes, unless the logs use one of those', () => {
    const text =
      '---- MODULE go ----\nCONSTANT Ids\n(* --algorithm go { process (P \\in Ids) { go: skip; } } *)\n====';
    const run = (...ids: string[]): ConformanceReport =>
      validated(
        ids.map((process) => ({ process, label: 'go' })),
        {},
        specOf('go', text, 'CONSTANT Ids = {p, q}'),
      );
    expect(run('10.0.0.1:80', '10.0.0.2:80').result).toBe('conforms');
    expect(() => run('p', 'z')).toThrow('"z" does not name one process');
  });
});
