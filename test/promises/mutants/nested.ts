import type { CodeMutant } from '../mutant.ts';

export const nestedMutants: readonly CodeMutant[] = [
  {
    name: 'nested-shares-transaction',
    promise: 'A transaction belongs to one section.',
    file: 'runtime/resources/nested/transaction.ts',
    edit: [' && this.section === section', ''],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        "does not continue a younger section's transaction when it takes the resource",
      ],
    ],
  },
  {
    name: 'nested-youngest-first',
    promise: 'The section that has waited longest gets the transaction first.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: ['this.holder.rankAt(this) <', 'this.holder.rankAt(this) >'],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        'gets the transaction after those that have waited longer',
      ],
    ],
  },
  {
    name: 'nested-lease-stays-short',
    promise: 'A step commits, however slowly its nested archetypes answer.',
    file: 'runtime/resources/nested/section.ts',
    edit: ['earlier) + 1', 'earlier)'],
    caughtBy: [
      [
        'runtime/resources/nested/progress.test.ts',
        'a step commits every few seconds, although each of its two resources answers slowly',
      ],
    ],
  },
  {
    name: 'nested-lease-ends-in-queue',
    promise: 'A step commits, however long it waits for the processor.',
    file: 'runtime/resources/nested/section.ts',
    edit: ['this.stalled.size > 0 || this.wasJustDelayed()', 'this.stalled.size > 0'],
    caughtBy: [['runtime/resources/nested/progress.test.ts', 'a step commits often, although %s']],
  },
  {
    name: 'nested-lease-keeps-first-length',
    promise: 'A step gets the answers of several slow nested archetypes in the end.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: ['lease <= usedMilliseconds', 'usedMilliseconds > 0'],
    caughtBy: [
      [
        'runtime/resources/nested/progress.test.ts',
        'a step keeps a transaction for all of a lease that has grown meanwhile',
      ],
    ],
  },
  {
    name: 'nested-stalled-keeps-rank',
    promise: 'A step that gets no answer gives way at its other nested archetypes.',
    file: 'runtime/resources/nested/section.ts',
    edit: ['(this.rankWhileStalled ?? this.rank)', 'this.rank'],
    caughtBy: [['runtime/resources/nested/progress.test.ts', 'a step commits often, although %s']],
  },
  {
    name: 'nested-refused-request-unseen',
    promise: 'A request that a nested archetype never answers doubts the verdict.',
    file: 'checker/report/assumed/open-requests.ts',
    edit: ["users.get('arrived') ?? ", ''],
    caughtBy: [['checker/report/assumed/open-requests.test.ts', 'a nested archetype that %s is doubted']],
  },
  {
    name: 'nested-votes-early',
    promise: 'PRECOMMIT_REQ is sent once all nested resources have answered.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: ['(await Promise.all(replays)).every(Boolean) &&', '(await replays.at(-1)) === true &&'],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        'sends PRECOMMIT_REQ only once the other resource %s has answered too',
      ],
    ],
  },
  {
    name: 'nested-commits-outdated',
    promise: 'A section begins a new transaction if a variable that it has read changes.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: ['.every(Boolean) && !this.restartIfOutdated(section);', '.every(Boolean);'],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        'begins a new transaction if such a variable changes while its write is under way',
      ],
    ],
  },
  {
    name: 'nested-slow-write-locks',
    promise: 'A section unlocks its resources if its last writes take more than 100 ms.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: ['section.lengthenLease();\n        resolve(undefined);', 'section.lengthenLease();'],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        'unlocks its resources if its last writes take more than 100 ms',
      ],
    ],
  },
  {
    name: 'nested-doubt-forgotten',
    promise: 'Closing rejects with RESOURCE_IN_DOUBT if COMMIT_ACK is missing.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['if (this.doubt !== undefined) throw this.doubt;', ''],
    caughtBy: [
      [
        'runtime/resources/nested/guarantees.test.ts',
        'waits five seconds for COMMIT_ACK when it is told to stop, and the resource then closes in doubt',
      ],
    ],
  },
  {
    name: 'nested-fails-unconfirmed',
    promise: 'A section fails only after its writes are accepted.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['if (this.accesses.length > 0) this.doubted = this.accesses;', ''],
    caughtBy: [
      [
        'runtime/resources/nested/nested-archetype.test.ts',
        'random sections see what plain variables would give (seed %i)',
      ],
    ],
  },
  {
    name: 'nested-never-asks-again',
    promise: 'A section that awaits a value asks again.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['this.answered = attempt;', 'this.answered = undefined;'],
    caughtBy: [
      [
        'runtime/resources/nested/nested-archetype.test.ts',
        'asks once a second, and at once when a resource behind the answer changes',
      ],
    ],
  },
  {
    name: 'lock-not-inherited',
    promise: 'A step that reads a locked variable is still atomic.',
    file: 'runtime/kernel/evaluation/passed-locks.ts',
    edit: ['variable.park(heir);', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'keeps other writers out until its own slow commit has ended',
      ],
    ],
  },
  {
    name: 'hold-blocks-nested-writes',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/kernel/context.ts',
    edit: ['if (isHeld(resource)) this.observer.needsUnlocked?.(resource);', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'a hold leaves a variable unlocked once it has kept the nested archetype from writing it',
      ],
    ],
  },
  {
    name: 'restart-at-commit-uncounted',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: [
      '&& !this.restartIfOutdated(section);',
      '&& !(this.transaction.isOutdated && section.mayRestart);',
    ],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'during the slower commit of a second nested archetype',
      ],
    ],
  },
  {
    name: 'hold-ends-at-expired-answer',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: ['return isSameWay ? rationed.touched : [];', 'return [];'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'during each load of a path that changes as often',
      ],
    ],
  },
  {
    name: 'rest-denies-hold',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/kernel/evaluation/starvation-guard.ts',
    edit: [
      "if (this.wait?.isException === true && hold !== 'rationed') return undefined;",
      'if (nowMilliseconds < limits.rest.untilMilliseconds) return limits.rest;',
    ],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'during the load of a changing path, with commits of %i ms',
      ],
    ],
  },
  {
    name: 'lone-read-never-vain',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: [
      'if (this.unanswered.has(section)) section',
      'if (accesses.length > 1 && this.unanswered.has(section)) section',
    ],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'while a loop of that nested archetype keeps a variable of the step locked',
      ],
    ],
  },
  {
    name: 'locked-answer-silent',
    promise: 'A step warns if its commit gets no answer.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['this.warnings.noteWaitWithLocks(attempt, verdict);', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'if the answer to %s writes a variable of the step',
      ],
    ],
  },
  {
    name: 'passed-read-never-woken',
    promise: "Nested archetypes may read the step's shared variables.",
    file: 'runtime/kernel/context.ts',
    edit: ['this.parkedOn.push(...this.passedLocks.variables)', 'this.parkedOn.push()'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'wakes when the variable changes after that lock',
      ],
    ],
  },
  {
    name: 'heirs-never-pause',
    promise: 'Overlapping slow commits starve no step.',
    file: 'runtime/kernel/committer.ts',
    edit: ['this.currentLabel, this.touchedOrPassed()', 'this.currentLabel, this.touched'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'lets a writer in, although such loops inherit the lock from each other',
      ],
    ],
  },
  {
    name: 'second-heir-stays',
    promise: 'After a commit, its context holds no lock.',
    file: 'runtime/kernel/evaluation/passed-locks.ts',
    edit: ['if (this.heirs.has(variable)) continue;', ''],
    caughtBy: [
      ['runtime/resources/nested/shared-variables.test.ts', 'leaves no lock behind if its slow vote fails'],
    ],
  },
  {
    name: 'quiet-variable-held',
    promise: 'A hold does not block the answer that it waits for.',
    file: 'runtime/resources/nested/nested-archetype.ts',
    edit: ['!changes.hasUsed(resource) ||', 'true ||'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'and an ordinary archetype that works for it does too',
      ],
    ],
  },
  {
    name: 'used-answer-resets-vain-reads',
    promise: 'A step gets all its answers in the end.',
    file: 'runtime/resources/nested/arbiter.ts',
    edit: [
      'this.unanswered.delete(section);',
      'this.unanswered.delete(section);\n      section.vainReads = 0;',
    ],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'a step commits although its variable changes before the last of several answers',
      ],
    ],
  },
  {
    name: 'hold-blocks-nested-reads',
    promise: "Nested archetypes may read the step's shared variables.",
    file: 'runtime/kernel/committer.ts',
    edit: ['if (isHeld(variable)) return true;', 'if (isHeld(variable)) return false;'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'that keeps changing and is sent, with answers of %i ms',
      ],
    ],
  },
  {
    name: 'write-blocks-own-answer',
    promise: "Nested archetypes may read the step's shared variables.",
    file: 'runtime/kernel/committer.ts',
    edit: [' || this.observer.hasTakenRequestOf?.(owner, this) === true', ''],
    caughtBy: [['runtime/resources/nested/shared-variables.test.ts', 'of the step for %s']],
  },
  {
    name: 'read-blocks-other-answers',
    promise: "Nested archetypes may read the step's shared variables.",
    file: 'runtime/kernel/committer.ts',
    edit: ['isOnlyRead === true || ', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'of a second step, whose nested archetype reads a variable of the first',
      ],
    ],
  },
  {
    name: 'half-a-commit-seen',
    promise: 'A step that reads a locked variable is still atomic.',
    file: 'runtime/kernel/committer.ts',
    edit: ['owner.onlyRead?.includes(variable) ?? ', ''],
    caughtBy: [
      ['runtime/resources/nested/shared-variables.test.ts', 'sees no half of a commit on %s resource'],
    ],
  },
  {
    name: 'voted-write-passed',
    promise: 'A step that reads a locked variable is still atomic.',
    file: 'runtime/kernel/committer.ts',
    edit: ['?? variable.isOnlyRead?.()', '?? true'],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'does not see the old value between the vote of its resource and the commit',
      ],
    ],
  },
  {
    name: 'passed-read-goes-stale',
    promise: 'A step that reads a locked variable is still atomic.',
    file: 'runtime/kernel/committer.ts',
    edit: ['if (this.passedLocks?.areCurrent === false) agreed = false;', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'commits with the current value if a hold ends during its slow %s',
      ],
    ],
  },
  {
    name: 'decider-inherits-no-hold',
    promise: 'A step that reads a locked variable is still atomic.',
    file: 'runtime/kernel/evaluation/passed-locks.ts',
    edit: [' && !hasDecider', ''],
    caughtBy: [
      [
        'runtime/resources/nested/shared-variables.test.ts',
        'commits with the current value if a hold ends during its slow %s',
      ],
    ],
  },
];
