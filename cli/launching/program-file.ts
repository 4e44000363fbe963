import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { InputProblem } from '../failures.ts';
import { writing } from '../files.ts';
import { shownPath } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';
import { configureSpec } from './configured-spec.ts';
import type { ConfiguredArguments } from './configured-spec.ts';
import { loadHost } from './load-host.ts';

/** Writes the program for a compiled module, unless `path` exists. Returns true if it did. Throws InputProblem. */
export async function writeProgram(
  path: string,
  module: { readonly path: string; readonly typescript: string },
  args: ConfiguredArguments,
  terminal: Terminal,
): Promise<boolean> {
  const shown = shownPath(path, terminal);
  if (writing(shown, () => lstatSync(path, { throwIfNoEntry: false })) !== undefined) return false;
  const configured = configureSpec({ ...args, warnings: false }, {}, terminal);
  const specifier = relative(dirname(path), module.path)
    .split(sep)
    .join('/')
    .replace(/^(?!\.\.\/)/, './')
    .replace(/ts$/, 'js');
  const program = (await loadHost()).programFor(args.spec, module.typescript, specifier, configured);
  if ('problem' in program) throw new InputProblem(program.problem);
  writing(shown, () => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, program.text, { flag: 'wx' });
  });
  if (configured.overridden.length > 0)
    terminal.error(
      `warning: ${shown} lacks the configuration's replacements for ${configured.overridden.join(', ')}. It uses the spec's definitions, and needs a function for each constant operator.\n`,
    );
  return true;
}
