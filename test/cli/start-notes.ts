/** Runs `check --settings` on a small spec. */
import { readdirSync } from 'node:fs';
import { expect } from 'vitest';
import type { Note } from '../../checker/index.ts';
import { folderWith, jsonOf } from './check-spec.ts';

export const specOf = (algorithm: string, units = ''): string =>
  `---- MODULE s ----\nEXTENDS Naturals, Resources\n${units}\n(* --mpcal s {\n${algorithm}\n} *)\n====\n`;

/** Expects that the check passes, and leaves no file. */
export async function notesOf(
  spec: string,
  yaml: string,
  ...flags: readonly string[]
): Promise<readonly Note[]> {
  const folder = folderWith({ 's.tla': spec, 's.yaml': yaml });
  const { report } = await jsonOf(
    folder,
    'check',
    's.tla',
    '--settings',
    's.yaml',
    '--no-deadlock',
    ...flags,
  );
  expect(report['result']).toBe('ok');
  expect(readdirSync(folder).sort()).toEqual(['s.tla', 's.yaml']);
  return report['noteDetails'] as Note[];
}

export const textsOf = (notes: readonly Note[], wanted: Note['kind']): readonly string[] =>
  notes.filter(({ kind }) => kind === wanted).map(({ text }) => text);
