import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/**
 * Builds dist/ when the package is installed from a git address. npm runs this twice, so an existing build is kept.
 * `npm run build` always rebuilds.
 */
if (!existsSync('dist/compiler/index.d.ts')) execSync('npm run build', { stdio: 'inherit' });
