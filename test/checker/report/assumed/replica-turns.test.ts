import { expect, it } from 'vitest';
import { notesOf } from './specs.ts';

it.each([
  ['total := 1; files["a"] := "text"', 1],
  ['cell := total', 1],
  ['total := 1; save: files["a"] := "text"; cell := 1', 0],
  ['plain := total', 0],
])('names the timeout of a replica if a step may outlast it: %s', async (work, count) => {
  const algorithm = `mapping macro Cell { read { yield $variable } write { yield $value } }
    archetype Worker(ref total, ref files[_], ref cell, ref plain) { work: ${work} }
    variables x = 0, disk = NewFiles({"a"}), y = 0, z = 0;
    fair process (W \\in 1..2) == instance Worker(ref x, ref disk[_], ref y, ref z)
      mapping @1 via Replicated mapping @2[_] via FileSystem mapping @3 via Cell;`;
  const notes = await notesOf('host', { algorithm, options: { properties: ['Termination'] } });
  expect(notes.filter((text) => text.includes('timeoutMilliseconds'))).toHaveLength(count);
});
