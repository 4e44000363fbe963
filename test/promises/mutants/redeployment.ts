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
    edit: ['{ ...departure, values: stopped }', 'departure'],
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
  {
    name: 'version-assumed-raised',
    promise: 'The check does not assume that the version was raised.',
    file: 'checker/check-deployment.ts',
    edit: ['hasVersion && chain.replaced.version !== version', 'false'],
    caughtBy: [
      [
        'cli/deployment-versions.test.ts',
        'fails a change that needs migrate, unless the earlier version is known to be lower',
      ],
    ],
  },
  {
    name: 'rollback-refusal-ignored',
    promise: 'Under one version, the earlier program must resume every new state.',
    file: 'checker/check-rollback.ts',
    edit: ['if (failure !== undefined) {', 'if (false) {'],
    caughtBy: [['cli/deployment-versions.test.ts', 'fails %s under one version']],
  },
  {
    name: 'rollback-claims-ignored',
    promise: "Under one version, the earlier program must keep its claims in the new one's states.",
    file: 'checker/check-rollback.ts',
    edit: ['[true, false]', '[false]'],
    caughtBy: [
      [
        'cli/deployment-versions.test.ts',
        'fails a value that fits the earlier program, but means something else there',
      ],
    ],
  },
  {
    name: 'rollback-blamed-for-old-fault',
    promise: 'A release that mends a violation needs no higher version for that.',
    file: 'checker/check-rollback.ts',
    edit: ['hasPassed(await search.findingAfter(await returnFrom(earlier)))', 'true'],
    caughtBy: [
      ['cli/deployment-versions.test.ts', 'passes a release that mends a violation of the earlier spec'],
    ],
  },
  {
    name: 'chain-forgets-migrated',
    promise: 'A chain has the states that an earlier migrate stored.',
    file: 'checker/check-deployment.ts',
    edit: ['search.addStage(release, search.history.stages)', 'search.addStage(release, [])'],
    caughtBy: [
      ['cli/deployment-chains.test.ts', 'finds a fault in a state that an earlier migrate has stored'],
    ],
  },
  {
    name: 'chain-forgets-sleepers',
    promise: 'A chain has the states that sleep through a release.',
    file: 'checker/deployment/arrivals.ts',
    edit: ['(!step.isRollback || stage === this.stages.at(-1))', 'stage === this.stages.at(-1)'],
    caughtBy: [
      [
        'cli/deployment-chains.test.ts',
        'migrates a state that has slept through a release straight from its own version',
      ],
    ],
  },
  {
    name: 'short-chain-in-silence',
    promise: 'The verdict names the versions that a chain leaves out.',
    file: 'checker/report/deployment-report.ts',
    edit: ['if (first < version)', 'if (false)'],
    caughtBy: [['cli/deployment-chains.test.ts', 'says in its verdict which versions it has left out']],
  },
  {
    name: 'effects-keep-old-inputs',
    promise: "The right migration of a keyed task's input passes.",
    file: 'checker/deployment/step.ts',
    edit: ['this.inputs.convert(next);', ''],
    caughtBy: [['cli/deployment-inputs.test.ts', 'passes the migrate that converts the input inside Retry']],
  },
  {
    name: 'retry-input-unchecked',
    promise: 'A migrate must convert the input inside Retry.',
    file: 'checker/deployment/arrivals.ts',
    edit: ['step.inputs.requireConverted(departure, resumed);', ''],
    caughtBy: [['cli/deployment-inputs.test.ts', 'fails a migrate that %s']],
  },
  {
    name: 'migrate-vouches-for-itself',
    promise: 'The verdict names an input that the new spec never gives by itself.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ['if (yield* this.own.has(task.slot, form)) continue;', 'continue;'],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'names a converted input that the new spec never gives by itself'],
    ],
  },
  {
    name: 'changed-request-excused',
    promise: 'Only migrate may change the input under a key.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ["if (cause === 'spec') return;", ''],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'still fails a new spec that repeats a key with another input'],
    ],
  },
  {
    name: 'one-field-excuses-all',
    promise: 'A converted field does not excuse another change under the same key.',
    file: 'checker/deployment/input-fields.ts',
    edit: ["if (causes.includes('spec')) return 'spec';", "if (!causes.includes('migrate')) return 'spec';"],
    caughtBy: [['cli/deployment-inputs.test.ts', 'does not let a converted amount excuse another payee']],
  },
  {
    name: 'garbled-field-passes',
    promise: 'A migrate fails if it changes a field of an input for which nothing has changed.',
    file: 'checker/deployment/input-fields.ts',
    edit: ['all.every((forms) => isUnaffected(path, stored, forms))', 'false'],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'fails a migrate that also multiplies a field that has not changed'],
    ],
  },
  {
    name: 'call-behind-new-step-unchecked',
    promise: 'The input inside Retry is checked although a new step precedes the call.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ['const mostStatesAhead = 200;', 'const mostStatesAhead = 1;'],
    caughtBy: [['cli/deployment-inputs.test.ts', 'finds the call behind a new step']],
  },
  {
    name: 'later-call-taken-for-the-same',
    promise: 'An input is not compared with that of a later call.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ['!ends.has(process.labelIn(next)) && ', ''],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'says so if the new spec has no call to compare an input with'],
    ],
  },
  {
    name: 'uncompared-input-in-silence',
    promise: 'The verdict names an input that could not be compared.',
    file: 'checker/deployment/task-inputs.ts',
    edit: [
      'if (call === undefined) return;',
      'if (call === undefined || this.expectations.size < 2) return;',
    ],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'says so if the new spec has no call to compare an input with'],
    ],
  },
  {
    name: 'copied-value-in-silence',
    promise: 'The verdict names an input that keeps a value which migrate changes elsewhere.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ['if (change !== undefined)', 'if (false)'],
    caughtBy: [
      [
        'cli/deployment-inputs.test.ts',
        'names an input that keeps a value which migrate changes in a variable',
      ],
    ],
  },
  {
    name: 'variable-of-same-step-unchecked',
    promise: 'An input must follow a variable that the step of the call has set.',
    file: 'checker/deployment/input-fields.ts',
    edit: ['from === earlier && expected.includes(to)', 'false'],
    caughtBy: [['cli/deployment-inputs.test.ts', 'tells a right migrate from a forgetful one if %s']],
  },
  {
    name: 'earlier-price-refused',
    promise: 'A right migrate may keep an earlier price in a new unit.',
    file: 'checker/deployment/input-fields.ts',
    edit: ["causes.includes('both') && text === earlier.get(path)", "causes.includes('both')"],
    caughtBy: [['cli/deployment-inputs.test.ts', 'tells a right migrate from a forgetful one if %s']],
  },
  {
    name: 'new-price-excuses-old-unit',
    promise: 'A new price does not excuse an input that migrate has forgotten.',
    file: 'checker/deployment/input-fields.ts',
    edit: ['text === earlier.get(path)', 'false'],
    caughtBy: [['cli/deployment-inputs.test.ts', 'tells a right migrate from a forgetful one if %s']],
  },
  {
    name: 'repricing-refused',
    promise: 'A migrate may change a variable only before the call.',
    file: 'checker/deployment/task-inputs.ts',
    edit: ['variables[name] = fitting.state.variables[name] ?? value;', 'variables[name] = value;'],
    caughtBy: [
      ['cli/deployment-inputs.test.ts', 'lets migrate change a price only before the call, and says so'],
    ],
  },
  {
    name: 'renamed-variable-fixes-price',
    promise: 'A right migrate passes although a renamed variable has a new formula.',
    file: 'checker/deployment/input-fields.ts',
    edit: ["if (forms.withoutMigrate.length === 0) return 'both';", ''],
    caughtBy: [
      [
        'cli/deployment-inputs.test.ts',
        'tells a right migrate from a forgetful one if a renamed variable gets a new formula',
      ],
    ],
  },
  {
    name: 'other-spec-passes-in-silence',
    promise: 'The verdict says that two specs share a version.',
    file: 'checker/report/deployment-report.ts',
    edit: ['replaced.digest === later.digest', 'true'],
    caughtBy: [
      [
        'cli/deployment-versions.test.ts',
        'says in its verdict that two specs share a version, unless only a comment differs',
      ],
    ],
  },
  {
    name: 'kept-task-passes',
    promise: 'A migrate that leaves a process blocked by its task fails a check with settings.',
    file: 'checker/check-deployment.ts',
    edit: ['hasSettings && hangs.certain !== undefined', 'false'],
    caughtBy: [
      ['cli/deployment-task-hangs.test.ts', 'fails, although another process runs on, if it moves %s'],
    ],
  },
  {
    name: 'dropped-task-passes',
    promise: 'A migrate that drops an awaited task fails the check.',
    file: 'checker/check-deployment.ts',
    edit: ['arrivals.abandoned !== undefined && !findsHangs', 'false'],
    caughtBy: [
      [
        'cli/check-deployment.test.ts',
        'fails a migrate that drops an awaited task, although nothing checks for hangs',
      ],
    ],
  },
  {
    name: 'lost-effects-unnamed',
    promise: 'The verdict names a task whose effects the new model forgets.',
    file: 'checker/deployment/lost-effects.ts',
    edit: ['hasEffects(task) && !places.has(placeAfter(step, task))', 'false'],
    caughtBy: [['cli/check-deployment.test.ts', 'names the lost effects if migrate starts the call again']],
  },
  {
    name: 'task-index-untested',
    promise: 'A node warns of a running task whose index is outside @indices.',
    file: 'runtime/kernel/durable-state/task-indices.ts',
    edit: ['type === undefined || type.accepts(index)', 'true'],
    caughtBy: [
      ['runtime/node/resuming.test.ts', 'a node warns of a running task whose index migrate has forgotten'],
    ],
  },
  {
    name: 'returning-element-unnoticed',
    promise: 'The check of a chain is incomplete if a release in between lacks a file that comes back.',
    file: 'checker/deployment/returning.ts',
    edit: ['[[], ...elements]', '[[]]'],
    caughtBy: [['cli/deployment-past.test.ts', 'without one of the files is incomplete']],
  },
];
