import type { CodeMutant } from '../mutant.ts';

const folder = 'runtime/postgres';
const tests = `${folder}/settings.postgres.ts`;
const hostSql = `${folder}/host-sql.postgres.ts`;
const connections = `${folder}/connections.postgres.ts`;
const lockTable = `${folder}/lock-table.postgres.ts`;
const statements = `${folder}/statements.postgres.ts`;

/** Their tests start a server, so they need PostgreSQL's programs. */
export const postgresMutants: readonly CodeMutant[] = [
  {
    name: 'postgres-statements-interleave',
    promise: 'The statements of two instances never interleave.',
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ['if (call !== this.calls.at(-1)) return false;', ''],
    caughtBy: [[statements, 'no update is lost if a function that usually %s goes on from what it has read']],
  },
  {
    name: 'postgres-full-lock-table-ends-member',
    promise: 'While another transaction keeps the lock table full, requests wait.',
    file: `${folder}/connection/shared-sessions.ts`,
    edit: ['new PatientMerger(listener)', 'new FlightMerger(listener)'],
    caughtBy: [[lockTable, 'requests wait for room in the lock table, and then take effect once']],
  },
  {
    name: 'postgres-transactions-overlap',
    promise: 'A name has one transaction with statements at a time.',
    file: `${folder}/committing/commit-queue.ts`,
    edit: [
      'await this.attempt(lane, next);',
      '{ this.remove(next); this.isBusy = false; await this.attempt(lane, next); }',
    ],
    caughtBy: [[hostSql, 'no later call reads a row while a function waits between its read and its write']],
  },
  {
    name: 'postgres-lock-limit-reaches-host',
    promise: "The host's statements have no limit of ours on their waits for locks.",
    file: `${folder}/connection/settings.ts`,
    edit: [
      '{ ...identity, ...others, ...backstop }',
      '{ ...identity, ...others, ...backstop, lock_timeout: 50 }',
    ],
    caughtBy: [[hostSql, 'a handler for all errors sees none while its statement waits for a lock']],
  },
  {
    name: 'postgres-lock-limit-reaches-trigger',
    promise: 'Deferred triggers have no limit of ours on their waits for locks.',
    file: `${folder}/connection/settings.ts`,
    edit: ['...planner, lock_timeout: 0, ...identity', '...planner, ...identity'],
    caughtBy: [
      [hostSql, "statements and deferred triggers have the role's lock_timeout, and the server's planner"],
    ],
  },
  {
    name: 'postgres-trigger-loses-setting',
    promise: "A deferred trigger sees its own instance's settings.",
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ['if (this.size > 1) {', 'if (false) {'],
    caughtBy: [[hostSql, 'a deferred trigger sees the setting and the role of its own instance']],
  },
  {
    name: 'postgres-busy-commit-cancelled',
    promise: 'A commit that waits for no lock has the whole time limit.',
    file: `${folder}/committing/backend.ts`,
    edit: ["when === 'in any case'", 'true'],
    caughtBy: [[hostSql, 'a shared commit is not cut short while it checks deferred constraints']],
  },
  {
    name: 'postgres-faults-add-up',
    promise: 'An instance whose statement fails does so alone.',
    file: `${folder}/committing/commit-queue.ts`,
    edit: ['if (isQuick && ', 'if (false && '],
    caughtBy: [
      [hostSql, 'healthy calls succeed among many whose statements fail, however long those take together'],
    ],
  },
  {
    name: 'postgres-temporary-table-leaks',
    promise: "A temporary table lasts for that instance's statements.",
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ["{ text: 'discard temp' }", "{ text: 'select' }"],
    caughtBy: [[hostSql, 'no instance sees the rows of another in a temporary table (%s)']],
  },
  {
    name: 'postgres-names-connect-apart',
    promise: 'The names of a storage share their connections.',
    file: `${folder}/connection/shared-sessions.ts`,
    edit: ['!names.has(name)', 'names.size === 0'],
    caughtBy: [
      [
        connections,
        'ten names take three connections, one more for their statements, and none once they are closed',
      ],
    ],
  },
  {
    name: 'postgres-one-name-twice',
    promise: 'A shard has one owner.',
    file: `${folder}/connection/shared-sessions.ts`,
    edit: ['!names.has(name)', 'names.size > 0'],
    caughtBy: [[connections, 'two nodes that use one storage for the same name divide its shards']],
  },
  {
    name: 'postgres-names-wait-together',
    promise: "A statement that waits holds up no other name's.",
    file: `${folder}/connection/lane-pool.ts`,
    edit: ['const mostLanes = 7;', 'const mostLanes = 1;'],
    caughtBy: [
      [
        connections,
        "a statement that waits for a lock holds up no other name's, and its further connection closes again",
      ],
    ],
  },
  {
    name: 'postgres-tenant-leaks',
    promise: "A setting lasts for that instance's statements.",
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ["{ text: 'reset all' }", "{ text: 'select' }"],
    caughtBy: [[statements, "a setting or a role reaches no other instance's statements"]],
  },
  {
    name: 'postgres-lane-unfenced',
    promise: 'A replaced owner cannot commit.',
    file: `${folder}/committing/fence.ts`,
    edit: ["'count(*) = cardinality($3::text[])'", "'true'"],
    caughtBy: [[statements, 'statements do not commit once another process has marked their shard']],
  },
  {
    name: 'postgres-doubt-repeated',
    promise: 'A commit in doubt is not repeated.',
    file: `${folder}/committing/backend.ts`,
    edit: ["return status === 'aborted';", 'return true;'],
    caughtBy: [[statements, 'a commit whose answer is lost with its connection is not repeated']],
  },
  {
    name: 'postgres-cancelled-commit-repeated',
    promise: 'Statements commit once.',
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ['answers.length === steps.length', 'false'],
    caughtBy: [[statements, 'a commit that is cancelled too late is not repeated']],
  },
  {
    name: 'postgres-lock-parks',
    promise: 'Passing trouble is retried.',
    file: `${folder}/committing/failure.ts`,
    edit: ['state === lockNotAvailable || ', ''],
    caughtBy: [[statements, 'passing trouble is retried, for instances and under a name']],
  },
  {
    name: 'postgres-long-lock-parks',
    promise: 'A wait for a lock parks no instance.',
    file: `${folder}/committing/backend.ts`,
    edit: ["return isBlocked === 't';", 'return false;'],
    caughtBy: [[statements, 'a lock that outlasts the time limit ends the call, and parks nobody']],
  },
  {
    name: 'postgres-stalls-add-up',
    promise: 'A call behind statements that hang ends in time.',
    file: `${folder}/committing/stall-clock.ts`,
    edit: ['> 1.5 * this.timeoutMilliseconds', '> Infinity'],
    caughtBy: [[statements, 'calls do not wait beyond the time limit behind statements that hang']],
  },
  {
    name: 'postgres-stall-fails-others',
    promise: 'An instance whose statement hangs fails alone.',
    file: `${folder}/committing/stall-clock.ts`,
    edit: ['> 1.5 * this.timeoutMilliseconds', '> 0.9 * this.timeoutMilliseconds'],
    caughtBy: [
      [statements, 'a statement that hangs after "%s" parks its instance, and the calls behind it succeed'],
    ],
  },
  {
    name: 'postgres-group-shares-limit',
    promise: 'Each function has `timeoutMilliseconds`.',
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ['this.timer.refresh();', ''],
    caughtBy: [[statements, 'each function of a shared transaction has the whole time limit']],
  },
  {
    name: 'postgres-deadlocks-recur',
    promise: 'After a deadlock, the transactions of the processes take turns.',
    file: `${folder}/committing/gate.ts`,
    edit: ['isShared: now >= this.exclusiveUntil', 'isShared: true'],
    caughtBy: [[statements, 'a transaction has the gate to itself after a deadlock']],
  },
  {
    name: 'postgres-commit-unsynced',
    promise: '`off` becomes `on` for each of our commits.',
    file: `${folder}/connection/settings.ts`,
    edit: ["'off', 'on')", "'off', 'off')"],
    caughtBy: [[tests, 'a crash loses no answered write after a reload turns synchronous_commit off']],
  },
  {
    name: 'postgres-reload-hidden',
    promise: 'A reloaded level applies from the next commit.',
    file: `${folder}/connection/settings.ts`,
    edit: ["set_config('synchronous_commit', null, true)", '${currentLevel}'],
    caughtBy: [[tests, 'each commit follows the reloaded level, with and without statements']],
  },
  {
    name: 'postgres-trigger-keeps-settings',
    promise: 'A change to a setting of ours is undone before the commit.',
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ['declare mpcal_last cursor with hold for ', ''],
    caughtBy: [[tests, 'our settings outlast the statements and their deferred triggers']],
  },
  {
    name: 'version-elder-trusted',
    promise: 'A process of 0.2.0 gets no input of another version.',
    file: 'runtime/postgres/sharing/member.ts',
    edit: ['this.versions.legacyVersion === own', 'true'],
    caughtBy: [
      [
        'runtime/postgres/versions/deployments.postgres.ts',
        'a newer version waits until it has gone, and lets it have nothing when it returns',
      ],
    ],
  },
  {
    name: 'blocked-lane-stays',
    promise: 'A process that falls silent in the middle of a request loses its locks.',
    file: 'runtime/postgres/sharing/member.ts',
    edit: ['laneTagOf(lockClass, self)', 'laneTagOf(0, self)'],
    caughtBy: [
      [
        'runtime/postgres/statements.postgres.ts',
        'a process that is cut off in the middle of a request loses %s',
      ],
    ],
  },
  {
    name: 'version-script-shares',
    promise: 'A script takes no share.',
    file: 'runtime/postgres/sharing/roster.ts',
    edit: ['!keys.includes(tags.guest)', 'true'],
    caughtBy: [
      [
        'runtime/postgres/versions/deployments.postgres.ts',
        'a script takes no share whatever its version, and says so if nobody can serve it',
      ],
    ],
  },
  {
    name: 'set-constraints-shared',
    promise: 'Each instance of a shared transaction starts afresh.',
    file: `${folder}/committing/shared-transaction.ts`,
    edit: ["this.hasSetConstraints ? 'true' : hasDeferredTriggers", 'hasDeferredTriggers'],
    caughtBy: [[hostSql, 'set constraints does not reach the statements of another instance']],
  },
];
