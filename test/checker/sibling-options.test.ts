/** One object of options goes to several functions. None may give its verdict as if an option had not been there. */
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as checker from '../../checker/index.ts';
import * as compiler from '../../compiler/index.ts';
import { Source } from '../../compiler/index.ts';
import { simulate } from '../../simulation/index.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';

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

function processWarnings(messages: string[] = []): string[] {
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
const logs = (): readonly checker.Log[] => checker.readLogs([files().logs]);
const scenario = async (): Promise<void> => {};

/** Options that change a result, each with a value that does. Those that only one function takes stand for all such. */
const samples = {
  search: { requireCoverage: true, maximumDepth: 3, reduce: true, order: 'depth-first', keepGraph: true },
  run: { minimize: true, traceExpressions: ['total'], signal: new AbortController().signal },
  walks: { walks: 1 },
  model: { translation: true, bigIntegers: true, profile: true, durable: ['total'] },
  files: { settings: 'stamp.yaml', deployment: { from: 'old.tla' } },
  late: { deadlock: true, optimize: false, assumptions: { restarts: { rollback: true } } },
  texts: { config: new Source('MC.cfg', 'INVARIANT Unstamped'), constants: ['N = 1'] },
  validation: { strict: true, partial: true, ids: ['Ids'], inputs: ['in'], waive: ['in'], maxAttempts: 9 },
  logs: { logs: 'run.ndjson' },
  reading: { maxMegabytes: 1, stepKey: 'step', ignoredKeys: ['level'] },
  formulas: { invariants: ['Unstamped'], properties: ['NeverGrows'] },
  frontEnd: { multipleWrites: false },
  pluscal: { dropsFair: true },
};

/** A process gets each warning only once, so the rows share this list. */
const said: string[] = [];

type Row = readonly [owner: string, ignored: string, call: (options: object) => unknown];

// prettier-ignore
it.each<Row>([
  ['check', 'walks validation logs reading', (o) => checker.check({ spec: files().spec, ...o })],
  ['prepareModel', 'search run walks validation logs reading', (o) => checker.prepareModel({ ...texts, ...o })],
  ['checkModel', 'walks model late validation logs reading', (o) => checker.checkModel(prepared, o)],
  ['simulateModel', 'model late validation logs reading', (o) => checker.simulateModel(prepared, { walks: 1, depth: 5, seed: 1, ...o })],
  ['validateTrace', 'search run walks files', (o) => checker.validateTrace({ ...files(), ...o })],
  ['validateRun', 'search run walks files texts logs reading', (o) => checker.validateRun(texts, logs(), o)],
  ['validateRun', 'search run walks model files validation reading', (o) => checker.validateRun({ ...texts, ...o }, logs())],
  ['readLogs', 'search model validation formulas', (o) => checker.readLogs([files().logs], o)],
  ['testAgainstModel', 'search model logs formulas', (o) => checker.testAgainstModel({ spec: 'stamp.tla', ...o } as never)],
  ['simulate', 'search walks model logs formulas', (o) => simulate({ spec: files().spec, seeds: 1, ...o }, scenario)],
  ['check', 'formulas pluscal', (o) => compiler.check(texts.source, { ...texts, ...o })],
  ['compile', 'pluscal', (o) => compiler.compile(texts.source, { ...texts, fileName: 'a.ts', checksSyntax: false, ...o })],
  ['pluscalOf', 'frontEnd', (o) => compiler.pluscalOf(texts.source, { ...texts, ...o })],
])('%s names each option that it ignores: %s', async (owner, ignored, call) => {
  processWarnings(said);
  const groups = ignored.split(' ') as (keyof typeof samples)[];
  for (const [name, value] of groups.flatMap((group) => Object.entries<unknown>(samples[group]))) {
    await (async () => await call({ [name]: value }))().catch((error: Error) => said.push(error.message));
    expect(said.join('\n')).toMatch(new RegExp(`${name}( is not an option of ${owner}\\.|: ${owner} has no such)`, 'u'));
  }
});

it('one object serves a check, random walks and a validation', async () => {
  processWarnings(said);
  const own = { name: 'n', id: 7, folder: 'f', log: () => undefined, expected: 'ok', timeout: 5 };
  const all = { ...files(), ...own, invariants: ['TRUE'], seeds: 3, walks: 1, depth: 1, strict: true };
  expect((await checker.check(all)).result).toBe('ok');
  expect((await checker.validateTrace(all)).result).toBe('conforms');
});

it('simulateModel warns that it cannot require coverage', async () => {
  const warnings = processWarnings();
  const options = { walks: 1, depth: 5, seed: 1, requireCoverage: true };
  await checker.simulateModel(prepared, options);
  expect(warnings).toEqual([expect.stringMatching(/^requireCoverage .* Pass it to check or checkModel\.$/u)]);
});

it('an option that has its effect, or could have none, gives no warning', async () => {
  const warnings = processWarnings();
  const model = { deadlock: false, bigIntegers: true, seed: 3, invariants: ['total < 2'] };
  const idle = { workers: 1, partial: false, unlogged: [], logs: 7 };
  const depths = { maximumDepth: 9, depth: 9 };
  await checker.check({
    spec: files().spec,
    ...model,
    ...idle,
    ...depths,
    onPrint: () => {},
  });
  const own = checker.prepareModel({ ...texts, ...model, ...idle }).value as checker.PreparedModel;
  await checker.checkModel(own, { ...texts, ...model, ...idle });
  const both = { ...texts, maxUnlogged: 2 };
  checker.validateRun(both, logs(), both);
  await simulate({ spec: files().spec, seeds: 1, faults: [], directory: folderWith({}) }, scenario).catch(
    String,
  );
  const { spec, logs: log } = files();
  await runIn(dirname(spec), 'trace', 'validate', spec, log, '--max-megabytes', '1');
  expect(warnings).toEqual([]);
});
