/** One object of options goes to several functions. None may give its verdict as if an option had not been there. */
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as checker from '../../checker/index.ts';
import { Source } from '../../compiler/index.ts';
import { folderWith } from '../cli/check-spec.ts';

const text = String.raw`---- MODULE stamp ----
EXTENDS Naturals
(* --algorithm stamp { variables total = 0; { add: total := total + 1 } } *)
Unstamped == total = 0
NeverGrows == [][total' <= total]_total
====`;
const texts = { source: new Source('stamp.tla', text), findModule: () => undefined, config: undefined };

function files(): { readonly spec: string; readonly logs: string } {
  const folder = folderWith({ 'stamp.tla': text, 'run.ndjson': '{"label":"add"}\n' });
  return { spec: join(folder, 'stamp.tla'), logs: join(folder, 'run.ndjson') };
}

function processWarnings(): string[] {
  const messages: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((warning) => {
    messages.push((warning as Error).message);
  });
  onTestFinished(() => spy.mockRestore());
  return messages;
}

it('validation judges the invariants and properties of its options', async () => {
  const resultWith = async (formulas: object): Promise<string> =>
    (await checker.validateTrace({ ...files(), strict: true, ...formulas })).result;
  expect(await resultWith({ invariants: ['total < 2'] })).toBe('conforms');
  expect(await resultWith({ invariants: ['Unstamped'] })).toBe('differs');
  expect(await resultWith({ invariants: ['total = 0 \\/ total = 2'] })).toBe('differs');
  expect(await resultWith({ properties: ['NeverGrows'] })).toBe('differs');
  await expect(resultWith({ invariants: ['Missing'] })).rejects.toThrow('cannot be checked');
  await expect(resultWith({ invariant: ['Unstamped'] })).rejects.toThrow('Did you mean invariants?');
});

it('validateRun takes formulas in either argument', () => {
  const logs = checker.readLogs([files().logs]);
  const invariants = ['Unstamped'];
  expect(checker.validateRun({ ...texts, invariants }, logs, { strict: true }).result).toBe('differs');
  expect(checker.validateRun(texts, logs, { invariants, strict: true }).result).toBe('differs');
  expect(checker.validateRun(texts, logs, { strict: true }).result).toBe('conforms');
});

it('a violation that does not fail the validation is a process warning', async () => {
  const warnings = processWarnings();
  const report = await checker.validateTrace({ ...files(), invariants: ['Unstamped'] });
  expect(report.warnings).toEqual([expect.stringContaining('violates the invariant Unstamped')]);
  expect(warnings).toEqual([expect.stringMatching(/only with strict: true.*invariant Unstamped/su)]);
});

const prepared = checker.prepareModel({ ...texts, deadlock: false }).value as checker.PreparedModel;
const calls = {
  checkModel: (options: object) => checker.checkModel(prepared, options),
  simulateModel: (options: object) =>
    checker.simulateModel(prepared, { walks: 1, depth: 5, seed: 1, ...options }),
  validateTrace: (options: object) => checker.validateTrace({ ...files(), ...options }),
  validateRun: (options: object) => checker.validateRun(texts, checker.readLogs([files().logs]), options),
};

it.each<[keyof typeof calls, string, unknown]>([
  ['checkModel', 'config', new Source('MC.cfg', 'INVARIANT Unstamped')],
  ['checkModel', 'deadlock', true],
  ['checkModel', 'durable', ['total']],
  ['checkModel', 'assumptions', { restarts: { rollback: true } }],
  ['simulateModel', 'requireCoverage', true],
  ['validateTrace', 'requireCoverage', true],
  ['validateTrace', 'translation', true],
  ['validateTrace', 'deployment', { from: 'old.tla' }],
  ['validateRun', 'config', new Source('MC.cfg', 'INVARIANT Unstamped')],
  ['validateRun', 'constants', ['N = 1']],
  ['validateRun', 'assumptions', { restarts: { durable: ['total'] } }],
])('%s warns that it ignores %s', async (owner, name, value) => {
  const warnings = processWarnings();
  await calls[owner]({});
  expect(warnings).toEqual([]);
  await calls[owner]({ [name]: value });
  expect(warnings).toEqual([expect.stringContaining(`${name} is not an option of ${owner}. `)]);
});
