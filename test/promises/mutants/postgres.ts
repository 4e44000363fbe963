import type { CodeMutant } from '../mutant.ts';

const folder = 'runtime/postgres';
const tests = `${folder}/settings.postgres.ts`;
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
    file: `${folder}/committing/trouble.ts`,
    edit: ["state === '55P03' || ", ''],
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
    caughtBy: [
      [statements, 'two processes stop deadlocking over rows that each section takes in its own order'],
    ],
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
    edit: ['this.lineage.eldersVersion === own', 'true'],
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
    edit: ['badgeOf(lockClass, self)', 'badgeOf(0, self)'],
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
];
