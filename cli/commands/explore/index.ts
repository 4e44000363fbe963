import type { Argv } from 'yargs';
import { withClaimOptions } from '../../checking/model-options.ts';
import type { ClaimArguments } from '../../checking/model-options.ts';
import type { Command } from '../../command.ts';
import { flag, numberOption, textOption, withExamples, withSwitchOff } from '../../options.ts';
import { runExplore } from './run-explore.ts';

interface ExploreArguments extends ClaimArguments {
  readonly check: boolean;
  readonly replay: string | undefined;
  readonly port: number | undefined;
  readonly open: boolean;
}

/** `mpcal-ts explore SPEC`: the explorer, in a browser. */
export const exploreCommand: Command<ExploreArguments> = {
  usage: 'explore <spec>',
  summary: 'Step through the states of a spec in a browser',
  options: (yargs: Argv): Argv<ExploreArguments> =>
    withExamples(
      withSwitchOff(withClaimOptions(yargs), 'open', 'Only print the address; do not start a browser')
        .option('check', flag('Start with a check, and show its counterexample'))
        .option('replay', textOption('Start with the trace in this file, written by --json or --itf'))
        .option('port', numberOption('Port on 127.0.0.1; by default a free one'))
        .group(['check', 'replay', 'port', 'no-open'], 'The page:'),
      [
        ['$0 explore locksvc.tla', 'Take steps from the initial state'],
        ["$0 explore locksvc.tla --inv 'Holders = {}' --check", 'Branch off a counterexample'],
      ],
    ),
  run: runExplore,
};
