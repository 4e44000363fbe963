import type { Argv, ArgumentsCamelCase } from 'yargs';
import { withModulePath } from '../options.ts';
import type { ModulePathArgument } from '../options.ts';
import type { Terminal } from '../terminal.ts';
import { readConstants } from './constants.ts';
import { ExpressionSession } from './session.ts';
import type { EvaluationResult } from './session.ts';

export interface SessionArguments extends ModulePathArgument {
  readonly spec: string | undefined;
  readonly config: string | undefined;
  readonly extends: string[];
}

/** The options that `eval` and `repl` share. */
export function sessionOptions<T>(yargs: Argv<T>): Argv<T & SessionArguments> {
  return withModulePath(yargs)
    .option('spec', {
      alias: 's',
      type: 'string',
      requiresArg: true,
      describe: 'Use the definitions and constants of this .tla file',
    })
    .option('config', {
      alias: 'c',
      type: 'string',
      requiresArg: true,
      describe: "Configuration in TLC's format that sets the spec's constants",
    })
    .option('extends', {
      type: 'string',
      array: true,
      default: [] as string[],
      requiresArg: true,
      describe: 'Modules to use; by default those that the spec extends, or all standard ones',
    });
}

/** Opens a session. `problems` is set if the spec or its configuration is invalid. */
export function openSession(
  args: ArgumentsCamelCase<SessionArguments>,
  terminal: Terminal,
): { readonly session: ExpressionSession; readonly problems: EvaluationResult | undefined } {
  const { constants, diagnostics } = readConstants(args.config, args.spec, terminal);
  const session = new ExpressionSession(
    { spec: args.spec, extends: args.extends, modulePath: args.modulePath, constants },
    terminal,
  );
  const problems = [...diagnostics, ...session.problemsOfSpec()];
  return { session, problems: problems.length > 0 ? { kind: 'problems', diagnostics: problems } : undefined };
}
