/**
 * Runs the manual's commands in a project that holds the countdown. test/package/tutorial.ts describes the
 * notation of the blocks. Here, `npx mpcal-ts` runs in this process, and whitespace in the output is ignored.
 */
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as runtime from '../../runtime/index.ts';
import { itInBulk, sized } from '../bulk.ts';
import { logsOf } from '../checker/conformance/log-lines.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { folderWithRecording, recording } from '../cli/tlc/fake-java.ts';
import { applyDiff, blocksOf } from '../package/tutorial.ts';
import { captures, countdown, firstBlock, pages, read, root, savedFiles, wordsOf } from './pages.ts';
import { projectFor } from './project.ts';

const shell = (folder: string, command: string): string =>
  execSync(command, { cwd: folder, encoding: 'utf8' });

/** Does the work of `npm run build` without the slow type check. */
async function build(folder: string): Promise<void> {
  await runIn(folder, 'compile', 'countdown.tla');
  shell(folder, 'node_modules/mpcal-ts/node_modules/.bin/esbuild *.ts --outdir=dist --log-level=error');
}

async function run(folder: string, command: string, shouldFail = false): Promise<string> {
  if (command === 'npm run build') return build(folder).then(() => '');
  // `run` uses the streams of its process.
  if (command.includes('npx mpcal-ts run ')) {
    const started = command.replace('npx mpcal-ts', 'node node_modules/mpcal-ts/dist/cli/main.js');
    return shell(folder, shouldFail ? `! { ${started}; } 2>&1` : `${started} 2>&1`);
  }
  if (!command.startsWith('npx mpcal-ts ')) return shell(folder, command);
  const { code, out, error } = await runIn(folder, ...wordsOf(command).slice(2));
  expect(code !== 0, `${command}\n${out}${error}`).toBe(shouldFail);
  return out + error;
}

async function follow(folder: string, transcript: string, shouldFail: boolean): Promise<void> {
  for (const entry of transcript.split(/^\$ /mu).slice(1)) {
    const [command = '', ...expected] = entry.split('\n');
    let rest = (await run(folder, command, shouldFail)).replace(/\s/gu, '');
    for (const text of expected.join('\n').split('...')) {
      const part = text.replace(/\s/gu, '');
      expect(rest, command).toContain(part);
      rest = rest.slice(rest.indexOf(part) + part.length);
      // A verdict that the page shows as a whole line must not go on with a doubt.
      if (/\S\n+$/u.test(text)) expect(rest, command).not.toMatch(/^,but/u);
    }
  }
}

/** These pages check large models, or start many programs. */
const slowPages = ['job-queue', 'orders', 'hosting/changing', 'hosting/running', 'checking/restarts'].map(
  (name) => `docs/${name}.md`,
);
/** test/package follows the tutorial. */
const elsewhere = ['docs/tutorial.md', ...sized(slowPages, [])];
const withTranscripts = pages.filter(
  (page) => !elsewhere.includes(page) && read(page).includes('```console'),
);

it.each(withTranscripts)('the commands in %s print their documented output', async (page) => {
  const folder = projectFor(page);
  if (page !== 'README.md' && read(page).includes('dist/main.js')) await build(folder);
  for (const { language, argument, text } of blocksOf(read(page))) {
    if (language === 'console') await follow(folder, text, argument === 'fails');
    else if (language === 'diff') applyDiff(join(folder, argument), text);
    else if (argument !== '') expect(readFileSync(join(folder, argument), 'utf8')).toContain(text);
  }
});

describe('the flags in the manual', async () => {
  const verbs = captures((await runIn(root, '--help')).out, /^ +mpcal-ts (\w+)/gmu);
  const helpTexts = new Map<string, string>();
  for (const verb of verbs) helpTexts.set(verb, (await runIn(root, verb, '--help')).out);
  const flagsIn = (text: string): readonly string[] => captures(text, /[ `](--[a-z][a-z-]*)/gu);

  it('docs/tools/command-line.md lists every verb', () => {
    expect(verbs).toContain('compile');
    expect(verbs.filter((verb) => !read('docs/tools/command-line.md').includes(`\`${verb}\``))).toEqual([]);
  });

  it.each(pages)('every mpcal-ts command in %s uses an existing verb and its flags', (page) => {
    for (const command of captures(read(page), /(?:npx |`)mpcal-ts (\w[^`\n]*)/gu)) {
      const known = flagsIn(helpTexts.get(wordsOf(command)[0] ?? '') ?? '');
      expect(known, command).toEqual(expect.arrayContaining(['--help', ...flagsIn(command)]));
    }
  });

  const topics = [
    'reference/check-report',
    'checking/checking',
    'tools/command-line',
    'checking/configuration',
    'reference/deviations',
    'checking/from-tlc',
    'testing/model-based-tests',
    'language/plain-tla',
    'testing/recording',
    'checking/restarts',
    'hosting/changing',
    'testing/step-logs',
    'checking/tlc',
    'hosting/running',
    'testing/validating',
    'debugging',
    'verdicts',
  ];
  it.each(topics)('every flag in the text of docs/%s.md exists', (name) => {
    const known = flagsIn([...helpTexts.values()].join(''));
    const text = read(`docs/${name}.md`).replace(/^```[^]*?^```$|`npm [^`]*`/gmu, '');
    expect(flagsIn(text).filter((flag) => !known.includes(flag))).toEqual([]);
  });
});

it('the first command in docs/checking/tlc.md reports the result of a recorded TLC', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const folder = folderWithRecording(countdown, recording('ok-plain'));
  expect(await run(folder, firstBlock('docs/checking/tlc.md', 'sh').split('\n')[1] ?? '')).toContain(
    '6 distinct',
  );
});

it('trace show reads the log line in docs/reference/recording-format.md', async () => {
  const header = {
    format: 'mpcal-trace',
    version: 1,
    context: 'AClient(1)@9f2c',
    constants: {},
    origin: 0,
    start: 0,
  };
  const line = firstBlock('docs/reference/recording-format.md', 'json').replaceAll('\n', '');
  const folder = folderWith({ 'run.log': `${JSON.stringify(header)}\n${line}\n` });
  await run(folder, 'npx mpcal-ts trace show run.log');
  expect(readFileSync(join(folder, 'trace.html'), 'utf8')).toContain('granted');
});

describe('docs/hosting/from-pgo.md', () => {
  it.each([
    { heading: 'Names', owner: runtime, least: 25 },
    { heading: 'Methods of a resource', owner: runtime.Channel.prototype, least: 7 },
    { heading: 'The raftkvs package', owner: runtime, least: 3 },
  ])('every counterpart under $heading exists', ({ heading, owner, least }) => {
    const section = read('docs/hosting/from-pgo.md')
      .split('\n## ')
      .find((text) => text.startsWith(heading));
    const ours = captures(section ?? '', /^\|.*\|(.*)\|$/gmu).join('');
    const names = captures(ours, /(?<!the type )`(\w+)[`(]/gu);
    expect(names.length).toBeGreaterThanOrEqual(least);
    expect(names.filter((name) => !(name in owner))).toEqual([]);
  });
});

itInBulk(
  'the test in docs/testing/model-based-tests.md fails as documented under node:test, and passes once repaired',
  () => {
    const page = 'docs/testing/model-based-tests.md';
    const folder = projectFor(page);
    const runTest = (): string => {
      shell(folder, 'node_modules/mpcal-ts/node_modules/.bin/esbuild *.ts --outdir=. --log-level=error');
      return shell(folder, 'FORCE_COLOR=0 node --test-reporter=spec cache.test.js || true').replace(
        /\s+/gu,
        ' ',
      );
    };
    const [failure, summary] = blocksOf(read(page))
      .filter(({ language }) => language === 'text')
      .map(({ text }) => text.replace(/\s+/gu, ' '));
    expect(runTest()).toContain(failure);
    const repaired = savedFiles(page)['cache.ts']?.replace('if (', 'if (!this.entries.has(key) && ');
    writeFileSync(join(folder, 'cache.ts'), repaired ?? '');
    expect(runTest()).toContain(summary);
  },
);

/** Runs a page's last TypeScript block in the folder. */
async function runLastProgram(page: string, folder: string): Promise<void> {
  const program = blocksOf(read(page)).findLast(({ language }) => language === 'ts');
  writeFileSync(join(folder, 'example.ts'), program?.text ?? '');
  process.chdir(folder);
  onTestFinished(() => process.chdir(root));
  await import(join(folder, 'example.ts'));
}

it('the example test in docs/testing/step-logs.md accepts its log', async () => {
  const page = 'docs/testing/step-logs.md';
  await expect(runLastProgram(page, projectFor(page))).resolves.toBeUndefined();
});

describe('docs/testing/validating.md', () => {
  it('the example test accepts a recording of the repaired game', async () => {
    const page = 'docs/testing/validating.md';
    const folder = projectFor(page);
    applyDiff(join(folder, 'main.ts'), firstBlock(page, 'diff'));
    await runIn(folder, 'compile', 'game.tla');
    await build(folder);
    shell(folder, 'MPCAL_TRACE_DIR=repaired node dist/main.js');
    expect.hasAssertions();
    await runLastProgram(page, folder);
  });

  it('a reordered message gives the rejection in docs/debugging.md', async () => {
    const message = (n: number): string => `[item |-> <<1, ${n}>>, number |-> ${n}, producer |-> 1]`;
    const sends = [1, 2].flatMap((n) => [
      { of: 'AProducer(1)', step: 'producerLoop -> produce', does: [`read stream[1] = <<1, ${n}>>`] },
      { of: 'AProducer(1)', step: 'produce -> producerLoop', does: [`write net[4] = ${message(n)}`] },
    ]);
    const does = [`read net[4] = ${message(2)}`, `write out[4] = ${message(2)}`];
    const receipt = {
      of: 'AConsumer(4)',
      step: 'consumerLoop -> consumerLoop',
      does,
      knows: { 'AProducer(1)': 4 },
    };
    const [producer = '', consumer = ''] = logsOf([...sends, receipt]).values();
    const folder = projectFor('docs/testing/validating.md');
    mkdirSync(join(folder, 'logs'));
    writeFileSync(join(folder, 'logs/producer-1.log'), producer);
    writeFileSync(join(folder, 'logs/consumer-4.log'), consumer);
    const command = 'npx mpcal-ts trace validate specs/dqueue/dqueue.tla logs --const BufferSize=2';
    const withoutPositions = (text: string): string => text.replace(/:\d+:\d+/gu, '');
    expect(withoutPositions(await run(folder, command, true))).toContain(
      withoutPositions(firstBlock('docs/debugging.md', 'text')),
    );
  });
});
