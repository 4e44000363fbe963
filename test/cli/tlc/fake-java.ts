import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import { folderWith } from '../check-spec.ts';

export const versions = ['1.7.4', '2026'] as const;
type Version = (typeof versions)[number];

export function recordingPath(version: Version, name: string): string {
  return fileURLToPath(new URL(`recorded/${version}/${name}.txt`, import.meta.url));
}

/** The output of a real TLC. See real.tlc.ts. */
export function recording(name: string, version: Version = '2026'): string {
  return readFileSync(recordingPath(version, name), 'utf8');
}

/**
 * Creates a folder with the files, an empty jar and a shell script called `java`. The script sees the folder as $FOLDER
 * and its arguments as "$*". The fake stays active until vi.unstubAllEnvs.
 */
export function folderWithJava(files: Readonly<Record<string, string>>, script: readonly string[]): string {
  const folder = folderWith({ ...files, 'tla2tools.jar': '' });
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  const program = join(bin, 'java');
  writeFileSync(
    program,
    ['#!/bin/sh', `FOLDER='${folder}'`, 'echo "$*" >> "$FOLDER/arguments"', ...script, ''].join('\n'),
  );
  chmodSync(program, 0o755);
  vi.stubEnv('TLA2TOOLS_JAR', join(folder, 'tla2tools.jar'));
  vi.stubEnv('PATH', `${bin}${delimiter}${process.env['PATH'] ?? ''}`);
  return folder;
}

/**
 * A folder whose fake Java prints `output` as TLC or its coordinator, and then runs `ending`. It copies TLC's input to
 * `bin`. Workers wait until they are stopped.
 */
export function folderWithRecording(
  files: Readonly<Record<string, string>>,
  output: string,
  ending = 'exit 0',
): string {
  return folderWithJava({ ...files, output }, [
    'case "$*" in *pcal.trans*) exit 0;; *" -tool "*) ;; *) exec sleep 60;; esac',
    'for spec; do :; done',
    'cp "${spec%/*}"/*.tla "${spec%/*}"/*.cfg "$FOLDER/bin/"',
    'cat "$FOLDER/output"',
    ending,
  ]);
}
