import type { CodeMutant } from '../mutant.ts';

const folder = 'runtime/node/instances';
const [requests, resuming] = [`${folder}/requests.test.ts`, `${folder}/resuming.test.ts`];

export const instancesMutants: readonly CodeMutant[] = [
  {
    name: 'instance-start-unsynced',
    promise: 'A method resolves once its change is on disk.',
    file: `${folder}/share.ts`,
    edit: ['record.synced().then(() => standing === undefined)', 'standing === undefined'],
    caughtBy: [[requests, 'resolves once the instance is on disk']],
  },
  {
    name: 'instance-leaves-with-calls',
    promise: 'The spec may keep the id of a call, and answer later.',
    file: `${folder}/stay.ts`,
    edit: [' && !this.hasCalls', ''],
    caughtBy: [[requests, 'keeps the instance in memory until it has been answered or given up']],
  },
  {
    name: 'instance-forgets-own-resource',
    promise: 'An instance stays running if a resource of its own would forget something.',
    file: `${folder}/stay.ts`,
    edit: ['if (!own.every(isRenewable)) return undefined;', 'own.every(isRenewable);'],
    caughtBy: [[resuming, 'stays in memory if a resource of its own would forget something']],
  },
  {
    name: 'instance-deadline-unnoted',
    promise: 'A waiting instance is woken by its deadline.',
    file: `${folder}/share.ts`,
    edit: ['this.sweeps[standing.status]?.note(standing.time);', 'return;'],
    caughtBy: [[resuming, 'leaves memory, and comes back at its deadline']],
  },
  {
    name: 'instance-ignores-constants',
    promise: 'If a constant has changed, the node resumes every waiting instance once.',
    file: `${folder}/program.ts`,
    edit: ['[code, version, texts, operators]', '[code, version, operators]'],
    caughtBy: [[resuming, 'gets the deadline of a changed constant']],
  },
  {
    name: 'instance-unfit-for-good',
    promise: 'Every start of the program tries again an instance whose state did not fit.',
    file: `${folder}/residents.ts`,
    edit: ['errorOf(thrown), unfit)', 'errorOf(thrown), undefined)'],
    caughtBy: [[resuming, 'is rolled back by starting the old program']],
  },
  {
    name: 'instance-migrates-newer',
    promise: 'A state with a higher version is never migrated.',
    file: 'runtime/kernel/durable-state/migration.ts',
    edit: ['resumer.isInstance && state.version > resumer.version', 'false'],
    caughtBy: [[resuming, 'is never given to the migrate of an older one']],
  },
  {
    name: 'instance-value-fails-store',
    promise: 'A failure ends only its own instance.',
    file: 'runtime/kernel/durable-state/keeper.ts',
    edit: ['if (found !== undefined) throw found.problem;', 'void found;'],
    caughtBy: [[requests, 'by %s parks that instance at its last commit']],
  },
  {
    name: 'instance-starts-task-in-grace',
    promise: 'No task starts during the grace period.',
    file: `${folder}/share.ts`,
    edit: ['this.residents.isHeld = true;', ''],
    caughtBy: [[resuming, 'takes its result in a grace period, and starts no other task']],
  },
];
