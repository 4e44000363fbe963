import type { ArgumentsCamelCase } from 'yargs';
import { InputProblem } from '../../failures.ts';
import { pathOf } from '../../inputs.ts';
import { configureSpec } from '../../launching/configured-spec.ts';
import { loadHost } from '../../launching/load-host.ts';
import type { Judge } from '../../launching/stored-state-judge.ts';
import type { Terminal } from '../../terminal.ts';
import type { StateArguments } from './arguments.ts';

/** Loads the program that `--spec` is to try. Throws InputProblem. */
export async function loadCandidate(
  spec: string,
  args: ArgumentsCamelCase<StateArguments>,
  terminal: Terminal,
): Promise<Judge> {
  const { module, archetype } = args;
  // A model's small constants and replacements would give other types than the program has.
  const configured = configureSpec(
    { ...args, spec, config: undefined, ignoresConfig: true, warnings: false },
    {},
    terminal,
  );
  const host = await loadHost();
  const loaded =
    module === undefined ? { exports: {} } : await host.loadMigration(pathOf(module, terminal), module);
  const judge = 'problem' in loaded ? loaded : host.judgeFor(configured, loaded, archetype);
  if ('problem' in judge) throw new InputProblem(judge.problem);
  return judge;
}
