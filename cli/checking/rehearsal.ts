/** A check with settings speaks about the program that `run` starts with them. So it first asks whether `run` would start. */
import type { SpecTexts } from '../../checker/index.ts';
import type { Rehearsal } from '../../checker/config/index.ts';
import { InputProblem } from '../failures.ts';
import type { Configure } from '../launching/compiled-spec.ts';
import { configureSpec } from '../launching/configured-spec.ts';
import { loadHost } from '../launching/load-host.ts';
import type { Terminal } from '../terminal.ts';
import { checkFlagsOf } from './check-flags.ts';
import type { SpecArguments } from './spec-files.ts';
import { Overtime } from './time-limit.ts';
import type { TimeLimit } from './time-limit.ts';

/** A file of settings, as the check has read it. */
export interface SettingsFile {
  readonly name: string;
  readonly text: string;
  /** The names under its key `constants`. */
  readonly constants: readonly string[];
}

/** Throws Overtime. */
export async function rehearsalOf(
  args: SpecArguments,
  texts: SpecTexts,
  file: SettingsFile,
  limit: TimeLimit,
  terminal: Terminal,
): Promise<Rehearsal> {
  // A `--const` of the check makes the model small. If the settings have that constant, the program has their value.
  const statements = args.const.filter((statement) => !file.constants.includes(nameIn(statement)));
  const constantsOfFlags = statements.map(nameIn);
  let diagnostics = '';
  const captured = { ...terminal, color: false, error: (part: string) => void (diagnostics += part) };
  const configureWith =
    (flags: readonly string[]): Configure =>
    (compilation) =>
      configureSpec({ ...args, const: flags, warnings: false }, compilation, captured, texts);
  const configurations = {
    program: configureWith(statements),
    model: statements.length < args.const.length ? configureWith(args.const) : undefined,
    flags: checkFlagsOf(args, texts, terminal),
  };
  const { rehearseSpec } = await loadHost();
  try {
    const outcome = await rehearseSpec(args.spec, file, configurations, limit);
    return { ...outcome, constantsOfFlags, otherConfig: configurations.flags.otherConfig };
  } catch (error) {
    if (error instanceof Overtime)
      terminal.error(
        `The time ran out while trying the start of run, with the constants and nodes of ${file.name}. Raise --time-limit.\n`,
      );
    if (!(error instanceof InputProblem)) throw error;
    const [firstDiagnostic = ''] = diagnostics.split('\n');
    return {
      refusal: `${error.message} ${firstDiagnostic}`.trim(),
      departures: [],
      warnings: [],
      constantsOfFlags,
    };
  }
}

/** The `N` of `N = 3` or `N <- Three`. */
function nameIn(statement: string): string {
  return /\w+/.exec(statement)?.[0] ?? '';
}
