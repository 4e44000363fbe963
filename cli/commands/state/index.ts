import type { Argv, ArgumentsCamelCase } from 'yargs';
import { instanceStatuses } from '../../../runtime/node/instances/table.ts';
import type { Command } from '../../command.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import {
  flag,
  numberOption,
  severalValues,
  textOption,
  withExamples,
  withModulePath,
} from '../../options.ts';
import { withoutProtection } from '../../protected-arguments.ts';
import { loadStorageTools } from '../../storage/load.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import type { StateArguments } from './arguments.ts';
import { loadCandidate } from './candidate.ts';

/** `mpcal-ts state SOURCE [ID]` prints the instances, durable archetypes and persistent variables of a storage. */
export const stateCommand: Command<StateArguments> = {
  usage: 'state <source> [id]',
  summary: 'List or show stored instances and archetypes',
  options: (yargs: Argv): Argv<StateArguments> =>
    withExamples(
      withModulePath(
        yargs
          .positional('source', {
            type: 'string',
            demandOption: true,
            describe: 'A data directory, or a postgres:// URL',
          })
          .positional('id', { type: 'string', describe: 'Show this instance or variable in full' })
          .option('name', textOption('Only those with this name'))
          .option('status', { ...textOption('Only those with this status'), choices: instanceStatuses })
          .option('label', textOption('Only those at this label'))
          .option('limit', numberOption('List at most this many; by default all'))
          .option('after', textOption('Start after this id; needs --name'))
          .option('count', flag('Print only their number, by name and status'))
          .option('schema', textOption('The PostgreSQL schema; by default mpcal_ts'))
          .option('json', flag('Print JSON'))
          .option('spec', textOption('Count those that a program with this spec could resume'))
          .option('module', textOption("A module that exports that program's version, migrate and constants"))
          .option('const', { ...severalValues, describe: "Set one of its constants: 'N=3'; can be repeated" })
          .option('archetype', textOption('Its archetype; by default the stored one')),
      ),
      [
        ['$0 state data --status failed', 'List the failed instances with their errors'],
        ['$0 state data order-17', 'Show the variables of one instance'],
        ['$0 state postgres://shop@localhost/shop --count', 'Count the instances in a database'],
        ['$0 state data --spec orders.tla --module upgrade.ts', 'Try a new program on the stored instances'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<StateArguments>, terminal: Terminal): Promise<ExitCode> {
  const { limit, count, spec } = args;
  const [id, after] = [args.id, args.after].map((text) => text && withoutProtection(text));
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit > 0))
    throw new UsageError('--limit takes a whole number from 1.');
  if (after !== undefined && args.name === undefined)
    throw new UsageError('--after needs --name, because each name has its own ids.');
  const paging = limit !== undefined ? '--limit' : after !== undefined ? '--after' : undefined;
  if (count && paging !== undefined) throw new UsageError(`--count cannot be combined with ${paging}.`);
  if (id !== undefined && (count || paging !== undefined))
    throw new UsageError(`An id cannot be combined with ${paging ?? '--count'}.`);
  if (spec !== undefined && (count || paging !== undefined))
    throw new UsageError(`--spec cannot be combined with ${paging ?? '--count'}.`);
  for (const option of spec === undefined ? ['module', 'const', 'archetype', 'module-path'] : [])
    if ([args[option] ?? []].flat().length > 0) throw new UsageError(`--${option} needs --spec.`);
  const judge = spec === undefined ? undefined : await loadCandidate(spec, args, terminal);
  const { show } = await loadStorageTools();
  const outcome = await show({ ...args, source: withoutProtection(args.source), id, after }, judge, terminal);
  if (typeof outcome === 'string') throw new InputProblem(outcome);
  return outcome;
}
