import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readLogs } from '../../../checker/index.ts';
import { counted } from '../../../checker/internals.ts';
import { InputProblem, causeOf } from '../../failures.ts';
import { pathOf } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { runRecorded } from './recorded-command.ts';
import { runSignature } from './run-signature.ts';

export interface HarvestRequest {
  readonly command: readonly string[];
  readonly runs: number;
  readonly firstSeed: number;
  readonly timeoutSeconds: number;
  readonly output: string;
}

/** `trace harvest`: keeps each distinct run and each failed one. Throws InputProblem and LogProblem. */
export async function runHarvest(
  { command, runs, firstSeed, timeoutSeconds, output }: HarvestRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  prepareFolder(output, terminal);
  const seeds = new Map<string, number>();
  let kept = 0;
  let failed = 0;
  for (let seed = firstSeed; seed < firstSeed + runs; seed += 1) {
    const name = join(output, `seed-${seed}`);
    const folder = pathOf(name, terminal);
    mkdirSync(folder);
    const ending = await runRecorded({ command, folder, seed, timeoutSeconds }, terminal).catch(
      (error: unknown) => {
        rmSync(folder, { recursive: true });
        throw error;
      },
    );
    if (ending === 'interrupt') return exitCode.interrupted;
    const logs = readLogs([folder]);
    const count = logs.reduce((sum, { events, steps }) => sum + events.length + steps.length, 0);
    const hasFailed = ending !== 0 && ending !== 'timeout';
    const remark = hasFailed
      ? `, failed with ${ending}`
      : ending === 'timeout'
        ? `, stopped after ${timeoutSeconds} s`
        : '';
    if (count === 0)
      throw new InputProblem(
        `seed ${seed}: no events${remark}. See ${join(name, 'output.txt')}.\nThe command must run archetypes, or write step logs to $MPCAL_TRACE_DIR.`,
      );
    const signature = runSignature(logs);
    const twin =
      hasFailed || logs.some(({ unread, laterSteps }) => (unread ?? laterSteps) !== undefined)
        ? undefined
        : seeds.get(signature);
    if (twin === undefined) {
      seeds.set(signature, seed);
      kept += 1;
    } else {
      rmSync(folder, { recursive: true });
    }
    if (hasFailed) failed += 1;
    terminal.out(
      `seed ${seed}: ${counted(count, 'event')}${remark}, ${twin === undefined ? `kept in ${name}` : `same as seed ${twin}`}\n`,
    );
  }
  terminal.out(
    `Kept ${kept} of ${counted(runs, 'run')}.${failed > 0 ? ` ${failed} failed; see output.txt in their folders.` : ''}\n`,
  );
  return failed > 0 ? exitCode.inputProblem : exitCode.ok;
}

/** Creates a folder for output. Throws InputProblem if it has files already. */
export function prepareFolder(name: string, terminal: Terminal): void {
  const path = pathOf(name, terminal);
  try {
    mkdirSync(path, { recursive: true });
    if (readdirSync(path).length === 0) return;
  } catch (error) {
    throw new InputProblem(`cannot create ${name}: ${causeOf(error)}`, { cause: error });
  }
  throw new InputProblem(`${name} is not empty. Remove it, or name another folder with -o.`);
}
