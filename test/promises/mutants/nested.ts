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
      ['runtime/resources/nested/progress.test.ts', 'a step commits beside busy rivals, although %s'],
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
      ['runtime/resources/nested/progress.test.ts', 'a step commits beside busy rivals, although %s'],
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
    edit: ['.every(Boolean) && !this.mustRestart(section);', '.every(Boolean);'],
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
];
