import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** These change their process, or replace modules. */
const apart = ['test/{bundling,disruption,docs,runtime/awaiting-raft}/**/*.test.ts'];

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
      // Loading the sources takes as long as most tests, so each worker loads them only once.
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/**/*.test.ts'],
          exclude: apart,
          isolate: false,
          setupFiles: ['test/fresh-registers.ts', 'test/bundled-threads.ts'],
        },
      },
      { extends: true, test: { name: 'apart', include: apart } },
    ],
  },
});
