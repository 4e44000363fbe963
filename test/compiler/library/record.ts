/**
 * Rewrites tlc-answers.tsv with TLC's answers to the calls of calls.ts. TLA2TOOLS_JAR is the class path of TLC and the
 * CommunityModules. COUNT and SEED choose other calls.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { generatedCalls, moduleAround } from './calls.ts';

const jars = process.env['TLA2TOOLS_JAR']?.split(delimiter) ?? [];
if (jars.length < 2)
  throw new Error(`Set TLA2TOOLS_JAR to tla2tools.jar${delimiter}CommunityModules-deps.jar.`);
const classPath = jars.map((jar) => resolve(jar)).join(delimiter);

/** TLC's value of each call, or `!error`. AssertError keeps TLC going after an error. */
function answersOf(module: string, calls: readonly string[], folder: string): readonly string[] {
  const assumptions = calls.map(
    (call, index) => `ASSUME AssertError("", PrintT(<<"answer", ${index}, ${call}, "end">>)) \\in BOOLEAN`,
  );
  writeFileSync(join(folder, 'Calls.tla'), moduleAround(module, assumptions.join('\n')));
  writeFileSync(join(folder, 'Calls.cfg'), '');
  const { status, stdout, error } = spawnSync('java', ['-cp', classPath, 'tlc2.TLC', 'Calls'], {
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  if (status !== 0) throw error ?? new Error(`TLC failed on the calls of ${module}:\n${stdout.slice(-3000)}`);
  const printed = stdout.replace(/\s*\n\s*/g, ' ').matchAll(/"answer", (\d+), (.*?), "end" ?>>/g);
  const answers = new Map([...printed].map(([, place, value]) => [Number(place), value]));
  return calls.map((_, index) => answers.get(index) ?? '!error');
}

const count = Number(process.env['COUNT'] ?? 8);
const seed = Number(process.env['SEED'] ?? 1);
const folder = mkdtempSync(join(tmpdir(), 'library-'));
try {
  const lines = [...generatedCalls(count, seed)].flatMap(([module, calls]) =>
    answersOf(module, calls, folder).map((answer, index) => `${module}\t${calls[index]}\t${answer}\n`),
  );
  const heading = `# module, call and TLC's answer. Written by record.ts with COUNT=${count} SEED=${seed}.\n`;
  writeFileSync(new URL('tlc-answers.tsv', import.meta.url), heading + lines.join(''));
} finally {
  rmSync(folder, { recursive: true });
}
