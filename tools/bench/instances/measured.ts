/** Starts and drives the measured processes. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { built, javaScriptOf, specCode } from '../built-package.ts';
import type { Command, Measurement, Setup } from './program.ts';

export interface Measured {
  run(command: Command): Promise<Measurement>;
  kill(): Promise<void>;
}

export type Starter = (setup: Omit<Setup, 'modules'>) => Promise<Measured>;

/** Writes the program and its spec into `folder`. */
export async function starterIn(folder: string): Promise<Starter> {
  const program = join(folder, 'program.mjs');
  const spec = join(folder, 'flows.mjs');
  writeFileSync(program, javaScriptOf(readFileSync(new URL('program.ts', import.meta.url), 'utf8')));
  writeFileSync(spec, await specCode('dist', 'instances/flows.tla'));
  const modules = { runtime: built('dist', 'runtime'), postgres: built('dist', 'runtime/postgres'), spec };
  // DBOS takes its cloud's address, a telemetry endpoint and another database from variables.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(DBOS|OTEL)_/u.test(name)),
  );
  const profiles = process.env['PROFILE_DIR'];
  const execArgv = profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profiles}`];
  return async (setup) => {
    const child = fork(program, [JSON.stringify({ ...setup, modules })], { execArgv, env });
    const exit = once(child, 'exit');
    const answer = async (): Promise<unknown> => {
      const [message] = (await Promise.race([once(child, 'message'), exit.then(() => [])])) as unknown[];
      if (message === undefined) throw new Error(`the process for ${setup.role} has ended`);
      return message;
    };
    await answer();
    return {
      run(command) {
        child.send(command);
        return answer() as Promise<Measurement>;
      },
      async kill() {
        // Only a process that exits by itself writes its profile.
        if (profiles === undefined) child.kill('SIGKILL');
        else child.disconnect();
        await exit;
      },
    };
  };
}
