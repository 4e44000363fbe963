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

const write = 'files[self] := "text"';
const apart = 'first := TRUE; rest: second := TRUE';

it.each([
  [`while (~stop) { ${write} }`, together, 'contention'],
  [`while (TRUE) { ${write}; if (stop) { count := 1; goto Done } }`, together, 'contention'],
  [`while (~stop) { ${write}; k := 1 - k; if (k = 1) { count := 1 } }`, together, 'contention'],
  [`while (~stop /\\ k < 2) { ${write}; k := k + 1 }`, together, 'scope'],
  [`while (~stop) { ${write}; stop := TRUE }`, together, 'scope'],
  [`while (~stop) { ${write} }`, `files["A"] := ""; files["B"] := ""; next: ${apart}`, 'scope'],
  [`while (~stop) { ${write} }`, 'files["A"] := ""; second := TRUE; rest: first := TRUE', 'scope'],
  [`while (TRUE) { await ~stop; ${write} }`, together, 'scope'],
  ['call Save(ref stop, ref files[_]); again: call Save(ref stop, ref files[_])', together, 'scope'],
  [`while (~stop) { ${write} }`, 'call Raise(ref first); rest: call Raise(ref second)', 'scope'],
  [`while (~stop) { ${write} }`, apart, 'none'],
  [`while (~stop) { ${write}; count := 1 }`, together, 'none'],
  [`if (~stop) { ${write} }`, together, 'none'],
])('judges workers that only write files: %s beside %s', async (work, ending, expected) => {
  const algorithm = `procedure Save(ref stop, ref files[_]) { save: if (~stop) { ${write} }; return }
    procedure Raise(ref flag) { raise: flag := TRUE; return }
    archetype Worker(ref stop, ref count, ref files[_]) variables k = 0; { work: ${work} }
    archetype Stopper(ref first, ref second, ref files[_]) { finish: ${ending} }
    variables stopA = FALSE, stopB = FALSE, done = 0, disk = NewFiles({"A", "B"});
    fair process (A = "A") == instance Worker(ref stopA, ref done, ref disk[_]) mapping @3[_] via FileSystem;
    fair process (B = "B") == instance Worker(ref stopB, ref done, ref disk[_]) mapping @3[_] via FileSystem;
    fair process (C = "C") == instance Stopper(ref stopA, ref stopB, ref disk[_]) mapping @3[_] via FileSystem;`;
  for (const kind of ['contention', 'scope'] as const) {
    const notes = await notesOf(kind, {
      algorithm,
      options: { properties: ['<>stopA'] },
    });
    expect(
      notes.some((text) => text.includes('gets its turn')),
      kind,
    ).toBe(kind === expected);
  }
});

it.each([
  ['stop["A"] := TRUE; stop["B"] := TRUE', 1],
  ['stop["A"] := TRUE; rest: stop["B"] := TRUE', 0],
])('tells a host that may divide a map of flags about %s', async (ending, count) => {
  const algorithm = `archetype Worker(ref stop[_], ref files[_]) { work: while (~stop[self]) { ${write} } }
    archetype Stopper(ref stop[_]) { finish: ${ending} }
    variables stops = [id \\in {"A", "B"} |-> FALSE], disk = NewFiles({"A", "B"});
    fair process (W \\in {"A", "B"}) == instance Worker(ref stops[_], ref disk[_])
      mapping @1[_] via SharedVariable mapping @2[_] via FileSystem;
    fair process (C = "C") == instance Stopper(ref stops[_]) mapping @1[_] via SharedVariable;`;
  const spec = { algorithm, options: { properties: ['Termination'] } };
  expect((await notesOf('host', spec)).filter((text) => text.includes('gets its turn'))).toHaveLength(count);
  expect(await notesOf('contention', spec)).toEqual([]);
});

it.each([
  ['needs the flags of two loops', together, 'y', 1],
  ['needs both of their resources', `left := right; next: ${apart}`, 'y', 1],
  ['takes the flags in separate steps', apart, 'y', 0],
  ['has rivals with the same resource', together, 'x', 0],
])('tells a host with resources of its own about a step that %s', async (_, ending, second, count) => {
  const algorithm = `mapping macro Stock { read { yield $variable } write { yield $value } }
    archetype Worker(ref total, ref stop) { work: while (~stop) { total := 1 - total } }
    archetype Stopper(ref first, ref second, ref left, ref right) { finish: ${ending} }
    variables x = 0, y = 0, stopA = FALSE, stopB = FALSE;
    fair process (A = 1) == instance Worker(ref x, ref stopA) mapping @1 via Stock;
    fair process (B = 2) == instance Worker(ref ${second}, ref stopB) mapping @1 via Stock;
    fair process (C = 3) == instance Stopper(ref stopA, ref stopB, ref x, ref y)
      mapping @3 via Stock mapping @4 via Stock;`;
  const spec = { algorithm, options: { properties: ['Termination'] } };
  expect((await notesOf('host', spec)).filter((text) => text.includes('gets its turn'))).toHaveLength(count);
  expect(await notesOf('contention', spec)).toEqual([]);
});

it('says nothing about processes that share only a network of their own', async () => {
  const algorithm = `mapping macro Link {
      read { await $variable > 0; $variable := $variable - 1; yield 1 }
      write { yield $variable + $value }
    }
    archetype Member(ref net[_]) { pass: while (TRUE) { net[(self + 1) % 3] := net[self] } }
    variables network = [id \\in 0..2 |-> IF id = 0 THEN 1 ELSE 0];
    fair process (M \\in 0..2) == instance Member(ref network[_]) mapping @1[_] via Link;`;
  expect(await notesOf('host', { algorithm, options: { properties: ['<>(network[2] = 1)'] } })).toEqual([]);
});

it.each([
  ['yield $variable', 'm[self] := 1 - m[self]', 0],
  ['yield $variable', 'm[self] := 1 - m[1]', 1],
  ['$variable := 1 - $variable; yield $variable', 'm[self] := m[1]', 1],
])('counts the elements of a map of the host with the read %s in %s', async (read, work, count) => {
  const algorithm = `mapping macro Cell { read { ${read} } write { yield $value } }
    archetype Member(ref m[_]) { work: while (TRUE) { ${work} } }
    variables cells = [id \\in 0..2 |-> 0];
    fair process (M \\in 0..2) == instance Member(ref cells[_]) mapping @1[_] via Cell;`;
  expect(await notesOf('host', { algorithm, options: { properties: ['<>(cells[1] = 1)'] } })).toHaveLength(
    count,
  );
});
