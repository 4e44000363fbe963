/**
 * A user who makes the model small with `--const` seldom gives that flag to `run`. If the configuration or the spec has a
 * value of its own, `run` starts all the same, with a value that the check has not seen.
 */
import type { GivenReplacement, GivenValue } from '../../compiler/configure/constants.ts';
import { programNamesOf } from '../../compiler/launch/program-names.ts';
import type { LoweredSpec } from '../../compiler/lower/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';

/** One of a configuration, or of `--const`. */
export type Statement = GivenValue<Value> | GivenReplacement;

export interface HiddenValue {
  readonly name: string;
  /** False for a definition. */
  readonly isConstant: boolean;
}

/** The values that the program would use without the flags. */
export function hiddenByFlags(
  spec: LoweredSpec,
  ofConfig: readonly Statement[],
  ofFlags: readonly Statement[],
): readonly HiddenValue[] {
  if (ofFlags.length === 0) return [];
  const replacements = ofConfig.flatMap((one) =>
    'by' in one ? [[one.name.text, one.by.text] as const] : [],
  );
  const used = programNamesOf(spec, new Map(replacements));
  return ofFlags.flatMap((flag) => {
    const name = flag.name.text;
    const isConstant = spec.constants.some((one) => one.name === name);
    const hidden = ofConfig.find((one) => one.name.text === name);
    const hides = hidden === undefined ? !isConstant : meaningOf(hidden) !== meaningOf(flag);
    return hides && used.has(name) ? { name, isConstant } : [];
  });
}

function meaningOf(statement: Statement): string {
  return 'value' in statement ? `= ${toTlaString(statement.value)}` : `<- ${statement.by.text}`;
}
