import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { check, renderTrace } from '../../checker/index.ts';
import type { CheckReport, JsonReport, Trace } from '../../checker/index.ts';
import type { StoredState } from '../../runtime/index.ts';
import { itInBulk } from '../bulk.ts';
import { checkIn, doubled, folderWith, from, labelsOf, one, steps, task } from './deployment-fixture.ts';
import { runIn } from './harness.ts';
import { violations } from './json-schema.ts';
import type { Schema } from './json-schema.ts';

const schema = JSON.parse(
  readFileSync(new URL('../../docs/check-report.schema.json', import.meta.url), 'utf8'),
) as Schema;

describe('the check of a deployment', () => {
  it('finds a deadlock that neither spec has, unless migrate converts the state', async () => {
    const folder = folderWith(steps, ...doubled);
    const report = await checkIn(folder);
    expect([report.result, labelsOf(report)]).toEqual(['deadlock', 'a b (deploy)']);
    expect(renderTrace(report.trace as Trace)).toMatch(
      /earlier\/s.tla[^]*State 4: the deployment of the new spec\n.*was at c, and resumes at c/,
    );
    const migrate = (stored: StoredState): StoredState => ({
      ...stored,
      variables: { n: 2 * Number(stored.variables['n']) },
    });
    expect(await checkIn(folder, {}, { fromVersion: 1, version: 2, migrate })).toMatchObject({
      result: 'ok',
      deployment: { states: 4, migrated: 4 },
    });
    expect((await checkIn(folder, {}, { migrate })).notes.join()).toContain('migrate never ran');
    expect((await checkIn(folder, {}, { fromVersion: 2, migrate })).message).toContain(
      'Run the newer program',
    );
  });

  it('judges a temporal property on the whole behaviour', async () => {
    const owed = { deadlock: false, properties: ['pc[1] = "a" ~> pc[1] = "Done"'] };
    expect(await checkIn(folderWith(steps, ...doubled), owed)).toMatchObject({
      result: 'property',
      isLiveness: true,
    });
    expect(
      (await checkIn(folderWith(steps), { properties: ['<>(n = 1)', 'n = 0', ...owed.properties] })).result,
    ).toBe('ok');
  });

  it('interrupts tasks, and takes their results from the new spec', async () => {
    expect(labelsOf(await checkIn(folderWith(task), { invariants: ['r[1] # Failed("interrupted")'] }))).toBe(
      'a (deploy) b',
    );
    const wider = folderWith(task, ['{Ok(1)}', '{Ok(1), Ok(2)}']);
    expect(labelsOf(await checkIn(wider, { invariants: ['r[1] # Ok(2)'] }))).toBe('(deploy) a b');
  });

  it.each([
    ['clock', 'error'],
    ['0', 'ok'],
  ])('knows whether a single archetype with n = %s is stored at its first label', async (initial, result) => {
    const folder = folderWith(
      `archetype A(ref clock) variables n = ${initial}; { wait: n := clock; }
      process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;`,
      ['wait:', 'rest:'],
    );
    expect((await checkIn(folder, {}, { fromVersion: 1, single: ['A'] })).result).toBe(result);
  });

  it('also deploys onto a crash that has lost the stored initial values', async () => {
    const folder = folderWith(
      `archetype A(ref clock) variables n = clock, isNew = FALSE; { wait: n := clock; }
      process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;`,
      ['FALSE', 'TRUE'],
    );
    const report = await checkIn(folder, { invariants: ['~isNew'] }, { fromVersion: 1, single: ['A'] });
    expect([report.result, labelsOf(report)]).toEqual(['invariant', '(deploy)']);
  });

  it('assumes that the deployment does not set the time back', async () => {
    const folder = folderWith(`archetype A(ref clock) variables now; { a: now := clock }
      process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;`);
    expect((await checkIn(folder)).assumptions).toContain('no restart sets the time back');
  });

  it('says that it does not try real times', async () => {
    const folder = folderWith(`archetype A(ref clock) variables n = 0; { a: n := clock; }
      process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;`);
    expect((await checkIn(folder)).notes).toContainEqual(expect.stringContaining("the model's small times"));
  });

  it('loses the unsent outputs of every node', async () => {
    const folder = folderWith(`archetype A(ref out) { a: out := self; } variables seen = <<>>;
      process (P \\in 1..2) == instance A(ref seen) mapping seen via OutputChannel;`);
    const invariants = ['pc = <<"Done", "Done">> => seen # <<>>'];
    expect(
      labelsOf(await checkIn(folder, { invariants, assumptions: { restarts: { mayCrash: '{1}' } } })),
    ).toBe('a a (deploy)');
  });

  it('knows which statement has made a call', async () => {
    const folder = folderWith(
      `procedure Q(k) { q: return; } archetype A() { s: either { x: call Q(1); } or { y: call Q(2); }; z: skip; } ${one}`,
      ['Q(2);', 'Q(2); w: skip;'],
    );
    const report = await checkIn(folder);
    expect([report.result, labelsOf(report)]).toEqual(['error', 's y']);
    expect(report.message).toContain('returns to z of A, but now w follows the call at A.y');
  });

  it('is incomplete if the earlier spec was not explored in full', async () => {
    const mended = folderWith(steps.replace('await n = 2', 'assert n = 3'), ['n = 3', 'n = 2']);
    expect(await checkIn(mended)).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining('Its step c fails'),
    });
  });

  it('resumes no finished instance, whatever migrate returns', async () => {
    const folder = folderWith(steps, ['await n = 2;', 'await n = 2; d: n := 3;']);
    const migrate = (stored: StoredState): StoredState => ({
      ...stored,
      label: stored.label.replace('Done', 'd'),
    });
    const options = { invariants: ['pc[1] = "Done" => n = 3'] };
    expect(labelsOf(await checkIn(folder, options, { version: 2, migrate }))).toBe('a b c (deploy)');
    expect(
      (await checkIn(folder, options, { fromVersion: 1, version: 2, migrate, single: ['A'] })).result,
    ).toBe('ok');
  });

  it('says which stored states and earlier constants it has not seen', async () => {
    const folder = folderWith(
      `define { Small == n < Most } archetype A(ref m) { a: m := 1; } variables n = 0;
      process (P = 1) == instance A(ref n);`,
      ['< Most', '< Most - 1'],
    );
    for (const file of ['s.tla', 'old/s.tla'].map((name) => join(folder, name)))
      writeFileSync(file, readFileSync(file, 'utf8').replace('Resources', 'Resources CONSTANT Most'));
    writeFileSync(join(folder, 's.cfg'), 'CONSTANT Most = 2 CONSTRAINT Small');
    const { result, message, deployment } = await checkIn(folder, { durable: ['A', 'n'] });
    expect([result, message]).toEqual([
      'incomplete',
      expect.stringContaining('outside the constraint Small'),
    ]);
    expect(deployment?.assumptions.join()).toContain('Both specs have the constants of s.cfg');
  });

  it('says in its verdict that the earlier spec has taken the new constants, and prefers their earlier copy', async () => {
    const folder = folderWith(steps, ['Resources', 'Resources CONSTANT First'], ['n := 1', 'n := First']);
    writeFileSync(join(folder, 'old/s.tla'), readFileSync(join(folder, 's.tla')));
    const config = join(folder, 'small.cfg');
    writeFileSync(config, 'CONSTANT First = 1');
    expect((await checkIn(folder, { config })).message).toContain(
      'It assumes that the constants of small.cfg have not changed',
    );
    writeFileSync(join(folder, 'old/small.cfg'), 'CONSTANT First = 0');
    expect((await checkIn(folder, { config })).result).toBe('deadlock');
    expect((await runIn(folder, ...from, '-c', 'small')).code).toBe(11);
  });

  it('fails a migrate that drops an awaited task, although nothing checks for hangs', async () => {
    const dropping = (label: string): Promise<CheckReport> =>
      checkIn(
        folderWith(task),
        { deadlock: false },
        {
          fromVersion: 1,
          version: 2,
          migrate: (stored) => (stored.label === 'b' ? { ...stored, label, tasks: [] } : stored),
        },
      );
    expect(await dropping('b')).toMatchObject({
      result: 'error',
      message: expect.stringContaining('dropped the running task work, but the label b waits'),
    });
    expect((await dropping('a')).result).toBe('ok');
  });

  it('resumes a process that migrate moves back to the start of its running task, as a program does', async () => {
    const migrate = (stored: StoredState): StoredState =>
      stored.label === 'b' ? { ...stored, label: 'a' } : stored;
    const deployment = { fromVersion: 1, version: 2, migrate };
    const folder = folderWith(task);
    expect((await checkIn(folder, { properties: ['<>(pc[1] = "Done")'] }, deployment)).result).toBe('ok');
    const once = { invariants: ['Len(Effects(work[1])) <= 1'] };
    expect((await checkIn(folder, once, deployment)).result).toBe('invariant');
  });

  const inProcedure = `procedure Use(ref job) variables got; { open: job := 1; shut: got := job; return; }
    archetype A(ref work) { a: call Use(ref work); }
    fair process (P = 1) == instance A(NewTask({Ok(1)})) mapping @1 via Task;`;

  it.each([
    ['shut', 'open', 'migrate has kept work in tasks, but the label open starts a task'],
    ['open', 'shut', 'the label shut waits for the result of work, which is not under way'],
  ])(
    'fails a migrate that moves a procedure from %s to %s, and leaves its tasks',
    async (old, label, text) => {
      const migrate = (stored: StoredState): StoredState => ({
        ...stored,
        calls: stored.calls.map((call) => (call.label === old ? { ...call, label } : call)),
      });
      const deployment = { fromVersion: 1, version: 2, migrate };
      const folder = folderWith(inProcedure);
      const settings = join(folder, 'app.yaml');
      writeFileSync(settings, '{}');
      expect(await checkIn(folder, { deadlock: false, settings }, deployment)).toMatchObject({
        result: 'error',
        message: expect.stringContaining(text),
      });
    },
  );

  it.each([
    'a: while (TRUE) { either { work := 1 } or { with (c = api) { r := work } } }',
    'a: while (TRUE) { either { r := work } or { with (c = api) { work := 1 } } }',
    'a: while (TRUE) { with (b \\in BOOLEAN) { if (b) { r := work } else { with (c = api) { work := 1 } } } }',
    'a: work := 1; b: work := 2',
  ])('does not blame a harmless migrate for a task that blocks in %s', async (body) => {
    const algorithm = `archetype A(ref work, ref api) variables r; { ${body} }
      process (P = 1) == instance A(NewTask({Ok(1)}), NewEndpoint({1}, 1)) mapping @1 via Task mapping @2 via Endpoint;`;
    const deployment = { fromVersion: 1, version: 2, migrate: (stored: StoredState): StoredState => stored };
    expect((await checkIn(folderWith(algorithm), { deadlock: false }, deployment)).result).toBe('ok');
  });

  it('does not call a property vacuous whose premise held before the deployment', async () => {
    const migrate = (stored: StoredState): StoredState =>
      stored.label === 'a' ? { ...stored, label: 'b', variables: { n: 1 } } : stored;
    const options = { properties: ['pc[1] = "a" ~> pc[1] = "Done"', '[](n = 7 => <>(n = 8))'] };
    const { result, notes } = await checkIn(folderWith(steps), options, {
      fromVersion: 1,
      version: 2,
      migrate,
    });
    expect([result, notes.join()]).toEqual(['ok', expect.not.stringContaining('vacuously')]);
  });

  it('takes value parameters from the store, except for a single archetype', async () => {
    const folder = folderWith('archetype A(k) { a: skip; b: skip; } process (P = 1) == instance A(5);', [
      'A(5)',
      'A(6)',
    ]);
    expect(
      (
        await checkIn(
          folder,
          { invariants: ['k = 5'] },
          { fromVersion: 1, version: 2, migrate: (stored) => stored },
        )
      ).result,
    ).toBe('ok');
    expect((await checkIn(folder, { invariants: ['k = 6'] }, { single: ['A'] })).result).toBe('ok');
  });

  it('never forgets the effects of a task that was renamed and moved', async () => {
    const migrate = (stored: StoredState): StoredState => ({
      ...stored,
      tasks: stored.tasks.map(() => 'job'),
    });
    const behind = (initial: string, macro: string): Promise<CheckReport> =>
      checkIn(
        folderWith(
          task,
          ['ref work', 'ref other, ref work'],
          ['work', 'job'],
          ['A(New', `A(${initial}, New`],
          ['@1', `@1 via ${macro} mapping @2`],
        ),
        { invariants: ['pc[1] # "a" => Len(Effects(job[1])) = 1'] },
        { fromVersion: 1, version: 2, migrate },
      );
    expect(await behind('NewClock(1)', 'Clock').catch(String)).toMatchObject({ result: 'ok' });
    await expect(behind('NewTaskWithEffects({Ok(1)})', 'Task')).rejects.toThrow(
      'renames the task work to job',
    );
  });

  describe('with a task that gets other indices', () => {
    const charging = (parameter: string, element: string, initial: string): string =>
      `archetype A(ref ${parameter}) variables r; { a: ${element} := 1; b: r := ${element}; }
      process (P = 1) == instance A(${initial}) mapping ${parameter.replace('pay', '@1')} via Task;`;
    const single = charging('pay', 'pay', 'NewTaskWithEffects({Ok(1)})');
    const map = (used: number, indices = `{${used}}`): string =>
      charging('pay[_]', `pay[${used}]`, `[n \\in ${indices} |-> NewTaskWithEffects({Ok(1)})]`);
    const deployed = (earlier: string, later: string, change: (stored: StoredState) => object) =>
      checkIn(
        folderWith(earlier, [earlier, later]),
        {},
        { fromVersion: 1, version: 2, migrate: (stored) => ({ ...stored, ...change(stored) }) },
      );
    const renaming = (name: string) => (stored: StoredState) => ({ tasks: stored.tasks.map(() => name) });

    it.each([
      ['pay', 'pay[1]', single, map(1)],
      ['pay[1]', 'pay', map(1), single],
      ['pay[1]', 'pay[2]', map(1), map(2)],
    ])('refuses to rename %s to %s, which would lose its effects', async (from, to, earlier, later) => {
      await expect(deployed(earlier, later, renaming(to))).rejects.toThrow(
        `renames the task ${from} to ${to}`,
      );
    });

    it('follows a renaming if the old element stays in the model', async () => {
      const { result, message } = await deployed(map(1), map(2, '{1, 2}'), renaming('pay[2]'));
      expect([result, message]).toEqual(['ok', expect.not.stringContaining('forgets its effects')]);
    });

    it('names the lost effects if migrate starts the call again', async () => {
      const { message } = await deployed(map(1), map(2), () => ({ label: 'a', tasks: [] }));
      expect(message).toContain('the task pay[1], and forgets its effects');
    });

    it('names them also if the call moves to another process', async () => {
      const moved = `archetype A() variables r; { a: skip; b: skip; }
        archetype B(ref pay) { c: pay := 1; }
        process (P = 1) == instance A();
        process (Q = 2) == instance B(NewTaskWithEffects({Ok(1)})) mapping @1 via Task;`;
      const { message } = await deployed(single, moved, () => ({ tasks: [] }));
      expect(message).toContain('the task pay, and forgets its effects');
    });
  });

  itInBulk('lets migrate rename or drop a task', async () => {
    const folder = folderWith(task, ['work', 'job']);
    const invariants = ['pc[1] # "a" => Len(Effects(job[1])) = 1'];
    expect((await checkIn(folder)).message).toContain('its task work was under way');
    for (const [tasks, result] of [
      [['job'], 'ok'],
      [[], 'deadlock'],
    ] as const)
      expect(
        (
          await checkIn(
            folder,
            { invariants },
            {
              fromVersion: 1,
              version: 2,
              migrate: (stored) => ({ ...stored, tasks: stored.tasks.flatMap(() => tasks) }),
            },
          )
        ).result,
      ).toBe(result);
  });

  itInBulk('resumes an unchanged spec in just its own states', async () => {
    const folder = folderWith(`
      procedure Sum(k, ref total) variables part = 0; {
        a: if (k > 0) { call Sum(k - 1, ref part); }; b: call Add(ref total, part + k); return; }
      procedure Add(ref to, k) { a: to := to + k; return; }
      archetype A(ref go, ref mode) variables n = 0; { a: await go; call Sum(mode, ref n); b: assert n = mode; }
      variables open = FALSE, size \\in {0, 1};
      process (P = 1) == instance A(ref open, ref size);
      process (E = 2) variables e = 0; { e1: e := 1; e2: open := TRUE; }`);
    const { distinct } = await check({ spec: join(folder, 's.tla') });
    expect(await checkIn(folder)).toMatchObject({ result: 'ok', distinct, initial: distinct });
  });

  itInBulk('counts the restarts before and after it together, with any number of workers', async () => {
    const folder = folderWith(
      `archetype A(ref disk) { a: disk := disk + 1; } variables d = 0; process (P = 1) == instance A(ref d);`,
    );
    for (const workers of [1, 2]) {
      const within = (most: number): Promise<CheckReport> =>
        checkIn(folder, { durable: ['d'], restarts: 1, workers, invariants: [`d <= ${most}`] });
      expect(await within(3)).toMatchObject({ result: 'ok', workers });
      expect(labelsOf(await within(2))).toBe('a (crash) a (deploy) a');
    }
  });

  itInBulk('takes new constants and processes, and passes model values through migrate', async () => {
    const folder = folderWith(
      `\\* @values A.who: STRING
      archetype A(ref work[_]) variables who = self; { a: work[self] := 1; b: with (r = work[self]) { assert who = self; } }
      variables tasks = [id \\in Ids |-> NewTask({Ok(1)})];
      process (P \\in Ids) == instance A(ref tasks[_]) mapping tasks[_] via Task;`,
      ['Resources', 'Resources\nCONSTANTS Ids, N\nAlike == Permutations(Ids)'],
    );
    const old = join(folder, 'old/s.tla');
    const config = join(folder, 'two.cfg');
    writeFileSync(old, readFileSync(old, 'utf8').replace('Resources', 'Resources\nCONSTANT Ids'));
    writeFileSync(config, 'CONSTANT Ids = {x, y}');
    writeFileSync(join(folder, 's.cfg'), 'CONSTANT Ids = {x, y, z}\nSYMMETRY Alike');
    const report = await checkIn(
      folder,
      { constants: ['N = 1'] },
      { config, fromVersion: 1, version: 2, migrate: (stored) => stored },
    );
    expect(report.message).toBe('Nothing wrong was found across the deployment');
    expect(report.deployment?.assumptions).toContain('New, and in their initial state: P(z).');
  });
});

describe('check --from', () => {
  it('names shared modules and removed variables, and says if it cannot see a hang', async () => {
    const folder = folderWith(steps, ['Resources', 'Rates, Resources']);
    const text = readFileSync(join(folder, 's.tla'), 'utf8');
    writeFileSync(join(folder, 'Rates.tla'), '---- MODULE Rates ----\n====');
    writeFileSync(join(folder, 'before.tla'), text.replace(one, `variables gone = 0; ${one}`));
    expect((await runIn(folder, ...from.with(3, 'before.tla'), '--no-deadlock')).out).toMatch(
      /same text of Rates\.tla\.[^]*Removed: gone[^]*goes unnoticed/,
    );
    expect((await runIn(folder, ...from)).out).not.toMatch(/same text|Removed|goes unnoticed/);
  });

  itInBulk('writes traces that it can replay', async () => {
    const folder = folderWith(
      steps,
      ['n = 0;', 'n = 0, m = 0;'],
      ['await n = 2;', 'while (m > 0) { m := 3 - m; }'],
    );
    for (const m of [0, 1])
      writeFileSync(
        join(folder, `m${m}.mjs`),
        `export const version = 2, migrate = (s) => ({ ...s, variables: { ...s.variables, m: ${m} } });`,
      );
    for (const [module, code] of [
      [[], 75],
      [['--module', 'm1.mjs'], 13],
    ] as const) {
      const args = [...from, '--from-version', '1', '--prop', 'Termination'];
      const found = await runIn(
        folder,
        ...args,
        ...module,
        '--json',
        '--itf',
        't.itf',
        '--html',
        't.html',
        '--trace-tla',
        'T.tla',
      );
      expect([found.code, (JSON.parse(found.out) as JsonReport).deployment?.from]).toEqual([
        code,
        'old/s.tla',
      ]);
      expect(violations(schema, JSON.parse(found.out))).toEqual([]);
      writeFileSync(join(folder, 't.json'), found.out);
      expect((await runIn(folder, 'check', 'T.tla')).code).toBe(0);
      for (const file of ['t.json', 't.itf']) {
        expect((await runIn(folder, ...args, ...module, '--replay', file)).code).toBe(code);
        expect((await runIn(folder, ...args, '--module', 'm0.mjs', '--replay', file)).code).toBe(0);
      }
      expect((await runIn(folder, 'check', 's.tla', '--replay', 't.json')).error).toContain(
        'Replay it with --from',
      );
    }
  });

  it.each([
    [[...from, '--reduce'], '--from cannot be combined with --reduce'],
    [['check', 's.tla', '--module', 'm.ts'], '--module needs --from'],
    [from.slice(0, -2), 'as in --durable A'],
    [[...from, '--durable', 'B'], 'or archetype B'],
    [[...from, '--from', 'old/s.tla'], 'each --from needs one --from-version or --from-module'],
    [[...from, '--from-version', '1', '--from-module', 'm.ts'], 'each --from needs one'],
    [[...from, '--from-version', 'two'], 'expected a whole number'],
    [[...from, '--from-config', 'a', '--from-config', 'b'], 'once for each --from'],
    [[...from, '--from-module', 'm.ts'], 'cannot read m.ts'],
    [[...from, '--single', 'B'], 'B is not a durable archetype'],
  ])('refuses %j', async (args, message) => {
    expect((await runIn(folderWith(steps), ...args)).error).toContain(message);
  });
});
