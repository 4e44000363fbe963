import type { CodeMutant } from '../mutant.ts';

const folder = 'runtime/postgres';
const tests = `${folder}/settings.postgres.ts`;

/** Their tests start a server, so they need PostgreSQL's programs. */
export const postgresMutants: readonly CodeMutant[] = [
  {
    name: 'postgres-commit-unsynced',
    promise: '`off` becomes `on` for each of our commits.',
    file: `${folder}/settings.ts`,
    edit: ["'off', 'on')", "'off', 'off')"],
    caughtBy: [[tests, 'a crash loses no answered write after a reload turns synchronous_commit off']],
  },
  {
    name: 'postgres-reload-hidden',
    promise: 'A reloaded level applies from the next commit.',
    file: `${folder}/settings.ts`,
    edit: ["set_config('synchronous_commit', null, true)", '${currentLevel}'],
    caughtBy: [[tests, 'each commit follows the reloaded level, with and without statements']],
  },
  {
    name: 'postgres-trigger-keeps-settings',
    promise: 'A change to a setting of ours is undone before the commit.',
    file: `${folder}/shared-transaction.ts`,
    edit: ['declare mpcal_last cursor with hold for ', ''],
    caughtBy: [[tests, 'our settings outlast the statements and their deferred triggers']],
  },
];
