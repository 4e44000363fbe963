import { describe, expect, it } from 'vitest';
import {
  diagramOfTrace,
  readTrace,
  renderTrace,
  replay,
  simulateModel,
  traceToItf,
  traceToJson,
} from '../../../checker/index.ts';
import type { Trace } from '../../../checker/index.ts';
import type { Options } from './specs.ts';
import { labelsOf, mpcal, pay, plain, prepared, reachable, reportOf } from './specs.ts';

const doubleDebit: Options = { restarts: 1, durable: ['x', 'y'], invariants: ['Conserved'] };

describe('the transfer', () => {
  it('passes without restarts, and debits twice with one', async () => {
    expect(await reportOf(pay, { invariants: ['Conserved'] })).toMatchObject({ result: 'ok', distinct: 3 });
    expect(labelsOf(await reportOf(pay, doubleDebit))).toEqual(['debit', '(crash)', 'debit', 'credit']);
  });

  it('passes as a durable archetype', async () => {
    const report = await reportOf(pay, { ...doubleDebit, durable: ['x', 'y', 'APay'] });
    expect(report.message).toMatch(/^Nothing wrong was found with up to 1 restart\n/);
    expect(report.restarts).toMatchObject({ most: 1, explored: 3 });
  });

  it('runs again after it has finished', async () => {
    expect(labelsOf(await reportOf(pay, { ...doubleDebit, invariants: ['y < 2'] }))).toEqual(
      'debit credit (crash) debit credit'.split(' '),
    );
  });

  it('restores the label of a durable archetype together with its variables', async () => {
    const assumptions = { restarts: { durable: ['x', 'y', 'APay'], rollback: true } };
    const options = { restarts: 2, assumptions };
    expect((await reportOf(pay, { ...options, invariants: ['Conserved'] })).result).toBe('ok');
    const report = await reportOf(pay, { ...options, properties: ["[][x' <= x]_x"] });
    expect(labelsOf(report)).toEqual(['(backup)', 'debit', '(restore)']);
  });
});

describe('a crash', () => {
  const counters = (body: string, rest = ''): string =>
    mpcal(`
      procedure Raise(i, ref f[_]) { raise: f[i] := 1; return; }
      archetype ACount(id, ref count[_]) variables mine = id, changing = id; { ${body} }
      variables counts = <<0, 0>>;
      process (Count \\in 1..2) == instance ACount(Count, ref counts[_]);
      ${rest}`);
  const isReset = async (spec: string, options: Options = {}): Promise<boolean> =>
    (await reportOf(spec, { restarts: 1, properties: ["[][counts'[1] >= counts[1]]_counts"], ...options }))
      .result === 'property';

  it.each([
    'count[self] := 1;',
    'count[mine] := 1;',
    'with (i = id + 0) { count[i] := 1; }',
    'with (i \\in {self}) { count[i] := 1; }',
    'call Raise(id, ref count[_]);',
  ])('resets the element of %s', async (statement) => {
    expect(await isReset(counters(`set: ${statement}`))).toBe(true);
  });

  it.each([
    'count[self] := 1 + 0 * count[3 - self];',
    'count[changing] := 1; changing := 1;',
    'with (i \\in 1..2) { count[i] := 1; }',
  ])('keeps the shared element of %s only if its users are on separate nodes', async (statement) => {
    const spec = counters(`set: ${statement}`);
    expect(await isReset(spec)).toBe(true);
    expect(await isReset(spec, { assumptions: { restarts: { nodes: '{}' } } })).toBe(false);
  });

  it('keeps what the environment writes or supplies, but not what it only reads', async () => {
    const set = 'set: count[self] := 1;';
    expect(await isReset(counters(set, 'process (User = 3) { use: counts[2] := 1; }'))).toBe(false);
    expect(await isReset(counters(set), { assumptions: { inputs: ['ACount.count'] } })).toBe(false);
    expect(await isReset(counters(set, 'process (Watcher = 3) { watch: await counts[1] >= 0; }'))).toBe(true);
  });

  it('never hits an ordinary process', async () => {
    const spec = counters('set: skip;', 'process (User = 3) { use: skip; }');
    const properties = ['[][pc[3] = "Done" => pc\'[3] = "Done"]_pc'];
    expect((await reportOf(spec, { restarts: 2, properties })).result).toBe('ok');
  });

  it('empties the stack, unless the archetype is durable', async () => {
    const spec = counters('set: call Raise(id, ref count[_]);');
    const after = (durable: readonly string[]): ReturnType<typeof reachable> =>
      reachable(spec, '<<pc[1], Len(stack[1]), counts[1]>>', { restarts: 1, durable });
    expect((await after([])).values).toEqual(['<<"Done", 0, 1>>', '<<"raise", 1, 0>>', '<<"set", 0, 0>>']);
    expect((await after(['ACount'])).values).toEqual(expect.arrayContaining(['<<"Done", 0, 0>>']));
  });

  it('resets an expression that is passed by reference, unless it is durable', async () => {
    const spec = mpcal(`
      archetype ACount(ref n) variables start = n; { raise: n := n + 1; }
      process (Count \\in 1..2) == instance ACount(0);`);
    const values = async (...durable: string[]): Promise<string> =>
      (await reachable(spec, '<<pc[1] = "Done", n[1], start[1]>>', { restarts: 1, durable })).values.join();
    expect(await values()).toBe('<<FALSE, 0, 0>>,<<TRUE, 1, 0>>');
    expect(await values('ACount')).toBe('<<FALSE, 0, 0>>,<<TRUE, 0, 0>>,<<TRUE, 1, 0>>');
    expect(await values('ACount.n')).toBe('<<FALSE, 0, 0>>,<<FALSE, 1, 1>>,<<TRUE, 1, 0>>,<<TRUE, 2, 1>>');
  });

  it('interrupts the task of a durable archetype only', async () => {
    const spec = mpcal(
      `archetype AWork(ref task) variables result = Ok(0); { start: task := 1; finish: result := task; }
       process (Work \\in 1..2) == instance AWork(NewTask({Ok(1)})) mapping @1 via Task;`,
      '',
      ', Resources',
    );
    const options = { restarts: 1, invariants: ['result[1] # Failed("interrupted")'] };
    expect((await reportOf(spec, options)).result).toBe('ok');
    expect(labelsOf(await reportOf(spec, { ...options, durable: ['AWork'] }))).toEqual([
      'start',
      '(crash)',
      'finish',
    ]);
  });

  it('applies the restart operator of your own macro, which may read the state', async () => {
    const spec = mpcal(
      `mapping macro Copy { read { yield $variable; } write { yield $variable; } }
       archetype ACount(ref copy, ref n) { raise: n := n + 1; }
       variables last = <<0>>, count = 0;
       process (Count = 1) == instance ACount(ref last, ref count) mapping last via Copy;`,
      'Copy_Restart(value, crash) == {<<count>>}',
    );
    const { values } = await reachable(spec, 'last[1]', { restarts: 2, durable: ['count'] });
    expect(values).toEqual(['0', '1', '2']);
  });

  it('leaves the variables outside the algorithm alone', async () => {
    const spec = pay.replace(
      'Conserved ==',
      "VARIABLE steps\nCounted == Init /\\ steps = 0 /\\ [][Next /\\ steps' = IF vars' = vars THEN steps ELSE steps + 1]_<<vars, steps>>\nC ==",
    );
    const { values } = await reachable(spec, 'steps', { restarts: 1, config: 'SPECIFICATION Counted' });
    expect(values).toEqual(['0', '1', '2', '3', '4']);
  });
});

describe('properties', () => {
  // Only a restart gets past `wait`.
  const stuck = mpcal(`
    archetype AWait(ref starts) { start: starts := starts + 1; wait: await starts > 1; }
    variables count = 0;
    fair+ process (Wait = 1) == instance AWait(ref count);`);
  const options: Options = { restarts: 1, durable: ['count'] };

  it('a possible crash does not hide a deadlock', async () => {
    const report = await reportOf(stuck, { ...options, minimize: true });
    expect([report.result, ...labelsOf(report)]).toEqual(['deadlock', 'start']);
    expect(report.explanation?.waiting).toMatchObject([{ label: 'wait' }]);
    const ready = prepared(stuck, options);
    const recorded = readTrace(JSON.stringify(traceToJson(report.trace as Trace)));
    expect(replay(ready.model, recorded).kind).toBe('reproduced');
    expect((await simulateModel(ready, { walks: 20, depth: 50, seed: 1 })).result).toBe('deadlock');
  });

  it.each(['Spec', 'Init /\\ [][Next]_vars /\\ SF_vars(Next)'])(
    'the fairness of %s does not force a crash',
    async (formula) => {
      const spec = stuck.replace('====', `Fair == ${formula}\n====`);
      const config = 'SPECIFICATION Fair CHECK_DEADLOCK FALSE';
      const report = await reportOf(spec, { ...options, config, properties: ['Termination'] });
      expect([report.result, report.trace?.end?.kind]).toEqual(['property', 'stuttering']);
      expect(report.trace?.states.at(-1)?.values.get('count')).toBe(1);
    },
  );

  it('liveness must hold after the last restart', async () => {
    const properties = ['<>[](x = 9 /\\ y = 1)'];
    expect((await reportOf(pay, { restarts: 2, properties })).result).toBe('ok');
    expect(labelsOf(await reportOf(pay, { restarts: 2, durable: ['x'], properties }))).toContain('(crash)');
  });

  it('a crash that changes nothing is a stuttering step', async () => {
    const durable = ['x', 'y', 'APay'];
    expect((await reportOf(pay, { restarts: 2, durable, properties: ['Spec'] })).result).toBe('ok');
    expect((await reportOf(pay, { restarts: 1, properties: ['Spec'] })).result).toBe('property');
  });

  it('a VIEW does not merge states with different numbers of restarts', async () => {
    const spec = pay.replace('====', 'View == <<x, y, pc>>\n====');
    const all = await reportOf(pay, { restarts: 2, durable: ['x'] });
    expect((await reportOf(spec, { restarts: 2, durable: ['x'], config: 'VIEW View' })).distinct).toBe(
      all.distinct,
    );
  });
});

describe('SYMMETRY', () => {
  const spec = mpcal(
    `archetype AMark(ref disk[_], ref cache[_]) { mark: cache[self] := {self}; save: disk[self] := cache[self]; }
     variables disks = [n \\in Nodes |-> {}], caches = disks;
     process (Mark \\in Nodes) == instance AMark(ref disks[_], ref caches[_]);`,
    'Symmetry == Permutations(Nodes)\nKinds == {<<disks[n] = {}, caches[n] = {}, pc[n]>> : n \\in Nodes}',
    '\nCONSTANTS Nodes, First',
  );
  const config = 'CONSTANTS Nodes = {a, b, c} First = a';

  it.each([false, true])('finds the same kinds of state in fewer states (rollback: %s)', async (rollback) => {
    const options = {
      restarts: rollback ? 1 : 2,
      assumptions: { restarts: { durable: ['disks'], rollback } },
    };
    const all = await reachable(spec, 'Kinds', { ...options, config });
    const reduced = await reachable(spec, 'Kinds', { ...options, config: `${config} SYMMETRY Symmetry` });
    expect(reduced.values).toEqual(all.values);
    expect(reduced.distinct).toBeLessThan(all.distinct / 3);
  });

  it('is refused if only some symmetric nodes may crash', () => {
    const assumptions = { restarts: { mayCrash: '{First}' } };
    expect(() => prepared(spec, { restarts: 1, assumptions, config: `${config} SYMMETRY Symmetry` })).toThrow(
      /restarts.mayCrash: The SYMMETRY maps the node \{a\} to \{.\}, which is not a node that may crash/,
    );
  });
});

describe('a counterexample', () => {
  const traceOf = async (options: Options): Promise<Trace> => (await reportOf(pay, options)).trace as Trace;
  const lostDebit: Options = { restarts: 1, durable: ['y'], properties: ["[][x' <= x]_x"] };

  it('shows where the crash hit and what it lost', async () => {
    const trace = await traceOf(lostDebit);
    expect(renderTrace(trace)).toContain(
      [
        'State 3: Pay(1) crashes',
        '  Pay(1) was at credit, and starts again at debit',
        '  lost: x, pc[1]',
        '  x: 9 -> 10',
        '  pc[1]: "credit" -> "debit"',
      ].join('\n'),
    );
    const processes = [{ process: 'Pay', self: '1', label: 'credit', nextLabel: 'debit', isDurable: false }];
    const step = { label: '(crash)', fault: { kind: 'crash', processes, lost: ['x', 'pc[1]'] } };
    expect(traceToJson(trace).states[2]).toMatchObject({ step });
    expect(traceToItf(trace).states[2]).toMatchObject({ '#meta': { step } });
    expect(diagramOfTrace(trace, '').boxes[2]).toMatchObject({
      kind: 'marker',
      details: expect.arrayContaining([['lost', 'x, pc[1]']]) as unknown,
    });
  });

  it.each([traceToJson, traceToItf])('replays under the same assumptions', async (format) => {
    const recorded = readTrace(JSON.stringify(format(await traceOf(doubleDebit))));
    const replayed = (options: Options): string => replay(prepared(pay, options).model, recorded).kind;
    expect(replayed(doubleDebit)).toBe('reproduced');
    expect(replayed({ ...doubleDebit, durable: ['x', 'y', 'APay'] })).toBe('notABehaviour');
    expect(() => replayed({ invariants: ['Conserved'] })).toThrow('Replay it with --restarts 1');
  });

  it('of a simulation is shortened to one crash', async () => {
    const ready = prepared(pay, { ...doubleDebit, restarts: 9 });
    const report = await simulateModel(ready, { walks: 100, depth: 30, seed: 2, minimize: true });
    expect(labelsOf(report)).toEqual(['debit', '(crash)', 'debit', 'credit']);
  });

  it('of a simulation may have its only crash late in the walk', async () => {
    const spec = mpcal(`
      archetype ACount(ref n) { count: while (TRUE) { n := n + 1; } }
      variables x = 0;
      process (Count = 1) == instance ACount(ref x);`);
    const ready = prepared(spec, { restarts: 1, properties: ["[][x > 60 => x' > x]_x"] });
    expect((await simulateModel(ready, { walks: 100, depth: 100, seed: 1 })).result).toBe('property');
  });

  it('ends in the crash if the recovery fails there', async () => {
    const assumptions = { restarts: { durable: ['x'], recovery: '[y |-> 1 \\div (x - 9)]' } };
    const report = await reportOf(pay, { restarts: 1, assumptions });
    expect(report.message).toMatch(/^The evaluation failed in \(crash\) of Pay\(1\)/);
    expect(renderTrace(report.trace as Trace)).toContain('Failure of Pay(1) crashes');
  });
});

describe('the verdict', () => {
  const assumed = async (spec: string, options: Options): Promise<string> =>
    (await reportOf(spec, { restarts: 1, deadlock: false, ...options })).restarts?.assumptions.join('\n') ??
    '';

  it('says that nothing is durable, and how to change that', async () => {
    expect(await assumed(pay, {})).toMatch(
      /resets every variable of its node: .*x, y and open.*via Persistent/,
    );
  });

  it('says that the timer of a durable archetype starts again', async () => {
    const spec = mpcal(`
      archetype ANap(ref timer) { nap: await timer; }
      variables alarm = NewTimer;
      process (Nap = 1) == instance ANap(ref alarm) mapping alarm via Timer;`).replace(
      'EXTENDS',
      'EXTENDS Resources,',
    );
    expect(await assumed(spec, { durable: ['ANap'] })).toMatch(/A timer starts again .*: alarm/);
    expect(await assumed(spec, {})).not.toMatch(/A timer starts again/);
  });

  it('says that messages survive in a network of your own', async () => {
    const spec = mpcal(`
      mapping macro Link { read { await $variable > 0; yield $variable; } write { yield $value; } }
      archetype APing(ref net[_]) { ping: net[3 - self] := 1; wait: await net[self] = 1; }
      variables network = <<0, 0>>;
      process (Ping \\in 1..2) == instance APing(ref network[_]) mapping network[_] via Link;`);
    expect(await assumed(spec, {})).toMatch(/loses nothing in network.*messages in flight survive/);
  });

  it('names a node that can never start again', async () => {
    const spec = mpcal(`
      mapping macro Once { read { await $variable; $variable := FALSE; yield 1; } write { yield $value; } }
      archetype AStart(ref token) variables mine = token; { run: skip; }
      variables isFree = TRUE;
      process (Start = 1) == instance AStart(ref isFree) mapping isFree via Once;`);
    expect(await assumed(spec, { durable: ['isFree'] })).toContain('Start(1) never restarted');
    expect(await assumed(spec, {})).not.toContain('never restarted');
  });

  it('names the inputs and the known differences', async () => {
    const knownDifferences = [{ variable: 'APay.gate', reason: 'It sticks.' }];
    const text = await assumed(pay, { assumptions: { inputs: ['open'], knownDifferences } });
    expect(text).toMatch(/does not reset the inputs.*: open\./);
    expect(text).toContain('those of APay.gate were not explored');
  });
});

describe('a mistake', () => {
  const withUser = pay.replace('fair process', 'process (User = 2) { use: skip; }\nfair process');

  it.each([
    [
      { durable: ['Apay'] },
      'restarts.durable: The spec has no global variable, ref parameter or archetype Apay. Did you mean APay?',
    ],
    [{ nodes: '{1}' }, 'restarts.nodes: 1 is not a finite set.'],
    [{ nodes: '{{1, 2}}' }, 'Process 2 is not an instance of an archetype.'],
    [{ nodes: '{{1}, {7}}' }, 'No process has the id 7. Use one of 1.'],
    [{ mayCrash: '{x}' }, 'restarts.mayCrash must be a constant expression.'],
    [{ mayCrash: '{}' }, 'No node can crash'],
    [{ mayCrash: '{1 \\div 0}' }, 'restarts.mayCrash: The expression cannot be evaluated'],
    [{ recovery: "[x |-> y']" }, 'restarts.recovery must be a state function'],
    [{ rollback: true }, 'no node that may crash has a durable variable'],
  ])('in %j is refused', (restarts, message) => {
    expect(() => prepared(withUser, { restarts: 1, assumptions: { restarts } })).toThrow(message);
  });

  it('in the fields of a recovery ends the check', async () => {
    const report = await reportOf(pay, {
      restarts: 1,
      assumptions: { restarts: { recovery: '[opne |-> TRUE]' } },
    });
    expect(report.message).toContain('The spec has no global variable opne. Did you mean open?');
  });

  it('is to ask for restarts without archetypes, or to describe restarts without allowing any', () => {
    const counter = plain("VARIABLE n\nInit == n = 0\nNext == n' = n");
    expect(() => prepared(counter, { restarts: 1 })).toThrow('this is a plain TLA+ spec');
    expect(() => prepared(mpcal('process (P = 1) { go: skip; }'), { restarts: 1 })).toThrow(
      'this algorithm has none',
    );
    expect(() => prepared(pay, { durable: ['x'] })).toThrow('no restart is allowed');
    expect(() => prepared(pay, { restarts: 0.5 })).toThrow('must be a whole number');
  });
});
