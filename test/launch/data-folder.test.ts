/** Stored data are found from any folder, and whichever process of a node comes first. */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { Run } from './run.ts';
import { specOf } from './specs.ts';

const counters = specOf(
  `archetype A(ref api, ref n) { a: while (TRUE) with (c = api) { n := n + 1; api := [id |-> c.id, reply |-> n] } }
  process (P \\in Ids) == instance A(NewEndpoint({1}, 1), 0) mapping @1 via Endpoint mapping @2 via Persistent;`,
  'CONSTANT Ids',
);
const settingsWith = (ids: string): string =>
  `constants: { Ids: [${ids}] }\nnodes: { main: { processes: [P] } }`;

async function next(folder: string, path: string): Promise<Run> {
  return new Run(folder, `${path}s.tla --settings ${path}s.yaml`).ends(0, '{"to":"m","call":1}');
}

itInBulk(
  'the data lie beside the spec, and those of 0.3.0 in the current folder are still found',
  async () => {
    const folder = folderWith({ ...counters, 's.yaml': settingsWith('m') });
    const other = join(folder, 'other');
    mkdirSync(other);
    expect((await next(other, '../')).values).toEqual([1]);
    expect((await next(folder, '')).values).toEqual([2]);
    renameSync(join(folder, 's.data'), join(other, 's.data'));
    // Without the file that 0.3.0 writes, they are the data of a namesake.
    writeFileSync(join(other, 's.tla'), counters['s.tla']);
    expect((await next(other, '../')).values).toEqual([1]);
    rmSync(join(folder, 's.data'), { recursive: true });
    writeFileSync(join(other, 's.data/main/CONTENTS'), '');
    const { values, error } = await next(other, '../');
    expect([values, existsSync(join(folder, 's.data'))]).toEqual([[3], false]);
    expect(error).toContain('warning: using s.data');
  },
);

it('a node keeps its data when it gets a process whose id sorts first', async () => {
  const folder = folderWith({ ...counters, 's.yaml': settingsWith('m') });
  await next(folder, '');
  writeFileSync(join(folder, 's.yaml'), settingsWith('a, m'));
  expect((await next(folder, '')).values).toEqual([2]);
});

itInBulk(
  'a node that the settings do not name keeps its data when a second process comes to share them',
  async () => {
    const shared = specOf(
      `archetype A(ref api, ref n) { a: while (TRUE) with (c = api) { n := n + 1; api := [id |-> c.id, reply |-> n] } }
    variables count = 0;
    process (P \\in Ids) == instance A(NewEndpoint({1}, 1), ref count) mapping @1 via Endpoint mapping @2 via Persistent;`,
      'CONSTANT Ids',
    );
    const folder = folderWith({ ...shared, 's.yaml': 'constants: { Ids: [m] }' });
    await next(folder, '');
    writeFileSync(join(folder, 's.yaml'), 'constants: { Ids: [a, m] }');
    expect((await next(folder, '')).values).toEqual([2]);
  },
);
