import type { CodeMutant } from '../mutant.ts';

const succession = 'runtime/postgres/versions/succession.postgres.ts';
const rules = 'runtime/postgres/versions/succession.test.ts';

export const successionMutants: readonly CodeMutant[] = [
  {
    name: 'trial-always-passes',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/trial.ts',
    edit: ['obstacle !== undefined', 'false'],
    caughtBy: [[succession, 'leaves all instances to the older process if %s']],
  },
  {
    name: 'trial-tries-its-luck',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/trial.ts',
    edit: ['last?.id !== undefined &&', 'last?.id === "" &&'],
    caughtBy: [[rules, 'a failed trial stands until the owners have set its obstacle aside']],
  },
  {
    name: 'trial-skipped-without-owners',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/succession.ts',
    edit: ['self.isTroubled || isOnlyProgram(self, peers)', 'true'],
    caughtBy: [
      [
        rules,
        'programs that start together are tried from the highest version down, and that one is the last resort',
      ],
    ],
  },
  {
    name: 'trial-counts-unfit',
    promise: 'An instance that the owners cannot run either holds up no deployment.',
    file: 'runtime/postgres/sharing/trial.ts',
    edit: ["excusesUnfit ? ['fit'] : ['fit', 'unfit']", "['fit', 'unfit']"],
    caughtBy: [[succession, 'is not held up by an instance that the older process cannot run either']],
  },
  {
    name: 'two-specs-share',
    promise: 'Two specs of one version never share the instances.',
    file: 'runtime/postgres/sharing/roster.ts',
    edit: ['parseInt(digest, 16) % span', '0'],
    caughtBy: [
      [succession, 'never share: the one that came first serves both, until its last process has gone'],
    ],
  },
  {
    name: 'unfit-not-announced',
    promise: 'A program gets its instances back from one that cannot run them.',
    file: 'runtime/postgres/sharing/candidacy.ts',
    edit: ['self.isTroubled || unfit !== undefined', 'self.isTroubled'],
    caughtBy: [[succession, 'an old process that restarts alone parks nothing, and may share with its like']],
  },
  {
    name: 'failed-owner-tries-again',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/candidacy.ts',
    edit: ['isRescued ? unfit : undefined', 'undefined'],
    caughtBy: [[succession, 'that fails only as an owner gives the instances back once, and for good']],
  },
  {
    name: 'owners-not-awaited',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/candidacy.ts',
    edit: ['this.awaited.size === 0', 'true'],
    caughtBy: [
      [succession, 'that has failed waits for the older process when both have lost their connections'],
    ],
  },
  {
    name: 'params-not-tried',
    promise: 'A process never takes an instance that it cannot run from a process that can.',
    file: 'runtime/postgres/sharing/trial.ts',
    edit: ['if (failure !== undefined) return failure;', ''],
    caughtBy: [[succession, 'a process of the same program gets no share if its params is wrong']],
  },
  {
    name: 'later-spec-parked',
    promise: 'An old process parks no instance of a later spec.',
    file: 'runtime/postgres/sharing/spec-history.ts',
    edit: ['rows.length > 0', 'false'],
    caughtBy: [[succession, 'an old process that restarts alone parks nothing, and may share with its like']],
  },
  {
    name: 'running-spec-parked',
    promise: 'A process parks no instance of a spec that has run beside it.',
    file: 'runtime/postgres/sharing/spec-history.ts',
    edit: ['this.met.has(spec)', 'false'],
    caughtBy: [
      [
        succession,
        'an old process gets no instance while a new one runs, and keeps them waiting while none does',
      ],
    ],
  },
  {
    name: 'replaced-spec-awaited',
    promise: 'An instance of a replaced spec is parked if it does not fit.',
    file: 'runtime/postgres/sharing/spec-history.ts',
    edit: ['rows.length > 0', 'true'],
    caughtBy: [[succession, 'a spec that has replaced the other parks what does not fit']],
  },
  {
    name: 'earlier-release-misled',
    promise: 'Processes of 0.3.0 share the instances with ours.',
    file: 'runtime/postgres/sharing/stale-views.ts',
    edit: ['return misled.length > 0', 'return false'],
    caughtBy: [
      [
        succession,
        'a second spec leaves no shard without an owner, and gets its share once the first has gone',
      ],
    ],
  },
  {
    name: 'earlier-release-leaves-quota',
    promise: 'Every shard has an owner beside processes of 0.3.0.',
    file: 'runtime/postgres/sharing/stale-views.ts',
    edit: ['!misled.every(isLegacy)', 'false'],
    caughtBy: [[succession, 'every shard has an owner after a rollback, although a process now stands by']],
  },
];
