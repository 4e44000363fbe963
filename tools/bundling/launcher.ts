/** Starts one of the scripts in dist/programs. This file becomes both the command and the entry of a search thread. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { cachedScript } from './code-cache.ts';

/** program.ts defines these: the folder of the scripts, relative to this file, and which entry this is. */
declare const PROGRAMS: string;
declare const IS_WORKER: boolean;

/** Most runs never call these modules, which are slow to load. */
const deferred = /^(?:node:)?(?:child_process|crypto|perf_hooks|readline|worker_threads)$/;

function load(id: string): unknown {
  const now = (): Record<string | symbol, unknown> => module.require(id);
  return deferred.test(id) ? new Proxy({}, { get: (_, name) => now()[name] }) : now();
}

const args = process.argv.slice(2);
const alone = args.some((word) => word.startsWith('--program')) ? [] : ['check', 'compile'];
const name = IS_WORKER ? 'worker' : (alone.find((verb) => verb === args[0]) ?? 'main');
const filename = join(__dirname, PROGRAMS, `${name}.cjs`);
const { script, save } = cachedScript(name, filename, args.join(' '));
// A thread is terminated without an exit event, so it announces the end of its search.
process.once(IS_WORKER ? 'searched' : 'exit', save);
script.runInThisContext()(load, pathToFileURL(filename).href);
