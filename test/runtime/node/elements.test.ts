/** Sections that reach the elements of a resource, by one index or by several. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { outputTo, settle, testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const spec = (await loadCompiled(
  'elements',
  `---- MODULE elements ----
  EXTENDS Naturals
  (* --mpcal elements {
    archetype ARow(ref row[_]) { copy: row[1] := row[2]; }
    archetype AGrid(ref grid[_][_]) { copy: grid[1][2] := grid[2][1] + 10; }
    archetype AWork(ref work[_][_], ref out) { start: work["a]"][2] := 1; collect: out := work["a]"][2]; }
    archetype ATwice(ref work[_][_]) { start: work[1][2] := 1; again: work[1][2] := 2; }
    archetype AChain(ref work[_]) { one: work[1] := 1; two: await work[1].ok; work[2] := 2; three: work[3] := 3; }
    archetype ADraw(ref dice[_], ref out) variables v; {
      draw: v := dice[1]; with (x \\in {100 * v + i : i \\in 1..9}) { await v = 5; out := x; };
    }
  } *)
  ====`,
)) as Record<`newA${'Row' | 'Grid' | 'Work' | 'Twice' | 'Chain' | 'Draw'}`, Factory>;

const endlessTasks = (node: rt.SystemNode): rt.Resource =>
  rt.newIncrementalMap(() =>
    rt.newIncrementalMap(() => node.task(() => new Promise<never>(() => undefined))),
  );

it('a section changes one element of a replicated variable', async () => {
  const node = await testNode();
  const x = await node.replicated(
    'x',
    [
      [1, 2],
      [3, 4],
    ],
    { replicas: [1] },
  );
  await node.run(spec.newAGrid, { params: { grid: x } });
  expect(rt.toTlaString(x.value)).toBe('<<<<1, 13>>, <<3, 4>>>>');
  await node.run(spec.newARow, { params: { row: x } });
  expect(rt.toTlaString(x.value)).toBe('<<<<3, 4>>, <<3, 4>>>>');
});

it.each([false, true])(
  'a task under two indices is interrupted by a restart (recorded: %s)',
  async (records) => {
    const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-elements-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const results: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (let life = 0; life < 2; life += 1) {
      const node = await testNode({ storage });
      const params = { work: endlessTasks(node), out: outputTo(results) };
      const run = node.run(
        spec.newAWork,
        { params, durable: true },
        ...(records ? [rt.withTracing({ directory })] : []),
      );
      await settle();
      await Promise.all([node.close(), run]);
      storage = storage.crash();
    }
    expect(results).toEqual([{ ok: false, error: 'interrupted' }]);
  },
);

it('inspect names the element that a section waits to read or to write', async () => {
  const node = await testNode();
  void node.run(spec.newAWork, { params: { work: endlessTasks(node), out: outputTo([]) } });
  void node.run(spec.newATwice, { params: { work: endlessTasks(node) } });
  await settle();
  expect(node.inspect().map(({ waitsFor }) => waitsFor)).toEqual([['work["a]"][2]'], ['work[1][2]']]);
});

/** A map of the host's, one of whose elements has to be loaded first. */
class Loading extends rt.Resource {
  readonly elements = [rt.newLocalSharedVariable(1), rt.newLocalSharedVariable(2)];
  missing: number | undefined = undefined;

  override index(index: rt.Value): rt.Resource | undefined {
    return index === this.missing ? undefined : this.elements[(index as number) - 1];
  }

  override commit(): void {}
  override abort(): void {}
}

it.each([
  ['write', 1],
  ['read', 2],
])('a section waits to %s an element until its map wakes it', async (_, missing) => {
  const node = await testNode();
  const row = new Loading();
  row.missing = missing;
  void node.run(spec.newARow, { params: { row } });
  await settle();
  expect(row.elements[0]?.value).toBe(1);
  row.missing = undefined;
  row.wake();
  await settle();
  expect(row.elements[0]?.value).toBe(2);
});

it('a grace period admits a section that takes a result and starts another task, but not the next', async () => {
  const node = await testNode();
  const ends: (() => void)[] = [];
  const work = rt.newIncrementalMap(() => node.task(() => new Promise<void>((end) => ends.push(end))));
  void node.run(spec.newAChain, { params: { work } });
  await settle();
  void node.close({ graceMilliseconds: 3_600_000 });
  ends[0]?.();
  await settle();
  expect(ends).toHaveLength(2);
});

it('the set of a with is built again if an element gives another value', async () => {
  const node = await testNode({ environment: { ...rt.nodeEnvironment(), random: () => 0 } });
  let reads = 0;
  const dice = rt.newHashMap([[1, Object.assign(rt.newDummy(), { read: () => (reads += 1) })]]);
  const out = rt.newLocalSharedVariable(0);
  await node.run(spec.newADraw, { params: { dice, out } });
  expect(out.value).toBe(505);
});
