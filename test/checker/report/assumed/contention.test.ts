import { expect, it } from 'vitest';
import { notesOf } from './specs.ts';

const together = 'first := TRUE; second := TRUE';

it.each([
  ['needs the locks of two busy replicated variables', together, 'ref y, ref stopB', 1],
  ['takes them in separate steps', 'first := TRUE; rest: second := TRUE', 'ref y, ref stopB', 0],
  ['has rivals with the same replicated variable', together, 'ref x, ref stopB', 0],
  ['has rivals with the same flag', together, 'ref y, ref stopA', 0],
])('the doubts about a step that %s', async (_, ending, second, count) => {
  const algorithm = `archetype Worker(ref total, ref stop) { work: while (~stop) { total := 1 - total } }
    archetype Stopper(ref first, ref second) { finish: ${ending} }
    variables x = 0, y = 0, stopA = FALSE, stopB = FALSE;
    fair process (A = 1) == instance Worker(ref x, ref stopA) mapping @1 via Replicated;
    fair process (B = 2) == instance Worker(${second}) mapping @1 via Replicated;
    fair process (C = 3) == instance Stopper(ref stopA, ref stopB);`;
  expect(await notesOf('contention', { algorithm, options: { properties: ['Termination'] } })).toHaveLength(
    count,
  );
  expect(await notesOf('contention', { algorithm, options: { invariants: ['x < 2'] } })).toEqual([]);
});

it.each([
  ['while (~stop) { total := 1 - total }; count := count + 1', 1],
  ['while (~stop) { either { total := 1 - total } or { total := in } }', 1],
  ['while (~stop) { files[self] := "text" }', 1],
  ['while (~stop) { total := in }', 0],
  ['while (~stop) { skip }; total := 1', 0],
])('looks at each way through the workers: %s', async (work, count) => {
  const worker = (id: string, total: string): string =>
    `fair process (${id} = "${id}") == instance Worker(ref ${total}, ref stop${id}, ref done, NewInputChannel({1}, 1), ref disk[_])
      mapping @1 via Replicated mapping @4 via InputChannel mapping @5[_] via FileSystem;`;
  const algorithm = `archetype Worker(ref total, ref stop, ref count, ref in, ref files[_]) { work: ${work} }
    archetype Stopper(ref first, ref second) { finish: ${together} }
    variables x = 0, y = 0, stopA = FALSE, stopB = FALSE, done = 0, disk = NewFiles({"A", "B"});
    ${worker('A', 'x')} ${worker('B', 'y')}
    fair process (C = "C") == instance Stopper(ref stopA, ref stopB);`;
  expect(await notesOf('contention', { algorithm, options: { properties: ['<>stopA'] } })).toHaveLength(
    count,
  );
});
