import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { vi } from 'vitest';
import { folderWith } from './check-spec.ts';

/** A message in TLC's tool mode. `inner` is nested at its end. */
export type Message = readonly [code: number, text: string, inner?: Message];

/** Returns TLC's severity for a code: 4 for a state, 1 for an error, otherwise 0. */
function severityOf(code: number): number {
  if ([2122, 2217, 2218].includes(code)) return 4;
  const errors = [1000, 2103, 2121, 2147, 2178, 2179, 2181, 2184, 2229, 2264, 2404, 3002];
  return errors.includes(code) || (code >= 2104 && code <= 2132) ? 1 : 0;
}

/** Messages as TLC prints them. */
export function toolOutput(messages: readonly Message[]): string {
  const printed = ([code, text, inner]: Message, severity: number): string =>
    `@!@!@STARTMSG ${code}:${severity} @!@!@\n${text}${inner === undefined ? '' : printed(inner, 0)}` +
    `${text.endsWith('\n') || inner !== undefined ? '' : '\n'}@!@!@ENDMSG ${code} @!@!@\n`;
  return messages.map((message) => printed(message, severityOf(message[0]))).join('');
}

const at = '2026-01-02 03:04:05';

/** TLC's start-up output. `complaint` is the parser's error for an invalid spec. */
export function begin(complaint = ''): string {
  return [
    toolOutput([
      [2262, 'TLC2 Version 2026.01.02'],
      [2187, 'Running breadth-first search Model-Checking with fp 51 and seed 39 with 1 worker on 2 cores.'],
      [2220, 'Starting SANY...'],
    ]),
    'Parsing file /tmp/run/Counter.tla\n',
    'Parsing file /tmp/tlc-1/Naturals.tla (jar:file:/opt/tla2tools.jar!/tla2sany/StandardModules/Naturals.tla)\n',
    complaint === '' ? 'Semantic processing of module Naturals\nLinting of module Counter\n' : complaint,
    toolOutput([
      [2219, 'SANY finished.'],
      [2185, `Starting... (${at})`],
    ]),
  ].join('');
}

/** The initial states that TLC has found. */
export function initialStates(count = 1): readonly Message[] {
  const states = `${count} distinct state${count === 1 ? '' : 's'}`;
  return [
    [2189, 'Computing initial states...'],
    [2190, `Finished computing initial states: ${states} generated at ${at}.`],
  ];
}

export const noError: Message = [
  2193,
  'Model checking completed. No error has been found.\n  Estimates of the probability that TLC did not check all reachable states\n' +
    '  because two distinct states had the same fingerprint:\n  calculated (optimistic):  val = 2.7E-19',
];

/** TLC's progress message. */
export function progress(generated: string, distinct: string, depth: number): Message {
  const [states, found] = [`${generated} states generated`, `${distinct} distinct states found`];
  return [
    2200,
    `Progress(${depth}) at ${at}: ${states} (62 s/min), ${found} (52 ds/min), 3 states left on queue.`,
  ];
}

/** TLC's final statistics. */
export function figures(generated: string, distinct: string, depth: number): readonly Message[] {
  return [
    progress(generated, distinct, depth),
    [2199, `${generated} states generated, ${distinct} distinct states found, 0 states left on queue.`],
    [2194, `The depth of the complete state graph search is ${depth}.`],
    finished,
  ];
}

export const finished: Message = [2186, `Finished in 5749ms at (${at})`];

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
