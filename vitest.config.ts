import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Loading the sources takes as long as most tests, so each worker loads them only once per group. */
const groups = {
  compiler: ['test/{compiler,naive,runtime/tla}/**/*.test.ts'],
  checker: ['test/{language,checker,conformance,specs,simulation}/**/*.test.ts'],
  cli: ['test/{bench,cli,editor,package,systems,web}/**/*.test.ts', 'test/docs/{deviations,links}.test.ts'],
  resources: ['test/runtime/{kernel,net,node,resources,schema,testing,tracing}/**/*.test.ts'],
};

export default defineConfig({
  // Not in node_modules, which several checkouts may share.
  cacheDir: 'tmp/vite',
  resolve: {
    alias: [
      { find: 'mpcal-ts/runtime/generated', replacement: at('./runtime/generated.ts') },
      { find: 'mpcal-ts/runtime', replacement: at('./runtime/index.ts') },
      { find: 'mpcal-ts/checker', replacement: at('./checker/index.ts') },
      { find: 'mpcal-ts/testing', replacement: at('./simulation/index.ts') },
      { find: /^mpcal-ts$/, replacement: at('./compiler/index.ts') },
    ],
  },
  test: {
    // By default vitest leaves one core free, which would halve a two-core machine.
    maxWorkers: '100%',
    testTimeout: 30_000,
    hookTimeout: 30_000,
    globalSetup: 'test/global-setup.ts',
    // chevrotain has some 700 small files, which take half a second to load.
    deps: { optimizer: { ssr: { enabled: true, include: ['chevrotain'] } } },
    projects: [
      ...Object.entries(groups).map(([name, include]) => ({
        extends: true as const,
        test: {
          name,
          include,
          isolate: false,
          setupFiles: ['test/fresh-registers.ts', 'test/bundled-threads.ts'],
        },
      })),
      {
        extends: true,
        test: { name: 'apart', include: ['test/**/*.test.ts'], exclude: Object.values(groups).flat() },
      },
    ],
  },
});
