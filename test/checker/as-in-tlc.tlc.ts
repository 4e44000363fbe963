/** Compares the checker with the TLC in TLA2TOOLS_JAR. COUNT and SEED choose the random models. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkFiles, outcomeOf } from './model-files.ts';
import { randomActions } from './model/packed/random-actions.ts';
import { drawFrom } from './model/rows/random-algorithms.ts';
import { randomModel } from './random-models.ts';
import type { ModelFiles } from './random-models.ts';
import { tlcCases } from './tlc-cases.ts';

const results: Readonly<Record<number, string>> = {
  0: 'ok',
  10: 'assumption',
  11: 'deadlock',
  12: 'invariant',
  13: 'liveness',
};

function askTlc(files: ModelFiles): ReturnType<typeof outcomeOf> & { readonly output: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'tlc-'));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), `${text}\n`);
    const jar = resolve(process.env['TLA2TOOLS_JAR'] ?? '');
    const args = ['-XX:+UseParallelGC', '-XX:TieredStopAtLevel=1', '-cp', jar, 'tlc2.TLC', 'Root'];
    const { status, stdout: output } = spawnSync('java', args, { cwd, encoding: 'utf8' });
    // TLC's code for an action property is that of an invariant.
    const result = /Error: (?:Action|Temporal) propert/.test(output)
      ? 'liveness'
      : (results[status ?? -1] ?? 'error');
    const distinct = Number(/^\d+ states generated, (\d+) distinct/m.exec(output)?.[1] ?? 0);
    return result === 'ok' && distinct > 0 ? { result, distinct, output } : { result, output };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Two levels of a spec with random expressions. CHOOSE gets one candidate, since TLC has its own order of records. */
function withRandomExpressions(seed: number): ModelFiles {
  const spec = randomActions(drawFrom(seed))
    .spec.replace('MODULE Spec', 'MODULE Root')
    .replace(', FiniteSetsExt', '')
    .replace('D == ', `${foldSet}\nD == `)
    .replace(/CHOOSE (x\d+) (?=\\in [^D])/g, 'CHOOSE $1 \\in {r} : \\E other$1 ')
    .replace(
      /====$/,
      'Shallow == TLCGet("level") < 3\nEvaluated == (Inv0 \\/ TRUE) /\\ (Inv1 \\/ Inv2)\n====',
    );
  const config =
    'INIT Init NEXT Next CONSTANTS K = 2 nil = nil CONSTRAINTS Shallow Evaluated CHECK_DEADLOCK FALSE';
  return { 'Root.tla': spec, 'Root.cfg': config };
}

/** tla2tools.jar has no community modules. */
const foldSet = String.raw`FoldSet(Op(_, _), first, S) ==
  LET over[T \in SUBSET S] == IF T = {} THEN first ELSE LET e == CHOOSE e \in T : TRUE IN Op(e, over[T \ {e}]) IN over[S]`;

const isRecent = askTlc(tlcCases['_POSSIBLE takes an action']?.files ?? {}).result === 'ok';
const seeds = Array.from(
  { length: Number(process.env['COUNT'] ?? 30) },
  (_, index) => Number(process.env['SEED'] ?? 0) + index,
);

// The recorded results are those of TLC from 2026. Version 1.7.4 lacks TLCExt and some statements, and it differs from
// later versions on the random models.
describe('TLC', () => {
  it.each(
    isRecent
      ? Object.entries(tlcCases)
      : Object.entries(tlcCases).filter(([name]) => name.includes('override')),
  )('confirms that %s', (_, { files, ...expected }) => {
    const { output, ...outcome } = askTlc(files);
    expect(outcome, output).toEqual(expected);
  });

  const generators = [
    ['instances, overrides and fairness', (seed: number): ModelFiles => randomModel(drawFrom(seed))],
    ['expressions', withRandomExpressions],
  ] as const;

  describe.each(isRecent ? generators : [])('on random %s', (_, make) => {
    it.each(seeds)('agrees with the checker: seed %i', async (seed) => {
      const files = make(seed);
      const { output, ...outcome } = askTlc(files);
      const { report } = await checkFiles(files);
      // We check more temporal formulas than TLC does.
      if (output.includes('Temporal formulas containing actions must be of forms'))
        expect(report).toBeDefined();
      else expect(outcomeOf(report), output).toEqual(outcome);
    });
  });
});
