/** The separate file systems of a model need separate directories. */
import { expect, it } from 'vitest';
import { moduleOf, plan } from './in-process.ts';
import { specOf } from './specs.ts';

const files = 'NewFiles({"note"})';
const mapped = 'mapping @1[_] via FileSystem;';
/** Both processes share `x`, so they run on one node, whose `params` could not keep them apart. */
const storesWith = (declarations: string, step = 'files["note"] := "a"'): object =>
  moduleOf(
    specOf(`archetype A(ref files[_], ref x) { a: ${step}; x := x + 1 }
      variables one = ${files}, two = ${files}, count = 0; ${declarations}`),
  );
const own = `process (P \\in 1..2) == instance A(${files}, ref count) ${mapped}`;
const global = (second: string): string => `process (P = 1) == instance A(ref one[_], ref count) ${mapped}
  process (Q = 2) == instance A(ref ${second}[_], ref count) ${mapped}`;

async function planned(
  module: object,
  setting: string,
): Promise<{ directories: unknown[]; warnings: readonly string[] }> {
  const { nodes, notes } = await plan(module, {
    yaml: `archetypes: { A: { params: { files: ${setting} } } }`,
  });
  const processes = nodes.flatMap((node) => node.processes);
  return {
    directories: processes.map(({ references }) => references[0]?.plan?.options['directory']),
    warnings: notes.filter((note) => note.includes('warning')),
  };
}

it.each([
  ['each process', own, ['A.files/1', 'A.files/2']],
  ['each of two variables', global('two'), ['one', 'two']],
])('the advice gives a folder to %s, and one directory gets a warning', async (_, declarations, folders) => {
  const module = storesWith(declarations);
  await expect(plan(module)).rejects.toThrow('Pass { directory: PATH, subfolders: true } as archetypes.A.');
  expect(await planned(module, '{ directory: /store, subfolders: true }')).toEqual({
    directories: folders.map((folder) => `/store/${folder}`),
    warnings: [],
  });
  expect(await planned(module, '/store')).toEqual({
    directories: ['/store', '/store'],
    warnings: [expect.stringMatching(`A\\(1\\).files, A\\(2\\).files.*\n.*${folders.join(', ')}`)],
  });
});

it.each([
  ['share a variable', storesWith(global('one'))],
  ['only read', storesWith(own, 'await files["note"] = "a"')],
])('processes that %s need only one directory', async (_, module) => {
  await expect(plan(module)).rejects.toThrow('Pass the path of a directory as');
  expect(await planned(module, '/store')).toEqual({ directories: ['/store', '/store'], warnings: [] });
});

it('subfolders takes only true or false', async () => {
  await expect(planned(storesWith(own), '{ directory: /store, subfolders: yes }')).rejects.toThrow(
    's.yaml:1: subfolders needs true or false.',
  );
});
