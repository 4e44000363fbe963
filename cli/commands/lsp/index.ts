import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command } from '../../command.ts';
import { UsageError } from '../../failures.ts';
import { modulePathFolders } from '../../inputs.ts';
import { flag, withExamples, withModulePath } from '../../options.ts';
import type { ModulePathArgument } from '../../options.ts';
import type { Terminal } from '../../terminal.ts';
import type * as Server from './serve.ts';

interface LspArguments extends ModulePathArgument {
  readonly stdio: boolean;
}

/** `mpcal-ts lsp --stdio` is the language server that editors start. */
export const lspCommand: Command<LspArguments> = {
  usage: 'lsp',
  summary: 'Run the language server for an editor',
  options: (yargs: Argv): Argv<LspArguments> =>
    withExamples(
      withModulePath(yargs)
        .option('stdio', flag('Talk to the editor on standard input and output'))
        // VS Code's client adds this, and the server's library reads it.
        .option('clientProcessId', { type: 'string', hidden: true }),
      [['$0 lsp --stdio', 'The command for your editor to start']],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<LspArguments>, terminal: Terminal): Promise<never> {
  if (!args.stdio) throw new UsageError('lsp is started by an editor, with --stdio.');
  const modulePath = modulePathFolders(args.modulePath, terminal).map(
    (path) => pathToFileURL(`${path}/`).href,
  );
  // The build keeps the server in a file of its own, so that no other verb loads it.
  const { serve } = (
    import.meta.url.endsWith('.ts')
      ? await import(new URL('serve.ts', import.meta.url).href)
      : createRequire(import.meta.url)('./lsp.cjs')
  ) as typeof Server;
  serve(modulePath);
  // The server ends the process, with the exit code that the protocol prescribes.
  return new Promise(() => undefined);
}
