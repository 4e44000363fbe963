import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, it } from 'vitest';
import { builtCommand } from '../built-command.ts';
import { expectedReport, oracleEntries } from './oracle-entries.ts';
import { constantsOf, plainEntries, plainRoot, recordedPart } from './plain-entries.ts';

// Runs the built command on every entry of the oracle. The build rewrites the code, and the optimisations compile
// TLA+ a second time, so each can be wrong where the other tests pass.

const algorithmsRoot = fileURLToPath(new URL('../oracle/', import.meta.url));

function reportOf(folder: string, args: readonly string[]): Promise<Record<string, unknown>> {
  return new Promise((resolve, reject) => {
    const options = { cwd: folder, maxBuffer: Infinity };
    execFile(process.execPath, [builtCommand, 'check', ...args, '--json'], options, (_, out, error) => {
      if (out === '') reject(new Error(error));
      else resolve(JSON.parse(out) as Record<string, unknown>);
    });
  });
}

describe.concurrent.each([
  ['with optimisations', []],
  ['without optimisations', ['--no-optimize']],
])('the built checker %s', (_, flags) => {
  it.for(oracleEntries)('matches TLC on the algorithm $cfg', async (entry, { expect }) => {
    const report = await reportOf(algorithmsRoot, [entry.spec, '-c', entry.cfg, ...flags]);
    const { counterexample: _kind, ...fields } = expectedReport(entry, true);
    const recorded = Object.entries(fields).filter(([, value]) => value !== undefined);
    expect(report).toMatchObject(Object.fromEntries(recorded));
  });

  it.for(plainEntries)('matches TLC on the plain specification $cfg', async (entry, { expect }) => {
    const constants = constantsOf(entry).flatMap((constant) => ['--const', constant]);
    const report = await reportOf(plainRoot, [entry.spec, '-c', entry.cfg, ...constants, ...flags]);
    expect(recordedPart(entry, report)).toEqual(recordedPart(entry, entry));
  });
});
