/** Gives validation the program that `run` has started, where that differs from the model of the configuration. */
import { parseConfig } from '../../checker/config/index.ts';
import { Source } from '../../compiler/source/index.ts';
import type { Span } from '../../compiler/source/index.ts';
import { InputProblem } from '../failures.ts';
import type { Terminal } from '../terminal.ts';
import { configureSpec } from './configured-spec.ts';
import type { ConfiguredArguments } from './configured-spec.ts';
import { loadHost } from './load-host.ts';

export interface DescribedRun {
  /** It lacks the bounds of the search, and the constants of the settings, which validation then takes from the logs. */
  readonly config: Source | undefined;
  /** The parameters whose values come from the outside, and not from the spec's macro. */
  readonly inputs: readonly string[];
  /** All parameters with a claim. */
  readonly claimed: readonly string[];
  /** Continues the verdict of a run that conforms. */
  readonly caveat: string;
}

/** Throws InputProblem. */
export async function describeRun(
  args: Omit<ConfiguredArguments, 'warnings'>,
  settings: string | undefined,
  config: Source | undefined,
  terminal: Terminal,
): Promise<DescribedRun> {
  if (settings === undefined && config === undefined) return { config, inputs: [], claimed: [], caveat: '' };
  const host = await loadHost();
  const description = settings === undefined ? { claims: [], constants: [] } : await host.describe(settings);
  if ('problem' in description) throw new InputProblem(description.problem);
  const { claims } = description;
  const { bounds, claimable, claimed } = configureSpec({ ...args, warnings: false }, { claims }, terminal);
  const problem = host.claimProblem(claims, claimable);
  if (problem !== undefined) throw new InputProblem(problem);
  const pairs = claims.map(({ subject, model }) => `${model} for ${subject}`);
  const inputs = [...new Set(claimed.flatMap(({ name, isInput }) => (isInput ? name : [])))];
  const untested = inputs.length === 0 ? '' : `; the reads of ${inputs.join(', ')} were not tested`;
  return {
    config:
      config &&
      without(
        config,
        description.constants,
        bounds.map(({ span }) => span),
      ),
    inputs,
    claimed: claimed.map(({ name }) => name),
    caveat: claims.length === 0 ? '' : `; the settings claim ${pairs.join(', ')}${untested}`,
  };
}

/** Blanks the statements, so that the others keep their lines. */
function without(config: Source, constants: readonly string[], bounds: readonly Span[]): Source {
  const { values, replacements } = parseConfig(config).value;
  const given = [...values, ...replacements].filter(({ name }) => constants.includes(name.text));
  let { text } = config;
  for (const { start, end } of [...bounds, ...given.map(({ span }) => span)])
    text = text.slice(0, start) + text.slice(start, end).replace(/[^\n]/g, ' ') + text.slice(end);
  return new Source(config.name, text);
}
