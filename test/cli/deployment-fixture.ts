/** Small specs in two releases, for the tests of `check --from`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check } from '../../checker/index.ts';
import type { CheckFilesOptions, CheckReport } from '../../checker/index.ts';
import { temporaryFolder } from './harness.ts';

/** A folder with old/s.tla, and with s.tla, which has the edits. */
export function folderWith(algorithm: string, ...edits: (readonly [string, string])[]): string {
  const folder = temporaryFolder();
  const text = `---- MODULE s ----\nEXTENDS Resources\n(* --mpcal s {\n${algorithm}\n} *)\n====\n`;
  mkdirSync(join(folder, 'old'));
  writeFileSync(join(folder, 'old/s.tla'), text);
  writeFileSync(
    join(folder, 's.tla'),
    edits.reduce((each, edit) => each.replaceAll(...edit), text),
  );
  return folder;
}

export function checkIn(
  folder: string,
  options: Partial<CheckFilesOptions> = {},
  deployment: Partial<CheckFilesOptions['deployment']> = {},
): Promise<CheckReport> {
  const from = join(folder, 'old/s.tla');
  return check({
    spec: join(folder, 's.tla'),
    durable: ['A'],
    ...options,
    deployment: { from, ...deployment },
  });
}

export const labelsOf = ({ trace }: CheckReport): string =>
  (trace?.states ?? []).flatMap(({ step }) => step?.label ?? []).join(' ');
export const one = 'fair process (P = 1) == instance A();';
export const steps = `archetype A() variables n = 0; { a: n := 1; b: n := n + 1; c: await n = 2; } ${one}`;
export const doubled = [
  ['n := 1', 'n := 2'],
  ['n + 1', 'n + 2'],
  ['n = 2', 'n = 4'],
] as const;
export const task = `archetype A(ref work) variables r = Ok(1); { a: work := 1; b: r := work; }
  fair process (P \\in {1}) == instance A(NewTaskWithEffects({Ok(1)})) mapping @1 via Task;`;
export const from = ['check', 's.tla', '--from', 'old/s.tla', '--durable', 'A'];
