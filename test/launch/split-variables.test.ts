/** An element of a stored variable does not move to another node in silence. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { moduleOf, run } from './in-process.ts';
import type { Supervised } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

/** Each clerk adds to the stock on its shelf, and prints the sum. */
function clerks(ids: string, added = 1): object {
  return moduleOf(
    specOf(
      `archetype A(ref stock[_], ref out, shelf) { a: stock[shelf] := stock[shelf] + ${added}; out := <<shelf, stock[shelf]>> }
      variables store = [s \\in {"tea", "milk", "rice"} |-> 0];
      process (P ${ids}) == instance A(ref store[_], <<>>, Shelf[self])
        mapping store[_] via Persistent mapping @2 via OutputChannel;`,
      'CONSTANT Shelf',
    ),
  );
}

const two = clerks('\\in {"a", "b"}');

function serve(data: string, a: string, b: string, yaml = '', module = two): Promise<Supervised> {
  return run(module, { settings: { data }, yaml: `constants: { Shelf: { a: ${a}, b: ${b} } }\n${yaml}` });
}

function stockOf({ values }: Supervised): unknown {
  return Object.fromEntries(values as [string, number][]);
}

it('an element that moves to another node is refused, and resumes on its own', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk');
  await expect(serve(data, 'milk', 'tea')).rejects.toThrow(
    'a: this run would not resume the element store["tea"] of "a".\n  The node b now uses elements that a has',
  );
  expect(stockOf(await serve(data, 'tea', 'milk'))).toEqual({ tea: 2, milk: 2 });
});

it('the elements of a variable that was never changed may move', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk', '', clerks('\\in {"a", "b"}', 0));
  expect(stockOf(await serve(data, 'milk', 'tea'))).toEqual({ tea: 1, milk: 1 });
});

it('a placeholder for the variable uses none of its elements', async () => {
  const module = moduleOf(
    specOf(
      `archetype A(ref stock[_], ref out, shelf) { a: stock[shelf] := stock[shelf] + 1; out := <<shelf, stock[shelf]>> }
      archetype B(ref unused) { b: skip }
      variables store = [s \\in {"tea", "milk"} |-> 0];
      process (P \\in {"a", "b"}) == instance A(ref store[_], <<>>, Shelf[self])
        mapping store[_] via Persistent mapping @2 via OutputChannel;
      process (Q = "c") == instance B(ref store) mapping store via Placeholder;`,
      'CONSTANT Shelf',
    ),
  );
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk', '', module);
  expect(stockOf(await serve(data, 'tea', 'milk', '', module))).toEqual({ tea: 2, milk: 2 });
});

it('an element may stay unused for a while, and is still guarded', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk');
  expect(stockOf(await serve(data, 'rice', 'milk'))).toEqual({ rice: 1, milk: 2 });
  await expect(serve(data, 'rice', 'tea')).rejects.toThrow('the element store["tea"] of "a"');
});

it('elements may change their processes within one node', async () => {
  const data = temporaryFolder();
  const together = 'nodes: { main: { processes: [P] } }';
  await serve(data, 'tea', 'milk', together);
  expect(stockOf(await serve(data, 'milk', 'tea', together))).toEqual({ tea: 2, milk: 2 });
});

it('leaveBehind allows one move, and not the way back', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk');
  const remedy = /leaveBehind: .*/.exec((await serve(data, 'rice', 'tea').catch(String)) as string)?.[0];
  expect(stockOf(await serve(data, 'rice', 'tea', remedy))).toEqual({ rice: 1, tea: 1 });
  expect(stockOf(await serve(data, 'rice', 'tea'))).toEqual({ rice: 2, tea: 2 });
  await expect(serve(data, 'tea', 'milk', remedy)).rejects.toThrow('this run keeps the element store["tea"]');
  await expect(serve(data, 'tea', 'milk')).rejects.toThrow('the element store["tea"] of "b"');
});

it('a node that could use any element warns once when it first shares the variable', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk', '', clerks('= "a"'));
  const warning = 'has stored all of store, but other nodes now use store["tea"]';
  expect((await serve(data, 'milk', 'tea')).error).toContain(warning);
  expect((await serve(data, 'milk', 'tea')).error).not.toContain(warning);
});

it('a node that could once use any element warns of each changed one that another node gets later', async () => {
  const data = temporaryFolder();
  await serve(data, 'tea', 'milk', '', clerks('= "a"'));
  expect((await serve(data, 'rice', 'milk')).error).not.toContain('other nodes now use');
  expect((await serve(data, 'rice', 'tea')).error).toContain('other nodes now use store["tea"],');
  expect((await serve(data, 'rice', 'tea')).error).not.toContain('other nodes now use');
});

it('an element that was never changed may move, although its node has changed another', async () => {
  const data = temporaryFolder();
  await serve(data, 'rice', 'milk');
  await serve(data, 'tea', 'milk', '', clerks('\\in {"a", "b"}', 0));
  expect(stockOf(await serve(data, 'rice', 'tea'))).toEqual({ rice: 2, tea: 1 });
  await expect(serve(data, 'tea', 'milk')).rejects.toThrow('the element store["tea"] of "b"');
});

it('an unchanged element does not move back to a value that was left behind', async () => {
  const data = temporaryFolder();
  const idle = clerks('\\in {"a", "b"}', 0);
  await serve(data, 'tea', 'milk', '', clerks('= "a"'));
  await serve(data, 'rice', 'tea', '', idle);
  await expect(serve(data, 'tea', 'milk')).rejects.toThrow('the element store["tea"] of "b"');
});

it('a node may start after another one has taken over its unchanged element', async () => {
  const data = temporaryFolder();
  const backup = temporaryFolder();
  await serve(data, 'rice', 'milk');
  await serve(data, 'tea', 'milk', '', clerks('\\in {"a", "b"}', 0));
  // To the directory of a, this is a run of b alone.
  renameSync(join(data, 'a'), join(backup, 'a'));
  await serve(data, 'rice', 'tea');
  rmSync(join(data, 'a'), { recursive: true });
  renameSync(join(backup, 'a'), join(data, 'a'));
  expect(stockOf(await serve(data, 'rice', 'tea'))).toEqual({ rice: 2, tea: 2 });
});
