import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('the content of a file', () => {
  const writing = (value: string): Case => ({
    algorithm: `archetype A(ref files[_]) { a: files["f"] := ${value} }
      process (P = Id) == instance A(NewFiles({"f"})) mapping @1[_] via FileSystem;`,
    constants: 'Id, Nil, Nobody',
    config: 'CONSTANTS Id = n1 Nil = Nil Nobody = none',
  });

  it.each([
    ['1 + 1', 'the value at Spec.tla:4:'],
    ['<<"a">>', 'the value at Spec.tla:4:'],
    ['CHOOSE n \\in {5} : TRUE', '5.'],
    ['Nil', 'Nil.'],
    ['Nobody', 'none.'],
  ])('is doubted if it is %s', async (value, content) => {
    expect(await notesOf('file-content', writing(value))).toEqual([
      expect.stringContaining(`can hold ${content}`),
    ]);
  });

  it.each(['"text"', 'ToString(5)', 'self'])('may be %s', async (value) => {
    expect(await notesOf('file-content', writing(value))).toEqual([]);
  });

  it('may be a constant that the settings give', async () => {
    const options = await withSettings('constants: { Nobody: none }');
    expect(await notesOf('file-content', { ...writing('Nobody'), options })).toEqual([]);
  });
});

describe('the paths of files', () => {
  const having = (paths: string): Case => ({
    algorithm: tla`archetype A(ref files[_]) { a: with (path \in ${paths}) { files[path] := "" } } variables disk = NewFiles(${paths});
      process (P = 1) == instance A(ref disk[_]) mapping disk[_] via FileSystem;`,
  });

  it.each([
    ['{"a", "a/b"}', '"a" is also the folder of "a/b"'],
    ['{"./a", "a"}', 'are one file'],
    ['{"A", "a"}', 'are one file'],
    ['{"a/../../b"}', 'names no file'],
    ['{"/etc/motd"}', 'names no file'],
    ['{7}', 'names no file'],
    ['{""}', 'names no file'],
  ])('%s are doubted', async (paths, problem) => {
    expect(await notesOf('file-path', having(paths))).toEqual([expect.stringContaining(problem)]);
  });

  it('may lie in folders', async () => {
    expect(await notesOf('file-path', having('{"reports/today", "reports/old/1", "./b"}'))).toEqual([]);
  });
});

describe('a file that the model starts with', () => {
  const starting = (files: string): Case => ({
    algorithm: `archetype A(ref files[_]) { a: files["f"] := "new" }
      process (P = 1) == instance A(${files}) mapping @1[_] via FileSystem;`,
  });
  const withFile = starting('"f" :> [exists |-> TRUE, content |-> ""]');
  const named = [expect.stringContaining('has "f" at the start')];

  it('is left to the host', async () => {
    expect(await notesOf('host', withFile)).toEqual(named);
    expect(await notesOf('host', starting('NewFiles({"f"})'))).toEqual([]);
  });

  it('is doubted with settings, since run creates none', async () => {
    const options = await withSettings('{}');
    expect(await notesOf('initial-file', { ...withFile, options })).toEqual(named);
    expect(await notesOf('initial-file', { ...starting('NewFiles({"f"})'), options })).toEqual([]);
  });
});

describe('a path from the host', () => {
  /** The model's only path is "a", so the step with the real one lies behind a false condition. */
  const storing = (path: string, type?: string): Case => ({
    constants: 'Keys',
    config: 'CONSTANT Keys = {"a"}',
    algorithm: tla`define { PathOf[key \in STRING] == "keys/" \o key  Within(key) == "keys/" \o key
        Applied(F(_)) == F("keys/")
        Joined(s) == LET upTo[i \in 0..Len(s)] == IF i = 0 THEN "" ELSE upTo[i - 1] \o s[i] IN upTo[Len(s)] }
      \* ${type === undefined ? '' : `@reads A.api: Calls(${type})`}
      archetype A(ref api, ref files[_]) variables c, numbers = <<>>; {
        take: c := api; numbers := c.request.key :> 1;
        put: if (c.id = 0) { files[${path}] := c.request.text };
      }
      process (P = 1) == instance A(NewEndpoint({[key |-> "a", text |-> "x"]}, 1), NewFiles({"a"}))
        mapping @1 via Endpoint mapping @2[_] via FileSystem;`,
  });
  const named = [expect.stringContaining('each path that A.files gets from a call')];
  const free = '[key : STRING, text : STRING]';

  it.each([
    'c.request.key',
    tla`"keys/" \o c.request.key`,
    'ToString(c.request.key)',
    'Within(c.request.key)',
    'PathOf[c.request.key]',
    'c.request["key"]',
    'Joined(<<c.request.key>>)',
    tla`Applied(LAMBDA folder : folder \o c.request.key)`,
    '[path |-> c.request.key]["path"]',
    tla`CHOOSE key \in DOMAIN numbers : TRUE`,
  ])('is named in the verdict: %s', async (path) => {
    expect(await notesOf('host', storing(path))).toEqual(named);
    expect(await notesOf('host', storing(path, free))).toEqual(named);
  });

  it('is a doubt with settings, since run has no host that could test it', async () => {
    const options = await withSettings('{}');
    expect(await notesOf('file-path', storing('c.request.key'))).toEqual([]);
    expect(await notesOf('file-path', { ...storing('c.request.key'), options })).toEqual(named);
  });

  it.each(['{"a", "b"}', 'Keys'])('is named, but no doubt, if its type is %s', async (keys) => {
    const given = {
      ...storing('c.request.key', `[key : ${keys}, text : STRING]`),
      options: await withSettings('{}'),
    };
    expect(await notesOf('file-path', given)).toEqual([]);
    expect(await notesOf('host', given)).toEqual(expect.arrayContaining(named));
  });

  it('is followed through a long chain of operators', async () => {
    const chain = Array.from({ length: 40 }, () => '"a"').join(tla` \o `);
    expect(await notesOf('host', storing(chain))).toEqual([]);
    expect(await notesOf('host', storing(tla`${chain} \o c.request.key`))).toEqual(named);
  });

  it('is a doubt if the settings replace the constant that lists the texts', async () => {
    const options = await withSettings('constants: { Keys: [a, a/b] }');
    const given = storing('c.request.key', '[key : Keys, text : STRING]');
    expect(await notesOf('file-path', { ...given, options })).toEqual(named);
  });

  it.each([
    ['"a"', undefined],
    ['ToString(Len(c.request.key))', undefined],
    ['ToString(numbers[c.request.key])', free],
    ['ToString(c.id)', free],
  ])('is not %s, with the type %s', async (path, type) => {
    expect(await notesOf('host', storing(path, type))).toEqual([]);
  });
});

describe('the directories in the settings', () => {
  const copying = async (args: string, params: string, ids = '= 1'): Promise<Case> => ({
    algorithm: tla`archetype A(ref live[_], ref old[_]) { save: live["f"] := "1"; copy: old["f"] := live["f"] }
      variables disk = NewFiles({"f", "old/f"}), tape = NewFiles({"f"});
      process (P ${ids}) == instance A(${args}) mapping @1[_] via FileSystem mapping @2[_] via FileSystem;`,
    options: await withSettings(`archetypes: { A: { params: { ${params} } } }`),
  });
  const globals = 'ref disk[_], ref tape[_]';
  const own = 'NewFiles({"f"}), ref tape[_]';
  const twins = tla`\in 1..2`;

  it.each([
    [globals, 'live: notes, old: notes', '= 1', 'live of P(1) and old of P(1)'],
    [globals, 'live: ./notes, old: { directory: notes/ }', '= 1', 'live of P(1) and old of P(1)'],
    [globals, `live: notes, old: ${JSON.stringify(resolve('notes'))}`, '= 1', 'live of P(1) and old of P(1)'],
    [own, 'live: notes, old: copies', twins, 'live of P(1) and live of P(2)'],
  ])('are doubted if two file systems get one: %s with %s', async (args, params, ids, pair) => {
    expect(await notesOf('other-program', await copying(args, params, ids))).toEqual([
      expect.stringContaining(`keeps ${pair} apart, but in app.yaml both have the directory notes.`),
    ]);
  });

  it.each([
    [globals, 'live: notes, old: copies'],
    [globals, 'live: notes, old: notes/copies'],
    ['ref disk[_], ref disk[_]', 'live: notes, old: notes'],
    [own, 'live: { directory: notes, subfolders: true }, old: copies'],
  ])('are not doubted for %s with %s', async (args, params) => {
    expect(await notesOf('other-program', await copying(args, params, twins))).toEqual([]);
  });

  it('are doubted if a path of one file system leads into the directory of another', async () => {
    expect(await notesOf('other-program', await copying(globals, 'live: notes, old: notes/old'))).toEqual([
      expect.stringContaining('the path "old/f" of the first leads into notes/old'),
    ]);
  });

  it('outlive a crash, so the verdict says if it has explored none', async () => {
    expect(await notesOf('host', await copying(globals, 'live: notes, old: copies'))).toEqual([
      expect.stringContaining('The start of run was not tried'),
      'No crash of A was explored. Add --restarts 1.',
    ]);
  });
});
