import { fileURLToPath } from 'node:url';
import { runProgram } from '../../cli/program.ts';
import { checkedModels, walkedModels } from '../specs/models.ts';

/** One run of `check` or `simulate`. */
export interface Exploration {
  readonly command: 'check' | 'simulate';
  readonly config: string;
  readonly result: string;
  readonly distinct: number;
  readonly generated: number;
  readonly coverage: readonly { readonly label: string; readonly taken: number }[];
}

/** Checks the quick models of a system and simulates one. `make mc` and `make sim` run the rest. */
export async function explore(system: string): Promise<readonly Exploration[]> {
  const found: Exploration[] = [];
  for (const model of checkedModels)
    if (model.system === system && model.isQuick && model.result === 'ok')
      found.push(await run('check', system, model.config, []));
  const walked = walkedModels.find((model) => model.system === system)?.config ?? 'MC.cfg';
  return [...found, await run('simulate', system, walked, ['--num', '50', '--depth', '400', '--seed', '1'])];
}

async function run(
  command: Exploration['command'],
  system: string,
  config: string,
  options: readonly string[],
): Promise<Exploration> {
  const output = { out: '', error: '' };
  const code = await runProgram(
    [
      command,
      `${system}.tla`,
      '-c',
      `models/${config}`,
      '--json',
      '--coverage',
      '--no-warnings',
      '--workers',
      '1',
      ...options,
    ],
    {
      out: (text) => (output.out += text),
      error: (text) => (output.error += text),
      color: false,
      workingDirectory: fileURLToPath(new URL(`../../specs/${system}`, import.meta.url)),
    },
  );
  if (code !== 0)
    throw new Error(`${command} of ${system} with ${config} failed:\n${output.error}${output.out}`);
  return { ...(JSON.parse(output.out) as Exploration), command, config };
}
