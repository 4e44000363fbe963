import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command } from '../../command.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import { flag, severalValues, textOption, withExamples } from '../../options.ts';
import { withoutProtection } from '../../protected-arguments.ts';
import { loadStorageTools } from '../../storage/load.ts';
import { isDatabaseUrl } from '../../storage/places.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import type { PostgresArguments } from './arguments.ts';
import { placesOfAction } from './arguments.ts';

/** `mpcal-ts postgres create | sql | copy` */
export const postgresCommand: Command<PostgresArguments> = {
  usage: 'postgres [action] [places..]',
  summary: 'Create tables, or copy data into them',
  options: (yargs: Argv): Argv<PostgresArguments> =>
    withExamples(
      yargs
        .positional('action', { type: 'string', describe: 'create URL, sql, or copy DIRECTORY URL' })
        .positional('places', {
          type: 'string',
          array: true,
          default: [] as string[],
          describe: 'A data directory, and a postgres:// URL',
        })
        .option('schema', textOption('The schema of the tables; by default mpcal_ts'))
        .option('writer', {
          ...severalValues,
          describe: 'create, sql: let this role run nodes; can be repeated',
        })
        .option('reader', { ...severalValues, describe: 'create, sql: let this role read; can be repeated' })
        .option('instances', {
          ...severalValues,
          describe: 'create, sql: add the table of this name; can be repeated',
        })
        .option('name', textOption("copy: the storage's name, for the node's own state"))
        .option('json', flag('copy: print JSON')),
      [
        [
          '$0 postgres create postgres://admin@localhost/shop --writer shop',
          'Create the tables for another role',
        ],
        ['$0 postgres sql --writer shop', 'Print the SQL that does so'],
        ['$0 postgres copy data postgres://shop@localhost/shop', 'Copy the data of a stopped node'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<PostgresArguments>, terminal: Terminal): Promise<ExitCode> {
  const { action } = args;
  if (action !== 'create' && action !== 'sql' && action !== 'copy')
    throw new UsageError(
      `postgres needs create, sql or copy${action === undefined ? '' : `, not ${action}`}.`,
    );
  const places = args.places.map(withoutProtection);
  const form = placesOfAction[action].join(' ');
  if (places.map((place) => (isDatabaseUrl(place) ? 'URL' : 'DIRECTORY')).join(' ') !== form)
    throw new UsageError(
      `postgres ${action} takes ${form === '' ? 'only options' : `${form}. A URL has the form postgres://USER@HOST/DATABASE`}.`,
    );
  for (const option of action === 'copy' ? ['writer', 'reader', 'instances'] : ['name', 'json'])
    if ([args[option] ?? []].flat().some((value) => value !== false))
      throw new UsageError(`--${option} is not an option of postgres ${action}.`);
  const problem = await (await loadStorageTools()).perform(action, { ...args, places }, terminal);
  if (problem !== undefined) throw new InputProblem(problem);
  return exitCode.ok;
}
