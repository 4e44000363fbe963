import type { CodeMutant } from '../mutant.ts';

/** Of the commands `postgres` and `state`. Most need PostgreSQL's programs. */
export const storageToolMutants: readonly CodeMutant[] = [
  {
    name: 'copy-repeats',
    promise: 'Repeating a finished copy changes nothing.',
    file: 'runtime/postgres/copying/copy.ts',
    edit: ['if (missing.length === 0) return true;', 'if (missing.length === 0) return false;'],
    caughtBy: [
      ['cli/postgres-copy.postgres.ts', 'a repeated copy brings back no instance, even if all were deleted'],
    ],
  },
  {
    name: 'copy-overwrites',
    promise: 'A name that has data is refused.',
    file: 'runtime/postgres/copying/copy.ts',
    edit: ['`number = ${number}`', "'false'"],
    caughtBy: [['cli/postgres-copy.postgres.ts', 'a copy refuses a name that has data or a process']],
  },
  {
    name: 'copy-unverified',
    promise: 'A copy is read back and compared.',
    file: 'runtime/postgres/copying/transfer.ts',
    edit: ['fields.every(', 'fields.some('],
    caughtBy: [
      [
        'cli/postgres-copy.postgres.ts',
        'a copy that reads back differently is undone, and no node starts without it',
      ],
    ],
  },
  {
    name: 'copy-unfinished-runs',
    promise: 'Nodes refuse the names of an unfinished copy.',
    file: 'runtime/postgres/tables/tables.ts',
    edit: ['if (mark === undefined) return number;', 'return number;'],
    caughtBy: [
      [
        'cli/postgres-copy.postgres.ts',
        'a copy that reads back differently is undone, and no node starts without it',
      ],
    ],
  },
  {
    name: 'copy-source-unlocked',
    promise: 'A directory in use is refused.',
    file: 'runtime/resources/durable/level-lock.ts',
    edit: ['await symlink(path, join(folder, lockFile));', ''],
    caughtBy: [['cli/postgres-copy.postgres.ts', 'a copy refuses a directory that another process has open']],
  },
  {
    name: 'reader-opens-to-write',
    promise: 'A role that may only read cannot open a storage.',
    file: 'runtime/postgres/tables/tables.ts',
    edit: ['if (lacking !== undefined)', 'if (false)'],
    caughtBy: [['cli/postgres-tables.postgres.ts', 'a role that may not write is refused when it opens']],
  },
  {
    name: 'trial-ignores-failures',
    promise: 'The exit code is 12 if a stored state fails.',
    file: 'cli/commands/state/tally.ts',
    edit: ['fail > 0', 'fail < 0'],
    caughtBy: [
      ['cli/state-trial.test.ts', 'counts the instances that fit, and names the reason of the others'],
    ],
  },
];
