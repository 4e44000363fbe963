import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { check } from '../../checker/index.ts';
import type { CheckFilesOptions, CheckReport } from '../../checker/index.ts';
import type { StoredState } from '../../runtime/index.ts';
import { itInBulk } from '../bulk.ts';
import { labelsOf, one } from './deployment-fixture.ts';
import { runIn, temporaryFolder } from './harness.ts';

/** Three releases of a subscription. The second adds a plan, and the third accepts only some plans. */
function releases(plans: string): string {
  const folder = temporaryFolder();
  const bodies = [
    '{ a: skip; b: skip; }',
    'variables plan = "basic"; { a: skip; b: skip; }',
    `variables plan = "basic"; { a: skip; b: assert plan \\in ${plans}; }`,
  ];
  for (const [number, body] of bodies.entries()) {
    mkdirSync(join(folder, `${number + 1}`));
    const text = `---- MODULE s ----\nEXTENDS Naturals\n(* --mpcal s {\narchetype A() ${body} ${one}\n} *)\n====\n`;
    writeFileSync(join(folder, `${number + 1}/s.tla`), text);
  }
  return folder;
}

const unchanged = (stored: StoredState): StoredState => stored;
const toLegacy = (stored: StoredState): StoredState =>
  stored.version === 1 ? { ...stored, variables: { plan: 'legacy' } } : stored;

function checkThird(
  folder: string,
  deployment: Partial<CheckFilesOptions['deployment']> = {},
  options: Partial<CheckFilesOptions> = {},
): Promise<CheckReport> {
  return check({
    spec: join(folder, '3/s.tla'),
    durable: ['A'],
    ...options,
    deployment: {
      before: [{ from: join(folder, '1/s.tla'), fromVersion: 1 }],
      from: join(folder, '2/s.tla'),
      fromModule: { version: 2, migrate: toLegacy },
      version: 3,
      migrate: toLegacy,
      ...deployment,
    },
  });
}

const toBasic = (stored: StoredState): StoredState =>
  stored.version === 1 ? { ...stored, variables: { plan: 'basic' } } : stored;

describe('the check of a chain of releases', () => {
  it('finds a fault in a state that an earlier migrate has stored', async () => {
    const report = await checkThird(releases('{"basic"}'), { migrate: toBasic });
    expect(report.result).toBe('assert');
    expect(labelsOf(report).match(/\(deploy\)/g)).toHaveLength(2);
    expect((await checkThird(releases('{"basic", "legacy"}'))).message).toBe(
      'Nothing wrong was found across the deployment',
    );
  });

  it('migrates a state that has slept through a release straight from its own version', async () => {
    expect((await checkThird(releases('{"basic", "legacy"}'), { migrate: unchanged })).message).toMatch(
      /would refuse[^]*no value for the variable plan/,
    );
  });

  it('keeps a state that an earlier release has refused for the next one', async () => {
    const fromModule = { version: 2, migrate: unchanged };
    expect((await checkThird(releases('{"basic"}'), { fromModule, migrate: toBasic })).result).toBe('ok');
  });

  it('says in its verdict which versions it has left out', async () => {
    const folder = releases('{"basic", "legacy"}');
    expect((await checkThird(folder, { before: [] })).message).toContain('States that version 1 stored');
    const fromModule = { version: 5, migrate: toLegacy };
    expect((await checkThird(folder, { fromModule, version: 6 })).message).toContain(
      'versions 2 to 4 stored',
    );
  });

  it('does not count a release that is out of order, or lacks its migrate, as covered', async () => {
    const folder = releases('{"basic"}');
    const withoutMigrate = { fromModule: undefined, fromVersion: 2, migrate: toBasic };
    expect((await checkThird(folder, withoutMigrate)).message).toMatch(
      /No migrate was given for earlier.s\.tla/,
    );
    const backwards = {
      before: [{ from: join(folder, '2/s.tla'), fromModule: { version: 2, migrate: toLegacy } }],
      from: join(folder, '1/s.tla'),
      fromModule: { version: 1 },
      migrate: toBasic,
    };
    expect((await checkThird(folder, backwards)).message).toMatch(/version 1 stored.*the oldest first/);
  });

  it('judges a temporal property across all deployments', async () => {
    const skipping = (stored: StoredState): StoredState => ({ ...toBasic(stored), label: 'Done' });
    const options = { properties: ['pc[1] = "a" ~> pc[1] = "b"'] };
    const folder = releases('{"basic"}');
    const through = async (migrate: typeof skipping): Promise<string> =>
      (await checkThird(folder, { fromModule: { version: 2, migrate }, migrate: toBasic }, options)).result;
    expect([await through(toBasic), await through(skipping)]).toEqual(['ok', 'property']);
  });

  it('needs the version of each release, once', async () => {
    const folder = releases('{}');
    await expect(checkThird(folder, { fromModule: undefined })).rejects.toThrow('is not given');
    await expect(checkThird(folder, { fromVersion: 2 })).rejects.toThrow('is given twice');
    await expect(checkThird(folder, { fromModule: { version: '2' as never } })).rejects.toThrow('fromModule');
  });

  itInBulk('takes the releases from the command line, and replays a trace through them', async () => {
    const folder = releases('{"basic"}');
    const module = (file: string, version: number, plan: string): void =>
      writeFileSync(
        join(folder, file),
        `export const version = ${version};
        export const migrate = (s) => (s.version === 1 ? { ...s, variables: { plan: '${plan}' } } : s);`,
      );
    module('2/legacy.mjs', 2, 'legacy');
    module('2/basic.mjs', 2, 'basic');
    module('3/m.mjs', 3, 'basic');
    const args =
      'check 3/s.tla --durable A --module 3/m.mjs --from 1/s.tla --from-version 1 --from 2/s.tla --from-module'.split(
        ' ',
      );
    const found = await runIn(folder, ...args, '2/legacy.mjs', '--itf', 't.itf', '--html', 't.html');
    expect([found.code, found.out]).toEqual([
      14,
      expect.stringMatching(/the deployment of 2\/s.tla[^]*the deployment of the new spec/),
    ]);
    expect((await runIn(folder, ...args, '2/legacy.mjs', '--replay', 't.itf')).code).toBe(14);
    expect(await runIn(folder, ...args, '2/basic.mjs', '--replay', 't.itf')).toMatchObject({
      code: 0,
      out: expect.stringContaining('the deployment leads to another state'),
    });
  });
});
