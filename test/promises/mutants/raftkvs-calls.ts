import type { CodeMutant } from '../mutant.ts';

export const raftkvsCallMutants: readonly CodeMutant[] = [
  {
    name: 'pages-of-many-revisions',
    promise: 'All requests of a read have one revision.',
    file: 'systems/raftkvs/client/pager.ts',
    edit: ['range.revision === 0 ? first.revision : range.revision', 'range.revision'],
    caughtBy: [['systems/raftkvs/ranges.test.ts', 'all pages of a read have the revision of the first']],
  },
  {
    name: 'limit-for-each-page',
    promise: 'A read returns at most its limit.',
    file: 'systems/raftkvs/client/pager.ts',
    edit: ['Math.min(size, wanted)', 'size'],
    caughtBy: [['systems/raftkvs/ranges.test.ts', 'a read of %j with %j gives %s']],
  },
  {
    name: 'doubtful-write-repeated',
    promise: 'Every request takes effect at most once.',
    file: 'systems/raftkvs/client/lane.ts',
    edit: [' && !answer.isInDoubt', ''],
    caughtBy: [
      [
        'systems/raftkvs/client-failures.test.ts',
        'a write whose session has ended is repeated unless it is in doubt: %s',
      ],
    ],
  },
  {
    name: 'doubtful-write-refused',
    promise: 'The error code tells whether a write may have taken effect.',
    file: 'systems/raftkvs/client/failures.ts',
    edit: ["isInDoubt && failure !== 'reused'", 'false'],
    caughtBy: [
      ['systems/raftkvs/client-failures.test.ts', 'the failure %s is %s, and for a write in doubt %s'],
    ],
  },
  {
    name: 'keyed-transaction-packed',
    promise: 'Writes with an idempotency key travel alone.',
    file: 'systems/raftkvs/client/packer.ts',
    edit: ['request.once === undefined && ', ''],
    caughtBy: [['systems/raftkvs/client-failures.test.ts', 'keep the idempotency keys of their operations']],
  },
  {
    name: 'command-drops-key',
    promise: 'An idempotency key makes it safe to repeat a command.',
    file: 'systems/raftkvs/command/one-shot.ts',
    edit: ["idempotencyKey: values.text('idempotency-key'),", ''],
    caughtBy: [['systems/raftkvs/client-commands.test.ts', 'passes the idempotency key of %s on']],
  },
  {
    name: 'lock-ends-before-group',
    promise: 'The lock is held until the whole group has ended.',
    file: 'systems/raftkvs/command/lock-command.ts',
    edit: ['running.untilEmpty()', 'undefined'],
    caughtBy: [
      [
        'systems/raftkvs/lock-supervision.test.ts',
        'the lock is held until the background processes have ended',
      ],
    ],
  },
  {
    name: 'renewal-counts-from-answer',
    promise: 'A lease counts from the sending of its last confirmed renewal.',
    file: 'systems/raftkvs/client/leases.ts',
    edit: ['      this.#countFrom(sentMilliseconds);', '      this.#countFrom(clock.nowMilliseconds());'],
    caughtBy: [
      [
        'systems/raftkvs/leases.test.ts',
        'a lease is renewed after each quarter of its time, and aborts after nine tenths',
      ],
    ],
  },
  {
    name: 'repeated-entry-overtakes',
    promise: 'A lock has one holder at a time.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['entry.ok && found.count', 'found.count'],
    caughtBy: [
      ['systems/raftkvs/locks.test.ts', 'a waiter that repeats its entry keeps its place behind the holder'],
    ],
  },
  {
    name: 'guard-tests-existence',
    promise: 'A guard holds exactly as long as the lock.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['created: this.revision }', 'created: { above: 0 } }'],
    caughtBy: [
      ['systems/raftkvs/locks.test.ts', 'a write to the key of a lock neither ends it nor brings it back'],
    ],
  },
  {
    name: 'lock-waits-for-longer-name',
    promise: 'The oldest key under NAME/ holds the lock.',
    file: 'systems/raftkvs/client/locks.ts',
    edit: ['prefixRange(`${this.#name}/`)', 'prefixRange(this.#name)'],
    caughtBy: [
      [
        'systems/raftkvs/locks.test.ts',
        'a lock waits only for the keys under its name, and lives for ten seconds by default',
      ],
    ],
  },
  {
    name: 'renewal-queues',
    promise: 'Renewals of leases overtake other calls.',
    file: 'systems/raftkvs/client/connect.ts',
    edit: [', isUrgent: isRenewal', ''],
    caughtBy: [
      [
        'systems/raftkvs/connection.test.ts',
        'with one request in flight, calls keep their order, but a renewal overtakes them',
      ],
    ],
  },
  {
    name: 'previous-pair-needs-a-value',
    promise: 'An event has the previous pair, if the key existed.',
    file: 'systems/raftkvs/client/watch.ts',
    edit: ['before.version > 0', "before.value !== ''"],
    caughtBy: [['systems/raftkvs/watch.test.ts', 'has the previous pair of a key whose value was empty']],
  },
];
