import { execSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageManifest, packageRoot } from '../../own-package.ts';

/**
 * Packs the running copy of mpcal-ts as an npm tarball. A new project depends on that tarball, because the package is on no registry and
 * the running copy may be in a cache that npx clears.
 */
export function packSelf(): Uint8Array {
  const root = packageRoot();
  const manifest = packageManifest();
  if (!existsSync(join(root, 'dist/runtime/index.d.ts')))
    throw new Error(`mpcal-ts is not built; run make build in ${root}`);
  const staging = mkdtempSync(join(tmpdir(), 'mpcal-ts-init-'));
  try {
    for (const name of manifest.files.filter((entry) => existsSync(join(root, entry))))
      cpSync(join(root, name), join(staging, name), { recursive: true });
    // npm runs `prepare` even with --ignore-scripts, and an installed copy has no sources to build.
    writeFileSync(join(staging, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }, undefined, 2));
    execSync('npm pack --loglevel=error --pack-destination .', { cwd: staging, stdio: 'pipe' });
    return readFileSync(join(staging, `mpcal-ts-${manifest.version}.tgz`));
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
