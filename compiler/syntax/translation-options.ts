/**
 * Reads the options that a file gives to pcal.trans, such as `PlusCal options (-wf, -label)`.
 *
 * Some change the meaning of the algorithm: they add fairness or labels. We must honour those to check the same spec as
 * TLC does. The others are accepted and ignored. A faulty option is only a warning.
 */
import { warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source } from '../source/index.ts';
import type { Algorithm, FairnessKind } from './algorithms.ts';

/** The options of pcal.trans, each with its number of arguments. */
const argumentCounts: Readonly<Record<string, number>> = {
  termination: 0,
  wf: 0,
  sf: 0,
  wfNext: 0,
  nof: 0,
  noDoneDisjunct: 0,
  label: 0,
  reportLabels: 0,
  labelRoot: 1,
  version: 1,
  // The remaining options affect how the translation is written and tested, not its meaning.
  nocfg: 0,
  noold: 0,
  debug: 0,
  unixEOL: 0,
  writeAST: 0,
  lineWidth: 1,
  spec: 1,
  spec2: 1,
  myspec: 1,
  myspec2: 1,
};

/** pcal.trans takes these only on its command line. */
const notInFiles: readonly string[] = ['reportLabels', 'debug', 'unixEOL', 'writeAST', 'spec2', 'myspec2'];

const fairnessOptions: readonly string[] = ['wf', 'sf', 'wfNext', 'nof'];

/**
 * Parses the first `PlusCal options (...)` anywhere in a file (PlusCal manual, appendix B). Each option is returned
 * with its argument and without its optional hyphen: `wf`, `version 1.5`.
 */
export function translationOptions(source: Source, diagnostics: Diagnostic[]): readonly string[] {
  const line = /\bPlusCal\s+options?\s*\(([^()]*)/d.exec(source.text);
  if (line === null) reportMisspelt(source, diagnostics);
  const [start = 0] = line?.indices?.[1] ?? [];
  const words = [...(line?.[1] ?? '').matchAll(/[^\s,]+/g)].map(({ 0: text, index }) => ({
    text,
    span: { source, start: start + index, end: start + index + text.length },
  }));
  const options: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const name = word.text.replace(/^-/, '');
    const argumentCount = argumentCounts[name];
    if (argumentCount === undefined) {
      const meaningful = [...fairnessOptions, 'termination', 'noDoneDisjunct'].map((each) => `-${each}`);
      diagnostics.push(
        warningAt('MP908', word.span, `${word.text} is not an option of pcal.trans.`, {
          hint: `Check the spelling. The options that affect the meaning are ${meaningful.join(', ')}.`,
        }),
      );
      continue;
    }
    if (notInFiles.includes(name))
      diagnostics.push(
        warningAt('MP908', word.span, `pcal.trans accepts -${name} only on its command line.`, {
          hint: name === 'reportLabels' ? 'Write -label instead.' : 'Remove it.',
        }),
      );
    const earlier = options.find((option) => fairnessOptions.includes(option));
    if (earlier !== undefined && fairnessOptions.includes(name)) {
      diagnostics.push(
        warningAt('MP908', word.span, `pcal.trans accepts either -${earlier} or -${name}, not both.`, {
          hint: `Remove one of them. Only -${earlier} takes effect.`,
        }),
      );
      continue;
    }
    options.push([name, ...words.splice(0, argumentCount).map(({ text }) => text)].join(' '));
  }
  return options;
}

/** Reports misspellings such as `Pluscal options`, which pcal.trans silently ignores. */
function reportMisspelt(source: Source, diagnostics: Diagnostic[]): void {
  const found = /\bpluscal\s+options?(?=\s*\(\s*-[a-z])/i.exec(source.text);
  if (found === null) return;
  const span = { source, start: found.index, end: found.index + found[0].length };
  const hint = 'Write `PlusCal options (...)`, with this capitalisation.';
  diagnostics.push(warningAt('MP908', span, 'pcal.trans ignores the options after this.', { hint }));
}

/** An option's argument: `1.5` for `version`. */
export function optionValue({ options }: Pick<Algorithm, 'options'>, name: string): string | undefined {
  return options.find((option) => option.startsWith(`${name} `))?.slice(name.length + 1);
}

/** The fairness conditions that pcal.trans writes into Spec. */
export interface AlgorithmFairness {
  /** True if the next-state action is weakly fair. */
  readonly ofNext: boolean;
  /** The effective fairness of a process, given its declared fairness. */
  readonly ofProcess: (declared: FairnessKind) => FairnessKind;
}

/** An algorithm's fairness as declared, with the options supplying defaults. */
export function fairnessOf(algorithm: Algorithm): AlgorithmFairness {
  const { options, fair } = algorithm;
  const given = fairnessOptions.find((option) => options.includes(option));
  const asked = given ?? (options.includes('termination') ? 'wf' : undefined);
  // With a single process, its fairness is that of the next-state action, and an explicit `fair` overrides -nof.
  if (algorithm.body !== undefined)
    return { ofNext: fair || (asked !== undefined && asked !== 'nof'), ofProcess: (declared) => declared };
  if (asked === 'nof') return { ofNext: false, ofProcess: () => 'unfair' };
  let byDefault: FairnessKind = 'unfair';
  if (asked === 'wf') byDefault = 'weak';
  if (asked === 'sf') byDefault = 'strong';
  return {
    ofNext: fair || asked === 'wfNext',
    ofProcess: (declared) => (declared === 'unfair' ? byDefault : declared),
  };
}
