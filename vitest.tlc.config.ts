import { defineConfig } from 'vitest/config';
import base from './vitest.config.ts';

const { projects: _, ...common } = base.test ?? {};

/** The tests that need real TLC: `make test-tlc`. */
export default defineConfig({
  ...base,
  test: { ...common, include: ['test/**/*.tlc.ts'], testTimeout: 120_000 },
});
