import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type * as Raftkvs from '../../../systems/raftkvs/index.ts';

// The archive is stored, because a shallow clone has no history. To make it again, run this at commit 83bd42c:
//
//   npx esbuild systems/raftkvs/index.ts --bundle --minify --format=esm --platform=node --packages=external \
//     --alias:mpcal-ts/runtime=./runtime/index.ts | gzip -9n > second-version.js.gz

// third-version.js.gz is from commit b9a74da6, with --alias:mpcal-ts/runtime/generated=./runtime/generated.ts besides.
// release-0.3.0.js.gz is from commit eb19a66d, with both aliases too.

function load(archive: string): typeof Raftkvs {
  // The module must be inside the project to find its dependencies.
  const folder = mkdtempSync(fileURLToPath(new URL('../../specs/.compiled-', import.meta.url)));
  try {
    writeFileSync(`${folder}/index.mjs`, gunzipSync(readFileSync(new URL(archive, import.meta.url))));
    return createRequire(import.meta.url)(`${folder}/index.mjs`) as typeof Raftkvs;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `mpcal-ts/raftkvs` as it was released with snapshots and membership, including its runtime. */
export const secondVersion = load('./second-version.js.gz');

/** Loads the last release without revisions. */
export const loadThirdVersion = (): typeof Raftkvs => load('./third-version.js.gz');

/** Loads 0.3.0, the last release that leaves the garbage in its directories. */
export const loadFifthVersion = (): typeof Raftkvs => load('./release-0.3.0.js.gz');
