import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { reasonOf } from '../runtime/kernel/errors.ts';
import { SimulationFailure } from './errors.ts';
import type { Problem } from './errors.ts';
import type { Judge, Verdict } from './judge.ts';
import type { RunResult } from './run.ts';

const mostOutputLines = 8;

export interface Finding {
  /** The run with the fewest faults that still fails. */
  readonly run: RunResult;
  readonly problem: Problem;
  /** The number of faults before shortening. */
  readonly faultCount: number;
}

/** Writes the logs and the page, and builds the error that the user reads. */
export function failureOf(
  { run, problem, faultCount }: Finding,
  judge: Judge,
  directory = tmpdir(),
): SimulationFailure {
  const { seed, schedule, output } = run;
  const { problem: rejection, notes } =
    problem.code === 'SPEC_VIOLATED' ? { problem, notes: [] } : verdictOn(run, judge);
  const left = schedule.length < faultCount ? `, shortened from ${faultCount}` : '';
  const lines = [
    `The simulation fails with seed ${seed}${seed === 0 ? ', which has no random faults' : ''}.`,
    problem.message,
    ...(rejection === undefined || rejection === problem
      ? []
      : ['', 'The spec rejects this run too:', rejection.message]),
    ...(notes.length === 0 ? [] : ['', "The validator's notes:", ...notes.map((note) => `  ${note}`)]),
    '',
    schedule.length === 0 ? 'It fails without any fault.' : `Faults${left}:`,
    ...schedule,
    ...(output.length === 0 ? [] : ['', 'Last output:', ...output.slice(-mostOutputLines)]),
    '',
  ];
  let page: string | undefined;
  try {
    if (run.sections > 0) page = writeFolder(directory, run, judge.pageOf(run, problem, rejection));
    if (page !== undefined) lines.push(`Page, beside the logs: ${page}`);
  } catch (error) {
    lines.push(`The page could not be written: ${reasonOf(error)}`);
  }
  lines.push(`To run only this seed, set MPCAL_SEED=${seed}.`);
  return new SimulationFailure({ ...problem, message: lines.join('\n') }, { seed, schedule, page });
}

/** The validator often finds the cause of another failure. Its own errors must not hide that failure. */
function verdictOn(run: RunResult, judge: Judge): Verdict {
  try {
    const verdict = judge.verdictOn(run);
    // The validator rejects every run in which an archetype fails, so that would only repeat the failure.
    return run.problem?.code === 'NODE_FAILED'
      ? { notes: verdict.problem?.report?.notes ?? verdict.notes }
      : verdict;
  } catch {
    return { notes: [] };
  }
}

function writeFolder(directory: string, { seed, logs }: RunResult, html: string): string {
  mkdirSync(directory, { recursive: true });
  const folder = mkdtempSync(resolve(directory, `mpcal-seed-${seed}-`));
  for (const [name, text] of Object.entries({ ...logs, 'run.html': html }))
    writeFileSync(join(folder, name), text);
  return join(folder, 'run.html');
}
