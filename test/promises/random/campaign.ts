/**
 * Implements `make random-mutants`, which measures how many defects `make test` catches that nobody chose by hand.
 *
 * It draws mutations from the given folders, and runs all tests once to learn which files reach each of them. It then
 * switches on one mutation at a time, and runs only those files, the most promising first. A mutation reaches neither
 * `dist/` nor a thread, so the tests may catch more than the campaign says.
 *
 *     campaign.ts [FOLDER]...   default: the core
 *     --count 200    the number of mutations
 *     --seed 1
 *     --seconds 30   for each mutation, only as many test files run as took this long without it
 *     --tests FOLDER only the tests in this folder run, which shortens the survey. It may be given several times
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { seededRandom } from '../../seeded-random.ts';
import { root } from '../mutant.ts';
import { describeMutation, mutationsOf, withSwitches } from './mutations.ts';
import type { Mutation } from './mutations.ts';
import type { Visit } from './task.ts';
import { runTests } from './test-runs.ts';

const core = ['compiler', 'runtime/kernel', 'runtime/node', 'runtime/launch', 'checker/conformance'];
const surveyLimitMilliseconds = 3_600_000;
/** A run has hung if it takes this much longer than the files that it was given. */
const graceMilliseconds = 30_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '30' },
    tests: { type: 'string', multiple: true },
  },
});
const budgetMilliseconds = 1000 * Number(values.seconds);

/** A test file that passes without a mutation. */
interface Candidate extends Visit {
  readonly milliseconds: number;
}

interface Verdict {
  readonly result: 'caught' | 'SURVIVED' | 'UNREACHED' | 'ERROR';
  readonly detail: string;
}

const textOf = (file: string): string => readFileSync(root + file, 'utf8');

function drawMutations(folders: readonly string[], count: number, seed: number): readonly Mutation[] {
  const files = folders.flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)),
  );
  const sources = files.filter((file) => file.endsWith('.ts')).sort();
  const all = sources.flatMap((file) => mutationsOf(file, textOf(file)));
  const random = seededRandom(seed);
  const shuffled = all.map((mutation) => ({ mutation, rank: random() })).sort((a, b) => a.rank - b.rank);
  console.log(`Seed ${seed} draws ${Math.min(count, all.length)} of ${all.length} mutations.`);
  return shuffled.slice(0, count).map(({ mutation }) => mutation);
}

function writeSources(folder: string, mutations: readonly Mutation[]): void {
  const texts: Record<string, string> = {};
  for (const file of new Set(mutations.map((mutation) => mutation.file))) {
    const own = [...mutations.entries()].filter(([, mutation]) => mutation.file === file);
    texts[root + file] = withSwitches(textOf(file), new Map(own));
  }
  writeFileSync(join(folder, 'sources.json'), JSON.stringify(texts));
}

async function survey(folder: string): Promise<readonly Candidate[]> {
  const visitsFile = join(folder, 'visits.ndjson');
  const testFiles = values.tests?.map((tests) => join(root, tests, '**/*.test.ts'));
  const task = { visitsFile, ...(testFiles && { testFiles }) };
  const { end, errors, files } = await runTests(folder, task, surveyLimitMilliseconds);
  if (end === 'hung') throw new Error('The tests do not end, even without a mutation.');
  if (end === 'crashed') throw new Error(`vitest wrote no report:\n${errors}`);
  const lines = readFileSync(visitsFile, 'utf8').trim().split('\n');
  const visits = lines.map((line) => JSON.parse(line) as Visit);

  const candidates: Candidate[] = [];
  for (const { testFile, milliseconds, failure } of files) {
    const reached = visits.find((visit) => visit.testFile === testFile)?.reached ?? [];
    if (failure === undefined) candidates.push({ testFile, milliseconds, reached });
    else console.log(`Left out, since it fails without a mutation: ${relative(root, testFile)}: ${failure}`);
  }
  return candidates;
}

/** Tests mirror the sources. This counts the leading folders that the two paths share, and one more for the same name. */
function closeness(testFile: string, source: string): number {
  const testFolders = dirname(relative(join(root, 'test'), testFile)).split('/');
  const folders = dirname(source).split('/');
  let shared = 0;
  while (shared < folders.length && folders[shared] === testFolders[shared]) shared += 1;
  return shared + Number(basename(testFile, '.test.ts') === basename(source, '.ts'));
}

/** The files that may catch a mutation. A file comes earlier if it is close to the source, and if it is quick. */
function rankedFor(mutation: Mutation, number: number, all: readonly Candidate[]): readonly Candidate[] {
  const cost = ({ testFile, milliseconds }: Candidate): number =>
    (milliseconds + 100) / 4 ** closeness(testFile, mutation.file);
  const reaching = mutation.runsAtLoad ? all : all.filter(({ reached }) => reached.includes(number));
  return reaching.toSorted((a, b) => cost(a) - cost(b));
}

async function judge(folder: string, active: number, ranked: readonly Candidate[]): Promise<Verdict> {
  if (ranked.length === 0)
    return { result: 'UNREACHED', detail: 'no test runs this code in its own process' };
  const testFiles: string[] = [];
  let milliseconds = 0;
  for (const candidate of ranked) {
    if (milliseconds >= budgetMilliseconds) break;
    testFiles.push(candidate.testFile);
    milliseconds += candidate.milliseconds;
  }

  const { end, errors, files } = await runTests(
    folder,
    { testFiles, active },
    2 * milliseconds + graceMilliseconds,
  );
  if (end === 'passed')
    return {
      result: 'SURVIVED',
      detail: `${testFiles.length} of the ${ranked.length} files that reach it ran`,
    };
  if (end === 'crashed') return { result: 'ERROR', detail: `vitest wrote no report: ${errors}` };
  if (end === 'hung') return { result: 'caught', detail: 'the tests did not end' };
  const failed = files.find(({ failure }) => failure !== undefined);
  if (failed === undefined) return { result: 'caught', detail: 'an error outside the tests' };
  return { result: 'caught', detail: `${relative(root, failed.testFile)}: ${failed.failure}` };
}

const mutations = drawMutations(
  positionals.length === 0 ? core : positionals,
  Number(values.count),
  Number(values.seed),
);
const folder = mkdtempSync(join(tmpdir(), 'mutants-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
// Ending through `exit` also ends the runs of vitest.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

writeSources(folder, mutations);
const candidates = await survey(folder);
const waiting = mutations.entries();
let caught = 0;

async function judgeWaiting(): Promise<void> {
  for (const [number, mutation] of waiting) {
    const { result, detail } = await judge(folder, number, rankedFor(mutation, number, candidates));
    if (result === 'caught') caught += 1;
    console.log(`${result}  ${describeMutation(mutation, textOf(mutation.file))}\n  ${detail}`);
  }
}

await Promise.all(Array.from({ length: availableParallelism() }, judgeWaiting));
console.log(`The tests caught ${caught} of ${mutations.length}. Read the others: some change no behaviour.`);
