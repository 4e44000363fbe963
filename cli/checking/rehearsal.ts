/** A check with settings speaks about the program that `run` starts with them. So it first asks whether `run` would start. */
import type { SpecTexts } from '../../checker/index.ts';
import { InputProblem } from '../failures.ts';
import { configureSpec } from '../launching/configured-spec.ts';
import { loadHost } from '../launching/load-host.ts';
import type { Terminal } from '../terminal.ts';
import type { SpecArguments } from './spec-files.ts';

/** A file of settings, as the check has read it. */
export interface SettingsFile {
  readonly name: string;
  readonly text: string;
  /** The names under its key `constants`. */
  readonly constants: readonly string[];
}

/** The message with which `run` would refuse the spec and the settings. Undefined if it would start. */
export async function refusalOfRun(
  args: SpecArguments,
  texts: SpecTexts,
  { name, text, constants }: SettingsFile,
  terminal: Terminal,
): Promise<string | undefined> {
  // A `--const` of the check makes the model small. The program has the value of the settings instead.
  const ofProgram = args.const.filter((statement) => !constants.includes(/\w+/.exec(statement)?.[0] ?? ''));
  let diagnostics = '';
  const captured = { ...terminal, color: false, error: (part: string) => void (diagnostics += part) };
  const { rehearseSpec } = await loadHost();
  try {
    return await rehearseSpec(args.spec, name, text, (compilation) =>
      configureSpec({ ...args, const: ofProgram, warnings: false }, compilation, captured, texts),
    );
  } catch (error) {
    if (!(error instanceof InputProblem)) throw error;
    const [firstDiagnostic = ''] = diagnostics.split('\n');
    return `${error.message} ${firstDiagnostic}`.trim();
  }
}
