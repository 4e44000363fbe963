import type { CodeMutant } from '../mutant.ts';

export const verdictMutants: readonly CodeMutant[] = [
  {
    name: 'depth-ends-behaviour',
    promise: 'A search that a limit has cut short does not claim that no behaviour is fair.',
    file: 'checker/temporal-check.ts',
    edit: ["isIncomplete: verdict.kind === 'incomplete'", 'isIncomplete: false'],
    caughtBy: [
      [
        'checker/check.test.ts',
        'does not take the limit on depth for the end of a behaviour, with %i workers',
      ],
    ],
  },
  {
    name: 'liveness-checked-once',
    promise: 'Liveness is checked again whenever the search has doubled.',
    file: 'checker/temporal-check.ts',
    edit: ['generated + Math.max(this.#firstSize, generated - initial)', 'Infinity'],
    caughtBy: [['checker/liveness/early.test.ts', 'later checks find a violation that the first cannot see']],
  },
  {
    name: 'hidden-step-stutters',
    promise: 'A step that changes only a hidden variable counts as a step.',
    file: 'checker/search/state-graph.ts',
    edit: [' && graph.successorAt === undefined', ''],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a violation is found if %s']],
  },
  {
    name: 'action-on-stored-state',
    promise: 'Under a VIEW, an action is evaluated on the real successor.',
    file: 'checker/search/state-graph.ts',
    edit: ['graph.successorAt?.(source, edge) ?? ', ''],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a property holds if %s']],
  },
  {
    name: 'view-judged-on-merged-steps',
    promise: 'A cycle of states that a VIEW has merged is no violation unless a behaviour follows it.',
    file: 'checker/temporal-check.ts',
    edit: ['model.hasSymmetry || model.hasView ? new RealSteps', 'model.hasSymmetry ? new RealSteps'],
    caughtBy: [
      ['checker/liveness/real-steps.test.ts', 'a property holds if %s'],
      ['checker/liveness/real-steps.test.ts', 'a search without VIEW decides if %s'],
    ],
  },
  {
    name: 'lease-cannot-be-renewed',
    promise: 'A timer may never expire while another process restarts it after reading FALSE.',
    file: 'checker/model/machine/timer-restarts.ts',
    edit: ['this.timers.shared.has(name) || ', ''],
    caughtBy: [['checker/model/waits.test.ts', 'keeps `%s` waiting for ever beside `%s`']],
  },
  {
    name: 'idle-step-cut-off',
    promise: 'A step that changes nothing is not enabled for fairness, even if a constraint excludes it.',
    file: 'checker/search/explorer.ts',
    edit: ['sameState(this.#state, next) ? this.#id : OUTSIDE', 'OUTSIDE'],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a violation is found if %s']],
  },
  {
    name: 'view-always-trusted',
    promise: 'A VIEW that hides what a step or a property reads does not give a false ok.',
    file: 'checker/liveness/doubts.ts',
    edit: ['view.isConfined && ', ''],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a search without VIEW decides if %s']],
  },
  {
    name: 'hidden-reset-ignored',
    promise: 'A fair step that may or may not change a hidden variable does not give a false ok.',
    file: 'checker/liveness/doubts.ts',
    edit: ['if (asked.size === 0) return false', 'if (asked.size >= 0) return false'],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a search without VIEW decides if %s']],
  },
  {
    name: 'named-value-ignored',
    promise: 'A formula that names a value of the SYMMETRY does not give a false ok.',
    file: 'checker/model/merging/symmetry.ts',
    edit: ['&& isPermuted(constant.value)', '&& false'],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a search without SYMMETRY decides if %s']],
  },
  {
    name: 'symmetry-always-trusted',
    promise: 'Fairness to single values of a SYMMETRY does not give a false ok.',
    file: 'checker/liveness/merging.ts',
    edit: ['dropped.length === 0', 'dropped.length >= 0'],
    caughtBy: [['checker/liveness/real-steps.test.ts', 'a search without SYMMETRY decides if %s']],
  },
  {
    name: 'frontier-ends-behaviour',
    promise: 'A counterexample in a partial graph is a fair behaviour.',
    file: 'checker/search/state-graph.ts',
    edit: ['expanded[target] === 0', 'false'],
    caughtBy: [['checker/liveness/early.test.ts', 'an unexpanded state is not the end of a behaviour: %s']],
  },
  {
    name: 'search-overtakes-liveness',
    promise: 'The report does not depend on how far the search has run ahead of the liveness checks.',
    file: 'checker/temporal-check.ts',
    edit: ['isStopped || graph === undefined || !hasPassed(finding)', 'isStopped'],
    caughtBy: [
      ['checker/liveness/early.test.ts', 'the report is the same if the search runs ahead of the checks: %s'],
    ],
  },
  {
    name: 'merged-cycle-believed',
    promise: 'A cycle of merged states in a partial graph counts only if it is a behaviour.',
    file: 'checker/trace/real-behaviour.ts',
    edit: ['isAllowed && !holdsOn(formula, lasso)', 'isAllowed'],
    caughtBy: [['checker/liveness/early.test.ts', 'is not reported if no behaviour matches it']],
  },
  {
    name: 'shortage-skips-liveness',
    promise: 'Liveness is checked on the explored states when memory runs short.',
    file: 'checker/search/search.ts',
    edit: ['hasRoom ? this', '!isShortage(verdict) ? this'],
    caughtBy: [['cli/check-memory.test.ts', 'checks liveness on the states that it has (--workers %s)']],
  },
  {
    name: 'later-join-misnumbers',
    promise: 'Several workers record the same graph as one, in every snapshot.',
    file: 'checker/parallel/graph-share.ts',
    edit: ['run.id + place - run.place', 'run.id'],
    caughtBy: [['checker/liveness/early.test.ts', 'each snapshot of several threads extends the one before']],
  },
  {
    name: 'instances-share-automaton',
    promise: 'The time for a quantified temporal property grows with its instances alone.',
    file: 'checker/liveness/branches.ts',
    edit: ['parts.length < 2 ?', 'parts.length < 100 ?'],
    caughtBy: [
      [
        'checker/liveness/terms.test.ts',
        'each instance of a quantifier becomes a branch, also below <> and beside a premise',
      ],
    ],
  },
  {
    name: 'undecided-disjunction-met',
    promise: 'A disjunction of [] and <> must still be met after a step that decides nothing.',
    file: 'checker/liveness/automaton.ts',
    edit: ['undecided === this.table.true', 'true'],
    caughtBy: [['checker/liveness/many-instances.test.ts', 'the work on terms grows linearly: %s with %s']],
  },
  {
    name: 'search-outruns-checks',
    promise: 'A search runs at most 20 times ahead of its liveness checks.',
    file: 'checker/temporal-check.ts',
    edit: ['const MOST_LEAD = 20', 'const MOST_LEAD = 2000'],
    caughtBy: [
      ['checker/liveness/early.test.ts', 'the search waits for a check that it has left far behind'],
    ],
  },
  {
    name: 'channel-survives-crash',
    promise: 'In the model, a crash empties a channel.',
    file: 'compiler/resolve/library-resources.ts',
    edit: ['Becomes(channel, [NoneArrived(channel) EXCEPT !.values = <<>>], crash)', '{channel}'],
    caughtBy: [['compiler/library/resources.test.ts', 'a crash loses the contents of a %s']],
  },
  {
    name: 'changing-reads-split',
    promise: 'Instances that share a changed variable are judged together.',
    file: 'checker/conformance/instances/sharing.ts',
    edit: [
      "uses.isChanged ||= access.kind === 'write' || variable.isChangedByReads",
      "uses.isChanged ||= access.kind === 'write'",
    ],
    caughtBy: [['checker/conformance/instances/groups.test.ts', 'are judged together if they share %s']],
  },
  {
    name: 'last-access-decides-group',
    promise: 'Instances that share a changed variable are judged together.',
    file: 'checker/conformance/instances/sharing.ts',
    edit: ['uses.isChanged ||=', 'uses.isChanged ='],
    caughtBy: [
      [
        'checker/conformance/instances/groups.test.ts',
        'are judged together if one changes what the others read',
      ],
    ],
  },
  {
    name: 'known-ids-split',
    promise: 'There are no groups if the program is given the set of ids.',
    file: 'checker/conformance/validate.ts',
    edit: ['constants.has(name)', 'false'],
    caughtBy: [
      [
        'checker/conformance/instances/groups.test.ts',
        'are not split if the program knows all ids, and neither are eight',
      ],
    ],
  },
  {
    name: 'group-forgets-missing-log',
    promise: 'A missing file that events depend on gives no verdict.',
    file: 'checker/conformance/instances/groups.ts',
    edit: [' || !contexts.has(entry.context.name)', ''],
    caughtBy: [
      [
        'checker/conformance/instances/groups.test.ts',
        'get no verdict if one depends on a process without a log, unless another group fails',
      ],
    ],
  },
  {
    name: 'undecided-group-conforms',
    promise: 'A missing file that events depend on gives no verdict.',
    file: 'checker/conformance/validate.ts',
    edit: [" ?? judgements.find(({ result }) => result === 'undecided')", ''],
    caughtBy: [
      [
        'checker/conformance/instances/groups.test.ts',
        'get no verdict if one depends on a process without a log, unless another group fails',
      ],
    ],
  },
  {
    name: 'group-violation-dropped',
    promise: 'A formula is tested for every instance.',
    file: 'checker/conformance/validate.ts',
    edit: ["result === 'differs' || violation !== undefined", "result === 'differs'"],
    caughtBy: [['checker/conformance/instances/groups.test.ts', 'are rejected if a later group violates %s']],
  },
  {
    name: 'seen-step-of-instance-lost',
    promise: 'A step that another node has seen is confirmed.',
    file: 'checker/conformance/instances/stays.ts',
    edit: ['Math.max(released, seen)', 'released'],
    caughtBy: [
      ['checker/conformance/instances/storage-losses.test.ts', 'was confirmed if another node depends on it'],
    ],
  },
  {
    name: 'read-change-left-out',
    promise: 'Lost steps are judged if another process has read their changes.',
    file: 'checker/conformance/instances/sharing.ts',
    edit: ["(access.kind === 'write' || variable.isChangedByReads) &&", "access.kind === 'write' &&"],
    caughtBy: [
      [
        'checker/conformance/instances/storage-losses.test.ts',
        'is judged if another instance has seen its %s',
      ],
    ],
  },
  {
    name: 'any-deletion-excuses',
    promise: 'A new start of a stored instance needs its deletion.',
    file: 'checker/conformance/instances/stays.ts',
    edit: ['tree.includes(byLife.get(life) as Stay)', 'true'],
    caughtBy: [
      [
        'checker/conformance/instances/storage-losses.test.ts',
        'needs the deletion of its latest run, or the assumption rollback',
      ],
    ],
  },
  {
    name: 'stay-resets-shared',
    promise: 'The end of a stay does not change shared resources.',
    file: 'checker/conformance/restarts/entry-states.ts',
    edit: ['[...stay.shared, ...stored]', 'stored'],
    caughtBy: [
      [
        'checker/conformance/instances/storage-losses.test.ts',
        'the end of a stay resets its own variables in memory, and no shared ones',
      ],
    ],
  },
  {
    name: 'found-value-always-assumed',
    promise: 'Stored data must follow from the earlier life in the logs.',
    file: 'checker/conformance/instances/earlier-data.ts',
    edit: ['(isFirst || isCopy) && isEarlier(access.variable)', 'isFirst || isCopy'],
    caughtBy: [
      [
        'checker/conformance/instances/stored-data.test.ts',
        'is rejected if a value appears on a disk that was empty',
      ],
    ],
  },
  {
    name: 'stored-variable-excuses',
    promise: 'An invariant that reads persistent variables must hold.',
    file: 'checker/conformance/report/stored-data.ts',
    edit: ['...stored.map(({ variable }) => variable.slot),', ''],
    caughtBy: [
      [
        'checker/conformance/instances/stored-data.test.ts',
        'is excused only from the formulas that read its past',
      ],
    ],
  },
  {
    name: 'digest-unchecked',
    promise: 'A wrong value is rejected, also as a digest.',
    file: 'checker/conformance/logs/log.ts',
    edit: ['=== logged.text', "!== ''"],
    caughtBy: [['checker/conformance/recorded-fields.test.ts', 'must have the digest of the right value']],
  },
  {
    name: 'proposal-always-in-doubt',
    promise: 'An attempt that has not committed has no effect.',
    file: 'checker/conformance/binding/bind-logs.ts',
    edit: ['this.lastEvents.has(logged) ? proposed : undefined', 'proposed'],
    caughtBy: [
      [
        'checker/conformance/recorded-fields.test.ts',
        'leaves a proposal in doubt only if a crash follows it',
      ],
    ],
  },
  {
    name: 'replica-unchecked',
    promise: 'A CRDT has the writes that its log names.',
    file: 'checker/conformance/binding/bind-logs.ts',
    edit: ['{ isSetBack: true } : replica', '{ isSetBack: true } : undefined'],
    caughtBy: [
      [
        'checker/conformance/recorded-fields.test.ts',
        'must read from a CRDT exactly the writes that its replica has',
      ],
    ],
  },
  {
    name: 'nested-never-judged',
    promise: 'A run conforms only if a behaviour of the spec explains it.',
    file: 'checker/conformance/validate.ts',
    edit: [' && !isRun(context.archetype)', ''],
    caughtBy: [
      [
        'checker/conformance/recorded-fields.test.ts',
        'of a nested archetype is left out only if the spec does not run that',
      ],
    ],
  },
  {
    name: 'extra-field-matches',
    promise: 'An object matches only the same record.',
    file: 'checker/conformance/steps/json-values.ts',
    edit: [' || value.size !== Object.keys(json).length', ''],
    caughtBy: [
      ['checker/conformance/step-limits.test.ts', 'the value %s matches nothing that only resembles it'],
    ],
  },
  {
    name: 'missing-element-matches',
    promise: 'Each value under vars is compared.',
    file: 'checker/conformance/steps/bind-steps.ts',
    edit: ['value === undefined || !matchesJson', 'value !== undefined && !matchesJson'],
    caughtBy: [['checker/conformance/step-limits.test.ts', 'a line with the missing element %s is rejected']],
  },
  {
    name: 'excuse-outlives-its-group',
    promise: 'The invariants are checked in each group of instances.',
    file: 'checker/conformance/invariants.ts',
    edit: ['this.skipped.clear();', ''],
    caughtBy: [
      [
        'checker/conformance/instances/groups.test.ts',
        'are rejected for a formula from which only an earlier group was excused',
      ],
    ],
  },
  {
    name: 'else-counts-as-then',
    promise: 'An ok names the branches that never ran.',
    file: 'checker/model/machine/machine.ts',
    edit: ['this.firstBranch + first + position', 'this.firstBranch + first'],
    caughtBy: [['checker/report/unreached.test.ts', 'is the same with %s']],
  },
  {
    name: 'merged-step-passes-constraint',
    promise: 'A reduced search names the same code as the full one.',
    file: 'checker/search/explorer.ts',
    edit: [' && this.#isExpandable(from)', ''],
    caughtBy: [
      ['checker/report/unreached.test.ts', 'is a constraint before a step that could be merged (reduce: %s)'],
    ],
  },
  {
    name: 'unsent-skips-all',
    promise: 'An invariant that reads no unsent output is checked.',
    file: 'checker/search/safety.ts',
    edit: ['if (!readsUnsent(model, check, state))', 'if (!readsUnsent(model, {}, state))'],
    caughtBy: [['checker/report/unreached.test.ts', 'any other %s is checked']],
  },
  {
    name: 'excuse-unnoticed',
    promise: 'An ok says if a property holds only through TimeIsUp.',
    file: 'checker/liveness/excuses.ts',
    edit: ['replace(formula) ?? formula', 'formula'],
    caughtBy: [['checker/report/unreached.test.ts', 'gets a note if only the excuse comes true: %s']],
  },
  {
    name: 'recursion-keeps-names',
    promise: 'A reduction keeps the violations of a recursive invariant.',
    file: 'checker/model/reduction/sight.ts',
    edit: ['isCalled ? noNames : around', 'around'],
    caughtBy: [['checker/reduction/invariants.test.ts', 'see all elements if a recursion comes back to %s']],
  },
  {
    name: 'restart-keeps-parameters',
    promise: 'A reduction keeps the violations after a restart.',
    file: 'checker/model/reduction/crash-parts.ts',
    edit: ['({ ref }) => !ref', '() => false'],
    caughtBy: [
      ['checker/reduction/invariants.test.ts', 'see that a restart sets the value parameter of a process %s'],
    ],
  },
  {
    name: 'late-failure-unsought',
    promise: 'An ok says if an invariant fails past the end of a clock.',
    file: 'checker/report/unreached/late-failures.ts',
    edit: ['isAboutEnd && this.largest <= this.end', 'true'],
    caughtBy: [
      ['checker/report/unreached.test.ts', 'gets a doubt if it breaks more than a bound on times (%#)'],
    ],
  },
  {
    name: 'surplus-of-best-branch',
    promise: 'An ok names the loops that may send more than they read.',
    file: 'checker/report/assumed/growing-loops.ts',
    edit: ['Math.max(...afterBlocks)', 'Math.min(...afterBlocks)'],
    caughtBy: [['checker/report/assumed/capacities.test.ts', 'is named in the verdict: %s']],
  },
  {
    name: 'mailboxes-stay-small',
    promise: 'An ok says if a property needs the capacity of its mailboxes.',
    file: 'checker/larger-mailboxes.ts',
    edit: ['enlarged(value) : value', 'value : value'],
    caughtBy: [
      [
        'checker/report/assumed/capacities.test.ts',
        'is doubted if a property fails with more room, and the remedy shows the violation',
      ],
    ],
  },
  {
    name: 'host-makes-all-calls',
    promise: 'An ok says if a property fails when the host makes fewer calls.',
    file: 'checker/model/call-limits.ts',
    edit: ['found.push(lowered);', 'found.push(values);'],
    caughtBy: [
      [
        'checker/report/assumed/fewer-calls.test.ts',
        'is named in the verdict, and its remedy shows the trace',
      ],
    ],
  },
  {
    name: 'slow-branch-is-forced',
    promise: 'An ok is doubted if it needs a slow branch to win against one that changes nothing.',
    file: 'checker/slow-branches.ts',
    edit: ['own.some((access) => access.isAlong(branches))', 'false'],
    caughtBy: [['checker/report/assumed/slow-branches.test.ts', 'is doubted, until its either is fair']],
  },
  {
    name: 'fair-turn-is-never-wasted',
    promise: 'An ok is doubted if it needs a fair branch to get its turn at the right moment.',
    file: 'checker/fair-turns.ts',
    edit: ['other.join() === way.join()))) return true;', 'other.join() === way.join()))) return false;'],
    caughtBy: [
      ['checker/report/assumed/wasted-turns.test.ts', 'is doubted, until the branches await their moments'],
    ],
  },
  {
    name: 'locks-decide-no-choice',
    promise: 'With slow commits, an ok is doubted if a fair branch needs the right earlier choice.',
    file: 'checker/fair-turns.ts',
    edit: ['tied.has(branch) || ', ''],
    caughtBy: [
      [
        'checker/report/assumed/wasted-turns.test.ts',
        'is doubted if a slow commit locks what that choice uses',
      ],
    ],
  },
  {
    name: 'symmetry-decides-wasted-turns',
    promise: 'A SYMMETRY neither hides a wasted turn nor causes a false doubt.',
    file: 'checker/idle-steps.ts',
    edit: ['...(await idleStepNotes(variant, outcome, options))', ''],
    caughtBy: [
      ['checker/report/assumed/wasted-turns.test.ts', 'is doubted by a search without the SYMMETRY'],
    ],
  },
  {
    name: 'clock-limits-timeouts',
    promise: 'An ok is doubted if an invariant of a small model fails after a few more timeouts.',
    file: 'checker/longer-clocks.ts',
    edit: ['laterEnd.of(end)', 'end'],
    caughtBy: [
      ['checker/report/assumed/longer-clocks.test.ts', 'is doubted, and a later end shows the trace'],
    ],
  },
  {
    name: 'moving-deadline-comes',
    promise: 'An ok is doubted if it needs a deadline that other steps may move for ever.',
    file: 'checker/model/postponed-deadlines.ts',
    edit: ['ends)).length === 0', 'ends)).length < 0'],
    caughtBy: [
      [
        'checker/report/assumed/postponed-deadlines.test.ts',
        'is doubted if the changes read a clock of their own',
      ],
    ],
  },
  {
    name: 'idle-turn-is-no-turn',
    promise: 'A fair branch that runs and changes nothing has had its turn, in the model as in the program.',
    file: 'checker/model/machine/alternatives.ts',
    edit: [' || (one.isFair && one.step !== undefined)', ''],
    caughtBy: [['checker/model/waits.test.ts', 'the turn of its fair branch']],
  },
  {
    name: 'inputs-stay-unread',
    promise: 'An ok says if a process may stop reading its inputs.',
    file: 'checker/report/assumed/unread-calls.ts',
    edit: ['() => false) > 0', '() => false) > 9'],
    caughtBy: [
      [
        'checker/report/assumed/unread-calls.test.ts',
        'names an input channel whose consumer may hang, and the remedy shows the trace',
      ],
    ],
  },
  {
    name: 'ids-stay-small',
    promise: 'An ok says if a step fails with the id of a real call.',
    file: 'checker/real-starts.ts',
    edit: ['changeOf: separateIdsIn', 'changeOf: (slots) => ({ slots, changed: (value) => value })'],
    caughtBy: [['checker/report/assumed/real-starts.test.ts', 'doubts a step that fails']],
  },
  {
    name: 'endpoints-share-ids',
    promise: 'An ok says if a claim needs two endpoints to have the same ids.',
    file: 'checker/real-starts.ts',
    edit: ['changeOf: separateIdsIn', 'changeOf: sharedIdsIn'],
    caughtBy: [['checker/report/assumed/real-starts.test.ts', 'doubts an answer at the wrong endpoint: %o']],
  },
  {
    name: 'doubt-passes',
    promise: 'With --require-coverage, an ok has no note that doubts it.',
    file: 'checker/report/notes.ts',
    edit: ['!accepted.includes(one) &&', "one === 'never-ran' &&"],
    caughtBy: [
      ['checker/report/required-coverage.test.ts', 'fails for a doubt, and names the way to accept it'],
    ],
  },
  {
    name: 'task-cannot-fail',
    promise: 'The model of a task can fail, although its results list no failure.',
    file: 'compiler/resolve/library-resources.ts',
    edit: ['offered(taskResults)', "offered('$variable.results')"],
    caughtBy: [
      ['checker/report/assumed/tasks.test.ts', 'fails all the same, and a note explains the counterexample'],
    ],
  },
  {
    name: 'half-is-a-majority',
    promise: 'An ok says if the fair replicas of a variable are no majority.',
    file: 'checker/report/assumed/majorities.ts',
    edit: ['2 * mortal.length >= all.length', '2 * mortal.length > all.length'],
    caughtBy: [['checker/report/assumed/rules.test.ts', 'is doubted with %i fair and %i unfair replicas']],
  },
  {
    name: 'durable-transaction-unseen',
    promise: 'An ok says if a restart keeps the changes of an open nested transaction.',
    file: 'checker/report/assumed/open-transactions.ts',
    edit: ['(isDurable ? symbols : [])', '(isDurable ? [] : symbols)'],
    caughtBy: [['checker/report/assumed/open-transactions.test.ts', 'a restart that keeps %s is doubted']],
  },
  {
    name: 'locked-write-unseen',
    promise: 'An ok says if a step may lock a resource that its nested archetype needs.',
    file: 'checker/report/assumed/resource-uses.ts',
    edit: ['!use.isWrite && isVariable(use)', 'isVariable(use)'],
    caughtBy: [['checker/report/assumed/locked-resources.test.ts', 'a step is doubted if %s']],
  },
  {
    name: 'locked-helper-unseen',
    promise: 'An ok says if a step may lock out a process for which its nested archetype waits.',
    file: 'checker/report/assumed/locked-resources.ts',
    edit: ['{ name, own, ofHelpers }', '{ name, own, ofHelpers: [] }'],
    caughtBy: [
      [
        'checker/report/assumed/locked-resources.test.ts',
        'a step is doubted if its lock may block a helper: %s',
      ],
    ],
  },
  {
    name: 'unlisted-error-untried',
    promise: 'An ok says if a step fails at an error that its task does not list.',
    file: 'checker/task-results.ts',
    edit: ['(mayBeReal), failure]', '(mayBeReal)]'],
    caughtBy: [['checker/report/assumed/tasks.test.ts', 'is doubted if %s']],
  },
  {
    name: 'distant-count-undoubted',
    promise: 'An ok says if the settings leave a process apart from a mailbox that it may count.',
    file: 'checker/report/assumed/shared-mailboxes.ts',
    edit: ["notesOfKind('distant-mailbox',", "notesOfKind('host',"],
    caughtBy: [
      [
        'checker/report/assumed/shared-mailboxes.test.ts',
        'is doubted if the settings leave a reader on another node: %s',
      ],
    ],
  },
  {
    name: 'unlisted-mailbox-undoubted',
    promise: 'An ok says if the settings leave a process apart from a mailbox that it may read.',
    file: 'runtime/launch/running/departures.ts',
    edit: ['without(ids, opened)', 'without(ids, ids)'],
    caughtBy: [['cli/check-departures.test.ts', 'is doubted if %s']],
  },
  {
    name: 'real-load-undoubted',
    promise: "An ok says if the real constants may need more room than the program's buffers have.",
    file: 'checker/report/assumed/index.ts',
    edit: ['  realLoadNotes,\n', ''],
    caughtBy: [['cli/check-real-load.test.ts', 'is doubted with %s']],
  },
  {
    name: 'few-bytes-undoubted',
    promise: 'An ok says if the settings give mailboxes fewer bytes than the default.',
    file: 'checker/report/assumed/index.ts',
    edit: ['  byteLimitNotes,\n', ''],
    caughtBy: [['cli/check-real-load.test.ts', '%s is doubted below its default']],
  },
  {
    name: 'large-constant-undoubted',
    promise: 'An ok says if a constant exceeds a capacity that the model lacks.',
    file: 'checker/report/assumed/load-sources.ts',
    edit: ['largest > room', 'false'],
    caughtBy: [['cli/check-real-load.test.ts', 'is doubted if the model lacks that capacity']],
  },
  {
    name: 'long-search-undoubted',
    promise: 'An ok says if the search may have exceeded a capacity that the model lacks.',
    file: 'checker/report/assumed/load-sources.ts',
    edit: ['...sendCounts) <= room', '...sendCounts) >= 0'],
    caughtBy: [['cli/check-real-load.test.ts', 'is doubted if the model lacks that limit: %s']],
  },
  {
    name: 'relaxed-senders-counted-apart',
    promise: 'An ok says if relaxed senders of several nodes may fill one mailbox together.',
    file: 'checker/report/assumed/real-load.ts',
    edit: ['? [nodes.flat()] : nodes', '? nodes : nodes'],
    caughtBy: [['cli/check-real-load.test.ts', 'with a bound of %i for each']],
  },
  {
    name: 'spinning-reader-steady',
    promise: 'An ok says if inputs may fill a mailbox whose reader can stop reading.',
    file: 'checker/report/assumed/steady-readers.ts',
    edit: ['Number(endsSection(step))', '0'],
    caughtBy: [['cli/check-real-load.test.ts', 'is doubted if a reader %s']],
  },
  {
    name: 'other-kind-undoubted',
    promise: 'An ok says if the settings give a value of another kind than the model has.',
    file: 'checker/report/assumed/real-values.ts',
    edit: ["notesOfKind('other-kind',", "notesOfKind('host',"],
    caughtBy: [['cli/check-real-values.test.ts', 'is compared with its argument']],
  },
  {
    name: 'hidden-value-undoubted',
    promise: 'An ok says if run would start with another value than a --const of the check.',
    file: 'cli/launching/rehearsed-spec.ts',
    edit: ['[...unchecked, ...(await', '[...(await'],
    caughtBy: [['cli/check-real-values.test.ts', 'is doubted if it hides another value of %s']],
  },
  {
    name: 'kept-constant-undoubted',
    promise: 'An ok says if the program keeps a number or an id of the model beside other real constants.',
    file: 'cli/launching/unchecked-constants.ts',
    edit: [' ?? keptValue(one, constants)', ''],
    caughtBy: [['cli/check-real-values.test.ts', 'is doubted: %s beside %s']],
  },
  {
    name: 'dead-reader-counts-as-steady',
    promise: 'An ok says if a sender may fill the mailbox of a reader that has died.',
    file: 'checker/report/assumed/steady-readers.ts',
    edit: ['program.mayDie(process) || program', 'program'],
    caughtBy: [['cli/check-real-load.test.ts', 'is doubted if a reader may die']],
  },
  {
    name: 'initial-file-undoubted',
    promise: 'An ok says if the model starts with a file that run does not create.',
    file: 'checker/report/assumed/file-paths.ts',
    edit: ["? 'initial-file' : 'host'", "? 'host' : 'host'"],
    caughtBy: [['checker/report/assumed/files.test.ts', 'is doubted with settings, since run creates none']],
  },
  {
    name: 'shared-id-undoubted',
    promise: 'An ok says if the real constants give two processes one id.',
    file: 'runtime/launch/planning/notes.ts',
    edit: ['owners.set(process.self, process);', ''],
    caughtBy: [['cli/check-departures.test.ts', 'may have one id twice, of which run warns too']],
  },
  {
    name: 'absent-process-undoubted',
    promise: 'An ok says if it may depend on a process that the settings do not start.',
    file: 'checker/report/assumed/index.ts',
    edit: ['  absentProcessNotes,\n', ''],
    caughtBy: [['checker/report/assumed/absent-processes.test.ts', 'is doubted in a check of deadlocks']],
  },
  {
    name: 'refused-start-undoubted',
    promise: 'An ok says if run would not start with the settings.',
    file: 'runtime/launch/running/rehearsal.ts',
    edit: ['await node.bind(addresses, []).catch(refuseOn(name))', 'void [name, node]'],
    caughtBy: [['cli/check-start.test.ts', 'two durations for one timer']],
  },
  {
    name: 'departure-undoubted',
    promise: 'An ok says if the settings connect other processes than the model does.',
    file: 'runtime/launch/running/rehearsal.ts',
    edit: ['return departuresOf(deployment);', 'return departuresOf(deployment).slice(1);'],
    caughtBy: [['cli/check-departures.test.ts', 'a name for one user of mailboxes']],
  },
  {
    name: 'infinite-set-undoubted',
    promise: 'An ok says if a step would store a set that is too large for that.',
    file: 'checker/report/assumed/infinite-sets.ts',
    edit: ['if (bytes < mostBytes)', 'if (bytes > mostBytes)'],
    caughtBy: [['checker/report/assumed/infinite-sets.test.ts', 'in a persistent variable']],
  },
  {
    name: 'wide-input-undoubted',
    promise: 'An ok says if an input may have a value that the next resource refuses.',
    file: 'checker/report/assumed/wide-inputs.ts',
    edit: ["isRun ? 'wide-input' : 'host'", "'host'"],
    caughtBy: [
      ['checker/report/assumed/wide-inputs.test.ts', 'the doubt names the value, both types and the write'],
    ],
  },
  {
    name: 'last-message-undoubted',
    promise: 'An ok says if a node may exit before its last message has arrived.',
    file: 'checker/report/assumed/last-messages.ts',
    edit: ["note('last-message', text)", "note('host', text)"],
    caughtBy: [['checker/report/assumed/last-messages.test.ts', 'a node that finishes with an answer is']],
  },
  {
    name: 'dying-node-undoubted',
    promise: 'An ok says if a node that dies may reach only some of its receivers.',
    file: 'checker/report/assumed/dying-nodes.ts',
    edit: ['.size < 2', '.size < 3'],
    caughtBy: [
      [
        'checker/report/assumed/dying-nodes.test.ts',
        'a broadcast of a process that may die is doubted, and a restart shows why',
      ],
    ],
  },
  {
    name: 'claimed-order-undoubted',
    promise: 'An ok says if a claimed mailbox keeps one order among several senders.',
    file: 'checker/report/assumed/claimed-mailboxes.ts',
    edit: ['count > 1 &&', 'count > 2 &&'],
    caughtBy: [
      [
        'checker/report/assumed/claims.test.ts',
        'is doubted if one queue hides a message that overtakes another',
      ],
    ],
  },
  {
    name: 'set-text-undoubted',
    promise: 'An ok says if a program may write a stored set otherwise than its model.',
    file: 'checker/report/assumed/set-texts.ts',
    edit: ['followsInitialValues: true', 'followsInitialValues: false'],
    caughtBy: [['checker/report/assumed/set-texts.test.ts', 'a text of a stored set is doubted: %s, %s']],
  },
  {
    name: 'real-overflow-undoubted',
    promise: 'An ok says if the real constants may overflow.',
    file: 'checker/report/assumed/magnitudes.ts',
    edit: ['sizes.set(variable, realTime)', 'sizes.set(variable, 1)'],
    caughtBy: [['cli/real-magnitudes.test.ts', '%s is doubted']],
  },
  {
    name: 'lone-process-undoubted',
    promise: 'An ok says if the model has one process where the program has several that share something.',
    file: 'checker/report/assumed/lone-processes.ts',
    edit: ['count < 2', 'count < 4'],
    caughtBy: [['cli/lone-processes.test.ts', 'a lone process is doubted if the real ones share %s']],
  },
  {
    name: 'unlisted-error-without-invariants',
    promise: 'An ok says if an invariant breaks at an error that its task does not list.',
    file: 'checker/unlisted-error-invariants.ts',
    edit: ["result === 'invariant' || result === 'property' ? violated : undefined", 'undefined'],
    caughtBy: [['checker/report/assumed/tasks.test.ts', 'is doubted if it breaks the claim: %j']],
  },
  {
    name: 'late-clock-undoubted',
    promise: 'An ok says if a claim breaks once a process reads a shared clock later than the others.',
    file: 'checker/late-start-states.ts',
    edit: ['stillWaiting.length > 0 &&', 'stillWaiting.length < 0 &&'],
    caughtBy: [
      ['checker/report/assumed/late-clocks.test.ts', 'is doubted if a duty arose before the late start: %s'],
    ],
  },
  {
    name: 'shared-directory-undoubted',
    promise: 'An ok says if the settings give two file systems one directory.',
    file: 'checker/report/assumed/shared-directories.ts',
    edit: ['variable === undefined ? one === other :', 'variable === undefined ? true :'],
    caughtBy: [
      ['checker/report/assumed/files.test.ts', 'are doubted if two file systems get one: %s with %s'],
    ],
  },
  {
    name: 'given-path-undoubted',
    promise: 'An ok with settings says if callers choose the paths of files.',
    file: 'checker/report/assumed/given-paths.ts',
    edit: ['return doubted.includes(name)', 'return false'],
    caughtBy: [
      [
        'checker/report/assumed/files.test.ts',
        'is a doubt with settings, since run has no host that could test it',
      ],
    ],
  },
];
