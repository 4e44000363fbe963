/** `check --from` finds a process that `migrate` leaves waiting for a task, although nothing else is wrong. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CheckFilesOptions, CheckReport, NoteKind } from '../../checker/index.ts';
import type { StoredState } from '../../runtime/index.ts';
import { checkIn, folderWith, from } from './deployment-fixture.ts';
import { runIn } from './harness.ts';

const tla = String.raw;

type Migrate = (stored: StoredState) => StoredState;

/** Its process always has a step, so there is no deadlock. */
const spinner = 'archetype B() variables isOn = FALSE; { spin: while (TRUE) { isOn := ~isOn } }';

function alone(code: string): string {
  return `${spinner} ${code}
    process (S = 9) == instance B();
    process (P = 1) == instance A(NewTask({Ok(1)}), NewEndpoint({1}, 1)) mapping @1 via Task mapping @2 via Endpoint;`;
}

function inProcedure(body: string): string {
  return alone(`procedure Use(ref job, ref calls) variables got; { ${body} }
    archetype A(ref work, ref api) { a: call Use(ref work, ref api); }`);
}

const oneCall = inProcedure('prepare: skip; open: job := 1; busy: skip; shut: got := job; return;');

const sharing = tla`${spinner}
  archetype A(ref work) variables r; { a: work := self; b: r := work; c: skip }
  variables task = NewTask({Ok(1)});
  process (S = 9) == instance B();
  process (P \in 1..2) == instance A(ref task) mapping task via Task;`;

/** Moves process 1, in its archetype or in a procedure. */
function moving(old: string, label: string): Migrate {
  const moved = <Frame extends { readonly label: string }>(frame: Frame): Frame =>
    frame.label === old ? { ...frame, label } : frame;
  return (stored) => (stored.self === 1 ? { ...moved(stored), calls: stored.calls.map(moved) } : stored);
}

function deployed(
  folder: string,
  migrate: Migrate,
  options: Partial<CheckFilesOptions> = {},
): Promise<CheckReport> {
  return checkIn(folder, options, { fromVersion: 1, version: 2, migrate });
}

/** The texts of one kind that speak of `migrate`. */
function notesOf(kind: NoteKind, { noteDetails }: CheckReport): readonly string[] {
  return noteDetails
    .filter((note) => note.kind === kind && note.text.includes('migrate'))
    .map(({ text }) => text);
}

function settingsIn(folder: string): Partial<CheckFilesOptions> {
  const settings = join(folder, 'app.yaml');
  writeFileSync(settings, '{}');
  return { settings };
}

describe('a migrate that leaves the tasks as they are', () => {
  it.each([
    ['a procedure to a start', oneCall, moving('shut', 'open'), 'the label open starts a task'],
    ['a procedure before a start', oneCall, moving('shut', 'prepare'), 'the label open starts a task'],
    ['a procedure past a start', oneCall, moving('open', 'busy'), 'the label shut waits for the result'],
    ['back to the start of a shared task', sharing, moving('b', 'a'), 'the label a starts a task'],
    ['past the read of a shared task', sharing, moving('b', 'c'), 'the label a of P(2) starts a task'],
    [
      'to a choice between a read and a start',
      alone(`archetype A(ref work, ref api) variables r; {
        a: work := 1; b: r := work; goto Done; c: either { goto b } or { goto a } }`),
      moving('b', 'c'),
      'the label a starts a task',
    ],
  ])('fails, although another process runs on, if it moves %s', async (_, algorithm, migrate, text) => {
    const folder = folderWith(algorithm);
    expect(await deployed(folder, migrate, settingsIn(folder))).toMatchObject({
      result: 'error',
      message: expect.stringContaining(text),
    });
    expect(await deployed(folder, migrate)).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining(text),
    });
  });

  it('names a hang in a check that is incomplete for another reason', async () => {
    const algorithm = `archetype B() variables n = 0; { spin: while (TRUE) { n := (n + 1) % 40 } }
      archetype A(ref work) variables r; { open: work := 1; shut: r := work }
      process (S = 9) == instance B();
      process (P = 1) == instance A(NewTask({Ok(1)})) mapping @1 via Task;`;
    const report = await deployed(folderWith(algorithm), moving('open', 'shut'), { maximumDepth: 3 });
    expect(report.message).toContain('up to the bound of the depth');
    expect([report.result, notesOf('host', report)]).toEqual([
      'incomplete',
      [expect.stringContaining('the label shut waits for the result')],
    ]);
  });

  it('fails although another process counts up to a constraint', async () => {
    const algorithm = `define { Small == count < 3 }
      archetype B(ref n) { spin: while (TRUE) { n := n + 1 } }
      archetype A(ref work) variables r; { prepare: skip; a: work := 1; busy: skip; b: r := work }
      variables count = 0;
      process (S = 9) == instance B(ref count);
      process (P = 1) == instance A(NewTask({Ok(1)})) mapping @1 via Task;`;
    const folder = folderWith(algorithm);
    writeFileSync(join(folder, 's.cfg'), 'SPECIFICATION Spec CONSTRAINT Small');
    const report = await deployed(folder, moving('prepare', 'busy'), settingsIn(folder));
    expect(report.message).toContain('the label b waits for the result');
  });

  describe.each([
    ['only opens and shuts a guard before the read', 'isPaused := ~isPaused'],
    ['also counts up to a constraint', 'isPaused := ~isPaused; count := count + 1'],
  ])('fails although another process %s', (_, toggle) => {
    const algorithm = `define { Small == counted < 3 }
      archetype B(ref isPaused, ref count) { spin: while (TRUE) { ${toggle} } }
      archetype A(ref work, ref isPaused) variables r; { prepare: skip; a: work := 1; b: await ~isPaused; r := work }
      variables paused = FALSE, counted = 0;
      process (S = 9) == instance B(ref paused, ref counted);
      process (P = 1) == instance A(NewTask({Ok(1)}), ref paused) mapping @1 via Task;`;

    it('if the process is moved there', async () => {
      const folder = folderWith(algorithm);
      writeFileSync(join(folder, 's.cfg'), 'SPECIFICATION Spec CONSTRAINT Small');
      expect((await deployed(folder, moving('a', 'b'), settingsIn(folder))).message).toContain(
        'the label b waits for the result',
      );
    });

    it('if only the new code of its label waits there', async () => {
      const folder = folderWith(algorithm, [
        'prepare: skip; a: work := 1; b: await ~isPaused; r := work',
        'prepare: work := 1; a: await ~isPaused; r := work; b: skip',
      ]);
      writeFileSync(join(folder, 's.cfg'), 'SPECIFICATION Spec CONSTRAINT Small');
      const report = await deployed(folder, (stored) => stored, settingsIn(folder));
      expect(report.message).toContain('the label a waits for the result');
    });
  });

  it('passes if it only renames a label of a spec that ends with a wait at its task', async () => {
    const algorithm = alone(
      'archetype A(ref work, ref api) variables r; { a: work := 1; b: while (TRUE) { r := work; c: skip } }',
    );
    const report = await deployed(folderWith(algorithm, [' c:', ' renamed:']), moving('c', 'renamed'));
    expect(report.result).toBe('ok');
  });

  it('doubts a later wait that it cannot tell from the usual end of the spec', async () => {
    const algorithm = alone(
      'archetype A(ref work, ref api) variables r; { a: work := 1; b: while (TRUE) { r := work; c: skip } }',
    );
    const skipsStart: Migrate = (stored) => moving('a', 'renamed')(moving('c', 'renamed')(stored));
    const folder = folderWith(algorithm, [' c:', ' renamed:']);
    const report = await deployed(folder, skipsStart);
    expect([report.result, notesOf('host', report)]).toEqual([
      'ok',
      [expect.stringContaining('the label b waits for the task work for ever')],
    ]);
    expect((await deployed(folder, skipsStart, settingsIn(folder))).result).toBe('incomplete');
  });

  it('names a blocked read that has another branch', async () => {
    const algorithm = alone(`archetype A(ref work, ref api) variables r; {
      a: work := 1; b: either { r := work } or { r := api; goto b } }`);
    const folder = folderWith(algorithm);
    const report = await deployed(folder, moving('a', 'b'));
    expect([report.result, notesOf('scope', report)]).toEqual([
      'ok',
      [expect.stringContaining('the label b may wait for the task work')],
    ]);
    expect(notesOf('scope', await deployed(folder, (stored) => stored))).toEqual([]);
  });

  it('passes if another process ends the wait at the task', async () => {
    const algorithm = `archetype A(ref work, ref stop) variables r; { a: work := 1; b: r := work; c: skip }
      archetype B(ref stop) { halt: stop := TRUE }
      variables isOver = FALSE;
      process (S = 9) == instance B(ref isOver);
      process (P = 1) == instance A(NewTask({Ok(1)}), ref isOver) mapping @1 via Task;`;
    const folder = folderWith(algorithm, [' c: skip', ' renamed: skip; drain: while (~stop) { r := work }']);
    const report = await deployed(folder, moving('c', 'renamed'));
    expect(report.result, report.message).toBe('ok');
  });

  it.each([
    ['the time', 'await ~paused; if (clock < 5) { r := work }'],
    ['a count beyond the constraint', 'await ~paused; if (count < 9) { r := work }'],
    ['a call that the model lacks', 'either { r := work } or { r := api; r := api }'],
  ])('only names a wait that %s may end', async (_, wait) => {
    const algorithm = `define { Small == counted < 4 }
      archetype B(ref paused, ref count) { spin: while (TRUE) { paused := ~paused; count := count + 1 } }
      archetype A(ref work, ref paused, ref count, ref clock, ref api) variables r; { a: work := 1; b: r := work; c: skip }
      variables isPaused = FALSE, counted = 0;
      process (S = 9) == instance B(ref isPaused, ref counted);
      process (P = 1) == instance A(NewTask({Ok(1)}), ref isPaused, ref counted, NewClock(2), NewEndpoint({1}, 1))
        mapping @1 via Task mapping @4 via Clock mapping @5 via Endpoint;`;
    const folder = folderWith(algorithm, [' c: skip', ` renamed: skip; drain: ${wait}`]);
    writeFileSync(join(folder, 's.cfg'), 'SPECIFICATION Spec CONSTRAINT Small');
    const report = await deployed(folder, moving('c', 'renamed'), settingsIn(folder));
    expect([report.result, notesOf('scope', report)]).toEqual([
      'ok',
      [expect.stringContaining('the label drain may wait for the task work')],
    ]);
  });

  it.each([
    ['a second task', 'a: work := 1; other := 1; b: r := work; r := other'],
    [
      'a second task, under a condition',
      'a: work := 1; other := 1; b: if (self = 1) { r := work; r := other }',
    ],
    ['a call that the model has used up', 'get: r := api; a: work := 1; b: r := work; r := api'],
  ])('names a blocked read that also lacks %s', async (_, code) => {
    const algorithm = `${spinner} archetype A(ref work, ref other, ref api) variables r; { ${code} }
      process (S = 9) == instance B();
      process (P = 1) == instance A(NewTask({Ok(1)}), NewTask({Ok(1)}), NewEndpoint({1}, 1))
        mapping @1 via Task mapping @2 via Task mapping @3 via Endpoint;`;
    const report = await deployed(folderWith(algorithm), moving('a', 'b'));
    expect(notesOf('scope', report)).toContainEqual(expect.stringContaining('b may wait for the task work'));
  });

  it('passes a process that rests at a guard before the read', async () => {
    const algorithm = alone(`archetype A(ref work, ref api) variables r, isPending = FALSE; {
      a: work := 1; isPending := TRUE; b: while (TRUE) { await isPending; c: r := work; isPending := FALSE } }`);
    const folder = folderWith(algorithm, [' c: r', ' r'], [' b: while', ' merged: while']);
    const merging: Migrate = (stored) => moving('b', 'merged')(moving('c', 'merged')(stored));
    const report = await deployed(folder, merging, settingsIn(folder));
    expect(report.result, report.message).toBe('ok');
  });

  it('does not fail a read in a map of tasks, whose index may change with the time', async () => {
    const algorithm = tla`archetype A(ref work[_], ref clock) variables r; { a: work[2] := 1; b: r := work[2] }
      variables tasks = [i \in 1..2 |-> NewTask({Ok(1)})];
      process (P = 1) == instance A(ref tasks[_], NewClock(2)) mapping tasks[_] via Task mapping @2 via Clock;`;
    const folder = folderWith(algorithm, ['b: r := work[2]', 'late: r := work[IF clock < 5 THEN 1 ELSE 2]']);
    const report = await deployed(folder, moving('b', 'late'), { deadlock: false });
    expect([report.result, notesOf('scope', report)]).toEqual([
      'ok',
      [expect.stringContaining('the label late may wait for the task work')],
    ]);
  });

  it('does not fail a read in an initial value, which the time may avoid', async () => {
    const algorithm = `procedure Get(ref job, ref now) variables got = IF now > 5 THEN 0 ELSE job; { get: return }
      archetype A(ref work, ref clock) variables r; { a: work := 1; b: r := work; c: skip }
      process (P = 1) == instance A(NewTask({Ok(1)}), NewClock(2)) mapping @1 via Task mapping @2 via Clock;`;
    const folder = folderWith(algorithm, [' c: skip', ' renamed: call Get(ref work, ref clock)']);
    const report = await deployed(folder, moving('c', 'renamed'), { deadlock: false });
    expect(report.result, report.message).toBe('ok');
  });

  it('fails if it moves a process that was stuck to a wait that the new spec has mended', async () => {
    const algorithm = alone('archetype A(ref work, ref api) variables r; { b: r := work }');
    const folder = folderWith(algorithm, [' b: r', ' start: work := 1; wait: r']);
    const report = await deployed(folder, moving('b', 'wait'), settingsIn(folder));
    expect([report.result, report.message]).toEqual([
      'error',
      expect.stringContaining('the label wait waits'),
    ]);
  });

  it('passes if only the new spec is meant to end with a wait at its task', async () => {
    const algorithm = alone(
      'archetype A(ref work, ref api) variables r; { a: work := 1; b: r := work; c: skip }',
    );
    const folder = folderWith(algorithm, [' c: skip', ' drain: while (TRUE) { r := work }']);
    const report = await deployed(folder, moving('c', 'drain'));
    expect([report.result, notesOf('host', report)]).toEqual([
      'ok',
      [expect.stringContaining('The new spec can end there by itself too')],
    ]);
  });

  it('exits with 0 without settings, since the clock may end before the new spec gets to such an end', async () => {
    const algorithm = `archetype A(ref work, ref clock) variables r; { a: work := 1; b: r := work; c: skip }
      process (P = 1) == instance A(NewTask({Ok(1)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;`;
    const folder = folderWith(algorithm, [
      ' c: skip',
      ' late: await clock >= 3; drain: while (TRUE) { r := work }',
    ]);
    const module = `export const version = 2;
      export const migrate = (stored) => (stored.label === 'c' ? { ...stored, label: 'drain' } : stored);`;
    writeFileSync(join(folder, 'on.mjs'), module);
    const { code, out } = await runIn(
      folder,
      ...from,
      '--from-version',
      '1',
      '--module',
      'on.mjs',
      '--no-deadlock',
    );
    expect([code, out]).toEqual([0, expect.stringContaining('the label drain waits for the result of work')]);
    expect(out).not.toContain('Nothing wrong was found');
  });

  it('fails at a wait other than the one with which the spec is meant to end', async () => {
    const algorithm = alone(`archetype A(ref work, ref api) variables r; {
      a: work := 1; b: r := work; drain: while (TRUE) { r := work } }`);
    const folder = folderWith(algorithm);
    const report = await deployed(folder, moving('a', 'b'), settingsIn(folder));
    expect([report.result, report.message]).toEqual(['error', expect.stringContaining('the label b waits')]);
  });

  it.each([
    ['its size', 25_000, ''],
    ['a constraint', 5, 'CONSTRAINT Small'],
  ])('fails a hang only with settings if %s hides how the new spec ends', async (_, most, constraint) => {
    const folder = folderWith(
      `define { Small == counted < 3 }
      archetype A(ref work, ref count) variables r; { a: work := 1; b: r := work }
      variables counted = 0;
      process (P = 1) == instance A(NewTask({Ok(1)}), ref counted) mapping @1 via Task;`,
      ['a: work', `wait: while (count < ${most}) { count := count + 1 }; a: work`],
    );
    writeFileSync(join(folder, 's.cfg'), `SPECIFICATION Spec CHECK_DEADLOCK FALSE ${constraint}`);
    const report = await deployed(folder, moving('a', 'b'));
    expect([report.result, report.message]).toEqual([
      'incomplete',
      expect.stringContaining('the label b waits'),
    ]);
    expect((await deployed(folder, moving('a', 'b'), settingsIn(folder))).result).toBe('error');
  });

  it('fails if only a local leads past the read', async () => {
    const algorithm = alone(`archetype A(ref work, ref api) variables r, isOpen = TRUE; {
      a: work := 1; b: if (isOpen) { r := work } }`);
    const report = await deployed(folderWith(algorithm), moving('a', 'b'));
    expect(report.message).toContain('the label b waits for the result');
  });

  it('does not fail a read that a start in the same step may free', async () => {
    const algorithm = `archetype A(ref work, ref clock) variables r; { a: work := 1; b: r := work; c: skip }
      process (P = 1) == instance A(NewTask({Ok(1)}), NewClock(2)) mapping @1 via Task mapping @2 via Clock;`;
    const late = ' renamed: skip; late: if (clock > 5) { work := 2 }; r := work';
    const report = await deployed(folderWith(algorithm, [' c: skip', late]), moving('c', 'renamed'), {
      deadlock: false,
    });
    expect(report.result, report.message).toBe('ok');
  });

  it('fails if it moves Retry from its result to its pause', async () => {
    const algorithm = `archetype A(ref work, ref clock) variables r; { a: call Retry(ref work, ref clock, 1, 2, 0, ref r) }
      process (P = 1) == instance A(NewTask({Ok(1)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;`;
    const report = await deployed(folderWith(algorithm), moving('retryResult', 'retryPause'), {
      deadlock: false,
    });
    expect(report.message).toContain('the label retryPause starts a task');
  });

  it.each([
    ['in a procedure', oneCall, 'shut'],
    ['of a shared task', sharing, 'b'],
  ])('passes without a note if it only renames the label that reads %s', async (_, algorithm, old) => {
    const folder = folderWith(algorithm, [` ${old}:`, ' renamed:']);
    const renaming: Migrate = (stored) => ({
      ...moving(old, 'renamed')({ ...stored, self: 1 }),
      self: stored.self,
    });
    const report = await deployed(folder, renaming, settingsIn(folder));
    expect([report.result, notesOf('host', report)]).toEqual(['ok', []]);
  });

  it('passes if a process only outlasts the one that starts its task', async () => {
    const algorithm = `${spinner}
      archetype A(ref work) variables r; { a: skip; b: while (TRUE) { r := work } }
      archetype C(ref work) { c: work := 1 }
      variables task = NewTask({Ok(1)});
      process (S = 9) == instance B();
      process (P = 1) == instance A(ref task) mapping task via Task;
      process (Q = 2) == instance C(ref task) mapping task via Task;`;
    const folder = folderWith(algorithm);
    const options = { ...settingsIn(folder), durable: ['A', 'C'] };
    expect((await deployed(folder, moving('a', 'b'), options)).result).toBe('ok');
  });

  it('is doubted if the blocked start has another branch, and with settings does not pass', async () => {
    const folder = folderWith(
      inProcedure('open: either { job := 1 } or { got := calls; goto open }; shut: got := job; return;'),
    );
    const report = await deployed(folder, moving('shut', 'open'));
    expect([report.result, notesOf('host', report)]).toEqual([
      'ok',
      [expect.stringContaining('the label open cannot start the task')],
    ]);
    expect((await deployed(folder, moving('shut', 'open'), settingsIn(folder))).result).toBe('incomplete');
  });

  it('is not doubted if only a constraint keeps another user from freeing the start', async () => {
    const algorithm = tla`define { Small == counted < 1 }
      archetype A(ref work, ref count) variables r; { a: work := self; busy: count := count + 1; b: r := work }
      variables task = NewTask({Ok(1)}), counted = 0;
      process (P \in 1..2) == instance A(ref task, ref counted) mapping task via Task;`;
    const folder = folderWith(algorithm, [' busy:', ' renamed:']);
    for (const config of ['s.cfg', 'old/s.cfg'])
      writeFileSync(join(folder, config), 'SPECIFICATION Spec CONSTRAINT Small');
    const renaming: Migrate = (stored) =>
      stored.label === 'busy' ? { ...stored, label: 'renamed' } : stored;
    const report = await deployed(folder, renaming);
    expect([notesOf('host', report), notesOf('scope', report)]).toEqual([
      [],
      expect.arrayContaining([expect.stringContaining('may wait for the task work')]),
    ]);
  });

  it('names a task that only the module of a current compiler drops', async () => {
    const folder = folderWith(
      alone('archetype A(ref work, ref api) variables r; { a: work := 1; b: r := work }'),
    );
    const report = await deployed(folder, moving('b', 'a'));
    expect([report.result, notesOf('host', report)]).toEqual([
      'ok',
      [expect.stringMatching(/drops work.* 0\.3\.0 .* Compile the spec again/)],
    ]);
  });

  it('gives a trace that can be replayed', async () => {
    const folder = folderWith(oneCall);
    const module = `export const version = 2;
      const moved = (call) => (call.label === 'shut' ? { ...call, label: 'prepare' } : call);
      export const migrate = (stored) => ({ ...stored, calls: stored.calls.map(moved) });`;
    writeFileSync(join(folder, 'back.mjs'), module);
    writeFileSync(join(folder, 'app.yaml'), '{}');
    const args = [...from, '--from-version', '1', '--module', 'back.mjs', '--settings', 'app.yaml'];
    const { code, out } = await runIn(folder, ...args, '--json');
    writeFileSync(join(folder, 't.json'), out);
    expect(code).not.toBe(0);
    expect((await runIn(folder, ...args, '--replay', 't.json')).code).toBe(code);
  });
});

it('says so if the search for a hang is cut short', async () => {
  const counting = 'count: while (n < 25000) { n := n + 1 }; b: r := work';
  const folder = folderWith(
    `archetype A(ref work) variables r, n = 0; { a: work := 1; b: r := work }
    process (P = 1) == instance A(NewTask({Ok(1)})) mapping @1 via Task;`,
    ['b: r := work', counting],
  );
  const report = await deployed(folder, moving('b', 'count'));
  expect([report.result, notesOf('scope', report)]).toEqual([
    'ok',
    [expect.stringContaining('was cut short')],
  ]);
});
