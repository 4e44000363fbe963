/**
 * Once a process has migrated an instance, the old program cannot take it back. So a process that is about to take over
 * first resumes the instances as a dry run, while their owners go on serving them. It writes nothing.
 */
import { StoredStateError } from '../../kernel/index.ts';
import { unfit } from '../../node/instances/record.ts';
import type { InstanceHost, InstanceRow } from '../../node/instances/table.ts';
import type { RowReader } from '../tables/rows.ts';

/** An *unfit* instance is one that its last owner could not resume. */
export interface TrialTerms {
  /** No other program is there, so the trial only tests `params`, on a few instances. */
  readonly isBrief: boolean;
  /** The present owners cannot run the unfit instances either, so those are no obstacle. */
  readonly excusesUnfit: boolean;
  /** The process has no reason to take over unless it can run one of those. */
  readonly mustRescue: boolean;
}

export interface Verdict {
  readonly hasPassed: boolean;
  /** The reason why the process must not take over. Undefined if it only has no reason to. */
  readonly obstacle?: Error;
  /** The instance that it cannot run. */
  readonly id?: string;
}

const pageSize = 256;
const sampleSize = 16;

/**
 * Tries the instances that are running or waiting, of which a few stand for all that this very program has left waiting.
 * @param last The failure of an earlier trial.
 */
export async function holdTrial(
  rows: RowReader,
  host: InstanceHost,
  { isBrief, excusesUnfit, mustRescue }: TrialTerms,
  last: Verdict | undefined,
): Promise<Verdict> {
  if (last?.id !== undefined && isStillObstacle(await rows.get(last.id), excusesUnfit)) return last;
  const failure = await failureOfParams(rows, host);
  if (failure !== undefined) return failure;
  if (isBrief) return { hasPassed: true };
  const groups: readonly Group[] = excusesUnfit ? ['fit'] : ['fit', 'unfit'];
  for (const group of groups)
    for await (const row of rowsOf(group, rows, host.program)) {
      const obstacle = await host.obstacleTo(row);
      if (obstacle !== undefined) return { hasPassed: false, obstacle, id: row.id };
    }
  if (!mustRescue) return { hasPassed: true };
  for await (const row of rowsOf('unfit', rows, host.program))
    if ((await host.obstacleTo(row)) === undefined) return { hasPassed: true };
  return { hasPassed: false };
}

/**
 * Even if the instance has moved on, the owners may bring another into the same state at any moment. So only an operator
 * clears the way, by stopping it, or the owners do, by failing to run it themselves. A missing row proves nothing, since
 * a finished instance may be deleted by itself.
 */
function isStillObstacle(row: InstanceRow | undefined, excusesUnfit: boolean): boolean {
  return row?.status !== 'stopped' && !(excusesUnfit && row?.program === unfit);
}

/** Set if `params` fails for each of the first instances. A failure for one alone may be that instance's, in every process. */
async function failureOfParams(rows: RowReader, host: InstanceHost): Promise<Verdict | undefined> {
  let failure: Verdict | undefined;
  for (const id of await rows.toResume('fit', '', '', sampleSize)) {
    const row = await rows.get(id);
    if (row === undefined) continue;
    const obstacle = await host.obstacleTo(row);
    if (obstacle === undefined) return undefined;
    // A state that does not fit says nothing of `params`, and the owners may be about to set it aside.
    if (!(obstacle.cause instanceof StoredStateError)) failure ??= { hasPassed: false, obstacle, id };
  }
  return failure;
}

type Group = Parameters<RowReader['toResume']>[0];

async function* rowsOf(group: Group, rows: RowReader, program: string): AsyncGenerator<InstanceRow> {
  for (let after: string | undefined = ''; after !== undefined;) {
    const ids: string[] = await rows.toResume(group, program, after, pageSize);
    for (const row of await Promise.all(ids.map((id) => rows.get(id)))) if (row !== undefined) yield row;
    after = ids[pageSize - 1];
  }
}
