import type { CodeMutant } from '../mutant.ts';

const counts = 'counts the calls of each action and formula, and changes no count';

type Row = readonly [name: string, file: string, find: string, replace: string, title: string];

const rows: readonly Row[] = [
  [
    'steps-uncounted',
    'model/rows/profiled.ts',
    'call(stepActivity(step))',
    'enter(stepActivity(step))',
    counts,
  ],
  ['formulas-are-steps', 'model/profiler.ts', 'PHASES + 2 * index + 1', 'PHASES + 2 * index', counts],
  [
    'formula-charged-to-caller',
    'model/profiler.ts',
    'return this.enter(activity);',
    'return this.activity;',
    'gives the time to the formula that takes it, and not to the step before it',
  ],
  [
    'slow-calls-uncounted',
    'model/profiler.ts',
    '(this.slowCalls[this.activity] as number) += 1;',
    '',
    'for archetypes, whose remembered results are fast',
  ],
  [
    'unoptimized-unexplained',
    'report/profile.ts',
    'model.lowered.tuning.packs === false',
    'false',
    'without optimisations',
  ],
  [
    'trials-charged-to-checker',
    'model/reduction/shortcuts.ts',
    'profiler?.call(stepActivity(step))',
    'profiler?.activity',
    'gives the trials of a reduction to their label',
  ],
];

export const profileMutants = rows.map(([name, file, find, replace, title]): CodeMutant => ({
  name,
  promise: 'check --profile shows which actions and formulas take the time, and why.',
  file: `checker/${file}`,
  edit: [find, replace],
  caughtBy: [['checker/report/profile.test.ts', title]],
}));
