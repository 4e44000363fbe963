/** The separate file systems of a model need separate directories. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';
import { moduleOf, plan, run } from './in-process.ts';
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

it.each([
  ['parameter', own, 'A.old', 'A.files'],
  ['variable', global('one'), 'old', 'one'],
])('a renamed %s does not abandon its subfolder', async (_, declarations, before, after) => {
  const store = temporaryFolder();
  const errorWith = async (setting: object): Promise<string> => {
    const yaml = `archetypes: { A: { params: { files: ${JSON.stringify(setting)} } } }`;
    return (await run(storesWith(declarations), { yaml })).error;
  };
  const setting = { directory: store, subfolders: true };
  mkdirSync(join(store, before, '1'), { recursive: true });
  await expect(errorWith(setting)).rejects.toThrow(`${after}, and would not use ${before} beside it`);
  renameSync(join(store, before), join(store, after));
  mkdirSync(join(store, 'other'));
  expect(await errorWith(setting)).toContain('All archetypes have finished');
  // A directory that the user has named is never refused, even if it looks like a subfolder.
  renameSync(join(store, after), join(store, before));
  expect(await errorWith({ directory: join(store, after) })).toContain('All archetypes have finished');
});

it.each([
  ['an unrelated folder', (path: string): void => mkdirSync(path)],
  ['a file from before the option', (path: string): void => writeFileSync(path, 'old')],
])('a new subfolder beside %s gets a warning at the first start', async (_, create) => {
  const store = temporaryFolder();
  create(join(store, 'note'));
  const yaml = `archetypes: { A: { params: { files: ${JSON.stringify({ directory: store, subfolders: true })} } } }`;
  const module = storesWith(own);
  expect((await run(module, { yaml })).error).toMatch(/warning: .*A\.files, and does not use note beside it/);
  expect((await run(module, { yaml })).error).not.toContain('warning');
});

it.each([
  ['private file systems', own, 'A.files'],
  ['a global file system', global('one'), 'one'],
])('a run without subfolders warns of the files of %s in them', async (_, declarations, folder) => {
  const directory = temporaryFolder();
  const module = storesWith(declarations);
  const errorWith = async (subfolders: boolean): Promise<string> => {
    const yaml = `archetypes: { A: { params: { files: ${JSON.stringify({ directory, subfolders })} } } }`;
    return (await run(module, { yaml })).error;
  };
  const warning = 'does not use the files in';
  expect(await errorWith(true)).not.toContain(warning);
  expect(await errorWith(false)).toContain(warning);
  rmSync(join(directory, folder), { recursive: true });
  expect(await errorWith(false)).not.toContain(warning);
});
