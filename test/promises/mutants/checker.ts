import type { CodeMutant } from '../mutant.ts';

export const checkerMutants: readonly CodeMutant[] = [
  {
    name: 'sharers-crash-apart',
    promise: 'Processes that must share a node crash together.',
    file: 'checker/model/machine/placement.ts',
    edit: ['const ties = tiesAmong(holdings);', 'const ties = tiesAmong(holdings.slice(0, 0));'],
    caughtBy: [
      ['checker/restarts/settings.test.ts', 'processes that share a variable crash together and lose it'],
    ],
  },
  {
    name: 'memory-passes-for-disk',
    promise: 'The verdict says so if --durable names a variable that a node keeps in memory.',
    file: 'checker/report/program-report.ts',
    edit: ['plan.durableVariables.has(one.variable) || plan.inputs', 'plan.inputs'],
    caughtBy: [
      [
        'checker/restarts/settings.test.ts',
        'the verdict names Persistent for a durable variable that is in memory',
      ],
    ],
  },
  {
    name: 'capacity-off-by-one',
    promise: 'A check fails if the model needs more room than the settings give.',
    file: 'checker/model/plan/capacities.ts',
    edit: ['${most + 1}', '${most + 2}'],
    caughtBy: [['checker/restarts/settings.test.ts', 'fails the check if the model overfills %s']],
  },
  {
    name: 'unread-call-hidden',
    promise: 'A call arrives although no read reaches it.',
    file: 'checker/model/machine/callers.ts',
    edit: ['isBlocked || served.loops.has(label)', 'isBlocked'],
    caughtBy: [['checker/model/waits.test.ts', 'also counts the calls that no read reaches: %s']],
  },
  {
    name: 'futile-excuse-silent',
    promise: 'A note names an excuse that more time does not redeem.',
    file: 'checker/model/overtime.ts',
    edit: ['return lastActive > 2;', 'return false;'],
    caughtBy: [
      ['checker/model/waits.test.ts', 'or excused, with a note only if more time does not help: %s'],
    ],
  },
  {
    name: 'refusal-forgotten',
    promise: 'A guard does not choose what a resource gives.',
    file: 'checker/model/machine/waits.ts',
    edit: ['fork.isAccepted || (polls && !hasCompleted(each))', 'false'],
    caughtBy: [['checker/model/waits.test.ts', 'what %s gives from %s: %s']],
  },
  {
    name: 'refused-call-unseen',
    promise: 'A call that a guard refuses is open.',
    file: 'checker/model/machine/waits.ts',
    edit: ['&& access.isGuarded', '&& false'],
    caughtBy: [['checker/model/waits.test.ts', 'is open, even if the guard accepts no request']],
  },
  {
    name: 'time-excuses-all',
    promise: 'The end of time excuses only a process that waits for it.',
    file: 'checker/model/excuses.ts',
    edit: ['this.observed(test, excused, new Set())', 'this.observed(test, values, read)'],
    caughtBy: [['checker/model/waits.test.ts', 'excuses only a process that waits for its end: %s']],
  },
  {
    name: 'backup-takes-outputs-back',
    promise: 'A backup holds nothing that has left its node.',
    file: 'checker/model/machine/nodes.ts',
    edit: ['unsent === undefined && !isOfResources(span)', 'true'],
    caughtBy: [['checker/model/waits.test.ts', 'a backup does not take back what has left through %s']],
  },
  {
    name: 'every-either-fair',
    promise: 'Only an either with @fair is assumed to be fair.',
    file: 'checker/liveness/fair-choices.ts',
    edit: ['all.offered.filter(([{ isFair }]) => isFair)', 'all.offered'],
    caughtBy: [
      [
        'checker/liveness/fair-choices.test.ts',
        'assumes nothing of an either without the comment beside one that has it',
      ],
    ],
  },
  {
    name: 'one-backup',
    promise: 'With rollback, the durable state of a node may return to any earlier one.',
    file: 'checker/model/machine/crash-steps.ts',
    edit: ['backups.length >= left', 'backups.length >= 1'],
    caughtBy: [['checker/restarts/lost-effects.test.ts', 'may return to any earlier state at each restart']],
  },
  {
    name: 'crash-clears-others-unsent',
    promise: 'A node with unsent writes must crash.',
    file: 'checker/model/machine/crash-steps.ts',
    edit: ['history.unsent.filter((each) => !sameValue(each.node, node.ids))', 'history.unsent.slice(0, 0)'],
    caughtBy: [
      ['checker/restarts/guarantees.test.ts', 'are lost only by a crash of their own node, with %i restarts'],
    ],
  },
  {
    name: 'crash-ignores-debt',
    promise: 'A node with unsent writes must crash.',
    file: 'checker/model/machine/crash-steps.ts',
    edit: ['if (!hasRestartFor(history, node.ids)) return [];', ''],
    caughtBy: [
      ['checker/restarts/guarantees.test.ts', 'are lost only by a crash of their own node, with %i restarts'],
    ],
  },
  {
    name: 'unsent-any-variable',
    promise: "A node's later writes to the same resource stay unsent too.",
    file: 'checker/model/machine/crash-history.ts',
    edit: ['other.variable === variable &&', ''],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'hold back no write to another %s']],
  },
  {
    name: 'unsent-any-index',
    promise: "A node's later writes to the same resource stay unsent too.",
    file: 'checker/model/machine/crash-history.ts',
    edit: ['sameValue(makeTupleFrom([...other.indices]), path)', 'true'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'hold back no write to another %s']],
  },
  {
    name: 'unsent-holds-back-other-processes',
    promise: 'Each process has its own queue for an output.',
    file: 'checker/model/machine/crash-history.ts',
    edit: ['hasOwnQueue ? makeSet([machine.self]) : node', 'node'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'of one process to %s %s those of its neighbour']],
  },
  {
    name: 'unsent-any-node',
    promise: 'A crash loses only the outputs of its own node.',
    file: 'checker/model/machine/crash-history.ts',
    edit: ['    sameValue(other.writers, writers) &&\n', ''],
    caughtBy: [
      ['checker/restarts/guarantees.test.ts', 'are lost only by a crash of their own node, with %i restarts'],
    ],
  },
  {
    name: 'rival-any-index-ignored',
    promise: 'An index that depends on more than self and constants may be any element.',
    file: 'checker/model/machine/nodes.ts',
    edit: ['rival.keys?.has(text) ?? true', 'rival.keys?.has(text) ?? false'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'backup-lacks-locals',
    promise: 'A rollback restores the locals of a durable archetype.',
    file: 'checker/model/machine/nodes.ts',
    edit: ['for (const symbol of locals) frame.add(layout.bySymbol.get(symbol) as ModelVariable);', ''],
    caughtBy: [
      ['checker/restarts/guarantees.test.ts', 'the locals of a durable archetype with its label (%s)'],
    ],
  },
  {
    name: 'backup-lacks-files',
    promise: "A rollback includes the node's files.",
    file: 'checker/model/machine/nodes.ts',
    edit: ["'PersistentLog', 'FileSystem']", "'PersistentLog']"],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'a variable that is mapped via %s']],
  },
  {
    name: 'backup-lacks-log',
    promise: 'With rollback, the durable state of a node may return to any earlier one.',
    file: 'checker/model/machine/nodes.ts',
    edit: ["'Persistent', 'PersistentLog', ", "'Persistent', "],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'a variable that is mapped via %s']],
  },
  {
    name: 'process-in-two-nodes',
    promise: 'A process belongs to one node.',
    file: 'checker/model/machine/nodes.ts',
    edit: ['if (twice !== undefined)', 'if (twice === null)'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'may not list a process twice']],
  },
  {
    name: 'unlisted-never-crash',
    promise: 'Instances that are not in nodes stay nodes of their own.',
    file: 'checker/model/machine/nodes.ts',
    edit: ['...alone.map((process) => [process])', '...(nodes ? [] : alone).map((process) => [process])'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'leaves each other instance a node of its own']],
  },
  {
    name: 'files-apart-despite-storage',
    promise: 'An archetype with storage commits its files with their step.',
    file: 'checker/model/machine/nodes.ts',
    edit: [
      'isResuming || this.accesses.some((access) => access.process === process && isInStorage(access.use));',
      'isResuming;',
    ],
    caughtBy: [
      [
        'checker/restarts/guarantees.test.ts',
        'an archetype with a persistent variable writes its files with their step',
      ],
    ],
  },
  {
    name: 'index-changed-by-call',
    promise: 'An index that depends on a variable that changes may be any element.',
    file: 'compiler/emit/definitions.ts',
    edit: ["each.kind === 'variable' ? each.variable : []", '[]'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'chosen-local-is-fixed',
    promise: 'An index that depends on more than self and constants may be any element.',
    file: 'compiler/emit/system/variable-uses.ts',
    edit: ["if (initial.relation === '=') this.bind", 'this.bind'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'initial-reads-unseen',
    promise: 'A part is shared if another node can read it.',
    file: 'compiler/emit/system/variable-uses.ts',
    edit: ['this.expression(initial.value, scope, call);', ''],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'nested-reads-unseen',
    promise: 'A part is shared if another node can read it.',
    file: 'compiler/emit/system/variable-uses.ts',
    edit: ["else if (node.kind === 'nestedRead')", "else if (node.kind === 'nestedRead' && false)"],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'recursive-index-fixed',
    promise: 'An index that depends on more than self and constants may be any element.',
    file: 'compiler/emit/system/variable-uses.ts',
    edit: ['!hasKnownArguments', 'true'],
    caughtBy: [['checker/restarts/guarantees.test.ts', 'if another node reads it %s']],
  },
  {
    name: 'fair-across-steps',
    promise: 'Fairness holds for each process and label separately.',
    file: 'checker/model/machine/alternatives.ts',
    edit: ['`${step} ${number} ${text}`', '`${number} ${text}`'],
    caughtBy: [['checker/liveness/fair-choices.test.ts', 'is fair to each process on its own']],
  },
  {
    name: 'idle-branch-demanded',
    promise: 'A branch could be taken only if it then changes the state.',
    file: 'checker/model/machine/alternatives.ts',
    edit: ['offers.filter(([one]) => !idle.has(one))', 'offers'],
    caughtBy: [['checker/liveness/fair-choices.test.ts', 'demands no branch that %s']],
  },
  {
    name: 'idle-branch-offered',
    promise: 'A branch could be taken only if it then changes the state.',
    file: 'checker/model/machine/alternatives.ts',
    edit: ['if (isIdle) fork.idle.add(alternative);\n        else if', 'if'],
    caughtBy: [['checker/liveness/fair-choices.test.ts', 'demands no branch that %s']],
  },
  {
    name: 'offered-by-any-run',
    promise: 'A branch could be taken given the choices before the either.',
    file: 'checker/model/machine/alternatives.ts',
    edit: [
      'first.filter((offer) => others.every((offers) => offers.some((one) => isSame(one, offer))))',
      'first',
    ],
    caughtBy: [
      [
        'checker/liveness/fair-choices.test.ts',
        'demands no branch that only a hidden choice before the either enables',
      ],
    ],
  },
  {
    name: 'resources-never-fair',
    promise: 'Any @fair also turns on the fairness of the resources.',
    file: 'checker/model/machine/alternatives.ts',
    edit: ['mustExpire || layout.fairMark !== undefined', 'mustExpire'],
    caughtBy: [
      ['checker/liveness/fair-choices.test.ts', 'lets a mailbox starve a sender only without the comment'],
    ],
  },
  {
    name: 'unfair-label-fair',
    promise: 'A label marked with a minus is not fair.',
    file: 'checker/model/machine/fairness.ts',
    edit: ["own.filter((entry) => entry.fairness !== 'unfair')", 'own'],
    caughtBy: [
      [
        'checker/liveness/fair-choices.test.ts',
        'gives a %s process at "%s await %s" the fairness of PlusCal',
      ],
    ],
  },
  {
    name: 'weak-is-strong',
    promise: 'A fair process has only weak fairness.',
    file: 'checker/model/machine/fairness.ts',
    edit: ["strong: kind === 'strong'", 'strong: true'],
    caughtBy: [
      [
        'checker/liveness/fair-choices.test.ts',
        'gives a %s process at "%s await %s" the fairness of PlusCal',
      ],
    ],
  },
  {
    name: 'plus-label-weak',
    promise: 'A label marked with a plus has strong fairness.',
    file: 'checker/model/machine/fairness.ts',
    edit: ['fairness.push({ strong: true, steps', 'fairness.push({ strong: false, steps'],
    caughtBy: [
      [
        'checker/liveness/fair-choices.test.ts',
        'gives a %s process at "%s await %s" the fairness of PlusCal',
      ],
    ],
  },
  {
    name: 'debt-per-resource',
    promise: 'Any write may stay unsent while a restart is left for its node.',
    file: 'checker/model/machine/crash-history.ts',
    edit: ['makeSet(others).size < left', 'others.length < left'],
    caughtBy: [
      [
        'checker/restarts/guarantees.test.ts',
        'a node with unsent writes to two resources needs only one restart',
      ],
    ],
  },
  {
    name: 'durable-by-any-mapper',
    promise: 'An archetype that is not durable finds its task idle after a crash.',
    file: 'checker/model/machine/restart.ts',
    edit: ['(own.length > 0 ? own : mappers).some', 'mappers.some'],
    caughtBy: [
      [
        'checker/restarts/guarantees.test.ts',
        'a crash interrupts only the task of the durable one of two archetypes of a node',
      ],
    ],
  },
  {
    name: 'bound-although-enabled',
    promise: 'Nothing forces time to pass for a loop that polls it.',
    file: 'checker/model/machine/bounded-runner.ts',
    edit: ['if (!isBlocked || accessed.size === 0) return;', 'if (accessed.size === 0) return;'],
    caughtBy: [['compiler/library/resources.test.ts', 'no time need pass for a loop that polls the clock']],
  },
  {
    name: 'tail-call-forgets-reference',
    promise: 'A ref argument denotes the variable of its caller, also in a tail call.',
    file: 'checker/model/machine/calls.ts',
    edit: ['target.valueAt(2) !== level', 'target.valueAt(2) !== -1'],
    caughtBy: [['checker/model/references.test.ts', 'the procedures of seed %i compute the same everywhere']],
  },
  {
    name: 'form-loses-parameters',
    promise: 'The PlusCal form restores the parameters of a recursive procedure after a tail call.',
    file: 'compiler/pluscal/call-graph.ts',
    edit: ['(call) => waitsForItself || ', '(call) => '],
    caughtBy: [['checker/model/references.test.ts', 'the PlusCal form %s']],
  },
  {
    name: 'lazy-argument-reads-late',
    promise: 'A lazy value sees the variables as they were when it was built.',
    file: 'compiler/emit/expressions/lazy-values.ts',
    edit: [' || !this.strictness.isStrict(operator, position)', ''],
    caughtBy: [['compiler/emit/program/lazy-values.test.ts', 'in %s']],
  },
  {
    name: 'lazy-value-reads-resource-late',
    promise: 'A lazy value reads resources in the statement that builds it.',
    file: 'runtime/tla/completion.ts',
    edit: ['for (const each of pending) complete(each);', ''],
    caughtBy: [['compiler/emit/program/lazy-values.test.ts', 'in %s']],
  },
];
