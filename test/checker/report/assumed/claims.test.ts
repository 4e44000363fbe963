import { expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';

const tla = String.raw;

const seats = (initial: string, macro: string): string => tla`
  mapping macro Add { read { yield $variable } write { yield $variable + $value } }
  archetype A(ref taken) { a: if (taken < 1) { taken := 1 } }
  variables seats = ${initial};
  process (P \in 1..2) == instance A(ref seats) mapping seats via ${macro};`;

it('a claimed CRDT is doubted, and a built-in one is not', async () => {
  const claimed = await withSettings('macros: { Add: { via: Crdt, type: counter } }');
  expect(await notesOf('claim', { algorithm: seats('0', 'Add'), options: claimed })).toEqual([
    expect.stringContaining('the spec lets seats start empty'),
  ]);
  const options = await withSettings('{}');
  expect(await notesOf('claim', { algorithm: seats('NewGrowOnlyCounter', 'Crdt'), options })).toEqual([]);
});

const keeps = 'Out_Restart(lines_, crash) == {lines_}';
const loses = `${keeps}\nOut_Unsent(lines_, line) == lines_`;

it.each([
  ['without M_Unsent', keeps, '{}', ['does not let a crash lose the latest writes to lines']],
  ['with M_Unsent', loses, '{}', []],
  ['of two processes on one node', loses, '{ both: { processes: [P] } }', ['each process has its own queue']],
])('a claimed output %s gets these doubts about its crashes', async (_name, units, nodes, doubts) => {
  const algorithm = `
    mapping macro Out { read { assert FALSE; } write { yield Append($variable, $value) } }
    archetype A(ref out) { a: out := self }
    variables lines = <<>>;
    process (P \\in 1..2) == instance A(ref lines) mapping lines via Out;`;
  const settings = await withSettings(`{ macros: { Out: OutputChannel }, nodes: ${nodes} }`);
  expect(await notesOf('claim', { algorithm, units, options: { ...settings, restarts: 1 } })).toEqual(
    doubts.map((text) => expect.stringContaining(text)),
  );
});

it('a claimed output has no doubt if each process of a node writes its own element', async () => {
  const algorithm = tla`
    mapping macro Out { read { assert FALSE; } write { yield Append($variable, $value) } }
    archetype A(ref out[_]) { a: out[self] := 1 }
    variables lines = [id \in 1..2 |-> <<>>];
    process (P \in 1..2) == instance A(ref lines[_]) mapping lines[_] via Out;`;
  const settings = await withSettings(
    '{ macros: { Out: OutputChannel }, nodes: { both: { processes: [P] } } }',
  );
  expect(await notesOf('claim', { algorithm, units: loses, options: { ...settings, restarts: 1 } })).toEqual(
    [],
  );
});

it.each([
  ['reads', 'assert files["config"] = "default"', 1],
  ['only writes', 'files["config"] := "mine"', 0],
])(
  'the files of a claimed file system are named if a step needs them: one that %s',
  async (_name, step, count) => {
    const algorithm = tla`
    archetype A(ref files[_]) { a: ${step} }
    variables disk = [path \in {"config"} |-> "default"];
    process (P = 1) == instance A(ref disk[_]);`;
    const options = await withSettings('macros: { disk: { via: FileSystem, directory: files } }');
    const notes = await notesOf('initial-file', { algorithm, options });
    expect(notes.filter((text) => text.includes('disk has "config" at the start'))).toHaveLength(count);
  },
);
