/** This release and earlier ones, in the test's process and in processes of their own. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { buildSync } from 'esbuild';
import { onTestFinished } from 'vitest';
import { compile, Source } from '../../../../compiler/index.ts';
import { nodeEnvironment, openNode } from '../../../../runtime/index.ts';
import { openPostgresStorage } from '../../../../runtime/postgres/index.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { openBills } from './bills.ts';
import type { Place, Release } from './bills.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const spec = readFileSync(pathOf('bill.tla'), 'utf8');
const { newABill } = (await loadCompiled('bill', spec)) as Release;

export const present: Release = { openNode, nodeEnvironment, openPostgresStorage, newABill };

const review = 'review: with (c = api) { api := [id |-> c.id, reply |-> amount]; };';
const longer = edited(edited(spec, 'goto Done;', 'goto review;'), '\n  }\n', ` ${review} }`);

/** Its spec has a further last step, which answers one more call. */
export const reviewing: Release = {
  ...present,
  newABill: ((await loadCompiled('bill', longer)) as Release).newABill,
};

/**
 * A folder inside the project, so that its modules find `pg`. Each archive is a module of its release that exports a
 * `Release`, after `esbuild --bundle --minify --format=esm --platform=node --packages=external`.
 */
function folderWithElder(release = '0.2.0'): string {
  const folder = mkdtempSync(pathOf('../../../specs/.compiled-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/elder.mjs`, gunzipSync(readFileSync(pathOf(`release-${release}.js.gz`))));
  return folder;
}

export const loadElder = (release?: '0.3.0'): Promise<Release> =>
  import(`${folderWithElder(release)}/elder.mjs`) as Promise<Release>;

/** Closes with the test. */
export const open: typeof openBills = async (...args) => {
  const opened = await openBills(...args);
  onTestFinished(() => opened.node.close());
  return opened;
};

export interface Launcher {
  /** The processes of the present release append to this file. See recorder.ts. */
  readonly log: string;
  /** The hundreds of `member` are its version. SIGTERM closes its node. */
  launch(place: Place, member: number): Promise<ChildProcess>;
}

export function launcherOf(release: 'present' | '0.2.0'): Launcher {
  const folder = folderWithElder();
  const log = `${folder}/log`;
  const outfile = `${folder}/host.mjs`;
  const { value } = compile(new Source('bill.tla', spec), {
    fileName: 'bill.ts',
    findModule: () => undefined,
  });
  writeFileSync(`${folder}/bill.ts`, value?.typescript ?? '');
  writeFileSync(
    `${folder}/present.mjs`,
    `export * from '../../../runtime/index.ts'; export * from '../../../runtime/postgres/index.ts'; export * from './bill.ts';`,
  );
  const contents = `
    import * as release from './${release === 'present' ? release : 'elder'}.mjs';
    import { openBills } from '../../runtime/postgres/versions/bills.ts';
    import { recordMembers } from '../../runtime/postgres/versions/recorder.ts';
    const [place, member, log] = JSON.parse(process.argv[2]);
    recordMembers(log, member);
    const { node } = await openBills(release, place, Math.floor(member / 100));
    process.on('SIGTERM', () => node.close());
    console.log('ready');`;
  const runtime = pathOf('../../../../runtime');
  buildSync({
    stdin: { contents, resolveDir: folder },
    outfile,
    bundle: true,
    ...({ format: 'esm', platform: 'node', packages: 'external', logLevel: 'error' } as const),
    alias: {
      'mpcal-ts/runtime': `${runtime}/index.ts`,
      'mpcal-ts/runtime/generated': `${runtime}/generated.ts`,
    },
  });
  const launch: Launcher['launch'] = async (place, member) => {
    const child = spawn(process.execPath, [outfile, JSON.stringify([place, member, log])], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    await once(child.stdout, 'data');
    return child;
  };
  return { log, launch };
}
