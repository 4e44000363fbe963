/** The list in each store guards its data. These tests plan runs and open their nodes, but start no process. */
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Plain } from '../../runtime/index.ts';
import { findDataFolder } from '../../runtime/launch/planning/data-folder.ts';
import { archetypesIn, planDeployment } from '../../runtime/launch/planning/deployment.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import { requireStoredForm, storedFormOfIds } from '../../runtime/launch/planning/form-of-ids.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import { yamlLayer } from '../../runtime/launch/planning/sources.ts';
import {
  recordContents,
  requireAllResumed,
  forgottenSettingsWarnings,
} from '../../runtime/launch/planning/stored-state.ts';
import { Refusal } from '../../runtime/launch/refusal.ts';
import { Damage } from '../../runtime/resources/durable/leveldb/damage.ts';
import { Snapshot } from '../../runtime/resources/durable/leveldb/snapshot.ts';
import { parseTlaValue } from '../../runtime/tla/index.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { moduleOf, run } from './in-process.ts';
import { specOf } from './specs.ts';

const { 's.tla': text } = specOf(
  `archetype A(ref n) { a: n := n + 1 }
  process (P \\in Ids) == instance A(0) mapping @1 via Persistent;`,
  'CONSTANT Ids',
);
const archetypes = archetypesIn((await loadCompiled('s', text)) as object, 's.tla');
const durable = 'archetypes: { A: { durable: true } }';
const archetype = 'the durable archetype A(1)';
const variable = 'the variable A.n of 1';

/** A data folder, and the steps of the launcher that concern it. */
class Site {
  readonly data = temporaryFolder();
  readonly file = join(this.data, '1/CONTENTS');
  ids = '{1}';

  /** `null` stands for a run without a file of settings. */
  async plan(yaml: string | null = ''): Promise<Deployment> {
    const files = yaml === null ? [] : [await yamlLayer('s.yaml', yaml)];
    const layers = [...files, { data: { data: this.data }, placeOf: () => '--data' }];
    const settings = new Settings(layers);
    const folder = await findDataFolder(settings, 's', this.data);
    return planDeployment(archetypes, settings, { Ids: parseTlaValue(this.ids) }, { folder });
  }

  async run(yaml: string | null = ''): Promise<void> {
    const deployment = await this.plan(yaml);
    const { keepsModelValues, settings, folder } = deployment;
    if (keepsModelValues)
      requireStoredForm({ form: 'model values', names: ['m'], isFixed: true }, settings, folder);
    await requireAllResumed(deployment);
    for (const planned of deployment.nodes) {
      const node = await testNode({ self: planned.self as Plain, directory: planned.directory });
      await recordContents(deployment, planned, node, () => true);
      await node.close();
    }
  }

  /** Empty if the run may start. */
  async refusal(yaml = ''): Promise<string> {
    try {
      await requireAllResumed(await this.plan(yaml));
      return '';
    } catch (error) {
      if (error instanceof Refusal) return error.message;
      throw error;
    }
  }

  /** The line of settings that the refusal prints. */
  async remedy(yaml = ''): Promise<string> {
    return /leaveBehind: .*/.exec(await this.refusal(yaml))?.[0] ?? '';
  }

  async form(): Promise<string | undefined> {
    return storedFormOfIds((await this.plan()).folder);
  }

  /** Writes the list as release 0.3.0 does. */
  writeFile(...lines: readonly string[]): void {
    mkdirSync(join(this.data, '1'), { recursive: true });
    writeFileSync(this.file, lines.map((line) => `${line}\n`).join(''));
  }
}

const storingNothing = archetypesIn(
  moduleOf(specOf('archetype A() { a: skip } process (P \\in Ids) == instance A();', 'CONSTANT Ids')),
  's.tla',
);

/** The warnings of a run whose spec is in the folder `home`. */
async function warningsIn(home: string, spec = archetypes): Promise<readonly string[]> {
  const settings = new Settings([]);
  const folder = await findDataFolder(settings, 's', home);
  const { notes } = planDeployment(spec, settings, { Ids: parseTlaValue('{1}') }, { folder });
  return notes.filter((note) => note.startsWith('warning'));
}

describe('the list in a store', () => {
  it('guards what a later run has added', async () => {
    const site = new Site();
    expect(await site.form()).toBeUndefined();
    await site.run();
    await site.run(durable);
    expect(await site.refusal()).toContain(`1: this run would not resume ${archetype}.`);
    expect(await site.form()).toBe('strings');
  });

  it('lets a run start with the printed remedy, which is needed only once', async () => {
    const site = new Site();
    site.ids = `{"o'neil: a.b", "b"}`;
    await site.run(durable);
    await site.run(await site.remedy());
    expect(await site.refusal()).toBe('');
  });

  it('prints a remedy that keeps the earlier entries of leaveBehind', async () => {
    const site = new Site();
    site.ids = '{1, 2}';
    await site.run(durable);
    site.ids = '{1}';
    const first = await site.remedy(durable);
    await site.run(`${durable}\n${first}`);
    expect(await site.refusal(durable)).toContain('2: this run would not resume');
    expect(await site.refusal(await site.remedy(first))).toBe('');
  });

  it('guards a variable under the name with which it is stored', async () => {
    const site = new Site();
    const named = (name: string): string => `archetypes: { A: { params: { n: { name: ${name} } } } }`;
    await site.run(named('old'));
    expect(await site.refusal(named('old'))).toBe('');
    expect(await site.refusal(named('new'))).toContain('would not resume the variable old of 1.');
  });

  it('refuses to leave behind what the run resumes', async () => {
    const refusal = await new Site().refusal(`${durable}\nleaveBehind: { 1: ['${archetype}'] }`);
    expect(refusal).toContain(`s.yaml:2: this run keeps ${archetype} in the directory 1. Remove that`);
  });

  it('warns each run that lacks the file of settings whose constants made the data', async () => {
    const site = new Site();
    const warnings = async (yaml: string | null): Promise<readonly string[]> => {
      const { settings, folder } = await site.plan(yaml);
      await site.run(yaml);
      return forgottenSettingsWarnings(settings, folder);
    };
    expect(await warnings('constants: { Ids: [1] }')).toEqual([]);
    for (const _ of [1, 2])
      expect(await warnings(null)).toEqual([expect.stringContaining('written with Ids from a file')]);
    expect([await warnings(''), await warnings(null)]).toEqual([[], []]);
  });

  it('refuses model values on data with strings, unless the settings ask for them', async () => {
    const site = new Site();
    await site.run();
    site.ids = '{1, m}';
    await expect(site.run()).rejects.toThrow('add keepModelValues: true to the settings');
    await site.run('keepModelValues: true');
    expect(await site.form()).toBe('model values');
  });
});

describe('a folder of 0.3.0', () => {
  it('is refused by a new program with strings, unless the settings say that it has no model values', async () => {
    const site = new Site();
    site.writeFile(variable);
    const problemWith = async (yaml: string): Promise<unknown> =>
      site
        .plan(yaml)
        .then(({ settings, folder }) =>
          requireStoredForm({ form: 'strings', names: ['m'], isFixed: true }, settings, folder),
        )
        .catch(String);
    for (const yaml of ['', 'keepModelValues: true'])
      expect(await problemWith(yaml)).toContain('have m as model values');
    expect(await problemWith('keepModelValues: false')).toBeUndefined();
  });

  it('still has model values if its file CONTENTS is gone', async () => {
    const site = new Site();
    const node = await testNode({ self: 1, directory: join(site.data, '1') });
    await node.store?.storage.write([{ kind: 'put', key: 'any', value: new Uint8Array(1) }]);
    await node.close();
    expect(await site.form()).toBe('model values');
    // A host program leaves no list either, so the user's word counts.
    const { settings, folder } = await site.plan('keepModelValues: false');
    const ids = { form: 'strings', names: ['m'], isFixed: false } as const;
    expect(() => requireStoredForm(ids, settings, folder)).not.toThrow();
  });

  it('has model values, and is guarded before and after the first run', async () => {
    const site = new Site();
    site.writeFile(archetype, variable);
    expect(await site.form()).toBe('model values');
    expect(await site.refusal()).toContain(archetype);
    await site.run(durable);
    expect(readFileSync(site.file, 'utf8')).toBe(`${archetype}\n${variable}\n`);
    rmSync(site.file);
    expect(await site.refusal()).toContain(archetype);
  });

  it('does not bring back an entry of CONTENTS that a run has left behind', async () => {
    const site = new Site();
    site.writeFile(archetype, variable);
    await site.run(await site.remedy());
    expect(await site.refusal()).toBe('');
  });

  it('follows the changes to CONTENTS during a rollback', async () => {
    const site = new Site();
    site.writeFile(archetype, variable);
    await site.run(durable);
    site.writeFile(variable, 'the variable added of 1');
    expect(await site.refusal()).toContain('would not resume the variable added of 1.');
  });

  it('still guards an entry that 0.3.0 has never listed', async () => {
    const site = new Site();
    await site.run(durable);
    site.writeFile(variable);
    expect(await site.refusal()).toContain(archetype);
  });
});

it('a spec that has moved away from its data does not start with new ones in silence', async () => {
  const site = new Site();
  await site.run(durable);
  const home = temporaryFolder();
  const before = process.cwd();
  process.chdir(temporaryFolder());
  onTestFinished(() => process.chdir(before));
  mkdirSync('s.data');
  renameSync(join(site.data, '1'), 's.data/1');
  await expect(warningsIn(home)).rejects.toThrow('To resume the data in s.data, move that folder there');
  expect(await warningsIn(home, storingNothing)).toEqual([expect.stringContaining('and not in s.data')]);
  writeFileSync('s.tla', text);
  expect(await warningsIn(home)).toEqual([expect.stringMatching(/^warning: .* is new/)]);
  rmSync('s.tla');
  mkdirSync(join(home, 's.data'));
  expect(await warningsIn(home)).toEqual([]);
});

it('a renamed spec is warned of the data under its old name', async () => {
  const site = new Site();
  await site.run();
  const home = temporaryFolder();
  mkdirSync(join(home, 'old.data'));
  writeFileSync(join(home, 'file.data'), '');
  expect(await warningsIn(home)).toEqual([]);
  renameSync(join(site.data, '1'), join(home, 'old.data/1'));
  expect(await warningsIn(home)).toEqual([expect.stringMatching(/s\.data is new, .* in \S*old\.data\. If/)]);
  // A spec also stores nothing if its settings were forgotten.
  expect(await warningsIn(home, storingNothing)).toHaveLength(1);
  writeFileSync(join(home, 'old.tla'), '');
  expect(await warningsIn(home)).toEqual([]);
});

it('a spec that was both moved and renamed is warned of its data in the current folder', async () => {
  const site = new Site();
  await site.run();
  const before = process.cwd();
  process.chdir(temporaryFolder());
  onTestFinished(() => process.chdir(before));
  mkdirSync('old.data');
  renameSync(join(site.data, '1'), 'old.data/1');
  for (const home of [temporaryFolder(), '.'])
    expect(await warningsIn(home)).toEqual([expect.stringContaining('the data in old.data. If')]);
});

describe('a directory', () => {
  it('is read while its node holds the lock and replaces the files', async () => {
    const site = new Site();
    await site.run(durable);
    await testNode({ directory: join(site.data, '1') });
    const spy = vi.spyOn(Snapshot, 'of');
    onTestFinished(() => spy.mockRestore());
    for (let failure = 0; failure < 7; failure += 1)
      spy.mockImplementationOnce((directory) => {
        appendFileSync(join(directory, 'activity'), '.');
        return Promise.reject(new Damage('000005.ldb', 'is missing'));
      });
    const deployment = await site.plan(durable);
    await requireAllResumed(deployment);
    expect(storedFormOfIds(deployment.folder)).toBe('strings');
    expect(spy).toHaveBeenCalledTimes(8);
  });

  it('that is damaged is left to its node, and is refused if it has none', async () => {
    const site = new Site();
    site.ids = '{1, 2}';
    await site.run();
    writeFileSync(join(site.data, '2/CURRENT'), 'damaged');
    expect(await site.refusal()).toBe('');
    site.ids = '{1}';
    expect(await site.refusal()).toMatch(/2: no node of this run uses .* move it out[^]*CURRENT is damaged/);
    renameSync(join(site.data, '2'), join(temporaryFolder(), '2'));
    expect(await site.refusal()).toBe('');
  });

  it('without a store is ignored', async () => {
    const site = new Site();
    mkdirSync(join(site.data, 'logs'));
    for (const path of ['notes.txt', 'logs/run.log']) writeFileSync(join(site.data, path), 'text');
    expect([await site.refusal(), await site.form()]).toEqual(['', undefined]);
  });
});

it('a node whose first process has a new id resumes its data with the printed setting', async () => {
  const withId = (id: string): object =>
    moduleOf(
      specOf(`archetype Gate(ref ready) { a: ready := TRUE }
        archetype Biller(ref ready, ref n, ref out) { b: await ready; n := n + 1; out := n }
        variables isReady = FALSE;
        process (G = "${id}") == instance Gate(ref isReady);
        process (B = "biller") == instance Biller(ref isReady, 0, <<>>)
          mapping @2 via Persistent mapping @3 via OutputChannel;`),
    );
  const settings = { data: temporaryFolder() };
  await run(withId('gate'), { settings });
  const refusal = await run(withId('door'), { settings }).then(() => '', String);
  expect(refusal).toContain('That option cannot distinguish the processes of one archetype on a node.');
  const yaml = /nodes: .*/.exec(refusal)?.[0] ?? '';
  expect((await run(withId('door'), { settings, yaml })).values).toEqual([2]);
});
