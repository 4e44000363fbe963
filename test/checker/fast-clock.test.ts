/**
 * The same command gives the same report on every machine. Here a clock that is 100 times too fast stands for a slow one.
 * `make fast-clock` runs all models of the systems and of the manual, and `make test-bulk` runs a few.
 */
import { execSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sized } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { captures, pages, read, root, wordsOf } from '../docs/pages.ts';
import { projectFor } from '../docs/project.ts';
import { applyDiff, blocksOf } from '../package/tutorial.ts';
import { argumentsOf } from '../specs/model-arguments.ts';
import { checkedModels } from '../specs/models.ts';

const HASTE = 100;
const wantsAll = process.env['MODELS'] === 'all';

/** The exit code, and the report without its times. */
async function outcomeOf(folder: string, args: readonly string[]): Promise<Record<string, unknown>> {
  const { code, out } = await runIn(folder, ...args, '--json');
  const withoutTimes = (key: string, value: unknown): unknown => (key === 'seconds' ? undefined : value);
  return { code, ...(JSON.parse(out, withoutTimes) as object) };
}

/** For each spec, the number of notes in each of its reports that says `ok`. raftkvs alone has about thirty models. */
const noteCounts = new Map<string, number[]>();
const meanOf = (numbers: readonly number[]): number =>
  numbers.reduce((sum, number) => sum + number, 0) / numbers.length;

async function compareClocks(folder: string, args: readonly string[]): Promise<Record<string, unknown>> {
  const usual = await outcomeOf(folder, args);
  const restorers = [performance, Date].map((clock) => {
    const now = clock.now.bind(clock);
    const start = now();
    const real = clock.now;
    // A spy would record each of the many calls.
    clock.now = () => start + HASTE * (now() - start);
    return () => (clock.now = real);
  });
  try {
    expect(await outcomeOf(folder, args), args.join(' ')).toEqual(usual);
  } finally {
    for (const restore of restorers) restore();
  }
  if (usual['result'] === 'ok') {
    const spec = join(folder, args.find((argument) => argument.endsWith('.tla')) ?? '');
    noteCounts.set(spec, [...(noteCounts.get(spec) ?? []), (usual['notes'] as readonly string[]).length]);
  }
  return usual;
}

it('an early check of liveness gives the same report with a fast clock', async () => {
  const spec = String.raw`---- MODULE backlog ----
EXTENDS Naturals
VARIABLES made, used
Make == made' = made + 1 /\ UNCHANGED used
Use == made > used + 1 /\ used' = made /\ UNCHANGED made
Spec == made = 0 /\ used = 0 /\ [][Make \/ Use]_<<made, used>> /\ WF_used(Use)
====`;
  const args = ['check', 'backlog.tla', '--prop', 'made = 200 ~> used >= 200'];
  expect(await compareClocks(folderWith({ 'backlog.tla': spec }), args)).toMatchObject({
    result: 'property',
  });
});

const fewSystems = sized<readonly string[]>([], ['locksvc', 'dqueue']);
const models = checkedModels.filter(({ system }) => wantsAll || fewSystems.includes(system));

it.each(models)('$system $config gets the same report with a fast clock', async (model) => {
  expect(await compareClocks(root, argumentsOf(model))).toMatchObject({ result: model.result });
});

/** A profile consists of times, and a replay is no search. */
const checksIn = (text: string): readonly string[] =>
  captures(text, /^\$ npx mpcal-ts (check .*)$/gmu).filter((command) => !/--profile|--replay/u.test(command));

/** Their commands run in other folders, on the specs of the systems and of the template. */
const elsewhere = ['docs/tutorial.md', 'docs/job-queue.md', 'docs/orders.md'];
const fewPages = sized<readonly string[]>([], ['docs/checking/doubts.md', 'docs/checking/checking.md']);
const chosenPages = pages.filter(
  (page) =>
    (wantsAll || fewPages.includes(page)) && !elsewhere.includes(page) && checksIn(read(page)).length > 0,
);

it.each(chosenPages)(
  'the checks of the manual in %s get the same reports with a fast clock',
  async (page) => {
    const folder = projectFor(page);
    for (const { language, argument, text } of blocksOf(read(page))) {
      if (language === 'diff') applyDiff(join(folder, argument), text);
      if (language !== 'console') continue;
      // `cp -r` copies the data of a run, and nothing runs here.
      for (const command of captures(text, /^\$ ((?:mkdir|cp(?! -r)|sed) .*)$/gmu))
        execSync(command, { cwd: folder });
      for (const command of checksIn(text)) {
        const outcome = await compareClocks(folder, wordsOf(command));
        // A page may also show an error in a spec.
        expect(outcome, command).toHaveProperty(
          argument === 'fails' && !('result' in outcome) ? 'diagnostics' : 'result',
        );
      }
    }
  },
);

if (wantsAll)
  it('the right specs among those get at most one note each, on average', () => {
    const ofSpecs = meanOf([...noteCounts.values()].map(meanOf));
    const ofReports = meanOf([...noteCounts.values()].flat());
    console.log(`${ofSpecs.toFixed(2)} notes for each spec, and ${ofReports.toFixed(2)} for each report`);
    expect(ofSpecs).toBeLessThanOrEqual(1);
  });
