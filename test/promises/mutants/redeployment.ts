import type { CodeMutant } from '../mutant.ts';

export const redeploymentMutants: readonly CodeMutant[] = [
  {
    name: 'stale-return-point',
    promise: 'A stored return point must still follow its call.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['if (hasNamesOfStack(state, resumer))', 'if (false)'],
    caughtBy: [['runtime/node/return-points.test.ts', 'is refused if %s']],
  },
  {
    name: 'doubt-in-silence',
    promise: 'A node warns of a return point that it cannot verify.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['fitting?.doubts ?? []', '[]'],
    caughtBy: [
      ['runtime/node/return-points.test.ts', 'of an earlier release is refused, or else the node warns'],
    ],
  },
  {
    name: 'task-dropped-in-silence',
    promise: 'A migrate that drops an awaited task causes a warning.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['after.tasks.length < before.tasks.length', 'false'],
    caughtBy: [
      [
        'runtime/node/return-points.test.ts',
        'a node warns if migrate drops a task, unless it also moves the label',
      ],
    ],
  },
  {
    name: 'deployment-forgets-effects',
    promise: 'A renamed task keeps its effects across a deployment.',
    file: 'checker/deployment/environment.ts',
    edit: ['gone.length === added.length', 'false'],
    caughtBy: [
      ['cli/check-deployment.test.ts', 'never forgets the effects of a task that was renamed and moved'],
    ],
  },
  {
    name: 'deployment-forgets-debts',
    promise: 'A temporal property sees the states before a deployment.',
    file: 'checker/deployment/arrivals.ts',
    edit: ['this.progression.after(debt, before, after)', 'debt'],
    caughtBy: [['cli/check-deployment.test.ts', 'judges a temporal property on the whole behaviour']],
  },
  {
    name: 'deployment-without-crash',
    promise: 'A deployment interrupts tasks.',
    file: 'checker/deployment/step.ts',
    edit: ['{ ...departure, values }', 'departure'],
    caughtBy: [
      ['cli/check-deployment.test.ts', 'interrupts tasks, and takes their results from the new spec'],
    ],
  },
  {
    name: 'deployment-sends-outputs',
    promise: 'A deployment may lose outputs of every node.',
    file: 'checker/model/machine/crash-steps.ts',
    edit: ['this.allNodes.length : 0', '1 : 0'],
    caughtBy: [['cli/check-deployment.test.ts', 'loses the unsent outputs of every node']],
  },
  {
    name: 'deployment-ok-in-doubt',
    promise: 'A deployment is not ok unless all earlier states were found.',
    file: 'checker/check-deployment.ts',
    edit: ['gaps.length === 0', 'true'],
    caughtBy: [
      ['cli/check-deployment.test.ts', 'is incomplete if the earlier spec was not explored in full'],
    ],
  },
];
