import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readForRewriting, rewrite } from '../../cli/files.ts';
import { runIn, temporaryFolder } from './harness.ts';

const block = `--mpcal Counter {
    archetype A(ref c) { step: c := c + 1; }
    variables n = 0;
    process (P = 1) == instance A(ref n);
}`;

const markers = '\\* BEGIN PLUSCAL TRANSLATION\n\\* END PLUSCAL TRANSLATION\n';

function specText(after: string): string {
  return `---- MODULE Counter ----\nEXTENDS Naturals\n(*\n${block}\n${after}====\n`;
}

function folderWith(text: string): string {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'Counter.tla'), text);
  return folder;
}

const read = (folder: string): string => readFileSync(join(folder, 'Counter.tla'), 'utf8');

const form = `--algorithm Counter {
    variables
        n = 0;

    process (P = 1)
    {
    step:
        n := n + 1;
    }
}
`;

test('pluscal adds markers and the translation after the Modular PlusCal, in the same comment', async () => {
  const folder = folderWith(specText('*)\n'));
  expect(await runIn(folder, 'pluscal', 'Counter.tla')).toMatchObject({
    code: 0,
    out: 'wrote the PlusCal form into Counter.tla\n',
  });
  expect(read(folder)).toBe(
    specText(`\n\\* BEGIN PLUSCAL TRANSLATION\n${form}\\* END PLUSCAL TRANSLATION\n*)\n`),
  );
});

test('pluscal wraps the translation in a comment if the markers are outside one', async () => {
  const folder = folderWith(specText(`*)\n${markers}`));
  await runIn(folder, 'pluscal', 'Counter.tla');
  expect(read(folder)).toBe(
    specText(`*)\n\\* BEGIN PLUSCAL TRANSLATION\n(*\n${form}*)\n\\* END PLUSCAL TRANSLATION\n`),
  );
});

test.each([
  ['without markers', specText('*)\n')],
  ['with markers in the comment', specText(`${markers}*)\n`)],
  ['with markers behind the comment', specText(`*)\n${markers}`)],
  ['with the line ends of Windows', specText(`*)\n${markers}`).replaceAll('\n', '\r\n')],
])('pluscal is idempotent: %s', async (_, text) => {
  const folder = folderWith(text);
  await runIn(folder, 'pluscal', 'Counter.tla');
  const once = read(folder);
  expect(once).not.toBe(text);
  expect(await runIn(folder, 'pluscal', 'Counter.tla')).toMatchObject({
    code: 0,
    out: 'the PlusCal form in Counter.tla is current\n',
  });
  expect(read(folder)).toBe(once);
});

test('pluscal replaces an earlier translation', async () => {
  const stale = '\\* BEGIN PLUSCAL TRANSLATION\n--algorithm Old { }\n\\* END PLUSCAL TRANSLATION\n*)\n';
  const folder = folderWith(specText(stale));
  await runIn(folder, 'pluscal', 'Counter.tla');
  expect(read(folder)).not.toContain('Old');
  expect(read(folder)).toContain(form);
});

test('pluscal --stdout leaves the file unchanged', async () => {
  const text = specText('*)\n');
  const folder = folderWith(text);
  expect(await runIn(folder, 'pluscal', 'Counter.tla', '--stdout')).toMatchObject({ code: 0, out: form });
  expect(read(folder)).toBe(text);
});

test('pluscal leaves a spec with errors unchanged', async () => {
  const text = specText('*)\n').replace('c + 1', 'd + 1');
  const folder = folderWith(text);
  const outcome = await runIn(folder, 'pluscal', 'Counter.tla');
  expect(outcome.code).toBe(1);
  expect(outcome.error).toContain('MP201');
  expect(read(folder)).toBe(text);
});

test('pluscal leaves a spec with misordered markers unchanged', async () => {
  const text = specText('*)\n\\* END PLUSCAL TRANSLATION\n\\* BEGIN PLUSCAL TRANSLATION\n');
  const folder = folderWith(text);
  const outcome = await runIn(folder, 'pluscal', 'Counter.tla');
  expect(outcome.code).toBe(1);
  expect(outcome.error).toContain('MP107');
  expect(read(folder)).toBe(text);
});

test('pluscal reports a spec without Modular PlusCal', async () => {
  const folder = folderWith('---- MODULE Counter ----\n====\n');
  const outcome = await runIn(folder, 'pluscal', 'Counter.tla');
  expect(outcome.code).toBe(1);
  expect(outcome.error).toContain(':1:13: error MP801');
});

test('pluscal does not write a read-only file', async () => {
  const text = specText('*)\n');
  const folder = folderWith(text);
  chmodSync(join(folder, 'Counter.tla'), 0o444);
  const outcome = await runIn(folder, 'pluscal', 'Counter.tla');
  expect(outcome).toMatchObject({ code: 1 });
  expect(outcome.error).toContain('the file is read-only');
  expect(read(folder)).toBe(text);
});

test('rewriting refuses a file that changed after it was read, and leaves no temporary file', () => {
  const folder = folderWith('old');
  const spec = readForRewriting(join(folder, 'Counter.tla'));
  writeFileSync(join(folder, 'Counter.tla'), 'changed');
  expect(() => {
    rewrite(spec, 'new');
  }).toThrow('has changed since it was read');
  expect(read(folder)).toBe('changed');
  expect(readdirSync(folder)).toEqual(['Counter.tla']);
});

test('pluscal follows symbolic links and keeps permissions', () => {
  const folder = folderWith('old');
  mkdirSync(join(folder, 'links'));
  chmodSync(join(folder, 'Counter.tla'), 0o640);
  symlinkSync(join(folder, 'Counter.tla'), join(folder, 'links', 'Link.tla'));
  rewrite(readForRewriting(join(folder, 'links', 'Link.tla')), 'new');
  expect(read(folder)).toBe('new');
  expect(statSync(join(folder, 'Counter.tla')).mode & 0o777).toBe(0o640);
});

test('pluscal rejects a binary file', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'Counter.tla'), Buffer.from([0x2d, 0xff, 0xfe, 0x00]));
  const outcome = await runIn(folder, 'pluscal', 'Counter.tla');
  expect(outcome).toMatchObject({ code: 1 });
  expect(outcome.error).toContain('it is not valid UTF-8');
});

test('pluscal names a file that it cannot read', async () => {
  const outcome = await runIn(temporaryFolder(), 'pluscal', 'Missing.tla');
  expect(outcome.code).toBe(1);
  expect(outcome.error).toContain('Missing.tla');
});
