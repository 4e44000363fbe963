/** A deployment meets things that the last state of the earlier model does not show. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredState } from '../../runtime/index.ts';
import { checkIn, folderWith, task } from './deployment-fixture.ts';

const identity = (stored: StoredState): StoredState => stored;

/** Adds a release between old/s.tla and s.tla, made from the old one. Returns the options of the chain. */
function chainIn(folder: string, ...edits: (readonly [string, string])[]) {
  const oldest = join(folder, 'old/s.tla');
  const middle = join(folder, 'middle/s.tla');
  mkdirSync(join(folder, 'middle'));
  writeFileSync(
    middle,
    edits.reduce((text, edit) => text.replaceAll(...edit), readFileSync(oldest, 'utf8')),
  );
  const before = [{ from: oldest, fromVersion: 1 }];
  return {
    before,
    from: middle,
    fromModule: { version: 2, migrate: identity },
    version: 3,
    migrate: identity,
  };
}

describe('a value parameter of a single archetype', () => {
  const charging = (steps: string): string =>
    `archetype A(fee) { ${steps} rest: await FALSE; } process (P = 1) == instance A(3);`;
  const claims = { deadlock: false, invariants: ['pc[1] = "rest" => fee = 4'] };

  it.each([
    ['a: skip;', 'ok'],
    ['a: with (old = fee) { fee := old };', 'ok'],
    ['a: fee := fee + 10; b: fee := fee - 10;', 'invariant'],
  ])('after %s gives %s', async (steps, result) => {
    const folder = folderWith(charging(steps), ['A(3)', 'A(4)']);
    expect((await checkIn(folder, claims, { fromVersion: 1, single: ['A'] })).result).toBe(result);
  });

  it('stays stored if an earlier release had it as a local', async () => {
    const local =
      'archetype A() variables fee = 3; { a: skip; rest: await FALSE; } process (P = 1) == instance A();';
    const promoted = ['A() variables fee = 3;', 'A(fee)'] as const;
    const folder = folderWith(local, promoted, ['instance A()', 'instance A(4)']);
    const chain = chainIn(folder, promoted, ['instance A()', 'instance A(3)']);
    const migrate = (stored: StoredState): StoredState =>
      stored.version === 1 ? { ...stored, variables: {} } : stored;
    expect((await checkIn(folder, claims, { ...chain, migrate, single: ['A'] })).result).toBe('invariant');
  });
});

describe('a rollback past a release', () => {
  const idleTask = task.replace('a: work := 1; b: r := work;', 'a: if (FALSE) { work := 1 }; b: skip;');

  it('without a task with effects is incomplete', async () => {
    const folder = folderWith(idleTask);
    const chain = chainIn(
      folder,
      ['ref work', ''],
      ['work := 1', 'skip'],
      ['(NewTaskWithEffects({Ok(1)})) mapping @1 via Task', '()'],
    );
    expect(await checkIn(folder, {}, chain)).toMatchObject({
      result: 'incomplete',
      message: expect.stringMatching(/forgets what work did before .*, which lacks it/),
    });
  });

  it('without the files is incomplete', async () => {
    const folder = folderWith(`archetype A(ref files[_]) { a: files["n"] := "1"; }
      variables disk = [name \\in {"n"} |-> "0"];
      process (P = 1) == instance A(ref disk[_]) mapping disk[_] via FileSystem;`);
    const chain = chainIn(
      folder,
      ['ref files[_]', ''],
      ['files["n"] := "1"', 'skip'],
      ['variables disk = [name \\in {"n"} |-> "0"];', ''],
      ['(ref disk[_]) mapping disk[_] via FileSystem', '()'],
    );
    expect((await checkIn(folder, {}, chain)).message).toContain('forgets what files did');
  });

  it('without one of the files is incomplete', async () => {
    const folder = folderWith(`archetype A(ref files[_]) { a: files["n"] := "1"; }
      variables disk = [name \\in {"n", "old"} |-> "0"];
      process (P = 1) == instance A(ref disk[_]) mapping disk[_] via FileSystem;`);
    const chain = chainIn(folder, [', "old"', '']);
    expect((await checkIn(folder, {}, chain)).message).toContain('forgets what files["old"] did');
  });

  it('without one index of a task with effects is incomplete', async () => {
    const folder = folderWith(`archetype A(ref work[_]) { a: if (FALSE) { work[1] := 1 }; }
      process (P = 1) == instance A([i \\in 1..2 |-> NewTaskWithEffects({Ok(1)})]) mapping @1[_] via Task;`);
    const chain = chainIn(folder, ['1..2', '1..1']);
    expect((await checkIn(folder, {}, chain)).message).toContain('forgets what work[2] did');
  });

  it('that does not store a CRDT is incomplete', async () => {
    const folder = folderWith(`archetype A(ref seen) { a: seen := AddElement(1); }
      variables set = DurableCrdt(NewAddWinsSet);
      process (P = 1) == instance A(ref set) mapping set via Crdt;`);
    const chain = chainIn(folder, ['DurableCrdt(NewAddWinsSet)', 'NewAddWinsSet']);
    expect((await checkIn(folder, {}, chain)).message).toContain('an outdated value of set');
  });

  it('that has only renamed a task is complete', async () => {
    const folder = folderWith(idleTask);
    expect((await checkIn(folder, {}, chainIn(folder, ['work', 'job']))).result).toBe('ok');
  });
});

describe('a durable CRDT', () => {
  const adding = `archetype A(ref seen) { a: seen := AddElement(1); b: assert seen = {1}; }
    variables set = DurableCrdt(NewAddWinsSet);
    process (P = 1) == instance A(ref set) mapping set via Crdt;`;

  it.each([
    ['DurableCrdt(NewAddWinsSet)', 'ok'],
    ['NewAddWinsSet', 'assert'],
    ['DurableCrdt(NewLastWriterWinsSet)', 'assert'],
  ])('that becomes %s gives %s', async (crdt, result) => {
    const folder = folderWith(adding, ['DurableCrdt(NewAddWinsSet)', crdt]);
    expect((await checkIn(folder, {}, { fromVersion: 1, version: 2, migrate: identity })).result).toBe(
      result,
    );
  });
});

describe('the verdict says that run refuses', () => {
  const messageOf = async (
    folder: string,
    yaml: string,
    durable: string[],
    migrate = identity,
  ): Promise<string> => {
    const settings = join(folder, 's.yaml');
    writeFileSync(settings, yaml);
    return (await checkIn(folder, { settings, durable }, { fromVersion: 1, version: 2, migrate })).message;
  };

  it('a renamed archetype', async () => {
    const folder = folderWith('archetype A() { a: skip; } process (P = 1) == instance A();', ['A()', 'B()']);
    const migrate = (stored: StoredState): StoredState => ({ ...stored, archetype: 'B' });
    expect(await messageOf(folder, 'archetypes: { B: { durable: true } }', ['A'], migrate)).toContain(
      'because the archetype A is now B',
    );
  });

  it('further replicas', async () => {
    const folder = folderWith(
      'archetype A(ref x) { a: x := 1; } variables shared = 0; process (P \\in {1}) == instance A(ref shared) mapping shared via Replicated;',
      ['{1}', '{1, 2, 3}'],
    );
    expect(await messageOf(folder, 'archetypes: { A: { durable: true } }', [])).toContain(
      'Other processes now use shared',
    );
  });
});
