import { defineConfig } from 'vitest/config';
import base from './vitest.config.ts';

const { projects: _, ...common } = base.test ?? {};

/** The tests that need code-server and Neovim: `make test-editors`. */
export default defineConfig({
  ...base,
  test: { ...common, include: ['test/**/*.editor.ts'], testTimeout: 300_000, hookTimeout: 300_000 },
});
