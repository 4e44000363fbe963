import { describe, expect, it } from 'vitest';
import { readTrace, renderTrace, replay, simulateModel, traceToJson } from '../../../checker/index.ts';
import type { Trace } from '../../../checker/index.ts';
import type { Options } from './specs.ts';
import { labelsOf, mpcal, prepared, reachable, reportOf } from './specs.ts';

const withResources = (algorithm: string, definitions = ''): string =>
  mpcal(algorithm, definitions, ', FiniteSets, Resources');

const counting = (body: string, rest = '', definitions = ''): string =>
  withResources(
    `archetype ACount(ref out) variables n = 0; { ${body} }
     variables seen = <<>>;
     fair process (Count = 1) == instance ACount(ref seen) mapping seen via OutputChannel;
     ${rest}`,
    definitions,
  );
const three = 'emit: while (n < 3) { n := n + 1; out := n; }';
const durable: Options = { restarts: 1, durable: ['ACount'] };
const noGap: Options = { ...durable, invariants: ['pc[1] = "Done" => seen = <<1, 2, 3>>'] };

describe('a crash between the sync and the release', () => {
  it.each([true, false])('loses one run of outputs (optimize: %s)', async (optimize) => {
    const { values } = await reachable(counting(three), 'IF pc[1] = "Done" THEN seen ELSE <<>>', {
      ...durable,
      optimize,
    });
    expect(values.join(' ')).toBe('<<1, 2, 3>> <<1, 2>> <<1, 3>> <<1>> <<2, 3>> <<3>> <<>>');
  });

  it('loses the only output, which then never arrives', async () => {
    const report = await reportOf(counting('emit: out := 1;'), {
      ...durable,
      properties: ['<>(seen # <<>>)'],
    });
    expect(labelsOf(report)).toEqual(['emit', '(crash)']);
  });

  it('takes back no output, so one that was acknowledged stays', async () => {
    const spec = withResources(`
      archetype ASend(ref out, ref acked) { send: while (~acked) { out := 1; wait: await acked; } }
      variables seen = <<>>, isAcked = FALSE;
      fair process (Send = 1) == instance ASend(ref seen, ref isAcked) mapping seen via OutputChannel;
      fair process (User = 2) { ack: await seen # <<>>; isAcked := TRUE; }`);
    const options = {
      restarts: 2,
      invariants: ['isAcked => seen # <<>>'],
      properties: ['Termination', "[][Len(seen') >= Len(seen)]_seen"],
    };
    expect((await reportOf(spec, options)).result).toBe('ok');
    // A durable archetype does not send again.
    const stuck = await reportOf(spec, { ...options, durable: ['ASend'] });
    expect([stuck.result, ...labelsOf(stuck)]).toEqual(['deadlock', 'send', '(crash)']);
  });

  it('is no violation if the restart repeats the output', async () => {
    const done = 'pc[1] = "Done" => seen # <<>>';
    const options = { restarts: 2, invariants: [done], properties: [`[](${done})`, '<>[](seen # <<>>)'] };
    expect((await reportOf(counting('emit: out := 1;'), options)).result).toBe('ok');
  });

  it('loses the answer to a call that has taken effect, and calls that nobody has read', async () => {
    const spec = withResources(`
      archetype ATill(ref api) variables charged = 0; {
        serve: while (TRUE) { with (c = api) { charged := charged + 1; api := [id |-> c.id, reply |-> 0]; } }
      }
      variables calls = NewEndpoint({"pay"}, 2);
      fair process (Till = 1) == instance ATill(ref calls) mapping calls via Endpoint;`);
    const state = 'IF calls.left = 0 THEN <<charged, Cardinality(AnsweredCalls(calls))>> ELSE <<0, 0>>';
    const { values } = await reachable(spec, state, { restarts: 1, durable: ['ATill'] });
    expect(values.join(' ')).toBe('<<0, 0>> <<1, 0>> <<1, 1>> <<2, 0>> <<2, 1>> <<2, 2>>');
  });

  it('spares the outputs of other nodes, and needs a restart for each node that loses some', async () => {
    const spec = withResources(`
      procedure Emit(ref to) { emit: to := self; return; }
      archetype AEmit(ref out) { start: call Emit(ref out); }
      variables seen = <<>>;
      process (Emitter \\in 1..2) == instance AEmit(ref seen) mapping seen via OutputChannel;`);
    const lengths = async (restarts: number, mayCrash: string): Promise<string> => {
      const state = 'IF \\A i \\in 1..2 : pc[i] = "Done" THEN {seen[i] : i \\in DOMAIN seen} ELSE {1, 2}';
      const assumptions = { restarts: { durable: ['AEmit'], mayCrash } };
      return (await reachable(spec, state, { restarts, assumptions })).values.join(' ');
    };
    expect(await lengths(2, '{1}')).toBe('{1, 2} {2}');
    expect(await lengths(1, '{1, 2}')).toBe('{1, 2} {1} {2}');
    expect(await lengths(2, '{1, 2}')).toBe('{1, 2} {1} {2} {}');
  });

  it('applies the operator of your own macro', async () => {
    const spec = mpcal(
      `mapping macro Post { read { yield $variable; } write { yield $variable + $value; } }
       archetype ACount(ref out) { emit: out := 1; }
       variables sum = 0;
       process (Count = 1) == instance ACount(ref sum) mapping sum via Post;`,
      'Post_Restart(sum_, crash) == {sum_}\nPost_Unsent(sum_, written) == sum_ - written',
    );
    expect((await reachable(spec, 'sum', durable)).values).toEqual(['-1', '0', '1']);
  });

  it('also follows a Next of your own', async () => {
    const own = "VARIABLE steps\nCounted == Init /\\ steps = 0 /\\ [][Next /\\ steps' = 0]_<<vars, steps>>";
    const report = await reportOf(counting(three, '', own), { ...noGap, config: 'SPECIFICATION Counted' });
    expect(labelsOf(report).at(-1)).toBe('(crash)');
  });

  it('shows in a counterexample, which replays', async () => {
    const report = await reportOf(counting(three), noGap);
    const trace = report.trace as Trace;
    expect(renderTrace(trace)).toMatch(
      /unsent: the node crashes before this write to seen[^]*lost: the unsent writes to seen/,
    );
    expect(report.restarts?.assumptions.join(' ')).toContain("may lose a node's latest writes to seen");
    const json = traceToJson(trace);
    expect(json.states.flatMap(({ step }) => step?.unsent ?? [])).toEqual(['seen']);
    expect(replay(prepared(counting(three), noGap).model, readTrace(JSON.stringify(json))).kind).toBe(
      'reproduced',
    );
  });

  it('is found by random walks, which still check the states without it', async () => {
    const walk = (invariant: string): ReturnType<typeof simulateModel> =>
      simulateModel(
        prepared(counting('emit: while (TRUE) { n := n + 1; out := n; }'), {
          ...durable,
          invariants: [invariant],
        }),
        {
          walks: 50,
          depth: 60,
          seed: 1,
        },
      );
    expect(labelsOf(await walk('Len(seen) = n')).at(-1)).toBe('(crash)');
    expect((await walk('Len(seen) < 50')).result).toBe('invariant');
  });
});

describe('a crash hits what the node uses', () => {
  const boss = (index: string): string =>
    withResources(`
      archetype ABoss(ref notify[_]) variables peer = 0; {
        start: peer := 2; notify[${index}] := "go";
        wait: assert notify[${index}] # Failed("interrupted");
      }
      archetype AWorker(ref own[_]) { work: own[3] := "go"; }
      variables tasks = [w \\in {2, 3} |-> NewTask({Ok(0)})];
      process (Boss = 1) == instance ABoss(ref tasks[_]) mapping tasks[_] via Task;
      process (Worker = 2) == instance AWorker(ref tasks[_]) mapping tasks[_] via Task;`);
  const resultIf = async (spec: string, mayCrash: string): Promise<string> =>
    (await reportOf(spec, { restarts: 1, assumptions: { restarts: { durable: ['ABoss'], mayCrash } } }))
      .result;

  it.each(['2', 'peer'])('at the index %s, which names another process', async (index) => {
    expect(await resultIf(boss(index), '{1}')).toBe('assert');
  });

  it('and nothing else, even at its own id', async () => {
    expect(await resultIf(boss('2'), '{2}')).toBe('ok');
  });

  it('and the mailbox that it reads', async () => {
    const spec = withResources(`
      archetype ABoss(ref net[_]) { take: await net[2] = "job"; }
      archetype AWorker(ref net[_]) { send: net[2] := "job"; }
      variables network = NewMailboxes({2});
      process (Boss = 1) == instance ABoss(ref network[_]) mapping network[_] via TcpMailbox;
      process (Worker = 2) == instance AWorker(ref network[_]) mapping network[_] via TcpMailbox;`);
    expect(await resultIf(spec, '{1}')).toBe('deadlock');
  });
});

describe('a step that a crash interrupts', () => {
  const spec = withResources(`
    archetype AWrite(ref files[_]) { write: files["a"] := ""; files["b"] := ""; }
    variables disk = NewFiles({"a", "b"});
    process (Write = 1) == instance AWrite(ref disk[_]) mapping disk[_] via FileSystem;`);
  const options = { restarts: 1, invariants: ['disk["a"].exists = disk["b"].exists'] };

  it('writes only some of its files, unless the archetype has storage', async () => {
    expect(labelsOf(await reportOf(spec, options))).toEqual(['(crash)']);
    expect((await reportOf(spec, { ...options, durable: ['AWrite'] })).result).toBe('ok');
  });

  it('may write a replicated variable in each archetype of the node', async () => {
    const both = withResources(`
      archetype ASet(ref x) { set: x := 1; }
      variables a = 0, b = 0;
      process (A = 1) == instance ASet(ref a) mapping a via Replicated;
      process (B = 2) == instance ASet(ref b) mapping b via Replicated;`);
    const assumptions = { restarts: { durable: ['ASet'], nodes: '{{1, 2}}' } };
    const invariants = ['a + b = 2 => \\E i \\in 1..2 : pc[i] = "Done"'];
    expect(labelsOf(await reportOf(both, { restarts: 1, assumptions, invariants }))).toEqual(['(crash)']);
  });
});

describe('a rollback', () => {
  const rollback = (durable: readonly string[], rest: Options = {}): Options => ({
    restarts: 1,
    assumptions: { restarts: { durable, rollback: true } },
    ...rest,
  });

  it('restores the task of a durable archetype with its label', async () => {
    const spec = withResources(`
      archetype AWork(ref task) variables result = Ok(0); { start: task := 1; finish: result := task; }
      process (Work = 1) == instance AWork(NewTask({Ok(1)})) mapping @1 via Task;`);
    expect((await reportOf(spec, rollback(['AWork']))).result).toBe('ok');
  });

  it('may return to any earlier state at each restart', async () => {
    // To see 2, 1 and 0 with two restarts, a behaviour must hold two backups at once.
    const spec = mpcal(`
      archetype ACount(ref n, ref gate) { count: while (n < 2) { await gate; n := n + 1; } }
      variables x = 0, open = TRUE;
      process (Count = 1) == instance ACount(ref x, ref open);
      process (Watch = 2) { two: await x = 2; open := FALSE; one: await x = 1; zero: await x = 0; }`);
    const options = { restarts: 2, deadlock: false, invariants: ['pc[2] # "Done"'] };
    const report = await reportOf(spec, rollback(['x'], options));
    expect(report.result).toBe('invariant');
  });

  it('restores a durable CRDT', async () => {
    const spec = withResources(`
      archetype AAdd(ref count) { add: count := 1; }
      variables total = DurableCrdt(NewGrowOnlyCounter);
      process (Add = 1) == instance AAdd(ref total) mapping total via Crdt;`);
    const properties = ["[][CrdtValue(total') >= CrdtValue(total)]_total"];
    expect((await reportOf(spec, { restarts: 1, properties })).result).toBe('ok');
    expect(labelsOf(await reportOf(spec, rollback([], { properties })))).toEqual([
      '(backup)',
      'add',
      '(restore)',
    ]);
    const consistent = ['pc[1] = "Done" => CrdtValueAt(total, 1) > 0'];
    expect((await reportOf(spec, rollback(['AAdd'], { invariants: consistent }))).result).toBe('ok');
  });

  it('is refused for a variable that a local indexes', () => {
    const spec = mpcal(`
      archetype AStore(ref disk[_]) variables me = 0; { find: me := self; save: disk[me] := 1; }
      variables disks = <<0, 0>>;
      process (Store \\in 1..2) == instance AStore(ref disks[_]);`);
    expect(() =>
      prepared(spec, {
        restarts: 1,
        assumptions: { restarts: { durable: ['disks', 'AStore'], rollback: true, nodes: '{}' } },
      }),
    ).toThrow(/cannot restore disks for process 1, .* Index disks by self/);
  });
});

describe('a setting without an effect', () => {
  const spec = withResources(`
    archetype AStore(ref disk, ref total, ref out, ref x) variables next = 0; {
      step: next := next + 1; disk := next; total := 1; out := 1; x := 1;
    }
    variables saved = 0, sum = 0, seen = <<>>, shared = 0;
    process (Store = 1) == instance AStore(ref saved, ref sum, ref seen, ref shared)
      mapping seen via OutputChannel mapping shared via Replicated;
    process (User = 2) { use: sum := 2; }`);

  it.each([
    ['next', 'names the local variable next'],
    ['pc', 'has no global variable pc'],
    ['saved', 'because it is durable'],
    ['sum', 'because other processes may use it too'],
    ['seen', 'because its mapping macro defines that'],
  ])('ends the check if it is a recovery of %s', async (name, message) => {
    const assumptions = { restarts: { durable: ['saved'], recovery: `[${name} |-> 0]` } };
    const report = await reportOf(spec, { restarts: 1, assumptions });
    expect([report.result, report.message]).toEqual(['error', expect.stringContaining(message)]);
  });

  it('is named in the verdict if a mapping macro overrules it', async () => {
    const assumptions = { restarts: { durable: ['saved', 'seen'], rollback: true } };
    const text = (await reportOf(spec, { restarts: 1, assumptions })).restarts?.assumptions.join('\n');
    expect(text).toContain('Declaring seen durable has no effect');
    expect(text).toContain('rollback has no effect on shared');
  });
});
