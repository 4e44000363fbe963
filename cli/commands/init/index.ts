import type { Command } from '../../command.ts';
import { pathOf } from '../../inputs.ts';
import { withExamples } from '../../options.ts';
import { exitCode } from '../../terminal.ts';
import { createProject } from './project.ts';

/** `mpcal-ts init [DIR]` creates the project of docs/tutorial.md. Its sources are in tools/template/. */
export const initCommand: Command<{ readonly dir: string }> = {
  usage: 'init [dir]',
  summary: 'Create a starter project',
  options: (yargs) =>
    withExamples(
      yargs.positional('dir', {
        type: 'string',
        default: '.',
        describe: 'Folder for the project; existing files are never overwritten',
      }),
      [['$0 init tickets', 'Create a spec, two programs that talk over TCP, and a test']],
    ),
  run: async ({ dir }, terminal) => {
    const folder = pathOf(dir, terminal);
    const lines = [
      'Created:',
      ...createProject(folder).map((name) => `  ${name}`),
      '',
      'Next:',
      ...(folder === terminal.workingDirectory ? [] : [`  cd ${shellWord(dir)}`]),
      '  npm install',
      '  npm test',
    ];
    terminal.out(`${lines.join('\n')}\n`);
    return exitCode.ok;
  },
};

function shellWord(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
