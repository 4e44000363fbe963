/** The command lines that check our models, from the root of the repository. */
import { moduleFolder } from './compiled-spec.ts';
import type { CheckedModel } from './models.ts';

export function argumentsOf({
  system,
  config,
  walks,
  hasSettings,
  mayRestart,
  isReduced,
}: CheckedModel): string[] {
  return [
    walks === undefined ? 'check' : 'simulate',
    ...specArguments(system),
    '-c',
    `specs/${system}/models/${config}`,
    ...(walks === undefined ? [] : walkOptions(walks)),
    ...(hasSettings === true ? ['--settings', `specs/${system}/settings.yaml`] : []),
    ...restartOptions(mayRestart),
    ...(isReduced === true ? ['--reduce'] : []),
  ];
}

function walkOptions(walks: {
  readonly num: number;
  readonly depth: number;
  readonly seed: number;
}): string[] {
  return ['--num', String(walks.num), '--depth', String(walks.depth), '--seed', String(walks.seed)];
}

export function restartOptions(mayRestart = false): string[] {
  return mayRestart ? ['--restarts', '1'] : [];
}

export function specArguments(system: string): string[] {
  return [`specs/${system}/${system}.tla`, '--module-path', `specs/${moduleFolder(system)}`];
}
