import { fileURLToPath } from 'node:url';

/** The `mpcal-ts` of `make build`, for tests that start it as a process. */
export const builtCommand = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));
