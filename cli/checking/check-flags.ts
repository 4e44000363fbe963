/** Reads what `--config` and `--const` change, for cli/launching/unchecked-constants.ts. */
import { parseConfig, parseConstant } from '../../checker/config/index.ts';
import type { SpecTexts } from '../../checker/index.ts';
import type { GivenConstants } from '../../compiler/configure/constants.ts';
import { Source } from '../../compiler/source/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn } from '../../runtime/tla/leaves.ts';
import type { CheckFlags, Statements } from '../launching/unchecked-constants.ts';
import type { Terminal } from '../terminal.ts';
import { readSpec } from './spec-files.ts';
import type { SpecArguments } from './spec-files.ts';

/** A statement with an error is left out, since the check or the rehearsal reports it. Throws InputProblem. */
export function checkFlagsOf(args: SpecArguments, { config }: SpecTexts, terminal: Terminal): CheckFlags {
  const usual =
    args.config === undefined ? config : readSpec({ ...args, config: undefined }, terminal).config;
  const ofConfig = config && parseConfig(config).value;
  const ofUsual = usual === config ? ofConfig : usual && parseConfig(usual).value;
  const ofFlags = args.const.map((text) => parseConstant(new Source('--const', text)).value);
  return {
    otherConfig: config?.name === usual?.name ? undefined : config?.name,
    ofConfig: statementsOf([ofConfig]),
    ofConstFlags: statementsOf(ofFlags),
    withoutFlags: statementsOf([ofUsual]),
    modelValuesWithoutFlags: ofUsual?.values.flatMap(({ value }) => modelValueNamesIn(value)) ?? [],
  };
}

function statementsOf(parts: readonly (GivenConstants<Value> | undefined)[]): Statements {
  return new Map(
    parts.flatMap((given) => [
      ...(given?.values ?? []).map(({ name, value }) => [name.text, `= ${toTlaString(value)}`] as const),
      ...(given?.replacements ?? []).map(({ name, by }) => [name.text, `<- ${by.text}`] as const),
    ]),
  );
}
