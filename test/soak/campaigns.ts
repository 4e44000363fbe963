import { globSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';

/** Tests that take their random choices from SEED, and their size from COUNT. */
export interface Campaign {
  readonly name: string;
  /** Test files, or one script. */
  readonly files: readonly string[];
  /** The COUNT of one round, which should take about a minute or less. Without it, the tests use their default. */
  readonly count?: number;
  /** An environment variable without which the campaign cannot run. */
  readonly needs?: string;
  readonly env?: NodeJS.ProcessEnv;
}

const raftkvs = 'test/systems/raftkvs';
const postgresFaults = { files: ['test/runtime/postgres/faults.postgres.ts'], count: 12 };

const named: readonly Campaign[] = [
  { name: 'fuzz', files: ['test/fuzz/run.ts'], count: 5000 },
  {
    name: 'fuzz-net',
    files: ['test/runtime/net/random-frames.long.ts', `${raftkvs}/random-messages.long.ts`],
    count: 100_000,
  },
  { name: 'fuzz-http', files: [`${raftkvs}/http-limits.long.ts`], count: 20_000 },
  { name: 'fuzz-grpc', files: [`${raftkvs}/etcd-fuzz.long.ts`], count: 20_000 },
  { name: 'slow-branches', files: ['test/runtime/kernel/slow-branches.test.ts'], count: 200 },
  { name: 'locked-branches', files: ['test/runtime/kernel/locked-branches.test.ts'], count: 200 },
  { name: 'idle-choices', files: ['test/agreement/idle-choices.test.ts'], count: 1000 },
  { name: 'nested-sharing', files: ['test/runtime/resources/nested/random-sharing.test.ts'], count: 200 },
  { name: 'mailbox-schedules', files: ['test/runtime/net/promise.test.ts'], count: 200 },
  {
    name: 'raftkvs-faults',
    files: [
      `${raftkvs}/simulation.long.ts`,
      `${raftkvs}/small-limits.long.ts`,
      `${raftkvs}/workload.long.ts`,
    ],
    count: 4,
  },
  { name: 'raftkvs-neighbours', files: [`${raftkvs}/neighbours.long.ts`], count: 1 },
  { name: 'raftkvs-recoveries', files: [`${raftkvs}/recovery.test.ts`], count: 10 },
  { name: 'raftkvs-survivors', files: [`${raftkvs}/random-survivors.test.ts`], count: 30 },
  { name: 'raftkvs-outages', files: [`${raftkvs}/outages.test.ts`], count: 40 },
  { name: 'raftkvs-locks', files: [`${raftkvs}/lock-conformance.test.ts`], count: 300 },
  {
    name: 'crdt-faults',
    files: [
      'test/runtime/resources/crdt/crdt.long.ts',
      'test/runtime/resources/nested/nested-archetype.long.ts',
      'test/systems/cart/cart.long.ts',
    ],
    count: 30,
  },
  {
    name: 'replication-faults',
    files: [
      'test/runtime/resources/replicated/faults.long.ts',
      'test/systems/counter/counter.long.ts',
      'test/systems/pbstore/pbstore.long.ts',
    ],
    count: 30,
  },
  {
    name: 'races',
    files: [
      `${raftkvs}/cluster.race.ts`,
      `${raftkvs}/mixed-faults.race.ts`,
      `${raftkvs}/workload.race.ts`,
      `${raftkvs}/http-failures.long.ts`,
      'test/systems/jobqueue/kills.race.ts',
      'test/systems/orders/kills.race.ts',
    ],
  },
  { name: 'instance-faults', files: ['test/checker/conformance/instances/simulated.test.ts'], count: 250 },
  { name: 'postgres-faults', ...postgresFaults },
  {
    name: 'postgres-18-faults',
    ...postgresFaults,
    needs: 'POSTGRES_18_BIN',
    env: { POSTGRES_BIN: process.env['POSTGRES_18_BIN'] },
  },
  { name: 'random-specs', files: ['test/checker/model/packed/random-specs.long.ts'], count: 20 },
  { name: 'random-systems', files: ['test/agreement/run.ts'], count: 250 },
  { name: 'random-settings', files: ['test/agreement/settings/agreement.test.ts'], count: 1000 },
  { name: 'random-changes', files: ['test/agreement/changes/changes.test.ts'], count: 100 },
  { name: 'random-reductions', files: ['test/checker/reduction/random.long.ts'], count: 300 },
  { name: 'random-expressions', files: ['test/naive/random.long.ts'], count: 500 },
  { name: 'random-liveness', files: ['test/checker/liveness/random.long.ts'], count: 100 },
  { name: 'random-logs', files: ['test/checker/conformance/search/search.test.ts'], count: 2000 },
  { name: 'oracle-editor', files: ['test/editor/answers.long.ts'], count: 10 },
  {
    name: 'random-pluscal',
    files: ['test/checker/differential/live.tlc.ts'],
    count: 50,
    needs: 'TLA2TOOLS_JAR',
  },
  {
    name: 'random-temporal',
    files: ['test/checker/differential/temporal.tlc.ts'],
    count: 100,
    needs: 'TLA2TOOLS_JAR',
  },
  { name: 'random-tla', files: ['test/checker/as-in-tlc.tlc.ts'], count: 10, needs: 'TLA2TOOLS_JAR' },
];

/** One campaign for each subject of test/endurance. Its count is the number of turnovers. */
const endurance = readdirSync(new URL('../endurance/subjects', import.meta.url))
  .map((file) => basename(file, '.ts'))
  .map((subject): Campaign => ({
    name: `endurance-${subject}`,
    files: ['test/endurance/run.ts'],
    count: 20,
    env: { SUBJECT: subject },
  }));

/** The projects of vitest.config.ts that need nothing but Node, TLC or PostgreSQL. */
const projects = ['test', 'long', 'race', 'tlc', 'postgres'];

const projectsOf = (file: string): readonly string[] =>
  projects.filter((name) => file.endsWith(`.${name}.ts`));

/** The named campaigns, and one for each other test file that takes a seed, so that none is forgotten. */
export function campaignsIn(root: string): Campaign[] {
  // The pattern skips hidden folders, which other tests create and delete meanwhile.
  const others = globSync('**/*.ts', { cwd: join(root, 'test') })
    .toSorted()
    .map((path) => `test/${path.replaceAll(sep, '/')}`)
    .filter((file) => projectsOf(file).length > 0 && !named.some(({ files }) => files.includes(file)))
    .filter((file) => /process\.env\['SEED'\]|\bcampaign\(/u.test(readFileSync(join(root, file), 'utf8')))
    .map((file) => ({
      name: file,
      files: [file],
      ...(file.endsWith('.tlc.ts') && { needs: 'TLA2TOOLS_JAR' }),
    }));
  return [...named, ...endurance, ...others];
}

/** The campaign of this name. If there is none, the family whose names begin with it and a dash. */
export function campaignsNamed(wanted: string, all: readonly Campaign[]): Campaign[] {
  const exact = all.filter(({ name }) => name === wanted);
  return exact.length > 0 ? exact : all.filter(({ name }) => name.startsWith(`${wanted}-`));
}

/** The arguments with which Node runs a campaign from the repository's root. */
export function argumentsOf({ files }: Campaign): string[] {
  const flags = [...new Set(files.flatMap(projectsOf))].map((project) => `--project=${project}`);
  return flags.length === 0
    ? ['--import', 'tsx', ...files]
    : ['node_modules/vitest/vitest.mjs', 'run', ...flags, ...files];
}
