import type { CodeMutant } from '../mutant.ts';

export const raftkvsClientMutants: readonly CodeMutant[] = [
  {
    name: 'feed-skips-revision',
    promise: 'A watch gives every change.',
    file: 'systems/raftkvs/client/feed.ts',
    edit: ['Math.max(poll.next, revision + 1)', 'Math.max(poll.next, revision + 2)'],
    caughtBy: [
      [
        'systems/raftkvs/feed.test.ts',
        'gives each watcher every change once and in order, whenever messages arrive',
      ],
    ],
  },
  {
    name: 'feed-ignores-gap',
    promise: 'A watch beyond the history gets an error.',
    file: 'systems/raftkvs/client/feed.ts',
    edit: ['nextOf(member) < first)', 'nextOf(member) < 0)'],
    caughtBy: [
      [
        'systems/raftkvs/feed.test.ts',
        'gives each watcher every change once and in order, whenever messages arrive',
      ],
    ],
  },
  {
    name: 'cut-batch-overlaps',
    promise: 'Each operation of a batch takes effect once.',
    file: 'systems/raftkvs/client/packer.ts',
    edit: ['callers.slice(results.length)', 'callers.slice(results.length - 1 || 1)'],
    caughtBy: [
      ['systems/raftkvs/client-failures.test.ts', 'are sent again from the first that has no result'],
    ],
  },
  {
    name: 'lease-signal-late',
    promise: "A lease's signal aborts before the cluster can let it expire.",
    file: 'systems/raftkvs/client/leases.ts',
    edit: ['validShare = 9 / 10', 'validShare = 3 / 2'],
    caughtBy: [
      [
        'systems/raftkvs/leases.test.ts',
        'a lease is renewed after each quarter of its time, and aborts after nine tenths',
      ],
    ],
  },
  {
    name: 'lock-overtakes',
    promise: 'A lock has one holder at a time.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['found.count === 1', 'found.count <= 2'],
    caughtBy: [
      [
        'systems/raftkvs/locks.test.ts',
        'a lock waits only for the keys under its name, and lives for ten seconds by default',
      ],
    ],
  },
  {
    name: 'lease-follows-system-time',
    promise: 'A lease never ends early, whatever the clocks do.',
    file: 'systems/raftkvs/server/parameters.ts',
    edit: ['environment: withoutTimeOfDay(environment)', 'environment'],
    caughtBy: [['systems/raftkvs/leases.test.ts', 'a change of the time of day ends no lease']],
  },
  {
    name: 'sure-revision-forgotten',
    promise: 'A recovery gives new revisions only to the writes that may be uncommitted.',
    file: 'systems/raftkvs/server/remembered.ts',
    edit: ['if (revision <= this.revision) return;', 'return;'],
    caughtBy: [
      [
        'systems/raftkvs/recovery.test.ts',
        'a write that was never committed gets a new revision in a recovery, and no other does',
      ],
    ],
  },
  {
    name: 'restore-repeats-jump',
    promise: 'A backup that is restored twice repeats no revision.',
    file: 'systems/raftkvs/server/parameters.ts',
    edit: ['timeOfDay: newClock({ environment })', 'timeOfDay: newImmutableResource(0)'],
    caughtBy: [
      [
        'systems/raftkvs/recovery.test.ts',
        'a backup that is restored twice repeats no revision, and the server says why it jumps',
      ],
    ],
  },
  {
    name: 'lock-outlasts-recovery',
    promise: 'Lock holders hear of a recovery.',
    file: 'systems/raftkvs/client/feed.ts',
    edit: ['first > revision + 1', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/recovery.test.ts',
        'a recovery from %s repeats no revision, and ends watches, leases and locks',
      ],
    ],
  },
  {
    name: 'lock-awaits-holder',
    promise: 'The lock follows its spec.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['isDescending: true', 'isDescending: false'],
    caughtBy: [
      ['systems/raftkvs/lock-conformance.test.ts', 'each run of the lock is a behaviour of its spec'],
    ],
  },
  {
    name: 'lock-watch-starts-late',
    promise: 'The lock follows its spec.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['key, known + 1, signal', 'key, known + 2, signal'],
    caughtBy: [
      ['systems/raftkvs/lock-conformance.test.ts', 'each run of the lock is a behaviour of its spec'],
    ],
  },
  {
    name: 'shared-poll-ends-all',
    promise: 'A large delete ends no watch of other keys.',
    file: 'systems/raftkvs/client/feed.ts',
    edit: ['isRecovery || covers(range, poll.range)', 'true'],
    caughtBy: [
      ['systems/raftkvs/feed.test.ts', 'ends only the watchers whose own keys a large delete has touched'],
    ],
  },
  {
    name: 'lone-survivor-ignored',
    promise: 'After a recovery, running watchers and lock holders get an error.',
    file: 'systems/raftkvs/client/cluster-choice.ts',
    edit: ['foreign.some(isHeir)', 'false'],
    caughtBy: [
      [
        'systems/raftkvs/recovery.test.ts',
        'running clients notice a recovery that leaves one server of three',
      ],
    ],
  },
  {
    name: 'former-cluster-forgotten',
    promise: 'Revisions jump after every directory was emptied.',
    file: 'systems/raftkvs/server/founding.ts',
    edit: ['this.show(true)', 'this.show(false)'],
    caughtBy: [
      [
        'systems/raftkvs/recovery.test.ts',
        'a cluster that has lost all directories repeats no revision, if one note is left',
      ],
    ],
  },
  {
    name: 'deposed-leader-trusted',
    promise: 'A lock outlasts an election beside large writes.',
    file: 'systems/raftkvs/client/leader-detectors.ts',
    edit: ['show(true)', 'show(false)'],
    caughtBy: [
      ['systems/raftkvs/locks.test.ts', 'large writes and a lock move on from a leader that is cut off'],
    ],
  },
];
