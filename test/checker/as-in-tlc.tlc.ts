/** Compares the checker with the TLC in TLA2TOOLS_JAR. COUNT and SEED choose the random models. */
import { describe, expect, it } from 'vitest';
import { askTlc, isRecentTlc } from './differential/ask-tlc.ts';
import { checkFiles, outcomeOf } from './model-files.ts';
import { randomActions } from './model/packed/random-actions.ts';
import { drawFrom } from './model/rows/random-algorithms.ts';
import { randomModel } from './random-models.ts';
import type { ModelFiles } from './random-models.ts';
import { tlcCases } from './tlc-cases.ts';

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

const isRecent = isRecentTlc();
const seeds = Array.from(
  { length: Number(process.env['COUNT'] ?? 30) },
  (_, index) => Number(process.env['SEED'] ?? 0) + index,
);

/** TLC has had no operator `Trace` since December 2026. */
const hasTrace =
  askTlc({
    'Root.tla': '---- MODULE Root ----\nEXTENDS TLCExt\nUnused == Trace\n====',
    'Root.cfg': '',
  }).result === 'ok';

const cases = Object.entries(tlcCases).filter(([name]) => isRecent || name.includes('override'));
const lacksOperatorFor = (name: string): boolean => !hasTrace && name.startsWith('Trace ');

// The recorded results are those of TLC from 2026. Version 1.7.4 lacks TLCExt and some statements, and it differs from
// later versions on the random models.
describe('TLC', () => {
  it.each(cases.filter(([name]) => !lacksOperatorFor(name)))(
    'confirms that %s',
    (_, { files, ...expected }) => {
      const { output, ...outcome } = askTlc(files);
      expect(outcome, output).toEqual(expected);
    },
  );

  it.each(cases.filter(([name]) => lacksOperatorFor(name)))(
    'lacks the operator to confirm that %s',
    (_, { files }) => {
      expect(askTlc(files).output).toContain("Unknown operator: `Trace'");
    },
  );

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
