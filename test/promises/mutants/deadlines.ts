import type { CodeMutant } from '../mutant.ts';

const everyMoment = 'compiler/emit/time/every-moment.test.ts';

export const deadlinesMutants: readonly CodeMutant[] = [
  {
    name: 'deadline-of-falling-quotient',
    promise: 'A section sleeps until its deadline, also with `\\div` and `%`.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ['rate > 0 ? divisor - rest : rest + 1', 'divisor - rest'],
    caughtBy: [[everyMoment, 'sleeps exactly until it can commit: %s']],
  },
  {
    name: 'deadline-of-fast-quotient',
    promise: 'A section sleeps until its deadline, also with `\\div` and `%`.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ['Math.floor(divisor / speed)', 'Math.ceil(divisor / speed)'],
    caughtBy: [[everyMoment, 'has a deadline that is not too late: %s']],
  },
  {
    name: 'deadline-misses-wrap',
    promise: 'A section sleeps until its deadline, also with `\\div` and `%`.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ['operator === modulo', 'false'],
    caughtBy: [[everyMoment, 'has a deadline that is not too late: %s']],
  },
  {
    name: 'deadline-with-two-clocks',
    promise: 'A section that uses two clocks polls.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ['fields.length !== 1 || ', ''],
    caughtBy: [[everyMoment, 'commits in time if the second is %s']],
  },
  {
    name: 'deadline-of-two-quotients',
    promise: 'If the deadline is unknown, the section polls.',
    file: 'compiler/emit/time/growth.ts',
    edit: ["typeof b === 'object' && a.per !== undefined", 'false'],
    caughtBy: [[everyMoment, 'polls rather than oversleeps: %s']],
  },
  {
    name: 'deadline-of-changing-divisor',
    promise: 'If the deadline is unknown, the section polls.',
    file: 'compiler/emit/time/timed-expressions.ts',
    edit: [" || b !== 'none'", ''],
    caughtBy: [[everyMoment, 'polls rather than oversleeps: %s']],
  },
  {
    name: 'deadline-after-write-in-branch',
    promise: 'If the deadline is unknown, the section polls.',
    file: 'compiler/emit/time/timed-sections.ts',
    edit: ['ends.some((end) => end.hasEscaped)', 'hasEscaped'],
    caughtBy: [[everyMoment, 'polls rather than oversleeps: %s']],
  },
  {
    name: 'deadlines-ignore-inputs',
    promise: 'A change to another variable in the condition makes a loop test all elements.',
    file: 'runtime/kernel/deadlines/timed-selection.ts',
    edit: [' || cache.inputs.some((value, at) => value !== inputs[at])', ''],
    caughtBy: [[everyMoment, 'takes the same steps as one that tests every element: %s']],
  },
  {
    name: 'deadlines-ignore-other-map',
    promise: 'A change to another variable in the condition makes a loop test all elements.',
    file: 'compiler/emit/time/loops.ts',
    edit: [' && isSameVariable(map, node.function)', ''],
    caughtBy: [[everyMoment, 'takes the same steps as one that tests every element: %s']],
  },
  {
    name: 'deadlines-outlive-set-back',
    promise: 'After the time is set back, later deadlines are right again.',
    file: 'runtime/kernel/deadlines/timed-selection.ts',
    edit: [' || reading < cache.reading', ''],
    caughtBy: [[everyMoment, 'forgets its results when the clock goes back']],
  },
  {
    name: 'deadline-of-held-quotient',
    promise: 'A section looks again when a quotient changes.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ["gives === 'held'", 'false'],
    caughtBy: [['compiler/emit/time/every-moment.test.ts', 'has a deadline that is not too late: %s']],
  },
  {
    name: 'exact-time-leaves-memory',
    promise: 'A wait for an exact time gets a warning, and stays in memory.',
    file: 'runtime/kernel/deadlines/forecast.ts',
    edit: ['this.isFleeting = true', 'this.isFleeting = false'],
    caughtBy: [
      [
        'compiler/warnings/polling-waits.test.ts',
        'the compiler and the node agree on whether a wait polls: %s',
      ],
    ],
  },
];
