import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import type { TestUserConfig } from 'vitest/config';
import { MemoryTestsFirst } from './test/loading/order.ts';

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const root = at('.').replace(/[^\w/]/g, '\\$&');
const sources = new RegExp(
  `^${root}(catalogue|checker|cli|compiler|generated|runtime|simulation|systems|tools/editor|test/specs/\\.compiled-\\w+)/.*\\.ts$`,
);

/** The settings of the files `*.test.ts`. */
const ordinary = {
  // Loading the sources takes as long as most tests, so each worker loads them only once.
  isolate: false,
  setupFiles: ['shared-worker', 'bundled-threads', 'slowdown'].map((name) => `test/loading/${name}.ts`),
  // Extra certificates slow down every start of Node, and these tests reach nothing but loopback.
  env: { NODE_EXTRA_CA_CERTS: '' },
};

const withBulk = readdirSync(at('test'), { recursive: true, encoding: 'utf8' })
  .map((path) => `test/${path.replaceAll('\\', '/')}`)
  .filter((path) => path.endsWith('.test.ts') && readFileSync(at(path), 'utf8').includes("/bulk.ts'"));

const slow = { testTimeout: 900_000, maxConcurrency: 2 };
const oracle = ['test/checker/oracle.long.ts'];

/** The long tests that CI has no time for. Most try other tests against defects, try large sizes, or wait for real programs. */
const beyondCi = [
  'checker/session/against-tlc',
  'cli/check-sizes',
  'cli/stopping',
  'compiler/pluscal/states',
  'conformance/bindings',
  'docs/from-the-spec',
  'editor/answers',
  'endurance/planted-leaks',
  'runtime/node/instances/crashes',
  'lint/architecture',
  // CI runs this one at its end, after a fresh build.
  'package/pack',
  'promises/runner',
  'simulation/resource-crashes',
  'specs/mutants/mutants',
  'systems/closing',
  'systems/raftkvs/client-scripts',
  'systems/raftkvs/etcd-fuzz',
  'systems/raftkvs/http-failures',
  'systems/raftkvs/http-limits',
  'systems/raftkvs/lock-command',
  'systems/raftkvs/mutants',
  'systems/raftkvs/neighbours',
  'systems/raftkvs/one-cluster',
  'systems/raftkvs/small-limits',
  'systems/raftkvs/workload',
].map((name) => `test/${name}.long.ts`);

/** CI holds a floor for the branch coverage of these folders. */
const withFloor = ['runtime/kernel', 'runtime/node', 'runtime/launch'];
const floorPercent = 90;

/** The tests that count for that floor. All of `make test` would take CI too long under coverage. */
const coveringTests = [
  'runtime/{kernel,node,assumptions,tracing}/**/*',
  'runtime/resources/{nested,calls}/*',
  'runtime/resources/{in-contexts,host-values,schemas}',
  'compiler/emit/time/*',
  'launch/*',
  'agreement/settings/*',
].map((name) => `test/${name}.test.ts`);

/** The tests that run only on request, as in `vitest run --project long`. A project has the name of its suffix. */
const onRequest = {
  long: { ...slow, exclude: oracle },
  // `--exclude` does not reach into projects, so the longest file has its own.
  oracle: { ...slow, include: oracle },
  ci: { ...slow, include: ['test/**/*.long.ts'], exclude: [...oracle, ...beyondCi] },
  bulk: { ...ordinary, include: withBulk, env: { MPCAL_TEST_BULK: '1' } },
  // The dry run of stored-invoices needs Node to load the sources, which it does not under coverage.
  floor: { ...ordinary, include: coveringTests, exclude: ['**/stored-invoices.test.ts'] },
  race: slow,
  chromium: {},
  postgres: { isolate: false, globalSetup: 'test/runtime/postgres/server-setup.ts' },
  etcd: { globalSetup: 'test/systems/raftkvs/etcd-oracle/programs-setup.ts' },
  app: { ...slow, fileParallelism: false },
  tlc: {},
  editor: { testTimeout: 300_000, hookTimeout: 300_000 },
};

const v8Flags = [
  // Each collection of the young generation is slow in a worker that has loaded everything.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
];

/** Node loads the sources, and Vite only the tests. Coverage and the mutants need Vite for both. */
const loading = process.argv.includes('--coverage')
  ? {}
  : {
      execArgv: [...v8Flags, '--import', new URL('test/loading/register.js', import.meta.url).href],
      server: { deps: { external: [sources] } },
    };

export const ordinaryProject = { include: ['test/**/*.test.ts'], ...loading, ...ordinary };

/** `--project` replaces this default. */
const quick: Pick<TestUserConfig, 'project'> = { project: ['test'] };

export default defineConfig({
  // Not in node_modules, which several checkouts may share.
  cacheDir: 'tmp/vite',
  resolve: {
    alias: [
      { find: 'mpcal-ts/runtime/generated', replacement: at('./runtime/generated.ts') },
      { find: 'mpcal-ts/runtime', replacement: at('./runtime/index.ts') },
      { find: 'mpcal-ts/postgres', replacement: at('./runtime/postgres/index.ts') },
      { find: 'mpcal-ts/checker', replacement: at('./checker/index.ts') },
      { find: 'mpcal-ts/testing', replacement: at('./simulation/index.ts') },
      { find: /^mpcal-ts$/, replacement: at('./compiler/index.ts') },
    ],
  },
  test: {
    ...quick,
    // By default vitest leaves one core free, which would halve a two-core machine.
    maxWorkers: '100%',
    sequence: { sequencer: MemoryTestsFirst },
    // These limits only end a test that hangs.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000, interval: 10 } },
    globalSetup: 'test/global-setup.ts',
    // chevrotain's many small files are slow to load.
    deps: { optimizer: { ssr: { enabled: true, include: ['chevrotain'] } } },
    coverage: {
      include: ['{runtime,checker/conformance,systems/raftkvs/client}/**/*.ts'],
      exclude: ['runtime/protocols'],
      reporter: ['text', 'html', 'json'],
      thresholds: Object.fromEntries(withFloor.map((folder) => [`${folder}/**`, { branches: floorPercent }])),
    },
    projects: [
      { extends: true, test: { name: 'test', ...ordinaryProject } },
      ...Object.entries(onRequest).map(([name, options]) => ({
        extends: true as const,
        test: { name, ...loading, include: [`test/**/*.${name}.ts`], ...options },
      })),
    ],
  },
});
