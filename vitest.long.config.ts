import { defineConfig } from 'vitest/config';
import base from './vitest.config.ts';

const { projects: _, ...common } = base.test ?? {};

/** The long tests of `make test-slow`, `make oracle` and `make racetest`. */
export default defineConfig({
  ...base,
  test: { ...common, include: ['test/**/*.{long,race}.ts'], testTimeout: 900_000, maxConcurrency: 2 },
});
