import { parseConfig } from '../../checker/config/index.ts';
import type { Diagnostic, GivenConstants } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { UsageError } from '../failures.ts';
import { pathOf, readSource } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';

/**
 * Reads the values and replacements from an optional configuration file. Throws InputProblem if the file cannot be
 * read.
 */
export function readConstants(
  config: string | undefined,
  spec: string | undefined,
  terminal: Terminal,
): { readonly constants: GivenConstants<Value>; readonly diagnostics: readonly Diagnostic[] } {
  if (config === undefined) return { constants: { values: [], replacements: [] }, diagnostics: [] };
  if (spec === undefined) throw new UsageError('a configuration needs a spec: name one with -s');
  const source = readSource(pathOf(config, terminal), terminal);
  const { value: constants, diagnostics } = parseConfig(source);
  return { constants, diagnostics: diagnostics.filter(({ severity }) => severity === 'error') };
}
