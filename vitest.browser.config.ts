import { defineConfig } from 'vitest/config';
import base from './vitest.config.ts';

const { projects: _, ...common } = base.test ?? {};

/** The tests that need Chromium: `make test-browser`. */
export default defineConfig({ ...base, test: { ...common, include: ['test/**/*.chromium.ts'] } });
