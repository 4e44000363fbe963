/** The rules of the manual's page on restarts, where two nodes or two variables differ. */
import { describe, expect, it } from 'vitest';
import { mpcal, prepared, reachable, reportOf } from './specs.ts';

const withResources = (algorithm: string): string => mpcal(algorithm, '', ', Resources');

describe('unsent writes', () => {
  it.each([1, 2])('are lost only by a crash of their own node, with %i restarts', async (restarts) => {
    // A crash resets the node's element of `up`.
    const spec = withResources(`
      archetype AEmit(ref out, ref alive[_]) { emit: out := self; alive[self] := TRUE; }
      variables seen = <<>>, up = <<FALSE, FALSE>>;
      process (Emitter \\in 1..2) == instance AEmit(ref seen, ref up[_]) mapping seen via OutputChannel;`);
    const invariants = ['\\A i \\in 1..2 : up[i] => \\E k \\in DOMAIN seen : seen[k] = i'];
    expect((await reportOf(spec, { restarts, durable: ['AEmit'], invariants })).result).toBe('ok');
  });

  it.each([
    ['OutputChannel', 'do not hold back', '<<1, 2>> <<1>> <<2>> <<>>'],
    ['Topic', 'hold back', '<<1, 2>> <<1>> <<>>'],
  ])('of one process to %s %s those of its neighbour', async (macro, _, outputs) => {
    // The shared variable puts both on one node. A crash resets it, so none comes between their writes.
    const spec = mpcal(
      `mapping macro Topic { read { assert FALSE; } write { yield Append($variable, $value); } }
       archetype AEmit(ref out, ref next) { emit: await next = self; out := self; next := self + 1; }
       variables seen = <<>>, turn = 1;
       process (Emitter \\in 1..2) == instance AEmit(ref seen, ref turn) mapping seen via ${macro};`,
      'Topic_Restart(values, crash) == {values}\nTopic_Unsent(values, written) == values',
      ', Resources',
    );
    const state = 'IF pc[2] = "Done" THEN seen ELSE <<>>';
    const { values } = await reachable(spec, state, { restarts: 1, durable: ['AEmit'] });
    expect(values.join(' ')).toBe(outputs);
  });

  it('of two processes are named once by the crash that loses them', async () => {
    const spec = withResources(`
      archetype AEmit(ref out, ref next) { emit: await next = self; out := self; next := self + 1; }
      variables seen = <<>>, turn = 1;
      process (Emitter \\in 1..2) == instance AEmit(ref seen, ref turn) mapping seen via OutputChannel;`);
    const invariants = ['pc[2] = "Done" => seen # <<>>'];
    const { trace } = await reportOf(spec, { restarts: 1, durable: ['AEmit'], invariants, deadlock: false });
    expect(trace?.states.at(-1)?.step?.fault?.lost).toEqual(['turn', 'the unsent writes to seen']);
  });

  it.each([
    ['variable', 'ref a, ref b', 'a := 1; b := 1;', 'a = <<>>, b = <<>>', 'a b', '<<a, b>>'],
    ['element', 'ref a[_]', 'a[1] := 1; a[2] := 1;', 'a = <<<<>>, <<>>>>', 'a[_]', 'a'],
  ])('hold back no write to another %s', async (_, parameters, body, variables, mapped, outputs) => {
    const mappings = mapped.replace(/\S+/g, 'mapping $& via OutputChannel');
    const spec = withResources(`
      archetype AEmit(${parameters}) { first: ${body} }
      variables ${variables};
      process (Emitter = 1) == instance AEmit(${parameters}) ${mappings};`);
    const state = `IF pc[1] = "Done" THEN ${outputs} ELSE <<<<1>>, <<1>>>>`;
    const { values } = await reachable(spec, state, { restarts: 1, durable: ['AEmit'] });
    expect(values.join(' ')).toBe('<<<<1>>, <<1>>>> <<<<1>>, <<>>>> <<<<>>, <<1>>>> <<<<>>, <<>>>>');
  });
});

it('a node with unsent writes to two resources needs only one restart', async () => {
  // A crash resets the node's element of `up`, so `both` means that the two had unsent writes at the same time.
  const spec = withResources(`
    archetype AEmit(ref a, ref b, ref alive[_]) { emit: a := self; b := self; alive[self] := TRUE; }
    variables first = <<>>, second = <<>>, up = <<FALSE, FALSE>>, both = FALSE;
    process (Emitter \\in 1..2) == instance AEmit(ref first, ref second, ref up[_])
      mapping first via OutputChannel mapping second via OutputChannel;
    process (Watcher = 3) { watch: both := up[1] /\\ up[2]; }`);
  const invariants = ['both => first \\o second # <<>>'];
  expect((await reportOf(spec, { restarts: 2, durable: ['AEmit'], invariants })).result).toBe('invariant');
});

it('a crash interrupts only the task of the durable one of two archetypes of a node', async () => {
  const body = 'variables result = Ok(0); { start: tasks[self] := 1; finish: result := tasks[self]; }';
  const spec = withResources(`
    archetype AKept(ref tasks[_]) ${body}
    archetype AFresh(ref tasks[_]) ${body.replaceAll('result', 'outcome').replace('start', 'first').replace('finish', 'take')}
    variables work = [n \\in 1..2 |-> NewTask({Ok(1)})];
    process (Kept = 1) == instance AKept(ref work[_]) mapping work[_] via Task;
    process (Fresh = 2) == instance AFresh(ref work[_]) mapping work[_] via Task;`);
  const assumptions = { restarts: { durable: ['AKept'], nodes: '{{1, 2}}' } };
  const invariants = ['pc[2] = "first" => IsIdle(work[2])'];
  expect((await reportOf(spec, { restarts: 1, assumptions, invariants })).result).toBe('ok');
});

describe('an element is shared, and survives a crash,', () => {
  const isReset = async (locals: string, body: string): Promise<boolean> => {
    const spec = mpcal(`
      procedure Lower(ref i) { lower: i := 1; return; }
      procedure Look(i, ref f[_]) { look: await f[i] >= 0; if (i > 1) { call Look(i - 1, ref f[_]); }; back: return; }
      archetype AOwner(ref count[_]) { set: count[1] := 1; }
      archetype AOther(ref count[_]) variables ${locals}; { use: ${body} }
      variables counts = <<0, 0>>;
      process (Owner = 1) == instance AOwner(ref counts[_]);
      process (Other = 2) == instance AOther(ref counts[_]);`);
    const properties = ["[][counts'[1] >= counts[1]]_counts"];
    const assumptions = { restarts: { nodes: '{}' } };
    return (await reportOf(spec, { restarts: 1, properties, assumptions })).result === 'property';
  };

  it('unless the other nodes use only other elements', async () => {
    expect(await isReset('at = 2', 'await count[at] >= 0;')).toBe(true);
  });

  it.each([
    ['in the initial value of a local', 'at = count[1]', 'skip;'],
    ['under a quantifier', 'at = 2', 'await \\A k \\in 1..2 : count[k] >= 0;'],
    ['at an index that it chooses at its start', 'at \\in {1, 2}', 'await count[at] >= 0;'],
    ['at an index that a procedure changes', 'at = 2', 'call Lower(ref at); look: await count[at] >= 0;'],
    ['in a recursive call', 'at = 2', 'call Look(2, ref count[_]);'],
  ])('if another node reads it %s', async (_, locals, body) => {
    expect(await isReset(locals, body)).toBe(false);
  });
});

describe('the key nodes', () => {
  const spec = mpcal(`
    archetype ASet(ref flag[_]) { set: flag[self] := 1; }
    variables flags = <<0, 0, 0>>;
    process (Set \\in 1..3) == instance ASet(ref flags[_]);`);

  it('leaves each other instance a node of its own', async () => {
    const options = { restarts: 1, assumptions: { restarts: { nodes: '{{1, 2}}' } } };
    const properties = ["[][flags'[3] >= flags[3]]_flags"];
    expect((await reportOf(spec, { ...options, properties })).result).toBe('property');
  });

  it('may not list a process twice', () => {
    const assumptions = { restarts: { nodes: '{{1, 2}, {2, 3}}' } };
    expect(() => prepared(spec, { restarts: 1, assumptions })).toThrow('Process 2 is in two nodes');
  });
});

describe('a rollback restores', () => {
  const rollback = { restarts: 1, assumptions: { restarts: { durable: ['AStore'], rollback: true } } };

  it.each([
    ['Persistent', '0', '', '1'],
    [
      'PersistentLog',
      'NewLog([concat |-> "log_concat", pop |-> "log_pop"])',
      '',
      '[cmd |-> "log_concat", entries |-> <<1>>]',
    ],
    ['FileSystem', 'NewFiles({"a"})', '["a"]', '"text"'],
  ])('a variable that is mapped via %s', async (macro, initial, index, value) => {
    const each = index === '' ? '' : '[_]';
    const spec = withResources(`
      archetype AStore(ref to${each}) { save: to${index} := ${value}; }
      variables disk = ${initial};
      process (Store = 1) == instance AStore(ref disk${each}) mapping disk${each} via ${macro};`);
    const invariants = [`pc[1] = "save" <=> disk = ${initial}`];
    expect((await reportOf(spec, { ...rollback, invariants })).result).toBe('ok');
  });

  it.each(['= 1', '\\in {1}'])('the locals of a durable archetype with its label (%s)', async (ids) => {
    const spec = mpcal(`
      archetype AStore() variables n = 0; { save: n := n + 1; assert n = 1; }
      process (Store ${ids}) == instance AStore();`);
    expect((await reportOf(spec, rollback)).result).toBe('ok');
  });
});

it('an archetype with a persistent variable writes its files with their step', async () => {
  const spec = withResources(`
    archetype AWrite(ref files[_], ref n) { write: files["a"] := ""; n := 1; }
    variables disk = NewFiles({"a"}), count = 0;
    process (Write = 1) == instance AWrite(ref disk[_], ref count)
      mapping disk[_] via FileSystem mapping count via Persistent;`);
  const invariants = ['disk["a"].exists => count = 1'];
  expect((await reportOf(spec, { restarts: 1, invariants })).result).toBe('ok');
});
