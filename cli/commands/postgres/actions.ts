import { resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { reasonOf } from '../../../runtime/kernel/errors.ts';
import { copyDirectory } from '../../../runtime/postgres/copying/copy.ts';
import type { CopyReport } from '../../../runtime/postgres/copying/copy.ts';
import { Database, quotedSchema, textFault } from '../../../runtime/postgres/connection/database.ts';
import { preparationSql } from '../../../runtime/postgres/tables/definitions.ts';
import type { Preparation } from '../../../runtime/postgres/tables/definitions.ts';
import { Session } from '../../../runtime/postgres/connection/session.ts';
import { prepareTables } from '../../../runtime/postgres/tables/tables.ts';
import { withoutPasswords } from '../../failures.ts';
import { requireDataDirectory } from '../../storage/places.ts';
import type { Terminal } from '../../terminal.ts';
import { countsText, printable } from '../state/formats.ts';
import type { Action, PostgresArguments } from './arguments.ts';

/** Nobody waits to take over, so a slow moment need not end a long copy. */
const patience = { timeoutMilliseconds: 60_000, silenceMilliseconds: 60_000 };
const progressMilliseconds = 5000;
const mostBytes = { schema: 63, writer: 63, reader: 63, instances: 512, name: 512 };

/** Resolves with a problem, if there is one. This file's copy of InputProblem would not be the program's. */
export async function perform(
  action: Action,
  args: PostgresArguments,
  terminal: Terminal,
): Promise<string | undefined> {
  try {
    for (const [option, bytes] of Object.entries(mostBytes))
      for (const text of [args[option as keyof typeof mostBytes]].flat()) {
        const fault = textFault(`--${option}`, text, bytes);
        if (fault !== undefined) return printable(fault);
      }
    const { schema, places } = args;
    const preparation = { instances: args.instances, writers: args.writer, readers: args.reader };
    if (action === 'sql') terminal.out(preparationSql(quotedSchema(schema), preparation));
    else {
      const database = await Database.at(places.at(-1) as string, { schema, ...patience }, ({ message }) =>
        terminal.error(`warning: ${printable(message)}\n`),
      );
      terminal.out(
        await (action === 'copy' ? copy(database, args, terminal) : create(database, preparation)),
      );
    }
    return undefined;
  } catch (error) {
    return printable(reasonOf(error));
  }
}

async function create(database: Database, preparation: Preparation): Promise<string> {
  const session = await Session.openToWrite(database);
  try {
    await prepareTables(session, preparation);
  } catch (error) {
    throw database.error('STORAGE_UNUSABLE', 'has refused to prepare the tables', error);
  } finally {
    await session.close();
  }
  return `The tables are ready in ${database.schema} of ${database.description}.\n`;
}

async function copy(
  database: Database,
  { places: [given = ''], name, json }: PostgresArguments,
  terminal: Terminal,
): Promise<string> {
  const directory = resolve(terminal.workingDirectory, given);
  requireDataDirectory(directory, withoutPasswords(given));
  // V8 would let the heap grow to four times its live data.
  setFlagsFromString('--heap-growing-percent=50');
  let shownAt = performance.now();
  const report = await copyDirectory(directory, database, {
    name,
    onWait: () => terminal.error('Waiting for another copy into this schema to end.\n'),
    onProgress(done, total) {
      if (performance.now() < shownAt + progressMilliseconds) return;
      shownAt = performance.now();
      terminal.error(`${done} of ${total} verified\n`);
    },
  });
  if (!json) return reportText(report, given, name, database);
  const counts = [...report.instances].map(([own, count]) => ({ name: own, ...count }));
  const { wasCopiedBefore, entries } = report;
  return `${printable(JSON.stringify({ schema: 1, copied: !wasCopiedBefore, counts, entries }))}\n`;
}

function reportText(
  report: CopyReport,
  directory: string,
  name: string | undefined,
  { description }: Database,
): string {
  const { wasCopiedBefore, instances, entries, isFromCopy } = report;
  if (wasCopiedBefore)
    return `An earlier run has copied ${directory} to ${description}. Nothing was changed.\n`;
  return [
    instances.size > 0 ? countsText(instances, undefined, false) : '',
    entries > 0 ? `Entries of the node's own state, under the name ${name}: ${entries}\n` : '',
    entries > 0 && isFromCopy
      ? `${directory} was itself a copy, so its replicas and CRDTs may count as one.\n`
      : '',
    `Copied ${directory} to ${description}, and verified it. Go on with only one of the two.\n`,
  ].join('');
}
